//! Load shedding: limits the holds that wait for an event group, so that those that are accepted
//! stay fast.
//!
//! There is no limit until many holds have been slow for a second, so bursts and failovers cause no
//! refusals. This is how CoDel (Nichols and Jacobson, 2012) recognises a standing queue. It can
//! stand in two places: before the log, or in the sockets of a node that is short of CPU time. The
//! limit then follows from Little's law: the holds that the group commits within the target
//! latency. It ends after a second in which it was hardly needed. Payments are never limited.
//!
//! While there is a limit, the node also refuses holds that may have waited too long before it
//! could read them, and sends fewer, larger batches (`docs/decisions/0026`).

use std::time::{Duration, Instant};

use parking_lot::Mutex;

use crate::process::scheduling;

/// The limit is computed after each window of this length, or of the latency without load if that
/// is longer.
const WINDOW: Duration = Duration::from_millis(100);
const WINDOW_MAX: Duration = Duration::from_millis(750);
/// An overload begins once there has been a backlog for this much longer than there has been none.
const ONSET: Duration = Duration::from_secs(1);
/// Fewer holds than this fit into the next batch. They are slow because the machine is, and
/// refusing them would not help.
const BACKLOG_MIN: u32 = 192;
/// The limit is renewed or ends after each period of this length.
const PERIOD: Duration = Duration::from_secs(1);
/// The lowest limit, except to measure the latency without load. With fewer holds, batches are too
/// small to be efficient.
const LIMIT_MIN: u32 = 80;
/// With at most this many holds in flight, the fastest shows the latency without load, unless its
/// thread is catching up.
const FEW: u32 = 32;
/// The lowest target for the mean latency.
const TARGET_MIN: Duration = Duration::from_millis(10);
/// The target is at least this many times the latency without load, so that slow disks and distant
/// nodes are no overload.
const TARGET_FACTOR: u32 = 3;
/// During an overload, batches are this many times the latency without load apart, but at most
/// [`PACE_MAX`]. The target is longer by twice that time.
const PACE_FACTOR: u32 = 4;
const PACE_MAX: Duration = Duration::from_millis(20);
/// A thread that has been busy for longer than this is behind: the holds that it reads may have
/// waited that long.
const WAIT_MAX: Duration = Duration::from_millis(40);
/// How long a busy thread refuses all holds to catch up. If that does not help, other requests may
/// be the cause, so it accepts holds for the rest of [`CATCH_UP_EVERY`] before it tries again.
const CATCH_UP: Duration = Duration::from_millis(375);
const CATCH_UP_EVERY: Duration = Duration::from_millis(500);

/// The limiter of one event group on this node.
#[derive(Default)]
pub struct HoldLimiter(Mutex<State>);

/// A hold in flight, until this is dropped.
pub struct HoldPermit<'a> {
    limiter: &'a HoldLimiter,
    arrival: Arrival,
}

/// When a thread reads a hold.
#[derive(Clone, Copy)]
pub struct Arrival {
    at: Instant,
    /// How long the thread has been busy without a pause. The hold may have waited that long.
    busy_for: Duration,
}

/// The least time between a group's batches during an overload.
#[derive(Debug, PartialEq, Eq)]
pub struct Pace {
    pub interval: Duration,
    pub until: Instant,
}

#[derive(Default)]
struct State {
    in_flight: u32,
    /// Applies only during an overload.
    limit: u32,
    overload: Option<Overload>,
    /// Windows with a backlog add their length, and others subtract it. A single fast one does not
    /// show that the backlog is gone.
    backlog_for: Duration,
    /// The length of the last windows in a row in which no hold met the target.
    above_target_for: Duration,
    /// The latency of the fastest hold since it was last measured with few holds in flight.
    unloaded: Option<Duration>,
    window: Option<Window>,
}

/// The current period of an overload. It counts arrivals instead of commits, because a thread that
/// catches up commits nothing.
struct Overload {
    until: Instant,
    /// The holds that the group committed per period when the overload began.
    capacity: u32,
    admitted: u32,
    refused: u32,
    in_flight_max: u32,
}

/// The holds that were committed since a point in time.
struct Window {
    since: Instant,
    count: u32,
    total: Duration,
    fastest: Duration,
    in_flight_max: u32,
    /// How many were read by a thread that was behind.
    read_late: u32,
    /// Whether a commit left no hold in flight.
    has_drained: bool,
}

impl Arrival {
    /// An arrival on the calling thread.
    pub fn now() -> Self {
        let at = Instant::now();
        Self { at, busy_for: scheduling::busy_for(at) }
    }
}

