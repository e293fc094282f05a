//! How responses are interpreted. `tests/it` tests the adapter against a sandbox provider over
//! sockets.

use boxoffice_api::backend::PaymentResult;
use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId};
use boxoffice_ledger::model::orders::{DisputeState, failure};
use boxoffice_ledger::states::RefundState;
use serde_json::{Value, json};

use super::reading::{self, failure_code, is_reference, payment_status};
use super::wire::{ApiResponse, classify};
use crate::payments::events::{ProviderEvent, Subject};
use crate::payments::signature::{self, Refused};
use crate::payments::{Origin, ProviderStatus};

const NOW: u64 = 1_790_000_000;

fn intent(status: &str, more: Value) -> Value {
    let mut value = json!({"id": "pi_1", "status": status, "currency": "eur"});
    more.as_object().into_iter().flatten().for_each(|(name, inner)| value[name] = inner.clone());
    value
}

#[test]
fn every_status_has_a_meaning() {
    let action = json!({"next_action": {"redirect_to_url": {"url": "https://bank/1"}}});
    let declined = json!({
        "last_payment_error": {"code": "card_declined", "decline_code": "insufficient_funds"},
    });
    let captured = json!({"amount_received": 900, "latest_charge": {"amount_refunded": 300}});
    let table = [
        (
            "requires_action",
            action,
            Some(ProviderStatus::RequiresAction { url: "https://bank/1".into() }),
        ),
        (
            "requires_action",
            json!({"next_action": {"type": "use_stripe_sdk"}}),
            Some(ProviderStatus::Declined { code: failure::PROVIDER_ERROR.into() }),
        ),
        ("processing", json!({}), Some(ProviderStatus::Processing)),
        (
            "requires_capture",
            json!({"amount_capturable": 900}),
            Some(ProviderStatus::Authorized { amount: 900, card: None, tender: None }),
        ),
        (
            "succeeded",
            captured,
            Some(ProviderStatus::Captured { amount: 900, refunded: 300, tender: None }),
        ),
        (
            "succeeded",
            json!({"amount_received": 900, "latest_charge": "ch_1"}),
            Some(ProviderStatus::Captured { amount: 900, refunded: 0, tender: None }),
        ),
        ("canceled", json!({}), Some(ProviderStatus::Cancelled)),
        (
            "requires_payment_method",
            declined,
            Some(ProviderStatus::Declined { code: "insufficient_funds".into() }),
        ),
        (
            "requires_payment_method",
            json!({}),
            Some(ProviderStatus::Declined { code: failure::PROVIDER_ERROR.into() }),
        ),
        ("of_tomorrow", json!({}), None),
    ];
    for (status, more, meaning) in table {
        assert_eq!(payment_status(&intent(status, more)), meaning, "{status}");
    }
    assert_eq!(payment_status(&json!({})), None);
}

#[test]
fn every_status_of_refunds_and_disputes_has_a_meaning() {
    let object = |status: &str| intent(status, json!({"amount": 300}));
    for (status, state, code) in [
        ("succeeded", RefundState::Done, ""),
        ("failed", RefundState::Failed, "failed"),
        ("canceled", RefundState::Failed, "canceled"),
        ("requires_action", RefundState::Requested, ""),
    ] {
        assert_eq!(
            reading::refund(&object(status)).map(|report| (report.state, report.code)),
            Ok((state, code.to_owned()))
        );
    }
    for (status, state) in [
        ("warning_needs_response", DisputeState::Inquiry),
        ("warning_closed", DisputeState::Closed),
        ("under_review", DisputeState::Open),
        ("lost", DisputeState::Lost),
        ("won", DisputeState::Won),
    ] {
        assert_eq!(reading::dispute(&object(status)).map(|report| report.state), Ok(state));
    }
}

#[test]
fn a_prevented_dispute_is_lost_if_it_took_the_buyers_amount() {
    for (case_type, moved, state) in [
        (json!("resolution"), &[-300][..], DisputeState::Lost),
        (json!("resolution"), &[], DisputeState::Lost),
        (json!("resolution"), &[-300, 300], DisputeState::Closed),
        (json!("block"), &[-15], DisputeState::Closed),
        (json!(null), &[-300], DisputeState::Lost),
        (json!(null), &[], DisputeState::Closed),
    ] {
        let details = json!({
            "amount": 300,
            "balance_transactions": Vec::from_iter(moved.iter().map(|sum| json!({"amount": sum}))),
            "payment_method_details": {"card": {"case_type": case_type}},
        });
        let read = reading::dispute(&intent("prevented", details)).map(|report| report.state);
        assert_eq!(read, Ok(state), "{case_type} {moved:?}");
    }
}

#[test]
fn a_refund_that_is_refused_for_the_account_does_not_fail() {
    let read = |code: &str| reading::refusal_of_refund(&json!({"code": code}));
    assert_eq!(read("account_invalid"), None);
    assert_eq!(read("balance_insufficient").as_deref(), Some("insufficient_funds"));
    assert_eq!(read("charge_disputed").as_deref(), Some("charge_disputed"));
}

