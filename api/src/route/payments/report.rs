//! The takings of an event or of a month, and what bundles would refund for a cancelled date.

use std::collections::BTreeMap;
use std::iter::once;
use std::time::{Duration, Instant};

use axum::extract::State;
use axum::response::IntoResponse;
use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_ledger::model::orders::{
    DateRefunds, EarnedShare, Receipt, Settlement, Takings, Tender,
};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::seats::Till;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::orders::InPersonTenders;
use super::records::payment_name;
use crate::backend::{Caller, Context, EventView, MonthLine, PersonOut, ShareQuote, TakingsOut};
use crate::endpoint::export::{self, Cell, Cells, Export, Row};
use crate::endpoint::extract::{Linearizable, Path, Query};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::error::HttpProblem;
use crate::http::json::{Named, Rfc3339, Text};
use crate::route::catalog::event_terms::type_name;
use crate::route::catalog::events::{PublicStatus, last_day};
use crate::state::App;
use crate::wire::{CurrencyCode, MoneyOut, decimals, money};
use crate::zones;

/// How long the takings of a month may take. They can need many files of the archive.
pub(super) const MONTH_TIME: Duration = Duration::from_secs(30);

/// The most debts that are listed for a bundle.
const DEBTS_MAX: usize = 100;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/report", COORDINATOR, EVENTS, show)
        .also_for_read_keys()
        .summary("getReport", "Retrieve the takings of an event")
        .description(
            "Each breakdown except `by_seller` adds up to `total`, and so does the export of \
             the orders.",
        )
        .response(200, "The report. Amounts are in minor units.")
        .read();
    routes
        .get("/event/{id}/shares", COORDINATOR, EVENTS, shares)
        .also_for_read_keys()
        .summary("getShares", "Ask what a date earns from bundles, and what they would refund")
        .description(
            "Both come on top of the `net` in the event's own report. After a cancellation, \
             `refunds` has what is still open. If a bundle cannot be read, the request fails.",
        )
        .response(200, "The amounts at this moment.")
        .read();
    routes
        .get("/takings", COORDINATOR, EVENTS, of_month)
        .also_for_read_keys()
        .summary("getTakings", "Retrieve the takings of a month")
        .description(
            "Covers all events, also cancelled and archived ones. Money counts in the month in \
             which it moved, by the clock at the venue. If an event cannot be read, the request \
             fails. If `Accept` asks for CSV or a workbook, the response is a file of the same \
             lines.",
        )
        .response(200, "The takings. Amounts are in minor units.")
        .json::<MonthTakingsOut>()
        .media("text/csv", export::schema)
        .media(export::XLSX, export::schema)
        .read();
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct MonthQuery {
    /// The month, such as `2031-05`. Default: the current one, in UTC.
    #[schemars(pattern("^[0-9]{4}-(0[1-9]|1[0-2])$"))]
    month: Option<String>,
    /// Only return the lines of events with this `series`, and of bundles that have one of them.
    series: Option<String>,
}

impl MonthQuery {
    /// The month as a number such as 203105, and as a text.
    pub fn month(&self, app: &App) -> HttpResult<(u32, String)> {
        let current = || zones::local(app.now(), "UTC").strftime("%Y-%m").to_string();
        let text = self.month.clone().unwrap_or_else(current);
        let month = parse_month(&text).ok_or_else(|| {
            HttpProblem::field("?month", "invalid", "must be a month, such as 2031-05")
        })?;
        Ok((month, text))
    }

    pub fn covers(&self, view: &EventView) -> bool {
        let series = self.series.as_deref();
        let mut events = once(&view.event).chain(view.dates.iter().map(|date| &date.event));
        series.is_none() || events.any(|event| event.series.as_deref() == series)
    }
}

/// The month as a number, such as 203105.
fn parse_month(text: &str) -> Option<u32> {
    let month = text.replacen('-', "", 1).parse().ok()?;
    (text.len() == 7 && (1..=12).contains(&(month % 100)) && month_text(month) == text)
        .then_some(month)
}

fn month_text(month: u32) -> String {
    format!("{:04}-{:02}", month / 100, month % 100)
}

