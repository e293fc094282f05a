//! How responses are interpreted. `tests/it` tests the adapter against a sandbox provider over sockets.

use serde_json::{Value, json};

use super::reading::{is_reference, payment_status, refund_status};
use super::wire::{ApiResponse, classify};
use crate::payment::{ProviderRefundStatus, ProviderStatus};

fn intent(status: &str, more: Value) -> Value {
    let mut value = json!({"id": "pi_1", "status": status, "currency": "eur"});
    more.as_object().into_iter().flatten().for_each(|(name, inner)| value[name] = inner.clone());
    value
}

#[test]
fn every_status_has_a_meaning() {
    let action = json!({"next_action": {"redirect_to_url": {"url": "https://bank/1"}}});
    let declined = json!({"last_payment_error": {"code": "card_declined", "decline_code": "insufficient_funds"}});
    let captured = json!({"amount_received": 900, "latest_charge": {"amount_refunded": 300}});
    let table = [
        ("requires_action", action, Some(ProviderStatus::RequiresAction { url: "https://bank/1".into() })),
        ("processing", json!({}), Some(ProviderStatus::Processing)),
        ("requires_capture", json!({"amount_capturable": 900}), Some(ProviderStatus::Authorized { amount: 900 })),
        ("succeeded", captured, Some(ProviderStatus::Captured { amount: 900, refunded: 300 })),
        (
            "succeeded",
            json!({"amount_received": 900, "latest_charge": "ch_1"}),
            Some(ProviderStatus::Captured { amount: 900, refunded: 0 }),
        ),
        ("canceled", json!({}), Some(ProviderStatus::Cancelled)),
        ("requires_payment_method", declined, Some(ProviderStatus::Declined { code: "insufficient_funds".into() })),
        ("requires_payment_method", json!({}), Some(ProviderStatus::Declined { code: "requires_payment_method".into() })),
        ("of_tomorrow", json!({}), None),
    ];
    for (status, more, meaning) in table {
        assert_eq!(payment_status(&intent(status, more)), meaning, "{status}");
    }
    assert_eq!(payment_status(&json!({})), None);
}

#[test]
fn every_refund_status_has_a_meaning() {
    let failed = json!({"status": "failed", "failure_reason": "lost_or_stolen_card"});
    assert_eq!(refund_status(&json!({"status": "succeeded"})), ProviderRefundStatus::Done);
    assert_eq!(refund_status(&failed), ProviderRefundStatus::Failed { code: "lost_or_stolen_card".into() });
    assert_eq!(refund_status(&json!({"status": "canceled"})), ProviderRefundStatus::Failed { code: "canceled".into() });
    assert_eq!(refund_status(&json!({"status": "requires_action"})), ProviderRefundStatus::Pending);
    assert_eq!(refund_status(&json!({})), ProviderRefundStatus::Pending);
}

#[test]
fn errors_that_say_nothing_about_the_request_are_no_response() {
    let error = |kind: &str| json!({"error": {"type": kind, "code": "some_code"}});
    for (status, body) in [
        (500, error("api_error")),
        (503, Value::Null),
        (429, error("invalid_request_error")),
        (409, error("idempotency_error")),
        (401, error("invalid_request_error")),
        (403, error("invalid_request_error")),
        (200, Value::Null),
        (200, json!([1])),
        (302, json!({})),
        (400, Value::Null),
    ] {
        assert!(classify(status, false, body.clone()).is_err(), "{status} {body}");
    }
    assert!(matches!(classify(400, false, error("idempotency_error")), Ok(ApiResponse::KeyReused)));
    assert!(
        matches!(classify(402, false, error("card_error")), Ok(ApiResponse::Refused { code, object: None, .. }) if code == "some_code")
    );
    assert!(matches!(classify(404, false, error("invalid_request_error")), Ok(ApiResponse::Refused { .. })));
    assert!(matches!(classify(200, true, json!({"id": "pi_1"})), Ok(ApiResponse::Object { replayed: true, .. })));
}

#[test]
fn references_are_safe_in_a_path() {
    assert!(is_reference("pi_3MtwBwLkdIwHu7ix28a3tqPa"));
    for bad in ["", "pi_1/capture", "../refunds", "pi_1?x", "pi 1", "pi_ü", &"a".repeat(256)] {
        assert!(!is_reference(bad), "{bad}");
    }
}
