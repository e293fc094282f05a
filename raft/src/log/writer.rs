//! The writer takes the queued operations of all groups, writes them as one frame, syncs once, and
//! then calls all callbacks.
//!
//! Invariants: at most one frame is not synced at any time, because a frame is written only after
//! the sync of the previous one. This lets recovery distinguish a torn tail from damage. Purges,
//! truncations and committed indexes alone do not cause a frame. They are held back, merged to at
//! most one of each per group, until something else is written or `LogOptions::held` has passed.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::durable::{Durable, DurableGroups};
use super::format::{self, ALIGN, FrameBuilder, FrameKind};
use super::memory::{Cell, Slot};
use super::segments::Segment;
use super::shared::{LoopGuard, Op, OpKind, Shared};
use super::stats::add;
use super::types::{Done, EntryId, LogError};
use crate::crash_point;

/// The only task that writes frames.
pub(super) struct Writer {
    pub(super) shared: Arc<Shared>,
    /// The state of all groups according to the synced frames.
    pub(super) groups: DurableGroups,
    pub(super) active: ActiveSegment,
    /// The segment after the active one, while that is about to be sealed.
    pub(super) next: Option<Segment>,
    /// Sequence number of the next frame.
    sequence: u64,
    /// Operations taken from the queue that are not durable yet.
    batch: VecDeque<Op>,
    held: BTreeMap<u32, HeldChanges>,
    pub(super) builder: FrameBuilder,
    /// Whether old entries may have to be moved, see `relocate`.
    pub(super) relocation: bool,
    stopped: bool,
    _running: LoopGuard,
}

/// The segment that is written to.
pub(super) struct ActiveSegment {
    pub number: u64,
    pub segment: Segment,
    /// Offset of the next frame.
    pub offset: u64,
    /// Number of frames in the segment. An empty one needs a checkpoint first.
    pub frames: u64,
    /// Whether the segment accepts no more frames.
    pub sealed: bool,
}

/// Changes of a group that are held back. They took effect in this order.
struct HeldChanges {
    cell: Arc<Cell>,
    /// The committed entry before the truncation, which may lower it.
    committed_before: Option<EntryId>,
    truncate: Option<u64>,
    purge: Option<EntryId>,
    committed: Option<EntryId>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Step {
    /// Some work was done, and there may be more.
    Worked,
    /// There was nothing to do. `held`: some changes are held back.
    Idle { held: bool },
    /// The disk has no room; try again later.
    Blocked,
    /// The log is closed or has failed, and all callbacks were called.
    Stopped,
}

impl Writer {
    /// A writer that continues at the end of `active`.
    pub fn new(
        shared: Arc<Shared>,
        groups: DurableGroups,
        active: ActiveSegment,
        sequence: u64,
    ) -> Self {
        let batch = VecDeque::new();
        let held = BTreeMap::new();
        let builder = FrameBuilder::default();
        let running = shared.loop_guard();
        *shared.tail.lock() = (active.number, active.offset);
        Self {
            shared,
            groups,
            active,
            next: None,
            sequence,
            batch,
            held,
            builder,
            relocation: true,
            stopped: false,
            _running: running,
        }
    }

    /// Runs until the log is closed.
    pub async fn run(mut self) {
        let shared = Arc::clone(&self.shared);
        let mut flush = false;
        loop {
            let step = shared.in_step(|| self.step(flush));
            flush = false;
            match step {
                Step::Worked => {
                    // The commit of these entries follows, and need not wake this thread.
                    shared.has_timer.store(true, Relaxed);
                    tokio::task::yield_now().await;
                }
                Step::Idle { held } if held || shared.has_timer.load(Relaxed) => {
                    flush = tokio::time::timeout(shared.options.held, shared.work.notified())
                        .await
                        .is_err();
                    shared.has_timer.store(!flush, Relaxed);
                }
                Step::Idle { .. } => shared.work.notified().await,
                Step::Blocked => tokio::time::sleep(shared.options.space_check).await,
                Step::Stopped => break,
            }
        }
    }

