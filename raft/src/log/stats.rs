//! Counters of the log, and the durations of its syncs.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use crate::histogram::Meter;

/// Updated by the writer and the preallocator, read by any thread.
#[derive(Default)]
pub(super) struct Stats {
    pub frames: AtomicU64,
    pub entries: AtomicU64,
    pub entry_bytes: AtomicU64,
    pub frame_bytes: AtomicU64,
    pub zero_bytes: AtomicU64,
    pub moved_entries: AtomicU64,
    /// Free bytes on the disk, as of the last check.
    pub free_bytes: AtomicU64,
    /// Durations of the syncs of frames.
    pub fsync: Meter,
}

pub(super) fn add(counter: &AtomicU64, count: u64) {
    counter.fetch_add(count, Relaxed);
}
