//! Inspection of a node: the invariants of its replica of a group, and the entries of the group's
//! log.

use boxoffice_cluster_config::groups::GroupKind;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use crate::backend::{BackendResult, Context};
use crate::wire::{Named, Rfc3339, object};

/// Most violations that are listed for one invariant. Further ones are only counted.
pub const VIOLATIONS_MAX: usize = 20;

/// The result of checking one invariant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Finding {
    pub invariant: String,
    /// The invariant in words.
    pub text: String,
    /// Number of checked records.
    pub checked: u64,
    /// Number of violations.
    pub violated: u64,
    /// Descriptions of the first violations.
    pub violations: Vec<String>,
}

impl Finding {
    /// A finding without any checked objects.
    pub fn new(invariant: &str, text: &str) -> Self {
        Self {
            invariant: invariant.into(),
            text: text.into(),
            checked: 0,
            violated: 0,
            violations: Vec::new(),
        }
    }

    /// Counts a checked object. `wrong` describes the violation, if there is one.
    pub fn record(&mut self, wrong: Option<String>) {
        self.checked += 1;
        if let Some(wrong) = wrong {
            self.violated += 1;
            if self.violations.len() < VIOLATIONS_MAX {
                self.violations.push(wrong);
            }
        }
    }
}

/// The result of checking a node's replica of a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "object", rename = "group_check")]
#[schemars(rename = "GroupCheck", transform = object("group_check"))]
pub struct GroupCheck {
    pub node: u64,
    pub group: u32,
    #[schemars(with = "Named<GroupKind>")]
    pub kind: String,
    /// The replica had applied this entry, or a later one.
    pub index: u64,
    pub at: Rfc3339,
    #[schemars(pattern(r"^[0-9a-f]{32}$"))]
    pub digest: String,
    /// Whether there are no violations.
    pub clean: bool,
    pub findings: Vec<Finding>,
}

impl GroupCheck {
    pub fn new(
        node: u64,
        group: u32,
        kind: &str,
        index: u64,
        at: Timestamp,
        digest: u128,
        findings: Vec<Finding>,
    ) -> Self {
        let clean = findings.iter().all(|finding| finding.violated == 0);
        Self {
            node,
            group,
            kind: kind.into(),
            index,
            at: Rfc3339(at),
            digest: format!("{digest:032x}"),
            clean,
            findings,
        }
    }
}

/// A command: its name, and the ids of the objects that it concerns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Command")]
pub struct CommandView {
    pub name: String,
    pub about: Vec<CommandDetail>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct CommandDetail {
    pub name: &'static str,
    pub value: String,
}

/// An entry of a group's log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "entry")]
#[schemars(rename = "LogEntry", transform = object("entry"))]
pub struct EntryView {
    pub index: u64,
    pub term: u64,
    /// The node that created the entry as leader.
    pub leader: u64,
    pub kind: Named<EntryKind>,
    /// Timestamp from the leader.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<Rfc3339>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub commands: Option<Vec<CommandView>>,
    /// The sets of voters. There are two during a membership change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub voters: Option<Vec<Vec<u64>>>,
    /// All nodes of the group, with and without a vote.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub nodes: Option<Vec<u64>>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum EntryKind {
    #[default]
    Blank,
    Membership,
    Batch,
}

/// A page of a group's log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "list")]
#[schemars(rename = "Log", transform = object("list"))]
pub struct LogPage {
    /// Index of the first entry that the node still has.
    pub first: u64,
    /// Index of the last entry that the node has applied.
    pub applied: u64,
    pub data: Vec<EntryView>,
    pub has_more: bool,
}

impl LogPage {
    pub fn new(first: u64, applied: u64, data: Vec<EntryView>) -> Self {
        Self {
            first,
            applied,
            has_more: data.last().is_some_and(|last| last.index < applied),
            data,
        }
    }
}

/// Inspection of one node, for operators.
#[async_trait]
pub trait Inspection: Send + Sync + 'static {
    /// Checks a frozen copy of this node's replica of a group, while the node continues its other
    /// work.
    async fn check_group(&self, cx: Context, group: u32) -> BackendResult<GroupCheck>;
    /// Applied entries of a group from `from` on, at most `limit`.
    async fn log_page(
        &self,
        cx: Context,
        group: u32,
        from: u64,
        limit: usize,
    ) -> BackendResult<LogPage>;
}
