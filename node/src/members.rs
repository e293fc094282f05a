//! What follows from the registry of members: the replicas and voters of each group, and the address book that Raft uses.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::members::{Member, MemberState, Members};
use boxoffice_raft::address_book::AddressBook;
use boxoffice_raft::membership::TargetMembers;

use crate::service::Service;

/// Maximum number of voters in a group: any two of them may fail.
const VOTERS_MAX: usize = 5;
/// How often the registry is read.
const LOOK_EVERY: Duration = Duration::from_millis(250);

/// The members and voters that a group should have. Every present member has a replica. Of the active ones, as many vote as improve fault
/// tolerance; each group has a different set, so that votes and leaders spread. `None` while no member is active.
pub fn target_members(members: &Members, group: GroupId) -> Option<TargetMembers> {
    let active: Vec<NodeId> = members.active().map(|member| NodeId(member.node)).collect();
    let members = members.present().map(|member| NodeId(member.node)).collect();
    (!active.is_empty()).then(|| TargetMembers { voters: voters(&active, group), members })
}

/// The voters that a group should have when a node is gone.
pub fn voters_without(members: &Members, group: GroupId, gone: u64) -> BTreeSet<NodeId> {
    let active: Vec<NodeId> = members.active().map(|member| NodeId(member.node)).filter(|node| node.0 != gone).collect();
    voters(&active, group)
}

/// An odd number of voters, because one more would tolerate no further failure. Of two nodes both vote: otherwise one would have the only
/// copy of committed entries.
fn voters(active: &[NodeId], group: GroupId) -> BTreeSet<NodeId> {
    let count = match active.len() {
        count @ 0..=2 => count,
        count => (count - 1 + count % 2).min(VOTERS_MAX),
    };
    (0..count).map(|place| active[(group.0 as usize + place) % active.len()]).collect()
}

/// The address book that follows from the registry. A removed node is refused only when it is no longer in any group, so that it can hand
/// over its leaderships. The book also has the feature level, which decides which builds may take part. `None` while the registry is empty.
pub fn book(catalog: &CatalogLedger, in_groups: &BTreeSet<NodeId>) -> Option<AddressBook> {
    let (members, level) = (catalog.members(), catalog.level().0);
    let mut book = AddressBook { revision: members.revision() + u64::from(level), level, ..AddressBook::default() };
    for member in members.all().filter(|member| member.state != MemberState::Invited) {
        let node = NodeId(member.node);
        if member.state == MemberState::Removed && !in_groups.contains(&node) {
            book.removed.insert(node);
        } else {
            book.members.insert(node, member.peer.clone());
        }
    }
    (!members.is_empty()).then_some(book)
}

/// The members of all groups, according to this node's logs.
fn in_groups(service: &Service) -> BTreeSet<NodeId> {
    let groups = service.raft.status().groups;
    groups.into_iter().flat_map(|group| group.voters.into_iter().chain(group.learners)).collect()
}

/// Keeps this node's address book and its share of the payment provider's rate up to date with the registry. Never returns.
pub async fn track_registry(service: Arc<Service>) {
    loop {
        let members = service.catalog.read().members().clone();
        service.pacer.set_nodes(members.active().count());
        let known = service.raft.book();
        let is_new = |member: &Member| member.state == MemberState::Removed && !known.removed.contains(&NodeId(member.node));
        let in_groups = if members.all().any(|member| is_new(member)) { in_groups(&service) } else { BTreeSet::new() };
        let book = book(&service.catalog.read(), &in_groups);
        if let Some(book) = book {
            service.raft.set_book(book);
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    fn nodes(count: u64) -> Vec<NodeId> {
        (1..=count).map(NodeId).collect()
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
            let (least, most) = (votes.values().min().unwrap(), votes.values().max().unwrap());
            assert!(votes.len() as u64 == count && most - least <= expected as u32, "{votes:?}");
        }
        assert!(voters(&[], GroupId(3)).is_empty());
    }
}
