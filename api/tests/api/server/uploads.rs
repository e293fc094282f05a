//! Bodies that arrive slowly, on paused time, and bodies with very many values.

use std::convert::Infallible;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::body::Body;
use axum::http::Request;
use boxoffice_api::backend::SecondFactor;
use boxoffice_api::config::ApiConfig;
use boxoffice_api::routes;
use boxoffice_ledger::command::Role;
use bytes::Bytes;
use futures::{StreamExt, stream};
use serde_json::json;

use crate::fake::event_id;
use crate::harness::{TestApp, config};
use crate::roles::path;

const SECOND: Duration = Duration::from_secs(1);

/// A kilobyte of empty lines in each of this many seconds.
fn steady(seconds: usize) -> Body {
    Body::from_stream(stream::iter(0..seconds).then(async |_| {
        tokio::time::sleep(SECOND).await;
        Ok::<_, Infallible>(Bytes::from_static(&[b'\n'; 1_000]))
    }))
}

/// Returns the status of the response.
async fn send(app: &TestApp, token: &str, method: &str, path: &str, body: Body) -> u16 {
    let request = Request::builder()
        .method(method)
        .uri(path)
        .header("authorization", format!("Bearer {token}"))
        .header("idempotency-key", "k")
        .header("content-type", "text/csv");
    app.api.respond(request.body(body).unwrap(), Ipv4Addr::LOCALHOST.into()).await.status().as_u16()
}

fn import_path() -> String {
    format!("/event/{}/order/import", event_id())
}

#[tokio::test(start_paused = true)]
async fn every_upload_of_staff_is_read_while_it_keeps_arriving() {
    for is_elsewhere in [false, true] {
        let app = TestApp::new();
        app.fake.inner.lock().is_elsewhere = is_elsewhere;
        let token = app.token(Role::Admin, 1);
        for route in routes().all.iter().filter(|route| route.body_max > 64 * 1024) {
            let status = send(&app, &token, route.method.name(), &path(route), steady(100)).await;
            assert_ne!(status, 408, "{} {is_elsewhere}", route.path);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_time_for_the_work_starts_after_the_upload() {
    let app = TestApp::new();
    let begun = Instant::now();
    send(&app, &app.token(Role::Admin, 1), "POST", &import_path(), steady(100)).await;
    assert!(app.fake.inner.lock().deadline.unwrap() > begun + 100 * SECOND);
}

#[tokio::test(start_paused = true)]
async fn a_code_that_was_recent_before_an_upload_counts_after_it() {
    let (start_us, begun) = (config().now_us(), tokio::time::Instant::now());
    let clock = Arc::new(move || start_us + begun.elapsed().as_secs() * 1_000_000);
    let app = TestApp::with(ApiConfig { clock, requires_step_up: true, ..config() });
    app.fake.staff.set((Role::Admin, SecondFactor::Enabled)).unwrap();
    let body = r#"{"email":"ada@example.org","password":"correct horse","code":"287082"}"#;
    let session = app.send("POST", "/session", &[], body).await.json;
    let token = session["access_token"].as_str().unwrap();
    // The file is empty.
    assert_eq!(send(&app, token, "POST", &import_path(), steady(400)).await, 422);
    assert_eq!(send(&app, token, "POST", &import_path(), steady(1)).await, 403);
}

#[tokio::test(start_paused = true)]
async fn slow_senders_block_nobody() {
    let app = TestApp::new();
    let staff = app.token(Role::Admin, 1);
    let drops = stream::repeat(()).then(async |()| {
        tokio::time::sleep(SECOND).await;
        Ok::<_, Infallible>(Bytes::from_static(b"\n"))
    });
    assert_eq!(send(&app, &staff, "POST", "/order-list", Body::from_stream(drops)).await, 408);
    let buyer = app.token(Role::Customer, 2);
    let hold = format!("/event/{}/hold", event_id());
    assert_eq!(send(&app, &buyer, "POST", &hold, steady(20)).await, 408);

    let slow = send(&app, &staff, "POST", "/order-list", steady(3_000));
    let other = async {
        tokio::time::sleep(2_000 * SECOND).await;
        let staff = app.token(Role::Admin, 1);
        let large = format!("order,price{}A,1", "\n".repeat(1 << 20));
        send(&app, &staff, "POST", "/order-list", large.into()).await
    };
    assert_eq!(tokio::join!(slow, other), (422, 200));

    app.fake.inner.lock().is_elsewhere = true;
    assert_eq!(send(&app, &buyer, "POST", &import_path(), steady(100)).await, 403);
}

#[tokio::test]
async fn the_values_of_a_body_are_counted_before_they_are_parsed() {
    let app = TestApp::new();
    let many = format!("[{}null]", "{\"a\":0},".repeat(100_000));
    let long = format!("\"{}\"", "\u{7f}".repeat(2 << 20));
    let links = format!("/event/{}/promo/CLUB/links", event_id());
    for (path, field, value) in [
        ("/event", "venue", &many),
        ("/event", "prices", &many),
        ("/event", "min_age", &long),
        ("/event/import", "events", &many),
        (&links, "members", &many),
    ] {
        let reply = app.staff("POST", path, &format!("{{\"{field}\":{value}}}")).await;
        assert_eq!(reply.json["errors"][0]["code"], "too_large", "{field}");
    }
}

#[tokio::test]
async fn a_response_lists_at_most_a_thousand_invalid_fields() {
    let links = format!("/event/{}/promo/CLUB/links", event_id());
    let body = json!({"members": vec![""; 5_000]}).to_string();
    let reply = TestApp::new().staff("POST", &links, &body).await;
    assert_eq!(reply.json["errors"].as_array().unwrap().len(), 1_000);
    assert!(reply.json["detail"].as_str().unwrap().starts_with("5000 fields"));
}
