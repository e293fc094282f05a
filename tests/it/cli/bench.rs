//! The commands of `boxoffice-bench`: `book` sells all seats of an event, checks the result and
//! prints machine-readable figures. `overload`, `live`, `mix`, `visit` and `read` measure other
//! loads. `scale` counts the work of each node.

use std::sync::{Mutex, PoisonError};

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

/// Runs a benchmark that starts its own cluster, and returns its report.
fn run_with_own_cluster(args: &[&str]) -> String {
    // Clusters that start at the same moment would choose the same free ports.
    static TURN: Mutex<()> = Mutex::new(());
    let _turn = TURN.lock().unwrap_or_else(PoisonError::into_inner);
    let _permit = permit(Load::Heavy);
    let output = binary::bench().args(args).env("TMPDIR", binary::scratch()).output();
    let output = output.expect("the command runs");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{text}\n{}", String::from_utf8_lossy(&output.stderr));
    text.into_owned()
}

#[test]
#[ignore = "long campaign"]
fn buyers_of_a_bundle_get_the_tickets_of_17_dates() {
    // The command fails if a ticket is missing.
    let text = run_with_own_cluster(&["bundle", "--orders", "3", "--output", "json"]);
    println!("{text}");
    let run: Value = serde_json::from_str(&text).expect("one JSON object");
    assert_eq!([&run["dates"], &run["orders"]], [17, 3]);
    assert!(run["all_tickets_ms"]["p50"].as_u64() > run["payment_ms"]["p50"].as_u64(), "{run}");
}

#[test]
#[ignore = "long campaign"]
fn subscribers_get_their_links_while_others_buy() {
    // The command fails if a reservation or an e-mail is missing.
    let text = run_with_own_cluster(&["renewals", "--subscribers", "5", "--output", "json"]);
    let run: Value = serde_json::from_str(&text).expect("one JSON object");
    assert!(run["subscribers"] == 5 && run["tickets_meanwhile_ms"]["p50"].is_u64(), "{run}");
}

#[test]
#[ignore = "long campaign"]
fn every_step_of_breadth_succeeds_at_both_sizes() {
    // The command fails if a request is refused, or a worker does not finish.
    let text = run_with_own_cluster(&["breadth", "--orders", "10", "--output", "json"]);
    let steps: Vec<Value> = text.lines().flat_map(serde_json::from_str).collect();
    assert!(steps.len() > 20 && steps.iter().all(|step| step["growth"].is_f64()), "{text}");
}

/// The lines of the report of `visit` or `read`.
fn run_on_demo(args: &[&str]) -> Vec<Value> {
    let text = run_with_own_cluster(&[args, &["--clients", "2", "--output", "json"]].concat());
    text.lines().map(|line| serde_json::from_str(line).expect("a JSON object")).collect()
}

#[test]
#[ignore = "long campaign"]
fn visits_are_replayed_during_a_sale() {
    // The command checks each response, and that each live map is updated.
    let lines = run_on_demo(&["visit", "--seconds", "1", "--rate", "2", "--static-files"]);
    let run = &lines[0];
    assert!(run["visits"].as_u64() >= Some(2), "{run}");
    assert!(run["requests_per_visit"].as_u64() > Some(50), "{run}");
    assert!(run["node_cpu_us_per_visit"].as_u64() > Some(0), "{run}");
}

#[test]
#[ignore = "long campaign"]
fn pages_are_read_beside_a_bare_handler() {
    let rows = run_on_demo(&["read", "--rounds", "1", "--duration-ms", "50"]);
    let [event, .., bare] = &rows[..] else { panic!("{rows:?}") };
    assert_eq!([&event["page"], &bare["page"]], ["/event/{event}", "bare handler"]);
    assert_eq!(event["bytes"], bare["bytes"]);
    assert!(rows.iter().all(|row| row["per_second"].as_f64() > Some(0.0)), "{rows:?}");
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
    for args in [&["book"][..], &["mix"], &["rush"]] {
        assert_eq!(warnings(args), usize::from(cfg!(debug_assertions)), "{args:?}");
    }
    assert_eq!(warnings(&["--version"]), 0);
}

#[test]
#[ignore = "long campaign"]
fn the_busiest_of_six_nodes_applies_about_half_of_the_bookings() {
    let text = run_with_own_cluster(&["scale", "--nodes", "6", "--orders", "240"]);
    let share: f64 = text
        .split_whitespace()
        .last()
        .and_then(|word| word.parse().ok())
        .expect("the share is the last word");
    assert!((0.5..=0.65).contains(&share) && text.contains("6 nodes: 960 tickets"), "{text}");
}

#[test]
#[ignore = "long campaign"]
fn the_memory_of_each_node_is_reported_after_an_import() {
    let text = run_with_own_cluster(&["memory", "--events", "300", "--seconds", "1", "-o", "json"]);
    assert_eq!(text.lines().count(), 3, "{text}");
    for line in text.lines() {
        let node: Value = serde_json::from_str(line).expect("a JSON object a line");
        let bytes = |name: &str| node[name].as_u64().expect("a number");
        assert!(bytes("resident_bytes") > 0, "{node}");
        assert!(bytes("peak_bytes") > bytes("empty_bytes"), "{node}");
    }
}

#[test]
#[ignore = "long campaign"]
fn the_largest_plan_can_be_uploaded() {
    let plan = seating_plan::plan(seating_plan::SEATS_MAX).to_string();
    let imported = boxoffice_import::read_plan(plan.as_bytes(), Default::default());
    assert_eq!(imported.err().map(|error| error.to_string()), None);
}
