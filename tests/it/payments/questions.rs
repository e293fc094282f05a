//! Questions at the checkout, from the event to the ticket, the gate and the export. The rules of
//! the form are tested in `ledger/src/model/questions/tests.rs`.

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::shop::{self, CARD_THAT_PAYS, Terms, eventually, id};
use serde_json::{Value, json};

use super::exchange::reaches;
use super::seat_change::change_seats;
use crate::{archive, shared};

/// The ids of the questions in `event_with`.
pub const NAME: &str = "0";
pub const MEAL: &str = "1";
const SUM: &str = "2";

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
    json!({"tickets": [{NAME: name}]})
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

/// The cells of an export under a heading, sorted. No cell may have a comma.
pub fn column(csv: &str, heading: &str) -> Vec<String> {
    let mut rows = csv.lines().map(|line| Vec::from_iter(line.split(',')));
    let at = rows.next().and_then(|header| header.iter().position(|own| *own == heading));
    let mut cells = Vec::from_iter(rows.map(|row| row[at.expect(heading)].to_owned()));
    cells.sort();
    cells
}

async fn scan(staff: &Client, event: &str, ticket: &Value) -> Value {
    let body = json!({"event": event, "gate": "North", "nonce": new_key(), "ticket": ticket});
    staff.post("/scan", &body).await.expect(200)
}

#[tokio::test]
async fn names_reach_tickets_doors_and_exports() {
    let cluster = shared::cluster();
    let staff = shared::coordinator();
    let (ada, email) = people::confirmed(cluster, &cluster.anonymous_client(1), "ada").await;
    let event = event_with(&staff, 900, json!({})).await;
    let held = hold(&ada, &event, json!({"seats": [0, 1]})).await;
    let path = format!("{held}/answers");
    let key = new_key();
    let card = json!({"payment_method": CARD_THAT_PAYS});
    let pay = async || shop::post_until_done(&ada, &format!("{held}/pay"), &key, &card).await;

    let mut body = json!({"order": {SUM: "=2"}, "tickets": [{NAME: "Grace"}, {}]});
    assert_eq!(refused_field(ada.put(&path, &body).await), "/tickets/1/0");
    assert_eq!(refused_field(pay().await), "/tickets/0/0");
    let unpaid = ada.get(&held).await.expect(200);
    assert!(unpaid["state"] == "active" && unpaid["order"].is_null(), "{unpaid}");
    body["tickets"][1] = json!({NAME: "Emmy", MEAL: "Vegan"});
    let _ = shared::buyer(2).put(&path, &body).await.expect(404);
    assert_eq!(ada.put(&path, &body).await.expect(200)["tickets"], body["tickets"]);
    let order = pay().await.expect(200);
    cluster.email_with(&email, "Emmy").await.expect("the e-mail has the names");

    let added = json!({"questions": [{"label": "email", "kind": "checkbox", "required": true}]});
    let changed = shop::change(&staff, &event, &added).await.expect(200);
    assert_eq!(changed["questions"][1]["active"], false);
    assert_eq!(pay().await.expect(200)["id"], order["id"]);

    let ticket = order["tickets"][1].as_str().expect("a ticket");
    let search = format!("/event/{event}/ticket?q=emmy");
    assert_eq!(staff.get(&search).await.expect(200)["data"][0]["id"], ticket);
    let door = staff.get(&format!("/event/{event}/gate/ticket")).await;
    assert!(door.body["data"][1]["name"] == "Emmy" && !door.text.contains("Vegan"));
    let orders = csv(&staff, &event, "order").await;
    assert!(
        orders.contains(",email (answer),'=1+1\r\n") && orders.ends_with(",,'=2\r\n"),
        "{orders}"
    );
    assert!(csv(&staff, &event, "ticket").await.ends_with(",Emmy,Vegan\r\n"));
    assert_eq!(ada.get("/user/export").await.expect(200)["answers"][3]["answer"], "Vegan");
}

