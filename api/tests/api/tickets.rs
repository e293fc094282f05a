//! Tickets and their transfers, gates, scans and terms of entry.

use axum::http::StatusCode;
use serde_json::json;

use super::fake::event_id;
use super::harness::TestApp;

async fn ticket(app: &TestApp) -> String {
    app.user("GET", "/user/ticket", "").await.json["data"][0]["id"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn a_ticket_is_shown_with_its_code_and_drawn() {
    let app = TestApp::new();
    let id = ticket(&app).await;
    assert_eq!(app.user("GET", &format!("/user/ticket/{id}"), "").await.json["code"], "CODE");
    for (ending, kind) in [("svg", "image/svg+xml"), ("pdf", "application/pdf")] {
        let drawn = app.user("GET", &format!("/user/ticket/{id}.{ending}"), "").await;
        assert_eq!((drawn.status, drawn.text.as_str(), drawn.header("content-type")), (StatusCode::OK, "drawn", kind));
        assert_eq!(drawn.header("cache-control"), "private, no-store");
        assert_eq!(drawn.header("content-disposition"), format!("inline; filename=\"{id}.{ending}\""));
        assert_eq!(drawn.header("content-security-policy"), "default-src 'none'; sandbox");
        assert_eq!(drawn.header("x-content-type-options"), "nosniff");
    }
    for bad in ["x.svg", "tkt_1.pdf", ".svg", "tkt_00000000000000000000000000.svg", "..%2f.pdf"] {
        assert_eq!(app.user("GET", &format!("/user/ticket/{bad}"), "").await.status, StatusCode::NOT_FOUND, "{bad}");
    }
}

#[tokio::test]
async fn tickets_are_filtered_by_time_and_event() {
    let app = TestApp::new();
    app.user("GET", &format!("/user/ticket?when=upcoming&event={}", event_id()), "").await;
    app.user("GET", "/user/ticket?when=past", "").await;
    assert_eq!(app.fake.writes(), ["tickets Some(Upcoming) true", "tickets Some(Past) false"]);
    for bad in ["when=soon", "event=x", "when=past&when=past"] {
        assert_eq!(app.user("GET", &format!("/user/ticket?{bad}"), "").await.status, StatusCode::UNPROCESSABLE_ENTITY, "{bad}");
    }
}

#[tokio::test]
async fn a_ticket_is_offered_withdrawn_and_accepted() {
    let app = TestApp::new();
    let path = format!("/user/ticket/{}/transfer", ticket(&app).await);
    let made = app.user("POST", &path, r#"{"to":" Bob@Example.org"}"#).await;
    assert_eq!((made.status, &made.json["to"]), (StatusCode::CREATED, &json!("bob@example.org")), "{}", made.text);
    assert_eq!((&made.json["state"], &made.json["expires_at"]), (&json!("pending"), &json!("2026-09-21T14:21:20Z")));
    for body in [r#"{"to":"nobody"}"#, r"{}", r#"{"to":"a@b","price":0}"#] {
        assert_eq!(app.user("POST", &path, body).await.status, StatusCode::UNPROCESSABLE_ENTITY, "{body}");
    }
    assert_eq!(app.user("DELETE", &path, "").await.status, StatusCode::NO_CONTENT);
    let offers = app.user("GET", "/user/transfer", "").await;
    let id = offers.json["data"][0]["id"].as_str().unwrap().to_owned();
    let taken = app.user("POST", &format!("/user/transfer/{id}/accept"), "").await;
    assert_eq!((taken.status, &taken.json["object"]), (StatusCode::OK, &json!("ticket")));
    assert_eq!(app.user("POST", "/user/transfer/x/accept", "").await.status, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn a_scan_admits_or_gives_a_reason() {
    let app = TestApp::new();
    let scan = |code: &str| json!({"code": code, "gate": "North", "nonce": "n1", "event": event_id().to_string()}).to_string();
    let yes = app.staff("POST", "/scan", &scan("GOOD")).await;
    assert_eq!((yes.status, &yes.json["result"], &yes.json["direction"]), (StatusCode::OK, &json!("admitted"), &json!("in")));
    assert_eq!((&yes.json["seat"]["seat"], &yes.json["owner_initials"]), (&json!("A-1-2"), &json!("AL")));
    let forged = app.staff("POST", "/scan", &scan("FORGED")).await;
    assert_eq!((forged.status, forged.code()), (StatusCode::CONFLICT, "ticket_refused"));
    assert_eq!(forged.json["reason"], "bad_code");
    let used = app.staff("POST", "/scan", &scan("USED")).await;
    assert_eq!((&used.json["reason"], &used.json["used_gate"]), (&json!("already_used"), &json!("South")));
    assert_eq!(used.json["used_at"], "2026-09-21T14:21:20Z");
    let out = json!({"code": "GOOD", "gate": "North", "nonce": "n2", "direction": "out"}).to_string();
    assert_eq!(app.staff("POST", "/scan", &out).await.json["direction"], "out");
    let wrong =
        [("gate", json!("")), ("gate", json!("x".repeat(41))), ("nonce", json!("")), ("direction", json!("up")), ("event", json!("x"))];
    for (field, value) in wrong {
        let mut body = json!({"code": "GOOD", "gate": "North", "nonce": "n3"});
        body[field] = value;
        let reply = app.staff("POST", "/scan", &body.to_string()).await;
        assert_eq!(
            (reply.status, reply.json["errors"][0]["pointer"].as_str()),
            (StatusCode::UNPROCESSABLE_ENTITY, Some(&*format!("/{field}")))
        );
    }
}

#[tokio::test]
async fn offline_scans_are_uploaded_and_reported() {
    let app = TestApp::new();
    let path = format!("/event/{}", event_id());
    let scan = |code: &str| json!({"code": code, "nonce": "n", "at": "2026-09-21T14:00:00Z"});
    let body = json!({"gate": "North", "scans": [scan("GOOD"), scan("FORGED")]});
    let done = app.staff("POST", &format!("{path}/scan/offline"), &body.to_string()).await;
    assert_eq!((done.status, &done.json["recorded"], &done.json["conflicts"]), (StatusCode::OK, &json!(2), &json!(1)));
    assert_eq!(done.json["scans"][1]["conflict"], "bad_code");
    for bad in [json!({"gate": "North", "scans": []}), json!({"gate": "North", "scans": vec![scan("GOOD"); 501]})] {
        let reply = app.staff("POST", &format!("{path}/scan/offline"), &bad.to_string()).await;
        assert_eq!(reply.status, StatusCode::UNPROCESSABLE_ENTITY);
    }
    let report = app.staff("GET", &format!("{path}/scan?limit=1&cursor=4"), "").await;
    assert_eq!((&report.json["inside"], &report.json["gates"][0]["refused"]), (&json!(2), &json!(2)));
    assert_eq!((&report.json["conflicts"]["data"][0]["number"], &report.json["conflicts"]["next_cursor"]), (&json!(4), &json!("5")));
    assert_eq!(app.staff("GET", &format!("{path}/scan?cursor=x"), "").await.status, StatusCode::UNPROCESSABLE_ENTITY);
    assert_eq!(app.staff("GET", &format!("{path}/ticket?state=lost"), "").await.status, StatusCode::UNPROCESSABLE_ENTITY);
}

#[tokio::test]
async fn a_gate_gets_what_it_needs_and_only_once() {
    let app = TestApp::new();
    let path = format!("/event/{}/gate", event_id());
    let gate = app.staff("GET", &path, "").await;
    assert_eq!((gate.status, &gate.json["object"]), (StatusCode::OK, &json!("gate")));
    assert_eq!((&gate.json["keys"][0]["kid"], &gate.json["keys"][0]["crv"]), (&json!("01020304"), &json!("Ed25519")));
    assert_eq!((&gate.json["revoked"][0][1], &gate.json["revoked"][1][1]), (&json!(3), &json!(null)));
    assert_eq!(gate.json["entry"]["doors_open_at"], "2030-03-17T11:46:40Z");
    assert_eq!((gate.header("boxoffice-revision"), gate.header("boxoffice-age-ms")), ("3:100", "12"));
    let token = format!("authorization: Bearer {}", app.token(boxoffice_ledger::command::Role::Coordinator, 1));
    let again = app.send("GET", &path, &[&token, &format!("if-none-match: {}", gate.header("etag"))], "").await;
    assert_eq!((again.status, again.text.as_str()), (StatusCode::NOT_MODIFIED, ""));
    let keys = app.get("/.well-known/ticket-keys.json").await;
    assert_eq!(keys.json["keys"], gate.json["keys"]);
}

#[tokio::test]
async fn an_event_has_terms_of_entry() {
    let app = TestApp::new();
    let body = |entry: serde_json::Value| {
        json!({
            "name": "Final", "venue": super::fake::venue_id().to_string(), "starts_at": "2032-07-19T15:00:00Z", "currency": "USD",
            "prices": [1, 2], "entry": entry,
        })
        .to_string()
    };
    let entry = json!({"reentry": "times", "times": 2, "doors_before_s": 3600, "doors_after_s": 60, "transfer": false});
    let made = app.staff("POST", "/event", &body(entry)).await;
    let expected = json!({
        "reentry": "times", "times": 2, "doors_open_at": "2032-07-19T14:00:00Z", "doors_close_at": "2032-07-19T15:01:00Z",
        "doors_after_s": 60, "transfer": false,
    });
    assert_eq!((made.status, &made.json["entry"]), (StatusCode::CREATED, &expected), "{}", made.text);
    for bad in [
        json!({"reentry": "often"}),
        json!({"reentry": "times"}),
        json!({"reentry": "times", "times": 0}),
        json!({"times": 3}),
        json!({"doors_before_s": 9_999_999}),
        json!({"transfer_until": "soon"}),
        json!({"door": 1}),
    ] {
        assert_eq!(app.staff("POST", "/event", &body(bad.clone())).await.status, StatusCode::UNPROCESSABLE_ENTITY, "{bad}");
    }
}
