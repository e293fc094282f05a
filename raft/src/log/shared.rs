//! State shared by the handles, the writer and the preallocator of a log: the groups in memory, the
//! queue to the writer, the files and the counters.
//!
//! Locks are taken in the order group, queue; none is held during I/O or while a callback runs.

use std::any::Any;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use parking_lot::{Condvar, Mutex, RwLock};
use tokio::sync::Notify;
use tokio::time::Instant;

use super::memory::{Cell, Memory, cell};
use super::segments::{Segments, Totals};
use super::stats::Stats;
use super::types::{Done, Entry, EntryId, LogError, LogOptions, LogStats, Vote};
use crate::disk::Disk;

/// Bytes counted for each queued operation on top of its payload.
const OP_BYTES: usize = 64;

/// A queued write of one group.
pub(super) struct Op {
    pub cell: Arc<Cell>,
    pub kind: OpKind,
}

pub(super) enum OpKind {
    /// Entries of one leader. Only the last part of an append has its callback.
    Entries {
        entries: Vec<Entry>,
        serial: u64,
        done: Option<Done>,
    },
    Vote {
        vote: Vote,
        generation: u64,
        done: Done,
    },
    /// Writes nothing. Its callback runs after all earlier writes.
    Barrier {
        done: Done,
    },
    Truncate {
        from: u64,
    },
    Purge {
        upto: EntryId,
    },
    Committed {
        id: EntryId,
    },
    Drop,
}

impl Op {
    /// Whether the operation may be held back until there is something else to write: it has no
    /// callback.
    pub fn can_wait(&self) -> bool {
        matches!(
            self.kind,
            OpKind::Truncate { .. } | OpKind::Purge { .. } | OpKind::Committed { .. }
        )
    }

    /// The callback, if there is one.
    pub fn into_done(self) -> Option<Done> {
        match self.kind {
            OpKind::Entries { done, .. } => done,
            OpKind::Vote { done, .. } | OpKind::Barrier { done } => Some(done),
            _ => None,
        }
    }

    fn bytes(&self) -> usize {
        match &self.kind {
            OpKind::Entries { entries, .. } => {
                entries.iter().map(|entry| entry.payload.len() + OP_BYTES).sum()
            }
            _ => OP_BYTES,
        }
    }
}

/// An operation that the log refused.
pub(super) struct Refused {
    op: Op,
    pub why: LogError,
}

impl Refused {
    /// Calls the callback of the operation. The caller must not hold the group's lock.
    pub fn complete(self) {
        let Self { op, why } = self;
        if let Some(done) = op.into_done() {
            done(Err(why));
        }
    }
}

#[derive(Default)]
struct Queue {
    ops: VecDeque<Op>,
    bytes: usize,
    /// Why the log accepts no more operations.
    shut: Option<LogError>,
    /// Since when the writer has had work without completing a step.
    busy_since: Option<Instant>,
}

pub(super) struct Shared {
    pub options: LogOptions,
    pub disk: Arc<dyn Disk>,
    pub segments: Segments,
    pub stats: Stats,
    groups: RwLock<BTreeMap<u32, Arc<Cell>>>,
    queue: Mutex<Queue>,
    /// Size of the queued payload and its overhead, readable without the lock.
    queued_bytes: AtomicU64,
    /// Wakes the writer.
    pub work: Notify,
    /// Whether the writer will look at the queue within `LogOptions::held`, by itself.
    pub has_timer: AtomicBool,
    /// Wakes the preallocator.
    pub preallocate: Notify,
    full: AtomicBool,
    pub pinning: Mutex<Vec<u32>>,
    /// The active segment, and the offset at which its synced frames end.
    pub tail: Mutex<(u64, u64)>,
    /// Segments in which damage was found.
    pub damaged: Mutex<BTreeSet<u64>>,
    /// For each group, the last entry that could not be moved because of damage.
    pub unreadable: Mutex<BTreeMap<u32, u64>>,
    loops: Mutex<Loops>,
    loops_ended: Condvar,
    all_ended: Notify,
}

#[derive(Default)]
struct Loops {
    running: usize,
    lock: Option<Box<dyn Any + Send + Sync>>,
}

