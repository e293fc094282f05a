//! Compares bundles with their dates: tickets, seats and money. Every ticket has a seat, no
//! date is played, and staff never choose an amount.
//!
//! [`check_books`] needs only the final state, so it also works after a restore, which loses
//! acknowledged operations.

mod purchases;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::payments::{cents, items, text};
use super::{Anomaly, Verdict};
use crate::history::Op;
use crate::provider::Intent;

/// The count of the anomaly `seat_sold_twice`, which no worker can remove.
pub const SOLD_TWICE: &str = "seats sold twice";

// The states in a seat map.
const FREE: u64 = 0;
const HELD: u64 = 1;
const SOLD: u64 = 2;
const NOT_FOR_SALE: u64 = 3;

/// All sales of a cluster, and the provider's ledger.
#[derive(Serialize, Deserialize)]
pub struct Books {
    pub seasons: Vec<Season>,
    pub intents: Vec<Intent>,
}

/// A bundle and its dates, which have no other bundle.
#[derive(Serialize, Deserialize)]
pub struct Season {
    pub bundle: Sale,
    /// Earliest first.
    pub dates: Vec<Sale>,
    /// The price of a single seat on each date, in cents.
    pub weights: Vec<u64>,
    /// Whether the bundle's `until` was moved to the present, so that its loans must end.
    pub is_ended: bool,
}

/// An event's orders and tickets, as staff see them.
#[derive(Default, Serialize, Deserialize)]
pub struct Sale {
    pub event: String,
    /// Counted from 0.
    pub shard: usize,
    pub is_cancelled: bool,
    pub orders: Vec<Value>,
    pub tickets: Vec<Value>,
    /// The state of each seat, as in the seat map.
    pub seats: Vec<u64>,
}

/// Checks the books, and compares them with what the clients were told.
pub fn check(books: &Books, ops: &[Op]) -> Verdict {
    let mut verdict = check_books(books);
    verdict.add(purchases::check(books, ops));
    verdict
}

/// Checks the state that the cluster must reach once its workers are done.
pub fn check_books(books: &Books) -> Verdict {
    let mut verdict = Verdict::default();
    for season in &books.seasons {
        for date in &season.dates {
            check_tickets(season, date, &mut verdict);
            if !date.is_cancelled {
                check_seats(season, date, &mut verdict);
            }
        }
        check_parts(season, &mut verdict);
        check_money(books, season, &mut verdict);
        count_steps(season, &mut verdict);
    }

    for intent in books.intents.iter().filter(|intent| books.order(&intent.order).is_none()) {
        if intent.reserved > 0 || intent.captured != intent.refunded() {
            report(&mut verdict, "money_without_order", format!("{intent:?}"));
        }
    }
    verdict
}

impl Books {
    fn sales(&self) -> impl Iterator<Item = &Sale> {
        self.seasons.iter().flat_map(Season::sales)
    }

    fn order(&self, id: &str) -> Option<&Value> {
        self.sales().flat_map(|sale| &sale.orders).find(|order| order["id"] == id)
    }

    fn payments(&self, order: &Value) -> impl Iterator<Item = &Intent> {
        self.intents.iter().filter(move |intent| *order == intent.order)
    }
}

impl Season {
    fn sales(&self) -> impl Iterator<Item = &Sale> {
        std::iter::once(&self.bundle).chain(&self.dates)
    }

    /// What the open parts of a bundle's own ticket are worth. Later dates get the odd cents.
    fn worth(&self, own: &Value) -> u64 {
        let weight = |dates: usize| self.weights[..dates].iter().sum::<u64>();
        let up_to = |dates| cents(&own["price"]) * weight(dates) / weight(self.dates.len());
        let open = self.dates.iter().enumerate().filter(|(_, date)| self.is_open(own, date));
        open.map(|(index, _)| up_to(index + 1) - up_to(index)).sum()
    }

    /// Whether a bundle's own ticket must admit on a date.
    fn is_open(&self, own: &Value, date: &Sale) -> bool {
        is_valid(own) && !date.is_cancelled && self.returns(own, date) == 0
    }

    /// The number of refunds that list a ticket's part for a date.
    fn returns(&self, own: &Value, date: &Sale) -> usize {
        let order = self.bundle.orders.iter().filter(|order| order["id"] == own["order"]);
        let refunds = order.flat_map(|order| items(&order["refunds"]));
        let parts = refunds.flat_map(|refund| items(&refund["parts"]));
        let own = parts.filter(|part| part["ticket"] == own["id"]);
        own.flat_map(|part| items(&part["dates"])).filter(|id| **id == date.event).count()
    }

    /// The bundle's own ticket for which a date has issued this one. Its seat may differ.
    fn origin(&self, date: &Sale, ticket: &Value) -> Option<&Value> {
        self.bundle.tickets.iter().find(|own| {
            ticket["bundle"]["order"] == own["order"]
                && date.ordinal(ticket) == self.bundle.ordinal(own)
        })
    }

    /// A date's tickets for one of the bundle's own.
    fn issued<'a>(&'a self, own: &'a Value, date: &'a Sale) -> impl Iterator<Item = &'a Value> {
        let of_order = date.tickets.iter().filter(|one| one["bundle"]["order"] == own["order"]);
        of_order.filter(|ticket| date.ordinal(ticket) == self.bundle.ordinal(own))
    }

    /// A seat that was given back is no longer for sale in the bundle.
    fn has_borrowed(&self, seat: usize) -> bool {
        self.bundle.seats.get(seat).is_some_and(|state| *state != NOT_FOR_SALE)
    }
}

impl Sale {
    pub fn valid_tickets(&self) -> impl Iterator<Item = &Value> {
        self.tickets.iter().filter(|ticket| is_valid(ticket))
    }

