//! The orders of an event, for those who manage it: search, export, printing and sending again.

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::IntoResponse;
use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_ledger::limits::EMAIL_BYTES_MAX;
use boxoffice_ledger::model::orders::{ImportedSums, Order, Tender, order_of};
use boxoffice_ledger::model::questions::Per;
use boxoffice_ledger::states::OrderState;
use schemars::JsonSchema;
use serde::Deserialize;

use super::orders::OrderOut;
use crate::backend::{Caller, Found, People, RecordQuery, WriteContext};
use crate::endpoint::export::{self, Cell, Cells, Export, Row, Table};
use crate::endpoint::extract::{ClientAddress, Linearizable, OnlyReads, Paging, Path, Query};
use crate::endpoint::response::{HttpResult, JsonResponse, with_media_type};
use crate::endpoint::{EVENTS, Routes, SELLER};
use crate::http::check::Variant;
use crate::http::error::Code::WrongState;
use crate::http::error::HttpProblem;
use crate::http::headers::preferred_type;
use crate::http::json::{self, ListOut};
use crate::route::tickets::my_tickets::{PDF, TicketOut};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/order", SELLER, EVENTS, list)
        .also_for_read_keys()
        .summary("listEventOrders", "Find or export the orders of an event")
        .description(
            "If `Accept` asks for CSV or a workbook, the response is a file of all matching \
             orders, and the export is in the audit trail.",
        )
        .response(200, "A page of orders, newest first.")
        .json::<ListOut<OrderOut>>()
        .media("text/csv", export::schema)
        .media(export::XLSX, export::schema)
        .read()
        .paged();
    routes
        .post("/order/{id}/print", SELLER, EVENTS, print)
        .summary("printOrder", "Retrieve the codes of an order's tickets")
        .description(
            "For printing them at the box office. With `Accept: application/pdf`, the response has \
             a page for each ticket, or is 404 if none is valid. It is recorded in the audit \
             trail. The order of a bundle has the tickets of all coming dates, and is refused with \
             `tickets_pending` until they are issued.",
        )
        .response(200, "The valid tickets that the buyer has not transferred.")
        .json::<ListOut<TicketOut>>()
        .media("application/pdf", PDF)
        .problems(&[WrongState]);
    routes
        .post("/order/{id}/resend", SELLER, EVENTS, resend)
        .summary("resendOrder", "Mail an order to its buyer again")
        .description(
            "It goes to the buyer's address, which staff cannot change. It is recorded in the \
             audit trail.",
        )
        .response(202, "The mail server accepted the e-mail.")
        .problems(&[WrongState]);
}

#[derive(Deserialize, JsonSchema)]
struct OrderQuery {
    /// A part of the name or e-mail address of the buyer or of a ticket's holder, or of the name on
    /// a ticket, without case and accents. Or a receipt number (`#12` finds nothing else), the id
    /// of an order, ticket or payment, or a seat such as `B 12`.
    q: Option<String>,
    /// By default, all orders that were confirmed.
    state: Option<Variant<OrderState>>,
}

/// The text of a search. `None` if it is empty.
pub fn search_text(text: Option<String>) -> HttpResult<Option<String>> {
    if text.as_ref().is_some_and(|text| text.chars().count() > EMAIL_BYTES_MAX) {
        return Err(HttpProblem::field(
            "?q",
            "too_long",
            format!("must have at most {EMAIL_BYTES_MAX} characters"),
        ));
    }
    Ok(text.filter(|text| !text.trim().is_empty()))
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
    paging: Paging,
    Query(query): Query<OrderQuery>,
    (Export(format), only_reads): (Export, OnlyReads),
) -> HttpResult {
    let text = search_text(query.q)?;
    let state = query.state.map(|name| name.checked("?state")).transpose()?;
    if let Some(format) = format {
        let found = app
            .backend
            .find_orders(
                cx,
                caller,
                event,
                RecordQuery { text, state, after: None, limit: usize::MAX },
            )
            .await?;
        let fitting = format.for_rows(found.value.ids.len())?;
        let what = format!("{} orders as {}", found.value.ids.len(), format.name());
        app.backend.record_export(cx, caller, event, &what).await?;
        let table = if only_reads.0 { &ORDERS_WITHOUT_CODES } else { &ORDERS };
        return Ok(export::response(app, cx, fitting, found.value, table));
    }

    let query = RecordQuery {
        text,
        state,
        after: paging.position(|text| text.parse().ok())?,
        limit: paging.limit,
    };
    let read = app.backend.find_orders(cx, caller, event, query).await?;
    let orders: Vec<&Order> =
        read.value.ids.iter().filter_map(|&id| read.value.sale.order_ref(id)).collect();
    let people = app.backend.people(cx, orders.iter().map(|order| order.user).collect()).await?;
    let currency = read.value.sale.terms().currency;
    let bundle = read.value.sale.bundle();
    let data = orders
        .iter()
        .map(|order| {
            OrderOut::for_staff(event, currency, bundle, order, &people).shown_to(only_reads)
        })
        .collect();
    let next = read.value.next_cursor();
    Ok(JsonResponse::read(&read, json::list(data, next.clone()))
        .next_page(&paging, next.as_deref())
        .into_response())
}

