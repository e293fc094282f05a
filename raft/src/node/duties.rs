//! Finds the nodes that can do the background work of each group. That matters less than anything
//! that a sale needs, so it only chooses among nodes that are equally fit to sell.

use std::collections::BTreeMap;

use boxoffice_cluster_config::ids::{GroupId, NodeId};
use tokio::time::Instant;

use super::standings::PROBATION;
use crate::peers::fitness::{Duty, Fitness};

#[derive(Default)]
pub struct Duties {
    /// The current reports of each node about the duty of each group.
    can_do: BTreeMap<(GroupId, NodeId), bool>,
    probation_until: BTreeMap<(GroupId, NodeId), Instant>,
}

impl Duties {
    pub fn update(&mut self, duties: &BTreeMap<GroupId, Duty>, ranks: &BTreeMap<NodeId, Fitness>) {
        let reports = duties.iter().flat_map(|(group, duty)| {
            ranks.iter().filter_map(|(node, rank)| Some(((*group, *node), rank.can_do(*duty)?)))
        });
        self.can_do = reports.collect();

        let now = Instant::now();
        let failing = self.can_do.iter().filter(|(_, can_do)| !**can_do);
        self.probation_until.retain(|_, until| *until > now);
        self.probation_until.extend(failing.map(|(key, _)| (*key, now + PROBATION)));
    }

    /// Whether the leader cannot do the group's duty, and the other node can.
    pub fn favours(&self, group: GroupId, leader: NodeId, other: NodeId) -> bool {
        self.can_do.get(&(group, leader)) == Some(&false)
            && self.can_do.get(&(group, other)) == Some(&true)
    }

    /// Whether balancing may give the group to that node.
    pub fn allows(&self, group: GroupId, node: NodeId) -> bool {
        !self.probation_until.contains_key(&(group, node))
    }
}
