//! Read-only access to the log of a stopped node. Nothing is written, truncated or repaired. As at
//! a start, a damaged log is refused and a torn tail is ignored.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use super::reader;
use super::recovery::{self, RecoveredGroup};
use super::shared::Shared;
use super::types::{Entry, GroupState, LogError, LogOptions};
use crate::disk::Disk;

/// A log as it is on the disk.
pub struct LogView {
    shared: Shared,
    groups: BTreeMap<u32, RecoveredGroup>,
}

impl LogView {
    /// Reads the log in `dir`, which must exist.
    ///
    /// # Errors
    /// `InUse` while the node is running, `Damaged` as at a start, or `Io`.
    pub fn open(disk: Arc<dyn Disk>, dir: &Path) -> Result<Self, LogError> {
        let shared = Shared::new(disk, LogOptions::new(dir))?;
        let groups = recovery::recover(&shared.segments.list_read_only()?)?
            .map(|recovered| recovered.groups)
            .unwrap_or_default();
        Ok(Self { shared, groups })
    }

    /// The groups in the log, in ascending order.
    pub fn groups(&self) -> impl Iterator<Item = u32> + '_ {
        self.groups.keys().copied()
    }

    /// The state of a group; empty if the log does not know the group.
    pub fn state(&self, group: u32) -> GroupState {
        let Some(known) = self.groups.get(&group) else { return GroupState::default() };
        GroupState {
            vote: known.vote,
            purged: known.purged,
            last: known.last(),
            committed: known.committed,
        }
    }

    /// Reads entries of a group in order, starting at `from` or at the first that is not purged: at
    /// most `count`, and about `bytes_max` bytes, but at least one if there is any.
    ///
    /// # Errors
    /// `Damaged` if the bytes are not the ones that were written, `Io` if they cannot be read.
    pub fn read(
        &self,
        group: u32,
        from: u64,
        count: usize,
        bytes_max: usize,
    ) -> Result<Vec<Entry>, LogError> {
        let Some(known) = self.groups.get(&group) else { return Ok(Vec::new()) };
        let mut bytes = 0;
        let fits = |place: &(_, super::memory::Slot)| {
            let first = bytes == 0;
            bytes += place.1.length();
            first || bytes <= bytes_max
        };
        let places: Vec<_> = known.entries_from(from).take(count).take_while(fits).collect();
        reader::read_locations(&self.shared, group, &places).map_err(|entry| entry.error)
    }
}
