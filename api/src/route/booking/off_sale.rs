//! The places that an event keeps off sale. A move between clusters reads them at both ends.

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::plan::SeatIndex;
use schemars::JsonSchema;
use serde::Serialize;

use super::seat_map::{AreaOut, SeatOut};
use crate::backend::{Caller, KeptPlaces};
use crate::endpoint::extract::{Linearizable, Path};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::json::Text;
use crate::layout::Layout;
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/off-sale", COORDINATOR, EVENTS, show)
        .summary("getOffSale", "Retrieve the places that an event keeps off sale")
        .description(
            "Also for a draft, which can have blocked seats from its original. GET \
             /event/{id}/reservation has the reserved places.",
        )
        .response(200, "The places, by what keeps them.")
        .read();
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<OffSaleOut<'static>> {
    let read = app.backend.off_sale(cx, caller, event).await?;
    let found = &read.value;
    let layout = app.price_lists.layout(&*app.backend, cx, found.layout).await?;
    let out = OffSaleOut {
        object: "off_sale",
        blocked: seats_out(&found.blocked, &layout),
        killed: seats_out(&found.killed, &layout),
        allocations: found.allocations.iter().map(|one| KeptPlacesOut::new(one, &layout)).collect(),
        loans: found.loans.iter().map(|one| KeptPlacesOut::new(one, &layout)).collect(),
    };
    Ok(JsonResponse::read(&read, out))
}

/// What an event keeps off sale, besides its holds, tickets and reservations.
#[derive(Serialize, JsonSchema)]
struct OffSaleOut<'a> {
    #[schemars(extend("const" = "off_sale"))]
    object: &'static str,
    /// Includes the sold seats that would not go on sale after a refund, because they are blocked
    /// or in an allocation.
    blocked: Vec<SeatOut<'a>>,
    killed: Vec<SeatOut<'a>>,
    allocations: Vec<KeptPlacesOut<'a>>,
    /// One for each bundle that has borrowed places, also if that has ended.
    loans: Vec<KeptPlacesOut<'a>>,
}

/// The unsold places of an allocation or a loan.
#[derive(Serialize, JsonSchema)]
struct KeptPlacesOut<'a> {
    /// That of the allocation, or of the bundle.
    name: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    bundle: Option<Text<EventId>>,
    seats: Vec<SeatOut<'a>>,
    areas: Vec<AreaOut<'a>>,
}

impl<'a> KeptPlacesOut<'a> {
    fn new(KeptPlaces { name, bundle, places }: &'a KeptPlaces, layout: &'a Layout) -> Self {
        let areas = places.areas.iter();
        Self {
            name,
            bundle: bundle.map(Text),
            seats: seats_out(&places.seats, layout),
            areas: areas.map(|&(area, count)| AreaOut::named(area, count, Some(layout))).collect(),
        }
    }
}

fn seats_out<'a>(seats: &[SeatIndex], layout: &'a Layout) -> Vec<SeatOut<'a>> {
    seats.iter().map(|&seat| SeatOut::named(seat, layout.place(seat))).collect()
}
