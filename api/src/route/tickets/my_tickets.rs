//! The caller's tickets, and the public keys for their codes.

use axum::extract::State;
use axum::http::{HeaderValue, header};
use axum::response::IntoResponse;
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::{EventId, OrderId, TicketId};
use boxoffice_ledger::model::orders::order_of;
use boxoffice_ledger::model::tickets::{LastScan, TicketOffer, TicketRecord, TicketState};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::all_dates::{self, AllDatesOut, AllDatesQuery, no_content_or_dates};
use crate::backend::{
    Caller, EventView, Found, People, PersonOut, TicketFilter, TicketFormat, TicketKey, TicketView,
    When, WriteContext,
};
use crate::endpoint::extract::{Linearizable, Paging, Path, PathParam, Query};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, with_media_type};
use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{Charge, GUEST, NO_SCOPE, PUBLIC, Routes, TICKETS};
use crate::http::check::{Check, Variant};
use crate::http::error::Code::WrongState;
use crate::http::headers;
use crate::http::json::{self, Expand, ListOut, MoneyOut, Named, Rfc3339, Text, money};
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::route::booking::seat_map::{AreaOut, SeatOut};
use crate::route::catalog::events::{EventOut, last_day};
use crate::state::App;
use crate::wire::TextForm;

const WALLET_FILE: &str = "application/vnd.apple.pkpass";

pub const PDF: SchemaOf = |_| json!({"type": "string", "contentMediaType": "application/pdf"});

pub fn routes(routes: &mut Routes) {
    let drawing: SchemaOf = |_| json!({"type": "string", "contentMediaType": "image/svg+xml"});
    routes
        .get("/user/ticket", GUEST, TICKETS, list)
        .summary("listTickets", "List the caller's tickets")
        .response(
            200,
            "A page of tickets with their codes, newest first. `complete` says whether all groups \
             could be read.",
        )
        .read()
        .paged();
    routes
        .get("/user/ticket/{id}", GUEST, TICKETS, show)
        .summary("getTicket", "Retrieve a ticket")
        .description(
            "Add `.svg` or `.pdf` to the id to get the ticket with its QR code, for a screen \
             or a printer. Add `.pkpass` to get its wallet file, if it has one.",
        )
        .response(200, "The ticket. It includes the code if the ticket admits.")
        .json::<TicketOut>()
        .media("image/svg+xml", drawing)
        .media("application/pdf", PDF)
        .media(WALLET_FILE, |_| json!({"type": "string", "contentMediaType": WALLET_FILE}))
        .read()
        .header("Content-Disposition", false)
        .problems(&[WrongState]);
    routes
        .get("/order/{id}/tickets.pdf", GUEST, TICKETS, download)
        .summary("downloadOrderTickets", "Download the tickets of an order")
        .description(
            "For its buyer. The order of a bundle has the tickets of all coming dates, and is \
             refused with `tickets_pending` until they are issued. It is 404 if no ticket is \
             valid.",
        )
        .response(200, "A page for each valid ticket that the buyer has not transferred.")
        .media("application/pdf", PDF)
        .problems(&[WrongState]);
    routes
        .post("/user/ticket/{id}/reissue", GUEST, NO_SCOPE, reissue)
        .charges(&[Charge::Email])
        .summary("reissueTicket", "Replace the code of a ticket")
        .description(
            "Use it if somebody else may have a copy of the code. Printouts and screenshots of the \
             old code no longer admit.",
        )
        .response(204, "The ticket has a new code.")
        .written()
        .response(200, all_dates::RESULT)
        .json::<AllDatesOut>()
        .written()
        .problems(&[WrongState]);
    routes
        .get("/.well-known/ticket-keys.json", PUBLIC, NO_SCOPE, keys)
        .summary("getTicketKeys", "Retrieve the public keys for ticket codes")
        .local()
        .response(200, "A JWK set.");
}

#[derive(Deserialize, JsonSchema)]
struct TicketQuery {
    /// Only return tickets of upcoming events, or of past ones.
    when: Option<Variant<When>>,
    /// Only return items of this event.
    #[schemars(with = "Text<EventId>")]
    event: Option<String>,
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    paging: Paging,
    expand: Expand,
    Query(query): Query<TicketQuery>,
) -> JsonResult<ListOut<TicketOut<'static>>> {
    let found =
        app.backend.tickets(cx, caller, filter(&query)?, paging.limit, paging.cursor()).await?;
    let page = &found.value.page;
    let data = page.items.iter().map(|ticket| TicketOut::new(ticket, expand.event)).collect();
    let list = json::list(data, page.next.clone()).complete(found.value.complete);
    Ok(JsonResponse::read(&found, list).next_page(&paging, page.next.as_deref()))
}

