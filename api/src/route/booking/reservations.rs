//! Reservations: seats that sellers keep under a caller's name. `hold.rs` takes them to the
//! counter, or with their link to the checkout.

use axum::extract::State;
use boxoffice_ledger::command::ReservationAction;
use boxoffice_ledger::ids::{EventId, HoldId, UserId};
use boxoffice_ledger::limits::{PERSON_NAME_CHARS_MAX, REASON_CHARS_MAX};
use boxoffice_ledger::model::plan::{LevelIndex, SeatIndex};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::resolve::{resolve_areas, resolve_seats};
use super::seat_map::{AreaOut, SeatOut};
use crate::backend::{LinkedReservation, ReservationFilter, ReservationView, WriteContext};
use crate::endpoint::extract::{Json, Linearizable, Paging, Path, Query};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{EVENTS, NO_SCOPE, PUBLIC, Routes, SELLER};
use crate::http::check::Check;
use crate::http::error::Code::{
    HoldEnded, HoldExpired, PaymentInProgress, SaleNotOpen, SeatUnavailable, WrongState,
};
use crate::http::error::HttpProblem;
use crate::http::json::{LINE, ListOut, MoneyOut, PlacesBody, Rfc3339, SeatRef, Text, money};
use crate::http::refusal::from_failure;
use crate::route::payments::records::search_text;
use crate::state::App;
use crate::wire::parse_digits;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/{id}/hold/{hold}/reserve", SELLER, EVENTS, create)
        .summary("createReservation", "Reserve the seats of a hold under a name")
        .description(
            "For a hold with `in_person`, without a code. Prices and ticket types are set when it \
             is sold. Blocked seats are blocked again when they are released.",
        )
        .request(json!({"name": "Ada Lovelace", "note": "020 7946 0123"}))
        .response(204, "The hold has ended. The reservation has its id.")
        .header("Boxoffice-Revision", true)
        .problems(&[HoldExpired, HoldEnded, PaymentInProgress, SeatUnavailable, WrongState]);
    routes
        .get("/event/{id}/reservation", SELLER, EVENTS, list)
        .summary("listReservations", "Find the reservations of an event")
        .description("To sell one, send its id as `reservation` to POST /event/{id}/hold.")
        .response(200, "The open reservations, oldest first. Without `limit` and `cursor`, all.")
        .paged()
        .read();
    routes
        .post("/event/{id}/reservation/{hold}/release", SELLER, EVENTS, release)
        .summary("releaseReservation", "Release seats of a reservation")
        .request(json!({"seats": ["A-1-2"]}))
        .response(
            204,
            "The listed seats and places are on sale again. An empty reservation is deleted.",
        )
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    routes
        .post("/event/{id}/reservation/{hold}/extend", SELLER, EVENTS, extend)
        .summary("extendReservation", "Move the deadline of a reservation to a later time")
        .description("Also for a renewal. Its link stays the same, and nobody gets an e-mail.")
        .request(json!({"expires_at": "2031-06-01T10:00:00+02:00"}))
        .response(204, "The reservation has the new deadline.")
        .header("Boxoffice-Revision", true)
        .problems(&[SaleNotOpen, WrongState]);
    routes
        .post("/event/{id}/reservation/lookup", PUBLIC, NO_SCOPE, look_up)
        .no_idempotency_key()
        .charges(&[])
        .summary("lookUpReservation", "Show what the link of a reservation can buy")
        .description(
            "Responds with 404 if the token is wrong, or the reservation is sold or released. To \
             buy, send the token as `reservation_link` to POST /event/{id}/hold.",
        )
        .request(json!({"token": "AAAA"}))
        .response(200, "The places and their prices. It names no person.")
        .read()
        .problems(&[SaleNotOpen, WrongState]);
}

async fn create(
    State(app): State<App>,
    write: WriteContext,
    Path((event, id)): Path<(EventId, HoldId)>,
    Json(body): Json<ReserveBody>,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    let name = check.line("/name", &body.name, PERSON_NAME_CHARS_MAX);
    let note =
        check.optional_line("/note", body.note.as_deref().unwrap_or_default(), REASON_CHARS_MAX);
    let expires_at = body.expires_at.as_ref().map(|text| check.timestamp("/expires_at", text));
    check.done()?;
    let price_list = app.price_lists.of_event(&*app.backend, write.cx, event).await?;
    let done = app
        .backend
        .change_reservation(
            write,
            event,
            id,
            ReservationAction::Create { seller: write.caller.user, name, note, expires_at },
        )
        .await;
    Ok(NoContent::written(&done.map_err(|failure| from_failure(failure, Some(&price_list)))?))
}

