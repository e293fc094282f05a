//! Backups and restores, for operators.

use axum::extract::State;
use axum::http::StatusCode;
use boxoffice_ledger::ids::BackupId;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;

use crate::backend::{BackupStatus, BackupView, Context, LostPayment, Waiver, WriteContext};
use crate::endpoint::extract::{Json, Linearizable, Paging, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{OPERATE, OPERATOR, Routes};
use crate::http::error::Code::{PaymentsUnavailable, Restoring, WrongState};
use crate::http::json::ListOut;
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/backup", OPERATOR, OPERATE, create)
        .summary("requestBackup", "Request a full backup")
        .description(
            "The node that leads the catalog makes the backup. If a requested backup is not \
             complete yet, the response is that one. The id names the request: the completed \
             backup has its own.",
        )
        .response(202, "The backup. Poll it until its state is `done` or `failed`.")
        .written()
        .location()
        .problems(&[Restoring]);
    routes
        .get("/backup", OPERATOR, OPERATE, status)
        .summary("getBackups", "Retrieve the status of backups")
        .description(
            "Target, schedule, the last successful backup and the next one. After a restore, also \
             whether sales are open again.",
        )
        .response(200, "The status.")
        .read();
    routes
        .get("/backup/{id}", OPERATOR, OPERATE, show)
        .summary("getBackup", "Retrieve a backup")
        .description(
            "Finds requested backups, the last successful one, and the last one if it failed. \
             `boxoffice backup list` lists all backups at the target.",
        )
        .response(200, "The backup.")
        .read();
    routes
        .get("/restore/payment", OPERATOR, OPERATE, lost_payments)
        .summary("listLostPayments", "List the payments whose orders a restore has lost")
        .description(
            "A page has those among 100 payments at the provider, whatever `limit` is. It may be \
             empty although more follow.",
        )
        .response(200, "A page of payments, newest first.")
        .read()
        .paged()
        .problems(&[PaymentsUnavailable]);
    routes
        .post("/restore/activate", OPERATOR, OPERATE, activate)
        .summary("activateRestore", "Activate a restored cluster")
        .description(
            "Returns all lost payments, mails their buyers, and then opens sales. This cannot be \
             undone. The original cluster must be stopped for good. The request is refused if \
             that cluster has sold or backed up since the restore, if one of its backups has log \
             entries that the restored state lacks, or if either is not known.",
        )
        .request(json!({"incarnation": 1_790_000_000}))
        .response(204, "The standby is over. `GET /backup` shows when sales are open.")
        .written()
        .problems(&[WrongState]);
}

async fn lost_payments(
    State(app): State<App>,
    cx: Context,
    paging: Paging,
) -> JsonResult<ListOut<LostPayment>> {
    Ok(JsonResponse::page(
        &app.backend.lost_payments(cx, paging.cursor()).await?,
        &paging,
        Clone::clone,
    ))
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ActivateBody {
    /// `recovery.incarnation` of `GET /backup`. It keeps a request that is meant for one restored
    /// cluster from activating another.
    incarnation: u64,
    /// Accepts that the original's backups have more than the restored state, or are unreadable.
    #[serde(default)]
    accept_lost_sales: bool,
    /// Skips all checks, also that the original cluster has stopped.
    #[serde(default)]
    force: bool,
    /// Makes the same checks, but does not activate.
    #[serde(default)]
    dry_run: bool,
}

async fn activate(
    State(app): State<App>,
    write: WriteContext,
    Json(body): Json<ActivateBody>,
) -> HttpResult<NoContent> {
    let waiver = match body {
        ActivateBody { force: true, .. } => Waiver::AllChecks,
        ActivateBody { accept_lost_sales: true, .. } => Waiver::LostSales,
        _ => Waiver::None,
    };
    Ok(NoContent::written(
        &app.backend.activate(write, body.incarnation, waiver, body.dry_run).await?,
    ))
}

async fn create(State(app): State<App>, write: WriteContext) -> JsonResult<BackupView> {
    let done = app.backend.request_backup(write).await?;
    let response = JsonResponse::written(&done, BackupView::requested(done.value));
    Ok(response.status(StatusCode::ACCEPTED).location(format_args!("/backup/{}", done.value)))
}

async fn status(State(app): State<App>, cx: Context) -> JsonResult<BackupStatus> {
    Ok(JsonResponse::from(app.backend.backups(cx).await?))
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    Path(backup): Path<BackupId>,
) -> JsonResult<BackupView> {
    Ok(JsonResponse::from(app.backend.backup(cx, backup).await?))
}
