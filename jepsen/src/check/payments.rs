//! Each order against the provider's ledger: the amounts, refunds and disputes match to the cent,
//! the result of a payment holds, and no payment pins its seats for too long. What the refunds mean
//! for tickets and buyers is checked in `model`.

mod model;

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Anomaly, Verdict};
use crate::cluster::AUTHENTICATION_TIMEOUT_S;
use crate::history::Op;
use crate::provider::{Intent, Refund};

/// The price of every ticket, in cents.
pub const PRICE: u64 = 2_500;

/// The payment method whose buyer has to go to the bank (3-D Secure).
pub const CARD_WITH_BANK: &str = "pm_test_3ds";

/// The longest time that a payment may pin its seats, without the buyer's time at the bank: 30 s,
/// and as much again without a leader.
const PIN_MAX_MS: u64 = 60_000;

/// Both sides at the end of a run.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Books {
    /// The orders, as staff see them.
    pub orders: Vec<Value>,
    pub tickets: Vec<Ticket>,
    /// The provider's ledger.
    pub intents: Vec<Intent>,
}

/// A ticket at the end of a run.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Ticket {
    pub id: String,
    pub order: String,
    pub seat: u64,
    /// Whether its owner sees it as valid.
    pub is_valid: bool,
    /// Whether the gates know that it is void.
    pub is_revoked: bool,
}

/// An order, with everything that belongs to it.
struct Case<'a> {
    order: &'a Value,
    tickets: Vec<&'a Ticket>,
    intents: Vec<&'a Intent>,
    /// The payments of its hold, and its refunds.
    ops: Vec<&'a Op>,
}

/// The name of an anomaly, and its detail.
type Finding = (&'static str, String);

/// An order's amounts, in cents.
#[derive(Debug, Default, PartialEq, Eq)]
struct Amounts {
    reserved: u64,
    captured: u64,
    /// Pending and succeeded refunds.
    refunded: u64,
    charged_back: u64,
}

/// Compares the orders and their tickets with the provider's ledger, and with what the clients
/// asked for and were told.
pub fn check_money(books: &Books, ops: &[Op]) -> Verdict {
    let mut verdict = Verdict::default();
    let mut wrong = |(name, detail): Finding, ops: Vec<u64>| {
        verdict.anomalies.push(Anomaly::new(name, detail, ops))
    };
    for order in &books.orders {
        let id = text(&order["id"]);
        let is_about_it = |op: &&Op| {
            op.asked["order"] == id || (op.f == "confirm" && op.asked["hold"] == order["hold"])
        };
        let case = Case {
            order,
            tickets: books.tickets.iter().filter(|ticket| ticket.order == id).collect(),
            intents: books.intents.iter().filter(|intent| intent.order == id).collect(),
            ops: ops.iter().filter(is_about_it).collect(),
        };
        for (name, detail) in case.findings() {
            wrong((name, format!("{id}: {detail}")), case.ops.iter().map(|op| op.index).collect());
        }
    }

    let known: BTreeSet<&str> = books.orders.iter().map(|order| text(&order["id"])).collect();
    for intent in &books.intents {
        if !known.contains(intent.order.as_str()) && intent.captured > 0 {
            wrong(
                (
                    "money_without_order",
                    format!("the provider has {} for {}", intent.captured, intent.order),
                ),
                Vec::new(),
            );
        }
        if !matches!(intent.status.as_str(), "succeeded" | "canceled") {
            wrong(
                (
                    "intent_left_open",
                    format!("{}: {} is {}", intent.order, intent.id, intent.status),
                ),
                Vec::new(),
            );
        }
    }

    let sold: BTreeSet<&str> = books
        .orders
        .iter()
        .filter(|order| is_sold(order))
        .map(|order| text(&order["id"]))
        .collect();
    for op in ops.iter().filter(|op| {
        op.f == "confirm" && op.got["order"].as_str().is_some_and(|order| !sold.contains(order))
    }) {
        wrong(
            ("lost_purchase", format!("{} was acknowledged, but is not sold", op.got["order"])),
            vec![op.index],
        );
    }

    verdict.count("orders compared with the provider's ledger", books.orders.len());
    verdict
}

impl Case<'_> {
    fn findings(&self) -> Vec<Finding> {
        let mut found = Vec::from_iter(self.compare_amounts());
        if is_sold(self.order) {
            let payments = || self.ops.iter().filter(|op| op.f == "confirm");
            if payments().all(|op| op.got["payment"] == "failed") && payments().next().is_some() {
                found.push((
                    "failed_payment_was_charged",
                    "the buyer was told that each payment failed, but the order is sold".into(),
                ));
            }
            found.extend(self.compare_refunds());
            found.extend(self.compare_disputes());
            found.extend(model::findings(self));
        }
        found
    }

    fn compare_amounts(&self) -> Option<Finding> {
        let sum = |of: fn(&Intent) -> u64| self.intents.iter().map(|intent| of(intent)).sum();
        let found = Amounts {
            reserved: sum(|intent| intent.reserved),
            captured: sum(|intent| intent.captured),
            refunded: sum(Intent::refunded),
            charged_back: sum(|intent| intent.charged_back),
        };
        let state = text(&self.order["state"]);
        let payment = text(&self.order["payment"]);
        let expected = match (state, payment) {
            (
                "confirmed" | "partially_refunded" | "refunded" | "refund_owed" | "charged_back",
                "captured",
            ) => Amounts {
                reserved: 0,
                captured: cents(&self.order["total"]),
                refunded: cents(&self.order["refunded"]).saturating_sub(self.postponed()),
                charged_back: cents(&self.order["charged_back"]),
            },
            ("refunded", "voided") | ("capture_failed", "capture_failed") => Amounts::default(),
            // Money that was captured for a failed order must have been refunded.
            ("failed" | "awaiting_payment", "failed") => {
                Amounts { captured: found.refunded, refunded: found.refunded, ..Amounts::default() }
            }
            _ => {
                return Some((
                    "order_is_not_settled",
                    format!("it is {state}, but its payment is {payment}"),
                ));
            }
        };
        (expected != found).then(|| {
            (
                "money_is_not_the_order",
                format!("it has {expected:?}, but the provider has {found:?}"),
            )
        })
    }

    /// Both sides have the same refunds, with the same amounts and states.
    fn compare_refunds(&self) -> Option<Finding> {
        let state = |refund: &Refund| match refund.status.as_str() {
            "pending" => "requested",
            "succeeded" => "done",
            _ => "failed",
        };
        // An order keeps only the last try of a refund.
        let is_kept = |refund: &&Refund| {
            let mut known = items(&self.order["refunds"]).map(|one| text(&one["provider_id"]));
            !(refund.has_expired() && refund.refund.is_some()) || known.any(|id| id == refund.id)
        };
        let mut theirs: Vec<_> = self
            .refunds()
            .filter(is_kept)
            .map(|refund| (refund.id.as_str(), refund.amount, state(refund)))
            .collect();
        let mut ours = Vec::new();

        // The provider has no record of a refund that it refused. It has a reason only if the money
        // has moved in another way.
        let may_refuse = self.intents.iter().any(|intent| intent.dispute.is_some())
            || self.refunds().any(|refund| refund.refund.is_none());
        for refund in items(&self.order["refunds"]) {
            let id = text(&refund["provider_id"]);
            let amount = cents(&refund["amount"]);
            let state = text(&refund["state"]);
            let may_be_unsent = match state {
                "requested" => self.has_open_dispute(),
                "done" => amount == 0 || !self.is_captured(),
                _ => may_refuse || !self.is_captured(),
            };
            ours.extend((!id.is_empty() || !may_be_unsent).then_some((id, amount, state)));
        }
        ours.sort_unstable();
        theirs.sort_unstable();
        (ours != theirs).then(|| {
            ("refunds_differ", format!("it has {ours:?}, but the provider has {theirs:?}"))
        })
    }

    fn compare_disputes(&self) -> Option<Finding> {
        let ours: Vec<&str> =
            items(&self.order["disputes"]).map(|dispute| text(&dispute["state"])).collect();
        let theirs = self.intents.iter().filter_map(|intent| intent.dispute.as_deref());
        let theirs: Vec<&str> =
            theirs.map(|status| if status == "needs_response" { "open" } else { status }).collect();
        let state = text(&self.order["state"]);
        let is_same = ours == theirs && (state == "charged_back") == theirs.contains(&"lost");
        (!is_same).then(|| {
            (
                "disputes_differ",
                format!("it is {state} and has {ours:?}, but the provider has {theirs:?}"),
            )
        })
    }

    /// The refunds at the provider.
    fn refunds(&self) -> impl Iterator<Item = &Refund> {
        self.intents.iter().flat_map(|intent| &intent.refunds)
    }

    /// The total of the refunds that wait for the end of a dispute, because the provider would
    /// refuse them.
    fn postponed(&self) -> u64 {
        let is_unsent =
            |refund: &&Value| refund["state"] == "requested" && refund["provider_id"].is_null();
        items(&self.order["refunds"])
            .filter(|_| self.has_open_dispute())
            .filter(is_unsent)
            .map(|refund| cents(&refund["amount"]))
            .sum()
    }

    fn has_open_dispute(&self) -> bool {
        self.intents.iter().any(|intent| intent.has_open_dispute())
    }

    fn is_captured(&self) -> bool {
        self.intents.iter().any(|intent| intent.captured > 0)
    }
}