async fn extend(
    State(app): State<App>,
    write: WriteContext,
    Path((event, id)): Path<(EventId, HoldId)>,
    Json(body): Json<ExtendReservationBody>,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    let expires_at = check.timestamp("/expires_at", &body.expires_at);
    check.done()?;
    let action = ReservationAction::Extend { expires_at };
    Ok(NoContent::written(&app.backend.change_reservation(write, event, id, action).await?))
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    Path(event): Path<EventId>,
    Query(query): Query<ReservationQuery>,
    paging: Paging,
) -> JsonResult<ListOut<ReservationOut<'static>>> {
    let found = app.backend.reservations(cx, event, query.filter(&paging)?).await?;
    let price_list = app.price_lists.of_event(&*app.backend, cx, event).await?;
    let layout = &*price_list.layout;
    Ok(JsonResponse::page(&found, &paging, |view| {
        let ReservationView { reservation: one, person, link, is_held_online } = view;
        ReservationOut {
            object: "reservation",
            id: Text(one.id),
            name: &person.name,
            buyer: one.buyer.map(Text),
            email: Some(&*person.email).filter(|email| !email.is_empty()),
            note: &one.note,
            seats: one.seats().map(|seat| SeatOut::named(seat, layout.place(seat))).collect(),
            areas: one
                .areas()
                .map(|(area, quantity)| AreaOut::named(area, quantity, Some(layout)))
                .collect(),
            hold: one.hold.map(Text),
            is_held_online: *is_held_online,
            link,
            expires_at: one.expires_at.map(Rfc3339),
        }
    }))
}

async fn look_up(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    Path(event): Path<EventId>,
    Json(body): Json<LookUpBody>,
) -> JsonResult<ReservedPlacesOut<'static>> {
    let found = app.backend.linked_reservation(cx, event, &body.token).await?;
    let price_list = app.price_lists.of_event(&*app.backend, cx, event).await?;
    let layout = &*price_list.layout;
    let LinkedReservation { reservation, prices_until } = &found.value;
    let prices = app.backend.current_prices(event);
    let price = |level: LevelIndex| {
        prices.get(usize::from(level.0)).map(|&amount| money(amount, price_list.currency))
    };
    let seats = reservation.seats().filter_map(|seat| {
        let place = layout.place(seat)?;
        Some(SeatOut::priced(seat, place, price(place.seat.level)))
    });
    let areas = reservation.areas().filter_map(|(area, quantity)| {
        let level = layout.plan().areas.get(usize::from(area.0))?.level;
        let area = AreaOut::named(area, quantity, Some(layout));
        Some(ReservedAreaOut { area, level: level.0, price: price(level)? })
    });
    let out = ReservedPlacesOut {
        object: "reserved_places",
        seats: seats.collect(),
        areas: areas.collect(),
        expires_at: reservation.expires_at.map(Rfc3339),
        prices_until: prices_until.map(Rfc3339),
        is_renewal: reservation.buyer.is_some(),
    };
    Ok(JsonResponse::read(&found, out))
}

async fn release(
    State(app): State<App>,
    write: WriteContext,
    Path((event, id)): Path<(EventId, HoldId)>,
    Json(body): Json<ReleaseBody>,
) -> HttpResult<NoContent> {
    let price_list = app.price_lists.of_event(&*app.backend, write.cx, event).await?;
    let mut check = Check::default();
    let seats =
        resolve_seats(&mut check, &price_list.layout, body.seats.as_deref().unwrap_or_default());
    let areas =
        resolve_areas(&mut check, &price_list.layout, body.areas.as_deref().unwrap_or_default());
    check.done()?;
    Ok(NoContent::written(
        &app.backend
            .change_reservation(write, event, id, ReservationAction::Release { seats, areas })
            .await?,
    ))
}

#[derive(Deserialize, JsonSchema)]
struct ReservationQuery {
    /// Parts of the name, the address or the note, without case and accents.
    q: Option<String>,
    /// The id of a reservation, or of the hold that is selling it.
    #[schemars(with = "Option<Text<HoldId>>")]
    hold: Option<String>,
    /// Indexes of seats, separated by commas. Finds the reservations that have any of them.
    #[schemars(pattern("^[0-9]{1,9}(,[0-9]{1,9})*$"))]
    seats: Option<String>,
}

