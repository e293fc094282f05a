//! Holds: create, show, extend and release them, and choose their ticket types. `payments/pay.rs`
//! pays them.

use axum::extract::State;
use boxoffice_cluster_config::payment::PaymentMethod;
use boxoffice_ledger::command::Choice;
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, TicketId, UserId};
use boxoffice_ledger::limits::ORDER_TICKETS_MAX;
use boxoffice_ledger::model::orders::order_of;
use boxoffice_ledger::model::promos::Proof;
use boxoffice_ledger::model::ticket_types::{TicketQuote, TypeNumber};
use boxoffice_ledger::money::Money;
use boxoffice_ledger::outcome::{HoldInfo, Rejection};
use boxoffice_ledger::states::{HoldEnd, HoldState};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::code::{CodeAttempt, MEMBER_HEADER, MemberHeader};
use super::resolve::{resolve_areas, resolve_seats, resolve_section};
use super::seat_map::{AreaOut, SeatOut};
use crate::auth::pass::Pass;
use crate::backend::{
    Caller, Context, ExchangeView, Failure, HoldInput, Progress, Revision, SaleRound, WriteContext,
};
use crate::endpoint::extract::{Json, Linearizable, Path};
use crate::endpoint::payer::Payer;
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{BOOK, Charge, GUEST, Routes};
use crate::http::check::Check;
use crate::http::error::Code::{
    AddressLimit, AdmissionRequired, HoldEnded, HoldExpired, LimitReached, NoMatchingSeats,
    OrphanSeats, PaymentInProgress, PriceChanged, PromoRefused, QuotaExceeded, Restoring,
    SaleNotOpen, SaleRoundChanged, SeatUnavailable, SoldOut, TicketTypeRefused, TooSoon,
    WrongState,
};
use crate::http::error::HttpProblem;
use crate::http::json::{
    AmountBody, AreaRef, MoneyOut, Named, PlacesBody, Rfc3339, SeatRef, Text, money,
};
use crate::http::refusal::from_failure;
use crate::layout::PriceList;
use crate::route::payments::included::IncludedOut;
use crate::route::payments::refund::{REFUND_TICKETS_MAX, tickets_of};
use crate::route::queue::pass::PassHeader;
use crate::state::{App, AppState};

pub fn routes(routes: &mut Routes) {
    create_route(routes);
    routes
        .get("/event/{id}/hold/{hold}", GUEST, BOOK, show)
        .summary("getHold", "Retrieve a hold")
        .response(200, "The hold, with the state of its payment.")
        .read()
        .problems(&[HoldExpired, HoldEnded]);
    routes
        .patch("/event/{id}/hold/{hold}", GUEST, BOOK, set_types)
        .summary("setTicketTypes", "Choose the ticket types of a hold")
        .description(
            "Possible until a payment is started. Reduced types cannot be combined with a \
             discount code.",
        )
        .request(json!({"ticket_types": [null, "Child"]}))
        .response(200, "The hold, with its new total.")
        .written()
        .problems(&[HoldExpired, HoldEnded, PaymentInProgress, TicketTypeRefused, WrongState]);
    routes
        .delete("/event/{id}/hold/{hold}", GUEST, BOOK, release)
        .summary("releaseHold", "Release a hold")
        .response(204, "The hold is released, and its seats are available again.")
        .header("Boxoffice-Revision", true)
        .problems(&[HoldExpired, HoldEnded, PaymentInProgress, WrongState]);
    routes
        .post("/event/{id}/hold/{hold}/extend", GUEST, BOOK, extend)
        .charges(&[])
        .summary("extendHold", "Extend a hold")
        .description(
            "A hold can last at most three times its original duration. Guests, and accounts \
             without a confirmed e-mail address, can extend it only after a payment attempt.",
        )
        .response(200, "The hold.")
        .written()
        .problems(&[
            HoldExpired,
            HoldEnded,
            PaymentInProgress,
            QuotaExceeded,
            TooSoon,
            SaleNotOpen,
            WrongState,
        ]);
}

