//! Rereads the files of a running node, and replaces those that are damaged.

use std::path::PathBuf;

use super::RaftNode;

impl RaftNode {
    /// Verifies the small files, the snapshots and the log. This blocks. `pace` gets the number of
    /// bytes after each read, and may sleep. Repairs go on in the background.
    pub fn scrub(&self, pace: &mut dyn FnMut(usize)) {
        let inner = &self.inner;
        let peers = &inner.peers;
        let small = [peers.identity().scrub(), peers.book().scrub(), peers.records().scrub()];
        inner.running.damaged.lock().extend(small.into_iter().flatten());
        inner.groups.values().for_each(|core| core.snapshots.scrub(pace));
        inner.log.scrub(pace);
    }

    /// The files that are known to be damaged, or were replaced for that reason since the last
    /// call.
    pub fn take_damaged_files(&self) -> Vec<PathBuf> {
        let inner = &self.inner;
        let mut paths = std::mem::take(&mut *inner.running.damaged.lock());
        paths.extend(inner.groups.values().flat_map(|core| core.snapshots.take_damaged()));
        paths.extend(inner.log.take_damaged());
        paths
    }
}
