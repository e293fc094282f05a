//! Guests who have nothing do not stay. Accounts do.

use boxoffice_bench::mail_server::MailServer;
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::people::{self, PASSWORD, as_person, new_email};
use boxoffice_tests::queue::{Queue, code_in};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

#[tokio::test]
#[ignore = "long campaign"]
async fn only_idle_guests_without_an_order_or_a_place_are_forgotten() {
    let skipped = tempfile::NamedTempFile::new().expect("a file");
    let mail = MailServer::start(0).await.expect("a port");
    let cluster = Cluster::start(Options {
        nodes: 1,
        // So one review decides about everybody.
        groups: GroupCounts { events: 1, users: 1 },
        smtp: Some(mail.url()),
        environment: vec![("SKIP_STEADY", skipped.path().display().to_string())],
        ..Options::default()
    })
    .expect("the node starts");
    let staff = cluster.client(1, Role::Coordinator);
    let visitor = cluster.anonymous_client(1);
    let guest = async |email: &str| {
        visitor.post("/user/guest", &json!({"email": email, "refresh": true})).await.expect(201)
    };

    let unconfirmed = people::register(&visitor, "ada").await;
    let idle = guest(&new_email("idle")).await;
    let buyer = guest(&new_email("buyer")).await;
    let event = shop::put_on_sale(&staff, &Terms::free(4)).await;
    shop::buy(&as_person(&visitor, &buyer), &event, 0).await;

    let email = new_email("fan");
    let queue = Queue::open(&staff, 4, shop::in_an_hour).await;
    let inbox = mail.next_to(&email);
    let asked = visitor.post(&format!("{}/pass", queue.path()), &json!({"email": email})).await;
    assert_eq!(asked.status, 202);
    let message = tokio::time::timeout(TIMEOUT, inbox).await.expect("in time").expect("an e-mail");
    let proof = json!({"email": email, "code": code_in(&String::from_utf8_lossy(&message))});
    queue.fan(visitor.clone(), &proof).await.join().await;
    let fan = guest(&email).await;

    std::fs::write(&skipped, (9 * 24 * 3_600).to_string()).expect("the file can be written");
    let is_reviewed = async || cluster.log(1).find("reviewed idle");
    shop::eventually("the review", TIMEOUT, is_reviewed).await;
    for (session, is_forgotten) in [(idle, true), (buyer, false), (fan, false)] {
        let status = people::refresh(&visitor, &session).await.status;
        assert_eq!(status == 401, is_forgotten, "{}", session["user"]);
    }
    people::log_in(&visitor, &unconfirmed.email, PASSWORD).await.expect(201);
}
