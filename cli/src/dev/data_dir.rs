//! The data directory of `dev`, which only one cluster may use at a time.

use std::fs::{self, File, TryLockError};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use anyhow::{Context, bail, ensure};
use boxoffice_raft::disk::{Disk, ReadOnlyDisk};
use rustix::io::{FdFlags, fcntl_setfd};

/// The file with the shop's address, for scripts and for a second `dev`.
const URL: &str = "url";

/// A locked data directory. The lock is on the directory itself, so taking it writes nothing, and
/// `--fresh` does not delete it.
pub struct DataDir {
    pub path: PathBuf,
    _lock: File,
}

impl DataDir {
    /// Creates the directory if it is missing, and locks it.
    ///
    /// # Errors
    /// When another `dev` or a node uses it.
    pub fn lock(path: &Path) -> anyhow::Result<Self> {
        let name = path.display();
        fs::create_dir_all(path).with_context(|| format!("cannot create {name}"))?;
        let lock = File::open(path).with_context(|| format!("cannot open {name}"))?;
        match lock.try_lock() {
            Err(TryLockError::WouldBlock) => {
                let url = fs::read_to_string(path.join(URL));
                let at = url.map(|url| format!(" at {}", url.trim())).unwrap_or_default();
                bail!(
                    "`boxoffice dev` already runs{at} with the data in {name}. Stop it and wait \
                     for its nodes to exit, or choose another --data-dir"
                );
            }
            locked => locked.with_context(|| format!("cannot lock {name}"))?,
        }
        // The nodes and the provider inherit the lock, because they still write for a moment after
        // `dev` is killed.
        fcntl_setfd(&lock, FdFlags::empty()).with_context(|| format!("cannot lock {name}"))?;

        let dir = Self { path: path.to_owned(), _lock: lock };
        // A node that was started by hand or by a benchmark locks only its own log.
        for node in dir.entries()? {
            let log = ReadOnlyDisk.lock(&node.join("log/lock"));
            ensure!(
                !log.is_err_and(|error| error.kind() == ErrorKind::WouldBlock),
                "a node still runs in {}. Stop its process, or choose another --data-dir",
                node.display()
            );
        }
        Ok(dir)
    }

    /// Deletes everything in it.
    ///
    /// # Errors
    /// When it has files, but is not a directory of `dev`.
    pub fn clear(&self) -> anyhow::Result<()> {
        let secret = self.path.join("secret");
        let mut entries = self.entries()?;
        ensure!(
            entries.is_empty() || secret.exists(),
            "{} does not look like a data directory of `boxoffice dev`, so it is not deleted",
            self.path.display()
        );
        // The secret goes last, so that an interrupted `--fresh` can be repeated.
        entries.sort_by_key(|path| *path == secret);
        for path in entries {
            let removed =
                if path.is_dir() { fs::remove_dir_all(&path) } else { fs::remove_file(&path) };
            removed.with_context(|| format!("cannot remove {}", path.display()))?;
        }
        Ok(())
    }

    /// Records the shop's address.
    pub fn write_url(&self, url: &str) -> anyhow::Result<()> {
        let file = self.path.join(URL);
        fs::write(&file, format!("{url}\n"))
            .with_context(|| format!("cannot write {}", file.display()))
    }

    fn entries(&self) -> anyhow::Result<Vec<PathBuf>> {
        let entries: std::io::Result<Vec<PathBuf>> = fs::read_dir(&self.path)
            .and_then(|entries| entries.map(|entry| entry.map(|entry| entry.path())).collect());
        entries.with_context(|| format!("cannot read {}", self.path.display()))
    }
}
