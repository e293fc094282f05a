//! Reads the intact entries of a stopped node's log, even if the log is damaged. `rescue` merges
//! several such logs. Nothing is written, and frames that do not verify are skipped.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use super::format::{self, ALIGN, Record};
use super::reader;
use super::recovery::{EntryLocation, Window, locations};
use super::segments::Segment;
use super::shared::Shared;
use super::types::{Entry, EntryId, LogError, LogOptions};
use crate::disk::Disk;

/// The entries that can be read. The node may have removed some of them later: of two entries with
/// one index, the one of the later leader is valid, and entries of earlier leaders that follow it
/// are not.
pub struct Salvage {
    shared: Shared,
    groups: BTreeMap<u32, BTreeMap<u64, EntryLocation>>,
    bad_frames: u64,
}

impl Salvage {
    /// Reads all valid frames in `dir`.
    ///
    /// # Errors
    /// `InUse` while the node is running, `Io` if the files cannot be read at all.
    pub fn open(disk: Arc<dyn Disk>, dir: &Path) -> Result<Self, LogError> {
        let shared = Shared::new(disk, LogOptions::new(dir))?;
        let segments = shared.segments.list_read_only()?;
        let mut salvage = Self { shared, groups: BTreeMap::new(), bad_frames: 0 };
        for (number, segment) in &segments {
            salvage.take(*number, segment)?;
        }
        Ok(salvage)
    }

    fn take(&mut self, number: u64, segment: &Segment) -> Result<(), LogError> {
        let mut window = Window::new(number, segment);
        let mut at = 0;
        while at + format::HEADER as u64 <= segment.bytes {
            if let Some((header, body)) = window.frame(at)? {
                for record in format::records(body).unwrap_or_default() {
                    if let Record::Entries { group, first, count, start, .. } = record {
                        let found =
                            locations(body, start, count, number, at, first).unwrap_or_default();
                        self.keep(group, first.index, &found);
                    }
                }
                at += header.frame_bytes();
            } else {
                self.bad_frames += u64::from(window.header(at)?.is_some());
                at += ALIGN;
            }
        }
        Ok(())
    }

    fn keep(&mut self, group: u32, first: u64, found: &[EntryLocation]) {
        let known = self.groups.entry(group).or_default();
        for (index, place) in (first..).zip(found) {
            let is_older =
                |known: &EntryLocation| (place.term, place.node) < (known.term, known.node);
            if !known.get(&index).is_some_and(is_older) {
                known.insert(index, *place);
            }
        }
    }

    /// Number of frames with a valid header and a damaged body.
    pub fn bad_frames(&self) -> u64 {
        self.bad_frames
    }

    /// Term and node of the leader that created the entry at this index, if there is one.
    pub fn leader(&self, group: u32, index: u64) -> Option<(u64, u64)> {
        self.groups.get(&group)?.get(&index).map(|place| (place.term, place.node))
    }

    /// Index of the last entry of a group, valid or removed; 0 without any.
    pub fn last(&self, group: u32) -> u64 {
        self.groups.get(&group).and_then(|known| known.keys().next_back().copied()).unwrap_or(0)
    }

    /// Reads consecutive entries of the range, as many as fit into `bytes_max`, but at least the
    /// first one.
    ///
    /// # Errors
    /// `Damaged` if the bytes have changed since the log was opened, or `Io`.
    pub fn read(
        &self,
        group: u32,
        range: std::ops::Range<u64>,
        bytes_max: usize,
    ) -> Result<Vec<Entry>, LogError> {
        let Some(known) = self.groups.get(&group) else { return Ok(Vec::new()) };
        let mut bytes = 0;
        let mut wanted = Vec::new();
        for (next, (&index, place)) in (range.start..).zip(known.range(range)) {
            bytes += place.slot.length();
            if index != next || (bytes > bytes_max && !wanted.is_empty()) {
                break;
            }
            wanted.push((EntryId { term: place.term, node: place.node, index }, place.slot));
        }
        reader::read_locations(&self.shared, group, &wanted).map_err(|entry| entry.error)
    }
}
