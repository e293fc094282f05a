//! The files with which a house moves out, for admins: tickets with their codes, the movements of
//! money, and customers. `boxoffice export` adds those that all coordinators can read.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::Instant;

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, Hex, OrderId, TicketId, UserId};
use boxoffice_ledger::model::orders::{Order, order_of};
use futures::future::BoxFuture;
use futures::{FutureExt, StreamExt, stream};
use schemars::JsonSchema;
use serde::Serialize;

use super::records::{fee_rate, old_number, payment_name, tax_rate};
use crate::backend::{
    BackendResult, Caller, ContactDetails, Context, ExportedCustomer, Failure, Found, PaidPrice,
    People, RecordQuery, SaleAnswers,
};
use crate::endpoint::export::{
    self, Cell, Cells, FileFormat, Format, PIECE_TIME, Pieces, ROWS, Row,
};
use crate::endpoint::extract::{Linearizable, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::step_up::StepUp;
use crate::endpoint::{ADMIN, NO_SCOPE, Routes};
use crate::state::App;
use crate::zones;

/// The import of orders finds its columns by these titles.
const TICKET_TITLES: &[&str] = &[
    "event",
    "order",
    "position",
    "ticket",
    "status",
    "holder",
    "email",
    "language",
    "name",
    "section",
    "row",
    "seat",
    "ticket_type",
    "price",
    "price_less_refunds",
    "currency",
    "code",
    "old_code_hash",
    "old_order",
    "code_keys",
];

/// The columns from `tickets` to `tax` add up to the totals of the report.
const MOVEMENT_TITLES: &[&str] = &[
    "time",
    "order",
    "position",
    "ticket",
    "payment",
    "staff",
    "currency",
    "tickets",
    "refunded_tickets",
    "gross",
    "discount",
    "refunded",
    "charged_back",
    "disputed",
    "net",
    "tax",
    "tax_rate",
    "imported",
    "old_order",
    "booking_fee",
    "booking_fee_tax",
    "booking_fee_tax_rate",
];

const CUSTOMER_TITLES: &[&str] =
    &["customer", "kind", "name", "email", "email_confirmed", "language", "created_utc", "joined"];

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/export/tickets", ADMIN, NO_SCOPE, tickets)
        .step_up(StepUp::Always)
        .summary("exportTickets", "Export the tickets of an event with their codes")
        .description(
            "Each row names the present holder. The codes admit, so the export is in the audit \
             trail. They are not escaped, and may begin with a sign or a space. A subscriber's row \
             has this date's part of the bundle's price. The import of orders reads the file.",
        )
        .response(200, "A CSV file, or a workbook if `Accept` asks for one.")
        .media("text/csv", export::schema)
        .media(export::XLSX, export::schema);
    routes
        .get("/event/{id}/export/movements", ADMIN, NO_SCOPE, movements)
        .step_up(StepUp::Always)
        .summary("exportMovements", "Export the movements of money of an event")
        .description(
            "One row for each sale, refund, dispute or reversal of a ticket, order by order. An \
             imported order moved no money here, so its amounts are only in the column `imported`. \
             The export is in the audit trail.",
        )
        .response(200, "A CSV file, or a workbook if `Accept` asks for one.")
        .media("text/csv", export::schema)
        .media(export::XLSX, export::schema);
    routes
        .get("/event/{id}/export/capacities", ADMIN, NO_SCOPE, capacities)
        .step_up(StepUp::Always)
        .summary("exportCapacities", "Retrieve the present capacities of an event's areas")
        .description(
            "They differ from its layout after PATCH /event/{id}/capacity. A draft has none.",
        )
        .response(200, "The capacities.")
        .read();
    routes
        .get("/export/customers", ADMIN, NO_SCOPE, customers)
        .step_up(StepUp::Always)
        .summary("exportCustomers", "Export all customers")
        .description(
            "Accounts and guests, and staff who have had a ticket. The file has no passwords or \
             other credentials. The export is in the audit trail.",
        )
        .response(200, "A CSV file, or a workbook if `Accept` asks for one.")
        .media("text/csv", export::schema)
        .media(export::XLSX, export::schema);
}

async fn tickets(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
    FileFormat(format): FileFormat,
) -> HttpResult {
    let found = app.backend.find_tickets(cx, caller, event, all_records()).await?.value;
    let bundles: Vec<EventId> = found.bundles.iter().map(|bundle| bundle.id).collect();
    let mut parts = BTreeMap::new();
    for bundle in bundles {
        parts.extend(app.backend.date_prices(cx, bundle, event).await?);
    }
    let fitting = format.for_rows(found.ids.len())?;
    let what = format!("{} tickets with codes as {}", found.ids.len(), format.name());
    app.backend.record_export(cx, caller, event, &what).await?;

    let name = export::file_name("tickets-with-codes", &found.event);
    let ids = found.ids.clone();
    let file = Arc::new(TicketFile { app, found, parts });
    let pieces = in_pieces(ids, move |ids| Arc::clone(&file).rows(for_piece(cx), ids).boxed());
    Ok(export::streamed(&name, fitting, TICKET_TITLES, pieces))
}

