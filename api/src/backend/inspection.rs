//! Inspection of a node: the invariants of its replica of a group, and the entries of the group's log.

use async_trait::async_trait;
use boxoffice_ledger::time::Timestamp;

use super::{Answer, Context};

/// Most violations that are listed for one invariant. Further ones are only counted.
pub const VIOLATIONS_MAX: usize = 20;

/// The result of checking one invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    pub invariant: &'static str,
    /// The invariant in words.
    pub text: &'static str,
    /// Number of checked objects: records, tickets, orders.
    pub checked: u64,
    /// Number of violations.
    pub violated: u64,
    /// Descriptions of the first [`VIOLATIONS_MAX`] violations.
    pub violations: Vec<String>,
}

impl Finding {
    /// A finding without any checked objects.
    pub fn new(invariant: &'static str, text: &'static str) -> Self {
        Self { invariant, text, checked: 0, violated: 0, violations: Vec::new() }
    }

    /// Counts a checked object. `wrong` describes the violation, if there is one.
    pub fn look(&mut self, wrong: Option<String>) {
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
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupCheck {
    pub node: u64,
    pub group: u32,
    /// "catalog", "events", "users".
    pub kind: &'static str,
    /// The replica had applied this entry, or a later one.
    pub index: u64,
    /// The replica's time.
    pub at: Timestamp,
    /// The replica's digest.
    pub digest: u128,
    /// One finding for each invariant.
    pub findings: Vec<Finding>,
}

/// A command of an entry: its name, and the ids of the objects that it concerns. Secrets and personal data are left out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandView {
    /// Its name, such as `hold` or `session_open`.
    pub name: String,
    /// Names and values, such as ids and numbers.
    pub about: Vec<(&'static str, String)>,
}

/// The content of an entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EntryContent {
    /// The first entry of a leader.
    Blank,
    /// A membership change: the sets of voters, and all nodes.
    Membership(Vec<Vec<u64>>, Vec<u64>),
    /// Commands with one timestamp.
    Batch(Timestamp, Vec<CommandView>),
}

/// An entry of a group's log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EntryView {
    pub index: u64,
    /// Term of the leader that created the entry.
    pub term: u64,
    /// Node number of that leader.
    pub leader: u64,
    pub content: EntryContent,
}

/// A page of a group's log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogPage {
    /// Index of the first entry that the node still has.
    pub first: u64,
    /// Index of the last entry that the node has applied.
    pub applied: u64,
    pub entries: Vec<EntryView>,
}

/// Inspection of one node, for operators.
#[async_trait]
pub trait Inspection: Send + Sync + 'static {
    /// Checks a frozen copy of this node's replica of a group, while the node continues its other work.
    async fn check_group(&self, cx: Context, group: u32) -> Answer<GroupCheck>;
    /// Applied entries of a group from `from` on, at most `limit`.
    async fn log_page(&self, cx: Context, group: u32, from: u64, limit: usize) -> Answer<LogPage>;
}
