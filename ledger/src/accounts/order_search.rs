//! The orders that were bought with an e-mail address.

use alloc::collections::BinaryHeap;

use super::AccountLedger;
use crate::command::OrderRecord;
use crate::ids::{OrderId, UserId};

impl AccountLedger {
    /// The orders of all guests with this normalised address, and those of the `account` that has
    /// it, newest first. Starts after order `after`. As in [`AccountLedger::orders_of`], a bundle
    /// is one order.
    pub fn orders_at(
        &self,
        email: &str,
        account: Option<UserId>,
        after: Option<OrderId>,
    ) -> impl Iterator<Item = OrderRecord> {
        let guests = self.guests_at(email).map(|guest| guest.id);
        let buyers = guests.chain(account.filter(|user| !self.is_guest(*user)));
        // An address can have thousands of guests, so only the orders of the page are unpacked.
        let mut ids: BinaryHeap<(OrderId, UserId)> = buyers
            .flat_map(|user| self.purchases(user).iter().map(move |packed| (packed.id(), user)))
            .filter(|(id, _)| after.is_none_or(|after| *id < after))
            .collect();
        core::iter::from_fn(move || ids.pop())
            .filter_map(|(id, user)| self.order(user, id))
            .filter(|order| order.bundle.is_none())
    }
}
