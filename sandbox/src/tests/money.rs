//! The hard parts of Stripe: forgotten keys, stored errors, refunds that change later, and
//! disputes.

use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::{Bench, form, id};

const DAY_MS: u64 = 24 * 3600 * 1000;

/// The amounts of the first payment: refunded, pending, charged back.
async fn amounts(bench: &Bench) -> [u64; 3] {
    let line = &bench.ledger().await[0];
    ["refunded", "refund_pending", "charged_back"].map(|name| line[name].as_u64().unwrap())
}

#[tokio::test]
async fn a_forgotten_key_is_executed_again() {
    let bench = Bench::new();
    let first = bench.sell("key", "pm_test_ok").await;
    bench.set_faults(json!({"key_ttl_ms": 0})).await;
    let second = bench.sell("key", "pm_test_ok").await;
    assert_ne!(first, second);
    assert_eq!(json!(bench.provider.counts())["key_forgotten"], 1);
    bench.set_faults(json!({})).await;
    let bench = bench.restarted();
    let third = bench.sell("key", "pm_test_ok").await;
    assert_ne!(second, third, "a longer time does not bring a key back");
    assert_eq!(bench.sell("key", "pm_test_ok").await, third);
}

#[tokio::test]
async fn a_500_is_replayed_until_its_key_is_forgotten() {
    for (fault, executed) in [("error_before", 0), ("error_after", 1), ("error_late", 0)] {
        let bench = Bench::new();
        bench.set_faults(json!({fault: 1.0, "late_ms": DAY_MS})).await;
        let (status, error) = bench.pay("key", "pm_test_ok").await;
        assert_eq!((status, &error["error"]["type"]), (500, &json!("api_error")));
        assert_eq!(json!(bench.provider.counts())[fault], 1);
        bench.set_faults(json!({})).await;
        let bench = bench.restarted();
        let reply =
            bench.try_post("/v1/payment_intents", "key", &form("pm_test_ok")).await.unwrap();
        assert_eq!(
            (reply.status, reply.header),
            (500, Some(("idempotent-replayed", "true".into())))
        );
        assert_eq!(bench.ledger().await.len(), executed, "{fault}");
        bench.set_faults(json!({"key_ttl_ms": 0})).await;
        assert_eq!(bench.pay("key", "pm_test_ok").await.0, 200);
        assert_eq!(bench.ledger().await.len(), executed + 1, "{fault}");
    }
}

#[tokio::test]
async fn a_late_request_is_executed_once_despite_restarts() {
    let bench = Bench::new();
    bench.set_faults(json!({"late_ms": 200})).await;
    assert_eq!(bench.pay("never", "pm_test_error").await.0, 500);
    assert_eq!(bench.pay("late", "pm_test_error_late").await.0, 500);

    let bench = bench.restarted().restarted();
    let deadline = Instant::now() + Duration::from_secs(10);
    while bench.ledger().await.is_empty() {
        assert!(Instant::now() < deadline, "the request is never executed");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }

    let bench = bench.restarted();
    let reserved: Vec<Value> =
        bench.ledger().await.iter().map(|line| line["reserved"].clone()).collect();
    assert_eq!(reserved, [1200]);
    assert_eq!(bench.event_kinds().await, ["payment_intent.amount_capturable_updated"]);
    assert_eq!(bench.pay("late", "pm_test_error_late").await.0, 500);
}

#[tokio::test]
async fn a_refund_is_pending_until_it_is_decided_and_can_fail_afterwards() {
    let bench = Bench::new();
    bench.set_faults(json!({"refund_pending_ms": 3 * DAY_MS})).await;
    let intent = bench.sell("key", "pm_test_refund_pending").await;
    let refund = bench.refund(&intent, 1200).await;
    assert_eq!((&refund["status"], &refund["metadata"]), (&json!("pending"), &json!({})));
    assert_eq!(bench.refund(&intent, 1).await["error"]["code"], "charge_already_refunded");

    let bench = bench.restarted();
    assert_eq!(amounts(&bench).await, [0, 1200, 0]);
    for (status, response, refunded) in
        [("succeeded", 200, 1200), ("failed", 200, 0), ("succeeded", 400, 0)]
    {
        assert_eq!(
            bench.control("refund", json!({"refund": id(&refund), "status": status})).await,
            response
        );
        assert_eq!(amounts(&bench).await, [refunded, 0, 0]);
    }
    assert_eq!(
        bench.event_kinds().await[1..],
        ["refund.created", "charge.refunded", "refund.updated", "refund.updated", "refund.failed"]
    );
}

#[tokio::test]
async fn only_the_first_refund_fails_later() {
    let bench = Bench::new();
    bench.set_faults(json!({"refund_fails_after_ms": 0})).await;
    let intent = bench.sell("key", "pm_test_refund_fails_later").await;
    for (status, refunded) in [("failed", 0), ("succeeded", 1200)] {
        let refund = bench.refund(&intent, 1200).await;
        assert_eq!(refund["status"], "succeeded");
        assert_eq!(bench.get(&format!("/v1/refunds/{}", id(&refund))).await["status"], status);
        let seen = bench.get(&format!("/v1/payment_intents/{intent}?expand[]=latest_charge")).await;
        assert_eq!(seen["latest_charge"]["amount_refunded"], refunded);
    }
}

