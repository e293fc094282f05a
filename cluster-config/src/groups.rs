//! The assignment of slots to groups, which is fixed when the cluster is created, and of groups to
//! shards.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use crate::ids::GroupId;

/// Number of slots in the key space. Every id in the ledger contains its slot.
pub const SLOT_COUNT: u16 = 4096;

/// The catalog's group, which has a replica on every node.
pub const CATALOG: GroupId = GroupId(0);

/// The kind of data in a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, IntoStaticStr, VariantNames)]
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
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct GroupCounts {
    /// The number of groups for the seats and orders of events, 1 to 64. Each event is in one
    /// group.
    pub events: u32,
    /// The number of groups for accounts, 1 to 64. Their leaders send the e-mails about orders.
    pub users: u32,
}

/// The groups that a node holds for its whole life: shard `i/n` has the catalog, and the groups `g`
/// with `(g - 1) % n == i - 1`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(try_from = "String", into = "String")]
pub struct Shard {
    count: u32,
    index: u32,
}

impl Shard {
    /// Every group.
    pub const WHOLE: Self = Self { index: 1, count: 1 };
    /// That of a front node: a copy of the catalog, and no other group. Such a node counts towards
    /// no majority, so any number of them can be switched off.
    pub const FRONT: Self = Self { index: 0, count: 1 };
    /// The greatest `n`.
    pub const COUNT_MAX: u32 = 64;

    /// Shard `index/count`; `None` unless `1 <= index <= count <= 64`.
    pub fn new(index: u32, count: u32) -> Option<Self> {
        ((1..=count).contains(&index) && count <= Self::COUNT_MAX).then_some(Self { count, index })
    }

    /// The shard that was stored as this pair. Anything else, such as two zeros, stands for
    /// [`Shard::WHOLE`].
    pub fn from_pair((index, count): (u32, u32)) -> Self {
        if (index, count) == Self::FRONT.into() {
            return Self::FRONT;
        }
        Self::new(index, count).unwrap_or_default()
    }

    /// The shards `1/count` to `count/count`, which together have every group once.
    pub fn all(count: u32) -> impl Iterator<Item = Self> + Clone {
        (1..=count).filter_map(move |index| Self::new(index, count))
    }

    /// The `i` of `i/n`.
    pub fn index(self) -> u32 {
        self.index
    }

    /// The `n` of `i/n`.
    pub fn count(self) -> u32 {
        self.count
    }

    pub fn holds(self, group: GroupId) -> bool {
        group.0.checked_sub(1).is_none_or(|place| place % self.count + 1 == self.index)
    }

    pub fn is_whole(&self) -> bool {
        *self == Self::WHOLE
    }
}

impl Default for Shard {
    fn default() -> Self {
        Self::WHOLE
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if *self == Self::FRONT {
            return f.write_str("front");
        }
        write!(f, "{}/{}", self.index, self.count)
    }
}

impl FromStr for Shard {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text == "front" {
            return Ok(Self::FRONT);
        }
        let shard = text
            .split_once('/')
            .and_then(|(index, count)| Self::new(index.parse().ok()?, count.parse().ok()?));
        shard
            .filter(|shard| shard.to_string() == text)
            .ok_or("write a shard as i/n, such as 1/2, with i from 1 to n, and n at most 64")
    }
}

impl TryFrom<String> for Shard {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        text.parse()
    }
}

impl From<Shard> for String {
    fn from(shard: Shard) -> Self {
        shard.to_string()
    }
}

impl From<Shard> for (u32, u32) {
    fn from(shard: Shard) -> Self {
        (shard.index, shard.count)
    }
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

    /// The groups of a shard, the catalog first.
    pub fn of_shard(self, shard: Shard) -> impl Iterator<Item = GroupId> {
        self.all().filter(move |group| shard.holds(*group))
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

    #[test]
    fn a_shard_has_the_catalog_and_splits_into_two() {
        let groups = |shard: &str| {
            GroupCounts::default()
                .of_shard(shard.parse().unwrap())
                .map(|group| group.0)
                .collect::<Vec<_>>()
        };
        assert_eq!(groups("1/2"), [0, 1, 3, 5, 7, 9, 11]);
        assert_eq!([groups("1/4"), groups("3/4")], [[0, 1, 5, 9], [0, 3, 7, 11]]);
        assert_eq!((groups("1/1").len(), groups("13/13")), (13, vec![0]));
        for wrong in ["", "1", "0/2", "3/2", "1/0", "1/65", "+1/2", "01/2", "1/2/3"] {
            assert!(wrong.parse::<Shard>().is_err(), "{wrong}");
        }
    }
}
