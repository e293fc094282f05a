//! Every node exports metrics for Prometheus. They reflect the activity of the cluster, and the
//! alerts and the dashboard use them correctly.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use boxoffice_tests::binary::source_tree;
use boxoffice_tests::cluster::{has_program, skip};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::shop::{self, Terms};

use crate::shared::{buyer, cluster, coordinator};

/// A node's metrics by name and labels.
async fn scrape(node: u64) -> BTreeMap<String, f64> {
    let reply = Client::at(&cluster().url(node)).get("/metrics").await;
    assert_eq!(reply.status, 200, "{}", reply.text);
    assert_eq!(
        reply.header("content-type"),
        Some("application/openmetrics-text; version=1.0.0; charset=utf-8")
    );
    assert!(reply.text.ends_with("# EOF\n"));
    let line = |line: &str| {
        let (name, value) = line.rsplit_once(' ').expect("a name and a value");
        (name.to_owned(), value.parse().unwrap_or_else(|_| panic!("{line}")))
    };
    reply.text.lines().filter(|line| !line.starts_with('#')).map(line).collect()
}

#[tokio::test]
async fn metrics_reflect_the_activity() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(4)).await;
    let before = [scrape(1).await, scrape(2).await, scrape(3).await];
    let buyer = buyer(2);
    let _ = shop::buy(&buyer, &event, 0).await;
    let _ = shop::hold(&buyer, &event, &[0]).await.problem(409, "seat_unavailable");
    for node in 1..=3 {
        let earlier = &before[node as usize - 1];
        // Other nodes apply the sale slightly later.
        shop::eventually("the sale in the numbers", TIMEOUT, async || {
            let now = scrape(node).await;
            let moved = |name: &str| {
                now.get(name).copied().unwrap_or(0.0) - earlier.get(name).copied().unwrap_or(0.0)
            };
            (moved("boxoffice_tickets_sold_total") >= 1.0
                && moved("boxoffice_holds_total{state=\"converted\"}") >= 1.0)
                .then_some(())
        })
        .await;
    }

    let now = scrape(2).await;
    let refused = "boxoffice_http_errors_total{code=\"seat_unavailable\"}";
    assert!(now[refused] > before[1].get(refused).copied().unwrap_or(0.0));
    for name in [
        "boxoffice_log_fsync_seconds_count",
        "boxoffice_apply_seconds_count",
        "boxoffice_process_cpu_seconds_total",
    ] {
        assert!(now[name] > 0.0, "{name}");
    }

    let groups = now.keys().filter(|name| name.starts_with("boxoffice_group_has_leader{")).count();
    assert!(groups > 2, "{now:?}");
    // Each group has exactly one leader, except during an election.
    shop::eventually("one leader a group", TIMEOUT, async || {
        let mut leaders = 0.0;
        for node in 1..=3 {
            let seen = scrape(node).await;
            leaders += seen
                .iter()
                .filter(|(name, _)| name.starts_with("boxoffice_group_is_leader{"))
                .map(|(_, is)| is)
                .sum::<f64>();
        }
        (leaders == groups as f64).then_some(())
    })
    .await;
}

/// The names of metrics in a text, which start with the product's prefix.
fn metrics_in(text: &str) -> BTreeSet<&str> {
    let words = text.split(|letter: char| !(letter.is_ascii_alphanumeric() || letter == '_'));
    words.filter(|word| word.starts_with("boxoffice_")).collect()
}

/// The text of a file in `ops`.
fn ops(name: &str) -> String {
    std::fs::read_to_string(source_tree().join("ops").join(name)).expect("it is there")
}

#[tokio::test]
async fn the_dashboard_and_the_alerts_use_metrics_that_exist() {
    let client = Client::at(&cluster().url(1));
    // A metric without any value is not listed. This refusal creates the last missing one.
    let _ = client.get("/event/evt_x").await.problem(404, "not_found");
    let text = client.get("/metrics").await.text;
    let mut known = BTreeSet::new();
    for line in text.lines().filter_map(|line| line.strip_prefix("# TYPE ")) {
        let (name, kind) = line.split_once(' ').expect("a name and a kind");
        known.extend(match kind {
            "counter" => vec![format!("{name}_total")],
            "histogram" => ["bucket", "count", "sum"].map(|part| format!("{name}_{part}")).to_vec(),
            _ => vec![name.to_owned()],
        });
    }

    let dashboard = ops("grafana.json");
    let alerts = ops("alerts.yml");
    for (file, least) in [(&dashboard, 25), (&alerts, 15)] {
        let expressions = file
            .lines()
            .filter_map(|line| line.trim().trim_start_matches('"').strip_prefix("expr"));
        let used: BTreeSet<&str> = expressions.flat_map(metrics_in).collect();
        assert!(used.len() >= least, "{used:?}");
        let missing: Vec<&&str> = used.iter().filter(|name| !known.contains(**name)).collect();
        assert!(missing.is_empty(), "no node measures {missing:?}\n{known:?}");
    }
}

#[test]
fn the_alerts_fire_when_they_should() {
    boxoffice_tests::budget::start_stopwatch();
    if !has_program("promtool") {
        return skip("promtool", "install promtool (Debian's package prometheus)");
    }
    for words in [["check", "rules", "alerts.yml"], ["test", "rules", "alerts-test.yml"]] {
        let done = Command::new("promtool")
            .args(words)
            .current_dir(source_tree().join("ops"))
            .output()
            .expect("it runs");
        let said = String::from_utf8_lossy(&done.stdout) + String::from_utf8_lossy(&done.stderr);
        assert!(done.status.success(), "{said}");
    }
}

#[test]
fn every_alert_is_explained_for_operators() {
    let alerts = ops("alerts.yml");
    let alerts: BTreeSet<&str> =
        alerts.lines().filter_map(|line| line.trim().strip_prefix("- alert: ")).collect();
    let guide =
        std::fs::read_to_string(source_tree().join("docs/emergencies.md")).expect("it is there");
    let explained: BTreeSet<&str> =
        guide.split('`').filter(|code| code.starts_with("Boxoffice")).collect();
    assert_eq!(explained, alerts);
}
