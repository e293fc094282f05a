//! Queues: proofs of identity, joining, entering, and what staff do.

use std::sync::Arc;

use boxoffice_api::auth::pass::{Pass, Subject, Work};
use boxoffice_api::config::{ApiConfig, Network, Rate};
use boxoffice_api::pages::waiting_page_files;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::PersonId;
use boxoffice_ledger::model::merkle::Hash;
use ring::hmac;
use serde_json::{Value, json};

use super::fake::{EXPIRES, event_id};
use super::harness::{TestApp, config};

fn path(rest: &str) -> String {
    format!("/event/{}/queue{rest}", event_id())
}

/// Proves an identity as a visitor.
async fn prove(app: &TestApp, body: Value) -> super::harness::Reply {
    app.send("POST", &path("/pass"), &[], &body.to_string()).await
}

#[tokio::test(start_paused = true)]
async fn the_state_is_signed_and_the_same_for_everyone() {
    let app = TestApp::with(ApiConfig { clock: Arc::new(|| EXPIRES.0), ..config() });
    let first = app.get(&path("")).await;
    assert_eq!(
        (first.status.as_u16(), &first.json["threshold"]),
        (200, &json!("00a1f3c25b7e9d04")),
        "{}",
        first.text
    );
    assert_eq!(first.json["price"]["decimals"], 2);
    assert_eq!(first.json["price"]["bounds"], json!({"min": 9_900, "max": 15_000}));
    assert!(first.text.len() < 600, "{} bytes", first.text.len());
    assert_eq!(first.header("cache-control"), "public, max-age=2, stale-while-revalidate=10");
    app.fake.inner.lock().index += 1;
    assert_eq!(app.get(&path("")).await.text, first.text, "the next version comes a second later");

    let tag = format!("if-none-match: {}", first.header("etag"));
    assert_eq!(app.send("GET", &path(""), &[&tag], "").await.status, 304);
    let fresh = app.get(&path("?consistency=linearizable")).await;
    assert_eq!((fresh.status.as_u16(), fresh.header("cache-control")), (200, "private, no-store"));
    assert_ne!(fresh.text, first.text, "it is up to date");

    let (text, _) = first.text.rsplit_once(",\"signature\"").unwrap();
    let signature = first.json["signature"].as_str().unwrap();
    assert_eq!(app.api.state().tokens.sign_queue_text(text.as_bytes()).unwrap(), signature);
    let keys = app.get("/.well-known/jwks.json").await;
    let kid = signature.split('.').next().unwrap();
    assert!(
        keys.json["keys"].as_array().unwrap().iter().any(|key| key["kid"] == kid),
        "{}",
        keys.text
    );
}

#[tokio::test]
async fn each_proof_gives_a_pass() {
    let app = TestApp::new();
    let passes = &app.api.state().passes;
    let asked = prove(&app, json!({"email": " Ada@Example.org "})).await;
    assert_eq!(
        (asked.status.as_u16(), &asked.json["object"]),
        (202, &json!("queue_code")),
        "{}",
        asked.text
    );
    let code = passes.code(event_id(), "ada@example.org");
    assert_eq!(app.fake.writes().last(), Some(&format!("mail_queue_code ada@example.org {code}")));
    let wrong = prove(&app, json!({"email": "ada@example.org", "code": "0000000000"})).await;
    assert_eq!(
        (wrong.status.as_u16(), &wrong.json["errors"][0]["pointer"]),
        (422, &json!("/code"))
    );
    let by_mail =
        prove(&app, json!({"email": "ada@example.org", "code": code.to_uppercase()})).await;
    assert_eq!(by_mail.status, 200, "{}", by_mail.text);
    let by_account = app.user("POST", &path("/pass"), "").await;
    assert_eq!(by_account.json["person"], by_mail.json["person"], "one person has one place");

    let hour = app.api.state().config.now_us() / 3_600_000_000;
    let work = Work::find(event_id(), hour);
    let solved = prove(&app, json!({"work": {"hour": hour, "nonce": work.nonce}})).await;
    assert_eq!(solved.json["person"], passes.person(event_id(), Subject::Work(work)).to_string());
    let lazy = prove(&app, json!({"work": {"hour": hour, "nonce": work.nonce + 1}})).await;
    assert_eq!(
        (lazy.status.as_u16(), &lazy.json["errors"][0]["code"]),
        (422, &json!("not_solved"))
    );

    let key = app.staff("GET", &path("/status"), "").await.json["partner_key"]
        .as_str()
        .unwrap()
        .parse::<Hash>()
        .unwrap();
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &key.0), b"fan 17");
    let signature = Hash(tag.as_ref().try_into().unwrap()).to_string();
    assert_eq!(
        prove(&app, json!({"partner": {"name": "fan 17", "signature": signature}})).await.status,
        200
    );
    let forged = prove(&app, json!({"partner": {"name": "fan 18", "signature": signature}})).await;
    assert_eq!(
        (forged.status.as_u16(), &forged.json["errors"][0]["code"]),
        (422, &json!("wrong_signature"))
    );
    let both = prove(&app, json!({"email": "a@b", "work": {"hour": 1, "nonce": 1}})).await;
    assert_eq!(both.json["errors"][0]["code"], "conflict");
    let nobody = prove(&app, json!({"code": "x"})).await;
    assert_eq!(
        (&nobody.json["errors"][0]["pointer"], &nobody.json["errors"][0]["code"]),
        (&json!("/email"), &json!("missing"))
    );
}

