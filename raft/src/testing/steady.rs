//! Lets days of steady time pass in a real process. libfaketime cannot: with a shifted monotonic
//! clock, timed waits never end.

use std::sync::OnceLock;
use std::time::Duration;

static SKIPPED: OnceLock<Box<dyn Fn() -> Duration + Send + Sync>> = OnceLock::new();

/// From now on, the steady time of all groups is ahead by `skipped`, which must never decrease.
pub fn control_steady_time(skipped: impl Fn() -> Duration + Send + Sync + 'static) {
    SKIPPED.get_or_init(|| Box::new(skipped));
}

/// Always zero in a release build.
pub(crate) fn skipped() -> Duration {
    SKIPPED.get().filter(|_| cfg!(debug_assertions)).map_or(Duration::ZERO, |skipped| skipped())
}
