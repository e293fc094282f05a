//! Status of backups on this node, for its API and its metrics. The status of the whole cluster is
//! in the catalog.

use std::time::{Duration, Instant};

use boxoffice_ledger::ids::BackupId;
use parking_lot::Mutex;

/// Failures are a problem after this many rounds in a row, which take five minutes by default.
const FAILED_ROUNDS: u32 = 10;
/// Fewer rounds are enough if the backup lacks this much time, in microseconds.
const FAILED_ROUNDS_MIN: u32 = 3;
const LACKS_US: u64 = 600_000_000;
/// A round that takes longer may be waiting for the location.
const SLOW_ROUND: Duration = Duration::from_secs(20);
/// A round that takes longer hangs, and so does a full backup.
const ROUND_TIME: Duration = Duration::from_secs(30 * 60);
const FULL_TIME: Duration = Duration::from_secs(12 * 60 * 60);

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
    /// Since when it could not.
    pub dir_failed_at: Option<Instant>,
    /// When the round began that is running.
    pub round_began: Option<Instant>,
    /// The number of rounds that have failed in a row, and why the last one did.
    pub failed_rounds: Option<(u32, String)>,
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

    /// Whether there are signs that this node cannot write to the location of the backups.
    pub fn doubts_location(&self) -> bool {
        let is_slow = self.round_began.is_some_and(|began| began.elapsed() > SLOW_ROUND);
        is_slow || self.failed_rounds.is_some() || self.dir_failure.is_some()
    }

    pub fn end_round(&mut self, failure: Option<String>) {
        let before = self.failed_rounds.take().map_or(0, |(count, _)| count);
        self.failed_rounds = failure.map(|why| (before.saturating_add(1), why));
        self.round_began = None;
    }

    /// Why backups fail, if that is more than a hiccup. Time alone is no reason: the server may
    /// have been off, or its clock set forward. `last_us` is the end of the last full backup.
    pub fn lasting_failure(&self, last_us: u64, now_us: u64) -> Option<String> {
        let time_max = if self.running.is_some() { FULL_TIME } else { ROUND_TIME };
        if self.round_began.is_some_and(|began| began.elapsed() > time_max) {
            return Some("the location of the backups has stopped responding".into());
        }
        let (count, why) = self.failed_rounds.as_ref()?;
        let is_behind = now_us.saturating_sub(self.until_us.max(last_us)) > LACKS_US;
        (*count >= if is_behind { FAILED_ROUNDS_MIN } else { FAILED_ROUNDS }).then(|| why.clone())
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

    #[test]
    fn neither_a_hiccup_nor_a_jump_of_the_clock_is_a_lasting_failure() {
        let year_us = 365 * 24 * 3_600_000_000;
        let mut status = StatusSnapshot::default();
        for round in 0..=10 {
            let lasts = [0, year_us].map(|now_us| status.lasting_failure(0, now_us).is_some());
            assert_eq!(lasts, [round >= 10, round >= 3], "after {round} failures");
            status.end_round(Some("403 Forbidden".into()));
        }
        status.end_round(None);
        assert_eq!(status.lasting_failure(0, year_us), None);
    }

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
