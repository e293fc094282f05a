//! The commands of `boxoffice-bench`: `book` sells all seats of an event, checks the result and
//! prints machine-readable figures. `overload`, `live`, `mix` and `read` measure other loads.
//! `scale` counts the work of each node.

use boxoffice_bench::seating_plan;
use boxoffice_tests::binary;
use boxoffice_tests::budget::{Load, permit};
use serde_json::Value;

use crate::shared::cluster;

#[test]
#[ignore = "long campaign"]
fn all_seats_are_sold_and_checked() {
    let _permit = permit(Load::Heavy);
    for mode in ["closed", "open"] {
        let output = binary::bench()
            .args(["book", "--seats", "300", "--clients", "8", "--rate", "300", "--output", "json"])
            .args(["--mode", mode, "--config"])
            .arg(cluster().config(1))
            .output()
            .expect("the command runs");
        assert!(
            output.status.success(),
            "{}\n{}",
            String::from_utf8_lossy(&output.stdout),
            String::from_utf8_lossy(&output.stderr)
        );
        let run: Value = serde_json::from_slice(&output.stdout).expect("one JSON object");
        assert_eq!(
            (&run["sold"], &run["violations"], &run["wrong"]),
            (&300.into(), &serde_json::json!([]), &serde_json::json!({}))
        );
        assert!(run["refused"].as_u64() > Some(10), "{run}");
        assert!(run["server_cpu_seconds_per_10000_sold"].as_f64() > Some(0.0), "{run}");
        assert!(run["log_bytes_per_sold"].as_f64() > Some(100.0), "{run}");
    }
}

#[test]
#[ignore = "long campaign"]
fn an_overload_is_measured() {
    let _permit = permit(Load::Heavy);
    let output = binary::bench()
        .args([
            "overload",
            "--seats",
            "5000",
            "--clients",
            "2",
            "--warm-up",
            "0",
            "--seconds",
            "1",
            "--rounds",
            "1",
        ])
        .args(["--output", "json", "--config"])
        .arg(cluster().config(1))
        .output()
        .expect("the command runs");

    // The command also compares every node's seats with the acknowledged sales.
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let round: Value = serde_json::from_slice(&output.stdout).expect("one JSON object");
    assert!(
        ["best", "half", "twice"]
            .iter()
            .any(|sale| round[sale]["accepted_per_second"].as_f64() > Some(0.0)),
        "{round}"
    );
}

#[test]
#[ignore = "long campaign"]
fn pages_are_read_beside_a_bare_handler() {
    let _permit = permit(Load::Heavy);
    let output = binary::bench()
        .args([
            "read",
            "--seats",
            "500",
            "--clients",
            "4",
            "--rounds",
            "3",
            "--duration-ms",
            "200",
            "--output",
            "json",
            "--config",
        ])
        .arg(cluster().config(1))
        .output()
        .expect("the command runs");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{text}\n{}", String::from_utf8_lossy(&output.stderr));
    println!("{text}");
    let pages: Vec<Value> = text
        .lines()
        .map(|line| serde_json::from_str(line).expect("a JSON object a line"))
        .collect();
    assert_eq!(
        pages.iter().map(|page| page["page"].as_str().unwrap_or_default()).collect::<Vec<_>>(),
        ["event", "seat map"]
    );

    for page in pages {
        assert_eq!(page["node"]["rounds"].as_array().map(Vec::len), Some(3), "{page}");
        assert!(
            page["ratio"].as_f64() > Some(0.0) && page["node"]["done"].as_u64() > Some(0),
            "{page}"
        );
    }
}

#[test]
#[ignore = "long campaign"]
fn live_maps_and_mixed_loads_are_measured() {
    let _permit = permit(Load::Heavy);
    let run = |args: &[&str]| {
        let mut command = binary::bench();
        command.args(args).args(["--output", "json", "--config"]).arg(cluster().config(1));
        let output = command.output().expect("the command runs");
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        assert!(output.status.success(), "{text}\n{}", String::from_utf8_lossy(&output.stderr));
        serde_json::from_str::<Value>(&text).expect("one JSON object")
    };
    let live = run(&["live", "--sockets", "50", "--seats", "60", "--seconds", "1"]);
    assert_eq!(
        (&live["sold"], &live["violations"], &live["lost"]),
        (&60.into(), &serde_json::json!([]), &0.into()),
        "{live}"
    );

    // The final map of each reader was compared with the ledger. On a slow machine, readers may
    // start over and receive fewer deltas.
    assert!(
        live["deltas_received"].as_u64() > Some(0) && live["delay_ms"]["p99"].is_u64(),
        "{live}"
    );

    // If the machine is slow for the whole second, the measurement is repeated.
    let is_measured = (0..5).any(|_| {
        let mix = run(&[
            "mix",
            "--seconds",
            "1",
            "--rate",
            "3",
            "--seats",
            "500",
            "--clients",
            "2",
            "--readers",
            "8",
        ]);
        assert_eq!(mix["wrong"], serde_json::json!([]), "{mix}");
        mix["mix"]["latency_us"]["search"]["count"].as_u64() > Some(5)
            && mix["ratio"].as_f64() > Some(0.0)
    });
    assert!(is_measured, "looks are counted");
}

#[test]
fn benchmarks_warn_once_in_a_build_that_is_not_optimised() {
    boxoffice_tests::budget::start_stopwatch();
    let warnings = |args: &[&str]| {
        let output = binary::bench()
            .args(args)
            .env("BOXOFFICE_CONFIG", "missing.toml")
            .output()
            .expect("it runs");
        String::from_utf8_lossy(&output.stderr).matches("`cargo build --release").count()
    };
    for args in [&["book"][..], &["read"], &["rush"]] {
        assert_eq!(warnings(args), usize::from(cfg!(debug_assertions)), "{args:?}");
    }
    assert_eq!(warnings(&["--version"]), 0);
}

#[test]
#[ignore = "long campaign"]
fn the_busiest_of_six_nodes_applies_about_half_of_the_bookings() {
    let _permit = permit(Load::Heavy);
    let mut command = binary::bench();
    let output = command
        .args(["scale", "--nodes", "6", "--orders", "240"])
        .env("TMPDIR", binary::scratch())
        .output();
    let output = output.expect("the command runs");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{text}\n{}", String::from_utf8_lossy(&output.stderr));
    let share: f64 = text
        .split_whitespace()
        .last()
        .and_then(|word| word.parse().ok())
        .expect("the share is the last word");
    assert!((0.5..=0.65).contains(&share) && text.contains("6 nodes: 960 tickets"), "{text}");
}

#[test]
#[ignore = "long campaign"]
fn the_largest_plan_can_be_uploaded() {
    let plan = seating_plan::plan(seating_plan::SEATS_MAX).to_string();
    let imported = boxoffice_import::read_plan(plan.as_bytes(), Default::default());
    assert_eq!(imported.err().map(|error| error.to_string()), None);
}
