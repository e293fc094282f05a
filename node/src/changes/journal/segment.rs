//! One file of a journal: an append-only sequence of frames. A frame has the length of its row (4
//! bytes), 8 bytes of a hash, and the row.

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::PathBuf;
use std::sync::Arc;

use boxoffice_ledger::model::journal::{JournalRow, decode_row, encode_row};

/// Bytes of a frame before its row.
const HEAD: usize = 12;
/// The largest row; the changes of one entry take less.
const ROW_BYTES_MAX: usize = 16 * 1024 * 1024;
/// Bytes per read.
const STRIDE: usize = 64 * 1024;
/// Minimum number of bytes between two hints.
const HINT_INTERVAL_BYTES: u64 = 16 * 1024;

pub struct Segment {
    /// The file has all rows of the group after this index, up to `last`.
    pub from: u64,
    /// Index of the last row; equal to `from` when there is none.
    pub last: u64,
    pub path: PathBuf,
    /// Length of all complete rows.
    pub bytes: u64,
    pub file: Arc<File>,
    /// Index to offset: the rows after the index start at the offset.
    pub hints: BTreeMap<u64, u64>,
}

/// A row as read from a file.
pub struct StoredRow {
    pub row: JournalRow,
    /// Offset of its frame.
    pub begins: u64,
    /// Offset of the next frame.
    pub ends: u64,
}

impl Segment {
    /// Creates a file for the rows after this index.
    pub fn create(path: PathBuf, from: u64) -> io::Result<Self> {
        let file =
            File::options().read(true).write(true).create(true).truncate(true).open(&path)?;
        Ok(Self { from, last: from, path, bytes: 0, file: Arc::new(file), hints: BTreeMap::new() })
    }

    /// Opens a file that is not the last one. Its rows are checked when they are read.
    pub fn open(path: PathBuf, from: u64, next: u64) -> io::Result<Self> {
        let file = File::options().read(true).write(true).open(&path)?;
        let bytes = file.metadata()?.len();
        Ok(Self { from, last: next, path, bytes, file: Arc::new(file), hints: BTreeMap::new() })
    }

    /// Opens the last file: reads all rows, and cuts off one that a crash left incomplete.
    pub fn open_last(path: PathBuf, from: u64) -> io::Result<Self> {
        let mut segment = Self::open(path, from, from)?;
        let mut reader = Reader::new(Arc::clone(&segment.file), 0, segment.bytes);
        let whole = segment.bytes;
        segment.bytes = 0;
        while let Some(found) =
            reader.next().ok().flatten().filter(|found| found.row.index > segment.last)
        {
            segment.hint(segment.last, found.begins);
            segment.last = found.row.index;
            segment.bytes = found.ends;
        }
        if segment.bytes < whole {
            segment.file.set_len(segment.bytes)?;
        }
        Ok(segment)
    }

    /// Appends rows with one write. If that fails, the file keeps its previous length.
    pub fn append(&mut self, rows: &[JournalRow]) -> io::Result<()> {
        let mut frames = Vec::new();
        let mut begins = Vec::with_capacity(rows.len());
        for row in rows {
            let body = encode_row(row);
            begins.push(self.bytes + frames.len() as u64);
            frames.extend_from_slice(&(body.len() as u32).to_le_bytes());
            frames.extend_from_slice(&check(&body));
            frames.extend_from_slice(&body);
        }
        self.file.write_all_at(&frames, self.bytes)?;
        for (row, begins) in rows.iter().zip(begins) {
            self.hint(self.last, begins);
            self.last = row.index;
        }
        self.bytes += frames.len() as u64;
        Ok(())
    }

    /// Records the offset where the rows after this index start.
    pub fn hint(&mut self, index: u64, offset: u64) {
        let near = self
            .hints
            .range(..=index)
            .next_back()
            .is_some_and(|(_, known)| offset < known + HINT_INTERVAL_BYTES);
        if !near {
            self.hints.insert(index, offset);
        }
    }
}

/// Reads the rows of a file in order.
pub struct Reader {
    file: Arc<File>,
    /// Offset of the next byte that is not in `buffer`, and the end of the file's rows.
    next: u64,
    end: u64,
    buffer: Vec<u8>,
    at: usize,
}

impl Reader {
    /// Reads from `offset`, where a frame must start, up to `end`.
    pub fn new(file: Arc<File>, offset: u64, end: u64) -> Self {
        Self { file, next: offset, end, buffer: Vec::new(), at: 0 }
    }

    /// The next row; `None` at the end.
    ///
    /// # Errors
    /// When the file cannot be read or is damaged. `Unsupported` if a row is intact, but this build
    /// cannot decode it.
    pub fn next(&mut self) -> io::Result<Option<StoredRow>> {
        let begins = self.next - (self.buffer.len() - self.at) as u64;
        if begins >= self.end {
            return Ok(None);
        }
        self.fill_buffer(HEAD)?;
        let head = &self.buffer[self.at..self.at + HEAD];
        let length = u32::from_le_bytes([head[0], head[1], head[2], head[3]]) as usize;
        if length > ROW_BYTES_MAX {
            return Err(damaged());
        }
        self.fill_buffer(HEAD + length)?;
        let (head, body) = self.buffer[self.at..self.at + HEAD + length].split_at(HEAD);
        if check(body) != head[4..] {
            return Err(damaged());
        }

        let row =
            decode_row(body).map_err(|error| io::Error::new(io::ErrorKind::Unsupported, error))?;
        self.at += HEAD + length;
        Ok(Some(StoredRow { row, begins, ends: begins + (HEAD + length) as u64 }))
    }

    /// Fills the buffer until it has at least `bytes` unread bytes.
    fn fill_buffer(&mut self, bytes: usize) -> io::Result<()> {
        let have = self.buffer.len() - self.at;
        if have >= bytes {
            return Ok(());
        }
        self.buffer.drain(..self.at);
        self.at = 0;
        let left = usize::try_from(self.end - self.next).unwrap_or(usize::MAX);
        let more = (bytes - have).max(STRIDE).min(left);
        if have + more < bytes {
            return Err(damaged());
        }
        self.buffer.resize(have + more, 0);
        self.file.read_exact_at(&mut self.buffer[have..], self.next)?;
        self.next += more as u64;
        Ok(())
    }
}

fn check(body: &[u8]) -> [u8; 8] {
    let mut check = [0; 8];
    check.copy_from_slice(&blake3::hash(body).as_bytes()[..8]);
    check
}

fn damaged() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "the journal is damaged")
}
