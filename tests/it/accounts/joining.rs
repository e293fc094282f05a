//! "A fan finds all her tickets in one place": guests join the account that has proved their
//! address. The rules are in `ledger/tests/tables/joining.txt`.

mod orders_of_steps;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD, as_person, log_in, new_email};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use crate::archive::{archive, move_start};
use crate::cluster::old_levels::{RAISE, unpack};
use crate::corpus::text;
use crate::payments::exchange::{buy, reaches};
use crate::payments::questions::{column, csv};
use crate::payments::seat_change::change_seats;

/// Each of the two nodes has one event group and one user group.
fn two_shards() -> Cluster {
    let mut options = Options { nodes: 2, shards: 2, can_be_armed: true, ..Options::default() };
    options.limits.proxies = vec!["127.0.0.1".into()];
    Cluster::start(options).expect("the cluster starts")
}

/// Two new addresses in different shards.
async fn addresses(cluster: &Cluster) -> [String; 2] {
    let visitor = cluster.anonymous_client(1);
    let next = async || {
        let email = new_email("kay");
        let session = visitor.post("/user/guest", &json!({"email": email})).await.expect(201);
        (cluster.group_of_user(&id(&session["user"])), email)
    };
    let (taken, first) = next().await;
    loop {
        let (group, second) = next().await;
        if group != taken {
            return [first, second];
        }
    }
}

async fn register(visitor: &Client, email: &str, password: &str) -> Client {
    let body = json!({"email": email, "name": "Kay", "password": password});
    let _ = visitor.post("/user", &body).await.expect(201);
    as_person(visitor, &log_in(visitor, email, password).await.expect(201))
}

async fn ask_for(visitor: &Client, purpose: &str, email: &str) {
    let body = json!({"email": email, "purpose": purpose});
    let _ = visitor.post("/user/password/reset", &body).await.expect(202);
}

fn ticket_of(order: &Value) -> String {
    order["tickets"][0].as_str().expect("a ticket").to_owned()
}

async fn ticket_ids(person: &Client) -> Vec<String> {
    let mut ids = Vec::from_iter(shop::tickets(person).await.0.iter().map(id));
    ids.sort();
    ids
}

