//! The journal of one group: a sequence of files, of which the oldest are deleted, and marks for
//! the snapshots that it covers.

use std::collections::VecDeque;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use boxoffice_ledger::digest::Digest;
use boxoffice_ledger::model::change::ChangeId;
use boxoffice_ledger::model::journal::JournalRow;
use boxoffice_ledger::time::Timestamp;
use parking_lot::Mutex;

use super::Batch;
use super::segment::{Reader, Segment};

/// As a change's number: the end of its entry.
pub const WHOLE: u32 = u32::MAX;

/// Number of files when the journal has reached its maximum size.
const SEGMENTS: u64 = 8;
/// Marks that are kept: more than the snapshots that a node may start from.
const MARKS: usize = 8;

/// Some of the requested changes are no longer in the journal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("gone")]
pub struct Gone {
    /// The position before the oldest change in the journal; `None` when it is empty.
    pub oldest: Option<ChangeId>,
}

pub struct GroupJournal {
    dir: PathBuf,
    keep_bytes: u64,
    segments: VecDeque<Segment>,
    /// The journal is complete after this index. `None` after a reset: it is empty, and its start
    /// is unknown until the next entry.
    from: Option<u64>,
    /// Digests of states, each with the index of the last row before it.
    marks: VecDeque<(u128, u64)>,
}

impl GroupJournal {
    /// Opens the journal in a directory. A new one starts with the group's first entry.
    pub fn open(dir: &Path, keep_bytes: u64) -> io::Result<Self> {
        fs::create_dir_all(dir)?;
        let mut names = segment_files(dir)?;
        let mut segments = VecDeque::new();
        let last = names.pop();
        for (place, (from, path)) in names.iter().enumerate() {
            let next = names.get(place + 1).or(last.as_ref()).map_or(*from, |(next, _)| *next);
            segments.push_back(Segment::open(path.clone(), *from, next)?);
        }
        if let Some((from, path)) = last {
            segments.push_back(Segment::open_last(path, from)?);
        }

        let from = Some(segments.front().map_or(0, |segment| segment.from));
        let mut journal =
            Self { dir: dir.into(), keep_bytes, segments, from, marks: VecDeque::new() };
        journal.read_marks();
        Ok(journal)
    }

    /// The journal is complete after this index.
    pub fn from(&self) -> Option<u64> {
        self.from
    }

    /// Index of the last row, or of the journal's start.
    pub fn tip(&self) -> u64 {
        self.segments.back().map_or(self.from.unwrap_or(0), |segment| segment.last)
    }

    /// Appends rows. Rows that it already has, because a group replays its log after a start, are
    /// skipped. After a failed write the journal is reset, and starts again with the next row.
    pub fn append(&mut self, rows: &[JournalRow]) {
        let known = if self.from.is_some() { self.tip() } else { 0 };
        let rows = &rows[rows.partition_point(|row| row.index <= known)..];
        let Some(first) = rows.first() else { return };
        if let Err(error) = self.try_append(first.index, rows) {
            tracing::error!(
                %error,
                dir = %self.dir.display(),
                "failed to write the change journal, restarting it empty"
            );
            self.clear();
        }
    }

    fn try_append(&mut self, first: u64, rows: &[JournalRow]) -> io::Result<()> {
        let from = *self.from.get_or_insert(first.saturating_sub(1));
        let full =
            self.segments.back().is_none_or(|segment| segment.bytes >= self.keep_bytes / SEGMENTS);
        if full {
            if let Some(done) = self.segments.back() {
                done.file.sync_data()?;
            }
            let from = self.segments.back().map_or(from, |segment| segment.last);
            self.segments
                .push_back(Segment::create(self.dir.join(format!("{from:020}.seg")), from)?);
            while self.segments.len() > 1
                && self.segments.iter().map(|segment| segment.bytes).sum::<u64>() > self.keep_bytes
            {
                self.drop_oldest()?;
            }
        }
        match self.segments.back_mut() {
            Some(segment) => segment.append(rows),
            None => Ok(()),
        }
    }

    fn drop_oldest(&mut self) -> io::Result<()> {
        if let Some(oldest) = self.segments.pop_front() {
            self.from = Some(self.segments.front().map_or(oldest.last, |next| next.from));
            fs::remove_file(&oldest.path)?;
        }
        Ok(())
    }

    /// Deletes everything. The next row decides where the journal starts.
    pub fn clear(&mut self) {
        for segment in self.segments.drain(..) {
            if let Err(error) = fs::remove_file(&segment.path) {
                tracing::warn!(
                    %error,
                    path = %segment.path.display(),
                    "failed to remove a change journal file"
                );
            }
        }
        self.from = None;
        self.marks.clear();
        let _ = fs::remove_file(self.dir.join("marks"));
    }

    /// Sets the start of a journal that was cleared.
    pub fn begin(&mut self, after: u64) {
        self.from.get_or_insert(after);
    }

    /// Whether the journal is complete up to the state with this digest.
    pub fn covers(&self, digest: u128) -> bool {
        self.from.is_some() && self.marks.iter().any(|(known, _)| *known == digest)
    }

