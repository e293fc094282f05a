//! What a search by staff matches: people, names on tickets, a receipt, an id, or seats.

use std::collections::HashSet;

use boxoffice_api::backend::{People, PrintedNumber, SaleAnswers};
use boxoffice_ledger::ids::{OrderId, TicketId, UserId};
use boxoffice_ledger::model::orders::{Order, Receipt, TicketPlace, order_of};
use boxoffice_ledger::model::plan::{Plan, SeatIndex};
use boxoffice_ledger::seats::EventSale;
use boxoffice_search::{NameQuery, letters};

use crate::tickets::old_code::OldNumber;

/// Words that people type between the parts of a seat's label.
const FILLERS: [&str; 2] = ["row", "seat"];

pub struct Matcher {
    /// As it was typed, for the provider's ids.
    text: String,
    old_number: OldNumber,
    users: HashSet<UserId>,
    receipt: Option<Receipt>,
    order: Option<OrderId>,
    /// The id of a bundle's order or ticket finds the orders of its dates.
    bundle_order: Option<OrderId>,
    /// By their id, their old code, or the name on them.
    tickets: HashSet<TicketId>,
    /// Ascending.
    seats: Vec<SeatIndex>,
}

/// Everyone who ordered or holds a ticket.
pub fn users_of(sale: &EventSale) -> Vec<UserId> {
    let mut users = Vec::new();
    for order in sale.orders() {
        users.push(order.user);
        users.extend(
            order
                .tickets()
                .map(|(id, _)| sale.holder_of(order, id))
                .filter(|holder| *holder != order.user),
        );
    }
    users
}

impl Matcher {
    pub fn new(text: &str, sale: &EventSale, people: People, answers: &SaleAnswers) -> Self {
        let text = text.trim();
        let query = NameQuery::new(if text.starts_with('#') { "" } else { text });
        // The last part of a receipt number is enough within its event.
        let serial = text.trim_start_matches('#').parse().unwrap_or(0);
        let mut receipt = Receipt { prefix: sale.terms().receipt_prefix, serial }.issued();
        let mut order = None;
        let mut ticket = None;
        match PrintedNumber::read(text) {
            Some(PrintedNumber::Order(id)) => order = Some(id),
            Some(PrintedNumber::Ticket(id)) => ticket = Some(id),
            Some(PrintedNumber::Receipt(whole)) => receipt = receipt.or(Some(whole)),
            None => (),
        }
        let old_number = OldNumber::read(text);
        let mut tickets = HashSet::from_iter(ticket.into_iter().chain(old_number.ticket_at(sale)));
        if !answers.known.is_empty() {
            let all = sale.orders().flat_map(|order| order.tickets().map(|(id, _)| id));
            tickets.extend(
                all.filter(|id| answers.name(*id).is_some_and(|name| query.matches(&[name]))),
            );
        }
        let named = people
            .into_iter()
            .filter(|(_, person)| query.matches(&[&person.name, &person.email]))
            .map(|(user, _)| user);
        Self {
            text: text.into(),
            old_number,
            users: named.chain(UserId::parse(text).ok()).collect(),
            receipt,
            order,
            bundle_order: order.or(ticket.map(|ticket| order_of(ticket).0)),
            tickets,
            seats: seats(sale.plan(), text),
        }
    }

    pub fn is_order(&self, sale: &EventSale, order: &Order) -> bool {
        self.is_whole_order(order) || order.tickets().any(|(id, _)| self.is_ticket(sale, order, id))
    }

    pub fn is_ticket(&self, sale: &EventSale, order: &Order, id: TicketId) -> bool {
        let place = order.tickets.get(usize::from(order_of(id).1)).map(|ticket| ticket.place);
        self.is_whole_order(order)
            || self.tickets.contains(&id)
            || self.users.contains(&sale.holder_of(order, id))
            || matches!(
                place,
                Some(TicketPlace::Seat(seat)) if self.seats.binary_search(&seat).is_ok()
            )
    }

    fn is_whole_order(&self, order: &Order) -> bool {
        self.users.contains(&order.user)
            || self.order == Some(order.id)
            || order.bundle.as_ref().is_some_and(|origin| self.bundle_order == Some(origin.order))
            || self.receipt == Some(order.buyers_receipt())
            || self.old_number.is_order(order)
            || order.attempts.iter().any(|attempt| *attempt.reference == *self.text)
    }
}

/// The seats whose label ends with the words of the text. At least the row and the seat must be
/// given.
fn seats(plan: &Plan, text: &str) -> Vec<SeatIndex> {
    let words = |text: &str| -> Vec<String> {
        let parts = text.split(|letter: char| !letter.is_alphanumeric()).map(letters);
        parts.filter(|word| !word.is_empty() && !FILLERS.contains(&word.as_str())).collect()
    };
    let mut wanted = words(text);

    // "A10" is row A, seat 10.
    if let [word] = &wanted[..]
        && let Some(digits @ 1..) = word.find(|letter: char| letter.is_ascii_digit())
    {
        wanted = vec![word[..digits].into(), word[digits..].into()];
    }

    let Some(last) = wanted.last().filter(|_| wanted.len() >= 2) else { return Vec::new() };
    let rows =
        plan.sections.iter().flat_map(|section| section.rows.iter().map(move |row| (section, row)));
    let all = (0_u32..).zip(
        rows.flat_map(|(section, row)| row.seats.iter().map(move |seat| (section, row, seat))),
    );
    let fitting = all.filter(|(_, (section, row, seat))| {
        letters(&seat.name).ends_with(last)
            && words(&format!("{} {} {}", section.name, row.name, seat.name)).ends_with(&wanted)
    });
    fitting.map(|(index, _)| SeatIndex(index)).collect()
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::model::plan::{LevelIndex, Point, Row, Seat, SeatKind, Section};

    use super::*;

    #[test]
    fn seats_are_found_by_the_end_of_their_label() {
        let seat = |name: &str| Seat {
            name: name.into(),
            level: LevelIndex(0),
            at: Point::default(),
            kind: SeatKind::Standard,
        };
        let row = |name: &str| Row { name: name.into(), seats: vec![seat("2"), seat("12")] };
        let section = |name: &str| Section { name: name.into(), rows: vec![row("1"), row("11")] };
        let plan =
            Plan { sections: vec![section("Stalls"), section("Upper circle")], ..Plan::default() };
        let found = |text| seats(&plan, text).into_iter().map(|seat| seat.0).collect::<Vec<_>>();
        assert_eq!(found("Stalls-1-12"), [1]);
        assert_eq!(found("upper circle 11 2"), [6]);
        assert_eq!(found("Row 11, seat 2"), [2, 6]);
        assert!(found("12").is_empty());

        let lettered = Plan {
            sections: vec![Section { name: "Stalls".into(), rows: vec![row("A")] }],
            ..Plan::default()
        };
        assert_eq!(seats(&lettered, "a12"), [SeatIndex(1)]);
    }
}
