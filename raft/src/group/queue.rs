//! Commands that wait for a batch. The queue is bounded: commands that do not fit are refused at
//! once.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use boxoffice_cluster_config::request_tag::RequestTag;
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};
use tokio::time::Instant;
use tracing::Span;

use crate::error::ProposeError;
use crate::state_machine::Position;

/// The result of an executed command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Committed {
    /// The position of the log entry.
    pub position: Position,
    /// Position of the command in that entry, from 0.
    pub ordinal: u32,
    /// The time of the entry, in microseconds since the Unix epoch.
    pub at_us: u64,
    /// The reply of the state machine.
    pub reply: Bytes,
}

pub type Outcome = Result<Committed, ProposeError>;

/// A waiting command.
pub struct Pending {
    sequence: u64,
    pub command: Bytes,
    pub deadline: Instant,
    /// The request that the command is part of.
    pub request: RequestTag,
    /// The parent of the spans of its steps; disabled if it is not traced.
    pub span: Span,
    /// Whether the group's wall time is set back with this command, if it is ahead.
    pub resets_time: bool,
    pub reply: ReplyTo,
}

/// A new command for the queue.
pub struct Proposal {
    pub command: Bytes,
    pub deadline: Instant,
    pub request: RequestTag,
    pub span: Span,
    pub resets_time: bool,
}

/// The receiver of a command's outcome.
pub enum ReplyTo {
    /// A caller on this node.
    Caller(oneshot::Sender<Outcome>),
    /// A peer that forwarded the command together with others. The number is its place among them.
    Peer(Arc<Collector>, usize),
}

impl Pending {
    pub fn complete(self, outcome: Outcome) {
        match self.reply {
            // The caller may have given up.
            ReplyTo::Caller(caller) => drop(caller.send(outcome)),
            ReplyTo::Peer(collector, place) => collector.put(place, outcome),
        }
    }

    /// Whether a peer forwarded the command. It must not be forwarded again.
    pub fn is_forwarded(&self) -> bool {
        matches!(self.reply, ReplyTo::Peer(..))
    }

    fn is_abandoned(&self) -> bool {
        matches!(&self.reply, ReplyTo::Caller(caller) if caller.is_closed())
    }
}

/// Collects the outcomes of commands that were forwarded together.
pub struct Collector {
    inner: Mutex<Outcomes>,
}

struct Outcomes {
    outcomes: Vec<Option<Outcome>>,
    missing: usize,
    complete: Option<oneshot::Sender<()>>,
}

impl Collector {
    /// Creates a collector for `count` commands. The receiver resolves when the last outcome has
    /// arrived.
    pub fn new(count: usize) -> (Arc<Self>, oneshot::Receiver<()>) {
        let (complete, completed) = oneshot::channel();
        let outcomes = (0..count).map(|_| None).collect();
        (
            Arc::new(Self {
                inner: Mutex::new(Outcomes { outcomes, missing: count, complete: Some(complete) }),
            }),
            completed,
        )
    }

    fn put(&self, place: usize, outcome: Outcome) {
        let mut inner = self.inner.lock();
        if inner.outcomes.get(place).is_some_and(Option::is_none) {
            inner.outcomes[place] = Some(outcome);
            inner.missing -= 1;
            if inner.missing == 0
                && let Some(complete) = inner.complete.take()
            {
                let _ = complete.send(());
            }
        }
    }

    /// Takes the outcomes. Missing ones are unknown.
    pub fn take(&self) -> Vec<Outcome> {
        let outcomes = std::mem::take(&mut self.inner.lock().outcomes);
        outcomes.into_iter().map(|outcome| outcome.unwrap_or(Err(ProposeError::Unknown))).collect()
    }
}

/// The waiting commands of one group.
pub struct Queue {
    inner: Mutex<WaitingCommands>,
    waiting_max: usize,
    command_bytes_max: usize,
    /// Notified when the batcher may have something to do.
    pub wake: Notify,
    /// Number of batches in flight on the current route.
    in_flight: Mutex<Arc<AtomicUsize>>,
    in_flight_max: usize,
}

