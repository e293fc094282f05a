//! Notices that something keeps failing, whatever the cause.
//!
//! [`History`] has the rule: three of the last five attempts have failed, including the newest.
//! [`Outcomes`] applies it at any rate of attempts: those of half a minute are judged together, by
//! their majority, and enter the history as at most three.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use boxoffice_ledger::time::{Millis, Timestamp};
use parking_lot::Mutex;

const RECENT: u32 = 5;
const SEVERAL: u32 = 3;
const INTERVAL: Millis = Millis::from_secs(30);
/// Without further attempts, failures are reported for this long. A small shop is idle at night.
const FAILURE_TIME: Millis = Millis::from_mins(24 * 60);
/// The same for outages, which usually end by themselves.
const OUTAGE_TIME: Millis = Millis::from_mins(10);

/// Mistakes of a client, declined cards and shed load are none of these, and are not counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Success,
    Failure,
    /// A failure that every failover causes, and that clients retry at once. All those of an
    /// interval count as one.
    Outage,
}

/// A bit for each recent attempt, which is set if it failed. The lowest bit is the newest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct History(pub u8);

impl History {
    #[must_use]
    pub fn with(self, outcome: Outcome) -> Self {
        Self(((self.0 << 1) | u8::from(outcome != Outcome::Success)) & ((1 << RECENT) - 1))
    }

    pub fn is_failing(self) -> bool {
        self.0 & 1 == 1 && self.0.count_ones() >= SEVERAL
    }
}

/// What is attempted, such as `POST` and `/event/{id}/hold`. Each is judged by itself, so that
/// successful reads do not hide a failing write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Action {
    pub verb: &'static str,
    pub object: &'static str,
}

impl Action {
    /// A cheap hash, with one bit set.
    fn bit(self) -> u64 {
        1 << ((self.verb.len() * 29 + self.object.len()) % 64)
    }
}

/// The actions that have failed recently. A success of another one costs one atomic load.
#[derive(Default)]
pub struct Outcomes {
    /// The union of their bits. It changes only under the lock.
    filter: AtomicU64,
    actions: Mutex<BTreeMap<Action, Attempts>>,
}

#[derive(Default)]
struct Attempts {
    history: History,
    open: Interval,
    /// The last interval in which most attempts failed.
    failed: Interval,
}

#[derive(Clone, Copy, Default)]
struct Interval {
    /// The first tick after its first attempt.
    began: Option<Timestamp>,
    successes: u64,
    failures: u64,
    outages: u64,
}

impl Outcomes {
    pub fn count(&self, action: Action, outcome: Outcome) {
        if outcome == Outcome::Success && self.filter.load(Relaxed) & action.bit() == 0 {
            return;
        }
        let mut actions = self.actions.lock();
        if outcome != Outcome::Success {
            self.filter.fetch_or(action.bit(), Relaxed);
            actions.entry(action).or_default();
        }
        let Some(Attempts { open, .. }) = actions.get_mut(&action) else { return };
        match outcome {
            Outcome::Success => open.successes += 1,
            Outcome::Failure => open.failures += 1,
            Outcome::Outage => open.outages += 1,
        }
    }

    /// Returns the actions that keep failing. Call it about every second: it also times the
    /// intervals, so that counting needs no clock.
    pub fn tick(&self, now: Timestamp) -> Vec<Action> {
        let mut actions = self.actions.lock();
        actions.retain(|_, attempts| {
            attempts.tick(now);
            attempts.open.began.is_some() || attempts.history != History::default()
        });
        self.filter.store(actions.keys().fold(0, |bits, action| bits | action.bit()), Relaxed);
        let failing = actions.iter().filter(|(_, attempts)| attempts.is_failing(now));
        failing.map(|(action, _)| *action).collect()
    }
}

impl Attempts {
    fn tick(&mut self, now: Timestamp) {
        if !self.failed.is_within(FAILURE_TIME, now) {
            self.history = History::default();
        }
        let Interval { successes, failures, outages, .. } = self.open;
        if successes + failures + outages == 0 {
            return;
        }
        self.open.began.get_or_insert(now);
        if self.open.is_within(INTERVAL, now) {
            return;
        }

        let closed = std::mem::take(&mut self.open);
        let (outcome, count) = if failures + outages > successes {
            self.failed = closed;
            (Outcome::Failure, failures)
        } else {
            (Outcome::Success, successes)
        };
        for _ in 0..count.clamp(1, u64::from(SEVERAL)) {
            self.history = self.history.with(outcome);
        }
    }

    fn is_failing(&self, now: Timestamp) -> bool {
        self.history.is_failing()
            && (self.failed.failures > 0 || self.failed.is_within(OUTAGE_TIME, now))
    }
}

impl Interval {
    fn is_within(&self, time: Millis, now: Timestamp) -> bool {
        self.began.is_some_and(|began| now.since(began).max(began.since(now)) < time)
    }
}

#[cfg(test)]
mod tests {
    use super::Outcome::{Failure, Outage, Success};
    use super::*;

    const WRITE: Action = Action { verb: "POST", object: "/event" };
    const READ: Action = Action { verb: "GET", object: "/event" };

    /// The seconds at which the writes begin and cease to be reported. Reads always succeed.
    fn changes(seconds: u64, writes: impl Fn(u64) -> Vec<Outcome>) -> Vec<u64> {
        let outcomes = Outcomes::default();
        let mut changes = Vec::new();
        for second in 0..seconds {
            outcomes.count(READ, Success);
            writes(second).into_iter().for_each(|outcome| outcomes.count(WRITE, outcome));
            let is_failing = outcomes.tick(Timestamp(second * 1_000_000)) == [WRITE];
            if is_failing != (changes.len() % 2 == 1) {
                changes.push(second);
            }
        }
        changes
    }

    #[test]
    fn a_club_hears_of_its_third_failure_until_the_next_success() {
        let club = |second| match second {
            0 | 1_200 | 2_400 => vec![Failure],
            30_000 => vec![Success],
            _ => vec![],
        };
        assert_eq!(changes(31_000, club), [2_430, 30_030]);
        let every_third = |second: u64| match second % 1_800 {
            0 => vec![Failure],
            600 | 1_200 => vec![Success],
            _ => vec![],
        };
        assert!(changes(10_000, every_third).is_empty());
    }

    #[test]
    fn a_rush_is_failing_only_while_most_attempts_fail() {
        let mix =
            |failures: usize| [vec![Failure; failures], vec![Success; 10 - failures]].concat();
        assert_eq!(changes(600, |second| mix(if second < 310 { 6 } else { 4 })), [30, 340]);
    }

    #[test]
    fn a_failover_is_no_problem_but_a_lasting_outage_is() {
        let until = |end: u64| move |second: u64| vec![Outage; if second < end { 50 } else { 0 }];
        assert!(changes(900, until(45)).is_empty());
        assert_eq!(changes(900, until(90)), [92, 662]);
    }

    #[test]
    fn failures_are_forgotten_after_a_day() {
        let outcomes = Outcomes::default();
        (0..3).for_each(|_| outcomes.count(WRITE, Failure));
        let failing = [0, 1, 23, 24].map(|hour| outcomes.tick(Timestamp(hour * 3_600_000_000)));
        assert_eq!(failing.map(|actions| actions.len()), [0, 1, 1, 0]);
        assert_eq!(outcomes.filter.load(Relaxed), 0);
    }
}