async fn wait_for_tickets(person: &Client, count: usize) {
    let has_them = async || (ticket_ids(person).await.len() == count).then_some(());
    eventually("the guests' tickets in the account", TIMEOUT, has_them).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_account_does_what_its_guests_could() {
    let cluster = two_shards();
    let visitor = cluster.anonymous_client(1);
    let staff = cluster.client(1, Role::Coordinator);
    let more = json!({
        "refunds": {"who": "buyer"},
        "exchange": {"keep_fixed": 0},
        "questions": [{"label": "Meal", "kind": "text"}],
    });
    let terms = Terms { more, per_user_limit: 2, ..Terms::free(20).priced(900) };
    let event = shop::put_on_sale(&staff, &terms).await;
    let [first, second] = addresses(&cluster).await;
    let kay = register(&visitor, &first, PASSWORD).await;
    assert_eq!(kay.get("/user").await.expect(200)["email_proved"], false);
    people::confirm(&cluster, &kay, &first).await;
    assert_eq!(kay.get("/user").await.expect(200)["email_proved"], true);
    let mut guests = Vec::new();
    let mut orders = Vec::new();
    for seat in 0..6 {
        let guest = people::guest(&visitor.at_address(&format!("127.0.1.{seat}")), &first).await;
        orders.push(buy(&guest, &event, &json!({"seats": [seat]})).await);
        guests.push(guest);
    }
    wait_for_tickets(&kay, 6).await;
    assert_eq!(guests[0].get("/user").await.expect(200).get("email_proved"), None);

    // A crash between the two groups' steps of a change only delays the guests of the new address.
    let _ = kay.post("/user/email", &json!({"email": second, "password": PASSWORD})).await;
    let token = json!({"token": people::link(&cluster, &second, "email").await});
    let in_person = json!({"seats": [6], "in_person": true});
    let hold = staff.post(&format!("/event/{event}/hold"), &in_person).await.expect(201);
    let sale = json!({"in_person": "cash", "email": second});
    let _ = staff.post(&format!("/event/{event}/hold/{}/pay", id(&hold)), &sale).await.expect(200);
    cluster.arm("email.after_confirm").expect("it is armed");
    assert!(kay.send_once(kay.request("POST", "/user/email/confirm").json(&token)).await.is_err());
    eventually("the crash", TIMEOUT, async || cluster.has_died(1).then_some(())).await;
    cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("the node starts again");
    wait_for_tickets(&kay, 7).await;

    // Reading ends nothing. Pages continue from one shard's guests to the other's.
    eventually("the guests' orders in the account", TIMEOUT, async || {
        (kay.get("/user/order").await.body["data"].as_array()?.len() == 7).then_some(())
    })
    .await;
    let page = kay.get("/user/order?limit=4").await.expect(200);
    let next = format!("/user/order?cursor={}", page["next_cursor"].as_str().expect("a cursor"));
    assert_eq!(kay.get(&next).await.expect(200)["data"].as_array().map(Vec::len), Some(3));
    let ticket = |number: usize| format!("/user/ticket/{}", ticket_of(&orders[number]));
    let order = |number: usize| format!("/order/{}", id(&orders[number]));
    let code = guests[0].get(&ticket(0)).await.expect(200)["code"].take();
    assert_eq!(kay.get(&ticket(0)).await.expect(200)["code"], code);
    let key = kay.post("/key", &json!({"name": "App", "scopes": ["tickets"]})).await.expect(201);
    let program = visitor.with_token(key["key"].as_str().expect("a key"));
    let eve = register(&visitor, &new_email("eve"), PASSWORD).await;
    let options = format!("{}/options?tickets={}", order(0), ticket_of(&orders[0]));
    assert_eq!(kay.get(&options).await.expect(200)["transferable"], true);
    for path in [ticket(0) + ".pdf", order(0), order(0) + "/tickets.pdf", order(0) + "/answers"] {
        let statuses = [program.get(&path).await.status, eve.get(&path).await.status];
        assert_eq!(statuses, [200, 404], "{path}");
    }
    assert_eq!(eve.post(&(order(0) + "/refund"), &json!({})).await.status, 404);
    assert_eq!(eve.post(&(ticket(0) + "/reissue"), &json!({})).await.status, 404);
    assert_eq!(guests[0].get("/user").await.status, 200);

    let _ = kay.post(&(ticket(0) + "/reissue"), &json!({})).await.expect(204);
    assert_ne!(kay.get(&ticket(0)).await.expect(200)["code"], code);
    let _ = kay.post(&(order(1) + "/refund"), &json!({})).await.expect(201);
    let _ = change_seats(&kay, &orders[2], &[12]).await.expect(200);
    let _ = kay.put(&(order(3) + "/answers"), &json!({"order": {"0": "Fish"}})).await.expect(200);
    let friend = json!({"to": new_email("ben")});
    let _ = kay.post(&(ticket(4) + "/transfer"), &friend).await.expect(201);
    let new = buy(&kay, &event, &json!({"seats": [15], "replaces": orders[5]["tickets"]})).await;
    reaches(&kay, &new["id"], "/replaces/state", "done").await;
    for guest in &guests {
        let _ = guest.get("/user/ticket").await.problem(401, "unauthenticated");
    }
    let link = json!({"token": people::link(&cluster, &first, "guest").await});
    let _ = visitor.post("/user/guest/open", &link).await.problem(410, "link_expired");

    // The guests' e-mails go to the new address, and have no link that opens a guest.
    let mailed = cluster.email_with(&second, "has a new QR code").await.expect("an e-mail");
    assert!(!mailed.contains("/#/guest/"), "{mailed}");
    assert!(cluster.emails_to(&first).iter().all(|one| !one.contains("has a new QR code")));
    // No guest counts towards her limit.
    let _ = shop::hold(&kay, &event, &[16]).await.expect(201);
    let export = kay.get("/user/export").await.expect(200);
    let count = |list: &str| export[list].as_array().map_or(0, Vec::len);
    assert_eq!([count("guests"), count("orders"), count("refunds")], [7, 8, 2]);
    assert_eq!(export["answers"][0]["answer"], "Fish");
    let found = staff.get(&format!("/order?q={second}")).await.expect(200);
    assert_eq!(found["data"].as_array().map(Vec::len), Some(8));

    // A thief may have made the offer.
    eventually("the offer in the account", TIMEOUT, async || {
        (kay.get(&ticket(4)).await.body["pending"] == false).then_some(())
    })
    .await;
    let _ = kay.delete("/session?all=true").await.expect(204);
    let kay = as_person(&visitor, &log_in(&visitor, &second, PASSWORD).await.expect(201));
    assert_eq!(kay.get(&ticket(4)).await.expect(200)["state"], "issued");
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_account_is_erased_with_the_guests_that_are_not_needed() {
    let cluster = two_shards();
    let visitor = cluster.anonymous_client(2);
    let terms = Terms { more: json!({"refunds": {"who": "buyer"}}), ..Terms::free(4) };
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &terms).await;
    let email = new_email("kay");
    let kay = register(&visitor, &email, PASSWORD).await;
    people::confirm(&cluster, &kay, &email).await;
    let gone = people::guest(&visitor, &email).await;
    let erase_gone = format!("/user/{}/erase", id(&gone.get("/user").await.expect(200)));
    let returned = shop::buy(&gone, &event, 0).await;
    let link = json!({"token": people::link(&cluster, &email, "guest").await});
    let _ = gone.post(&format!("/order/{}/refund", id(&returned)), &json!({})).await.expect(201);
    let kept = ticket_of(&shop::buy(&people::guest(&visitor, &email).await, &event, 1).await);
    wait_for_tickets(&kay, 2).await;
    let _ = kay.post(&format!("/user/ticket/{kept}/reissue"), &json!({})).await.expect(204);
    cluster.email_with(&email, "has a new QR code").await.expect("an e-mail");

    // Neither a forwarded link nor an admin takes an order out of the account.
    let admin = cluster.client(1, Role::Admin);
    let _ = visitor.post("/user/guest/erase", &link).await.problem(409, "wrong_state");
    let _ = admin.post(&erase_gone, &json!({})).await.problem(409, "wrong_state");
    ask_for(&visitor, "tickets", &email).await;
    let asked = cluster.email_with(&email, "You requested the link").await.expect("an e-mail");
    assert!(asked.contains("Subject: Your tickets\r\n") && !asked.contains("/#/reset/"), "{asked}");
    assert_eq!(asked.matches("/#/guest/").count(), asked.matches(token_of(&link)).count());

    let erase = kay.request("DELETE", "/user").json(&json!({"password": PASSWORD}));
    let _ = kay.send(erase).await.expect("a response").expect(204);
    let _ = admin.post(&erase_gone, &json!({})).await.problem(404, "not_found");
    ask_for(&visitor, "tickets", &email).await;
    let again = cluster.email_with(&email, "link to your tickets.\r\n").await.expect("an e-mail");
    let link = json!({"token": people::token(&again, "guest")});
    let opened = visitor.post("/user/guest/open", &link).await.expect(201);
    assert_eq!(ticket_ids(&as_person(&visitor, &opened)).await, [kept]);
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_address_that_was_confirmed_at_level_2_is_proved_after_the_upgrade() {
    let folder = tempfile::tempdir_in(boxoffice_tests::binary::scratch()).expect("a folder");
    let (cluster, frozen) = unpack(folder.path(), 2, 1);
    cluster.spawn_with(1, &RAISE).and_then(|()| cluster.wait_ready()).expect("it rises");
    let visitor = cluster.anonymous_client(1);
    let email = text(&frozen["buyer"]["email"]).to_owned();
    let session = log_in(&visitor, &email, text(&frozen["password"])).await.expect(201);
    let kay = as_person(&visitor, &session);
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(2)).await;
    let order = shop::buy(&people::guest(&visitor, &email).await, &event, 0).await;
    people::link(&cluster, &email, "guest").await;

    assert_eq!(kay.get("/user").await.expect(200)["email_proved"], false);
    assert_eq!(kay.get(&format!("/order/{}", id(&order))).await.status, 404);
    ask_for(&visitor, "account", &email).await;
    let link = json!({"token": people::link(&cluster, &email, "confirm").await});
    let _ = kay.post("/user/email/confirm", &link).await.expect(200);
    assert!(ticket_ids(&kay).await.contains(&ticket_of(&order)));
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_account_has_the_archived_orders_of_its_guests() {
    let cluster = two_shards();
    let visitor = cluster.anonymous_client(1);
    let staff = cluster.client(1, Role::Coordinator);
    let terms = Terms { more: json!({"entry": {"doors_after_s": 0}}), ..Terms::free(2) };
    let event = shop::put_on_sale(&staff, &terms).await;
    let email = new_email("kay");
    let order = shop::buy(&people::guest(&visitor, &email).await, &event, 0).await;
    move_start(&staff, &event, 2).await;
    archive(&cluster, &event).await;

    let kay = register(&visitor, &email, PASSWORD).await;
    people::confirm(&cluster, &kay, &email).await;
    assert_eq!(kay.get("/user/ticket?when=upcoming").await.expect(200)["data"], json!([]));
    let past = kay.get("/user/ticket?when=past").await.expect(200);
    assert_eq!(id(&past["data"][0]), ticket_of(&order));
    let _ = kay.get(&format!("/user/ticket/{}", ticket_of(&order))).await.expect(200);
    let _ = kay.get(&format!("/order/{}", id(&order))).await.expect(200);
}

fn token_of(link: &Value) -> &str {
    link["token"].as_str().expect("a token")
}

#[tokio::test]
async fn staff_have_the_present_address_and_no_ticket_is_left_at_a_former_one() {
    let (cluster, staff) = (crate::shared::cluster(), crate::shared::coordinator());
    let visitor = cluster.anonymous_client(2);
    let event = shop::put_on_sale(&staff, &Terms::free(1)).await;
    let [work, private] = ["work", "private"].map(new_email);
    let kay = register(&visitor, &work, PASSWORD).await;
    people::confirm(cluster, &kay, &work).await;
    let guest = people::guest(&visitor, &work).await;
    let path = format!("/order/{}", id(&shop::buy(&guest, &event, 0).await));
    wait_for_tickets(&kay, 1).await;
    people::confirm(cluster, &kay, &private).await;

    assert_eq!(staff.get(&path).await.expect(200)["buyer"]["email"], private);
    assert_eq!(column(&csv(&staff, &event, "order").await, "email"), [private.as_str()]);
    for path in [path.as_str(), "/user", "/user/ticket"] {
        assert!(!guest.get(path).await.text.contains(&private), "{path}");
    }
    let kay = as_person(&visitor, &log_in(&visitor, &private, PASSWORD).await.expect(201));
    let erase = kay.request("DELETE", "/user").json(&json!({"password": PASSWORD}));
    assert_eq!(kay.send(erase).await.expect("a response").expect(409)["reason"], "tickets");
}