#[test]
fn a_balance_can_be_negative_and_has_the_providers_units() {
    let lines = json!([{"currency": "eur", "amount": -250}, {"currency": "isk", "amount": 900}]);
    let funds = reading::funds(&json!({"available": lines})).unwrap();
    assert_eq!(Vec::from_iter(funds.iter().map(|line| line.amount)), [-250, 9]);
}

#[test]
fn available_top_ups_count_in_the_balance() {
    let line = |currency, amount| json!({"currency": currency, "amount": amount});
    let top_ups =
        json!({"available": [line("chf", 70), line("eur", 1_000)], "pending": [line("eur", 5)]});
    let balance =
        json!({"available": [line("eur", -250)], "refund_and_dispute_prefunding": top_ups});
    let funds = reading::funds(&balance).unwrap();
    assert_eq!(Vec::from_iter(funds.iter().map(|line| line.amount)), [750, 70]);
}

#[test]
fn only_errors_of_the_buyer_are_declines() {
    let error = |kind: &str, code: &str| json!({"type": kind, "code": code});
    for (error, code) in [
        (error("card_error", "expired_card"), "expired_card"),
        (
            error("invalid_request_error", "payment_intent_authentication_failure"),
            "payment_intent_authentication_failure",
        ),
        (error("invalid_request_error", "testmode_charges_only"), failure::PROVIDER_ERROR),
        (error("invalid_request_error", "amount_too_small"), failure::PROVIDER_ERROR),
        (error("invalid_request_error", "an_error_of_tomorrow"), failure::PROVIDER_ERROR),
        (json!({"type": "invalid_request_error", "param": "return_url"}), failure::PROVIDER_ERROR),
        (
            json!({
                "type": "card_error",
                "code": "card_declined",
                "decline_code": "test_mode_live_card",
            }),
            failure::PROVIDER_ERROR,
        ),
        (error("invalid_request_error", "resource_missing"), failure::UNKNOWN_METHOD),
    ] {
        assert_eq!(failure_code(&error), code, "{error}");
    }
}

#[test]
fn a_token_of_another_list_is_told_from_an_inactive_paypal() {
    use super::paypal::{Misfit, misfit_of};
    for (message, misfit) in [
        ("The payment method type \"paypal\" is invalid.", Misfit::PaypalInactive),
        ("The provided payment_method_types do not match the expected ones.", Misfit::OtherList),
        ("Payment details were collected through Stripe Elements using...", Misfit::OtherList),
    ] {
        let error = json!({"param": "payment_method_types", "message": message});
        assert_eq!(misfit_of(&error), Some(misfit), "{message}");
    }
    assert_eq!(misfit_of(&json!({"type": "card_error", "code": "card_declined"})), None);
}

#[test]
fn a_card_tester_does_not_learn_that_a_card_is_reported() {
    for reason in ["stolen_card", "lost_card", "fraudulent", "merchant_blacklist", "pickup_card"] {
        let error = json!({"type": "card_error", "code": "card_declined", "decline_code": reason});
        assert_eq!(failure_code(&error), "generic_decline");
    }
}

#[test]
fn only_a_refusal_of_the_bank_or_an_unknown_method_counts_against_the_buyer() {
    use PaymentResult::{Declined, Failed, UnknownMethod};
    let card = |code: &str, reason: &str| json!({"code": code, "decline_code": reason});
    for (error, result) in [
        (card("card_declined", "generic_decline"), Declined),
        (card("card_declined", "a_reason_of_tomorrow"), Declined),
        (card("payment_method_provider_decline", "generic_decline"), Declined),
        (json!({"code": "payment_method_unexpected_state"}), UnknownMethod),
        (json!({"message": "The provided PaymentMethod was previously used."}), UnknownMethod),
        (card("payment_method_customer_decline", "generic_decline"), Failed),
        (card("card_declined", "issuer_not_available"), Failed),
        (card("processing_error", "processing_error"), Failed),
        (json!({"code": "payment_intent_authentication_failure"}), Failed),
        (json!({"type": "api_error"}), Failed),
    ] {
        assert_eq!(PaymentResult::of_failure(&failure_code(&error)), result, "{error}");
    }
    for code in
        [failure::CANCELLED, failure::CARD_LIMIT, failure::METHODS_CHANGED, failure::TIMED_OUT]
    {
        assert_eq!(PaymentResult::of_failure(code), Failed);
    }
}

#[test]
fn errors_that_say_nothing_about_the_request_are_no_response() {
    let error = |kind: &str| json!({"error": {"type": kind, "code": "some_code"}});
    for (status, body) in [
        (500, error("api_error")),
        (503, Value::Null),
        (429, error("invalid_request_error")),
        (409, error("idempotency_error")),
        (200, Value::Null),
        (200, json!([1])),
        (302, json!({})),
        (400, Value::Null),
    ] {
        assert!(classify(status, false, body.clone()).is_err(), "{status} {body}");
    }
    assert!(matches!(classify(400, false, error("idempotency_error")), Ok(ApiResponse::KeySpent)));
    assert!(matches!(classify(500, true, error("api_error")), Ok(ApiResponse::KeySpent)));
    assert!(matches!(
        classify(401, false, error("invalid_request_error")),
        Ok(ApiResponse::Denied(_))
    ));
    assert!(matches!(classify(402, false, error("card_error")), Ok(ApiResponse::Refused(_))));
    assert!(matches!(
        classify(404, false, error("invalid_request_error")),
        Ok(ApiResponse::Refused(_))
    ));
    assert!(matches!(
        classify(200, true, json!({"id": "pi_1"})),
        Ok(ApiResponse::Object { replayed: true, .. })
    ));
}

