//! Read-only access to the data directory of a stopped node, or a copy of it: its owner, the
//! entries of its log, and the replay of its groups.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::{ClusterName, GroupId, NodeId};
use bytes::Bytes;

use super::identity;
pub use super::identity::check_format;
use crate::disk::files::{log_dir, snapshot_dir};
use crate::disk::{Disk, ReadOnlyDisk};
use crate::entries::{Content, EntriesError, LogEntry, READ_BYTES_MAX, decode};
use crate::log::{GroupState, LogError, LogView};
use crate::snapshot::store::{self, Snapshot};
use crate::time::stamp::Stamp;

/// Entries that a replay reads at once.
const ENTRIES_AT_ONCE: usize = 4096;

/// The data directory of one node.
pub struct DataDir {
    disk: Arc<dyn Disk>,
    dir: PathBuf,
    cluster: ClusterName,
    node: NodeId,
    shard: Shard,
    /// `None` between a restore and the first start.
    log: Option<LogView>,
}

/// Where a replay ends. Only [`Until::End`] replays entries that are not known to be committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Until {
    /// At the last entry that is known to be committed.
    Committed,
    /// At this entry.
    Index(u64),
    /// At the last entry applied at this time or before, in microseconds since the Unix epoch.
    Time(u64),
    /// At the last entry of the log. After a kill, the last ones may be committed without a note.
    End,
}

/// Why a data directory cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum DataDirError {
    #[error("{} is not a node's data directory", .0.display())]
    NotOne(PathBuf),
    #[error("cannot {action}")]
    Io {
        action: &'static str,
        #[source]
        source: io::Error,
    },
    /// Also returned while the node is running, because its log is in use.
    #[error("cannot read the log")]
    Log(#[from] LogError),
    #[error("cannot read an entry of the log")]
    Entry(#[from] EntriesError),
    /// Neither the log nor a snapshot reaches back to the requested point.
    #[error(
        "group {group} cannot be replayed up to that point: its log starts after entry {purged}, \
         and no snapshot covers the gap"
    )]
    Gone {
        group: u32,
        /// The last purged entry.
        purged: u64,
    },
}

impl DataDir {
    /// Opens the data directory of a stopped node.
    pub fn open(dir: &Path) -> Result<Self, DataDirError> {
        Self::open_on(Arc::new(ReadOnlyDisk), dir)
    }

    /// Like [`Self::open`], on another disk.
    pub fn open_on(disk: Arc<dyn Disk>, dir: &Path) -> Result<Self, DataDirError> {
        let has_log = disk.exists(&log_dir(dir));
        if !has_log && !disk.exists(&snapshot_dir(dir)) {
            return Err(DataDirError::NotOne(dir.to_owned()));
        }
        let identity::Owner { cluster, node, shard, .. } =
            identity::owner(disk.as_ref(), dir).map_err(io_error("read the node's identity"))?;
        let log = has_log.then(|| LogView::open(Arc::clone(&disk), &log_dir(dir))).transpose()?;
        Ok(Self { disk, dir: dir.to_owned(), cluster, node, shard, log })
    }

    /// The cluster that the directory belongs to.
    pub fn cluster(&self) -> &ClusterName {
        &self.cluster
    }

    /// The node that the directory belongs to.
    pub fn node(&self) -> NodeId {
        self.node
    }

    /// The shard of that node. The directory has no other event and user groups.
    pub fn shard(&self) -> Shard {
        self.shard
    }

    /// The groups in the log, in ascending order.
    pub fn groups(&self) -> Vec<GroupId> {
        self.log.iter().flat_map(LogView::groups).map(GroupId).collect()
    }

    /// The first entry of a group that is not purged.
    pub fn first_index(&self, group: GroupId) -> u64 {
        self.state(group).purged.map_or(0, |purged| purged.index + 1)
    }

    /// The last entry of a group that is known to be committed; 0 without any.
    pub fn committed_index(&self, group: GroupId) -> u64 {
        self.state(group).committed.map_or(0, |committed| committed.index)
    }

    fn state(&self, group: GroupId) -> GroupState {
        self.log.as_ref().map(|log| log.state(group.0)).unwrap_or_default()
    }

    /// Reads at most `count` committed entries, starting at `from` or at the first that is not
    /// purged.
    pub fn entries(
        &self,
        group: GroupId,
        from: u64,
        count: usize,
    ) -> Result<Vec<LogEntry>, DataDirError> {
        self.entries_until(group, from, self.committed_index(group), count)
    }

    fn entries_until(
        &self,
        group: GroupId,
        from: u64,
        last: u64,
        count: usize,
    ) -> Result<Vec<LogEntry>, DataDirError> {
        let Some(log) = &self.log else { return Ok(Vec::new()) };
        let from = from.max(self.first_index(group));
        let left = usize::try_from((last + 1).saturating_sub(from)).unwrap_or(usize::MAX);
        let found = log.read(group.0, from, count.min(left), READ_BYTES_MAX)?;
        Ok(found.into_iter().map(decode).collect::<Result<_, _>>()?)
    }

