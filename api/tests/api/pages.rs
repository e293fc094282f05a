//! Cached pages, which are rendered once per version, with ETags and revisions; other formats of an
//! event; lists.

mod cache;

use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::change::{Change, EventChange};
use boxoffice_ledger::states::SeatState;
use serde_json::{Value, json};

use super::fake::event_id;
use super::harness::TestApp;

fn calls(app: &TestApp, name: &str) -> usize {
    app.fake.inner.lock().calls.iter().filter(|call| *call == name).count()
}

#[tokio::test]
async fn a_page_is_rendered_once_per_version_in_every_coding() {
    let app = TestApp::new();
    let path = format!("/event/{}", event_id());
    let mut tags = Vec::new();
    for (accept, coding) in [("br", ""), ("gzip", "gzip"), ("gzip, zstd", "zstd")] {
        let accept = format!("accept-encoding: {accept}");
        let page = app.send("GET", &path, &[&accept], "").await;
        assert_eq!((page.status.as_u16(), page.header("content-encoding")), (200, coding));
        assert_eq!(page.header("content-type"), "application/json");
        assert!(page.header("vary").starts_with("accept, accept-encoding"));
        assert_eq!(
            page.header("boxoffice-revision"),
            "0:100,3:100",
            "the catalog's and the event's"
        );
        let tag = page.header("etag").to_owned();
        let same =
            app.send("GET", &path, &[&accept, &format!("if-none-match: W/\"x\", {tag}")], "").await;
        assert_eq!(
            (same.status.as_u16(), same.header("etag"), same.header("content-encoding")),
            (304, tag.as_str(), "")
        );
        assert_eq!(same.header("cache-control"), "public, max-age=1, stale-while-revalidate=5");
        let head = app.send("HEAD", &path, &[&accept], "").await;
        assert_eq!((head.header("etag"), head.text.as_str()), (tag.as_str(), ""));
        assert!(head.header("content-length").parse::<usize>().unwrap() > 100);
        tags.push(tag);
    }
    tags.dedup();
    assert_eq!(tags.len(), 3, "each representation has its own tag: {tags:?}");
    assert_eq!(calls(&app, "event"), 1);
    app.fake
        .publish(101, &[Change::CatalogEvent { event: EventId(1), what: EventChange::Updated }]);
    app.get(&path).await;
    assert_eq!(calls(&app, "event"), 1, "another event's change moves nothing");
    app.fake.move_seats(&[1], SeatState::Held);
    assert_eq!(
        app.get(&path).await.header("etag"),
        tags[0],
        "the same bytes have the same tag on every node and in every version"
    );
    assert_eq!(calls(&app, "event"), 2);

    let views = app.api.state().hub.take_views();
    assert_eq!(
        views.iter().map(|line| (line.event, line.visitors.len())).collect::<Vec<_>>(),
        [(event_id(), 1)],
        "one visitor"
    );
    assert!(app.api.state().hub.take_views().is_empty());
}

#[tokio::test]
async fn a_page_names_the_state_that_it_shows_also_when_it_is_newer_than_the_node_was() {
    let app = TestApp::new();
    app.fake.inner.lock().busy = true;
    let map = format!("/event/{}/seat", event_id());
    assert_eq!(
        app.get(&map).await.header("boxoffice-revision"),
        "3:101",
        "an entry was applied while the map was rendered"
    );
    app.fake.inner.lock().busy = false;
    app.fake.inner.lock().index = 100;
    assert_eq!(
        app.get(&map).await.header("boxoffice-revision"),
        "3:101",
        "the kept map still shows that entry"
    );
}

#[tokio::test]
async fn drafts_are_not_cached() {
    let app = TestApp::new();
    app.fake.inner.lock().draft = true;
    let path = format!("/event/{}", event_id());
    for _ in 0..2 {
        assert_eq!(app.staff("GET", &path, "").await.status.as_u16(), 200);
        assert_eq!(app.get(&path).await.status.as_u16(), 404);
    }
    assert!(app.api.state().hub.take_views().is_empty());
}

#[tokio::test]
async fn an_event_is_served_as_json_ld_and_icalendar() {
    let app = TestApp::new();
    let path = format!("/event/{}", event_id());
    let linked = app.get(&format!("{path}.jsonld")).await;
    assert_eq!(linked.header("content-type"), "application/ld+json");
    assert_eq!(
        (&linked.json["@type"], &linked.json["startDate"]),
        (&json!("MusicEvent"), &json!("2030-03-17T18:46:40+01:00"))
    );
    assert_eq!(
        (linked.json.get("endDate"), &linked.json["location"]["address"]["addressLocality"]),
        (None, &json!("Berlin"))
    );
    assert_eq!(
        (&linked.json["offers"]["lowPrice"], &linked.json["offers"]["highPrice"]),
        (&json!("99.00"), &json!("125.00"))
    );
    assert_eq!(linked.json["offers"]["availability"], "https://schema.org/InStock");
    assert_eq!(linked.json["performer"][0]["name"], "Midnight Radio");

    let asked =
        app.send("GET", &path, &["accept: application/ld+json, application/json;q=0.5"], "").await;
    assert_eq!(asked.json, linked.json);
    let calendar = app.get(&format!("{path}.ics")).await;
    assert_eq!(calendar.header("content-type"), "text/calendar; charset=utf-8");

    // The versions of the event (4) and its venue (2).
    for line in [
        "SEQUENCE:6",
        "BEGIN:VEVENT",
        "DTSTART:20300317T174640Z",
        "DTEND:20300317T204640Z",
        "SUMMARY:Midnight Radio\\, Arena North",
        "LOCATION:Hall\\, Berlin\\, DE",
    ] {
        assert!(
            calendar.text.split("\r\n").any(|found| found == line),
            "{line} in {}",
            calendar.text
        );
    }
    assert_eq!(app.get(&format!("{path}.pdf")).await.status.as_u16(), 404);
}