    /// Syncs all rows, and records that they cover the state with this digest.
    pub fn mark(&mut self, digest: u128) -> io::Result<()> {
        if self.from.is_none() {
            return Ok(());
        }
        if let Some(segment) = self.segments.back() {
            segment.file.sync_data()?;
        }
        self.marks.push_back((digest, self.tip()));
        while self.marks.len() > MARKS {
            self.marks.pop_front();
        }

        let mut file = Segment::create(self.dir.join("marks.new"), 0)?;
        for (digest, index) in &self.marks {
            file.append(&[JournalRow {
                index: *index,
                at: Timestamp(0),
                changes: Vec::new(),
                digest: Some(Digest(*digest)),
            }])?;
        }
        file.file.sync_data()?;
        fs::rename(&file.path, self.dir.join("marks"))?;
        File::open(&self.dir)?.sync_all()
    }

    /// Reads the marks. One beyond the last row is dropped: the journal has lost rows that it
    /// covered.
    fn read_marks(&mut self) {
        let Ok(file) = File::open(self.dir.join("marks")) else { return };
        let bytes = file.metadata().map_or(0, |known| known.len());
        let mut reader = Reader::new(Arc::new(file), 0, bytes);
        while let Ok(Some(found)) = reader.next() {
            if let Some(digest) = found.row.digest.filter(|_| found.row.index <= self.tip()) {
                self.marks.push_back((digest.0, found.row.index));
            }
        }
    }

    fn gone(&self, group: u32) -> Gone {
        Gone {
            oldest: self.from.map(|from| ChangeId {
                group,
                index: from,
                number: if from == 0 { 0 } else { WHOLE },
            }),
        }
    }

    /// Finds the files, and the offsets in them, to read the changes after a position from.
    fn find(&mut self, after: ChangeId, applied: u64) -> Result<Vec<Part>, Gone> {
        let here = match self.from {
            Some(0) => true,
            Some(from) => after.index > from || (after.index == from && after.number == WHOLE),
            // The journal was reset and has no entry yet, so only a reader that had seen everything
            // has missed nothing.
            None => after.index >= applied,
        };
        if !here {
            return Err(self.gone(after.group));
        }

        let wanted =
            self.segments.iter().filter(|segment| segment.last >= after.index && segment.bytes > 0);
        Ok(wanted
            .map(|segment| Part {
                from: segment.from,
                reader: Reader::new(
                    Arc::clone(&segment.file),
                    segment.hints.range(..after.index).next_back().map_or(0, |(_, offset)| *offset),
                    segment.bytes,
                ),
            })
            .collect())
    }
}

/// The files in a journal's folder, in order, each with the index after which its rows begin.
pub fn segment_files(dir: &Path) -> io::Result<Vec<(u64, PathBuf)>> {
    let mut names: Vec<(u64, PathBuf)> = Vec::new();
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        let stem = path.file_stem().and_then(|stem| stem.to_str()).unwrap_or_default();
        if let (Ok(from), true) = (stem.parse(), path.extension().is_some_and(|kind| kind == "seg"))
        {
            names.push((from, path));
        }
    }
    names.sort();
    Ok(names)
}

/// A file to read.
struct Part {
    from: u64,
    reader: Reader,
}

/// Reads the changes after a position, up to about `bytes_max`. The journal is locked for look-ups
/// only, not while files are read.
pub fn read(
    journal: &Mutex<GroupJournal>,
    after: ChangeId,
    applied: u64,
    bytes_max: usize,
) -> Result<Batch, Gone> {
    let parts = journal.lock().find(after, applied)?;
    let mut batch = Batch { rows: Vec::new(), is_end: true };
    let mut bytes = 0;
    for mut part in parts {
        let mut before = None;
        loop {
            let found = match part.reader.next() {
                Ok(Some(found)) => found,
                Ok(None) => break,
                Err(error) => {
                    tracing::error!(
                        %error,
                        group = after.group,
                        "change journal unreadable, older changes are lost"
                    );
                    return Err(forget(journal, after.group, part.from));
                }
            };
            let index = found.row.index;
            let mut row = found.row;
            if index == after.index {
                row.changes.retain(|(number, _)| *number > after.number);
            }
            if index >= after.index && !row.changes.is_empty() {
                batch.rows.push(row);
                bytes += (found.ends - found.begins) as usize;
            }
            if bytes >= bytes_max {
                let mut journal = journal.lock();
                if let (Some(before), Some(segment)) =
                    (before, journal.segments.iter_mut().find(|known| known.from == part.from))
                {
                    segment.hint(before, found.begins);
                }
                batch.is_end = false;
                return Ok(batch);
            }
            before = Some(index);
        }
    }
    Ok(batch)
}

/// Deletes a damaged file and all older ones.
fn forget(journal: &Mutex<GroupJournal>, group: u32, from: u64) -> Gone {
    let mut journal = journal.lock();
    while journal.segments.front().is_some_and(|segment| segment.from <= from) {
        if journal.segments.len() == 1 {
            journal.clear();
        } else if let Err(error) = journal.drop_oldest() {
            tracing::warn!(%error, "failed to remove a damaged change journal file");
        }
    }
    journal.gone(group)
}