    /// Starts the replay of a group.
    ///
    /// # Errors
    /// `Gone` if neither the log nor a snapshot reaches back far enough, or another
    /// [`DataDirError`].
    pub fn replay(&self, group: GroupId, until: Until) -> Result<Replay<'_>, DataDirError> {
        let first = self.first_index(group);
        let committed = self.committed_index(group);
        let snapshots = snapshot_dir(&self.dir);
        let found = store::list_read_only(&self.disk, &snapshots, &self.cluster, group)
            .map_err(io_error("read the snapshots"))?;
        let end = match until {
            Until::Committed => committed,
            Until::End => self.state(group).last.map_or(0, |last| last.index),
            Until::Index(index) => committed.min(index),
            Until::Time(at_us) => self.last_before(group, at_us)?,
        };
        let early_enough = |snapshot: &Snapshot| match until {
            // A snapshot can be newer than the last commit that the log recorded. It contains only
            // committed entries.
            Until::Committed | Until::End => true,
            Until::Index(index) => snapshot.last.index <= index,
            Until::Time(at_us) => {
                snapshot.last.index <= end || snapshot.head.stamp.unwrap_or_default().at_us <= at_us
            }
        };
        let snapshot = found.into_iter().rev().find(early_enough);
        let next = snapshot.as_ref().map_or(0, |snapshot| snapshot.last.index + 1);
        if next < first {
            return Err(DataDirError::Gone { group: group.0, purged: first - 1 });
        }
        let stamp = snapshot.as_ref().and_then(|snapshot| snapshot.head.stamp).unwrap_or_default();
        Ok(Replay { dir: self, group, snapshot, next, end, stamp, read: Vec::new().into_iter() })
    }

    /// Index of the last batch in the log with a stamp of this time or earlier; 0 if there is none.
    /// All batches before it count too, even those with a later stamp from a fast clock.
    fn last_before(&self, group: GroupId, at_us: u64) -> Result<u64, DataDirError> {
        let mut next = self.first_index(group);
        let mut found = 0;
        loop {
            let entries = self.entries(group, next, ENTRIES_AT_ONCE)?;
            let Some(last) = entries.last() else { return Ok(found) };
            next = last.index + 1;
            let is_before = |entry: &&LogEntry| {
                matches!(
                    &entry.content,
                    Content::Batch { stamp, .. } if stamp.at_us <= at_us
                )
            };
            found = entries.iter().rev().find(is_before).map_or(found, |entry| entry.index);
        }
    }
}

/// The replay of one group: a snapshot, if there is one, and the entries after it.
pub struct Replay<'a> {
    dir: &'a DataDir,
    group: GroupId,
    snapshot: Option<Snapshot>,
    /// Index of the next entry to read.
    next: u64,
    /// Index of the last entry to read.
    end: u64,
    stamp: Stamp,
    read: std::vec::IntoIter<LogEntry>,
}

/// One entry of a replay.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplayedEntry {
    pub index: u64,
    /// The time at which the commands are applied.
    pub stamp: Stamp,
    /// Empty for entries without commands, such as a change of the membership.
    pub commands: Vec<Bytes>,
}

impl Replay<'_> {
    /// The last entry in the snapshot; 0 without a snapshot.
    pub fn snapshot_index(&self) -> u64 {
        self.snapshot.as_ref().map_or(0, |snapshot| snapshot.last.index)
    }

    /// The frames of the snapshot, if there is one. An error is always the last item.
    ///
    /// # Errors
    /// If the snapshot file cannot be read.
    pub fn frames(
        &self,
    ) -> Result<Option<impl Iterator<Item = io::Result<Vec<u8>>>>, DataDirError> {
        let reader = self.snapshot.as_ref().map(|snapshot| snapshot.read()).transpose();
        reader.map_err(io_error("read a snapshot"))
    }

    /// The next entry; `None` at the end.
    pub fn step(&mut self) -> Result<Option<ReplayedEntry>, DataDirError> {
        let entry = match self.read.next() {
            Some(entry) => entry,
            None => {
                let read = self.dir.entries_until(self.group, self.next, self.end, ENTRIES_AT_ONCE);
                self.read = read?.into_iter();
                let Some(entry) = self.read.next() else { return Ok(None) };
                entry
            }
        };
        self.next = entry.index + 1;
        let Content::Batch { stamp, commands } = entry.content else {
            return Ok(Some(ReplayedEntry {
                index: entry.index,
                stamp: self.stamp,
                commands: Vec::new(),
            }));
        };
        self.stamp = stamp.after(self.stamp);
        Ok(Some(ReplayedEntry { index: entry.index, stamp: self.stamp, commands }))
    }
}

fn io_error(action: &'static str) -> impl FnOnce(io::Error) -> DataDirError {
    move |source| DataDirError::Io { action, source }
}