struct WaitingCommands {
    commands: VecDeque<Pending>,
    next_sequence: u64,
    /// The number of commands in the last batch.
    last_batch: usize,
    /// Set when the queue accepts no more commands.
    closed: Option<ProposeError>,
    /// Nothing is sent before this time.
    hold_until: Option<Instant>,
    /// The least time between two batches, and until when it applies.
    pace: Option<(Duration, Instant)>,
}

struct Inserted {
    /// The command's number, for [`Queue::withdraw`].
    sequence: u64,
    is_held_with_others: bool,
}

/// The result of [`Queue::drain`].
pub enum Drained {
    /// No command waits.
    Nothing,
    /// Commands wait, but must not be sent before this time.
    Held(Instant),
    /// Commands for one batch.
    Commands(Vec<Pending>),
}

/// The maximum size of one batch.
#[derive(Clone, Copy, Debug)]
pub struct BatchMax {
    pub commands: usize,
    pub bytes: usize,
}

impl Queue {
    pub fn new(waiting_max: usize, command_bytes_max: usize, in_flight_max: usize) -> Self {
        let waiting = WaitingCommands {
            commands: VecDeque::new(),
            next_sequence: 0,
            last_batch: 0,
            closed: None,
            hold_until: None,
            pace: None,
        };
        Self {
            inner: Mutex::new(waiting),
            waiting_max,
            command_bytes_max,
            wake: Notify::new(),
            in_flight: Mutex::new(Arc::new(AtomicUsize::new(0))),
            in_flight_max,
        }
    }

    /// Adds a command of a caller on this node. Returns its number for `withdraw`.
    ///
    /// # Errors
    /// All errors are definite.
    pub fn push(
        &self,
        proposal: Proposal,
    ) -> Result<(u64, oneshot::Receiver<Outcome>), ProposeError> {
        let (caller, receiver) = oneshot::channel();
        let Inserted { sequence, is_held_with_others } =
            self.insert(proposal, ReplyTo::Caller(caller))?;
        // The batcher sets a timer for the first command that is held back.
        if !is_held_with_others {
            self.wake_batcher();
        }
        Ok((sequence, receiver))
    }

    /// Adds commands that a peer forwarded. Refused ones get their outcome at once.
    pub fn push_forwarded(&self, commands: Vec<Proposal>, collector: &Arc<Collector>) {
        for (place, command) in commands.into_iter().enumerate() {
            if let Err(error) = self.insert(command, ReplyTo::Peer(collector.clone(), place)) {
                collector.put(place, Err(error));
            }
        }
        self.wake_batcher();
    }

    fn insert(&self, proposal: Proposal, reply: ReplyTo) -> Result<Inserted, ProposeError> {
        let Proposal { command, deadline, request, span, resets_time } = proposal;
        if command.len() > self.command_bytes_max {
            return Err(ProposeError::TooLarge);
        }

        let mut inner = self.inner.lock();
        if let Some(closed) = inner.closed {
            return Err(closed);
        }
        if inner.commands.len() >= self.waiting_max {
            return Err(ProposeError::Overloaded);
        }

        let sequence = inner.next_sequence;
        inner.next_sequence += 1;
        inner.commands.push_back(Pending {
            sequence,
            command,
            deadline,
            request,
            span,
            resets_time,
            reply,
        });
        let is_held_with_others = inner.hold_until.is_some() && inner.commands.len() > 1;
        Ok(Inserted { sequence, is_held_with_others })
    }

    fn wake_batcher(&self) {
        if self.has_free_slot() {
            self.wake.notify_one();
        }
    }

    /// Removes a waiting command. False if it has already been sent.
    pub fn withdraw(&self, sequence: u64) -> bool {
        let mut inner = self.inner.lock();
        // Commands are always sorted by their numbers, even after some were put back.
        match inner.commands.binary_search_by_key(&sequence, |pending| pending.sequence) {
            Ok(place) => inner.commands.remove(place).is_some(),
            Err(_) => false,
        }
    }

