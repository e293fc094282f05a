//! No buyer is paid both by the house and by their bank.

use serde_json::{Value, json};

use super::{HOUSE, PRICE, Shop};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_refund_that_a_dispute_has_failed_is_not_due_until_the_bank_decides() {
    let shop = Shop::open_with_contact(1).await;
    shop.control("faults", json!({"refund_pending_ms": 86_400_000})).await;
    let (order, payment) = shop.buy_two(0, "pm_test_refund_pending").await;
    let path = format!("/order/{order}/refund");
    let _ = shop.coordinator.post(&path, &json!({})).await.expect(201);
    shop.order("a pending refund", &order, |one| one["refunds"][0]["provider_id"].is_string())
        .await;
    shop.control("dispute", json!({"payment_intent": payment, "status": "needs_response"})).await;

    let seen =
        shop.order("its failure", &order, |one| one["refunds"][0]["state"] == "failed").await;
    assert_eq!((seen.get("owed"), &seen["withheld"]["amount"]), (None, &json!(2 * PRICE)));
    for body in [json!({"paid_elsewhere": true}), json!({"write_off": true})] {
        let _ = shop.coordinator.post(&path, &body).await.problem(409, "wrong_state");
    }
    assert_eq!(shop.sale("the sale", |_| true).await["incidents"]["refund_failed"]["count"], 0);
    let email = shop.cluster.email_with(HOUSE, "A refund failed").await.expect("the house is told");
    assert!(email.contains("Wait for the bank"), "{email}");

    shop.control("dispute", json!({"payment_intent": payment, "status": "won"})).await;
    shop.order("the debt", &order, |one| one["owed"]["amount"] == 2 * PRICE).await;
    let _ = shop.coordinator.post(&path, &json!({"paid_elsewhere": true})).await.expect(201);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn nobody_is_told_to_wait_for_a_bank_that_has_repaid_the_buyer() {
    let shop = Shop::open_with_contact(1).await;
    shop.control("faults", json!({"refund_pending_ms": 86_400_000})).await;
    let (order, payment) = shop.buy_two(0, "pm_test_refund_pending").await;
    let _ = shop.coordinator.post(&format!("/order/{order}/refund"), &json!({})).await.expect(201);
    shop.order("a pending refund", &order, |one| one["refunds"][0]["provider_id"].is_string())
        .await;
    let body = json!({"payment_intent": payment, "status": "prevented", "case_type": "resolution"});
    shop.control("dispute", body).await;
    shop.order("its failure", &order, |one| one["refunds"][0]["state"] == "failed").await;

    // The house gets its e-mails in order, so a later one shows that none is missing.
    shop.buy_two(2, "pm_test_dispute").await;
    shop.cluster.email_with(HOUSE, "A payment is disputed").await.expect("the house is told");
    let emails = shop.cluster.emails_to(HOUSE);
    assert!(emails.iter().all(|email| !email.contains("A refund failed")), "{emails:?}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_prevented_dispute_voids_the_tickets_only_if_the_buyer_has_the_money() {
    let shop = Shop::open().await;
    for (seat, case_type, state, void) in [(0, "resolution", "lost", 2), (2, "block", "closed", 0)]
    {
        let (order, payment) = shop.buy_two(seat, "pm_test_ok").await;
        let body =
            json!({"payment_intent": payment, "status": "prevented", "case_type": case_type});
        shop.control("dispute", body).await;
        let seen =
            shop.order("the dispute", &order, |one: &Value| one["disputes"].is_array()).await;
        assert_eq!(
            (&seen["disputes"][0]["state"], shop.revoked(&seen).await),
            (&json!(state), void)
        );
    }
    shop.cluster.json(&["check", "payments", "-o", "json"]).expect("both sides agree");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn what_an_exchange_rate_leaves_of_a_lost_dispute_is_no_debt() {
    let shop = Shop::open().await;
    let (order, payment) = shop.buy_two(0, "pm_test_ok").await;
    let body = json!({"payment_intent": payment, "status": "lost", "amount": 2 * PRICE - 65});
    shop.control("dispute", body).await;
    let seen = shop.order("the dispute", &order, |one| one["state"] == "charged_back").await;
    assert_eq!(seen.get("owed"), None);
    assert_eq!(shop.problems("refund_failed"), [""; 0]);
    shop.cluster.json(&["check", "payments", "-o", "json"]).expect("both sides agree");
}
