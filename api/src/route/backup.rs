//! Backups, for operators.

use axum::extract::State;
use axum::http::StatusCode;
use boxoffice_ledger::ids::BackupId;

use crate::backend::{BackupStatus, BackupView, Context, WriteContext};
use crate::endpoint::extract::{Linearizable, Path};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{OPERATE, OPERATOR, Routes};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/backup", OPERATOR, OPERATE, create)
        .summary("requestBackup", "Request a full backup")
        .description(
            "The node that leads the catalog makes the backup. If a requested backup is not complete yet, the response is that one.",
        )
        .response(202, "The backup. Poll it until its state is `done` or `failed`.")
        .written()
        .location();
    routes
        .get("/backup", OPERATOR, OPERATE, status)
        .summary("getBackups", "Retrieve the status of backups")
        .description("Target, schedule, the last successful backup and the next one. After a restore, also whether sales are open again.")
        .response(200, "The status.")
        .read();
    routes
        .get("/backup/{id}", OPERATOR, OPERATE, show)
        .summary("getBackup", "Retrieve a backup")
        .description(
            "Finds requested backups, the last successful one, and the last one if it failed. `boxoffice backup list` lists all backups \
             at the target.",
        )
        .response(200, "The backup.")
        .read();
}

async fn create(State(app): State<App>, write: WriteContext) -> JsonResult<BackupView> {
    let done = app.backend.request_backup(write).await?;
    let response = JsonResponse::written(&done, BackupView::requested(done.value));
    Ok(response.status(StatusCode::ACCEPTED).location(format!("/backup/{}", done.value)))
}

async fn status(State(app): State<App>, cx: Context) -> JsonResult<BackupStatus> {
    Ok(JsonResponse::from(app.backend.backups(cx).await?))
}

async fn show(State(app): State<App>, Linearizable(cx): Linearizable, Path(backup): Path<BackupId>) -> JsonResult<BackupView> {
    Ok(JsonResponse::from(app.backend.backup(cx, backup).await?))
}