impl Shared {
    /// Locks the directory. Does not read its contents yet.
    pub fn new(disk: Arc<dyn Disk>, options: LogOptions) -> Result<Self, LogError> {
        let dir = options.dir.clone();
        disk.create_dir_all(&dir).map_err(|error| LogError::io("create", &dir, error))?;
        let lock = disk.lock(&dir.join("lock")).map_err(|error| match error.kind() {
            std::io::ErrorKind::WouldBlock => LogError::InUse { dir: dir.clone() },
            _ => LogError::io("lock", &dir, error),
        })?;
        let stats = Stats::default();
        stats.free_bytes.store(disk.free_bytes(&dir).unwrap_or(u64::MAX), Relaxed);
        Ok(Self {
            segments: Segments::new(Arc::clone(&disk), &dir),
            options,
            disk,
            stats,
            groups: RwLock::default(),
            queue: Mutex::default(),
            queued_bytes: AtomicU64::new(0),
            work: Notify::new(),
            has_timer: AtomicBool::new(false),
            preallocate: Notify::new(),
            full: AtomicBool::new(false),
            pinning: Mutex::default(),
            tail: Mutex::default(),
            damaged: Mutex::default(),
            unreadable: Mutex::default(),
            loops: Mutex::new(Loops { running: 0, lock: Some(lock) }),
            loops_ended: Condvar::new(),
            all_ended: Notify::new(),
        })
    }

    /// The group's cell, created if it does not exist.
    pub fn cell(&self, group: u32) -> Arc<Cell> {
        if let Some(cell) = self.groups.read().get(&group) {
            return Arc::clone(cell);
        }
        Arc::clone(
            self.groups.write().entry(group).or_insert_with(|| cell(group, Memory::default())),
        )
    }

    /// Sets the groups that recovery found.
    pub fn set_groups(&self, groups: BTreeMap<u32, Arc<Cell>>) {
        *self.groups.write() = groups;
    }

    /// Groups that have any state.
    #[cfg(test)]
    pub(crate) fn groups(&self) -> Vec<u32> {
        let cells: Vec<Arc<Cell>> = self.groups.read().values().cloned().collect();
        cells.iter().filter(|cell| !cell.memory.lock().is_empty()).map(|cell| cell.group).collect()
    }

    /// Maximum payload of an entry, in bytes.
    pub fn entry_bytes_max(&self) -> usize {
        usize::try_from(self.options.segment_bytes / 4).unwrap_or(usize::MAX)
    }

    /// Queues an operation for the writer. Returns it if the log accepts no more.
    pub fn push(&self, op: Op) -> Result<(), Box<Refused>> {
        let mut queue = self.queue.lock();
        if let Some(why) = &queue.shut {
            let why = why.clone();
            return Err(Box::new(Refused { op, why }));
        }
        queue.bytes += op.bytes();
        self.queued_bytes.store(queue.bytes as u64, Relaxed);
        // Read under the lock, which the writer takes after it has cleared this.
        let can_wait = matches!(op.kind, OpKind::Committed { .. }) && self.has_timer.load(Relaxed);
        queue.ops.push_back(op);
        queue.busy_since.get_or_insert_with(Instant::now);
        drop(queue);
        if !can_wait {
            self.work.notify_one();
        }
        Ok(())
    }

    /// Why the log accepts no more operations, if that is so.
    pub fn close_reason(&self) -> Option<LogError> {
        self.queue.lock().shut.clone()
    }

    /// Takes the next operations, in order, up to about `bytes_max`.
    pub fn take(&self, bytes_max: usize) -> VecDeque<Op> {
        let mut queue = self.queue.lock();
        let taken = if queue.bytes <= bytes_max {
            queue.bytes = 0;
            std::mem::take(&mut queue.ops)
        } else {
            let mut taken = VecDeque::new();
            let mut bytes = 0;
            while let Some(op) = queue.ops.front()
                && (taken.is_empty() || bytes + op.bytes() <= bytes_max)
            {
                bytes += op.bytes();
                taken.extend(queue.ops.pop_front());
            }
            queue.bytes -= bytes;
            taken
        };
        self.queued_bytes.store(queue.bytes as u64, Relaxed);
        taken
    }

