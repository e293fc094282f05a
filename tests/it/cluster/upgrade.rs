//! A rolling upgrade during a sale: from the previous release to this build, back, and for good.

use std::path::PathBuf;
use std::process::Command;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};
use boxoffice_tests::{binary, check};
use serde_json::json;
use tokio::runtime::Runtime;

use super::rolling::buy_on;
use crate::archive;
use crate::backup;
use crate::backup::clusters::files_in;
use crate::payments::exchange;

const SEATS: u32 = 4_000;

/// Options for a cluster that starts at feature level 3, as one that 0.2.0 has founded.
pub fn at_third_level() -> Options {
    Options { environment: vec![("FOUNDING_LEVEL", "3".into())], ..Options::default() }
}

/// Unlike the command, the route does not wait for the newest feature level.
pub async fn bootstrap_by_route(cluster: &Cluster) {
    let admin = cluster.client(1, Role::Admin);
    shop::post_until_definite(&admin, &[cluster.url(1)], "/cluster/bootstrap", &json!({})).await;
    cluster.wait_ready().expect("the cluster is ready");
}

/// The command may be interrupted after "created", and the nodes may crash then too.
#[tokio::test]
async fn the_nodes_raise_the_feature_level_of_a_new_cluster() {
    let cluster = Cluster::prepare(Options { nodes: 1, ..Options::default() }).expect("a node");
    cluster.provider().spawn().and_then(|()| cluster.spawn(1)).expect("they start");
    let admin = cluster.client(1, Role::Admin);
    shop::post_until_definite(&admin, &[cluster.url(1)], "/cluster/bootstrap", &json!({})).await;
    cluster.kill(1);
    cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("it starts again");
    shop::eventually("the newest feature level", TIMEOUT, async || {
        let status = admin.get("/status").await.body;
        (status["feature_level"] == status["feature_level_supported"]).then_some(())
    })
    .await;
}

/// Runs `steps` while a buyer buys at all nodes. Its argument waits for three more purchases.
/// Afterwards, exactly the seats that were bought must be sold, and the replicas must agree.
fn during_a_sale(cluster: &Cluster, runtime: &Runtime, steps: impl FnOnce(&dyn Fn()) + Send) {
    let event = runtime
        .block_on(shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(SEATS)));
    let enough = AtomicBool::new(false);
    let bought = AtomicU64::new(0);
    let progress = || {
        let wanted = bought.load(Ordering::Relaxed) + 3;
        runtime.block_on(shop::eventually("purchases", TIMEOUT, async || {
            (bought.load(Ordering::Relaxed) >= wanted).then_some(())
        }));
    };
    std::thread::scope(|scope| {
        let buyer = scope.spawn(|| {
            Runtime::new().expect("a runtime").block_on(buy_on(cluster, &event, &enough, &bought))
        });
        let done = scope.spawn(|| steps(&progress)).join();
        enough.store(true, Ordering::Relaxed);
        buyer.join().expect("every purchase ends well");
        done.expect("every step ends well");
    });
    runtime.block_on(check::replicas_agree(cluster)).expect("replicas agree");
    for node in 1..=cluster.size() {
        assert!(!cluster.log(node).contains("has halted"), "a group halted on node {node}");
    }

    let states = runtime.block_on(shop::seat_states(&cluster.anonymous_client(1), &event, SEATS));
    assert_eq!(
        states.iter().filter(|state| **state != 0).count() as u64,
        bought.load(Ordering::Relaxed)
    );
}