/// Ada buys a ticket for Grace, who eats fish, and gives one for Emmy to Bob.
struct Gift {
    ada: Client,
    bob: Client,
    event: String,
    /// The path of the order's answers.
    answers: String,
    /// The path of Bob's ticket.
    ticket: String,
}

impl Gift {
    async fn new(cluster: &Cluster, staff: &Client, more: Value) -> Self {
        let (ada, _) = people::confirmed(cluster, &cluster.anonymous_client(1), "ada").await;
        let (bob, to) = people::confirmed(cluster, &cluster.anonymous_client(1), "bob").await;
        let event = event_with(staff, 0, more).await;
        let held = hold(&ada, &event, json!({"seats": [0, 1]})).await;
        let tickets = json!([{NAME: "Grace", MEAL: "Fish"}, {NAME: "Emmy", MEAL: "Vegan"}]);
        let body = json!({"order": {SUM: "Two"}, "tickets": tickets});
        let _ = ada.put(&format!("{held}/answers"), &body).await.expect(200);
        let order = shop::pay_with(&ada, &held, CARD_THAT_PAYS).await.expect(200);

        let given = order["tickets"][1].as_str().expect("a ticket");
        let ticket = format!("/user/ticket/{given}");
        let _ = ada.post(&format!("{ticket}/transfer"), &json!({"to": to})).await.expect(201);
        let taken = bob.post(&format!("/user/transfer/{given}/accept"), &json!({})).await;
        assert_eq!(taken.expect(200)["name"], "bob");
        Self { ada, bob, event, answers: format!("/order/{}/answers", id(&order)), ticket }
    }
}

#[tokio::test]
async fn a_friend_answers_for_their_ticket_and_sees_nothing_else() {
    let staff = shared::coordinator();
    let Gift { ada, bob, event, answers, .. } =
        Gift::new(shared::cluster(), &staff, json!({})).await;
    let asked = bob.get(&answers).await.expect(200);
    assert_eq!(asked["tickets"], json!([{}, {NAME: "bob"}]));
    assert_eq!((&asked["order"], &asked["locked_tickets"]), (&json!({}), &json!([0])));
    let _ = shared::buyer(2).get(&answers).await.expect(404);

    let own = json!({NAME: "Bob B", MEAL: "Fish"});
    for (body, pointer) in [
        (json!({"tickets": [{NAME: "Grace"}, own]}), "/tickets/0/0"),
        (json!({"order": {SUM: "Three"}, "tickets": [{}, own]}), "/order/2"),
        (json!({"tickets": [{}, {MEAL: "Fish"}]}), "/tickets/1/0"),
    ] {
        assert_eq!(refused_field(bob.put(&answers, &body).await), pointer);
    }
    let _ = bob.put(&answers, &json!({"tickets": [{}, own]})).await.expect(200);
    assert_eq!(bob.get("/user/export").await.expect(200)["answers"][1]["answer"], "Fish");

    let theft = json!({"tickets": [{NAME: "Grace"}, {NAME: "Eve"}]});
    assert_eq!(refused_field(ada.put(&answers, &theft).await), "/tickets/1/0");
    let kept = ada.get(&answers).await.expect(200);
    assert_eq!(kept["tickets"], json!([{NAME: "Grace", MEAL: "Fish"}, {}]));
    assert_eq!(kept["order"], json!({SUM: "Two"}));

    let both = json!({"tickets": [{NAME: "Mary", MEAL: "Vegan"}, {NAME: "Bob C", MEAL: "Fish"}]});
    assert_eq!(staff.put(&answers, &both).await.expect(200)["tickets"], both["tickets"]);
    let rows = csv(&staff, &event, "ticket").await;
    assert!(rows.contains(",Mary,Vegan\r\n") && rows.ends_with(",Bob C,Fish\r\n"), "{rows}");
}

