//! Checkers turn a history into a verdict. Those that need the running cluster put their findings
//! into the history, so that a stored run gets the same verdict.

pub mod archive;
pub mod bundles;
pub mod catalog;
pub mod exchanges;
pub mod ledger;
pub mod live;
pub mod liveness;
pub mod members;
pub mod order;
pub mod payments;
pub mod queue;
pub mod read_availability;
pub mod realtime;
pub mod replicas;
pub mod responses;
pub mod run;
pub mod sale;
pub mod search;
pub mod seats;
pub mod tickets;

#[cfg(test)]
mod tests;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::history::{BOOKS, Op, Record};

/// A violated guarantee.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Anomaly {
    /// The short name of the guarantee. It is the same for all anomalies of one kind.
    pub name: String,
    /// What happened, as text.
    pub detail: String,
    /// The smallest set of operations that shows it, by the index of their invocation.
    pub ops: Vec<u64>,
}

impl Anomaly {
    pub fn new(name: &str, detail: String, ops: Vec<u64>) -> Self {
        Self { name: name.into(), detail, ops }
    }
}

/// Numbers by their names.
pub type Counts = std::collections::BTreeMap<String, u64>;

/// The result of checking a history.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Verdict {
    /// Violations; empty = none was found.
    pub anomalies: Vec<Anomaly>,
    /// What could not be checked. A run with such an entry is not good either.
    pub unknown: Vec<String>,
    /// How much was checked, by name.
    pub counts: Counts,
}

impl Verdict {
    /// A verdict that says only what could not be checked.
    pub fn unknown(what: impl IntoIterator<Item = String>) -> Self {
        Self { unknown: what.into_iter().collect(), ..Self::default() }
    }

    /// Whether everything was checked and no anomaly was found.
    pub fn is_valid(&self) -> bool {
        self.anomalies.is_empty() && self.unknown.is_empty()
    }

    /// `true`, `false` or `unknown`, as in Jepsen.
    pub fn word(&self) -> &'static str {
        match (self.anomalies.is_empty(), self.unknown.is_empty()) {
            (false, _) => "false",
            (true, false) => "unknown",
            (true, true) => "true",
        }
    }

    /// Adds the result of another checker.
    pub fn add(&mut self, other: Self) {
        self.anomalies.extend(other.anomalies);
        self.unknown.extend(other.unknown);
        for (name, count) in other.counts {
            *self.counts.entry(name).or_default() += count;
        }
    }

    fn count(&mut self, name: &str, count: usize) {
        *self.counts.entry(name.into()).or_default() += count as u64;
    }
}

/// Checks a history of seats in four ways: in the order of the log, by search, against real time,
/// and for unexpected responses.
pub fn seats(records: &[Record], hold_ttl_ns: u64) -> Verdict {
    let ops = crate::history::operations(records);
    let rows = seats::rows(&ops, hold_ttl_ns);
    let mut verdict = Verdict::default();
    verdict.add(order::check(&rows));
    verdict.add(search::check(&rows));
    verdict.add(realtime::check(&ops));
    verdict.add(responses::check(&ops));
    verdict
}

/// Checks the books in a history. Without them, the verdict is unknown.
pub fn books<B: DeserializeOwned>(ops: &[Op], check: fn(&B, &[Op]) -> Verdict) -> Verdict {
    match ops.iter().rfind(|op| op.f == BOOKS).map(|op| B::deserialize(&op.got)) {
        Some(Ok(books)) => check(&books, ops),
        Some(Err(error)) => Verdict::unknown([format!("the books are malformed: {error}")]),
        None => Verdict::unknown(["the books were not read at the end".into()]),
    }
}

/// The operations of an anomaly as text.
pub fn explain(ops: &[Op], anomaly: &Anomaly) -> String {
    let mut text = format!("{}: {}\n", anomaly.name, anomaly.detail);
    for op in ops.iter().filter(|op| anomaly.ops.contains(&op.index)) {
        let end =
            if op.to == u64::MAX { "?".to_owned() } else { format!("{:.4}", op.to as f64 / 1e9) };
        let position =
            op.position.map_or_else(String::new, |at| format!(" at {}:{}", at.group, at.index));
        let error = op.error.as_deref().unwrap_or("");
        let from = op.from as f64 / 1e9;
        text.push_str(&format!(
            "  [{from:.4} .. {end} s] process {} {} {} -> {:?} {} {error}{position}\n",
            op.process, op.f, op.asked, op.end, op.got
        ));
    }
    text
}