fn filter(query: &TicketQuery) -> HttpResult<TicketFilter> {
    let mut check = Check::default();
    let when = check.variant("?when", query.when);
    let event = query.event.as_deref().and_then(|text| check.id("?event", text));
    check.done()?;
    Ok(TicketFilter { when, event })
}

/// The id of a ticket in a path, with the drawing that its extension selects.
struct TicketFile(TicketId, Option<TicketFormat>);

impl PathParam for TicketFile {
    const OBJECT: &str = "ticket";

    fn parse(text: &str) -> Option<Self> {
        let (id, drawing) = match text.split_once('.') {
            None => (text, None),
            Some((id, "svg")) => (id, Some(TicketFormat::Svg)),
            Some((id, "pdf")) => (id, Some(TicketFormat::Pdf)),
            Some((id, "pkpass")) => (id, Some(TicketFormat::Wallet)),
            Some(_) => return None,
        };
        Some(Self(id.parse().ok()?, drawing))
    }

    fn describe() -> (String, Value) {
        (
            "Id of the ticket.".into(),
            json!({
                "type": "string",
                "pattern": TicketId::pattern().replace('$', r"(\.svg|\.pdf|\.pkpass)?$"),
            }),
        )
    }
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(TicketFile(ticket, drawing)): Path<TicketFile>,
    expand: Expand,
) -> HttpResult {
    let Some(drawing) = drawing else {
        let found = app.backend.ticket(cx, caller, ticket).await?;
        return Ok(
            JsonResponse::read(&found, TicketOut::new(&found.value, expand.event)).into_response()
        );
    };
    let found = app.backend.draw_ticket(cx, caller, ticket, drawing).await?;
    let (kind, ending) = match drawing {
        TicketFormat::Svg => ("image/svg+xml", "svg"),
        TicketFormat::Pdf => ("application/pdf", "pdf"),
        TicketFormat::Wallet => (WALLET_FILE, "pkpass"),
    };
    let mut response = with_media_type(kind, found.value);
    let headers = response.headers_mut();
    // Browsers never show a wallet file, and a sandbox may keep them from downloading it.
    if drawing != TicketFormat::Wallet {
        headers.insert(header::CONTENT_SECURITY_POLICY, headers::SANDBOX);
    }

    // The name contains the id only, so no user input gets into the header.
    if let Ok(value) = HeaderValue::try_from(format!("inline; filename=\"{ticket}.{ending}\"")) {
        headers.insert(header::CONTENT_DISPOSITION, value);
    }
    headers::set_read(headers, found.revision, found.age_ms);
    Ok(response)
}

async fn download(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(order): Path<OrderId>,
) -> HttpResult {
    let tickets = app.backend.own_order_tickets(cx, caller, order).await?;
    // As few as e-mails, because a season can have hundreds of pages.
    let counted = app.limits.mail(&format!("download {order}"))?;
    let pdf = counted.settle(app.backend.draw_own_pdf(cx, caller, tickets).await)?;
    Ok(with_media_type("application/pdf", pdf))
}

async fn reissue(
    State(app): State<App>,
    write: WriteContext,
    Path(ticket): Path<TicketId>,
    Query(query): Query<AllDatesQuery>,
) -> HttpResult {
    // As few as e-mails: concurrent requests must not get far beyond the limit on codes per ticket.
    let counted = app.limits.mail(&format!("reissue {ticket} {}", write.caller.user))?;
    let done = app.backend.reissue_ticket(write, query.target(ticket)).await;
    Ok(no_content_or_dates(&counted.settle_write(done)?))
}

async fn keys(State(app): State<App>, pages: PageReader) -> JsonResult<TicketKeysOut> {
    let render =
        async { Ok(JsonResponse::new(TicketKeysOut::new(&app.backend.ticket_keys())).cacheable()) };
    pages.json(Source::Fixed, Key::file("ticket keys"), render).await
}

