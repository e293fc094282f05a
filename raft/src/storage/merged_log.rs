//! The log of one group, merged from the logs of several nodes.

use std::ops::Range;
use std::sync::Arc;

use crate::log::{Entry, LogError, Salvage};
use crate::snapshot::store::Snapshot;

/// Maximum number of entries that are read at once.
const ENTRIES_MAX: usize = 4096;

/// The logs, and which of them has which entry.
pub struct MergedLog {
    pub group: u32,
    pub snapshot: Option<Snapshot>,
    pub logs: Arc<Vec<Salvage>>,
    /// Index of the first entry after the snapshot.
    pub first: u64,
    /// The log that has each entry, from `first` on.
    pub from: Vec<usize>,
}

impl MergedLog {
    pub fn snapshot(&self) -> Option<&Snapshot> {
        self.snapshot.as_ref()
    }

    pub fn last(&self) -> u64 {
        self.first + self.from.len() as u64 - 1
    }

    /// Reads the first entries of the range, as far as one log has them.
    pub fn entries(&self, range: Range<u64>, bytes_max: usize) -> Result<Vec<Entry>, LogError> {
        let at = |index: u64| self.from.get(usize::try_from(index.checked_sub(self.first)?).ok()?);
        let Some(&log) = at(range.start) else { return Ok(Vec::new()) };
        let count =
            range.clone().take(ENTRIES_MAX).take_while(|index| at(*index) == Some(&log)).count()
                as u64;
        self.logs[log].read(self.group, range.start..range.start + count, bytes_max)
    }
}
