//! The test payment methods: tokens whose names say what happens to a payment. `tokens` maps test
//! card numbers to them.

use serde::{Deserialize, Serialize};

/// The result of a confirmation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfirmResult {
    /// The money is reserved.
    Pays,
    /// The payment is declined with this code.
    Declined(&'static str),
    /// The buyer has to accept on the provider's page first.
    Action,
}

/// A fault that affects a payment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Quirk {
    /// The response to the creation takes 30 s.
    SlowAnswer,
    /// The response to the creation is lost.
    LostAnswer,
    /// The request is not executed. The response is 500, and is replayed until the key is
    /// forgotten.
    ErrorBefore,
    /// The same response, but the request is executed.
    ErrorAfter,
    /// The same response, and the request is executed later, as when Stripe repairs a failure.
    ErrorLate,
    /// The payment is `processing` for some seconds first.
    Processing,
    /// The capture fails permanently.
    CaptureFails,
    /// The buyer's bank disputes the payment after the capture.
    Dispute,
    /// Refunds fail.
    RefundFails,
    /// Refunds are `pending` for a while first.
    RefundPending,
    /// The first refund succeeds, and fails later.
    RefundFailsLater,
    /// Each event is delivered twice.
    DuplicateWebhook,
    /// Each event is delivered late.
    LateWebhook,
    /// The first event is delivered after the following ones.
    OutOfOrderWebhook,
    /// No event is delivered.
    LostWebhook,
}

/// A test payment method.
#[derive(Clone, Copy, Debug)]
pub struct Method {
    /// The token that a client pays with.
    pub token: &'static str,
    /// Description for people.
    pub note: &'static str,
    pub fate: ConfirmResult,
    /// A fault in addition.
    pub quirk: Option<Quirk>,
}

const fn pays(token: &'static str, note: &'static str, quirk: Option<Quirk>) -> Method {
    Method { token, note, fate: ConfirmResult::Pays, quirk }
}

const fn refused(token: &'static str, note: &'static str, code: &'static str) -> Method {
    Method { token, note, fate: ConfirmResult::Declined(code), quirk: None }
}

pub const PAYPAL: &str = "pm_test_paypal";

/// All methods. Those that start with `pm_card_` have Stripe's names.
pub const METHODS: [Method; 27] = [
    pays("pm_test_ok", "pays", None),
    pays("pm_card_visa", "pays", None),
    refused("pm_test_declined", "is declined", "generic_decline"),
    refused("pm_card_chargeDeclined", "is declined", "generic_decline"),
    refused("pm_test_insufficient_funds", "is declined: insufficient funds", "insufficient_funds"),
    refused(
        "pm_card_chargeDeclinedInsufficientFunds",
        "is declined: insufficient funds",
        "insufficient_funds",
    ),
    Method {
        token: "pm_test_3ds",
        note: "pays after the buyer accepts on the provider's page",
        fate: ConfirmResult::Action,
        quirk: None,
    },
    Method {
        token: "pm_card_authenticationRequired",
        note: "the same",
        fate: ConfirmResult::Action,
        quirk: None,
    },
    Method {
        token: PAYPAL,
        note: "the same with PayPal; append _NAME for a separate account",
        fate: ConfirmResult::Action,
        quirk: None,
    },
    pays("pm_test_slow", "pays, but the response takes 30 s", Some(Quirk::SlowAnswer)),
    pays("pm_test_lost_answer", "pays, but the response is lost", Some(Quirk::LostAnswer)),
    pays("pm_test_error", "fails with 500", Some(Quirk::ErrorBefore)),
    pays("pm_test_error_after", "pays, but the response is 500", Some(Quirk::ErrorAfter)),
    pays("pm_test_error_late", "fails with 500, and pays 2 s later", Some(Quirk::ErrorLate)),
    pays("pm_test_processing", "pays after 2 s of processing", Some(Quirk::Processing)),
    pays(
        "pm_test_capture_fails",
        "is authorized, but cannot be captured",
        Some(Quirk::CaptureFails),
    ),
    pays("pm_test_dispute", "pays, and is disputed after the capture", Some(Quirk::Dispute)),
    pays("pm_test_refund_fails", "pays, but cannot be refunded", Some(Quirk::RefundFails)),
    pays("pm_test_refund_pending", "pays; a refund takes 2 s", Some(Quirk::RefundPending)),
    pays(
        "pm_test_refund_fails_later",
        "pays; the first refund succeeds, and fails 2 s later",
        Some(Quirk::RefundFailsLater),
    ),
    pays(
        "pm_test_duplicate_webhook",
        "pays, and every event is sent twice",
        Some(Quirk::DuplicateWebhook),
    ),
    pays(
        "pm_test_late_webhook",
        "pays, and every event is sent 20 s late",
        Some(Quirk::LateWebhook),
    ),
    pays(
        "pm_test_out_of_order_webhook",
        "pays, and the first event is sent after the second",
        Some(Quirk::OutOfOrderWebhook),
    ),
    pays("pm_test_lost_webhook", "pays, and no event is sent", Some(Quirk::LostWebhook)),
    refused("pm_test_expired_card", "is declined: the card has expired", "expired_card"),
    refused("pm_test_stolen_card", "is declined: the card is reported as stolen", "stolen_card"),
    pays(
        "pm_test_card_",
        "pays; append a name for a separate card, which can pay for at most two buyers",
        None,
    ),
];

/// The fingerprint of the card behind a token. Most test methods have none: they count as a new
/// card each time.
pub fn fingerprint(token: &str) -> Option<&str> {
    token
        .strip_prefix("pm_test_card_")
        .or(token.strip_prefix("pm_test_paypal_"))
        .filter(|name| !name.is_empty())
}

/// The method of a token.
pub fn find(token: &str) -> Option<&'static Method> {
    let token = match fingerprint(token) {
        Some(_) if token.starts_with(PAYPAL) => PAYPAL,
        Some(_) => "pm_test_card_",
        None => token,
    };
    METHODS.iter().find(|method| method.token == token)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_are_distinct() {
        for (place, method) in METHODS.iter().enumerate() {
            assert!(
                METHODS[..place].iter().all(|other| other.token != method.token),
                "{}",
                method.token
            );
        }
    }
}
