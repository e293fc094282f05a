//! Refunds of orders and tickets, refunds of cancelled events, and failed captures. What the provider reports is in `provider_reports`.
//!
//! A refund voids its tickets, frees their seats and reserves its amount in one entry. The provider is asked afterwards. Refunds belong to
//! an order and its payment, never to a seat: a seat that is sold again belongs to another order.

use alloc::format;
use alloc::vec::Vec;

use super::pay::{Decision, wrong};
use crate::command::{Delivery, RefundWho};
use crate::ids::{AttemptId, OrderId, RefundId, TicketId, UserId};
use crate::model::change::{Change, TicketChange};
use crate::model::orders::Actor;
use crate::model::orders::{Move, Order, REFUNDS_MAX, Refund, TicketPlace, order_of, push_exact};
use crate::money::Money;
use crate::outcome::{Rejection, SeatOutcome};
use crate::seats::booking::lifecycle::{may_act, not_found};
use crate::seats::records::Cell;
use crate::seats::transaction::Transaction;
use crate::states::{AttemptState, OrderState, RefundState, SaleState, SeatState};
use crate::time::Timestamp;

/// A refund to open. Its tickets belong to the order, and none is listed twice.
pub(crate) struct RefundRequest<'a> {
    pub(crate) order: OrderId,
    pub(crate) refund: RefundId,
    /// Empty without an amount: all tickets that are not void.
    pub(crate) tickets: &'a [TicketId],
    pub(crate) amount: Option<u64>,
    pub(crate) actor: Actor,
    pub(crate) reason: &'a str,
    pub(crate) block: bool,
    /// The end of the time in which buyers can refund, if it is earlier than that of the terms.
    pub(crate) until: Option<Timestamp>,
    /// The provider refunds multiples of this amount, in minor units; 0 = any amount.
    pub(crate) step: u64,
}

impl RefundRequest<'_> {
    /// The amount of failed refunds that this request repeats, in minor units.
    fn owed(&self, order: &Order) -> u64 {
        let is_whole = self.tickets.is_empty() && self.amount.is_none();
        if is_whole && !matches!(self.actor, Actor::User(_)) { order.owed() } else { 0 }
    }
}

/// The id of the refund that an order gets when its event is cancelled. It ends with an ordinal that no ticket has.
pub(crate) const fn refund_of_cancellation(order: OrderId) -> RefundId {
    RefundId(order.0 | 0xffff)
}

