//! Interprets the provider's objects.

use boxoffice_ledger::ids::{AttemptId, EventId, OrderId};
use boxoffice_ledger::money::Money;
use serde_json::Value;

use super::amounts;
use crate::payment::{Listed, NoResponse, Origin, ProviderRefundStatus, ProviderStatus};

/// Longest id of the provider, in bytes.
const REFERENCE_MAX: usize = 255;

/// Whether a text can be an id of the provider. Such a text is safe as part of a URL path.
pub fn is_reference(text: &str) -> bool {
    (1..=REFERENCE_MAX).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

/// The id of an object.
///
/// # Errors
/// When it has none, which means that the response is not the provider's.
pub fn id(object: &Value) -> Result<&str, NoResponse> {
    object["id"].as_str().filter(|id| is_reference(id)).ok_or(NoResponse)
}

/// The state of a payment intent; `None` for a status that this version does not know.
pub fn payment_status(intent: &Value) -> Option<ProviderStatus> {
    let amount = |value: &Value| amounts::read(intent, value).ok();
    Some(match intent["status"].as_str()? {
        "requires_action" => {
            let url = intent["next_action"]["redirect_to_url"]["url"].as_str().unwrap_or_default();
            ProviderStatus::RequiresAction { url: url.to_owned() }
        }
        "processing" | "requires_confirmation" => ProviderStatus::Processing,
        "requires_capture" => ProviderStatus::Authorized { amount: amount(&intent["amount_capturable"])? },
        "succeeded" => {
            let refunded = amount(&intent["latest_charge"]["amount_refunded"]).unwrap_or_default();
            ProviderStatus::Captured { amount: amount(&intent["amount_received"])?, refunded }
        }
        "canceled" => ProviderStatus::Cancelled,
        "requires_payment_method" => {
            let error = &intent["last_payment_error"];
            let code = error["decline_code"].as_str().or(error["code"].as_str());
            ProviderStatus::Declined { code: code.unwrap_or("requires_payment_method").to_owned() }
        }
        _ => return None,
    })
}

/// An intent from this cluster, as it is listed. An unknown status counts as in progress.
///
/// # Errors
/// When it lacks a required field.
pub fn listed(origin: Origin, intent: &Value) -> Result<Listed, NoResponse> {
    let total = Money { amount: amounts::read(intent, &intent["amount"])?, currency: amounts::currency(intent)? };
    let status = payment_status(intent).unwrap_or(ProviderStatus::Processing);
    Ok(Listed { origin, reference: id(intent)?.to_owned(), status, total })
}

/// The state of a refund.
pub fn refund_status(refund: &Value) -> ProviderRefundStatus {
    match refund["status"].as_str() {
        Some("succeeded") => ProviderRefundStatus::Done,
        Some(status @ ("failed" | "canceled")) => {
            ProviderRefundStatus::Failed { code: refund["failure_reason"].as_str().unwrap_or(status).to_owned() }
        }
        _ => ProviderRefundStatus::Pending,
    }
}

impl Origin {
    /// Reads the metadata of an intent or a refund; `None` when boxoffice did not create it.
    pub fn of_metadata(metadata: &Value) -> Option<Self> {
        let text = |name: &str| metadata[name].as_str();
        Some(Self {
            attempt: AttemptId::parse(text("attempt")?).ok()?,
            order: OrderId::parse(text("order")?).ok()?,
            event: EventId::parse(text("event")?).ok()?,
            cluster: text("cluster")?.to_owned(),
        })
    }
}
