//! The state of this node, for operators and load balancers.

use boxoffice_api::backend::{
    BackendResult, Diagnostics, Digest, Failure, GroupView, Metric, NodeView,
};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_raft::peers::fitness::Duty;

use crate::cluster::inspect::check::kind_name;
use crate::service::Service;

impl Diagnostics for Service {
    fn digest(&self, group: u32, index: Option<u64>) -> BackendResult<Digest> {
        let handle = self.groups.get(&GroupId(group)).ok_or(Failure::NotFound("group"))?;
        let index = index.unwrap_or_else(|| handle.applied());
        let digest = handle.digest_at(index).ok_or(Failure::NotFound("digest"))?;
        Ok(Digest::new(group, index, digest))
    }

    fn status(&self) -> NodeView {
        let status = self.raft.status();
        let groups = status.groups.iter().map(|group| GroupView {
            group: group.group.0,
            kind: kind_name(self.counts.kind(group.group)).into(),
            role: group.role.into_str().into(),
            leader: group.leader.map(|node| node.0),
            term: group.term,
            applied: group.applied_index,
            last: group.last_index,
            ahead_ms: group.ahead_us / 1000,
        });
        let used = process();
        let fitness = self.raft.fitness().remove(&self.node);
        let mut unreachable_nodes = Vec::new();
        if fitness.is_some_and(|own| own.unreachable > 0) {
            // A slow node reports the link itself, so its peers are not blamed for it.
            let is_slow = |node: &_| status.round_trips.get(node).is_some_and(|way| way.is_slow);
            let others = self.other_members().into_iter().filter(|node| !is_slow(node));
            unreachable_nodes
                .extend(others.filter(|node| !status.reachable.contains(node)).map(|node| node.0));
        }
        NodeView {
            node: self.node.0,
            cluster: self.cluster_name.0.clone(),
            cluster_id: self.cluster_id().map(|id| id.to_string()),
            shard: self.shard.to_string(),
            event_groups: self.counts.events,
            user_groups: self.counts.users,
            groups: groups.collect(),
            log_fsyncs: status.log.fsyncs,
            log_bytes: status.log.frame_bytes,
            cpu_us: used.cpu_us,
            memory_bytes: used.resident_bytes,
            search_index: self.catalog.search_index().indexed_upto(),
            live_sockets: 0,
            unlisted_proxies: Vec::new(),
            version: env!("CARGO_PKG_VERSION").into(),
            feature_level: self.feature_level_of(CATALOG).0,
            feature_level_supported: FeatureLevel::newest().0,
            writable: status.writable && fitness.is_none_or(|own| own.is_writable),
            unreachable_nodes,
            reaches_provider: fitness.and_then(|own| own.reaches_provider),
            can_mail: fitness.and_then(|own| own.can_do(Duty::Mail)),
            can_back_up: fitness.and_then(|own| own.can_do(Duty::Backups)),
            public_url_error: self.cluster.public_url.last_error(),
            expelled: status.expelled,
            problems: self.problem_views(),
        }
    }

    fn metrics(&self) -> Vec<Metric> {
        self.metrics()
    }

    fn ready(&self) -> Result<(), String> {
        self.ready()
    }

    fn is_out_of_room(&self) -> bool {
        self.groups.values().any(|group| !group.has_room())
    }

    fn ready_for_reads(&self) -> Result<(), String> {
        self.ready_for_reads()
    }
}

/// Resources that the process uses, from /proc. All zero on other systems.
#[derive(Clone, Copy, Debug, Default)]
pub struct Process {
    /// User and system time in microseconds (the kernel counts in ticks of 10 ms).
    pub cpu_us: u64,
    /// Resident memory.
    pub resident_bytes: u64,
    /// Open files and sockets.
    pub open_files: u64,
}

pub fn process() -> Process {
    let Ok(stat) = std::fs::read_to_string("/proc/self/stat") else { return Process::default() };
    // The second field is the name in parentheses, which may contain spaces. So count from its end.
    let fields: Vec<u64> = stat
        .rsplit_once(") ")
        .map_or("", |(_, rest)| rest)
        .split(' ')
        .map(|field| field.parse().unwrap_or(0))
        .collect();
    let ticks: u64 = fields.iter().skip(11).take(2).sum();
    let pages = fields.get(21).copied().unwrap_or(0);
    let open_files = std::fs::read_dir("/proc/self/fd").map_or(0, |files| files.count() as u64);
    Process { cpu_us: ticks * 10_000, resident_bytes: pages * 4096, open_files }
}
