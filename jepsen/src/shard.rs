//! The groups of a test cluster, and the nodes that must hold them. The checkers compare what nodes
//! report with this, so that a group cannot be missing unnoticed.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The group that every node holds.
pub const CATALOG: u64 = 0;

/// How many groups a cluster has besides the catalog.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Groups {
    /// They follow the catalog.
    pub events: u64,
    /// They follow the event groups.
    pub users: u64,
}

/// Shard `index` of `count`, counted from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Shard {
    index: u64,
    count: u64,
}

impl Groups {
    /// The fewest that give two shards a group of each kind.
    pub const FEW: Self = Self { events: 2, users: 2 };
    /// The defaults of a node's configuration.
    pub const PRODUCTION: Self = Self { events: 8, users: 4 };

    /// All groups, the catalog first.
    pub fn all(self) -> impl Iterator<Item = u64> {
        CATALOG..=self.events + self.users
    }
}

impl Shard {
    /// The shards of a cluster that has this many.
    pub fn all(count: u64) -> impl Iterator<Item = Self> + Clone {
        (1..=count).map(move |index| Self { index, count })
    }

    /// Parses `i/n`.
    pub fn parse(text: &str) -> Option<Self> {
        let (index, count) = text.split_once('/')?;
        let index = index.parse().ok()?;
        let count = count.parse().ok()?;
        (1..=count).contains(&index).then_some(Self { index, count })
    }

    /// Whether the nodes of this shard have a replica of a group.
    pub fn holds(self, group: u64) -> bool {
        group == CATALOG || (group - 1) % self.count == self.index - 1
    }

    /// The groups that its nodes hold, the catalog first.
    pub fn groups(self, of: Groups) -> impl Iterator<Item = u64> {
        of.all().filter(move |group| self.holds(*group))
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.index, self.count)
    }
}
