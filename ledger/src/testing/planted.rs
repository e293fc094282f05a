//! The switches of the planted bugs that no wrapper around a ledger can cause.
//! `node/src/testing/planted` sets them.

use core::sync::atomic::{AtomicBool, Ordering::Relaxed};

use crate::time::Millis;

static CREATES_ARCHIVED_EVENTS: AtomicBool = AtomicBool::new(false);
static KEEPS_SEATS: AtomicBool = AtomicBool::new(false);
static PROLONGS_HOLDS: AtomicBool = AtomicBool::new(false);
static SELLS_TWICE: AtomicBool = AtomicBool::new(false);

/// From now on, `CreateEvent` takes an archived event for a new one, in all ledgers of this
/// process.
pub fn create_archived_events() {
    CREATES_ARCHIVED_EVENTS.store(true, Relaxed);
}

pub(crate) fn creates_archived_events() -> bool {
    cfg!(debug_assertions) && CREATES_ARCHIVED_EVENTS.load(Relaxed)
}

/// From now on, the seats of a hold that ends stay held, in all ledgers of this process.
pub fn keep_seats_of_ended_holds() {
    KEEPS_SEATS.store(true, Relaxed);
}

pub(crate) fn keeps_seats_of_ended_holds() -> bool {
    cfg!(debug_assertions) && KEEPS_SEATS.load(Relaxed)
}

/// From now on, a hold lasts a second longer, in all ledgers of this process.
pub fn prolong_holds() {
    PROLONGS_HOLDS.store(true, Relaxed);
}

pub(crate) fn extra_hold_time() -> Millis {
    Millis::from_secs((cfg!(debug_assertions) && PROLONGS_HOLDS.load(Relaxed)).into())
}

/// From now on, a buyer can choose a seat that is sold, in all ledgers of this process.
pub fn sell_seats_twice() {
    SELLS_TWICE.store(true, Relaxed);
}

pub(crate) fn sells_seats_twice() -> bool {
    cfg!(debug_assertions) && SELLS_TWICE.load(Relaxed)
}
