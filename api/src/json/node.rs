//! The state of a node as JSON, for operators and load balancers.

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use crate::backend::{GroupView, NodeView};

/// The process is running.
#[derive(Serialize, JsonSchema)]
pub struct HealthOut {
    #[schemars(extend("const" = "health"))]
    object: &'static str,
    #[schemars(extend("const" = "up"))]
    status: &'static str,
}

impl Default for HealthOut {
    fn default() -> Self {
        Self { object: "health", status: "up" }
    }
}

/// The node is ready for traffic.
#[derive(Serialize, JsonSchema)]
pub struct ReadyOut {
    #[schemars(extend("const" = "readiness"))]
    object: &'static str,
    #[schemars(extend("const" = true))]
    ready: bool,
}

impl Default for ReadyOut {
    fn default() -> Self {
        Self { object: "readiness", ready: true }
    }
}

/// The digest of a group's state.
#[derive(Serialize, JsonSchema)]
pub struct DigestOut {
    #[schemars(extend("const" = "digest"))]
    object: &'static str,
    group: u32,
    index: u64,
    #[schemars(pattern(r"^[0-9a-f]{32}$"))]
    digest: String,
}

impl DigestOut {
    pub fn new(group: u32, index: u64, digest: u128) -> Self {
        Self { object: "digest", group, index, digest: format!("{digest:032x}") }
    }
}

/// The state of a node.
#[derive(Serialize, JsonSchema)]
pub struct NodeOut<'a> {
    #[schemars(extend("const" = "node"))]
    object: &'static str,
    node: u64,
    cluster: &'a str,
    groups: Vec<GroupOut>,
    log_fsyncs: u64,
    log_bytes: u64,
    cpu_us: u64,
    /// Resident memory of the process, in bytes.
    memory_bytes: u64,
    search_index: Option<u64>,
    live_sockets: usize,
    version: &'static str,
    /// The feature level of the cluster. It rises when the last node runs a newer version.
    feature_level: u32,
    /// The newest feature level that this node's version supports.
    feature_level_supported: u32,
    /// Whether its disk has free space.
    writable: bool,
    /// Why the cluster no longer accepts this node: it was removed, or its data directory is an old copy or was lost.
    #[serde(skip_serializing_if = "Option::is_none")]
    expelled: Option<&'a str>,
}

#[derive(Serialize, JsonSchema)]
struct GroupOut {
    group: u32,
    #[schemars(extend("enum" = ["catalog", "events", "users"]))]
    kind: &'static str,
    #[schemars(extend("enum" = ["leader", "follower", "learner", "candidate", "stopped"]))]
    role: &'static str,
    leader: Option<u64>,
    term: u64,
    applied: u64,
    last: u64,
    /// How far the group's time is ahead of the cluster's, in milliseconds, because clocks were ahead. `boxoffice cluster reset-time`
    /// corrects it. Left out if 0.
    #[serde(skip_serializing_if = "is_zero")]
    ahead_ms: u64,
}

/// Whether a number is 0 and is left out.
#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde hands over references")]
fn is_zero(number: &u64) -> bool {
    *number == 0
}

impl GroupOut {
    fn new(group: &GroupView) -> Self {
        let GroupView { group, kind, role, leader, term, applied, last, ahead_ms } = *group;
        Self { group, kind, role, leader, term, applied, last, ahead_ms }
    }
}

impl<'a> NodeOut<'a> {
    /// The state of a node, with its number of open live sockets and streams.
    pub fn new(node: &'a NodeView, live_sockets: usize) -> Self {
        Self {
            object: "node",
            node: node.node,
            cluster: &node.cluster,
            groups: node.groups.iter().map(GroupOut::new).collect(),
            log_fsyncs: node.log_fsyncs,
            log_bytes: node.log_bytes,
            cpu_us: node.cpu_us,
            memory_bytes: node.memory_bytes,
            search_index: node.search_index,
            live_sockets,
            version: node.version,
            feature_level: node.level,
            feature_level_supported: node.level_supported,
            writable: node.writable,
            expelled: node.expelled.as_deref(),
        }
    }
}

/// The public keys that verify access tokens: a JWK set (RFC 8037).
#[derive(Serialize, JsonSchema)]
pub struct KeySetOut {
    #[schemars(with = "Vec<super::ticket::JwkOut>")]
    keys: Vec<Value>,
}

impl KeySetOut {
    pub fn new(keys: Vec<Value>) -> Self {
        Self { keys }
    }
}
