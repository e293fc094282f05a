//! Diagnostics of a group's replica, for operators: its digest, its invariants and its log. Also
//! both sides of all payments.

use axum::extract::State;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::backend::{Context, Digest, GroupCheck, LogPage, PaymentRecord};
use crate::endpoint::extract::{self, Number, Paging, Path, PathParam, Query, number};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{OPERATE, OPERATOR, Routes};
use crate::http::error::Code::PaymentsUnavailable;
use crate::http::json::ListOut;
use crate::state::App;

/// Default number of entries per page.
const ENTRIES: usize = 100;
/// Most log entries in a page.
const ENTRIES_MAX: usize = 1_000;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/digest/{group}", OPERATOR, OPERATE, digest)
        .summary("getDigest", "Retrieve the digest of a group's state")
        .description("All replicas have the same digest at the same index.")
        .local()
        .response(200, "The digest.");
    routes
        .get("/check/{group}", OPERATOR, OPERATE, check)
        .summary("checkGroup", "Check this node's replica of a group")
        .description(
            "Checks all invariants on a frozen copy of the replica. Booking continues meanwhile.",
        )
        .local()
        .response(200, "One finding for each invariant.");
    routes
        .get("/log/{group}", OPERATOR, OPERATE, log)
        .summary("getLog", "Read entries of a group's log")
        .description(
            "Lists commands by name, with the ids of the objects that they concern. Secrets and \
             personal data are left out.",
        )
        .local()
        .response(200, "A page of entries, oldest first.");
    routes
        .get("/check/payment/ledger", OPERATOR, OPERATE, ledger_payments)
        .summary("listLedgerPayments", "List all payments as the ledger has them")
        .description(
            "`boxoffice check payments` compares them with the provider's. A page has all attempts \
             of its last order.",
        )
        .response(200, "A page of payments.")
        .read()
        .paged();
    routes
        .get("/check/payment/provider", OPERATOR, OPERATE, provider_payments)
        .summary("listProviderPayments", "List all payments as the payment provider has them")
        .description(
            "A page has this cluster's payments among 100 of the provider's account, whatever \
             `limit` is. It may be empty.",
        )
        .response(200, "A page of payments, newest first.")
        .read()
        .paged()
        .problems(&[PaymentsUnavailable]);
}

async fn ledger_payments(
    State(app): State<App>,
    cx: Context,
    paging: Paging,
) -> JsonResult<ListOut<PaymentRecord>> {
    let found = app.backend.ledger_payments(cx, paging.limit, paging.cursor()).await?;
    Ok(JsonResponse::page(&found, &paging, Clone::clone))
}

async fn provider_payments(
    State(app): State<App>,
    cx: Context,
    paging: Paging,
) -> JsonResult<ListOut<PaymentRecord>> {
    let found = app.backend.provider_payments(cx, paging.cursor()).await?;
    Ok(JsonResponse::page(&found, &paging, Clone::clone))
}

/// The number of a group in a path.
pub struct Group(pub u32);

impl PathParam for Group {
    const OBJECT: &str = "group";

    fn parse(text: &str) -> Option<Self> {
        number(text).map(Self)
    }

    fn describe() -> (String, Value) {
        (
            "Number of the group.".into(),
            json!({"type": "integer", "minimum": 0, "maximum": u32::MAX}),
        )
    }
}

#[derive(Deserialize, JsonSchema)]
struct DigestQuery {
    /// Log index. The default is the last applied one.
    index: Option<Number<u64>>,
}

async fn digest(
    State(app): State<App>,
    Path(Group(group)): Path<Group>,
    Query(query): Query<DigestQuery>,
) -> JsonResult<Digest> {
    Ok(JsonResponse::new(app.backend.digest(group, query.index.map(|index| index.0))?))
}

async fn check(
    State(app): State<App>,
    cx: Context,
    Path(Group(group)): Path<Group>,
) -> JsonResult<GroupCheck> {
    Ok(JsonResponse::new(app.backend.check_group(cx, group).await?))
}

#[derive(Deserialize, JsonSchema)]
struct LogQuery {
    /// Index of the first entry. The default is the oldest one that the node has.
    from: Option<Number<u64>>,
    /// Entries per page.
    #[schemars(with = "u64", range(min = 1, max = ENTRIES_MAX))]
    limit: Option<String>,
}

async fn log(
    State(app): State<App>,
    cx: Context,
    Path(Group(group)): Path<Group>,
    Query(query): Query<LogQuery>,
) -> JsonResult<LogPage> {
    let limit = extract::limit(query.limit.as_deref(), ENTRIES, ENTRIES_MAX)?;
    Ok(JsonResponse::new(
        app.backend.log_page(cx, group, query.from.map_or(0, |from| from.0), limit).await?,
    ))
}
