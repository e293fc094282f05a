//! Cluster time: the time that the wall clocks of a quorum agree on, advanced by the monotonic
//! clock. Small differences are slewed. A large one is stepped if it lasts, in either direction.
//!
//! If clocks are missing and the others disagree, they leave a range open. In this range, the nodes
//! use the time of the one that is furthest ahead: another one may have restarted, or its machine
//! may have been paused, and with it its monotonic clock. Otherwise they would refuse each other's
//! timestamps.

pub mod stamp;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use crate::env::WallClock;
use stamp::is_ahead;

/// Maximum age of a peer's report.
const REPORT_AGE_MAX: Duration = Duration::from_secs(5);
/// How long after a start the clocks of all members are required. After that, those of a quorum are
/// enough.
const STARTUP_WAIT: Duration = Duration::from_millis(1500);
/// How long after a start a leader waits for the clocks of a quorum of all members. See
/// [`ClusterTime::agree_among_voters`].
const QUORUM_WAIT: Duration = Duration::from_secs(3);
/// Maximum rate of a slew: one part in this many.
const SLEW_PARTS: i64 = 20;
/// A difference larger than this is stepped once it has lasted for `STEP_AFTER`.
const SLEW_MAX: Duration = Duration::from_secs(1);
const STEP_AFTER: Duration = Duration::from_secs(5);
/// A peer's report counts only if its ping came back within this time. Its error is at most half
/// of that, if the whole delay is in one direction.
pub(crate) const ROUND_TRIP_MAX: Duration = Duration::from_millis(800);
/// A node follows another one that is further ahead than this. It is more than the error of a
/// report, and less than the difference at which timestamps are refused.
const BEHIND_MAX: Duration = Duration::from_millis(500);
const _: () = assert!(ROUND_TRIP_MAX.as_millis() / 2 < BEHIND_MAX.as_millis());
/// Nodes that follow corrected clocks disagree for no longer than this. A group that is further
/// ahead waits for an operator.
const CATCH_UP_MAX: Duration = Duration::from_secs(10);
/// Minimum interval between log lines about refused stamps.
const LOG_EVERY: Duration = Duration::from_secs(60);

/// The clock for stamps. All values are in microseconds.
pub struct ClusterTime {
    clock: Arc<dyn WallClock>,
    start: Instant,
    members: AtomicUsize,
    state: Mutex<State>,
}

struct State {
    /// Cluster time minus monotonic time.
    offset_us: i64,
    target_us: i64,
    /// Monotonic time of the last slew.
    slewed_us: i64,
    /// Since when the target has been too far away to slew; monotonic time.
    far_since_us: Option<i64>,
    /// Since when this node asks its peers for their clocks; monotonic time.
    comparing_since_us: i64,
    /// See `is_agreed`.
    agreed: bool,
    reports: BTreeMap<u64, Report>,
    /// The latest stamp of any entry that this node has seen, in any group.
    seen_us: u64,
    /// The latest stamp that was refused because it is ahead.
    ahead_us: u64,
    refused: u64,
    /// When a refusal was last logged, in cluster time.
    refusal_logged_us: u64,
}

#[derive(Clone, Copy)]
struct Report {
    /// Its clock minus this node's monotonic time.
    offset_us: i64,
    /// Its cluster time minus this node's monotonic time; `None` until it has agreed on one.
    agreed_us: Option<i64>,
    heard_us: i64,
}

impl ClusterTime {
    /// Starts with this node's own clock. `members` includes this node.
    pub fn new(clock: Arc<dyn WallClock>, members: usize) -> Self {
        let offset_us = clock.now_us() as i64;
        let state = State {
            offset_us,
            target_us: offset_us,
            slewed_us: 0,
            far_since_us: None,
            comparing_since_us: 0,
            agreed: false,
            reports: BTreeMap::new(),
            seen_us: 0,
            ahead_us: 0,
            refused: 0,
            refusal_logged_us: 0,
        };
        Self {
            clock,
            start: Instant::now(),
            members: AtomicUsize::new(members),
            state: Mutex::new(state),
        }
    }

    /// Starts the time in which the clocks of all members are required. A new cluster may have
    /// waited long for its bootstrap.
    pub fn begin_comparing(&self) {
        self.state.lock().comparing_since_us = self.mono_us();
    }

    /// Sets the number of members, this node included.
    pub fn set_members(&self, members: usize) {
        self.members.store(members, Relaxed);
    }

    /// Whether the clocks of a quorum were compared since the start. Before that, cluster time is
    /// this node's own clock, which may be wrong, so it must not be used for stamps.
    pub fn is_agreed(&self) -> bool {
        self.state.lock().agreed
    }

