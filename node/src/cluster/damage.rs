//! The damaged files of this node. One that was replaced stays on the list for a day, because a
//! disk that changes bytes needs an operator even so.

use std::collections::BTreeMap;

use boxoffice_ledger::time::Timestamp;

use crate::problems::{Kind, Problem};

/// How long a replaced file is reported, in microseconds.
const REPORTED_US: u64 = 24 * 3_600_000_000;
/// A file that was not seen damaged for this long was replaced, in microseconds. Those that are
/// still damaged are seen several times a minute.
const REPLACED_AFTER_US: u64 = 60_000_000;

/// When each file was last seen damaged.
#[derive(Default)]
pub struct Damage(BTreeMap<String, Timestamp>);

impl Damage {
    /// Records the files that were seen damaged since the last call.
    pub fn record(&mut self, files: impl IntoIterator<Item = String>, now: Timestamp) {
        self.0.extend(files.into_iter().map(|file| (file, now)));
        self.0.retain(|_, seen| seen.0.abs_diff(now.0) < REPORTED_US);
    }

    pub fn problems(&self, now: Timestamp) -> impl Iterator<Item = Problem> {
        let recent = self.0.iter().filter(move |(_, seen)| seen.0.abs_diff(now.0) < REPORTED_US);
        recent.map(move |(file, seen)| {
            let is_replaced = seen.0.abs_diff(now.0) >= REPLACED_AFTER_US;
            let state = if is_replaced { "was damaged, and is replaced" } else { "is damaged" };
            Kind::DamagedFile.because(format!("{file} {state}"))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_replaced_file_is_reported_for_a_day_and_a_damaged_one_for_good() {
        let mut damage = Damage::default();
        let mut causes = |files: &[&str], hour: u64| {
            let now = Timestamp(hour * 3_600_000_000);
            damage.record(files.iter().map(ToString::to_string), now);
            damage.problems(now).map(|problem| problem.cause).collect::<Vec<_>>()
        };
        assert_eq!(causes(&["a", "b"], 1), ["a is damaged", "b is damaged"]);
        assert_eq!(causes(&["b"], 24), ["a was damaged, and is replaced", "b is damaged"]);
        assert_eq!(causes(&["b"], 25), ["b is damaged"]);
    }
}
