//! Simulated wall clocks with an offset, a drift and jumps.

use std::sync::atomic::{AtomicI64, Ordering::Relaxed};

use boxoffice_raft::env::WallClock;
use tokio::time::Instant;

/// 2027-01-01, in microseconds since the Unix epoch: the start of every run.
pub const BEGIN_US: u64 = 1_798_761_600_000_000;

/// An hour in microseconds.
pub const HOUR_US: i64 = 3_600_000_000;

/// The clock of a node. It survives crashes of the node.
pub struct Clock {
    origin: Instant,
    /// The offset that all clocks share until they are corrected, in microseconds.
    common_us: AtomicI64,
    /// The additional offset of this clock, in microseconds.
    ahead_us: AtomicI64,
    /// The drift of this clock, in microseconds per second.
    drift_us: AtomicI64,
}

impl Clock {
    /// A clock that has only the shared offset.
    pub fn new(origin: Instant, common_us: i64) -> Self {
        Self {
            origin,
            common_us: AtomicI64::new(common_us),
            ahead_us: AtomicI64::new(0),
            drift_us: AtomicI64::new(0),
        }
    }

    /// Removes the shared offset.
    pub fn correct(&self) {
        self.common_us.store(0, Relaxed);
    }

    /// Sets the additional offset, in microseconds, and the drift, in microseconds per second.
    pub fn set(&self, ahead_us: i64, drift_us: i64) {
        self.ahead_us.store(ahead_us, Relaxed);
        self.drift_us.store(drift_us, Relaxed);
    }

    /// Sets the clock to a time, in microseconds since the Unix epoch, and ends its drift.
    pub fn show(&self, now_us: u64) {
        self.set(0, 0);
        self.set(now_us as i64 - self.now_us() as i64, 0);
    }
}

impl WallClock for Clock {
    fn now_us(&self) -> u64 {
        let elapsed = i64::try_from(self.origin.elapsed().as_micros()).unwrap_or(i64::MAX);
        let ahead_us = self.common_us.load(Relaxed) + self.ahead_us.load(Relaxed);
        let shown = BEGIN_US as i64
            + elapsed
            + elapsed / 1_000_000 * self.drift_us.load(Relaxed)
            + ahead_us;
        shown.max(0) as u64
    }
}
