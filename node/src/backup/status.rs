//! Status of backups on this node, for its API and its metrics. The status of the whole cluster is
//! in the catalog.

use boxoffice_ledger::ids::BackupId;
use parking_lot::Mutex;

#[derive(Default)]
pub struct SharedStatus {
    now: Mutex<StatusSnapshot>,
}

/// The status at one moment.
#[derive(Clone, Debug, Default)]
pub struct StatusSnapshot {
    /// The backup that is being made here, with its progress.
    pub running: Option<Running>,
    /// Since when this node makes the backups, in microseconds since the Unix epoch; `None` if
    /// another one does.
    pub since_us: Option<u64>,
    /// The backup that this node extends.
    pub chain: Option<BackupId>,
    /// The time up to which that backup is complete, in microseconds since the Unix epoch.
    pub until_us: u64,
    /// Size of all its objects except images.
    pub bytes: u64,
    /// Duration of the last full backup in milliseconds.
    pub took_ms: u64,
    /// Failed backups and extensions since the start of the process.
    pub failures: u64,
    /// The last error; `None` if a later attempt succeeded.
    pub failure: Option<String>,
    /// Why this node could not write to the configured directory, whether it makes the backups or
    /// not.
    pub dir_failure: Option<String>,
    /// Whether the configured directory is on this node's data disk or system disk.
    pub is_dir_on_local_disk: bool,
}

impl StatusSnapshot {
    /// The time from which on the backup lacks the log; `None` if another node makes it. A node
    /// that cannot reach the target has not found the existing backup, but lacks at least what
    /// happened since then.
    pub fn lacks_from_us(&self) -> Option<u64> {
        self.chain.map(|_| self.until_us).or(self.since_us)
    }
}

/// Progress of a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Running {
    pub backup: BackupId,
    /// Groups whose snapshot is stored.
    pub groups_done: u32,
    pub groups: u32,
    /// Bytes of snapshots that were read so far.
    pub bytes: u64,
}

impl SharedStatus {
    pub fn now(&self) -> StatusSnapshot {
        self.now.lock().clone()
    }

    pub fn change(&self, change: impl FnOnce(&mut StatusSnapshot)) {
        change(&mut self.now.lock());
    }

    /// Adds to the number of bytes that the running backup has read.
    pub fn read(&self, bytes: usize) {
        if let Some(running) = &mut self.now.lock().running {
            running.bytes += bytes as u64;
        }
    }
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::ids::Slot;

    use super::*;

    /// After a change of leader, nothing else would show for a day that the target is unreachable.
    #[test]
    fn a_node_that_has_found_no_backup_yet_reports_what_is_missing() {
        let looking = StatusSnapshot { since_us: Some(70), ..StatusSnapshot::default() };
        assert_eq!(looking.lacks_from_us(), Some(70));
        let found = StatusSnapshot {
            chain: Some(BackupId::new(1, Slot::new(0), 1)),
            until_us: 50,
            ..looking
        };
        assert_eq!(
            (found.lacks_from_us(), StatusSnapshot::default().lacks_from_us()),
            (Some(50), None)
        );
    }
}
