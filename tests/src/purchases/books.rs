//! Compares each order with the provider's ledger. They must match to the cent.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use anyhow::bail;
use boxoffice_ledger::command::Role;
use futures::StreamExt;
use serde_json::{Value, json};

use super::state::Tried;
use super::{Plan, SEATS};
use crate::cluster::Cluster;
use crate::http::Client;
use crate::shop;

/// Concurrent reads of holds.
const AT_ONCE: usize = 32;

/// The maximum number of listed violations.
const LISTED_MAX: usize = 20;

/// Numbers of orders, and amounts in cents.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Money {
    /// Orders that buyers tried to pay.
    pub paid: u64,
    /// Paid orders.
    pub confirmed: u64,
    /// Orders without a sale: declined or abandoned.
    pub failed: u64,
    /// Orders whose payment could not be captured.
    pub cancelled: u64,
    /// Orders that were refunded before the capture.
    pub voided: u64,
    /// The amount that the provider captured.
    pub captured: u64,
    /// The captured amount according to the orders.
    pub expected: u64,
    /// The amount that the provider refunded. The orders have the same.
    pub refunded: u64,
    /// Valid tickets. As many seats are sold.
    pub tickets: u64,
}

impl Money {
    pub fn json(&self) -> Value {
        json!({
            "paid": self.paid, "confirmed": self.confirmed, "failed": self.failed, "cancelled": self.cancelled, "voided": self.voided,
            "captured": self.captured, "expected": self.expected, "refunded": self.refunded, "tickets": self.tickets,
        })
    }
}

/// An order's amounts at the provider.
#[derive(Debug, Default, PartialEq, Eq)]
struct There {
    reserved: u64,
    captured: u64,
    refunded: u64,
}