/// Checks how long each payment attempt pinned its seats, from the log entry that pinned them to
/// the one that sold or released them.
pub fn check_pins(books: &Books) -> Verdict {
    let at_bank = books.intents.iter().filter(|intent| intent.method == CARD_WITH_BANK);
    let at_bank: BTreeSet<&str> = at_bank.map(|intent| intent.attempt.as_str()).collect();
    let mut verdict = Verdict::default();
    let mut longest = 0;
    for attempt in books.orders.iter().flat_map(|order| items(&order["attempts"])) {
        let id = text(&attempt["id"]);
        let allowed =
            PIN_MAX_MS + if at_bank.contains(id) { AUTHENTICATION_TIMEOUT_S * 1000 } else { 0 };
        let pinned = attempt["pinned_ms"].as_u64();
        longest = longest.max(pinned.unwrap_or(0));
        let detail = match pinned {
            Some(pinned) if pinned <= allowed => continue,
            Some(pinned) => {
                format!("{id} pinned its seats for {pinned} ms, at most {allowed} are allowed")
            }
            None => format!("{id} is {}, and its seats are still pinned", attempt["state"]),
        };
        verdict.anomalies.push(Anomaly::new("pinned_too_long", detail, Vec::new()));
    }
    verdict.counts.insert("milliseconds of the longest pin".into(), longest);
    verdict
}

/// Whether tickets were issued for an order.
fn is_sold(order: &Value) -> bool {
    !matches!(text(&order["state"]), "failed" | "awaiting_payment")
}

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The amount of a money object; 0 when it is left out.
pub(super) fn cents(money: &Value) -> u64 {
    money["amount"].as_u64().unwrap_or(0)
}

pub(super) fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}
