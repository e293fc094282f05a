//! Admission of builds by feature level. A build supports all levels up to its newest one, and the
//! address book contains the level that it must support. Only the state machines know what a level
//! means.

use std::collections::BTreeMap;

use boxoffice_cluster_config::ids::NodeId;
use parking_lot::Mutex;

/// The newest feature level that each node's build supports.
#[derive(Default)]
pub struct Builds {
    /// The level of this build.
    pub own: u32,
    /// The level that the build of a peer must support, even if the cluster is below it.
    peer_level_min: u32,
    peers: Mutex<BTreeMap<NodeId, u32>>,
}

impl Builds {
    pub fn new(own: u32, peer_level_min: u32) -> Self {
        Self { own, peer_level_min, ..Self::default() }
    }

    /// Checks that this build works with one that supports levels up to `known`.
    ///
    /// # Errors
    /// What the operator has to do, if not.
    pub fn check_peer(&self, known: u32) -> Result<(), String> {
        if known >= self.peer_level_min {
            return Ok(());
        }
        Err(format!(
            "the caller's build supports only feature level {known}, and the new version needs \
             peers of level {}: stop all nodes, and start all with the new version and \
             --raise-feature-level",
            self.peer_level_min
        ))
    }

    /// Records the level that a peer's build supports.
    ///
    /// # Errors
    /// The reason, if the peer's build is too old to take part.
    pub fn admit(&self, peer: NodeId, known: u32, needed: u32) -> Result<(), String> {
        self.peers.lock().insert(peer, known);
        check(known, needed)
    }

    /// The level in the last message from a peer.
    pub fn of(&self, peer: NodeId) -> Option<u32> {
        self.peers.lock().get(&peer).copied()
    }
}

/// Checks whether a build that supports levels up to `known` may take part.
///
/// # Errors
/// What the operator has to do, if not.
pub fn check(known: u32, needed: u32) -> Result<(), String> {
    if known >= needed {
        return Ok(());
    }
    Err(format!(
        "the cluster is at feature level {needed}, but the build of this node supports only level \
         {known}: install a newer version"
    ))
}
