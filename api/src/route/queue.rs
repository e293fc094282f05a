//! Queues, for people who wait: the state of a queue, joining it and entering from it. `pass`
//! issues their passes.

pub mod control;
pub mod crowd;
pub mod draw;
pub mod pass;
pub mod wait;

use axum::extract::State;
use axum::http::header;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::model::merkle::Hash;
use boxoffice_ledger::model::pricing::PriceRange;
use boxoffice_ledger::outcome::StateReason;
use boxoffice_ledger::seats::QueueState;
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;

use super::booking::hold::buyer_context;
use crate::auth::KeyError;
use crate::auth::pass::Pass;
use crate::backend::{
    Caller, Context, Freshness, PriceBounds, QueuePlace, QueueView, SaleRound, SaleStage,
};
use crate::endpoint::extract::Path;
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{BOOK, GUEST, NO_SCOPE, PUBLIC, Routes};
use crate::http::error::Code::{
    AdmissionRequired, NotInQueue, NotYourTurn, SaleNotOpen, WrongState,
};
use crate::http::error::HttpProblem;
use crate::http::json::{Named, Rfc3339, Text};
use crate::http::refusal::state_refused;
use crate::pages::queue_page;
use crate::state::App;
use crate::wire::decimals;
use crate::wire::{CurrencyCode, Position};
use pass::{PassHeader, invalid_pass};

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/queue", PUBLIC, NO_SCOPE, show)
        .summary("getQueue", "Retrieve the state of a queue")
        .description(
            "The response is the same for everyone, changes at most once per second, and is \
             signed. Poll it, and enter when your position is below `threshold`.",
        )
        .local()
        .response(200, "The queue.")
        .json::<QueueOut>()
        .etag();
    routes
        .post("/event/{id}/queue/join", PUBLIC, NO_SCOPE, join)
        .no_idempotency_key()
        .charges(&[])
        .summary("joinQueue", "Join a queue")
        .description(
            "Anyone who is in the queue gets their place again, so the request can be repeated.",
        )
        .request_header("Boxoffice-Pass", true, "The pass from POST /event/{id}/queue/pass.")
        .response(200, "The place in the queue.")
        .problems(&[SaleNotOpen, WrongState]);
    routes
        .post("/event/{id}/queue/enter", GUEST, BOOK, enter)
        .no_idempotency_key()
        .charges(&[])
        .summary("enterQueue", "Enter from a queue")
        .description(
            "Starts the time in which the caller can hold seats, and returns a pass for these \
             holds. The request can be repeated, also from another device. With a pass for an \
             e-mail address, the caller's account must have this address.",
        )
        .request_header("Boxoffice-Pass", true, "The pass from POST /event/{id}/queue/pass.")
        .response(200, "The session.")
        .problems(&[NotYourTurn, NotInQueue, SaleNotOpen, WrongState, AdmissionRequired]);
}

async fn show(State(app): State<App>, cx: Context, Path(event): Path<EventId>) -> HttpResult {
    let render = async {
        let queue = app.backend.queue(cx, event).await?.value;
        queue_page::render(&QueueOut::new(event, &queue), &app.tokens).map_err(not_signed)
    };
    let lookup = queue_page::lookup(event, cx.freshness);
    let mut response = app.pages.get_or_render(lookup, || 0, render).await?;
    if cx.freshness != Freshness::Local {
        // It must reach this node, not a cache on the way.
        response.headers_mut().remove(header::CACHE_CONTROL);
    }
    Ok(response)
}

/// The response if the state or the terms of a queue cannot be signed.
pub fn not_signed(error: KeyError) -> HttpProblem {
    crate::bugs::internal(format_args!("cannot sign the record of a queue: {error}")).into()
}

async fn join(
    State(app): State<App>,
    cx: Context,
    Path(event): Path<EventId>,
    pass: PassHeader,
) -> JsonResult<QueuePlaceOut> {
    let person = pass.read(&app, event).and_then(Pass::person).ok_or_else(invalid_pass)?;
    Ok(joined(person, &app.backend.join_queue(cx, event, person).await?))
}

/// The response to a join.
pub fn joined(person: PersonId, place: &QueuePlace) -> JsonResponse<QueuePlaceOut> {
    JsonResponse::new(QueuePlaceOut::new(person, place))
}

async fn enter(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(event): Path<EventId>,
    pass: PassHeader,
) -> JsonResult<QueueSessionOut> {
    let (person, proof) = pass.identity(&app, cx, caller, event).await?;
    let session =
        app.backend.enter_queue(buyer_context(&app, cx), caller.user, event, person, proof).await?;
    if session.user != caller.user {
        let detail = "You have entered with another account, which holds seats. Use that one, or \
                      release its seats.";
        return Err(state_refused(StateReason::OtherAccount, detail.into()));
    }
    let pass = app.passes.issue(event, Pass::Session(caller.user));
    Ok(JsonResponse::new(QueueSessionOut::new(pass, session.until)))
}

