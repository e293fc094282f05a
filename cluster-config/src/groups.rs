//! The assignment of slots to groups. It is fixed when the cluster is created.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use crate::ids::GroupId;

/// Number of slots in the key space. Every id in the ledger contains its slot.
pub const SLOT_COUNT: u16 = 4096;

/// The catalog's group, which has a replica on every node.
pub const CATALOG: GroupId = GroupId(0);

/// The kind of data in a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum GroupKind {
    /// Venues, performers, events, plans.
    Catalog,
    /// Seat ledgers.
    Events,
    /// Accounts and their tickets.
    Users,
}

/// Numbers of groups by kind. They are fixed when the cluster is created.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GroupCounts {
    /// Seat-ledger groups, 1 to 64.
    pub events: u32,
    /// User groups, 1 to 64.
    pub users: u32,
}

impl Default for GroupCounts {
    fn default() -> Self {
        Self { events: 8, users: 4 }
    }
}

impl GroupCounts {
    /// Every group of the cluster, the catalog first.
    pub fn all(self) -> impl Iterator<Item = GroupId> {
        (0..=self.events + self.users).map(GroupId)
    }

    /// The seat-ledger groups.
    pub fn event_groups(self) -> impl Iterator<Item = GroupId> {
        (1..=self.events).map(GroupId)
    }

    /// The user groups.
    pub fn user_groups(self) -> impl Iterator<Item = GroupId> {
        (self.events + 1..=self.events + self.users).map(GroupId)
    }

    /// The group that holds the events of a slot.
    pub fn of_event_slot(self, slot: u16) -> GroupId {
        GroupId(1 + u32::from(slot) % self.events)
    }

    /// The group that holds the users of a slot.
    pub fn of_user_slot(self, slot: u16) -> GroupId {
        GroupId(1 + self.events + u32::from(slot) % self.users)
    }

    /// The kind of a group; `None` if the cluster has no such group.
    pub fn kind(self, group: GroupId) -> Option<GroupKind> {
        match group.0 {
            0 => Some(GroupKind::Catalog),
            number if number <= self.events => Some(GroupKind::Events),
            number if number <= self.events + self.users => Some(GroupKind::Users),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_slot_has_one_group_of_the_right_kind() {
        let counts = GroupCounts { events: 8, users: 4 };
        for slot in 0..SLOT_COUNT {
            assert_eq!(counts.kind(counts.of_event_slot(slot)), Some(GroupKind::Events));
            assert_eq!(counts.kind(counts.of_user_slot(slot)), Some(GroupKind::Users));
        }
        assert_eq!(counts.all().count(), 13);
        assert_eq!(counts.kind(GroupId(13)), None);
    }
}
