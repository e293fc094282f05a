//! Load shedding: limits the holds that wait for an event group, so that those that are accepted stay fast.
//!
//! There is no limit until many holds have been slow for a second, so bursts and failovers cause no refusals. This is how CoDel (Nichols
//! and Jacobson, 2012) recognises a standing queue. The limit then follows from Little's law: the holds that the group commits within the
//! target latency. It ends once it has hardly been needed for a second. Payments are never limited.

use std::time::{Duration, Instant};

use parking_lot::Mutex;

/// The limit is computed after each window of this length.
const WINDOW: Duration = Duration::from_millis(100);
/// This many slow windows in a row are an overload, if each had more than [`BACKLOG_MIN`] holds in flight.
const SLOW_WINDOWS: u32 = 10;
/// Fewer holds than this fit into the next batch. They are slow because the machine is, and refusing them would not help.
const BACKLOG_MIN: u32 = 192;
/// The limit ends this long after the last two windows in a row in which it refused a tenth as many holds as were committed.
const RECOVERY: Duration = Duration::from_secs(1);
/// The lowest limit. With fewer holds, batches would be so small that the group would commit less.
const LIMIT_MIN: u32 = 32;
/// The lowest target for the mean latency.
const TARGET_MIN: Duration = Duration::from_millis(10);
/// The target is at least this many times the latency without load, so that slow disks and distant nodes are no overload.
const TARGET_FACTOR: u32 = 3;

/// The limiter of one event group on this node.
#[derive(Default)]
pub struct HoldLimiter(Mutex<State>);

/// A hold in flight, until this is dropped.
pub struct HoldPermit<'a> {
    limiter: &'a HoldLimiter,
    since: Instant,
}

#[derive(Default)]
struct State {
    in_flight: u32,
    /// Applies only before `limited_until`.
    limit: u32,
    limited_until: Option<Instant>,
    slow_windows: u32,
    /// Refusals in the current window, and whether the one before had many.
    refused: u32,
    was_needed: bool,
    /// The latency of the fastest hold since the last window with few holds in flight.
    unloaded: Option<Duration>,
    window: Option<Window>,
}

/// The holds that were committed since a point in time.
struct Window {
    since: Instant,
    count: u32,
    total: Duration,
    fastest: Duration,
    in_flight_max: u32,
}

impl HoldLimiter {
    /// Admits a hold. `None` if it must be refused.
    pub fn admit(&self, now: Instant) -> Option<HoldPermit<'_>> {
        let mut state = self.0.lock();
        if state.in_flight >= state.limit && state.limited_until.is_some_and(|until| now < until) {
            state.refused = state.refused.saturating_add(1);
            return None;
        }
        state.in_flight += 1;
        Some(HoldPermit { limiter: self, since: now })
    }
}

impl HoldPermit<'_> {
    /// Records that the ledger has answered. Holds that fail in other ways say nothing about the speed of the group.
    pub fn committed(self, now: Instant) {
        self.limiter.0.lock().record(now.saturating_duration_since(self.since), now);
    }
}

impl Drop for HoldPermit<'_> {
    fn drop(&mut self) {
        self.limiter.0.lock().in_flight -= 1;
    }
}

impl State {
    fn record(&mut self, latency: Duration, now: Instant) {
        if let Some(window) = self.window.take_if(|window| now >= window.since + WINDOW) {
            self.adjust(&window, now);
        }
        let window = self.window.get_or_insert(Window { since: now, count: 0, total: Duration::ZERO, fastest: latency, in_flight_max: 0 });
        window.count += 1;
        window.total += latency;
        window.fastest = window.fastest.min(latency);
        window.in_flight_max = window.in_flight_max.max(self.in_flight);
    }

