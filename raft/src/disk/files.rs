//! Layout of a data directory, and its small files, which start with a checksum.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use crc32c::crc32c;

use super::Disk;

/// The file that names the owner of a data directory.
pub const IDENTITY_FILE: &str = "identity";

pub fn log_dir(data_dir: &Path) -> PathBuf {
    data_dir.join("log")
}

pub fn snapshot_dir(data_dir: &Path) -> PathBuf {
    data_dir.join("snapshots")
}

/// Whether a data directory already belongs to a node.
pub fn is_claimed(disk: &dyn Disk, dir: &Path) -> bool {
    disk.exists(&dir.join(IDENTITY_FILE)) || disk.exists(&dir.join("log"))
}

/// Reads a file of [`write_checked`] and verifies its checksum.
pub fn read_checked(disk: &dyn Disk, path: &Path) -> io::Result<Vec<u8>> {
    let file = disk.open(path)?;
    let size = usize::try_from(file.size()?).unwrap_or(usize::MAX).min(1 << 20);
    let mut bytes = vec![0; size];
    let read = file.read_at(0, &mut bytes)?;
    bytes.truncate(read);
    match bytes.split_first_chunk::<4>() {
        Some((checksum, rest)) if u32::from_le_bytes(*checksum) == crc32c(rest) => {
            Ok(rest.to_vec())
        }
        _ => Err(io::Error::new(ErrorKind::InvalidData, "checksum mismatch")),
    }
}

/// Writes a small file with a checksum. After a crash, either the old or the new version exists.
pub fn write_checked(disk: &dyn Disk, dir: &Path, name: &str, bytes: &[u8]) -> io::Result<()> {
    let temporary = dir.join(format!("{name}.tmp"));
    let file = disk.create(&temporary)?;
    let mut all = crc32c(bytes).to_le_bytes().to_vec();
    all.extend_from_slice(bytes);
    file.write_at(0, &all)?;
    file.sync_all()?;
    disk.rename(&temporary, &dir.join(name))?;
    disk.sync_dir(dir)
}

/// A small file or a folder that was found damaged or missing.
pub struct Damaged {
    pub path: PathBuf,
    pub is_replaced: bool,
}

/// Verifies a file of [`write_checked`], and calls `rewrite` if it is damaged or missing.
pub fn scrub_checked(
    disk: &dyn Disk,
    dir: &Path,
    name: &str,
    rewrite: impl FnOnce() -> io::Result<()>,
) -> Option<Damaged> {
    let path = dir.join(name);
    let error = read_checked(disk, &path).err()?;
    tracing::error!(file = %path.display(), %error, "file damaged, writing it again");
    Some(replace(disk, dir, path, rewrite))
}

/// Creates the folders of the log and the snapshots if they are missing, so that their files can be
/// replaced.
pub fn scrub_folders(disk: &dyn Disk, dir: &Path) -> Vec<Damaged> {
    let missing = [log_dir(dir), snapshot_dir(dir)].into_iter().filter(|path| !disk.exists(path));
    missing.map(|path| replace(disk, dir, path.clone(), || disk.create_dir_all(&path))).collect()
}

/// Writes nothing to a directory that has lost both its identity and its log. It may be an empty
/// mount point, and with an identity, the next start would take it for this node's data.
fn replace(
    disk: &dyn Disk,
    dir: &Path,
    path: PathBuf,
    write: impl FnOnce() -> io::Result<()>,
) -> Damaged {
    let written = if is_claimed(disk, dir) {
        write()
    } else {
        Err(io::Error::other("the data directory was emptied, or its disk is not mounted"))
    };
    if let Err(error) = &written {
        tracing::error!(file = %path.display(), %error, "failed to replace a damaged file");
    }
    Damaged { path, is_replaced: written.is_ok() }
}
