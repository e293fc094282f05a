//! The durable log of a node: one segmented log for all its Raft groups. It is independent of
//! consensus and networking.
//!
//! ```text
//!  GroupLog (many)            Writer (one thread)               files
//!  append, save_vote    --->  take all that is queued           <number>.log   live segments,
//!  truncate, purge,    queue  by all groups                                    oldest to newest
//!  save_committed             -> one frame -> one write         spare-*.log    zeroed or recycled,
//!       |                     -> ONE fdatasync                                 ready for use
//!       |                     -> all callbacks                  lock
//!       |                          ^
//!       v reads                    | spare segments, free space
//!  memory: places of all           |
//!  entries, recent entries    Preallocator (a second thread)
//! ```
//!
//! **Why one log**: fdatasync is the expensive part of a write, so all groups share it. While one
//! runs, the next frame accumulates; there is no timer.
//!
//! **Why prepared segments**: fdatasync is 2.5 to 3 times faster when it overwrites blocks that the
//! file system has already allocated and written than when the file grows. New segments are zeroed
//! in the background. Old ones are renamed and reused as they are, since every checksum depends on
//! the segment's number.
//!
//! **Guarantees**: when a callback gets `Ok`, its write and all earlier ones of the group survive a
//! power failure. A write that was not acknowledged may or may not survive. Damaged bytes are
//! refused at the start or at the read; see `recovery.rs` for the one exception. The log relies on
//! disks to write sectors of 512 bytes atomically.
//!
//! **Old segments**: each segment starts with a checkpoint of all groups, so an older one can be
//! removed once it contains no live entry. `pinning_groups` names groups that purge too rarely. If
//! that does not help, their few live entries are moved to the head.
//!
//! **A full disk**: `writable` turns false below `free_bytes_min`. Entries that are already
//! accepted go into the active segment, then into the spare, then into short segments that use the
//! reserved space. After that, writes wait until there is room again. No append is ever refused
//! because of a full disk. So at least one segment plus `free_bytes_min` of accepted entries fit
//! after `writable` turns false.
//!
//! **A failed write or fdatasync** calls `LogOptions::on_fatal`, which by default aborts the
//! process: it is unknown what is on the disk.
//!
//! Reading order: `types`, `format`, `memory`, `durable`, `shared`, `writer`, `segments`,
//! `preallocator`, `reclaim`, `recovery`, `reader`, `scrub`, `view`, `salvage`.

mod durable;
mod format;
pub(crate) mod fuzz;
mod memory;
mod preallocator;
mod reader;
mod reclaim;
mod recovery;
mod runs;
mod salvage;
mod scrub;
mod segments;
mod shared;
mod spawn;
mod stats;
mod types;
mod view;
mod writer;

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use crate::disk::Disk;
use memory::{Cell, Memory};
use preallocator::Preallocator;
use recovery::Recovered;
use runs::Runs;
pub use salvage::Salvage;
use shared::{Op, OpKind, Shared};
pub use spawn::{Spawn, Threads};
pub use types::{
    Done, Entry, EntryId, FREE_BYTES_MIN, GroupState, LogError, LogOptions, LogStats, OnFatal, Vote,
};
pub use view::LogView;
use writer::{ActiveSegment, Writer};

/// Minimum size of a segment, in bytes.
const SEGMENT_BYTES_MIN: u64 = 4 << 10;

/// The log of a node. A cheap handle. The log is closed when the last handle, including those of
/// groups, is dropped.
#[derive(Clone)]
pub struct Log {
    handle: Arc<Handle>,
}

/// One group of the log. A cheap handle. All writes of a group take effect in the order of the
/// calls.
#[derive(Clone)]
pub struct GroupLog {
    handle: Arc<Handle>,
    cell: Arc<Cell>,
}

/// Closes the log when the last handle is dropped.
struct Handle {
    shared: Arc<Shared>,
}

impl Drop for Handle {
    fn drop(&mut self) {
        self.shared.close_with(LogError::Closed, false);
    }
}

impl Log {
    /// Opens or creates the log and recovers its state. Its loops run on their own threads.
    ///
    /// # Errors
    /// `Damaged` if acknowledged bytes are missing or changed (the segments are left untouched),
    /// `InUse`, or `Io`.
    pub fn open(disk: Arc<dyn Disk>, options: LogOptions) -> Result<Self, LogError> {
        Self::open_with(disk, options, &Threads)
    }