    /// The tickets that the event has sold itself.
    fn own_tickets(&self) -> impl Iterator<Item = &Value> {
        self.tickets.iter().filter(|ticket| ticket["bundle"].is_null())
    }

    /// The position of a ticket in its order.
    fn ordinal(&self, ticket: &Value) -> usize {
        let of_order = self.tickets.iter().filter(|other| other["order"] == ticket["order"]);
        of_order.filter(|other| text(&other["id"]) < text(&ticket["id"])).count()
    }
}

fn check_tickets(season: &Season, date: &Sale, verdict: &mut Verdict) {
    for own in season.bundle.tickets.iter().filter(|own| season.is_open(own, date)) {
        let count = season.issued(own, date).filter(|ticket| is_valid(ticket)).count();
        if count != 1 {
            let detail = format!("{} has {count} tickets for {}", own["id"], date.event);
            report(verdict, "not_one_ticket_per_date", detail);
        }
    }

    for ticket in date.valid_tickets() {
        if date.is_cancelled {
            report(verdict, "ticket_for_cancelled_date", ticket.to_string());
        } else if ticket["bundle"].is_object()
            && !season.origin(date, ticket).is_some_and(|own| season.is_open(own, date))
        {
            report(verdict, "ticket_without_bundle", ticket.to_string());
        }
    }
}

fn check_seats(season: &Season, date: &Sale, verdict: &mut Verdict) {
    for (index, &state) in date.seats.iter().enumerate() {
        let seated = || date.valid_tickets().filter(|ticket| seat(ticket) == Some(index));
        let tickets = seated().count();
        let is_subscribed = |ticket| season.origin(date, ticket).and_then(seat) == Some(index);
        let is_lent = !season.is_ended && season.has_borrowed(index);
        let name = match (tickets, state) {
            (2.., _) => "two_valid_tickets",
            (1, SOLD) if is_lent && !seated().all(is_subscribed) => "lent_seat_taken",
            (1, SOLD) => continue,
            (0, FREE | HELD) if is_lent => "lent_seat_on_sale",
            (0, NOT_FOR_SALE) if !is_lent => "seat_not_returned",
            (0, FREE | HELD | NOT_FOR_SALE) => continue,
            _ => "seat_is_not_its_tickets",
        };
        let detail = format!("seat {index} of {}: state {state}, {tickets} tickets", date.event);
        report(verdict, name, detail);
    }
}

/// A part ends once, and the bundle's own ticket ends with its last part.
fn check_parts(season: &Season, verdict: &mut Verdict) {
    for own in &season.bundle.tickets {
        if season.dates.iter().any(|date| season.returns(own, date) > 1) {
            report(verdict, "part_returned_twice", own.to_string());
        }
        if is_valid(own) && season.dates.iter().all(|date| season.returns(own, date) > 0) {
            report(verdict, "ticket_without_parts", own.to_string());
        }
    }
}

fn check_money(books: &Books, season: &Season, verdict: &mut Verdict) {
    for sale in season.sales() {
        let is_bundle = sale.event == season.bundle.event;
        let worth =
            |ticket: &Value| if is_bundle { season.worth(ticket) } else { cents(&ticket["price"]) };
        for order in &sale.orders {
            let id = &order["id"];
            let tickets = sale.valid_tickets().filter(|ticket| ticket["order"] == *id);
            let mut due: u64 = tickets.map(worth).sum();
            // The provider refunds nothing during a dispute.
            if books.payments(id).any(Intent::has_open_dispute) {
                due += cents(&order["owed"]) + cents(&order["withheld"]);
            }

            let kept: u64 = books.payments(id).map(|one| one.captured - one.refunded()).sum();
            if kept != due || books.payments(id).any(|one| one.reserved > 0) {
                let detail = format!("{kept} kept, {due} due: {order}");
                report(verdict, "money_is_not_the_order", detail);
            }
        }
    }
}

/// Counts the steps that took effect, for the goal of a run.
fn count_steps(season: &Season, verdict: &mut Verdict) {
    let Season { bundle, dates, .. } = season;
    let seats: BTreeSet<_> = bundle.tickets.iter().map(seat).collect();
    verdict.count("bundles resold", bundle.tickets.len() - seats.len());
    let refunds = bundle.orders.iter().flat_map(|order| items(&order["refunds"]));
    let shares = refunds.filter(|refund| refund["reason"] == "a date is cancelled");
    verdict.count("shares refunded", shares.count());

    // Before its first sale, a bundle's map may have seats that it will not get.
    for date in dates.iter().filter(|date| date.shard != bundle.shard && !seats.is_empty()) {
        for own in &bundle.tickets {
            let issued = season.issued(own, date).next();
            let is_voided = !is_valid(own) && issued.is_some_and(|ticket| !is_valid(ticket));
            verdict.count("tickets issued on another shard", issued.is_some().into());
            verdict.count("tickets voided on another shard", is_voided.into());
        }
        // An older ticket for a borrowed seat was refunded before the loan.
        let first = bundle.tickets.iter().filter_map(|own| own["issued_at"].as_str()).min();
        let singles = date.own_tickets().filter(|ticket| ticket["issued_at"].as_str() >= first);
        let returned = singles.filter_map(seat).filter(|seat| season.has_borrowed(*seat));
        verdict.count("returned seats sold on another shard", returned.count());
    }
}

fn is_valid(ticket: &Value) -> bool {
    text(&ticket["state"]) != "void"
}

fn seat(ticket: &Value) -> Option<usize> {
    ticket["seat"]["index"].as_u64().map(|index| index as usize)
}

fn report(verdict: &mut Verdict, name: &str, detail: String) {
    verdict.anomalies.push(Anomaly::new(name, detail, Vec::new()));
}
