//! Frees old segments. The writer retires the oldest segment when it contains no live entry, and
//! moves a few live entries that pin it.
//!
//! Only durable state counts, so that recovery never looks for an entry whose purge was lost. A
//! segment is retired only when a newer one has a frame after its checkpoint: only then can damage
//! to that checkpoint be distinguished from a torn tail.

use super::format::{self, ENTRIES_HEADER, ENTRY_HEADER, FrameKind};
use super::memory::Slot;
use super::reader::{UnreadableEntry, read_locations};
use super::stats::add;
use super::types::{Entry, EntryId, LogError};
use super::writer::Writer;

/// Entries of one group to be moved: dense, and of one leader.
struct Move {
    group: u32,
    entries: Vec<Entry>,
    places: Vec<(EntryId, Slot)>,
}

impl Writer {
    /// Retires segments without live entries, and lists the groups that pin the oldest one.
    pub(super) fn reclaim(&mut self) {
        if self.active.frames < 2 {
            return;
        }
        let segments = &self.shared.segments;
        let mut retired = false;
        while let Some(oldest) = segments.oldest().filter(|oldest| *oldest != self.active.number) {
            if self.live_bytes(oldest) > 0 {
                break;
            }
            segments.retire(oldest);
            retired = true;
        }
        if retired {
            self.shared.preallocate.notify_one();
        }

        let bytes = segments.totals().live_bytes;
        let over = bytes > self.shared.options.reclaim_bytes;
        self.relocation = over;
        let oldest = segments.oldest().filter(|oldest| over && *oldest != self.active.number);
        let pins = |segment: u64| {
            self.groups.iter().filter(move |(_, durable)| {
                durable.extents().any(|extent| extent.segment == segment)
            })
        };
        *self.shared.pinning.lock() =
            oldest.into_iter().flat_map(pins).map(|(group, _)| *group).collect();
    }

    /// Size of a segment's live entries in bytes, including their headers, so that it is 0 only if
    /// there are none.
    fn live_bytes(&self, segment: u64) -> u64 {
        let extents = self.groups.values().flat_map(|durable| durable.extents());
        extents
            .filter(|extent| extent.segment == segment)
            .map(|extent| extent.bytes + (extent.last - extent.first + 1) * ENTRY_HEADER as u64)
            .sum()
    }

    /// Moves one frame of live entries from the oldest segment to the head, if that is due and
    /// worthwhile. True if it did.
    ///
    /// Due: the log exceeds the limit by a quarter, and by at least one segment, so groups had time
    /// to take snapshots. Worthwhile: at most half of the segment is live, or all live entries
    /// together take at most half of the limit. So moving costs at most as much as it frees.
    /// Condemned segments are emptied whenever the disk has room.
    pub(super) fn relocate(&mut self) -> Result<bool, LogError> {
        let condemned = self.shared.segments.condemned().filter(|_| !self.shared.is_full());
        if condemned.is_some_and(|last| last == self.active.number || self.active.frames < 2) {
            if condemned == Some(self.active.number) {
                self.next_segment(format::ALIGN)?;
            }
            self.ensure_room(format::ALIGN)?;
            self.mark()?;
            self.reclaim();
            return Ok(true);
        }
        if !std::mem::take(&mut self.relocation) && condemned.is_none() {
            return Ok(false);
        }
        let options = &self.shared.options;
        let bytes = self.shared.segments.totals().live_bytes;
        let slack = (options.reclaim_bytes / 4).max(options.segment_bytes);
        let Some(oldest) =
            self.shared.segments.oldest().filter(|oldest| *oldest != self.active.number)
        else {
            return Ok(false);
        };
        let size = self.shared.segments.get(oldest).map_or(0, |segment| segment.bytes);
        let alive: u64 = self
            .groups
            .values()
            .flat_map(|durable| durable.extents())
            .map(|extent| extent.bytes)
            .sum();
        let helps = self.live_bytes(oldest) <= size / 2 || alive <= options.reclaim_bytes / 2;
        if condemned.is_none() && (bytes <= options.reclaim_bytes + slack || !helps) {
            return Ok(false);
        }

        let moves = self.gather(oldest);
        if moves.is_empty() {
            return Ok(false);
        }
        self.write_moves(&moves)?;
        self.reclaim();
        Ok(true)
    }

    /// Reads about one frame of live entries from the segment.
    fn gather(&self, segment: u64) -> Vec<Move> {
        let mut moves = Vec::new();
        let mut bytes = 0;
        let bytes_max = self.frame_bytes();
        for (group, durable) in &self.groups {
            let cell = self.shared.cell(*group);
            let unreadable = self.shared.unreadable.lock().get(group).copied();
            let extents = durable.extents().filter(|extent| extent.segment == segment);
            for extent in extents.filter(|extent| unreadable < Some(extent.first)) {
                let mut places =
                    cell.memory.lock().locations_in(segment, extent.first, extent.last);
                let fits = places.iter().take_while(|(_, place)| {
                    bytes += place.length() + ENTRY_HEADER;
                    bytes <= bytes_max
                        || (moves.is_empty() && bytes == place.length() + ENTRY_HEADER)
                });
                let count = fits.count();
                places.truncate(count);
                let entries = match read_locations(&self.shared, *group, &places) {
                    Ok(entries) => entries,
                    Err(UnreadableEntry { index, error, .. }) => {
                        // Without a checksum's verdict, any entry of the read may be the bad one.
                        let last = match (&error, places.last()) {
                            (LogError::Io { .. }, Some((last, _))) => last.index,
                            _ => index,
                        };
                        self.shared.unreadable.lock().insert(*group, last);
                        self.shared.mark_damaged(segment, &error);
                        continue;
                    }
                };
                let mut at = 0;
                for run in entries.chunk_by(|a, b| {
                    (a.id.term, a.id.node, a.id.index + 1) == (b.id.term, b.id.node, b.id.index)
                }) {
                    moves.push(Move {
                        group: *group,
                        entries: run.to_vec(),
                        places: places[at..at + run.len()].to_vec(),
                    });
                    at += run.len();
                }
                if bytes > bytes_max {
                    return moves;
                }
            }
        }
        moves
    }

    fn write_moves(&mut self, moves: &[Move]) -> Result<(), LogError> {
        let body = moves.iter().map(|one| format::entries_bytes(&one.entries)).sum();
        self.ensure_room(format::frame_bytes(body))?;
        let segment = self.active.number;
        let mut at = self.active.offset + format::HEADER as u64;
        self.builder.start(segment);
        for one in moves {
            self.builder.entries(one.group, &one.entries, true);
        }
        self.put(FrameKind::Records)?;
        for Move { group, entries, places } in moves {
            at += ENTRIES_HEADER as u64;
            let durable = self.groups.get_mut(group).expect("its entries were just moved");
            durable.record_move(segment, entries[0].id.index, entries[entries.len() - 1].id.index);
            let cell = self.shared.cell(*group);
            let mut memory = cell.memory.lock();
            for (entry, (_, old)) in entries.iter().zip(places) {
                memory.replace(
                    entry.id.index,
                    *old,
                    Slot::on_disk(segment, at, entry.payload.len()),
                );
                at += (ENTRY_HEADER + entry.payload.len()) as u64;
            }
            add(&self.shared.stats.moved_entries, entries.len() as u64);
        }
        Ok(())
    }
}
