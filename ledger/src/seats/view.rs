//! Queries of readers and workers. Nothing here changes the ledger.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::schedule::Agenda;
use super::{EventSale, OrderView, SeatLedger};
use crate::command::Delivery;
use crate::ids::{AttemptId, EventId, HoldId, OrderId, PlanHash, RefundId, TicketId, UserId};
use crate::orders::{OpenAttempt, OpenRefund};
use crate::outbox::Outbox;
use crate::outcome::HoldInfo;
use crate::states::{AttemptState, RefundState, SaleState};
use crate::tickets::TicketRecord;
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

    /// A hold as its owner sees it. Ended holds are kept for a day.
    pub fn hold(&self, event: EventId, hold: HoldId) -> Option<HoldInfo> {
        self.event(event)?.hold(hold, self.now)
    }

    pub fn order(&self, event: EventId, order: OrderId) -> Option<OrderView> {
        self.event(event)?.order(order)
    }

    pub fn ticket(&self, event: EventId, ticket: TicketId) -> Option<TicketRecord> {
        self.event(event)?.ticket(ticket)
    }

    /// A frozen copy of an event's sale. Reading all of it does not block the application of entries.
    pub fn frozen(&self, event: EventId) -> Option<Arc<EventSale>> {
        self.events.get(&event).cloned()
    }

    /// Finds a ticket whose event is not known.
    pub fn find_ticket(&self, ticket: TicketId) -> Option<(EventId, TicketRecord)> {
        self.events.values().find_map(|sale| Some((sale.id, sale.ticket(ticket)?)))
    }

    /// Tickets of all events that are offered to this e-mail address.
    pub fn offers_to(&self, email: &str) -> Vec<TicketRecord> {
        let events = self.events.values();
        events.flat_map(|sale| sale.offers_to(email, self.now.at).into_iter().filter_map(|ticket| sale.ticket(ticket))).collect()
    }

    /// Payment attempts that need the payment worker: at most `pinned` that keep seats pinned, then at most `owed` whose money must be
    /// captured or voided. Each kind is ordered by id. The cost is proportional to the size of the result.
    pub fn open_attempts(&self, pinned: usize, owed: usize) -> Vec<OpenAttempt> {
        match &self.agenda {
            Some(agenda) => self.attempts_of(agenda, pinned, owed),
            None => self.attempts_of(&Agenda::of(&self.events), pinned, owed),
        }
    }

    /// One payment attempt, if it still needs the payment worker.
    pub fn open_attempt(&self, event: EventId, order: OrderId, attempt: AttemptId) -> Option<OpenAttempt> {
        let sale = self.event(event)?;
        let order = sale.orders.get(&order)?;
        let attempt = order.attempts.iter().find(|known| known.id == attempt && known.is_open())?.clone();
        let (total, currency) = (order.total, sale.terms.currency);
        let must_cancel = match attempt.state {
            AttemptState::Authorized => order.is_fully_refunded(),
            AttemptState::Cancelling => true,
            _ => sale.head.state == SaleState::Cancelled,
        };
        Some(OpenAttempt { event, order: order.id, user: order.user, total, currency, attempt, must_cancel })
    }

    /// Refunds to request from the provider, ordered by id, at most `max`. Their payments have been captured.
    pub fn open_refunds(&self, max: usize) -> Vec<OpenRefund> {
        match &self.agenda {
            Some(agenda) => self.refunds_of(agenda, max),
            None => self.refunds_of(&Agenda::of(&self.events), max),
        }
    }

    /// Like [`SeatLedger::open_refunds`], for one order.
    pub fn open_refunds_of(&self, event: EventId, order: OrderId) -> Vec<OpenRefund> {
        let Some(known) = self.event(event).and_then(|sale| sale.orders.get(&order)) else { return Vec::new() };
        let open = known.refunds.iter().filter(|refund| refund.state == RefundState::Requested);
        open.filter_map(|refund| self.open_refund(event, order, refund.id)).collect()
    }

    /// The first cancelled event with orders that still have to be refunded.
    pub fn refund_backlog(&self) -> Option<EventId> {
        let first = |agenda: &Agenda| agenda.backlog.first().map(|first| first.0);
        self.agenda.as_ref().map_or_else(|| first(&Agenda::of(&self.events)), first)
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

    fn refunds_of(&self, agenda: &Agenda, max: usize) -> Vec<OpenRefund> {
        let open = agenda.refunds.iter().filter_map(|&(refund, event, order)| self.open_refund(event, order, refund));
        open.take(max).collect()
    }

    fn open_refund(&self, event: EventId, order: OrderId, refund: RefundId) -> Option<OpenRefund> {
        let sale = self.event(event)?;
        let known = sale.orders.get(&order)?;
        let paid = known.attempts.last().filter(|last| last.state == AttemptState::Captured)?;
        let amount = known.refund(refund)?.amount;
        Some(OpenRefund {
            event,
            order,
            attempt: paid.id,
            reference: paid.reference.clone(),
            method: paid.method.clone(),
            total: known.total,
            currency: sale.terms.currency,
            refund,
            amount,
        })
    }

    fn attempts_of(&self, agenda: &Agenda, pinned: usize, owed: usize) -> Vec<OpenAttempt> {
        let attempts = agenda.pinned.iter().take(pinned).chain(agenda.owed.iter().take(owed));
        attempts.filter_map(|&(attempt, event, order)| self.open_attempt(event, order, attempt)).collect()
    }
}
