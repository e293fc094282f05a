//! Ends a test program that hangs, whatever it waits for. Rust's test runner has no timeout.
//!
//! A program includes this file as the module `_deadline`. Tests start in the order of their names,
//! so the one below is the first. A run that selects tests may leave it out. `tests/it` runs for
//! much longer, and has a deadline for each test in `src/budget.rs`.

use std::io::Write;
use std::sync::Once;
use std::time::Duration;

const MINUTES: u64 = 15;

/// Starts the program's deadline. Further calls do nothing.
pub fn start() {
    static STARTED: Once = Once::new();
    STARTED.call_once(|| {
        std::thread::spawn(|| {
            std::thread::sleep(Duration::from_secs(60 * MINUTES));
            // The test runner would capture `eprintln!`, and never show it.
            let _ = writeln!(
                std::io::stderr(),
                "\nThe tests did not end in {MINUTES} minutes. Look above for one without a result."
            );
            std::process::exit(101);
        });
    });
}

#[test]
fn starts() {
    start();
}
