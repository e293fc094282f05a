//! Events with the former price policy `demand` work at feature level 2, and get scarcity at
//! level 3.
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
use crate::payments::questions::hold;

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
async fn events_by_demand_keep_working_and_get_scarcity_at_the_upgrade() {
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
    cluster.provider().spawn().and_then(|()| cluster.spawn(1)).expect("they start");
    cluster.wait_ready().expect("the node opens the data");
    let staff = cluster.client(1, Role::Admin);

    // At level 2, the sale keeps its policy, but nothing else gets it.
    let demand = price(&staff, sale).await["policy"].take();
    assert_eq!(demand["type"], "demand");
    let _ = change(&staff, sale, demand.clone()).await.expect(200);
    send_back(&staff, sale, &demand).await;
    let saved = shop::change(&staff, edited, &json!({"pricing": [demand]})).await.expect(200);
    assert_eq!(saved["pricing"], json!([scarcity(4_000)]));
    let refused = shop::change(&staff, edited, &json!({"pricing": [demand]})).await;
    let detail = refused.problem(422, "validation_failed")["errors"][0]["detail"].to_string();
    assert!(detail.contains("scarcity"), "{detail}");
    let copy = json!({"copy_of": sale, "starts_at": dated("YYYY-11-01T19:30:00Z")});
    let copy = shop::id(&staff.post("/event", &copy).await.expect(201));
    assert_eq!(price(&staff, &copy).await["policy"], scarcity(4_100));

    // The ledger cannot check the shown total yet, so the node does.
    let fan = cluster.client(1, Role::Customer);
    let other = shop::put_on_sale(&staff, &shop::Terms::free(1).priced(1_000)).await;
    let held = hold(&fan, &other, json!({"seats": [0]})).await;
    let pay = |total: u64| json!({"payment_method": shop::CARD_THAT_PAYS, "expect_total": total});
    let _ = fan.post(&format!("{held}/pay"), &pay(999)).await.problem(409, "price_changed");
    let _ = fan.post(&format!("{held}/pay"), &pay(1_000)).await.expect(200);

    let finalize = || cluster.command(&["cluster", "finalize", "--yes"]).status.success();
    eventually("the upgrade", TIMEOUT, async || finalize().then_some(())).await;

    // The entry keeps the price. The first step of the new rule knows the end of the sale.
    let changes = eventually("a step by scarcity", TIMEOUT, async || {
        Some(history(&staff, sale).await).filter(|changes| changes.len() > 3)
    });
    let [_, _, entry, step, ..] = &changes.await[..] else { unreachable!() };
    assert_eq!((&entry["from"], &entry["to"]), (&json!(4_100), &json!(4_100)));
    assert_eq!(entry["policy"], scarcity(4_100));
    assert!(step["to"].as_u64() > Some(4_100) && step["scarcity"]["ends_at"].is_string(), "{step}");
    assert_verified(&cluster.url(1), sale, 4).await;
    send_back(&staff, sale, &demand).await;
    let _ = change(&staff, sale, demand).await.problem(422, "validation_failed");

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

/// Sends a published event's terms and its first policy back, with another description.
async fn send_back(staff: &Client, event: &str, policy: &Value) {
    let read = staff.get(&format!("/event/{event}?consistency=linearizable")).await.expect(200);
    let fields = json!({
        "description": format!("After version {}.", read["version"]),
        "pricing": [policy],
        "refunds": read["refunds"],
    });
    let _ = shop::change(staff, event, &fields).await.expect(200);
}

async fn history(client: &Client, event: &str) -> Vec<Value> {
    let path = format!("/event/{event}/price/history?consistency=linearizable");
    client.get(&path).await.expect(200)["data"].as_array().expect("a list").clone()
}
