//! The schedule of an event group: what waits for time or for the payment provider. Derived from
//! the records. A clone of the ledger does not have it, and rebuilds it when it applies a command.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::deadlines::{Deadlines, Due};
use super::event::EventSale;
use crate::ids::{AttemptId, EventId, HoldId, OrderId, RefundId, TicketId};
use crate::model::orders::{Attempt, Order};
use crate::states::{AttemptState, HoldState, RefundState};
use crate::time::{Steady, Timestamp};

#[derive(Debug, Default)]
pub(crate) struct Schedule {
    /// Deadlines of Active holds.
    pub(crate) deadlines: Deadlines,
    /// Deadlines that the running command cancelled. They are removed when it ends.
    pub(crate) cancelled: Vec<Due>,
    /// Ended holds, ordered by the time of their end.
    pub(crate) ended: VecDeque<EndedHold>,
    /// Attempts that wait for the provider's rate limit, oldest first.
    pub(crate) queued: BTreeSet<(Timestamp, OrderPart<AttemptId>)>,
    /// Attempts that must be captured or cancelled.
    pub(crate) owed: BTreeSet<OrderPart<AttemptId>>,
    /// When attempts fail, unless they are decided before.
    pub(crate) give_ups: BTreeSet<AttemptDeadline>,
    /// Refunds to request from the provider, one by one.
    pub(crate) refunds: BTreeSet<OrderPart<RefundId>>,
    /// Those that were requested in bulk, such as for a cancelled event.
    pub(crate) bulk_refunds: BTreeSet<OrderPart<RefundId>>,
    /// Refunds that wait for the house's balance. They are not in `refunds`, so that they hold up
    /// none of those.
    pub(crate) unfunded: BTreeMap<OrderPart<RefundId>, Unfunded>,
    /// Refunds that are pending at the provider.
    pub(crate) pending_refunds: BTreeSet<OrderPart<RefundId>>,
    /// Orders whose buyers lack money because a refund failed.
    pub(crate) owing: BTreeSet<(EventId, OrderId)>,
    /// Orders with an undecided dispute.
    pub(crate) disputed: BTreeSet<(EventId, OrderId)>,
    /// Orders that wait for the refund of a cancelled event, or for the return of a cancelled date.
    pub(crate) backlog: BTreeSet<(EventId, OrderId)>,
    /// Paid orders that must refund the tickets which they replace.
    pub(crate) exchanges: BTreeSet<(EventId, OrderId)>,
    /// Events with a queue, a waiting list or dynamic prices.
    pub(crate) watched: BTreeSet<EventId>,
    /// Bundles and dates that have steps to take, now or at a later time.
    pub(crate) bundles: BTreeSet<EventId>,
    /// Events with a reservation that waits for its expiry.
    pub(crate) expiring: BTreeSet<EventId>,
    /// Tickets by the e-mail address that they are offered to, even if the offer has expired.
    pub(crate) offers: BTreeSet<(String, EventId, TicketId)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EndedHold {
    pub(crate) at: Steady,
    pub(crate) event: EventId,
    pub(crate) hold: HoldId,
}

/// When the last attempt of an order fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct AttemptDeadline {
    pub(crate) at: Steady,
    pub(crate) event: EventId,
    pub(crate) order: OrderId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Unfunded {
    /// In minor units.
    pub(crate) amount: u64,
    /// Otherwise the provider holds it.
    pub(crate) is_unsent: bool,
}

/// An attempt or a refund, and where to find it. Sorts by its id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct OrderPart<Id> {
    pub(crate) id: Id,
    pub(crate) event: EventId,
    pub(crate) order: OrderId,
}

