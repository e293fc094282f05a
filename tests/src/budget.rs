//! Limits how many tests run processes concurrently. Otherwise they would starve each other, which
//! causes elections, timeouts and refusals without any fault. Tests without processes need no
//! permit. Also measures and limits the time of each test.

use std::cell::{Cell, RefCell};
use std::fs::File;
use std::io::Write;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Condvar, Mutex, PoisonError, Weak};
use std::thread::available_parallelism;
use std::time::{Duration, Instant};

/// A test that takes longer than this hangs. The feature's build also runs the long campaigns.
const DEADLINE: Duration = Duration::from_mins(if cfg!(feature = "campaign") { 45 } else { 15 });

/// What a test needs, in quarters of a core.
#[derive(Clone, Copy)]
pub enum Load {
    /// A cluster that gets one request after another, and mostly waits for timers.
    Light = 2,
    /// Fault tests, one job of the simulator, a browser, or a load generator.
    Heavy = 4,
}

static USED: Mutex<usize> = Mutex::new(0);
static ENDED: Condvar = Condvar::new();

/// The permit to run processes. Dropping it lets the next test start.
pub struct Permit(Load);

/// Waits for a permit. A test that already has one gets the same again, so that it can run several
/// clusters.
pub fn permit(load: Load) -> Arc<Permit> {
    thread_local!(static HELD: RefCell<Weak<Permit>> = const { RefCell::new(Weak::new()) });
    HELD.with_borrow_mut(|held| {
        held.upgrade().unwrap_or_else(|| {
            let permit = Arc::new(Permit::acquire(load));
            *held = Arc::downgrade(&permit);
            permit
        })
    })
}

impl Permit {
    fn acquire(load: Load) -> Self {
        // Light tests must not overtake a heavy one that waits.
        static TURN: Mutex<()> = Mutex::new(());
        let _turn = TURN.lock().unwrap_or_else(PoisonError::into_inner);
        let capacity = 4 * available_parallelism().map_or(1, usize::from);
        let used = USED.lock().unwrap_or_else(PoisonError::into_inner);
        *ENDED
            .wait_while(used, |used| *used + load as usize > capacity)
            .unwrap_or_else(PoisonError::into_inner) += load as usize;
        STOPWATCH.with(|stopwatch| stopwatch.had_permit.set(true));
        Self(load)
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        *USED.lock().unwrap_or_else(PoisonError::into_inner) -= self.0 as usize;
        ENDED.notify_one();
    }
}

/// Measures this test from the first call to its end, and appends `SECONDS NAME` to the file that
/// `TEST_TIMES` names. If the test misses its deadline, the whole test program fails.
pub fn start_stopwatch() {
    STOPWATCH.with(|_| ());
}

thread_local! {
    static STOPWATCH: Stopwatch = Stopwatch {
        since: Instant::now(),
        test: std::thread::current().name().map(str::to_owned),
        had_permit: Cell::new(false),
        _watchdog: start_watchdog(),
    };
}

struct Stopwatch {
    since: Instant,
    test: Option<String>,
    /// `.ci/budgets` counts these tests.
    had_permit: Cell<bool>,
    _watchdog: mpsc::Sender<()>,
}

/// Ends this process unless the result is dropped in time. A single thread cannot be stopped.
fn start_watchdog() -> mpsc::Sender<()> {
    let (running, ended) = mpsc::channel();
    let test = std::thread::current();
    std::thread::spawn(move || {
        if ended.recv_timeout(DEADLINE) == Err(RecvTimeoutError::Timeout) {
            let name = test.name().unwrap_or("a test");
            let _ = writeln!(std::io::stderr(), "\n*** {name} did not end within {DEADLINE:?} ***");
            // Unlike an exit, this keeps the files of the shared cluster.
            std::process::abort();
        }
    });
    running
}

impl Drop for Stopwatch {
    fn drop(&mut self) {
        if let (Some(path), Some(test)) = (std::env::var_os("TEST_TIMES"), &self.test) {
            let kind = if self.had_permit.get() { " (own processes)" } else { "" };
            let line = format!("{:6.1} {test}{kind}\n", self.since.elapsed().as_secs_f64());
            let _ = File::options()
                .create(true)
                .append(true)
                .open(path)
                .and_then(|mut file| file.write_all(line.as_bytes()));
        }
    }
}
