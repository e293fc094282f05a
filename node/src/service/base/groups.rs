//! Which group has an object, which nodes have a group, and the replicas of this node.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering::Relaxed;

use boxoffice_api::backend::{BackendResult, Failure};
use boxoffice_api::bugs;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{ClusterId, GroupId, NodeId};
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::ids::{EventId, Slot, UserId};
use boxoffice_ledger::model::members::MemberState;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_raft::error::ReadError;
use boxoffice_raft::group::Group;

use super::reads::read_failure;
use crate::replica::Replica;
use crate::service::Service;

impl Service {
    /// The random id of this cluster; `None` while this node waits for the bootstrap. A restore
    /// creates a new one.
    pub fn cluster_id(&self) -> Option<boxoffice_cluster_config::ids::ClusterId> {
        self.raft.cluster_id()
    }

    /// The id of this node's cluster.
    ///
    /// # Errors
    /// When the node belongs to no cluster. The error says what to do.
    pub fn check_bootstrapped(&self) -> Result<ClusterId, String> {
        self.cluster_id().ok_or_else(|| {
            self.raft.status().expelled.unwrap_or_else(|| {
                "this node belongs to no cluster: run `boxoffice cluster bootstrap` if the cluster \
                 is new, or restore a backup if its data was lost"
                    .into()
            })
        })
    }

    pub fn event_group(&self, event: EventId) -> GroupId {
        self.counts.of_event_slot(event.slot().number())
    }

    pub fn user_group(&self, user: UserId) -> GroupId {
        self.user_slot_group(user.slot())
    }

    /// The group of the accounts in a slot.
    pub fn user_slot_group(&self, slot: Slot) -> GroupId {
        self.counts.of_user_slot(slot.number())
    }

    /// The groups whose changes can be followed.
    pub fn followable_groups(&self) -> impl Iterator<Item = GroupId> + '_ {
        std::iter::once(CATALOG).chain(self.counts.event_groups())
    }

    /// Whether this node has a replica of a group.
    pub fn has_group(&self, group: GroupId) -> bool {
        self.groups.contains_key(&group)
    }

    /// This node's replica of the seat ledger of an event. Only for code that runs in the event's
    /// shard; all other code uses [`Service::ask`]. Fails with `NoQuorum` if the group has halted.
    #[track_caller]
    pub fn seats(&self, event: EventId) -> BackendResult<&Replica<SeatLedger>> {
        self.seat_ledger(self.event_group(event))
    }

    /// The same by its group.
    #[track_caller]
    pub fn seat_ledger(&self, group: GroupId) -> BackendResult<&Replica<SeatLedger>> {
        self.check_running(group)?;
        self.own(&self.replicas.events, group)
    }

    /// The same for the account ledger of a group of users.
    #[track_caller]
    pub fn account_ledger(&self, group: GroupId) -> BackendResult<&Replica<AccountLedger>> {
        self.check_running(group)?;
        self.own(&self.replicas.users, group)
    }

    /// Whether this node has a group, and it has halted here or for all nodes.
    pub fn is_halted(&self, group: GroupId) -> bool {
        self.groups.get(&group).is_some_and(Group::is_halted)
    }

    /// Refuses to read a halted group. Every sale needs the catalog, so its last good state stays
    /// readable if no node has a better one.
    pub fn check_running(&self, group: GroupId) -> BackendResult<()> {
        match self.groups.get(&group).filter(|handle| handle.is_halted()) {
            Some(handle) if group != CATALOG || !handle.is_frozen() => {
                Err(read_failure(ReadError::Halted))
            }
            _ => Ok(()),
        }
    }

    #[track_caller]
    pub fn group(&self, group: GroupId) -> BackendResult<&Group> {
        self.own(&self.groups, group)
    }

    #[track_caller]
    pub fn own<'a, T>(
        &self,
        all: &'a BTreeMap<GroupId, T>,
        group: GroupId,
    ) -> BackendResult<&'a T> {
        let Some(own) = all.get(&group) else { return Err(self.misrouted(group)) };
        Ok(own)
    }

    /// The data nodes of a group that are neither joining nor removed.
    pub fn settled_replicas(&self, group: GroupId) -> Vec<NodeId> {
        let catalog = self.replicas.catalog.read();
        let replicas = catalog
            .members()
            .present()
            .filter(|member| !member.is_front())
            .filter(|member| member.state != MemberState::Joining && member.holds(group.0));
        replicas.map(|member| NodeId(member.node)).collect()
    }

    /// The other nodes that have a replica of a group, with or without a vote. Slow ones come last.
    pub fn other_replicas(&self, group: GroupId) -> Vec<NodeId> {
        let Some(status) = self.groups.get(&group).map(boxoffice_raft::group::Group::status) else {
            return Vec::new();
        };
        let mut nodes = [status.voters, status.learners].concat();
        nodes.retain(|node| *node != self.node);
        nodes.sort_by_cached_key(|node| self.raft.is_slow(*node));
        nodes
    }

    /// Reports the bug that code has expected a group here. It is counted even if that code goes on
    /// to ignore the failure.
    #[cold]
    #[track_caller]
    pub fn misrouted(&self, group: GroupId) -> Failure {
        self.base.misrouted.fetch_add(1, Relaxed);
        bugs::report(format_args!("a group of another shard was expected on this node: {group}"));
        Failure::Misrouted
    }

    /// How often code has expected a group that this node does not have.
    pub fn misrouted_count(&self) -> u64 {
        self.base.misrouted.load(Relaxed)
    }
}

/// Sorts items by their group, so that each group is asked once.
pub fn by_group<T>(
    items: impl IntoIterator<Item = T>,
    group_of: impl Fn(&T) -> GroupId,
) -> BTreeMap<GroupId, Vec<T>> {
    let mut groups = BTreeMap::<GroupId, Vec<T>>::new();
    items.into_iter().for_each(|item| groups.entry(group_of(&item)).or_default().push(item));
    groups
}