impl HoldLimiter {
    /// Admits a hold. `None` if it must be refused.
    pub fn admit(&self, arrival: Arrival) -> Option<HoldPermit<'_>> {
        let mut state = self.0.lock();
        if state.shed(arrival) {
            return None;
        }
        state.in_flight += 1;
        if let Some(overload) = &mut state.overload {
            overload.admitted = overload.admitted.saturating_add(1);
        }
        Some(HoldPermit { limiter: self, arrival })
    }

    /// Whether [`Self::admit`] would refuse a hold. If so, it counts as refused.
    pub fn shed(&self, arrival: Arrival) -> bool {
        self.0.lock().shed(arrival)
    }
}

impl HoldPermit<'_> {
    /// Records that the ledger has replied. Holds that fail in other ways say nothing about the
    /// speed of the group. Returns the pace of batches if there is an overload.
    pub fn record_commit(self, now: Instant) -> Option<Pace> {
        let mut state = self.limiter.0.lock();
        state.record(self.arrival, now);
        let until = state.overload(now)?.until;
        Some(Pace { interval: state.pace(), until })
    }
}

impl Drop for HoldPermit<'_> {
    fn drop(&mut self) {
        self.limiter.0.lock().in_flight -= 1;
    }
}

impl Overload {
    fn new(now: Instant, capacity: u32) -> Self {
        Self { until: now + PERIOD, capacity, admitted: 0, refused: 0, in_flight_max: 0 }
    }

    /// Whether the period needed the limit. If few holds arrived, they came in a burst. If few were
    /// in flight, other requests kept the threads busy, such as holds for a sold-out event.
    fn was_needed(&self) -> bool {
        let arrived = self.admitted.saturating_add(self.refused);
        self.refused > self.admitted / 10
            && arrived > self.capacity / 2
            && self.in_flight_max >= FEW
    }
}

impl State {
    fn pace(&self) -> Duration {
        self.unloaded.map_or(Duration::ZERO, |unloaded| PACE_MAX.min(unloaded * PACE_FACTOR))
    }

    /// The current overload. Renews or ends it if its period is over.
    fn overload(&mut self, now: Instant) -> Option<&mut Overload> {
        if let Some(last) = self.overload.take_if(|overload| now >= overload.until)
            && last.was_needed()
            && now < last.until + PERIOD
        {
            self.overload = Some(Overload::new(now, last.capacity));
        }
        self.overload.as_mut()
    }

    fn shed(&mut self, arrival: Arrival) -> bool {
        let in_flight = self.in_flight;
        let limit = self.limit;
        let late = arrival.busy_for.checked_sub(WAIT_MAX);
        let Some(overload) = self.overload(arrival.at) else { return false };
        let is_catching_up = late.is_some_and(|late| {
            late.as_millis() % CATCH_UP_EVERY.as_millis() < CATCH_UP.as_millis()
        });
        let is_refused = in_flight >= limit || is_catching_up;
        overload.in_flight_max = overload.in_flight_max.max(in_flight);
        overload.refused = overload.refused.saturating_add(is_refused.into());
        is_refused
    }

    fn record(&mut self, arrival: Arrival, now: Instant) {
        let latency = now.saturating_duration_since(arrival.at);
        let length = self.unloaded.unwrap_or_default().clamp(WINDOW, WINDOW_MAX);
        if let Some(window) = self.window.take_if(|window| now >= window.since + length) {
            self.adjust(&window, now);
        }

        let window = self.window.get_or_insert(Window {
            since: now,
            count: 0,
            total: Duration::ZERO,
            fastest: latency,
            in_flight_max: 0,
            read_late: 0,
            has_drained: false,
        });
        window.count += 1;
        window.total += latency;
        window.fastest = window.fastest.min(latency);
        window.in_flight_max = window.in_flight_max.max(self.in_flight);
        window.read_late += u32::from(arrival.busy_for > WAIT_MAX);
        window.has_drained |= self.in_flight == 1;
    }

