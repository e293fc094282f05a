//! Rate limits and overload.

use boxoffice_api::backend::Failure;
use boxoffice_api::config::{ApiConfig, Network, Rate, RateLimits};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{OrderId, TicketId};
use boxoffice_ledger::states::SeatState;
use futures::StreamExt;
use futures::stream::FuturesUnordered;

use crate::fake::event_id;
use crate::harness::{TestApp, config};

const RIGHT: &str = r#"{"email":"ada@example.org","password":"correct horse"}"#;

fn tight() -> ApiConfig {
    let usual = config();
    let narrow = Rate { per_minute: 1, burst: 2 };
    ApiConfig {
        limits: RateLimits {
            login_account: narrow,
            user: narrow,
            address: narrow,
            login_address: narrow,
            ..usual.limits
        },
        ..usual
    }
}

#[tokio::test]
async fn clients_above_the_limit_learn_when_to_retry() {
    let app = TestApp::with(tight());
    app.get("/event").await;
    app.get("/event").await;
    let reply = app.get("/event").await;
    assert_eq!((reply.status.as_u16(), reply.code()), (429, "rate_limited"));
    assert!(reply.header("retry-after").parse::<u64>().unwrap() > 10);
    assert_eq!(reply.header("ratelimit-policy"), "\"address\";q=1;w=60");
    assert!(reply.header("ratelimit").starts_with("\"address\";r=0;t="));
    assert_eq!(app.get("/healthz").await.status, 200, "probes have a limit of their own");
}

#[tokio::test]
async fn probes_files_and_unknown_paths_have_a_wide_limit() {
    for path in ["/healthz", "/readyz", "/metrics", "/static/any/style.css", "/nowhere"] {
        let app = TestApp::with(tight());
        let mut passed = 0;
        for _ in 0..40 {
            passed += u32::from(app.get(path).await.status != 429);
        }
        assert_eq!(passed, 20, "{path}");
    }
}

/// One machine has many device cookies, each with its own limit of log-ins.
#[tokio::test]
async fn all_devices_of_an_address_count_towards_its_limit() {
    let limits = RateLimits { address: Rate { per_minute: 1, burst: 3 }, ..config().limits };
    let app = TestApp::with(ApiConfig { limits, ..config() });
    let mut statuses = Vec::new();
    for device in 0..4 {
        let cookie = format!("cookie: boxoffice_device=device-{device}");
        statuses.push(app.send("POST", "/session", &[&cookie], RIGHT).await.status.as_u16());
    }
    assert_eq!(statuses, [201, 201, 201, 429]);
}

#[tokio::test(start_paused = true)]
async fn one_address_does_not_occupy_the_threads_that_hash_passwords() {
    let app = TestApp::new();
    let busy = app.fake.log_ins.write().await;
    let mut waiting: FuturesUnordered<_> =
        (0..16 + 256 + 4).map(|_| app.send("POST", "/session", &[], RIGHT)).collect();
    for _ in 0..4 {
        let refused = waiting.next().await.unwrap();
        assert_eq!((refused.code(), refused.header("retry-after")), ("rate_limited", "1"));
    }
    drop(busy);
    let statuses = waiting.map(|reply| reply.status.as_u16()).collect::<Vec<_>>().await;
    assert_eq!(statuses, [201; 16 + 256], "those at the threads, and those that waited");
}

#[tokio::test]
async fn staff_have_a_bounded_limit_beyond_that_of_their_address() {
    let app = TestApp::with(tight());
    app.get("/event").await;
    app.get("/event").await;
    for (number, role, expected) in [
        (1, Role::Guest, [429; 3]),
        (2, Role::Customer, [429; 3]),
        (3, Role::Gate, [200, 200, 429]),
        (4, Role::Seller, [200, 200, 429]),
    ] {
        let token = format!("authorization: Bearer {}", app.token(role, number));
        for status in expected {
            assert_eq!(app.send("GET", "/event", &[&token], "").await.status, status, "{role:?}");
        }
    }
}

#[tokio::test]
async fn a_trusted_network_has_no_address_limit_but_its_users_have_theirs() {
    let trusted = vec![Network::parse("127.0.0.0/8").unwrap()];
    let app = TestApp::with(ApiConfig { exempt: trusted, ..tight() });
    for _ in 0..10 {
        assert_eq!(app.get("/event").await.status, 200);
    }
    let token = format!("authorization: Bearer {}", app.token(Role::Customer, 1));
    app.send("GET", "/event", &[&token], "").await;
    app.send("GET", "/event", &[&token], "").await;
    let reply = app.send("GET", "/event", &[&token], "").await;
    assert_eq!(
        (reply.status.as_u16(), reply.header("ratelimit-policy")),
        (429, "\"user\";q=1;w=60")
    );
    let other = format!("authorization: Bearer {}", app.token(Role::Customer, 2));
    assert_eq!(app.send("GET", "/event", &[&other], "").await.status, 200);
}

