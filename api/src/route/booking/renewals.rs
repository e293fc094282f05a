//! Renewals: reservations on a bundle for the buyers of an earlier one.

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_ledger::model::orders::{Receipt, order_of};
use boxoffice_ledger::seats::RenewalObstacle;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::backend::{PersonOut, SkippedRenewal, WriteContext};
use crate::endpoint::extract::{Json, Path};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::error::Code::{SaleNotOpen, WrongState};
use crate::http::error::HttpProblem;
use crate::http::json::{Named, Text};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/{id}/renewals", COORDINATOR, EVENTS, renew)
        .summary("renewBundle", "Reserve the seats of an earlier bundle for its buyers")
        .description(
            "Each order with valid tickets becomes a reservation. Seats match by label, and areas \
             by name. The sale need not be open. A request that fails may have reserved some \
             seats: send it again. No ticket is reserved twice, even if its reservation was sold \
             or released since.",
        )
        .request(json!({"from": "evt_00000000000000000000000000"}))
        .response(200, "What is reserved, and what is not.")
        .header("Boxoffice-Revision", true)
        .problems(&[SaleNotOpen, WrongState]);
}

async fn renew(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<RenewalsBody>,
) -> JsonResult<RenewalsOut> {
    let from = EventId::parse(&body.from)
        .map_err(|_invalid| HttpProblem::field("/from", "invalid", "must be the id of an event"))?;
    let done = app.backend.renew(write, event, from).await?;
    let skipped = |SkippedRenewal { subscription, reason }: &SkippedRenewal| SkippedRenewalOut {
        order: Text(order_of(subscription.ticket).0),
        receipt: Text(subscription.receipt),
        buyer: PersonOut::new(subscription.buyer, &done.value.people),
        place: subscription.label.clone(),
        reason: Named(*reason),
    };
    let out = RenewalsOut {
        object: "renewals",
        reserved: done.value.reserved,
        skipped: done.value.skipped.iter().map(skipped).collect(),
    };
    Ok(JsonResponse::written(&done, out))
}

/// Body of `POST /event/{id}/renewals`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct RenewalsBody {
    /// The earlier bundle. It may be archived, or have another plan.
    #[schemars(with = "Text<EventId>")]
    from: String,
}

/// What became of the valid tickets of the earlier bundle.
#[derive(Serialize, JsonSchema)]
struct RenewalsOut {
    #[schemars(extend("const" = "renewals"))]
    object: &'static str,
    /// The seats and places that this request or an earlier one has reserved.
    reserved: usize,
    /// Another request tries these again.
    skipped: Vec<SkippedRenewalOut>,
}

/// A ticket of the earlier bundle whose seat or place is not reserved.
#[derive(Serialize, JsonSchema)]
struct SkippedRenewalOut {
    order: Text<OrderId>,
    receipt: Text<Receipt>,
    buyer: PersonOut,
    /// The label of the seat, or the name of the area.
    place: String,
    /// `not_in_bundle`: the bundle did not ask for it, or a date could not lend it. `taken`: it is
    /// held, sold, reserved, blocked or set aside.
    reason: Named<RenewalObstacle>,
}