    /// Like `open`, but `spawn` runs the loops.
    ///
    /// # Errors
    /// See `open`.
    pub fn open_with(
        disk: Arc<dyn Disk>,
        options: LogOptions,
        spawn: &dyn Spawn,
    ) -> Result<Self, LogError> {
        let (log, writer, preallocator) = Self::open_parts(disk, options)?;
        let dir = log.handle.shared.options.dir.clone();
        let started = spawn
            .spawn("log-writer", Box::pin(writer.run()))
            .and_then(|()| spawn.spawn("log-prealloc", Box::pin(preallocator.run())));
        started.map_err(|error| LogError::io("start the threads of the log in", &dir, error))?;
        Ok(log)
    }

    /// Opens the log without starting its loops.
    fn open_parts(
        disk: Arc<dyn Disk>,
        mut options: LogOptions,
    ) -> Result<(Self, Writer, Preallocator), LogError> {
        options.segment_bytes = options.segment_bytes.clamp(SEGMENT_BYTES_MIN, 2 << 30);
        options.short_segment_bytes =
            options.short_segment_bytes.clamp(SEGMENT_BYTES_MIN, options.segment_bytes);
        let shared = Arc::new(Shared::new(disk, options)?);
        let writer = match recovery::recover(&shared.segments.scan(shared.options.segment_bytes)?)?
        {
            Some(recovered) => Self::resume(&shared, recovered)?,
            None => Self::begin(&shared)?,
        };
        let preallocator = Preallocator::new(Arc::clone(&shared));
        Ok((Self { handle: Arc::new(Handle { shared }) }, writer, preallocator))
    }

    /// Creates a new log with one short segment, so that a new node starts quickly.
    fn begin(shared: &Arc<Shared>) -> Result<Writer, LogError> {
        if let Some(unused) = shared.segments.oldest() {
            shared.segments.discard(unused)?;
        }
        let options = &shared.options;
        let segment = shared.segments.start(1, format::ALIGN * 4, options.short_segment_bytes)?;
        shared.segments.sync_names()?;
        let active = ActiveSegment { number: 1, segment, offset: 0, frames: 0, sealed: false };
        let mut writer = Writer::new(Arc::clone(shared), BTreeMap::new(), active, 1);
        writer.ensure_room(format::ALIGN)?;
        writer.mark()?;
        Ok(writer)
    }

    /// Continues at the end of a recovered log.
    fn resume(shared: &Arc<Shared>, recovered: Recovered) -> Result<Writer, LogError> {
        let Recovered { groups, tail, sequence, unused } = recovered;
        shared.segments.sync_names()?;
        // After a kill, or even after a failed sync, the last frame may be only in the page cache.
        // It must be durable before anything depends on it.
        let length = usize::try_from(tail.end - tail.last_frame).expect("a frame fits into memory");
        let mut frame = vec![0; length];
        let file = &tail.segment.file;
        let path = shared.segments.path(tail.number);
        file.read_at(tail.last_frame, &mut frame)
            .map_err(|error| LogError::io("read", &path, error))?;
        file.write_at(tail.last_frame, &frame)
            .map_err(|error| LogError::io("write", &path, error))?;
        file.sync_data().map_err(|error| LogError::io("sync", &path, error))?;

        let mut cells = BTreeMap::new();
        for (group, state) in &groups {
            let mut runs = Runs::default();
            let slots =
                state.entries().inspect(|(id, _)| runs.push(*id)).map(|(_, slot)| slot).collect();
            let known = GroupState {
                vote: state.vote,
                purged: state.purged,
                last: None,
                committed: state.committed,
            };
            cells.insert(
                *group,
                memory::cell(*group, Memory::recovered(&known, state.first, slots, runs)),
            );
        }
        shared.set_groups(cells);
        let active = ActiveSegment {
            number: tail.number,
            segment: tail.segment,
            offset: tail.end,
            frames: tail.frames,
            sealed: tail.sealed,
        };
        let mut writer = Writer::new(
            Arc::clone(shared),
            recovery::durable_groups(&groups),
            active,
            sequence + 1,
        );
        writer.next = unused;
        writer.mark()?;
        writer.reclaim();
        Ok(writer)
    }

    /// The handle of a group, which need not exist yet.
    pub fn group(&self, group: u32) -> GroupLog {
        GroupLog { handle: Arc::clone(&self.handle), cell: self.handle.shared.cell(group) }
    }

    /// Groups that have a vote, entries, a purge mark or a committed index, sorted.
    #[cfg(test)]
    pub(crate) fn groups(&self) -> Vec<u32> {
        self.handle.shared.groups()
    }

