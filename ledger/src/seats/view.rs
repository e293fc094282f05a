//! Queries of readers and workers. Nothing here changes the ledger.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Bound::{Excluded, Unbounded};

use super::schedule::{OrderPart, Schedule};
use super::{EventSale, OpenExchange, OrderView, SeatLedger};
use crate::command::Delivery;
use crate::ids::{AttemptId, EventId, HoldId, OrderId, PlanHash, RefundId, Slot, TicketId, UserId};
use crate::model::orders::{OpenAttempt, OpenRefund, Order};
use crate::model::tickets::TicketRecord;
use crate::money::Money;
use crate::outbox::Outbox;
use crate::outcome::HoldInfo;
use crate::states::AttemptState;
use crate::time::Steady;
use crate::time::{Now, Timestamp};

impl SeatLedger {
    /// The wall time of the last applied entry.
    pub fn at(&self) -> Timestamp {
        self.now.at
    }

    /// The times of the last applied entry.
    pub fn now(&self) -> Now {
        self.now
    }

    pub fn event(&self, event: EventId) -> Option<&EventSale> {
        self.events.get(&event).map(|sale| &**sale)
    }

    /// All sales, ordered by event id.
    pub fn events(&self) -> impl Iterator<Item = &EventSale> {
        self.events.values().map(|sale| &**sale)
    }

    /// The sales that can have orders, holds or tickets whose ids have this slot.
    pub fn events_in(&self, slot: Slot) -> impl Iterator<Item = &EventSale> {
        self.events.iter().filter(move |(id, _)| id.slot() == slot).map(|(_, sale)| &**sale)
    }

    /// The sales with a queue, a waiting list or dynamic prices, ordered by event id. Other sales
    /// add nothing to the cost, except in a clone of the ledger.
    pub fn watched_events(&self) -> impl Iterator<Item = &EventSale> {
        let watched = self.with_schedule(|schedule| schedule.watched.clone());
        watched.into_iter().filter_map(|event| self.event(event))
    }

    /// The sales that can have [`EventSale::bundle_steps`], ordered by event id. Other sales add
    /// nothing to the cost, except in a clone of the ledger.
    pub fn bundle_events(&self) -> impl Iterator<Item = &EventSale> {
        let events = self.with_schedule(|schedule| schedule.bundles.clone());
        events.into_iter().filter_map(|event| self.event(event))
    }

    /// The events that have a [`EventSale::next_reservation_expiry`].
    pub fn expiring_events(&self) -> impl Iterator<Item = &EventSale> {
        let events = self.with_schedule(|schedule| schedule.expiring.clone());
        events.into_iter().filter_map(|event| self.event(event))
    }

    /// A hold as its owner sees it. Ended holds are kept for a day.
    pub fn hold(&self, event: EventId, hold: HoldId) -> Option<HoldInfo> {
        self.event(event)?.hold(hold, self.now)
    }

    pub fn order(&self, event: EventId, order: OrderId) -> Option<OrderView> {
        self.event(event)?.order(order)
    }

    /// The order that pays for a hold; `None` before its first payment.
    pub fn order_of_hold(&self, event: EventId, hold: HoldId) -> Option<&Order> {
        let sale = self.event(event)?;
        sale.order_ref(sale.holds.get(&hold)?.order?)
    }

    pub fn ticket(&self, event: EventId, ticket: TicketId) -> Option<TicketRecord> {
        self.event(event)?.ticket(ticket)
    }

    /// A frozen copy of an event's sale. Reading all of it does not block the application of
    /// entries. But while it lives, the next booking copies the sale's indexes.
    pub fn frozen(&self, event: EventId) -> Option<Arc<EventSale>> {
        self.events.get(&event).cloned()
    }

    /// Tickets of all events that are offered to this e-mail address.
    pub fn offers_to(&self, email: &str) -> Vec<TicketRecord> {
        let offered = |(event, ticket)| {
            let sale = self.event(event)?;
            sale.live_offer(ticket, self.now.at).and_then(|_| sale.ticket(ticket))
        };
        self.tickets_addressed_to(email).into_iter().filter_map(offered).collect()
    }

