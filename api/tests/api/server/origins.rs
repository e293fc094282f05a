//! What pages of other websites may read and embed.

use boxoffice_api::config::ApiConfig;
use boxoffice_api::routes;
use boxoffice_ledger::command::Role;

use crate::fake::event_id;
use crate::harness::{TestApp, config};
use crate::roles::path;

const ORIGIN: &str = "origin: https://club.example";
const ALLOWED: &str = "access-control-allow-origin";

/// This list is apart from the routes on purpose: opening a route needs a decision in both places.
const OPEN: [&str; 7] = [
    "GET /event",
    "GET /event/search",
    "GET /event/search/{query}",
    "GET /event/{id}",
    "GET /event/{id}/poster.png",
    "GET /event/{id}/poster.svg",
    "GET /media/{hash}",
];

#[tokio::test]
async fn only_events_and_images_are_open_to_any_origin() {
    let app = TestApp::new();
    let token = format!("authorization: Bearer {}", app.token(Role::Customer, 1));
    let preflight = [ORIGIN, "access-control-request-method: GET"];
    for route in &routes().all {
        let method = route.method.name();
        let name = format!("{method} {}", route.path);
        let target = path(route);
        let expected = if OPEN.contains(&name.as_str()) { "*" } else { "" };

        // The second request meets the caches and the fast path.
        let first = app.send(method, &target, &[ORIGIN], "").await;
        let known = format!("if-none-match: {}", first.header("etag"));
        let second = app.send(method, &target, &[ORIGIN, &known], "").await;
        for reply in [first, second] {
            assert_eq!(reply.header(ALLOWED), expected, "{name}: {}", reply.status);
            assert_eq!(reply.header("access-control-allow-credentials"), "", "{name}");
        }

        let with_token = app.send(method, &target, &[ORIGIN, &token], "").await;
        assert_eq!(with_token.header(ALLOWED), "", "{name}");
        assert_eq!(app.send("OPTIONS", &target, &preflight, "").await.header(ALLOWED), "");
    }
}

#[tokio::test]
async fn no_other_origin_reads_a_draft() {
    let app = TestApp::new();
    app.fake.inner.lock().draft = true;
    let token = app.token(Role::Coordinator, 1);
    for rest in ["", ".ics", ".jsonld", "/poster.svg"] {
        let target = format!("/event/{}{rest}", event_id());
        for header in ["authorization: Bearer ", "cookie: boxoffice_session="] {
            let reply = app.send("GET", &target, &[ORIGIN, &format!("{header}{token}")], "").await;
            assert_eq!((reply.status.as_u16(), reply.header(ALLOWED)), (200, ""), "{target}");
        }
        assert_eq!(app.send("GET", &target, &[ORIGIN], "").await.status, 404);
    }
}

#[tokio::test]
async fn any_origin_loads_the_programme_as_a_module() {
    let app = TestApp::new();
    // The second request meets the cache.
    for _ in 0..2 {
        assert_eq!(app.send("GET", "/programme.js", &[ORIGIN], "").await.header(ALLOWED), "*");
    }
    assert_eq!(app.send("GET", "/sw.js", &[ORIGIN], "").await.header(ALLOWED), "");
}

#[tokio::test]
async fn a_configured_origin_embeds_the_programme_but_not_the_checkout() {
    let allowed_origins = vec!["https://club.example".into()];
    let app = TestApp::with(ApiConfig { allowed_origins, ..config() });
    let script = app.get("/programme.js").await;
    assert_eq!(script.header("content-type"), "text/javascript; charset=utf-8");
    assert_eq!(script.header("cross-origin-resource-policy"), "cross-origin");
    let list = app.send("GET", "/event", &[ORIGIN], "").await;
    assert_eq!(list.header(ALLOWED), "https://club.example");

    let target = format!("/checkout/{}/{}", event_id(), boxoffice_ledger::ids::HoldId(5));
    let checkout = app.send("GET", &target, &[ORIGIN], "").await;
    assert_eq!((checkout.status.as_u16(), checkout.header("x-frame-options")), (200, "DENY"));
    assert!(checkout.header("content-security-policy").contains("frame-ancestors 'none'"));
}
