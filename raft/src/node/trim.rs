//! Removes old entries from the disk on request, whatever the size of the log.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::RaftNode;
use crate::blocking::blocking;
use crate::error::SnapshotError;
use crate::group::Group;

/// How long a leader waits for followers that still read the entries, and how often it looks.
const PURGE_MAX: Duration = Duration::from_secs(10);
const PURGE_POLL: Duration = Duration::from_millis(20);

impl RaftNode {
    /// Takes a snapshot of every group, and removes the entries that were applied before this call
    /// from the disk, along with older snapshots. Entries that the backup or a follower needs stay.
    /// So do those of a group that has halted, or whose snapshot fails.
    ///
    /// The log is rewritten in the background. A crash ends that, and loses nothing.
    pub async fn trim(&self) {
        let groups = self.groups();
        let ends: Vec<u64> = groups.iter().map(Group::applied).collect();
        for (group, end) in groups.iter().zip(ends) {
            if let Err(error) = trim(group, end).await {
                tracing::warn!(group = %group.id(), %error, "failed to trim the log");
            }
        }
        if let Some(group) = groups.first() {
            group.core.group_log.rewrite_log();
        }
    }
}

async fn trim(group: &Group, end: u64) -> Result<(), SnapshotError> {
    if end == 0 || group.is_halted() {
        return Ok(());
    }
    let core = &group.core;
    let unusable = |error: std::io::Error| SnapshotError::Disk(error.to_string());
    group.snapshot_now().await?;
    let store = core.snapshots.clone();
    blocking(core.context.inline, move || store.verify_newest()).await.map_err(unusable)?;

    let deadline = Instant::now() + PURGE_MAX;
    loop {
        let bound = end.min(core.purge_max()).min(core.needed_after());
        if bound == 0 || group.first_index() > bound || Instant::now() >= deadline {
            break;
        }
        let raft = core.raft().ok_or(SnapshotError::NotRunning)?;
        raft.trigger().purge_log(bound).await.map_err(|_stopped| SnapshotError::NotRunning)?;
        sleep(PURGE_POLL).await;
    }

    let store = core.snapshots.clone();
    let purged = group.first_index().saturating_sub(1);
    blocking(core.context.inline, move || store.remove_before(purged)).await.map_err(unusable)
}
