//! Runs the simulator: all seeds must pass, some are run twice, and planted bugs must be found.

use std::ops::RangeInclusive;
use std::process::Command;

use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::sim::fault::{Fault, Leaders};
use boxoffice_tests::sim::options::{Layout, Options};

/// Runs the simulator on the one core that its permit reserves. Returns its output.
fn simulate(arguments: &[&str]) -> String {
    let _permit = permit(Load::Heavy);
    let output = Command::new(env!("CARGO_BIN_EXE_simulate"))
        .args(["--jobs", "1"])
        .args(arguments)
        .output()
        .expect("it was built with this test");
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(
        output.status.success(),
        "simulate {arguments:?}\n{text}\n{}",
        String::from_utf8_lossy(&output.stderr)
    );
    text
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "the simulator needs Linux")]
fn two_short_seeds_keep_every_promise() {
    let text = simulate(&["--from", "11", "--seeds", "2", "--secs", "1"]);
    assert!(text.contains("2 seeds, 0 broken"), "{text}");
}

/// The program fails if a sale, a payment or an e-mail is missing.
#[test]
#[ignore = "campaign"]
fn the_workloads_whose_instructions_are_counted_complete() {
    for workload in ["booking", "purchase"] {
        let text = simulate(&["--workload", workload, "--count", "2"]);
        assert!(text.starts_with("2 in ") && !text.starts_with("2 in 0 "), "{text}");
    }
    let text = simulate(&["--workload", "booking", "--count", "2", "--bytes"]);
    assert!(text.contains(" allocations of ") && !text.starts_with("0 "), "{text}");
}

#[test]
#[ignore = "long campaign"]
fn runs_with_shards_keep_every_promise_and_repeat() {
    for layout in [Layout::TwoShards, Layout::Growing] {
        let seed = (1..)
            .find(|seed| Options::draw(*seed, 3).layout == layout)
            .expect("a seed with that layout");
        let text =
            simulate(&["--from", &seed.to_string(), "--seeds", "1", "--secs", "3", "--twice"]);
        assert!(text.contains("1 seeds, 0 broken"), "{text}");
    }
}

/// Every 20th seed runs twice, and the hashes of all events must be equal. Fans must have
/// succeeded, or the checks of their orders would prove nothing.
fn assert_promises_are_kept(seeds: RangeInclusive<u64>) {
    let from = seeds.start().to_string();
    let count = seeds.count().to_string();
    let text = simulate(&["--from", &from, "--seeds", &count, "--secs", "3"]);
    assert!(text.contains(&format!("{count} seeds, 0 broken")), "{text}");
    for label in ["changes of seats: ", "exchanges: ", "exchanges between groups: "] {
        let successes = text.lines().find_map(|line| line.strip_prefix(label));
        assert!(successes.is_some_and(|successes| successes != "0"), "{text}");
    }
}

#[test]
#[ignore = "campaign"]
fn seeds_1_to_5_keep_every_promise() {
    assert_promises_are_kept(1..=5);
}

#[test]
#[ignore = "campaign"]
fn seeds_6_to_10_keep_every_promise() {
    assert_promises_are_kept(6..=10);
}

#[test]
#[ignore = "long campaign"]
fn seeds_11_to_45_keep_every_promise() {
    assert_promises_are_kept(11..=45);
}

#[test]
#[ignore = "long campaign"]
fn seeds_46_to_80_keep_every_promise() {
    assert_promises_are_kept(46..=80);
}

#[test]
#[ignore = "long campaign"]
fn bundles_keep_every_promise_with_and_without_shards() {
    for layout in [Layout::Whole, Layout::TwoShards] {
        let drawn = (1..).map(|seed| Options::draw(seed, 5));
        let mut has_sold = false;
        for options in drawn.filter(|one| one.has_bundle() && one.layout == layout).take(2) {
            let seed = options.seed.to_string();
            let text = simulate(&["--from", &seed, "--seeds", "1", "--secs", "5"]);
            assert!(text.contains("1 seeds, 0 broken"), "{text}");
            has_sold |= !text.contains("bundles: 0");
        }
        assert!(has_sold, "{layout:?}");
    }
}

/// Runs one seed of each lasting fault that has this effect on leaders.
fn assert_liveness(leaders: Leaders) {
    for fault in Fault::lasting() {
        if fault.promise().is_some_and(|promise| promise.leaders == leaders) {
            let text = simulate(&["--seeds", "1", "--fault", &fault.name()]);
            assert!(text.contains("1 seeds, 0 broken") && text.contains("; 1 faults"), "{text}");
        }
    }
}

#[test]
#[ignore = "long campaign"]
fn sales_go_on_while_a_leader_is_dead_or_silent() {
    assert_liveness(Leaders::FailOver);
}