fn create_route(routes: &mut Routes) {
    routes
        .post("/event/{id}/hold", GUEST, BOOK, create)
        .charges(&[Charge::Record, Charge::Hold])
        .summary("createHold", "Hold seats")
        .description(
            "Holds all requested seats or none. List seats (by index or label) and places in \
             areas, or request the best available seats. After 409, send a new request with a new \
             Idempotency-Key. After 429, 503, 504 or no response, repeat the same request with \
             the same key.",
        )
        .request_header(
            "Boxoffice-Pass",
            false,
            "The pass from POST /event/{id}/queue/enter, if the event has a queue. During a \
             presale with a shared code, the pass from POST /event/{id}/queue/pass.",
        )
        .request_header("Boxoffice-Member", false, MEMBER_HEADER)
        .request(json!({"best": {"quantity": 2, "max_price": 5000}}))
        .response(201, "The hold.")
        .written()
        .location()
        .problems(&[
            AdmissionRequired,
            SeatUnavailable,
            NoMatchingSeats,
            OrphanSeats,
            AddressLimit,
            LimitReached,
            PriceChanged,
            PromoRefused,
            SaleNotOpen,
            SoldOut,
            SaleRoundChanged,
            Restoring,
            WrongState,
        ]);
}

async fn create(
    State(app): State<App>,
    mut write: WriteContext,
    payer: Payer,
    Path(event): Path<EventId>,
    pass: PassHeader,
    member: MemberHeader,
    Json(body): Json<HoldBody>,
) -> JsonResult<HoldOut<'static>> {
    let invalid =
        |_| HttpProblem::field("/reservation", "invalid", "must be the id of a reservation");
    let reservation =
        body.reservation.as_deref().map(str::parse::<HoldId>).transpose().map_err(invalid)?;
    let is_in_person = body.in_person || reservation.is_some();
    let is_by_link = body.reservation_link.is_some();
    let has_more = body.promo.is_some() || body.best.is_some() || body.replaces.is_some();
    if is_by_link && (is_in_person || has_more) {
        let detail = "can only be combined with seats, areas and expect_total";
        return Err(HttpProblem::field("/reservation_link", "conflict", detail));
    }
    let shape = shape(
        &body,
        if is_in_person || is_by_link {
            ORDER_TICKETS_MAX as usize
        } else {
            app.config.seats_per_hold_max
        },
    )?;
    let replaces = replaces(body.replaces.as_deref().unwrap_or_default(), is_in_person)?;
    let sale_round = body.sale_round.as_deref().map(sale_round).transpose()?;
    let price_list = app.price_lists.of_event(&*app.backend, write.cx, event).await?;
    let (choice, expect_total) = choice(&body, shape, &price_list)?;
    let shown = pass.read(&app, event);
    let mut proof = body.promo.as_deref().and_then(|text| member.proof(event, text));
    if body.promo.is_some() && proof.is_none() && shown.and_then(Pass::person).is_some() {
        let (person, identity) =
            Box::pin(pass.identity(&app, write.cx, write.caller, event)).await?;
        proof = Some(Proof::Pass(person, identity));
    }
    let attempt = match &body.promo {
        Some(text) => Some(Box::pin(CodeAttempt::begin(&app, payer, &member, event, text)).await?),
        None => None,
    };
    if let Some(attempt) = &attempt {
        write.cx = attempt.charged.after_wait(write.cx);
    }
    let input = HoldInput {
        choice,
        expect_total,
        promo: attempt.as_ref().map(|attempt| attempt.code.clone()),
        proof,
        sale_round,
        has_entered: shown == Some(Pass::Session(write.caller.user)),
        is_in_person,
        reservation,
        reservation_link: body.reservation_link,
        replaces,
    };
    let result = app
        .backend
        .hold(WriteContext { cx: buyer_context(&app, write.cx), ..write }, event, input)
        .await;
    if let Some(attempt) = attempt {
        attempt.finish(result.as_ref().err());
    }
    let done = result.map_err(|failure| seats_refused(&app, event, &price_list, failure))?;
    let hold = HoldOut::new(&app, &done.value, Some(&price_list), Some(event)).at(done.revision);
    Ok(JsonResponse::written(&done, hold)
        .created(format_args!("/event/{event}/hold/{}", done.value.hold)))
}

