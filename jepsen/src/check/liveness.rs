//! The cluster works during a lasting fault, after it had time to adapt, and recovers by itself
//! when the fault ends. Only what begins and ends during the fault counts for the former.

pub mod catch_up;
#[cfg(test)]
mod tests;

use std::ops::Range;
use std::time::Duration;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::{Anomaly, Verdict};
use crate::history::{Kind, NEMESIS, Op, Record, operations};
use crate::shard::Groups;
use catch_up::{CAUGHT_UP, CatchUp};

/// The default duration of a lasting fault, and the shortest that is judged.
pub const FAULT_LASTS: Duration = Duration::from_secs(40);
/// The set rate of the queue, in people per second. It must keep half of that.
pub const QUEUE_RATE: u64 = 10;

/// The record of a [`LastingFault`].
pub const LASTING: &str = "lasting";
/// One attempt to write, with the parameters `node` and `group`.
pub const PROBE: &str = "probe";
/// A new guest holds a seat and pays, with the parameter `node`. It succeeds when the provider has
/// captured the money. The result `waited_ms` is the buyer's time until they had the order.
pub const PURCHASE: &str = "purchase";
/// One request for `/readyz`, with the parameter `node`.
pub const READY: &str = "ready";
/// One read of the queue, with the parameter `node`. The result `admitted` is the number of people
/// whose turn has come, of all `people`.
pub const QUEUE: &str = "queue";

const SECOND_NS: u64 = 1_000_000_000;
/// Nothing is promised for this long after a fault begins.
const ADAPT_NS: u64 = 20 * SECOND_NS;
/// A purchase that takes longer has failed.
const PURCHASE_NS_MAX: u64 = 10 * SECOND_NS;
/// A node renders a queue once a second, so a shorter time does not show its rate.
const QUEUE_SPAN_NS_MIN: u64 = 10 * SECOND_NS;
/// All nodes must work again within this time after a fault is undone.
const RECOVERY_NS_MAX: u64 = 60 * SECOND_NS;

/// A fault whose effect was observed. Times are in nanoseconds since the run started.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LastingFault {
    /// Its name, its size and its victims, as text.
    pub fault: String,
    pub from: u64,
    /// It lasted at least until then.
    pub to: u64,
    /// When it was completely undone.
    pub undone: u64,
    pub nodes: Vec<u64>,
    /// The nodes whose clients must succeed during the fault. None if all nodes have it, beyond the
    /// supported range.
    pub serving: Vec<u64>,
    pub groups: Groups,
}

/// Judges each lasting fault. The verdict is unknown without one, and if nobody tried what had to
/// work.
pub fn check(records: &[Record], ops: &[Op]) -> Verdict {
    let has_none = records.iter().all(|record| record.f != LASTING);
    let mut verdict = Verdict::unknown(has_none.then(|| "the history has no lasting fault".into()));
    let faults = parse::<LastingFault>(records, LASTING).map(|fault| Ok(fault?.check(ops)));
    let returns = parse::<CatchUp>(records, CAUGHT_UP).map(|node| Ok(node?.check()));
    for judged in faults.chain(returns) {
        verdict.add(judged.unwrap_or_else(|error: serde_json::Error| {
            Verdict::unknown([format!("a lasting fault is malformed: {error}")])
        }));
    }
    verdict
}

/// What was measured during each lasting fault, a line each.
pub fn figures(records: &[Record]) -> Vec<String> {
    let ops = operations(records);
    let first_fault = records.iter().find(|record| record.process == NEMESIS);
    let calm = 0..first_fault.map_or(0, |record| record.time);
    let faults = parse::<LastingFault>(records, LASTING).flatten();
    let returns = parse::<CatchUp>(records, CAUGHT_UP).flatten();
    faults
        .map(|fault| fault.figures(&ops, &calm))
        .chain(returns.map(|node| node.figures()))
        .collect()
}

