//! Refunds by buyers and staff, and failed captures.

use boxoffice_ledger::command::Role;
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use super::{PRICE, Shop};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn buyers_refund_by_the_policy_and_staff_refund_any_amount() {
    let shop = Shop::open().await;
    let held = shop::hold(&shop.buyer, &shop.event, &[1, 2]).await.expect(201);
    let order = shop::pay(&shop.buyer, &shop.event, &shop::id(&held)).await.expect(200);
    let ticket = order["tickets"][0].as_str().expect("a ticket").to_owned();
    let order = shop::id(&order);
    shop.captured(&order).await;
    let refund =
        shop.buyer.post(&format!("/user/ticket/{ticket}/refund"), &json!({})).await.expect(201);
    assert_eq!(
        (&refund["amount"]["amount"], &refund["tickets"]),
        (&json!(PRICE * 9 / 10), &json!([ticket]))
    );

    let path = format!("/order/{order}/refund");
    let _ = shop.buyer.post(&path, &json!({"amount": 100})).await.problem(403, "forbidden");
    let stranger = shop.cluster.client(1, Role::Customer);
    let _ = stranger.post(&path, &json!({})).await.problem(404, "not_found");
    let _ = shop
        .coordinator
        .post(&path, &json!({"amount": 2 * PRICE}))
        .await
        .problem(409, "wrong_state");
    let _ = shop
        .coordinator
        .post(&path, &json!({"amount": 300, "reason": "goodwill"}))
        .await
        .expect(201);
    let done = |order: &serde_json::Value| {
        order["refunds"]
            .as_array()
            .is_some_and(|all| all.len() == 2 && all.iter().all(|one| one["state"] == "done"))
    };
    let seen = shop.order("both refunds", &order, done).await;
    assert_eq!(
        (&seen["state"], &seen["refunded"]["amount"]),
        (&json!("partially_refunded"), &json!(PRICE * 9 / 10 + 300))
    );
    assert_eq!(shop.at_provider(&order).await["refunded"], PRICE * 9 / 10 + 300);

    let _ = shop
        .buyer
        .post(&format!("/user/ticket/{ticket}/refund"), &json!({}))
        .await
        .problem(409, "wrong_state");
    assert_eq!((shop.seat(1).await, shop.seat(2).await), (0, 2));
}

/// Kuwaiti dinars have three decimals, but the provider accepts only amounts that end with a zero.
/// A discount divides the price into other amounts.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn tickets_are_refunded_in_amounts_that_the_provider_accepts() {
    let shop = Shop::open().await;
    let terms = Terms {
        more: json!({"currency": "KWD", "refunds": {"who": "buyer"}}),
        ..Terms::free(5).priced(10_000)
    };
    let event = shop::put_on_sale(&shop.coordinator, &terms).await;
    let _ = shop
        .coordinator
        .post(&format!("/event/{event}/promo"), &json!({"code": "THREE", "amount": 10_000}))
        .await
        .expect(201);
    let choice = json!({"seats": [0, 1, 2], "promo": "THREE"});
    let held = shop.buyer.post(&format!("/event/{event}/hold"), &choice).await.expect(201);
    let order = shop::pay(&shop.buyer, &event, &shop::id(&held)).await.expect(200);
    let ticket = order["tickets"][0].as_str().expect("a ticket").to_owned();
    let order = shop::id(&order);
    shop.captured(&order).await;
    let refund =
        shop.buyer.post(&format!("/user/ticket/{ticket}/refund"), &json!({})).await.expect(201);
    assert_eq!(refund["amount"]["amount"], 6_670, "of 6.667 KWD");

    let _ = shop.coordinator.post(&format!("/event/{event}/cancel"), &json!({})).await.expect(200);
    let done = |order: &serde_json::Value| {
        order["refunds"]
            .as_array()
            .is_some_and(|all| all.len() == 2 && all.iter().all(|one| one["state"] == "done"))
    };
    shop.order("both refunds", &order, done).await;
    assert_eq!(shop.at_provider(&order).await["refunded"], 20_000);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_reservation_that_cannot_be_captured_cancels_the_order() {
    let shop = Shop::open().await;
    let order = shop.buy(3, "pm_test_capture_fails").await;
    let seen =
        shop.order("the failed capture", &order, |order| order["state"] == "capture_failed").await;
    assert_eq!(seen["payment"], "capture_failed");
    assert_eq!(shop.at_provider(&order).await["captured"], 0);
    assert_eq!(shop.seat(3).await, 0, "the seat is on sale again");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn free_tickets_never_touch_the_provider() {
    let shop = Shop::open().await;
    let event = shop::put_on_sale(&shop.coordinator, &Terms::free(5)).await;
    let order = shop::id(&shop::buy(&shop.buyer, &event, 0).await);
    let refund = shop
        .coordinator
        .post(&format!("/order/{order}/refund"), &json!({"reason": "rain"}))
        .await
        .expect(201);
    assert_eq!(refund["state"], "done");
    let lines = shop.cluster.provider().ledger().await;
    assert!(lines.iter().all(|line| line["order"] != order), "{lines:?}");
}
