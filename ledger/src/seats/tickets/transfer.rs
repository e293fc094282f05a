//! Ticket transfers: a ticket is offered to an e-mail address, and the account with that address
//! accepts it.
//!
//! Each step raises the ticket's epoch, which makes older codes invalid at once. No one can enter
//! with a ticket while it is offered. When the offer expires or is withdrawn, the owner can use the
//! ticket again, with a new code. Transferred tickets still count towards the buyer's limit, so
//! that transfers do not get around it.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Holder, hash_holder};
use crate::command::Delivery;
use crate::ids::{OrderId, TicketId, UserId};
use crate::model::change::TicketChange;
use crate::model::gates::GateChange;
use crate::model::orders::{Order, order_of};
use crate::model::tickets::{
    AllDates, OFFER_TTL, TicketAction, TicketOffer, TicketOutcome, TicketRecord,
};
use crate::outcome::{Rejection, Reply, SeatOutcome, StateReason};
use crate::seats::booking::lifecycle::not_found;
use crate::seats::event::EventSale;
use crate::seats::payments::pay::Decision;
use crate::seats::transaction::Transaction;
use crate::states::SaleState;
use crate::time::Now;

const USE_A_DATE: &str = "a bundle has no codes, gates or transfers: use those of its dates";

impl EventSale {
    /// # Errors
    /// If the event's terms, the ticket's use or its payment rule out a transfer.
    pub fn check_transferable(&self, ticket: TicketId, now: Now) -> Result<(), Rejection> {
        self.check_not_bundle(USE_A_DATE)?;
        let terms = self.terms.entry;
        if !terms.transfer {
            return Err(
                StateReason::TransfersClosed.refusal("tickets of this event cannot be transferred")
            );
        }
        if terms.transfer_until.is_some_and(|until| now.clock >= until) {
            return Err(StateReason::TransfersClosed
                .refusal("it is too late to transfer tickets of this event"));
        }
        if self.head.state == SaleState::Cancelled {
            return Err(StateReason::EventCancelled.refusal("the event is cancelled"));
        }
        if self.book.entries.contains(&ticket) {
            return Err(StateReason::Used.refusal("the ticket was used"));
        }
        if self.orders.get(&order_of(ticket).0).is_some_and(Order::has_undecided_dispute) {
            return Err(StateReason::Disputed.refusal(
                "the payment for the ticket is disputed: it cannot be transferred until the \
                 bank decides",
            ));
        }
        Ok(())
    }
}

