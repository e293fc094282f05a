//! Gives an imported ticket to the new buyer of its row, such as a corrected address.
//!
//! The ticket is voided, and the new buyer gets an order with its place and its old codes. A mere
//! transfer would leave the order, and so its e-mails and its refund, with the former buyer.

use alloc::vec::Vec;

use crate::ids::{OrderId, TicketId, UserId};
use crate::model::orders::{ListedOrder, ListedTicket};
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::third_level;
use crate::seats::transaction::Transaction;

const PASSED_ON_THERE: &str = "has another address in the earlier ticket system";

impl EventSale {
    /// Whether a valid ticket was imported for another buyer than its row has.
    pub fn has_other_buyer(&self, id: TicketId, row: &ListedTicket) -> bool {
        self.issued(id).is_some_and(|(order, ticket)| !ticket.void && order.user != row.buyer)
    }

    /// The row for the ticket that replaces this one. `None` if the ticket stays, also because it
    /// was changed here, or because its buyer has got some of its price back.
    fn replacement(&self, id: TicketId, row: &ListedTicket) -> Option<ListedTicket> {
        let ((_, ticket), old) = self.issued(id).zip(self.old_ticket(id))?;
        let is_replaced = self.has_other_buyer(id, row)
            && !self.was_changed_here(id)
            && self.imported_worth(id) == ticket.price;
        is_replaced.then(|| ListedTicket {
            place: old.place,
            codes: old.codes.clone(),
            shared_code: old.shared_code,
            ..row.clone()
        })
    }
}

impl Transaction<'_> {
    /// Returns each ticket that it has voided, with its replacement.
    pub(super) fn change_buyers(
        &mut self,
        listed: &ListedOrder,
        staff: UserId,
        ids: &mut impl Iterator<Item = OrderId>,
    ) -> Result<Vec<(TicketId, TicketId)>, Rejection> {
        if third_level::keeps_imported_buyers_and_prices(self.feature_level) {
            return Ok(Vec::new());
        }
        let replaced = listed.paid.iter().filter_map(|row| {
            let id = self.sale.imported_ticket(&listed.number, row.position)?;
            Some((id, self.sale.replacement(id, row)?))
        });
        let (old, rows): (Vec<_>, Vec<_>) = replaced.unzip();
        self.drop_imported(old.clone(), PASSED_ON_THERE);
        self.add_rows(&listed.number, rows.iter().collect(), staff, ids)?;

        let new =
            rows.iter().filter_map(|row| self.sale.imported_ticket(&listed.number, row.position));
        Ok(old.into_iter().zip(new).collect())
    }
}