/// A ticket.
#[derive(Serialize, JsonSchema)]
pub struct TicketOut<'a> {
    #[schemars(extend("const" = "ticket"))]
    object: &'static str,
    id: Text<TicketId>,
    state: Named<TicketState>,
    pending: bool,
    event: EventRef<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    event_summary: Option<EventSummary<'a>>,
    order: Text<OrderId>,
    /// Whether its event is a bundle. It then has no code: each date issues a ticket for it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_bundle: bool,
    /// Whether somebody else bought it, and gets its refunds. Only for its holder.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    received: bool,
    /// Only if it was issued for a bundle. Its `price` is then 0: the bundle's order has the money.
    #[serde(skip_serializing_if = "Option::is_none")]
    bundle: Option<TicketBundleOut<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    seat: Option<SeatOut<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    area: Option<AreaOut<'a>>,
    level: u16,
    /// The name on the ticket, if its event asks for names.
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<&'a str>,
    /// The name of its type. Absent for the full price.
    #[serde(skip_serializing_if = "Option::is_none")]
    ticket_type: Option<&'a str>,
    price: MoneyOut,
    epoch: u32,
    issued_at: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    offer: Option<OfferOut<'a>>,
    /// Only for its holder, and for staff who print it.
    #[serde(skip_serializing_if = "Option::is_none")]
    code: Option<&'a str>,
    /// Whether its holder can get it as a `.pkpass` file, for a phone's wallet.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    has_wallet_file: bool,
    /// The names of the gates to go to, if only some admit it. Only for its holder, and for staff
    /// who print it.
    #[serde(skip_serializing_if = "Option::is_none")]
    gates: Option<&'a [String]>,
    /// Only for staff.
    #[serde(skip_serializing_if = "Option::is_none")]
    holder: Option<PersonOut>,
    /// Only for staff.
    #[serde(skip_serializing_if = "Option::is_none")]
    last_scan: Option<LastScanOut<'a>>,
}

#[derive(Serialize, JsonSchema)]
pub struct LastScanOut<'a> {
    at: Rfc3339,
    gate: &'a str,
    /// Whether the ticket was found in the door list, without its code.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    manual: bool,
}

impl<'a> LastScanOut<'a> {
    pub fn new(scan: &'a LastScan) -> Self {
        Self { at: Rfc3339(scan.at), gate: &scan.gate, manual: scan.is_by_hand }
    }
}

/// The bundle for which a date has issued a ticket.
#[derive(Serialize, JsonSchema)]
struct TicketBundleOut<'a> {
    event: Text<EventId>,
    /// Empty while this node does not know the bundle.
    name: &'a str,
    /// Only for its buyer, and for staff.
    #[serde(skip_serializing_if = "Option::is_none")]
    order: Option<Text<OrderId>>,
    /// The tickets of one seat have the same on all dates.
    group: String,
    /// Whether the bundle has questions. They apply to this ticket in place of those of its date.
    has_questions: bool,
}

impl<'a> TicketBundleOut<'a> {
    fn of(ticket: &TicketRecord, bundle: Option<&'a Event>, shows_order: bool) -> Option<Self> {
        ticket.bundle.as_ref().map(|origin| Self {
            event: Text(origin.event),
            name: bundle.map_or("", |bundle| &bundle.name),
            order: shows_order.then_some(Text(origin.order)),
            group: group_of(TicketId::of_order(origin.order, order_of(ticket.id).1)),
            has_questions: bundle.is_some_and(|bundle| !bundle.questions().is_empty()),
        })
    }
}

/// A hash, because a friend of the buyer must not learn the id of the bundle's ticket.
fn group_of(ticket: TicketId) -> String {
    blake3::hash(&ticket.0.to_be_bytes()).to_hex()[..16].into()
}

/// The offer of a ticket to another user.
#[derive(Serialize, JsonSchema)]
struct OfferOut<'a> {
    to: &'a str,
    expires_at: Rfc3339,
}

#[derive(Serialize, JsonSchema)]
#[serde(untagged)]
enum EventRef<'a> {
    Id(Text<EventId>),
    Whole(Box<EventOut<'a>>),
}

/// The details of an event that are displayed with a ticket.
#[derive(Serialize, JsonSchema)]
struct EventSummary<'a> {
    name: &'a str,
    starts_at: Rfc3339,
    /// The last day at the venue, such as `2031-05-04`, if the event has several days.
    #[serde(skip_serializing_if = "Option::is_none")]
    last_day: Option<String>,
    /// Whether the event is postponed to a date that is not known yet.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    date_unknown: bool,
    time_zone: &'a str,
    venue: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    address: Option<&'a str>,
    city: &'a str,
}

