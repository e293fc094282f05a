//! Images: upload and download, and the posters of events without an image.

use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderMap, header};
use axum::response::Response;
use boxoffice_ledger::command::EventStatus;
use boxoffice_ledger::ids::{EventId, MediaHash};
use bytes::Bytes;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::backend::{Caller, Context, EventView, ImageType, Read, WIDTHS};
use crate::bugs;
use crate::endpoint::extract::{Path, Query, RawBody, number};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, with_media_type};
use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{BodyKind, COORDINATOR, EVENTS, NO_SCOPE, OPTIONAL, PUBLIC, Routes};
use crate::http::error::HttpProblem;
use crate::http::headers;
use crate::http::json::{Named, Text};
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::pages::poster::Poster;
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    let file: SchemaOf = |_| json!({});
    let drawing: SchemaOf = |_| json!({"type": "string", "contentMediaType": "image/svg+xml"});
    routes
        .post("/media", COORDINATOR, EVENTS, upload)
        .no_idempotency_key()
        .body_max(crate::backend::UPLOAD_BYTES_MAX)
        .body_kind(BodyKind::Image)
        .summary("uploadMedia", "Upload an image")
        .description(
            "The body is a JPEG, PNG or WebP file with at most 70 million pixels. The image is \
             rotated upright, converted to sRGB, scaled down to at most 2,560 pixels in width and \
             height, and stored as JPEG or PNG without metadata. The response is sent when the \
             image is durable on a majority of nodes. Uploading the same image again returns the \
             same result. To show the image, add its id to the `images` of an event.",
        )
        .response(201, "The stored image.")
        .location();
    routes
        .get("/media/{hash}", PUBLIC, NO_SCOPE, show)
        .any_origin()
        .summary("getMedia", "Retrieve an image")
        .description("An image never changes, so clients can cache it permanently.")
        .response(200, "The image.")
        .media("image/jpeg", file)
        .media("image/png", file)
        .etag()
        .local();
    routes
        .get("/event/{id}/poster.svg", OPTIONAL, EVENTS, poster)
        .any_origin()
        .summary("getPoster", "Retrieve the poster of an event")
        .description(
            "A drawing in the event's colours, for events without an image. It has no text, and \
             its sides are 4:5.",
        )
        .response(200, "The poster.")
        .media("image/svg+xml", drawing)
        .read()
        .etag();
    routes
        .get("/event/{id}/poster.png", OPTIONAL, EVENTS, poster_preview)
        .any_origin()
        .summary("getPosterPreview", "Retrieve the poster of an event for link previews")
        .response(200, "The poster, with 1200 x 630 pixels.")
        .media("image/png", file)
        .read()
        .etag();
}

async fn upload(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    RawBody(body): RawBody,
) -> JsonResult<MediaOut> {
    let stored = app.backend.put_media(cx, caller, body).await?;
    Ok(JsonResponse::new(MediaOut::new(&stored, &app.config.media_base))
        .created(format_args!("/media/{}", stored.hash)))
}

#[derive(Deserialize, JsonSchema)]
struct WidthQuery {
    /// Maximum width in pixels. Wider images are scaled down.
    #[schemars(schema_with = "widths")]
    width: Option<String>,
}

fn widths(_: &mut SchemaGenerator) -> Schema {
    json_schema!({"type": "integer", "enum": WIDTHS})
}

async fn show(
    State(app): State<App>,
    cx: Context,
    Path(hash): Path<MediaHash>,
    Query(query): Query<WidthQuery>,
    request: HeaderMap,
) -> HttpResult {
    let width = match query.width.as_deref().map(number) {
        None => None,
        Some(Some(width)) if WIDTHS.contains(&width) => Some(width),
        Some(_) => return Err(HttpProblem::field("?width", "invalid", "must be 320, 640 or 1280")),
    };
    let version = width.map_or_else(|| hash.to_string(), |width| format!("{hash}-{width}"));

    // The content of a hash never changes, so a client that has it gets its 304 without a read of
    // the file.
    let mut response = if headers::lists_tag(
        request.get(header::IF_NONE_MATCH),
        format!("\"{version}\"").as_bytes(),
    ) {
        Response::default()
    } else {
        let file = app.backend.media(cx, hash, width).await?;
        embeddable(file.media_type.into(), file.bytes)
    };
    headers::set_etag(response.headers_mut(), version);
    response.headers_mut().insert(header::CACHE_CONTROL, headers::CACHE_FOREVER);
    Ok(response)
}

async fn poster(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    caller: Option<Caller>,
    Path(event): Path<EventId>,
) -> HttpResult {
    let render = async {
        let found = app.backend.event(cx, caller, event).await?;
        Ok(poster_response(&found, "image/svg+xml", Poster::of(&found.value.event).svg()))
    };
    pages.page(Source::Catalog, Key::event(("poster", event)), render).await
}

async fn poster_preview(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    caller: Option<Caller>,
    Path(event): Path<EventId>,
) -> HttpResult {
    let render = async {
        let found = app.backend.event(cx, caller, event).await?;
        let poster = Poster::of(&found.value.event);
        let drawn = tokio::task::spawn_blocking(move || poster.png());
        Ok(poster_response(&found, "image/png", bugs::joined(drawn).await?))
    };
    pages.page(Source::Catalog, Key::event(("poster preview", event)), render).await
}

fn poster_response(found: &Read<EventView>, media_type: &'static str, drawing: Bytes) -> Response {
    let version = headers::content_version(&drawing);
    let mut response = embeddable(media_type, drawing);
    headers::set_etag(response.headers_mut(), version);
    headers::set_read(response.headers_mut(), found.revision, found.age_ms);
    if found.value.event.status != EventStatus::Draft {
        response.headers_mut().insert(header::CACHE_CONTROL, headers::CACHE_BRIEFLY);
    }
    response
}

/// An image that other sites can embed, and that can load and run nothing when it is opened as a
/// page.
fn embeddable(media_type: &'static str, body: impl Into<Body>) -> Response {
    let mut response = with_media_type(media_type, body);
    response.headers_mut().insert(header::CONTENT_SECURITY_POLICY, headers::SANDBOX);
    headers::allow_embedding(response.headers_mut());
    response
}

/// An uploaded image.
#[derive(Serialize, JsonSchema)]
struct MediaOut {
    #[schemars(extend("const" = "media"))]
    object: &'static str,
    id: Text<MediaHash>,
    url: String,
    media_type: Named<ImageType>,
    /// Width in pixels.
    width: u32,
    /// Height in pixels.
    height: u32,
    /// Size of the stored file in bytes.
    bytes: usize,
}

impl MediaOut {
    fn new(media: &crate::backend::StoredMedia, base: &str) -> Self {
        Self {
            object: "media",
            id: Text(media.hash),
            url: format!("{base}/media/{}", media.hash),
            media_type: Named(media.media_type),
            width: media.width,
            height: media.height,
            bytes: media.bytes,
        }
    }
}
