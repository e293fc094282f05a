//! Limits how many tests run processes concurrently. Otherwise they would starve each other, which causes elections, timeouts and refusals
//! without any fault. Tests without processes need no permit.

use std::cell::RefCell;
use std::sync::{Arc, Condvar, Mutex, PoisonError, Weak};
use std::thread::available_parallelism;

/// The number of cores per test with a cluster of unoptimised nodes.
const CORES_PER_PERMIT: usize = 1;

static RUNNING: Mutex<usize> = Mutex::new(0);
static ENDED: Condvar = Condvar::new();

/// The permit to run processes. Dropping it lets the next test start.
pub struct Permit(());

/// Waits for a permit. A test that already has one gets the same again, so that it can run several clusters.
pub fn permit() -> Arc<Permit> {
    thread_local!(static HELD: RefCell<Weak<Permit>> = const { RefCell::new(Weak::new()) });
    HELD.with_borrow_mut(|held| {
        held.upgrade().unwrap_or_else(|| {
            let permit = Arc::new(Permit::acquire());
            *held = Arc::downgrade(&permit);
            permit
        })
    })
}

impl Permit {
    fn acquire() -> Self {
        let most = available_parallelism().map_or(1, |cores| cores.get().div_ceil(CORES_PER_PERMIT));
        let running = RUNNING.lock().unwrap_or_else(PoisonError::into_inner);
        *ENDED.wait_while(running, |running| *running >= most).unwrap_or_else(PoisonError::into_inner) += 1;
        Self(())
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        *RUNNING.lock().unwrap_or_else(PoisonError::into_inner) -= 1;
        ENDED.notify_one();
    }
}
