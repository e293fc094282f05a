//! People who join queues, on their way to the log. Hundreds of them share one entry.

use std::time::Duration;

use boxoffice_api::backend::{Answer, Failure, QueuePlace};
use boxoffice_ledger::ids::{EventId, PersonId};
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};

/// People who may wait on a node, for each event group.
const WAITING_MAX: usize = 65_536;

/// With this many, an entry is cheap enough per person. They are sent at once, or else after [`LINGER`].
const ENOUGH: usize = 512;

const LINGER: Duration = Duration::from_millis(50);

/// Somebody who joins a queue.
pub struct Join {
    pub event: EventId,
    pub person: PersonId,
    pub answer: oneshot::Sender<Answer<QueuePlace>>,
}

/// Those of one event group. `workers/joins.rs` sends them.
#[derive(Default)]
pub struct Joins {
    waiting: Mutex<Vec<Join>>,
    some: Notify,
    enough: Notify,
}

impl Joins {
    /// Adds a person. Their place arrives when they are in the join list.
    ///
    /// # Errors
    /// 503 when too many are waiting.
    pub fn add(&self, event: EventId, person: PersonId) -> Answer<oneshot::Receiver<Answer<QueuePlace>>> {
        let (answer, joined) = oneshot::channel();
        let mut waiting = self.waiting.lock();
        if waiting.len() >= WAITING_MAX {
            return Err(Failure::Overloaded(1_000));
        }
        waiting.push(Join { event, person, answer });
        match waiting.len() {
            1 => self.some.notify_one(),
            ENOUGH => self.enough.notify_one(),
            _ => {}
        }
        Ok(joined)
    }

    /// Waits until there is somebody, and then a little for others. Returns all of them, in order.
    pub async fn take(&self) -> Vec<Join> {
        while self.count() == 0 {
            self.some.notified().await;
        }
        // A notification can be left from people who were taken before.
        let enough = async {
            while self.count() < ENOUGH {
                self.enough.notified().await;
            }
        };
        let _ = tokio::time::timeout(LINGER, enough).await;
        std::mem::take(&mut *self.waiting.lock())
    }

    fn count(&self) -> usize {
        self.waiting.lock().len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn people_are_sent_together() {
        let joins = Joins::default();
        let add = |number: usize| joins.add(EventId(1), PersonId(number as u128)).unwrap();
        for _ in 0..2 {
            let _one = add(0);
            let begun = tokio::time::Instant::now();
            assert_eq!((joins.take().await.len(), begun.elapsed() >= LINGER), (1, true), "one person waits for others");
            let _many: Vec<_> = (0..ENOUGH).map(add).collect();
            assert!(joins.take().await.iter().map(|join| join.person.0).eq(0..ENOUGH as u128));
        }
        let _full: Vec<_> = (0..WAITING_MAX).map(add).collect();
        assert_eq!(joins.add(EventId(1), PersonId(1)).unwrap_err(), Failure::Overloaded(1_000));
    }
}
