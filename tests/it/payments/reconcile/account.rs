//! A fault of the house's account at the provider is one problem, and mends itself.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::shop;
use serde_json::{Value, json};

use super::three_d_secure::at_the_bank;
use super::{HOUSE, PRICE, Shop};
use crate::cluster::damage::wait_for_problems;

const PAYPAL: &str = "pm_test_paypal";

impl Shop {
    /// Returns the order's id, once its money is captured.
    async fn buy_with_paypal(&self, seat: u32) -> String {
        let (hold, _, url) = at_the_bank(self, seat, PAYPAL).await;
        self.cluster.provider().act(&url, true).await;
        let sold = self.see_hold("the sale", &hold, |hold| hold["state"] == "converted").await;
        let order = sold["order"].as_str().expect("an order").to_owned();
        self.captured(&order).await;
        order
    }

    async fn set_balance(&self, amount: u64) {
        self.control("balance", json!({"currency": "eur", "amount": amount})).await;
    }

    async fn cancel(&self) {
        let path = format!("/event/{}/cancel", self.event);
        let _ = self.coordinator.post(&path, &json!({})).await.expect(200);
    }

    /// What the provider has paid back for each payment.
    async fn refunded(&self) -> Vec<Value> {
        let ledger = self.cluster.provider().ledger().await;
        ledger.into_iter().map(|mut line| line["refunded"].take()).collect()
    }

    /// The causes of the problems of a kind.
    pub(super) fn problems(&self, kind: &str) -> Vec<String> {
        let report = self.cluster.command(&["doctor", "-o", "json"]).stdout;
        let report: Value = serde_json::from_slice(&report).expect("JSON");
        let findings = report["findings"].as_array().expect("findings").iter();
        findings.filter(|found| found["check"] == kind).map(Value::to_string).collect()
    }
}

