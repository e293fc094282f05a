//! Notices a crash loop. A killed process cannot record anything, so each start is stored as a
//! failure, and corrected when the node stops cleanly or has run for long enough.

use std::fs;
use std::path::PathBuf;

use boxoffice_api::outcomes::{History, Outcome};
use boxoffice_ledger::time::Millis;

use crate::problems::{Kind, Problem};

/// A start has succeeded after this time, however the process ends.
pub const SUCCESS_AFTER: Millis = Millis::from_mins(60);
/// How long earlier crashes are a problem after a start.
const REPORTED_FOR: Millis = Millis::from_mins(10);

/// The start of this process. Its file has a [`History`], as a decimal number.
#[derive(Clone)]
pub struct Start {
    file: PathBuf,
    earlier: History,
}

impl Start {
    /// Blocks on the disk. What cannot be read counts as no crash.
    pub fn begin(file: PathBuf) -> Self {
        let bits = fs::read_to_string(&file).ok().and_then(|text| text.parse().ok());
        let start = Self { file, earlier: History(bits.unwrap_or(0)) };
        start.record(Outcome::Failure);
        start
    }

    /// Replaces the outcome of this start. Blocks on the disk, and only logs its errors.
    pub fn record(&self, outcome: Outcome) {
        if let Err(error) = fs::write(&self.file, self.earlier.with(outcome).0.to_string()) {
            tracing::warn!(%error, "failed to record the start");
        }
    }

    pub fn problem(&self, uptime: Millis) -> Option<Problem> {
        let cause = "the process crashed or was killed soon after most of its recent starts";
        (self.earlier.is_failing() && uptime < REPORTED_FOR).then(|| Kind::CrashLoop.because(cause))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn three_crashes_are_a_problem_and_clean_restarts_are_not() {
        let dir = tempfile::tempdir().unwrap();
        let begin = || Start::begin(dir.path().join("starts"));
        let is_reported = |start: &Start| start.problem(Millis::from_secs(20)).is_some();
        (0..10).for_each(|_| begin().record(Outcome::Success));
        assert_eq!([(); 5].map(|()| is_reported(&begin())), [false, false, false, true, true]);

        let repaired = begin();
        assert_eq!(repaired.problem(Millis::from_mins(10)), None);
        repaired.record(Outcome::Success);
        assert!(!is_reported(&begin()));
    }
}
