//! Tells an overloaded group from one that is only slow, so that a queue admits fewer people only
//! if that helps. It reads no clock, and knows nothing about payments.
//!
//! A group is overloaded if it is busy, and its commits have been much slower than the baseline for
//! some seconds in a row. The baseline is the commit time without load. It falls whenever commits
//! stay faster. It rises if load cannot be the cause: there is little, or it has halved and
//! commits are still slow. So it follows a slower disk or a longer distance, but not an overload.
//!
//! Load that no queue causes may never halve. So the baseline also rises, up to a limit, once the
//! queues have braked as far as they can.
//!
//! A leader that has no CPU time left is overloaded by any number of commands, and its slow commits
//! say nothing about the baseline.
//!
//! The limiter in `booking/overload.rs` cannot do this job. It sees only the holds of one node, and
//! measures its baseline by refusing them, which must not happen to people who have waited.

use std::collections::VecDeque;
use std::time::Duration;

use boxoffice_raft::histogram::Durations;

/// A faster commit is never slow.
const SLOW_MIN: Duration = Duration::from_millis(50);
/// A slow commit takes more than this many times the baseline.
const SLOW_FACTOR: u32 = 3;
/// The percentile of a second's commit times that counts.
const PERCENTILE: u64 = 99;
/// This many seconds in a row must agree, so that lost packets and failovers decide nothing.
const SECONDS: usize = 4;
/// Fewer commands per second are no load.
const BUSY_MIN: u64 = 300;
/// After this many slow seconds in a row, every queue admits at its lowest rate.
const BRAKING_SECONDS_MAX: u32 = 20;
/// The highest baseline that is accepted under load. It covers the supported distances and disks.
const BASELINE_UNDER_LOAD_MAX: Duration = Duration::from_millis(250);
/// A thread that has not paused for this long has no CPU time left.
const SATURATED_AFTER: Duration = Duration::from_millis(250);

/// The detector of one event group on its leader.
#[derive(Default)]
pub struct OverloadDetector {
    /// Oldest first, at most [`SECONDS`].
    recent: VecDeque<Second>,
    /// Zero until it is measured, so a new leader takes slow commits under load for an overload.
    baseline: Duration,
    /// The highest lasting load since commits became slow; zero while they are not.
    peak: Load,
    /// For how long commits have been slow, although the leader had CPU time left.
    slow_seconds: u32,
}

/// What a group did in about one second.
#[derive(Clone, Copy, Debug)]
pub struct Second {
    commit_time: Duration,
    /// Commands that were committed per second, plus those that still wait.
    commands: u64,
    /// How long a thread that serves clients had worked without a pause, at the end of the second.
    busy_for: Duration,
}

#[derive(Clone, Copy, Default)]
struct Load {
    commands: u64,
    /// By Little's law. A group that collapses commits fewer commands, but has no fewer in flight.
    in_flight: u64,
}

impl OverloadDetector {
    pub fn record(&mut self, second: Second) {
        if self.recent.len() == SECONDS {
            self.recent.pop_front();
        }
        self.recent.push_back(second);
        let Some((least, most)) = self.range() else { return };

        let has_halved =
            most.commands <= self.peak.commands / 2 && most.in_flight() <= self.peak.in_flight / 2;
        let has_cpu_time = most.busy_for < SATURATED_AFTER;
        if has_cpu_time && (most.commands < BUSY_MIN || has_halved) {
            self.baseline = self.baseline.max(least.commit_time);
        } else if has_cpu_time && self.slow_seconds >= BRAKING_SECONDS_MAX {
            self.baseline = self.baseline.max(least.commit_time.min(BASELINE_UNDER_LOAD_MAX));
        }
        self.baseline = self.baseline.min(most.commit_time);

        let is_slow = least.commit_time > SLOW_MIN.max(self.baseline * SLOW_FACTOR);
        self.slow_seconds =
            if is_slow && has_cpu_time { self.slow_seconds.saturating_add(1) } else { 0 };
        self.peak = if is_slow {
            Load {
                commands: self.peak.commands.max(least.commands),
                in_flight: self.peak.in_flight.max(least.in_flight()),
            }
        } else {
            Load::default()
        };
    }

    pub fn is_overloaded(&self) -> bool {
        let is_saturated = self.range().is_some_and(|(least, _)| {
            least.busy_for >= SATURATED_AFTER && least.commit_time > SLOW_MIN
        });
        is_saturated || self.peak.commands >= BUSY_MIN
    }

    /// The lowest and the highest figures of the recent seconds; `None` until there are enough.
    fn range(&self) -> Option<(Second, Second)> {
        let least = self.recent.iter().copied().reduce(|one, other| Second {
            commit_time: one.commit_time.min(other.commit_time),
            commands: one.commands.min(other.commands),
            busy_for: one.busy_for.min(other.busy_for),
        })?;
        let most = self.recent.iter().copied().reduce(|one, other| Second {
            commit_time: one.commit_time.max(other.commit_time),
            commands: one.commands.max(other.commands),
            busy_for: one.busy_for.max(other.busy_for),
        })?;
        (self.recent.len() == SECONDS).then_some((least, most))
    }
}

impl Second {
    /// `commits` has the durations of the batches in that time. `None` if there was none.
    pub fn new(commits: &Durations, commands: u64, busy_for: Duration) -> Option<Self> {
        let commit_time = Duration::from_micros(commits.percentile_us(PERCENTILE));
        (commits.count() > 0).then_some(Self { commit_time, commands, busy_for })
    }

    fn in_flight(self) -> u64 {
        (self.commit_time.as_secs_f64() * self.commands as f64) as u64
    }
}

#[cfg(test)]
mod tests;
