//! How well a node can lead. Nodes tell each other in their responses to pings.
//!
//! Fitness is only ever compared, so a fault that all nodes share moves no leader.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use parking_lot::Mutex;
use tokio::time::Instant;

use super::PeerClient;
use super::round_trips::is_much_longer;
use crate::log::Log;
use crate::proto;

/// How long a ping counts as a sign of life.
const ALIVE: Duration = Duration::from_secs(3);
/// A node reports its log as not writable when a write has taken this long.
pub(crate) const REPORT_STALL_AFTER: Duration = Duration::from_secs(1);

/// Background work of a group's leader that needs an outside system, and that no sale waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Duty {
    Mail,
    Backups,
}

/// The rank of a node. Each field outweighs the ones after it. The last two count only for the
/// groups with that [`Duty`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fitness {
    /// False if its disk is full or hangs.
    pub is_writable: bool,
    /// The number of data nodes that it cannot call, or that cannot call it.
    pub unreachable: u32,
    /// `None` = unknown, which is equal to both values.
    pub reaches_provider: Option<bool>,
    /// The time until a majority of the data nodes has responded to it. Only a large difference
    /// counts. `None` = unknown, which is equal to every time.
    pub majority_round_trip: Option<Duration>,
    can_mail: Option<bool>,
    can_back_up: Option<bool>,
}

impl Fitness {
    /// `None` = unknown, which is equal to both values.
    pub fn can_do(self, duty: Duty) -> Option<bool> {
        match duty {
            Duty::Mail => self.can_mail,
            Duty::Backups => self.can_back_up,
        }
    }

    /// Whether this node would be the better leader for sales.
    pub fn exceeds(self, other: Self) -> bool {
        let provider = self.reaches_provider.zip(other.reaches_provider);
        let distance = self.majority_round_trip.zip(other.majority_round_trip);
        let is_much_closer = distance.is_some_and(|(own, other)| is_much_longer(other, own));
        self.is_writable
            .cmp(&other.is_writable)
            .then(other.unreachable.cmp(&self.unreachable))
            .then(provider.map_or(Ordering::Equal, |(own, other)| own.cmp(&other)))
            .then(is_much_closer.cmp(&false))
            .is_gt()
    }
}

impl From<proto::Fitness> for Fitness {
    fn from(sent: proto::Fitness) -> Self {
        Self {
            is_writable: sent.is_writable,
            unreachable: sent.unreachable,
            reaches_provider: sent.reaches_provider,
            majority_round_trip: sent.majority_round_trip_us.map(Duration::from_micros),
            can_mail: sent.can_mail,
            can_back_up: sent.can_back_up,
        }
    }
}

impl From<Fitness> for proto::Fitness {
    fn from(own: Fitness) -> Self {
        Self {
            is_writable: own.is_writable,
            unreachable: own.unreachable,
            reaches_provider: own.reaches_provider,
            majority_round_trip_us: own.majority_round_trip.map(|time| time.as_micros() as u64),
            can_mail: own.can_mail,
            can_back_up: own.can_back_up,
        }
    }
}

/// What this node's fitness depends on, apart from its log and the responses to its pings.
#[derive(Default)]
pub(super) struct Inputs {
    /// When each peer's last ping arrived.
    pinged_at: Mutex<BTreeMap<u64, Instant>>,
    reaches_provider: Mutex<Option<bool>>,
    can_do: Mutex<BTreeMap<Duty, Option<bool>>>,
    duties: Mutex<BTreeMap<GroupId, Duty>>,
}

impl PeerClient {
    pub(crate) fn record_ping_from(&self, node: u64) {
        self.fitness_inputs.pinged_at.lock().insert(node, Instant::now());
    }

    pub(crate) fn set_reaches_provider(&self, reaches: Option<bool>) {
        *self.fitness_inputs.reaches_provider.lock() = reaches;
    }

    pub(crate) fn set_can_do(&self, duty: Duty, can_do: Option<bool>) {
        self.fitness_inputs.can_do.lock().insert(duty, can_do);
    }

    pub(crate) fn assign_duty(&self, group: GroupId, duty: Duty) {
        self.fitness_inputs.duties.lock().insert(group, duty);
    }

    pub(crate) fn duties(&self) -> BTreeMap<GroupId, Duty> {
        self.fitness_inputs.duties.lock().clone()
    }

    fn unreachable(&self) -> u32 {
        let is_unreachable = |node: &NodeId| {
            let pinged_at = self.fitness_inputs.pinged_at.lock().get(&node.0).copied();
            !self.is_alive(node.0, ALIVE) || pinged_at.is_none_or(|at| at.elapsed() > ALIVE)
        };
        self.other_data_nodes().into_iter().filter(is_unreachable).count() as u32
    }

    /// The data nodes that do not respond to pings in time. Empty unless a majority does, because
    /// otherwise the fault may be this node's, or shared.
    pub(crate) fn unresponsive_minority(&self) -> Vec<NodeId> {
        let nodes = self.book.current().data_nodes(CATALOG);
        let (responsive, unresponsive): (Vec<NodeId>, Vec<NodeId>) =
            nodes.into_iter().partition(|node| self.is_alive(node.0, ALIVE));
        if responsive.len() > unresponsive.len() { unresponsive } else { Vec::new() }
    }

    pub(crate) fn own_fitness(&self, log: &Log) -> Fitness {
        let can_do = |duty| self.fitness_inputs.can_do.lock().get(&duty).copied().flatten();
        Fitness {
            is_writable: log.writable() && log.stalled_for() < REPORT_STALL_AFTER,
            unreachable: self.unreachable(),
            reaches_provider: *self.fitness_inputs.reaches_provider.lock(),
            majority_round_trip: self.majority_round_trip(),
            can_mail: can_do(Duty::Mail),
            can_back_up: can_do(Duty::Backups),
        }
    }

    /// See [`RaftNode::fitness`](crate::node::RaftNode::fitness).
    pub(crate) fn fitness(&self, log: &Log) -> BTreeMap<NodeId, Fitness> {
        let reported = |peer| Some((NodeId(peer), self.health(peer, ALIVE)?.fitness));
        let own = (NodeId(self.node), self.own_fitness(log));
        self.others().filter_map(reported).chain([own]).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_disk_outweighs_the_peers_the_provider_and_the_distance_in_that_order() {
        let best = Fitness {
            is_writable: true,
            unreachable: 0,
            reaches_provider: Some(true),
            majority_round_trip: Some(Duration::from_millis(2)),
            can_mail: None,
            can_back_up: None,
        };
        let ranks = [
            best,
            Fitness { majority_round_trip: Some(Duration::from_millis(150)), ..best },
            Fitness { reaches_provider: Some(false), ..best },
            Fitness { unreachable: 1, ..best },
            Fitness { is_writable: false, ..best },
        ];
        for (place, one) in ranks.iter().enumerate() {
            for (other_place, other) in ranks.iter().enumerate() {
                assert_eq!(one.exceeds(*other), place < other_place, "{one:?} {other:?}");
            }
        }

        let unknown = Fitness { reaches_provider: None, majority_round_trip: None, ..best };
        assert!(ranks[..3].iter().all(|rank| !rank.exceeds(unknown) && !unknown.exceeds(*rank)));
    }
}
