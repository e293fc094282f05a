//! Runs one seed in a separate process, so that no state remains from other runs, and a panic or a
//! hang affects only this one.

use std::sync::{Arc, Mutex, PoisonError};

use boxoffice_node::testing::sim::Idle;
use boxoffice_tests::sim::options::Options;
use boxoffice_tests::sim::run::{Outcome, run};
use boxoffice_tests::sim::trace::Violation;

#[cfg(target_os = "linux")]
use super::libc_overrides;

/// The stack size of the simulating thread, in bytes. Unoptimised futures are large.
pub const STACK_BYTES: usize = 64 << 20;

/// The messages of all panics. Without this, panics in tasks would go unnoticed.
static PANICS: Mutex<Vec<String>> = Mutex::new(Vec::new());

/// Runs a seed.
pub fn simulate(options: Options) -> anyhow::Result<Outcome> {
    std::panic::set_hook(Box::new(|panic| {
        let text = format!("{panic}").replace('\n', " ");
        PANICS.lock().unwrap_or_else(PoisonError::into_inner).push(text);
    }));

    // In memory, where a sync of a join list costs nothing.
    let dir = tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir())?;
    let idle = Arc::new(Idle::new(dir.path())?);
    let path = dir.path().to_owned();
    let thread = std::thread::Builder::new()
        .stack_size(STACK_BYTES)
        .spawn(move || in_thread(options, idle, &path))?;
    let mut outcome = thread.join().unwrap_or_else(|_| Ok(Outcome::default()))?;
    for detail in PANICS.lock().unwrap_or_else(PoisonError::into_inner).drain(..) {
        outcome.violations.push(Violation { name: "panic", detail, at_ms: outcome.simulated_ms });
    }
    Ok(outcome)
}

fn in_thread(options: Options, idle: Arc<Idle>, path: &std::path::Path) -> anyhow::Result<Outcome> {
    #[cfg(target_os = "linux")]
    libc_overrides::begin(options.seed);
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build()?;
    let outcome = runtime.block_on(async {
        #[cfg(target_os = "linux")]
        let _following = libc_overrides::follow_runtime();
        run(options, idle, path).await
    });
    // Remaining tasks no longer affect the result.
    runtime.shutdown_background();
    outcome
}
