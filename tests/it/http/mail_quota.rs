//! Every e-mail that a stranger causes is charged, and a crowd earns back those that it opens.

use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD, new_email};
use boxoffice_tests::queue::{Queue, code_in};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use super::house::within_request_limits;
use crate::cluster::members::is;

const ADDRESS: &str = "192.0.2.1";

fn one_node() -> Options {
    let limits = Limits { proxies: vec!["127.0.0.1".into()], ..Limits::default() };
    Options::without_refill(limits)
}

async fn ask_for_code(cluster: &Cluster, client: &Client, queue: &Queue, email: &str) -> u16 {
    let path = format!("{}/pass", queue.path());
    let body = json!({"email": email});
    let ask = async || client.try_post(&path, &new_key(), &body).await.expect("a response");
    within_request_limits(cluster, ask).await.status
}

/// Asks for codes until the allowance is used up. Returns how many were accepted.
async fn flood(cluster: &Cluster, client: &Client, queue: &Queue) -> usize {
    let mut count = 0;
    loop {
        match ask_for_code(cluster, client, queue, &new_email("victim")).await {
            202 => count += 1,
            429 => return count,
            status => assert_eq!(status, 503),
        }
    }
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
    assert_eq!(ask_for_code(&cluster, &front, &queue, &email).await, 202);
    flood(&cluster, &front, &queue).await;

    let message = cluster.email_to(&email).await.expect("a code");
    let code = code_in(&message);
    queue.fan(cluster.anonymous_client(1), &json!({"email": email, "code": code})).await;
    let is_credited = async || (flood(&cluster, &front, &queue).await > 0).then_some(());
    shop::eventually("the credit", TIMEOUT, is_credited).await;
    assert!(cluster.refill_time().as_secs() < 6, "it was no refill");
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
