//! Changes of seats within an event and a price level. Another date or level is an exchange: see
//! `replaces` in `hold.rs`.

use axum::extract::State;
use boxoffice_ledger::ids::{OrderId, TicketId};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;

use super::hold::{check_quantities, seats_refused};
use super::resolve::{resolve_areas, resolve_seats};
use crate::backend::{Failure, SeatChangeInput, WriteContext};
use crate::endpoint::extract::{Json, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{BOOK, Charge, GUEST, Routes};
use crate::http::check::Check;
use crate::http::error::Code::{
    AdmissionRequired, OrphanSeats, Restoring, SaleNotOpen, SeatUnavailable, WrongState,
};
use crate::http::json::{PlacesBody, SeatRef, Text};
use crate::route::payments::orders::OrderOut;
use crate::route::payments::refund::{REFUND_TICKETS_MAX, tickets_of};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/order/{id}/seats", GUEST, BOOK, change_seats)
        .charges(&[Charge::Record, Charge::Hold, Charge::Email])
        .summary("changeSeats", "Move tickets to other seats of their price levels")
        .description(
            "Moves all tickets or none. Each keeps its id, price and type, and gets a new code. \
             No money moves. The buyer needs the event's terms of exchange, and can do this five \
             times for an order. Staff can move any valid, unused ticket that is not offered, \
             also one from a bundle, but never to a lent seat.",
        )
        .request(json!({"tickets": [TicketId(0).to_string()], "seats": ["Stalls-A-2"]}))
        .response(200, "The order.")
        .written()
        .problems(&[
            AdmissionRequired,
            SeatUnavailable,
            OrphanSeats,
            SaleNotOpen,
            Restoring,
            WrongState,
        ]);
}

async fn change_seats(
    State(app): State<App>,
    write: WriteContext,
    Path(order): Path<OrderId>,
    Json(body): Json<SeatChangeBody>,
) -> JsonResult<OrderOut> {
    let WriteContext { cx, caller, .. } = write;
    let tickets = checked_tickets(order, &body)?;
    let event = app.backend.event_of_order(cx, caller, order, tickets.clone()).await?;
    let price_list = app.price_lists.of_event(&*app.backend, cx, event).await?;

    let mut check = Check::default();
    let seats =
        resolve_seats(&mut check, &price_list.layout, body.seats.as_deref().unwrap_or_default());
    let areas =
        resolve_areas(&mut check, &price_list.layout, body.areas.as_deref().unwrap_or_default());
    check.done()?;

    let done = app
        .backend
        .change_seats(write, order, SeatChangeInput { tickets, seats, areas, block: body.block })
        .await
        .map_err(|failure| seats_refused(&app, event, &price_list, failure))?;
    // The seats have changed, so no error may look like a refusal.
    let out = OrderOut::for_caller(&app, cx, caller, &done.value).await;
    Ok(JsonResponse::written(&done, out.map_err(|_unread| Failure::Unknown)?))
}

/// Checks all of a body that does not depend on the event's layout.
fn checked_tickets(order: OrderId, body: &SeatChangeBody) -> HttpResult<Vec<TicketId>> {
    let mut check = Check::default();
    let tickets = tickets_of(order, &mut check, "/tickets", &body.tickets);
    if body.tickets.is_empty() {
        check.add_problem("/tickets", "empty", "must contain at least one ticket");
    }

    let seats = body.seats.as_ref().map_or(0, Vec::len) as u64;
    let areas = body.areas.as_deref().unwrap_or_default();
    if seats == 0 && areas.is_empty() {
        check.add_problem("/seats", "empty", "must contain at least one seat, unless areas is set");
    }
    check_quantities(&mut check, seats, areas, REFUND_TICKETS_MAX as u64);
    check.done()?;
    Ok(tickets)
}

/// Body of `POST /order/{id}/seats`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct SeatChangeBody {
    /// In turn, each gets the first remaining seat of its price level, or else a place in an area.
    #[schemars(with = "Vec<Text<TicketId>>", length(min = 1, max = REFUND_TICKETS_MAX))]
    tickets: Vec<String>,
    /// Numbered seats. They may include seats that these tickets have now.
    seats: Option<Vec<SeatRef>>,
    /// Places in areas.
    areas: Option<Vec<PlacesBody>>,
    /// For staff: block the seats that the tickets leave, before anybody can buy them.
    #[serde(default)]
    block: bool,
}