async fn of_month(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    Query(query): Query<MonthQuery>,
    Export(format): Export,
) -> HttpResult {
    let (month, text) = query.month(&app)?;
    let cx = Context { deadline: Instant::now() + MONTH_TIME, ..cx };
    let read = app.backend.takings(cx, month).await?;
    let lines = read.value.lines.iter().filter(|line| query.covers(&line.event));
    if let Some(format) = format {
        // The last two columns are only for a month with booking fees.
        let has_fee = lines.clone().any(|line| line.takings.fee() != 0);
        let width = MONTH_HEADER.len() - if has_fee { 0 } else { 2 };
        let rows = lines.map(|line| month_row(&text, line).into_iter().take(width).collect());
        let titles = Vec::from_iter(MONTH_HEADER[..width].iter().copied().map(String::from));
        let rows = Vec::from_iter(rows).into_iter();
        return export::whole(&format!("takings-{text}"), format, &titles, rows);
    }

    let lines = lines.map(|line| {
        let event = &line.event.event;
        MonthLineOut {
            event: MonthEventOut {
                id: Text(event.id),
                name: &event.name,
                series: event.series.as_deref(),
                state: Named(PublicStatus::of(event)),
                starts_at: Rfc3339(event.starts_at),
                last_day: last_day(&line.event),
                date_unknown: event.is_undated,
                is_bundle: event.bundle().is_some(),
                time_zone: &line.event.venue.time_zone,
            },
            payment: payment_name(line.tender),
            currency: Text(CurrencyCode(event.terms.currency)),
            decimals: decimals(event.terms.currency),
            tax_ppm: line.tax.0,
            takings: line.takings.into(),
        }
    });
    let out = MonthTakingsOut {
        object: "takings",
        month: text,
        first_month: read.value.first_month.map(month_text),
        lines: lines.collect(),
    };
    Ok(JsonResponse::read(&read, out).into_response())
}

const MONTH_HEADER: &[&str] = &[
    "month",
    "event",
    "name",
    "start",
    "state",
    "payment",
    "currency",
    "tickets",
    "gross",
    "refunded",
    "charged_back",
    "net",
    "tax",
    "tax_rate",
    "net_without_tax",
    "refunded_tickets",
    "booking_fee",
    "booking_fee_tax",
];

