//! Authentication: sessions and their cookies, API keys, links, signing keys, and requests from
//! other sites.

use boxoffice_api::backend::TokenStatus;
use boxoffice_api::config::{ApiConfig, Network, Rate};
use boxoffice_ledger::command::Role;
use serde_json::json;

use crate::fake::event_id;
use crate::fake::identity::{KEY, SESSION};
use crate::harness::{Reply, TestApp, config};

const RIGHT: &str = r#"{"email":"ada@example.org","password":"correct horse"}"#;

fn cookies(reply: &Reply) -> Vec<String> {
    reply
        .headers
        .get_all("set-cookie")
        .iter()
        .map(|value| value.to_str().unwrap().to_owned())
        .collect()
}

#[tokio::test]
async fn a_browser_refreshes_with_a_cookie_that_scripts_cannot_read() {
    let app = TestApp::new();
    let opened = app.send("POST", "/session", &["user-agent: Test\t/1"], RIGHT).await;
    assert_eq!((opened.status.as_u16(), &opened.json["refresh_token"]), (201, &json!(null)));
    let set = cookies(&opened);
    assert!(
        set[1].starts_with(
            "boxoffice_refresh=refresh-1; Path=/session; Max-Age=2592000; HttpOnly; SameSite=Lax"
        ),
        "{set:?}"
    );
    assert_eq!(set[2], "boxoffice_logged_in=1; Path=/; Max-Age=2592000; SameSite=Lax");
    assert_eq!(app.fake.writes()[0], "log_in 127.0.0.1 Test/1");

    let own = ["cookie: boxoffice_refresh=refresh-1", "sec-fetch-site: same-origin"];
    let next = app.send("POST", "/session/refresh", &own, "").await;
    assert_eq!(
        (next.status.as_u16(), &next.json["user"]["email"]),
        (200, &json!("ada@example.org"))
    );
    assert!(cookies(&next)[1].starts_with("boxoffice_refresh=refresh-2;"));
    let token = format!("authorization: Bearer {}", next.json["access_token"].as_str().unwrap());
    let list = app.send("GET", "/session", &[&token], "").await;
    assert_eq!(
        (&list.json["data"][0]["id"], &list.json["data"][0]["current"]),
        (&json!(SESSION.to_string()), &json!(true))
    );
    assert_eq!(list.json["data"][0]["address"], "192.0.2.1");

    let elsewhere =
        app.send("POST", "/session/refresh", &[own[0], "sec-fetch-site: cross-site"], "").await;
    assert_eq!((elsewhere.status.as_u16(), elsewhere.code()), (403, "cross_site"));
    let nothing = app.send("POST", "/session/refresh", &[], "").await;
    assert_eq!((nothing.status.as_u16(), nothing.header("www-authenticate")), (401, "Bearer"));
    let used = app
        .send("POST", "/session/refresh", &["cookie: boxoffice_refresh=refresh-0", own[1]], "")
        .await;
    assert_eq!((used.status.as_u16(), used.code()), (401, "unauthenticated"));
}

