//! Rolling upgrades during sales: from an earlier binary to this one, and from this one to a build
//! with a new command, a new field and a changed rule. None of those is used until all nodes
//! support them, and then every node uses all of them.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};
use boxoffice_tests::{binary, check};
use serde_json::json;
use tokio::runtime::Runtime;

use super::rolling::buy_on;
use crate::archive;
use crate::backup;
use crate::backup::clusters::files_in;
use crate::shared::own_cluster;

const SEATS: u32 = 4_000;
/// The maximum number of tickets per buyer with the old rule. The new rule allows one more.
const LIMIT: u32 = 2;
/// The reasons that make the newer build use its new command, and the new field of an existing one.
const NEW: [&str; 2] = ["next command", "next field"];

/// The cluster, and an event that only this test uses.
struct Stage<'a> {
    cluster: &'a Cluster,
    coordinator: Client,
    own: String,
}

impl Stage<'_> {
    fn at(&self, node: u64) -> Client {
        self.coordinator.moved_to(&self.cluster.url(node))
    }

    /// Sends an upgraded node a request that needs the new build.
    async fn ask_for_new(
        &self,
        node: u64,
        seat: u32,
        reason: &str,
    ) -> boxoffice_tests::http::Reply {
        let body = json!({"seats": [seat], "action": "block", "reason": reason});
        let path = format!("/event/{}/block", self.own);
        self.at(node).try_post(&path, &new_key(), &body).await.expect("a response")
    }

    /// Whether a node applies the new rule.
    async fn has_new_rule(&self, node: u64) -> bool {
        let buyer = self.cluster.client(node, Role::Customer);
        let body = json!({"best": {"quantity": LIMIT + 1}});
        let held = buyer.post(&format!("/event/{}/hold", self.own), &body).await;
        assert!(held.status == 201 || held.body["code"] == "limit_reached", "{}", held.text);
        held.status == 201
    }

    /// Checks that every node applies the old rule, and that upgraded nodes refuse the new parts.
    async fn assert_old_level(&self, upgraded: u64) {
        for node in 1..=self.cluster.size() {
            assert!(!self.has_new_rule(node).await, "node {node} answers by the new rule");
        }
        for node in 1..=upgraded {
            for reason in NEW {
                let refused = self.ask_for_new(node, 0, reason).await;
                assert_eq!(
                    (refused.status, &refused.body["code"]),
                    (503, &json!("upgrading")),
                    "{}",
                    refused.text
                );
            }
        }
    }

    /// The cluster's feature level according to a node, and the newest level that the node
    /// supports.
    async fn levels(&self, node: u64) -> (u64, u64) {
        let status = self.cluster.client(node, Role::Operator).get("/status").await.expect(200);
        let number = |field: &str| status[field].as_u64().expect("a level");
        (number("feature_level"), number("feature_level_supported"))
    }

    /// Checks that every node supports everything new.
    async fn assert_new_level(&self) {
        let mut seat = 0;
        for node in 1..=self.cluster.size() {
            shop::eventually("the level to rise", TIMEOUT, async || {
                let (level, supported) = self.levels(node).await;
                (level == supported).then_some(())
            })
            .await;
            shop::eventually("the new rule", TIMEOUT, async || {
                self.has_new_rule(node).await.then_some(())
            })
            .await;
            for reason in NEW {
                let done = shop::eventually("what is new", TIMEOUT, async || {
                    Some(self.ask_for_new(node, seat, reason).await)
                        .filter(|reply| reply.status != 503)
                });
                let done = done.await;
                assert_eq!(done.status, 200, "{}", done.text);
                seat += 2;
            }
        }

        let states = shop::seat_states(&self.at(1), &self.own, seat + 1).await;
        let blocked: Vec<bool> = states.iter().map(|state| *state == 3).collect();
        assert_eq!(
            blocked[..4],
            [true, false, true, true],
            "the command takes one seat, the field one more"
        );
    }
}

/// Runs `steps` while a buyer buys at all nodes. Its argument waits for three more purchases.
/// Afterwards, exactly the seats that were bought must be sold, and the replicas must agree.
/// Returns the event.
fn during_a_sale(
    cluster: &Cluster,
    runtime: &Runtime,
    steps: impl FnOnce(&dyn Fn()) + Send,
) -> String {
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
    event
}