    /// The tickets of all events with an offer to this e-mail address, even if it has expired.
    pub fn tickets_addressed_to(&self, email: &str) -> Vec<(EventId, TicketId)> {
        self.with_schedule(|schedule| {
            let offers = schedule.offers.range((String::from(email), EventId(0), TicketId(0))..);
            let own = offers.take_while(|(to, _, _)| to == email);
            own.map(|&(_, event, ticket)| (event, ticket)).collect()
        })
    }

    /// Payment attempts that need the payment worker: at most `pinned` that keep seats pinned, then
    /// at most `owed` that must be captured or cancelled, ordered by id. The cost is proportional
    /// to the size of the result.
    pub fn open_attempts(&self, pinned: usize, owed: usize) -> Vec<OpenAttempt> {
        let mut open = self.attempts_ending_by(Steady(u64::MAX), pinned);
        self.with_schedule(|schedule| {
            open.extend(
                schedule
                    .owed
                    .iter()
                    .take(owed)
                    .filter_map(|key| self.open_attempt(key.event, key.order, key.id)),
            )
        });
        open
    }

    /// The first `max` of the attempts that are given up by this time unless they are decided.
    pub fn attempts_ending_by(&self, time: Steady, max: usize) -> Vec<OpenAttempt> {
        let last = |event, order| {
            self.open_attempt(
                event,
                order,
                self.event(event)?.orders.get(&order)?.attempts.last()?.id,
            )
        };
        self.with_schedule(|schedule| {
            schedule
                .give_ups
                .iter()
                .take_while(|due| due.at <= time)
                .take(max)
                .filter_map(|due| last(due.event, due.order))
                .collect()
        })
    }

    /// The `max` attempts that have waited longest for the provider's rate limit.
    pub fn queued_attempts(&self, max: usize) -> Vec<OpenAttempt> {
        self.with_schedule(|schedule| {
            schedule
                .queued
                .iter()
                .take(max)
                .filter_map(|(_, key)| self.open_attempt(key.event, key.order, key.id))
                .collect()
        })
    }

    /// One payment attempt, if it still needs the payment worker.
    pub fn open_attempt(
        &self,
        event: EventId,
        order: OrderId,
        attempt: AttemptId,
    ) -> Option<OpenAttempt> {
        let sale = self.event(event)?;
        let order = sale.orders.get(&order)?;
        let attempt =
            order.attempts.iter().find(|known| known.id == attempt && known.is_open())?.clone();
        let total = order.total;
        let currency = sale.terms.currency;
        let must_cancel = attempt.must_cancel
            || (attempt.state == AttemptState::Authorized && order.is_fully_refunded());
        Some(OpenAttempt {
            event,
            order: order.id,
            user: order.user,
            total,
            currency,
            attempt,
            must_cancel,
            replaces: order.replaces.as_ref().and_then(|old| old.order()),
        })
    }

    /// Refunds to request from the provider, ordered by id: at most `max` single ones, and then as
    /// many bulk ones. Their payments have been captured.
    pub fn open_refunds(&self, max: usize) -> Vec<OpenRefund> {
        self.with_schedule(|schedule| {
            let kinds = [&schedule.refunds, &schedule.bulk_refunds].into_iter();
            kinds.flat_map(|refunds| self.refunds_of(refunds, RefundId(0), max)).collect()
        })
    }

    /// The refunds that the provider has turned down for lack of funds.
    pub fn unfunded_refunds(&self) -> Vec<OpenRefund> {
        self.with_schedule(|schedule| {
            let unsent = schedule.unfunded.iter().filter(|(_, refund)| refund.is_unsent);
            unsent.filter_map(|(key, _)| self.open_refund(key.event, key.order, key.id)).collect()
        })
    }

    /// The amount of each refund that waits for funds, here or at the provider.
    pub fn unfunded_amounts(&self) -> Vec<Money> {
        self.with_schedule(|schedule| {
            let amounts = schedule.unfunded.iter().filter_map(|(key, refund)| {
                Some(Money {
                    amount: refund.amount,
                    currency: self.event(key.event)?.terms.currency,
                })
            });
            amounts.collect()
        })
    }

    /// At most `max` of the exchanges whose old tickets must be refunded.
    pub fn open_exchanges(&self, max: usize) -> Vec<OpenExchange> {
        let open = |&(event, order): &(EventId, OrderId)| self.event(event)?.open_exchange(order);
        self.with_schedule(|schedule| {
            schedule.exchanges.iter().filter_map(open).take(max).collect()
        })
    }

