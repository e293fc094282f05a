//! Compares the fitness of nodes over time, so that a short fault moves no leader.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use tokio::time::Instant;

use crate::peers::fitness::Fitness;

/// A leader yields to a voter that has been fitter for this long.
const YIELD_AFTER: Duration = Duration::from_secs(10);
/// Followers replace a leader that has been less fit for this long. It should have yielded, but on
/// a congested link it may get no reports of fitness, or its transfers may fail.
const REPLACE_AFTER: Duration = YIELD_AFTER.saturating_add(Duration::from_secs(2));
/// A node that was less fit for a shorter time needs no probation. After a start or a partition,
/// it takes a few pings to hear from all peers.
const PROBATION_AFTER: Duration = Duration::from_secs(4);
/// How long a node must then be as fit as all others before it gets groups back.
pub const PROBATION: Duration = Duration::from_secs(60);

#[derive(Default)]
pub struct Standings {
    /// The peers that are fitter than this node.
    fitter_since: BTreeMap<NodeId, Instant>,
    /// The peers that are less fit than this node.
    less_fit_since: BTreeMap<NodeId, Instant>,
    /// The nodes that are less fit than any other.
    unfit_since: BTreeMap<NodeId, Instant>,
    probation_until: BTreeMap<NodeId, Instant>,
}

impl Standings {
    /// `ranks` has the data nodes whose fitness is known. The `unresponsive` ones count as less fit
    /// than this node, and all others as equal.
    pub fn update(
        &mut self,
        own: NodeId,
        ranks: &BTreeMap<NodeId, Fitness>,
        unresponsive: Vec<NodeId>,
    ) {
        let now = Instant::now();
        let track = |since: &mut BTreeMap<NodeId, Instant>, nodes: Vec<NodeId>| {
            *since = nodes.iter().map(|node| (*node, *since.get(node).unwrap_or(&now))).collect();
        };
        let nodes_with = |holds: &dyn Fn(Fitness) -> bool| -> Vec<NodeId> {
            ranks.iter().filter(|(_, rank)| holds(**rank)).map(|(node, _)| *node).collect()
        };
        let own = ranks.get(&own);
        let fitter = nodes_with(&|rank| own.is_some_and(|own| rank.exceeds(*own)));
        let less_fit = nodes_with(&|rank| own.is_some_and(|own| own.exceeds(rank)));
        let unfit = nodes_with(&|rank| ranks.values().any(|other| other.exceeds(rank)));
        track(&mut self.fitter_since, fitter);
        track(&mut self.less_fit_since, [less_fit, unresponsive].concat());
        track(&mut self.unfit_since, unfit);

        self.probation_until.retain(|_, until| *until > now);
        for (node, since) in &self.unfit_since {
            if since.elapsed() >= PROBATION_AFTER || self.probation_until.contains_key(node) {
                self.probation_until.insert(*node, now + PROBATION);
            }
        }
    }

    /// Whether this node should yield its groups to that one.
    pub fn yields_to(&self, node: NodeId) -> bool {
        self.fitter_since.get(&node).is_some_and(|since| since.elapsed() >= YIELD_AFTER)
    }

    /// The peers that should have yielded their groups to this node by now.
    pub fn outranked(&self) -> BTreeSet<NodeId> {
        let overdue = self.less_fit_since.iter().filter(|(_, at)| at.elapsed() >= REPLACE_AFTER);
        overdue.map(|(node, _)| *node).collect()
    }

    /// Whether balancing may give groups to that node.
    pub fn is_trusted(&self, node: NodeId) -> bool {
        !self.unfit_since.contains_key(&node) && !self.probation_until.contains_key(&node)
    }
}