/// Removes the settings that have their default values from a configuration, because an earlier
/// version may not know them.
fn remove_defaults(file: &Path) {
    let meaning =
        |lines: &[&str]| toml::to_string(&toml::from_str::<Config>(&lines.join("\n")).ok()?).ok();
    let text = std::fs::read_to_string(file).expect("a configuration");
    let mut lines: Vec<&str> = text.lines().collect();
    let whole = meaning(&lines).expect("a valid configuration");
    for place in (0..lines.len()).rev() {
        let line = lines.remove(place);
        if meaning(&lines).as_ref() != Some(&whole) {
            lines.insert(place, line);
        }
    }
    std::fs::write(file, lines.join("\n")).expect("the file can be written");
}

/// `UPGRADE_FROM` is the absolute path of the earlier binary, which needs no test hooks. Without
/// it, this build plays both parts.
#[test]
#[ignore = "campaign"]
fn an_earlier_binary_is_replaced_during_a_sale() {
    let _permit = permit(Load::Heavy);
    let earlier = std::env::var_os("UPGRADE_FROM")
        .map_or_else(|| binary::boxoffice().to_owned(), PathBuf::from);
    let mut options = Options::default();
    options.raft.snapshot_entries = 10;
    options.raft.keep_entries = 2;
    let cluster = Cluster::prepare(options).expect("configurations are written");
    let runtime = Runtime::new().expect("a runtime");
    cluster.provider().spawn().expect("the provider starts");
    for node in 1..=cluster.size() {
        remove_defaults(&cluster.config(node));
        cluster.spawn_program(node, &earlier, None).expect("the earlier binary starts");
    }
    cluster.bootstrap().and_then(|()| cluster.wait_ready()).expect("the cluster is ready");
    let staff = cluster.client(1, Role::Coordinator);
    let buyer = cluster.client(2, Role::Customer);
    let [past, priced] = [(); 2].map(|()| runtime.block_on(archive::put_on_sale(&staff)));
    let refund =
        format!("/order/{}/refund", shop::id(&runtime.block_on(shop::buy(&buyer, &past, 0))));
    runtime.block_on(archive::move_start(&staff, &past, 2));
    let path = format!("/event/{priced}/hold");
    let key = new_key();
    let body = json!({"seats": [0]});
    let hold = || shop::id(&runtime.block_on(staff.post_with(&path, &key, &body)).expect(201));
    let held = hold();
    during_a_sale(&cluster, &runtime, |progress| {
        for node in 1..=cluster.size() {
            runtime.block_on(archive::archive(&cluster, &past));
            progress();
            cluster.stop(node).expect("it stops in order");
            progress();
            cluster.spawn(node).and_then(|()| cluster.wait_ready()).expect("this build gets ready");
            // A late refund brings the event back from its file, on the nodes of both versions.
            let _ = runtime.block_on(staff.post(&refund, &json!({"amount": 100}))).expect(201);
            let _ = runtime.block_on(shop::buy(&buyer, &priced, node as u32));
            assert_eq!(hold(), held, "a retry gets the first outcome");
            runtime
                .block_on(check::replicas_agree(&cluster))
                .expect("both versions have the same digests");
        }
    });
    cluster.json(&["check", "ledger", "-o", "json"]).expect("the invariants hold");
}

