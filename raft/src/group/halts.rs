//! Tells a group that has halted for all nodes from one that has halted on a single node.
//!
//! A bug in a rule halts every replica that applies the entry. Once a majority has halted, the rest
//! never learn that the entry is committed, so they only see a group without a leader. Therefore
//! nodes report their replicas in their responses to pings.

use std::cmp::Reverse;
use std::sync::atomic::Ordering::Relaxed;

use boxoffice_cluster_config::ids::{GroupId, NodeId};

use super::core::GroupCore;
use crate::peers::PeerClient;
use crate::proto::ReplicaState;

/// What this node reports about its replica.
pub fn state_of(core: &GroupCore) -> ReplicaState {
    let log = core.group_log.state();
    let committed = log.committed.min(log.last).map_or(0, |id| id.index);
    ReplicaState {
        group: core.id.0,
        committed: committed.max(core.progress.applied()),
        is_halted: core.progress.halted().is_some(),
        is_leader: core.leader_with_quorum() == Some(core.node),
    }
}

/// If a group has halted for all nodes: the replica that knows most of its committed log. `own` is
/// this node's replica.
pub fn halted_replica(
    peers: &PeerClient,
    group: GroupId,
    own: Option<&GroupCore>,
) -> Option<NodeId> {
    let mut replicas = peers.replicas_of(group);
    replicas.extend(own.map(|core| (core.node, state_of(core))));
    let data_nodes = peers.book().current().data_nodes(group);
    replicas.retain(|(node, _)| data_nodes.contains(node));
    judge(&replicas, data_nodes.len())
}

/// Whether the group has halted for all nodes.
pub fn is_shared(core: &GroupCore) -> bool {
    halted_replica(&core.peers, core.id, Some(core)).is_some()
}

/// Updates [`GroupCore::is_halted`] after a round of pings.
pub fn refresh(core: &GroupCore) {
    core.has_halted_for_all.store(is_shared(core), Relaxed);
}

/// A replica that halted alone lacks what the others committed later, and must not be mistaken for
/// the group's history when they are down. So a majority must report, and none may be ahead of it.
fn judge(replicas: &[(NodeId, ReplicaState)], node_count: usize) -> Option<NodeId> {
    if replicas.len() * 2 <= node_count || replicas.iter().any(|(_, replica)| replica.is_leader) {
        return None;
    }
    let rank = |(node, replica): &&(NodeId, ReplicaState)| {
        (replica.committed, replica.is_halted, Reverse(*node))
    };
    let (node, furthest) = replicas.iter().max_by_key(rank)?;
    furthest.is_halted.then_some(*node)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_group_has_halted_for_all_only_if_no_replica_got_further() {
        // The committed index of each node that responds, and whether it halted or leads.
        for (reports, node_count, expected) in [
            (&[(9, 'h')][..], 1, Some(1)),
            (&[(8, '-'), (9, 'h'), (9, 'h')], 3, Some(2)),
            (&[(9, 'h'), (10, 'h')], 3, Some(2)),
            (&[(9, 'h'), (9, 'l'), (9, '-')], 3, None),
            (&[(9, 'h'), (50, '-')], 3, None),
            (&[(9, 'h')], 3, None),
            (&[(9, '-'), (9, '-')], 3, None),
        ] {
            let state = |&(committed, role): &(u64, char)| ReplicaState {
                group: 0,
                committed,
                is_halted: role == 'h',
                is_leader: role == 'l',
            };
            let replicas: Vec<_> = (1..).map(NodeId).zip(reports.iter().map(state)).collect();
            assert_eq!(judge(&replicas, node_count), expected.map(NodeId), "{reports:?}");
        }
    }
}