    /// Cluster time for peers; 0 while it is not agreed.
    pub fn agreed_us(&self) -> u64 {
        if self.is_agreed() { self.now_us() } else { 0 }
    }

    /// Cluster time, in microseconds since the Unix epoch.
    pub fn now_us(&self) -> u64 {
        let mono_us = self.mono_us();
        self.state.lock().now_us(mono_us)
    }

    /// The time of this node's own clock.
    pub fn wall_us(&self) -> u64 {
        self.clock.now_us()
    }

    /// How far this node's own clock is ahead of cluster time, in microseconds; negative if it is
    /// behind.
    pub fn own_offset_us(&self) -> i64 {
        self.wall_us() as i64 - self.now_us() as i64
    }

    /// Records the stamp of an entry in any group. Later proposals of this node may depend on that
    /// entry, so they get a later stamp. A stamp far ahead of cluster time is refused, so that a
    /// group with a wrong time does not affect the others; this then returns false.
    pub fn observe(&self, at_us: u64) -> bool {
        let now_us = self.now_us();
        let mut state = self.state.lock();
        if state.agreed && is_ahead(at_us, now_us) {
            state.refuse(at_us, now_us);
            return false;
        }
        state.seen_us =
            if is_ahead(state.seen_us, now_us) { at_us } else { state.seen_us.max(at_us) };
        true
    }

    /// The latest observed stamp; 0 if there is none.
    pub fn observed_us(&self) -> u64 {
        let now_us = self.now_us();
        Some(self.state.lock().seen_us).filter(|seen_us| !is_ahead(*seen_us, now_us)).unwrap_or(0)
    }

    /// Waits until this node's proposals get later stamps than every entry that it has seen. While
    /// clocks are corrected, nodes disagree about the time for some seconds, and refuse each
    /// other's stamps. Does not wait for a stamp that is more than `CATCH_UP_MAX` ahead.
    pub async fn catch_up(&self) {
        loop {
            let now_us = self.now_us();
            let wait = {
                let mut state = self.state.lock();
                let wait = Duration::from_micros(state.ahead_us.saturating_sub(now_us));
                if !is_ahead(state.ahead_us, now_us) {
                    state.seen_us = state.seen_us.max(std::mem::take(&mut state.ahead_us));
                    return;
                }
                wait
            };
            if wait > CATCH_UP_MAX {
                return;
            }
            // Cluster time may be stepped meanwhile.
            tokio::time::sleep(wait.min(BEHIND_MAX)).await;
        }
    }

    /// Number of stamps that were refused because they were too far ahead.
    pub fn refused(&self) -> u64 {
        self.state.lock().refused
    }

    /// Records that a peer's clock showed `wall_us` in the middle of a call that took `round_trip`.
    /// `cluster_us` is what the peer takes for cluster time; 0 if it does not know that yet. A call
    /// that took more than 800 ms says too little about the clock, and is ignored.
    pub fn report(&self, node: u64, wall_us: u64, cluster_us: u64, round_trip: Duration) {
        if round_trip > ROUND_TRIP_MAX {
            return;
        }
        let mono_us = self.mono_us();
        let offset = |at_us: u64| at_us as i64 + (round_trip / 2).as_micros() as i64 - mono_us;
        let agreed_us = Some(cluster_us).filter(|at_us| *at_us > 0).map(offset);
        let report = Report { offset_us: offset(wall_us), agreed_us, heard_us: mono_us };
        self.state.lock().reports.insert(node, report);
    }

    /// Compares the clocks and corrects cluster time. Called at least once per round of pings.
    pub fn correct(&self) {
        let mono_us = self.mono_us();
        let wall_us = self.wall_us();
        let mut state = self.state.lock();
        state.slew(mono_us);
        let offsets = state.offsets(mono_us, wall_us);
        let members = self.members.load(Relaxed);
        let Some((earliest_us, latest_us)) = bounds(&offsets, members) else { return };
        if state.agreed {
            let ahead_us = state.others_us().filter(|other_us| {
                other_us.saturating_sub(state.offset_us) > BEHIND_MAX.as_micros() as i64
            });
            state.target_us = ahead_us.unwrap_or(state.offset_us).clamp(earliest_us, latest_us);
            state.step(mono_us);
        } else if offsets.len() >= members
            || mono_us - state.comparing_since_us >= STARTUP_WAIT.as_micros() as i64
        {
            state.agree(earliest_us, latest_us);
        }
    }

