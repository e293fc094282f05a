//! The page cache: which reads use it, what outdates them, and how a crowd shares one rendering.

use std::time::Duration;

use boxoffice_api::backend::{Failure, Values};
use boxoffice_api::config::Rate;
use boxoffice_api::{Access, Verb, routes};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::states::SeatState;
use futures::FutureExt;
use futures::future::{LocalBoxFuture, join_all};
use tokio::time::advance;

use super::calls;
use crate::fake::{event_id, image_id, performer_id, plan_hash, venue_id};
use crate::harness::{Reply, TestApp, config};

const ZSTD: &str = "accept-encoding: zstd";
/// The values of `public_reads.txt` for pages that staff never get from the cache.
const REVISIONS: [&str; 3] = ["catalog", "index", "sale"];

/// The patterns of `public_reads.txt`, each with the rest of its row.
fn rows() -> impl Iterator<Item = (&'static str, &'static str)> {
    let lines = include_str!("public_reads.txt").lines().filter(|line| !line.starts_with('#'));
    lines.map(|line| line.split_once(' ').unwrap()).map(|(pattern, rest)| (pattern, rest.trim()))
}

fn path_of(pattern: &str) -> String {
    let id = match pattern.split('/').nth(1).unwrap() {
        "venue" => venue_id().to_string(),
        "performer" => performer_id().to_string(),
        "layout" => plan_hash().to_string(),
        "media" => image_id().to_string(),
        _ => event_id().to_string(),
    };
    let values = [
        ("{id}", id.as_str()),
        ("{hash}", id.as_str()),
        ("{query}", "night"),
        ("{code}", "not_found"),
        ("{number}", "0"),
        ("{tile}", "0"),
    ];
    values.iter().fold(pattern.to_owned(), |path, (name, value)| path.replace(name, value))
}

/// A metric of the page cache, for the pools of events, queries and files.
fn metric(app: &TestApp, name: &str) -> Vec<u64> {
    let metrics = app.api.state().pages.metrics();
    match &metrics.iter().find(|metric| metric.name.ends_with(name)).unwrap().values {
        Values::Counter(pools) => pools.iter().map(|pool| pool.value).collect(),
        Values::Gauge(pools) => pools.iter().map(|pool| pool.value as u64).collect(),
        other => panic!("{other:?}"),
    }
}

/// Sends a request that must succeed.
async fn is_rendered(app: &TestApp, path: &str, headers: &[&str]) -> bool {
    let before = metric(app, "misses");
    let reply = app.send("GET", path, headers, "").await;
    assert_eq!(reply.status, 200, "{path}: {}", reply.text);
    metric(app, "misses") != before
}

/// Sends a request to a slow backend, and returns when it has to wait.
fn begin<'a>(app: &'a TestApp, path: &'a str) -> LocalBoxFuture<'a, Reply> {
    app.fake.inner.lock().is_slow = true;
    let mut request = app.get(path).boxed_local();
    assert!((&mut request).now_or_never().is_none());
    request
}