async fn movements(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
    FileFormat(format): FileFormat,
) -> HttpResult {
    let found = app.backend.find_orders(cx, caller, event, all_records()).await?.value;
    let orders = found.ids.iter().filter_map(|id| found.sale.order_ref(*id));
    let fitting = format.for_rows(orders.map(|order| order.movements().count()).sum())?;
    let what = format!("the movements of {} orders as {}", found.ids.len(), format.name());
    app.backend.record_export(cx, caller, event, &what).await?;

    let name = export::file_name("movements", &found.event);
    let oldest_first: Vec<OrderId> = found.ids.iter().rev().copied().collect();
    let found = Arc::new(found);
    let pieces = in_pieces(oldest_first, move |ids| {
        movement_rows(app.clone(), for_piece(cx), Arc::clone(&found), ids).boxed()
    });
    Ok(export::streamed(&name, fitting, MOVEMENT_TITLES, pieces))
}

async fn capacities(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<CapacitiesOut> {
    let read = app.backend.present_capacities(cx, caller, event).await?;
    Ok(JsonResponse::read(&read, CapacitiesOut { object: "capacities", areas: read.value.clone() }))
}

async fn customers(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    FileFormat(format): FileFormat,
) -> HttpResult {
    // Counting reads all customers, and CSV has no limit.
    let rows = if format == Format::Xlsx { count_customers(&app, cx).await? } else { 0 };
    let fitting = format.for_rows(rows)?;
    let what = format!("all customers as {}", format.name());
    app.backend.record_house_export(cx.renewed(), caller, &what).await?;
    let pieces = stream::try_unfold(None, move |after: Option<UserId>| {
        customer_rows(app.clone(), for_piece(cx), after)
    });
    Ok(export::streamed("customers", fitting, CUSTOMER_TITLES, pieces.boxed()))
}

/// The capacities of an event's areas.
#[derive(Serialize, JsonSchema)]
struct CapacitiesOut {
    #[schemars(extend("const" = "capacities"))]
    object: &'static str,
    /// The number of places in each area, in the order of the layout.
    areas: Vec<u32>,
}

fn all_records<I, S>() -> RecordQuery<I, S> {
    RecordQuery { text: None, state: None, after: None, limit: usize::MAX }
}

/// A file outlasts the deadline of its request, so each piece has its own.
fn for_piece(cx: Context) -> Context {
    Context { deadline: Instant::now() + PIECE_TIME, ..cx }
}

fn in_pieces<I: Copy + Send + 'static>(
    ids: Vec<I>,
    rows: impl FnMut(Vec<I>) -> BoxFuture<'static, BackendResult<Vec<Row>>> + Send + 'static,
) -> Pieces {
    let pieces: Vec<Vec<I>> = ids.chunks(ROWS).map(<[I]>::to_vec).collect();
    stream::iter(pieces).then(rows).boxed()
}

/// What all rows of an event's tickets share.
struct TicketFile {
    app: App,
    found: Found<TicketId>,
    /// This date's parts of its bundles' tickets.
    parts: BTreeMap<TicketId, PaidPrice>,
}

impl TicketFile {
    async fn rows(self: Arc<Self>, cx: Context, ids: Vec<TicketId>) -> BackendResult<Vec<Row>> {
        let backend = &self.app.backend;
        let holders = backend.contact_details(cx, self.holders(&ids)).await?;
        let orders: Vec<OrderId> = ids.iter().map(|id| order_of(*id).0).collect();
        let answers = self.found.answers(&*self.app.backend, cx, orders).await?;
        if !answers.unreachable.is_empty() {
            return Err(Failure::Overloaded(1_000));
        }
        let rows = ids.iter().map(|id| self.row(*id, &holders, &answers));
        rows.collect::<Option<Vec<Row>>>().ok_or(Failure::NotFound("ticket"))
    }

    fn holders(&self, ids: &[TicketId]) -> Vec<UserId> {
        let sale = &self.found.sale;
        let holder = |&id: &TicketId| Some(sale.holder_of(sale.order_ref(order_of(id).0)?, id));
        ids.iter().filter_map(holder).collect()
    }

