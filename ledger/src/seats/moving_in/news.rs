//! Records what has happened to an imported ticket in the other system: another price, a late
//! payment, and an entry. All need feature level 4.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::command::Delivery;
use crate::ids::TicketId;
use crate::model::orders::{ListedOrder, ListedTicket, OldScan, order_of};
use crate::seats::event::EventSale;
use crate::seats::third_level;
use crate::seats::transaction::Transaction;

impl EventSale {
    /// Whether the row of a valid ticket has paid another amount for it.
    pub fn has_other_price(&self, id: TicketId, row: &ListedTicket) -> bool {
        self.issued(id).zip(self.old_ticket(id)).is_some_and(|((_, ticket), old)| {
            let is_unpaid = row.is_unpaid == Some(true);
            !ticket.void && (ticket.price, old.is_unpaid.is_some()) != (row.paid(), is_unpaid)
        })
    }

    /// The price of an imported ticket, less what staff have paid back of it.
    pub(super) fn imported_worth(&self, id: TicketId) -> u64 {
        let ordinal = usize::from(order_of(id).1);
        self.issued(id).map_or(0, |(order, _)| order.worths()[ordinal])
    }

    /// A price cannot fall below what staff have paid back of it.
    fn takes_price(&self, id: TicketId, row: &ListedTicket) -> bool {
        self.has_other_price(id, row)
            && self.issued(id).is_some_and(|(_, ticket)| {
                ticket.price.saturating_sub(row.paid()) <= self.imported_worth(id)
            })
    }

    /// The scan of a row, unless its ticket was changed here, or staff have taken that scan back.
    pub(super) fn new_scan(&self, id: TicketId, row: &ListedTicket) -> Option<OldScan> {
        let is_new = || self.old_ticket(id).is_some_and(|old| old.has_entered.is_none());
        row.last_scan.filter(|_| is_new() && !self.was_changed_here(id))
    }
}

impl Transaction<'_> {
    /// Returns the tickets that have changed.
    pub(super) fn record_news(&mut self, listed: &ListedOrder) -> Vec<TicketId> {
        let mut changed = Vec::new();
        for row in &listed.paid {
            let Some(id) = self.sale.imported_ticket(&listed.number, row.position) else {
                continue;
            };
            if !third_level::keeps_imported_buyers_and_prices(self.feature_level)
                && self.sale.takes_price(id, row)
            {
                self.record_price(id, row);
                changed.push(id);
            }
            if let Some(scan) = self.sale.new_scan(id, row) {
                self.change_order(order_of(id).0, |order| {
                    order.change_old_ticket(id, |old| old.has_entered = Some(true));
                });
                self.record_old_scan(id, scan);
                changed.push(id);
            }
        }
        changed
    }

    fn record_price(&mut self, id: TicketId, row: &ListedTicket) {
        let (order, ordinal) = order_of(id);
        self.change_order(order, |order| {
            let ticket = &mut Arc::make_mut(&mut order.tickets)[usize::from(ordinal)];
            order.total = order.total - ticket.price + row.paid();
            ticket.price = row.paid();
            order.revision = order.revision.saturating_add(1);
            order.change_old_ticket(id, |old| old.is_unpaid = row.is_unpaid.filter(|is| *is));
        });
        let Some(order) = self.sale.orders.get(&order) else { return };
        let buyer = order.user;
        let mut records = alloc::vec![self.sale.order_delivery(order)];
        let own = self.sale.ticket(id).filter(|ticket| ticket.user == buyer);
        records.extend(own.map(Delivery::Ticket));
        records.iter_mut().for_each(Delivery::silence);
        self.deliver(buyer, records);
    }
}
