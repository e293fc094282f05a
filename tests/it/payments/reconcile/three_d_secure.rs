//! Payments that need the buyer's confirmation at the bank (3-D Secure), or at PayPal.

use boxoffice_tests::cluster::Options;
use boxoffice_tests::http::new_key;
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use super::{PRICE, Shop};

/// The time that buyers have at their bank, in seconds. It is long enough for a slow machine,
/// because the test reads the intermediate state.
const AUTHENTICATION_TIMEOUT_S: u64 = 8;
const PAYPAL: &str = "pm_test_paypal_ada";

pub(super) async fn at_the_bank(shop: &Shop, seat: u32, method: &str) -> (String, String, String) {
    let hold = shop.hold(seat).await;
    let key = new_key();
    let waits = shop.pay(&hold, method, &key).await.expect(202);
    let url = waits["next_action"]["url"].as_str().expect("where to go").to_owned();
    let seen =
        shop.see_hold("the next action", &hold, |hold| hold["payment"] == "requires_action").await;
    assert_eq!(seen["next_action"]["url"], url);
    (hold, key, url)
}

#[tokio::test(flavor = "multi_thread")]
async fn accepting_at_the_bank_completes_the_purchase() {
    let shop = Shop::open().await;
    let (hold, key, url) = at_the_bank(&shop, 1, "pm_test_3ds").await;
    shop.cluster.provider().act(&url, true).await;
    let hold_seen = shop.see_hold("the sale", &hold, |hold| hold["state"] == "converted").await;
    let order = hold_seen["order"].as_str().expect("an order");
    shop.captured(order).await;
    assert_eq!(shop.at_provider(order).await["captured"], PRICE);
    let again = shop.pay(&hold, "pm_test_3ds", &key).await.expect(200);
    assert_eq!(again["state"], "confirmed", "a retry of the payment is told how it ended");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn after_declining_at_the_bank_the_buyer_can_pay_again() {
    let shop = Shop::open().await;
    let (hold, _, url) = at_the_bank(&shop, 2, "pm_test_3ds").await;
    shop.cluster.provider().act(&url, false).await;
    let held = shop
        .see_hold("the decline", &hold, |hold| {
            hold["state"] == "active" && hold["payment"] == "failed"
        })
        .await;
    assert_eq!(held["decline_code"], "authentication_required");
    assert_eq!(
        shop.at_provider(held["order"].as_str().expect("an order")).await["status"],
        "canceled"
    );
    let order = shop.pay(&hold, "pm_test_ok", &new_key()).await.expect(200);
    assert_eq!(order["state"], json!("confirmed"));
}

/// The buyer returns from PayPal and uses a card. An approval in the old tab charges nothing.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_buyer_can_switch_to_a_card_during_the_confirmation() {
    let shop = Shop::open().await;
    let (hold, key, url) = at_the_bank(&shop, 4, PAYPAL).await;
    let order = shop.pay(&hold, "pm_test_ok", &new_key()).await.expect(200);
    assert_eq!(order["state"], json!("confirmed"));
    shop.cluster.provider().act(&url, true).await;
    let order = shop::id(&order);
    assert_eq!(shop.captured(&order).await["payment_method"], "card");
    assert_eq!(shop.at_provider(&order).await["captured"], PRICE);
    let first = shop.pay(&hold, PAYPAL, &key).await;
    assert_eq!(first.status, 402, "a retry of the first is told how that ended: {}", first.text);
}

/// The buyer returns from the bank's page while the provider is down, and releases the seats. That
/// does not wait for the provider. The bank authorizes the payment afterwards, and it is cancelled.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_buyer_can_release_the_seats_while_the_provider_is_down() {
    let shop = Shop::open().await;
    let (hold, _, url) = at_the_bank(&shop, 6, "pm_test_3ds").await;
    let order = shop.see_hold("the order", &hold, |_| true).await["order"]
        .as_str()
        .expect("an order")
        .to_owned();
    shop.cluster.provider().set_faults(&json!({"down": 1.0})).await;
    assert_eq!(shop.buyer.delete(&format!("/event/{}/hold/{hold}", shop.event)).await.status, 204);
    assert_eq!(shop.seat(6).await, 0, "the seat is free");
    assert_eq!(shop.cluster.provider().act(&url, true).await.status, 303);
    shop.cluster.provider().set_faults(&json!({})).await;
    assert_eq!(shop.at_provider(&order).await["status"], "canceled");
}