/// Translates a refusal, with the names of its seats and the prices of alternatives.
pub(super) fn seats_refused(
    app: &AppState,
    event: EventId,
    price_list: &PriceList,
    failure: Failure,
) -> HttpProblem {
    match failure {
        Failure::Rejected(Rejection::SeatsUnavailable { .. }, _) | Failure::Replayed(_) => {
            let prices = app.backend.current_prices(event).into();
            from_failure(failure, Some(&PriceList { prices, ..price_list.clone() }))
        }
        _ => from_failure(failure, Some(price_list)),
    }
}

/// The context of a request for seats. Trusted addresses have no limits of their own.
pub fn buyer_context(app: &AppState, cx: Context) -> Context {
    Context { from: cx.from.filter(|address| !app.limits.trusts(*address)), ..cx }
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path((event, hold)): Path<(EventId, HoldId)>,
) -> JsonResult<HoldOut<'static>> {
    let read = app.backend.get_hold(cx, caller, event, hold).await?;
    let price_list = app.price_lists.of_event(&*app.backend, cx, event).await?;
    Ok(JsonResponse::read(
        &read,
        HoldOut::new(&app, &read.value.hold, Some(&price_list), Some(event))
            .paying(read.value.payment.as_ref()),
    ))
}

async fn set_types(
    State(app): State<App>,
    write: WriteContext,
    Path((event, hold)): Path<(EventId, HoldId)>,
    Json(body): Json<TypesBody>,
) -> JsonResult<HoldOut<'static>> {
    let price_list = app.price_lists.of_event(&*app.backend, write.cx, event).await?;
    let done = app.backend.set_ticket_types(write, event, hold, body.ticket_types).await?;
    Ok(JsonResponse::written(
        &done,
        HoldOut::new(&app, &done.value, Some(&price_list), Some(event)).at(done.revision),
    ))
}

async fn release(
    State(app): State<App>,
    write: WriteContext,
    Path((event, hold)): Path<(EventId, HoldId)>,
) -> HttpResult<NoContent> {
    Ok(NoContent::written(&app.backend.release_hold(write, event, hold).await?))
}

async fn extend(
    State(app): State<App>,
    write: WriteContext,
    Path((event, hold)): Path<(EventId, HoldId)>,
) -> JsonResult<HoldOut<'static>> {
    let done = app.backend.extend_hold(write, event, hold).await?;
    let price_list = app.price_lists.of_event(&*app.backend, write.cx, event).await.ok();
    Ok(JsonResponse::written(
        &done,
        HoldOut::new(&app, &done.value, price_list.as_deref(), Some(event)).at(done.revision),
    ))
}

fn replaces(named: &[String], is_in_person: bool) -> HttpResult<Vec<TicketId>> {
    let mut check = Check::default();
    if is_in_person && !named.is_empty() {
        check.add_problem("/replaces", "conflict", "at the box office, sell and then refund");
    }
    let first = named.iter().find_map(|text| text.parse().ok()).unwrap_or(TicketId(0));
    let tickets = tickets_of(order_of(first).0, &mut check, "/replaces", named);
    check.done()?;
    Ok(tickets)
}

fn sale_round(text: &str) -> HttpResult<SaleRound> {
    SaleRound::parse(text).ok_or_else(|| {
        HttpProblem::field(
            "/sale_round",
            "invalid",
            "must be the sale_round of the event, such as 0.1",
        )
    })
}

/// The kind of a choice, which is checked before the event is loaded.
#[derive(Clone, Copy)]
enum Shape<'a> {
    Chosen,
    Best(&'a BestBody),
}