impl<'a> TicketOut<'a> {
    /// A ticket. Its event is included as a whole object if that is requested and the event is
    /// known.
    pub fn new(view: &'a TicketView, expand_event: bool) -> Self {
        let offer = view.ticket.offer.as_ref().filter(|_| view.state == TicketState::Offered);
        Self {
            pending: view.pending,
            received: view.is_received,
            offer: offer.map(|offer: &TicketOffer| OfferOut {
                to: &offer.to,
                expires_at: Rfc3339(offer.until),
            }),
            code: view.code.as_deref(),
            name: view.name.as_deref(),
            has_wallet_file: view.has_wallet_file,
            gates: (!view.gates.is_empty()).then_some(&view.gates),
            bundle: TicketBundleOut::of(
                &view.ticket,
                view.bundle.as_deref(),
                view.shows_bundle_order,
            ),
            ..Self::common(&view.ticket, view.state, view.event.as_ref(), expand_event)
        }
    }

    /// Staff see who holds a ticket, but neither its code nor to whom it is offered.
    pub fn for_staff(
        ticket: &'a TicketRecord,
        state: TicketState,
        last_scan: Option<&'a LastScan>,
        found: &'a Found<TicketId>,
        people: &People,
        name: Option<&'a str>,
    ) -> Self {
        Self {
            name,
            holder: Some(PersonOut::new(ticket.user, people)),
            last_scan: last_scan.map(LastScanOut::new),
            bundle: TicketBundleOut::of(ticket, found.bundle_of(ticket), true),
            ..Self::common(ticket, state, Some(&found.event), false)
        }
    }

    fn common(
        ticket: &'a TicketRecord,
        state: TicketState,
        view: Option<&'a EventView>,
        expand_event: bool,
    ) -> Self {
        let summary = view.map(|found| EventSummary {
            name: &found.event.name,
            starts_at: Rfc3339(found.event.starts_at),
            last_day: last_day(found),
            date_unknown: found.event.is_undated,
            time_zone: &found.venue.time_zone,
            venue: &found.venue.name,
            address: found.venue.address.as_deref(),
            city: &found.venue.city,
        });
        let event = match view {
            Some(found) if expand_event => {
                EventRef::Whole(Box::new(EventOut::new(found, Expand::default())))
            }
            _ => EventRef::Id(Text(ticket.event)),
        };
        Self {
            object: "ticket",
            id: Text(ticket.id),
            state: Named(state),
            pending: false,
            event,
            event_summary: summary,
            order: Text(ticket.order),
            received: false,
            is_bundle: view.is_some_and(|found| found.event.bundle().is_some()),
            bundle: None,
            seat: SeatOut::of_ticket(ticket),
            area: AreaOut::of_ticket(ticket),
            level: ticket.level.0,
            name: None,
            ticket_type: view.and_then(|found| ticket.type_name(&found.event.terms)),
            price: money(ticket.price, ticket.currency),
            epoch: ticket.epoch,
            issued_at: Rfc3339(ticket.issued_at),
            offer: None,
            code: None,
            has_wallet_file: false,
            gates: None,
            holder: None,
            last_scan: None,
        }
    }
}

/// The public keys that verify ticket codes: a JWK set (RFC 8037).
#[derive(Serialize, JsonSchema)]
struct TicketKeysOut {
    keys: Vec<JwkOut>,
}

#[derive(Serialize, JsonSchema)]
pub struct JwkOut {
    kty: &'static str,
    crv: &'static str,
    alg: &'static str,
    #[serde(rename = "use")]
    usage: &'static str,
    kid: String,
    x: String,
}

impl TicketKeysOut {
    fn new(keys: &[TicketKey]) -> Self {
        Self { keys: key_list(keys) }
    }
}

pub fn key_list(keys: &[TicketKey]) -> Vec<JwkOut> {
    let key = |key: &TicketKey| JwkOut {
        kty: "OKP",
        crv: "Ed25519",
        alg: "EdDSA",
        usage: "sig",
        kid: key.id.clone(),
        x: BASE64_URL_SAFE_NO_PAD.encode(key.public),
    };
    keys.iter().map(key).collect()
}
