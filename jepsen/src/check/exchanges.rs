//! What the provider must keep of each order after exchanges and cancellations, and whether its
//! ticket is valid. Every order has one ticket.
//!
//! An exchange leaves only its fee on the old order, and the new ticket costs at least as much as
//! the old one did.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::payments::{cents, text};
use super::{Anomaly, Verdict};
use crate::history::{Kind, Op};
use crate::provider::Intent;

/// The fee of an exchange, in cents.
pub const FEE: u64 = 200;
/// How often in a row a ticket can be exchanged.
pub const IN_A_ROW_MAX: usize = 3;
/// The name of a hold that must be refused: its old and new tickets together exceed the limit.
pub const HOLD_OVER_LIMIT: &str = "hold-over-limit";

/// All orders and tickets, as staff see them, and the provider's ledger.
#[derive(Default, Serialize, Deserialize)]
pub struct Books {
    pub orders: Vec<Value>,
    pub tickets: Vec<Value>,
    pub intents: Vec<Intent>,
    /// The price of a seat in cents, by the id of its event.
    pub prices: BTreeMap<String, u64>,
}

/// Whether the verdict has no anomaly that the cluster's workers could still remove.
pub fn is_settled(verdict: &Verdict) -> bool {
    let lasting = ["wrong_exchange_total", "exchanged_too_often", "limit_exceeded"];
    verdict.anomalies.iter().all(|anomaly| lasting.contains(&anomaly.name.as_str()))
}

/// Compares the books with what the clients were told.
pub fn check(Books { orders, tickets, intents, prices }: &Books, ops: &[Op]) -> Verdict {
    let mut verdict = Verdict::default();
    let succeeded = |f: &str, id: &Value| {
        ops.iter()
            .any(|op| op.f == f && op.end == Kind::Ok && text(&op.asked["path"]).contains(text(id)))
    };
    let paid = |order: &Value| {
        Vec::from_iter(intents.iter().filter(|one| order["id"] == one.order && one.captured > 0))
    };
    let price = |order: &Value| prices.get(text(&order["event"])).copied().unwrap_or(0);
    let replaced = |new: &Value| {
        let exchange = new.get("replaces").filter(|exchange| exchange["state"] == "done")?;
        orders.iter().find(|old| old["tickets"][0] == exchange["tickets"][0])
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
            Some(_) => (FEE, false),
            None if is_cancelled => (0, false),
            None => (total, true),
        };
        let kept: u64 = paid(order).iter().map(|one| one.captured - one.refunded()).sum();
        let refunds = paid(order).iter().map(|one| one.refunds.len()).sum::<usize>();
        let is_valid = tickets.iter().any(|one| one["id"] == *ticket && one["state"] != "void");
        let is_mispriced = done.iter().any(|new| cents(&new["total"]) != total.max(price(new)));
        let mut earlier = std::iter::successors(replaced(order), |new| replaced(new));
        for (name, is_broken) in [
            ("refunded_twice", refunds > 1 || done.len() > 1),
            ("ticket_without_money", is_valid && !must_be_valid),
            ("ticket_void_without_reason", !is_valid && must_be_valid),
            ("money_is_not_the_order", kept != due),
            ("wrong_exchange_total", is_mispriced),
            ("exchanged_too_often", earlier.nth(IN_A_ROW_MAX).is_some()),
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
        let cheaper = done.iter().filter(|new| price(new) < total);
        verdict.count("exchanges for a cheaper seat", cheaper.count());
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
    for op in ops.iter().filter(|op| op.f == HOLD_OVER_LIMIT) {
        let anomaly = || Anomaly::new("limit_exceeded", op.got.to_string(), vec![op.index]);
        verdict.anomalies.extend((op.end == Kind::Ok).then(anomaly));
        verdict.count("exchanges tried beyond the limit", 1);
    }
    let too_many = ops.iter().filter(|op| op.got["reason"] == "too_many_exchanges");
    verdict.count("exchanges refused as too many", too_many.count());
    verdict
}
