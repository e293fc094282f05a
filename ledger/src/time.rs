//! Time in the ledger: timestamps that arrive with log entries, and intervals. The ledger cannot
//! read a clock.
//!
//! Each entry has a wall time and a steady time. Wall time decides whether a date has been reached
//! (a sale opens at ten) and records when something happened. It follows real clocks, so it can
//! jump ahead, and an operator can set it back. Steady time only advances: a duration, such as two
//! minutes, is measured in steady time.

use core::fmt;
use minicbor::{CborLen, Decode, Encode};

/// Wall time: microseconds since the Unix epoch, assigned by the leader.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen,
)]
#[cbor(transparent)]
pub struct Timestamp(#[n(0)] pub u64);

/// Steady time: the microseconds that have passed for a group, counted from the wall time of its
/// first entry. It never goes back. While clocks are right it is close to wall time. It does not
/// advance while the whole group is stopped.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen,
)]
#[cbor(transparent)]
pub struct Steady(#[n(0)] pub u64);

/// The times of an entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Now {
    /// The group's wall time, which is written into records. It goes back only when an operator
    /// corrects it.
    #[n(0)]
    pub at: Timestamp,
    /// The cluster time. It decides whether a date has been reached. It differs from `at` only
    /// after clocks were ahead and were corrected.
    #[n(1)]
    pub clock: Timestamp,
    #[n(2)]
    pub steady: Steady,
}

/// An interval in milliseconds.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen,
)]
#[cbor(transparent)]
pub struct Millis(#[n(0)] pub u64);

impl Timestamp {
    /// This time plus an interval. Saturates instead of wrapping.
    pub const fn plus(self, interval: Millis) -> Self {
        Self(self.0.saturating_add(interval.0.saturating_mul(1000)))
    }

    /// Whole milliseconds since the Unix epoch.
    pub const fn as_millis(self) -> u64 {
        self.0 / 1000
    }

    /// The interval from `earlier` to this time; zero if `earlier` is later.
    pub const fn since(self, earlier: Self) -> Millis {
        Millis(self.0.saturating_sub(earlier.0) / 1000)
    }
}

impl Steady {
    /// This time plus an interval. Saturates instead of wrapping.
    pub const fn plus(self, interval: Millis) -> Self {
        Self(self.0.saturating_add(interval.0.saturating_mul(1000)))
    }

    /// The interval from `earlier` to this time; zero if `earlier` is later.
    pub const fn since(self, earlier: Self) -> Millis {
        Millis(self.0.saturating_sub(earlier.0) / 1000)
    }
}

impl Now {
    /// The times of the next entry of the group: `now`, but steady time does not go back.
    pub fn next(self, now: Self) -> Self {
        Self { steady: now.steady.max(self.steady), ..now }
    }

    /// Clamps all times to these bounds, in microseconds.
    pub fn clamp(self, first_us: u64, last_us: u64) -> Self {
        let within = |us: u64| us.clamp(first_us, last_us);
        Self {
            at: Timestamp(within(self.at.0)),
            clock: Timestamp(within(self.clock.0)),
            steady: Steady(within(self.steady.0)),
        }
    }

    /// The wall time that corresponds to a steady time, rounded to half a second. For display only;
    /// no rule depends on it.
    ///
    /// The two times drift apart by microseconds from entry to entry. Only whole seconds of the
    /// difference count, so that a client that asks again, or asks another node, gets the same
    /// time.
    pub fn moment(self, steady: Steady) -> Timestamp {
        const SECOND_US: u64 = 1_000_000;
        let whole = |us: u64| us.saturating_add(SECOND_US / 2) / SECOND_US * SECOND_US;
        let ahead = whole(self.clock.0.saturating_sub(self.steady.0));
        let behind = whole(self.steady.0.saturating_sub(self.clock.0));
        Timestamp(steady.0.saturating_add(ahead).saturating_sub(behind))
    }
}

impl From<Timestamp> for Now {
    /// For groups whose clocks were always right: all times are equal.
    fn from(at: Timestamp) -> Self {
        Self { at, clock: at, steady: Steady(at.0) }
    }
}

impl Millis {
    pub const fn from_secs(seconds: u64) -> Self {
        Self(seconds.saturating_mul(1000))
    }

    pub const fn from_mins(minutes: u64) -> Self {
        Self::from_secs(minutes.saturating_mul(60))
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}us", self.0)
    }
}
