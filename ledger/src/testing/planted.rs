//! The switch of the one planted bug that no wrapper around a ledger can cause.
//! `node/src/testing/planted` sets it.

use core::sync::atomic::{AtomicBool, Ordering::Relaxed};

static CREATES_ARCHIVED_EVENTS: AtomicBool = AtomicBool::new(false);

/// From now on, `CreateEvent` takes an archived event for a new one, in all ledgers of this
/// process.
pub fn create_archived_events() {
    CREATES_ARCHIVED_EVENTS.store(true, Relaxed);
}

pub(crate) fn creates_archived_events() -> bool {
    cfg!(debug_assertions) && CREATES_ARCHIVED_EVENTS.load(Relaxed)
}