#[tokio::test]
async fn a_friends_name_is_fixed_when_transfers_end_and_a_missing_meal_admits() {
    let staff = shared::coordinator();
    let Gift { bob, event, answers, ticket, .. } =
        Gift::new(shared::cluster(), &staff, json!({})).await;
    let _ = shop::change(&staff, &event, &json!({"entry": {"transfer": false}})).await.expect(200);
    let _ = bob.get(&format!("/event/{event}?consistency=linearizable")).await.expect(200);
    let rename = bob.request("PATCH", "/user").json(&json!({"name": "Eve"}));
    let _ = bob.send(rename).await.expect("a response").expect(200);
    let door = staff.get(&format!("/event/{event}/gate/ticket")).await.expect(200);
    assert_eq!(door["data"][1]["name"], "bob");
    let renamed = bob.put(&answers, &json!({"tickets": [{}, {NAME: "Eve"}]})).await;
    assert_eq!(refused_field(renamed), "/tickets/1/0");

    let required = json!({"label": "Diet", "kind": "text", "per": "ticket", "required": true});
    let change = json!({"questions": [required], "starts_at": shop::in_an_hour()});
    let _ = shop::change(&staff, &event, &change).await.expect(200);
    let ticket = bob.get(&ticket).await.expect(200);
    assert_eq!(scan(&staff, &event, &ticket["id"]).await["name"], "bob");
}

#[tokio::test]
async fn the_door_list_says_if_it_has_only_the_name_of_an_account() {
    let staff = shared::coordinator();
    let Gift { event, answers, .. } = Gift::new(shared::cluster(), &staff, json!({})).await;
    let _ = staff.put(&answers, &json!({"tickets": [{NAME: "Grace"}, {}]})).await.expect(200);
    let door = staff.get(&format!("/event/{event}/gate/ticket")).await.expect(200);
    let names = [0, 1].map(|at| json!([door["data"][at]["name"], door["data"][at]["lacks_name"]]));
    assert_eq!(names, [json!(["Grace", null]), json!(["bob", true])]);
}

#[tokio::test]
async fn an_exchange_keeps_a_fixed_name_and_starts_with_the_other_answers() {
    let buyer = shared::buyer(1);
    let more = json!({"entry": {"transfer": false}, "exchange": {}});
    let event = event_with(&shared::coordinator(), 900, more).await;
    let held = hold(&buyer, &event, json!({"seats": [0]})).await;
    let first = json!({"order": {SUM: "Two"}, "tickets": [{NAME: "Grace", MEAL: "Fish"}]});
    let _ = buyer.put(&format!("{held}/answers"), &first).await.expect(200);
    let order = shop::pay_with(&buyer, &held, CARD_THAT_PAYS).await.expect(200);
    reaches(&buyer, &order["id"], "/payment", "captured").await;

    let held = hold(&buyer, &event, json!({"seats": [7], "replaces": order["tickets"]})).await;
    let path = format!("{held}/answers");
    assert_eq!(refused_field(buyer.put(&path, &named("Eve")).await), "/tickets/0/0");
    let start = buyer.get(&path).await.expect(200);
    assert_eq!((&start["order"], &start["tickets"]), (&first["order"], &first["tickets"]));
    let _ = buyer.put(&path, &json!({"tickets": [{MEAL: "Vegan"}]})).await.expect(200);

    let new = shop::pay_with(&buyer, &held, CARD_THAT_PAYS).await.expect(200);
    let kept = buyer.get(&format!("/order/{}/answers", id(&new))).await.expect(200);
    assert_eq!(kept["tickets"], json!([{NAME: "Grace", MEAL: "Vegan"}]));
    assert_eq!(kept["order"], json!({}), "it was left out");
}

