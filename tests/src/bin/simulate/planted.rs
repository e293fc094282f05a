//! Bugs that the simulator must find. This proves that its checks work.

use std::time::Instant;

use super::batch::{self, Job};

/// All planted bugs. `raft/src/planted` and `node/src/planted` describe them.
pub const BUGS: [&str; 24] = [
    "skip-fsync",
    "ack-before-flush",
    "snapshot-not-synced",
    "snapshot-names-not-synced",
    "stale-reads",
    "read-without-quorum",
    "refused-vote-counts",
    "unknown-is-refused",
    "follower-skips",
    "snapshot-leaves-out",
    "local-clock",
    "holds-by-wall-time",
    "ack-before-commit",
    "forget-idempotency",
    "rounds-repeat",
    "join-before-commit",
    "number-not-checked",
    "threshold-before-commit",
    "draw-has-strangers",
    "draw-miscounts",
    "outbox-forgets",
    "double-charge",
    "free-without-answer",
    "capture-forgotten",
];

/// The maximum number of seeds for each bug.
const SEEDS: u64 = 200;

/// Searches for each bug and prints a table. Returns whether all were found.
pub fn find_all(bugs: &[&str], from: u64, secs: u64, at_once: usize) -> anyhow::Result<bool> {
    println!("| bug | seed | found by | simulated seconds | seeds tried |\n|---|---|---|---|---|");
    let mut all_found = true;
    for bug in bugs {
        let since = Instant::now();
        let (mut found, mut tried) = (None, 0_u64);
        let job = |seed| Job { seed, secs, plant: Some((*bug).to_owned()) };
        batch::all(from..from + SEEDS, at_once, 0, job, |seed, report| {
            tried += 1;
            if let Some((name, _, at_ms)) = report.violations.first()
                && found.is_none()
            {
                found = Some((seed, name.clone(), *at_ms));
            }
            found.is_none()
        })?;
        let is_found = found.is_some();
        match found {
            Some((seed, name, at_ms)) => println!("| `{bug}` | {seed} | `{name}` | {:.1} | {tried} |", at_ms as f64 / 1000.0),
            None => println!("| `{bug}` | NOT FOUND in {tried} seeds, {:?} | | | |", since.elapsed()),
        }
        all_found &= is_found;
    }
    Ok(all_found)
}
