//! A bundle's loans, and how its terms differ from those of its dates. The routes of events create
//! it.

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::BUNDLE_SEATS_MAX;
use boxoffice_ledger::model::bundles::Places;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;

use super::booking::hold::check_quantities;
use super::booking::resolve::{resolve_areas, resolve_seats};
use crate::backend::{
    BundleOverview, Caller, Context, Difference, LentPlaces, LoanView, WriteContext,
};
use crate::endpoint::extract::{Json, Linearizable, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{COORDINATOR, EVENTS, LIST_BYTES_MAX, NO_SCOPE, PUBLIC, Routes};
use crate::http::check::Check;
use crate::http::error::Code::WrongState;
use crate::http::json::{ListOut, PlacesBody, SeatRef};
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/bundle", COORDINATOR, EVENTS, overview)
        .also_for_read_keys()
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
    routes
        .get("/event/{id}/lent", PUBLIC, NO_SCOPE, lent)
        .summary("listLentPlaces", "List the free places that an event keeps for bundles")
        .description("Seat maps show them as not for sale.")
        .response(200, "The seats and places of each bundle.")
        .read();
    routes
        .post("/event/{id}/give-back", COORDINATOR, EVENTS, give_back)
        .body_max(LIST_BYTES_MAX)
        .summary("giveBack", "Give free places of a bundle back to its dates")
        .description(
            "The bundle can never sell them again. Seats and places that are not free are \
             skipped, and the request is refused if none is.",
        )
        .request(json!({"areas": [{"area": "Floor", "quantity": 100}]}))
        .response(204, "All dates put them on sale in a moment.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    routes
        .get("/event/{id}/differences", COORDINATOR, EVENTS, differences)
        .summary("listDifferences", "List the terms of dates that their bundles do not share")
        .description("For a bundle or a date, also a draft. Cancelled events are left out.")
        .response(200, "One for each bundle, date and field.")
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

async fn lent(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    Path(event): Path<EventId>,
) -> JsonResult<ListOut<LentPlaces>> {
    let render = async {
        let found = app.backend.lent_places(cx, event).await?;
        Ok(JsonResponse::list(&found, LentPlaces::clone).cacheable())
    };
    pages.json(Source::Sale(event), Key::event(("lent", event)), render).await
}

async fn give_back(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<GiveBackBody>,
) -> HttpResult<NoContent> {
    let layout = &app.price_lists.of_event(&*app.backend, write.cx, event).await?.layout;
    let mut check = Check::default();
    let mut places = Places {
        seats: resolve_seats(&mut check, layout, body.seats.as_deref().unwrap_or_default()),
        areas: resolve_areas(&mut check, layout, body.areas.as_deref().unwrap_or_default()),
    };
    check_quantities(&mut check, 0, body.areas.as_deref().unwrap_or_default(), u64::MAX);
    if body.seats.is_none() && body.areas.is_none() {
        check.add_problem("/seats", "missing", "is required, unless areas is set");
    }
    check.done()?;
    places.seats.sort_unstable();
    places.areas.sort_unstable();
    Ok(NoContent::written(&app.backend.give_back(write, event, places).await?))
}

async fn differences(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<ListOut<Difference>> {
    let found = app.backend.differences(cx, caller, event).await?;
    Ok(JsonResponse::list(&found, Difference::clone))
}

/// Body of `POST /event/{id}/give-back`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct GiveBackBody {
    #[schemars(length(min = 1, max = BUNDLE_SEATS_MAX))]
    seats: Option<Vec<SeatRef>>,
    /// The most places to give back in each area.
    #[schemars(length(min = 1))]
    areas: Option<Vec<PlacesBody>>,
}
