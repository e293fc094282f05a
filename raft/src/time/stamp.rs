//! The timestamps of log entries, and the clock that a group's leader creates them with.
//!
//! Wall time is for points in time: a sale opens at ten. It follows cluster time, so it can jump
//! ahead, but it never goes back by itself: after fast clocks are corrected, it stops until an
//! operator resets it. Steady time is for durations: a hold lasts two minutes. It advances with the
//! leader's monotonic clock, and stops while the whole group is down.

use std::cmp::Ordering;

use parking_lot::Mutex;
use tokio::time::Instant;

pub use crate::proto::Stamp;

/// Steady time is written to the log at least this often while something waits for it. A restart of
/// all nodes prolongs the wait by no more than this.
const WRITE_EVERY_US: u64 = 5_000_000;

/// How far a stamp can normally be ahead of cluster time: nodes do not agree to the microsecond.
const AHEAD_MAX_US: u64 = 1_000_000;

/// Whether a stamp is further ahead of cluster time than is normal.
pub fn is_ahead(at_us: u64, now_us: u64) -> bool {
    at_us > now_us.saturating_add(AHEAD_MAX_US)
}

impl Stamp {
    /// The stamp with which a batch is applied, after one that was applied at `last`. A leader that
    /// lost and regained leadership may have created its stamp before it saw the entries of other
    /// leaders.
    pub fn after(self, last: Self) -> Self {
        let next_us = last.at_us.saturating_add(1);
        let at_us = match self.resets.cmp(&last.resets) {
            Ordering::Less => next_us,
            Ordering::Equal => self.at_us.max(next_us),
            Ordering::Greater => self.at_us,
        };
        let clock_us =
            Some(self.clock_us()).filter(|clock_us| is_ahead(at_us, *clock_us)).unwrap_or(0);
        Self {
            at_us,
            clock_us,
            steady_us: self.steady_us.max(last.steady_us),
            resets: self.resets.max(last.resets),
        }
    }

    /// Cluster time when the leader wrote the entry. It decides whether a point in time has been
    /// reached, so that nothing opens early.
    pub fn clock_us(&self) -> u64 {
        if self.clock_us == 0 { self.at_us } else { self.clock_us }
    }
}

/// The time of a group, according to this node's log.
pub struct GroupClock {
    start: Instant,
    known: Mutex<ClockState>,
}

#[derive(Default)]
struct ClockState {
    /// The latest stamp of any entry in the log, applied or not.
    newest: Stamp,
    /// Steady time minus this node's monotonic time; `None` before the first entry. Entries arrive
    /// with a delay, so the largest difference so far is the most accurate one.
    steady_offset_us: Option<i64>,
}

impl Default for GroupClock {
    fn default() -> Self {
        Self { start: Instant::now(), known: Mutex::default() }
    }
}

impl GroupClock {
    /// Records the stamp of an entry in the log.
    pub fn note(&self, stamp: Stamp) {
        let mono_us = self.mono_us();
        self.known.lock().note(stamp, mono_us);
    }

    /// The stamp for a leader's next batch: not before `now_us`, and after every entry in the log.
    pub fn next(&self, now_us: u64) -> Stamp {
        let mono_us = self.mono_us();
        let mut known = self.known.lock();
        let steady_us = known.steady_us(mono_us).unwrap_or(now_us);
        let stamp = Stamp { at_us: now_us, steady_us, resets: known.newest.resets, clock_us: 0 }
            .after(known.newest);
        known.note(stamp, mono_us);
        stamp
    }

    /// Sets the wall time of the next batch back to `now_us`, if the log is ahead of that.
    pub fn reset(&self, now_us: u64) {
        let mut known = self.known.lock();
        if known.newest.at_us > now_us {
            known.newest = Stamp {
                at_us: now_us,
                resets: known.newest.resets.saturating_add(1),
                ..known.newest
            };
        }
    }

    /// How far the log is ahead of cluster time; 0 if that is normal.
    pub fn ahead_us(&self, now_us: u64) -> u64 {
        let newest_us = self.known.lock().newest.at_us;
        if is_ahead(newest_us, now_us) { newest_us - now_us } else { 0 }
    }

    /// Current steady time; 0 before the first entry.
    pub fn steady_us(&self) -> u64 {
        let mono_us = self.mono_us();
        self.known.lock().steady_us(mono_us).unwrap_or(0)
    }

    /// Whether the group needs an entry only to advance its time, if something is due at this
    /// steady time.
    pub fn needs_entry(&self, deadline_us: u64) -> bool {
        let mono_us = self.mono_us();
        let known = self.known.lock();
        let now_us = known.steady_us(mono_us).unwrap_or(0);
        now_us >= deadline_us || now_us.saturating_sub(known.newest.steady_us) >= WRITE_EVERY_US
    }