fn shape(body: &HoldBody, most: usize) -> HttpResult<Shape<'_>> {
    let most = most as u64;
    let mut check = Check::default();
    let seats = body.seats.as_ref().map_or(0, Vec::len) as u64;
    let areas = body.areas.as_deref().unwrap_or_default();
    let shape = match &body.best {
        Some(best) => {
            if body.seats.is_some() || body.areas.is_some() {
                check.add_problem("/best", "conflict", "must not be combined with seats or areas");
            }
            check.range("/best/quantity", u64::from(best.quantity), 1, most);
            Shape::Best(best)
        }
        None => {
            if seats + areas.len() as u64 == 0 {
                check.add_problem(
                    "/seats",
                    "empty",
                    "must contain at least one seat, unless areas or best is set",
                );
            }
            check_quantities(&mut check, seats, areas, most);
            Shape::Chosen
        }
    };
    check.done()?;
    Ok(shape)
}

/// Checks that a choice has at most `most` seats and places, and no area without a place.
pub fn check_quantities(check: &mut Check, seats: u64, areas: &[PlacesBody], most: u64) {
    let places: u64 = areas.iter().map(|area| u64::from(area.quantity)).sum();
    if seats > most {
        check.add_problem("/seats", "too_many", format!("choose at most {most} seats"));
    } else if seats + places > most {
        check.add_problem("/areas", "too_many", format!("choose at most {most} seats and places"));
    }
    for (at, _) in areas.iter().enumerate().filter(|(_, area)| area.quantity == 0) {
        check.add_problem(format!("/areas/{at}/quantity"), "out_of_range", "must be at least 1");
    }
}

fn choice(
    body: &HoldBody,
    shape: Shape<'_>,
    price_list: &PriceList,
) -> HttpResult<(Choice, Option<u64>)> {
    let mut check = Check::default();
    let layout = &*price_list.layout;
    let choice = match shape {
        Shape::Best(best) => Choice::Best {
            quantity: best.quantity,
            section: best
                .section
                .as_ref()
                .and_then(|section| resolve_section(&mut check, layout, section)),
            max_price: best
                .max_price
                .map(|price| price.checked(&mut check, "/best/max_price", price_list.currency)),
            split: best.split,
            accessible: best.accessible,
        },
        Shape::Chosen => Choice::Chosen {
            seats: resolve_seats(&mut check, layout, body.seats.as_deref().unwrap_or_default()),
            areas: resolve_areas(&mut check, layout, body.areas.as_deref().unwrap_or_default()),
        },
    };
    let total = body
        .expect_total
        .map(|total| total.checked(&mut check, "/expect_total", price_list.currency));
    check.done()?;
    Ok((choice, total))
}

/// Body of `POST /event/{id}/hold`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct HoldBody {
    /// Numbered seats.
    seats: Option<Vec<SeatRef>>,
    /// Places in areas.
    areas: Option<Vec<PlacesBody>>,
    /// Request the best available seats instead of specific ones.
    best: Option<BestBody>,
    /// The total that the buyer saw. The request is refused if the total is higher now.
    expect_total: Option<AmountBody>,
    /// A promo code, or the code of a presale.
    promo: Option<String>,
    /// The `sale_round` that the buyer saw with the event or its seats. Holds that name it are
    /// refused faster when nothing is left.
    #[schemars(with = "Option<Text<SaleRound>>")]
    sale_round: Option<String>,
    /// For those who manage the event: hold the seats at the box office, until the doors close.
    /// Blocked seats can be held too, and the queue, the limits of buyers and the state of the
    /// online sale do not apply. Pay the hold with `in_person`.
    #[serde(default)]
    in_person: bool,
    /// Take `seats` and `areas` from this reservation. They return to it unless they are sold.
    /// Implies `in_person`.
    #[schemars(with = "Option<Text<HoldId>>")]
    reservation: Option<String>,
    /// The token from the link of a reservation: take `seats` and `areas` from it, to pay online.
    /// The opening of the sale, the queue and the limits on seats do not apply. It ends the link's
    /// earlier hold, unless that is being paid.
    reservation_link: Option<String>,
    /// For an exchange: as many tickets as the hold has, from one order of the caller in this event
    /// or its series. The total is at least their worth. They are refunded once the hold is paid.
    #[schemars(with = "Option<Vec<Text<TicketId>>>", length(min = 1, max = REFUND_TICKETS_MAX))]
    replaces: Option<Vec<String>>,
}

