//! Questions at the checkout, from the event to the ticket, the gate and the export. The rules of
//! the form are tested in `ledger/src/model/questions/tests.rs`.

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::shop::{self, CARD_THAT_PAYS, Terms, eventually, id};
use serde_json::{Value, json};

use super::exchange::reaches;
use super::seat_change::change_seats;
use crate::{archive, shared};

/// Nine seats, with a required name and two optional questions.
async fn event_with(staff: &Client, price: u64, mut more: Value) -> String {
    more["questions"] = json!([
        {"label": "Name", "kind": "name", "required": true},
        {"label": "Meal", "kind": "choice", "per": "ticket", "choices": ["Fish", "Vegan"]},
        {"label": "=1+1", "kind": "text"},
    ]);
    shop::put_on_sale(staff, &Terms { more, ..Terms::free(9).priced(price) }).await
}

/// Returns the path of the new hold.
pub async fn hold(buyer: &Client, event: &str, body: Value) -> String {
    let path = format!("/event/{event}/hold");
    format!("{path}/{}", id(&buyer.post(&path, &body).await.expect(201)))
}

fn named(name: &str) -> Value {
    json!({"tickets": [{"Name": name}]})
}

async fn buy_for(name: &str, buyer: &Client, event: &str, seat: u32) -> Value {
    let held = hold(buyer, event, json!({"seats": [seat]})).await;
    let _ = buyer.put(&format!("{held}/answers"), &named(name)).await.expect(200);
    shop::pay_with(buyer, &held, CARD_THAT_PAYS).await.expect(200)
}

fn refused_field(reply: Reply) -> Value {
    reply.expect(422)["errors"][0]["pointer"].take()
}

/// `records` is `order` or `ticket`.
pub async fn csv(staff: &Client, event: &str, records: &str) -> String {
    let request = staff.request("GET", &format!("/event/{event}/{records}"));
    staff.send(request.header("Accept", "text/csv")).await.expect("a response").text
}

async fn scan(staff: &Client, event: &str, ticket: &Value) -> Value {
    let body = json!({"event": event, "gate": "North", "nonce": new_key(), "ticket": ticket});
    staff.post("/scan", &body).await.expect(200)
}

#[tokio::test]
async fn names_reach_tickets_doors_and_exports_until_a_transfer() {
    let cluster = shared::cluster();
    let staff = shared::coordinator();
    let (ada, email) = people::confirmed(cluster, &cluster.anonymous_client(1), "ada").await;
    let event = event_with(&staff, 900, json!({})).await;
    let held = hold(&ada, &event, json!({"seats": [0, 1]})).await;
    let path = format!("{held}/answers");
    let key = new_key();
    let card = json!({"payment_method": CARD_THAT_PAYS});
    let pay = async || shop::post_until_done(&ada, &format!("{held}/pay"), &key, &card).await;

    let mut body = json!({"order": {"=1+1": "=2"}, "tickets": [{"Name": "Grace"}, {}]});
    assert_eq!(refused_field(ada.put(&path, &body).await), "/tickets/1/Name");
    assert_eq!(refused_field(pay().await), "/tickets/0/Name");
    let unpaid = ada.get(&held).await.expect(200);
    assert!(unpaid["state"] == "active" && unpaid["order"].is_null(), "{unpaid}");
    body["tickets"][1] = json!({"Name": "Emmy", "Meal": "Vegan"});
    let _ = shared::buyer(2).put(&path, &body).await.expect(404);
    assert_eq!(ada.put(&path, &body).await.expect(200)["tickets"], body["tickets"]);
    let order = pay().await.expect(200);
    cluster.email_with(&email, "Emmy").await.expect("the e-mail has the names");

    let added = json!({"questions": [{"label": "email", "kind": "checkbox", "required": true}]});
    let changed = shop::change(&staff, &event, &added).await.expect(200);
    assert_eq!(changed["questions"][0]["active"], false);
    assert_eq!(pay().await.expect(200)["id"], order["id"]);

    let ticket = order["tickets"][1].as_str().expect("a ticket");
    let search = format!("/event/{event}/ticket?q=emmy");
    assert_eq!(staff.get(&search).await.expect(200)["data"][0]["id"], ticket);
    let door = staff.get(&format!("/event/{event}/gate/ticket")).await;
    assert!(door.body["data"][1]["name"] == "Emmy" && !door.text.contains("Vegan"));
    let orders = csv(&staff, &event, "order").await;
    assert!(
        orders.contains(",'=1+1,email (answer)\r\n") && orders.ends_with(",'=2,\r\n"),
        "{orders}"
    );
    assert!(csv(&staff, &event, "ticket").await.ends_with(",Emmy,Vegan\r\n"));
    assert_eq!(ada.get("/user/export").await.expect(200)["answers"][3]["answer"], "Vegan");

    let (bob, to) = people::confirmed(cluster, &cluster.anonymous_client(1), "bob").await;
    let offer = ada.post(&format!("/user/ticket/{ticket}/transfer"), &json!({"to": to})).await;
    assert!(offer.status < 300, "{}", offer.text);
    let taken = bob.post(&format!("/user/transfer/{ticket}/accept"), &json!({})).await;
    assert_eq!(taken.expect(200)["name"], "bob");
    assert!(csv(&staff, &event, "ticket").await.ends_with(",bob,\r\n"));
    assert_eq!(staff.get(&search).await.expect(200)["data"], json!([]));
    let path = format!("/order/{}/answers", id(&order));
    assert_eq!(ada.get(&path).await.expect(200)["tickets"], json!([{"Name": "Grace"}, {}]));
    let _ = bob.get(&path).await.expect(404);
}

