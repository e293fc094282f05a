//! Renewals for a list of subscribers, in a house that has no earlier bundle.

use axum::extract::State;
use boxoffice_import::subscribers::{self, Subscribers};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::money::Money;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::backend::Caller;
use crate::endpoint::extract::{Linearizable, Path, Query};
use crate::endpoint::list_file::{self, FileMessageOut, LISTED_MAX, ListFile, SkippedEntryOut};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{BodyKind, COORDINATOR, EVENTS, Routes};
use crate::http::check::Check;
use crate::http::error::Code::{SaleNotOpen, WrongState};
use crate::http::json::{MoneyOut, money};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/{id}/renewals/import", COORDINATOR, EVENTS, renew)
        .no_idempotency_key()
        .body_max(boxoffice_import::UPLOAD_BYTES_MAX)
        .body_kind(BodyKind::Csv)
        .summary("renewListed", "Reserve the seats of a bundle for a list of subscribers")
        .description(
            "Like POST /event/{id}/renewals, with a list in place of the earlier bundle. It is \
             a dry run unless you send `dry_run=false`. The rows of one address become one \
             reservation. A repeated list is matched by seat.",
        )
        .response(200, "What is reserved, and what is not.")
        .header("Boxoffice-Revision", true)
        .problems(&[SaleNotOpen, WrongState]);
}

#[derive(Deserialize, JsonSchema)]
struct ListQuery {
    /// Assigns fields to columns, from 1, as in `name:1,seat:5`. 0 is no column. Other fields keep
    /// the column of their heading. The fields are name, email, section, row, seat, quantity and
    /// language.
    columns: Option<String>,
    /// Default: true.
    dry_run: Option<bool>,
    /// Until when subscribers can pay: at the latest the bundle's `until`. It is required with
    /// `dry_run=false`.
    #[schemars(extend("format" = "date-time"))]
    expires_at: Option<String>,
}

async fn renew(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(id): Path<EventId>,
    Query(query): Query<ListQuery>,
    body: ListFile,
) -> JsonResult<ListedRenewalsOut<'static>> {
    let columns = list_file::columns(query.columns.as_deref())?;
    let is_dry_run = query.dry_run != Some(false);
    let mut check = Check::default();
    let expires_at = query.expires_at.map(|text| check.timestamp("?expires_at", &text));
    if !is_dry_run && expires_at.is_none() {
        check.add_problem("?expires_at", "missing", "is required with dry_run=false");
    }
    check.done()?;
    let cx = cx.renewed();
    let plan = app.backend.event(cx, Some(caller), id).await?.value.event.plan;
    let layout = app.price_lists.layout(&*app.backend, cx, plan).await?;
    let read =
        body.parse(move |file| Ok(subscribers::read(file, columns)?.subscribers(layout.plan())));
    let Subscribers { rows, places, mut skipped, warnings } = read.await?;

    let expires_at = expires_at.filter(|_| !is_dry_run);
    let done = app.backend.renew_listed(cx.renewed(), caller, id, places, expires_at).await?;
    let renewals = &done.value;
    skipped.extend_from_slice(&renewals.skipped);
    skipped.sort_by_key(|message| message.line);
    let price = |price: Money| money(price.amount, price.currency);
    let out = ListedRenewalsOut {
        object: "listed_renewals",
        dry_run: is_dry_run,
        rows,
        reserved: renewals.reserved,
        recipients: renewals.recipients,
        lowest_price: renewals.prices.map(|(lowest, _)| price(lowest)),
        highest_price: renewals.prices.map(|(_, highest)| price(highest)),
        skipped_count: skipped.len(),
        skipped: skipped.iter().take(LISTED_MAX).map(SkippedEntryOut::new).collect(),
        without_address: (renewals.without_address.iter())
            .map(|(line, name)| ListedSubscriberOut { line: *line, name })
            .collect(),
        warnings: warnings.iter().take(LISTED_MAX).map(FileMessageOut::new).collect(),
    };
    Ok(JsonResponse::read(&done, out))
}

/// What becomes of a list of subscribers.
#[derive(Serialize, JsonSchema)]
struct ListedRenewalsOut<'a> {
    #[schemars(extend("const" = "listed_renewals"))]
    object: &'static str,
    dry_run: bool,
    rows: usize,
    /// The seats and places of the list that are reserved now, also by earlier requests.
    reserved: usize,
    /// The number of e-mails that this request causes.
    recipients: usize,
    /// Of one place that this request reserves, at this moment.
    #[serde(skip_serializing_if = "Option::is_none")]
    lowest_price: Option<MoneyOut>,
    #[serde(skip_serializing_if = "Option::is_none")]
    highest_price: Option<MoneyOut>,
    skipped_count: usize,
    /// The first 1,000. Another request tries them again.
    skipped: Vec<SkippedEntryOut>,
    /// Staff must tell these subscribers. Their reservations last until the bundle's `until`.
    without_address: Vec<ListedSubscriberOut<'a>>,
    warnings: Vec<FileMessageOut>,
}

/// A subscriber in a list.
#[derive(Serialize, JsonSchema)]
struct ListedSubscriberOut<'a> {
    /// Their first, from 1.
    line: u64,
    name: &'a str,
}
