//! The nodes of the cluster as JSON.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Default lifetime of an invitation, in seconds.
pub const TTL_DEFAULT_S: u64 = 24 * 3600;
/// Longest lifetime of an invitation, in seconds.
pub const TTL_MAX_S: u64 = 7 * 24 * 3600;
/// Longest address, in bytes.
pub const ADDRESS_BYTES_MAX: usize = boxoffice_ledger::members::ADDRESS_BYTES_MAX;

/// Body of `POST /cluster/member`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct InviteBody {
    #[schemars(length(min = 3, max = ADDRESS_BYTES_MAX))]
    pub peer: String,
    #[schemars(url, length(min = 8, max = ADDRESS_BYTES_MAX))]
    pub http: String,
    #[schemars(range(min = 1, max = TTL_MAX_S))]
    pub ttl_s: Option<u64>,
}

/// Body of `POST /cluster/join`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct JoinBody {
    #[schemars(range(min = 1))]
    pub node: u64,
    pub token: String,
    /// The newest feature level that the node's version supports.
    #[schemars(range(min = 1))]
    pub level: u32,
}

/// Body of `POST /cluster/group/{group}/leader`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LeaderBody {
    #[schemars(range(min = 1))]
    pub node: u64,
}

/// The new leader of a group.
#[derive(Serialize, JsonSchema)]
pub struct LeaderOut {
    #[schemars(extend("const" = "leader"))]
    object: &'static str,
    group: u32,
    node: u64,
}

impl LeaderOut {
    pub fn new(group: u32, node: u64) -> Self {
        Self { object: "leader", group, node }
    }
}

/// A group whose time was reset.
#[derive(Serialize, JsonSchema)]
pub struct TimeResetOut {
    #[schemars(extend("const" = "time_reset"))]
    object: &'static str,
    group: u32,
    /// How far the time was ahead of the cluster's, in milliseconds.
    ahead_ms: u64,
}

impl TimeResetOut {
    pub fn new(group: u32, ahead_ms: u64) -> Self {
        Self { object: "time_reset", group, ahead_ms }
    }
}
