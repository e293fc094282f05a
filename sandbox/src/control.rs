//! Operations that only the sandbox has. Each needs `Authorization: Bearer KEY`.
//!
//! - `GET /sandbox/ledger` returns one JSON line per intent with a payment method: its `id`, the
//!   amounts `reserved`, `captured`, `refunded`, `refund_pending` and `charged_back`, its `refunds`
//!   and its `dispute`.
//! - `GET /sandbox/counts` counts all requests, the nodes' probes, and those that got a 429 or a
//!   500, or came with a forgotten key, since the start.
//! - `POST /sandbox/down {"seconds": 5}` drops every connection for this time.
//! - `POST /sandbox/faults {"seed": 7, "slow": 0.1, "slow_ms": 2000}` enables random faults at
//!   these rates, and resets all other faults and settings.
//! - `POST /sandbox/dispute {"payment_intent": ID, "status": "lost"}` opens a dispute if there is
//!   none, of the whole payment or of an `amount`. It moves it to `needs_response`, `won` or
//!   `lost`, or to `prevented` with the `case_type` `resolution` or `block`. While it has the
//!   money, pending refunds fail and new ones are refused.
//! - `POST /sandbox/balance {"currency": "eur", "amount": 0}` sets the available balance, and pays
//!   the held refunds that it covers. From then on, refunds lower it, and payments do not raise it.
//!   Until then, it covers every refund. `prefunding` is a top-up that is kept apart, for the
//!   refunds that `amount` does not cover.
//! - `POST /sandbox/refund {"refund": ID, "status": "failed"}` moves a pending refund to
//!   `succeeded` or `failed`, or fails one that has succeeded.
//! - `POST /v1/refunds` with `payment_intent=ID&amount=500` refunds without boxoffice, as Stripe's
//!   dashboard does.

use std::time::Duration;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::api_error::ApiError;
use super::call::{Call, Reply};
use super::faults::Faults;
use super::provider::Provider;
use super::record::{CaseType, DisputeStatus, Intent, Refund, RefundStatus, Status};
use super::state::ProviderState;
use super::{balance, disputes, refunds};

/// The longest simulated outage, in seconds.
const DOWN_S_MAX: u64 = 3600;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct OutageBody {
    seconds: f64,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct DisputeBody {
    payment_intent: String,
    status: DisputeStatus,
    #[serde(default)]
    case_type: CaseType,
    amount: Option<u64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct BalanceBody {
    currency: String,
    amount: u64,
    #[serde(default)]
    prefunding: u64,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RefundBody {
    refund: String,
    status: RefundStatus,
}

/// Handles a request to `/sandbox/{what}`.
pub async fn handle(provider: &Provider, call: &Call, what: &str) -> Reply {
    if !provider.is_authorized(call) {
        return ApiError::unauthorized().into();
    }
    match (call.method.as_str(), what) {
        ("POST", "faults") => match parse::<Faults>(call) {
            Ok(faults) => match faults.invalid_rate() {
                None => {
                    provider.set_faults(faults.clone()).await;
                    Reply::json(200, &json!(faults))
                }
                Some(name) => ApiError::invalid(
                    "parameter_invalid",
                    &format!("{name} must be between 0 and 1"),
                )
                .into(),
            },
            Err(error) => error.into(),
        },
        ("GET", "faults") => {
            Reply::json(200, &json!(provider.read_durable(|books| books.faults().clone()).await))
        }
        ("POST", "down") => match serde_json::from_slice::<OutageBody>(&call.body) {
            Ok(OutageBody { seconds }) if (0.0..=DOWN_S_MAX as f64).contains(&seconds) => {
                provider.start_outage(Duration::from_secs_f64(seconds));
                Reply::json(200, &json!({"seconds": seconds}))
            }
            _ => ApiError::invalid(
                "parameter_invalid",
                "send {\"seconds\": N}, with N from 0 to 3600",
            )
            .into(),
        },
        ("POST", "dispute") => match parse::<DisputeBody>(call) {
            Ok(DisputeBody { payment_intent, status, case_type, amount }) => provider
                .change(|draft| {
                    disputes::set_status(draft, &payment_intent, status, case_type, amount)
                })
                .await
                .into(),
            Err(error) => error.into(),
        },
        ("POST", "balance") => match parse::<BalanceBody>(call) {
            Ok(BalanceBody { currency, amount, prefunding }) => {
                let funds = balance::Funds { payments: amount, prefunding };
                let currency = currency.to_ascii_lowercase();
                let set = provider.change(|draft| balance::set(draft, &currency, funds)).await;
                Reply::json(200, &set)
            }
            Err(error) => error.into(),
        },
        ("POST", "refund") => match parse::<RefundBody>(call) {
            Ok(body) => provider
                .change(|draft| refunds::set_status(draft, &body.refund, body.status))
                .await
                .into(),
            Err(error) => error.into(),
        },
        ("GET", "counts") => Reply::json(200, &json!(provider.counts())),
        ("GET", "ledger") => {
            let body = provider
                .read_durable(|books| {
                    let payments = books.intents().all().filter(|intent| intent.method.is_some());
                    payments.map(|intent| line(books, intent)).collect::<String>()
                })
                .await;
            Reply { status: 200, kind: "application/x-ndjson", header: None, body: body.into() }
        }
        (method, _) => ApiError::unknown_path(method, &call.path).into(),
    }
}

fn parse<T: DeserializeOwned>(call: &Call) -> Result<T, ApiError> {
    serde_json::from_slice(&call.body)
        .map_err(|error| ApiError::invalid("parameter_invalid", &error.to_string()))
}

/// An intent as a line of the ledger. Amounts are in minor units.
fn line(books: &ProviderState, intent: &Intent) -> String {
    let refunded = books.refund_total(&intent.id, RefundStatus::Succeeded);
    let pending = books.refund_total(&intent.id, RefundStatus::Pending);
    let dispute = books.dispute_of(&intent.id);
    let value = json!({
        "id": intent.id,
        "status": intent.status.into_str(),
        "currency": intent.currency,
        "amount": intent.amount,
        "authorized": intent.authorized,
        "reserved": if intent.status == Status::RequiresCapture { intent.amount } else { 0 },
        "captured": intent.captured,
        "refunded": refunded,
        "refund_pending": pending,
        "refunds": books.refunds().of(&intent.id).map(refund_entry).collect::<Vec<_>>(),
        "disputed": dispute.is_some(),
        "dispute": dispute.map(|dispute| dispute.status),
        "charged_back": dispute.filter(|one| one.has_repaid_buyer()).map_or(0, |one| one.amount),
        "faults": intent.quirks,
        "method": intent.method,
        "created_ms": intent.created_ms,
        "attempt": intent.metadata.get("attempt"),
        "order": intent.metadata.get("order"),
        "event": intent.metadata.get("event"),
        "cluster": intent.metadata.get("cluster"),
    });
    format!("{value}\n")
}

/// `refund` is the shop's id. A refund that the shop did not ask for has none.
fn refund_entry(refund: &Refund) -> Value {
    json!({
        "id": refund.id,
        "amount": refund.amount,
        "status": refund.status,
        "cause": refund.cause,
        "refund": refund.metadata.get("refund"),
        "created_ms": refund.created_ms,
        "failed_ms": refund.failed_ms,
        "settles_ms": refund.settles_ms,
    })
}
