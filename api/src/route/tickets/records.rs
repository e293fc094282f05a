//! The tickets and the waiting list of an event, for those who manage it.

use axum::extract::State;
use axum::response::IntoResponse;
use boxoffice_ledger::ids::{EventId, OrderId, TicketId, UserId};
use boxoffice_ledger::model::orders::order_of;
use boxoffice_ledger::model::questions::Per;
use boxoffice_ledger::model::tickets::{LastScan, TicketRecord, TicketState};
use boxoffice_ledger::seats::{EventSale, WaitlistView};
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use strum::VariantNames;

use super::all_dates::{self, AllDatesOut, AllDatesQuery, no_content_or_dates};
use super::my_tickets::TicketOut;
use crate::backend::{
    AllDatesView, BackendResult, Caller, Context, Failure, Found, People, PersonOut, RecordQuery,
    WriteContext,
};
use crate::endpoint::export::{self, Cells, Export, Row, Table};
use crate::endpoint::extract::{Json, Linearizable, Paging, Path, Query, number};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, Routes, SELLER};
use crate::http::check::{Check, Variant};
use crate::http::error::Code::WrongState;
use crate::http::json::{self, ListOut, Rfc3339};
use crate::route::payments::records::search_text;
use crate::route::payments::refund::{REFUND_TICKETS_MAX, tickets_of};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/ticket", SELLER, EVENTS, list)
        .also_for_read_keys()
        .summary("listEventTickets", "Find or export the tickets of an event")
        .description(
            "If `Accept` asks for CSV or a workbook, the response is a file of all matching \
             tickets, and the export is in the audit trail.",
        )
        .response(200, "A page of tickets with their last scan, oldest first.")
        .json::<ListOut<TicketOut>>()
        .media("text/csv", export::schema)
        .media(export::XLSX, export::schema)
        .read()
        .paged();
    routes
        .get("/ticket/{id}", SELLER, EVENTS, show)
        .also_for_read_keys()
        .summary("getEventTicket", "Retrieve a ticket of any holder")
        .description("For staff, such as after a webhook. Holders use GET /user/ticket/{id}.")
        .response(200, "The ticket with its holder and its last scan, but without its code.")
        .read();
    routes
        .post("/ticket/{id}/reissue", SELLER, EVENTS, replace_code)
        .summary("replaceCode", "Replace the code of a ticket of any holder")
        .description(
            "For a lost ticket that is unused and not offered. Its holder gets an e-mail, and the \
             audit trail records it. Print the order again afterwards. With `all_dates`, a \
             bundle's own ticket reaches every holder of its seat.",
        )
        .response(204, "The ticket has a new code.")
        .written()
        .response(200, all_dates::RESULT)
        .json::<AllDatesOut>()
        .written()
        .problems(&[WrongState]);
    routes
        .post("/order/{id}/reissue", SELLER, EVENTS, replace_codes)
        .summary("replaceCodes", "Replace the codes of several tickets of an order")
        .description(
            "As POST /ticket/{id}/reissue, but each holder gets one e-mail, and tickets that are \
             used or offered are skipped. After 503, some may have changed: repeat the request \
             with the same Idempotency-Key.",
        )
        .request(json!({"tickets": ["tkt_01jz3p7kq8v2c4m6n8r0t20000"]}))
        .response(200, "The tickets that changed, and those that keep a valid code.")
        .written()
        .problems(&[WrongState]);
    routes
        .get("/event/{id}/waitlist/entry", COORDINATOR, EVENTS, waiting)
        .summary("listWaitingBuyers", "List the waiting list of an event")
        .description("GET /event/{id}/sale has its length.")
        .response(
            200,
            "A page of entries: first those for whom seats are held, then the others in \
             their order.",
        )
        .read()
        .paged();
}

#[derive(Deserialize, JsonSchema)]
struct TicketQuery {
    /// As in GET /event/{id}/order. The id of an order finds its tickets.
    q: Option<String>,
    /// Only return tickets in this state.
    state: Option<Variant<TicketState, ListedStates>>,
}

/// The states by which staff can filter: all but `transferred` and `past`.
struct ListedStates;