/// A third failed attempt would release the seats. So the third payment is not replaced, and the
/// buyer can still confirm it.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn the_last_attempt_is_not_replaced() {
    let shop = Shop::open().await;
    let hold = shop.hold(7).await;
    for _ in 0..2 {
        let _ =
            shop.pay(&hold, "pm_test_declined", &new_key()).await.problem(402, "payment_declined");
    }
    let waits = shop.pay(&hold, "pm_test_3ds", &new_key()).await.expect(202);
    let _ = shop.pay(&hold, "pm_test_ok", &new_key()).await.problem(409, "payment_in_progress");
    shop.cluster
        .provider()
        .act(waits["next_action"]["url"].as_str().expect("where to go"), true)
        .await;
    shop.see_hold("the sale", &hold, |hold| hold["state"] == "converted").await;
}

/// The buyer never returns. The payment is cancelled at the provider, nothing is captured, and the
/// buyer can pay again or release the seats.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn an_abandoned_confirmation_charges_nothing_and_frees_the_seats() {
    let shop = Shop::open_with(Options {
        nodes: 1,
        authentication_timeout_s: Some(AUTHENTICATION_TIMEOUT_S),
        ..Options::default()
    })
    .await;
    let (hold, key, url) = at_the_bank(&shop, 3, PAYPAL).await;
    let held = shop
        .see_hold("the end of the attempt", &hold, |hold| {
            hold["state"] == "active" && hold["payment"] == "failed"
        })
        .await;
    assert_eq!(held["decline_code"], "timed_out", "{held}");

    let order = held["order"].as_str().expect("an order").to_owned();
    let there = shop.at_provider(&order).await;
    assert_eq!(
        (&there["status"], &there["reserved"], &there["captured"]),
        (&json!("canceled"), &json!(0), &json!(0))
    );

    // Accepting at the bank later has no effect, and a repeated request returns the result.
    shop.cluster.provider().act(&url, true).await;
    assert_eq!(shop.at_provider(&order).await["captured"], 0);
    let _ = shop.pay(&hold, PAYPAL, &key).await.problem(402, "payment_declined");
    let seen =
        shop.order("the attempt", &order, |order| order["attempts"][0]["pinned_ms"].is_u64()).await;
    assert!(
        seen["attempts"][0]["pinned_ms"].as_u64() >= Some(1000 * AUTHENTICATION_TIMEOUT_S),
        "{seen}"
    );

    let given_up = shop.buyer.delete(&format!("/event/{}/hold/{hold}", shop.event)).await;
    assert!(matches!(given_up.status, 200 | 204), "{}", given_up.text);
    assert_eq!(shop.seat(3).await, 0, "the seat is free");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn paypal_needs_no_return_and_has_its_own_limits() {
    let mut shop = Shop::open().await;
    let terms = Terms { per_user_limit: 1, ..Terms::free(3).priced(PRICE) };
    shop.event = shop::put_on_sale(&shop.coordinator, &terms).await;
    let provider = shop.cluster.provider();
    let mut ended = Vec::new();
    for seat in 0..3 {
        provider.set_faults(&json!({"lost_webhook": seat % 2, "paypal_refund_ms": 0})).await;
        shop.buyer = shop.cluster.client(1, super::Role::Customer);
        let (hold, _, url) = at_the_bank(&shop, seat, PAYPAL).await;
        provider.act(&url, true).await;
        ended.push(shop.see_hold("the result", &hold, |hold| hold["state"] != "paying").await);
    }
    assert_eq!(ended[2]["decline_code"], "card_limit", "one account pays for two buyers");
    let order = ended[0]["order"].as_str().expect("an order");
    assert_eq!(shop.captured(order).await["payment_method"], "paypal");
    let report = shop.coordinator.get(&format!("/event/{}/report", shop.event)).await.expect(200);
    assert_eq!(report["by_payment"][0]["key"], "paypal");
    let _ = shop.coordinator.post(&format!("/order/{order}/refund"), &json!({})).await.expect(201);
    shop.order("a refund that is too late", order, |order| order["owed"]["amount"] == PRICE).await;

    let in_yen = Terms { more: json!({"currency": "JPY"}), ..terms };
    shop.event = shop::put_on_sale(&shop.coordinator, &in_yen).await;
    let hold = shop::hold(&shop.buyer, &shop.event, &[0]).await.expect(201);
    assert_eq!(hold["payment_methods"], json!(["card"]));
    let _ = shop.pay(&shop::id(&hold), PAYPAL, &new_key()).await.expect(422);
}