    fn adjust(&mut self, window: &Window, now: Instant) {
        let length = now.saturating_duration_since(window.since);
        let is_overloaded = self.overload(now).is_some();
        // During an overload, few holds are also in flight while a thread catches up, and those are
        // slow.
        let is_measurement = window.in_flight_max <= FEW && (!is_overloaded || self.limit == FEW);
        let unloaded = self
            .unloaded
            .filter(|_| !is_measurement)
            .map_or(window.fastest, |known| known.min(window.fastest));
        self.unloaded = Some(unloaded);

        // A hold can wait for two batches: one of its node, and one of the leader.
        let target = TARGET_MIN.max(unloaded * TARGET_FACTOR) + 2 * self.pace();
        // If even the fastest holds stay slow, the group itself may have become slower. A window
        // with few holds shows that.
        self.above_target_for = if is_overloaded && window.fastest > target {
            self.above_target_for + length
        } else {
            Duration::ZERO
        };
        let committed_in = |time: Duration| (time * window.count).div_duration_f64(length) as u32;
        self.limit =
            if self.above_target_for >= ONSET { FEW } else { committed_in(target).max(LIMIT_MIN) };
        let waits_for_log =
            window.in_flight_max > BACKLOG_MIN && window.total / window.count > target;

        // Threads that hardly pause leave most of the backlog unread.
        let waits_in_sockets =
            window.in_flight_max > LIMIT_MIN && window.read_late > window.count / 2;
        // A burst drains, and a long window contains a failover.
        let has_backlog =
            (waits_for_log || waits_in_sockets) && !window.has_drained && length < ONSET;
        self.backlog_for = if has_backlog {
            ONSET.min(self.backlog_for + length)
        } else {
            self.backlog_for.saturating_sub(length)
        };
        if self.backlog_for == ONSET {
            self.overload.get_or_insert(Overload::new(now, committed_in(PERIOD)));
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::*;

    /// A group in simulated time. It commits holds in order, at the earliest `delay_ms` after their
    /// arrival.
    struct Group<'a> {
        limiter: &'a HoldLimiter,
        now: Instant,
        waiting: VecDeque<HoldPermit<'a>>,
        commits_per_ms: usize,
        delay_ms: u64,
        busy_for: Duration,
        /// The pace after the last commit.
        pace: Option<Pace>,
    }

    #[derive(Debug, Default)]
    struct Counts {
        committed: u32,
        refused: u32,
        slowest: Duration,
    }

    impl<'a> Group<'a> {
        fn new(limiter: &'a HoldLimiter) -> Self {
            let now = Instant::now();
            let waiting = VecDeque::new();
            Self {
                limiter,
                now,
                waiting,
                commits_per_ms: 10,
                delay_ms: 2,
                busy_for: Duration::ZERO,
                pace: None,
            }
        }

        fn run(&mut self, ms: u32, holds_per_ms: u32) -> Counts {
            let mut counts = Counts::default();
            for _ in 0..ms {
                self.now += Duration::from_millis(1);
                for _ in 0..holds_per_ms {
                    match self.limiter.admit(Arrival { at: self.now, busy_for: self.busy_for }) {
                        Some(permit) => self.waiting.push_back(permit),
                        None => counts.refused += 1,
                    }
                }
                let is_due = |permit: &&HoldPermit<'_>| {
                    permit.arrival.at + Duration::from_millis(self.delay_ms) <= self.now
                };
                let due = self.waiting.iter().take(self.commits_per_ms).take_while(is_due).count();
                for permit in self.waiting.drain(..due) {
                    counts.committed += 1;
                    counts.slowest = counts.slowest.max(self.now - permit.arrival.at);
                    self.pace = permit.record_commit(self.now);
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
        assert!(
            counts.committed == 100_000
                && counts.slowest
                    <= TARGET_MIN + (2 * PACE_FACTOR + 1) * Duration::from_millis(group.delay_ms),
            "{counts:?}"
        );

        // Bursts that exceed the limit do not keep it alive.
        for _ in 0..4 {
            group.run(1, 500);
            group.run(700, 1);
        }
        assert_eq!(group.run(1, 5_000).refused, 0, "the limit has ended");
    }

    #[test]
    fn only_an_overload_paces_batches_and_refuses_holds_that_have_waited() {
        let limiter = HoldLimiter::default();
        let mut group = Group { busy_for: CATCH_UP / 2, ..Group::new(&limiter) };
        assert_eq!((group.run(2_000, 5).refused, group.pace.take()), (0, None));
        group.busy_for = Duration::ZERO;
        group.run(5_000, 20);
        assert_eq!(
            group.pace.as_ref().map(|pace| pace.interval),
            Some(PACE_FACTOR * Duration::from_millis(group.delay_ms))
        );
        group.busy_for = CATCH_UP / 2;
        assert_eq!(group.run(50, 1).refused, 50, "although none is in flight");
        group.busy_for = CATCH_UP_EVERY;
        assert_eq!(group.run(50, 1).refused, 0, "other requests must not take all of the time");
        group.busy_for = CATCH_UP_EVERY + CATCH_UP / 2;
        assert_eq!(group.run(50, 1).refused, 50, "the thread tries again to catch up");

        let mut busy_at_times = || {
            group.busy_for = Duration::ZERO;
            group.run(20, 1);
            group.busy_for = CATCH_UP / 2;
            group.run(20, 1).refused
        };
        assert_eq!(
            (0..100).map(|_| busy_at_times()).collect::<Vec<_>>()[99],
            0,
            "other requests do not keep the limit alive"
        );
    }

    #[test]
    fn the_limit_lasts_while_a_thread_catches_up_but_not_after_the_event_has_sold_out() {
        let limiter = HoldLimiter::default();
        let mut group = Group::new(&limiter);
        group.run(5_000, 20);
        for _ in 0..5 {
            group.busy_for = CATCH_UP / 2;
            assert_eq!(group.run(700, 20).refused, 14_000, "although nothing is committed");
            group.busy_for = Duration::ZERO;
            group.run(10, 20);
        }

        // The node decides these holds by itself, so it admits none.
        let refuses = |us| {
            limiter
                .shed(Arrival { at: group.now + Duration::from_micros(us), busy_for: CATCH_UP / 2 })
        };
        group.waiting.clear();
        assert_eq!(
            (0..3_000_000).step_by(50).map(refuses).collect::<Vec<_>>().last(),
            Some(&false)
        );
    }

    #[test]
    fn a_stall_does_not_raise_the_target() {
        let limiter = HoldLimiter::default();
        let mut group = Group::new(&limiter);
        group.run(5_000, 20);
        let before = group.run(1_000, 20).slowest;
        // A thread lets only a few holds in between its attempts to catch up, and those are slow.
        group.delay_ms = 150;
        for _ in 0..4 {
            group.busy_for = CATCH_UP / 2;
            group.run(160, 20);
            group.busy_for = Duration::ZERO;
            group.run(1, 20);
        }
        group.delay_ms = 10;
        group.run(50, 20);
        assert_eq!(group.run(2_000, 20).slowest, before);
    }

    #[test]
    fn a_backlog_in_the_sockets_is_an_overload() {
        let limiter = HoldLimiter::default();
        // The log keeps up with the hundred holds that the thread has read.
        let mut group = Group { delay_ms: 10, ..Group::new(&limiter) };
        assert_eq!(group.run(3_000, 10).refused, 0);
        group.busy_for = CATCH_UP / 2;
        assert_eq!(group.run(900, 10).refused, 0, "it may be a burst");
        assert!(group.run(600, 10).refused > 0);
    }

    /// A load balancer has a limited number of connections, so the holds in flight do not grow
    /// without bounds.
    #[test]
    fn a_backlog_is_an_overload_although_the_thread_pauses_at_times() {
        let limiter = HoldLimiter::default();
        // The group has never been without load, so it cannot tell that holds are slow.
        let mut group = Group { delay_ms: 40, ..Group::new(&limiter) };
        let mut busy_with_a_pause = || {
            group.busy_for = Duration::ZERO;
            let paused = group.run(120, 5);
            group.busy_for = CATCH_UP / 2;
            paused.refused + group.run(580, 5).refused
        };
        assert_eq!(busy_with_a_pause(), 0);
        assert!(busy_with_a_pause() + busy_with_a_pause() > 0);
    }

    #[test]
    fn bursts_and_failovers_cause_no_refusals() {
        let limiter = HoldLimiter::default();
        let mut group = Group::new(&limiter);
        for _ in 0..20 {
            assert_eq!(group.run(100, 50).refused + group.run(2_000, 0).refused, 0);
        }
        for _ in 0..20 {
            assert_eq!(group.run(1, 500).refused + group.run(600, 0).refused, 0);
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
        for (before_ms, after_ms) in [(2, 40), (2, 150), (20, 200), (80, 300), (80, 700)] {
            let limiter = HoldLimiter::default();
            let mut group = Group { delay_ms: before_ms, ..Group::new(&limiter) };
            assert_eq!(group.run(5_000, 8).refused, 0);
            // The limiter needs some seconds to tell a slower disk from an overload.
            group.delay_ms = after_ms;
            group.run(20_000, 8);
            assert_eq!(group.run(5_000, 8).refused, 0, "from {before_ms} to {after_ms} ms");
        }
    }
}
