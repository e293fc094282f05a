//! People who join queues, on their way to the log. Hundreds of them share one entry.

use std::time::Duration;

use boxoffice_api::backend::{BackendResult, Failure, QueuePlace};
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::limits::QUEUE_JOINS_MAX;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};
use tokio::time::{Instant, timeout_at};

/// Most joins in progress on a node, for each event group.
const IN_PROGRESS_MAX: usize = 65_536;

/// A batch is due once it has this many people, and the first of them has waited this long. An
/// entry costs the nodes as much CPU time as fifty joins, and as much log as ten.
const DUE: [(usize, Duration); 3] = [
    (QUEUE_JOINS_MAX, Duration::ZERO),
    (64, Duration::from_millis(50)),
    (1, Duration::from_millis(100)),
];

/// A batch of this many people is also due when nobody has come for this long. Behind a proxy with
/// a pool of connections, nobody can come until the batch has its reply. And a request that waits
/// for more than 40 ms costs a separate TCP acknowledgement.
const PAUSE: (usize, Duration) = (256, Duration::from_millis(3));

/// Somebody who joins a queue.
pub struct Join {
    pub event: EventId,
    pub person: PersonId,
    /// When their request needs a reply.
    pub deadline: Instant,
    pub reply: oneshot::Sender<BackendResult<QueuePlace>>,
}

/// The joins of one event group. `joins_worker.rs` sends them and replies.
#[derive(Default)]
pub struct Joins {
    state: Mutex<State>,
    /// Notified when the next batch reaches a size in [`DUE`] or [`PAUSE`].
    grown: Notify,
}

#[derive(Default)]
struct State {
    waiting: Vec<Join>,
    /// When the first and the last of them came.
    arrivals: Option<(Instant, Instant)>,
    /// The joins that were added and are not done.
    in_progress: usize,
}

impl Joins {
    /// Adds a person. Their place arrives when they are in the join list, or else a failure by the
    /// last deadline of their batch.
    ///
    /// # Errors
    /// 503 when too many are in progress.
    pub fn add(
        &self,
        event: EventId,
        person: PersonId,
        deadline: Instant,
    ) -> BackendResult<oneshot::Receiver<BackendResult<QueuePlace>>> {
        let (reply, joined) = oneshot::channel();
        let mut state = self.state.lock();
        if state.in_progress >= IN_PROGRESS_MAX {
            return Err(Failure::Overloaded(1_000));
        }
        state.in_progress += 1;
        let now = Instant::now();
        state.arrivals = Some((state.arrivals.map_or(now, |(first, _)| first), now));
        state.waiting.push(Join { event, person, deadline, reply });
        if DUE.iter().chain([&PAUSE]).any(|(size, _)| *size == state.waiting.len()) {
            self.grown.notify_one();
        }
        Ok(joined)
    }

    /// Waits until a batch is due, and returns it in the order of arrival. Cancelling the call
    /// loses nobody.
    pub async fn take(&self) -> Vec<Join> {
        loop {
            let due = self.state.lock().due();
            match due {
                None => self.grown.notified().await,
                Some(due) if due > Instant::now() => {
                    drop(timeout_at(due, self.grown.notified()).await)
                }
                Some(_) => break,
            }
        }
        let mut state = self.state.lock();
        state.arrivals = None;
        std::mem::take(&mut state.waiting)
    }

    /// Makes room after this many joins that were taken have succeeded or failed.
    pub fn done(&self, count: usize) {
        self.state.lock().in_progress -= count;
    }
}

impl State {
    /// When the waiting people are sent if nobody else comes.
    fn due(&self) -> Option<Instant> {
        let (first, last) = self.arrivals?;
        let rules = DUE
            .iter()
            .map(|(size, wait)| (*size, first + *wait))
            .chain([(PAUSE.0, last + PAUSE.1)]);
        rules.filter(|(size, _)| self.waiting.len() >= *size).map(|(_, due)| due).min()
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::sleep;

    use super::*;

    fn add(joins: &Joins, count: usize) -> BackendResult<()> {
        (0..count).try_for_each(|number| {
            joins.add(EventId(1), PersonId(number as u128), Instant::now()).map(drop)
        })
    }

    #[tokio::test(start_paused = true)]
    async fn larger_batches_are_sent_sooner() {
        let joins = Joins::default();
        for (size, wait) in DUE {
            add(&joins, size).unwrap();
            let since = Instant::now();
            assert!(joins.take().await.iter().map(|join| join.person.0).eq(0..size as u128));
            assert_eq!(since.elapsed(), wait, "{size} people");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn the_wait_counts_from_the_first_person() {
        let joins = Joins::default();
        let since = Instant::now();
        let (size, wait) = DUE[1];
        let arrivals = async {
            add(&joins, 1).unwrap();
            sleep(wait / 2).await;
            add(&joins, size).unwrap();
        };
        let (batch, ()) = tokio::join!(joins.take(), arrivals);
        assert_eq!((batch.len(), since.elapsed()), (size + 1, wait));
    }

    /// The size of the next batch and its wait, if `size` people come at once, and then `more`, one
    /// every 2 ms.
    async fn next_batch(size: usize, more: usize) -> (usize, Duration) {
        let joins = Joins::default();
        let since = Instant::now();
        let arrivals = async {
            add(&joins, size).unwrap();
            for _ in 0..more {
                sleep(Duration::from_millis(2)).await;
                add(&joins, 1).unwrap();
            }
        };
        tokio::join!(async { (joins.take().await.len(), since.elapsed()) }, arrivals).0
    }

    #[tokio::test(start_paused = true)]
    async fn a_large_batch_is_sent_when_nobody_comes_any_more() {
        let (size, pause) = PAUSE;
        let (_, wait) = DUE[1];
        assert_eq!(next_batch(size, 0).await, (size, pause));
        assert_eq!(next_batch(size - 1, 5).await, (size + 4, Duration::from_millis(10) + pause));
        assert_eq!(
            next_batch(size - 1, 0).await,
            (size - 1, wait),
            "a small batch is not worth an entry yet"
        );
        assert_eq!(next_batch(size, 100).await.1, wait, "steady arrivals do not delay it for ever");
    }

    #[tokio::test]
    async fn joins_count_for_the_limit_until_they_are_done() {
        let joins = Joins::default();
        add(&joins, IN_PROGRESS_MAX).unwrap();
        let batch = joins.take().await;
        assert_eq!(add(&joins, 1), Err(Failure::Overloaded(1_000)));
        joins.done(batch.len());
        assert_eq!(add(&joins, 1), Ok(()));
    }
}