    /// Counters and sizes.
    pub fn stats(&self) -> LogStats {
        self.handle.shared.stats()
    }

    /// False while the disk is too full or stalled, the queue is too long, or the log has stopped.
    /// Refuse proposals then, before they reach consensus.
    pub fn writable(&self) -> bool {
        self.handle.shared.writable()
    }

    /// How long the current write has taken so far; zero if there is none.
    pub fn stalled_for(&self) -> Duration {
        self.handle.shared.stalled_for()
    }

    /// Whether the disk is too full for new entries.
    pub fn is_full(&self) -> bool {
        self.handle.shared.is_full()
    }

    /// Free bytes on the disk, as of the last check.
    pub fn free_bytes(&self) -> u64 {
        self.handle.shared.stats.free_bytes.load(Relaxed)
    }

    /// Groups whose entries pin the oldest segment while the log is larger than
    /// `LogOptions::reclaim_bytes`. They should take a snapshot and purge. Sorted.
    pub fn pinning_groups(&self) -> Vec<u32> {
        self.handle.shared.pinning.lock().clone()
    }

    /// Writes all queued operations and stops the loops. Blocks until that is done. Later calls on
    /// any handle are refused with `Closed`.
    ///
    /// # Errors
    /// `Failed` if the log had stopped before, or could not write everything because the disk is
    /// full.
    pub fn close(self) -> Result<(), LogError> {
        self.handle.shared.close_with(LogError::Closed, false);
        self.handle.shared.wait_ended();
        self.outcome()
    }

    /// Like `close`, for callers on the thread that also runs the loops.
    ///
    /// # Errors
    /// See `close`.
    pub async fn shutdown(&self) -> Result<(), LogError> {
        self.handle.shared.close_with(LogError::Closed, false);
        self.handle.shared.ended().await;
        self.outcome()
    }

    fn outcome(&self) -> Result<(), LogError> {
        match self.handle.shared.close_reason() {
            Some(error @ LogError::Failed { .. }) => Err(error),
            _ => Ok(()),
        }
    }
}

impl GroupLog {
    /// The number of this group.
    pub fn id(&self) -> u32 {
        self.cell.group
    }

    /// The state of the group: entries, purge mark and committed index as of the last call, and the
    /// last durable vote.
    pub fn state(&self) -> GroupState {
        self.cell.memory.lock().state()
    }

    /// Index of the last entry that is on the disk.
    pub(crate) fn written(&self) -> Option<u64> {
        self.cell.memory.lock().written()
    }

    /// Appends entries after the last one. An empty group accepts any first index. The entries can
    /// be read at once; `done` is called when they and all earlier writes of the group are durable.
    /// Without entries, the call is a barrier.
    ///
    /// `done` gets `Gap`, `TooLarge` or `Closed` if nothing was written, and `Failed` if that is
    /// unknown. A full disk is not an error: the write waits for room.
    pub fn append(&self, entries: Vec<Entry>, done: Done) {
        let shared = &self.handle.shared;
        let mut memory = self.cell.memory.lock();
        let checked = self
            .check(&entries, memory.next())
            .and_then(|()| shared.close_reason().map_or(Ok(()), Err));
        if let Err(error) = checked {
            drop(memory);
            return done(Err(error));
        }
        if entries.is_empty() {
            drop(memory);
            return self.push(OpKind::Barrier { done });
        }

        let mut refused = None;
        let mut done = Some(done);
        let mut parts = split(entries, shared.options.frame_bytes.min(shared.entry_bytes_max()))
            .into_iter()
            .peekable();
        while let Some(entries) = parts.next() {
            let serial = memory.append(&entries);
            let done = if parts.peek().is_none() { done.take() } else { None };
            refused =
                shared.push(self.op(OpKind::Entries { entries, serial, done })).err().or(refused);
        }
        drop(memory);
        if let Some(refused) = refused {
            refused.complete();
        }
    }

    fn check(&self, entries: &[Entry], next: Option<u64>) -> Result<(), LogError> {
        let limit = self.handle.shared.entry_bytes_max();
        if let Some(entry) = entries.iter().find(|entry| entry.payload.len() > limit) {
            return Err(LogError::TooLarge { bytes: entry.payload.len(), limit });
        }
        let Some(first) = next.or(entries.first().map(|entry| entry.id.index)) else {
            return Ok(());
        };
        match (first..).zip(entries).find(|(expected, entry)| entry.id.index != *expected) {
            Some((expected, entry)) => {
                Err(LogError::Gap { group: self.cell.group, expected, found: entry.id.index })
            }
            None => Ok(()),
        }
    }