    /// Does at most one frame of work. `flush` also writes the changes that are held back.
    pub fn step(&mut self, flush: bool) -> Step {
        if self.stopped {
            return Step::Stopped;
        }
        let closing = self.shared.close_reason().is_some();
        self.hold();
        while self.batch.is_empty() {
            self.batch = self.shared.take(self.frame_bytes());
            if self.batch.is_empty() {
                break;
            }
            self.hold();
        }
        if self.batch.is_empty() && (self.held.is_empty() || !(flush || closing)) {
            return self.idle(closing);
        }
        match self.write() {
            Ok(()) => self.commit(),
            Err(error) => return self.handle_write_error(error, closing),
        }

        // Also here, because a busy log is never idle.
        match self.relocate() {
            Ok(_) => Step::Worked,
            Err(error) => self.handle_write_error(error, closing),
        }
    }

    /// Maximum size of the operations in one frame, in bytes.
    pub(super) fn frame_bytes(&self) -> usize {
        self.shared.options.frame_bytes.min(self.shared.entry_bytes_max())
    }

    fn idle(&mut self, closing: bool) -> Step {
        match self.relocate() {
            Ok(true) => return Step::Worked,
            Ok(false) => {}
            Err(error) => return self.handle_write_error(error, closing),
        }
        if closing {
            if let Err(error) = self.mark() {
                return self.handle_write_error(error, closing);
            }
            self.stopped = true;
            return Step::Stopped;
        }
        Step::Idle { held: !self.held.is_empty() }
    }

    /// Handles a failed write: retries later if the disk is full, otherwise stops the log.
    fn handle_write_error(&mut self, error: LogError, closing: bool) -> Step {
        if error.is_full() && !closing {
            self.shared.set_full(true);
            self.shared.preallocate.notify_one();
            return Step::Blocked;
        }
        self.stopped = true;
        let cause = std::error::Error::source(&error)
            .map(|source| format!(": {source}"))
            .unwrap_or_default();
        let failed = LogError::Failed { reason: format!("{error}{cause}") };
        let queued = self.shared.close_with(failed.clone(), true);
        if !error.is_full() {
            (self.shared.options.on_fatal)(&failed);
        }

        for done in self.batch.drain(..).chain(queued).filter_map(Op::into_done) {
            done(Err(failed.clone()));
        }
        Step::Stopped
    }

    /// Merges the batch into the changes that are held back, if all its operations can wait.
    fn hold(&mut self) {
        if !self.batch.iter().all(Op::can_wait) {
            return;
        }
        for Op { cell, kind } in self.batch.drain(..) {
            let new = || HeldChanges {
                cell: Arc::clone(&cell),
                committed_before: None,
                truncate: None,
                purge: None,
                committed: None,
            };
            let held = self.held.entry(cell.group).or_insert_with(new);
            match kind {
                OpKind::Truncate { from } => {
                    held.truncate = Some(held.truncate.map_or(from, |before| before.min(from)));
                    held.committed_before = held.committed.take().or(held.committed_before);
                }
                OpKind::Purge { upto } => held.purge = Some(upto),
                OpKind::Committed { id } => held.committed = Some(id),
                _ => unreachable!("only operations that can wait are held back"),
            }
        }
    }

    /// Writes the held changes and the batch as one frame.
    fn write(&mut self) -> Result<(), LogError> {
        // The held changes come before the batch, so both become one list of operations. After a
        // failure, the whole list is tried again.
        let held = std::mem::take(&mut self.held);
        let mut ops: VecDeque<Op> = held.into_values().flat_map(HeldChanges::into_ops).collect();
        ops.append(&mut self.batch);
        self.batch = ops;
        let body = self.batch.iter().map(op_bytes).sum();
        if body == 0 {
            return Ok(());
        }
        self.ensure_room(format::frame_bytes(body))?;
        self.builder.start(self.active.number);
        for op in &self.batch {
            encode(&mut self.builder, op);
        }
        self.put(FrameKind::Records)
    }