/// The present state of a queue. It is the same for everyone.
#[derive(Serialize, JsonSchema)]
pub struct QueueOut {
    #[schemars(extend("const" = "queue"))]
    object: &'static str,
    event: Text<EventId>,
    state: Named<QueueState>,
    sale: Named<SaleStage>,
    /// When early joining ends. It can move to a later time while the state is `joining`.
    closes_at: Rfc3339,
    /// People in the join list, including those who joined twice.
    count: u64,
    /// Those who joined early.
    early: u64,
    /// Different people in the draw; 0 before it.
    distinct: u64,
    /// People with a lower position may enter.
    threshold: Text<Position>,
    /// Whether the draw waits for its public random value, which is late.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    beacon_late: bool,
    /// People whose turn came within the last minute.
    per_minute: u64,
    /// Seats and places that can be held.
    free: u32,
    price: RangeOut,
    /// Send it with each hold.
    #[serde(skip_serializing_if = "Option::is_none")]
    sale_round: Option<Text<SaleRound>>,
    /// Rises when the cluster is restored from a backup. Then, join again: a place that was kept
    /// stays the same.
    incarnation: u64,
    /// Joins that the last restore kept.
    kept: u64,
    as_of: Rfc3339,
    /// Root of the Merkle tree over the join list.
    root: Text<Hash>,
    /// `<kid>.<signature>`: signs the text of the response up to the comma before this member, with
    /// a key of `/.well-known/jwks.json`.
    #[serde(skip_serializing_if = "Option::is_none")]
    signature: Option<String>,
}

/// A range of prices in minor units.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "PriceRangeOut")]
struct RangeOut {
    min: u64,
    max: u64,
    currency: Text<CurrencyCode>,
    /// Decimal places of the currency.
    decimals: u32,
    /// How far prices can move while people wait. Absent if they are fixed.
    #[serde(skip_serializing_if = "Option::is_none")]
    bounds: Option<PriceBounds>,
}

impl QueueOut {
    pub fn new(event: EventId, queue: &QueueView) -> Self {
        let PriceRange { min, max } = queue.prices;
        Self {
            object: "queue",
            event: Text(event),
            state: Named(queue.state),
            sale: Named(queue.sale),
            closes_at: Rfc3339(queue.closes_at),
            count: queue.count,
            early: queue.early,
            distinct: queue.distinct,
            threshold: Text(Position(queue.threshold)),
            beacon_late: queue.beacon_late,
            per_minute: queue.per_minute,
            free: queue.free,
            price: RangeOut {
                min,
                max,
                currency: Text(CurrencyCode(queue.currency)),
                decimals: decimals(queue.currency),
                bounds: queue.price_bounds,
            },
            sale_round: queue.round.map(Text),
            incarnation: queue.incarnation,
            kept: queue.kept,
            as_of: Rfc3339(queue.as_of),
            root: Text(queue.root),
            signature: None,
        }
    }
}

/// The place of a person in a queue.
#[derive(Serialize, JsonSchema)]
pub struct QueuePlaceOut {
    #[schemars(extend("const" = "queue_place"))]
    object: &'static str,
    person: Text<PersonId>,
    /// The person's number in the join list.
    number: u64,
    /// Whether they take part in the draw.
    early: bool,
    /// The `incarnation` of the queue in which the number was given.
    incarnation: u64,
    /// Present once it is known. Everyone can compute it from the draw. Anyone who may bypass the
    /// queue has 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    position: Option<Text<Position>>,
}

impl QueuePlaceOut {
    fn new(person: PersonId, place: &QueuePlace) -> Self {
        let QueuePlace { number, early, incarnation, position } = *place;
        let position = position.map(|position| Text(Position(position)));
        Self { object: "queue_place", person: Text(person), number, early, incarnation, position }
    }
}

/// The time in which the caller can hold seats.
#[derive(Serialize, JsonSchema)]
struct QueueSessionOut {
    #[schemars(extend("const" = "queue_session"))]
    object: &'static str,
    /// Send it in the header `Boxoffice-Pass` with each hold.
    pass: String,
    /// The earliest time at which the session can end. A purchase ends it at once.
    until: Rfc3339,
}

impl QueueSessionOut {
    fn new(pass: String, until: Timestamp) -> Self {
        Self { object: "queue_session", pass, until: Rfc3339(until) }
    }
}