#[test]
#[ignore = "campaign"]
fn an_upgrade_can_be_undone_until_it_is_finalized() {
    let _permit = permit(Load::Heavy);
    let cluster = own_cluster();
    let runtime = Runtime::new().expect("a runtime");
    let coordinator = cluster.client(1, Role::Coordinator);
    let own = runtime.block_on(shop::put_on_sale(
        &coordinator,
        &Terms { per_user_limit: LIMIT, ..Terms::free(SEATS) },
    ));
    let stage = Stage { cluster: &cluster, coordinator, own };
    let event = during_a_sale(&cluster, &runtime, |progress| {
        let install = |node, is_new| {
            cluster.stop(node).expect("it stops in order");
            cluster.install(node, is_new);
            cluster.spawn(node).and_then(|()| cluster.wait_ready()).expect("it gets ready");
            progress();
        };
        let finalize = |consent| cluster.command(&["cluster", "finalize", consent]);
        for node in 1..=cluster.size() {
            install(node, true);
            runtime.block_on(stage.assert_old_level(node));
        }
        let is_possible = async || finalize("--dry-run").status.success().then_some(());
        runtime.block_on(shop::eventually("all nodes to respond", TIMEOUT, is_possible));
        let report = cluster.command(&["doctor"]);
        assert!(String::from_utf8_lossy(&report.stdout).contains("cluster finalize"), "{report:?}");

        cluster.kill(3);
        let refused = finalize("--yes");
        assert!(!refused.status.success(), "node 3 is down: {refused:?}");
        install(3, false);
        for (node, dry_run) in [(1, true), (1, false), (3, false)] {
            let admin = cluster.client(node, Role::Admin);
            let body = json!({"dry_run": dry_run});
            let _ = runtime
                .block_on(admin.post("/cluster/finalize", &body))
                .problem(409, "wrong_state");
        }
        runtime.block_on(stage.assert_old_level(2));
        install(3, true);
        let is_final = async || finalize("--yes").status.success().then_some(());
        runtime.block_on(shop::eventually("news of node 3", TIMEOUT, is_final));
        runtime.block_on(stage.assert_new_level());
        progress();
    });
    the_way_back_is_closed(&cluster, &runtime, &event);
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_restore_keeps_its_level_and_a_new_cluster_gets_the_newest() {
    let _permit = permit(Load::Heavy);
    let level = async |cluster: &Cluster| {
        cluster.client(1, Role::Operator).get("/status").await.body["feature_level"].clone()
    };
    let folder = tempfile::tempdir().expect("a folder");
    let backup =
        Backup { dir: Some(folder.path().into()), ship_interval_s: 1, ..Backup::default() };
    let options = Options { nodes: 1, backup, ..Options::default() };
    let old = Cluster::start(options).expect("the node starts");
    shop::put_on_sale(&old.client(1, Role::Coordinator), &Terms::free(1)).await;
    backup::shipped(&old).await;
    old.kill(1);
    std::fs::remove_dir_all(old.data_dir(1)).expect("it was there");
    old.install(1, true);
    let config = backup::configs(&old);
    backup::json_of(&["restore", "--config", &config, "--into", &config]);
    backup::reopened(&old).await;
    assert_eq!(level(&old).await, 1);
    drop(old);

    let new = Cluster::prepare(Options { nodes: 1, ..Options::default() }).expect("its files");
    new.install(1, true);
    new.spawn(1).and_then(|()| new.bootstrap()).expect("the node starts");
    assert_eq!(level(&new).await, 2);
    new.kill(1);
    let config = backup::configs(&new);
    let old_build_starts =
        || new.command(&["config", "check", "--config", &config]).status.success();
    assert!(!old_build_starts(), "after a crash");
    let newer_backup = |arguments: &[&str]| {
        let mut command = std::process::Command::new(binary::boxoffice());
        command.env("BOXOFFICE_NEXT_LEVEL", "1").arg("backup").args(arguments);
        let output = command.arg(folder.path().join("new")).output().expect("it runs");
        assert!(output.status.success(), "{output:?}");
    };
    newer_backup(&["create", "--offline", "--config", &config, "--to"]);
    std::fs::remove_dir_all(new.data_dir(1)).expect("it was there");
    assert!(old_build_starts());
    newer_backup(&["restore", "--into", &config, "--from"]);
    assert!(!old_build_starts(), "after a restore");
}

/// A node with the old build does not start and leaves its data as it is, and the others continue.
fn the_way_back_is_closed(cluster: &Cluster, runtime: &Runtime, event: &str) {
    cluster.stop(3).expect("it stops in order");
    let before = files_in(&cluster.data_dir(3));
    cluster.install(3, false);
    cluster.spawn(3).expect("it starts");
    runtime.block_on(shop::eventually("node 3 to give up", TIMEOUT, async || {
        cluster.has_died(3).then_some(())
    }));
    assert!(cluster.log(3).contains("install a newer version"), "{}", cluster.log(3));

    let checked = cluster.command(&[
        "config",
        "check",
        "--config",
        cluster.config(3).to_str().expect("text"),
    ]);
    assert!(
        String::from_utf8_lossy(&checked.stderr).contains("install a newer version"),
        "ops/install relies on it: {checked:?}"
    );
    assert!(files_in(&cluster.data_dir(3)) == before, "the old build has changed the data");
    let free = SEATS - 1;
    let _ = runtime.block_on(shop::buy(&cluster.client(1, Role::Customer), event, free));
}
