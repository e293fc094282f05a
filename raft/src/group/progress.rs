//! The progress of a group on this node, for everything outside its apply task: applied index,
//! digests, due work and waiters.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};

use crate::histogram::Meter;
use crate::time::stamp::GroupClock;

const SNAPSHOT_BYTES_PER_INTERVAL: u64 = 32 << 20;

/// Updated by the apply task and the log, read by any task.
pub struct Progress {
    applied: AtomicU64,
    /// Durations of applying a batch.
    pub applies: Meter,
    /// The group's time, according to the log.
    pub clock: GroupClock,
    /// Steady time at which a pulse is due; `u64::MAX` if none is.
    deadline_us: AtomicU64,
    entries_since_snapshot: AtomicU64,
    bytes_since_snapshot: AtomicU64,
    snapshot_every_entries: u64,
    snapshot_every_bytes: u64,
    snapshot_wanted: AtomicBool,
    /// Notified when a snapshot is due. Shared by all groups of the node.
    housekeeping: std::sync::Arc<Notify>,
    digests: Mutex<VecDeque<(u64, u128)>>,
    digests_kept: usize,
    waiters: Mutex<BinaryHeap<Waiter>>,
    waiting: AtomicU64,
    halted: OnceLock<String>,
    pulse: OnceLock<Bytes>,
}

struct Waiter {
    index: Reverse<u64>,
    reached: oneshot::Sender<()>,
}

impl PartialEq for Waiter {
    fn eq(&self, other: &Self) -> bool {
        self.index == other.index
    }
}

impl Eq for Waiter {}

impl PartialOrd for Waiter {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Waiter {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.index.cmp(&other.index)
    }
}

/// When a snapshot is due.
#[derive(Clone, Copy, Debug)]
pub struct SnapshotEvery {
    /// After this many entries.
    pub entries: u64,
    /// After this many bytes.
    pub bytes: u64,
}

impl Progress {
    pub fn new(
        every: SnapshotEvery,
        digests_kept: usize,
        housekeeping: std::sync::Arc<Notify>,
    ) -> Self {
        Self {
            applied: AtomicU64::new(0),
            applies: Meter::default(),
            clock: GroupClock::default(),
            deadline_us: AtomicU64::new(u64::MAX),
            entries_since_snapshot: AtomicU64::new(0),
            bytes_since_snapshot: AtomicU64::new(0),
            snapshot_every_entries: every.entries,
            snapshot_every_bytes: every.bytes,
            snapshot_wanted: AtomicBool::new(false),
            housekeeping,
            digests: Mutex::new(VecDeque::with_capacity(digests_kept.min(4096))),
            digests_kept,
            waiters: Mutex::new(BinaryHeap::new()),
            waiting: AtomicU64::new(0),
            halted: OnceLock::new(),
            pulse: OnceLock::new(),
        }
    }

    /// Index of the last entry that the machine has applied; 0 before the first.
    pub fn applied(&self) -> u64 {
        self.applied.load(Ordering::Acquire)
    }

    /// Records an applied entry: `bytes` of commands, and the machine's digest and next deadline
    /// afterwards.
    pub fn entry_applied(&self, index: u64, bytes: u64, digest: u128, deadline_us: Option<u64>) {
        self.deadline_us.store(deadline_us.unwrap_or(u64::MAX), Ordering::Relaxed);
        self.remember_digest(index, digest);
        self.applied.store(index, Ordering::SeqCst);
        self.wake_waiters(index);
        let entries = self.entries_since_snapshot.fetch_add(1, Ordering::Relaxed) + 1;
        let bytes = self.bytes_since_snapshot.fetch_add(bytes, Ordering::Relaxed) + bytes;
        let due = entries >= self.snapshot_every_entries || bytes >= self.snapshot_every_bytes;
        if due && !self.snapshot_wanted.swap(true, Ordering::Relaxed) {
            self.housekeeping.notify_one();
        }
    }

    /// Records that the machine was replaced by one at this index (0 for a new one).
    pub fn machine_replaced(&self, index: u64, digest: Option<u128>, deadline_us: Option<u64>) {
        self.deadline_us.store(deadline_us.unwrap_or(u64::MAX), Ordering::Relaxed);
        if let Some(digest) = digest {
            self.remember_digest(index, digest);
        }
        self.applied.store(index, Ordering::SeqCst);
        self.snapshot_taken(index);
        self.wake_waiters(index);
    }

    /// Records a snapshot up to `index`.
    pub fn snapshot_taken(&self, index: u64) {
        self.entries_since_snapshot.store(self.applied().saturating_sub(index), Ordering::Relaxed);
        self.bytes_since_snapshot.store(0, Ordering::Relaxed);
        self.snapshot_wanted.store(false, Ordering::Relaxed);
    }

    /// Whether a snapshot is due, if the last one has this size. The interval grows with it, so
    /// that snapshots cost each entry about the same in a group of any size.
    pub fn snapshot_due(&self, last_bytes: u64) -> bool {
        let intervals = 1 + last_bytes / SNAPSHOT_BYTES_PER_INTERVAL;
        let per_interval = |count: &AtomicU64| count.load(Ordering::Relaxed) / intervals;
        per_interval(&self.entries_since_snapshot) >= self.snapshot_every_entries
            || per_interval(&self.bytes_since_snapshot) >= self.snapshot_every_bytes
    }

    /// Entries applied since the last snapshot.
    pub fn entries_since_snapshot(&self) -> u64 {
        self.entries_since_snapshot.load(Ordering::Relaxed)
    }

