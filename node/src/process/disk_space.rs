//! The disk of the node's data also has images and, by default, backups. They leave room for the
//! log, so that they never stop bookings.

use std::path::Path;

/// Free space that they leave, in bytes. With half of it, the log accepts no entries.
pub const LEFT_FREE: u64 = 512 * 1024 * 1024;

/// Whether this many bytes are free on the disk of a directory. Also true if that is unknown.
pub fn has_free(dir: &Path, bytes: u64) -> bool {
    rustix::fs::statvfs(dir)
        .map_or(true, |found| found.f_bavail.saturating_mul(found.f_frsize) >= bytes)
}