    /// Returns commands to the queue that were certainly not executed. Nothing is sent before
    /// `hold_until`.
    pub fn put_back(&self, commands: Vec<Pending>, hold_until: Instant) {
        let mut inner = self.inner.lock();
        if let Some(closed) = inner.closed {
            drop(inner);
            commands.into_iter().for_each(|pending| pending.complete(Err(closed)));
            return;
        }
        for pending in commands.into_iter().rev() {
            let place =
                inner.commands.partition_point(|waiting| waiting.sequence < pending.sequence);
            inner.commands.insert(place, pending);
        }
        inner.hold_until = Some(hold_until);
        drop(inner);
        self.wake.notify_one();
    }

    /// Holds back all commands until this time, or until `release`.
    pub fn hold(&self, until: Instant) {
        self.inner.lock().hold_until = Some(until);
    }

    /// Leaves at least `interval` between two batches until this time, unless the first leaves
    /// commands behind.
    pub fn pace(&self, interval: Duration, until: Instant) {
        self.inner.lock().pace = Some((interval, until));
    }

    /// Ends a hold.
    pub fn release(&self) {
        self.inner.lock().hold_until = None;
        self.wake.notify_one();
    }

    /// Takes the commands for one batch. Fails commands whose deadline has passed, and drops those
    /// whose caller has given up.
    pub fn drain(&self, max: BatchMax, now: Instant) -> Drained {
        let mut expired = Vec::new();
        let mut inner = self.inner.lock();
        if inner.commands.is_empty() {
            return Drained::Nothing;
        }
        if let Some(until) = inner.hold_until.filter(|until| *until > now) {
            return Drained::Held(until);
        }
        inner.hold_until = None;
        let mut taken = Vec::with_capacity(inner.commands.len().min(max.commands));
        let mut bytes = 0;
        while let Some(pending) = inner.commands.pop_front() {
            if pending.is_abandoned() {
                continue;
            }
            if pending.deadline <= now {
                expired.push(pending);
                continue;
            }
            if !taken.is_empty() && bytes + pending.command.len() > max.bytes {
                inner.commands.push_front(pending);
                break;
            }
            bytes += pending.command.len();
            taken.push(pending);
            if taken.len() == max.commands {
                break;
            }
        }
        inner.last_batch = taken.len();
        if inner.commands.is_empty() && !taken.is_empty() {
            inner.hold_until =
                inner.pace.filter(|(_, until)| *until > now).map(|(interval, _)| now + interval);
        }
        drop(inner);
        expired.into_iter().for_each(|pending| pending.complete(Err(ProposeError::Overloaded)));
        if taken.is_empty() { Drained::Nothing } else { Drained::Commands(taken) }
    }

    /// Refuses all forwarded commands: this node cannot execute them, and must not forward them
    /// again.
    pub fn refuse_forwarded(&self, error: ProposeError) {
        let mut inner = self.inner.lock();
        if !inner.commands.iter().any(Pending::is_forwarded) {
            return;
        }
        let (forwarded, own): (VecDeque<_>, VecDeque<_>) =
            inner.commands.drain(..).partition(Pending::is_forwarded);
        inner.commands = own;
        drop(inner);
        forwarded.into_iter().for_each(|pending| pending.complete(Err(error)));
    }

    /// Refuses all waiting commands. With `permanently`, also all later ones.
    pub fn refuse_all(&self, error: ProposeError, permanently: bool) {
        let mut inner = self.inner.lock();
        if permanently && inner.closed.is_none() {
            inner.closed = Some(error);
        }
        let commands = std::mem::take(&mut inner.commands);
        drop(inner);
        commands.into_iter().for_each(|pending| pending.complete(Err(error)));
    }

    /// Accepts commands again after `refuse_all`.
    pub fn reopen(&self) {
        self.inner.lock().closed = None;
    }