#[test]
fn references_are_safe_in_a_path() {
    assert!(is_reference("pi_3MtwBwLkdIwHu7ix28a3tqPa"));
    for bad in ["", "pi_1/capture", "../refunds", "pi_1?x", "pi 1", "pi_ü", &"a".repeat(256)] {
        assert!(!is_reference(bad), "{bad}");
    }
}

fn metadata(cluster: &str) -> Value {
    json!({
        "attempt": AttemptId(5).to_string(),
        "order": OrderId(7).to_string(),
        "event": EventId(9).to_string(),
        "cluster": cluster,
    })
}

fn receive(body: &[u8], secret: &[u8]) -> Result<Option<ProviderEvent>, Refused> {
    super::receive(&[b"whsec_1".to_vec()], "arena", body, &signature::sign(secret, NOW, body), NOW)
}

/// The event of a signed message about an object of 700 cents.
fn event(kind: &str, more: Value) -> Option<ProviderEvent> {
    let mut object = intent("requires_capture", more);
    object["object"] = kind.into();
    object["amount"] = 700.into();
    object["payment_intent"] = "pi_2".into();
    receive(json!({"id": "evt_1", "data": {"object": object}}).to_string().as_bytes(), b"whsec_1")
        .unwrap()
}

#[test]
fn events_name_their_payment_and_its_origin_if_they_have_it() {
    let authorized =
        event("payment_intent", json!({"amount_capturable": 700, "metadata": metadata("arena")}))
            .unwrap();
    assert_eq!(
        (authorized.about, authorized.reference.as_str()),
        (
            Subject::Attempt(ProviderStatus::Authorized { amount: 700, card: None, tender: None }),
            "pi_1"
        )
    );
    assert_eq!(
        authorized.origin,
        Some(Origin { attempt: AttemptId(5), order: OrderId(7), event: EventId(9) })
    );

    let refund = event(
        "refund",
        json!({"metadata": {"refund": RefundId(77).to_string(), "tickets": "0,2"}}),
    )
    .unwrap();
    assert!(matches!(
        refund.about,
        Subject::Refund(report) if report.refund == Some(
            RefundId(77),
        ) && report.tickets == [0, 2]
    ));

    let dispute = event("dispute", json!({})).unwrap();
    assert_eq!((dispute.origin, dispute.reference.as_str()), (None, "pi_2"));
    assert_eq!(
        event("charge", json!({"amount_refunded": 200})).unwrap().about,
        Subject::Refunded(200)
    );
}

#[test]
fn events_of_others_are_dropped() {
    assert_eq!(
        event("payment_intent", json!({"amount_capturable": 700, "metadata": metadata("other")})),
        None
    );
    assert_eq!(event("refund", json!({"metadata": metadata("other")})), None);
    assert_eq!(event("payment_intent", json!({"amount_capturable": 700})), None);
    assert_eq!(event("customer", json!({})), None);
}

#[test]
fn the_signature_is_checked_before_the_message_is_parsed() {
    assert_eq!(receive(b"not json", b"whsec_2"), Err(Refused::Forged));
    assert_eq!(receive(b"not json", b"whsec_1"), Err(Refused::Malformed));
}

fn any_json() -> impl proptest::strategy::Strategy<Value = Value> {
    use proptest::prelude::*;
    const WORDS: [&str; 10] = [
        "payment_intent",
        "refund",
        "dispute",
        "charge",
        "succeeded",
        "failed",
        "",
        "pi_1",
        "../x",
        "eur",
    ];
    let leaf = prop_oneof![
        Just(Value::Null),
        any::<bool>().prop_map(Value::from),
        any::<i64>().prop_map(Value::from),
        proptest::sample::select(&WORDS[..]).prop_map(Value::from),
    ];
    let names = [
        "id",
        "currency",
        "data",
        "object",
        "metadata",
        "status",
        "amount",
        "payment_intent",
        "attempt",
    ];
    leaf.prop_recursive(5, 64, 8, move |inner| {
        prop_oneof![
            proptest::collection::vec(inner.clone(), 0..3).prop_map(Value::from),
            proptest::collection::vec((proptest::sample::select(names.to_vec()), inner), 0..8)
                .prop_map(|pairs| pairs
                    .into_iter()
                    .map(|(name, value)| (name.to_owned(), value))
                    .collect()),
        ]
    })
}

proptest::proptest! {
    #[test]
    fn no_signed_garbage_panics(message in any_json()) {
        let _ = receive(message.to_string().as_bytes(), b"whsec_1");
    }
}
