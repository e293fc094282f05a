//! The availability of reads during faults. Clients that read go to another node when one does not
//! respond, so faults should be invisible to them. That is measured. What is demanded is what the
//! nodes of other shards respond while a whole shard is down.

use serde_json::{Value, json};

use super::{Anomaly, Verdict};
use crate::history::{Kind, Op, READ_OPERATIONS, Record, operations};

/// The name of a read while a shard is down.
pub const OUTAGE_READ: &str = "outage";
/// A slower read counts as slow, in nanoseconds.
const SLOW_NS: u64 = 1_000_000_000;

/// What a visitor without an account reads while a shard is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Page {
    Search,
    List,
    Event,
    SeatMap,
}

impl Page {
    pub const ALL: [Self; 4] = [Self::Search, Self::List, Self::Event, Self::SeatMap];

    pub fn path(self, event: &str) -> String {
        match self {
            Self::Search => "/event/search/seats".into(),
            Self::List => "/event".into(),
            Self::Event => format!("/event/{event}"),
            Self::SeatMap => format!("/event/{event}/seat"),
        }
    }

    /// Only the seat maps of the shard's own events fail. The other pages come from the catalog,
    /// which needs no quorum for them.
    pub fn promised_status(self, is_event_down: bool) -> u16 {
        if self == Self::SeatMap && is_event_down { 503 } else { 200 }
    }
}

/// Checks that the reads while a shard was down ended with the promised status.
pub fn check(ops: &[Op]) -> Verdict {
    let mut verdict = Verdict::default();
    for op in ops.iter().filter(|op| op.f == OUTAGE_READ) {
        verdict.count("reads while a shard was down", 1);
        let asked = &op.asked;
        let response = &op.got["response"];
        if op.got["status"] != asked["promised"] {
            let detail = format!(
                "node {} responds to {} with {response}, expected {}",
                asked["node"], asked["path"], asked["promised"]
            );
            verdict.anomalies.push(Anomaly::new(
                "wrong_status_without_shard",
                detail,
                vec![op.index],
            ));
        }
    }
    verdict
}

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
        json!({
            "all": self.all,
            "failed": self.failed,
            "slow": self.slow,
            "longest_s": self.longest_ns as f64 / 1e9,
        })
    }
}

/// Searches and reads of events that started in this period. Linearizable reads are excluded,
/// because they wait for a leader.
pub fn within(records: &[Record], from: u64, to: u64) -> ReadStats {
    let mut reads = ReadStats::default();
    let is_one = |f: &str| READ_OPERATIONS.contains(&f) && ["search", "show"].contains(&f);
    for op in operations(records)
        .iter()
        .filter(|op| is_one(&op.f) && (from..to).contains(&op.from) && op.end != Kind::Info)
    {
        let took = op.to - op.from;
        reads.all += 1;
        reads.failed += u64::from(op.end == Kind::Fail);
        reads.slow += u64::from(took > SLOW_NS);
        reads.longest_ns = reads.longest_ns.max(took);
    }
    reads
}
