//! The log from which dates learn of a bundle's orders. An order is appended whenever its parts
//! are issued or end. Each date has its own cursor, so one that is down delays no other.
//!
//! A batch has the current state of the next orders in the log. A seat's void is logged before its
//! next sale, so a date never gets a ticket for a seat that still has its former one.

use alloc::vec::Vec;

use super::state::{BundleBook, DateProgress, hash_log_entry, lowest_cursor};
use crate::ids::{EventId, OrderId};
use crate::limits::ISSUE_TICKETS_MAX;
use crate::model::bundles::{BundleOrder, BundleTerms, BundleTicket};
use crate::model::orders::Order;
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::payments::pay::wrong;
use crate::seats::transaction::Transaction;

impl EventSale {
    /// One order for each entry after a date's cursor, as many as fit into a command.
    pub(super) fn next_batch(&self, book: &BundleBook, date: &DateProgress) -> Vec<BundleOrder> {
        let Some(terms) = self.bundle() else { return Vec::new() };
        let numbers = date.cursor.saturating_add(1)..book.log.next_number();
        let orders = numbers.map_while(|number| self.orders.get(book.log.get(number)?));
        let mut tickets = 0;
        let batch = orders.take_while(|order| {
            tickets += order.tickets.len();
            tickets <= ISSUE_TICKETS_MAX
        });
        batch.map(|order| self.bundle_order(terms, order, date.date)).collect()
    }

    fn bundle_order(&self, terms: &BundleTerms, order: &Order, date: EventId) -> BundleOrder {
        let date = terms.date_set(&[date]);
        let name = |number| Some(self.terms.ticket_type(number)?.name.clone());
        let tickets = order.tickets.iter().enumerate().map(|(ordinal, ticket)| BundleTicket {
            place: ticket.place,
            void: (order.open_parts(terms, ordinal) & date).is_empty(),
            ticket_type: ticket.ticket_type.and_then(name),
        });
        BundleOrder {
            id: order.id,
            hold: order.hold,
            user: order.user,
            receipt: order.receipt,
            tickets: tickets.collect(),
        }
    }

    /// The number of open parts in an order of a bundle; 0 for any other event.
    pub(crate) fn tickets_for_dates(&self, order: OrderId) -> u32 {
        let Some(terms) = self.bundle() else { return 0 };
        let Some(order) = self.orders.get(&order) else { return 0 };
        (0..order.tickets.len()).map(|at| order.open_parts(terms, at).0.count_ones()).sum()
    }
}

impl Transaction<'_> {
    /// Appends an order if its [`EventSale::tickets_for_dates`] differ from those `before`.
    pub(crate) fn log_for_dates(&mut self, order: OrderId, before: u32) {
        if self.sale.tickets_for_dates(order) != before
            && let Some(book) = &mut self.sale.bundle_book
        {
            let number = book.log.push(order);
            self.digest.add(hash_log_entry(self.sale.id, number, order));
        }
    }

    /// Also removes the entries that every date has.
    pub(super) fn advance_cursor(&mut self, date: EventId, through: u64) -> Result<(), Rejection> {
        let (book, known) = self.sale.progress(date)?;
        if through >= book.log.next_number() {
            return Err(wrong("the bundle's log has no such entry"));
        }
        self.set_progress(DateProgress { cursor: known.cursor.max(through), ..known });

        let Some(book) = &mut self.sale.bundle_book else { return Ok(()) };
        for number in book.log.first_number()..=lowest_cursor(&book.dates) {
            if let Some(order) = book.log.pop() {
                self.digest.remove(hash_log_entry(self.sale.id, number, order));
            }
        }
        Ok(())
    }
}
