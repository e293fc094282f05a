//! Compares a replay with the journal of a stopped node, without changing a file. The journal has
//! what each entry did under the build that applied it first.

use std::collections::VecDeque;
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::journal::JournalRow;

use super::group::segment_files;
use super::segment::Reader;
use super::{folder_of, public_changes};

/// The rows of one group, in order.
pub struct StoredJournal {
    /// The files that are not opened yet, each with the index after which its rows begin.
    files: VecDeque<(u64, PathBuf)>,
    reader: Option<Reader>,
    /// The journal has no row between this index and `next`.
    previous: u64,
    next: Option<JournalRow>,
}

impl StoredJournal {
    /// Opens the journal for the entries after `index`. A missing one has no rows.
    ///
    /// # Errors
    /// If a row is intact, but this build cannot decode it.
    pub fn open(dir: &Path, group: GroupId, index: u64) -> io::Result<Self> {
        let mut files = VecDeque::from(segment_files(&folder_of(dir, group)).unwrap_or_default());
        while files.get(1).is_some_and(|(from, _)| *from <= index) {
            files.pop_front();
        }
        let mut journal = Self { files, reader: None, previous: 0, next: None };
        journal.advance()?;
        journal.skip_to(index + 1)?;
        Ok(journal)
    }

    /// Whether the journal shows other changes for this entry. It says nothing about entries before
    /// its first row and after its last. Entries must be asked for in ascending order.
    ///
    /// # Errors
    /// As for [`Self::open`].
    pub fn contradicts(&mut self, index: u64, changes: Vec<Change>) -> io::Result<bool> {
        self.skip_to(index)?;
        let Some(row) = self.next.as_ref().filter(|_| self.previous < index) else {
            return Ok(false);
        };
        let stored = if row.index == index { row.changes.as_slice() } else { &[] };
        Ok(public_changes(changes) != stored)
    }

    /// The next row; `None` at the end.
    ///
    /// # Errors
    /// As for [`Self::open`].
    pub fn next_row(&mut self) -> io::Result<Option<JournalRow>> {
        let row = self.next.take();
        self.advance()?;
        Ok(row)
    }

    fn skip_to(&mut self, index: u64) -> io::Result<()> {
        while let Some(row) = self.next.as_ref().filter(|row| row.index < index) {
            self.previous = row.index;
            self.advance()?;
        }
        Ok(())
    }

    /// Reads the next row. The rest of a damaged file is left out.
    fn advance(&mut self) -> io::Result<()> {
        self.next = None;
        loop {
            match self.reader.as_mut().map(Reader::next) {
                Some(Ok(Some(found))) => {
                    self.next = Some(found.row);
                    return Ok(());
                }
                Some(Err(error)) if error.kind() == io::ErrorKind::Unsupported => {
                    return Err(error);
                }
                _ => {}
            }
            let Some((from, path)) = self.files.pop_front() else { return Ok(()) };
            self.previous = from;
            self.reader = read(&path).ok();
        }
    }
}

fn read(path: &Path) -> io::Result<Reader> {
    let file = File::open(path)?;
    let bytes = file.metadata()?.len();
    Ok(Reader::new(Arc::new(file), 0, bytes))
}