    /// Like [`Self::is_agreed`], for the leader of a group with this many voters. A group can have
    /// a quorum while most members are away: other shards may be down, or new nodes not started
    /// yet. After `QUORUM_WAIT`, as many clocks as that quorum are enough to begin.
    pub fn agree_among_voters(&self, voters: usize) -> bool {
        let mono_us = self.mono_us();
        let wall_us = self.wall_us();
        let mut state = self.state.lock();
        if !state.agreed && mono_us - state.comparing_since_us >= QUORUM_WAIT.as_micros() as i64 {
            let offsets = state.offsets(mono_us, wall_us);
            if let Some((earliest_us, latest_us)) =
                bounds(&offsets, voters.max(offsets.len() * 2 - 1))
            {
                state.agree(earliest_us, latest_us);
            }
        }
        state.agreed
    }

    fn mono_us(&self) -> i64 {
        self.start.elapsed().as_micros() as i64
    }
}

/// The range in which the time lies if any minority of the members has a wrong clock, from these
/// clocks in ascending order. `None` without a quorum. With all members' clocks, the range is the
/// median. If some are missing, the others can disagree, and it is unknown which of them are right.
fn bounds(offsets: &[i64], members: usize) -> Option<(i64, i64)> {
    let wrong_max = members - (members / 2 + 1).min(members);
    let other = offsets.len().checked_sub(wrong_max + 1).filter(|_| offsets.len() > members / 2)?;
    Some((*offsets.get(wrong_max.min(other))?, *offsets.get(wrong_max.max(other))?))
}

impl State {
    /// The recent clocks of the peers and this node's own, minus monotonic time; ascending.
    fn offsets(&mut self, mono_us: i64, wall_us: u64) -> Vec<i64> {
        let oldest_us = mono_us - REPORT_AGE_MAX.as_micros() as i64;
        self.reports.retain(|_, report| report.heard_us >= oldest_us);
        let mut offsets: Vec<i64> = self
            .reports
            .values()
            .map(|report| report.offset_us)
            .chain([wall_us as i64 - mono_us])
            .collect();
        offsets.sort_unstable();
        offsets
    }

    /// The latest cluster time of any peer, minus monotonic time.
    fn others_us(&self) -> Option<i64> {
        self.reports.values().filter_map(|report| report.agreed_us).max()
    }

    /// Begins with a time in this range. If no other node knows the time, it is better to be late
    /// than ahead of every correct clock.
    fn agree(&mut self, earliest_us: i64, latest_us: i64) {
        let begin_us = self.others_us().unwrap_or(earliest_us).clamp(earliest_us, latest_us);
        self.agreed = true;
        self.offset_us = begin_us;
        self.target_us = begin_us;
    }

    fn refuse(&mut self, at_us: u64, now_us: u64) {
        self.refused += 1;
        // An older stamp from far ahead has no effect any more.
        let is_old = self.ahead_us > now_us.saturating_add(CATCH_UP_MAX.as_micros() as u64);
        self.ahead_us = if is_old { at_us } else { self.ahead_us.max(at_us) };
        if now_us.abs_diff(self.refusal_logged_us) >= LOG_EVERY.as_micros() as u64 {
            self.refusal_logged_us = now_us;
            let seconds = at_us.saturating_sub(now_us) / 1_000_000;
            tracing::warn!(
                seconds,
                refused = self.refused,
                "entry timestamp ahead of cluster time; other groups ignore it"
            );
        }
    }

    fn now_us(&mut self, mono_us: i64) -> u64 {
        self.slew(mono_us);
        (mono_us + self.offset_us).max(0) as u64
    }

    fn slew(&mut self, mono_us: i64) {
        let step = (mono_us - self.slewed_us) / SLEW_PARTS;
        if step > 0 {
            self.offset_us += (self.target_us - self.offset_us).clamp(-step, step);
            self.slewed_us = mono_us;
        }
    }

    /// Steps to the target if it has been too far away for `STEP_AFTER`.
    fn step(&mut self, mono_us: i64) {
        let difference_us = self.target_us - self.offset_us;
        if difference_us.unsigned_abs() <= SLEW_MAX.as_micros() as u64 {
            self.far_since_us = None;
        } else if mono_us - *self.far_since_us.get_or_insert(mono_us)
            >= STEP_AFTER.as_micros() as i64
        {
            tracing::warn!(
                seconds = difference_us / 1_000_000,
                "cluster clocks corrected, cluster time follows"
            );
            self.offset_us = self.target_us;
            self.far_since_us = None;
        }
    }
}

#[cfg(test)]
mod tests;
