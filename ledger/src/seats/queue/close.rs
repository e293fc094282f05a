//! The end of early joining. It can move to a later time until the list is closed, and never after
//! that: staff could draw again.

use super::{Closing, Incarnation, Queue, QueueState, QueueStep};
use crate::model::queue::{
    CLOSE_DELAY, CloseCause, CloseTime, Commitment, FIRST_LATE, REJOIN_TIME,
};
use crate::outcome::{Rejection, Reply, SeatOutcome};
use crate::seats::payments::pay::{Decision, wrong};
use crate::seats::transaction::Transaction;
use crate::time::{Millis, Timestamp};

/// How often the close can move, except after restores and wrong clocks.
const MOVES_MAX: usize = 32;

/// An outage within this time before the close moves it.
const LAST_MINUTE: Millis = Millis::from_secs(60);

/// The least time between two signs that the group takes joins.
const WATCH_INTERVAL: Millis = Millis(250);

/// A longer gap between two signs is an outage if the leader has changed. A leader that hands over
/// takes less.
const FAILOVER_GAP: Millis = Millis::from_secs(1);

/// A longer gap across the close is an outage, because people who were refused cannot try again.
const LAST_GAP: Millis = Millis::from_secs(2);

/// A longer gap is an outage in any case.
const OUTAGE_GAP: Millis = Millis::from_secs(5);

/// The close moves by four times the outage, within this range, because people who were refused
/// need time to try again.
const EXTENSION: (Millis, Millis) = (Millis::from_secs(10), Millis::from_mins(5));

impl Queue {
    /// Every announcement of when early joining ends, oldest first. Never empty.
    pub fn closes(&self) -> &[CloseTime] {
        &self.closes
    }

    /// Whether the leader must show now that the group takes joins.
    pub(crate) fn is_watch_due(&self, clock: Timestamp) -> bool {
        self.watched.0 < self.terms.closes_at
            && self.unwatched_since().plus(WATCH_INTERVAL) <= clock
    }

    fn unwatched_since(&self) -> Timestamp {
        self.watched.0.max(Timestamp(self.terms.closes_at.0.saturating_sub(LAST_MINUTE.0 * 1000)))
    }

    fn move_close(&mut self, closes_at: Timestamp, cause: CloseCause, at: Timestamp) {
        self.terms.closes_at = closes_at;
        self.watched = (at, 0);
        self.closes.push(CloseTime {
            at,
            joined: self.list.count(),
            closes_at,
            commitment: self.commitment.hash,
            cause,
        });
    }
}

impl Transaction<'_> {
    /// Notes that the group takes joins, and moves the close if it did not for a while.
    pub(crate) fn watch_queue(&mut self, term: u64) -> Decision {
        self.check_step_due(QueueStep::Watch)?;
        let now = self.now.clock;
        self.change_queue(|queue| {
            let gap = now.since(queue.unwatched_since());
            let has_new_leader = ![0, term].contains(&queue.watched.1);
            queue.watched = (now, term);
            let longest = if now >= queue.terms.closes_at { LAST_GAP } else { OUTAGE_GAP };
            if (gap > longest || (has_new_leader && gap > FAILOVER_GAP))
                && queue.closes.len() <= MOVES_MAX
            {
                let extension = Millis(gap.0.saturating_mul(4)).clamp(EXTENSION.0, EXTENSION.1);
                queue.move_close(
                    queue.terms.closes_at.max(now).plus(extension),
                    CloseCause::Outage,
                    now,
                );
            }
        });
        Ok(Reply::first(SeatOutcome::Done))
    }

    pub(crate) fn postpone_close(&mut self, closes_at: Timestamp) -> Result<(), Rejection> {
        let queue = self.queue()?;
        let now = self.now.clock;
        if closes_at == queue.terms.closes_at {
            return Ok(());
        }
        if queue.state() != QueueState::Joining {
            return Err(wrong("early joining has ended, and its list is final"));
        }

        // Announcements by clocks that were ahead do not bind, once an operator has reset the time
        // of the group.
        let promised = queue.closes.iter().rfind(|close| close.at <= self.now.at);
        if closes_at <= now || promised.is_some_and(|promised| closes_at < promised.closes_at) {
            return Err(wrong(
                "early joining can only end later than was announced, and in the future",
            ));
        }

        let cause = if closes_at < queue.terms.closes_at {
            CloseCause::ClockReset
        } else {
            CloseCause::Postponed
        };
        if cause == CloseCause::Postponed && queue.closes.len() > MOVES_MAX {
            return Err(wrong("the end of early joining has moved too often"));
        }
        self.change_queue(|queue| queue.move_close(closes_at, cause, now));
        Ok(())
    }

    pub(crate) fn close_queue(&mut self) -> Decision {
        let queue = self.queue()?;
        let at = self.now.clock;
        if queue.closing.is_some() {
            return Ok(Reply::repeat(SeatOutcome::Done));
        }
        if queue.state() != QueueState::Joining || at < queue.terms.closes_at.plus(CLOSE_DELAY) {
            return Err(wrong("this step of the queue is not due"));
        }
        self.change_queue(|queue| {
            queue.closing =
                Some(Closing { at, early: queue.list.count(), root: queue.list.root() });
            if queue.list.count() == 0 {
                // There is nobody to draw: the first late position is next.
                queue.admission.threshold = FIRST_LATE;
            }
        });
        Ok(Reply::first(SeatOutcome::Done))
    }

    pub(crate) fn queue_restored(&mut self, commitment: Commitment) -> Decision {
        if commitment.incarnation <= self.queue()?.incarnation().number {
            return Ok(Reply::repeat(SeatOutcome::Done));
        }
        let now = self.now.clock;
        self.change_queue(|queue| {
            queue.incarnations.push(Incarnation {
                number: commitment.incarnation,
                first_join: queue.list.count(),
            });
            if queue.closing.is_none() {
                queue.commitment = commitment;
                queue.move_close(
                    queue.terms.closes_at.max(now.plus(REJOIN_TIME)),
                    CloseCause::Restored,
                    now,
                );
            }
        });
        Ok(Reply::first(SeatOutcome::Done))
    }
}
