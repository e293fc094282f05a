//! The change journal: the effects of applied entries, for webhooks and `GET /changes`, in local
//! files that can be rebuilt.
//!
//! ```text
//! apply -- Vec<Change>, moved, never waits --> queue
//!       --> one thread: encode, append, drop the oldest --> readers (pread)
//! ```
//! Every replica applies the same entries, so every node has the same rows under the same ids. Rows
//! that a crash loses are written again when the group replays its log from the last snapshot. For
//! this, the journal is synced before a snapshot is written, and a [mark](Journal::mark) records
//! that it covers the snapshot. A state that is restored from a snapshot without such a mark starts
//! a new journal, and the older rows are dropped. Readers then get [`Gone`], never an incomplete
//! history.

mod group;
mod segment;
mod stored;
mod writer;

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{SyncSender, TrySendError, sync_channel};

use boxoffice_cluster_config::critical;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::model::change::{Change, ChangeId};
use boxoffice_ledger::model::journal::{JournalRow, is_public};
use boxoffice_ledger::time::Timestamp;
use minicbor::{Decode, Encode};
use parking_lot::Mutex;
use tokio::sync::watch;

use group::GroupJournal;
pub use group::{Gone, WHOLE};
pub use stored::StoredJournal;

/// Entries that may wait for the thread. When the queue is full, the next entry is lost to this
/// node's journal, and the journal is reset.
const WAITING_MAX: usize = 64 * 1024;

/// Rows, or where the journal starts if they are gone.
pub type JournalRows = Result<Batch, Option<ChangeId>>;

enum Item {
    Entry { group: GroupId, index: u64, at: Timestamp, changes: Vec<Change>, gap: bool },
    Mark { group: GroupId, digest: u128, done: SyncSender<()> },
    Flush { group: GroupId, done: SyncSender<()> },
    Restored { group: GroupId, digest: u128 },
    Begins { group: GroupId, after: u64 },
}

impl Item {
    fn group(&self) -> GroupId {
        match self {
            Self::Entry { group, .. }
            | Self::Mark { group, .. }
            | Self::Flush { group, .. }
            | Self::Restored { group, .. }
            | Self::Begins { group, .. } => *group,
        }
    }
}

struct Lane {
    journal: Arc<Mutex<GroupJournal>>,
    /// Entries were lost because the queue was full: the next one starts a new journal.
    gap: AtomicBool,
}

pub struct Journal {
    queue: SyncSender<Item>,
    lanes: BTreeMap<GroupId, Lane>,
    news: watch::Receiver<u64>,
}

#[derive(Debug, Default, Encode, Decode)]
pub struct Batch {
    /// In order. The first one only has the changes after the requested position.
    #[n(0)]
    pub rows: Vec<JournalRow>,
    /// Whether these are the newest rows.
    #[n(1)]
    pub is_end: bool,
}

impl Journal {
    /// Opens the journals of these groups, each limited to about `keep_bytes`, and starts the
    /// thread that writes them.
    ///
    /// # Errors
    /// When the directory cannot be used, or the thread cannot be started.
    pub fn open(
        dir: &Path,
        groups: impl Iterator<Item = GroupId>,
        keep_bytes: u64,
    ) -> io::Result<Self> {
        let mut lanes = BTreeMap::new();
        let mut journals = BTreeMap::new();
        for group in groups {
            let journal =
                Arc::new(Mutex::new(GroupJournal::open(&folder_of(dir, group), keep_bytes)?));
            journals.insert(group, Arc::clone(&journal));
            lanes.insert(group, Lane { journal, gap: AtomicBool::new(false) });
        }

        let (queue, items) = sync_channel(WAITING_MAX);
        let (waker, news) = watch::channel(0);
        std::thread::Builder::new()
            .name("journal".into())
            .spawn(move || critical::run(|| writer::run(&items, &journals, &waker)))?;
        Ok(Self { queue, lanes, news })
    }

