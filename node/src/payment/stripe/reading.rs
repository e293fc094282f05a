//! Interprets the provider's objects.

use boxoffice_ledger::ids::{AttemptId, EventId, OrderId};
use boxoffice_ledger::money::Money;
use serde_json::Value;

use super::amounts;
use crate::payment::{Listed, NoAnswer, Origin, RefundStanding, Standing};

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
pub fn id(object: &Value) -> Result<&str, NoAnswer> {
    object["id"].as_str().filter(|id| is_reference(id)).ok_or(NoAnswer)
}

/// The state of a payment intent; `None` for a status that this version does not know.
pub fn standing(intent: &Value) -> Option<Standing> {
    let amount = |value: &Value| amounts::read(intent, value).ok();
    Some(match intent["status"].as_str()? {
        "requires_action" => {
            let url = intent["next_action"]["redirect_to_url"]["url"].as_str().unwrap_or_default();
            Standing::RequiresAction { url: url.to_owned() }
        }
        "processing" | "requires_confirmation" => Standing::Processing,
        "requires_capture" => Standing::Authorized { amount: amount(&intent["amount_capturable"])? },
        "succeeded" => {
            let refunded = amount(&intent["latest_charge"]["amount_refunded"]).unwrap_or_default();
            Standing::Captured { amount: amount(&intent["amount_received"])?, refunded }
        }
        "canceled" => Standing::Cancelled,
        "requires_payment_method" => {
            let error = &intent["last_payment_error"];
            let code = error["decline_code"].as_str().or(error["code"].as_str());
            Standing::Declined { code: code.unwrap_or("requires_payment_method").to_owned() }
        }
        _ => return None,
    })
}

/// An intent from this cluster, as it is listed. An unknown status counts as in progress.
///
/// # Errors
/// When it lacks a required field.
pub fn listed(origin: Origin, intent: &Value) -> Result<Listed, NoAnswer> {
    let total = Money { amount: amounts::read(intent, &intent["amount"])?, currency: amounts::currency(intent)? };
    let standing = standing(intent).unwrap_or(Standing::Processing);
    Ok(Listed { origin, reference: id(intent)?.to_owned(), standing, total })
}

/// The state of a refund.
pub fn refund_standing(refund: &Value) -> RefundStanding {
    match refund["status"].as_str() {
        Some("succeeded") => RefundStanding::Done,
        Some(status @ ("failed" | "canceled")) => {
            RefundStanding::Failed { code: refund["failure_reason"].as_str().unwrap_or(status).to_owned() }
        }
        _ => RefundStanding::Pending,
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