    fn mono_us(&self) -> i64 {
        let elapsed = self.start.elapsed() + crate::testing::steady::skipped();
        i64::try_from(elapsed.as_micros()).unwrap_or(i64::MAX)
    }
}

impl ClockState {
    fn note(&mut self, stamp: Stamp, mono_us: i64) {
        if (stamp.resets, stamp.at_us) > (self.newest.resets, self.newest.at_us) {
            self.newest = stamp;
        }
        let offset_us = i64::try_from(stamp.steady_us).unwrap_or(i64::MAX).saturating_sub(mono_us);
        self.steady_offset_us = self.steady_offset_us.max(Some(offset_us));
    }

    fn steady_us(&self, mono_us: i64) -> Option<u64> {
        self.steady_offset_us
            .map(|offset_us| u64::try_from(offset_us.saturating_add(mono_us)).unwrap_or(0))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const HOUR_US: u64 = 3_600_000_000;

    fn stamp(at_us: u64, steady_us: u64, resets: u32) -> Stamp {
        Stamp { at_us, steady_us, resets, clock_us: 0 }
    }

    #[tokio::test(start_paused = true)]
    async fn a_new_leader_continues_after_the_last_stamp_in_the_log() {
        let clock = GroupClock::default();
        clock.note(stamp(500, 500, 0));
        assert_eq!(clock.next(100), stamp(501, 500, 0));
        assert_eq!(clock.next(100), stamp(502, 500, 0));
        assert_eq!(clock.next(900), stamp(900, 500, 0));
    }

    #[tokio::test(start_paused = true)]
    async fn steady_time_passes_at_one_rate_whatever_the_wall_time_does() {
        let clock = GroupClock::default();
        assert_eq!(clock.next(9 * HOUR_US), stamp(9 * HOUR_US, 9 * HOUR_US, 0));
        tokio::time::advance(Duration::from_secs(2)).await;
        assert_eq!(clock.next(17 * HOUR_US), stamp(17 * HOUR_US, 9 * HOUR_US + 2_000_000, 0));
        tokio::time::advance(Duration::from_secs(3)).await;
        let stands_still = clock.next(9 * HOUR_US);
        assert_eq!(
            stands_still,
            Stamp { clock_us: 9 * HOUR_US, ..stamp(17 * HOUR_US + 1, 9 * HOUR_US + 5_000_000, 0) }
        );
    }

    #[tokio::test(start_paused = true)]
    async fn an_entry_is_needed_at_a_deadline_and_periodically_before_it() {
        let clock = GroupClock::default();
        clock.note(stamp(HOUR_US, HOUR_US, 0));
        assert!(clock.needs_entry(HOUR_US) && !clock.needs_entry(HOUR_US + 1_000_000));
        tokio::time::advance(Duration::from_secs(1)).await;
        assert!(clock.needs_entry(HOUR_US + 1_000_000) && !clock.needs_entry(2 * HOUR_US));
        tokio::time::advance(Duration::from_secs(4)).await;
        assert!(clock.needs_entry(2 * HOUR_US));
    }

    #[tokio::test(start_paused = true)]
    async fn a_reset_sets_wall_time_back_once() {
        let clock = GroupClock::default();
        clock.note(stamp(17 * HOUR_US, HOUR_US, 0));
        clock.reset(9 * HOUR_US);
        clock.reset(9 * HOUR_US);
        let first = clock.next(9 * HOUR_US);
        assert_eq!(first, stamp(9 * HOUR_US + 1, HOUR_US, 1));
        // An entry from before the reset arrives in the log only now.
        clock.note(stamp(17 * HOUR_US + 5, HOUR_US, 0));
        assert_eq!(clock.next(9 * HOUR_US + 7), stamp(9 * HOUR_US + 7, HOUR_US, 1));
    }

    #[test]
    fn a_batch_is_applied_after_the_one_before_it() {
        let last = stamp(100, 50, 1);
        assert_eq!(stamp(90, 40, 1).after(last), stamp(101, 50, 1));
        assert_eq!(stamp(200, 60, 1).after(last), stamp(200, 60, 1));
        assert_eq!(
            stamp(9000, 60, 0).after(last),
            stamp(101, 60, 1),
            "stamped before the reset, written after it"
        );
        assert_eq!(stamp(20, 60, 2).after(last), stamp(20, 60, 2));
        let ahead = stamp(HOUR_US, 50, 1);
        assert_eq!(
            stamp(90, 60, 1).after(ahead),
            Stamp { clock_us: 90, ..stamp(HOUR_US + 1, 60, 1) }
        );
        assert_eq!(stamp(90, 60, 1).after(ahead).after(ahead).clock_us(), 90);
    }
}
