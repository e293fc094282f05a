//! A demo that is reopened days, weeks and a year later.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::Path;

use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::process::{self, Signal};
use boxoffice_tests::{faketime, requirements, shop};
use serde_json::{Value, json};

use super::{CLOCK, Dev, assert_refused, checkout, find_curl, run, walk_through};

fn staff(dev: &Dev) -> Client {
    Client::at(dev.web()).with_token(dev.ready["tokens"]["operator"].as_str().expect("a token"))
}

async fn read(dev: &Dev, event: &str) -> Value {
    staff(dev).get(&format!("/event/{event}?consistency=linearizable")).await.expect(200)
}

async fn list(dev: &Dev, path: &str) -> Vec<Value> {
    let page =
        staff(dev).get(&format!("{path}limit=100&consistency=linearizable")).await.expect(200);
    assert_eq!(page["has_more"], false);
    page["data"].as_array().expect("a list").clone()
}

/// Starts `dev` on this day. The programme must be complete and on sale, with nothing twice.
async fn open(folder: &Path, day: i64) -> Dev {
    fs::write(folder.join(CLOCK), format!("+{day}d")).expect("a file");
    let now = || jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24 * day);
    let before = now();
    let dev = Dev::start(folder);
    let start = |event: &Value| -> jiff::Timestamp {
        event["starts_at"].as_str().expect("a start").parse().expect("a time")
    };
    let ids = dev.event_ids();
    let mut dates = BTreeSet::new();
    for id in &ids {
        let event = shop::eventually("the event on sale", TIMEOUT, async || {
            let event = read(&dev, id).await;
            let is_open = matches!(
                event["sale"]["state"].as_str(),
                Some("on_sale" | "scheduled" | "sold_out")
            );
            (is_open || start(&event) < now()).then_some(event)
        })
        .await;
        assert!(start(&event) > before, "day {day}: {event}");
        dates.insert((event["name"].to_string(), start(&event)));
    }
    assert_eq!(dates.len(), 36, "day {day}: {dates:?}");
    let upcoming = list(&dev, "/user/event?when=upcoming&").await.into_iter();
    let (bundles, events): (Vec<_>, Vec<_>) = upcoming.partition(|one| one["bundle"].is_object());
    assert_eq!(bundles.iter().filter(|bundle| start(bundle) > before).count(), 1, "day {day}");
    for event in events {
        let is_known = ids.contains(&shop::id(&event)) || event["name"] == "Club Night";
        assert!(is_known || start(&event) < now(), "day {day} has a duplicate: {event}");
    }
    for path in ["/venue?", "/performer?"] {
        let all = list(&dev, path).await;
        let names: BTreeSet<_> = all.iter().map(|one| one["name"].as_str()).collect();
        assert_eq!(names.len(), all.len(), "day {day}: {all:?}");
    }
    dev
}

/// Kills `dev`. Its data stays locked until the last of its processes has exited.
async fn kill(mut dev: Dev, folder: &Path) {
    let provider = &dev.ready["provider"]["pid"];
    assert!(run(folder, &format!("kill -STOP {provider}")).status.success());
    process::signal(&dev.child, Signal::Kill);
    dev.child.wait().expect("dev ends");
    let refused = std::panic::catch_unwind(|| assert_refused(folder, "already runs"));
    run(folder, &format!("kill -CONT {provider}"));
    assert!(refused.is_ok());
    let data = File::open(folder.join("boxoffice-data")).expect("a folder");
    shop::eventually("the end of all processes", TIMEOUT, async || data.try_lock().ok()).await;
    data.unlock().expect("it was locked");
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_reopened_demo_gets_new_dates_and_keeps_its_sales() {
    if faketime::library().is_none() {
        return requirements::skip("faketime", "install libfaketime");
    }
    if !find_curl() {
        return;
    }
    let _permit = permit(Load::Heavy);
    let checkout = checkout();
    let folder = checkout.path();
    let dev = open(folder, 0).await;
    walk_through(folder);
    let [cup, ninth] = ["Cup Final", "Beethoven"].map(|name| {
        let mut events = dev.ready["events"].as_array().expect("a list").iter();
        shop::id(events.find(|event| event["name"].to_string().contains(name)).expect(name))
    });
    let sold = read(&dev, &cup).await["sale"]["sold"].as_u64();
    assert!(sold >= Some(2));
    kill(dev, folder).await;

    // As if the start had been interrupted before it could note its events. The cluster has
    // forgotten their idempotency keys by day 6, and a part of the series is over.
    fs::write(folder.join("boxoffice-data/demo-events"), "\n".repeat(36)).expect("a file");
    let dev = open(folder, 6).await;
    assert!(dev.event_ids().contains(&cup));
    shop::change(&staff(&dev), &ninth, &json!({"name": "Renamed"})).await.expect(200);
    dev.stop().await;

    for day in [40, 440] {
        let dev = open(folder, day).await;
        assert_eq!(dev.event_ids().contains(&ninth), day == 40);
        assert_eq!(read(&dev, &ninth).await["name"], "Renamed");
        assert!(read(&dev, &cup).await["sale"]["sold"].as_u64() >= sold);
        walk_through(folder);
        let visitor = Client::at(dev.web());
        shop::eventually("a sale on the tour", TIMEOUT, async || {
            visitor.get("/tour/state").await.expect(200)["sales_at_ms"][0].as_u64()
        })
        .await;
        // The check runs two whole commands, so it takes longer than a request to the API.
        let check = visitor.request("POST", "/tour/check").timeout(super::TIMEOUT);
        let findings = visitor.send_once(check).await.expect("a response").expect(200);
        let mut each = findings.as_array().expect("a list").iter();
        assert!(each.all(|finding| finding["verdict"] == "clean"), "day {day}: {findings}");
        dev.stop().await;
    }
}