#[tokio::test(start_paused = true)]
async fn each_public_read_is_computed_once_or_its_row_says_why_not() {
    for route in routes().all.iter().filter(|route| route.method == Verb::Get) {
        let has_row = rows().any(|(pattern, _)| pattern.split('?').next() == Some(route.path));
        let is_public = !matches!(route.access, Access::Role(_));
        assert_eq!(has_row, is_public, "{} in public_reads.txt", route.path);
    }

    // With one cache for all rows, this also finds two pages with the same key.
    let app = TestApp::new();
    for (pattern, rule) in rows() {
        let path = path_of(pattern);
        let counts = || ["misses", "hits"].map(|name| metric(&app, name).iter().sum::<u64>());
        let [misses, hits] = counts();
        let mut first = app.send("GET", &path, &[ZSTD], "").await;
        app.fake.inner.lock().calls.clear();
        let mut second = app.send("GET", &path, &[ZSTD], "").await;
        if rule.starts_with("- ") {
            assert_eq!(counts(), [misses, hits], "{pattern}");
            continue;
        }

        assert_eq!((first.status.as_u16(), counts()), (200, [misses + 1, hits + 1]), "{pattern}");
        assert_eq!(app.fake.inner.lock().calls, [""; 0], "{pattern}");
        assert_eq!(first.body.as_ptr(), second.body.as_ptr(), "{pattern} has a new body");
        // A poll of a queue gets its length only from the connection.
        for name in ["x-request-id", "content-length"] {
            first.headers.remove(name);
            second.headers.remove(name);
        }
        assert_eq!(first.headers, second.headers, "{pattern}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_page_is_outdated_by_what_its_row_says() {
    let app = TestApp::new();
    for (pattern, rule) in rows().filter(|(_, rule)| !rule.starts_with("- ")) {
        let path = path_of(pattern);
        let outdates = async |rules: &[&str]| {
            let is_expected = rules.contains(&rule);
            assert_eq!(is_rendered(&app, &path, &[]).await, is_expected, "{pattern}: {rules:?}");
        };
        app.get(&path).await;
        app.fake.inner.lock().catalog_applied += 1;
        outdates(&["catalog"]).await;
        app.fake.inner.lock().catalog_indexed += 1;
        outdates(&["index"]).await;
        app.fake.inner.lock().index += 1;
        outdates(&["sale"]).await;
        app.fake.move_seats(&[1], SeatState::Held);
        outdates(&["sale", "event"]).await;
        advance(Duration::from_millis(999)).await;
        outdates(&[]).await;
        advance(Duration::from_millis(1)).await;
        outdates(&["catalog", "index", "sale", "second"]).await;
    }
}

#[tokio::test(start_paused = true)]
async fn fans_share_pages_but_staff_and_fresh_reads_get_their_own() {
    let app = TestApp::new();
    let bearer = |role| format!("authorization: Bearer {}", app.token(role, 1));
    let cookie = |role| format!("cookie: boxoffice_session={}", app.token(role, 1));
    let fans = [cookie(Role::Guest), bearer(Role::Customer)];
    let others = [cookie(Role::Seller), bearer(Role::Admin), "boxoffice-min-revision: 0:1".into()];
    for (pattern, _) in rows().filter(|(_, rule)| REVISIONS.contains(rule)) {
        let path = path_of(pattern);
        assert!(is_rendered(&app, &path, &[&fans[0]]).await, "{pattern}");
        for header in fans.iter().chain(&others) {
            let is_own = is_rendered(&app, &path, &[header]).await;
            assert_eq!(is_own, others.contains(header), "{pattern} with {header}");
        }
    }
    for path in ["/event?consistency=local", "/event?consistency=linearizable"] {
        assert!(is_rendered(&app, path, &[]).await);
        assert_eq!(app.get(path).await.header("cache-control"), "private, no-store");
    }
    assert!(app.get("/event").await.header("cache-control").starts_with("public"));
}

#[tokio::test(start_paused = true)]
async fn no_page_of_a_draft_is_kept() {
    let app = TestApp::new();
    app.fake.inner.lock().draft = true;
    for rest in ["", ".ics", ".jsonld", "/poster.svg", "/poster.png"] {
        let path = format!("/event/{}{rest}", event_id());
        assert_eq!(app.staff("GET", &path, "").await.status, 200);
        assert_eq!(app.get(&path).await.status, 404);
    }
    assert_eq!(metric(&app, "bytes"), [0; 3]);
}

#[tokio::test(start_paused = true)]
async fn a_slow_rendering_does_not_replace_a_later_one() {
    let app = TestApp::new();
    let path = path_of("/event/{id}/poster.svg");
    let slow = begin(&app, &path);
    advance(Duration::from_millis(100)).await;
    app.staff("GET", &path, "").await;
    slow.await;
    assert_eq!(app.get(&path).await.header("boxoffice-age-ms"), "12");
}

#[tokio::test(start_paused = true)]
async fn a_hit_has_the_revision_of_its_rendering_and_its_true_age() {
    let app = TestApp::new();
    app.get("/event").await;
    app.fake.move_seats(&[1], SeatState::Sold);
    advance(Duration::from_millis(700)).await;
    let hit = app.get("/event").await;
    assert_eq!(
        [hit.header("boxoffice-revision"), hit.header("boxoffice-age-ms")],
        ["3:100", "712"]
    );
}

#[tokio::test(start_paused = true)]
async fn the_key_is_the_parsed_request() {
    let app = TestApp::new();
    for (first, same) in [
        ("/event", "/event?limit=25&sort=popular"),
        ("/event?limit=2", "/event?&%6cimit=%32"),
        ("/event?city=Bonn&sort=name", "/event?sort=name&city=+Bonn"),
        ("/event?expand=venue,performers", "/event?expand=performers,venue,venue"),
        ("/event/search?q=k%C3%B6ln", "/event/search/ko%CC%88ln"),
        ("/event/search?q=bonn", "/event/search?q=bonn+"),
        ("/event/suggest?q=bonn", "/event/suggest?limit=8&q=bonn"),
        ("/e/{id}", "/e/{id}?utm_source=mail"),
        ("/static/one/app.js", "/static/other/app.js"),
    ] {
        assert!(is_rendered(&app, &path_of(first), &[]).await, "{first}");
        assert!(!is_rendered(&app, &path_of(same), &[]).await, "{same}");
    }

    let hit = app.get("/event?limit=25").await;
    let next = format!("/event?limit=25&cursor={}", hit.json["next_cursor"].as_str().unwrap());
    assert_eq!(hit.header("link"), format!("<{next}>; rel=\"next\""));
    assert!(is_rendered(&app, &next, &[]).await);
}

#[tokio::test(start_paused = true)]
async fn junk_and_errors_take_no_room_from_events() {
    for is_elsewhere in [false, true] {
        let app = TestApp::new();
        app.fake.inner.lock().is_elsewhere = is_elsewhere;
        for pattern in [
            "/event?city=junk",
            "/event/search/junk",
            "/event/suggest?q=junk",
            "/event/{id}?junk=1",
            "/event/{id}/seat?max_price=7",
            "/event/{id}/price/history?limit=7",
            "/event/{id}/queue/entry?limit=7",
            "/event/{id}/queue/proof/7",
            "/static/junk/junk.js",
        ] {
            app.get(&path_of(pattern)).await;
        }
        for rest in ["", "/seat", "/price", "/poster.svg", "/queue"] {
            assert_eq!(app.get(&format!("/event/{}{rest}", EventId(7))).await.status, 404);
        }
        assert!(matches!(metric(&app, "bytes")[..], [0, (1..), 0]));
    }
}

#[tokio::test(start_paused = true)]
async fn hits_count_for_limits_and_as_visits() {
    let mut config = config();
    config.limits.address = Rate { per_minute: 1, burst: 2 };
    let app = TestApp::with(config);
    let path = path_of("/event/{id}");
    for is_first in [true, false] {
        assert_eq!(is_rendered(&app, &path, &[]).await, is_first);
        assert_eq!(app.api.state().hub.take_views().len(), 1);
    }
    assert_eq!(app.get(&path).await.status, 429);
}

#[tokio::test(start_paused = true)]
async fn a_crowd_shares_one_rendering_whatever_happens_to_the_first_request() {
    let path = path_of("/event/{id}");
    for (fate, renderings) in [("succeeds", 1), ("fails", 2), ("is cancelled", 2)] {
        let app = TestApp::new();
        app.fake.fail((fate == "fails").then_some(Failure::NoQuorum(1)));
        let first = begin(&app, &path);
        app.fake.fail(None);
        let crowd: Vec<_> = (0..10).map(|_| begin(&app, &path)).collect();
        if fate == "is cancelled" {
            drop(first);
        } else {
            assert_eq!(first.await.status.is_success(), fate == "succeeds");
        }
        assert!(join_all(crowd).await.iter().all(|reply| reply.status == 200), "{fate}");
        assert_eq!(calls(&app, "event"), renderings, "{fate}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_crowd_shares_a_rendering_while_the_event_sells() {
    let app = TestApp::new();
    let path = path_of("/event/{id}");
    let mut crowd = Vec::new();
    for seat in 0..10 {
        crowd.push(begin(&app, &path));
        app.fake.move_seats(&[seat], SeatState::Held);
    }
    for (seat, request) in (0..).zip(crowd) {
        assert_eq!(request.await.status, 200);
        app.fake.move_seats(&[seat], SeatState::Sold);
    }
    assert_eq!(calls(&app, "event"), 2, "the first page is too old for those who came later");
}

#[tokio::test(start_paused = true)]
async fn a_crowd_does_not_queue_for_its_errors() {
    let app = TestApp::new();
    let path = format!("/event/{}", EventId(7));
    let mut crowd: Vec<_> = (0..10).map(|_| begin(&app, &path)).collect();
    join_all(crowd.drain(..2)).await;
    assert!(crowd.iter_mut().all(|request| request.now_or_never().is_none()));
    assert_eq!(calls(&app, "event"), 10, "all others ask at once");
}

#[tokio::test(start_paused = true)]
async fn pages_of_another_shard_are_kept_for_a_moment() {
    let app = TestApp::new();
    app.fake.inner.lock().is_elsewhere = true;
    for path in ["/event/{id}", "/event/{id}/price"].map(path_of) {
        app.get(&path).await;
        advance(Duration::from_millis(249)).await;
        assert_eq!(app.get(&path).await.header("boxoffice-age-ms"), "261");
        advance(Duration::from_millis(1)).await;
        assert!(is_rendered(&app, &path, &[]).await);
        app.get(&format!("{path}?consistency=linearizable")).await;
    }
    assert_eq!([calls(&app, "event"), calls(&app, "forward")], [3, 3]);
}