#[tokio::test]
async fn a_disputed_payment_is_refunded_only_after_the_dispute_is_won() {
    let bench = Bench::new();
    let intent = bench.sell("key", "pm_test_ok").await;
    for (status, code, expected) in [
        ("needs_response", json!("charge_disputed"), [0, 0, 0]),
        ("lost", json!("charge_disputed"), [0, 0, 1200]),
        ("won", Value::Null, [100, 0, 0]),
    ] {
        assert_eq!(
            bench.control("dispute", json!({"payment_intent": intent, "status": status})).await,
            200
        );
        assert_eq!(bench.refund(&intent, 100).await["error"]["code"], code);
        assert_eq!(amounts(&bench).await, expected);
    }
    assert_eq!(
        bench.event_kinds().await[1..4],
        ["charge.dispute.created", "charge.dispute.closed", "charge.dispute.closed"]
    );

    let (_, authorized) = bench.pay("other", "pm_test_ok").await;
    assert_eq!(
        bench
            .control("dispute", json!({"payment_intent": id(&authorized), "status": "lost"}))
            .await,
        400
    );
}

#[tokio::test]
async fn a_misconfigured_account_refuses_every_payment() {
    let bench = Bench::new();
    bench.set_faults(json!({"account_error": "testmode_charges_only"})).await;
    let (status, body) = bench.pay("key", "pm_test_ok").await;
    let error = &body["error"];
    assert_eq!(
        (status, &error["type"], &error["code"]),
        (400, &json!("invalid_request_error"), &json!("testmode_charges_only"))
    );
    assert!(bench.ledger().await.is_empty());
}

#[tokio::test]
async fn a_declined_intent_can_be_cancelled() {
    let bench = Bench::new();
    let (_, body) = bench.pay("key", "pm_test_declined").await;
    let path = format!("/v1/payment_intents/{}/cancel", id(&body["error"]["payment_intent"]));
    assert_eq!(bench.post(&path, "cancel", "").await.1["status"], "canceled");
}

#[tokio::test]
async fn a_cards_refund_is_held_until_the_balance_covers_it_and_fails_after_a_while() {
    let bench = Bench::new();
    let intent = bench.sell("key", "pm_test_ok").await;
    assert_eq!(bench.get("/v1/balance").await["available"][0]["amount"], 1200);
    bench.control("balance", json!({"currency": "EUR", "amount": 100})).await;
    assert_eq!(bench.refund(&intent, 500).await["pending_reason"], "insufficient_funds");
    let bench = bench.restarted();
    bench.control("balance", json!({"currency": "eur", "amount": 600})).await;
    assert_eq!(amounts(&bench).await, [500, 0, 0]);
    assert_eq!(bench.get("/v1/balance").await["available"][0]["amount"], 100);

    bench.set_faults(json!({"refund_held_ms": 0, "restricted_key": true})).await;
    let held = bench.refund(&intent, 500).await;
    let expired = bench.get(&format!("/v1/refunds/{}", id(&held))).await;
    assert_eq!(expired["failure_reason"], "insufficient_funds");
    assert_eq!(bench.get("/v1/balance").await["error"]["code"], "more_permissions_required");
}

#[tokio::test]
async fn prefunding_pays_what_the_balance_lacks() {
    let bench = Bench::new();
    let intent = bench.sell("key", "pm_test_ok").await;
    bench.control("balance", json!({"currency": "eur", "amount": 100, "prefunding": 700})).await;
    assert_eq!(bench.refund(&intent, 500).await["status"], "succeeded");
    let balance = bench.restarted().get("/v1/balance").await;
    assert_eq!(balance["available"][0]["amount"], 0);
    assert_eq!(balance["refund_and_dispute_prefunding"]["available"][0]["amount"], 300);
}

#[tokio::test]
async fn a_refusal_is_replayed_although_its_cause_is_gone() {
    let bench = Bench::new();
    let intent = bench.sell("key", "pm_test_ok").await;
    let form = format!("payment_intent={intent}&amount=500");
    bench.control("dispute", json!({"payment_intent": intent, "status": "needs_response"})).await;
    assert_eq!(bench.post("/v1/refunds", "first", &form).await.0, 400);
    bench.control("dispute", json!({"payment_intent": intent, "status": "won"})).await;
    assert_eq!(bench.post("/v1/refunds", "first", &form).await.0, 400);
    assert_eq!(bench.post("/v1/refunds", "second", &form).await.0, 200);
}

#[tokio::test]
async fn a_dispute_that_takes_the_money_fails_pending_refunds() {
    for (case_type, expected) in [("resolution", [0, 0, 1200]), ("block", [0, 500, 0])] {
        let bench = Bench::new();
        bench.set_faults(json!({"refund_pending_ms": DAY_MS})).await;
        let intent = bench.sell("key", "pm_test_refund_pending").await;
        bench.refund(&intent, 500).await;
        let body = json!({"payment_intent": intent, "status": "prevented", "case_type": case_type});
        assert_eq!(bench.control("dispute", body).await, 200);
        assert_eq!(amounts(&bench).await, expected, "{case_type}");
    }
}
