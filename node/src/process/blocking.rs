//! File I/O and long computations on other threads, so that they do not delay requests.

use std::io;
use std::sync::LazyLock;

use boxoffice_api::backend::{BackendResult, Failure};
use boxoffice_api::bugs;
use futures::FutureExt;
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
/// Those of [`bugs::joined`].
#[track_caller]
pub fn compute<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> impl Future<Output = BackendResult<T>> + Send {
    bugs::joined(async move {
        if IS_SIMULATION.get() { Ok(work()) } else { tokio::task::spawn_blocking(work).await }
    })
}

/// Like [`compute`], for file I/O.
///
/// # Errors
/// The errors of `work`, or `Other` if it panicked or was cancelled.
#[track_caller]
pub fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> impl Future<Output = io::Result<T>> + Send {
    compute(work).map(|ended| ended.map_err(task_error)?)
}

/// Converts a failure of [`bugs::joined`] for callers that serve no request.
pub fn task_error(failure: Failure) -> io::Error {
    io::Error::other(match failure {
        Failure::Internal => "the task panicked",
        _ => "the task was cancelled",
    })
}

/// Computes on a thread with a low priority, which gets little CPU time while requests need it.
///
/// # Errors
/// Those of [`bugs::joined`], or `Internal` if the threads cannot be set up.
pub async fn in_background<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> BackendResult<T> {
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
    let threads = THREADS
        .as_ref()
        .map_err(|error| bugs::internal(format_args!("cannot start threads: {error}")))?;
    bugs::joined(threads.spawn_blocking(work)).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_panic_in_a_scan_is_counted_and_is_not_overload() {
        let before = bugs::count();
        let scan = || -> u64 { std::panic::resume_unwind(Box::new("a planted bug")) };
        assert_eq!(compute(scan).await, Err(Failure::Internal));
        assert!(bugs::count() > before);
    }
}
