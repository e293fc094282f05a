//! Public types of the durable log: entries, group state, options, statistics and errors.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::critical;
use bytes::Bytes;

use crate::histogram::Durations;

/// The id of an entry, unique within its group: two entries with the same id contain the same
/// bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EntryId {
    /// Term of the leader that created the entry.
    pub term: u64,
    /// Node number of that leader.
    pub node: u64,
    /// Position in the group's log, without gaps.
    pub index: u64,
}

/// One entry of a group's log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    pub id: EntryId,
    /// Opaque to the log. A recent entry keeps this buffer, so a slice of a larger buffer keeps
    /// that alive.
    pub payload: Bytes,
}

/// A group's vote on this node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Vote {
    /// Term voted in.
    pub term: u64,
    /// Node voted for.
    pub node: u64,
    /// Whether a quorum is known to have granted it.
    pub committed: bool,
}

/// The state of a group, without its entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct GroupState {
    /// The last durable vote.
    pub vote: Option<Vote>,
    /// The last entry that was purged.
    pub purged: Option<EntryId>,
    /// The last entry, or `purged` when there is none after it.
    pub last: Option<EntryId>,
    /// The last entry that was recorded as committed, never beyond `last`.
    pub committed: Option<EntryId>,
}

/// Called exactly once: on the log's thread, or at once on the caller's thread if the call is
/// refused. It must be fast and must not block. It may call any method of the log.
pub type Done = Box<dyn FnOnce(Result<(), LogError>) + Send>;

/// Called when it is unknown what is on the disk. The default logs the error and aborts the
/// process.
pub type OnFatal = Arc<dyn Fn(&LogError) + Send + Sync>;

/// Default of [`LogOptions::free_bytes_min`].
pub const FREE_BYTES_MIN: u64 = 256 << 20;

/// Settings of a node's log. Sizes are in bytes.
#[derive(Clone)]
pub struct LogOptions {
    /// Directory of the segments. Nothing else may write to it.
    pub dir: PathBuf,
    /// Size of a segment, default 64 MiB, between 4 KiB and 2 GiB. An entry may be at most a
    /// quarter of it. Segments of another size are read but not reused.
    pub segment_bytes: u64,
    /// Size of the segments that are created on demand: the very first one, and those needed before
    /// a spare is ready. Default 4 MiB.
    pub short_segment_bytes: u64,
    /// Maximum size of a frame (one write, one fdatasync), default 4 MiB, limited to a quarter of
    /// `segment_bytes`.
    pub frame_bytes: usize,
    /// `writable` is false while more payload bytes than this are queued, default 64 MiB. Appends
    /// are still accepted, because consensus relies on them.
    pub queue_bytes: usize,
    /// Payload bytes of recent entries that each group keeps in memory, default 8 MiB. Entries that
    /// are not written yet are always kept.
    pub memory_bytes: usize,
    /// While the live segments are larger than this, `pinning_groups` names the groups that pin the
    /// oldest one, default 1 GiB.
    pub reclaim_bytes: u64,
    /// `writable` is false while less than this is free on the file system, default 256 MiB.
    pub free_bytes_min: u64,
    /// Bytes per second at which spare segments are zeroed, in pieces of 1 MiB, default 200 MB.
    /// Zero means one piece per second.
    pub zero_rate: u64,
    /// How long a truncation, purge or committed index is held back for the next write before it is
    /// written on its own, default 200 ms.
    pub held: Duration,
    /// `writable` is false while the disk has not completed a write or its sync for this long,
    /// default 10 s.
    pub stalled_after: Duration,
    /// How often free space is checked, and how long a write waits before it is retried on a full
    /// disk, default 250 ms.
    pub space_check: Duration,
    /// Called after a failed write or fdatasync.
    pub on_fatal: OnFatal,
}

