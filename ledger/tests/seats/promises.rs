//! Plays a small house with everything that buyers, staff, the provider and the workers can do, and
//! checks the promises of `docs/guarantees.md`. A failure shrinks to a case for the text tables.
//!
//! `PROMISES_SECONDS=1800` tries new seeds for that long, from `PROMISES_SEED` or else the time.
//! `PROMISES_SEED` alone plays that one seed. Odd seeds have bundles.
//!
//! ```text
//! generator -> actions -> theatre -> lines -> the ledgers -> steps -> checks
//!                          |                                  |        ^
//!                         workers <-> provider               books ----+
//! ```

mod books;
mod bundle_worker;
mod checks;
mod coverage;
mod generator;
mod provider;
mod shrink;
mod theatre;
mod workers;

use std::time::{Instant, UNIX_EPOCH};

use coverage::Coverage;
use generator::Generator;
use theatre::{Action, Theatre};

/// The fixed seeds go on beyond the first number until the rarest situations have occurred. Every
/// change of the generator moves those to other seeds.
const SEEDS_MIN: u64 = 24;
const SEEDS_MAX: u64 = 100;
const ACTIONS_PER_SEED: usize = 200;

#[test]
fn no_fan_loses_a_ticket_or_money() {
    let setting = |name| std::env::var(name).ok().map(|text| text.parse::<u64>().unwrap());
    match (setting("PROMISES_SEED"), setting("PROMISES_SECONDS")) {
        (None, None) => play_fixed_seeds(),
        (first, seconds) => {
            let first = first.unwrap_or_else(|| UNIX_EPOCH.elapsed().unwrap().as_secs() * 1000);
            explore(first, seconds.unwrap_or(0));
        }
    }
}

#[test]
fn a_history_is_a_case_for_the_tables() {
    let mut theatre = Theatre::new();
    Generator::new(1).play(&mut theatre, &mut Vec::new()).ok();
    assert_eq!(crate::tables::run(&theatre.case("any"), "history").1, [""; 0]);
}

fn play_fixed_seeds() {
    let mut covered: Coverage = (0..SEEDS_MIN).flat_map(play).collect();
    for seed in SEEDS_MIN..SEEDS_MAX {
        if coverage::missing(covered.clone()).is_empty() {
            return println!("{seed} seeds have covered everything");
        }
        covered.extend(play(seed));
    }
    panic!("{:?} never succeeded: generate them, or give a reason", coverage::missing(covered));
}

fn explore(first: u64, seconds: u64) {
    let begun = Instant::now();
    for seed in first.. {
        play(seed);
        if begun.elapsed().as_secs() >= seconds {
            return println!("seeds {first} to {seed} kept the promises");
        }
    }
}

fn play(seed: u64) -> Coverage {
    let mut theatre = Theatre::new();
    let mut actions = Vec::<Action>::new();
    if let Err(broken) = Generator::new(seed).play(&mut theatre, &mut actions) {
        panic!("PROMISES_SEED={seed} breaks a promise:\n\n{}", shrink::to_case(actions, &broken));
    }
    theatre.coverage
}