impl Transaction<'_> {
    /// Opens a refund: all of it or nothing.
    pub(crate) fn refund(&mut self, wanted: &RefundRequest<'_>) -> Result<SeatOutcome, Rejection> {
        let named = !wanted.tickets.is_empty();
        let missing = || not_found(if named { "ticket" } else { "order" });
        let order = self.sale.orders.get(&wanted.order).filter(|order| may_act(wanted.actor, order.user)).ok_or_else(missing)?;
        if order.refund(wanted.refund).is_some() {
            return Err(wrong("a refund with this id exists"));
        }
        let ordinals = ordinals(order, wanted)?;
        self.check_voidable(order, &ordinals, wanted.actor)?;
        let amount = self.amount(order, &ordinals, wanted)?;
        if amount > 0 && order.is_disputed() && wanted.actor != Actor::System {
            return Err(wrong(
                "the payment is disputed, and the buyer's bank has withdrawn the money: refund it only if the dispute is won",
            ));
        }
        let amounts = order.refunds.iter().filter(|refund| refund.tickets.is_empty()).count();
        if ordinals.is_empty() && amounts >= REFUNDS_MAX && amount < order.refundable() {
            return Err(wrong("the order has the maximum number of partial refunds: refund the whole remaining amount"));
        }
        let made_up = if ordinals.is_empty() { amount } else { wanted.owed(order) };
        let mut refund =
            Refund { tickets: ordinals.clone(), ..Refund::new(wanted.refund, amount, wanted.actor, wanted.reason, self.now.at) };
        if order.in_person.is_some() {
            // Staff hand the money back. The provider is never asked.
            refund.state = RefundState::Done;
        }
        let state = refund.state;
        self.void(wanted.order, &ordinals, wanted.block, |order| {
            order.make_up(made_up);
            order.refunded = order.refunded.saturating_add(amount);
            push_exact(&mut order.refunds, refund);
            order.state = order.state_by_refunds();
        });
        self.emit_refund(wanted.order, wanted.refund, state);
        Ok(SeatOutcome::Voided { order: wanted.order, refund: amount, currency: self.sale.terms.currency })
    }

    /// The amount of a refund, if the event's refund policy allows it.
    fn amount(&self, order: &Order, ordinals: &[u16], wanted: &RefundRequest<'_>) -> Result<u64, Rejection> {
        let policy = &self.sale.terms.refunds;
        let prices = ordinals.iter().filter_map(|&ordinal| order.tickets.get(usize::from(ordinal))).map(|ticket| ticket.price);
        let value = prices.fold(0_u64, u64::saturating_add);
        let is_retry = ordinals.is_empty() && wanted.amount.is_none_or(|amount| amount <= order.owed());
        match (wanted.actor, policy.who) {
            (Actor::User(_), _) if order.in_person.is_some() => {
                return Err(wrong("the tickets were bought at the box office, and only the box office can refund them"));
            }
            (Actor::User(_), RefundWho::Staff | RefundWho::Nobody) => {
                return Err(wrong("the event's refund policy does not let buyers refund tickets"));
            }
            (Actor::User(_), _) if wanted.amount.is_some() => return Err(wrong("only staff can choose the amount")),
            (Actor::User(_), _) if [policy.until, wanted.until].into_iter().flatten().any(|until| until <= self.now.clock) => {
                return Err(wrong("the period in which buyers can refund tickets has ended"));
            }
            (Actor::Staff(_), RefundWho::Nobody) if !is_retry => return Err(wrong("the event's refund policy does not allow refunds")),
            _ => (),
        }
        let step = if order.in_person.is_some() { 1 } else { wanted.step.max(1) };
        match (wanted.amount, wanted.actor) {
            (Some(amount), _) if !amount.is_multiple_of(step) => {
                let step = Money { amount: step, currency: self.sale.terms.currency };
                Err(wrong(&format!("the payment provider refunds only multiples of {step}")))
            }
            (Some(amount), _) if amount > order.refundable() => Err(wrong("the amount is more than what is left to refund")),
            (Some(amount), _) if !ordinals.is_empty() && amount > value => Err(wrong("the amount is more than the price of the tickets")),
            (Some(amount), _) => Ok(amount),
            (None, actor) => {
                let is_buyer = matches!(actor, Actor::User(_));
                let amount = if is_buyer { policy.refund(value, ordinals.len() as u64) } else { value };
                let amount = amount.saturating_add(wanted.owed(order)).min(order.refundable());
                Ok(amount - amount % step)
            }
        }
    }

    /// Voids tickets of a confirmed order, frees or blocks their seats, changes the order, and delivers the new records.
    pub(super) fn void(&mut self, id: OrderId, ordinals: &[u16], block: bool, change: impl FnOnce(&mut Order)) {
        let Some(order) = self.sale.orders.get(&id) else { return };
        let (user, event) = (order.user, self.sale.id);
        let places: Vec<TicketPlace> =
            ordinals.iter().filter_map(|&ordinal| order.tickets.get(usize::from(ordinal))).map(|one| one.place).collect();
        let allocation = order.promo.as_ref().and_then(|applied| applied.allocation);
        let mut seats = Vec::new();
        for place in places {
            match place {
                TicketPlace::Seat(seat) => seats.push(seat),
                TicketPlace::Area(area) if block => self.move_places(area, SeatState::Sold, SeatState::Blocked, 1),
                TicketPlace::Area(area) => self.free_places(area, SeatState::Sold, 1, allocation),
            }
        }
        if block {
            self.set_seats(seats, Cell::new(SeatState::Blocked, 0));
        } else {
            self.free_seats(seats);
        }
        let count = ordinals.len() as u32;
        if count > 0 {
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
        let Some(order) = self.sale.orders.get(&id) else { return };
        self.agenda.note_refunds(event, order);
        if !order.has_valid_ticket() {
            self.agenda.backlog.remove(&(event, id));
        }
        let mut records = Vec::with_capacity(ordinals.len() + 1);
        records.push(self.sale.order_delivery(order));
        for &ordinal in ordinals {
            let record = self.sale.ticket_record(order, ordinal, &order.tickets[usize::from(ordinal)]);
            records.push(Delivery::Ticket(record));
        }
        self.emit_tickets(&records);
        self.deliver_each(records);
    }

    /// Refunds the next orders of a cancelled event in full.
    pub(crate) fn refund_next(&mut self, limit: u32, step: u64) -> Result<SeatOutcome, Rejection> {
        if self.sale.head.state != SaleState::Cancelled {
            return Err(wrong("the event is not cancelled"));
        }
        let event = self.sale.id;
        let from = (event, OrderId(0));
        let backlog = self.agenda.backlog.range(from..).take_while(|next| next.0 == event);
        let next: Vec<OrderId> = backlog.take(limit as usize).map(|next| next.1).collect();
        for order in next {
            let (refund, reason) = (refund_of_cancellation(order), "the event is cancelled");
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
            })?;
        }
        Ok(SeatOutcome::Done)
    }

    /// Records that staff paid what failed refunds owed in another way.
    pub(crate) fn paid_elsewhere(&mut self, id: OrderId, refund: RefundId, staff: UserId, reason: &str) -> Result<SeatOutcome, Rejection> {
        let order = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        if order.refund(refund).is_some() {
            return Err(wrong("a refund with this id exists"));
        }
        if order.owed() == 0 {
            return Err(wrong("the order has no failed refund that is still owed"));
        }
        let record = Refund { paid_elsewhere: order.owed(), ..Refund::new(refund, 0, Actor::Staff(staff), reason, self.now.at) };
        self.change_order(id, |order| {
            order.make_up(u64::MAX);
            push_exact(&mut order.refunds, record);
        });
        self.schedule_refunds(id);
        self.emit_refund(id, refund, RefundState::Done);
        Ok(SeatOutcome::Voided { order: id, refund: 0, currency: self.sale.terms.currency })
    }

    /// Records that the provider cancelled a failed attempt, or the reservation of a fully refunded order. That order's refunds are done,
    /// because no money was captured.
    pub(crate) fn mark_voided(&mut self, order: OrderId, attempt: AttemptId) -> Decision {
        let (known, step) = self.attempt(order, attempt, AttemptState::Voided)?;
        if let Some(failed) = known.attempts.iter().find(|known| known.id == attempt && known.state == AttemptState::Failed) {
            if !failed.must_cancel {
                return Ok((SeatOutcome::Done, true));
            }
            self.change_attempt(order, attempt, |attempt| attempt.must_cancel = false);
            return Ok((SeatOutcome::Done, false));
        }
        match step {
            Move::Repeat => return Ok((SeatOutcome::Done, true)),
            Move::Refused => return Err(wrong("the attempt is not authorized, or already captured")),
            Move::Moves if !known.is_fully_refunded() => return Err(wrong("the order is still valid: capture the money instead")),
            Move::Moves => (),
        }
        self.change_attempt(order, attempt, |attempt| attempt.state = AttemptState::Voided);
        self.close_refunds(order, RefundState::Done, "");
        Ok((SeatOutcome::Done, false))
    }

    /// Records that the reserved money could not be captured. Voids the tickets and frees their seats.
    pub(crate) fn mark_capture_failed(&mut self, order: OrderId, attempt: AttemptId, code: &str) -> Decision {
        let (known, step) = self.attempt(order, attempt, AttemptState::CaptureFailed)?;
        match step {
            Move::Repeat => return Ok((SeatOutcome::Done, true)),
            Move::Refused => return Err(wrong("the attempt is not authorized, or already captured")),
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
            order.state = OrderState::Cancelled;
        });
        Ok((SeatOutcome::Done, false))
    }

    /// Ends all open refunds of an order in the same state.
    fn close_refunds(&mut self, id: OrderId, state: RefundState, code: &str) {
        let Some(order) = self.sale.orders.get(&id) else { return };
        let open = order.refunds.iter().filter(|refund| refund.state == RefundState::Requested);
        let open: Vec<RefundId> = open.map(|refund| refund.id).collect();
        self.change_order(id, |order| {
            for refund in order.refunds.iter_mut().filter(|refund| open.contains(&refund.id)) {
                (refund.state, refund.code) = (state, code.into());
            }
        });
        self.schedule_refunds(id);
        open.into_iter().for_each(|refund| self.emit_refund(id, refund, state));
    }

    pub(super) fn schedule_refunds(&mut self, order: OrderId) {
        if let Some(order) = self.sale.orders.get(&order) {
            self.agenda.note_refunds(self.sale.id, order);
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
            Delivery::Order(_) | Delivery::SeatsHeld { .. } | Delivery::Incident { .. } | Delivery::WaitlistEnded { .. } => None,
        }));
    }
}

/// The ordinals of the tickets that a refund voids, ascending.
fn ordinals(order: &Order, wanted: &RefundRequest<'_>) -> Result<Vec<u16>, Rejection> {
    let mut ordinals: Vec<u16> = match (wanted.tickets, wanted.amount) {
        ([], Some(_)) => Vec::new(),
        ([], None) => order.valid_ordinals(),
        (named, _) => named.iter().map(|&ticket| order_of(ticket).1).collect(),
    };
    ordinals.sort_unstable();
    for &ordinal in &ordinals {
        let ticket = order.tickets.get(usize::from(ordinal)).ok_or_else(|| not_found("ticket"))?;
        if ticket.void {
            return Err(wrong("a ticket is already void"));
        }
    }
    if !order.is_confirmed() || (ordinals.is_empty() && wanted.amount.is_none() && wanted.owed(order) == 0) {
        return Err(wrong("the order has no tickets to refund"));
    }
    Ok(ordinals)
}