/// `UPGRADE_FROM` is the absolute path of 0.2.0, which `scripts/previous-release` builds.
/// Without it, this build plays both parts.
#[test]
#[ignore = "long campaign"]
fn an_earlier_binary_is_replaced_during_a_sale() {
    let _permit = permit(Load::Heavy);
    let release = std::env::var_os("UPGRADE_FROM").map(PathBuf::from);
    let mut options = at_third_level();
    options.raft.snapshot_entries = 10;
    options.raft.keep_entries = 2;
    let cluster = Cluster::prepare(options).expect("configurations are written");
    let runtime = Runtime::new().expect("a runtime");
    let start = |node, is_new: bool| {
        let program = release.as_deref().filter(|_| !is_new).unwrap_or(binary::boxoffice());
        cluster.spawn_program(node, program, None).expect("it starts");
    };
    cluster.provider().spawn().expect("the provider starts");
    (1..=3).for_each(|node| start(node, false));
    runtime.block_on(bootstrap_by_route(&cluster));
    let operator = cluster.client(1, Role::Operator);
    let reach_level = async |level: u32| {
        shop::eventually("the feature level", TIMEOUT, async || {
            (operator.get("/status").await.body["feature_level"] == level).then_some(())
        })
        .await;
    };
    // The old build is ready before its cluster has risen.
    runtime.block_on(reach_level(3));

    let staff = cluster.client(1, Role::Coordinator);
    let buyer = cluster.client(2, Role::Customer);
    let past = runtime.block_on(archive::put_on_sale(&staff));
    let priced = runtime.block_on(shop::put_on_sale(&staff, &Terms::free(40).priced(4_000)));
    let old = runtime.block_on(shop::buy(&buyer, &priced, 1));
    let refund =
        format!("/order/{}/refund", shop::id(&runtime.block_on(shop::buy(&buyer, &past, 0))));
    runtime.block_on(archive::move_start(&staff, &past, 2));
    let path = format!("/event/{priced}/hold");
    let key = new_key();
    let body = json!({"seats": [0]});
    let hold = || shop::id(&runtime.block_on(staff.post_with(&path, &key, &body)).expect(201));
    let held = hold();
    let finalize = || cluster.command(&["cluster", "finalize", "--yes"]).status.success();

    during_a_sale(&cluster, &runtime, |progress| {
        let rounds: &[bool] = if release.is_some() { &[true, false, true] } else { &[true] };
        for (node, is_new) in rounds.iter().flat_map(|&is_new| [1, 2, 3].map(|node| (node, is_new)))
        {
            runtime.block_on(archive::archive(&cluster, &past));
            cluster.stop(node).expect("it stops in order");
            progress();
            assert!(node != 2 || !finalize(), "node 2 is down");
            start(node, is_new);
            cluster.wait_ready().expect("it gets ready");
            progress();
            assert!(node == 3 || release.is_none() || !finalize(), "the versions differ");
            // A late refund brings the event back from its file, on the nodes of both versions.
            let _ = runtime.block_on(staff.post(&refund, &json!({"amount": 100}))).expect(201);
            let next = runtime.block_on(buyer.post(&path, &json!({"best": {"quantity": 1}})));
            let _ = runtime.block_on(shop::pay(&buyer, &priced, &shop::id(&next.body))).expect(200);
            assert_eq!(hold(), held, "a retry gets the first outcome");
            runtime
                .block_on(check::replicas_agree(&cluster))
                .expect("both versions have the same digests");
        }
        let report = cluster.command(&["doctor"]);
        assert!(String::from_utf8_lossy(&report.stdout).contains("cluster finalize"), "{report:?}");
        runtime.block_on(async {
            shop::eventually("news of node 3", TIMEOUT, async || finalize().then_some(())).await;
            reach_level(4).await;
            let terms = json!({"exchange": {"keep_fixed": 200}});
            let _ = shop::change(&staff, &priced, &terms).await.expect(200);
            exchange::approve(&cluster, &exchange::begin(&buyer, &priced, &old).await).await;
            assert_eq!(exchange::refunded(&buyer, &old["id"]).await, 3_800);
        });
        progress();
    });
    cluster.json(&["check", "ledger", "-o", "json"]).expect("the invariants hold");

    let Some(release) = &release else { return };
    cluster.stop(3).expect("it stops in order");
    let before = files_in(&cluster.data_dir(3));
    start(3, false);
    runtime
        .block_on(shop::eventually("its end", TIMEOUT, async || cluster.has_died(3).then_some(())));
    assert!(cluster.log(3).contains("install a newer version"), "{}", cluster.log(3));
    assert!(files_in(&cluster.data_dir(3)) == before, "the old build has changed the data");

    let config = cluster.config(3).display().to_string();
    let is_refused = || {
        let checked = Command::new(release).args(["config", "check", "--config", &config]).output();
        String::from_utf8_lossy(&checked.expect("it runs").stderr)
            .contains("install a newer version")
    };
    assert!(is_refused(), "ops/install relies on it");
    let copy = cluster.dir.join("copy").display().to_string();
    backup::json_of(&["create", "--offline", "--config", &config, "--to", &copy]);
    for node in 1..=3 {
        cluster.kill(node);
        std::fs::remove_dir_all(cluster.data_dir(node)).expect("it was there");
    }
    backup::json_of(&["restore", "--into", &backup::configs(&cluster), "--from", &copy]);
    assert!(is_refused(), "after a restore");
}
