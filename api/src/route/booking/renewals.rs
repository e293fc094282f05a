//! Renewals: reservations on a bundle for the buyers of an earlier one.

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_ledger::model::bundles::Subscription;
use boxoffice_ledger::model::orders::{Receipt, order_of};
use boxoffice_ledger::money::Money;
use boxoffice_ledger::seats::RenewalObstacle;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::backend::{Caller, PersonOut, Renewals, SkippedRenewal, WriteContext};
use crate::endpoint::extract::{Json, Linearizable, Path, Query};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::check::Check;
use crate::http::error::Code::{SaleNotOpen, WrongState};
use crate::http::error::HttpProblem;
use crate::http::json::{MoneyOut, Named, Text, money};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/renewals", COORDINATOR, EVENTS, preview)
        .summary("previewRenewals", "Ask what renewals would reserve, and whom they would mail")
        .response(200, "The result of a POST at this moment.")
        .read()
        .problems(&[SaleNotOpen, WrongState]);
    routes
        .post("/event/{id}/renewals", COORDINATOR, EVENTS, renew)
        .summary("renewBundle", "Reserve the seats of an earlier bundle for its buyers")
        .description(
            "Each order with valid tickets becomes a reservation, and its buyer is mailed the \
             link. Seats match by label, and areas by name. The sale need not be open, but sales \
             must not move its prices. A request that fails may have reserved some seats: send it \
             again. A repeat extends the open reservations. No ticket is reserved twice, even if \
             its reservation was sold or released since.",
        )
        .request(json!({
            "from": "evt_00000000000000000000000000",
            "expires_at": "2031-06-01T10:00:00+02:00",
        }))
        .response(200, "What is reserved, and what is not.")
        .header("Boxoffice-Revision", true)
        .problems(&[SaleNotOpen, WrongState]);
}

async fn preview(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
    Query(query): Query<RenewalsQuery>,
) -> JsonResult<RenewalsOut> {
    let from = earlier_bundle("?from", &query.from)?;
    let found = app.backend.preview_renewals(cx, caller, event, from).await?;
    Ok(JsonResponse::read(&found, RenewalsOut::new(&found.value)))
}

async fn renew(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<RenewalsBody>,
) -> JsonResult<RenewalsOut> {
    let from = earlier_bundle("/from", &body.from)?;
    let mut check = Check::default();
    let expires_at = check.timestamp("/expires_at", &body.expires_at);
    check.done()?;
    let done = app.backend.renew(write, event, from, expires_at).await?;
    Ok(JsonResponse::written(&done, RenewalsOut::new(&done.value)))
}

fn earlier_bundle(pointer: &str, text: &str) -> HttpResult<EventId> {
    EventId::parse(text)
        .map_err(|_invalid| HttpProblem::field(pointer, "invalid", "must be the id of an event"))
}

#[derive(Deserialize, JsonSchema)]
struct RenewalsQuery {
    /// The earlier bundle.
    #[schemars(with = "Text<EventId>")]
    from: String,
}

/// Body of `POST /event/{id}/renewals`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct RenewalsBody {
    /// The earlier bundle. It may be archived, or have another plan.
    #[schemars(with = "Text<EventId>")]
    from: String,
    /// Until when subscribers can pay: at the latest the bundle's `until`.
    #[schemars(extend("format" = "date-time"))]
    expires_at: String,
}

/// What becomes of the valid tickets of the earlier bundle.
#[derive(Serialize, JsonSchema)]
struct RenewalsOut {
    #[schemars(extend("const" = "renewals"))]
    object: &'static str,
    /// The seats and places that are reserved now, also by earlier requests. Those that were sold,
    /// released or have expired do not count.
    reserved: usize,
    /// The number of e-mails that this request causes.
    recipients: usize,
    /// Of one place that this request reserves, at this moment.
    #[serde(skip_serializing_if = "Option::is_none")]
    lowest_price: Option<MoneyOut>,
    #[serde(skip_serializing_if = "Option::is_none")]
    highest_price: Option<MoneyOut>,
    /// Another request tries these again.
    skipped: Vec<SkippedRenewalOut>,
    /// Staff must tell these buyers. Their reservations last until the bundle's `until`.
    without_address: Vec<SubscriberOut>,
}

/// An order of the earlier bundle.
#[derive(Serialize, JsonSchema)]
struct SubscriberOut {
    order: Text<OrderId>,
    receipt: Text<Receipt>,
    buyer: PersonOut,
}

/// A ticket of the earlier bundle whose seat or place is not reserved.
#[derive(Serialize, JsonSchema)]
struct SkippedRenewalOut {
    #[serde(flatten)]
    subscriber: SubscriberOut,
    /// The label of the seat, or the name of the area.
    place: String,
    /// `not_in_bundle`: the bundle did not ask for it, or a date could not lend it. `taken`: it is
    /// held, sold, reserved, blocked or set aside.
    reason: Named<RenewalObstacle>,
    /// For a subscriber who was moved to `place`: the seat that they had bought, if that is
    /// reserved instead. Another request then leaves it at that.
    #[serde(skip_serializing_if = "Option::is_none")]
    instead: Option<String>,
}

impl RenewalsOut {
    fn new(renewals: &Renewals) -> Self {
        let subscriber = |old: &Subscription| SubscriberOut {
            order: Text(order_of(old.ticket).0),
            receipt: Text(old.receipt),
            buyer: PersonOut::new(old.buyer, &renewals.people),
        };
        let skipped =
            |SkippedRenewal { subscription, reason, instead }: &SkippedRenewal| SkippedRenewalOut {
                subscriber: subscriber(subscription),
                place: subscription.label.clone(),
                reason: Named(*reason),
                instead: instead.clone(),
            };
        let price = |price: Money| money(price.amount, price.currency);
        Self {
            object: "renewals",
            reserved: renewals.reserved,
            recipients: renewals.recipients,
            lowest_price: renewals.prices.map(|(lowest, _)| price(lowest)),
            highest_price: renewals.prices.map(|(_, highest)| price(highest)),
            skipped: renewals.skipped.iter().map(skipped).collect(),
            without_address: renewals.without_address.iter().map(subscriber).collect(),
        }
    }
}