    /// Refuses all further operations. With `drain`, this replaces an earlier reason, and the
    /// queued operations are returned. Otherwise the writer still writes them.
    pub fn close_with(&self, why: LogError, drain: bool) -> VecDeque<Op> {
        let mut queue = self.queue.lock();
        if queue.shut.is_none() || drain {
            queue.shut = Some(why);
        }
        let drained = if drain { std::mem::take(&mut queue.ops) } else { VecDeque::new() };
        if drain {
            queue.bytes = 0;
        }
        drop(queue);
        self.work.notify_one();
        self.preallocate.notify_one();
        drained
    }

    /// Records damage, and lets the writer replace the segment.
    pub fn mark_damaged(&self, segment: u64, reason: &dyn std::fmt::Display) {
        if self.damaged.lock().insert(segment) {
            tracing::error!(segment, %reason, "log segment damaged, replacing it");
        }
        self.segments.condemn(segment);
        self.work.notify_one();
    }

    /// Sets whether the disk is too full for new entries.
    pub fn set_full(&self, full: bool) {
        if self.full.swap(full, Relaxed) != full {
            tracing::warn!(
                full,
                dir = %self.options.dir.display(),
                "log disk changed between full and writable"
            );
        }
    }

    /// Whether the disk is too full for new entries.
    pub fn is_full(&self) -> bool {
        self.full.load(Relaxed)
    }

    /// Runs a step of the writer, which blocks on the disk.
    pub fn in_step<T>(&self, step: impl FnOnce() -> T) -> T {
        self.queue.lock().busy_since = Some(Instant::now());
        let done = step();
        let mut queue = self.queue.lock();
        queue.busy_since = (!queue.ops.is_empty()).then(Instant::now);
        done
    }

    pub fn stalled_for(&self) -> Duration {
        self.queue.lock().busy_since.map_or(Duration::ZERO, |since| since.elapsed())
    }

    /// Whether the log accepts new proposals, see [`Log::writable`](super::Log::writable).
    pub fn writable(&self) -> bool {
        let is_long = self.queued_bytes.load(Relaxed) > self.options.queue_bytes as u64;
        let is_stalled = self.stalled_for() > self.options.stalled_after;
        !self.is_full() && !is_long && !is_stalled && self.close_reason().is_none()
    }

    /// Counters and sizes.
    pub fn stats(&self) -> LogStats {
        let stats = &self.stats;
        let Totals { live: segments, live_bytes: segment_bytes, spares } = self.segments.totals();
        let fsync = stats.fsync.read();
        LogStats {
            fsyncs: fsync.count(),
            frames: stats.frames.load(Relaxed),
            entries: stats.entries.load(Relaxed),
            entry_bytes: stats.entry_bytes.load(Relaxed),
            frame_bytes: stats.frame_bytes.load(Relaxed),
            zero_bytes: stats.zero_bytes.load(Relaxed),
            queued: self.queue.lock().ops.len() as u64,
            queued_bytes: self.queued_bytes.load(Relaxed),
            segments,
            segment_bytes,
            spares,
            moved_entries: stats.moved_entries.load(Relaxed),
            free_bytes: stats.free_bytes.load(Relaxed),
            fsync,
        }
    }

    /// Registers a running loop, until the guard is dropped.
    pub fn loop_guard(self: &Arc<Self>) -> LoopGuard {
        self.loops.lock().running += 1;
        LoopGuard(Arc::clone(self))
    }

    /// Blocks until all loops have ended.
    pub fn wait_ended(&self) {
        let mut loops = self.loops.lock();
        while loops.running > 0 {
            self.loops_ended.wait(&mut loops);
        }
    }

    /// Waits until all loops have ended.
    pub async fn ended(&self) {
        loop {
            let ended = self.all_ended.notified();
            if self.loops.lock().running == 0 {
                return;
            }
            ended.await;
        }
    }
}

/// Held by a running loop.
pub(super) struct LoopGuard(Arc<Shared>);

impl Drop for LoopGuard {
    fn drop(&mut self) {
        let mut loops = self.0.loops.lock();
        loops.running -= 1;
        if loops.running == 0 {
            loops.lock = None;
            self.0.loops_ended.notify_all();
            self.0.all_ended.notify_waiters();
        }
    }
}
