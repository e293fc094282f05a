//! Ends the process when a task or thread panics that a node cannot do without. Otherwise the node
//! would look healthy, while part of its work is never done again. A restart is always safe, and a
//! supervisor such as systemd does it.
//!
//! Work for a single request is not critical: its panic fails that request only.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::pin;
use std::sync::OnceLock;

static REPORT: OnceLock<fn(&str)> = OnceLock::new();

/// From now on, a panic of critical work aborts the process. `report` gets the reason of every
/// abort, and must write out the log. Tests and simulations do not call this, and see the panic
/// itself.
pub fn enable(report: fn(&str)) {
    REPORT.get_or_init(|| report);
}

/// Runs critical work on this thread.
pub fn run<T>(work: impl FnOnce() -> T) -> T {
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|panic| match REPORT.get() {
        Some(_) => abort("a background task panicked"),
        None => resume_unwind(panic),
    })
}

/// Makes a task critical.
pub async fn task<T>(work: impl Future<Output = T>) -> T {
    let mut work = pin!(work);
    std::future::poll_fn(|context| run(|| work.as_mut().poll(context))).await
}

/// Aborts the process, without losing the last lines of its log.
pub fn abort(reason: &str) -> ! {
    if let Some(report) = REPORT.get() {
        report(reason);
    }
    std::process::abort()
}
