//! A rolling upgrade, during sales, to a build with a new command, a new field and a changed rule. None of them is used until all nodes
//! support them, and then every node uses all of them.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::check;
use boxoffice_tests::cluster::Cluster;
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use super::rolling::buy_on;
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
    async fn ask_for_new(&self, node: u64, seat: u32, reason: &str) -> boxoffice_tests::http::Reply {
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
                assert_eq!((refused.status, &refused.body["code"]), (503, &json!("upgrading")), "{}", refused.text);
            }
        }
    }

    /// The cluster's feature level according to a node, and the newest level that the node supports.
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
            shop::eventually("the new rule", TIMEOUT, async || self.has_new_rule(node).await.then_some(())).await;
            for reason in NEW {
                let done = shop::eventually("what is new", TIMEOUT, async || {
                    Some(self.ask_for_new(node, seat, reason).await).filter(|reply| reply.status != 503)
                });
                let done = done.await;
                assert_eq!(done.status, 200, "{}", done.text);
                seat += 2;
            }
        }
        let states = shop::seat_states(&self.at(1), &self.own, seat + 1).await;
        let blocked: Vec<bool> = states.iter().map(|state| *state == 3).collect();
        assert_eq!(blocked[..4], [true, false, true, true], "the command takes one seat, the field one more");
    }
}

#[test]
fn new_features_are_used_once_all_nodes_support_them() {
    let _permit = permit(Load::Heavy);
    let cluster = own_cluster();
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let coordinator = cluster.client(1, Role::Coordinator);
    let event = runtime.block_on(shop::put_on_sale(&coordinator, &Terms::free(SEATS)));
    let own = runtime.block_on(shop::put_on_sale(&coordinator, &Terms { per_user_limit: LIMIT, ..Terms::free(SEATS) }));
    let stage = Stage { cluster: &cluster, coordinator, own };
    let (enough, bought) = (AtomicBool::new(false), AtomicU64::new(0));
    let progress = || {
        let wanted = bought.load(Ordering::Relaxed) + 3;
        runtime.block_on(shop::eventually("purchases", TIMEOUT, async || (bought.load(Ordering::Relaxed) >= wanted).then_some(())));
    };
    std::thread::scope(|scope| {
        let buyer = scope.spawn(|| {
            tokio::runtime::Runtime::new().expect("a runtime").block_on(buy_on(&cluster, &event, &enough, &bought));
        });
        for node in 1..=cluster.size() {
            runtime.block_on(stage.assert_old_level(node - 1));
            cluster.stop(node).expect("it stops in order");
            cluster.install(node, true);
            cluster.spawn(node).expect("it starts");
            cluster.wait_ready().expect("it gets ready");
            progress();
        }
        runtime.block_on(stage.assert_new_level());
        progress();
        enough.store(true, Ordering::Relaxed);
        buyer.join().expect("every purchase ends well");
    });
    runtime.block_on(check::replicas_agree(&cluster)).expect("replicas agree");
    for node in 1..=cluster.size() {
        assert!(!cluster.log(node).contains("has halted"), "a group halted on node {node}");
    }
    the_way_back_is_closed(&cluster, &runtime, &event);
}

/// A node with the old build does not start, and the others continue.
fn the_way_back_is_closed(cluster: &Cluster, runtime: &tokio::runtime::Runtime, event: &str) {
    cluster.stop(3).expect("it stops in order");
    cluster.install(3, false);
    cluster.spawn(3).expect("it starts");
    runtime.block_on(shop::eventually("node 3 to give up", TIMEOUT, async || cluster.has_died(3).then_some(())));
    assert!(cluster.log(3).contains("install a newer version"), "{}", cluster.log(3));
    let free = SEATS - 1;
    let _ = runtime.block_on(shop::buy(&cluster.client(1, Role::Customer), event, free));
}
