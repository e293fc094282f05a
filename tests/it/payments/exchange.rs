//! Exchanges between two events. The rules are in `ledger/tests/cases/seats/exchange.txt`.

use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options, skip};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use boxoffice_tests::{faketime, people};
use serde_json::{Value, json};

use super::seat_change::change_seats;
use crate::{backup, shared};

/// A date for 40 euros and one for 55, with a fee of 2. With two event groups, each has one.
async fn dates(cluster: &Cluster, staff: &Client) -> [String; 2] {
    let more = json!({"series": "run", "exchange": {"keep_fixed": 200}});
    let date = async |group, price| loop {
        let event =
            shop::put_on_sale(staff, &Terms { more: more.clone(), ..Terms::free(9).priced(price) })
                .await;
        if cluster.group_of_event(&event) == group {
            break event;
        }
    };
    [date(1, 4_000).await, date(2, 5_500).await]
}

fn replacing(old: &Value) -> Value {
    json!({"best": {"quantity": 1}, "replaces": old["tickets"]})
}

async fn hold(buyer: &Client, event: &str, old: &Value) -> Reply {
    buyer.post(&format!("/event/{event}/hold"), &replacing(old)).await
}

/// Begins an exchange. Returns the hold, whose payment waits at PayPal.
pub async fn begin(buyer: &Client, event: &str, old: &Value) -> Value {
    let path = format!("/event/{event}/hold/{}", id(&hold(buyer, event, old).await.expect(201)));
    shop::pay_with(buyer, &path, "pm_test_paypal").await.expect(202)
}

pub async fn approve(cluster: &Cluster, hold: &Value) {
    cluster.provider().act(hold["next_action"]["url"].as_str().expect("a page"), true).await;
}

/// Waits until a field of an order has this value.
pub async fn reaches(client: &Client, order: &Value, pointer: &str, value: &str) -> Value {
    let path = format!("/order/{}", order.as_str().expect("an id"));
    eventually(&format!("{path}{pointer} = {value}"), TIMEOUT, async || {
        Some(client.get(&path).await.body)
            .filter(|order| order.pointer(pointer) == Some(&json!(value)))
    })
    .await
}

/// Buys what the body of a hold names. Returns the order once its money is captured.
pub async fn buy(buyer: &Client, event: &str, body: &Value) -> Value {
    let held = buyer.post(&format!("/event/{event}/hold"), body).await.expect(201);
    let order = shop::pay(buyer, event, &id(&held)).await.expect(200);
    reaches(buyer, &order["id"], "/payment", "captured").await
}

/// What the caller can do with the first ticket of an order.
pub async fn options(caller: &Client, order: &Value) -> Value {
    let ticket = order["tickets"][0].as_str().expect("a ticket");
    caller.get(&format!("/order/{}/options?tickets={ticket}", id(order))).await.expect(200)
}

/// What the provider has paid back for an order's only refund.
pub async fn refunded(client: &Client, order: &Value) -> Value {
    reaches(client, order, "/refunds/0/state", "done").await["refunded"]["amount"].take()
}