impl Transaction<'_> {
    /// Runs a command about a ticket or a gate.
    pub(crate) fn ticket_action(&mut self, action: &TicketAction) -> Decision {
        if !matches!(action, TicketAction::EraseReasons { .. } | TicketAction::ChangeSeats(_)) {
            self.sale.check_not_bundle(USE_A_DATE)?;
        }
        let moved = match action {
            TicketAction::Scan(scan) => return self.scan(scan),
            TicketAction::SetGate { gate, users, is_closed } => {
                self.set_gate(gate, users, *is_closed)
            }
            TicketAction::AddScanner { gate, user, creator } => {
                self.open_gate(gate, &GateChange::AddLink { user: *user, creator: *creator })
            }
            TicketAction::SetGateSections { gate, sections } => {
                self.open_gate(gate, &GateChange::SetSections(sections.clone()))
            }
            TicketAction::UndoScan { ticket, gate, by } => {
                self.undo_scan(*ticket, gate.as_deref(), *by)
            }
            TicketAction::Offer { ticket, user, to, is_silent, all_dates } => {
                self.check_offer(*ticket, *user)?;
                let offer = TicketOffer {
                    to: to.clone(),
                    until: self.now.at.plus(OFFER_TTL),
                    is_silent: *is_silent,
                    all_dates: *all_dates,
                };
                self.move_ticket(*ticket, *user, Some(offer), *all_dates)
            }
            TicketAction::Withdraw { ticket, user, all_dates } => {
                self.check_withdrawal(*ticket, *user)?;
                self.move_ticket(*ticket, *user, None, *all_dates)
            }
            TicketAction::Reissue { ticket, user, all_dates } => {
                self.check_reissue(*ticket, *user)?;
                self.move_ticket(*ticket, *user, None, *all_dates)
            }
            TicketAction::ReissueAll { tickets, user, all_dates } => {
                self.reissue_all(tickets, *user, *all_dates)
            }
            TicketAction::Claim { ticket, user, email, all_dates } => {
                self.check_claim(*ticket, email)?;
                self.move_ticket(*ticket, *user, None, *all_dates)
            }
            TicketAction::ChangeSeats(change) => self.change_seats(change),
            TicketAction::Decline { ticket, email } => self.decline(*ticket, email),
            TicketAction::EraseReasons { order } => Ok(self.erase_reasons(*order)),
        };
        moved.map(Reply::first)
    }

    fn check_offer(&self, ticket: TicketId, user: UserId) -> Result<(), Rejection> {
        self.check_owner(ticket, user)?;
        self.sale.check_transferable(ticket, self.now)?;
        if self.sale.live_offer(ticket, self.now.at).is_some() {
            return Err(StateReason::Offered
                .refusal("the ticket is already offered: withdraw that offer first"));
        }
        Ok(())
    }

    fn check_withdrawal(&self, ticket: TicketId, user: UserId) -> Result<(), Rejection> {
        self.check_owner(ticket, user)?;
        if self.sale.live_offer(ticket, self.now.at).is_none() {
            return Err(StateReason::NotOffered.refusal("the ticket is not offered to anyone"));
        }
        Ok(())
    }

    /// The owner stays the same, so the event's transfer policy does not apply.
    fn check_reissue(&self, ticket: TicketId, user: UserId) -> Result<(), Rejection> {
        self.check_owner(ticket, user)?;
        if self.sale.live_offer(ticket, self.now.at).is_some() {
            return Err(StateReason::Offered.refusal(
                "the ticket is offered to someone: withdraw the offer to get a new code",
            ));
        }
        if self.sale.book.entries.contains(&ticket) {
            return Err(StateReason::Used.refusal("the ticket was used"));
        }
        Ok(())
    }

    fn reissue_all(
        &mut self,
        tickets: &[TicketId],
        user: UserId,
        all_dates: Option<AllDates>,
    ) -> Result<SeatOutcome, Rejection> {
        let (mut changed, mut refused) = (Vec::new(), Vec::new());
        for &ticket in tickets {
            match self.check_reissue(ticket, user) {
                Ok(()) => {
                    self.move_ticket(ticket, user, None, all_dates)?;
                    changed.push(ticket);
                }
                Err(Rejection::StateRefused { reason, .. }) if reason != StateReason::Void => {
                    refused.push((ticket, reason));
                }
                Err(_) => (),
            }
        }
        Ok(SeatOutcome::Reissued { changed, refused })
    }

    fn check_claim(&self, ticket: TicketId, email: &str) -> Result<(), Rejection> {
        let offered =
            self.sale.live_offer(ticket, self.now.at).is_some_and(|offer| offer.to == email);
        if !offered {
            return Err(not_found("offer"));
        }
        self.sale.check_transferable(ticket, self.now)
    }

    /// Checks that a ticket belongs to this user and is not void.
    fn check_owner(&self, ticket: TicketId, user: UserId) -> Result<(), Rejection> {
        let (order, issued) = self.sale.issued(ticket).ok_or_else(|| not_found("ticket"))?;
        if self.sale.holder_of(order, ticket) != user {
            return Err(not_found("ticket"));
        }
        if issued.void { Err(StateReason::Void.refusal("the ticket is void")) } else { Ok(()) }
    }

    /// Raises a ticket's epoch, sets its owner and offer, and delivers the new records to the
    /// owners' groups.
    pub(crate) fn move_ticket(
        &mut self,
        ticket: TicketId,
        user: UserId,
        offer: Option<TicketOffer>,
        all_dates: Option<AllDates>,
    ) -> Result<SeatOutcome, Rejection> {
        let (id, ordinal) = order_of(ticket);
        let before = self
            .sale
            .orders
            .get(&id)
            .map(|order| self.sale.holder_of(order, ticket))
            .ok_or_else(|| not_found("ticket"))?;
        let until = offer.as_ref().map(|offer| offer.until);
        let what = match (before == user, until) {
            (false, _) => TicketChange::Transferred,
            (true, Some(_)) => TicketChange::Offered,
            (true, None) if self.sale.live_offer(ticket, self.now.at).is_some() => {
                TicketChange::Withdrawn
            }
            (true, None) => TicketChange::Reissued,
        };
        self.change_order(id, |order| {
            let mut changed = order.tickets.to_vec();
            if let Some(ticket) = changed.get_mut(usize::from(ordinal)) {
                ticket.epoch = ticket.epoch.saturating_add(1);
            }
            order.tickets = changed.into();
        });
        self.sale.dead.insert(ticket);
        self.change_holder(ticket, before, |holder| {
            holder.user = user;
            holder.moves = holder.moves.saturating_add(1);
            holder.offer = offer.map(Arc::new);
        });
        let record = self.sale.ticket(ticket).ok_or_else(|| not_found("ticket"))?;
        let record = TicketRecord { all_dates, ..record };
        let epoch = record.epoch;
        let mut records = Vec::with_capacity(2);
        if before != user {
            records.push(Delivery::Ticket(TicketRecord {
                user: before,
                moved: true,
                ..record.clone()
            }));
        }
        records.push(Delivery::Ticket(record));
        self.emit_ticket(ticket, user, what);
        self.deliver_each(records);
        Ok(SeatOutcome::Ticket(TicketOutcome::Moved { ticket, epoch, user, until }))
    }

    pub(crate) fn change_holder(
        &mut self,
        ticket: TicketId,
        user: UserId,
        change: impl FnOnce(&mut Holder),
    ) {
        let event = self.sale.id;
        if let Some(holder) = self.sale.book.holders.get(&ticket) {
            self.digest.remove(hash_holder(ticket, holder));
            if let Some(to) = holder.recipient() {
                self.schedule.offers.remove(&(to, event, ticket));
            }
        }
        let holder = self.sale.book.holders.get_or_insert_with(ticket, || Holder {
            user,
            moves: 0,
            offer: None,
        });
        change(holder);
        self.digest.add(hash_holder(ticket, holder));
        self.schedule.offers.extend(holder.recipient().map(|to| (to, event, ticket)));
    }

    /// Removes the offers of tickets that were voided.
    pub(crate) fn drop_offers(&mut self, order: OrderId, ordinals: &[u16]) {
        for &ordinal in ordinals {
            let ticket = TicketId::of_order(order, ordinal);
            let offered =
                self.sale.book.holders.get(&ticket).filter(|holder| holder.offer.is_some());
            if let Some(user) = offered.map(|holder| holder.user) {
                self.change_holder(ticket, user, |holder| holder.offer = None);
            }
        }
    }

    /// Puts each record into the outbox for the slot of its user.
    pub(crate) fn deliver_each(&mut self, records: Vec<Delivery>) {
        let mut rest = records.into_iter().peekable();
        while let Some(user) = rest.peek().map(Delivery::user) {
            let mut same = Vec::new();
            while let Some(record) = rest.next_if(|record| record.user() == user) {
                same.push(record);
            }
            self.deliver(user, same);
        }
    }
}

/// Whether a text can be the e-mail address of an offer. It does not check whether the address
/// exists.
pub(crate) fn is_valid_email(text: &str) -> bool {
    text.len() <= crate::limits::EMAIL_BYTES_MAX
        && text.rsplit_once('@').is_some_and(|(user, host)| !user.is_empty() && !host.is_empty())
}