impl VariantNames for ListedStates {
    const VARIANTS: &'static [&'static str] = &[
        TicketState::Issued.into_str(),
        TicketState::Offered.into_str(),
        TicketState::CheckedIn.into_str(),
        TicketState::CheckedOut.into_str(),
        TicketState::Void.into_str(),
    ];
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
    paging: Paging,
    Query(query): Query<TicketQuery>,
    Export(format): Export,
) -> HttpResult {
    let state = query.state.map(|name| name.checked("?state")).transpose()?;
    let text = search_text(query.q)?;
    if let Some(format) = format {
        let found = app
            .backend
            .find_tickets(
                cx,
                caller,
                event,
                RecordQuery { text, state, after: None, limit: usize::MAX },
            )
            .await?;
        let fitting = format.for_rows(found.value.ids.len())?;
        let what = format!("{} tickets as {}", found.value.ids.len(), format.name());
        app.backend.record_export(cx, caller, event, &what).await?;
        return Ok(export::response(app, cx, fitting, found.value, &TICKETS));
    }

    let query = RecordQuery {
        text,
        state,
        after: paging.position(|text| text.parse().ok())?,
        limit: paging.limit,
    };
    let read = app.backend.find_tickets(cx, caller, event, query).await?;
    let StaffTickets { tickets, people } = StaffTickets::load(&app, cx, &read.value).await?;
    let data = tickets.iter().map(|ticket| ticket.out(&read.value, &people)).collect();
    let next = read.value.next_cursor();
    Ok(JsonResponse::read(&read, json::list(data, next.clone()))
        .next_page(&paging, next.as_deref())
        .into_response())
}

async fn replace_code(
    State(app): State<App>,
    write: WriteContext,
    Path(ticket): Path<TicketId>,
    Query(query): Query<AllDatesQuery>,
) -> HttpResult {
    Ok(no_content_or_dates(&app.backend.replace_code(write, query.target(ticket)).await?))
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ReissueBody {
    /// Ids of the order's tickets.
    #[schemars(length(min = 1, max = REFUND_TICKETS_MAX))]
    tickets: Vec<String>,
    /// `true`: do it for those seats on all dates of their bundle that are not over.
    all_dates: Option<bool>,
}

async fn replace_codes(
    State(app): State<App>,
    write: WriteContext,
    Path(order): Path<OrderId>,
    Json(body): Json<ReissueBody>,
) -> JsonResult<AllDatesView> {
    let mut check = Check::default();
    let tickets = tickets_of(order, &mut check, "/tickets", &body.tickets);
    if body.tickets.is_empty() {
        check.add_problem("/tickets", "required", "must contain a ticket");
    }
    check.done()?;
    let done = app.backend.replace_codes(write, tickets, body.all_dates == Some(true)).await?;
    Ok(JsonResponse::written(&done, done.value.clone()))
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(ticket): Path<TicketId>,
) -> JsonResult<TicketOut<'static>> {
    let read = app.backend.find_ticket(cx, caller, ticket).await?;
    let StaffTickets { tickets, people } = StaffTickets::load(&app, cx, &read.value).await?;
    let ticket = tickets.first().ok_or(Failure::NotFound("ticket"))?;
    Ok(JsonResponse::read(&read, ticket.out(&read.value, &people)))
}

async fn waiting(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
    paging: Paging,
) -> JsonResult<ListOut<WaitingBuyerOut>> {
    let from: usize = paging.position(number)?.unwrap_or(0);
    let read = app.backend.waiting_buyers(cx, caller, event).await?;
    let page: Vec<&(UserId, WaitlistView)> =
        read.value.iter().skip(from).take(paging.limit).collect();
    let people = app.backend.people(cx, page.iter().map(|(user, _)| *user).collect()).await?;
    let data = page.iter().map(|(user, entry)| WaitingBuyerOut {
        object: "waitlist_entry",
        buyer: PersonOut::new(*user, &people),
        quantity: entry.quantity,
        max_price: entry.max_price,
        position: entry.position,
        offered_until: entry.offer.as_ref().map(|hold| Rfc3339(hold.expires_at)),
    });
    let next = Some(from.saturating_add(paging.limit))
        .filter(|next| *next < read.value.len())
        .map(|next| next.to_string());
    Ok(JsonResponse::read(&read, json::list(data.collect(), next.clone()))
        .next_page(&paging, next.as_deref()))
}

/// The tickets that a query found, and their holders.
pub struct StaffTickets {
    pub tickets: Vec<StaffTicket>,
    pub people: People,
}

