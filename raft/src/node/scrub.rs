//! Rereads the files of a running node, and replaces those that are damaged or missing.

use std::path::PathBuf;

use super::RaftNode;
use crate::disk::files::Damaged;
use crate::peers::PeerClient;

/// Verifies the files that this process can write again from its memory. This blocks.
pub(super) fn small_files(peers: &PeerClient) -> Vec<Damaged> {
    let mut found = peers.identity().scrub();
    found.extend(peers.book().scrub());
    found.extend(peers.records().scrub());
    found
}

impl RaftNode {
    /// Verifies the small files, the snapshots and the log. This blocks. `pace` gets the number of
    /// bytes after each read, and may sleep. Repairs go on in the background.
    pub fn scrub(&self, pace: &mut dyn FnMut(usize)) {
        let inner = &self.inner;
        let found = small_files(&inner.peers);
        let mut damaged = inner.running.damaged.lock();
        damaged.retain(|earlier| earlier.is_replaced);
        damaged.extend(found);
        drop(damaged);

        inner.groups.values().for_each(|core| core.snapshots.scrub(pace));
        inner.log.scrub(pace);
    }

    /// The files that are known to be damaged, or were replaced for that reason since the last
    /// call.
    pub fn take_damaged_files(&self) -> Vec<PathBuf> {
        let inner = &self.inner;
        let mut small = inner.running.damaged.lock();
        let mut paths: Vec<PathBuf> = small.iter().map(|one| one.path.clone()).collect();
        small.retain(|one| !one.is_replaced);
        drop(small);

        paths.extend(inner.groups.values().flat_map(|core| core.snapshots.take_damaged()));
        paths.extend(inner.log.take_damaged());
        paths
    }
}