#[tokio::test]
async fn an_exchange_keeps_the_answer_to_a_question_that_was_reworded_on_one_date() {
    let staff = shared::coordinator();
    let buyer = shared::buyer(1);
    let first = event_with(&staff, 900, json!({"exchange": {}, "series": new_key()})).await;
    let copy =
        json!({"copy_of": first, "starts_at": dated("YYYY-05-08T19:30:00Z"), "draft": false});
    let second = id(&shop::post_until_done(&staff, "/event", &new_key(), &copy).await.expect(201));
    for label in ["Dsih", "Dish"] {
        let reword = |all: &mut Vec<Value>| all[1]["label"] = label.into();
        let _ = edit_questions(&staff, &second, reword).await.expect(200);
    }

    let held = hold(&buyer, &first, json!({"seats": [0]})).await;
    let answers = json!({"tickets": [{NAME: "Grace", MEAL: "Fish"}]});
    let _ = buyer.put(&format!("{held}/answers"), &answers).await.expect(200);
    let order = shop::pay_with(&buyer, &held, CARD_THAT_PAYS).await.expect(200);
    reaches(&buyer, &order["id"], "/payment", "captured").await;

    let held = hold(&buyer, &second, json!({"seats": [7], "replaces": order["tickets"]})).await;
    let start = buyer.get(&format!("{held}/answers")).await.expect(200);
    assert_eq!(start["questions"][1]["first_label"], "Meal");
    assert_eq!(start["tickets"], answers["tickets"]);
}

/// Sends an event's questions back as they were read, after `edit`.
async fn edit_questions(staff: &Client, event: &str, edit: impl Fn(&mut Vec<Value>)) -> Reply {
    let read = staff.get(&format!("/event/{event}?consistency=linearizable")).await.expect(200);
    let mut questions = read["questions"].as_array().cloned().expect("questions");
    edit(&mut questions);
    shop::change(staff, event, &json!({"questions": questions})).await
}

#[tokio::test]
async fn a_reworded_question_keeps_its_column_and_its_answers() {
    let staff = shared::coordinator();
    let buyer = shared::buyer(1);
    let event = event_with(&staff, 0, json!({})).await;
    let held = hold(&buyer, &event, json!({"seats": [0]})).await;
    let body = json!({"tickets": [{NAME: "Grace", MEAL: "Fish"}]});
    let _ = buyer.put(&format!("{held}/answers"), &body).await.expect(200);
    let _ = shop::pay_with(&buyer, &held, CARD_THAT_PAYS).await.expect(200);

    let _ = edit_questions(&staff, &event, |all| all[1]["label"] = "Dish".into()).await.expect(200);
    let rows = csv(&staff, &event, "ticket").await;
    assert!(rows.contains(",bundle,Name,Dish\r\n") && rows.ends_with(",Grace,Fish\r\n"), "{rows}");

    // A question that is switched off does not use up its wording.
    let replace = |all: &mut Vec<Value>| {
        all[1] = json!({"label": "Dish", "kind": "text", "per": "ticket"});
    };
    let _ = edit_questions(&staff, &event, replace).await.expect(200);
    let rows = csv(&staff, &event, "ticket").await;
    assert!(rows.contains(",Name,Dish,Dish (2)\r\n") && rows.ends_with(",,Fish\r\n"), "{rows}");
}

#[tokio::test]
async fn a_new_question_takes_the_place_in_which_it_is_sent() {
    let staff = shared::coordinator();
    let event = event_with(&staff, 0, json!({})).await;
    let insert = |all: &mut Vec<Value>| all.insert(0, json!({"label": "Age", "kind": "text"}));
    let changed = edit_questions(&staff, &event, insert).await.expect(200);
    assert_eq!(changed["questions"][0]["label"], "Age");
    assert_eq!(changed["questions"][0]["id"], 3);
}

