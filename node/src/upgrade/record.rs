//! Keeps the file `last-run` up to date, for the next build: this build's name, and the digest of
//! each group.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use boxoffice_raft::disk::RealDisk;
use boxoffice_raft::group::Group;
use boxoffice_raft::node::RaftNode;
use boxoffice_raft::storage::last_run::{LastRun, Reached};
use boxoffice_raft::testing::planted;
use tokio::sync::Mutex;

use crate::process::blocking::blocking;

/// After a kill, the entries of this last stretch have no digest.
const RECORD_EVERY: Duration = Duration::from_secs(2);

/// The running binary.
#[derive(Clone)]
pub struct Build {
    /// As in `boxoffice --version`.
    pub version: String,
    /// Version and commit do not tell builds with local changes apart, so this has the size and
    /// time of the file. A copy then counts as another build, which only costs a check. Empty if
    /// the file is unknown.
    binary: String,
}

impl Build {
    pub fn running(version: &str) -> Self {
        let file = std::env::current_exe().and_then(std::fs::metadata);
        let binary = file.map(|file| {
            let time = format!("{}.{:09}", file.mtime(), file.mtime_nsec());
            format!("{} {time} {}", file.len(), planted::all().join(","))
        });
        Self { version: version.to_owned(), binary: binary.unwrap_or_default() }
    }

    pub(super) fn has_written(&self, run: &LastRun) -> bool {
        !self.binary.is_empty() && run.version == self.version && run.binary == self.binary
    }
}

/// Writes the file of one start.
pub struct Recorder {
    build: Build,
    data_dir: PathBuf,
    raft: Arc<RaftNode>,
    /// What was last tried, and whether that failed. Held while the file is written.
    last: Mutex<(LastRun, bool)>,
}

impl Recorder {
    /// Call it once the groups are open: from then on, this build counts as the directory's own.
    pub async fn start(build: Build, data_dir: &Path, raft: Arc<RaftNode>) -> Arc<Self> {
        let data_dir = data_dir.to_owned();
        let recorder = Arc::new(Self { build, data_dir, raft, last: Mutex::default() });
        recorder.record().await;
        let periodic = Arc::clone(&recorder);
        tokio::spawn(async move {
            while !periodic.raft.is_stopping() {
                tokio::time::sleep(RECORD_EVERY).await;
                periodic.record().await;
            }
        });
        recorder
    }

    /// Writes the file if a group has moved on. A failure only leaves older digests in it.
    pub async fn record(&self) {
        let mut last = self.last.lock().await;
        let (tried, has_failed) = &*last;
        let run = LastRun {
            version: self.build.version.clone(),
            binary: self.build.binary.clone(),
            nonce: self.raft.boot().nonce,
            groups: self.raft.groups().iter().filter_map(reached).collect(),
        };
        if run == *tried && !has_failed {
            return;
        }
        let (copy, dir) = (run.clone(), self.data_dir.clone());
        let written = blocking(move || copy.write(&RealDisk, &dir)).await;
        if let (Err(error), false) = (&written, has_failed) {
            tracing::warn!(%error, "failed to record the digests of the groups");
        }
        *last = (run, written.is_err());
    }
}

fn reached(group: &Group) -> Option<Reached> {
    let index = group.applied();
    let digest = group.digest_at(index)?.to_le_bytes().to_vec();
    Some(Reached { group: group.id().0, index, digest, is_halted: group.is_halted() })
}
