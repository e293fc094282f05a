//! Rate limits are on by default, per IP address and per account. A refused request gets a
//! Retry-After header. IP addresses in trusted networks have no limit.

use std::time::Instant;

use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, new_key};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

/// The ledger's shortest delay after too many wrong passwords. It follows the cluster's clock.
const GUESS_DELAY_S: u64 = 30;

fn start(limits: Limits) -> Cluster {
    Cluster::start(Options::without_refill(limits)).expect("the node starts")
}

/// The number of accepted requests, of `count`. Every refusal must have a Retry-After
/// header.
async fn let_through(client: &Client, path: &str, count: u32) -> u32 {
    let mut passed = 0;
    for _ in 0..count {
        let reply = client.get(path).await;
        if reply.status == 429 {
            let seconds: u64 = reply
                .header("retry-after")
                .and_then(|value| value.parse().ok())
                .expect("Retry-After in seconds");
            assert!((1..=120).contains(&seconds), "{seconds}");
            let _ = reply.problem(429, "rate_limited");
        } else {
            passed += 1;
        }
    }
    passed
}

#[tokio::test]
#[ignore = "campaign"]
async fn requests_per_address_are_limited() {
    let proxies = vec!["127.0.0.1".into()];
    let cluster = start(Limits { address_per_minute: 60, proxies, ..Limits::default() });
    let client = cluster.anonymous_client(1).at_address("198.51.100.1");
    assert_eq!(let_through(&client, "/event", 60).await, 20);
    // Health checks have no limit.
    assert_eq!(client.get("/healthz").await.status, 200);
}

#[tokio::test]
#[ignore = "campaign"]
async fn trusted_addresses_have_no_limit_but_accounts_do() {
    let cluster = start(Limits {
        address_per_minute: 60,
        // A burst of 100, which is enough to put the event on sale.
        user_per_minute: 1_500,
        exempt: vec!["127.0.0.0/8".into()],
        ..Limits::default()
    });
    assert_eq!(let_through(&Client::at(&cluster.url(1)), "/event", 600).await, 600);

    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(500)).await;
    let somebody = cluster.client(1, Role::Customer);
    let mut refused = false;
    for seat in 0..=100 {
        let reply = shop::hold(&somebody, &event, &[seat]).await;
        refused = reply.status == 429;
        if refused {
            break;
        }
        assert_eq!(reply.status, 201, "{}", reply.text);
    }
    assert!(refused, "101 writes by one account");
    // Another account is not affected.
    assert_eq!(shop::hold(&cluster.client(1, Role::Customer), &event, &[499]).await.status, 201);
}

#[tokio::test]
#[ignore = "campaign"]
async fn guessing_passwords_is_slow() {
    let cluster = start(Limits { logins_per_minute: 5, ..Limits::default() });
    let client = Client::at(&cluster.url(1));
    let since = Instant::now();
    let mut refused = 0;
    for guess in 0..20 {
        let reply = client
            .post(
                "/session",
                &json!({"email": "ada@example.com", "password": format!("guess number {guess}")}),
            )
            .await;
        assert!(matches!(reply.status, 401 | 429), "{}", reply.text);
        refused += u32::from(reply.status == 429);
    }

    // The ledger allows one more attempt after each delay.
    let refilled = u32::try_from(since.elapsed().as_secs() / GUESS_DELAY_S).expect("a short time");
    assert!(
        refused + refilled >= 10,
        "{refused} of 20 guesses were held up, {refilled} were let through for the time they took"
    );
}

/// A stranger uses up the log-in attempts for an e-mail address before its owner registers. Later,
/// two users share a browser.
#[tokio::test]
async fn a_browser_is_a_known_device_after_registration_or_log_in() {
    let at = |node| crate::shared::cluster().anonymous_client(node);
    let log_in = async |email: &str, cookie: &str, password: &str| {
        let body = json!({"email": email, "password": password});
        at(2)
            .send(at(2).request("POST", "/session").header("Cookie", cookie).json(&body))
            .await
            .expect("a response")
    };
    let guess = async |email: &str| {
        let mut guesses = 0;
        while log_in(email, "", "a wrong password").await.status == 401 {
            guesses += 1;
            assert!(guesses < 30, "somebody guesses on and on");
        }
    };
    let ada = people::new_email("ada");
    let bob = people::register(&at(1), "bob").await;
    guess(&ada).await;
    let opened =
        at(1).post("/user", &json!({"email": ada, "name": "Ada", "password": PASSWORD})).await;
    let first = log_in(&ada, &people::device(&opened), PASSWORD).await;
    assert_eq!(first.status, 201, "{}", first.text);

    let shared = people::device(&log_in(&bob.email, &people::device(&first), PASSWORD).await);
    guess(&bob.email).await;
    for email in [&ada, &bob.email] {
        assert_eq!(log_in(email, &shared, PASSWORD).await.status, 201, "{email} is known there");
    }
}

