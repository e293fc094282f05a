//! Refunds of orders and tickets, refunds of cancelled events, and failed captures. What the
//! provider reports is in `provider_reports`.
//!
//! A refund voids its tickets, frees their seats and reserves its amount in one entry. The provider
//! is asked afterwards. Refunds belong to an order and its payment, never to a seat: a seat that is
//! sold again belongs to another order.

use alloc::vec::Vec;

use super::pay::{Decision, wrong};
use super::refund_quote::{RefundQuote, RefundRequest};
use crate::command::{Delivery, Incident, IncidentKind, OrderRecord};
use crate::ids::{AttemptId, OrderId, RefundId, TicketId, UserId};
use crate::model::change::{Change, TicketChange};
use crate::model::orders::{Actor, DisputeState, Move, Order, Refund, TicketPlace, push_exact};
use crate::outcome::{Rejection, Reply, SeatOutcome, StateReason};
use crate::seats::booking::lifecycle::not_found;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;
use crate::seats::{first_level, second_level};
use crate::states::{AttemptState, OrderState, RefundState, SaleState, SeatState};
use crate::time::Timestamp;

/// The provider's code for a refund of a disputed payment.
pub(super) const CHARGE_DISPUTED: &str = "charge_disputed";
/// Our code for a refund that the provider is not asked for, because it would refuse it.
const PAYMENT_TOO_OLD: &str = "payment_too_old";

impl Order {
    /// The code with which a refund through the provider would fail at `clock`.
    pub(crate) fn obstacle_to_refund(&self, clock: Timestamp) -> Option<&'static str> {
        let is_too_old = self.is_past_refund_period(clock);
        self.is_disputed().then_some(CHARGE_DISPUTED).or(is_too_old.then_some(PAYMENT_TOO_OLD))
    }
}

impl EventSale {
    /// Whether the order waits for a refund, because the event or one of its dates is cancelled.
    pub(crate) fn is_refund_due(&self, order: &Order) -> bool {
        match self.bundle() {
            Some(_) => self.next_return(order).is_some(),
            None => self.head.state == SaleState::Cancelled && order.has_valid_ticket(),
        }
    }
}

