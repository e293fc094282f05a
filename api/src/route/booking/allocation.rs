//! Allocations: seats and places that only a promo code can hold.

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::BLOCK_SEATS_MAX;
use boxoffice_ledger::model::plan::AreaIndex;
use boxoffice_ledger::model::promos::ALLOCATION_CHARS_MAX;
use boxoffice_ledger::seats::AllocationView;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use strum::{EnumString, VariantNames};

use super::resolve::{resolve_areas, resolve_seats};
use super::seat_map::SeatOut;
use crate::backend::{AllocationInput, Caller, WriteContext};
use crate::endpoint::extract::{Json, Linearizable, Path};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, LIST_BYTES_MAX, Routes};
use crate::http::check::{Check, Variant};
use crate::http::error::Code::{SeatUnavailable, WrongState};
use crate::http::json::{ListOut, PlacesBody, SeatRef};
use crate::http::refusal::from_failure;
use crate::layout::PriceList;
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/{id}/allocation", COORDINATOR, EVENTS, allocate)
        .body_max(LIST_BYTES_MAX)
        .summary("allocate", "Add or remove seats of an allocation")
        .description(
            "Changes all listed seats and places or none. Seats in an allocation can be held only \
             with a promo code for that allocation.",
        )
        .request(json!({"name": "Fans", "action": "add", "seats": ["A-1-2"]}))
        .response(200, "The allocation.")
        .written()
        .problems(&[SeatUnavailable, WrongState]);
    routes
        .get("/event/{id}/allocation", COORDINATOR, EVENTS, list)
        .summary("listAllocations", "List the allocations of an event")
        .response(200, "The allocations.")
        .read();
}

async fn allocate(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<AllocationBody>,
) -> JsonResult<AllocationOut<'static>> {
    let mut check = Check::default();
    let put_back = check.variant("/action", Some(body.action)) == Some(AllocationAction::Remove);
    let name = check.line("/name", &body.name, ALLOCATION_CHARS_MAX);
    let seats = body.seats.as_deref().unwrap_or_default();
    let areas = body.areas.as_deref().unwrap_or_default();
    if (seats.is_empty() && areas.is_empty()) || seats.len() > BLOCK_SEATS_MAX {
        check.add_problem(
            "/seats",
            "out_of_range",
            format!("must contain 1 to {BLOCK_SEATS_MAX} seats, unless areas is set"),
        );
    }

    for (at, _) in areas.iter().enumerate().filter(|(_, area)| area.quantity == 0) {
        check.add_problem(format!("/areas/{at}/quantity"), "out_of_range", "must be at least 1");
    }
    check.done()?;
    let price_list = app.price_lists.of_event(&*app.backend, write.cx, event).await?;
    let mut check = Check::default();
    let seats = resolve_seats(&mut check, &price_list.layout, seats);
    let areas = resolve_areas(&mut check, &price_list.layout, areas);
    check.done()?;
    let input = AllocationInput { name, put_back, seats, areas };
    let done = app
        .backend
        .allocate(write, event, input)
        .await
        .map_err(|failure| from_failure(failure, Some(&price_list)))?;
    Ok(JsonResponse::written(&done, AllocationOut::new(&done.value, &price_list)))
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<ListOut<AllocationOut<'static>>> {
    let found = app.backend.allocations(cx, caller, event).await?;
    let price_list = app.price_lists.of_event(&*app.backend, cx, event).await?;
    Ok(JsonResponse::list(&found, |allocation| AllocationOut::new(allocation, &price_list)))
}

/// Body of `POST /event/{id}/allocation`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct AllocationBody {
    #[schemars(length(min = 1, max = ALLOCATION_CHARS_MAX))]
    name: String,
    action: Variant<AllocationAction>,
    #[schemars(length(max = BLOCK_SEATS_MAX))]
    seats: Option<Vec<SeatRef>>,
    areas: Option<Vec<PlacesBody>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
enum AllocationAction {
    Add,
    Remove,
}

/// An allocation as the event's coordinator sees it.
#[derive(Serialize, JsonSchema)]
struct AllocationOut<'a> {
    #[schemars(extend("const" = "allocation"))]
    object: &'static str,
    name: &'a str,
    seats: Vec<SeatOut<'a>>,
    seats_available: u32,
    areas: Vec<AllocatedAreaOut<'a>>,
}

/// Places of an area that are set aside for an allocation.
#[derive(Serialize, JsonSchema)]
pub(super) struct AllocatedAreaOut<'a> {
    index: u16,
    #[serde(skip_serializing_if = "Option::is_none")]
    area: Option<&'a str>,
    available: u32,
}

impl<'a> AllocationOut<'a> {
    /// An allocation with the names of its seats and areas.
    fn new(allocation: &'a AllocationView, price_list: &'a PriceList) -> Self {
        let layout = &*price_list.layout;
        Self {
            object: "allocation",
            name: &allocation.name,
            seats: allocation
                .seats
                .iter()
                .map(|&seat| SeatOut::named(seat, layout.place(seat)))
                .collect(),
            seats_available: allocation.free,
            areas: AllocatedAreaOut::list(&allocation.areas, price_list),
        }
    }
}

impl<'a> AllocatedAreaOut<'a> {
    pub(super) fn list(areas: &[(AreaIndex, u32)], price_list: &'a PriceList) -> Vec<Self> {
        let all = &price_list.layout.plan().areas;
        let named = |&(AreaIndex(index), available): &(AreaIndex, u32)| Self {
            index,
            area: all.get(usize::from(index)).map(|area| area.name.as_str()),
            available,
        };
        areas.iter().map(named).collect()
    }
}
