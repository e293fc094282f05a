//! With the default limits, a stranger cannot use up the house's mail quota, and a crowd that opens
//! its e-mails does not run out.

use boxoffice_bench::mail_server::{Behaviour, MailServer};
use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD, new_email};
use boxoffice_tests::queue::{Queue, code_in};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::cluster::members::is;

const ADDRESS: &str = "192.0.2.1";

fn one_node() -> Options {
    let limits = Limits { proxies: vec!["127.0.0.1".into()], ..Limits::default() };
    Options { nodes: 1, limits, ..Options::default() }
}

/// Sends a request as soon as the limits of all requests allow it.
async fn send(client: &Client, method: &str, path: &str, body: &Value) -> Reply {
    shop::eventually("the rate limit", TIMEOUT, async || {
        let request = client.request(method, path).header("Idempotency-Key", new_key());
        let request = if body.is_null() { request } else { request.json(body) };
        let reply = client.send_once(request).await.expect("a response");
        let limit = reply.header("ratelimit").and_then(|text| text.split('"').nth(1));
        (!matches!(limit, Some("address" | "user"))).then_some(reply)
    })
    .await
}

async fn ask_for_code(client: &Client, queue: &Queue, email: &str) -> u16 {
    send(client, "POST", &format!("{}/pass", queue.path()), &json!({"email": email})).await.status
}

/// Asks for codes until the allowance is used up. Returns how many were accepted.
async fn flood(client: &Client, queue: &Queue) -> usize {
    let mut count = 0;
    loop {
        match ask_for_code(client, queue, &new_email("victim")).await {
            202 => count += 1,
            429 => return count,
            status => assert_eq!(status, 503),
        }
        assert!(count <= 150, "one address causes at most 150 e-mails a day");
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_buyer_gets_tickets_after_a_stranger_floods_a_quota_of_300() {
    let mail = MailServer::start(0).await.expect("a port");
    mail.set(Behaviour { quota: Some(300), ..Behaviour::default() });
    let cluster =
        Cluster::start(Options { smtp: Some(mail.url()), ..one_node() }).expect("the node starts");
    let staff = cluster.client(1, Role::Coordinator);
    let event = shop::put_on_sale(&staff, &Terms::free(2).priced(2_000)).await;
    let queue = Queue::open(&staff, 4, shop::in_an_hour).await;
    let client = cluster.anonymous_client(1).at_address(ADDRESS);
    let buy = async |seat| {
        let email = new_email("fan");
        let inbox = mail.next_to(&email);
        shop::buy(&people::guest(&client, &email).await, &event, seat).await;
        tokio::time::timeout(TIMEOUT, inbox).await.expect("the tickets").expect("the tickets");
    };

    tokio::join!(flood(&client, &queue), buy(0));
    flood(&client, &queue).await;
    buy(1).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_code_earns_its_e_mail_back_at_the_front_node_that_mailed_it() {
    let mut cluster = Cluster::start(one_node()).expect("the node starts");
    cluster.add_node_in("front").expect("it joins");
    is(&cluster, 1, 2, "active").await;
    cluster.wait_ready().expect("it gets ready");
    let queue = Queue::open(&cluster.client(1, Role::Coordinator), 4, shop::in_an_hour).await;
    let front = cluster.anonymous_client(2).at_address(ADDRESS);
    let email = new_email("fan");
    assert_eq!(ask_for_code(&front, &queue, &email).await, 202);
    flood(&front, &queue).await;

    let message = cluster.email_to(&email).await.expect("a code");
    let code = code_in(&message);
    queue.fan(cluster.anonymous_client(1), &json!({"email": email, "code": code})).await;
    let is_credited = async || (flood(&front, &queue).await > 0).then_some(());
    shop::eventually("the credit", TIMEOUT, is_credited).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn free_tickets_cause_only_charged_e_mails_without_a_strangers_text() {
    let cluster = Cluster::start(one_node()).expect("the node starts");
    let staff = cluster.client(1, Role::Admin);
    let terms = Terms { more: json!({"refunds": {"who": "buyer"}}), ..Terms::free(4) };
    let event = shop::put_on_sale(&staff, &terms).await;
    let client = cluster.anonymous_client(1).at_address(ADDRESS);
    let [victim, friend] = ["victim", "friend"].map(new_email);
    let account = json!({"email": victim, "name": "Call us for a prize", "password": PASSWORD});
    client.post("/user", &account).await.expect(201);
    let session = people::log_in(&client, &victim, PASSWORD).await.expect(201);
    let eve = people::as_person(&client, &session);

    let order = shop::buy(&eve, &event, 0).await;
    let ticket = order["tickets"][0].as_str().expect("a ticket");
    let transfer = format!("/user/ticket/{ticket}/transfer");
    eve.post(&transfer, &json!({"to": friend})).await.expect(201);
    let offer = cluster.email_to(&friend).await.expect("the offer");
    assert!(!offer.contains("prize") && !offer.contains(&victim), "{offer}");
    eve.delete(&transfer).await.expect(204);
    eve.post(&format!("/order/{}/refund", shop::id(&order)), &json!({})).await.expect(201);

    for seat in 1..=2 {
        let guest = people::guest(&client, &victim).await;
        shop::buy(&guest, &event, seat).await;
        cluster.email_with(&victim, &format!("seat {}", seat + 1)).await.expect("the ticket");
        guest.delete("/session?all=true").await.expect(204);
    }
    client.post("/user/password/reset", &json!({"email": victim})).await.expect(202);
    let reset = cluster.email_with(&victim, "Reset your password").await.expect("the links");
    let link = json!({"token": people::token(&reset, "guest")});

    // Notices are sent in order.
    shop::buy(&eve, &event, 3).await;
    cluster.email_with(&victim, "seat 4").await.expect("the ticket");
    assert_eq!(cluster.emails_to(&victim).len(), 5, "four orders and the reset");
    assert_eq!(cluster.emails_to(&friend).len(), 1);
    client.post("/user/guest/open", &link).await.expect(201);
}
