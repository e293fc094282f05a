//! The web page, the API documentation and the help pages of problems.

use axum::extract::State;
use axum::http::{HeaderValue, header};
use axum::response::Response;
use rust_embed::{EmbeddedFile, RustEmbed};
use serde_json::{Value, json};

use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{NO_SCOPE, PUBLIC, Routes};
use crate::error::{Code, HttpProblem, help_page};
use crate::extract::{Path, PathParam};
use crate::headers;
use crate::response::{HttpResult, with_media_type};
use crate::state::{App, AppState};

pub fn routes(routes: &mut Routes) {
    let html: SchemaOf = |_| json!({"type": "string", "contentMediaType": "text/html"});
    let document: SchemaOf = |_| json!({"type": "object", "required": ["openapi", "info", "paths"]});
    routes
        .get("/", PUBLIC, NO_SCOPE, page)
        .ignore_query()
        .summary("getPage", "Open the web page")
        .local()
        .response(200, "The web page.")
        .media("text/html", html)
        .etag();
    routes
        .get("/docs", PUBLIC, NO_SCOPE, docs)
        .ignore_query()
        .summary("getDocs", "Open the API documentation")
        .description("Works offline: the page loads nothing from other sites.")
        .local()
        .response(200, "The web page.")
        .media("text/html", html)
        .etag();
    routes
        .get("/openapi.json", PUBLIC, NO_SCOPE, openapi)
        .summary("getOpenApi", "Retrieve this OpenAPI document")
        .local()
        .response(200, "The document.")
        .media("application/json", document)
        .etag();
    routes
        .get("/problem/{code}", PUBLIC, NO_SCOPE, problem)
        .ignore_query()
        .summary("getProblem", "Open the help page of an error code")
        .local()
        .response(200, "The help page.")
        .media("text/html", html);
}

/// The content security policy. Pages can load their own files and sockets, and images from the media host.
pub fn policy(media_base: &str) -> HeaderValue {
    let origin = media_base.splitn(4, '/').take(3).collect::<Vec<_>>().join("/");
    let space = if origin.is_empty() { "" } else { " " };
    let text = format!(
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:{space}{origin}; font-src 'self'; \
         connect-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
    );
    // The configuration refuses a media address that is not valid in a header.
    HeaderValue::try_from(text).unwrap_or(HeaderValue::from_static("default-src 'none'"))
}

/// The files of the page, embedded in the binary. A debug build reads them from disk at each request. The folder also has the page's
/// tests, which are not served because of their extension.
#[derive(RustEmbed)]
#[folder = "page/"]
struct Files;

async fn page(State(app): State<App>) -> HttpResult {
    file(&app, "/").ok_or_else(|| HttpProblem::not_found("page"))
}

async fn docs(State(app): State<App>) -> HttpResult {
    file(&app, "/docs.html").ok_or_else(|| HttpProblem::not_found("page"))
}

async fn openapi(State(app): State<App>) -> Response {
    let text = (app.openapi)();
    let mut response = with_media_type("application/json", text);
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-cache"));
    headers::set_etag(response.headers_mut(), headers::content_version(text.as_bytes()));
    response
}

/// A file of the page, if there is one at this path.
pub fn file(app: &AppState, path: &str) -> Option<Response> {
    let name = if path == "/" { "index.html" } else { path.strip_prefix('/')? };
    let kind = match name.rsplit_once('.')?.1 {
        "html" => "text/html; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "webp" => "image/webp",
        "woff2" => "font/woff2",
        "webmanifest" => "application/manifest+json",
        _ => return None,
    };
    let EmbeddedFile { data, metadata, .. } = Files::get(name)?;
    let mut response = with_policy(app, with_media_type(kind, data));
    headers::set_etag(response.headers_mut(), metadata.sha256_hash()[..16].iter().map(|byte| format!("{byte:02x}")).collect::<String>());
    Some(response)
}

impl PathParam for Code {
    const OBJECT: &str = "problem code";

    fn parse(text: &str) -> Option<Self> {
        Self::by_name(text)
    }

    fn describe() -> (String, Value) {
        ("The error code.".into(), json!({"type": "string", "enum": Self::all().map(|code| code.entry().name).collect::<Vec<_>>()}))
    }
}

async fn problem(State(app): State<App>, Path(code): Path<Code>) -> Response {
    with_policy(&app, with_media_type("text/html; charset=utf-8", help_page(code)))
}

fn with_policy(app: &AppState, mut response: Response) -> Response {
    response.headers_mut().insert(header::CONTENT_SECURITY_POLICY, app.policy.clone());
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-cache"));
    response
}