impl StaffTickets {
    /// Gets the holders and the names on the tickets from the user groups.
    pub async fn load(app: &App, cx: Context, found: &Found<TicketId>) -> BackendResult<Self> {
        let ticket = |&id: &TicketId| StaffTicket::new(&found.sale, id, found.at);
        let mut tickets: Vec<StaffTicket> = found.ids.iter().filter_map(ticket).collect();
        let users = tickets.iter().map(|ticket| ticket.record.user).collect();
        let people = app.backend.people(cx, users).await?;
        if found.asks_names() {
            let orders = tickets.iter().map(|ticket| ticket.record.order).collect();
            let answers = found.answers(&*app.backend, cx, orders).await?;
            for ticket in &mut tickets {
                ticket.name = answers.name(ticket.record.id).map(String::from);
                ticket.lacks_name = ticket.name.is_none() && answers.asks_name(ticket.record.order);
            }
        }
        Ok(Self { tickets, people })
    }
}

/// A ticket with what only its event's group knows.
pub struct StaffTicket {
    pub record: TicketRecord,
    pub state: TicketState,
    pub last_scan: Option<LastScan>,
    /// The name on the ticket. Only [`StaffTickets::load`] sets it.
    pub name: Option<String>,
    /// Whether it has no name, although one is asked for. Only [`StaffTickets::load`] sets it.
    pub lacks_name: bool,
}

impl StaffTicket {
    fn out<'a>(&'a self, found: &'a Found<TicketId>, people: &People) -> TicketOut<'a> {
        let Self { record, state, last_scan, name, .. } = self;
        TicketOut::for_staff(record, *state, last_scan.as_ref(), found, people, name.as_deref())
    }

    fn new(sale: &EventSale, id: TicketId, now: Timestamp) -> Option<Self> {
        Some(Self {
            record: sale.ticket(id)?,
            state: sale.ticket_state(id, now)?,
            last_scan: sale.last_scan(id),
            name: None,
            lacks_name: false,
        })
    }
}

/// An entry in a waiting list, as staff see it.
#[derive(Serialize, JsonSchema)]
struct WaitingBuyerOut {
    #[schemars(extend("const" = "waitlist_entry"))]
    object: &'static str,
    buyer: PersonOut,
    quantity: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    max_price: Option<u64>,
    /// From 1. Absent while seats are held for the buyer.
    #[serde(skip_serializing_if = "Option::is_none")]
    position: Option<usize>,
    /// Until when seats are held for the buyer.
    #[serde(skip_serializing_if = "Option::is_none")]
    offered_until: Option<Rfc3339>,
}

static TICKETS: Table<TicketId> = Table {
    name: "tickets",
    header: &[
        "ticket",
        "order",
        "receipt",
        "time",
        "state",
        "name",
        "email",
        "section",
        "row",
        "seat",
        "level",
        "type",
        "currency",
        "price",
        "scanned_at",
        "gate",
        "bundle",
        "booking_fee",
    ],
    user: |found, id| Some(found.sale.holder_of(found.sale.order_ref(order_of(id).0)?, id)),
    row,
    per: Per::Ticket,
    order: |id| order_of(id).0,
    answer: |answers, id, question| answers.of_ticket(id, question),
};

fn row(found: &Found<TicketId>, id: TicketId, people: &People, cells: &Cells) -> Option<Row> {
    let sale = &*found.sale;
    let StaffTicket { record, state, last_scan, .. } = StaffTicket::new(sale, id, found.at)?;
    let (scanned_at, gate) =
        last_scan.map(|scan| (cells.time(scan.at), scan.gate)).unwrap_or_default();
    let bundle = found.bundle_of(&record).map(|bundle| bundle.name.clone()).unwrap_or_default();
    let holder = people.get(&record.user).cloned().unwrap_or_default();
    let order = sale.order_ref(record.order)?;
    Some(vec![
        id.to_string().into(),
        record.order.to_string().into(),
        order.buyers_receipt().to_string().into(),
        cells.time(record.issued_at),
        state.into_str().into(),
        holder.name.into(),
        holder.email.into(),
        record.section.clone().into(),
        record.row.clone().into(),
        record.seat_name.clone().into(),
        sale.plan().levels.get(usize::from(record.level.0))?.name.clone().into(),
        record.type_name(sale.terms()).unwrap_or_default().into(),
        record.currency.code().into(),
        cells.amount(record.price),
        scanned_at,
        gate.into(),
        bundle.into(),
        cells.amount(order.fee_of_ticket(order_of(id).1)),
    ])
}
