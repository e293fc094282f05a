//! Diagnostics of a node, for operators and probes.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::backend::{BackendResult, Metric, NodeView};
use crate::wire::object;

/// The digest of a group's state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "object", rename = "digest")]
#[schemars(rename = "Digest", transform = object("digest"))]
pub struct Digest {
    pub group: u32,
    pub index: u64,
    #[schemars(pattern(r"^[0-9a-f]{32}$"))]
    pub digest: String,
}

impl Digest {
    pub fn new(group: u32, index: u64, digest: u128) -> Self {
        Self { group, index, digest: format!("{digest:032x}") }
    }
}

pub trait Diagnostics: Send + Sync + 'static {
    /// The digest of this node's replica of a group at an index (`None` = the newest), if the node
    /// still has it.
    fn digest(&self, group: u32, index: Option<u64>) -> BackendResult<Digest>;
    /// The state of this node, for operators.
    fn status(&self) -> NodeView;
    /// The measurements of this node.
    fn metrics(&self) -> Vec<Metric> {
        Vec::new()
    }
    /// Whether this node should get traffic: its groups have leaders, and its search index is up to
    /// date. Otherwise returns the reason.
    fn ready(&self) -> Result<(), String>;
    /// Whether this node can serve reads from its own replicas, with or without a quorum. Otherwise
    /// returns the reason.
    fn ready_for_reads(&self) -> Result<(), String>;
    /// Whether a group of this node takes no writes, because most of its disks are full.
    fn is_out_of_room(&self) -> bool;
}