    fn adjust(&mut self, window: &Window, now: Instant) {
        let (length, is_busy) = (now.saturating_duration_since(window.since), window.in_flight_max > LIMIT_MIN);
        let unloaded = self.unloaded.filter(|_| is_busy).map_or(window.fastest, |known| known.min(window.fastest));
        let target = TARGET_MIN.max(unloaded * TARGET_FACTOR);
        self.unloaded = Some(unloaded);
        // If even the fastest hold was slow, the group itself may have become slower. The lowest limit shows its latency without load.
        let fitting = if window.fastest > target { 0 } else { (target * window.count).div_duration_f64(length) as u32 };
        self.limit = fitting.max(LIMIT_MIN);
        // A long window contains a pause between two bursts, or a failover.
        let is_slow = window.in_flight_max > BACKLOG_MIN && length < RECOVERY && window.total / window.count > target;
        self.slow_windows = if is_slow { self.slow_windows.saturating_add(1) } else { 0 };
        let is_needed = std::mem::take(&mut self.refused) > window.count / 10 && length < RECOVERY / 2;
        let was_needed = std::mem::replace(&mut self.was_needed, is_needed);
        if self.slow_windows >= SLOW_WINDOWS || (is_needed && was_needed) {
            self.limited_until = Some(now + RECOVERY);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::*;

    /// A group in simulated time. It commits holds in order, at the earliest `delay_ms` after their arrival.
    struct Group<'a> {
        limiter: &'a HoldLimiter,
        now: Instant,
        waiting: VecDeque<HoldPermit<'a>>,
        commits_per_ms: usize,
        delay_ms: u64,
    }

    #[derive(Debug, Default)]
    struct Counts {
        committed: u32,
        refused: u32,
        slowest: Duration,
    }

    impl<'a> Group<'a> {
        fn new(limiter: &'a HoldLimiter) -> Self {
            Self { limiter, now: Instant::now(), waiting: VecDeque::new(), commits_per_ms: 10, delay_ms: 2 }
        }

        fn run(&mut self, ms: u32, holds_per_ms: u32) -> Counts {
            let mut counts = Counts::default();
            for _ in 0..ms {
                self.now += Duration::from_millis(1);
                for _ in 0..holds_per_ms {
                    match self.limiter.admit(self.now) {
                        Some(permit) => self.waiting.push_back(permit),
                        None => counts.refused += 1,
                    }
                }
                let is_due = |permit: &&HoldPermit<'_>| permit.since + Duration::from_millis(self.delay_ms) <= self.now;
                let due = self.waiting.iter().take(self.commits_per_ms).take_while(is_due).count();
                for permit in self.waiting.drain(..due) {
                    counts.committed += 1;
                    counts.slowest = counts.slowest.max(self.now - permit.since);
                    permit.committed(self.now);
                }
            }
            counts
        }
    }

    #[test]
    fn an_overloaded_group_stays_fast_and_busy_and_recovers() {
        let limiter = HoldLimiter::default();
        let mut group = Group::new(&limiter);
        group.run(3_000, 20);
        let counts = group.run(10_000, 20);
        assert!(counts.committed == 100_000 && counts.slowest <= TARGET_MIN, "{counts:?}");
        // Bursts that exceed the limit do not keep it alive.
        for _ in 0..4 {
            group.run(1, 500);
            group.run(700, 1);
        }
        assert_eq!(group.run(1, 5_000).refused, 0, "the limit has ended");
    }

    #[test]
    fn bursts_and_failovers_cause_no_refusals() {
        let limiter = HoldLimiter::default();
        let mut group = Group::new(&limiter);
        for _ in 0..20 {
            assert_eq!(group.run(100, 50).refused + group.run(2_000, 0).refused, 0);
        }
        group.commits_per_ms = 0;
        assert_eq!(group.run(2_000, 2).refused, 0);
        group.commits_per_ms = 10;
        assert_eq!(group.run(5_000, 2).refused, 0);
    }

    #[test]
    fn a_short_backlog_is_no_overload() {
        let limiter = HoldLimiter::default();
        let mut group = Group { commits_per_ms: 1, ..Group::new(&limiter) };
        assert_eq!(group.run(1, 150).refused + group.run(10_000, 1).refused, 0);
    }

    #[test]
    fn a_long_round_trip_is_no_overload() {
        let limiter = HoldLimiter::default();
        let mut group = Group { delay_ms: 80, ..Group::new(&limiter) };
        assert_eq!(group.run(5_000, 8).refused, 0);
        // The limiter needs some seconds to tell a slower disk from an overload.
        group.delay_ms = 300;
        group.run(20_000, 8);
        assert_eq!(group.run(5_000, 8).refused, 0);
    }
}
