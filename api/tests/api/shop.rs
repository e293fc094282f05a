//! The pages of the shop, their files, and the layout that they load.

use boxoffice_api::config::ApiConfig;
use serde_json::{Value, json};

use super::fake::{event_id, plan_hash};
use super::harness::{Reply, TestApp, config};

fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    text.split_once(start)
        .and_then(|(_, rest)| rest.split_once(end))
        .unwrap_or_else(|| panic!("{start} is missing in {text}"))
        .0
}

fn first_data(page: &Reply) -> Value {
    serde_json::from_str(between(&page.text, "id=\"data\">", "</script>")).unwrap()
}

#[tokio::test]
async fn the_page_of_an_event_has_its_preview_and_its_data() {
    let mut config = ApiConfig { public_url: "https://tickets.example".into(), ..config() };
    config.site.name = "</script><b>Arena".into();
    let app = TestApp::with(config);
    let id = event_id();
    let page = app.get(&format!("/e/{id}?utm_source=x")).await;
    assert_eq!(
        (page.status.as_u16(), page.header("cache-control")),
        (200, "public, max-age=1, stale-while-revalidate=5")
    );
    assert!(
        between(&page.text, "<title>", "</title>").starts_with("Midnight Radio, Arena North | ")
            && !page.text.contains("<b>")
    );
    assert!(
        between(&page.text, "og:image\" content=\"", "\"")
            .starts_with("https://tickets.example/media/img_"),
        "{}",
        page.text
    );

    let linked: Value =
        serde_json::from_str(between(&page.text, "ld+json\">", "</script>")).unwrap();
    assert_eq!(linked["url"], format!("https://tickets.example/e/{id}"));
    let event = app.get(&format!("/event/{id}?expand=venue,performers")).await.json;
    assert_eq!(
        first_data(&page),
        json!({
            "site": {"name": "</script><b>Arena", "language": "en"},
            "version": between(&page.text, "/static/", "/"),
            "event": event,
        })
    );

    let browser =
        app.send("GET", &format!("/event/{id}"), &["accept: text/html,*/*;q=0.8"], "").await;
    assert_eq!(
        (browser.status.as_u16(), browser.header("location")),
        (303, format!("/e/{id}").as_str())
    );
}

#[tokio::test]
async fn drafts_and_unknown_events_get_the_page_without_an_event() {
    let app = TestApp::new();
    app.fake.inner.lock().draft = true;
    for path in [
        format!("/e/{}", event_id()),
        "/e/evt_00000000000000000000000000/seats".into(),
        "/e/nonsense/seats".into(),
    ] {
        let page = app.get(&path).await;
        assert_eq!(
            (page.status.as_u16(), page.header("cache-control")),
            (404, "private, no-store"),
            "{path}"
        );
        let site = json!({"name": "boxoffice", "language": "en"});
        let version = between(&page.text, "/static/", "/");
        assert_eq!(first_data(&page), json!({"site": site, "version": version}));
    }
}

#[tokio::test]
async fn each_page_preloads_its_view_and_only_the_checkout_allows_stripe() {
    let app = TestApp::new();
    let id = event_id();
    for (path, view) in [
        ("/", "home"),
        ("/search?q=a", "search"),
        ("/e/ID", "event"),
        ("/e/ID/seats", "seats"),
        ("/console/event/ID", "console"),
        ("/gate", "gate"),
        ("/checkout/ID/hld_1", "checkout"),
        ("/tickets", "tickets"),
        ("/tickets/tkt_1", "tickets"),
        ("/login", "login"),
        ("/account", "account"),
    ] {
        let page = app.get(&path.replace("ID", &id.to_string())).await;
        let folder = if matches!(view, "console" | "gate") { view } else { "shop" };
        assert!(
            page.status == 200 && page.text.contains(&format!("/{folder}/{view}.js\">")),
            "{path}: {}",
            page.text
        );
        assert_eq!(
            page.header("content-security-policy").contains("stripe.com"),
            view == "checkout",
            "{path}"
        );
    }
}

#[tokio::test]
async fn only_files_of_this_build_may_be_cached() {
    let app = TestApp::new();
    let url = between(&app.get("/").await.text, "<script type=\"module\" src=\"", "\"").to_owned();
    let own = app.get(&url).await;
    let other = app.get("/static/0123456789ab/app.js").await;
    assert_eq!(
        (own.header("cache-control"), other.header("cache-control")),
        ("public, max-age=31536000, immutable", "no-store")
    );
    assert_eq!(
        (own.header("content-type"), &own.text),
        ("text/javascript; charset=utf-8", &other.text)
    );

    let worker = app.get("/sw.js").await;
    assert!(
        worker.header("cache-control") == "no-cache"
            && between(&worker.text, "self.BUILD = ", "\n").contains(&url)
    );

    for missing in [
        "../package.json",
        "../browser/stripe/stripe.js",
        "nothing.js",
        "..%2fsrc%2flib.rs",
        "../../Cargo.toml",
    ] {
        assert_eq!(app.get(&url.replace("app.js", missing)).await.status, 404, "{missing}");
    }
}

#[tokio::test]
async fn the_steps_of_the_compact_layout_add_up_to_the_plain_one() {
    let app = TestApp::new();
    let path = format!("/layout/{}", plan_hash());
    let plain = app.get(&path).await.json;
    let mut compact = app.get(&format!("{path}/compact")).await.json;
    assert_ne!(compact["sections"], plain["sections"]);

    let mut at = [0, 0];
    let rows = compact["sections"]
        .as_array_mut()
        .unwrap()
        .iter_mut()
        .flat_map(|section| section["rows"].as_array_mut().unwrap());
    for seat in rows.flat_map(|row| row["seats"].as_array_mut().unwrap()) {
        for (axis, at) in (2..).zip(&mut at) {
            *at += seat[axis].as_i64().unwrap();
            seat[axis] = (*at).into();
        }
    }
    compact["object"] = "layout".into();
    assert_eq!(compact, plain);
}
