//! Bugs that a test build can be told to have, so that the fault tests themselves can be tested: what finds nothing in a broken server
//! proves nothing about a good one.
//!
//! `BOXOFFICE_PLANTED=skip-fsync,stale-reads` switches them on. Most are in a wrapper around a trait: here those around the disk and the
//! transport to the peers, in `node` those around the state machines and the payment provider. All of this exists under the cargo feature
//! `crash-points` only.

mod disk;
mod peers;

use std::sync::{Arc, LazyLock};

use crate::disk::Disk;
use crate::env::{Env, Peers};
use disk::PlantedDisk;
use peers::PlantedPeers;

/// Whether this process was told to have this bug.
pub fn has(bug: &str) -> bool {
    static BUGS: LazyLock<Vec<String>> = LazyLock::new(|| {
        let bugs = std::env::var("BOXOFFICE_PLANTED").unwrap_or_default();
        bugs.split(',').filter(|bug| !bug.is_empty()).map(str::to_owned).collect()
    });
    BUGS.iter().any(|planted| planted == bug)
}

/// Wraps a disk that is used outside Raft.
pub fn wrap_disk(disk: Arc<dyn Disk>) -> Arc<dyn Disk> {
    Arc::new(PlantedDisk(disk))
}

/// Wraps the disk of a node and its transport to the peers.
pub(crate) fn plant(env: Env, transport: Arc<dyn Peers>) -> (Env, Arc<dyn Peers>) {
    (Env { disk: wrap_disk(env.disk), ..env }, Arc::new(PlantedPeers(transport)))
}