impl Schedule {
    /// Builds the schedule from the records.
    pub(crate) fn of(events: &BTreeMap<EventId, Arc<EventSale>>) -> Self {
        let mut schedule = Self::default();
        let mut due = Vec::new();
        let mut ended = Vec::new();
        for (&event, sale) in events {
            schedule.note_sale(sale);
            for (&ticket, holder) in sale.book.holders.sorted() {
                schedule.offers.extend(holder.recipient().map(|to| (to, event, ticket)));
            }
            for hold in sale.holds.sorted().into_iter().map(|(_, hold)| hold) {
                if hold.state == HoldState::Active {
                    due.push(Due { at: hold.expires_at, hold: hold.id, event });
                } else if !hold.is_live() {
                    ended.push(EndedHold { at: hold.ended_at, event, hold: hold.id });
                }
            }
            for order in sale.orders.sorted().into_iter().map(|(_, order)| order) {
                order
                    .attempts
                    .iter()
                    .for_each(|attempt| schedule.note_attempt(event, order.id, attempt));
                schedule.note_refunds(event, order);
                schedule.note_exchange(event, order);
                schedule.note_backlog(sale, order);
            }
        }
        due.sort_unstable();
        due.into_iter().for_each(|due| schedule.deadlines.push(due));
        ended.sort_unstable();
        schedule.ended = ended.into();
        schedule
    }

    /// The next time at which a hold expires or an attempt is given up.
    pub(crate) fn first(&self) -> Option<Steady> {
        let give_up = self.give_ups.first().map(|due| due.at);
        self.deadlines.first().into_iter().chain(give_up).min()
    }

    /// Updates whether workers must watch a sale.
    pub(crate) fn note_sale(&mut self, sale: &EventSale) {
        let is_watched =
            sale.queue().is_some() || sale.waitlist_len() > 0 || sale.has_dynamic_pricing();
        set(&mut self.watched, sale.id, is_watched);
        set(&mut self.bundles, sale.id, sale.has_bundle_work());
        set(&mut self.expiring, sale.id, !sale.expiries.is_empty());
    }

    /// Updates the entries of an attempt. The caller has removed its previous deadline.
    pub(crate) fn note_attempt(&mut self, event: EventId, order: OrderId, attempt: &Attempt) {
        let key = OrderPart { id: attempt.id, event, order };
        set(&mut self.queued, (attempt.started_at, key), attempt.state == AttemptState::Queued);
        set(&mut self.owed, key, attempt.is_open() && !attempt.is_live());
        if attempt.is_live() {
            self.give_ups.insert(AttemptDeadline { at: attempt.deadline, event, order });
        }
    }

    pub(crate) fn note_backlog(&mut self, sale: &EventSale, order: &Order) {
        set(&mut self.backlog, (sale.id, order.id), sale.is_refund_due(order));
    }

    pub(crate) fn note_exchange(&mut self, event: EventId, order: &Order) {
        set(&mut self.exchanges, (event, order.id), order.is_exchange_due());
    }

    /// Updates the entries of an order's refunds and disputes.
    pub(crate) fn note_refunds(&mut self, event: EventId, order: &Order) {
        for refund in &order.refunds {
            let key = OrderPart { id: refund.id, event, order: order.id };
            let is_unsent = refund.is_unsent();
            let is_due = is_unsent && !refund.waits_for_funds();
            set(&mut self.refunds, key, is_due && !refund.is_bulk());
            set(&mut self.bulk_refunds, key, is_due && refund.is_bulk());
            if refund.waits_for_funds() {
                self.unfunded.insert(key, Unfunded { amount: refund.amount, is_unsent });
            } else {
                self.unfunded.remove(&key);
            }
            set(
                &mut self.pending_refunds,
                key,
                refund.state == RefundState::Requested && !refund.is_unsent(),
            );
        }
        set(&mut self.owing, (event, order.id), order.due() > 0);
        set(&mut self.disputed, (event, order.id), order.has_undecided_dispute());
    }
}

fn set<T: Ord>(all: &mut BTreeSet<T>, key: T, belongs: bool) {
    if belongs {
        all.insert(key);
    } else {
        all.remove(&key);
    }
}

/// Whether the hold is Active and has exactly this deadline.
pub(crate) fn is_live(events: &BTreeMap<EventId, Arc<EventSale>>, due: &Due) -> bool {
    let hold = events.get(&due.event).and_then(|sale| sale.holds.get(&due.hold));
    hold.is_some_and(|hold| hold.state == HoldState::Active && hold.expires_at == due.at)
}
