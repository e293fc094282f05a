//! From a hold to tickets: pin, authorize, confirm. Also what happens when the provider declines or
//! does not respond in time.
//!
//! `PayBegin` pins the seats, so that they cannot expire. `Confirm` sells them in one entry. After
//! `PayFail`, or the attempt's deadline, the buyer can try again while attempts and time are left.
//! Messages about an attempt carry no request id. They are recognised by order and attempt, and a
//! repeat gets the first reply, marked as replayed.
//!
//! The first reference that is recorded for an attempt is its only one. If the provider has the
//! attempt twice, the other is cancelled.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::command::Delivery;
use crate::ids::{AttemptId, HoldId, OrderId, UserId};
use crate::model::orders::Actor;
use crate::model::orders::{
    Attempt, BANK_TIME_MIN, InPerson, Move, Order, OrderFee, QUEUE_TIME, RESPONSE_TIME, Tender,
    Ticket, TicketPlace, failure, push_exact,
};
use crate::model::ticket_types::TicketQuote;
use crate::outcome::{Rejection, Reply, SeatOutcome, StateReason};
use crate::seats::booking::lifecycle::not_found;
use crate::seats::records::Hold;
use crate::seats::transaction::Transaction;
use crate::states::{AttemptState, HoldEnd, HoldState, OrderState, SaleState, SeatState};
use crate::time::{Millis, Now};

/// The result of a rule that recognises repeats itself.
pub(crate) type Decision = Result<Reply<SeatOutcome>, Rejection>;

/// How an order is paid when it is sold.
enum Payment<'a> {
    /// The total is zero.
    Free,
    /// By this attempt, which is authorized under this reference at the provider, and with this
    /// card. An empty reference keeps the known one.
    Attempt(AttemptId, &'a str, Option<u64>, Option<Tender>),
    /// At the box office, by this buyer.
    InPerson(UserId, InPerson),
}

