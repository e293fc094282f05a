//! File I/O on a thread that may block, so that it does not delay requests.

use std::io;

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
pub async fn blocking<T: Send + 'static>(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> io::Result<T> {
    if IS_SIMULATION.get() {
        return work();
    }
    tokio::task::spawn_blocking(work).await.map_err(io::Error::other)?
}
