//! Failures that are over, but that an operator should still hear of.

use std::collections::BTreeMap;

use boxoffice_ledger::time::{Millis, Timestamp};
use parking_lot::Mutex;

use crate::problems::{Kind, Problem};
use crate::service::Service;

/// How long a failure that is over stays on the list.
const PAST_FOR: Millis = Millis::from_mins(24 * 60);

/// The last failure of each kind, and its time.
pub type PastFailures = Mutex<BTreeMap<Kind, (Problem, Timestamp)>>;

impl Service {
    /// Lists a failure that is over, for a day.
    pub fn note_failure(&self, mut problem: Problem) {
        let mut past = self.base.past_failures.lock();
        if let Some((earlier, _)) = past.get(&problem.kind) {
            problem.count = earlier.count + usize::from(earlier.cause != problem.cause);
        }
        past.insert(problem.kind, (problem, self.clock()));
    }

    /// The last failure of each kind, if it is less than a day old.
    pub fn past_failures(&self, now: Timestamp) -> Vec<Problem> {
        let mut past = self.base.past_failures.lock();
        past.retain(|_, (_, at)| now.since(*at).max(at.since(now)) < PAST_FOR);
        past.values().map(|(problem, _)| problem.clone()).collect()
    }
}