    /// Ensures that a frame of `bytes` fits into the active segment, with a seal after it.
    pub(super) fn ensure_room(&mut self, bytes: u64) -> Result<(), LogError> {
        self.checkpoint()?;
        while self.active.sealed || self.active.offset + bytes + ALIGN > self.active.segment.bytes {
            self.next_segment(bytes)?;
            self.checkpoint()?;
        }
        Ok(())
    }

    /// Activates a new segment. It can be called again after it failed on a full disk.
    pub(super) fn next_segment(&mut self, bytes: u64) -> Result<(), LogError> {
        let number = self.active.number + 1;
        let options = &self.shared.options;
        if self.next.is_none() {
            let bytes_min = self.checkpoint_bytes() + bytes + ALIGN;
            let segment =
                self.shared.segments.start(number, bytes_min, options.short_segment_bytes)?;
            if segment.bytes != options.segment_bytes {
                add(&self.shared.stats.zero_bytes, segment.bytes);
            }
            self.next = Some(segment);
        }
        self.shared.segments.sync_names()?;
        crash_point!("log.new_segment");
        if !self.active.sealed {
            self.builder.start(self.active.number);
            self.put(FrameKind::Seal)?;
            self.active.sealed = true;
        }
        crash_point!("log.sealed");
        if let Some(segment) = self.next.take() {
            self.active = ActiveSegment { number, segment, offset: 0, frames: 0, sealed: false };
        }
        self.shared.preallocate.notify_one();
        Ok(())
    }

    /// Writes the state of all groups to the active segment, if it has no checkpoint yet.
    fn checkpoint(&mut self) -> Result<(), LogError> {
        if self.active.frames > 0 {
            return Ok(());
        }
        self.builder.start(self.active.number);
        for (group, durable) in &self.groups {
            self.builder.checkpoint(*group, &durable.checkpoint());
        }
        self.put(FrameKind::Checkpoint)
    }

    fn checkpoint_bytes(&self) -> u64 {
        format::frame_bytes(self.groups.len() * format::CHECKPOINT_RECORD)
    }

    /// Writes an empty frame, if it fits. If the frame before it is damaged later, that can no
    /// longer be mistaken for a torn tail.
    pub(super) fn mark(&mut self) -> Result<(), LogError> {
        if self.active.frames > 0
            && !self.active.sealed
            && self.active.offset + 2 * ALIGN <= self.active.segment.bytes
        {
            self.builder.start(self.active.number);
            self.put(FrameKind::Records)?;
        }
        Ok(())
    }

    /// Writes and syncs the frame that was built.
    pub(super) fn put(&mut self, kind: FrameKind) -> Result<(), LogError> {
        let active = &mut self.active;
        let stats = &self.shared.stats;
        let frame = self.builder.finish(self.sequence, kind);
        let path = || self.shared.segments.path(active.number);
        crash_point!("log.before_write");
        active
            .segment
            .file
            .write_at(active.offset, frame)
            .map_err(|error| LogError::io("write", &path(), error))?;
        crash_point!("log.after_write");
        let start = tokio::time::Instant::now();
        active
            .segment
            .file
            .sync_data()
            .map_err(|error| LogError::io("sync", &path(), as_fatal(error)))?;
        stats.fsync.count(start.elapsed());
        crash_point!("log.after_sync");
        add(&stats.frames, 1);
        add(&stats.frame_bytes, frame.len() as u64);
        active.offset += frame.len() as u64;
        active.frames += 1;
        self.sequence += 1;
        *self.shared.tail.lock() = (active.number, active.offset);
        Ok(())
    }

    /// Records the batch, which is now durable, and calls its callbacks.
    fn commit(&mut self) {
        let batch = std::mem::take(&mut self.batch);
        let mut offset = self.active.offset - self.last_frame_bytes(&batch) + format::HEADER as u64;
        let mut dones: Vec<Done> = Vec::with_capacity(batch.len());
        let mut freed = false;
        for op in batch {
            let bytes = op_bytes(&op) as u64;
            freed |= self.record_op(&op, offset);
            offset += bytes;
            dones.extend(op.into_done());
        }
        dones.into_iter().for_each(|done| done(Ok(())));
        if freed || self.active.frames == 2 {
            self.reclaim();
        }
    }

