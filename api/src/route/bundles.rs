//! What staff read about a bundle and the loans of its dates. The routes of events create it.

use axum::extract::State;
use boxoffice_ledger::ids::EventId;

use crate::backend::{BundleOverview, Caller, LoanView};
use crate::endpoint::extract::{Linearizable, Path};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::json::ListOut;
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/bundle", COORDINATOR, EVENTS, overview)
        .summary("getBundle", "Get a bundle's seats and tickets on each date")
        .description(
            "Responds with 404 unless the event is a published bundle. A date that does not \
             respond is listed without its `loan`.",
        )
        .response(200, "The bundle's progress.")
        .read();
    routes
        .get("/event/{id}/loan", COORDINATOR, EVENTS, loans)
        .summary("listLoans", "List what an event has lent to bundles")
        .response(200, "The loans, including those that have ended.")
        .read();
}

async fn overview(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<BundleOverview> {
    let found = app.backend.bundle_overview(cx, caller, event).await?;
    Ok(JsonResponse::read(&found, found.value.clone()))
}

async fn loans(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<ListOut<LoanView>> {
    let found = app.backend.loans(cx, caller, event).await?;
    Ok(JsonResponse::list(&found, LoanView::clone))
}