/// Body of `PATCH /event/{id}/hold/{hold}`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct TypesBody {
    /// The name of a type for each of the hold's `tickets`, or null for the full price.
    #[schemars(length(min = 1, max = ORDER_TICKETS_MAX))]
    ticket_types: Vec<Option<String>>,
}

/// A request for the best available seats.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct BestBody {
    /// Number of seats.
    #[schemars(range(min = 1))]
    quantity: u32,
    /// Only seats in this section.
    section: Option<AreaRef>,
    /// Highest price of a seat, in minor units.
    max_price: Option<AmountBody>,
    /// Whether the party may be split.
    #[serde(default)]
    split: bool,
    /// Whether the seats must be accessible.
    #[serde(default)]
    accessible: bool,
}

/// A hold.
#[derive(Serialize, JsonSchema)]
pub struct HoldOut<'a> {
    #[schemars(extend("const" = "hold"))]
    object: &'static str,
    id: Text<HoldId>,
    user: Text<UserId>,
    state: Named<HoldState>,
    /// Why it ended without a sale. Absent if it ended before the upgrade to 0.2.0.
    #[serde(skip_serializing_if = "Option::is_none")]
    end_reason: Option<Named<HoldEnd>>,
    seats: Vec<SeatOut<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    areas: Vec<AreaOut<'a>>,
    /// If the event has ticket types, or in an exchange: one ticket for each seat, then one for
    /// each place in the areas.
    #[serde(skip_serializing_if = "Option::is_none")]
    tickets: Option<Vec<HeldTicketOut>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    promo: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    discount: Option<MoneyOut>,
    total: MoneyOut,
    /// Give Stripe.js exactly these as `paymentMethodTypes`.
    payment_methods: Vec<Named<PaymentMethod>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    replaces: Option<ExchangeView>,
    #[serde(flatten)]
    included: IncludedOut,
    expires_at: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    order: Option<Text<OrderId>>,
    #[serde(flatten)]
    payment: Option<Progress>,
    #[serde(skip_serializing_if = "Option::is_none")]
    event: Option<Text<EventId>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

/// A ticket of a hold, before any discount, and without the surplus of an exchange.
#[derive(Serialize, JsonSchema)]
struct HeldTicketOut {
    /// The name of its type. Absent for the full price.
    #[serde(skip_serializing_if = "Option::is_none")]
    ticket_type: Option<String>,
    price: MoneyOut,
    /// The price at which the seat was held. The prices of types follow from it.
    full_price: MoneyOut,
    /// What it would cost with each of the event's `ticket_types`.
    type_prices: Vec<MoneyOut>,
}

impl<'a> HoldOut<'a> {
    /// A hold with the names of its seats.
    pub fn new(
        app: &App,
        hold: &HoldInfo,
        price_list: Option<&'a PriceList>,
        event: Option<EventId>,
    ) -> Self {
        let layout = price_list.map(|price_list| &*price_list.layout);
        let areas =
            hold.areas.iter().map(|&(area, quantity)| AreaOut::named(area, quantity, layout));
        let step = price_list.map_or(1, |price_list| price_list.step);
        let types = hold.type_prices.as_deref().unwrap_or_default();
        let name = |number: TypeNumber| types.get(number.index()).map(|(name, _)| name.clone());
        let ticket = |quote: &TicketQuote| HeldTicketOut {
            ticket_type: quote.ticket_type.and_then(name),
            price: money(quote.price, hold.currency),
            full_price: money(quote.full_price, hold.currency),
            type_prices: types
                .iter()
                .map(|(_, price)| money(price.of(quote.full_price, step), hold.currency))
                .collect(),
        };
        Self {
            object: "hold",
            id: Text(hold.hold),
            user: Text(hold.user),
            state: Named(hold.state),
            end_reason: hold.end.map(Named),
            seats: hold
                .seats
                .iter()
                .map(|&seat| SeatOut::named(seat, layout.and_then(|layout| layout.place(seat))))
                .collect(),
            areas: areas.collect(),
            tickets: hold.tickets.as_ref().map(|quotes| quotes.iter().map(ticket).collect()),
            promo: hold.promo.clone(),
            discount: hold.promo.as_ref().map(|_| money(hold.discount, hold.currency)),
            total: money(hold.total, hold.currency),
            payment_methods: app
                .backend
                .payment_methods(hold.currency)
                .into_iter()
                .map(Named)
                .collect(),
            replaces: hold.replaces.as_ref().map(|old| ExchangeView::new(old, hold.currency)),
            included: IncludedOut::new(
                Money { amount: hold.total, currency: hold.currency },
                hold.tax.unwrap_or_default(),
                hold.fee,
            ),
            expires_at: Rfc3339(hold.expires_at),
            order: hold.order.map(Text),
            payment: None,
            event: event.map(Text),
            revision: None,
        }
    }

