//! The archive files of one node: `archive/<slot>/<id>`. A file is the content of one event in
//! zstd, and is named by its hash.

use std::collections::BTreeSet;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use boxoffice_ledger::ids::{ArchiveId, Slot};
use boxoffice_raft::disk::{Disk, RealDisk};
use boxoffice_raft::peers::blobs::Piece;
use bytes::Bytes;
use parking_lot::Mutex;

use crate::process::disk_space::LEFT_FREE;

/// The largest file, in bytes: more than ten million orders.
pub const FILE_BYTES_MAX: usize = 1 << 30;

/// zstd's default. Higher levels gain little, because most of a file is random ids.
const LEVEL: i32 = 3;

/// Compresses the content of an event. Returns the file and its name.
///
/// # Errors
/// When zstd cannot get its memory.
pub fn pack(slot: Slot, content: &[u8]) -> io::Result<(ArchiveId, Bytes)> {
    let file = zstd::bulk::compress(content, LEVEL)?;
    Ok((ArchiveId::new(slot, blake3::hash(&file).as_bytes()), file.into()))
}

/// The content of a file, which has `content_bytes`.
///
/// # Errors
/// When it is not such a file.
pub fn unpack(file: &[u8], content_bytes: u32) -> io::Result<Vec<u8>> {
    zstd::bulk::decompress(file, content_bytes as usize)
}

/// Whether these bytes are the file with this name.
pub fn is_file(id: ArchiveId, bytes: &[u8]) -> bool {
    ArchiveId::new(id.slot(), blake3::hash(bytes).as_bytes()) == id
}

/// All methods block. Cheap to clone.
#[derive(Clone)]
pub struct Files {
    disk: Arc<dyn Disk>,
    dir: PathBuf,
    /// Two writers of one file would share its temporary file.
    writing: Arc<Mutex<()>>,
    /// See [`Files::take_damaged`].
    damaged: Arc<Mutex<BTreeSet<ArchiveId>>>,
}

impl Files {
    pub fn new(disk: Arc<dyn Disk>, data_dir: &Path) -> Self {
        Self {
            disk,
            dir: data_dir.join("archive"),
            writing: Arc::default(),
            damaged: Arc::default(),
        }
    }

    /// The files in a data directory on the real disk.
    pub fn of(data_dir: &Path) -> Self {
        Self::new(Arc::new(RealDisk), data_dir)
    }

    /// Whether the file exists. It may be damaged.
    pub fn has(&self, id: ArchiveId) -> bool {
        self.disk.exists(&self.path(id))
    }

    /// Reads a file; `None` if it is missing or damaged.
    pub fn read(&self, id: ArchiveId) -> Option<Bytes> {
        let bytes = self.piece(id, 0, FILE_BYTES_MAX)?.data;
        let is_intact = is_file(id, &bytes);
        if !is_intact {
            tracing::warn!(file = %id, "archive file damaged on disk");
            self.mark_damaged(id);
        }
        is_intact.then_some(bytes)
    }

    /// Records that a file is damaged or lost.
    pub fn mark_damaged(&self, id: ArchiveId) {
        self.damaged.lock().insert(id);
    }

    /// The paths of the files that reads have found damaged since the last call.
    pub fn take_damaged(&self) -> Vec<String> {
        let damaged = std::mem::take(&mut *self.damaged.lock());
        damaged.into_iter().map(|id| self.path(id).display().to_string()).collect()
    }

    /// Reads a part of a file, unchecked; `None` if it is missing or cannot be read.
    pub fn piece(&self, id: ArchiveId, offset: u64, bytes_max: usize) -> Option<Piece> {
        let read = || {
            let file = self.disk.open(&self.path(id))?;
            let total = file.size()?;
            let mut data = vec![
                0;
                usize::try_from(total.saturating_sub(offset))
                    .unwrap_or(usize::MAX)
                    .min(bytes_max)
            ];
            let length = file.read_at(offset, &mut data)?;
            data.truncate(length);
            Ok::<_, io::Error>(Piece { total, data: data.into() })
        };
        let warn = |error: &io::Error| {
            if error.kind() != ErrorKind::NotFound {
                tracing::warn!(file = %id, %error, "failed to read an archive file");
                self.mark_damaged(id);
            }
        };
        read().inspect_err(warn).ok()
    }

    /// Writes a file. It is durable when this returns.
    ///
    /// # Errors
    /// Any I/O error, and `StorageFull` if the file would take space that the log needs. An
    /// existing file is then unchanged.
    pub fn write(&self, id: ArchiveId, bytes: &[u8]) -> io::Result<()> {
        let _writing = self.writing.lock();
        let folder = self.folder(id);
        self.disk.create_dir_all(&folder)?;
        if self.disk.free_bytes(&folder)? < LEFT_FREE + bytes.len() as u64 {
            return Err(io::Error::new(ErrorKind::StorageFull, "the disk is nearly full"));
        }
        let temporary = folder.join("incomplete");
        let file = self.disk.create(&temporary)?;
        file.write_at(0, bytes)?;
        file.sync_all()?;
        self.disk.rename(&temporary, &self.path(id))?;
        self.sync_names(id)
    }

    /// Makes the path of a file durable. A process that was killed while it wrote the file may not
    /// have done that.
    ///
    /// # Errors
    /// Any I/O error.
    pub fn sync_names(&self, id: ArchiveId) -> io::Result<()> {
        self.folder(id).ancestors().take(3).try_for_each(|dir| self.disk.sync_dir(dir))
    }

    fn folder(&self, id: ArchiveId) -> PathBuf {
        self.dir.join(id.slot().number().to_string())
    }

    fn path(&self, id: ArchiveId) -> PathBuf {
        self.folder(id).join(id.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_read_only_while_it_is_intact() {
        let dir = tempfile::tempdir().unwrap();
        let files = Files::of(dir.path());
        let content = b"orders".repeat(100);
        let (id, file) = pack(Slot::new(77), &content).unwrap();
        assert_eq!((id.slot(), id.to_string().parse()), (Slot::new(77), Ok(id)));
        assert!(!files.has(id) && files.read(id).is_none() && files.piece(id, 0, 9).is_none());
        files.write(id, &file).unwrap();
        assert_eq!(unpack(&files.read(id).unwrap(), 600).unwrap(), content);
        assert_eq!(
            files.piece(id, 2, 3),
            Some(Piece { total: file.len() as u64, data: file.slice(2..5) })
        );
        assert!(files.piece(id, 9_999, 3).unwrap().data.is_empty());
        std::fs::write(dir.path().join(format!("archive/77/{id}")), &file[1..]).unwrap();
        assert!(files.has(id) && files.read(id).is_none());
    }
}
