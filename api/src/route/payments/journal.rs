//! The journal of a month: one line for each change of an order's money.

use std::collections::BTreeSet;
use std::time::Instant;

use axum::extract::State;
use axum::response::IntoResponse;
use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_ledger::model::orders::{JournalKind, JournalLine, Receipt, Takings, TaxRate};
use schemars::JsonSchema;
use serde::Serialize;

use super::records::payment_name;
use super::report::{MONTH_TIME, MonthQuery};
use crate::backend::{Context, EventView, MonthJournal};
use crate::bugs;
use crate::endpoint::export::{self, Cell, Cells, Export, Format, Row};
use crate::endpoint::extract::{Linearizable, Query};
use crate::endpoint::response::{HttpResult, JsonResponse};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::json::{Named, Rfc3339, Text};
use crate::state::App;
use crate::wire::{CurrencyCode, decimals};

/// The columns of a file. Two for each tax rate of the month follow them.
const TITLES: &[&str] = &[
    "time",
    "event",
    "name",
    "start",
    "receipt",
    "order",
    "kind",
    "payment",
    "currency",
    "amount",
    "booking_fee",
    "disputed",
    "payment_id",
    "provider_id",
];

pub fn routes(routes: &mut Routes) {
    routes
        .get("/journal", COORDINATOR, EVENTS, show)
        .also_for_read_keys()
        .summary("getJournal", "Retrieve the journal of a month")
        .description(
            "One line for each change of an order's money, in all events. The amounts add up to \
             the `net` of GET /takings. If an event cannot be read, the request fails. If `Accept` \
             asks for CSV or a workbook, the response is a file of the same lines, with two \
             columns for each tax rate.",
        )
        .response(200, "The journal. Amounts are in minor units.")
        .json::<JournalOut>()
        .media("text/csv", export::schema)
        .media(export::XLSX, export::schema)
        .read();
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    Query(query): Query<MonthQuery>,
    Export(format): Export,
) -> HttpResult {
    let (month, text) = query.month(&app)?;
    let cx = Context { deadline: Instant::now() + MONTH_TIME, ..cx };
    let mut read = app.backend.journal(cx, month).await?;
    let render = move || {
        let MonthJournal { events, lines } = &mut read.value;
        lines.retain(|(event, _)| query.covers(&events[*event]));
        lines.sort_by_key(|(_, line)| (line.at, line.order));
        if let Some(format) = format {
            return file(&text, format, read.value);
        }
        let MonthJournal { events, lines } = &read.value;
        let lines = lines.iter().map(|(event, line)| JournalLineOut::new(&events[*event], line));
        let out = JournalOut { object: "journal", month: text, lines: lines.collect() };
        Ok(JsonResponse::read(&read, out).into_response())
    };
    bugs::joined(tokio::task::spawn_blocking(render)).await?
}

fn file(month: &str, format: Format, journal: MonthJournal) -> HttpResult {
    let MonthJournal { events, lines } = journal;
    let rates = lines.iter().flat_map(|(_, line)| line.parts.iter().map(|(rate, _)| *rate));
    let rates = Vec::from_iter(BTreeSet::from_iter(rates));
    let of_rates = rates.iter().flat_map(|rate| [format!("amount_{rate}"), format!("tax_{rate}")]);
    let titles = Vec::from_iter(TITLES.iter().copied().map(String::from).chain(of_rates));
    let rows = lines.iter().map(|(event, line)| row(&events[*event], line, &rates));
    export::whole(&format!("journal-{month}"), format, &titles, rows)
}

fn row(view: &EventView, line: &JournalLine, rates: &[TaxRate]) -> Row {
    let cells = Cells { view };
    let sum = sum(line);
    let mut row = vec![
        cells.time(line.at),
        view.event.id.to_string().into(),
        view.event.name.clone().into(),
        cells.start(),
        line.receipt.to_string().into(),
        line.order.to_string().into(),
        <&str>::from(line.kind).into(),
        payment(line).into(),
        view.event.terms.currency.code().into(),
        cells.amount(sum.net()),
        cells.amount(sum.fee()),
        cells.amount(sum.disputed),
        Cell::from(&*line.payment),
        Cell::from(&*line.reference),
    ];
    for rate in rates {
        let part = line.parts.iter().find(|(own, _)| own == rate).map(|(_, part)| *part);
        let part = part.unwrap_or_default();
        row.extend([cells.amount(part.net()), cells.amount(part.tax)]);
    }
    row
}

fn sum(line: &JournalLine) -> Takings {
    let mut sum = Takings::default();
    line.parts.iter().for_each(|(_, part)| sum += *part);
    sum
}

/// A payout by hand is no online payment, although its order was one.
fn payment(line: &JournalLine) -> &'static str {
    if line.kind == JournalKind::PayoutByHand { "by_hand" } else { payment_name(line.tender) }
}

/// The journal of a month.
#[derive(Serialize, JsonSchema)]
struct JournalOut<'a> {
    #[schemars(extend("const" = "journal"))]
    object: &'static str,
    month: String,
    /// Oldest first.
    lines: Vec<JournalLineOut<'a>>,
}

/// A change of an order's money. Amounts that go back to the buyer are negative.
#[derive(Serialize, JsonSchema)]
struct JournalLineOut<'a> {
    at: Rfc3339,
    event: Text<EventId>,
    order: Text<OrderId>,
    receipt: Text<Receipt>,
    /// `change` is any movement whose cause is not stored, as before feature level 3.
    kind: Named<JournalKind>,
    #[schemars(extend("enum" = ["online", "paypal", "cash", "terminal", "by_hand"]))]
    payment: &'static str,
    currency: Text<CurrencyCode>,
    /// Decimal places of the currency.
    decimals: u32,
    /// The change of the net amount, including tax.
    amount: i64,
    /// The part of it that is the booking fee.
    booking_fee: i64,
    /// The change of the amount in undecided disputes, which is still part of the net.
    disputed: i64,
    /// The amount, divided by tax rate.
    taxes: Vec<JournalTaxOut>,
    /// The provider's id of the order's payment.
    #[serde(skip_serializing_if = "Option::is_none")]
    payment_id: Option<&'a str>,
    /// The provider's id of the refund or dispute, once it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    provider_id: Option<&'a str>,
}

/// The part of a line that has one tax rate.
#[derive(Serialize, JsonSchema)]
struct JournalTaxOut {
    tax_ppm: u32,
    /// It includes the tax.
    amount: i64,
    tax: i64,
}

impl<'a> JournalLineOut<'a> {
    fn new(view: &EventView, line: &'a JournalLine) -> Self {
        let currency = view.event.terms.currency;
        let sum = sum(line);
        let part = |(rate, part): &(TaxRate, Takings)| JournalTaxOut {
            tax_ppm: rate.0,
            amount: part.net(),
            tax: part.tax,
        };
        Self {
            at: Rfc3339(line.at),
            event: Text(view.event.id),
            order: Text(line.order),
            receipt: Text(line.receipt),
            kind: Named(line.kind),
            payment: payment(line),
            currency: Text(CurrencyCode(currency)),
            decimals: decimals(currency),
            amount: sum.net(),
            booking_fee: sum.fee(),
            disputed: sum.disputed,
            taxes: line.parts.iter().map(part).collect(),
            payment_id: Some(&*line.payment).filter(|id| !id.is_empty()),
            provider_id: Some(&*line.reference).filter(|id| !id.is_empty()),
        }
    }
}
