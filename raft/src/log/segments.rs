//! The files of the log: live segments by number, spares for new segments, and retired segments
//! that wait to be recycled.
//!
//! A name is synced before its file is used: a spare is complete and synced before it gets its
//! name, and a segment is written to only after `sync_names`. Segments are retired one at a time,
//! the oldest first, so that a crash never leaves a gap in the numbers.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::Mutex;

use super::types::LogError;
use crate::disk::{Disk, DiskFile};

/// Zeros are written in pieces of this many bytes.
pub(super) const PIECE: usize = 1 << 20;
/// Maximum number of spares. Further ones are deleted.
const SPARES_MAX: usize = 2;
/// The origin of a spare that was never used.
const ZEROED: u64 = u64::MAX;

/// How many segments there are.
pub(super) struct Totals {
    pub live: u64,
    pub live_bytes: u64,
    pub spares: u64,
}

/// All files of a log.
pub(super) struct Segments {
    disk: Arc<dyn Disk>,
    dir: PathBuf,
    inner: Mutex<Inner>,
}

#[derive(Default)]
struct Inner {
    live: BTreeMap<u64, Segment>,
    spares: Vec<Spare>,
    spare_next: u64,
    retired: VecDeque<(u64, Segment)>,
    /// See [`Segments::condemn`]. Numbers start at 1.
    condemned: u64,
}

/// An open segment.
#[derive(Clone)]
pub(super) struct Segment {
    pub file: Arc<dyn DiskFile>,
    /// Size of the file.
    pub bytes: u64,
}

struct Spare {
    path: PathBuf,
    segment: Segment,
    /// The segment whose bytes it still has: the first if that is unknown, [`ZEROED`] if none.
    origin: u64,
}

impl Segments {
    pub fn new(disk: Arc<dyn Disk>, dir: &Path) -> Self {
        Self { disk, dir: dir.to_owned(), inner: Mutex::default() }
    }

    pub fn path(&self, number: u64) -> PathBuf {
        self.dir.join(format!("{number:016x}.log"))
    }

    /// Scans the directory, deletes incomplete files, and returns the segments by number. Does not
    /// read their contents.
    pub fn scan(&self, spare_bytes: u64) -> Result<BTreeMap<u64, Segment>, LogError> {
        let names =
            self.disk.list(&self.dir).map_err(|error| LogError::io("list", &self.dir, error))?;
        let mut inner = self.inner.lock();
        for name in names {
            let path = self.dir.join(&name);
            if name.ends_with(".tmp") {
                if let Err(error) = self.disk.remove(&path)
                    && self.disk.exists(&path)
                {
                    return Err(LogError::io("remove", &path, error));
                }
            } else if let Some(number) = number(&name, "spare-") {
                let segment = self.open(&path)?;
                inner.spare_next = inner.spare_next.max(number + 1);
                if segment.bytes == spare_bytes && inner.spares.len() < SPARES_MAX {
                    inner.spares.push(Spare { path, segment, origin: 1 });
                } else {
                    self.disk
                        .remove(&path)
                        .map_err(|error| LogError::io("remove", &path, error))?;
                }
            } else if let Some(number) = number(&name, "") {
                let segment = self.open(&path)?;
                inner.live.insert(number, segment);
            }
        }
        Ok(inner.live.clone())
    }

    /// The live segments, for read-only access: nothing is deleted.
    pub fn list_read_only(&self) -> Result<BTreeMap<u64, Segment>, LogError> {
        let names =
            self.disk.list(&self.dir).map_err(|error| LogError::io("list", &self.dir, error))?;
        let live: Result<BTreeMap<u64, Segment>, LogError> = names
            .iter()
            .filter_map(|name| number(name, ""))
            .map(|number| Ok((number, self.open(&self.path(number))?)))
            .collect();
        let live = live?;
        self.inner.lock().live.clone_from(&live);
        Ok(live)
    }

    fn open(&self, path: &Path) -> Result<Segment, LogError> {
        let file: Arc<dyn DiskFile> =
            Arc::from(self.disk.open(path).map_err(|error| LogError::io("open", path, error))?);
        let bytes = file.size().map_err(|error| LogError::io("measure", path, error))?;
        Ok(Segment { file, bytes })
    }

