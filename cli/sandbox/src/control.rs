//! Operations that only the sandbox has: setting faults, simulating an outage, and reading its ledger to compare it with the shop's.

use std::time::Duration;

use serde::Deserialize;
use serde_json::json;

use super::api_error::ApiError;
use super::call::{Call, Reply};
use super::faults::Faults;
use super::provider::Provider;
use super::record::{Intent, Status};
use super::state::ProviderState;

/// The longest simulated outage, in seconds.
const DOWN_S_MAX: u64 = 3600;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct OutageBody {
    seconds: f64,
}

/// Handles a request to `/sandbox/{what}`.
pub async fn handle(provider: &Provider, call: &Call, what: &str) -> Reply {
    if !provider.is_authorized(call) {
        return ApiError::unauthorized().into();
    }
    match (call.method.as_str(), what) {
        ("POST", "faults") => match serde_json::from_slice::<Faults>(&call.body) {
            Ok(faults) => match faults.invalid_rate() {
                None => {
                    provider.set_faults(faults.clone()).await;
                    Reply::json(200, &json!(faults))
                }
                Some(name) => ApiError::invalid("parameter_invalid", &format!("{name} must be between 0 and 1")).into(),
            },
            Err(error) => ApiError::invalid("parameter_invalid", &error.to_string()).into(),
        },
        ("GET", "faults") => Reply::json(200, &json!(provider.read_durable(|books| books.faults().clone()).await)),
        ("POST", "down") => match serde_json::from_slice::<OutageBody>(&call.body) {
            Ok(OutageBody { seconds }) if (0.0..=DOWN_S_MAX as f64).contains(&seconds) => {
                provider.start_outage(Duration::from_secs_f64(seconds));
                Reply::json(200, &json!({"seconds": seconds}))
            }
            _ => ApiError::invalid("parameter_invalid", "send {\"seconds\": N}, with N from 0 to 3600").into(),
        },
        ("GET", "ledger") => {
            let body = provider.read_durable(|books| books.all_intents().map(|intent| line(books, intent)).collect::<String>()).await;
            Reply { status: 200, kind: "application/x-ndjson", header: None, body: body.into() }
        }
        (method, _) => ApiError::unknown_path(method, &call.path).into(),
    }
}

/// An intent as a line of the ledger. Amounts are in minor units.
fn line(books: &ProviderState, intent: &Intent) -> String {
    let (refunded, pending) = books.refunded(&intent.id);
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
        "disputed": intent.disputed,
        "method": intent.method,
        "created_ms": intent.created_ms,
        "attempt": intent.metadata.get("attempt"),
        "order": intent.metadata.get("order"),
        "event": intent.metadata.get("event"),
        "cluster": intent.metadata.get("cluster"),
    });
    format!("{value}\n")
}