    /// Saves the vote, in order with the appends. `state` returns it once it is durable.
    pub fn save_vote(&self, vote: Vote, done: Done) {
        let memory = self.cell.memory.lock();
        let op = self.op(OpKind::Vote { vote, generation: memory.generation(), done });
        let refused = self.handle.shared.push(op).err();
        drop(memory);
        if let Some(refused) = refused {
            refused.complete();
        }
    }

    /// Removes all entries after `last`, or all entries if it is `None`. Durable together with the
    /// next append or vote.
    pub fn truncate_after(&self, last: Option<u64>) {
        let from = last.map_or(0, |last| last.saturating_add(1));
        let mut memory = self.cell.memory.lock();
        if let Some(cut) = memory.truncate(from) {
            self.push(OpKind::Truncate { from: cut.from });
            // Recovery may replay the truncation without the entry that is now the last one, if
            // that was moved or purged later.
            if let Some(id) = cut.committed {
                self.push(OpKind::Committed { id });
            }
        }
    }

    /// Removes all entries up to `upto`, which may be beyond the last one. Only call this once a
    /// snapshot that covers them is durable.
    pub fn purge(&self, upto: EntryId) {
        let mut memory = self.cell.memory.lock();
        if memory.purge(upto) {
            self.push(OpKind::Purge { upto });
        }
    }

    /// Makes all entries that any group has purged so far leave the disk: the writer starts a new
    /// segment and moves the live entries there, and the older files are deleted.
    pub fn rewrite_log(&self) {
        let shared = Arc::downgrade(&self.handle.shared);
        // After the barrier, the purges are durable. Until then, their entries would be moved too.
        let done = Box::new(move |_| {
            if let Some(shared) = shared.upgrade() {
                let (active, _) = *shared.tail.lock();
                shared.segments.condemn(active);
            }
        });
        self.push(OpKind::Barrier { done });
    }

    /// Records the last committed entry. It is written with the next append, or on its own after
    /// `LogOptions::held`.
    pub fn save_committed(&self, id: EntryId) {
        let mut memory = self.cell.memory.lock();
        if memory.set_committed(id) {
            self.push(OpKind::Committed { id });
        }
    }

    /// Reads consecutive entries, starting at `range.start` (or the first one after the purge
    /// mark): as many as fit into `bytes_max` of payload, but at least one if there is any. Recent
    /// entries come from memory, older ones from the disk, with verified checksums. A read that
    /// starts with older entries may end where the recent ones start.
    ///
    /// # Errors
    /// `Damaged` if the bytes on the disk are not the ones that were written, `Io` if they cannot
    /// be read.
    pub fn read(&self, range: Range<u64>, bytes_max: usize) -> Result<Vec<Entry>, LogError> {
        reader::read(&self.handle.shared, &self.cell, &range, bytes_max)
    }

    /// Removes the group with its entries and its vote, in order with other calls. A later append
    /// starts a new group.
    pub fn drop_group(&self) {
        let mut memory = self.cell.memory.lock();
        memory.clear();
        self.push(OpKind::Drop);
    }

    fn op(&self, kind: OpKind) -> Op {
        Op { cell: Arc::clone(&self.cell), kind }
    }

    /// Queues an operation. If the log refuses it, its callback runs at once, so the caller must
    /// not hold the group's lock if there is a callback.
    fn push(&self, kind: OpKind) {
        if let Err(refused) = self.handle.shared.push(self.op(kind)) {
            refused.complete();
        }
    }
}

/// Splits entries into parts of one leader each, and of at most about `bytes_max`.
fn split(entries: Vec<Entry>, bytes_max: usize) -> Vec<Vec<Entry>> {
    let same = |a: &Entry, b: &Entry| (a.id.term, a.id.node) == (b.id.term, b.id.node);
    if format::entries_bytes(&entries) <= bytes_max
        && entries.windows(2).all(|pair| same(&pair[0], &pair[1]))
    {
        return vec![entries];
    }

    let mut parts: Vec<Vec<Entry>> = Vec::new();
    let mut bytes = 0;
    for entry in entries {
        let size = format::ENTRY_HEADER + entry.payload.len();
        match parts.last_mut() {
            Some(part) if bytes + size <= bytes_max && same(&part[0], &entry) => part.push(entry),
            _ => {
                parts.push(vec![entry]);
                bytes = 0;
            }
        }
        bytes += size;
    }
    parts
}