impl ReservationQuery {
    fn filter(self, paging: &Paging) -> HttpResult<ReservationFilter> {
        let invalid = |pointer, detail| HttpProblem::field(pointer, "invalid", detail);
        let id = self.hold.as_deref().map(HoldId::parse).transpose();
        let seat = |text: &str| {
            let index = parse_digits(text).map(SeatIndex);
            index.ok_or_else(|| invalid("?seats", "must be indexes, such as 4,5"))
        };
        Ok(ReservationFilter {
            text: search_text(self.q)?,
            id: id.map_err(|_invalid| invalid("?hold", "must be the id of a hold"))?,
            seats: self.seats.map(|list| list.split(',').map(seat).collect()).transpose()?,
            after: paging.position(|cursor| HoldId::parse(cursor).ok())?,
            limit: if paging.is_requested { paging.limit } else { usize::MAX },
        })
    }
}

/// Body of `POST /event/{id}/hold/{hold}/reserve`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ReserveBody {
    #[schemars(length(min = 1, max = PERSON_NAME_CHARS_MAX), pattern(LINE))]
    name: String,
    /// For staff, such as a telephone number.
    #[schemars(length(max = REASON_CHARS_MAX))]
    note: Option<String>,
    /// When its link stops working, and its seats go on sale: at the latest when the doors close,
    /// or at a bundle's `until`. By default, it does not expire, and its link ends with the sale.
    #[schemars(extend("format" = "date-time"))]
    expires_at: Option<String>,
}

/// Body of `POST /event/{id}/reservation/{hold}/extend`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ExtendReservationBody {
    /// Not before the present deadline. At the latest when the doors close, or at a bundle's
    /// `until`.
    #[schemars(extend("format" = "date-time"))]
    expires_at: String,
}

/// Body of `POST /event/{id}/reservation/lookup`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct LookUpBody {
    /// What follows `#reservation=` in the link.
    token: String,
}

/// What the link of a reservation can buy, at the prices of this moment.
#[derive(Serialize, JsonSchema)]
struct ReservedPlacesOut<'a> {
    #[schemars(extend("const" = "reserved_places"))]
    object: &'static str,
    seats: Vec<SeatOut<'a>>,
    areas: Vec<ReservedAreaOut<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    expires_at: Option<Rfc3339>,
    /// When a price tier ends, if that changes one of these prices before the link ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    prices_until: Option<Rfc3339>,
    is_renewal: bool,
}

#[derive(Serialize, JsonSchema)]
struct ReservedAreaOut<'a> {
    #[serde(flatten)]
    area: AreaOut<'a>,
    level: u16,
    /// Of the next place. `GET /event/{id}/price` says how many its tier has left.
    price: MoneyOut,
}

/// Body of `POST /event/{id}/reservation/{hold}/release`. It lists at least one seat or place.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ReleaseBody {
    seats: Option<Vec<SeatRef>>,
    areas: Option<Vec<PlacesBody>>,
}

/// Seats and places that are kept for a caller.
#[derive(Serialize, JsonSchema)]
struct ReservationOut<'a> {
    #[schemars(extend("const" = "reservation"))]
    object: &'static str,
    id: Text<HoldId>,
    /// Empty once the event has been archived, like the note.
    name: &'a str,
    /// For a renewal, the account that bought the earlier bundle. It gets the new order, unless the
    /// payment has another `email`, or none and another `name`.
    #[serde(skip_serializing_if = "Option::is_none")]
    buyer: Option<Text<UserId>>,
    /// The address of that account.
    #[serde(skip_serializing_if = "Option::is_none")]
    email: Option<&'a str>,
    /// For a renewal, the number of the earlier receipt.
    note: &'a str,
    seats: Vec<SeatOut<'a>>,
    areas: Vec<AreaOut<'a>>,
    /// The hold with which it is being sold. While a seller has it, nobody else can hold or release
    /// its seats.
    #[serde(skip_serializing_if = "Option::is_none")]
    hold: Option<Text<HoldId>>,
    /// Whether that hold was made with the link. A seller's hold or release ends it, unless it is
    /// being paid.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_held_online: bool,
    /// Whoever has it can buy the seats online.
    link: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    expires_at: Option<Rfc3339>,
}
