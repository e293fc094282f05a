//! How the threads and tasks of this process are scheduled.

use std::cell::Cell;
use std::io;
use std::time::{Duration, Instant};

use tokio::runtime::{Builder, Runtime};

thread_local! {
    /// When this thread of [`http_runtime`] last had nothing to do.
    static LAST_IDLE: Cell<Option<Instant>> = const { Cell::new(None) };
}

/// The runtime that serves clients.
///
/// # Errors
/// When its threads cannot be started.
pub fn http_runtime(threads: usize) -> io::Result<Runtime> {
    let mut builder = Builder::new_multi_thread();
    // Tasks wait in the global queue if a commit woke them, or if their thread has too many. By
    // default, new requests overtake them.
    builder.global_queue_interval(2);
    builder.on_thread_unpark(|| LAST_IDLE.set(Some(Instant::now())));
    builder.worker_threads(threads).enable_all().build()
}

/// How long the calling thread has been busy without a pause. A request that it handles now may
/// have waited that long. Zero outside of [`http_runtime`].
pub fn busy_for(now: Instant) -> Duration {
    LAST_IDLE.get().map_or(Duration::ZERO, |idle| now.saturating_duration_since(idle))
}

/// Selects the scheduling policy `SCHED_BATCH`: a thread that wakes up does not preempt a running
/// one. A node that is short of CPU then finishes its pending work before it switches to something
/// else, with fewer context switches, larger batches, and a quarter fewer calls of `fdatasync` per
/// sale. No thread waits longer than a time slice of some milliseconds, far below Raft's timers,
/// and with spare CPU nothing changes. Threads that are started later inherit the policy. If the
/// system refuses, the policy is unchanged.
#[allow(unsafe_code)] // Only libc has this system call.
pub fn favour_throughput() {
    #[cfg(target_os = "linux")]
    {
        let parameters = libc::sched_param { sched_priority: 0 };
        // SAFETY: the pointer is to a value that lives through the call, which only reads it; 0 is
        // the calling thread.
        if unsafe { libc::sched_setscheduler(0, libc::SCHED_BATCH, &raw const parameters) } != 0 {
            tracing::debug!(
                error = %std::io::Error::last_os_error(),
                "failed to change the scheduling policy"
            );
        }
    }
}

/// Adds to the nice value of the calling thread, from 0 to 19. Other systems than Linux would slow
/// the whole process, so nothing changes there, or if the system refuses.
pub fn lower_priority(nice: i32) {
    if cfg!(target_os = "linux") {
        let _ = rustix::process::nice(nice);
    }
}

/// Cores of this machine that the process may use.
pub fn cores() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_thread_is_busy_since_its_last_pause() {
        assert_eq!(busy_for(Instant::now()), Duration::ZERO, "not a thread of the runtime");
        let runtime = http_runtime(1).unwrap();
        let task = runtime.spawn(async {
            let before = Instant::now();
            // The thread has nothing to do while this sleeps, unless it was preempted until the
            // timer expired.
            while busy_for(before) > Duration::ZERO || LAST_IDLE.get().is_none() {
                tokio::time::sleep(Duration::from_millis(2)).await;
            }
            busy_for(Instant::now() + Duration::from_secs(1))
        });
        assert!(runtime.block_on(task).unwrap() >= Duration::from_secs(1));
    }
}