#[tokio::test]
async fn two_revisions_can_be_asked_for() {
    let app = TestApp::new();
    let path = format!("/event/{}", event_id());
    let seen =
        || {
            app.fake.inner.lock().freshness.map(|freshness| {
                freshness.at_least().map(|one| one.to_string()).collect::<Vec<_>>()
            })
        };
    app.get(&path).await;
    let page = app.send("GET", &path, &["boxoffice-min-revision: 0:7,3:99"], "").await;
    assert_eq!(
        (page.status.as_u16(), seen()),
        (200, Some(vec!["0:7".to_owned(), "3:99".to_owned()]))
    );

    for bad in ["0:7,", ",", "0:7,3:99,4:1", "0:7 3:99"] {
        let refused =
            app.send("GET", &path, &[&format!("boxoffice-min-revision: {bad}")], "").await;
        assert_eq!(refused.status.as_u16(), 422, "{bad}");
    }
}

#[tokio::test]
async fn a_postponed_event_shows_its_previous_start() {
    let app = TestApp::new();
    let path = format!("/event/{}/postpone", event_id());
    let done = app.staff("POST", &path, r#"{"starts_at":"2030-04-17T18:46:40+02:00"}"#).await;
    assert_eq!(
        (done.status.as_u16(), &done.json["state"]),
        (200, &json!("postponed")),
        "{}",
        done.text
    );
    assert_eq!(
        (&done.json["previous_start"], &done.json["starts_local"]),
        (&json!("2030-03-17T17:46:40Z"), &json!("2030-04-17T18:46:40+02:00"))
    );
    assert_eq!(
        app.staff("POST", &path, r#"{"starts_at":"soon"}"#).await.json["errors"][0]["pointer"],
        "/starts_at"
    );
    assert_eq!(app.user("POST", &path, "{}").await.status.as_u16(), 403);
}

#[tokio::test]
async fn lists_are_filtered_and_many_events_are_asked_about_at_once() {
    let app = TestApp::new();
    for bad in [
        "sort=price",
        "available=yes",
        "on_sale=1",
        "min_price=-1",
        "max_price=x",
        "performer=prf_1",
        "venue=x",
        "from=today",
    ] {
        let refused = app.get(&format!("/event?{bad}")).await;
        let pointer = format!("?{}", bad.split('=').next().unwrap());
        assert_eq!(
            (refused.status.as_u16(), &refused.json["errors"][0]["pointer"]),
            (422, &Value::from(pointer)),
            "{bad}"
        );
    }

    for prices in ["currency=EUR&min_price=1&max_price=2", "currency=JPY", "max_price=0"] {
        assert_eq!(
            app.get(&format!("/event?sort=start&available=true&on_sale=true&{prices}"))
                .await
                .status
                .as_u16(),
            200,
            "{prices}"
        );
    }

    let vague = app.get("/event?max_price=6000").await;
    assert_eq!(
        (vague.status.as_u16(), &vague.json["errors"][0]["pointer"]),
        (422, &Value::from("?currency"))
    );
    assert_eq!(app.get("/event?sort=name").await.status.as_u16(), 200);

    let ask = |ids: Vec<String>| json!({"events": ids}).to_string();
    let other = EventId(7).to_string();
    let found = app
        .send("POST", "/event/availability", &[], &ask(vec![other.clone(), event_id().to_string()]))
        .await;
    assert_eq!(found.json["data"].as_array().unwrap().len(), 1, "{}", found.text);
    assert_eq!(
        (&found.json["data"][0]["availability"], &found.json["data"][0]["sale"]),
        (&json!("few"), &json!("on_sale"))
    );
    assert_eq!(
        app.send("POST", "/event/availability", &[], &ask(vec![other.clone(); 1000]))
            .await
            .status
            .as_u16(),
        200
    );

    for (ids, pointer) in [
        (vec![], "/events"),
        (vec![other; 1001], "/events"),
        (vec!["evt_1".to_owned()], "/events/0"),
    ] {
        let refused = app.send("POST", "/event/availability", &[], &ask(ids)).await;
        assert_eq!(
            (refused.status.as_u16(), &refused.json["errors"][0]["pointer"]),
            (422, &json!(pointer))
        );
    }
    assert_eq!(
        app.as_role(Role::Customer, "POST", "/event/availability", "{}").await.status.as_u16(),
        422
    );
}