/// A stolen device cookie has its own limit, independent of the IP address.
#[tokio::test]
#[ignore = "campaign"]
async fn a_known_device_has_its_own_limit_of_guesses() {
    let cluster = start(Limits { logins_per_minute: 5, ..Limits::default() });
    let client = Client::at(&cluster.url(1));
    let ada = people::register(&client, "ada").await;
    let session = people::log_in(&client, &ada.email, PASSWORD).await;
    let device = people::device(&session);
    let guess = async |cookie: &str, password: &str| {
        let body = json!({"email": ada.email, "password": password});
        client
            .send(client.request("POST", "/session").header("Cookie", cookie).json(&body))
            .await
            .expect("a response")
            .status
    };
    let is_stopped = async |cookie: &str| {
        for _ in 0..=20 {
            if guess(cookie, "a wrong password").await == 429 {
                return true;
            }
        }
        false
    };
    assert!(is_stopped("").await, "the address guesses on and on");
    assert_eq!(guess(&device, PASSWORD).await, 201, "the device does not wait for its address");
    assert!(is_stopped(&device).await, "the device guesses on and on");
}

/// A stranger has the owner's session but not the password, and guesses it on all nodes.
#[tokio::test]
async fn password_guesses_within_a_session_are_limited() {
    let at = |node| crate::shared::cluster().anonymous_client(node);
    let ada = people::register(&at(1), "ada").await;
    let session = people::log_in(&at(1), &ada.email, PASSWORD).await.expect(201);
    let mut guesses = 0;
    loop {
        let body = json!({
            "old_password": "a wrong password",
            "password": "another horse, another staple",
        });
        let reply = people::as_person(&at(guesses % 3 + 1), &session)
            .post_with("/user/password", &new_key(), &body)
            .await;
        if reply.status == 429 {
            break;
        }
        guesses += 1;
        assert!(guesses < 30, "somebody guesses on and on: {}", reply.text);
    }
    assert_eq!(
        people::log_in(&at(2), &ada.email, PASSWORD).await.status,
        201,
        "log-ins are counted apart"
    );
}

#[tokio::test]
async fn wrong_passwords_hold_up_strangers_and_not_the_owner() {
    let at = |node| crate::shared::cluster().anonymous_client(node);
    let ada = people::register(&at(1), "ada").await;
    let session = people::log_in(&at(1), &ada.email, PASSWORD).await;
    let device = people::device(&session);
    let log_in = async |node, cookie: &str, password: &str| {
        let client = at(node);
        let asked = client
            .request("POST", "/session")
            .header("Cookie", cookie)
            .json(&json!({"email": ada.email, "password": password}));
        client.send(asked).await.expect("a response")
    };
    let mut guesses = 0;
    let mut sent = Instant::now();
    let mut last_counted = sent;
    while log_in(guesses % 3 + 1, "", "a wrong password").await.status == 401 {
        last_counted = std::mem::replace(&mut sent, Instant::now());
        guesses += 1;
        assert!(guesses < 30, "somebody guesses on and on");
    }

    for node in 1..=3 {
        let held_up = log_in(node, "", PASSWORD).await;
        if last_counted.elapsed().as_secs() < GUESS_DELAY_S {
            assert!(held_up.header("retry-after").is_some());
            let _ = held_up.problem(429, "rate_limited");
        }
        assert_eq!(
            log_in(node, &device, PASSWORD).await.status,
            201,
            "the owner's device at node {node}"
        );
    }

    // The device stays known when the owner changes the password or logs out everywhere.
    let new_password = "another horse battery";
    let person = people::as_person(&at(1), &session.expect(201));
    let change = json!({"old_password": PASSWORD, "password": new_password});
    let change = person
        .request("POST", "/user/password")
        .header("Cookie", &device)
        .header("Idempotency-Key", new_key())
        .json(&change);
    let changed = person.send(change).await.expect("a response");
    let device = people::device(&changed);
    assert_eq!(log_in(1, &device, new_password).await.status, 201, "after a new password");

    let person = people::as_person(&at(1), &changed.expect(200));
    let end = person
        .request("DELETE", "/session?all=true")
        .header("Cookie", &device)
        .header("Idempotency-Key", new_key());
    let ended = person.send(end).await.expect("a response");
    assert_eq!(ended.status, 204, "{}", ended.text);
    assert_eq!(
        log_in(2, &people::device(&ended), new_password).await.status,
        201,
        "after logging out everywhere"
    );
}
