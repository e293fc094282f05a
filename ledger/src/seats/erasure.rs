//! Removes what an event knows of a person whose account is erased: their address in offers of
//! tickets, and the reasons that they gave for refunds. Orders and amounts stay. It also finds the
//! idle guests that events still need.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::SeatLedger;
use super::booking::lifecycle::not_found;
use super::transaction::Transaction;
use crate::ids::{OrderId, TicketId, UserId};
use crate::model::orders::{Actor, Refund};
use crate::outcome::{Rejection, SeatOutcome};
use crate::time::Timestamp;

impl Refund {
    /// Whether it has a text that the buyer wrote.
    pub fn has_reason_of_buyer(&self) -> bool {
        matches!(self.by, Actor::User(_)) && !self.reason.is_empty()
    }
}

impl SeatLedger {
    /// Those of these accounts that have a hold, a place on a waiting list, an open renewal, a
    /// record in the outbox, or an offer of a ticket to their address that lasts beyond `at`. Reads
    /// each event once.
    pub fn needed_among(&self, accounts: &[(UserId, String)], at: Timestamp) -> Vec<UserId> {
        let records = self.outbox.targets().flat_map(|target| self.outbox.records(target));
        let mut users: BTreeSet<UserId> = records.map(|(_, record)| record.user()).collect();
        let mut addresses = BTreeSet::new();
        for sale in self.events.values() {
            if sale.users_holding > 0 {
                let holding = sale.users.sorted_where(|count| count.held > 0);
                users.extend(holding.into_iter().map(|(user, _)| *user));
            }
            users.extend(sale.waiting_users());
            if !sale.is_bundle_stopped() {
                users.extend(sale.reservations().filter_map(|reservation| reservation.buyer));
            }
            let offered = sale.book.holders.sorted_where(|holder| holder.offer.is_some());
            let offers = offered.into_iter().filter_map(|(ticket, _)| sale.live_offer(*ticket, at));
            addresses.extend(offers.map(|offer| offer.to.as_str()));
        }

        let needed = accounts
            .iter()
            .filter(|(user, email)| users.contains(user) || addresses.contains(email.as_str()));
        needed.map(|(user, _)| *user).collect()
    }
}

impl Transaction<'_> {
    pub(super) fn decline(
        &mut self,
        ticket: TicketId,
        email: &str,
    ) -> Result<SeatOutcome, Rejection> {
        let holder = self
            .sale
            .book
            .holders
            .get(&ticket)
            .filter(|holder| holder.offer.as_ref().is_some_and(|offer| offer.to == email));
        let owner = holder.ok_or_else(|| not_found("offer"))?.user;
        if self.sale.live_offer(ticket, self.now.at).is_some() {
            return self.move_ticket(ticket, owner, None, None);
        }
        // The owner may have printed the ticket since the offer expired, so its code must not
        // change.
        self.change_holder(ticket, owner, |holder| holder.offer = None);
        Ok(SeatOutcome::Done)
    }

    pub(super) fn erase_reasons(&mut self, order: OrderId) -> SeatOutcome {
        self.change_order(order, |order| {
            order
                .refunds
                .iter_mut()
                .filter(|refund| refund.has_reason_of_buyer())
                .for_each(|refund| refund.reason = Arc::default());
        });
        SeatOutcome::Done
    }
}
