//! The clock by which rate limits and allowances refill. Tests stop it, so that a slow machine gets
//! no more requests through than a fast one.

use std::sync::OnceLock;

use tokio::time::Instant;

static STOPPED_AT: OnceLock<Instant> = OnceLock::new();

/// Stops the refill in the whole process, for ever. Only test programs call it.
pub fn stop_refill() {
    STOPPED_AT.get_or_init(Instant::now);
}

pub(super) fn now() -> Instant {
    STOPPED_AT.get().copied().unwrap_or_else(Instant::now)
}

pub(super) struct RefillClock;

impl governor::clock::Clock for RefillClock {
    type Instant = std::time::Instant;

    fn now(&self) -> Self::Instant {
        now().into_std()
    }
}