    /// Queues the changes of an applied entry. Runs on the apply path: it takes the list, leaves an
    /// empty one, and never blocks.
    pub fn entry(&self, group: GroupId, index: u64, at: Timestamp, changes: &mut Vec<Change>) {
        let Some(lane) = self.lanes.get(&group) else { return };
        if !changes.iter().any(is_public) {
            return;
        }
        let room = Vec::with_capacity(changes.len());
        let changes = std::mem::replace(changes, room);
        let gap = lane.gap.load(Ordering::Relaxed) && lane.gap.swap(false, Ordering::Relaxed);
        if let Err(TrySendError::Full(_)) =
            self.queue.try_send(Item::Entry { group, index, at, changes, gap })
        {
            lane.gap.store(true, Ordering::Relaxed);
        }
    }

    /// Syncs everything that was queued for a group, and records that the journal covers the state
    /// with this digest. Call it before that state is written as a snapshot, on a thread that may
    /// block.
    pub fn mark(&self, group: GroupId, digest: u128) {
        let (done, marked) = sync_channel(1);
        if self.queue.send(Item::Mark { group, digest, done }).is_ok() {
            let _ = marked.recv();
        }
    }

    /// Waits until everything that was queued for a group is written. False when some of it was
    /// lost. Blocks.
    pub fn flush(&self, group: GroupId) -> bool {
        let (done, written) = sync_channel(1);
        let is_written =
            self.queue.send(Item::Flush { group, done }).is_ok() && written.recv().is_ok();
        is_written && self.lanes.get(&group).is_some_and(|lane| !lane.gap.load(Ordering::Relaxed))
    }

    /// Call this when a group's state was replaced by the one with this digest. Unless a mark
    /// covers it, the group's journal is reset.
    pub fn handle_restore(&self, group: GroupId, digest: u128) {
        let _ = self.queue.send(Item::Restored { group, digest });
    }

    /// Sets where the journal starts after a restore: the next entry is the one after this index. A
    /// reader that has seen everything up to it has missed nothing.
    pub fn set_start(&self, group: GroupId, after: u64) {
        let _ = self.queue.send(Item::Begins { group, after });
    }

    /// Reads the changes after a position, up to about `bytes_max` of rows. `applied` is an index
    /// that the group had applied before the call. Blocks on file reads.
    ///
    /// # Errors
    /// [`Gone`] when some of these changes are no longer in the journal.
    pub fn read(&self, after: ChangeId, applied: u64, bytes_max: usize) -> Result<Batch, Gone> {
        let lane = self.lanes.get(&GroupId(after.group)).ok_or(Gone { oldest: None })?;
        group::read(&lane.journal, after, applied, bytes_max)
    }

    /// The position before the oldest change in the journal; `None` after a reset, until the next
    /// entry.
    pub fn oldest(&self, group: GroupId) -> Option<ChangeId> {
        let from = self.lanes.get(&group)?.journal.lock().from()?;
        Some(ChangeId { group: group.0, index: from, number: if from == 0 { 0 } else { WHOLE } })
    }

    /// The position after the newest change in the journal. `applied` is an index that the group
    /// had applied before the call.
    pub fn newest(&self, group: GroupId, applied: u64) -> ChangeId {
        let tip = self.lanes.get(&group).and_then(|lane| {
            let journal = lane.journal.lock();
            journal.from().map(|_| journal.tip())
        });
        ChangeId { group: group.0, index: tip.unwrap_or(applied), number: WHOLE }
    }

    /// Notifies of new changes in any group.
    pub fn subscribe(&self) -> watch::Receiver<u64> {
        self.news.clone()
    }
}

/// The folder of the journals in a data directory.
pub fn folder(data_dir: &Path) -> PathBuf {
    data_dir.join("changes")
}

fn folder_of(dir: &Path, group: GroupId) -> PathBuf {
    dir.join(format!("g{}", group.0))
}

/// What a row keeps of the changes of an entry.
fn public_changes(changes: Vec<Change>) -> Vec<(u32, Change)> {
    let mut public = Vec::with_capacity(changes.len());
    public.extend((0_u32..).zip(changes).filter(|(_, change)| is_public(change)));
    public
}

#[cfg(test)]
mod tests;
