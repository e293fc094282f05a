//! Whether the cluster can sell, from what its nodes report about themselves.

use std::collections::BTreeMap;

use boxoffice_cluster_config::groups::{GroupCounts, GroupKind};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::model::members::MemberState;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use super::members::REPLICA_ROLES;
use crate::backend::{BackupStatus, GroupView, NodeView, ProblemView};
use crate::wire::{Named, object};

/// The cluster, as the answering node sees it.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "cluster_status")]
#[schemars(rename = "ClusterStatus", transform = object("cluster_status"))]
pub struct ClusterStatus {
    pub cluster: String,
    /// The answering node.
    pub node: u64,
    /// The first of these that applies. `no_quorum`: fans can browse, but not book.
    /// `partial_quorum`: the events or accounts of some groups are unavailable. `disks_full`: too
    /// many nodes have no room for entries. `upgrading`: nothing is sold until all nodes run the
    /// new version. `standby`: a restored cluster waits for `boxoffice backup activate`.
    /// `restoring`: payments are being checked after a restore.
    /// `no_payment_provider`: only free tickets can be booked. `degraded`: a data node is down, or
    /// lacks its disk, a peer or the payment provider; its `problem` says which. `operational`.
    pub verdict: Named<Verdict>,
    /// The members that have joined and are not removed.
    pub nodes: Vec<NodeHealth>,
    pub groups: Vec<GroupHealth>,
    pub backup: BackupStatus,
    /// Identifies the CAs whose certificates the answering node accepts from its peers, in
    /// hexadecimal. Empty without TLS between nodes.
    pub ca_public_keys: Vec<String>,
    /// A hash of each setting that must be the same on all nodes, as the answering node has it.
    pub setting_fingerprints: std::collections::BTreeMap<String, String>,
}

/// Whether bookings work, or the most serious reason why not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Verdict {
    NoQuorum,
    PartialQuorum,
    DisksFull,
    Upgrading,
    Standby,
    Restoring,
    NoPaymentProvider,
    Degraded,
    Operational,
}

/// Why a running node cannot do all of its work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NodeFault {
    #[error("its disk is too full or too slow for new log entries")]
    Disk,
    #[error("it cannot reach n{0}, which is running")]
    Link(u64),
    #[error("it cannot reach the payment provider")]
    Provider,
    #[error("it cannot reach the mail server")]
    Mail,
    #[error("it cannot write backups")]
    Backups,
}

impl NodeView {
    /// The most serious first. Only links to `running` nodes count, so that a dead node is not
    /// blamed on all others.
    pub fn faults(&self, running: &[u64]) -> Vec<NodeFault> {
        let disk = (!self.writable).then_some(NodeFault::Disk);
        let cut = self.unreachable_nodes.iter().copied().filter(|node| running.contains(node));
        let outside = [
            (self.reaches_provider, NodeFault::Provider),
            (self.can_mail, NodeFault::Mail),
            (self.can_back_up, NodeFault::Backups),
        ];
        let lacking = outside.into_iter().filter(|(works, _)| *works == Some(false));
        let lacking = lacking.map(|(_, fault)| fault);
        disk.into_iter().chain(cut.map(NodeFault::Link)).chain(lacking).collect()
    }
}

/// A member, and what it reports.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct NodeHealth {
    pub node: u64,
    pub http: String,
    /// The groups that it holds, as `i/n`, or `front`.
    pub shard: String,
    pub state: Named<MemberState>,
    /// Whether it responded to the answering node in time.
    pub reachable: bool,
    /// Why it is not reachable, not ready for traffic, or cannot do all of its work. Null if it is
    /// healthy.
    pub problem: Option<String>,
    /// What needs an operator on that node. Empty if it is not reachable.
    pub problems: Vec<ProblemView>,
    /// Null if it is not reachable.
    pub version: Option<String>,
}

/// A group on all reachable nodes.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct GroupHealth {
    pub group: u32,
    #[schemars(with = "Named<GroupKind>")]
    pub kind: String,
    /// Null without a quorum.
    pub leader: Option<u64>,
    /// Whether a node knows a leader that a quorum follows. Nodes notice the loss of a quorum
    /// within 2 s.
    pub has_quorum: bool,
    /// One for each reachable node that holds the group.
    pub replicas: Vec<ReplicaHealth>,
}

/// A group on one node.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ReplicaHealth {
    pub node: u64,
    #[schemars(extend("enum" = REPLICA_ROLES))]
    pub role: String,
    /// Entries of the longest log that this node has not applied. A few are normal during a sale,
    /// because nodes respond at different times.
    pub lag: u64,
}

/// What a node tells another one that asks for its status.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct NodeReport {
    pub status: NodeView,
    /// Why it is not ready for traffic, if that is so.
    pub not_ready: Option<String>,
}

impl NodeHealth {
    /// Part of the `problem` of an expelled node, in every version.
    pub const EXPELLED: &str = "the cluster refuses this node";
}

impl GroupHealth {
    /// Every group, in ascending order, from the groups that each of these nodes reports. A group
    /// that none reports has no quorum.
    pub fn of_nodes<'a>(
        counts: GroupCounts,
        nodes: impl IntoIterator<Item = (u64, &'a [GroupView])>,
    ) -> Vec<Self> {
        let mut groups: BTreeMap<u32, Vec<(u64, &GroupView)>> =
            counts.all().map(|group| (group.0, Vec::new())).collect();
        for (node, views) in nodes {
            views.iter().for_each(|view| groups.entry(view.group).or_default().push((node, view)));
        }
        groups.into_iter().map(|(group, views)| Self::of_replicas(counts, group, &views)).collect()
    }

    fn of_replicas(counts: GroupCounts, group: u32, views: &[(u64, &GroupView)]) -> Self {
        let newest = views.iter().map(|(_, view)| view.last).max().unwrap_or(0);
        // Right after an election, some nodes still name the previous leader.
        let leader = views
            .iter()
            .filter_map(|(_, view)| Some((view.term, view.leader?)))
            .max()
            .map(|(_, leader)| leader);
        let replicas = views.iter().map(|(node, view)| ReplicaHealth {
            node: *node,
            role: view.role.clone(),
            lag: newest.saturating_sub(view.applied),
        });
        let kind = counts.kind(GroupId(group)).map_or("unknown", |kind| kind.into_str()).to_owned();
        Self { group, kind, leader, has_quorum: leader.is_some(), replicas: replicas.collect() }
    }
}

impl NodeReport {
    /// The report as JSON, so that nodes of different versions can read it.
    pub fn encode(&self) -> Vec<u8> {
        serde_json::to_vec(self).unwrap_or_default()
    }

    pub fn decode(bytes: &[u8]) -> Option<Self> {
        serde_json::from_slice(bytes).ok()
    }
}