#[tokio::test]
async fn without_transfers_only_staff_change_a_name() {
    let buyer = shared::buyer(1);
    let more = json!({"entry": {"transfer": false}, "exchange": {}});
    let event = event_with(&shared::coordinator(), 900, more).await;
    let order = buy_for("Grace", &buyer, &event, 0).await;
    let path = format!("/order/{}/answers", id(&order));
    let of_hold = format!("/event/{event}/hold/{}/answers", order["hold"].as_str().expect("an id"));
    let _ = buyer.put(&of_hold, &named("Eve")).await.expect(410);
    assert_eq!(refused_field(buyer.put(&path, &named("Eve")).await), "/tickets/0/Name");
    let kept = buyer.put(&path, &json!({"tickets": [{"Meal": "Fish"}]})).await.expect(200);
    assert_eq!(kept["tickets"], json!([{"Name": "Grace", "Meal": "Fish"}]));
    let seller = shared::cluster().client(3, Role::Seller);
    let _ = seller.put(&path, &named("Emmy")).await.expect(200);

    reaches(&buyer, &order["id"], "/payment", "captured").await;
    let _ = change_seats(&buyer, &order, &[4]).await.expect(200);
    let ticket = format!("/user/ticket/{}", order["tickets"][0].as_str().expect("a ticket"));
    let _ = buyer.post(&format!("{ticket}/reissue"), &json!({})).await.expect(204);
    assert_eq!(buyer.get(&ticket).await.expect(200)["name"], "Emmy");
    let exchange = hold(&buyer, &event, json!({"seats": [7], "replaces": order["tickets"]})).await;
    let asked_again = shop::pay_with(&buyer, &exchange, CARD_THAT_PAYS).await;
    assert_eq!(refused_field(asked_again), "/tickets/0/Name");
}

#[tokio::test]
async fn the_counter_requires_nothing_and_corrects_after_the_doors_open() {
    let staff = shared::coordinator();
    let buyer = shared::buyer(1);
    let event = event_with(&staff, 0, json!({"starts_at": shop::in_an_hour()})).await;
    let order = buy_for("Grace", &buyer, &event, 0).await;
    let late = buyer.put(&format!("/order/{}/answers", id(&order)), &named("Eve")).await;
    assert_eq!(late.expect(409)["reason"], "doors_open");
    assert_eq!(scan(&staff, &event, &order["tickets"][0]).await["name"], "Grace");

    let (staff, _) = people::with_role(shared::cluster(), 1, "seller").await;
    let held = hold(&staff, &event, json!({"seats": [1], "in_person": true})).await;
    let sold = staff.post(&format!("{held}/pay"), &json!({"in_person": "cash"})).await.expect(200);
    let path = format!("/order/{}", id(&sold));
    let _ = staff.put(&format!("{path}/answers"), &named("Emmy")).await.expect(200);
    let printed = staff.post(&format!("{path}/print"), &json!({})).await.expect(200);
    assert_eq!(printed["data"][0]["name"], "Emmy");
    assert_eq!(staff.get("/user/export").await.expect(200)["answers"], json!([]));
}

