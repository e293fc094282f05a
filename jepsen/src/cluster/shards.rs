//! The shard of each node, as the harness has set it up. What the nodes report is compared with it.

use std::ops::RangeInclusive;

use super::{Cluster, lock};
use crate::shard::{Groups, Shard};

impl Cluster {
    /// The configured groups.
    pub fn groups(&self) -> Groups {
        self.options.groups
    }

    /// The number of nodes that hold each shard.
    pub fn copies(&self) -> u64 {
        self.options.nodes
    }

    /// The shard of a founder, or of a node that has joined.
    pub fn shard(&self, node: u64) -> Shard {
        lock(&self.shards)[node as usize - 1]
    }

    /// The members that have this shard.
    pub fn nodes_of(&self, shard: Shard) -> Vec<u64> {
        self.nodes().into_iter().filter(|node| self.shard(*node) == shard).collect()
    }

    /// The members that must have a replica of a group.
    pub fn data_nodes(&self, group: u64) -> Vec<u64> {
        self.nodes().into_iter().filter(|node| self.shard(*node).holds(group)).collect()
    }

    /// The numbers of all nodes that have ever been members.
    pub fn past_and_present(&self) -> RangeInclusive<u64> {
        1..=lock(&self.shards).len() as u64
    }
}
