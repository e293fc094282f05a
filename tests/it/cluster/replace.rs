//! One command replaces a lost node, and a node is `active` only once it votes.

use std::fs;
use std::time::Duration;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::shop::{self, Terms};
use serde_json::Value;

use super::members::{is, listed};

fn start(nodes: u64) -> Cluster {
    Cluster::start(Options { nodes, takes_payments: false, ..Options::default() })
        .expect("the cluster starts")
}

#[tokio::test]
#[ignore = "long campaign"]
async fn one_command_replaces_a_lost_node_and_can_be_repeated() {
    let mut cluster = start(3);
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(20)).await;
    is(&cluster, 1, 3, "active").await;
    cluster.make_room().expect("a configuration");
    fs::remove_file(cluster.certificates().node(4).own.key).expect("removed");
    let key = cluster.certificates().ca().key;
    let dir = key.parent().expect("a folder").display().to_string();
    let config = cluster.config(1).display().to_string();
    let replace = |dir: &str, more: &[&str]| {
        let words = ["cluster", "replace", "3", "--config", &config, "--dir", dir, "-o", "json"];
        cluster.json(&[&words[..], more].concat())
    };
    let check_refused = |dir: &str, more: &[&str], reason: &str| {
        let error = replace(dir, more).expect_err("it is refused").to_string();
        assert!(error.contains(reason), "{error}");
    };

    check_refused(&dir, &["--yes", "--force"], "n3 is running");
    cluster.kill(3);
    let other = format!("{dir}-other");
    check_refused(&other, &["--yes"], "ca.key does not exist");
    let status = cluster.client(1, Role::Operator).get("/status").await.expect(200);
    let name = status["cluster"].as_str().expect("a name");
    cluster
        .json(&["cluster", "cert", "ca", "--dir", &other, "--cluster", name, "-o", "json"])
        .expect("another CA with the same name");
    check_refused(&other, &["--yes"], "not the key of this cluster's CA");
    let peer = cluster.peer_address(4);
    check_refused(&dir, &["--yes", "--peer", &peer, "--http", &cluster.url(2)], "already uses");
    check_refused(&dir, &[], "confirmation needed");
    assert_eq!(listed(&cluster, 1, 3).await["state"], "active");

    let http = cluster.url(4);
    let options = ["--yes", "--peer", &peer, "--http", &http, "--wait", "0"];
    let invited = replace(&dir, &options).expect("the successor is invited");
    assert_eq!(invited["node"], 4);

    // As if the command had ended before it received the invitation.
    let file = key.with_file_name("replace-n3.json");
    let mut saved: Value = serde_json::from_slice(&fs::read(&file).expect("read")).expect("JSON");
    saved["invitation"] = Value::Null;
    fs::write(&file, saved.to_string()).expect("written");
    assert_eq!(replace(&dir, &options).expect("it continues"), invited);

    let status = cluster.command(&["cluster", "status"]);
    let [table, notes] = [&status.stdout, &status.stderr].map(|text| String::from_utf8_lossy(text));
    assert!(table.contains("4  invited") && notes.contains("n4 is invited"), "{status:?}");

    // The launcher keeps all configurations in one folder.
    let written = key.parent().expect("a folder").with_file_name("n4");
    fs::copy(written.join("n4.invitation"), cluster.dir.join("n4.invitation")).expect("a copy");
    fs::remove_dir_all(&written).expect("it is the node's data directory here");
    cluster.spawn(4).expect("it joins and starts");
    assert_eq!(replace(&dir, &["--wait", "120"]).expect("it votes"), invited);
    assert!(listed(&cluster, 1, 5).await.is_null());
    cluster.kill(2);
    cluster.wait_ready().expect("n1 and n4 are a majority");
    let _ = shop::buy(&cluster.client(4, Role::Customer), &event, 0).await;

    cluster.kill(4);
    fs::remove_dir_all(cluster.data_dir(4)).expect("the disk is lost");
    cluster.spawn(2).and_then(|()| cluster.spawn(4)).expect("they start");
    let has_died = async || cluster.has_died(4).then_some(());
    shop::eventually("the used invitation to be refused", TIMEOUT, has_died).await;
    assert!(cluster.log(4).contains("boxoffice cluster replace 4"), "{}", cluster.log(4));
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_node_is_active_only_once_it_votes() {
    let mut cluster = start(1);
    is(&cluster, 1, 1, "active").await;
    cluster.add_node().expect("it joins");
    let first = shop::eventually("n2 to be active", Duration::from_secs(120), async || {
        Some(listed(&cluster, 1, 2).await).filter(|member| member["state"] == "active")
    })
    .await;
    assert_eq!(first["learner_groups"], 0, "{first}");

    // A dead node gets no votes back.
    cluster.json(&["cluster", "drain", "2", "--yes", "-o", "json"]).expect("it drains");
    cluster.kill(2);
    shop::eventually("n2 to be missed", Duration::from_secs(120), async || {
        (listed(&cluster, 1, 2).await["reachable"] == false).then_some(())
    })
    .await;
    let undone = cluster.command(&["cluster", "drain", "2", "--undo", "--yes", "--wait", "0"]);
    assert!(!undone.status.success(), "{undone:?}");
    assert_eq!(listed(&cluster, 1, 2).await["state"], "joining");
    let status = cluster.client(1, Role::Operator).get("/cluster/status").await.expect(200);
    assert_eq!(status["nodes"][1]["state"], "joining");
}