#[tokio::test]
async fn a_program_may_keep_the_refresh_token_itself() {
    let app = TestApp::new();
    let opened =
        app.send("POST", "/session", &[], &RIGHT.replace('}', r#","refresh":true}"#)).await;
    assert_eq!((opened.status.as_u16(), &opened.json["refresh_token"]), (201, &json!("refresh-1")));
    let names: Vec<_> = cookies(&opened)
        .iter()
        .map(|cookie| cookie.split('=').next().unwrap().to_owned())
        .collect();
    assert_eq!(names, ["boxoffice_session", "boxoffice_device"], "no refresh cookie");
    let next = app.send("POST", "/session/refresh", &[], r#"{"refresh_token":"refresh-1"}"#).await;
    assert_eq!((next.status.as_u16(), &next.json["refresh_token"]), (200, &json!("refresh-2")));
}

#[tokio::test]
async fn logging_out_ends_the_session_on_the_server() {
    let app = TestApp::new();
    let opened = app.send("POST", "/session", &[], RIGHT).await;
    let token = format!("authorization: Bearer {}", opened.json["access_token"].as_str().unwrap());
    let out = app.send("DELETE", "/session", &[&token], "").await;
    assert_eq!(
        (out.status.as_u16(), app.fake.writes().last().unwrap()),
        (204, &format!("end_session {SESSION}"))
    );

    let dropped = cookies(&out);
    assert!(
        dropped.iter().all(|cookie| cookie.contains("=; ") && cookie.contains("Max-Age=0"))
            && dropped.len() == 3,
        "{dropped:?}"
    );

    let cookie = "cookie: boxoffice_refresh=refresh-1";
    assert_eq!(
        app.send("DELETE", "/session", &[cookie, "sec-fetch-site: same-origin"], "").await.status,
        204
    );
    assert_eq!(app.send("DELETE", "/session", &[cookie], "").await.code(), "cross_site");
    assert_eq!(app.send("DELETE", "/session?all=true", &[&token], "").await.status, 204);
    assert_eq!(app.fake.writes().last().unwrap(), "end_sessions");

    let everywhere = app
        .send("DELETE", "/session?all=true", &[&token, "cookie: boxoffice_device=device-2"], "")
        .await;
    assert!(
        cookies(&everywhere).iter().any(|cookie| cookie.starts_with("boxoffice_device=device-3; ")),
        "the browser stays known"
    );
    assert_eq!(app.send("DELETE", "/session?all=1", &[&token], "").await.status, 422);
    assert_eq!(app.send("DELETE", "/session?all=true", &[], "").await.status, 401);
    assert_eq!(app.user("DELETE", &format!("/session/{SESSION}"), "").await.status, 204);

    let foreign =
        app.user("DELETE", &format!("/session/{}", boxoffice_ledger::ids::SessionId(1)), "").await;
    assert_eq!((foreign.status.as_u16(), foreign.code()), (404, "not_found"));
}

#[tokio::test]
async fn a_token_from_before_a_change_neither_writes_nor_reads() {
    let app = TestApp::new();
    let hold = format!("/event/{}/hold", event_id());
    app.fake.inner.lock().standing = Some(TokenStatus::Over);
    let refused = app.user("POST", &hold, r#"{"seats":[1]}"#).await;
    assert_eq!((refused.status.as_u16(), refused.code()), (401, "unauthenticated"));
    assert_eq!(app.user("GET", "/user", "").await.status, 401);
    assert_eq!(app.user("GET", "/event", "").await.status, 200, "what everybody may read");
    app.fake.inner.lock().standing = Some(TokenStatus::Unsure);
    assert_eq!(app.user("POST", &hold, r#"{"seats":[1]}"#).await.status, 201);
    assert!(app.fake.writes().contains(&"confirmed_standing".to_owned()), "a quorum was asked");
}

/// A thief whose access was revoked could otherwise log the owner out again and again.
#[tokio::test]
async fn a_revoked_token_gives_no_rights_where_no_account_is_required() {
    let app = TestApp::new();
    {
        let mut inner = app.fake.inner.lock();
        inner.standing = Some(TokenStatus::Over);
        inner.draft = true;
    }
    let all = app.user("DELETE", "/session?all=true", "").await;
    assert_eq!((all.status.as_u16(), all.code()), (401, "unauthenticated"));
    assert_eq!(app.user("DELETE", "/session", "").await.status, 204, "the cookies are cleared");
    assert!(
        !app.fake.writes().iter().any(|call| call.starts_with("end_session")),
        "{:?}",
        app.fake.writes()
    );

    for path in [format!("/event/{}", event_id()), format!("/event/{}/poster.svg", event_id())] {
        assert_eq!(app.staff("GET", &path, "").await.status, 404, "a draft: {path}");
    }
    assert_eq!(app.as_role(Role::Operator, "GET", "/metrics", "").await.status, 401);
    assert_eq!(app.send("POST", "/session", &[], RIGHT).await.status, 201);
}

#[tokio::test]
async fn a_key_does_what_its_scopes_say_and_no_more() {
    let app = TestApp::new();
    let hold = format!("/event/{}/hold", event_id());
    let key = format!("authorization: Bearer {KEY}");
    for body in [r#"{"seats":[1]}"#, r#"{"seats":[2]}"#] {
        let held =
            app.send("POST", &hold, &[&key, &format!("idempotency-key: {body}")], body).await;
        assert_eq!(held.status.as_u16(), 201, "{}", held.text);
    }
    assert_eq!(
        app.fake.writes().iter().filter(|call| *call == "key_owner").count(),
        2,
        "asked each time"
    );

    let tickets = app.send("GET", "/user/ticket", &[&key], "").await;
    assert_eq!((tickets.status.as_u16(), tickets.code()), (403, "forbidden"));
    assert!(tickets.json["detail"].as_str().unwrap().contains("scope tickets"));
    for (method, path) in
        [("GET", "/session"), ("POST", "/key"), ("POST", "/user/password"), ("GET", "/user")]
    {
        let reply = app.send(method, path, &[&key, "idempotency-key: k"], "").await;
        assert_eq!((reply.status.as_u16(), reply.code()), (403, "forbidden"), "{method} {path}");
    }
    assert_eq!(
        app.send("GET", "/status", &[&key], "").await.status,
        403,
        "the owner's role counts too"
    );

    for bad in ["bo_live_bad", "bo_live_", &format!("bo_live_{}", "x".repeat(500))] {
        assert_eq!(
            app.send("GET", "/event", &[&format!("authorization: Bearer {bad}")], "").await.status,
            401,
            "{bad}"
        );
    }
}

#[tokio::test]
async fn new_keys_are_checked() {
    let app = TestApp::new();
    let made = app
        .user(
            "POST",
            "/key",
            r#"{"name":"Shop","scopes":["book","scan"],"expires_at":"2099-01-01T00:00:00Z"}"#,
        )
        .await;
    assert_eq!((made.status.as_u16(), &made.json["key"]), (201, &json!(KEY)));
    assert_eq!(
        (&made.json["scopes"], &made.json["expires_at"]),
        (&json!(["book", "scan"]), &json!("2099-01-01T00:00:00Z"))
    );

    for (body, pointer) in [
        (r#"{"name":"","scopes":["book"]}"#, "/name"),
        (r#"{"name":"a","scopes":[]}"#, "/scopes"),
        (r#"{"name":"a","scopes":["book","all"]}"#, "/scopes/1"),
        (r#"{"name":"a","scopes":["book"],"expires_at":"2001-01-01T00:00:00Z"}"#, "/expires_at"),
        (r#"{"name":"a","scopes":["book"],"user":"usr_1"}"#, "/user"),
    ] {
        let reply = app.user("POST", "/key", body).await;
        assert_eq!(
            (reply.status.as_u16(), &reply.json["errors"][0]["pointer"]),
            (422, &json!(pointer)),
            "{body}"
        );
    }
}

#[tokio::test]
async fn passwords_and_addresses_change_with_the_old_password_or_a_link() {
    let app = TestApp::new();
    let set = app
        .user(
            "POST",
            "/user/password",
            r#"{"old_password":"correct horse","password":"battery staple"}"#,
        )
        .await;
    assert_eq!((set.status.as_u16(), &set.json["object"]), (200, &json!("session")));
    let token = format!("authorization: Bearer {}", set.json["access_token"].as_str().unwrap());
    assert_eq!(app.send("GET", "/user", &[&token], "").await.status, 200);
    let wrong = app
        .user("POST", "/user/password", r#"{"old_password":"x","password":"battery staple"}"#)
        .await;
    assert_eq!(
        (wrong.status.as_u16(), wrong.code(), wrong.header("www-authenticate")),
        (401, "bad_credentials", "Bearer")
    );
    let weak = app
        .user(
            "POST",
            "/user/password",
            r#"{"old_password":"correct horse","password":"password123"}"#,
        )
        .await;
    assert_eq!(
        (weak.status.as_u16(), &weak.json["errors"][0]["code"]),
        (422, &json!("too_common"))
    );

    let asked = app
        .user("POST", "/user/email", r#"{"email":" New@example.org","password":"correct horse"}"#)
        .await;
    assert_eq!((asked.status.as_u16(), &asked.json["email"]), (202, &json!("new@example.org")));
    let changed = app.send("POST", "/user/email/confirm", &[], r#"{"token":"link"}"#).await;
    assert_eq!((changed.status.as_u16(), &changed.json["email"]), (200, &json!("new@example.org")));
}

#[tokio::test]
async fn mails_cannot_be_made_to_flood_an_address() {
    let mut limits = config().limits;
    limits.mail = Rate { per_minute: 1, burst: 2 };
    let app = TestApp::with(ApiConfig { limits, ..config() });
    let ask = async |email: &str| {
        app.send("POST", "/user/password/reset", &[], &json!({"email": email}).to_string()).await
    };
    for email in ["nobody@example.org", "ada@example.org"] {
        assert_eq!(
            [ask(email).await.status.as_u16(), ask(email).await.status.as_u16()],
            [202, 202]
        );
        let flood = ask(email).await;
        assert_eq!(
            (flood.status.as_u16(), flood.code(), flood.header("retry-after").is_empty()),
            (429, "rate_limited", false)
        );
        assert!(flood.header("ratelimit-policy").starts_with("\"mail\""));
    }
}

#[tokio::test]
async fn strangers_do_not_stop_the_owner_from_asking_for_a_link() {
    let mut limits = config().limits;
    limits.mail = Rate { per_minute: 1, burst: 2 };
    let proxies = vec![Network::parse("127.0.0.0/8").unwrap()];
    let app = TestApp::with(ApiConfig { limits, proxies, ..config() });
    let ask = async |from: &str| {
        let from = format!("x-forwarded-for: {from}");
        app.send("POST", "/user/password/reset", &[&from], r#"{"email":"ada@example.org"}"#)
            .await
            .status
            .as_u16()
    };
    assert_eq!(
        [ask("192.0.2.1").await, ask("192.0.2.1").await, ask("192.0.2.1").await],
        [202, 202, 429]
    );
    assert_eq!(ask("192.0.2.2").await, 202);
    assert_eq!(
        app.fake.writes(),
        ["ask_password_reset ada@example.org"; 2],
        "the owner has the same link from a moment ago"
    );
}

#[tokio::test]
async fn a_new_signing_key_signs_and_old_tokens_stay_valid() {
    let app = TestApp::new();
    let old = app.send("POST", "/session", &[], RIGHT).await.json["access_token"]
        .as_str()
        .unwrap()
        .to_owned();
    let rotated = app.as_role(Role::Admin, "POST", "/admin/key/rotate", "").await;
    assert_eq!((rotated.status.as_u16(), &rotated.json["epoch"]), (200, &json!(1)));
    assert_eq!(app.fake.writes().last().unwrap(), "rotate_signing_key 960000");

    let new = app.send("POST", "/session", &[], RIGHT).await.json["access_token"]
        .as_str()
        .unwrap()
        .to_owned();
    assert_ne!(old.split('.').next(), new.split('.').next(), "another key id");

    for token in [&old, &new] {
        assert_eq!(
            app.send("GET", "/user", &[&format!("authorization: Bearer {token}")], "").await.status,
            200
        );
    }

    let keys = app.get("/.well-known/jwks.json").await.json["keys"].as_array().unwrap().clone();
    assert_eq!(
        keys.len(),
        5,
        "the old, the new, the next, the command line's, and the one for queues"
    );
    assert!(
        keys.iter()
            .all(|key| key["alg"] == "EdDSA" && key["crv"] == "Ed25519" && key.get("d").is_none())
    );
}

#[tokio::test]
async fn the_first_admin_and_the_audit_trail() {
    let app = TestApp::new();
    assert_eq!(app.get("/admin/claim").await.json["claimed"], false);
    let body = |token: &str| {
        json!({
            "token": token,
            "email": "root@example.org",
            "name": "Root",
            "password": "correct horse",
        })
        .to_string()
    };
    let claimed = app.send("POST", "/admin/claim", &["idempotency-key: k"], &body("link")).await;
    assert_eq!((claimed.status.as_u16(), &claimed.json["role"]), (201, &json!("admin")));
    assert_eq!(
        app.send("POST", "/admin/claim", &["idempotency-key: l"], &body("guess")).await.status,
        410
    );

    let page =
        app.as_role(Role::Operator, "GET", "/admin/audit?group=10&cursor=6&limit=1", "").await;
    assert_eq!(app.fake.writes().last().unwrap(), "audit Some(10) Done Some(6) 1");
    assert_eq!(page.json["data"][0]["address"], "192.0.2.7");
    app.as_role(Role::Operator, "GET", "/admin/audit?trail=denied", "").await;
    assert_eq!(app.fake.writes().last().unwrap(), "audit None Denied None 25");
    assert_eq!(app.as_role(Role::Operator, "GET", "/admin/audit?trail=x", "").await.status, 422);
    assert_eq!(
        (&page.json["data"][0]["action"], &page.json["next_cursor"]),
        (&json!("role_changed"), &json!("7"))
    );
    assert_eq!(page.json["data"][0]["hash"].as_str().unwrap().len(), 64);
    assert!(page.header("link").contains("cursor=7"));
    assert_eq!(app.as_role(Role::Operator, "GET", "/admin/audit?cursor=x", "").await.status, 422);
}

#[tokio::test]
async fn other_sites_may_call_only_if_configured_and_never_with_cookies() {
    let app = TestApp::with(ApiConfig {
        allowed_origins: vec!["https://shop.example".into()],
        ..config()
    });
    let ask =
        ["access-control-request-method: POST", "access-control-request-headers: authorization"];
    let friend =
        app.send("OPTIONS", "/event", &[ask[0], ask[1], "origin: https://shop.example"], "").await;
    assert_eq!(
        (friend.status.as_u16(), friend.header("access-control-allow-origin")),
        (204, "https://shop.example")
    );
    assert!(friend.header("access-control-allow-headers").contains("idempotency-key"));
    assert_eq!(friend.header("access-control-allow-credentials"), "");

    let stranger =
        app.send("OPTIONS", "/event", &[ask[0], "origin: https://evil.example"], "").await;
    assert_eq!(
        (stranger.status.as_u16(), stranger.header("access-control-allow-origin")),
        (405, "")
    );

    let read = app.send("GET", "/venue", &["origin: https://shop.example"], "").await;
    assert_eq!(read.header("access-control-allow-origin"), "https://shop.example");
    assert!(read.header("vary").contains("origin"));
    assert_eq!(
        app.send("GET", "/venue", &["origin: https://evil.example"], "")
            .await
            .header("access-control-allow-origin"),
        ""
    );

    let none = TestApp::new().send("GET", "/venue", &["origin: https://shop.example"], "").await;
    assert_eq!(
        (none.header("access-control-allow-origin"), none.header("x-frame-options")),
        ("", "DENY")
    );
}

#[tokio::test]
async fn browsers_are_told_to_come_back_over_tls_where_there_is_tls() {
    let app = TestApp::with(ApiConfig { secure_cookies: true, ..config() });
    for path in ["/", "/event", "/nowhere", "/static/any/style.css"] {
        assert_eq!(
            app.get(path).await.header("strict-transport-security"),
            "max-age=31536000",
            "{path}"
        );
        assert_eq!(
            TestApp::new().get(path).await.header("strict-transport-security"),
            "",
            "{path}"
        );
    }
}
