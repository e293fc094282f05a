//! Compares the replicas of each group at runtime. Equal logs must produce equal states. In every
//! round of pings, a node asks its peers for their digests at an entry that it has applied itself.
//!
//! A node judges only itself. If a majority agrees on another digest, the node halts the group on
//! itself, before its state is read or copied any further. If no majority agrees, the wrong replica
//! cannot be identified, and all of them keep running.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_cluster_config::ids::GroupId;
use bytes::Bytes;

use super::core::GroupCore;
use crate::peers::address_book::AddressBook;
use crate::proto::GroupDigest;

/// The digest comparisons of one node.
pub struct Comparison {
    groups: Vec<Arc<GroupCore>>,
    /// The last applied entry of each group in the previous round. By now, the peers have applied
    /// it too.
    applied: BTreeMap<GroupId, u64>,
    /// Mismatches that are already logged, by group and peer.
    logged: BTreeSet<(GroupId, u64)>,
}

/// A peer and its digests.
pub type PeerDigests = (u64, Vec<GroupDigest>);

impl Comparison {
    pub fn new(groups: Vec<Arc<GroupCore>>) -> Self {
        Self { groups, applied: BTreeMap::new(), logged: BTreeSet::new() }
    }

    /// Starts a round: returns this node's digests, at one entry per group.
    pub fn begin(&mut self) -> Vec<GroupDigest> {
        let mut round = Vec::with_capacity(self.groups.len());
        for core in self.groups.iter().filter(|core| core.progress.halted().is_none()) {
            let index = self.applied.insert(core.id, core.progress.applied()).unwrap_or(0);
            round.extend(digest_of(core, index));
        }
        round
    }

    /// Completes a round: compares this node's digests with those of its peers. The book says how
    /// many replicas each group has.
    pub fn end(&mut self, round: &[GroupDigest], responses: &[PeerDigests], book: &AddressBook) {
        for own in round {
            let same_entry =
                |other: &&GroupDigest| (other.group, other.index) == (own.group, own.index);
            let of_peers = responses
                .iter()
                .filter_map(|(peer, digests)| Some((*peer, digests.iter().find(same_entry)?)));
            let others: Vec<(u64, &Bytes)> = of_peers
                .filter(|(_, other)| other.digest != own.digest)
                .map(|(peer, other)| (peer, &other.digest))
                .collect();
            if let Some(core) = self
                .groups
                .iter()
                .find(|core| core.id.0 == own.group)
                .filter(|_| !others.is_empty())
            {
                core.count_mismatch();
                for (peer, _) in
                    others.iter().filter(|(peer, _)| self.logged.insert((core.id, *peer)))
                {
                    tracing::error!(
                        group = %core.id,
                        index = own.index,
                        peer,
                        "replica differs from a peer's"
                    );
                }
                if is_outvoted(&others, book.data_nodes(core.id).len()) {
                    core.halt(format!(
                        "at index {}: this replica's digest differs from that of a majority",
                        own.index
                    ));
                }
            }
        }
    }
}

/// Whether a majority of all replicas agrees on one digest that is not this node's.
fn is_outvoted(others: &[(u64, &Bytes)], replicas: usize) -> bool {
    others.iter().any(|(_, digest)| {
        others.iter().filter(|(_, other)| other == digest).count() * 2 > replicas
    })
}

/// This node's digests at the entries that a peer requests, as far as it still has them.
pub fn requested_digests(
    groups: &BTreeMap<GroupId, Arc<GroupCore>>,
    asked: &[GroupDigest],
) -> Vec<GroupDigest> {
    asked.iter().filter_map(|one| digest_of(groups.get(&GroupId(one.group))?, one.index)).collect()
}

fn digest_of(core: &GroupCore, index: u64) -> Option<GroupDigest> {
    let digest = core.progress.digest_at(index)?;
    Some(GroupDigest {
        group: core.id.0,
        index,
        digest: Bytes::copy_from_slice(&digest.to_le_bytes()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_majority_that_agrees_stops_a_replica() {
        let outvoted = |others: &[&'static str], replicas| {
            let digests: Vec<Bytes> =
                others.iter().map(|digest| Bytes::from_static(digest.as_bytes())).collect();
            is_outvoted(
                &digests
                    .iter()
                    .enumerate()
                    .map(|(peer, digest)| (peer as u64, digest))
                    .collect::<Vec<_>>(),
                replicas,
            )
        };
        assert!(outvoted(&["a", "a"], 3) && outvoted(&["b", "a", "a", "a"], 5));
        assert!(
            !outvoted(&["a"], 2)
                && !outvoted(&["a"], 3)
                && !outvoted(&["a", "b"], 3)
                && !outvoted(&["a", "a"], 4)
        );
    }
}
