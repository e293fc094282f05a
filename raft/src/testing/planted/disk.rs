//! A disk that does not always sync when it says so.
//!
//! - `skip-fsync`: no file is ever synced
//! - `ack-before-flush`: the log's writes and votes are acknowledged first, and synced before the
//!   next write
//! - `snapshot-not-synced`: the contents of snapshots are not synced
//! - `snapshot-names-not-synced`: the names of snapshots are not synced
//! - `archive-not-synced`: the contents of archive files are not synced

use std::any::Any;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use super::has;
use crate::disk::{Disk, DiskFile};

pub struct PlantedDisk(pub Arc<dyn Disk>);

struct PlantedFile {
    file: Box<dyn DiskFile>,
    is_never_synced: bool,
    /// Whether a sync was acknowledged but has not happened yet.
    owes_sync: AtomicBool,
}

/// Whether this is the directory of the snapshots, see `files::snapshot_dir`.
fn has_snapshots(dir: &Path) -> bool {
    dir.ends_with("snapshots")
}

fn wrap(path: &Path, file: Box<dyn DiskFile>) -> Box<dyn DiskFile> {
    let is_snapshot = path.parent().is_some_and(has_snapshots);
    let is_archive_file = path.ancestors().nth(2).is_some_and(|dir| dir.ends_with("archive"));
    let is_never_synced = (has("snapshot-not-synced") && is_snapshot)
        || (has("archive-not-synced") && is_archive_file);
    Box::new(PlantedFile { file, is_never_synced, owes_sync: AtomicBool::new(false) })
}

impl Disk for PlantedDisk {
    fn create(&self, path: &Path) -> io::Result<Box<dyn DiskFile>> {
        self.0.create(path).map(|file| wrap(path, file))
    }

    fn open(&self, path: &Path) -> io::Result<Box<dyn DiskFile>> {
        self.0.open(path).map(|file| wrap(path, file))
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        self.0.rename(from, to)
    }

    fn remove(&self, path: &Path) -> io::Result<()> {
        self.0.remove(path)
    }

    fn sync_dir(&self, dir: &Path) -> io::Result<()> {
        if has("snapshot-names-not-synced") && has_snapshots(dir) {
            Ok(())
        } else {
            self.0.sync_dir(dir)
        }
    }

    fn list(&self, dir: &Path) -> io::Result<Vec<String>> {
        self.0.list(dir)
    }

    fn exists(&self, path: &Path) -> bool {
        self.0.exists(path)
    }

    fn create_dir_all(&self, dir: &Path) -> io::Result<()> {
        self.0.create_dir_all(dir)
    }

    fn free_bytes(&self, dir: &Path) -> io::Result<u64> {
        self.0.free_bytes(dir)
    }

    fn lock(&self, path: &Path) -> io::Result<Box<dyn Any + Send + Sync>> {
        self.0.lock(path)
    }
}

impl PlantedFile {
    /// Does not sync. Fails if the disk has lost power, as any call does then.
    fn pretend_to_sync(&self) -> io::Result<()> {
        self.file.size().map(|_| ())
    }
}

impl DiskFile for PlantedFile {
    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        self.file.read_at(offset, buffer)
    }

    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        if self.owes_sync.swap(false, Relaxed) {
            self.file.sync_data()?;
        }
        self.file.write_at(offset, bytes)
    }

    fn size(&self) -> io::Result<u64> {
        self.file.size()
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        self.file.set_len(len)
    }

    /// Only the log calls this. Everything else uses `sync_all`.
    fn sync_data(&self) -> io::Result<()> {
        if has("skip-fsync") {
            return self.pretend_to_sync();
        }
        if has("ack-before-flush") {
            self.owes_sync.store(true, Relaxed);
            return self.pretend_to_sync();
        }
        self.file.sync_data()
    }

    fn sync_all(&self) -> io::Result<()> {
        if has("skip-fsync") || self.is_never_synced {
            return self.pretend_to_sync();
        }
        self.file.sync_all()
    }
}