#[tokio::test]
async fn a_question_has_up_to_500_characters() {
    let staff = shared::coordinator();
    let event = event_with(&staff, 0, json!({})).await;
    for (length, status) in [(122, 200), (500, 200), (501, 422)] {
        let reword = |all: &mut Vec<Value>| all[2]["label"] = "ä".repeat(length).into();
        assert_eq!(edit_questions(&staff, &event, reword).await.status, status, "{length}");
    }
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
    assert_eq!(refused_field(buyer.put(&path, &named("Eve")).await), "/tickets/0/0");
    let kept = buyer.put(&path, &json!({"tickets": [{MEAL: "Fish"}]})).await.expect(200);
    assert_eq!(kept["tickets"], json!([{NAME: "Grace", MEAL: "Fish"}]));
    let seller = shared::cluster().client(3, Role::Seller);
    let _ = seller.put(&path, &named("Emmy")).await.expect(200);

    reaches(&buyer, &order["id"], "/payment", "captured").await;
    let _ = change_seats(&buyer, &order, &[4]).await.expect(200);
    let ticket = format!("/user/ticket/{}", order["tickets"][0].as_str().expect("a ticket"));
    let _ = buyer.post(&format!("{ticket}/reissue"), &json!({})).await.expect(204);
    assert_eq!(buyer.get(&ticket).await.expect(200)["name"], "Emmy");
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

#[tokio::test]
#[ignore = "long campaign"]
async fn a_friends_answers_go_with_their_account_and_outlast_that_of_the_buyer() {
    let cluster = &Cluster::start(Options { nodes: 1, ..Options::default() }).expect("it starts");
    let staff = cluster.client(1, Role::Coordinator);
    for (erased, left) in [("bob", ",Grace,Fish"), ("ada", ",bob,")] {
        let gift = Gift::new(cluster, &staff, json!({"entry": {"doors_after_s": 0}})).await;
        shop::start_soon(&staff, &gift.event).await;
        let person = if erased == "bob" { &gift.bob } else { &gift.ada };
        eventually("the erasure", TIMEOUT, async || {
            let erase = person.request("DELETE", "/user").json(&json!({"password": PASSWORD}));
            (person.send(erase).await.ok()?.status == 204).then_some(())
        })
        .await;

        let rows = csv(&staff, &gift.event, "ticket").await;
        let answered = Vec::from_iter(rows.lines().skip(1).filter(|row| !row.ends_with(",,,")));
        assert!(matches!(answered[..], [row] if row.ends_with(left)), "{rows}");
        let locked = staff.get(&gift.answers).await.expect(200)["locked_tickets"].take();
        assert_eq!(locked, json!([u8::from(erased == "bob")]));
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_friends_answers_are_deleted_after_the_event() {
    let mut options = Options { nodes: 1, ..Options::default() };
    options.accounts.erase_guests_after_days = Some(0);
    let cluster = Cluster::start(options).expect("the node starts");
    let staff = cluster.client(1, Role::Coordinator);
    let gift = Gift::new(&cluster, &staff, json!({"entry": {"doors_after_s": 0}})).await;
    let stored = async || gift.bob.get("/user/export").await.expect(200)["answers"].take();
    let is_reviewed = async || (count_commands(&cluster, "review_answers") > 0).then_some(());
    eventually("a review", TIMEOUT, is_reviewed).await;
    assert_eq!(stored().await[0]["answer"], "bob");
    shop::start_soon(&staff, &gift.event).await;
    // The export has a rate limit, so it cannot be polled.
    eventually("the deletion", TIMEOUT, async || {
        let shown = gift.bob.get(&gift.answers).await.expect(200);
        (shown["tickets"] == json!([{}, {}])).then_some(())
    })
    .await;
    assert_eq!(stored().await, json!([]));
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
    options.accounts.erase_guests_after_days = Some(0);
    let cluster = Cluster::start(options).expect("the node starts");
    let staff = cluster.client(1, Role::Coordinator);
    let (ada, _) = people::confirmed(&cluster, &cluster.anonymous_client(1), "ada").await;
    let plain = shop::buy(&ada, &shop::put_on_sale(&staff, &Terms::free(2)).await, 0).await;
    let ticket = plain["tickets"][0].as_str().expect("a ticket");
    let (bob, to) = people::confirmed(&cluster, &cluster.anonymous_client(1), "bob").await;
    let offer = format!("/user/ticket/{ticket}/transfer");
    let _ = ada.post(&offer, &json!({"to": to})).await.expect(201);
    let _ = bob.post(&format!("/user/transfer/{ticket}/accept"), &json!({})).await.expect(200);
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