    fn row(
        &self,
        id: TicketId,
        holders: &HashMap<UserId, ContactDetails>,
        answers: &SaleAnswers,
    ) -> Option<Row> {
        let Found { event: view, sale, at, .. } = &self.found;
        let cells = Cells { view };
        let ticket = sale.ticket(id)?;
        let order = sale.order_ref(ticket.order)?;
        let ordinal = order_of(id).1;
        let holder = holders.get(&sale.holder_of(order, id)).cloned().unwrap_or_default();
        let paid = match &order.bundle {
            Some(origin) => *self.parts.get(&TicketId::of_order(origin.order, ordinal))?,
            None => PaidPrice {
                price: ticket.price,
                less_refunds: *order.worths().get(usize::from(ordinal))?,
            },
        };

        // A bundle's own tickets admit nowhere: its dates have the codes.
        let admits = !ticket.void && sale.bundle().is_none();
        let code = admits.then(|| self.app.backend.exported_code(&view.event, &ticket));
        let old = order.old_ticket(id).filter(|old| admits && old.epoch == ticket.epoch);
        let hashes: Vec<String> =
            old.iter().flat_map(|old| old.all_codes()).map(ToString::to_string).collect();
        Some(vec![
            view.event.id.to_string().into(),
            order.buyers_receipt().to_string().into(),
            Cell::number(u32::from(ordinal) + 1),
            id.to_string().into(),
            sale.ticket_state(id, *at)?.into_str().into(),
            holder.name.into(),
            holder.email.into(),
            optional(holder.language),
            answers.name(id).unwrap_or_default().into(),
            ticket.section.clone().into(),
            ticket.row.clone().into(),
            ticket.seat_name.clone().into(),
            ticket.type_name(sale.terms()).unwrap_or_default().into(),
            cells.amount(paid.price),
            cells.amount(paid.less_refunds),
            ticket.currency.code().into(),
            Cell::Verbatim(code.unwrap_or_default()),
            Cell::Verbatim(hashes.join(" ")),
            old_number(order),
            Cell::Verbatim(self.code_keys(id)),
        ])
    }

    /// Only the first row has the keys, which are the same for all.
    fn code_keys(&self, id: TicketId) -> String {
        if self.found.ids.first() != Some(&id) {
            return String::new();
        }
        let own = self.app.backend.ticket_keys().into_iter().map(|key| key.public);
        let keys = own.chain(self.found.sale.old_keys().map(|key| key.0));
        Vec::from_iter(keys.map(|key| Hex(&key).to_string())).join(" ")
    }
}

async fn movement_rows(
    app: App,
    cx: Context,
    found: Arc<Found<OrderId>>,
    ids: Vec<OrderId>,
) -> BackendResult<Vec<Row>> {
    let orders: Vec<&Order> = ids.iter().filter_map(|id| found.sale.order_ref(*id)).collect();
    let mut sellers = Vec::new();
    for order in &orders {
        sellers.extend(order.movements().filter_map(|movement| movement.by));
    }
    let staff = app.backend.sellers(cx, sellers).await?;

    let cells = Cells { view: &found.event };
    Ok(orders.into_iter().flat_map(|order| movements_of(order, &staff, &cells)).collect())
}

fn movements_of(order: &Order, staff: &People, cells: &Cells) -> Vec<Row> {
    let mut rows = Vec::new();
    for (booked, whole) in order.booked_movements().zip(order.movements()) {
        let takings = booked.takings;
        let by = booked.by.and_then(|user| staff.get(&user));
        rows.push(vec![
            cells.time(booked.at),
            order.buyers_receipt().to_string().into(),
            Cell::number(booked.ordinal + 1),
            TicketId::of_order(order.id, booked.ordinal as u16).to_string().into(),
            payment_name(order.tender()).into(),
            optional(by.map(|person| &person.name)),
            cells.view.event.terms.currency.code().into(),
            Cell::number(takings.tickets),
            Cell::number(takings.refunded_tickets),
            cells.amount(takings.gross),
            cells.amount(takings.discounts),
            cells.amount(takings.refunded),
            cells.amount(takings.charged_back),
            cells.amount(takings.disputed),
            cells.amount(takings.net()),
            cells.amount(takings.tax),
            tax_rate(order),
            cells.amount(if order.import.is_some() { whole.takings.net() } else { 0 }),
            old_number(order),
            cells.amount(takings.fee()),
            cells.amount(takings.fee_tax()),
            fee_rate(order),
        ]);
    }
    rows
}

/// It stops when a workbook is full.
async fn count_customers(app: &App, cx: Context) -> BackendResult<usize> {
    let mut count = 0;
    let mut after = None;
    while Format::Xlsx.for_rows(count).is_ok() {
        let page = app.backend.next_customers(for_piece(cx), after).await?;
        let Some(last) = page.last() else { break };
        after = Some(last.id);
        count += page.len();
    }
    Ok(count)
}

/// The next rows, and the customer after whom the file continues; `None` at its end.
async fn customer_rows(
    app: App,
    cx: Context,
    after: Option<UserId>,
) -> BackendResult<Option<(Vec<Row>, Option<UserId>)>> {
    let page = app.backend.next_customers(cx, after).await?;
    let Some(last) = page.last().map(|customer| customer.id) else { return Ok(None) };
    Ok(Some((page.into_iter().map(customer_row).collect(), Some(last))))
}

fn customer_row(customer: ExportedCustomer) -> Row {
    let ExportedCustomer { id, contact, is_guest, is_confirmed, opened_at, joined } = customer;
    vec![
        id.to_string().into(),
        Cell::from(if is_guest { "guest" } else { "account" }),
        contact.name.into(),
        contact.email.into(),
        Cell::from(if is_confirmed { "yes" } else { "no" }),
        optional(contact.language),
        Cell::Time(zones::local(opened_at, "UTC").datetime()),
        optional(joined),
    ]
}

fn optional(value: Option<impl ToString>) -> Cell {
    Cell::Text(value.map(|value| value.to_string()).unwrap_or_default())
}
