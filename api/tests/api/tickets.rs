//! Tickets and their transfers, scans and terms of entry.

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
        assert_eq!(
            (drawn.status, drawn.text.as_str(), drawn.header("content-type")),
            (StatusCode::OK, "drawn", kind)
        );
        assert_eq!(drawn.header("cache-control"), "private, no-store");
        assert_eq!(
            drawn.header("content-disposition"),
            format!("inline; filename=\"{id}.{ending}\"")
        );
        assert_eq!(drawn.header("content-security-policy"), "default-src 'none'; sandbox");
        assert_eq!(drawn.header("x-content-type-options"), "nosniff");
    }

    for bad in ["x.svg", "tkt_1.pdf", ".svg", "tkt_00000000000000000000000000.svg", "..%2f.pdf"] {
        assert_eq!(
            app.user("GET", &format!("/user/ticket/{bad}"), "").await.status,
            StatusCode::NOT_FOUND,
            "{bad}"
        );
    }
}

#[tokio::test]
async fn invalid_filters_of_tickets_are_refused() {
    let app = TestApp::new();
    for bad in ["when=soon", "event=x", "when=past&when=past"] {
        assert_eq!(
            app.user("GET", &format!("/user/ticket?{bad}"), "").await.status,
            StatusCode::UNPROCESSABLE_ENTITY,
            "{bad}"
        );
    }
}

#[tokio::test]
async fn an_offer_needs_a_valid_address() {
    let app = TestApp::new();
    let path = format!("/user/ticket/{}/transfer", ticket(&app).await);
    let made = app.user("POST", &path, r#"{"to":" Bob@Example.org"}"#).await;
    assert_eq!(
        (made.status, &made.json["to"]),
        (StatusCode::CREATED, &json!("bob@example.org")),
        "{}",
        made.text
    );
    assert_eq!(
        (&made.json["state"], &made.json["expires_at"]),
        (&json!("pending"), &json!("2026-09-21T14:21:20Z"))
    );

    for body in [r#"{"to":"nobody"}"#, r"{}", r#"{"to":"a@b","price":0}"#] {
        assert_eq!(
            app.user("POST", &path, body).await.status,
            StatusCode::UNPROCESSABLE_ENTITY,
            "{body}"
        );
    }
    assert_eq!(app.user("POST", "/user/transfer/x/accept", "").await.status, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn the_fields_of_a_scan_are_checked() {
    let app = TestApp::new();
    let out =
        json!({"code": "GOOD", "gate": "North", "nonce": "n2", "direction": "out"}).to_string();
    assert_eq!(app.staff("POST", "/scan", &out).await.json["direction"], "out");

    let wrong = [
        ("gate", json!("")),
        ("gate", json!("x".repeat(41))),
        ("nonce", json!("")),
        ("direction", json!("up")),
        ("event", json!("x")),
    ];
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
async fn uploads_of_scans_are_bounded_and_conflicts_are_paged() {
    let app = TestApp::new();
    let path = format!("/event/{}", event_id());
    let scan = json!({"code": "GOOD", "nonce": "n", "at": "2026-09-21T14:00:00Z"});
    for bad in
        [json!({"gate": "North", "scans": []}), json!({"gate": "North", "scans": vec![scan; 501]})]
    {
        let reply = app.staff("POST", &format!("{path}/scan/offline"), &bad.to_string()).await;
        assert_eq!(reply.status, StatusCode::UNPROCESSABLE_ENTITY);
    }

    let report = app.staff("GET", &format!("{path}/scan?limit=1&cursor=4"), "").await;
    assert_eq!(
        (&report.json["inside"], &report.json["gates"][0]["refused"]),
        (&json!(2), &json!(2))
    );
    assert_eq!(
        (&report.json["conflicts"]["data"][0]["number"], &report.json["conflicts"]["next_cursor"]),
        (&json!(4), &json!("5"))
    );
    assert_eq!(
        app.staff("GET", &format!("{path}/scan?cursor=x"), "").await.status,
        StatusCode::UNPROCESSABLE_ENTITY
    );
    assert_eq!(
        app.staff("GET", &format!("{path}/ticket?state=lost"), "").await.status,
        StatusCode::UNPROCESSABLE_ENTITY
    );
}

#[tokio::test]
async fn an_event_has_terms_of_entry() {
    let app = TestApp::new();
    let body = |entry: serde_json::Value| {
        json!({
            "name": "Final",
            "venue": super::fake::venue_id().to_string(),
            "starts_at": "2032-07-19T15:00:00Z",
            "currency": "USD",
            "prices": [1, 2],
            "entry": entry,
        })
        .to_string()
    };
    let entry = json!({
        "reentry": "times",
        "times": 2,
        "doors_before_s": 3600,
        "doors_after_s": 60,
        "transfer": false,
    });
    let made = app.staff("POST", "/event", &body(entry)).await;
    let expected = json!({
        "reentry": "times",
        "times": 2,
        "doors_open_at": "2032-07-19T14:00:00Z",
        "doors_close_at": "2032-07-19T15:01:00Z",
        "doors_after_s": 60,
        "transfer": false,
    });
    assert_eq!(
        (made.status, &made.json["entry"]),
        (StatusCode::CREATED, &expected),
        "{}",
        made.text
    );

    for bad in [
        json!({"reentry": "often"}),
        json!({"reentry": "times"}),
        json!({"reentry": "times", "times": 0}),
        json!({"times": 3}),
        json!({"doors_before_s": 9_999_999}),
        json!({"transfer_until": "soon"}),
        json!({"door": 1}),
    ] {
        assert_eq!(
            app.staff("POST", "/event", &body(bad.clone())).await.status,
            StatusCode::UNPROCESSABLE_ENTITY,
            "{bad}"
        );
    }
}

#[tokio::test]
async fn the_keys_of_tickets_are_published() {
    let keys = TestApp::new().get("/.well-known/ticket-keys.json").await.json;
    assert_eq!(
        (&keys["keys"][0]["kid"], &keys["keys"][0]["crv"]),
        (&json!("01020304"), &json!("Ed25519"))
    );
}