/// Two buyers with PayPal and one with a card wait for an empty balance, through a restart.
async fn refunds_wait_and_are_paid_once(faults: Value) {
    let shop = Shop::open_with_contact(1).await;
    let first = shop.buy_with_paypal(0).await;
    shop.buy_with_paypal(1).await;
    shop.captured(&shop.buy(2, "pm_test_ok").await).await;
    shop.control("faults", faults).await;
    shop.set_balance(0).await;
    shop.cancel().await;

    let waits = |sale: &Value| sale["incidents"]["refund_waiting"]["count"] == 3;
    let sale = shop.sale("three refunds that wait", waits).await;
    assert_eq!((&sale["refunds_waiting"], &sale["refunds"]["failed"]), (&json!(7_500), &json!(0)));
    let order = shop.order("the order", &first, |_| true).await;
    assert_eq!((&order["refunds"][0]["waits_for_funds"], order.get("owed")), (&json!(true), None));
    let problems = shop.problems("refunds_waiting");
    assert!(matches!(&problems[..], [one] if one.contains("75.00")), "{problems:?}");

    shop.cluster.kill(1);
    shop.set_balance(3 * PRICE).await;
    shop.cluster.spawn(1).and_then(|()| shop.cluster.wait_ready()).expect("it starts again");
    shop.sale("all refunds", |sale| sale["refunds"]["done"] == 3).await;
    assert_eq!(shop.refunded().await, [PRICE; 3]);
    wait_for_problems(&shop.cluster, 1, "refunds_waiting", false).await;
    shop.cluster.json(&["check", "payments", "-o", "json"]).expect("both sides agree");
    let emails = shop.cluster.emails_to(HOUSE);
    assert!(emails.iter().all(|email| !email.contains("A refund failed")), "{emails:?}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn refunds_that_an_empty_balance_refuses_are_paid_after_a_top_up() {
    refunds_wait_and_are_paid_once(json!({"restricted_key": true})).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn refunds_that_fail_or_expire_for_an_empty_balance_are_paid_after_a_top_up() {
    refunds_wait_and_are_paid_once(
        json!({"creates_unfunded_refunds": true, "refund_held_ms": 300}),
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn staff_read_the_balance_and_repeat_all_that_an_event_owes() {
    let shop = Shop::open_with_contact(1).await;
    shop.control("faults", json!({"refund_fails_after_ms": 0})).await;
    for seat in 0..2 {
        shop.captured(&shop.buy(seat, "pm_test_refund_fails_later").await).await;
    }
    shop.control("balance", json!({"currency": "eur", "amount": 0, "prefunding": 4 * PRICE})).await;
    let balance = shop.coordinator.get("/payment/balance").await.expect(200);
    assert_eq!(balance["available"], json!([{"currency": "EUR", "amount": 4 * PRICE}]));
    shop.cancel().await;
    shop.sale("two failures", |sale| sale["refunds"]["failed"] == 2).await;

    shop.control("faults", json!({"restricted_key": true})).await;
    assert!(shop.coordinator.get("/payment/balance").await.expect(200).get("available").is_none());
    assert_eq!(shop.problems("payment_account"), [""; 0], "the key need not read the balance");

    let path = format!("/event/{}/refund/repeat", shop.event);
    for _ in 0..2 {
        let sale = shop.coordinator.post(&path, &json!({})).await.expect(200);
        assert_eq!(sale["refunds"]["failed"], 0);
    }
    shop.sale("all refunds", |sale| sale["refunds"]["done"] == 2).await;
    assert_eq!(shop.refunded().await, [PRICE; 2]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn cards_pay_while_paypal_is_not_active_and_no_node_offers_it() {
    let shop = Shop::open_with_contact(3).await;
    let token = async |types| shop.cluster.provider().token("4242424242424242", types).await;
    let open = shop.hold(0).await;
    shop.control("faults", json!({"paypal_inactive": true})).await;
    // Three declines would end the hold.
    for _ in 0..4 {
        let (outdated, key) = (token(&["card", "paypal"]).await, new_key());
        for _ in 0..2 {
            let refusal = shop.pay(&open, &outdated, &key).await.expect(422);
            assert_eq!(refusal["errors"][0]["code"], "payment_methods_changed");
        }
    }
    let kept = shop.see_hold("the hold", &open, |hold| hold["state"] == "active").await;
    assert_eq!(kept["error_code"], "payment_methods_changed");
    let _ = shop.pay(&open, &token(&["card"]).await, &new_key()).await.expect(200);

    let elsewhere = shop.cluster.client(2, Role::Customer);
    let hold = shop::id(&shop::hold(&elsewhere, &shop.event, &[1]).await.expect(201));
    let path = format!("/event/{}/hold/{hold}", shop.event);
    let await_offer = async |methods: Value| {
        let is_offered = async || elsewhere.get(&path).await.body["payment_methods"] == methods;
        shop::eventually("the offer", TIMEOUT, async || is_offered().await.then_some(())).await;
    };
    await_offer(json!(["card"])).await;
    wait_for_problems(&shop.cluster, 1, "paypal_inactive", true).await;
    assert_eq!(shop.problems("payment_account"), [""; 0]);

    shop.control("faults", json!({})).await;
    await_offer(json!(["card", "paypal"])).await;
    wait_for_problems(&shop.cluster, 1, "paypal_inactive", false).await;
    shop.buy_with_paypal(2).await;
    let _ = shop.pay(&shop.hold(3).await, &token(&["card"]).await, &new_key()).await.expect(200);
    shop.cluster.json(&["check", "payments", "-o", "json"]).expect("both sides agree");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_node_checks_paypal_at_its_start() {
    let shop = Shop::open().await;
    shop.cluster.kill(1);
    shop.control("faults", json!({"paypal_inactive": true})).await;
    shop.cluster.spawn(1).and_then(|()| shop.cluster.wait_ready()).expect("it starts again");
    let hold = shop.hold(0).await;
    shop.see_hold("cards only", &hold, |hold| hold["payment_methods"] == json!(["card"])).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_refund_in_the_dashboard_settles_the_one_that_waits() {
    let shop = Shop::open_with_contact(1).await;
    let order = shop.buy_with_paypal(0).await;
    shop.set_balance(0).await;
    let path = format!("/order/{order}/refund");
    let _ = shop.coordinator.post(&path, &json!({"amount": 1_000})).await.expect(201);
    let waits = |order: &Value| order["refunds"][0]["waits_for_funds"] == true;
    let seen = shop.order("a refund that waits", &order, waits).await;

    // The node is stopped, so that its next try cannot come between the top-up and the refund.
    shop.cluster.kill(1);
    shop.set_balance(PRICE).await;
    let payment = seen["attempts"][0]["provider_id"].as_str().expect("the provider's id");
    let form = format!("payment_intent={payment}&amount=1000");
    shop.cluster.provider().post_form("/v1/refunds", &form).await;
    shop.cluster.spawn(1).and_then(|()| shop.cluster.wait_ready()).expect("it starts again");

    shop.order("its end", &order, |order| order["refunds"][0]["state"] == "done").await;
    assert_eq!(shop.refunded().await, [1_000]);
    shop.cluster.email_with(HOUSE, "A waiting refund is settled").await.expect("staff are told");
    shop.cluster.json(&["check", "payments", "-o", "json"]).expect("both sides agree");
}