impl Transaction<'_> {
    /// Opens a refund: all of it or nothing.
    pub(crate) fn refund(&mut self, wanted: &RefundRequest<'_>) -> Result<SeatOutcome, Rejection> {
        let quote = self.sale.quote_refund(wanted, self.feature_level, self.now)?;
        self.open_refund(wanted, quote, None)
    }

    /// Opens a refund that is checked already.
    pub(super) fn open_refund(
        &mut self,
        wanted: &RefundRequest<'_>,
        RefundQuote { tickets, amount, returned }: RefundQuote,
        replaced_by: Option<OrderId>,
    ) -> Result<SeatOutcome, Rejection> {
        let order = self.sale.orders.get(&wanted.order).ok_or_else(|| not_found("order"))?;
        let made_up = match returned {
            Some(_) => 0,
            None if tickets.is_empty() => amount,
            None => wanted.owed(order),
        };
        let refund = Refund {
            tickets,
            replaced_by,
            returned,
            ..Refund::new(wanted.refund, amount, wanted.actor, wanted.reason, self.now.at)
        };
        self.add_refund(wanted.order, refund, made_up, wanted.block)
    }

    /// Stores a new refund, and voids its tickets. `made_up` is the part of its amount that pays
    /// earlier debts.
    pub(crate) fn add_refund(
        &mut self,
        id: OrderId,
        mut refund: Refund,
        made_up: u64,
        block: bool,
    ) -> Result<SeatOutcome, Rejection> {
        let order = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        let amount = refund.amount;
        match (order.in_person.is_some(), refund.by) {
            _ if amount == 0 => (),
            // Staff hand the money back. The provider is never asked.
            (true, Actor::Staff(_)) => refund.state = RefundState::Done,
            // The event is cancelled. The money is owed until the buyer comes for it, or until
            // their bank decides.
            (true, _) => refund.fail("in_person"),
            (false, Actor::System) => order
                .obstacle_to_refund(self.now.clock)
                .into_iter()
                .for_each(|code| refund.fail(code)),
            (false, _) => (),
        }
        if *refund.code == *PAYMENT_TOO_OLD {
            let number = order.refunds.len() as u32;
            self.notify(Incident { order: id, kind: IncidentKind::RefundFailed, amount, number });
        }

        let Refund { id: refund_id, state, .. } = refund;
        self.void(id, &refund.tickets.clone(), block, |order| {
            order.make_up(made_up);
            order.refunded = order.refunded.saturating_add(if state == RefundState::Failed {
                0
            } else {
                amount
            });
            push_exact(&mut order.refunds, refund);
            order.state = order.state_by_refunds();
        });
        self.emit_refund(id, refund_id, state);
        Ok(SeatOutcome::Voided { order: id, refund: amount, currency: self.sale.terms.currency })
    }

    /// Voids tickets of a confirmed order, frees or blocks their seats, changes the order, and
    /// delivers the new records.
    pub(crate) fn void(
        &mut self,
        id: OrderId,
        ordinals: &[u16],
        block: bool,
        change: impl FnOnce(&mut Order),
    ) {
        let records = self.void_undelivered(id, ordinals, block, change);
        self.deliver_each(records);
    }

    /// Like [`Self::void`], without an e-mail to anybody.
    pub(crate) fn void_quietly(
        &mut self,
        id: OrderId,
        ordinals: &[u16],
        change: impl FnOnce(&mut Order),
    ) {
        let mut records = self.void_undelivered(id, ordinals, false, change);
        records.iter_mut().for_each(Delivery::silence);
        self.deliver_each(records);
    }

    fn void_undelivered(
        &mut self,
        id: OrderId,
        ordinals: &[u16],
        block: bool,
        change: impl FnOnce(&mut Order),
    ) -> Vec<Delivery> {
        let Some(order) = self.sale.orders.get(&id) else { return Vec::new() };
        let user = order.user;
        let (position, refunded) = (order.refunds.len(), order.refunded);
        let event = self.sale.id;
        let places: Vec<TicketPlace> = ordinals
            .iter()
            .filter_map(|&ordinal| order.tickets.get(usize::from(ordinal)))
            .map(|one| one.place)
            .collect();
        let allocation = order.promo.as_ref().and_then(|applied| applied.allocation);
        let is_lent = self.sale.loans.of_order(order).is_some();
        let is_limited = order.is_sold_here();
        let mut seats = Vec::new();
        for place in places {
            match place {
                TicketPlace::Seat(seat) => seats.push(seat),
                TicketPlace::Area(area) if block || is_lent => {
                    self.move_places(area, SeatState::Sold, SeatState::Blocked, 1)
                }
                TicketPlace::Area(area) => self.free_places(area, SeatState::Sold, 1, allocation),
            }
        }
        if block {
            self.mark_blocked(&seats, true);
        }
        self.free_seats(seats);

        let count = ordinals.len() as u32;
        if count > 0 && is_limited {
            self.count_user(user, |has| has.owned = has.owned.saturating_sub(count));
        }
        self.change_order(id, |order| {
            let mut changed = order.tickets.to_vec();
            for &ordinal in ordinals {
                if let Some(ticket) = changed.get_mut(usize::from(ordinal)) {
                    ticket.void = true;
                    ticket.epoch = ticket.epoch.saturating_add(1);
                }
            }
            order.tickets = changed.into();
            order.revision = order.revision.saturating_add(1);
            change(order);
        });
        for &ordinal in ordinals {
            self.sale.dead.insert(TicketId::of_order(id, ordinal));
        }
        self.drop_offers(id, ordinals);
        let Some(order) = self.sale.orders.get(&id) else { return Vec::new() };
        self.schedule.note_refunds(event, order);
        self.schedule.note_backlog(self.sale, order);

        let mut records = Vec::with_capacity(ordinals.len() + 1);
        let is_news = |new: &Refund| order.refunded > refunded || !new.is_free_amount();
        let is_named = !second_level::omits_new_refunds(self.feature_level)
            && order.refunds.get(position).is_some_and(is_news);
        records.push(Delivery::Order(OrderRecord {
            new_refund: is_named.then_some(position as u32),
            ..OrderRecord::new(event, self.sale.terms.currency, order)
        }));
        for &ordinal in ordinals {
            let record =
                self.sale.ticket_record(order, ordinal, &order.tickets[usize::from(ordinal)]);
            records.push(Delivery::Ticket(record));
        }
        self.emit_tickets(&records);
        records
    }

    /// Finds the orders to refund after the event or one of its dates was cancelled.
    pub(crate) fn fill_backlog(&mut self) {
        self.sale.orders().for_each(|order| self.schedule.note_backlog(self.sale, order));
    }

    /// Refunds the next orders of a cancelled event in full. Those of a bundle get one return
    /// each.
    pub(crate) fn refund_next(&mut self, limit: u32, step: u64) -> Result<SeatOutcome, Rejection> {
        let is_bundle = self.sale.bundle().is_some();
        if !is_bundle && self.sale.head.state != SaleState::Cancelled {
            return Err(wrong("the event is not cancelled"));
        }
        let event = self.sale.id;
        let from = (event, OrderId(0));
        let backlog = self.schedule.backlog.range(from..).take_while(|next| next.0 == event);
        let next: Vec<OrderId> = backlog.take(limit as usize).map(|next| next.1).collect();
        for order in next {
            if is_bundle {
                self.return_cancelled(order, step)?;
                continue;
            }
            let refund = RefundId::of_cancellation(order);
            let reason = "the event is cancelled";
            self.refund(&RefundRequest {
                order,
                refund,
                tickets: &[],
                amount: None,
                actor: Actor::System,
                reason,
                block: false,
                until: None,
                step,
                dates: None,
            })?;
        }
        Ok(SeatOutcome::Done)
    }

    /// Records that staff paid what an order owed in another way, or wrote it off. A write-off
    /// includes the part that a lost dispute covers. A payment leaves that part open. Both leave
    /// what an open dispute is about.
    pub(crate) fn close_debt(
        &mut self,
        id: OrderId,
        refund: RefundId,
        staff: UserId,
        reason: &str,
        is_paid: bool,
    ) -> Result<SeatOutcome, Rejection> {
        let order = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        if order.refund(refund).is_some() {
            return Err(wrong("a refund with this id exists"));
        }
        if order.owed() == 0 {
            let waits = order.refunds.iter().any(Refund::waits_for_funds);
            return Err(StateReason::NothingOwed.refusal(if waits {
                "the refund waits for the balance at the payment provider: top that up"
            } else {
                "the order has no failed refund that is still owed"
            }));
        }
        let withheld = if second_level::closes_disputed_debts(self.feature_level) {
            0
        } else {
            order.withheld()
        };
        let due = order.owed() - withheld;
        if due == 0 {
            return Err(StateReason::Disputed.refusal(
                "the payment is disputed, and the buyer may get this money from their bank: wait \
                 for its decision",
            ));
        }

        let covered =
            (order.unpaid_refunds() - order.owed()).min(order.disputed(DisputeState::Lost));
        let covered =
            if first_level::debts_ignore_disputes(self.feature_level) { 0 } else { covered };
        let closed = order.unpaid_refunds() - withheld - if is_paid { covered } else { 0 };
        let record = Refund {
            paid_elsewhere: if is_paid { due } else { 0 },
            written_off: if is_paid { 0 } else { due + covered },
            ..Refund::new(refund, 0, Actor::Staff(staff), reason, self.now.at)
        };
        self.void(id, &[], false, |order| {
            order.make_up(closed);
            push_exact(&mut order.refunds, record);
            order.state = order.state_by_refunds();
        });
        self.emit_refund(id, refund, RefundState::Done);
        Ok(SeatOutcome::Voided { order: id, refund: 0, currency: self.sale.terms.currency })
    }

    /// Records that the provider cancelled a failed attempt, or the reservation of a fully refunded
    /// order. That order's refunds are done, because no money was captured.
    pub(crate) fn mark_voided(&mut self, order: OrderId, attempt: AttemptId) -> Decision {
        let (known, step) = self.attempt(order, attempt, AttemptState::Voided)?;
        if let Some(failed) = known
            .attempts
            .iter()
            .find(|known| known.id == attempt && known.state == AttemptState::Failed)
        {
            if !failed.must_cancel {
                return Ok(Reply::repeat(SeatOutcome::Done));
            }
            self.change_attempt(order, attempt, |attempt| attempt.must_cancel = false);
            return Ok(Reply::first(SeatOutcome::Done));
        }
        match step {
            Move::Repeat => return Ok(Reply::repeat(SeatOutcome::Done)),
            Move::Refused => {
                return Err(wrong("the attempt is not authorized, or already captured"));
            }
            Move::Moves if !known.is_fully_refunded() => {
                return Err(wrong("the order is still valid: capture the money instead"));
            }
            Move::Moves => (),
        }
        self.change_attempt(order, attempt, |attempt| attempt.state = AttemptState::Voided);
        self.close_refunds(order, RefundState::Done, "");
        Ok(Reply::first(SeatOutcome::Done))
    }

    /// Records that the reserved money could not be captured. Voids the tickets and frees their
    /// seats.
    pub(crate) fn mark_capture_failed(
        &mut self,
        order: OrderId,
        attempt: AttemptId,
        code: &str,
    ) -> Decision {
        let (known, step) = self.attempt(order, attempt, AttemptState::CaptureFailed)?;
        match step {
            Move::Repeat => return Ok(Reply::repeat(SeatOutcome::Done)),
            Move::Refused => {
                return Err(wrong("the attempt is not authorized, or already captured"));
            }
            Move::Moves if known.is_fully_refunded() => return self.mark_voided(order, attempt),
            Move::Moves => (),
        }

        let valid = known.valid_ordinals();
        self.change_attempt(order, attempt, |attempt| {
            attempt.state = AttemptState::CaptureFailed;
            attempt.code = code.into();
        });
        self.close_refunds(order, RefundState::Failed, "not_captured");
        self.uncount_sale(order);
        self.void(order, &valid, false, |order| {
            order.refunded = 0;
            order.state = OrderState::CaptureFailed;
        });
        Ok(Reply::first(SeatOutcome::Done))
    }

    /// Ends all open refunds of an order in the same state.
    fn close_refunds(&mut self, id: OrderId, state: RefundState, code: &str) {
        let Some(order) = self.sale.orders.get(&id) else { return };
        let open = order.refunds.iter().filter(|refund| refund.state == RefundState::Requested);
        let open: Vec<RefundId> = open.map(|refund| refund.id).collect();
        self.change_order(id, |order| {
            for refund in order.refunds.iter_mut().filter(|refund| open.contains(&refund.id)) {
                refund.state = state;
                refund.code = code.into();
            }
        });
        self.schedule_refunds(id);
        open.into_iter().for_each(|refund| self.emit_refund(id, refund, state));
    }

    pub(crate) fn schedule_refunds(&mut self, order: OrderId) {
        if let Some(order) = self.sale.orders.get(&order) {
            self.schedule.note_refunds(self.sale.id, order);
            self.schedule.note_backlog(self.sale, order);
        }
    }

    pub(super) fn emit_refund(&mut self, order: OrderId, refund: RefundId, state: RefundState) {
        self.changes.push(Change::Refund { event: self.sale.id, order, refund, state });
    }

    /// Emits a change of a ticket.
    pub(crate) fn emit_ticket(&mut self, ticket: TicketId, user: UserId, what: TicketChange) {
        self.changes.push(Change::Ticket { event: self.sale.id, ticket, user, what });
    }

    /// Emits a change for each ticket that was issued or voided.
    pub(crate) fn emit_tickets(&mut self, records: &[Delivery]) {
        let event = self.sale.id;
        self.changes.extend(records.iter().filter_map(|record| match record {
            Delivery::Ticket(ticket) => {
                let what = if ticket.void { TicketChange::Void } else { TicketChange::Issued };
                Some(Change::Ticket { event, ticket: ticket.id, user: ticket.user, what })
            }
            Delivery::Order(_)
            | Delivery::SeatsHeld { .. }
            | Delivery::Incident { .. }
            | Delivery::WaitlistEnded { .. }
            | Delivery::Renewal { .. }
            | Delivery::RenewalChanged { .. }
            | Delivery::Shortage { .. }
            | Delivery::ExchangeRefused { .. } => None,
        }));
    }
}
