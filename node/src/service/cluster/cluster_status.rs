//! The status of the whole cluster. Nothing in here needs a quorum, because operators look at it
//! during an outage.
//!
//! A node offers its own report to its peers as a file with a fixed name. So the request uses the
//! connections between nodes, with their TLS and their identities, and needs neither a token nor
//! the public addresses of the nodes.

use std::time::Duration;

use boxoffice_api::backend::{
    BackendResult, Backups, ClusterStatus, Diagnostics, Failure, GroupHealth, NodeFault,
    NodeHealth, NodeReport, Verdict,
};
use boxoffice_api::wire::Named;
use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_ledger::model::members::{Member, MemberState};
use boxoffice_macros::async_trait;
use boxoffice_raft::peers::blobs::{BlobHash, Blobs, Piece};
use futures::future::{join, join_all};

use super::registry::shown_state;
use crate::service::Service;
use crate::service::base::context::context_of_system;

/// The file name of a node's report. It is no hash, and does not begin like the name of a tile or
/// an archive file.
const REPORT: BlobHash = *b"status of this node, as a report";

/// A member that takes longer counts as unreachable.
const TIMEOUT: Duration = Duration::from_millis(1_500);

impl Service {
    /// Asks all members at once. Members and backups are those of this node's catalog, however old
    /// it is.
    pub(super) async fn survey_cluster(&self) -> BackendResult<ClusterStatus> {
        self.check_bootstrapped().map_err(Failure::NotReady)?;
        let registry = self.replicas.catalog.read().members().clone();
        let members: Vec<_> = registry.present().cloned().collect();
        let asked = join_all(members.iter().map(|member| self.report_of(NodeId(member.node))));
        let (reports, votes) = join(asked, self.members_of_groups(context_of_system())).await;
        let groups = GroupHealth::of_nodes(
            self.counts,
            reports
                .iter()
                .flatten()
                .map(|report| (report.status.node, report.status.groups.as_slice())),
        );
        let statuses = || reports.iter().flatten().map(|report| &report.status);
        let running: Vec<u64> = statuses().map(|status| status.node).collect();
        let is_degraded = statuses().any(|status| !status.faults(&running).is_empty())
            || self.other_members().iter().any(|node| !running.contains(&node.0));
        let backup = Backups::backups(self, context_of_system()).await?.value;
        Ok(ClusterStatus {
            cluster: self.cluster_name.0.clone(),
            node: self.node.0,
            verdict: Named(self.verdict(&groups, is_degraded)),
            nodes: members
                .iter()
                .zip(reports)
                .map(|(member, report)| {
                    let (_, http) = self.cluster.addresses_of(member);
                    let state = shown_state(&registry, &votes, member);
                    node_health(member, http, state, report, &running)
                })
                .collect(),
            groups,
            backup,
            ca_public_keys: self.cluster.certificates.ca_public_keys(),
            setting_fingerprints: self.cluster.setting_fingerprints.clone(),
        })
    }

    async fn report_of(&self, node: NodeId) -> Result<NodeReport, String> {
        if node == self.node {
            return Ok(self.own_report());
        }
        let bytes = self.raft.blob_peers().read_small(node, REPORT, TIMEOUT).await;
        let bytes = bytes.map_err(|why| match self.raft.fitness().get(&node) {
            Some(fitness) if !fitness.is_writable => NodeFault::Disk.to_string(),
            _ => why,
        })?;
        NodeReport::decode(&bytes).ok_or_else(|| "this version cannot read its response".to_owned())
    }

    fn own_report(&self) -> NodeReport {
        NodeReport { status: Diagnostics::status(self), not_ready: self.ready().err() }
    }

    fn verdict(&self, groups: &[GroupHealth], is_degraded: bool) -> Verdict {
        match groups.iter().filter(|group| group.has_quorum).count() {
            0 => Verdict::NoQuorum,
            with_quorum if with_quorum < groups.len() => Verdict::PartialQuorum,
            _ if self.raft.status().groups.iter().any(|group| !group.has_room) => {
                Verdict::DisksFull
            }
            _ if !self.has_risen() => Verdict::Upgrading,
            _ if self.replicas.catalog.read().backup_status().is_standby() => Verdict::Standby,
            _ if self.check_open().is_err() => Verdict::Restoring,
            _ if !self.payments.takes_payments() => Verdict::NoPaymentProvider,
            _ if is_degraded => Verdict::Degraded,
            _ => Verdict::Operational,
        }
    }
}

/// What peers can request: this node's report, and its shared files.
#[async_trait]
impl Blobs for Service {
    async fn read(&self, name: BlobHash, offset: u64, bytes_max: u32) -> Option<Piece> {
        if name != REPORT {
            return self.cluster.shared_files.read(name, offset, bytes_max).await;
        }
        // The report changes all the time, so it cannot be read in pieces. It is far smaller than
        // one.
        let report = self.own_report().encode();
        Some(Piece { total: report.len() as u64, data: report.into() })
    }

    async fn keep(&self, from: NodeId, name: BlobHash) -> bool {
        self.cluster.shared_files.keep(from, name).await
    }
}

fn node_health(
    member: &Member,
    http: String,
    state: MemberState,
    report: Result<NodeReport, String>,
    running: &[u64],
) -> NodeHealth {
    let reachable = report.is_ok();
    let (problem, version, problems) = match report {
        Ok(NodeReport { status, not_ready }) => {
            let faults = status.faults(running);
            let reasons: Vec<String> =
                faults.iter().map(ToString::to_string).chain(not_ready).collect();
            let problem = (!reasons.is_empty()).then(|| reasons.join("; "));
            (problem, Some(status.version), status.problems)
        }
        Err(why) => (Some(why), None, Vec::new()),
    };
    NodeHealth {
        node: member.node,
        shard: Shard::from_pair(member.shard).to_string(),
        http,
        state: Named(state),
        reachable,
        problem,
        problems,
        version,
    }
}
