//! The takings of an event, for those who manage it.

use std::collections::BTreeMap;

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::orders::Takings;
use boxoffice_ledger::seats::Till;
use schemars::JsonSchema;
use serde::Serialize;

use super::records::{PersonOut, payment_name};
use crate::backend::{Caller, TakingsOut};
use crate::endpoint::extract::{Linearizable, Path};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::json::Text;
use crate::route::catalog::event_terms::type_name;
use crate::state::App;
use crate::wire::{CurrencyCode, decimals};

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/report", COORDINATOR, EVENTS, show)
        .summary("getReport", "Retrieve the takings of an event")
        .description(
            "Each breakdown except `by_seller` adds up to `total`, and so does the export of \
             the orders.",
        )
        .response(200, "The report. Amounts are in minor units.")
        .read();
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<SalesReportOut<'static>> {
    let read = app.backend.report(cx, caller, event).await?;
    let (view, report) = &read.value;
    let terms = &view.event.terms;
    let layout = app.price_lists.layout(&*app.backend, cx, view.event.plan).await?;
    let people =
        app.backend.people(cx, report.by_seller.keys().map(|till| till.seller).collect()).await?;
    let by_seller =
        report.by_seller.iter().map(|(&Till { day, seller, tender }, &takings)| SellerLine {
            day: day.to_string(),
            seller: PersonOut::new(seller, &people),
            payment: payment_name(Some(tender)),
            takings: takings.into(),
        });
    let out = SalesReportOut {
        object: "report",
        event: Text(event),
        currency: Text(CurrencyCode(terms.currency)),
        decimals: decimals(terms.currency),
        orders: report.orders,
        total: report.total.into(),
        by_day: lines(&report.by_day, |day| Some(day.to_string())),
        by_level: lines(&report.by_level, |level| {
            Some(layout.plan().levels.get(usize::from(level.0))?.name.clone())
        }),
        by_ticket_type: lines(&report.by_type, |number| {
            type_name(terms, *number).map(str::to_owned)
        }),
        by_payment: lines(&report.by_tender, |tender| Some(payment_name(*tender).into())),
        by_seller: by_seller.collect(),
    };
    Ok(JsonResponse::read(&read, out))
}

fn lines<K>(sums: &BTreeMap<K, Takings>, name: impl Fn(&K) -> Option<String>) -> Vec<ReportLine> {
    sums.iter()
        .map(|(key, &takings)| ReportLine { key: name(key), takings: takings.into() })
        .collect()
}

/// The takings of an event.
#[derive(Serialize, JsonSchema)]
struct SalesReportOut<'a> {
    #[schemars(extend("const" = "report"))]
    object: &'static str,
    event: Text<EventId>,
    currency: Text<CurrencyCode>,
    /// Decimal places of the currency.
    decimals: u32,
    /// The number of confirmed orders, including those that were refunded.
    orders: u64,
    total: TakingsOut,
    /// By the day at the venue, such as `2031-05-01`. A past day never changes, so later ones can
    /// be negative.
    by_day: Vec<ReportLine>,
    /// By the name of the price level.
    by_level: Vec<ReportLine>,
    /// By the name of the type; null for the full price.
    by_ticket_type: Vec<ReportLine>,
    /// By `online`, `cash`, `terminal` or `free`.
    by_payment: Vec<ReportLine>,
    /// What each member of staff took and handed back at the box office. The `net` of `cash` is
    /// what their till gained on that day.
    by_seller: Vec<SellerLine<'a>>,
}

#[derive(Serialize, JsonSchema)]
struct ReportLine {
    key: Option<String>,
    takings: TakingsOut,
}

#[derive(Serialize, JsonSchema)]
struct SellerLine<'a> {
    day: String,
    seller: PersonOut<'a>,
    #[schemars(extend("enum" = ["cash", "terminal", "free"]))]
    payment: &'static str,
    takings: TakingsOut,
}
