//! What the provider must keep of each order after exchanges and cancellations, and whether its
//! ticket is valid. Every order has one ticket.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::payments::{cents, text};
use super::{Anomaly, Verdict};
use crate::history::{Kind, Op};
use crate::provider::Intent;

/// The fee of an exchange, in cents.
pub const FEE: u64 = 200;

/// All orders and tickets, as staff see them, and the provider's ledger.
#[derive(Serialize, Deserialize)]
pub struct Books {
    pub orders: Vec<Value>,
    pub tickets: Vec<Value>,
    pub intents: Vec<Intent>,
}

/// Compares the books with what the clients were told.
pub fn check(Books { orders, tickets, intents }: &Books, ops: &[Op]) -> Verdict {
    let mut verdict = Verdict::default();
    let succeeded = |f: &str, id: &Value| {
        ops.iter()
            .any(|op| op.f == f && op.end == Kind::Ok && text(&op.asked["path"]).contains(text(id)))
    };
    let paid = |order: &Value| {
        Vec::from_iter(intents.iter().filter(|one| order["id"] == one.order && one.captured > 0))
    };
    for order in orders {
        let ticket = &order["tickets"][0];
        let exchanges = |state: &str| {
            Vec::from_iter(orders.iter().filter(|new| {
                new["replaces"]["tickets"][0] == *ticket && new["replaces"]["state"] == state
            }))
        };
        let [pending, done, refused] = ["pending", "done", "refused"].map(exchanges);
        let is_cancelled = succeeded("cancel", &order["event"]);
        let is_offered = succeeded("offer", ticket);
        let total = cents(&order["total"]);
        let (due, must_be_valid) = match done.first() {
            _ if order["state"] == "capture_failed" => (0, false),
            Some(new) => (total - total.min(cents(&new["total"])) + FEE, false),
            None if is_cancelled => (0, false),
            None => (total, true),
        };
        let kept: u64 = paid(order).iter().map(|one| one.captured - one.refunded()).sum();
        let refunds = paid(order).iter().map(|one| one.refunds.len()).sum::<usize>();
        let is_valid = tickets.iter().any(|one| one["id"] == *ticket && one["state"] != "void");
        for (name, is_broken) in [
            ("refunded_twice", refunds > 1 || done.len() > 1),
            ("ticket_without_money", is_valid && !must_be_valid),
            ("ticket_void_without_reason", !is_valid && must_be_valid),
            ("money_is_not_the_order", kept != due),
            ("exchanged_without_payment", done.iter().any(|new| paid(new).is_empty())),
            ("exchanged_and_given_away", is_offered && !done.is_empty()),
            ("refused_without_reason", !refused.is_empty() && must_be_valid && !is_offered),
            ("exchange_never_ended", !pending.is_empty()),
        ] {
            let anomaly =
                || Anomaly::new(name, format!("{kept} kept, {due} due: {order}"), Vec::new());
            verdict.anomalies.extend(is_broken.then(anomaly));
        }
        verdict.count("exchanges done", done.len());
        verdict.count("exchanges refused", refused.len());
        verdict.count("tickets transferred", succeeded("accept", ticket).into());
        verdict.count("orders of cancelled dates", is_cancelled.into());
    }
    for op in ops.iter().filter(|op| op.got["object"] == "order") {
        if orders.iter().all(|order| order["id"] != op.got["id"]) {
            verdict.anomalies.push(Anomaly::new(
                "lost_purchase",
                op.got.to_string(),
                vec![op.index],
            ));
        }
    }
    verdict
}
