//! Bugs that the simulator must find. This proves that its checks work.

use std::time::Instant;

use super::batch::{self, Job};

/// All planted bugs, each with a seed that found it. That seed is tried first, which saves minutes.
/// A change of the code can make it miss: the search then goes on with other seeds.
/// `raft/src/testing/planted` and `node/src/testing/planted` describe the bugs.
pub const BUGS: [(&str, u64); 39] = [
    ("skip-fsync", 3),
    ("ack-before-flush", 6),
    ("snapshot-not-synced", 48),
    ("snapshot-names-not-synced", 48),
    ("stale-reads", 2),
    ("read-without-quorum", 13),
    ("refused-vote-counts", 4),
    ("unknown-is-refused", 4),
    ("revert-unnoticed", 2),
    ("follower-skips", 2),
    ("snapshot-leaves-out", 3),
    ("local-clock", 2),
    ("holds-by-wall-time", 3),
    ("ack-before-commit", 2),
    ("forget-idempotency", 2),
    ("rounds-repeat", 6),
    ("join-before-commit", 1),
    ("number-not-checked", 15),
    ("threshold-before-commit", 1),
    ("draw-has-strangers", 1),
    ("draw-miscounts", 1),
    ("outbox-forgets", 2),
    ("double-charge", 4),
    ("events-ignored", 69),
    ("capture-forgotten", 3),
    ("exchange-drops-worth", 4),
    ("seat-change-forgotten", 4),
    ("archive-skips-replica", 8),
    ("archive-not-synced", 2),
    ("archive-ignores-changes", 8),
    ("archive-ignores-fence", 57),
    ("votes-without-archive", 57),
    ("recall-takes-old-file", 8),
    ("recall-overwrites", 8),
    ("late-refund-not-found", 8),
    ("archived-created-again", 8),
    ("refused-before-gone", 14),
    ("reply-without-time", 14),
    ("lost-write-is-503", 63),
];

/// The maximum number of seeds for each bug. Only about one seed in a hundred finds the rarest.
const SEEDS: u64 = 1_000;

/// Searches for each bug and prints a table. Returns whether all were found.
pub fn find_all(bugs: &[&str], from: u64, secs: u64, at_once: usize) -> anyhow::Result<bool> {
    println!("| bug | seed | found by | simulated seconds | seeds tried |\n|---|---|---|---|---|");
    let mut all_found = true;
    for bug in bugs {
        let since = Instant::now();
        let mut found = None;
        let mut tried = 0_u64;
        let job =
            |seed| Job { seed, secs, lasting: Default::default(), plant: Some((*bug).to_owned()) };
        let known = BUGS.iter().filter(|(name, _)| name == bug).map(|&(_, seed)| seed..seed + 1);
        for seeds in known.chain(std::iter::once(from..from + SEEDS)) {
            batch::all(seeds, at_once, 0, job, |seed, report| {
                tried += 1;
                if let Some((name, _, at_ms)) = report.violations.first()
                    && found.is_none()
                {
                    found = Some((seed, name.clone(), *at_ms));
                }
                found.is_none()
            })?;
            if found.is_some() {
                break;
            }
        }
        let is_found = found.is_some();
        match found {
            Some((seed, name, at_ms)) => {
                println!("| `{bug}` | {seed} | `{name}` | {:.1} | {tried} |", at_ms as f64 / 1000.0)
            }
            None => {
                println!("| `{bug}` | NOT FOUND in {tried} seeds, {:?} | | | |", since.elapsed())
            }
        }
        all_found &= is_found;
    }
    Ok(all_found)
}
