//! The file system, as the log and the snapshots use it: an object-safe trait, the real
//! implementation, and a simulated one for tests.
//!
//! All methods are synchronous: they are called from the log's own threads or from a blocking
//! context. Offsets and sizes are in bytes. After a crash, a caller can rely only on file contents
//! written before a successful `sync_data`, and on names created, renamed or removed before a
//! successful `sync_dir` of their directory.

pub(crate) mod files;
mod read_only;
mod real;
pub mod sim;

use std::any::Any;
use std::io;
use std::path::Path;

pub use read_only::ReadOnlyDisk;
pub use real::RealDisk;
pub use sim::SimDisk;

/// A file system, real or simulated.
pub trait Disk: Send + Sync + 'static {
    /// Creates a file for reading and writing, or truncates an existing one.
    ///
    /// # Errors
    /// Any I/O error; `StorageFull` if no inode is free.
    fn create(&self, path: &Path) -> io::Result<Box<dyn DiskFile>>;

    /// Opens an existing file for reading and writing.
    ///
    /// # Errors
    /// `NotFound` if the file does not exist, or any other I/O error.
    fn open(&self, path: &Path) -> io::Result<Box<dyn DiskFile>>;

    /// Renames a file and replaces the target if it exists. Durable after `sync_dir` of the
    /// directory.
    fn rename(&self, from: &Path, to: &Path) -> io::Result<()>;

    /// Removes a file. Durable after `sync_dir` of its directory.
    ///
    /// # Errors
    /// `NotFound` if the file does not exist, or any other I/O error.
    fn remove(&self, path: &Path) -> io::Result<()>;

    /// Makes all creations, renames and removals inside `dir` durable.
    ///
    /// # Errors
    /// Any I/O error. After an error, it is unknown which names are durable.
    fn sync_dir(&self, dir: &Path) -> io::Result<()>;

    /// Names (not paths) of the files in `dir`, sorted.
    fn list(&self, dir: &Path) -> io::Result<Vec<String>>;

    /// Whether a file or directory of this name exists.
    fn exists(&self, path: &Path) -> bool;

    /// Creates a directory and its missing parents, durably.
    fn create_dir_all(&self, dir: &Path) -> io::Result<()>;

    /// Bytes that an unprivileged user can still write to the file system of `dir`.
    fn free_bytes(&self, dir: &Path) -> io::Result<u64>;

    /// Locks the lock file `path` until the returned guard is dropped.
    ///
    /// # Errors
    /// `WouldBlock` if the lock is already held, or any other I/O error.
    fn lock(&self, path: &Path) -> io::Result<Box<dyn Any + Send + Sync>>;
}

/// An open file. Handles can be shared between threads, and stay valid when the file is renamed.
pub trait DiskFile: Send + Sync {
    /// Reads into `buffer` from `offset` and returns the number of bytes read. It is less than the
    /// size of the buffer only at the end of the file.
    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize>;

    /// Writes all of `bytes` at `offset`, growing the file if needed.
    ///
    /// # Errors
    /// `StorageFull` if the disk is full (some of the bytes may have been written), or any other
    /// I/O error.
    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<()>;

    /// Length of the file in bytes.
    fn size(&self) -> io::Result<u64>;

    /// Truncates the file, or extends it with zeros.
    fn set_len(&self, len: u64) -> io::Result<()>;

    /// Makes contents and length durable.
    ///
    /// # Errors
    /// Any I/O error. After an error, it is unknown what is durable, and a successful second call
    /// proves nothing.
    fn sync_data(&self) -> io::Result<()>;

    /// Makes contents and all metadata durable.
    ///
    /// # Errors
    /// As for `sync_data`.
    fn sync_all(&self) -> io::Result<()>;

    /// Asks the kernel to drop the first `bytes` from the page cache, so that the next read comes
    /// from the disk.
    fn drop_cache(&self, _bytes: u64) {}
}

/// Whether the error means that the disk or the quota is full. This is temporary: it ends when
/// space is freed.
pub fn is_full(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
}
