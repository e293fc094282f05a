//! File I/O and long computations on other threads, so that they do not delay requests.

use std::io;
use std::sync::LazyLock;

use tokio::runtime::{Builder, Runtime};

/// Nice value of the background threads, from 0 (normal priority) to 19 (lowest).
const NICE: i32 = 10;

thread_local! {
    /// Whether this thread runs a simulation, which must not depend on other threads.
    static IS_SIMULATION: std::cell::Cell<bool> = const { std::cell::Cell::new(false) };
}

/// From now on, tasks of this thread do their file I/O in place.
pub fn begin_simulation() {
    IS_SIMULATION.set(true);
}

/// Runs `work` on another thread.
///
/// # Errors
/// The errors of `work`, or `Other` if it panicked.
pub async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    if IS_SIMULATION.get() {
        return work();
    }
    tokio::task::spawn_blocking(work).await.map_err(io::Error::other)?
}

/// Computes on a thread with a low priority, which gets little CPU time while requests need it.
///
/// # Errors
/// `Other` if `work` panicked, or the threads cannot be set up.
pub async fn in_background<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> io::Result<T> {
    static THREADS: LazyLock<io::Result<Runtime>> = LazyLock::new(|| {
        let lower = || super::scheduling::lower_priority(NICE);
        Builder::new_current_thread()
            .thread_name("background")
            .max_blocking_threads(super::scheduling::cores())
            .on_thread_start(lower)
            .build()
    });
    if IS_SIMULATION.get() {
        return Ok(work());
    }
    THREADS.as_ref().map_err(io::Error::other)?.spawn_blocking(work).await.map_err(io::Error::other)
}