/// Waits until no payment, capture or refund is in progress. Returns the orders as an admin sees them, and the holds that did not settle.
///
/// # Errors
/// When no hold was paid.
pub(super) async fn settle(cluster: &Cluster, plan: &Plan, tried: Vec<Tried>) -> anyhow::Result<(BTreeMap<String, Value>, Vec<String>)> {
    if tried.is_empty() {
        bail!("no buyer tried to pay");
    }
    let (http, staff) = (Client::at(&cluster.url(1)), cluster.client(1, Role::Admin));
    let (since, mut open, mut orders) = (Instant::now(), tried, BTreeMap::new());
    loop {
        let looks = open.into_iter().map(|one| {
            let buyer = http.with_token(&cluster.token_of(&one.user, Role::Customer));
            let staff = staff.clone();
            async move { (look(&buyer, &staff, &one).await, one) }
        });
        let seen: Vec<_> = futures::stream::iter(looks).buffer_unordered(AT_ONCE).collect().await;
        open = Vec::new();
        for (found, one) in seen {
            match found {
                Some(Some((id, order))) => drop(orders.insert(id, order)),
                Some(None) => {}
                None => open.push(one),
            }
        }
        if open.is_empty() || since.elapsed() > plan.settle {
            let waiting = open.iter().map(|one| format!("the hold {} of {} did not settle", one.hold, one.event));
            return Ok((orders, waiting.collect()));
        }
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
}

/// The outcome of a hold: `None` while it is undecided, otherwise its order if it has one.
async fn look(buyer: &Client, staff: &Client, one: &Tried) -> Option<Option<(String, Value)>> {
    let hold = buyer.try_get(&format!("/event/{}/hold/{}", one.event, one.hold)).await.ok().filter(|reply| reply.status == 200)?.body;
    let Some(order) = hold["order"].as_str() else { return Some(None) };
    if hold["state"] == "paying" {
        return None;
    }
    let reply = staff.try_get(&format!("/order/{order}")).await.ok().filter(|reply| reply.status == 200)?.body;
    let is_open = reply["payment"] == "authorized"
        || reply["refunds"].as_array().is_some_and(|all| all.iter().any(|one| one["state"] == "requested"));
    (!is_open).then(|| Some((order.to_owned(), reply)))
}

/// Compares the orders with the provider's ledger, and the sold seats with the tickets.
pub(super) async fn compare(
    cluster: &Cluster,
    events: &[String],
    orders: &BTreeMap<String, Value>,
    lines: &[Value],
    wrong: &mut Vec<String>,
) -> Money {
    let mut there: BTreeMap<&str, There> = BTreeMap::new();
    for line in lines {
        let books = there.entry(line["order"].as_str().unwrap_or_default()).or_default();
        let amount = |name: &str| line[name].as_u64().unwrap_or_default();
        books.reserved += amount("reserved");
        books.captured += amount("captured");
        books.refunded += amount("refunded");
    }
    let (mut money, mut complaints) = (Money::default(), Vec::new());
    for (id, order) in orders {
        let books = there.remove(id.as_str()).unwrap_or_default();
        money.tickets += judge(&mut money, id, order, &books, &mut complaints);
    }
    // Money at the provider without an order is a violation.
    complaints.extend(
        there.iter().filter(|(_, books)| **books != There::default()).map(|(id, books)| format!("{id}: {books:?} without an order")),
    );
    let sold = sold(cluster, events).await;
    if sold != money.tickets {
        complaints.push(format!("{sold} seats are sold, but {} tickets are valid", money.tickets));
    }
    if money.captured != money.expected {
        complaints.push(format!("the provider captured {}, but the orders add up to {}", money.captured, money.expected));
    }
    if complaints.len() > LISTED_MAX {
        let more = complaints.len() - LISTED_MAX;
        complaints.truncate(LISTED_MAX);
        complaints.push(format!("and {more} more"));
    }
    wrong.extend(complaints);
    money
}

async fn sold(cluster: &Cluster, events: &[String]) -> u64 {
    let client = cluster.client(1, Role::Customer);
    let mut sold = 0;
    for event in events.iter().collect::<BTreeSet<_>>() {
        let states = shop::seat_states(&client, event, SEATS).await;
        sold += states.iter().filter(|&&state| state == 2).count() as u64;
    }
    sold
}

/// Counts an order and compares it with the provider's amounts. Returns the number of its valid tickets.
fn judge(money: &mut Money, id: &str, order: &Value, there: &There, wrong: &mut Vec<String>) -> u64 {
    let amount = |name: &str| order[name]["amount"].as_u64().unwrap_or_default();
    let (total, refunded) = (amount("total"), amount("refunded"));
    let (state, payment) = (order["state"].as_str().unwrap_or_default(), order["payment"].as_str().unwrap_or_default());
    money.paid += 1;
    money.captured += there.captured;
    money.refunded += there.refunded;
    let counts = match (state, payment) {
        ("confirmed" | "part_refunded" | "refunded", "captured") => {
            money.confirmed += 1;
            (total, refunded)
        }
        ("refunded", "voided") => {
            money.voided += 1;
            (0, 0)
        }
        ("cancelled", "capture_failed") => {
            money.cancelled += 1;
            (0, 0)
        }
        ("failed" | "awaiting_payment", "failed") => {
            // Money that was captured for a failed order must have been refunded.
            money.failed += 1;
            (there.refunded, there.refunded)
        }
        _ => {
            wrong.push(format!("{id} is {state}, but its payment is {payment}"));
            return 0;
        }
    };
    money.expected += counts.0;
    if (there.reserved, there.captured, there.refunded) != (0, counts.0, counts.1) {
        wrong.push(format!("{id} ({state}, {payment}): total {total}, refunded {refunded}, but the provider has {there:?}"));
    }
    let void =
        order["refunds"].as_array().into_iter().flatten().map(|refund| refund["tickets"].as_array().map_or(0, Vec::len)).sum::<usize>();
    let all = order["tickets"].as_array().map_or(0, Vec::len);
    if all == 0 && matches!(state, "confirmed" | "part_refunded") {
        wrong.push(format!("{id} is paid, but has no tickets"));
    }
    if matches!(state, "cancelled" | "failed" | "awaiting_payment") { 0 } else { (all - void) as u64 }
}