#[tokio::test]
#[ignore = "campaign"]
async fn two_tabs_and_cancelled_dates_refund_each_ticket_once() {
    let (cluster, staff) = (shared::cluster(), shared::coordinator());
    let email = people::new_email("ada");
    let buyer = people::guest(&cluster.anonymous_client(2), &email).await;
    let [from, to] = dates(cluster, &staff).await;
    let [old, kept] = [shop::buy(&buyer, &from, 0).await, shop::buy(&buyer, &from, 1).await];
    let other = shop::put_on_sale(&staff, &Terms::free(1)).await;
    let _ = hold(&buyer, &other, &old).await.expect(422);
    let _ = hold(&shared::buyer(1), &to, &old).await.expect(404);
    for (terms, status) in [(json!({"until_hours_before": 1}), 422), (Value::Null, 409)] {
        let _ = shop::change(&staff, &from, &json!({"exchange": terms})).await.expect(status);
    }

    let unpaid = hold(&buyer, &to, &old).await.expect(201);
    assert_eq!(unpaid["replaces"]["refund"]["amount"], 3_800);
    let tabs = [begin(&buyer, &to, &old).await, begin(&buyer, &to, &old).await];
    for (tab, state) in tabs.iter().zip(["done", "refused"]) {
        approve(cluster, tab).await;
        reaches(&staff, &tab["order"], "/replaces/state", state).await;
    }
    assert_eq!(shop::pay(&buyer, &to, &id(&unpaid)).await.expect(409)["reason"], "void");
    cluster.email_with(&email, "Your exchange for").await.expect("the refund is explained");
    cluster.email_with(&email, "not exchanged").await.expect("the buyer is told");
    cluster.email_with("help@example.net", "An exchange").await.expect("staff are told");

    let late = begin(&buyer, &to, &kept).await;
    let _ = staff.post(&format!("/event/{from}/cancel"), &json!({})).await.expect(200);
    approve(cluster, &late).await;
    reaches(&staff, &late["order"], "/replaces/state", "cancelled").await;
    let sale = staff.get(&format!("/event/{to}/sale")).await.expect(200);
    assert_eq!(sale["incidents"]["exchange_refused"]["orders"], json!([tabs[1]["order"]]));

    let cancel = async || staff.post(&format!("/event/{to}/cancel"), &json!({})).await.status;
    let at_once = futures::future::join_all([cancel(), cancel(), cancel()]).await;
    assert!(at_once.iter().all(|status| [200, 409].contains(status)), "{at_once:?}");
    for (order, amount) in [(&tabs[0]["order"], 5_500), (&old["id"], 3_800), (&kept["id"], 4_000)] {
        assert_eq!(refunded(&staff, order).await, amount);
        reaches(&staff, order, "/state", "refunded").await;
    }
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_exchange_waits_for_the_old_shard_and_survives_a_crash() {
    if faketime::library().is_none() {
        return skip("faketime", "install faketime");
    }
    let cluster = Cluster::start(Options {
        groups: GroupCounts { events: 2, users: 1 },
        shards: 3,
        clocks: vec!["+0".into(); 3],
        can_be_armed: true,
        ..Options::default()
    })
    .expect("the cluster starts");
    let buyer = cluster.client(2, Role::Customer);
    let [from, to] = dates(&cluster, &cluster.client(2, Role::Coordinator)).await;
    let old = shop::buy(&buyer, &from, 0).await;
    let new = begin(&buyer, &to, &old).await;
    cluster.kill(1);
    let another = buyer.try_post(&format!("/event/{to}/hold"), &new_key(), &replacing(&old)).await;
    assert_eq!(another.expect("a response").status, 503);
    approve(&cluster, &new).await;
    eventually("failed tries", TIMEOUT, async || cluster.log(2).find("the exchange of")).await;
    (1..=3).for_each(|node| cluster.set_clock(node, "+6m"));
    let operator = cluster.client(2, Role::Operator);
    let age = format!("of {} has been failing for", new["order"].as_str().expect("an id"));
    eventually("its age", TIMEOUT, async || operator.get("/status").await.text.find(&age)).await;

    cluster
        .arm("payment.after_exchange_refund")
        .and_then(|()| cluster.spawn(1))
        .expect("it starts");
    eventually("the crash", TIMEOUT, async || cluster.has_died(2).then_some(())).await;
    cluster.spawn(2).and_then(|()| cluster.wait_ready()).expect("it starts again");
    reaches(&buyer, &new["order"], "/replaces/state", "done").await;
    assert_eq!(refunded(&buyer, &old["id"]).await, 3_800);
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_restore_that_loses_the_new_order_names_both() {
    let folder = tempfile::tempdir().expect("a folder");
    let backup =
        Backup { dir: Some(folder.path().into()), ship_interval_s: 1, ..Backup::default() };
    let cluster = Cluster::start(Options { nodes: 1, backup, ..Options::default() })
        .expect("the node starts");
    let (admin, buyer) = (cluster.client(1, Role::Admin), cluster.client(1, Role::Customer));
    let [from, to] = dates(&cluster, &admin).await;
    backup::shipped(&cluster).await;
    let old = shop::buy(&buyer, &from, 0).await;
    let moved = shop::buy(&buyer, &from, 1).await;
    let cut = backup::shipped(&cluster).await;
    let _ = change_seats(&buyer, &moved, &[2]).await.expect(200);
    let new = begin(&buyer, &to, &old).await;
    approve(&cluster, &new).await;
    refunded(&buyer, &old["id"]).await;

    cluster.kill(1);
    std::fs::remove_dir_all(cluster.data_dir(1)).expect("it was there");
    let config = backup::configs(&cluster);
    backup::json_of(&["restore", "--config", &config, "--into", &config, "--until", &cut]);
    backup::reopened_with(&cluster, backup::ACCEPT_LOSS).await;
    let lost = admin.get("/restore/payment").await.expect(200)["data"][0].take();
    assert_eq!([&lost["order"], &lost["replaces"]], [&new["order"], &old["id"]]);
    assert_eq!(lost["outstanding"]["amount"], 0);
    reaches(&admin, &old["id"], "/state", "refunded").await;
    assert_eq!(shop::seat_states(&admin, &from, 9).await[..3], [0, 2, 0], "the change is lost");
}
