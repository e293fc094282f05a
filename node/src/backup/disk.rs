//! Tells a backup directory from the empty mount point that remains when its disk is not mounted.
//!
//! A node creates its cluster's folder in the directory only once, and notes that in its data
//! directory. If the folder is missing later, the disk is missing. Backups then fail, instead of
//! filling the disk below the mount point.

use std::io::ErrorKind;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use boxoffice_cluster_config::ids::ClusterId;

/// The file in the data directory with the path of the folder that this node has used.
const NOTE: &str = "backup-folder";

/// Creates the cluster's folder in `dir`, unless this node has used it before. Blocks.
///
/// # Errors
/// When `dir` does not exist or cannot be written, or the folder has disappeared.
pub fn claim(dir: &Path, data_dir: &Path, cluster_id: ClusterId) -> anyhow::Result<()> {
    check(dir, data_dir)?;
    let folder = dir.join(cluster_id.to_string());
    if used_folder(data_dir).as_ref() == Some(&folder) {
        return Ok(());
    }
    match std::fs::create_dir(&folder) {
        Err(error) if error.kind() != ErrorKind::AlreadyExists => {
            Err(error).with_context(|| format!("cannot create {}", folder.display()))
        }
        _ => std::fs::write(data_dir.join(NOTE), folder.as_os_str().as_bytes())
            .with_context(|| format!("cannot write {}", data_dir.join(NOTE).display())),
    }
}

/// Checks that `dir` exists, and still has the folder that this node has used there. Blocks, and
/// changes nothing.
///
/// # Errors
/// When one of them is missing. The error says what to do.
pub fn check(dir: &Path, data_dir: &Path) -> anyhow::Result<()> {
    ensure!(
        dir.is_dir(),
        "the backup directory {} does not exist: mount its disk, or create it",
        dir.display()
    );
    used_folder(data_dir)
        .filter(|folder| folder.parent() == Some(dir))
        .map_or(Ok(()), |folder| check_folder(&folder))
}

/// Checks that a cluster's folder exists. Blocks.
pub(super) fn check_folder(folder: &Path) -> anyhow::Result<()> {
    ensure!(
        folder.is_dir(),
        "{} is missing: mount the backup disk, or create this folder if the disk is new",
        folder.display()
    );
    Ok(())
}

/// Whether a directory is on the node's data disk or system disk, as it is if its own disk was
/// never mounted. Blocks.
pub fn is_own(dir: &Path, data_dir: &Path) -> bool {
    is_same(dir, data_dir) || is_same(dir, Path::new("/"))
}

/// Whether two directories exist and are on the same disk. Blocks.
pub(super) fn is_same(one: &Path, other: &Path) -> bool {
    let disk = |dir: &Path| std::fs::metadata(dir).ok().map(|found| found.dev());
    disk(one).is_some_and(|found| Some(found) == disk(other))
}

fn used_folder(data_dir: &Path) -> Option<PathBuf> {
    std::fs::read_to_string(data_dir.join(NOTE)).ok().map(PathBuf::from)
}
