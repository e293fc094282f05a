//! The events that the caller manages, with their figures.

use axum::extract::State;
use boxoffice_ledger::command::Role;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::events::EventOut;
use crate::backend::{Caller, Context, ManagedEvent, When};
use crate::endpoint::extract::{Paging, Query};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{EVENTS, Routes, SELLER};
use crate::http::check::{Check, SERIES, Variant};
use crate::http::json::{Expand, ListOut, MoneyOut, money};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/user/event", SELLER, EVENTS, list)
        .also_for_read_keys()
        .summary("listManagedEvents", "List the events that the caller manages")
        .description(
            "Includes drafts and cancelled events. Upcoming events come first, the next one first. \
             Then past ones, the last first.",
        )
        .response(200, "A page of events, with their venues and figures.")
        .read()
        .paged();
}

#[derive(Deserialize, JsonSchema)]
struct ManagedQuery {
    /// An event is past when it has ended and its doors have closed. Drafts are always upcoming.
    when: Option<Variant<When>>,
    /// Only return the dates of this series.
    #[schemars(pattern(SERIES))]
    series: Option<String>,
}

async fn list(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    paging: Paging,
    Query(query): Query<ManagedQuery>,
) -> JsonResult<ListOut<ManagedEventOut<'static>>> {
    let when = query.when.map(|name| name.checked("?when")).transpose()?;
    let mut check = Check::default();
    let series = check.series("?series", query.series.as_deref());
    check.done()?;
    let found = app
        .backend
        .managed_events(cx, caller, when, series.as_deref(), paging.limit, paging.cursor())
        .await?;
    Ok(JsonResponse::page(&found, &paging, |one| ManagedEventOut::new(one, caller.role)))
}

/// An event with the figures that only its staff see.
#[derive(Serialize, JsonSchema)]
struct ManagedEventOut<'a> {
    #[serde(flatten)]
    event: EventOut<'a>,
    /// What buyers paid and did not get back. Only for coordinators, like the reports.
    #[serde(skip_serializing_if = "Option::is_none")]
    revenue: Option<MoneyOut>,
    /// The number of orders with a failed refund that is still owed. GET /event/{id}/sale lists
    /// them.
    failed_refunds: usize,
    /// The number of orders with an undecided dispute.
    open_disputes: usize,
}

impl<'a> ManagedEventOut<'a> {
    fn new(managed: &'a ManagedEvent, role: Role) -> Self {
        let ManagedEvent { view, revenue, failed_refunds, open_disputes } = managed;
        Self {
            event: EventOut::new(view, Expand { venue: true, ..Expand::default() }),
            revenue: (role >= Role::Coordinator)
                .then(|| MoneyOut { amount: *revenue, ..money(0, view.event.terms.currency) }),
            failed_refunds: *failed_refunds,
            open_disputes: *open_disputes,
        }
    }
}