#[tokio::test]
async fn passwords_cannot_be_guessed_fast() {
    let trusted = vec![Network::parse("127.0.0.0/8").unwrap()];
    let app = TestApp::with(ApiConfig { exempt: trusted, ..tight() });
    let body = r#"{"email":"Ada@example.org","password":"wrong one"}"#;
    for _ in 0..2 {
        let reply = app.send("POST", "/session", &[], body).await;
        assert_eq!((reply.status.as_u16(), reply.code()), (401, "bad_credentials"));
    }

    let right = body.replace("wrong one", "correct horse").replace("Ada", " aDA");
    assert_eq!(
        app.send("POST", "/session", &[], &right).await.status,
        429,
        "the account, not the spelling, is limited"
    );

    let unknown =
        app.send("POST", "/session", &[], r#"{"email":"not an e-mail","password":"x"}"#).await;
    assert_eq!((unknown.status.as_u16(), unknown.code()), (401, "bad_credentials"));
}

#[tokio::test]
async fn only_what_a_stranger_makes_us_store_is_charged() {
    let app = TestApp::new();
    let path = format!("/event/{}/hold", event_id());
    let hold = async |role, body| {
        app.fake.apply_seats(&[1], SeatState::Available);
        app.as_role(role, "POST", &path, body).await
    };
    let seat = r#"{"seats":[1]}"#;
    for _ in 0..300 {
        assert_eq!(hold(Role::Guest, "{}").await.status, 422);
        assert_eq!(hold(Role::Guest, seat).await.status, 201);
    }
    let refused = hold(Role::Guest, seat).await;
    assert_eq!(refused.status, 429);
    assert_eq!(refused.header("ratelimit-policy"), "\"hold\";q=15;w=60");
    assert_eq!(refused.json["reason"], "shared_address");
    assert_eq!(hold(Role::Seller, seat).await.status, 201);
}

#[tokio::test]
async fn retries_during_an_outage_use_up_no_limit_of_a_mailbox() {
    let limits = RateLimits { mail: RateLimits::default().mail, ..config().limits };
    let account = r#"{"email":"ada@example.org","password":"correct horse"}"#;
    for (role, path, body) in [
        (Role::Seller, format!("/order/{}/resend", OrderId(1)), "{}"),
        (Role::Customer, format!("/user/ticket/{}/reissue", TicketId(1)), ""),
        (Role::Customer, "/user/email".into(), account),
        (Role::Customer, "/user/guest".into(), r#"{"email":"ada@example.org"}"#),
    ] {
        let app = TestApp::with(ApiConfig { limits, ..config() });
        // After a 504, the e-mail may be on its way.
        for (failure, expected) in
            [(Failure::NoQuorum(1_000), [503; 4]), (Failure::Unknown, [504, 504, 504, 429])]
        {
            app.fake.fail(Some(failure));
            for status in expected {
                assert_eq!(app.as_role(role, "POST", &path, body).await.status, status, "{path}");
            }
        }
    }
}

#[tokio::test]
async fn an_overloaded_node_refuses_at_once() {
    let app = TestApp::with(ApiConfig { requests_max: 0, ..config() });
    let reply = app.get("/event").await;
    assert_eq!(
        (reply.status.as_u16(), reply.code(), reply.header("retry-after")),
        (503, "overloaded", "1")
    );
    assert_eq!(app.get("/healthz").await.status, 200);
    let app = TestApp::with(ApiConfig { sockets_max: 0, ..config() });
    let reply = app.get(&format!("/event/{}/seat/stream", event_id())).await;
    assert_eq!((reply.status.as_u16(), reply.code()), (503, "overloaded"));
}

#[tokio::test]
async fn holds_are_shed_before_they_are_read_unless_they_have_a_pass() {
    let app = TestApp::new();
    let path = format!("/event/{}/hold", event_id());
    app.fake.inner.lock().is_overloaded = true;
    let reply = app.user("POST", &path, "not JSON").await;
    assert_eq!(
        (reply.status.as_u16(), reply.code(), reply.header("retry-after")),
        (503, "overloaded", "1")
    );
    assert_eq!(
        (reply.header("connection"), reply.json["request_id"].as_str()),
        ("", Some(reply.header("x-request-id")))
    );
    assert!(app.fake.inner.lock().calls.is_empty());
    assert_eq!(
        app.send("POST", &path, &["expect: 100-continue"], "{}").await.header("connection"),
        "close"
    );
    assert_eq!(
        app.send("POST", &path, &["boxoffice-pass: any"], "{}").await.status,
        401,
        "the route decides"
    );
    assert_eq!(app.get(&path).await.status, 405);
}

#[tokio::test]
async fn a_body_is_compressed_once_however_its_address_is_spelled() {
    let app = TestApp::new();
    let packed = async |path: &str| {
        let request = axum::http::Request::get(path).header("accept-encoding", "zstd");
        let response = app.api.respond(request.body(Default::default()).unwrap(), [0; 4].into());
        axum::body::to_bytes(response.await.into_body(), usize::MAX).await.unwrap()
    };
    for [one, other] in [
        ["/static/a/vendor/uplot.js", "/static/b/vendor/uplot.js"],
        ["/openapi.json", "/openapi.json?&&&"],
    ] {
        let bodies = [packed(one).await, packed(other).await];
        assert_eq!(bodies[0].as_ptr(), bodies[1].as_ptr(), "{other}");
    }
}

#[tokio::test]
async fn only_long_searches_are_charged() {
    let app = TestApp::new();
    let long = format!("/event/search?q={}", "abcdefghijklmnop+".repeat(8));
    let replies = futures::future::join_all((0..200).map(|_| app.get(&long))).await;
    assert_eq!(
        [replies[0].status.as_u16(), app.get("/event/search/a").await.status.as_u16()],
        [200; 2]
    );
    assert_eq!(replies.iter().filter(|reply| reply.status == 429).count(), 140);
}