fn month_row(month: &str, line: &MonthLine) -> Row {
    let MonthLine { event: view, tender, tax, takings } = line;
    let event = &view.event;
    let cells = Cells { view };
    vec![
        month.into(),
        event.id.to_string().into(),
        event.name.clone().into(),
        cells.start(),
        <&str>::from(PublicStatus::of(event)).into(),
        payment_name(*tender).into(),
        event.terms.currency.code().into(),
        Cell::number(takings.tickets),
        cells.amount(takings.gross),
        cells.amount(takings.refunded),
        cells.amount(takings.charged_back),
        cells.amount(takings.net()),
        cells.amount(takings.tax),
        Cell::number(tax),
        cells.amount(takings.net() - takings.tax),
        Cell::number(takings.refunded_tickets),
        cells.amount(takings.fee()),
        cells.amount(takings.fee_tax()),
    ]
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<SalesReportOut> {
    let read = app.backend.report(cx, caller, event).await?;
    let (view, report) = &read.value;
    let terms = &view.event.terms;
    let layout = app.price_lists.layout(&*app.backend, cx, view.event.plan).await?;
    let people =
        app.backend.sellers(cx, report.by_seller.keys().map(|till| till.seller).collect()).await?;
    let by_seller =
        report.by_seller.iter().map(|(&Till { day, seller, tender }, &takings)| SellerLine {
            day: day.to_string(),
            seller: PersonOut::new(seller, &people),
            payment: Named(tender),
            takings: takings.into(),
        });
    let in_currency = |amount| money(amount, terms.currency);
    let imported = report.owed.get(&Some(Tender::Imported)).map(|owed| ImportedOut {
        tickets: report.imported.tickets,
        paid: in_currency(report.imported.paid),
        refunded: in_currency(report.imported.refunded),
        owed: in_currency(*owed),
    });
    let out = SalesReportOut {
        object: "report",
        event: Text(event),
        currency: Text(CurrencyCode(terms.currency)),
        decimals: decimals(terms.currency),
        orders: report.orders,
        valid_orders: report.valid_orders,
        total: report.total.into(),
        settlement: report.settlement.into(),
        by_day: lines(&report.by_day, |day| Some(day.to_string())),
        by_level: lines(&report.by_level, |level| {
            Some(layout.plan().levels.get(usize::from(level.0))?.name.clone())
        }),
        by_ticket_type: lines(&report.by_type, |number| {
            type_name(terms, *number).map(str::to_owned)
        }),
        by_payment: lines(&report.by_tender, |tender| Some(payment_name(*tender).into())),
        by_tax_rate: lines(&report.by_tax_rate, |rate| Some(rate.0.to_string())),
        by_seller: by_seller.collect(),
        owed: report.owed.iter().map(|(tender, sum)| (payment_name(*tender), *sum)).collect(),
        imported,
    };
    Ok(JsonResponse::read(&read, out))
}

async fn shares(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<SharesOut> {
    let read = app.backend.shares(cx, caller, event).await?;
    let bundles = read.value.iter().map(|ShareQuote { bundle, totals, refunds }| ShareLine {
        event: Text(bundle.event.id),
        name: bundle.event.name.clone(),
        online: money(totals.online, bundle.event.terms.currency),
        in_person: money(totals.in_person, bundle.event.terms.currency),
        by_hand: money(totals.by_hand, bundle.event.terms.currency),
        earned: totals.earned.map(|share| EarnedOut::new(share, bundle.event.terms.currency)),
        refunds: refunds.as_ref().map(|all| DateRefundsOut::new(all, bundle.event.terms.currency)),
    });
    Ok(JsonResponse::read(&read, SharesOut { object: "shares", bundles: bundles.collect() }))
}

fn lines<K>(sums: &BTreeMap<K, Takings>, name: impl Fn(&K) -> Option<String>) -> Vec<ReportLine> {
    sums.iter()
        .map(|(key, &takings)| ReportLine { key: name(key), takings: takings.into() })
        .collect()
}

/// The takings of an event.
#[derive(Serialize, JsonSchema)]
struct SalesReportOut {
    #[schemars(extend("const" = "report"))]
    object: &'static str,
    event: Text<EventId>,
    currency: Text<CurrencyCode>,
    /// Decimal places of the currency.
    decimals: u32,
    /// The number of confirmed orders, including those that were refunded.
    orders: u64,
    /// The number of orders that still have a valid ticket.
    valid_orders: u64,
    total: TakingsOut,
    settlement: SettlementOut,
    /// By the day at the venue, such as `2031-05-01`. A past day never changes, so later ones can
    /// be negative.
    by_day: Vec<ReportLine>,
    /// By the name of the price level.
    by_level: Vec<ReportLine>,
    /// By the name of the type; null for the full price.
    by_ticket_type: Vec<ReportLine>,
    /// By `online` (cards and free orders), `paypal`, `cash`, `terminal`, `free`, `bundle` or
    /// `imported`. The last two have tickets but no money: that is in the report of the bundle, or
    /// in `imported`.
    by_payment: Vec<ReportLine>,
    /// By the `tax_ppm` of the orders, such as `70000`; `0` without a tax. A booking fee with its
    /// own rate is in the line of that.
    by_tax_rate: Vec<ReportLine>,
    /// What each member of staff took and handed back at the box office. The `net` of `cash` is
    /// what their till gained on that day.
    by_seller: Vec<SellerLine>,
    /// What staff must still pay buyers, by the kind of payment. Unless it is `imported`, it is
    /// still part of `net`.
    owed: BTreeMap<&'static str, u64>,
    /// Only if the event has imported orders.
    #[serde(skip_serializing_if = "Option::is_none")]
    imported: Option<ImportedOut>,
}

/// The parts of `net`, in minor units. All but the taxes add up to it.
#[derive(Serialize, JsonSchema)]
struct SettlementOut {
    /// Unlike that of the takings, it leaves out the fee in debts.
    booking_fee: i64,
    booking_fee_tax: i64,
    artist_share: i64,
    artist_share_tax: i64,
    /// What buyers must still get back, also if an open dispute delays it.
    owed: i64,
    /// Debts that staff have closed without paying them. They stay with the house.
    written_off: i64,
}

impl From<Settlement> for SettlementOut {
    fn from(parts: Settlement) -> Self {
        let Settlement { fee, fee_tax, artist_share, artist_share_tax, owed, written_off } = parts;
        let (booking_fee, booking_fee_tax) = (fee, fee_tax);
        Self { booking_fee, booking_fee_tax, artist_share, artist_share_tax, owed, written_off }
    }
}

/// What another system has sold. The other sums count these tickets, but not their money.
#[derive(Serialize, JsonSchema)]
struct ImportedOut {
    /// Those that are valid.
    tickets: u64,
    /// The prices of all tickets, except those that an import has voided.
    paid: MoneyOut,
    /// What staff have paid back in the other system.
    refunded: MoneyOut,
    /// What they must still pay back there.
    owed: MoneyOut,
}

#[derive(Serialize, JsonSchema)]
struct ReportLine {
    key: Option<String>,
    takings: TakingsOut,
}

#[derive(Serialize, JsonSchema)]
struct SellerLine {
    day: String,
    seller: PersonOut,
    #[schemars(with = "Named<InPersonTenders>")]
    payment: Named<Tender>,
    takings: TakingsOut,
}

/// A date's shares of the prices that buyers paid for bundles.
#[derive(Serialize, JsonSchema)]
struct SharesOut {
    #[schemars(extend("const" = "shares"))]
    object: &'static str,
    /// One for each bundle with this date, unless it is a draft.
    bundles: Vec<ShareLine>,
}

#[derive(Serialize, JsonSchema)]
struct ShareLine {
    event: Text<EventId>,
    name: String,
    /// What the payment provider would be asked to refund.
    online: MoneyOut,
    /// What the box office would owe.
    in_person: MoneyOut,
    /// What staff would owe, because the online payment is too old for a refund, or disputed.
    by_hand: MoneyOut,
    #[serde(flatten)]
    earned: Option<EarnedOut>,
    /// Only once the date is cancelled. Its own `refunds` count these orders as done.
    #[serde(skip_serializing_if = "Option::is_none")]
    refunds: Option<DateRefundsOut>,
}

/// What a date has earned from the subscribers of a bundle.
#[derive(Serialize, JsonSchema)]
struct EarnedOut {
    /// Their valid tickets for this date.
    tickets: u64,
    /// The date's share of what they paid, without refunds, debts and the booking fee. It is
    /// negative if banks have taken back more than was left.
    earned: MoneyOut,
    /// The tax that it includes.
    earned_tax: MoneyOut,
}

impl EarnedOut {
    fn new(EarnedShare { tickets, amount, tax }: EarnedShare, currency: Currency) -> Self {
        let [earned, earned_tax] =
            [amount, tax].map(|amount| MoneyOut { amount, ..money(0, currency) });
        Self { tickets, earned, earned_tax }
    }
}

/// The orders of a bundle that have not got back their share of a cancelled date.
#[derive(Serialize, JsonSchema)]
struct DateRefundsOut {
    /// The number of orders whose refund is under way.
    pending: u64,
    /// The number of orders that staff must pay.
    failed: usize,
    /// What staff must pay for this date in all.
    owed: MoneyOut,
    /// The first 100 of those orders, by receipt number.
    debts: Vec<DebtOut>,
}

#[derive(Serialize, JsonSchema)]
struct DebtOut {
    order: Text<OrderId>,
    receipt: Text<Receipt>,
    amount: MoneyOut,
}

impl DateRefundsOut {
    fn new(DateRefunds { pending, debts }: &DateRefunds, currency: Currency) -> Self {
        let owed = debts.iter().fold(0, |sum: u64, debt| sum.saturating_add(debt.amount));
        let listed = debts.iter().take(DEBTS_MAX).map(|debt| DebtOut {
            order: Text(debt.order),
            receipt: Text(debt.receipt),
            amount: money(debt.amount, currency),
        });
        Self {
            pending: *pending,
            failed: debts.len(),
            owed: money(owed, currency),
            debts: listed.collect(),
        }
    }
}

/// The takings of a month.
#[derive(Serialize, JsonSchema)]
struct MonthTakingsOut<'a> {
    #[schemars(extend("const" = "takings"))]
    object: &'static str,
    month: String,
    /// No earlier month has takings. Null if nothing was ever sold.
    first_month: Option<String>,
    /// One for each event, kind of payment and tax rate, by the start of the event. A bundle counts
    /// once, and not again on its dates.
    lines: Vec<MonthLineOut<'a>>,
}

#[derive(Serialize, JsonSchema)]
struct MonthLineOut<'a> {
    event: MonthEventOut<'a>,
    #[schemars(extend("enum" = ["online", "paypal", "cash", "terminal", "free"]))]
    payment: &'static str,
    currency: Text<CurrencyCode>,
    /// Decimal places of the currency.
    decimals: u32,
    /// The tax rate, in parts per million.
    tax_ppm: u32,
    takings: TakingsOut,
}

/// The fields have the same meaning as those of an event.
#[derive(Serialize, JsonSchema)]
struct MonthEventOut<'a> {
    id: Text<EventId>,
    name: &'a str,
    series: Option<&'a str>,
    state: Named<PublicStatus>,
    starts_at: Rfc3339,
    /// The last day at the venue, such as `2031-05-04`, if the event has several days.
    #[serde(skip_serializing_if = "Option::is_none")]
    last_day: Option<String>,
    date_unknown: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_bundle: bool,
    time_zone: &'a str,
}
