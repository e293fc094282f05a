//! The damaged files of this node. One that was replaced stays on the list for a day, because a
//! disk that changes bytes needs an operator even so.

use std::collections::BTreeMap;

use boxoffice_ledger::time::Timestamp;

use crate::problems::{Kind, Problem};

/// How long a replaced file is reported, in microseconds.
pub const REPORTED_US: u64 = 24 * 3_600_000_000;
/// A file that was not seen damaged for this long was replaced, in microseconds. Those that are
/// still damaged are seen several times a minute.
const REPLACED_AFTER_US: u64 = 60_000_000;

/// Wall time from the start of a node to its first checks, in microseconds.
const FIRST_AFTER_US: u64 = 60_000_000;

/// When a check is due: soon after the start, so that a node that restarts daily misses none, and
/// then at an interval of wall time.
pub struct Schedule {
    due_us: u64,
    every_us: u64,
}

impl Schedule {
    pub fn new(now: Timestamp, every_us: u64) -> Self {
        Self { due_us: now.0 + FIRST_AFTER_US, every_us }
    }

    /// Whether a check is due. If so, the next interval starts.
    pub fn take_due(&mut self, now: Timestamp) -> bool {
        let is_due = now.0 >= self.due_us;
        let next_us = now.0 + self.every_us;
        // Clocks that were ahead must not delay the next check.
        self.due_us = if is_due { next_us } else { self.due_us.min(next_us) };
        is_due
    }
}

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
    fn checks_are_due_after_a_minute_and_then_daily_even_if_clocks_were_ahead() {
        let mut schedule = Schedule::new(Timestamp(0), 24 * 3_600_000_000);
        let mut minutes = vec![0, 1, 2, 1_440, 1_441, 900_000, 2_000, 3_440];
        minutes.retain(|minute: &u64| schedule.take_due(Timestamp(minute * 60_000_000)));
        assert_eq!(minutes, [1, 1_441, 900_000, 3_440]);
    }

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
