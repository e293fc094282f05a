//! Options and tuning parameters of a node.

use std::collections::BTreeMap;
use std::net::{SocketAddr, TcpListener};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::{ClusterName, GroupId, NodeId};
use boxoffice_cluster_config::limits;
use boxoffice_tls::peers::Peers as TlsPeers;

/// Where this node listens for peers.
#[derive(Debug)]
pub enum Listen {
    /// On this address.
    Address(SocketAddr),
    /// On a socket that is already bound.
    Bound(TcpListener),
    /// Nowhere: the environment provides another transport.
    Nowhere,
}

/// The identity of a node, its cluster and its groups.
#[derive(Debug)]
pub struct RaftOptions {
    /// The name of the cluster. Peers with another one are refused.
    pub cluster: ClusterName,
    /// This node: a key of `members`, or one whose data directory was prepared by
    /// `bootstrap::prepare`.
    pub node: NodeId,
    /// Contains the identity, the log and the snapshots. Created if missing.
    pub data_dir: PathBuf,
    /// The nodes that founded the cluster, with the `host:port` of their peer services. The address
    /// book in the data directory contains the current members.
    pub members: BTreeMap<NodeId, String>,
    pub listen: Listen,
    /// Mutual TLS between nodes. `None`: unencrypted, for isolated networks only.
    pub tls: Option<Arc<TlsPeers>>,
    /// The shards of the founders. One that is not listed holds every group.
    pub shards: BTreeMap<NodeId, Shard>,
    /// The shard of this node. A data directory with another one is refused.
    pub shard: Shard,
    /// The groups of this node's shard.
    pub groups: Vec<GroupId>,
    /// The newest feature level that this build supports. A node below the cluster's level cannot
    /// take part.
    pub level: u32,
    /// Peers whose builds do not support this feature level are refused.
    pub peer_level_min: u32,
    pub tuning: Tuning,
}

impl RaftOptions {
    /// The voters that found a group, in ascending order. Empty on a node that joined later.
    pub(crate) fn founders(&self, group: GroupId) -> Vec<u64> {
        if !self.members.contains_key(&self.node) {
            return Vec::new();
        }
        let holds =
            |member: &&NodeId| self.shards.get(*member).is_none_or(|shard| shard.holds(group));
        self.members.keys().filter(holds).map(|member| member.0).collect()
    }

    /// The founders with their shards, such as `n1 1/2, n2 2/2`. All founders must agree on it.
    pub(crate) fn layout(&self) -> String {
        let describe = |node: &NodeId| {
            format!("n{} {}", node.0, self.shards.get(node).copied().unwrap_or_default())
        };
        self.members.keys().map(describe).collect::<Vec<_>>().join(", ")
    }

    /// Checks that the options do not contradict each other. `is_prepared`: whether the data
    /// directory has an address book.
    pub(crate) fn check(&self, is_prepared: bool) -> Result<(), &'static str> {
        if !self.cluster.is_valid() {
            return Err("the cluster name must be 1 to 64 characters of a-z, 0-9 and -");
        }
        if !self.members.contains_key(&self.node) && !is_prepared {
            return Err(
                "the node is not a member, and its data directory was not prepared for joining \
                 the cluster",
            );
        }
        if self.groups.is_empty() {
            return Err("no groups are configured");
        }
        if self.members.contains_key(&NodeId(0)) {
            return Err("node numbers start at 1");
        }
        Ok(())
    }
}

/// Intervals, sizes and counts. The defaults fit a few groups per node on small machines.
#[derive(Clone, Debug)]
pub struct Tuning {
    /// Interval between heartbeats of a leader, in milliseconds.
    pub heartbeat_ms: u64,
    /// Minimum election timeout, in milliseconds, on top of the lease.
    pub election_min_ms: u64,
    /// Maximum election timeout, and the length of the lease, in milliseconds.
    pub election_max_ms: u64,
    /// Threads of the runtime that drives consensus.
    pub worker_threads: usize,
    /// A snapshot is taken when this many entries were applied since the last one.
    pub snapshot_every_entries: u64,
    /// A snapshot is taken when this many bytes of commands were applied since the last one.
    pub snapshot_every_bytes: u64,
    /// Entries that stay in the log even if a snapshot covers them, so that a follower can catch up
    /// without a snapshot.
    pub keep_entries: u64,
    /// While the disk is full, replication to a follower that lacks more than this many entries is
    /// paused, so that the log can be purged.
    pub lag_entries_max: u64,
    /// A snapshot and the log after it are kept for a follower until it has read nothing for this
    /// long.
    pub follower_idle_max: Duration,
    /// Maximum number of batches of one group in flight.
    pub in_flight_batches: usize,
    /// Maximum number of commands in one batch.
    pub batch_commands_max: usize,
    /// Maximum size of the commands in one batch, in bytes.
    pub batch_bytes_max: usize,
    /// Maximum number of waiting commands of one group. Further ones are refused.
    pub waiting_max: usize,
    /// Maximum size of the entries in one replication call, in bytes.
    pub replicate_bytes_max: usize,
    /// Size of a chunk of a streamed snapshot, in bytes.
    pub chunk_bytes: usize,
    /// Digests kept per group, one for each of the last entries.
    pub digests_kept: usize,
    /// How long leadership must have been stable before leaders are balanced. Zero disables
    /// balancing.
    pub spread_after: Duration,
    /// Size of a segment of the log, in bytes.
    pub log_segment_bytes: u64,
    /// While the log is larger than this, groups take snapshots and purge earlier.
    pub log_reclaim_bytes: u64,
    /// Entries that are not in a backup yet are purged only if less than this is free on the disk
    /// of the log, in bytes.
    pub backup_free_bytes_min: u64,
    /// Whether all entries are kept for a backup until `Group::keep_entries_after` is called.
    pub is_backed_up: bool,
}

impl Default for Tuning {
    fn default() -> Self {
        Self {
            heartbeat_ms: 100,
            election_min_ms: 400,
            election_max_ms: 700,
            worker_threads: 2,
            snapshot_every_entries: 20_000,
            snapshot_every_bytes: 128 * 1024 * 1024,
            keep_entries: 10_000,
            lag_entries_max: 40_000,
            follower_idle_max: Duration::from_secs(60),
            in_flight_batches: 2,
            batch_commands_max: limits::BATCH_COMMANDS_MAX,
            batch_bytes_max: limits::BATCH_BYTES_MAX,
            waiting_max: limits::PROPOSALS_WAITING_MAX,
            replicate_bytes_max: 1024 * 1024,
            chunk_bytes: 1024 * 1024,
            digests_kept: 4096,
            spread_after: Duration::from_secs(5),
            log_segment_bytes: 64 * 1024 * 1024,
            log_reclaim_bytes: 1024 * 1024 * 1024,
            backup_free_bytes_min: 2 * 1024 * 1024 * 1024,
            is_backed_up: false,
        }
    }
}