impl LogOptions {
    /// The defaults, for a log in `dir`.
    pub fn new(dir: impl Into<PathBuf>) -> Self {
        Self {
            dir: dir.into(),
            segment_bytes: 64 << 20,
            short_segment_bytes: 4 << 20,
            frame_bytes: 4 << 20,
            queue_bytes: 64 << 20,
            memory_bytes: 8 << 20,
            reclaim_bytes: 1 << 30,
            free_bytes_min: FREE_BYTES_MIN,
            zero_rate: 200_000_000,
            held: Duration::from_millis(200),
            stalled_after: Duration::from_secs(10),
            space_check: Duration::from_millis(250),
            on_fatal: Arc::new(|error| {
                tracing::error!(%error, "log failed");
                critical::abort("only a restart can determine what is on the disk");
            }),
        }
    }
}

/// Counters since the log was opened, and its current size.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogStats {
    /// Calls of fdatasync for frames, without those of the background zeroing.
    pub fsyncs: u64,
    /// Frames written.
    pub frames: u64,
    /// Entries made durable.
    pub entries: u64,
    /// Payload bytes of those entries.
    pub entry_bytes: u64,
    /// Bytes written as frames, padding included.
    pub frame_bytes: u64,
    /// Bytes of zeros written to prepare segments.
    pub zero_bytes: u64,
    /// Operations waiting for the writer.
    pub queued: u64,
    /// Payload bytes waiting for the writer.
    pub queued_bytes: u64,
    /// Live segments.
    pub segments: u64,
    /// Size of the live segments, in bytes.
    pub segment_bytes: u64,
    /// Spare segments.
    pub spares: u64,
    /// Entries moved to the head because an idle group pinned an old segment.
    pub moved_entries: u64,
    /// Free bytes on the disk, as of the last check.
    pub free_bytes: u64,
    /// Durations of the fdatasync calls for frames.
    pub fsync: Durations,
}

/// Errors of the log.
#[derive(Clone, Debug, thiserror::Error)]
pub enum LogError {
    /// An I/O error. After a failed write or fdatasync, it is unknown whether it took effect.
    #[error("cannot {action} {}", path.display())]
    Io {
        /// The failed action, in the imperative.
        action: &'static str,
        /// File or directory.
        path: PathBuf,
        source: Arc<io::Error>,
    },
    /// Durable bytes are missing or changed. Nothing was changed on the disk.
    #[error(
        "log damaged in segment {segment} at byte {offset}: {detail}; groups with state here: \
         {groups:?}. The node must not continue with an incomplete log, because it may have \
         forgotten a vote: keep this data directory, and restore the undamaged file if you can. If \
         not, `boxoffice cluster status` says whether a majority is left, and what to do. Without \
         one, see docs/emergencies.md#the-logs-of-a-majority-are-damaged"
    )]
    Damaged {
        /// Number of the segment; its file is `<number as 16 hex digits>.log`.
        segment: u64,
        /// Offset in that file, in bytes.
        offset: u64,
        /// Groups known so far, which may be affected.
        groups: Vec<u32>,
        /// What was expected and found.
        detail: String,
    },
    /// Entries must follow the last one without a gap. Nothing was written.
    #[error("group {group} expects entry {expected}, got {found}")]
    Gap { group: u32, expected: u64, found: u64 },
    /// The entry is larger than the log accepts. Nothing was written.
    #[error("entry of {bytes} bytes exceeds the log's limit of {limit} bytes")]
    TooLarge {
        /// Size of the payload, in bytes.
        bytes: usize,
        /// The maximum, in bytes.
        limit: usize,
    },
    /// Another process (or another handle) has this log open.
    #[error("the log in {} is in use", dir.display())]
    InUse { dir: PathBuf },
    /// The log stopped after a failed write or fdatasync. It is unknown whether this operation took
    /// effect.
    #[error("the log has stopped: {reason}")]
    Failed {
        /// The first error.
        reason: String,
    },
    /// The log was closed before the call. Nothing was written.
    #[error("the log is closed")]
    Closed,
}

impl LogError {
    /// Wraps an I/O error with the failed action.
    pub(crate) fn io(action: &'static str, path: &Path, source: io::Error) -> Self {
        Self::Io { action, path: path.to_owned(), source: Arc::new(source) }
    }

    /// Whether the disk is full. This is temporary: it ends when space is freed.
    pub(crate) fn is_full(&self) -> bool {
        matches!(self, Self::Io { source, .. } if crate::disk::is_full(source))
    }
}