    /// Number of waiting commands.
    pub fn len(&self) -> usize {
        self.inner.lock().commands.len()
    }

    /// Whether another batch may be sent. A commit costs as much CPU time as tens of commands. So
    /// while a batch is in flight, the next one follows only if it is at least as large.
    pub fn has_free_slot(&self) -> bool {
        let in_flight = self.in_flight.lock().load(Ordering::SeqCst);
        let inner = self.inner.lock();
        in_flight == 0
            || (in_flight < self.in_flight_max && inner.commands.len() >= inner.last_batch)
    }

    /// Whether no batch is in flight and no command waits.
    pub fn is_idle(&self) -> bool {
        self.in_flight.lock().load(Ordering::SeqCst) == 0 && self.len() == 0
    }

    /// Counts a batch as in flight until the guard is dropped.
    pub fn take_slot(self: &Arc<Self>) -> BatchSlot {
        let count = self.in_flight.lock().clone();
        count.fetch_add(1, Ordering::SeqCst);
        BatchSlot { queue: self.clone(), count }
    }

    /// Stops counting the batches in flight, because the next ones take another route.
    pub fn change_route(&self) {
        *self.in_flight.lock() = Arc::new(AtomicUsize::new(0));
        self.release();
    }
}

/// A batch in flight.
pub struct BatchSlot {
    queue: Arc<Queue>,
    count: Arc<AtomicUsize>,
}

impl Drop for BatchSlot {
    fn drop(&mut self) {
        self.count.fetch_sub(1, Ordering::SeqCst);
        if self.queue.len() > 0 {
            self.queue.wake.notify_one();
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    fn proposal() -> Proposal {
        let deadline = Instant::now() + Duration::from_secs(60);
        Proposal {
            command: Bytes::new(),
            deadline,
            request: RequestTag::NONE,
            span: Span::none(),
            resets_time: false,
        }
    }

    #[test]
    fn a_second_batch_waits_until_it_is_as_large_as_the_first() {
        let queue = Arc::new(Queue::new(9, 9, 2));
        let _callers = [queue.push(proposal()), queue.push(proposal())];
        queue.drain(BatchMax { commands: 9, bytes: 9 }, Instant::now());
        let _slot = queue.take_slot();
        let may_send = || queue.push(proposal()).is_ok() && queue.has_free_slot();
        assert_eq!([may_send(), may_send()], [false, true]);
    }

    #[test]
    fn the_first_command_that_is_held_back_wakes_the_batcher() {
        let queue = Queue::new(9, 9, 2);
        let wakes =
            || queue.push(proposal()).is_ok() && queue.wake.notified().now_or_never().is_some();
        queue.hold(proposal().deadline);
        assert_eq!([wakes(), wakes()], [true, false]);
        queue.refuse_all(ProposeError::DiskFull, false);
        assert!(wakes(), "the batcher has no timer after it has refused all commands");
    }

    #[test]
    fn a_pace_delays_batches_until_it_ends() {
        let queue = Queue::new(9, 9, 2);
        let start = Instant::now();
        let at = |ms| start + Duration::from_millis(ms);
        let mut callers = Vec::new();

        // Adds commands. Returns the size of the next batch, or the time for which it waits.
        let mut next = |commands, ms| {
            callers.extend((0..commands).map(|_| queue.push(proposal()).unwrap()));
            match queue.drain(BatchMax { commands: 2, bytes: 9 }, at(ms)) {
                Drained::Nothing => Ok(0),
                Drained::Commands(batch) => Ok(batch.len()),
                Drained::Held(until) => Err(until),
            }
        };
        queue.pace(Duration::from_millis(10), at(15));
        assert_eq!([next(3, 0), next(0, 0)], [Ok(2), Ok(1)], "a backlog does not wait");
        assert_eq!([next(1, 1), next(1, 9), next(0, 10)], [Err(at(10)), Err(at(10)), Ok(2)]);
        assert_eq!([next(1, 20), next(1, 20)], [Ok(1), Ok(1)], "the pace has ended");
    }
}
