//! Records what has happened to an imported ticket in the other system: a late payment, and an
//! entry. Only rows of feature level 4 lead to either.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::ids::TicketId;
use crate::model::orders::{ListedOrder, ListedTicket, OldScan, order_of};
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;

impl EventSale {
    /// Whether a valid ticket was imported as unpaid, and its row is paid.
    pub(super) fn is_paid_now(&self, id: TicketId, row: &ListedTicket) -> bool {
        row.is_unpaid != Some(true)
            && self.old_ticket(id).is_some_and(|old| old.is_unpaid.is_some())
            && self.issued(id).is_some_and(|(_, ticket)| !ticket.void)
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
            if self.sale.is_paid_now(id, row) {
                self.record_payment(id, row.price);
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

    fn record_payment(&mut self, id: TicketId, price: u64) {
        let (order, ordinal) = order_of(id);
        self.change_order(order, |order| {
            Arc::make_mut(&mut order.tickets)[usize::from(ordinal)].price = price;
            order.total += price;
            order.revision = order.revision.saturating_add(1);
            order.change_old_ticket(id, |old| old.is_unpaid = None);
        });
        let Some(order) = self.sale.orders.get(&order) else { return };
        let (buyer, mut record) = (order.user, self.sale.order_delivery(order));
        record.silence();
        self.deliver(buyer, alloc::vec![record]);
    }
}