    /// Whether the group needs a pulse now.
    pub fn pulse_due(&self) -> bool {
        Some(self.deadline_us.load(Ordering::Relaxed))
            .filter(|due| *due != u64::MAX)
            .is_some_and(|due| self.clock.needs_entry(due))
    }

    /// Sets the command that only advances time. Only the first call has an effect.
    pub fn set_pulse(&self, pulse: Bytes) {
        let _ = self.pulse.set(pulse);
    }

    /// The command that only advances time.
    pub fn pulse(&self) -> Option<Bytes> {
        self.pulse.get().cloned()
    }

    /// Records that the group has halted. Only the first reason is kept.
    pub fn halt(&self, reason: String) {
        let _ = self.halted.set(reason);
        self.waiters.lock().clear();
    }

    /// Why the group has halted, if it has.
    pub fn halted(&self) -> Option<&str> {
        self.halted.get().map(String::as_str)
    }

    /// The state's digest right after this entry, if it is still kept.
    pub fn digest_at(&self, index: u64) -> Option<u128> {
        let digests = self.digests.lock();
        let place = digests.binary_search_by_key(&index, |(index, _)| *index).ok()?;
        digests.get(place).map(|(_, digest)| *digest)
    }

    /// The kept digests, oldest first.
    pub fn digests(&self) -> Vec<(u64, u128)> {
        self.digests.lock().iter().copied().collect()
    }

    /// `None` if `index` is already applied, otherwise a receiver that resolves when it is. The
    /// receiver fails if the group halts.
    pub fn subscribe_applied(&self, index: u64) -> Option<oneshot::Receiver<()>> {
        if self.applied.load(Ordering::SeqCst) >= index {
            return None;
        }
        let (reached, waiter) = oneshot::channel();
        let mut waiters = self.waiters.lock();
        waiters.push(Waiter { index: Reverse(index), reached });
        self.waiting.store(waiters.len() as u64, Ordering::SeqCst);
        drop(waiters);
        // The entry may have been applied between the first check and the push, when no waiter was
        // visible yet.
        self.wake_waiters(self.applied.load(Ordering::SeqCst));
        Some(waiter)
    }

    fn wake_waiters(&self, index: u64) {
        if self.waiting.load(Ordering::SeqCst) == 0 {
            return;
        }
        let mut waiters = self.waiters.lock();
        while waiters
            .peek()
            .is_some_and(|waiter| waiter.index.0 <= index || waiter.reached.is_closed())
        {
            if let Some(waiter) = waiters.pop() {
                let _ = waiter.reached.send(());
            }
        }
        self.waiting.store(waiters.len() as u64, Ordering::SeqCst);
    }

    fn remember_digest(&self, index: u64, digest: u128) {
        let mut digests = self.digests.lock();
        // A machine that was restored from an older snapshot replays entries whose digests are
        // already kept.
        while digests.back().is_some_and(|(last, _)| *last >= index) {
            digests.pop_back();
        }
        if digests.len() >= self.digests_kept {
            digests.pop_front();
        }
        digests.push_back((index, digest));
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    fn progress() -> Progress {
        Progress::new(SnapshotEvery { entries: 10, bytes: 1000 }, 4, Arc::new(Notify::new()))
    }

    #[test]
    fn waiters_wake_in_order_of_index() {
        let progress = progress();
        let mut late = progress.subscribe_applied(5).expect("not applied");
        let mut early = progress.subscribe_applied(2).expect("not applied");
        progress.entry_applied(3, 0, 0, None);
        assert!(early.try_recv().is_ok());
        assert!(late.try_recv().is_err());
        progress.entry_applied(5, 0, 0, None);
        assert!(late.try_recv().is_ok());
        assert!(progress.subscribe_applied(5).is_none());
    }

    #[test]
    fn digests_are_a_ring_and_a_replay_overwrites_them() {
        let progress = progress();
        for index in 1..=6 {
            progress.entry_applied(index, 0, u128::from(index), None);
        }
        assert_eq!(progress.digests(), [(3, 3), (4, 4), (5, 5), (6, 6)]);
        assert_eq!(progress.digest_at(2), None);
        assert_eq!(progress.digest_at(4), Some(4));
        progress.machine_replaced(4, Some(40), None);
        assert_eq!(progress.digests(), [(3, 3), (4, 40)]);
    }

    #[test]
    fn a_snapshot_falls_due_by_entries_or_bytes() {
        let progress = progress();
        for index in 1..10 {
            progress.entry_applied(index, 1, 0, None);
        }
        assert!(!progress.snapshot_due(0));
        progress.entry_applied(10, 1, 0, None);
        assert!(progress.snapshot_due(0));
        progress.snapshot_taken(10);
        assert!(!progress.snapshot_due(0));
        progress.entry_applied(11, 1000, 0, None);
        assert!(progress.snapshot_due(0));
    }

    #[test]
    fn a_halt_fails_the_waiters() {
        let progress = progress();
        let mut waiter = progress.subscribe_applied(1).expect("not applied");
        progress.halt("broken".to_owned());
        assert!(waiter.try_recv().is_err());
        assert_eq!(progress.halted(), Some("broken"));
    }

    #[test]
    fn a_large_group_takes_fewer_snapshots() {
        let entries_until_due = |last_bytes| {
            let every = SnapshotEvery { entries: 200, bytes: 1 << 20 };
            let progress = Progress::new(every, 1, Default::default());
            (1..10_000).find(|index| {
                progress.entry_applied(*index, 100, 0, None);
                progress.snapshot_due(last_bytes)
            })
        };
        assert_eq!([1 << 20, 1_200 << 20].map(entries_until_due), [Some(200), Some(7_600)]);
    }
}
