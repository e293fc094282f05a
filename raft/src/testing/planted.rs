//! Bugs that a test build can be told to have, so that the fault tests themselves can be tested:
//! what finds nothing in a broken server proves nothing about a good one.
//!
//! `BOXOFFICE_PLANTED=skip-fsync,stale-reads` switches them on. Most are in a wrapper around a
//! trait: here those around the disk and the transport to the peers, in `node` those around the
//! state machines and the payment provider.
//!
//! Only test programs read that variable and call [`enable`]. Without debug assertions, the bugs
//! compile to nothing.

mod disk;
mod peers;

use std::sync::{Arc, OnceLock};

use crate::disk::Disk;
use crate::env::{Env, Peers};
use disk::PlantedDisk;
use peers::PlantedPeers;

static BUGS: OnceLock<Vec<String>> = OnceLock::new();

/// Gives this process the bugs in a comma-separated list, which may be empty. Call it once, before
/// a node starts.
pub fn enable(bugs: &str) {
    let _ = BUGS.set(bugs.split(',').map(str::to_owned).collect());
}

/// Whether this is a test program, whose nodes get the wrappers.
#[inline]
pub fn is_enabled() -> bool {
    cfg!(debug_assertions) && BUGS.get().is_some()
}

/// Whether this process has this bug.
#[inline]
pub fn has(bug: &str) -> bool {
    cfg!(debug_assertions)
        && BUGS.get().is_some_and(|bugs| bugs.iter().any(|planted| planted == bug))
}

/// The bugs of this process.
pub fn all() -> &'static [String] {
    BUGS.get().map_or(&[], Vec::as_slice)
}

/// Wraps a disk that is used outside Raft.
pub fn wrap_disk(disk: Arc<dyn Disk>) -> Arc<dyn Disk> {
    Arc::new(PlantedDisk(disk))
}

/// Wraps the disk of a node and its transport to the peers.
pub(crate) fn plant(env: Env, transport: Arc<dyn Peers>) -> (Env, Arc<dyn Peers>) {
    if !is_enabled() {
        return (env, transport);
    }
    (Env { disk: wrap_disk(env.disk), ..env }, Arc::new(PlantedPeers(transport)))
}
