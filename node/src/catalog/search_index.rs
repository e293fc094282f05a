//! This node's search index, with how far it has followed the catalog and for how long it has been
//! behind.

use std::time::{Duration, Instant};

use boxoffice_search::Index;
use parking_lot::Mutex;
use tokio::sync::watch;

/// How long the index may be behind before this node should get no traffic. Even a flood of changes
/// is indexed within seconds. A longer lag means that the index cannot be written, or is being
/// rebuilt.
pub const LAG_MAX: Duration = Duration::from_secs(30);

pub struct SearchIndex {
    pub index: Index,
    /// The catalog's log index up to which all changes are searchable. Entries that do not concern
    /// searches count, too.
    reflects: watch::Sender<Option<u64>>,
    /// When the index last had everything that this node had applied.
    level: Mutex<Level>,
}

struct Level {
    /// The start of the process until the index has caught up once.
    at: Instant,
    /// Whether the index has caught up since the start of the process.
    was_reached: bool,
}

impl SearchIndex {
    /// For an index that was just opened.
    pub fn new(index: Index) -> Self {
        let reflects = watch::Sender::new(index.position());
        Self {
            index,
            reflects,
            level: Mutex::new(Level { at: Instant::now(), was_reached: false }),
        }
    }

    /// The catalog's log index that searches reflect; `None` while the index is empty.
    pub fn indexed_upto(&self) -> Option<u64> {
        *self.reflects.borrow()
    }

    /// The indexer calls this when everything up to `position` is in the index. `looked` is when
    /// the catalog was at that position.
    pub fn mark_caught_up(&self, position: u64, looked: Instant) {
        *self.level.lock() = Level { at: looked, was_reached: true };
        self.reflects.send_replace(Some(position));
    }

    /// How long the index has been behind, when the catalog has applied `applied`.
    pub fn lag(&self, applied: u64) -> Duration {
        if self.indexed_upto().is_some_and(|reflects| reflects >= applied) {
            Duration::ZERO
        } else {
            self.level.lock().at.elapsed()
        }
    }

    /// Why this node should get no searches when its catalog has applied `applied`; `None` when it
    /// can. After a start the index must have caught up once; later it may be behind for
    /// [`LAG_MAX`]. A shorter lag is reported with each response, and is no reason to send clients
    /// to other nodes.
    pub fn why_stale(&self, applied: u64) -> Option<String> {
        let lag = self.lag(applied);
        if !self.level.lock().was_reached {
            return Some(
                "the search index has not caught up with the catalog since this node started"
                    .into(),
            );
        }
        (lag > LAG_MAX)
            .then(|| format!("the search index is {} s behind the catalog", lag.as_secs()))
    }

    /// Waits until searches reflect this log index of the catalog. False when the deadline comes
    /// first.
    pub async fn wait_for(&self, index: u64, deadline: Instant) -> bool {
        let mut reflects = self.reflects.subscribe();
        let there =
            reflects.wait_for(|reflects| reflects.is_some_and(|reflects| reflects >= index));
        matches!(tokio::time::timeout_at(deadline.into(), there).await, Ok(Ok(_)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn waits_until_changes_are_indexed() {
        let dir = tempfile::tempdir().unwrap();
        let searching = SearchIndex::new(Index::open(dir.path()).unwrap());
        assert_eq!(searching.indexed_upto(), None);
        assert!(!searching.wait_for(1, Instant::now()).await);
        searching.mark_caught_up(7, Instant::now());
        assert!(searching.wait_for(7, Instant::now() + Duration::from_secs(30)).await);
        assert_eq!(searching.lag(7), Duration::ZERO);
        let waiter = searching.wait_for(8, Instant::now() + Duration::from_secs(30));
        let (found, ()) =
            tokio::join!(waiter, async { searching.mark_caught_up(9, Instant::now()) });
        assert!(found);
    }

    #[test]
    fn searches_mislead_before_the_index_has_caught_up_and_when_it_is_far_behind() {
        let dir = tempfile::tempdir().unwrap();
        let searching = SearchIndex::new(Index::open(dir.path()).unwrap());
        assert!(searching.why_stale(5).unwrap().contains("since this node started"));
        searching.mark_caught_up(5, Instant::now());
        assert_eq!((searching.why_stale(5), searching.why_stale(6)), (None, None));
        let Some(long_ago) = Instant::now().checked_sub(LAG_MAX + Duration::from_secs(2)) else {
            return;
        };
        searching.mark_caught_up(5, long_ago);
        assert_eq!(searching.why_stale(5), None);
        assert!(searching.why_stale(6).unwrap().contains("behind the catalog"));
    }
}
