//! A bug in a rule costs one group, and no backup.

use boxoffice_cluster_config::backup::Backup;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use super::damage::wait_for_problems;
use crate::backup::{configs, json_of, other, shipped};

async fn wait_for_status(cluster: &Cluster, node: u64, path: &str, status: u16) {
    let client = cluster.client(node, Role::Operator);
    let responds = async || client.try_get(path).await.ok().filter(|got| got.status == status);
    shop::eventually(&format!("{status} for {path} on node {node}"), TIMEOUT, responds).await;
}

/// Every node refuses the halted event, stays in the load balancer, and sells a seat of the other.
async fn assert_only_one_is_closed(cluster: &Cluster, halted: &str, open: &str, first_seat: u32) {
    for (node, seat) in (1..=3).zip(first_seat..) {
        wait_for_status(cluster, node, &format!("/event/{halted}/seat"), 503).await;
        for path in ["/readyz", "/readyz/reads", &format!("/event/{open}")] {
            wait_for_status(cluster, node, path, 200).await;
        }
        wait_for_problems(cluster, node, "group_halted", true).await;
        let buyer = cluster.client(node, Role::Customer);
        assert_eq!(shop::try_hold(&buyer, halted, &[1]).await.expect("a response").status, 503);
        shop::buy(&buyer, open, seat).await;
    }
}

fn restart(cluster: &Cluster, nodes: &[u64]) {
    nodes.iter().for_each(|node| cluster.stop(*node).expect("the node still runs"));
    nodes.iter().for_each(|node| cluster.spawn(*node).expect("the node starts"));
}

#[tokio::test]
#[ignore = "campaign"]
async fn other_groups_sell_and_backups_go_on_until_a_fixed_version_resumes() {
    let place = tempfile::tempdir().expect("a folder");
    let dir = place.path().display().to_string();
    let backup = Backup { dir: Some(place.path().into()), ship_interval_s: 1, ..Backup::default() };
    let options =
        Options { backup, planted: "seat-13-panics,performer-panics", ..Options::default() };
    let mut cluster = Cluster::start(options).expect("the cluster starts");
    let coordinator = cluster.client(1, Role::Coordinator);
    let terms = Terms::free(14).priced(1_000);
    let halted = shop::put_on_sale(&coordinator, &terms).await;
    let mut open = halted.clone();
    while cluster.group_of_event(&open) == cluster.group_of_event(&halted) {
        open = shop::put_on_sale(&coordinator, &terms).await;
    }
    let buyer = cluster.client(1, Role::Customer);
    shop::buy(&buyer, &halted, 0).await;
    for node in 1..=3 {
        // This fills the page cache.
        wait_for_status(&cluster, node, &format!("/event/{halted}/seat"), 200).await;
    }

    assert_ne!(shop::try_hold(&buyer, &halted, &[13]).await.unwrap().status, 201);
    assert_only_one_is_closed(&cluster, &halted, &open, 0).await;
    restart(&cluster, &[1, 2, 3]);
    assert_only_one_is_closed(&cluster, &halted, &open, 3).await;
    let token = cluster.new_token(Role::Operator).token;
    let made = json_of(&["create", "--endpoint", &cluster.url(2), "--token", &token]);
    assert_eq!(made["state"], "done", "{made}");

    let performer = coordinator.try_post("/performer", &new_key(), &json!({"name": "Ada"})).await;
    assert_ne!(performer.unwrap().status, 201);
    for node in 1..=3 {
        wait_for_status(&cluster, node, "/backup?consistency=linearizable", 503).await;
    }
    assert_only_one_is_closed(&cluster, &halted, &open, 6).await;
    shipped(&cluster).await;

    let mut expected = [0; 14];
    (expected[0], expected[13]) = (2, 1);
    let restored = other(1, &cluster);
    json_of(&["restore", "--from", &dir, "--into", &configs(&restored)]);
    restored.spawn(1).expect("the node starts");
    restored.wait_ready().expect("it gets ready");
    let visitor = restored.anonymous_client(1);
    assert_eq!(shop::seat_states(&visitor, &halted, 14).await, expected);
    assert_eq!(shop::seat_states(&visitor, &open, 14).await[..9], [2; 9]);

    // The node that still has the bug is now the only one that halts.
    cluster.plant("");
    restart(&cluster, &[1, 2]);
    wait_for_status(&cluster, 3, "/readyz", 503).await;
    wait_for_status(&cluster, 3, "/readyz/reads", 503).await;
    restart(&cluster, &[3]);
    cluster.wait_ready().expect("all nodes are ready");
    assert_eq!(shop::seat_states(&buyer, &halted, 14).await, expected);
    shop::buy(&buyer, &halted, 1).await;
    wait_for_problems(&cluster, 3, "group_halted", false).await;
}
