//! Runs the loops of the log, on their own threads or as tasks of a simulation.

use std::io;
use std::pin::Pin;
use std::thread;

use boxoffice_cluster_config::critical;

/// Starts the loops of the log.
pub trait Spawn {
    /// Runs a loop until it returns. It blocks on disk I/O and uses `tokio::time`.
    ///
    /// # Errors
    /// If the loop could not be started.
    fn spawn(
        &self,
        name: &'static str,
        work: Pin<Box<dyn Future<Output = ()> + Send>>,
    ) -> io::Result<()>;
}

/// One thread per loop: an fdatasync must not delay anything else.
#[derive(Clone, Copy, Debug, Default)]
pub struct Threads;

impl Spawn for Threads {
    fn spawn(
        &self,
        name: &'static str,
        work: Pin<Box<dyn Future<Output = ()> + Send>>,
    ) -> io::Result<()> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build()?;
        thread::Builder::new()
            .name(name.into())
            .spawn(move || runtime.block_on(critical::task(work)))?;
        Ok(())
    }
}
