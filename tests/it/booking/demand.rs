//! Events with the former price policy `demand` get scarcity when their data rises to level 3.
//!
//! This build cannot set that policy, so the node starts from `tests/data/demand.tar.gz`, which
//! commit 918faec9 wrote. Its events have ten seats at 40 euros, between 20 and 80. `sale` has sold
//! five, and has risen to 41. `past` is archived, with the order `order`. The others are drafts.

use std::fs;
use std::path::Path;
use std::process::Command;

use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_ledger::command::Role;
use boxoffice_tests::binary;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::shop::{self, eventually};
use serde_json::{Value, json};

use super::prices::{assert_verified, change, price};
use crate::cluster::old_levels::RAISE;

fn options(folder: &Path) -> Options {
    Options {
        nodes: 1,
        groups: GroupCounts { events: 1, users: 1 },
        folder: Some(folder.into()),
        ..Options::default()
    }
}

fn scarcity(base: u64) -> Value {
    json!({"type": "scarcity", "base": base, "floor": 2_000, "ceiling": 8_000, "unit": 100})
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn events_by_demand_get_scarcity_at_the_upgrade() {
    let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
    let data = binary::source_tree().join("tests/data/demand.tar.gz");
    let mut tar = Command::new("tar");
    tar.args(["--no-same-owner", "-xzf"]).arg(data).arg("-C").arg(folder.path());
    assert!(tar.status().expect("tar runs").success());
    let ids = fs::read(folder.path().join("ids.json")).expect("it was unpacked");
    let ids: Value = serde_json::from_slice(&ids).expect("JSON");
    let [sale, past, order, edited, untouched] =
        ["sale", "past", "order", "edited", "untouched"].map(|of| ids[of].as_str().expect("an id"));
    let cluster = Cluster::prepare(options(folder.path())).expect("the configuration is written");
    cluster.provider().spawn().and_then(|()| cluster.spawn_with(1, &RAISE)).expect("they start");
    cluster.wait_ready().expect("the node opens the data");
    let staff = cluster.client(1, Role::Admin);

    // The entry keeps the price. The first step of the new rule knows the end of the sale.
    let changes = eventually("a step by scarcity", TIMEOUT, async || {
        Some(history(&staff, sale).await).filter(|changes| changes.len() > 2)
    });
    let [_, entry, step, ..] = &changes.await[..] else { unreachable!() };
    assert_eq!((&entry["from"], &entry["to"]), (&json!(4_100), &json!(4_100)));
    assert_eq!(entry["policy"], scarcity(4_100));
    assert!(step["to"].as_u64() > Some(4_100) && step["scarcity"]["ends_at"].is_string(), "{step}");
    assert_verified(&cluster.url(1), sale, 3).await;
    let demand = json!({"type": "demand"});
    let _ = change(&staff, sale, demand).await.problem(422, "validation_failed");
    let _ = shop::change(&staff, sale, &json!({"description": "New."})).await.expect(200);
    let copy = json!({"copy_of": sale, "starts_at": dated("YYYY-11-01T19:30:00Z")});
    let copy = shop::id(&staff.post("/event", &copy).await.expect(201));
    assert_eq!(price(&staff, &copy).await["policy"], scarcity(4_100));
    let saved = shop::change(&staff, edited, &json!({"description": "New."})).await.expect(200);
    assert_eq!(saved["pricing"], json!([scarcity(4_000)]));

    let draft = staff.get(&format!("/event/{untouched}")).await.expect(200);
    assert_eq!(draft["pricing"], json!([scarcity(4_000)]));
    let _ = staff.post(&format!("/event/{untouched}/publish"), &json!({})).await.expect(200);
    assert_eq!(price(&staff, untouched).await["history_from"]["policy"], scarcity(4_000));

    // A late refund brings the past event back.
    let refund = format!("/order/{order}/refund");
    let _ = staff.post(&refund, &json!({"amount": 100})).await.expect(201);
    assert_eq!(price(&staff, past).await["policy"]["type"], "scarcity");
    assert_verified(&cluster.url(1), past, 1).await;
    cluster.json(&["check", "ledger", "-o", "json"]).expect("the invariants hold");
}

async fn history(client: &Client, event: &str) -> Vec<Value> {
    let path = format!("/event/{event}/price/history?consistency=linearizable");
    client.get(&path).await.expect(200)["data"].as_array().expect("a list").clone()
}
