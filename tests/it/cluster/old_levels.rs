//! Data of feature levels 1 and 2: a node refuses it until the operator lets it rise, and sells
//! nothing before that. The data is the frozen corpus of 0.1.0 or 0.2.0-rc.1.

use std::path::Path;
use std::process::Command;

use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_tests::binary;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::people::{self, as_person, log_in};
use boxoffice_tests::shop::{self, eventually};
use serde_json::{Value, json};

use crate::backup::clusters::files_in;
use crate::backup::{activated, configs, json_of};
use crate::houses::Build;

pub const RAISE: [(&str, &str); 1] = [("BOXOFFICE_RAISE_FEATURE_LEVEL", "true")];

/// Unpacks the corpus of a feature level, and prepares a cluster whose first node has its data.
/// Returns the frozen responses too.
pub fn unpack(folder: &Path, level: u32, nodes: u64) -> (Cluster, Value) {
    let version = FeatureLevel(level).version().expect("a known level");
    let corpus = binary::source_tree().join("tests/data/corpus").join(version);
    crate::corpus::tar("-xzf", &corpus, folder, &["--no-same-owner"]);
    let groups = GroupCounts { events: 1, users: 1 };
    let options = Options { nodes, groups, folder: Some(folder.into()), ..Options::default() };
    let cluster = Cluster::prepare(options).expect("the configurations are written");
    cluster.provider().spawn().expect("the provider starts");
    let frozen = std::fs::read(corpus.join("responses.json")).expect("it is there");
    (cluster, serde_json::from_slice(&frozen).expect("JSON"))
}

/// Restores the backup of that corpus into three nodes, which do not run yet.
fn restore(folder: &Path, level: u32) -> (Cluster, Value) {
    let (cluster, frozen) = unpack(folder, level, 3);
    std::fs::remove_dir_all(cluster.data_dir(1)).expect("it was unpacked");
    let [from, key] = ["backups", "backup-key"].map(|name| folder.join(name).display().to_string());
    json_of(&["restore", "--from", &from, "--key-file", &key, "--into", &configs(&cluster)]);
    (cluster, frozen)
}

/// Checks that a node without the option prints the steps, and changes nothing.
async fn assert_refused(cluster: &Cluster, node: u64, level: u32) {
    let before = files_in(&cluster.data_dir(node));
    let mut check = Command::new(binary::boxoffice());
    check.args(["config", "check", "--config"]).arg(cluster.config(node));
    let refusal = check.output().expect("it runs").stderr;
    assert!(String::from_utf8_lossy(&refusal).contains("Stop all nodes"), "ops/install needs it");
    assert!(check.envs(RAISE).output().expect("it runs").status.success());

    let logged = cluster.log(node).len();
    cluster.spawn(node).expect("it starts");
    eventually("its end", TIMEOUT, async || cluster.has_died(node).then_some(())).await;
    let log = cluster.log(node).split_off(logged);
    assert!(log.contains(&format!("is at feature level {level}")), "{log}");
    assert_eq!(log.contains("cluster finalize"), level == 2, "{log}");
    for step in ["backup create", "Stop all nodes", "serve --raise-feature-level"] {
        assert!(log.contains(step), "{log}");
    }
    assert!(files_in(&cluster.data_dir(node)) == before, "the data has changed");
}

