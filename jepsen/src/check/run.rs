//! What the history of every workload has: the effects of faults, the findings in the running
//! cluster, and an end.

use serde::Deserialize as _;

use super::Verdict;
use crate::history::{EFFECT, END, FINDINGS, Kind, Record};

/// The name of the count of a fault's effects.
pub fn effects_of(fault: &str) -> String {
    format!("effects of {fault}")
}

/// Collects effects and findings. A history with a gap or without an end is not valid.
pub fn check(records: &[Record]) -> Verdict {
    let mut verdict = Verdict::default();
    let mut has_ended = false;
    for Record { f, kind, value, .. } in records {
        match (f.as_str(), kind) {
            (EFFECT, _) => verdict.count(&effects_of(value.as_str().unwrap_or_default()), 1),
            (FINDINGS, Kind::Ok) => {
                verdict.add(Verdict::deserialize(value).unwrap_or_else(|error| {
                    Verdict::unknown([format!("findings are malformed: {error}")])
                }))
            }
            (END, Kind::Ok) => has_ended = true,
            (_, Kind::Ok) => verdict.count("successful operations", 1),
            _ => {}
        }
    }
    if let Some((index, _)) = (0_u64..).zip(records).find(|(index, one)| one.index != *index) {
        verdict.unknown.push(format!("the history lacks record {index}"));
    }
    if !has_ended {
        verdict.unknown.push("the history lacks final reads".into());
    }
    verdict
}
