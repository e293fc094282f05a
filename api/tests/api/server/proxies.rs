//! What caches and proxies in front of a node are told.

use boxoffice_api::config::ApiConfig;

use crate::fake::event_id;
use crate::harness::{Reply, TestApp, config};

/// The names in `Vary`, which must be one line.
fn vary(reply: &Reply) -> Vec<&str> {
    assert_eq!(reply.headers.get_all("vary").iter().count(), 1, "{:?}", reply.headers);
    reply.header("vary").split(", ").collect()
}

#[tokio::test]
async fn a_response_that_may_be_cached_names_all_headers_that_can_change_it() {
    let app = TestApp::with(ApiConfig {
        allowed_origins: vec!["https://shop.example".into()],
        ..config()
    });

    // The second poll of the queue takes the fast path.
    let of_event =
        ["", ".ics", "/seat", "/seat?limit=5", "/price", "/poster.svg", "/queue", "/queue"];
    let others =
        ["/event", "/venue", "/.well-known/ticket-keys.json", "/", "/sw.js"].map(String::from);
    for path in
        of_event.map(|rest| format!("/event/{}{rest}", event_id())).into_iter().chain(others)
    {
        let plain = app.get(&path).await;
        assert_eq!(plain.status, 200, "{path}: {}", plain.text);
        for name in ["origin", "boxoffice-min-revision", "authorization", "accept-encoding"] {
            assert!(vary(&plain).contains(&name), "{path} lacks {name}");
        }
        let known = format!("if-none-match: {}", plain.header("etag"));
        for header in ["origin: https://shop.example", "accept-encoding: gzip", known.as_str()] {
            assert_eq!(
                vary(&app.send("GET", &path, &[header], "").await),
                vary(&plain),
                "{path} with {header}"
            );
        }
    }
}

#[tokio::test]
async fn errors_and_fresh_reads_are_not_cached() {
    let app = TestApp::new();
    for rest in ["", "/seat", "/price", "/queue", "/nowhere"] {
        let path = format!("/event/{}{rest}", event_id());
        for header in ["boxoffice-min-revision: 3:1", "authorization: Bearer wrong"] {
            assert_eq!(
                app.send("GET", &path, &[header], "").await.header("cache-control"),
                "private, no-store",
                "{path} with {header}"
            );
        }
    }
}

#[tokio::test]
async fn proxies_are_told_not_to_buffer_streams() {
    let app = TestApp::new();
    let operator = format!(
        "authorization: Bearer {}",
        app.token(boxoffice_ledger::command::Role::Operator, 1)
    );
    for path in [format!("/event/{}/seat/stream", event_id()), "/changes?after=now".to_owned()] {
        let stream = app.send("GET", &path, &[&operator, "accept: text/event-stream"], "").await;
        assert_eq!(
            (stream.status.as_u16(), stream.header("x-accel-buffering")),
            (200, "no"),
            "{path}"
        );
    }
    assert_eq!(
        app.get("/event").await.header("x-accel-buffering"),
        "",
        "nginx does not cache what it does not buffer"
    );
}