    /// The segment of this number, if it is still live.
    pub fn get(&self, number: u64) -> Option<Segment> {
        self.inner.lock().live.get(&number).cloned()
    }

    /// Number of the oldest live segment.
    pub fn oldest(&self) -> Option<u64> {
        self.inner.lock().live.keys().next().copied()
    }

    /// Marks the segments up to this one for removal: their live entries are moved, and their files
    /// are deleted instead of recycled.
    pub fn condemn(&self, number: u64) {
        let mut inner = self.inner.lock();
        inner.condemned = inner.condemned.max(number);
    }

    /// The newest condemned segment, as long as it is live.
    pub fn condemned(&self) -> Option<u64> {
        let inner = self.inner.lock();
        Some(inner.condemned).filter(|number| inner.live.contains_key(number))
    }

    /// Opens a live segment by its name, as the next start would.
    pub fn reopen(&self, number: u64) -> io::Result<Segment> {
        let file: Arc<dyn DiskFile> = self.disk.open(&self.path(number))?.into();
        Ok(Segment { bytes: file.size()?, file })
    }

    pub fn totals(&self) -> Totals {
        let inner = self.inner.lock();
        Totals {
            live: inner.live.len() as u64,
            live_bytes: inner.live.values().map(|segment| segment.bytes).sum(),
            spares: inner.spares.len() as u64,
        }
    }

    /// Deletes a segment in which nothing was ever durable.
    pub fn discard(&self, number: u64) -> Result<(), LogError> {
        let path = self.path(number);
        self.inner.lock().live.remove(&number);
        self.disk.remove(&path).map_err(|error| LogError::io("remove", &path, error))?;
        self.sync_names()
    }

    /// Adds a live segment with this number: a spare of at least `bytes_min`, or else a new file of
    /// `short_bytes` (or `bytes_min`, if that is more). Its name is durable only after
    /// `sync_names`.
    pub fn start(
        &self,
        number: u64,
        bytes_min: u64,
        short_bytes: u64,
    ) -> Result<Segment, LogError> {
        let path = self.path(number);
        while let Some(spare) = self.take_spare(bytes_min) {
            match self.disk.rename(&spare.path, &path) {
                Ok(()) => return Ok(self.add(number, spare.segment)),
                Err(error) if error.kind() == io::ErrorKind::NotFound => {
                    tracing::warn!(spare = %spare.path.display(), "spare log segment missing")
                }
                Err(error) => {
                    let source = LogError::io("rename", &spare.path, error);
                    self.inner.lock().spares.push(spare);
                    return Err(source);
                }
            }
        }

        let mut making = self.make(short_bytes.max(bytes_min.next_multiple_of(4096)))?;
        while !making.step()? {}
        let segment = making.finish(&path)?;
        Ok(self.add(number, segment))
    }

    fn take_spare(&self, bytes_min: u64) -> Option<Spare> {
        let mut inner = self.inner.lock();
        let fits =
            |spare: &Spare| spare.segment.bytes >= bytes_min && spare.origin > inner.condemned;
        let at = inner.spares.iter().position(fits)?;
        Some(inner.spares.remove(at))
    }

    /// Deletes one spare with the bytes of a condemned segment. False if there is none.
    pub fn remove_condemned_spare(&self) -> Result<bool, LogError> {
        let mut inner = self.inner.lock();
        let at = inner.spares.iter().position(|spare| spare.origin <= inner.condemned);
        let Some(spare) = at.map(|at| inner.spares.remove(at)) else { return Ok(false) };
        drop(inner);
        self.disk
            .remove(&spare.path)
            .map_err(|error| LogError::io("remove", &spare.path, error))?;
        Ok(true)
    }

    fn add(&self, number: u64, segment: Segment) -> Segment {
        self.inner.lock().live.insert(number, segment.clone());
        segment
    }

    /// Makes all names durable.
    pub fn sync_names(&self) -> Result<(), LogError> {
        self.disk.sync_dir(&self.dir).map_err(|error| LogError::io("sync", &self.dir, error))
    }

    /// Removes the oldest segment from the log. Its file waits for `recycle`.
    pub fn retire(&self, number: u64) {
        let mut inner = self.inner.lock();
        assert_eq!(inner.live.keys().next(), Some(&number), "only the oldest segment is retired");
        if let Some(segment) = inner.live.remove(&number) {
            inner.retired.push_back((number, segment));
        }
    }

