//! Performers.

use std::sync::Arc;

use axum::extract::State;
use boxoffice_ledger::command::Performer;
use boxoffice_ledger::ids::PerformerId;
use boxoffice_ledger::limits::{LABEL_CHARS_MAX, NAME_CHARS_MAX};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;

use crate::backend::{Context, PerformerInput, Revision, WriteContext, Written};
use crate::endpoint::extract::{IfMatch, Json, Paging, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, NO_SCOPE, PUBLIC, Routes};
use crate::http::check::Check;
use crate::http::error::Code::{FieldFrozen, PreconditionRequired, VersionMismatch, WrongState};
use crate::http::json::{ListOut, Text};
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/performer", PUBLIC, NO_SCOPE, list)
        .summary("listPerformers", "List performers")
        .response(200, "A page of performers.")
        .read()
        .paged();
    routes
        .get("/performer/{id}", PUBLIC, NO_SCOPE, show)
        .summary("getPerformer", "Retrieve a performer")
        .response(200, "The performer.")
        .read()
        .etag();
    routes
        .post("/performer", COORDINATOR, EVENTS, create)
        .summary("createPerformer", "Create a performer")
        .description("`name` is required.")
        .request(json!({"name": "The Midnight Radio", "genre": "Rock"}))
        .response(201, "The performer.")
        .written()
        .location()
        .etag()
        .problems(&[WrongState]);
    routes
        .patch("/performer/{id}", COORDINATOR, EVENTS, change)
        .summary("changePerformer", "Update a performer")
        .request(json!({"genre": "Folk"}))
        .response(200, "The performer.")
        .written()
        .etag()
        .problems(&[VersionMismatch, PreconditionRequired, FieldFrozen, WrongState]);
}

async fn list(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    paging: Paging,
) -> JsonResult<ListOut<PerformerOut<'static>>> {
    let render = async {
        let found = app.backend.performers(cx, paging.limit, paging.cursor()).await?;
        Ok(JsonResponse::page(&found, &paging, |performer| PerformerOut::new(performer))
            .cacheable())
    };
    pages.json(Source::Catalog, Key::query(("performers", paging.key())), render).await
}

async fn show(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    Path(performer): Path<PerformerId>,
) -> JsonResult<PerformerOut<'static>> {
    let render = async {
        let found = app.backend.performer(cx, performer).await?;
        Ok(JsonResponse::read(&found, PerformerOut::new(&found.value))
            .etag(found.value.version)
            .cacheable())
    };
    pages.json(Source::Catalog, Key::query(("performer", performer)), render).await
}

async fn create(
    State(app): State<App>,
    write: WriteContext,
    Json(body): Json<PerformerInput>,
) -> JsonResult<PerformerOut<'static>> {
    let done = app.backend.put_performer(write, None, input(&body, true)?).await?;
    Ok(written(&done).created(format_args!("/performer/{}", done.value.id)))
}

async fn change(
    State(app): State<App>,
    write: WriteContext,
    Path(performer): Path<PerformerId>,
    IfMatch(version): IfMatch,
    Json(body): Json<PerformerInput>,
) -> JsonResult<PerformerOut<'static>> {
    Ok(written(
        &app.backend.put_performer(write, Some((performer, version)), input(&body, false)?).await?,
    ))
}

fn written(done: &Written<Arc<Performer>>) -> JsonResponse<PerformerOut<'static>> {
    JsonResponse::written(done, PerformerOut::new(&done.value).at(done.revision))
        .etag(done.value.version)
}

fn input(body: &PerformerInput, is_new: bool) -> HttpResult<PerformerInput> {
    let mut check = Check::default();
    if is_new && body.name.is_none() {
        check.add_problem("/name", "missing", "is required for a new performer");
    }
    let input = PerformerInput {
        name: body.name.as_deref().map(|text| check.line("/name", text, NAME_CHARS_MAX)),
        genre: body
            .genre
            .as_deref()
            .map(|text| check.optional_line("/genre", text, LABEL_CHARS_MAX)),
    };
    check.done()?;
    Ok(input)
}

/// A performer.
#[derive(Serialize, JsonSchema)]
pub struct PerformerOut<'a> {
    #[schemars(extend("const" = "performer"))]
    object: &'static str,
    id: Text<PerformerId>,
    name: &'a str,
    genre: &'a str,
    version: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

impl<'a> PerformerOut<'a> {
    pub fn new(performer: &'a Performer) -> Self {
        Self {
            object: "performer",
            id: Text(performer.id),
            name: &performer.name,
            genre: &performer.genre,
            version: performer.version,
            revision: None,
        }
    }

    /// Adds the revision that wrote the performer.
    pub fn at(mut self, revision: Revision) -> Self {
        self.revision = Some(Text(revision));
        self
    }
}
