//! The clock by which rate limits and allowances refill. Tests control it, so that a slow machine
//! gets no more requests through than a fast one, and a day takes no time.

use std::sync::OnceLock;
use std::time::Duration;

use tokio::time::Instant;

static TEST_CLOCK: OnceLock<Box<dyn Fn() -> Instant + Send + Sync>> = OnceLock::new();

/// Replaces the clock in the whole process, for ever. `elapsed` returns the time since this call,
/// and must never decrease. Only test programs call it, and only their first call counts.
pub fn control_refill(elapsed: impl Fn() -> Duration + Send + Sync + 'static) {
    let start = Instant::now();
    TEST_CLOCK.get_or_init(|| Box::new(move || start + elapsed()));
}

pub(super) fn now() -> Instant {
    TEST_CLOCK.get().map_or_else(Instant::now, |clock| clock())
}

pub(super) struct RefillClock;

impl governor::clock::Clock for RefillClock {
    type Instant = std::time::Instant;

    fn now(&self) -> Self::Instant {
        now().into_std()
    }
}