impl LastingFault {
    /// The time in which the cluster must recover.
    pub fn recovery(&self) -> Range<u64> {
        self.undone..self.undone + RECOVERY_NS_MAX
    }

    /// After the fault, each node is ready, sells, and writes to every group.
    pub fn check_recovery(&self, ops: &[Op]) -> Verdict {
        let period = self.recovery();
        let mut verdict = Verdict::default();
        for &node in &self.nodes {
            let probes = begun(ops, PROBE, node, &period);
            let writes = self.groups.all().map(|group| {
                let tried =
                    probes.iter().filter(|op| op.asked["group"] == group).copied().collect();
                (format!("write to group {group}"), tried)
            });
            let others = [("check of readiness", READY), ("purchase", PURCHASE)]
                .map(|(what, f)| (what.to_owned(), begun(ops, f, node, &period)));
            for (what, tried) in others.into_iter().chain(writes) {
                let place = format!("at node {node} in the minute after {}", self.fault);
                if tried.is_empty() {
                    verdict.unknown.push(format!("nobody tried a {what} {place}"));
                } else if !tried.iter().any(|op| op.end == Kind::Ok && op.to < period.end) {
                    let what = format!("no {what} succeeded {place}");
                    verdict.anomalies.push(anomaly("no_recovery", &what, &tried));
                }
            }
        }
        verdict
    }

    /// The time in which the serving nodes must work.
    fn adapted(&self) -> Range<u64> {
        self.from + ADAPT_NS..self.to
    }

    fn check(&self, ops: &[Op]) -> Verdict {
        if Duration::from_nanos(self.to.saturating_sub(self.from)) < FAULT_LASTS {
            return Verdict::unknown([format!("{} was too short", self.fault)]);
        }

        let adapted = self.adapted();
        let middle = adapted.start.midpoint(adapted.end);
        let mut verdict = Verdict::default();
        for &node in &self.serving {
            verdict.add(self.check_purchases(ops, node));
            verdict.add(self.check_readiness(ops, node));
            verdict.add(self.check_queue(ops, node));
            for group in self.groups.all() {
                verdict.add(self.check_commits(ops, node, group, &(adapted.start..middle)));
                verdict.add(self.check_commits(ops, node, group, &(middle..adapted.end)));
            }
        }
        verdict.add(self.check_recovery(ops));
        verdict
    }

    /// Every purchase at this node is captured in time. One that begins near the end of the fault
    /// may owe its success to that end, so only its failure counts.
    fn check_purchases(&self, ops: &[Op], node: u64) -> Verdict {
        let period = self.adapted();
        let tried = begun(ops, PURCHASE, node, &period);
        let (captured, failed): (Vec<&Op>, Vec<&Op>) =
            tried.iter().partition(|op| op.end == Kind::Ok && op.to - op.from <= PURCHASE_NS_MAX);
        let during = captured.iter().filter(|op| op.to < period.end).count();

        let place = self.describe(node, &period);
        let mut verdict = Verdict::default();
        verdict.count("payments captured during lasting faults", during);
        if !failed.is_empty() {
            let what = format!("{} of {} purchases failed {place}", failed.len(), tried.len());
            verdict.anomalies.push(anomaly("purchase_not_captured", &what, &failed));
        } else if during == 0 {
            verdict.unknown.push(format!("nobody made a purchase {place}"));
        }
        verdict
    }

    fn check_readiness(&self, ops: &[Op], node: u64) -> Verdict {
        let period = self.adapted();
        let tried = begun(ops, READY, node, &period);
        let failed: Vec<&Op> = tried.iter().filter(|op| op.end != Kind::Ok).copied().collect();

        let place = self.describe(node, &period);
        let mut verdict = Verdict::default();
        verdict.count("checks of readiness during lasting faults", tried.len());
        if tried.is_empty() {
            verdict.unknown.push(format!("nobody checked the readiness {place}"));
        } else if !failed.is_empty() {
            let what = format!("{} of {} checks failed {place}", failed.len(), tried.len());
            verdict.anomalies.push(anomaly("node_not_ready", &what, &failed));
        }
        verdict
    }

