//! The availability of reads during faults. Clients that read go to another node when one does not respond, so faults should be invisible
//! to them.

use serde_json::{Value, json};

use crate::history::{Kind, LOOKS, Record, operations};

/// A slower read counts as slow, in nanoseconds.
const SLOW_NS: u64 = 1_000_000_000;

/// Statistics of the reads in a period.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReadStats {
    /// Completed reads.
    pub all: u64,
    /// Reads without a response from any node.
    pub failed: u64,
    /// Reads that took longer than a second.
    pub slow: u64,
    /// The longest read, in nanoseconds.
    pub longest_ns: u64,
}

impl ReadStats {
    pub fn json(&self) -> Value {
        json!({"all": self.all, "failed": self.failed, "slow": self.slow, "longest_s": self.longest_ns as f64 / 1e9})
    }
}

/// Searches and reads of events that started in this period. Linearizable reads are excluded, because they wait for a leader.
pub fn within(records: &[Record], from: u64, to: u64) -> ReadStats {
    let mut looks = ReadStats::default();
    let is_one = |f: &str| LOOKS.contains(&f) && ["search", "show"].contains(&f);
    for op in operations(records).iter().filter(|op| is_one(&op.f) && (from..to).contains(&op.from) && op.end != Kind::Info) {
        let took = op.to - op.from;
        looks.all += 1;
        looks.failed += u64::from(op.end == Kind::Fail);
        looks.slow += u64::from(took > SLOW_NS);
        looks.longest_ns = looks.longest_ns.max(took);
    }
    looks
}
