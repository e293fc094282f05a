//! The archive of past events, for operators.

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use schemars::JsonSchema;
use serde::Deserialize;

use crate::backend::{ArchiveCheck, ArchiveStatus, ArchivedEvent, Context};
use crate::endpoint::extract::{Path, Query};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{OPERATE, OPERATOR, Routes};
use crate::http::error::Code::{NotReady, WrongState};
use crate::http::error::HttpProblem;
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/archive", OPERATOR, OPERATE, status)
        .summary("getArchive", "Retrieve the status of the archive on this node")
        .local()
        .response(200, "The status.");
    routes
        .post("/archive/verify", OPERATOR, OPERATE, verify)
        .no_idempotency_key()
        .summary("verifyArchive", "Check this node's archive files against their hashes")
        .description(
            "Each request works for about a second. Repeat it with `next_cursor` until \
             that is null.",
        )
        .response(200, "The result for a part of the files.");
    routes
        .post("/archive/repair", OPERATOR, OPERATE, repair)
        .no_idempotency_key()
        .summary("repairArchive", "Replace this node's missing and damaged archive files")
        .description(
            "Like `verifyArchive`. Bad files are fetched from other nodes, or else from this \
             node's backup location.",
        )
        .response(200, "The result for a part of the files.");
    routes
        .post("/event/{id}/archive", OPERATOR, OPERATE, archive)
        .no_idempotency_key()
        .summary("archiveEvent", "Archive an event now")
        .description(
            "The event must be over or cancelled, and settled. All nodes must be running. \
             `archive.after_days` does not apply.",
        )
        .response(200, "The event is archived.")
        .written()
        .problems(&[WrongState, NotReady]);
    routes
        .post("/event/{id}/recall", OPERATOR, OPERATE, recall)
        .no_idempotency_key()
        .summary("recallEvent", "Bring an archived event back into memory")
        .description(
            "It stays there for `archive.after_days`. Refunds, disputes and new dates do this by \
             themselves.",
        )
        .response(200, "The event is in memory.")
        .written();
}

async fn status(State(app): State<App>, cx: Context) -> JsonResult<ArchiveStatus> {
    Ok(JsonResponse::new(app.backend.archive_status(cx).await?))
}

#[derive(Deserialize, JsonSchema)]
struct CheckQuery {
    /// `next_cursor` of the previous part.
    cursor: Option<String>,
}

async fn verify(
    State(app): State<App>,
    Query(query): Query<CheckQuery>,
) -> JsonResult<ArchiveCheck> {
    check(&app, false, query).await
}

async fn repair(
    State(app): State<App>,
    Query(query): Query<CheckQuery>,
) -> JsonResult<ArchiveCheck> {
    check(&app, true, query).await
}

async fn check(app: &App, repair: bool, query: CheckQuery) -> JsonResult<ArchiveCheck> {
    let after = query.cursor.as_deref().map(EventId::parse).transpose();
    let after = after.map_err(|_invalid| {
        HttpProblem::field("?cursor", "invalid", "must be the next_cursor of an earlier response")
    })?;
    Ok(JsonResponse::new(app.backend.check_archive(repair, after).await?))
}

async fn archive(
    State(app): State<App>,
    cx: Context,
    Path(event): Path<EventId>,
) -> JsonResult<ArchivedEvent> {
    let done = app.backend.archive_now(cx, event).await?;
    Ok(JsonResponse::written(&done, done.value.clone()))
}

async fn recall(
    State(app): State<App>,
    cx: Context,
    Path(event): Path<EventId>,
) -> JsonResult<ArchivedEvent> {
    let done = app.backend.recall_now(cx, event).await?;
    Ok(JsonResponse::written(&done, done.value.clone()))
}
