//! Runs the steps that the refusals print, unedited, with the real binaries of 0.2.0-dev.

use std::fs;
use std::path::Path;
use std::process::Command;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::Cluster;
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::shop::{eventually, id};
use boxoffice_tests::{binary, check::replicas_agree};
use tempfile::TempDir;

use super::freeze::{found, sell_in_presale, sell_with_candidate};
use super::{Build, check, refusal, sales, succeeded};
use crate::backup::{configs, refusal_of};
use crate::cluster::old_levels::RAISE;
use crate::corpus::read;

/// The commands among the steps of a refusal.
pub fn commands(error: &str) -> Vec<&str> {
    error.lines().filter_map(|line| line.strip_prefix("     ")).collect()
}

/// Its name needs quotes in a shell.
fn folder() -> TempDir {
    let mut builder = tempfile::Builder::new();
    builder.prefix("the house's $data ").tempdir_in(binary::scratch()).expect("a folder")
}

/// Runs the commands in the cluster's folder. `install` and the start of the nodes are the steps
/// without a command.
async fn follow(error: &str, cluster: &Cluster, install: impl FnOnce()) {
    println!("{error}");
    let commands = commands(error);
    let run = |command: &&str| {
        let mut shell = Command::new("sh");
        shell.args(["-c", command]).current_dir(&cluster.dir);
        succeeded(shell.env("OLD", &cluster.program.path).env("CONFIGS", configs(cluster)));
    };
    let start = commands.iter().position(|command| command.contains("backup activate"));
    let (before, after) = commands.split_at(start.expect("an activation"));
    before.iter().for_each(run);
    install();
    (1..=cluster.size())
        .for_each(|node| cluster.spawn_with(node, &RAISE).expect("the node starts"));
    cluster.wait_ready().expect("the cluster is ready");

    let (comparison, activation) = after.split_last().expect("commands");
    activation.iter().for_each(run);
    for node in 1..=cluster.size() {
        let operator = cluster.client(node, Role::Operator);
        eventually("the sales to open", TIMEOUT, async || {
            (operator.get("/backup").await.body["recovery"]["state"] == "open").then_some(())
        })
        .await;
    }
    run(comparison);
}

fn move_to(from: &Path, to: &Path) {
    fs::create_dir_all(to.parent().expect("a folder")).expect("it is created");
    fs::rename(from, to).expect("it is moved");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "release campaign"]
async fn the_steps_convert_a_node_of_99ab8576_after_a_clean_stop() {
    let folder = folder();
    let cluster = found(Build::Exchanges, folder.path(), 1);
    let frozen = sales::sell(&cluster, Build::Exchanges).await;
    cluster.stop(1).expect("it stops in order");
    follow(&refusal(&cluster, &[]).await, &cluster, || ()).await;
    check(&cluster, &frozen).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "release campaign"]
async fn the_steps_convert_three_killed_nodes_of_b9bdde1e() {
    let folder = folder();
    let cluster = found(Build::Bundles, folder.path(), 3);
    let frozen = sales::sell(&cluster, Build::Bundles).await;
    (1..=3).for_each(|node| cluster.kill(node));
    follow(&refusal(&cluster, &[]).await, &cluster, || ()).await;
    check(&cluster, &frozen).await;
    replicas_agree(&cluster).await.expect("all nodes have the same state");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "release campaign"]
async fn the_steps_convert_nodes_on_several_machines() {
    let folder = folder();
    let cluster = found(Build::Bundles, folder.path(), 3);
    let (event, orders) = sell_in_presale(&cluster).await;
    let in_folder = |name: &str, node| folder.path().join(format!("{name}/n{node}"));
    for node in 2..=3 {
        cluster.kill(node);
        move_to(&cluster.data_dir(node), &in_folder("copies", node));
    }
    let error = refusal(&cluster, &[]).await;
    move_to(&cluster.data_dir(1), &in_folder("copies", 1));

    let install = |node| move_to(&in_folder("restored", node), &cluster.data_dir(node));
    follow(&error, &cluster, || (1..=3).for_each(install)).await;
    assert_orders(&cluster, &event, &orders).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "release campaign"]
async fn the_steps_restore_a_backup_of_b9bdde1e() {
    let folder = folder();
    let cluster = found(Build::Bundles, folder.path(), 1);
    let (event, orders) = sell_in_presale(&cluster).await;
    fs::remove_dir_all(cluster.data_dir(1)).expect("it was there");
    let config = configs(&cluster);
    let (_, error) = refusal_of(&["restore", "--config", &config, "--into", &config]);
    follow(&error, &cluster, || ()).await;
    assert_orders(&cluster, &event, &orders).await;
}

/// 918faec9 has also extended the backup, or made a new one. Its sale is lost, and refunded.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "release campaign"]
async fn the_steps_recover_what_918faec9_has_written_to() {
    for (has_data, has_snapshot) in [(true, false), (true, true), (false, false)] {
        let folder = folder();
        let cluster = found(Build::Bundles, folder.path(), 1);
        let (event, orders) = sell_in_presale(&cluster).await;
        sell_with_candidate(&cluster).await;
        if has_snapshot {
            cluster.json(&["backup", "create", "-o", "json"]).expect("it takes snapshots");
        }
        cluster.kill(1);
        if has_data {
            follow(&refusal(&cluster, &[]).await, &cluster, || ()).await;
        } else {
            fs::remove_dir_all(cluster.data_dir(1)).expect("it was there");
            let (_, error) = refusal_of(&["verify", "--config", &configs(&cluster)]);
            let install = || move_to(&folder.path().join("restored/n1"), &cluster.data_dir(1));
            follow(&error, &cluster, install).await;
        }
        assert_orders(&cluster, &event, &orders).await;
        let recovery = cluster.client(1, Role::Operator).get("/backup").await.expect(200);
        assert_eq!(recovery["recovery"]["payments_refunded"], 1, "{recovery}");
    }
}

async fn assert_orders(cluster: &Cluster, event: &str, orders: &[serde_json::Value]) {
    let admin = cluster.client(1, Role::Admin);
    let listed = read(&admin, &format!("/event/{event}/order")).await;
    assert_eq!(listed["data"].as_array().map(Vec::len), Some(orders.len()), "{listed}");
    for old in orders {
        let now = read(&admin, &format!("/order/{}", id(old))).await;
        for field in ["total", "tickets", "state", "payment"] {
            assert_eq!(now[field], old[field]);
        }
    }
    cluster.json(&["check", "ledger", "-o", "json"]).expect("the invariants hold");
}
