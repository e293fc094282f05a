//! Checks of the sale: seats, payments, prices, replicas, and what it cost.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_ledger::ids::{OrderId, UserId};

use super::{Check, Purchase};
use crate::rush::observer::Usage;
use crate::rush::preparation::{CEILING, LIMIT, PRICE};

/// The most bytes of log for each person who waits.
const LOG_BYTES_MAX: u64 = 24;
/// Bytes of log for everything else while people join: heartbeats, elections, restarts.
const LOG_BYTES_OTHER: u64 = 2 << 20;
/// The most memory of a node for each person who waits: the index that finds their number, and
/// their part of the newest log entries.
const MEMORY_BYTES_MAX: u64 = 64;
/// Memory that does not depend on the number of people, such as the buffers of connections.
const MEMORY_BYTES_OTHER: u64 = 256 << 20;
/// Prices are rounded to whole euros at most. In cents.
const ROUNDING_MAX: u64 = 100;

/// A valid ticket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ticket {
    pub order: OrderId,
    pub seat: u32,
    pub owner: UserId,
    /// In cents.
    pub price: u64,
}

/// Checks that each seat has one ticket, of the buyer who was told so. `maps` has the sold seats
/// that each node shows.
pub fn seats(
    purchases: &[Purchase],
    tickets: &[Ticket],
    maps: &[(String, BTreeSet<u32>)],
) -> Check {
    let mut check = Check::new(
        "seats",
        "no seat was sold twice, every sale has its tickets, and every node shows them",
    );
    let mut owners = BTreeMap::new();
    for Ticket { order, seat, .. } in tickets {
        let other = owners.insert(*seat, *order);
        check.expect(other.is_none(), || {
            format!("seat {seat} has tickets of {order} and another order")
        });
    }

    let mut orders = BTreeSet::<OrderId>::new();
    let mut unsure = BTreeSet::<u32>::new();
    for Purchase { order, seats, .. } in purchases {
        let Some(order) = order else {
            unsure.extend(seats);
            continue;
        };
        orders.insert(*order);
        for seat in seats {
            check.expect(owners.get(seat) == Some(order), || {
                format!("seat {seat} was sold to {order}, which has no ticket for it")
            });
        }
    }

    for (seat, order) in &owners {
        check.expect(orders.contains(order) || unsure.contains(seat), || {
            format!("seat {seat} has a ticket of {order}, which nobody paid")
        });
    }

    let sold: BTreeSet<u32> = owners.keys().copied().collect();
    for (node, shown) in maps {
        let missing = sold.difference(shown).count();
        let phantom = shown.difference(&sold).count();
        check.expect(missing + phantom == 0, || {
            format!(
                "{node} shows {missing} seats with tickets as free, and {phantom} others as sold"
            )
        });
    }
    check
}

/// Checks that the payment provider has taken the price of the tickets for each order, and nothing
/// else. `paid` has the amounts by order.
pub fn payments(paid: &BTreeMap<OrderId, u64>, tickets: &[Ticket]) -> Check {
    let mut check =
        Check::new("payments", "no payment without a ticket, and no ticket without a payment");
    let due = totals(tickets);
    for order in paid.keys().chain(due.keys().filter(|order| !paid.contains_key(*order))) {
        let paid = paid.get(order).copied().unwrap_or(0);
        let due = due.get(order).copied().unwrap_or(0);
        check.expect(paid == due, || format!("{order}: {paid} was paid for tickets of {due}"));
    }
    check
}

