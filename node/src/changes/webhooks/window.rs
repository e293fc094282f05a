//! The messages that one webhook has yet to get from one group, and which of them may be sent now.
//! Messages about the same [`Subject`] go one after the other, and all others side by side. It does
//! no I/O.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use boxoffice_ledger::ids::{EventId, HoldId, OrderId, TicketId};
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::plan::{LevelIndex, SeatIndex};
use tokio::time::Instant;

use super::Sent;

/// The number of concurrent requests starts here, and grows by one with each success.
const CONCURRENCY_FIRST: usize = 4;
/// An order has about ten messages, so a receiver that needs 100 ms gets 60 orders a second.
const CONCURRENCY_MAX: usize = 64;
/// No further changes are read while so many messages are ready, or so many wait in all.
const READY_MAX: usize = 4 * CONCURRENCY_MAX;
const MESSAGES_MAX: usize = 20_000;
/// The receiver is down if this many new messages fail in a row, and twice as many as it gets at a
/// time. It then gets one request at a time. Retries do not count: their messages may be to blame.
const OUTAGE_FAILURES: u32 = 16;
const OUTAGE_PAUSE: Duration = Duration::from_secs(1);
/// The pause after a message's first failure, and the longest one. Each failure doubles it.
const RETRY_FIRST: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(3_600);

/// What a change is about. The changes of one subject are delivered in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    Event(EventId),
    Price(EventId, LevelIndex),
    Seat(EventId, SeatIndex),
    Hold(HoldId),
    Order(OrderId),
    Ticket(TicketId),
}

impl Subject {
    /// The counts of an area have none: each sale changes them, so they would all stand in line.
    pub fn all_of(change: &Change) -> Vec<Self> {
        match *change {
            Change::CatalogEvent { event, .. } | Change::Sale { event, .. } => {
                vec![Self::Event(event)]
            }
            Change::Price { event, level, .. } => vec![Self::Price(event, level)],
            Change::Seats { event, ref seats, .. } => {
                seats.iter().map(|&seat| Self::Seat(event, seat)).collect()
            }
            Change::Hold { hold, .. } => vec![Self::Hold(hold)],
            Change::Order { order, .. }
            | Change::Refund { order, .. }
            | Change::Dispute { order, .. } => vec![Self::Order(order)],
            Change::Ticket { ticket, .. } => vec![Self::Ticket(ticket)],
            _ => Vec::new(),
        }
    }
}

/// A message that has not arrived yet.
pub struct Waiting<M> {
    pub message: M,
    /// The number of its tries that have failed.
    pub failures: u32,
    /// Set from its first failure on.
    pub retry_at: Option<Instant>,
    /// The end of the pause that the receiver has asked for at its last failure.
    not_before: Option<Instant>,
    subjects: Vec<Subject>,
    /// The number of earlier messages that it waits for.
    predecessors: usize,
    successors: BTreeSet<u64>,
}

/// Messages are numbered in the order of their changes.
pub struct Window<M> {
    messages: BTreeMap<u64, Waiting<M>>,
    next_number: u64,
    /// The last waiting message of each subject.
    last: BTreeMap<Subject, u64>,
    /// Those that wait for no other, and have not been tried.
    ready: BTreeSet<u64>,
    retries: BTreeSet<(Instant, u64)>,
    in_flight: usize,
    concurrency: usize,
    failures_in_a_row: u32,
    /// Set during an outage.
    paused_until: Option<Instant>,
    /// The end of a pause for all messages. Unlike an outage, no success ends it early.
    deferred_until: Option<Instant>,
}

impl<M> Default for Window<M> {
    fn default() -> Self {
        Self {
            messages: BTreeMap::new(),
            next_number: 0,
            last: BTreeMap::new(),
            ready: BTreeSet::new(),
            retries: BTreeSet::new(),
            in_flight: 0,
            concurrency: CONCURRENCY_FIRST,
            failures_in_a_row: 0,
            paused_until: None,
            deferred_until: None,
        }
    }
}

impl<M> Window<M> {
    pub fn has_room(&self) -> bool {
        self.ready.len() < READY_MAX && self.messages.len() < MESSAGES_MAX
    }

    /// The oldest message that has not arrived.
    pub fn oldest(&self) -> Option<&Waiting<M>> {
        self.messages.values().next()
    }

