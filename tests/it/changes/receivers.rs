//! Receivers of webhooks that are slow, ask for a pause, or are gone.

use std::time::Duration;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people;
use boxoffice_tests::receiver::{Message, Receiver};
use boxoffice_tests::shop::{self, Terms, eventually};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::cluster::upgrade::{at_third_level, bootstrap_by_route};
use crate::shared::{buyer, cluster};

/// A webhook and its receiver.
struct Hook {
    owner: Client,
    path: String,
    receiver: Receiver,
}

impl Hook {
    async fn new(owner: &Client, event: &str, types: &[&str], status: u16) -> Self {
        let receiver = Receiver::start(status).await.expect("a receiver");
        let wanted = json!({"url": receiver.url(), "types": types, "event": event});
        let made = owner.post("/webhook", &wanted).await.expect(201);
        Self { owner: owner.clone(), path: format!("/webhook/{}", shop::id(&made)), receiver }
    }

    async fn accepted(&self, count: usize) -> Vec<Message> {
        let all = async || Some(self.receiver.accepted()).filter(|all| all.len() >= count);
        eventually("the messages", TIMEOUT, all).await
    }

    /// The newest delivery, once `is_right` accepts it.
    async fn delivery(&self, is_right: impl Fn(&Value) -> bool) -> Value {
        let path = format!("{}/delivery", self.path);
        let newest = async || self.owner.get(&path).await.body["data"].get(0).cloned();
        eventually("a delivery", TIMEOUT, async || newest().await.filter(&is_right)).await
    }

    async fn paused(&self) -> Value {
        let read = async || Some(self.owner.get(&self.path).await.body);
        eventually("the pause", TIMEOUT, async || read().await.filter(|one| one["active"] == false))
            .await
    }

    async fn resume(&self) {
        self.receiver.set_status(200);
        let request = self.owner.request("PATCH", &self.path).json(&json!({"active": true}));
        let _ = self.owner.send(request).await.expect("a response").expect(200);
    }
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_receiver_that_needs_seven_seconds_gets_the_confirmation() {
    let cluster = Cluster::start(Options { nodes: 1, ..Options::default() }).expect("it starts");
    let staff = cluster.client(1, Role::Coordinator);
    let event = shop::put_on_sale(&staff, &Terms::free(2).priced(1_000)).await;
    let hook = Hook::new(&staff, &event, &["order.awaiting_payment", "order.confirmed"], 200).await;
    hook.receiver.set_delay(Duration::from_secs(7));
    shop::buy(&cluster.client(1, Role::Customer), &event, 0).await;

    let tested = staff.post(&format!("{}/test", hook.path), &json!({})).await.expect(200);
    assert_eq!(tested["delivered"], true, "{tested}");
    hook.delivery(|one| one["type"] == "order.confirmed" && one["delivered"] == true).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn retry_after_holds_all_groups_and_outlasts_a_leader() {
    let cluster = Cluster::start(Options::default()).expect("it starts");
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(4)).await;
    let leader = cluster.leader(cluster.group_of_event(&event)).await.expect("a leader");
    let [staff, fan] = [Role::Admin, Role::Customer].map(|of| cluster.client(leader % 3 + 1, of));
    let types = ["order.confirmed", "event.updated"];
    let hook = Hook::new(&staff, &event, &types, 429).await;
    let other = Hook::new(&staff, &event, &types, 200).await;

    hook.receiver.set_retry_after("3");
    shop::buy(&fan, &event, 0).await;
    hook.delivery(|one| one["status"] == 429).await;
    hook.receiver.set_retry_after("Fri, 31 Dec 9999 23:59:59 GMT");
    let waits = |one: &Value| {
        let next_try: Option<Timestamp> =
            one["next_attempt_at"].as_str().and_then(|at| at.parse().ok());
        next_try.map(|at| at.duration_since(Timestamp::now()))
    };
    let held = hook.delivery(|one| waits(one) > Some(SignedDuration::from_mins(50))).await;
    assert!(waits(&held) <= Some(SignedDuration::from_mins(61)), "{held}");
    let tries = hook.receiver.requests();
    assert!(tries[1].arrived_at - tries[0].arrived_at >= Duration::from_secs(3));

    cluster.kill(leader);
    let urls = [cluster.url(leader % 3 + 1)];
    super::buy(&fan, &urls, &event, 1..2).await;
    eventually("a leader of the catalog", TIMEOUT, async || {
        let changed = shop::change(&staff, &event, &json!({"description": "New."})).await;
        (changed.status == 200).then_some(())
    })
    .await;
    other.accepted(3).await;
    assert_eq!(hook.receiver.requests().len(), tries.len(), "it has asked for a pause");

    hook.resume().await;
    hook.accepted(3).await;
}

#[tokio::test]
async fn gone_pauses_a_webhook_and_tells_its_owner_and_resuming_delivers_what_waited() {
    let (staff, olga) = people::organiser(cluster(), 1).await;
    let event = shop::put_on_sale(&staff, &Terms::free(2)).await;
    let hook = Hook::new(&staff, &event, &["order.confirmed"], 410).await;
    let first = shop::buy(&buyer(1), &event, 0).await;
    assert!(hook.paused().await["disabled_at"].is_string());
    hook.delivery(|one| one["status"] == 410).await;
    cluster().email_with(&olga.email, "410 Gone").await.expect("an e-mail");

    let second = shop::buy(&buyer(1), &event, 1).await;
    hook.resume().await;
    let told = hook.accepted(2).await;
    let told = Vec::from_iter(told.iter().map(|one| one.json()["data"]["order"].take()));
    assert!(told.contains(&first["id"]) && told.contains(&second["id"]), "{told:?}");
}

/// Version 0.2.0 could not read the commands that record them.
#[tokio::test]
#[ignore = "campaign"]
async fn until_the_upgrade_is_finalized_gone_is_retried_and_retry_after_is_not_stored() {
    let cluster = Cluster::prepare(Options { nodes: 1, ..at_third_level() }).expect("a node");
    let house = [("BOXOFFICE_SITE__CONTACT_EMAIL", "office@example.org")];
    cluster.provider().spawn().and_then(|()| cluster.spawn_with(1, &house)).expect("they start");
    bootstrap_by_route(&cluster).await;
    let staff = cluster.client(1, Role::Coordinator);
    let event = shop::put_on_sale(&staff, &Terms::free(2)).await;
    let gone = Hook::new(&staff, &event, &["order.confirmed"], 410).await;
    let busy = Hook::new(&staff, &event, &["order.confirmed"], 503).await;
    busy.receiver.set_retry_after("3");
    shop::buy(&cluster.client(1, Role::Customer), &event, 0).await;

    for hook in [&gone, &busy] {
        hook.delivery(|one| one["attempts"].as_u64() > Some(1)).await;
    }
    let tries = busy.receiver.requests();
    assert!(tries[1].arrived_at - tries[0].arrived_at >= Duration::from_secs(3));
    assert_eq!(staff.get(&gone.path).await.expect(200)["active"], true);

    cluster.json(&["cluster", "finalize", "--yes", "-o", "json"]).expect("it is finalized");
    gone.paused().await;
    // The owner is an operator's token, which has no address.
    cluster.email_with("office@example.org", "410 Gone").await.expect("the house is told");
    let metrics = cluster.client(1, Role::Operator).get("/metrics").await.text;
    assert!(metrics.contains("webhook_disabled_seconds{webhook="), "{metrics}");
}