    /// The queue keeps half of its rate, as this node shows it.
    fn check_queue(&self, ops: &[Op], node: u64) -> Verdict {
        let place = self.describe(node, &self.adapted());
        let Some((rate, reads)) = self.queue_rate(ops, node) else {
            return Verdict::unknown([format!("nobody saw people wait in the queue {place}")]);
        };
        let mut verdict = Verdict::default();
        if rate < QUEUE_RATE as f64 / 2.0 {
            let detail =
                format!("the queue admitted {rate:.1} of {QUEUE_RATE} people a second {place}");
            verdict.anomalies.push(Anomaly::new("queue_too_slow", detail, reads.into()));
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

    /// People per second, and the two reads that show it. `None` if people were not seen waiting
    /// for long enough.
    fn queue_rate(&self, ops: &[Op], node: u64) -> Option<(f64, [u64; 2])> {
        let admitted = |op: &Op| op.got["admitted"].as_u64();
        let mut reads = begun(ops, QUEUE, node, &self.adapted());
        reads.retain(|op| op.to < self.to && admitted(op) < op.got["people"].as_u64());
        let (first, last) = (reads.first()?, reads.last()?);
        let span = Some(last.from - first.from).filter(|span| *span >= QUEUE_SPAN_NS_MIN)?;
        let people = admitted(last)?.saturating_sub(admitted(first)?);
        Some((people as f64 / Duration::from_nanos(span).as_secs_f64(), [first.index, last.index]))
    }

    /// The median purchase, also that in the time `calm`, and the lowest rate of the queue.
    fn figures(&self, ops: &[Op], calm: &Range<u64>) -> String {
        let nodes = if self.serving.is_empty() { &self.nodes } else { &self.serving };
        let [before, during] = [calm, &self.adapted()].map(|period| {
            let purchases = nodes.iter().flat_map(|node| begun(ops, PURCHASE, *node, period));
            // One that failed is slower than all others.
            let mut waits: Vec<u64> =
                purchases.map(|op| op.got["waited_ms"].as_u64().unwrap_or(u64::MAX)).collect();
            waits.sort_unstable();
            match waits.get(waits.len() / 2) {
                None => "unknown".to_owned(),
                Some(&u64::MAX) => "failed".to_owned(),
                Some(median) => format!("{median} ms"),
            }
        });
        let rates = nodes.iter().filter_map(|node| Some(self.queue_rate(ops, *node)?.0));
        let rate = rates.reduce(f64::min).map_or("unknown".to_owned(), |rate| format!("{rate:.1}"));
        format!(
            "{}, at nodes {nodes:?}: median purchase {during}, before {before}; queue {rate} of \
             {QUEUE_RATE} a second",
            self.fault
        )
    }

    fn describe(&self, node: u64, period: &Range<u64>) -> String {
        let [from, to] = [period.start, period.end].map(|at| (at - self.from) / SECOND_NS);
        format!("at node {node}, {from} to {to} s into {}", self.fault)
    }
}

/// The values of the records with this name.
fn parse<T: DeserializeOwned>(
    records: &[Record],
    f: &str,
) -> impl Iterator<Item = serde_json::Result<T>> {
    records.iter().filter(move |record| record.f == f).map(|record| T::deserialize(&record.value))
}

fn begun<'a>(ops: &'a [Op], f: &str, node: u64, period: &Range<u64>) -> Vec<&'a Op> {
    let is_meant = |op: &&Op| op.f == f && op.asked["node"] == node && period.contains(&op.from);
    ops.iter().filter(is_meant).collect()
}

fn anomaly(name: &str, what: &str, failed: &[&Op]) -> Anomaly {
    let why = failed.iter().find_map(|op| op.error.as_deref()).unwrap_or("no effect in time");
    Anomaly::new(name, format!("{what}: {why}"), failed.iter().take(3).map(|op| op.index).collect())
}