    /// Turns one retired segment into a spare, or deletes it if it has another size, is condemned,
    /// or there are enough spares. False if there is none.
    pub fn recycle(&self, spare_bytes: u64) -> Result<bool, LogError> {
        let (number, segment, keep, spare_path) = {
            let mut inner = self.inner.lock();
            let Some((number, segment)) = inner.retired.front().cloned() else { return Ok(false) };
            let keep = segment.bytes == spare_bytes
                && inner.spares.len() < SPARES_MAX
                && number > inner.condemned;
            let spare_path = self.spare_path(&mut inner);
            (number, segment, keep, spare_path)
        };
        let path = self.path(number);
        let act = if keep { self.disk.rename(&path, &spare_path) } else { self.disk.remove(&path) };
        match act {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                return Err(LogError::io("recycle", &path, error));
            }
            _ => {}
        }
        self.sync_names()?;
        let mut inner = self.inner.lock();
        inner.retired.pop_front();
        if keep {
            inner.spares.push(Spare { path: spare_path, segment, origin: number });
        }
        Ok(true)
    }

    fn spare_path(&self, inner: &mut Inner) -> PathBuf {
        inner.spare_next += 1;
        self.dir.join(format!("spare-{:016x}.log", inner.spare_next - 1))
    }

    /// Starts to create a file of zeros.
    pub fn make(&self, bytes: u64) -> Result<PendingSegment, LogError> {
        let path = self.spare_path(&mut self.inner.lock()).with_extension("tmp");
        let file = self.disk.create(&path).map_err(|error| LogError::io("create", &path, error))?;
        Ok(PendingSegment {
            disk: Arc::clone(&self.disk),
            path,
            file: Some(file),
            written: 0,
            bytes,
        })
    }

    /// Completes a file of zeros and adds it as a spare.
    pub fn add_spare(&self, making: PendingSegment) -> Result<(), LogError> {
        let path = making.path.with_extension("log");
        let segment = making.finish(&path)?;
        self.sync_names()?;
        self.inner.lock().spares.push(Spare { path, segment, origin: ZEROED });
        Ok(())
    }
}

/// A file that is being filled with zeros. It is deleted if it is dropped before it is complete.
pub(super) struct PendingSegment {
    disk: Arc<dyn Disk>,
    path: PathBuf,
    file: Option<Box<dyn DiskFile>>,
    written: u64,
    bytes: u64,
}

impl PendingSegment {
    /// Writes the next piece. True when the file is complete. Every eighth piece is synced, so that
    /// the kernel never has much to write at once.
    pub fn step(&mut self) -> Result<bool, LogError> {
        let Some(file) = &self.file else { return Ok(true) };
        let piece = (self.bytes - self.written).min(PIECE as u64);
        file.write_at(self.written, &vec![0; piece as usize])
            .map_err(|error| LogError::io("write zeros to", &self.path, error))?;
        self.written += piece;
        if self.written.is_multiple_of(8 * PIECE as u64) {
            file.sync_data().map_err(|error| LogError::io("sync", &self.path, error))?;
        }
        Ok(self.written == self.bytes)
    }

    /// Bytes written so far.
    pub fn written(&self) -> u64 {
        self.written
    }

    fn finish(mut self, path: &Path) -> Result<Segment, LogError> {
        let file = self.file.as_ref().expect("a file is finished once");
        file.sync_all().map_err(|error| LogError::io("sync", &self.path, error))?;
        self.disk
            .rename(&self.path, path)
            .map_err(|error| LogError::io("rename", &self.path, error))?;
        let file = self.file.take().expect("a file is finished once");
        Ok(Segment { file: Arc::from(file), bytes: self.bytes })
    }
}

impl Drop for PendingSegment {
    fn drop(&mut self) {
        if self.file.is_some()
            && let Err(error) = self.disk.remove(&self.path)
        {
            tracing::debug!(
                %error,
                path = %self.path.display(),
                "failed to remove an incomplete segment; the next start removes it"
            );
        }
    }
}

fn number(name: &str, prefix: &str) -> Option<u64> {
    let digits = name.strip_prefix(prefix)?.strip_suffix(".log")?;
    (digits.len() == 16).then(|| u64::from_str_radix(digits, 16).ok()).flatten()
}
