//! The cluster works while a minority keeps a fault. It has the first half of the fault to adapt.
//! Only operations that begin and end in the second half count as successes.

#[cfg(test)]
mod tests;

use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{Anomaly, Verdict};
use crate::history::{Kind, Op, Record};
use crate::shard::Groups;

/// The default duration of a lasting fault, and the shortest that is judged.
pub const FAULT_LASTS: Duration = Duration::from_secs(40);
/// The record of a [`LastingFault`].
pub const LASTING: &str = "lasting";
/// One attempt to write, with the parameters `node` and `group`.
pub const PROBE: &str = "probe";
/// A new guest holds a seat and pays, with the parameter `node`. It succeeds when the provider has
/// captured the money.
pub const PURCHASE: &str = "purchase";

/// A fault whose effect was observed. Times are in nanoseconds since the run started.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LastingFault {
    pub fault: String,
    /// The node that led the sale when the fault began.
    pub victim: u64,
    pub from: u64,
    pub to: u64,
    /// The nodes whose clients must succeed.
    pub serving: Vec<u64>,
    pub groups: Groups,
}

/// Judges each lasting fault. The verdict is unknown without one, and if nobody tried what had to
/// work.
pub fn check(records: &[Record], ops: &[Op]) -> Verdict {
    let faults: Vec<&Record> = records.iter().filter(|record| record.f == LASTING).collect();
    let mut verdict =
        Verdict::unknown(faults.is_empty().then(|| "the history has no lasting fault".into()));
    for record in faults {
        verdict.add(match LastingFault::deserialize(&record.value) {
            Ok(fault) => fault.check(ops),
            Err(error) => Verdict::unknown([format!("a lasting fault is malformed: {error}")]),
        });
    }
    verdict
}

impl LastingFault {
    fn check(&self, ops: &[Op]) -> Verdict {
        let lasted = self.to.saturating_sub(self.from);
        if Duration::from_nanos(lasted) < FAULT_LASTS || self.serving.is_empty() {
            return Verdict::unknown([format!("{} was too short, or left no node", self.fault)]);
        }

        let third_quarter = self.from + lasted / 2..self.to - lasted / 4;
        let last_quarter = third_quarter.end..self.to;
        let mut verdict = Verdict::default();
        for &node in &self.serving {
            for group in self.groups.all() {
                verdict.add(self.check_commits(ops, node, group, &third_quarter));
                verdict.add(self.check_commits(ops, node, group, &last_quarter));
            }
            verdict.add(self.check_purchases(ops, node, &third_quarter));
        }
        verdict
    }

    /// The group acknowledges a new entry through this node, within `period`.
    fn check_commits(&self, ops: &[Op], node: u64, group: u64, period: &Range<u64>) -> Verdict {
        let index =
            |op: &Op| op.position.filter(|at| op.end == Kind::Ok && u64::from(at.group) == group);
        let before = ops.iter().filter(|op| op.to < period.start).filter_map(index).max();
        let mut tried = begun(ops, PROBE, node, period);
        tried.retain(|op| op.asked["group"] == group);
        let commits = tried.iter().filter(|op| op.to < period.end && index(op) > before).count();

        let place = self.describe(node, period);
        let mut verdict = Verdict::default();
        verdict.count("commits during lasting faults", commits);
        if tried.is_empty() {
            verdict.unknown.push(format!("nobody wrote to group {group} {place}"));
        } else if commits == 0 {
            let what = format!("group {group} committed none of {} writes {place}", tried.len());
            verdict.anomalies.push(anomaly("group_does_not_commit", &what, &tried));
        }
        verdict
    }

    /// Every purchase that begins at this node within `period` is captured before the fault ends.
    fn check_purchases(&self, ops: &[Op], node: u64, period: &Range<u64>) -> Verdict {
        let (captured, failed): (Vec<&Op>, Vec<&Op>) = begun(ops, PURCHASE, node, period)
            .into_iter()
            .partition(|op| op.end == Kind::Ok && op.to < self.to);
        let all = captured.len() + failed.len();

        let place = self.describe(node, period);
        let mut verdict = Verdict::default();
        verdict.count("payments captured during lasting faults", captured.len());
        if all == 0 {
            verdict.unknown.push(format!("nobody began a purchase {place}"));
        } else if !failed.is_empty() {
            let what = format!("{} of {all} purchases failed {place}", failed.len());
            verdict.anomalies.push(anomaly("purchase_not_captured", &what, &failed));
        }
        verdict
    }

    fn describe(&self, node: u64, period: &Range<u64>) -> String {
        let [from, to] =
            [period.start, period.end].map(|at| Duration::from_nanos(at - self.from).as_secs());
        format!("at node {node}, {from} to {to} s into {} of node {}", self.fault, self.victim)
    }
}

fn begun<'a>(ops: &'a [Op], f: &str, node: u64, period: &Range<u64>) -> Vec<&'a Op> {
    let is_meant = |op: &&Op| op.f == f && op.asked["node"] == node && period.contains(&op.from);
    ops.iter().filter(is_meant).collect()
}

fn anomaly(name: &str, what: &str, failed: &[&Op]) -> Anomaly {
    let why = failed.iter().find_map(|op| op.error.as_deref()).unwrap_or("no effect in time");
    Anomaly::new(name, format!("{what}: {why}"), failed.iter().take(3).map(|op| op.index).collect())
}