#[tokio::test]
async fn many_strangers_cannot_flood_a_mailbox_with_codes() {
    let mut limits = config().limits;
    limits.mail = Rate { per_minute: 1, burst: 2 };
    let proxies = vec![Network::parse("127.0.0.0/8").unwrap()];
    let app = TestApp::with(ApiConfig { limits, proxies, ..config() });
    for stranger in 1..20 {
        let from = format!("x-forwarded-for: 192.0.2.{stranger}");
        let body = json!({"email": format!("ada+{stranger}@example.org")}).to_string();
        let asked = app.send("POST", &path("/pass"), &[&from], &body).await;
        assert_eq!(asked.status, 202, "{}", asked.text);
    }
    let emails =
        app.fake.writes().iter().filter(|call| call.starts_with("mail_queue_code")).count();
    assert_eq!(emails, 2, "all e-mails have the same code");
}

#[tokio::test]
async fn retries_during_a_mail_backlog_do_not_use_up_the_limits() {
    let mut limits = config().limits;
    limits.mail = Rate { per_minute: 1, burst: 1 };
    let app = TestApp::with(ApiConfig { limits, ..config() });
    for (has_mail_backlog, status) in [(true, 503), (true, 503), (false, 202)] {
        app.fake.inner.lock().has_mail_backlog = has_mail_backlog;
        let asked = app.send("POST", &path("/pass"), &[], r#"{"email":"ada@example.org"}"#).await;
        assert_eq!(asked.status, status, "{}", asked.text);
    }
    assert_eq!(
        app.fake.writes().iter().filter(|call| call.starts_with("mail_queue_code")).count(),
        1
    );
}

#[tokio::test]
async fn a_person_joins_enters_and_holds() {
    let app = TestApp::new();
    let passes = &app.api.state().passes;
    let header = |pass| format!("boxoffice-pass: {}", passes.issue(event_id(), pass));
    let ada = passes.person(event_id(), Subject::Email("ada@example.org"));
    let joined = app.send("POST", &path("/join"), &[&header(Pass::Email(ada))], "").await;
    assert_eq!(
        (joined.status.as_u16(), &joined.json["number"], &joined.json["position"]),
        (200, &json!(7), &json!("0000000000000005"))
    );
    for bad in
        ["boxoffice-pass: x".to_owned(), header(Pass::Session(boxoffice_ledger::ids::UserId(1)))]
    {
        let refused = app.send("POST", &path("/join"), &[&bad], "").await;
        assert_eq!(
            (refused.status.as_u16(), &refused.json["errors"][0]["pointer"]),
            (422, &json!("Boxoffice-Pass")),
            "{bad}"
        );
    }

    let token = format!("authorization: Bearer {}", app.token(Role::Customer, 1));
    let enter = async |pass| app.send("POST", &path("/enter"), &[&token, &header(pass)], "").await;
    let entered = enter(Pass::Partner(PersonId(2))).await;
    assert_eq!(
        (entered.status.as_u16(), &entered.json["object"]),
        (200, &json!("queue_session")),
        "{}",
        entered.text
    );
    let early = enter(Pass::Partner(PersonId(3))).await;
    assert_eq!(
        (early.status.as_u16(), early.code(), &early.json["reason"]),
        (409, "not_your_turn", &json!("wait"))
    );
    let bob = passes.person(event_id(), Subject::Email("bob@example.org"));
    assert_eq!(enter(Pass::Email(bob)).await.json["errors"][0]["code"], "other_person");
    // Anyone can open a guest with any address. A pass from a stolen session must not work that
    // way.
    let guest = format!("authorization: Bearer {}", app.token(Role::Guest, 1));
    for (pass, is_refused) in [(Pass::Account(ada), true), (Pass::Email(ada), false)] {
        let reply = app.send("POST", &path("/enter"), &[&guest, &header(pass)], "").await;
        assert_eq!(reply.text.contains("log in to use it"), is_refused, "{}", reply.text);
    }

    let hold = format!("/event/{}/hold", event_id());
    let pass = format!("boxoffice-pass: {}", entered.json["pass"].as_str().unwrap());
    for (number, headers, proves) in
        [(1, vec![token.as_str(), &pass], true), (2, vec![token.as_str()], false)]
    {
        let headers = [headers, vec!["idempotency-key: k"]].concat();
        let body = json!({"seats": [number]}).to_string();
        app.send("POST", &hold, &headers, &body).await;
        assert_eq!(app.fake.inner.lock().has_entered, proves, "hold {number}");
    }
}

#[tokio::test]
async fn staff_create_and_control_a_queue() {
    let app = TestApp::new();
    let body = json!({
        "closes_at": "2026-12-18T19:50:00Z",
        "active_max": 20_000,
        "rate_max": 1_000,
        "identities": ["partner", "mail", "mail"],
    });
    let made = app.staff("POST", &path(""), &body.to_string()).await;
    assert_eq!(
        (made.status.as_u16(), &made.json["identities"]),
        (201, &json!(["mail", "partner"])),
        "{}",
        made.text
    );
    assert_eq!((&made.json["session_s"], &made.json["spread_s"]), (&json!(600), &json!(30)));

    for (change, pointer) in [
        (json!({"closes_at": "soon"}), "/closes_at"),
        (json!({"identities": ["face"]}), "/identities/0"),
        (json!({"identities": []}), "/identities"),
        (json!({"active_max": 0}), "/active_max"),
        (json!({"session_s": 9}), "/session_s"),
        (json!({"spread_s": 601}), "/spread_s"),
        (json!({"beacon": "lottery"}), "/beacon"),
    ] {
        let mut body = body.clone();
        change.as_object().unwrap().iter().for_each(|(name, value)| body[name] = value.clone());
        let reply = app.staff("POST", &path(""), &body.to_string()).await;
        assert_eq!(
            (reply.status.as_u16(), &reply.json["errors"][0]["pointer"]),
            (422, &json!(pointer)),
            "{change}"
        );
    }

    for (verb, action) in [("pause", "Pause"), ("resume", "Resume"), ("drain", "Drain")] {
        assert_eq!(
            app.staff("POST", &path(&format!("/{verb}")), r#"{"reason":"test"}"#).await.status,
            204
        );
        assert_eq!(app.fake.writes().last(), Some(&format!("control_queue {action} test")));
    }

    let let_in =
        app.staff("POST", &path("/bypass"), r#"{"email":"ada@example.org","reason":"test"}"#).await;
    assert_eq!(let_in.status, 204, "{}", let_in.text);
    assert!(app.fake.writes().last().unwrap().starts_with("mail_queue_code ada@example.org "));
    for (signature, status) in [("07ab".to_owned(), 422), ("07ab".repeat(24), 204)] {
        assert_eq!(
            app.staff("POST", &path("/beacon"), &json!({"signature": signature}).to_string())
                .await
                .status,
            status
        );
    }
}

#[tokio::test]
async fn the_waiting_page_is_small_and_comes_from_memory() {
    let app = TestApp::new();
    let path = format!("/event/{}/wait", event_id());
    let page = app.get(&path).await;
    assert_eq!(
        (page.status.as_u16(), page.header("content-type")),
        (200, "text/html; charset=utf-8")
    );
    assert_eq!(page.header("cache-control"), "public, max-age=300, stale-while-revalidate=3600");

    let mut bytes = 0;
    for url in waiting_page_files().iter().chain([&path]) {
        let head = app.send("HEAD", url, &["accept-encoding: gzip"], "").await;
        assert!(head.header("cache-control").starts_with("public"), "{url}");
        bytes += head.header("content-length").parse::<usize>().unwrap();
    }
    assert!(bytes < 27_000, "{bytes} bytes");

    let tag = format!("if-none-match: {}", page.header("etag"));
    assert_eq!(app.send("GET", &path, &[&tag], "").await.status, 304);
    assert_eq!(app.get(&format!("{path}?source=newsletter")).await.status, 200);
    assert_eq!(app.get("/event/evt_1/wait").await.status, 404);
    assert!(app.fake.inner.lock().calls.is_empty());
}

#[tokio::test]
async fn pages_have_the_name_and_the_language_of_the_house() {
    let mut config = config();
    config.site.name = "Stadttheater".into();
    config.site.language = "de".into();
    let app = TestApp::with(config);
    for (path, words) in [
        ("/event/ID/wait", "Warteschlange"),
        ("/event/ID/wait/plain", "Code senden"),
        ("/e/ID", " Uhr, "),
    ] {
        let page = app.get(&path.replace("ID", &event_id().to_string())).await.text;
        for part in ["<html lang=\"de\">", "Stadttheater</title>", words] {
            assert!(page.contains(part) && !page.contains("boxoffice"), "{page}");
        }
    }
}

#[tokio::test]
async fn a_browser_without_scripts_has_its_place_in_a_cookie() {
    let app = TestApp::new();
    let path = format!("/event/{}/wait/plain", event_id());
    let first = app.get(&path).await;
    assert!(
        first.text.contains("<h1>Midnight Radio, Arena North</h1>")
            && first.text.contains("name=\"email\""),
        "{}",
        first.text
    );

    let send = async |body: &str| {
        app.send("POST", &path, &["content-type: application/x-www-form-urlencoded"], body).await
    };
    let mailed = send("email=ada%40example.org").await;
    let code = app.api.state().passes.code(event_id(), "ada@example.org");
    assert_eq!(app.fake.writes().last(), Some(&format!("mail_queue_code ada@example.org {code}")));
    assert!(
        mailed.text.contains("value=\"ada@example.org\"") && mailed.text.contains("name=\"code\""),
        "{}",
        mailed.text
    );

    let wrong = send("email=ada%40example.org&code=0000000000").await;
    assert!(
        wrong.text.contains("not the code from the e-mail")
            && wrong.header("set-cookie").is_empty(),
        "{}",
        wrong.text
    );

    let joined = send(&format!("email=ada%40example.org&code={code}")).await;
    assert!(
        joined.header("set-cookie").contains(&format!("; Path=/event/{}/wait; ", event_id())),
        "{}",
        joined.header("set-cookie")
    );

    let cookie = format!("cookie: {}", joined.header("set-cookie").split(';').next().unwrap());
    let later = app.send("GET", &path, &[&cookie], "").await;
    assert!(
        later.text.contains("You are in the queue")
            && later.text.contains("http-equiv=\"refresh\""),
        "{}",
        later.text
    );
    for page in [&first, &later] {
        assert!(page.text.contains("Prices can rise and fall between"), "{}", page.text);
    }
    assert_eq!(app.send("POST", &path, &[], "{}").await.status, 415);

    let again = app.send("GET", &format!("{path}?join"), &[&cookie], "").await;
    assert!(
        later.text.contains("href=\"?join\"") && again.text.contains("name=\"email\""),
        "{}",
        again.text
    );

    let foreign = ["content-type: application/x-www-form-urlencoded", "sec-fetch-site: cross-site"];
    let forged =
        app.send("POST", &path, &foreign, &format!("email=ada%40example.org&code={code}")).await;
    assert_eq!((forged.status.as_u16(), forged.header("set-cookie")), (403, ""));
}

#[tokio::test]
async fn a_browser_without_scripts_finds_its_place_once_after_a_restore() {
    let app = TestApp::new();
    let path = format!("/event/{}/wait/plain", event_id());
    let pass = app.api.state().passes.issue(event_id(), Pass::Email(PersonId(2)));
    app.fake.inner.lock().queue_incarnation = 2;
    let restored =
        app.send("GET", &path, &[&format!("cookie: boxoffice_queue={pass}.3.0")], "").await;
    let cookie = format!("boxoffice_queue={pass}.7.2");
    assert_eq!(
        restored.header("set-cookie").split(';').next(),
        Some(cookie.as_str()),
        "{}",
        restored.text
    );

    let later = app.send("GET", &path, &[&format!("cookie: {cookie}")], "").await;
    assert!(
        later.text.contains("You are in the queue") && later.header("set-cookie").is_empty(),
        "{}",
        later.text
    );
    assert_eq!(
        app.fake.inner.lock().calls.iter().filter(|call| call.as_str() == "join_queue").count(),
        1
    );
}

#[tokio::test]
async fn a_browser_without_scripts_remembers_a_bypass() {
    let app = TestApp::new();
    let path = format!("/event/{}/wait/plain", event_id());
    app.fake.inner.lock().has_bypass = true;
    let body = format!(
        "email=ada%40example.org&code={}",
        app.api.state().passes.code(event_id(), "ada@example.org")
    );
    let joined =
        app.send("POST", &path, &["content-type: application/x-www-form-urlencoded"], &body).await;
    let cookie = format!("cookie: {}", joined.header("set-cookie").split(';').next().unwrap());
    let later = app.send("GET", &path, &[&cookie], "").await;
    assert!(
        joined.text.contains("It is your turn") && later.text.contains("It is your turn"),
        "{}",
        later.text
    );
}

/// A query sends a request to its route instead of the fast path.
#[tokio::test]
async fn the_fast_path_responds_like_the_routes() {
    let app = TestApp::with(ApiConfig {
        clock: Arc::new(|| EXPIRES.0),
        allowed_origins: vec!["https://shop.example".into()],
        ..config()
    });
    let passes = &app.api.state().passes;
    let pass =
        passes.issue(event_id(), Pass::Partner(passes.person(event_id(), Subject::Partner("ada"))));
    let headers =
        [&format!("boxoffice-pass: {pass}"), "x-request-id: same", "origin: https://shop.example"];
    for (method, path) in [("GET", path("")), ("POST", path("/join"))] {
        let mut routed = app.send(method, &format!("{path}?"), &headers, "").await;
        // The fast path leaves this header to hyper.
        routed.headers.remove("content-length");
        let fast = app.send(method, &path, &headers, "").await;
        assert_eq!(
            (fast.status.as_u16(), &fast.headers, &fast.text),
            (200, &routed.headers, &routed.text),
            "{method}"
        );
    }
}

#[tokio::test]
async fn the_fast_path_keeps_the_limit_of_an_address() {
    let mut config = ApiConfig { clock: Arc::new(|| EXPIRES.0), exempt: Vec::new(), ..config() };
    config.limits.address = Rate { per_minute: 1, burst: 1 };
    let app = TestApp::with(config);
    let passes = &app.api.state().passes;
    let pass =
        passes.issue(event_id(), Pass::Partner(passes.person(event_id(), Subject::Partner("ada"))));
    assert_eq!(app.get(&path("")).await.status, 200);
    for (method, path) in [("GET", path("")), ("POST", path("/join"))] {
        let refused = app.send(method, &path, &[&format!("boxoffice-pass: {pass}")], "").await;
        assert_eq!(
            (refused.code(), &refused.json["instance"]),
            ("rate_limited", &json!(path)),
            "{method}"
        );
    }
}