#[test]
#[ignore = "long campaign"]
fn a_half_dead_leader_yields_and_gets_its_groups_back_after_a_minute() {
    assert_liveness(Leaders::Yield);
}

#[test]
#[ignore = "long campaign"]
fn a_shared_fault_or_a_wrong_clock_moves_no_leader() {
    assert_liveness(Leaders::Stay);
}

/// Runs one seed for each of these faults, sizes and nodes that are hit.
fn assert_liveness_at(sizes: &[(&str, &str, &str)]) {
    for (fault, size, hits) in sizes {
        let text = simulate(&["--seeds", "1", "--fault", fault, "--size", size, "--hits", hits]);
        assert!(text.contains("1 seeds, 0 broken"), "{text}");
    }
}

#[test]
#[ignore = "long campaign"]
fn the_others_sell_while_one_node_is_slow() {
    assert_liveness_at(&[
        ("round-trip", "150", "one"),
        ("round-trip", "450", "one"),
        ("round-trip", "900", "one"),
        ("bandwidth", "0.08", "one"),
        ("sync-time", "1500", "one"),
        ("pauses", "600", "one"),
    ]);
}

#[test]
#[ignore = "long campaign"]
fn all_nodes_sell_at_the_limits_of_the_supported_range() {
    assert_liveness_at(&[
        ("round-trip", "200", "all"),
        ("loss", "5", "all"),
        ("bandwidth", "5", "all"),
        ("sync-time", "100", "all"),
    ]);
}

#[test]
#[ignore = "long campaign"]
fn a_node_catches_up_over_a_slow_link() {
    assert_liveness_at(&[("slow-return", "5", "one"), ("slow-return", "0.5", "one")]);
}

#[test]
fn new_seeds_have_every_lasting_fault() {
    let drawn: Vec<_> = (1_000..1_500).filter_map(|seed| Options::draw(seed, 1).lasting).collect();
    assert!(Fault::lasting().iter().all(|fault| drawn.contains(fault)), "{drawn:?}");
}

#[test]
#[ignore = "long campaign"]
fn a_broken_seed_leaves_its_history_and_a_command_that_replays_it() {
    let _permit = permit(Load::Heavy);
    let dir = tempfile::tempdir().expect("a folder");
    let shell = |command: &str| {
        let output =
            Command::new("sh").args(["-c", command]).current_dir(&dir).output().expect("sh runs");
        assert!(!output.status.success(), "{output:?}");
        String::from_utf8_lossy(&output.stdout).into_owned()
    };
    let program = env!("CARGO_BIN_EXE_simulate");
    let text =
        shell(&format!("{program} --jobs 1 --seeds 3 --secs 2 --dir . --plant ack-before-commit"));
    let after = |label| text.lines().find_map(|line| line.trim().strip_prefix(label)).expect(&text);
    let history = std::fs::read_to_string(dir.path().join(after("history: "))).expect("a file");
    assert!(history.contains("WRONG") && history == shell(after("replay: ")), "{history}");
}

#[test]
#[ignore = "release campaign"]
fn every_planted_bug_is_found() {
    let text = simulate(&["--planted"]);
    println!("{text}");
    assert!(!text.contains("NOT FOUND"), "{text}");
    assert!(!text.contains("`hang`"), "a timeout proves none of the checks: {text}");
}

/// Takes the first seed in which the seat is sold twice if nobody notices the revert, so that the
/// test is known to reach that point.
#[test]
#[ignore = "long campaign"]
fn a_node_that_is_reverted_with_its_memory_sells_no_seat_twice() {
    let sells_twice_if_unnoticed = |seed: &String| {
        let _permit = permit(Load::Heavy);
        let arguments = ["--seed", seed, "--secs", "1", "--plant", "revert-unnoticed"];
        let output = Command::new(env!("CARGO_BIN_EXE_simulate"))
            .args(arguments)
            .output()
            .expect("it was built with this test");
        String::from_utf8_lossy(&output.stdout)
            .contains("sold before the revert: true, after it: true")
    };
    let seeds = (1..).filter(|seed| Options::draw(*seed, 1).revert).take(20);
    let mut runs = seeds
        .map(|seed| seed.to_string())
        .filter(sells_twice_if_unnoticed)
        .map(|seed| simulate(&["--seed", &seed, "--secs", "1"]));

    // A stand-in that lacks an entry which was sent but not yet written is refused before the first
    // sale.
    let text = runs
        .find(|text| text.contains("sold before the revert: true"))
        .expect("a seed that sells twice");
    assert!(text.contains("sold before the revert: true, after it: false"), "{text}");
}
