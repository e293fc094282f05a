//! The end of the workload `sale`: money, orders, tickets and seats must match.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::payments::{self, Books, Ticket};
use super::{Anomaly, Verdict};
use crate::history::{Kind, Op};
use crate::provider::Intent;

/// What the final reads found.
#[derive(Serialize, Deserialize)]
pub struct FinalState {
    /// All orders and payments, and the tickets of the event on sale.
    #[serde(flatten)]
    pub books: Books,
    /// The tickets of past events.
    pub past_tickets: Vec<Ticket>,
    /// The number of seats that were put on sale.
    pub seats: u64,
    /// The state of each seat on the map.
    pub states: Vec<u64>,
    pub had_clock_faults: bool,
}

/// Checks the history of a sale.
pub fn check(ops: &[Op]) -> Verdict {
    let mut verdict = super::books(ops, check_state);
    verdict.add(super::archive::check(ops));
    let payments = ops.iter().filter(|op| op.f == "confirm");
    let orders: BTreeSet<&str> = payments.filter_map(|op| op.got["order"].as_str()).collect();
    verdict.count("orders acknowledged", orders.len());
    let refunds = || ops.iter().filter(|op| op.f == "refund" && op.end == Kind::Ok);
    verdict.count("refunds by buyers and staff", refunds().count());
    verdict.count(
        "failed refunds that staff tried again",
        refunds().filter(|op| op.asked["retry"].is_u64()).count(),
    );
    verdict
}

/// Compares the final state with itself, and with what the clients were told.
pub fn check_state(state: &FinalState, ops: &[Op]) -> Verdict {
    let mut verdict = compare_seats(state);
    let mut books = state.books.clone();
    books.tickets.extend_from_slice(&state.past_tickets);
    verdict.add(payments::check_money(&books, ops));
    // Orders show wall time, which the cluster corrects by hours after some faults of clocks.
    if !state.had_clock_faults {
        verdict.add(payments::check_pins(&books));
    }
    verdict
}

/// The sold seats are those of the valid tickets.
fn compare_seats(FinalState { books, seats, states, .. }: &FinalState) -> Verdict {
    let mut verdict = Verdict::default();
    let mut wrong =
        |name: &str, detail: String| verdict.anomalies.push(Anomaly::new(name, detail, Vec::new()));
    let good: Vec<u64> =
        books.tickets.iter().filter(|ticket| ticket.is_valid).map(|ticket| ticket.seat).collect();
    let sold: BTreeSet<u64> =
        (0_u64..).zip(states).filter(|(_, state)| **state == 2).map(|(seat, _)| seat).collect();
    let of_tickets: BTreeSet<u64> = good.iter().copied().collect();
    if of_tickets.len() != good.len() {
        wrong(
            "double_sale",
            format!("{} valid tickets for {} seats", good.len(), of_tickets.len()),
        );
    }

    for seat in sold.symmetric_difference(&of_tickets).take(5) {
        let is_sold = sold.contains(seat);
        let has_ticket = of_tickets.contains(seat);
        wrong(
            "tickets_are_not_the_seats",
            format!("seat {seat}: sold = {is_sold}, has a valid ticket = {has_ticket}"),
        );
    }

    let paid = books.intents.iter().filter(|intent| intent.captured > 0);
    let paid: BTreeSet<&str> = paid.map(|intent| intent.order.as_str()).collect();
    for ticket in books
        .tickets
        .iter()
        .filter(|ticket| ticket.is_valid && !paid.contains(ticket.order.as_str()))
    {
        wrong(
            "ticket_without_money",
            format!("{} is valid, but nothing was captured for {}", ticket.id, ticket.order),
        );
    }
    if states.len() as u64 != *seats {
        wrong("seats_are_missing", format!("{} of {seats}", states.len()));
    }

    for (name, count) in [
        ("seats sold", sold.len()),
        ("valid tickets", good.len()),
        ("payment intents", books.intents.len()),
    ] {
        verdict.counts.insert(name.into(), count as u64);
    }

    let sum = |of: fn(&Intent) -> u64| books.intents.iter().map(of).sum();
    verdict.counts.insert("cents captured".into(), sum(|intent| intent.captured));
    verdict.counts.insert("cents refunded".into(), sum(Intent::refunded));
    verdict.counts.insert("cents charged back".into(), sum(|intent| intent.charged_back));
    verdict
}
