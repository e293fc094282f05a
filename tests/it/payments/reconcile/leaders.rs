//! The leader crashes after each step and stays down. Another one completes the operation. All
//! cases share a cluster of three nodes, and each crash makes another node the leader.

use boxoffice_tests::cluster::Options;
use boxoffice_tests::http::new_key;
use boxoffice_tests::shop;
use serde_json::json;

use super::{PRICE, Shop, TIMEOUT};

/// Crash points of a purchase, with the payment method.
const PURCHASE: [(&str, &str); 7] = [
    ("payment.after_pay_begin", "pm_test_ok"),
    ("payment.after_authorize", "pm_test_ok"),
    ("payment.after_settle", "pm_test_ok"),
    ("payment.after_capture", "pm_test_ok"),
    ("payment.after_record", "pm_test_ok"),
    ("payment.after_unknown", "pm_test_lost_answer"),
    ("payment.after_look", "pm_test_lost_answer"),
];

/// Crash points of a refund.
const REFUND: [&str; 2] = ["payment.after_refund_begin", "payment.after_refund_sent"];

impl Shop {
    /// Arms a crash point for the next node that reaches it. Moves the clients to the leader of the
    /// event's group.
    async fn arm_leader(&mut self, point: &str) {
        let leader =
            self.cluster.leader(self.cluster.group_of_event(&self.event)).await.expect("a leader");
        self.move_to(leader);
        self.cluster.arm(point).expect("the point is written down");
    }

    fn move_to(&mut self, node: u64) {
        let url = self.cluster.url(node);
        self.buyer = self.buyer.moved_to(&url);
        self.coordinator = self.coordinator.moved_to(&url);
    }

    /// Waits until a node has crashed at the point, and moves the clients to one of the other two.
    /// Returns the crashed node.
    async fn leave(&mut self, point: &str) -> u64 {
        let cluster = &self.cluster;
        let dead = shop::eventually(&format!("the crash at {point}"), TIMEOUT, async || {
            (1..=3).find(|node| cluster.has_died(*node))
        })
        .await;
        self.move_to(dead % 3 + 1);
        dead
    }

    /// Restarts the crashed node, for the next case.
    fn bring_back(&self, node: u64) {
        assert!(self.cluster.pid(node).is_none(), "it stayed away until the outcome was right");
        self.cluster.spawn(node).expect("the node starts");
        self.cluster.wait_ready().expect("the node is ready");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn another_leader_completes_the_operation() {
    let mut shop = Shop::open_with(Options { can_be_armed: true, ..Options::default() }).await;
    for (seat, (point, method)) in (0..).zip(PURCHASE) {
        let hold = shop.hold(seat).await;
        let key = new_key();
        shop.arm_leader(point).await;
        let _ = shop.try_pay(&hold, method, &key).await;
        let dead = shop.leave(point).await;
        let held = shop.see_hold(point, &hold, |hold| hold["state"] == "converted").await;
        let order = held["order"].as_str().expect("an order").to_owned();
        let sold = shop.captured(&order).await;
        assert_eq!(
            (&sold["state"], sold["tickets"].as_array().map(Vec::len)),
            (&json!("confirmed"), Some(1)),
            "{point}"
        );
        let there = shop.at_provider(&order).await;
        assert_eq!((&there["captured"], &there["refunded"]), (&json!(PRICE), &json!(0)), "{point}");
        assert_eq!(shop.seat(seat).await, 2, "{point}");
        shop.bring_back(dead);
    }

    for (seat, point) in (10..).zip(REFUND) {
        let order = shop.buy(seat, "pm_test_ok").await;
        shop.captured(&order).await;
        shop.arm_leader(point).await;
        let _ = shop
            .buyer
            .post_to_dying(&format!("/order/{order}/refund"), &new_key(), &json!({"reason": "ill"}))
            .await;
        let dead = shop.leave(point).await;
        let done = shop.order(point, &order, |order| order["refunds"][0]["state"] == "done").await;
        assert_eq!(
            (&done["state"], done["refunds"].as_array().map(Vec::len)),
            (&json!("refunded"), Some(1)),
            "{point}"
        );
        let there = shop.at_provider(&order).await;
        assert_eq!(
            (&there["captured"], &there["refunded"]),
            (&json!(PRICE), &json!(PRICE * 9 / 10)),
            "{point}"
        );
        shop.bring_back(dead);
    }
    a_cancelled_event(&mut shop).await;
}

/// The event is cancelled while one buyer is at the bank and others have paid. The leader crashes
/// after it has cancelled the payment at the provider.
async fn a_cancelled_event(shop: &mut Shop) {
    let hold = shop.hold(15).await;
    let _ = shop.pay(&hold, "pm_test_3ds", &new_key()).await.expect(202);
    let point = "payment.after_cancel";
    shop.arm_leader(point).await;
    let _ = shop
        .coordinator
        .post_to_dying(&format!("/event/{}/cancel", shop.event), &new_key(), &json!({}))
        .await;
    let dead = shop.leave(point).await;
    let held = shop.see_hold(point, &hold, |hold| hold["state"] == "revoked").await;
    let there = shop.at_provider(held["order"].as_str().expect("an order")).await;
    assert_eq!((&there["status"], &there["captured"]), (&json!("canceled"), &json!(0)));

    let path = format!("/event/{}/sale", shop.event);
    // All sold orders count, including those that were refunded before.
    let sold = PURCHASE.len() + REFUND.len();
    let refunds = shop::eventually("all refunds", TIMEOUT, async || {
        let sale = shop.coordinator.try_get(&path).await.ok()?.body;
        (sale["refunds"]["done"] == sold).then(|| sale["refunds"].clone())
    })
    .await;
    assert_eq!(refunds, json!({"orders": sold, "done": sold, "pending": 0, "failed": 0}));
    shop.bring_back(dead);
}