    /// Adds a message that has failed so often before.
    pub fn push(&mut self, message: M, subjects: Vec<Subject>, failures: u32) {
        let number = self.next_number;
        self.next_number += 1;
        let mut predecessors = 0;
        for &subject in &subjects {
            let last = self.last.insert(subject, number);
            if let Some(last) = last.and_then(|last| self.messages.get_mut(&last)) {
                predecessors += usize::from(last.successors.insert(number));
            }
        }
        if predecessors == 0 {
            self.ready.insert(number);
        }
        let successors = BTreeSet::new();
        let waiting = Waiting {
            message,
            failures,
            retry_at: None,
            not_before: None,
            subjects,
            predecessors,
            successors,
        };
        self.messages.insert(number, waiting);
    }

    /// Starts no request before this time.
    pub fn defer(&mut self, until: Instant) {
        self.deferred_until = self.deferred_until.max(Some(until));
    }

    /// The next message to send, with its number for [`Window::finish`].
    pub fn start(&mut self, now: Instant) -> Option<(u64, &M)> {
        if self.is_full() || self.paused_until.max(self.deferred_until) > Some(now) {
            return None;
        }
        // During an outage, a new message is the better test: the failed ones may be to blame.
        let is_retry = self.retries.first().is_some_and(|(at, _)| *at <= now)
            && (self.paused_until.is_none() || self.ready.is_empty());
        let number = if is_retry { self.retries.pop_first()?.1 } else { self.ready.pop_first()? };
        self.in_flight += 1;
        Some((number, &self.messages.get(&number)?.message))
    }

    /// When [`Window::start`] has a message, unless a request ends before.
    pub fn next_start(&self) -> Option<Instant> {
        let retry = self.retries.first().map(|(at, _)| *at).filter(|_| self.ready.is_empty());
        let has_message = retry.is_some() || !self.ready.is_empty();
        let pause = self.paused_until.max(self.deferred_until);
        retry.max(pause).filter(|_| has_message && !self.is_full())
    }

    /// Records the result of a try. Returns the number of the message's tries. `entropy` spreads
    /// the retries over the second half of their pause.
    pub fn finish(&mut self, number: u64, sent: &Sent, now: Instant, entropy: u16) -> u32 {
        self.in_flight -= 1;
        let Some(waiting) = self.messages.get_mut(&number) else { return 0 };
        let tries = waiting.failures.saturating_add(1);
        if sent.is_delivered() {
            self.remove(number);
            self.speed_up(now);
            return tries;
        }

        let pause = RETRY_FIRST.saturating_mul(1 << waiting.failures.min(16)).min(RETRY_MAX);
        let spread =
            |pause: Duration| pause / 2 + pause / 2 * u32::from(entropy) / u32::from(u16::MAX);
        // After a pause for all, the others go first: this message may cause the next pause.
        waiting.not_before = sent.retry_after.map(|asked| now + asked + spread(RETRY_FIRST));
        let retry_at = (now + spread(pause)).max(waiting.not_before.unwrap_or(now));
        waiting.failures = tries;
        waiting.retry_at = Some(retry_at);
        self.retries.insert((retry_at, number));
        self.failures_in_a_row = self.failures_in_a_row.saturating_add((tries == 1).into());
        if let Some(pause) = sent.pause_for_all() {
            self.defer(now + pause);
        }
        if sent.is_overload() {
            self.concurrency = self.concurrency.div_ceil(2);
        }
        if self.failures_in_a_row >= OUTAGE_FAILURES.max(2 * self.concurrency as u32) {
            self.concurrency = 1;
            self.paused_until = Some(now + OUTAGE_PAUSE);
        }
        tries
    }

    fn is_full(&self) -> bool {
        self.in_flight >= self.concurrency
    }

    fn speed_up(&mut self, now: Instant) {
        self.concurrency = CONCURRENCY_MAX.min(self.concurrency + 1);
        self.failures_in_a_row = 0;
        if self.paused_until.take().is_some() {
            let earliest = |number| self.messages.get(&number)?.not_before;
            let due = |&(_, number): &(Instant, u64)| (earliest(number).unwrap_or(now), number);
            self.retries = self.retries.iter().map(due).collect();
        }
    }

    fn remove(&mut self, number: u64) {
        let Some(done) = self.messages.remove(&number) else { return };
        for subject in done.subjects {
            if self.last.get(&subject) == Some(&number) {
                self.last.remove(&subject);
            }
        }
        for next in done.successors {
            let Some(waiting) = self.messages.get_mut(&next) else { continue };
            waiting.predecessors -= 1;
            if waiting.predecessors == 0 {
                self.ready.insert(next);
            }
        }
    }
}

#[cfg(test)]
mod tests;
