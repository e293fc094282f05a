//! The API documentation and the help pages of problems. The pages of the shop are no part of the
//! API: see `shop.rs`.

use axum::extract::State;
use axum::http::header;
use axum::response::Response;
use serde_json::{Value, json};

use crate::endpoint::extract::{Path, PathParam};
use crate::endpoint::response::{HttpResult, with_media_type};
use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{NO_SCOPE, PUBLIC, Routes};
use crate::http::error::{Code, help_page};
use crate::http::headers;
use crate::pages::assets::Assets;
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::state::{App, AppState};

pub fn routes(routes: &mut Routes) {
    let html: SchemaOf = |_| json!({"type": "string", "contentMediaType": "text/html"});
    let document: SchemaOf =
        |_| json!({"type": "object", "required": ["openapi", "info", "paths"]});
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

async fn docs(State(app): State<App>, pages: PageReader) -> HttpResult {
    // The document refers to its files by a build that does not exist, so that it also works as it
    // is.
    let template = include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/../web/templates/docs.html"));
    let files = Assets::current().url("");
    let render = async {
        let html = template.replace("/static/latest/", &files);
        let version = headers::content_version(html.as_bytes());
        let mut response = with_policy(&app, with_media_type("text/html; charset=utf-8", html));
        headers::set_etag(response.headers_mut(), version);
        Ok(response)
    };
    pages.page(Source::Fixed, Key::file(("docs", &files)), render).await
}

async fn openapi(State(app): State<App>, pages: PageReader) -> HttpResult {
    let render = async {
        let text = (app.openapi)();
        let mut response = with_media_type("application/json", text);
        response.headers_mut().insert(header::CACHE_CONTROL, headers::REVALIDATE);
        headers::set_etag(response.headers_mut(), headers::content_version(text.as_bytes()));
        Ok(response)
    };
    pages.page(Source::Fixed, Key::file("openapi"), render).await
}

impl PathParam for Code {
    const OBJECT: &str = "problem code";

    fn parse(text: &str) -> Option<Self> {
        Self::by_name(text)
    }

    fn describe() -> (String, Value) {
        (
            "The error code.".into(),
            json!({
                "type": "string",
                "enum": Self::all().map(|code| code.entry().name).collect::<Vec<_>>(),
            }),
        )
    }
}

async fn problem(State(app): State<App>, pages: PageReader, Path(code): Path<Code>) -> HttpResult {
    let render = async {
        Ok(with_policy(&app, with_media_type("text/html; charset=utf-8", help_page(code))))
    };
    pages.page(Source::Fixed, Key::file(("problem", code.entry().name)), render).await
}

fn with_policy(app: &AppState, mut response: Response) -> Response {
    response.headers_mut().insert(header::CONTENT_SECURITY_POLICY, app.policies.strict.clone());
    response.headers_mut().insert(header::CACHE_CONTROL, headers::REVALIDATE);
    response
}