#[tokio::test]
#[ignore = "long campaign"]
async fn an_erasure_after_archiving_leaves_empty_cells() {
    let cluster = &Cluster::start(Options { nodes: 1, ..Options::default() }).expect("it starts");
    let staff = cluster.client(1, Role::Coordinator);
    let (ada, _) = people::confirmed(cluster, &cluster.anonymous_client(1), "ada").await;
    let event = event_with(&staff, 0, json!({"entry": {"doors_after_s": 0}})).await;
    let order = buy_for("Grace", &ada, &event, 0).await;
    shop::start_soon(&staff, &event).await;
    let file = archive::path_of(cluster, 1, &archive::archive(cluster, &event).await);
    assert!(csv(&staff, &event, "ticket").await.ends_with(",Grace,\r\n"));
    let bytes = eventually("the file", TIMEOUT, async || std::fs::read(&file).ok()).await;

    let erase = ada.request("DELETE", "/user").json(&json!({"password": PASSWORD}));
    let _ = ada.send(erase).await.expect("a response").expect(204);
    let _ = staff.put(&format!("/order/{}/answers", id(&order)), &named("Eve")).await.expect(409);
    assert!(csv(&staff, &event, "ticket").await.ends_with(",,,\r\n"));
    assert_eq!(std::fs::read(&file).ok(), Some(bytes));
}

/// How often the logs of all groups have a command with this name.
fn count_commands(cluster: &Cluster, name: &str) -> usize {
    let count = |group: u32| {
        let shown = cluster.command(&["log", "show", "--group", &group.to_string()]);
        let text = String::from_utf8_lossy(&shown.stdout);
        assert!(shown.status.success() && !text.contains("Grace"), "{shown:?}");
        text.matches(name).count()
    };
    (0..5).map(count).sum()
}

#[tokio::test]
#[ignore = "long campaign"]
async fn answers_cost_one_entry_and_go_with_their_hold_or_event() {
    let mut options = Options { nodes: 1, ..Options::default() };
    options.accounts.erase_guests_after_days = 0;
    let cluster = Cluster::start(options).expect("the node starts");
    let staff = cluster.client(1, Role::Coordinator);
    let (ada, _) = people::confirmed(&cluster, &cluster.anonymous_client(1), "ada").await;
    shop::buy(&ada, &shop::put_on_sale(&staff, &Terms::free(2)).await, 0).await;
    assert_eq!(count_commands(&cluster, "answers"), 0);

    let event = event_with(&staff, 0, json!({"entry": {"doors_after_s": 0}})).await;
    let reviews = async |count: usize| {
        let is_done = async || (count_commands(&cluster, "review_answers") == count).then_some(());
        eventually("a review", TIMEOUT, is_done).await;
        ada.get("/user/export").await.expect(200)["answers"].as_array().map(Vec::len)
    };
    let held = hold(&ada, &event, json!({"seats": [1]})).await;
    let _ = ada.put(&format!("{held}/answers"), &named("Eve")).await.expect(200);
    let _ = ada.delete(&held).await.expect(204);
    assert_eq!(reviews(1).await, Some(0));
    buy_for("Grace", &ada, &event, 0).await;
    assert_eq!(reviews(2).await, Some(1));
    assert_eq!(count_commands(&cluster, "set_answers"), 2);
    assert!(shop::tickets(&ada).await.0.iter().any(|ticket| ticket["name"] == "Grace"));
    shop::start_soon(&staff, &event).await;
    assert_eq!(reviews(3).await, Some(0));
}

#[tokio::test]
#[ignore = "long campaign"]
async fn only_payments_need_the_shard_with_the_answers() {
    let cluster = Cluster::start(Options { nodes: 2, shards: 2, ..Options::default() })
        .expect("the cluster starts");
    let staff = cluster.client(1, Role::Coordinator);
    let event = eventually("an event on node 1", TIMEOUT, async || {
        Some(event_with(&staff, 0, json!({"starts_at": shop::in_an_hour()})).await)
            .filter(|event| cluster.group_of_event(event) == 1)
    })
    .await;
    let buyer = eventually("a buyer on node 2", TIMEOUT, async || {
        let buyer = cluster.client(1, Role::Customer);
        let held = shop::hold(&buyer, &event, &[0]).await.expect(201);
        let _ = buyer.delete(&format!("/event/{event}/hold/{}", id(&held))).await.expect(204);
        (cluster.group_of_user(held["user"].as_str()?) == 4).then_some(buyer)
    })
    .await;
    let order = buy_for("Grace", &buyer.moved_to(&cluster.url(2)), &event, 0).await;
    assert_eq!(shop::tickets(&buyer).await.0[0]["name"], "Grace");
    let held = hold(&buyer, &event, json!({"seats": [1]})).await;
    let _ = buyer.put(&format!("{held}/answers"), &named("Emmy")).await.expect(200);

    cluster.kill(2);
    let pay = buyer.request("POST", &format!("{held}/pay")).header("Idempotency-Key", new_key());
    assert_eq!(buyer.send_once(pay.json(&json!({}))).await.expect("a response").status, 503);
    assert!(scan(&staff, &event, &order["tickets"][0]).await["name"].is_null());
    let listed = staff.get(&format!("/event/{event}/ticket")).await.expect(200);
    assert_eq!(listed["data"][0]["name"], "?");
}