async fn level_of(cluster: &Cluster, node: u64) -> Value {
    cluster.client(node, Role::Operator).get("/status").await.expect(200)["feature_level"].take()
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn old_data_needs_the_option_once_and_rises_only_to_level_3() {
    for level in [1, 2] {
        rises_with_the_option(level).await;
    }
}

async fn rises_with_the_option(level: u32) {
    let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
    let (cluster, frozen) = unpack(folder.path(), level, 1);
    assert_refused(&cluster, 1, level).await;
    let book = cluster.data_dir(1).join("peers");
    let old_book = std::fs::read(&book).expect("it is there");
    std::fs::remove_file(&book).expect("it is there");
    assert_refused(&cluster, 1, level).await;

    cluster.spawn_with(1, &RAISE).and_then(|()| cluster.wait_ready()).expect("it rises");
    // Level 1 tells no owner of a new API key, and that rule is one of a user group.
    let (owner, olga) = people::organiser(&cluster, 1).await;
    let _ = owner.post("/key", &json!({"name": "Shop", "scopes": ["events"]})).await.expect(201);
    cluster.email_with(&olga.email, "new API key").await.expect("an e-mail");
    shop::buy(&cluster.client(1, Role::Customer), text(&frozen["event"]), 1).await;
    // A kill just after the rise leaves the book as it was.
    cluster.kill(1);
    std::fs::write(&book, old_book).expect("it is written");
    cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("it needs no option");

    cluster.kill(1);
    cluster.spawn_with(1, &RAISE).and_then(|()| cluster.wait_ready()).expect("it starts");
    let admin = cluster.client(1, Role::Admin);
    let upgrade = admin.post("/cluster/finalize", &json!({"dry_run": true})).await.expect(200);
    assert_eq!(upgrade["previous_level"], 3);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_restored_cluster_of_level_1_sells_nothing_until_its_dead_node_is_removed() {
    sells_nothing_until_its_dead_node_is_removed(1).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_restored_cluster_of_level_2_sells_nothing_until_its_dead_node_is_removed() {
    sells_nothing_until_its_dead_node_is_removed(2).await;
}

async fn sells_nothing_until_its_dead_node_is_removed(level: u32) {
    let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
    let (mut cluster, frozen) = restore(folder.path(), level);
    assert_refused(&cluster, 1, level).await;
    let start_and_wait_for_node_3 = async |nodes: &[u64]| {
        nodes.iter().for_each(|node| cluster.spawn_with(*node, &RAISE).expect("it starts"));
        for visitor in [1, 2].map(|node| cluster.anonymous_client(node)) {
            eventually("reads, and the wait for node 3", TIMEOUT, async || {
                let has_reads = visitor.try_get("/readyz/reads").await.ok()?.status == 200;
                let why = visitor.try_get("/readyz").await.ok()?.text;
                (has_reads && why.contains("waits for n3:")).then_some(())
            })
            .await;
        }
    };
    start_and_wait_for_node_3(&[1, 2]).await;
    cluster.stop(2).expect("it stops in order");
    assert_refused(&cluster, 2, level).await;
    start_and_wait_for_node_3(&[2]).await;

    cluster.json(&["backup", "activate", "--yes", "-o", "json"]).expect("it is activated");
    let event = text(&frozen["event"]);
    let visitor = cluster.anonymous_client(1);
    let session = log_in(&visitor, text(&frozen["staff"]["email"]), text(&frozen["password"]));
    let staff = as_person(&visitor, &session.await.expect(201));
    let orders = staff.get(&format!("/event/{event}/order")).await.expect(200);
    let refund = format!("/order/{}/refund", shop::id(&orders["data"][0]));
    for (path, body) in [
        (refund, json!({"amount": 100})),
        (format!("/event/{event}/hold"), json!({"seats": [1]})),
        ("/key".into(), json!({"name": "Shop", "scopes": ["events"]})),
    ] {
        let reply = staff.try_post(&path, &new_key(), &body).await.expect("a response");
        assert_eq!((reply.status, text(&reply.body["code"])), (503, "upgrading"), "{path}");
        assert!(reply.text.contains("until all nodes run the new version"), "{}", reply.text);
    }
    let report = String::from_utf8_lossy(&cluster.command(&["doctor"]).stdout).into_owned();
    assert!(report.contains("waits for n3") && report.contains("cluster remove"), "{report}");
    let status = cluster.client(1, Role::Operator).get("/cluster/status").await.expect(200);
    assert_eq!(status["verdict"], "upgrading");
    assert_eq!(level_of(&cluster, 1).await, level);

    cluster.json(&["cluster", "remove", "3", "--yes", "-o", "json"]).expect("it is removed");
    cluster.wait_ready().expect("the others rise");
    activated(&cluster, &[1, 2], &[]).await;
    let joined = cluster.add_node().expect("it joins without the option");
    cluster.wait_ready().expect("it gets ready");
    assert_eq!(level_of(&cluster, joined).await, 3);
    shop::buy(&cluster.client(joined, Role::Customer), event, 1).await;
}

/// The house went from 0.2.0-rc.1 to 0.2.0, and has not finalized that.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn an_unfinalized_cluster_of_0_2_0_keeps_selling_and_rolls_on_from_level_3() {
    let release = Build::Release.binary();
    for finalizes in [true, false] {
        let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
        let (cluster, frozen) = restore(folder.path(), 2);
        let start_release = |node| cluster.spawn_program(node, &release, None).expect("it starts");
        (1..=3).for_each(start_release);
        cluster.wait_ready().expect("0.2.0 sells at level 2");
        activated(&cluster, &[1, 2, 3], &[]).await;

        cluster.stop(3).expect("it stops in order");
        assert_refused(&cluster, 3, 2).await;
        if finalizes {
            start_release(3);
            cluster.wait_ready().expect("0.2.0 starts again");
            let mut finalize = Command::new(&release);
            finalize.args(["cluster", "finalize", "--yes", "--config"]).arg(cluster.config(1));
            let is_done = async || finalize.output().ok()?.status.success().then_some(());
            eventually("0.2.0 to finalize", TIMEOUT, is_done).await;
        } else {
            // The option must work although a node of 0.2.0 leads the catalog.
            cluster.spawn_with(3, &RAISE).expect("it starts");
        }
        cluster.wait_ready().expect("all are ready");
        eventually("level 3", TIMEOUT, async || (level_of(&cluster, 2).await == 3).then_some(()))
            .await;

        cluster.stop(2).and_then(|()| cluster.spawn(2)).expect("it gets this build");
        cluster.wait_ready().expect("it needs no option");
        shop::buy(&cluster.client(2, Role::Customer), text(&frozen["event"]), 1).await;
    }
}

/// The third founder is dead from the bootstrap on, so the cluster stays at level 1.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_new_cluster_never_needs_the_option() {
    let cluster = Cluster::prepare(Options::default()).expect("the configurations are written");
    cluster.provider().spawn().expect("the provider starts");
    (1..=3).for_each(|node| cluster.spawn(node).expect("it starts"));
    let admin = cluster.client(1, Role::Admin);
    shop::post_until_definite(&admin, &[cluster.url(1)], "/cluster/bootstrap", &json!({})).await;
    cluster.kill(3);
    eventually("the founders in the catalog", TIMEOUT, async || {
        let members = admin.try_get("/cluster/member").await.ok()?.body;
        (members["data"].as_array()?.len() == 3).then_some(())
    })
    .await;

    (1..=2).for_each(|node| cluster.kill(node));
    (1..=3).for_each(|node| cluster.spawn(node).expect("it starts"));
    cluster.wait_ready().expect("it rises");
    eventually("the newest level", TIMEOUT, async || {
        let status = admin.get("/status").await.body;
        (status["feature_level"] == status["feature_level_supported"]).then_some(())
    })
    .await;
}