impl Transaction<'_> {
    /// Pins a hold and starts a payment attempt. A total of zero is confirmed at once.
    pub(crate) fn pay_begin(
        &mut self,
        id: HoldId,
        user: UserId,
        order: OrderId,
        attempt: AttemptId,
        method: &str,
        expect_total: Option<u64>,
    ) -> Result<SeatOutcome, Rejection> {
        let hold = self.active_hold(id, Actor::User(user))?.clone();
        if hold.is_in_person() {
            return Err(StateReason::InPerson
                .refusal("the hold was made at the box office: pay it with in_person"));
        }

        let order = match hold.order {
            Some(order) => self.check_can_retry(order, attempt)?,
            None if self.sale.orders.contains(&order) => {
                return Err(wrong("an order with this id exists"));
            }
            None => order,
        };
        self.check_total(hold.total(), expect_total)?;
        if hold.total() == 0 {
            return self.sell(&hold, order, Payment::Free);
        }
        if hold.order.is_none() {
            self.add_order(new_order(&hold, order));
        }
        self.move_items(hold.items.as_slice(), SeatState::Held, SeatState::Pinned, id.0);
        self.change_hold(id, |hold| {
            hold.state = HoldState::Paying;
            hold.order = Some(order);
        });
        let deadline = self.now.steady.plus(RESPONSE_TIME);
        let new = Attempt {
            method: method.into(),
            deadline,
            ..Attempt::new(attempt, AttemptState::Created, self.now)
        };
        self.change_order(order, |order| push_exact(&mut order.attempts, new));
        self.change_attempt(order, attempt, |_| ());
        match self.sale.hold(id, self.now) {
            Some(info) => Ok(SeatOutcome::Paying(info)),
            None => Err(not_found("hold")),
        }
    }

    /// Sells the seller's hold to a buyer, who pays at the box office.
    pub(crate) fn sell_in_person(
        &mut self,
        id: HoldId,
        order: OrderId,
        buyer: UserId,
        sale: InPerson,
        expect_total: Option<u64>,
    ) -> Result<SeatOutcome, Rejection> {
        let hold = self.active_hold(id, Actor::User(sale.seller))?.clone();
        self.check_not_over(hold.extras.as_ref().and_then(|extras| extras.sales_end))?;
        if hold.replaces().is_some() {
            return Err(
                StateReason::NotInPerson.refusal("the hold replaces tickets: pay it online")
            );
        }
        if hold.order.is_some() {
            return Err(StateReason::PaymentStarted.refusal(
                "an online payment has been started for the hold: release it, and hold the \
                 seats again",
            ));
        }
        if self.sale.orders.contains(&order) {
            return Err(wrong("an order with this id exists"));
        }
        self.check_code_for(&hold, buyer)?;
        if sale.tender != Tender::Free {
            self.check_total(hold.total(), expect_total)?;
        }
        self.sell(&hold, order, Payment::InPerson(buyer, sale))
    }

    /// Sells what an authorized attempt pays for. Fails the attempt instead if its card is beyond
    /// its limit.
    pub(crate) fn confirm(
        &mut self,
        order: OrderId,
        attempt: AttemptId,
        authorized: u64,
        reference: &str,
        card: Option<u64>,
        tender: Option<Tender>,
    ) -> Decision {
        let (known, step) = self.attempt(order, attempt, AttemptState::Authorized)?;
        if authorized != known.total {
            return Err(Rejection::AmountMismatch { expected: known.total });
        }
        match step {
            Move::Repeat => Ok(Reply::repeat(SeatOutcome::Confirmed(
                known.confirmation(self.sale.terms.currency),
            ))),
            Move::Refused => {
                Err(wrong("the attempt already failed: void its authorization at the provider"))
            }
            Move::Moves
                if known.attempts.last().is_some_and(|last| is_duplicate(last, reference)) =>
            {
                Err(wrong(
                    "the attempt has another reference: void this authorization at the provider",
                ))
            }
            Move::Moves => {
                let hold = self
                    .sale
                    .hold_of(known)
                    .filter(|hold| hold.state == HoldState::Paying)
                    .cloned();
                let hold = hold.ok_or_else(|| wrong("the order's hold is not being paid"))?;
                let count = hold.items.count();
                let limited = card.filter(|_| hold.reservation().is_none());
                if limited.is_some_and(|card| self.sale.exceeds_card_limit(card, count)) {
                    self.record_reference(order, attempt, reference, None)?;
                    return self.pay_fail(order, attempt, failure::CARD_LIMIT);
                }
                self.sell(&hold, order, Payment::Attempt(attempt, reference, card, tender))
                    .map(Reply::first)
            }
        }
    }

    /// Records that an attempt failed for good. The buyer can try again, or the hold ends if no
    /// attempts or time are left.
    pub(crate) fn pay_fail(&mut self, order: OrderId, attempt: AttemptId, code: &str) -> Decision {
        let (known, step) = self.attempt(order, attempt, AttemptState::Failed)?;
        if step == Move::Refused {
            return Err(wrong("the attempt is already authorized and cannot fail"));
        }
        let hold_id = self.sale.hold_of(known).ok_or_else(|| not_found("hold"))?.id;
        if step == Move::Moves {
            self.fail_attempt(order, code);
        }
        self.hold_outcome(hold_id).map(|outcome| Reply { outcome, replayed: step == Move::Repeat })
    }

    /// Fails an order's live attempt because its deadline has passed.
    pub(crate) fn give_up(&mut self, order: OrderId) {
        let last = self.sale.orders.get(&order).and_then(|order| order.attempts.last());
        let is_at_bank = last.is_some_and(|last| last.state == AttemptState::RequiresAction);
        self.fail_attempt(
            order,
            if is_at_bank { failure::TIMED_OUT } else { failure::PROVIDER_ERROR },
        );
    }

    /// Fails an order's live attempt, and unpins its seats. The payment worker then cancels it at
    /// the provider.
    pub(crate) fn fail_attempt(&mut self, id: OrderId, code: &str) {
        let Some(last) = self
            .sale
            .orders
            .get(&id)
            .and_then(|order| order.attempts.last())
            .filter(|last| last.is_live())
        else {
            return;
        };
        self.change_attempt(id, last.id, |attempt| {
            attempt.state = AttemptState::Failed;
            attempt.code = code.into();
            attempt.action = None;
            attempt.must_cancel = !attempt.reference.is_empty();
        });
        let Some(order) = self.sale.orders.get(&id) else { return };
        self.unpin(order.hold, order.has_attempts_left());
    }

    /// Returns a pinned hold to its owner after a payment did not succeed. Ends the hold instead if
    /// the sale is cancelled, or if no attempts or time are left.
    fn unpin(&mut self, id: HoldId, has_attempts_left: bool) {
        let Some(hold) = self.sale.holds.get(&id).cloned() else { return };
        let ttl = self.sale.terms.hold_ttl;
        let limit = hold.hard_limit(ttl);
        self.extend_session_after_failure(hold.user);
        if self.sale.head.state == SaleState::Cancelled {
            self.end_hold(id, HoldEnd::EventCancelled);
        } else if self.now.steady >= limit {
            self.end_hold(id, HoldEnd::Expired);
        } else if !has_attempts_left {
            self.end_hold(id, HoldEnd::PaymentsFailed);
        } else {
            self.move_items(hold.items.as_slice(), SeatState::Pinned, SeatState::Held, id.0);
            let until = self.now.steady.plus(ttl).min(limit).max(hold.expires_at);
            self.change_hold(id, |hold| {
                hold.state = HoldState::Active;
                hold.expires_at = until;
            });
        }
    }

    /// Records that the provider's response was lost. It has no effect once another response is
    /// known.
    pub(crate) fn pay_unknown(&mut self, order: OrderId, attempt: AttemptId) -> Decision {
        let (_, step) = self.attempt(order, attempt, AttemptState::Unknown)?;
        if step == Move::Moves {
            let now = self.now.steady;
            self.change_attempt(order, attempt, |attempt| {
                attempt.enter(AttemptState::Unknown, now)
            });
        }
        Ok(Reply { outcome: SeatOutcome::Done, replayed: step != Move::Moves })
    }

    /// Lets an attempt wait for the provider's rate limit. It has no effect once the provider is
    /// known to have the attempt.
    pub(crate) fn queue_attempt(&mut self, order: OrderId, attempt: AttemptId) -> Decision {
        let (known, step) = self.attempt(order, attempt, AttemptState::Queued)?;
        let Some(hold) = self.sale.hold_of(known).filter(|_| step == Move::Moves) else {
            return Ok(Reply::repeat(SeatOutcome::Done));
        };
        let limit = hold.hard_limit(self.sale.terms.hold_ttl).plus(QUEUE_TIME);
        self.change_attempt(order, attempt, |attempt| {
            attempt.state = AttemptState::Queued;
            attempt.deadline = limit.max(attempt.deadline);
        });
        Ok(Reply::first(SeatOutcome::Done))
    }

    /// Records the provider's reference of an attempt. `action` is the URL at which the buyer must
    /// act, and how long they may take from the start of the attempt. A late message changes
    /// nothing, except that a failed attempt learns what to cancel.
    pub(crate) fn record_reference(
        &mut self,
        order: OrderId,
        id: AttemptId,
        reference: &str,
        action: Option<(&str, Millis)>,
    ) -> Decision {
        let to =
            if action.is_some() { AttemptState::RequiresAction } else { AttemptState::Unknown };
        let (known, step) = self.attempt(order, id, to)?;
        let before = known
            .attempts
            .iter()
            .find(|attempt| attempt.id == id)
            .ok_or_else(|| not_found("attempt"))?;
        let mut attempt = before.clone();
        if attempt.reference.is_empty() && !reference.is_empty() {
            attempt.reference = reference.into();
            attempt.must_cancel = attempt.state == AttemptState::Failed;
        }
        if step == Move::Moves {
            attempt.enter(to, self.now.steady);
        }
        if let Some((url, time)) = action.filter(|_| attempt.state == AttemptState::RequiresAction)
        {
            let limit = self
                .sale
                .hold_of(known)
                .map_or(attempt.begun, |hold| hold.hard_limit(self.sale.terms.hold_ttl));
            attempt.deadline =
                attempt.begun.plus(time).min(limit.max(attempt.begun.plus(BANK_TIME_MIN)));
            attempt.action = Some(url.into());
        }
        if attempt == *before || is_duplicate(before, reference) {
            return Ok(Reply::repeat(SeatOutcome::Done));
        }
        self.change_attempt(order, id, |known| *known = attempt);
        Ok(Reply::first(SeatOutcome::Done))
    }

    /// Records that the money was captured.
    pub(crate) fn mark_captured(&mut self, order: OrderId, attempt: AttemptId) -> Decision {
        match self.attempt(order, attempt, AttemptState::Captured)?.1 {
            Move::Repeat => Ok(Reply::repeat(SeatOutcome::Done)),
            Move::Refused => Err(wrong("the attempt was never authorized")),
            Move::Moves => {
                self.change_attempt(order, attempt, |attempt| {
                    attempt.state = AttemptState::Captured
                });
                Ok(Reply::first(SeatOutcome::Done))
            }
        }
    }

    /// An order, and the effect of a message that its attempt reached `state`. Only the last
    /// attempt can change: the earlier ones have failed.
    pub(crate) fn attempt(
        &self,
        order: OrderId,
        attempt: AttemptId,
        state: AttemptState,
    ) -> Result<(&Order, Move), Rejection> {
        let order = self.sale.orders.get(&order).ok_or_else(|| not_found("order"))?;
        let place = order.attempt(attempt).ok_or_else(|| not_found("attempt"))?;
        Ok((order, order.attempts[place].step(state)))
    }

    /// Checks that the hold's order can take another attempt.
    fn check_can_retry(&self, id: OrderId, attempt: AttemptId) -> Result<OrderId, Rejection> {
        let order = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        if order.state != OrderState::AwaitingPayment || !order.has_attempts_left() {
            return Err(
                StateReason::TooManyPayments.refusal("the order accepts no further attempts")
            );
        }
        if order.attempt(attempt).is_some() {
            return Err(wrong("an attempt with this id exists"));
        }
        Ok(id)
    }

    /// Sells a hold in one entry: marks its seats as sold, issues tickets and a receipt number,
    /// updates the counters and fills the outbox.
    fn sell(
        &mut self,
        hold: &Hold,
        id: OrderId,
        payment: Payment<'_>,
    ) -> Result<SeatOutcome, Rejection> {
        let (buyer, is_given_away) = match payment {
            Payment::InPerson(buyer, sale) => (buyer, sale.tender == Tender::Free),
            Payment::Free | Payment::Attempt(..) => (hold.user, false),
        };
        let total = if is_given_away { 0 } else { hold.total() };
        let tickets = self.issue(hold, id, total);
        self.count_tickets(hold, buyer);
        self.mark_collected(hold);
        let Now { at, steady, .. } = self.now;
        self.change_hold(hold.id, |hold| {
            hold.state = HoldState::Converted;
            hold.ended_at = steady;
            hold.order = Some(id);
        });
        let receipt = self.next_receipt();
        let tax = self.sale.terms.tax;
        let fee =
            OrderFee::of_sale(self.sale.terms.booking_fee, self.sale.bundle().is_some(), total);
        let confirm = |order: &mut Order| {
            order.state = OrderState::Confirmed;
            order.receipt = receipt;
            order.tax = tax;
            order.fee = fee;
            order.revision = 1;
            order.confirmed_at = at;
            order.tickets = tickets.into();
        };
        let origin = hold.origin.map_or(0, |origin| origin.0);
        match payment {
            Payment::Free if !self.sale.orders.contains(&id) => {
                let mut order = Order { card: origin, ..new_order(hold, id) };
                confirm(&mut order);
                self.add_order(order);
            }
            Payment::InPerson(_, sale) => {
                let mut order = Order {
                    user: buyer,
                    total,
                    in_person: Some(Arc::new(sale)),
                    ..new_order(hold, id)
                };
                confirm(&mut order);
                self.add_order(order);
            }
            Payment::Free => self.change_order(id, |order| {
                order.card = origin;
                confirm(order);
            }),
            Payment::Attempt(attempt, reference, card, tender) => {
                self.change_order(id, |order| {
                    order.card = card.unwrap_or(0);
                    order.online_tender = tender;
                    confirm(order);
                });
                self.change_attempt(id, attempt, |attempt| {
                    attempt.state = AttemptState::Authorized;
                    attempt.action = None;
                    if !reference.is_empty() {
                        attempt.reference = reference.into();
                    }
                });
            }
        }
        self.deliver_sale(id)
    }

    /// Counts the seats and places of a hold as tickets of the buyer.
    fn count_tickets(&mut self, hold: &Hold, buyer: UserId) {
        let count = hold.items.count();
        self.count_sale(hold, buyer);
        self.sale.count_origin(hold.origin, -i64::from(count));
        self.update_demand(hold.id, false);
        self.mark_bought(hold.user);
        let kept = if buyer == hold.user { count } else { 0 };
        self.count_user(hold.user, |has| {
            has.held = has.held.saturating_sub(count);
            has.owned = has.owned.saturating_add(kept);
        });
        if kept == 0 {
            self.count_user(buyer, |has| has.owned = has.owned.saturating_add(count));
        }
    }

    /// Sends a new order and its tickets to the buyer's group.
    pub(crate) fn deliver_sale(&mut self, id: OrderId) -> Result<SeatOutcome, Rejection> {
        let order = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        self.schedule.note_backlog(self.sale, order);
        let mut records = Vec::with_capacity(order.tickets.len() + 1);
        records.push(self.sale.order_delivery(order));
        for (ordinal, ticket) in order.tickets.iter().enumerate() {
            records.push(Delivery::Ticket(self.sale.ticket_record(order, ordinal as u16, ticket)));
        }
        if order.import.is_some() {
            records.iter_mut().for_each(Delivery::silence);
        }
        let buyer = order.user;
        let confirmation = order.confirmation(self.sale.terms.currency);
        self.emit_tickets(&records);
        self.deliver(buyer, records);
        Ok(SeatOutcome::Confirmed(confirmation))
    }

    /// Marks a hold's seats and places as sold. Returns their tickets in the order of its lines,
    /// which cost `total` together.
    fn issue(&mut self, hold: &Hold, order: OrderId, total: u64) -> Vec<Ticket> {
        let from =
            if hold.state == HoldState::Paying { SeatState::Pinned } else { SeatState::Held };
        let mut tickets = Vec::with_capacity(hold.items.count() as usize);
        let mut sold = Vec::with_capacity(hold.items.as_slice().len());
        let mut quotes = hold.paid_quotes(total);
        for item in hold.items.as_slice() {
            let level = match item.place {
                TicketPlace::Seat(seat) => {
                    let ticket = crate::ids::TicketId::of_order(order, tickets.len() as u16);
                    self.set_seat(
                        seat,
                        crate::seats::records::Cell::new(SeatState::Sold, ticket.0),
                    );
                    sold.push(seat);
                    self.sale.seating.level(seat)
                }
                TicketPlace::Area(area) => {
                    self.move_places(area, from, SeatState::Sold, item.count);
                    self.sale.seating.area_level(area)
                }
            };
            for TicketQuote { price, ticket_type, .. } in quotes.by_ref().take(item.count as usize)
            {
                tickets.push(Ticket {
                    place: item.place,
                    level,
                    price,
                    epoch: 1,
                    void: false,
                    ticket_type,
                });
            }
        }
        self.emit_seats(sold, from, SeatState::Sold);
        tickets
    }
}

/// Whether the provider has the attempt a second time, under this reference.
fn is_duplicate(attempt: &Attempt, reference: &str) -> bool {
    !attempt.reference.is_empty() && !reference.is_empty() && *attempt.reference != *reference
}

fn new_order(hold: &Hold, id: OrderId) -> Order {
    Order {
        total: hold.total(),
        promo: hold.promo.clone(),
        replaces: hold.replaces(),
        tier_restarts: hold.tier_restarts,
        ..Order::new(id, hold.id, hold.user)
    }
}

pub(crate) fn wrong(detail: &str) -> Rejection {
    Rejection::WrongState { detail: detail.into() }
}
