//! Logs and counts the bugs that a node survives. Timeouts, races and shutdowns are not bugs.

use std::fmt::Display;
use std::panic::Location;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use futures::FutureExt;
use tokio::task::JoinError;

use crate::backend::{BackendResult, Failure};

static COUNT: AtomicU64 = AtomicU64::new(0);

/// Bugs since the process started.
pub fn count() -> u64 {
    COUNT.load(Relaxed)
}

/// Logs an error with the caller's location. `cause` must contain no personal data or secrets.
#[track_caller]
pub fn report(cause: impl Display) {
    report_at(Location::caller(), &cause);
}

/// Like [`report`], for a call that has changed nothing.
#[track_caller]
pub fn internal(cause: impl Display) -> Failure {
    report(cause);
    Failure::Internal
}

/// Like [`report`], for a write that may have taken effect.
#[track_caller]
pub fn unknown(cause: impl Display) -> Failure {
    report(cause);
    Failure::Unknown
}

/// Waits for a task, and reports its panic. The panic hook has already printed the message.
///
/// # Errors
/// `Internal` if the task panicked, `Overloaded` if a shutdown cancelled it.
#[track_caller]
pub fn joined<T>(
    task: impl Future<Output = Result<T, JoinError>>,
) -> impl Future<Output = BackendResult<T>> {
    let at = Location::caller();
    task.map(move |ended| match ended {
        Ok(value) => Ok(value),
        Err(error) if error.is_panic() => {
            report_at(at, &"a task panicked");
            Err(Failure::Internal)
        }
        Err(error) => {
            tracing::debug!(%at, %error, "task cancelled");
            Err(Failure::Overloaded(1_000))
        }
    })
}

#[cold]
fn report_at(at: &Location<'_>, cause: &dyn Display) {
    COUNT.fetch_add(1, Relaxed);
    tracing::error!(%at, %cause, "bug detected");
}
