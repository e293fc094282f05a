//! The change feed in both formats, and webhooks.

use std::net::Ipv4Addr;

use axum::body::Body;
use axum::http::Request;
use boxoffice_api::backend::Failure;
use boxoffice_ledger::command::Role;
use futures::StreamExt;
use serde_json::{Value, json};

use super::fake::changes::webhook_id;
use super::harness::{Reply, TestApp};

async fn changes(app: &TestApp, role: Role, query: &str) -> Reply {
    app.as_role(role, "GET", &format!("/changes{query}"), "").await
}

fn lines(text: &str) -> Vec<Value> {
    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

#[tokio::test]
async fn a_page_has_ids_to_resume_from() {
    let app = TestApp::new();
    let reply = changes(&app, Role::Coordinator, "").await;
    assert_eq!(
        (reply.status.as_u16(), reply.header("content-type")),
        (200, "application/x-ndjson"),
        "{}",
        reply.text
    );

    let all = lines(&reply.text);
    let kinds: Vec<&str> = all.iter().map(|line| line["type"].as_str().unwrap()).collect();
    assert_eq!(
        kinds,
        ["event.published", "seat.sold", "order.confirmed", "ticket.issued", "sale.state_changed"]
    );
    assert_eq!((&all[3]["id"], &all[3]["revision"]), (&json!("chg_3_7_3"), &json!("3:7")));
    assert!(lines(&changes(&app, Role::Operator, "").await.text)[2]["data"]["user"].is_string());

    let first = changes(&app, Role::Coordinator, "?limit=2").await;
    assert_eq!(first.header("link"), "</changes?limit=2&after=chg_0_5_0,chg_3_7_0>; rel=\"next\"");
    let rest = changes(&app, Role::Coordinator, "?limit=2&after=chg_0_5_0,chg_3_7_0").await;
    assert_eq!(lines(&rest.text)[0]["id"], "chg_3_7_1");
    assert_eq!(changes(&app, Role::Coordinator, "?after=now").await.text, "");
}

#[tokio::test]
async fn invalid_queries_are_refused_with_a_pointer() {
    let app = TestApp::new();
    for (query, pointer) in [
        ("?after=chg_1", "?after"),
        ("?after=chg_1_2_3,chg_1_2_4", "?after"),
        ("?group=x", "?group"),
        ("?event=evt_1", "?event"),
        ("?type=order.confirmed,order.lost", "?type"),
        ("?limit=0", "?limit"),
        ("?limit=1001", "?limit"),
        ("?follow=yes", "?follow"),
        ("?since=1", "?since"),
    ] {
        let reply = changes(&app, Role::Coordinator, query).await;
        assert_eq!(
            (reply.status.as_u16(), &reply.json["errors"][0]["pointer"]),
            (422, &json!(pointer)),
            "{query}"
        );
    }
    assert!(app.fake.writes().is_empty());

    let place = boxoffice_ledger::model::change::ChangeId { group: 3, index: 81, number: 0 };
    app.fake.fail(Some(Failure::ChangesGone(vec![place])));
    let gone = changes(&app, Role::Operator, "?after=chg_3_1_0").await;
    assert_eq!(
        (gone.status.as_u16(), gone.code(), &gone.json["oldest"]),
        (410, "changes_gone", &json!(["chg_3_81_0"]))
    );
}

#[tokio::test]
async fn a_stream_resumes_from_the_last_event_id() {
    let app = TestApp::new();
    let token = app.token(Role::Operator, 1);
    let ask = |headers: &[(&str, &str)], path: &str| {
        let mut request =
            Request::builder().uri(path).header("authorization", format!("Bearer {token}"));
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        request.body(Body::empty()).unwrap()
    };
    let first = ask(
        &[("accept", "text/event-stream"), ("last-event-id", "chg_0_5_0,chg_3_7_1")],
        "/changes?after=now",
    );
    let response = app.api.respond(first, Ipv4Addr::LOCALHOST.into()).await;
    assert_eq!(response.headers()["content-type"], "text/event-stream");

    let mut body = response.into_body().into_data_stream();
    let text = String::from_utf8(body.next().await.unwrap().unwrap().to_vec()).unwrap();
    let events: Vec<&str> = text.split_terminator("\n\n").collect();
    assert_eq!(events.len(), 2, "{text}");
    assert!(
        events[0].starts_with(
            "id: chg_0_0_0,chg_3_7_3\nevent: ticket.issued\ndata: {\"id\":\"chg_3_7_3\""
        ),
        "{text}"
    );

    let stays = app.api.respond(ask(&[], "/changes?follow=true"), Ipv4Addr::LOCALHOST.into()).await;
    let mut body = stays.into_body().into_data_stream();
    let text = String::from_utf8(body.next().await.unwrap().unwrap().to_vec()).unwrap();
    assert_eq!(lines(&text).len(), 5);
}

#[tokio::test]
async fn a_delivery_without_a_response_has_no_status() {
    let sent =
        TestApp::new().staff("GET", &format!("/webhook/{}/delivery", webhook_id()), "").await;
    let line = &sent.json["data"][0];
    assert_eq!(
        (&line["attempts"], &line["delivered"], line.get("status")),
        (&json!(3), &json!(false), None)
    );
}

#[tokio::test]
async fn invalid_webhooks_are_refused_with_a_pointer() {
    let app = TestApp::new();
    let replay = format!("/webhook/{}/replay", webhook_id());
    for (path, body, pointer) in [
        ("/webhook", json!({"url": ""}), "/url"),
        ("/webhook", json!({"url": "x".repeat(501)}), "/url"),
        ("/webhook", json!({"url": "https://a.example", "types": ["order.lost"]}), "/types/0"),
        ("/webhook", json!({"url": "https://a.example", "event": "evt_1"}), "/event"),
        ("/webhook", json!({"url": "https://a.example", "secret": "mine"}), "/secret"),
        (replay.as_str(), json!({}), "/after"),
        (replay.as_str(), json!({"after": "chg_1_1_1", "change": "chg_1_1_1"}), "/after"),
        (replay.as_str(), json!({"change": "msg_1"}), "/change"),
    ] {
        let reply = app.as_role(Role::Coordinator, "POST", path, &body.to_string()).await;
        assert_eq!(
            (reply.status.as_u16(), &reply.json["errors"][0]["pointer"]),
            (422, &json!(pointer)),
            "{body}"
        );
    }
    assert!(app.fake.writes().is_empty(), "{:?}", app.fake.writes());
}