    /// Refunds that are pending at the provider, ordered by id: at most `max`, starting at `from`.
    pub fn pending_refunds(&self, from: RefundId, max: usize) -> Vec<OpenRefund> {
        self.with_schedule(|schedule| self.refunds_of(&schedule.pending_refunds, from, max))
    }

    /// One refund of a captured payment, in any state.
    pub fn open_refund(
        &self,
        event: EventId,
        order: OrderId,
        refund: RefundId,
    ) -> Option<OpenRefund> {
        let sale = self.event(event)?;
        let known = sale.orders.get(&order)?;
        let paid = known.captured()?;
        let refund = known.refund(refund)?.clone();
        let reference = paid.reference.clone();
        let currency = sale.terms.currency;
        Some(OpenRefund {
            event,
            order,
            attempt: paid.id,
            reference,
            currency,
            is_disputed: known.is_disputed(),
            refund,
        })
    }

    /// The number of orders whose buyers lack money because a refund failed. Money that waits at
    /// the box office is no fault.
    pub fn owing_count(&self) -> usize {
        let order = |&(event, order): &(EventId, OrderId)| self.event(event)?.order_ref(order);
        self.with_schedule(|schedule| {
            schedule
                .owing
                .iter()
                .filter_map(order)
                .filter(|order| order.in_person.is_none())
                .count()
        })
    }

    /// The number of orders with an undecided dispute.
    pub fn disputed_count(&self) -> usize {
        self.with_schedule(|schedule| schedule.disputed.len())
    }

    /// The number of an event's orders with a failed refund that is still owed.
    pub fn owing_count_of(&self, event: EventId) -> usize {
        self.with_schedule(|schedule| {
            schedule.owing.range((event, OrderId(0))..=(event, OrderId(u128::MAX))).count()
        })
    }

    /// The number of an event's orders with an undecided dispute.
    pub fn disputed_count_of(&self, event: EventId) -> usize {
        self.with_schedule(|schedule| {
            schedule.disputed.range((event, OrderId(0))..=(event, OrderId(u128::MAX))).count()
        })
    }

    /// The events with orders to refund, because they or one of their dates are cancelled.
    pub fn refund_backlog(&self) -> Vec<EventId> {
        self.with_schedule(|schedule| {
            let first = schedule.backlog.first();
            let next = |&&(event, _): &&(EventId, OrderId)| {
                schedule.backlog.range((Excluded((event, OrderId(u128::MAX))), Unbounded)).next()
            };
            core::iter::successors(first, next).map(|(event, _)| *event).collect()
        })
    }

    /// Whether the plan is stored completely, so that events can be created on it.
    pub fn has_plan(&self, plan: PlanHash) -> bool {
        self.blobs.plan(plan).is_some()
    }

    pub fn outbox(&self) -> &Outbox {
        &self.outbox
    }

    /// Targets with undelivered records, ascending.
    pub fn outbox_targets(&self) -> Vec<u32> {
        self.outbox.targets().collect()
    }

    /// The first `max` undelivered records of a target, with their sequence numbers.
    pub fn outbox_records(&self, target: u32, max: usize) -> Vec<(u64, &Delivery)> {
        self.outbox.records(target).take(max).collect()
    }

    /// Records about a user that the user's group has not acknowledged.
    pub fn undelivered(&self, user: UserId) -> Vec<Delivery> {
        self.outbox.undelivered(user)
    }

    fn with_schedule<T>(&self, select: impl FnOnce(&Schedule) -> T) -> T {
        match &self.schedule {
            Some(schedule) => select(schedule),
            None => select(&Schedule::of(&self.events)),
        }
    }

    fn refunds_of(
        &self,
        refunds: &BTreeSet<OrderPart<RefundId>>,
        from: RefundId,
        max: usize,
    ) -> Vec<OpenRefund> {
        let refunds = refunds.range(OrderPart { id: from, event: EventId(0), order: OrderId(0) }..);
        refunds.filter_map(|key| self.open_refund(key.event, key.order, key.id)).take(max).collect()
    }
}
