//! The thread that writes the journals. It pauses between rounds, so that apply rarely has to wake
//! it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::mpsc::Receiver;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::model::journal::JournalRow;
use parking_lot::Mutex;
use tokio::sync::watch;

use super::group::GroupJournal;
use super::{Item, public_changes};

/// Items per round.
const ROUND_MAX: usize = 1024;
/// Pause between rounds: entries gather, so that one write and one notification cover them.
const ROUND_PAUSE: Duration = Duration::from_millis(10);

/// Rows of each group that are not written yet.
type PendingRows = BTreeMap<GroupId, Vec<JournalRow>>;

/// Runs until the journal is dropped.
pub fn run(
    items: &Receiver<Item>,
    journals: &BTreeMap<GroupId, Arc<Mutex<GroupJournal>>>,
    waker: &watch::Sender<u64>,
) {
    let mut gathered = PendingRows::new();
    while let Ok(first) = items.recv() {
        let mut waited_for = false;
        for item in std::iter::once(first).chain(items.try_iter().take(ROUND_MAX)) {
            waited_for |= matches!(item, Item::Mark { .. } | Item::Flush { .. });
            take(item, journals, &mut gathered);
        }
        for (group, rows) in &mut gathered {
            write(*group, rows, journals);
        }
        waker.send_modify(|round| *round += 1);
        if !waited_for {
            std::thread::sleep(ROUND_PAUSE);
        }
    }
}

fn write(
    group: GroupId,
    rows: &mut Vec<JournalRow>,
    journals: &BTreeMap<GroupId, Arc<Mutex<GroupJournal>>>,
) {
    if let Some(journal) = journals.get(&group) {
        journal.lock().append(rows);
    }
    rows.clear();
}

fn take(
    item: Item,
    journals: &BTreeMap<GroupId, Arc<Mutex<GroupJournal>>>,
    gathered: &mut PendingRows,
) {
    let group = item.group();
    let rows = gathered.entry(group).or_default();
    // Everything except an entry without a gap concerns the rows before it, so these are written
    // first.
    if !matches!(item, Item::Entry { gap: false, .. }) {
        write(group, rows, journals);
    }

    let Some(journal) = journals.get(&group) else { return };
    match item {
        Item::Entry { index, at, changes, gap, .. } => {
            if gap {
                tracing::warn!(%group, index, "change journal fell behind, restarting it empty");
                journal.lock().clear();
            }
            rows.push(JournalRow { index, at, changes: public_changes(changes), digest: None });
        }
        Item::Mark { digest, done, .. } => {
            if let Err(error) = journal.lock().mark(digest) {
                tracing::error!(
                    %group,
                    %error,
                    "failed to sync the change journal; it may restart empty"
                );
            }
            let _ = done.send(());
        }
        Item::Flush { done, .. } => drop(done.send(())),
        Item::Begins { after, .. } => journal.lock().begin(after),
        Item::Restored { digest, .. } => {
            let mut journal = journal.lock();
            if !journal.covers(digest) {
                tracing::info!(%group, "change journal restarted after a snapshot");
                journal.clear();
            }
        }
    }
}