    fn last_frame_bytes(&self, batch: &VecDeque<Op>) -> u64 {
        match batch.iter().map(op_bytes).sum() {
            0 => 0,
            body => format::frame_bytes(body),
        }
    }

    /// Records one operation whose record starts at `offset` in the active segment. True if this
    /// may have freed a segment.
    fn record_op(&mut self, op: &Op, offset: u64) -> bool {
        let segment = self.active.number;
        let cell = &op.cell;
        if let OpKind::Barrier { .. } = op.kind {
            return false;
        }
        if let OpKind::Drop = op.kind {
            self.groups.remove(&cell.group);
            return true;
        }

        let durable: &mut Durable = self.groups.entry(cell.group).or_default();
        match &op.kind {
            OpKind::Entries { entries, serial, .. } => {
                let first = entries[0].id;
                let count = entries.len() as u64;
                let bytes: usize = entries.iter().map(|entry| entry.payload.len()).sum();
                durable.append(segment, first, count, bytes as u64);
                add(&self.shared.stats.entries, count);
                add(&self.shared.stats.entry_bytes, bytes as u64);
                let mut at = offset + format::ENTRIES_HEADER as u64;
                let places = entries.iter().map(|entry| {
                    let place = Slot::on_disk(segment, at, entry.payload.len());
                    at += (format::ENTRY_HEADER + entry.payload.len()) as u64;
                    place
                });
                let mut memory = cell.memory.lock();
                memory.set_locations(*serial, first.index, places);
                memory.trim(self.shared.options.memory_bytes);
            }
            OpKind::Vote { vote, generation, .. } => {
                durable.vote = Some(*vote);
                cell.memory.lock().set_vote(*generation, *vote);
            }
            OpKind::Truncate { from } => durable.truncate(*from),
            OpKind::Purge { upto } => durable.purge(*upto),
            OpKind::Committed { id } => durable.committed = Some(*id),
            OpKind::Barrier { .. } | OpKind::Drop => {}
        }
        matches!(op.kind, OpKind::Truncate { .. } | OpKind::Purge { .. })
    }
}

impl HeldChanges {
    fn into_ops(self) -> Vec<Op> {
        let truncate = self.truncate.map(|from| OpKind::Truncate { from });
        let purge = self.purge.map(|upto| OpKind::Purge { upto });
        let [before, committed] =
            [self.committed_before, self.committed].map(|id| id.map(|id| OpKind::Committed { id }));
        let kinds = [before, truncate, purge, committed];
        kinds.into_iter().flatten().map(|kind| Op { cell: Arc::clone(&self.cell), kind }).collect()
    }
}

/// Size of the operation's record, in bytes.
fn op_bytes(op: &Op) -> usize {
    match &op.kind {
        OpKind::Entries { entries, .. } => format::entries_bytes(entries),
        OpKind::Vote { .. } => format::VOTE_RECORD,
        OpKind::Barrier { .. } => 0,
        OpKind::Truncate { .. } => format::TRUNCATE_RECORD,
        OpKind::Purge { .. } | OpKind::Committed { .. } => format::ID_RECORD,
        OpKind::Drop => format::DROP_RECORD,
    }
}

fn encode(builder: &mut FrameBuilder, op: &Op) {
    let group = op.cell.group;
    match &op.kind {
        OpKind::Entries { entries, .. } => builder.entries(group, entries, false),
        OpKind::Vote { vote, .. } => builder.vote(group, *vote),
        OpKind::Barrier { .. } => {}
        OpKind::Truncate { from } => builder.truncate(group, *from),
        OpKind::Purge { upto } => builder.purge(group, *upto),
        OpKind::Committed { id } => builder.committed(group, *id),
        OpKind::Drop => builder.drop_group(group),
    }
}

/// A failed sync is never retried, not even on a full disk: the kernel may have dropped the bytes.
fn as_fatal(error: std::io::Error) -> std::io::Error {
    if crate::disk::is_full(&error) { std::io::Error::other(error) } else { error }
}
