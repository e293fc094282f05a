//! Runs file I/O off the threads that drive consensus, or in place for simulations in one thread.

use std::io;

/// Runs `work` on a thread that may block, or in place if `inline` is set.
///
/// # Errors
/// The errors of `work`, or `Other` if it panicked.
pub async fn blocking<T: Send + 'static>(
    inline: bool,
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    if inline {
        return work();
    }
    tokio::task::spawn_blocking(work).await.map_err(io::Error::other)?
}