#[derive(Deserialize, JsonSchema)]
struct PrintQuery {
    /// Only the tickets at these positions of the order's `tickets`, from 1, separated by commas.
    positions: Option<String>,
}

async fn print(
    State(app): State<App>,
    write: WriteContext,
    Path(order): Path<OrderId>,
    Query(query): Query<PrintQuery>,
    request: HeaderMap,
) -> HttpResult {
    let parse = |text: String| text.split(',').map(str::parse).collect::<Result<Vec<u16>, _>>();
    let invalid = |_| HttpProblem::field("?positions", "invalid", "must be numbers, such as 1,3");
    let positions = query.positions.map(parse).transpose().map_err(invalid)?;
    let cx = write.cx;
    let mut tickets = app.backend.print_order(write, order).await?;
    if let Some(positions) = positions {
        tickets.retain(|view| positions.contains(&(order_of(view.ticket.id).1 + 1)));
    }
    if preferred_type(&request) == Some("application/pdf") {
        return Ok(with_media_type("application/pdf", app.backend.draw_pdf(cx, tickets).await?));
    }
    let data = tickets.iter().map(|view| TicketOut::new(view, false)).collect();
    Ok(JsonResponse::new(json::list(data, None)).into_response())
}

async fn resend(
    State(app): State<App>,
    write: WriteContext,
    ClientAddress(from): ClientAddress,
    Path(order): Path<OrderId>,
) -> HttpResult<StatusCode> {
    let counted = app.limits.mail_for("resend", &format!("{order} {}", write.caller.user), from)?;
    counted.settle_write(app.backend.resend_order(write, order).await)?;
    Ok(StatusCode::ACCEPTED)
}

/// How an order was paid, in reports and exports.
pub fn payment_name(tender: Option<Tender>) -> &'static str {
    tender.map_or("online", |tender| tender.into_str())
}

/// The columns from `gross` to `tax` add up to the totals of the report. What was paid in another
/// ticket system is only in `imported`, and what staff have paid back there in `imported_refunded`.
static ORDERS: Table<OrderId> = Table {
    name: "orders",
    header: &[
        "receipt",
        "order",
        "time",
        "state",
        "name",
        "email",
        "tickets",
        "payment",
        "promo",
        "currency",
        "gross",
        "discount",
        "refunded",
        "charged_back",
        "net",
        "tax",
        "provider_id",
        "tax_rate",
        "owed",
        "written_off",
        "refunded_tickets",
        "old_order",
        "imported",
        "booking_fee",
        "booking_fee_tax",
        "booking_fee_tax_rate",
        "imported_refunded",
    ],
    user: |found, id| found.sale.order_ref(id).map(|order| order.user),
    row,
    per: Per::Order,
    order: |id| id,
    answer: |answers, id, question| answers.of_order(id, question),
};

static ORDERS_WITHOUT_CODES: Table<OrderId> = Table {
    row: |found, id, people, cells| {
        let mut row = row(found, id, people, cells)?;
        row[ORDERS.header.iter().position(|title| *title == "promo")?] = Cell::default();
        Some(row)
    },
    ..ORDERS
};

fn row(found: &Found<OrderId>, id: OrderId, people: &People, cells: &Cells) -> Option<Row> {
    let event = &found.event.event;
    let order = found.sale.order_ref(id)?;
    let buyer = people.get(&order.user).cloned().unwrap_or_default();
    let takings = order.takings();
    let mut imported = ImportedSums::default();
    imported.add(order);
    let (receipt, time) = if order.was_confirmed() {
        (order.buyers_receipt().to_string(), cells.time(order.confirmed_at))
    } else {
        Default::default()
    };
    Some(vec![
        receipt.into(),
        id.to_string().into(),
        time,
        order.state.into_str().into(),
        buyer.name.into(),
        buyer.email.into(),
        Cell::number(order.tickets.len()),
        payment_name(order.tender()).into(),
        order.promo.as_ref().map(|applied| applied.code.to_string().into()).unwrap_or_default(),
        event.terms.currency.code().into(),
        cells.amount(takings.gross),
        cells.amount(takings.discounts),
        cells.amount(takings.refunded),
        cells.amount(takings.charged_back),
        cells.amount(takings.net()),
        cells.amount(takings.tax),
        order
            .attempts
            .last()
            .map(|attempt| attempt.reference.to_string().into())
            .unwrap_or_default(),
        tax_rate(order),
        cells.amount(order.due()),
        cells.amount(order.written_off()),
        Cell::number(takings.refunded_tickets),
        old_number(order),
        cells.amount(imported.paid),
        cells.amount(takings.fee()),
        cells.amount(takings.fee_tax()),
        fee_rate(order),
        cells.amount(imported.refunded),
    ])
}

/// Empty for an order without a booking fee.
pub fn fee_rate(order: &Order) -> Cell {
    order.included_fee().map(|fee| Cell::number(fee.tax)).unwrap_or_default()
}

/// Empty for an imported order, which states no tax.
pub fn tax_rate(order: &Order) -> Cell {
    if order.import.is_some() { Cell::default() } else { Cell::number(order.tax) }
}

/// The number of an imported order in the other ticket system.
pub fn old_number(order: &Order) -> Cell {
    order.import.as_ref().map(|import| Cell::from(&*import.number)).unwrap_or_default()
}