    /// Adds the state of its payment.
    pub fn paying(mut self, payment: Option<&Progress>) -> Self {
        self.payment = payment.cloned();
        self
    }

    /// Adds the revision that wrote the hold.
    pub fn at(mut self, revision: Revision) -> Self {
        self.revision = Some(Text(revision));
        self
    }
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::model::plan::SeatIndex;

    use super::*;
    use crate::http::error::Code;
    use crate::http::json::parse;

    fn refused(body: &str) -> (Code, String) {
        let problem = parse::<HoldBody>(body.as_bytes()).unwrap_err();
        let pointer = problem
            .more
            .members
            .iter()
            .find(|(name, _)| *name == "errors")
            .map(|(_, errors)| errors[0]["pointer"].clone());
        (
            problem.code,
            pointer.and_then(|pointer| pointer.as_str().map(String::from)).unwrap_or_default(),
        )
    }

    #[test]
    fn bodies_are_parsed() {
        let body: HoldBody =
            parse(br#"{"seats":[3,"A-1-2"],"expect_total":{"amount":5,"currency":"EUR"}}"#)
                .unwrap();
        assert_eq!(
            body.seats.unwrap(),
            [SeatRef::Index(SeatIndex(3)), SeatRef::Label("A-1-2".into())]
        );
        assert_eq!(body.expect_total.unwrap().amount, 5);
        assert!(parse::<HoldBody>(b"").unwrap().seats.is_none());
    }

    #[test]
    fn errors_point_to_the_field() {
        let deep = "[".repeat(100_000);
        for (body, code, pointer) in [
            ("{", Code::MalformedRequest, ""),
            ("{\"seats\":[1]} x", Code::MalformedRequest, ""),
            (deep.as_str(), Code::MalformedRequest, ""),
            ("{\"seats\":[1e400]}", Code::MalformedRequest, ""),
            ("{\"seats\":[NaN]}", Code::MalformedRequest, ""),
            ("[]", Code::ValidationFailed, ""),
            ("{\"seats\":[0,-1]}", Code::ValidationFailed, "/seats/1"),
            ("{\"seats\":[4294967296]}", Code::ValidationFailed, "/seats/0"),
            ("{\"seats\":[1.5]}", Code::ValidationFailed, "/seats/0"),
            ("{\"seats\":[null]}", Code::ValidationFailed, "/seats/0"),
            ("{\"seats\":7}", Code::ValidationFailed, "/seats"),
            ("{\"best\":{\"quantity\":2147483648000}}", Code::ValidationFailed, "/best/quantity"),
            ("{\"best\":{\"quantity\":-1}}", Code::ValidationFailed, "/best/quantity"),
            ("{\"best\":{}}", Code::ValidationFailed, "/best/quantity"),
            ("{\"price\":0}", Code::ValidationFailed, "/price"),
            ("{\"seats\":[],\"seats\":[]}", Code::ValidationFailed, "/seats"),
            ("{\"expect_total\":-5}", Code::ValidationFailed, "/expect_total"),
        ] {
            let shown: String = body.chars().take(60).collect();
            assert_eq!(refused(body), (code, pointer.to_owned()), "{shown}");
        }
    }
}