/// Checks that buyers paid the totals of their holds, and that the price rose as seats got scarce.
/// `verified` is the result of `Client::verify_prices`.
pub fn prices(
    verified: &(usize, Vec<String>),
    purchases: &[Purchase],
    tickets: &[Ticket],
    seats: u64,
) -> Check {
    let mut check = Check::new(
        "prices",
        "prices rose within their bounds, every change verifies, and every hold kept its total",
    );
    let (right, wrong) = verified;
    check.checked = *right as u64;
    for what in wrong {
        check.expect(false, || what.clone());
    }

    for Ticket { seat, price, .. } in tickets {
        check.expect((PRICE..=CEILING).contains(price), || format!("seat {seat} cost {price}"));
    }

    let due = totals(tickets);
    for Purchase { order, total, .. } in purchases {
        let Some(order) = order else { continue };
        let due = due.get(order).copied().unwrap_or(0);
        check.expect(due == *total, || format!("{order} was held for {total}, and cost {due}"));
    }

    // The last buyer found the seats of all others taken. The sale lasts a year, so its plan still
    // has every seat left.
    let left = seats.saturating_sub(tickets.len() as u64) + LIMIT as u64;
    let least = (PRICE * seats / left).min(CEILING);
    let highest = tickets.iter().map(|ticket| ticket.price).max().unwrap_or(PRICE);
    check.expect(highest + ROUNDING_MAX > least, || {
        format!("the highest price was {highest}, and should have reached {least}")
    });
    check
}

/// The sum of the tickets' prices in each order.
fn totals(tickets: &[Ticket]) -> BTreeMap<OrderId, u64> {
    let mut totals = BTreeMap::<OrderId, u64>::new();
    for ticket in tickets {
        *totals.entry(ticket.order).or_default() += ticket.price;
    }
    totals
}

/// Checks that no tout owns more tickets than the limit, with all accounts together. `accounts` has
/// the person of each of them.
pub fn touts(accounts: &BTreeMap<String, u32>, tickets: &[Ticket], limit: usize) -> Check {
    let mut check =
        Check::new("touts", "no tout got more tickets than the limit, with all their accounts");
    let mut owned: BTreeMap<u32, usize> = accounts.values().map(|person| (*person, 0)).collect();
    for person in tickets.iter().filter_map(|ticket| accounts.get(&ticket.owner.to_string())) {
        *owned.entry(*person).or_default() += 1;
    }
    for (person, count) in owned {
        check.expect(count <= limit, || {
            format!("person {person} has {count} tickets, and the limit is {limit}")
        });
    }
    check
}

/// A group's digests at one index, by node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Digests {
    pub group: u32,
    pub index: u64,
    pub by_node: Vec<String>,
}

/// Checks that all replicas of a group have the same state. `missing` has the groups that could not
/// be compared, with the reasons.
pub fn replicas(digests: &[Digests], missing: &[String]) -> Check {
    let mut check = Check::new("replicas", "all replicas of a group have the same digest");
    for Digests { group, index, by_node } in digests {
        let is_same = by_node.windows(2).all(|pair| pair[0] == pair[1]);
        check.expect(is_same, || format!("group {group} at index {index}: {}", by_node.join(", ")));
    }
    check.unchecked = (!missing.is_empty()).then(|| missing.join("; "));
    check
}

/// Checks that people who wait are cheap. `nodes` has what each node used while they joined.
pub fn costs(people: u64, nodes: &[Usage]) -> Check {
    let mut check = Check::new(
        "costs",
        "each person who waits needs at most 24 bytes of log, and no record in memory",
    );
    for (node, Usage { log_bytes, memory_bytes, .. }) in nodes.iter().enumerate() {
        let node = node + 1;
        check.expect(*log_bytes <= people * LOG_BYTES_MAX + LOG_BYTES_OTHER, || {
            format!("node {node} wrote {log_bytes} bytes of log for {people} people")
        });
        check.expect(*memory_bytes <= people * MEMORY_BYTES_MAX + MEMORY_BYTES_OTHER, || {
            format!("the memory of node {node} grew by {memory_bytes} bytes for {people} people")
        });
    }
    check
}

/// Checks that the sale came to its end. `waiting` is the number of people who wanted seats and had
/// no turn.
pub fn sold_out(seats: u64, sold: u64, waiting: u64) -> Check {
    let mut check = Check::new("sale", "every seat was sold, or everyone had their turn");
    check.expect(sold == seats || waiting == 0, || {
        format!("{sold} of {seats} seats were sold, and {waiting} people still waited")
    });
    check
}

/// Checks that nodes responded as documented. `wrong` has other responses, with their numbers.
pub fn responses(responded: u64, wrong: &BTreeMap<String, u64>) -> Check {
    let mut check =
        Check::new("responses", "every request got the response that the API documents");
    for (what, count) in wrong {
        check.expect(false, || format!("{what}: {count} times"));
    }
    check.checked = responded;
    check
}
