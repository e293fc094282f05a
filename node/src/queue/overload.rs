//! Tells an overloaded group from one that is only slow, so that a queue admits fewer people only
//! if that helps. It reads no clock, and knows nothing about payments.
//!
//! A group is overloaded if it is busy, and its commits have been much slower than the baseline for
//! some seconds in a row. The baseline is the commit time without load. It falls whenever commits
//! stay faster. It rises only if load cannot be the cause: there is little, or it has halved and
//! commits are still slow. So it follows a slower disk or a longer distance, but not an overload.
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
const PERCENTILE: u64 = 90;
/// This many seconds in a row must agree, so that lost packets and failovers decide nothing.
const SECONDS: usize = 4;
/// Fewer commands per second are no load.
const BUSY_MIN: u64 = 100;

/// The detector of one event group on its leader.
#[derive(Default)]
pub struct OverloadDetector {
    /// Oldest first, at most [`SECONDS`].
    recent: VecDeque<Second>,
    /// Zero until it is measured, so a new leader takes slow commits under load for an overload.
    baseline: Duration,
    /// The highest lasting load since commits became slow; zero while they are not.
    peak: Load,
}

/// What a group did in about one second.
#[derive(Clone, Copy, Debug)]
pub struct Second {
    commit_time: Duration,
    /// Commands that were committed per second, plus those that still wait.
    commands: u64,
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
        if most.commands < BUSY_MIN || has_halved {
            self.baseline = self.baseline.max(least.commit_time);
        }
        self.baseline = self.baseline.min(most.commit_time);

        let is_slow = least.commit_time > SLOW_MIN.max(self.baseline * SLOW_FACTOR);
        self.peak = if is_slow {
            Load {
                commands: self.peak.commands.max(least.commands),
                in_flight: self.peak.in_flight.max(least.in_flight()),
            }
        } else {
            Load::default()
        };
    }

    /// An overload ends when commits are fast again, or have become the baseline.
    pub fn is_overloaded(&self) -> bool {
        self.peak.commands >= BUSY_MIN
    }

    /// The lowest and the highest figures of the recent seconds; `None` until there are enough.
    fn range(&self) -> Option<(Second, Second)> {
        let times = self.recent.iter().map(|second| second.commit_time);
        let commands = self.recent.iter().map(|second| second.commands);
        let least = Second { commit_time: times.clone().min()?, commands: commands.clone().min()? };
        let most = Second { commit_time: times.max()?, commands: commands.max()? };
        (self.recent.len() == SECONDS).then_some((least, most))
    }
}

impl Second {
    /// `commits` has the durations of the batches in that time. `None` if there was none.
    pub fn new(commits: &Durations, commands: u64) -> Option<Self> {
        let commit_time = Duration::from_micros(commits.percentile_us(PERCENTILE));
        (commits.count() > 0).then_some(Self { commit_time, commands })
    }

    fn in_flight(self) -> u64 {
        (self.commit_time.as_secs_f64() * self.commands as f64) as u64
    }
}

#[cfg(test)]
mod tests;
