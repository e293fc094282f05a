//! What follows from the registry of members: the replicas and voters of each group, and the
//! address book that Raft uses.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::members::{Member, MemberState, Members};
use boxoffice_raft::peers::address_book::AddressBook;

use crate::service::Service;
use crate::service::base::replies::GroupMembers;

/// Maximum number of voters in a group: any two of them may fail.
const VOTERS_MAX: usize = 5;
/// How often the registry is read.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// The nodes that have a replica of a group.
pub struct Placement {
    pub voters: BTreeSet<NodeId>,
    /// Voters and learners.
    pub members: BTreeSet<NodeId>,
}

/// The voters and the members that a group should have. Every present member whose shard has the
/// group has a replica. Of the active ones, as many vote as improve fault tolerance; each group has
/// a different set, so that votes and leaders spread. `None` while none is active.
pub fn target_members(members: &Members, group: GroupId) -> Option<Placement> {
    let voters = voters(&candidates(members, group), group);
    let replicas =
        members.present().filter(|member| member.holds(group.0)).map(|member| NodeId(member.node));
    (!voters.is_empty()).then(|| Placement { voters, members: replicas.collect() })
}

/// The state that operators see. In the registry, `Active` means that a node may vote, and the
/// groups follow one by one. Operators stop the next node at that word, so they see `Joining` until
/// each of `groups` has committed the vote that the node should have there.
pub fn shown_state(
    members: &Members,
    groups: &BTreeMap<GroupId, GroupMembers>,
    member: &Member,
) -> MemberState {
    let is_waiting = groups.iter().any(|(group, known)| {
        is_without_vote(known, member.node)
            && voters(&candidates(members, *group), *group).contains(&NodeId(member.node))
    });
    if is_waiting { MemberState::Joining } else { member.state }
}

/// False if the replica knows no voters, because it is empty or stopped.
fn is_without_vote(known: &GroupMembers, node: u64) -> bool {
    let is_pending = known.pending_voters.contains(&node);
    !known.voters.is_empty() && (is_pending || !known.voters.contains(&node))
}

/// The active data nodes of a group. Their shards take turns, so that the voters of the catalog are
/// in as many shards as possible.
fn candidates(members: &Members, group: GroupId) -> Vec<NodeId> {
    let mut seen = BTreeMap::<(u32, u32), u32>::new();
    let mut turn =
        |member: &Member| *seen.entry(member.shard).and_modify(|count| *count += 1).or_default();
    let replicas = members.active().filter(|member| member.holds(group.0));
    let ordered: BTreeSet<(u32, u64)> =
        replicas.map(|member| (turn(member), member.node)).collect();
    ordered.into_iter().map(|(_, node)| NodeId(node)).collect()
}

/// The voters that a group should have when a node is gone.
pub fn voters_without(members: &Members, group: GroupId, gone: u64) -> BTreeSet<NodeId> {
    let mut active = candidates(members, group);
    active.retain(|node| node.0 != gone);
    voters(&active, group)
}

/// An odd number of voters, because one more would tolerate no further failure. Of two nodes both
/// vote: otherwise one would have the only copy of committed entries.
fn voters(active: &[NodeId], group: GroupId) -> BTreeSet<NodeId> {
    let count = match active.len() {
        count @ 0..=2 => count,
        count => (count - 1 + count % 2).min(VOTERS_MAX),
    };
    (0..count).map(|place| active[(group.0 as usize + place) % active.len()]).collect()
}

/// The address book that follows from the registry. A removed node is refused only when it is no
/// longer in any group, so that it can hand over its leaderships. The book also has the feature
/// level, which decides which builds may take part. `None` while the registry is empty.
pub fn book(catalog: &CatalogLedger) -> Option<AddressBook> {
    let members = catalog.members();
    let level = catalog.feature_level().0;
    let mut book = AddressBook {
        revision: members.revision() + u64::from(level),
        level,
        ..AddressBook::default()
    };
    for member in members.all().filter(|member| member.state != MemberState::Invited) {
        let node = NodeId(member.node);
        let is_refused = member.is_gone
            || (member.state == MemberState::Removed
                && boxoffice_raft::testing::planted::has("refused-before-gone"));
        if is_refused {
            book.removed.insert(node);
        } else {
            book.members.insert(node, member.peer.clone());
            book.shards.insert(node, Shard::from_pair(member.shard));
        }
    }
    (!members.is_empty()).then_some(book)
}

/// Gives Raft the address book that follows from this node's catalog.
pub fn store_book(service: &Service) {
    let book = book(&service.replicas.catalog.read());
    if let Some(book) = book {
        service.raft.set_book(book);
    }
}

/// Keeps this node's address book up to date with the registry. Never returns.
pub async fn track_registry(service: Arc<Service>) {
    loop {
        store_book(&service);
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nodes(count: u64) -> Vec<NodeId> {
        (1..=count).map(NodeId).collect()
    }

    #[test]
    fn a_vote_counts_once_its_change_is_committed() {
        let waiting = |voters: &[u64], is_joint: bool, pending_voters: Vec<u64>| {
            let known = GroupMembers {
                id: boxoffice_raft::log::EntryId::default().into(),
                voters: voters.to_vec(),
                learners: Vec::new(),
                is_joint,
                leader: None,
                pending_voters,
            };
            [1, 4].map(|node| is_without_vote(&known, node))
        };
        assert_eq!(waiting(&[1, 2], false, vec![]), [false, true]);
        assert_eq!(waiting(&[1, 2, 4], true, vec![4]), [false, true]);
        assert_eq!(waiting(&[1, 2, 4], false, vec![4]), [false, true]);
        assert_eq!(waiting(&[1, 2, 4], false, vec![]), [false, false]);
        assert_eq!(waiting(&[], false, vec![]), [false, false]);
    }

    #[test]
    fn the_number_of_voters_is_right_and_votes_spread() {
        for (count, expected) in [(1, 1), (2, 2), (3, 3), (4, 3), (5, 5), (6, 5), (7, 5), (9, 5)] {
            let mut votes: BTreeMap<NodeId, u32> = BTreeMap::new();
            for group in 0..60 {
                let voters = voters(&nodes(count), GroupId(group));
                assert_eq!(voters.len(), expected, "of {count}");
                voters.into_iter().for_each(|node| *votes.entry(node).or_default() += 1);
            }
            let least = votes.values().min().unwrap();
            let most = votes.values().max().unwrap();
            assert!(votes.len() as u64 == count && most - least <= expected as u32, "{votes:?}");
        }
        assert!(voters(&[], GroupId(3)).is_empty());
    }
}
