//! Bundles as events: how they are created and copied, and how pages and lists show them.

use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::shop::{self, eventually, id};
use serde_json::{Value, json};

use super::{Season, date, dates, read};
use crate::shared::coordinator;

async fn is_listed(staff: &Client, path: &str, event: &str) -> bool {
    let page = staff.get(&format!("{path}&consistency=linearizable")).await.expect(200);
    page["data"].as_array().expect("a list").iter().any(|item| item["id"] == event)
}

#[tokio::test]
async fn dates_offer_a_bundle_and_lists_have_it_until_it_stops() {
    let staff = coordinator();
    let season = Season::on_sale(&staff).await;
    let offer = eventually("the offer", TIMEOUT, async || {
        let offer = read(&staff, &season.dates[2]).await["bundles"][0].take();
        (offer["sale"] == "on_sale").then_some(offer)
    })
    .await;
    assert_eq!(id(&offer), season.bundle);
    assert_eq!([&offer["date_count"], &offer["from_price"]["amount"]], [3, 10_000]);
    let bundle = read(&staff, &season.bundle).await;
    assert_eq!([&bundle["sale"]["capacity"], &bundle["sale"]["available"]], [4, 4]);
    assert_eq!([&bundle["bundle"]["seats"], &bundle["entry"]["doors_open_at"]], [&Value::Null; 2]);

    let venue = bundle["venue"].as_str().expect("an id");
    let lists = [format!("/event?venue={venue}"), format!("/event/search/season?venue={venue}")];
    for list in &lists {
        assert!(is_listed(&staff, list, &season.bundle).await, "{list}");
        let mid_season = format!("{list}&from={}", dated("YYYY-05-02"));
        assert!(!is_listed(&staff, &mid_season, &season.bundle).await, "{mid_season}");
    }

    season.end_in(3).await;
    eventually("the end of the offer", TIMEOUT, async || {
        read(&staff, &season.dates[2]).await["bundles"].is_null().then_some(())
    })
    .await;
    eventually("a list without the bundle", TIMEOUT, async || {
        (!is_listed(&staff, &lists[0], &season.bundle).await).then_some(())
    })
    .await;
}

#[tokio::test]
async fn a_bundle_shows_its_dates_as_they_are_now() {
    let staff = coordinator();
    let Season { bundle, dates, .. } = Season::on_sale(&staff).await;
    let before = read(&staff, &bundle).await["bundle"].take();
    assert_eq!(before["dates"][0]["id"], dates[0]);
    let later = json!({"starts_at": dated("YYYY-06-01T19:00:00Z")});
    let _ =
        staff.post(&format!("/event/{bundle}/postpone"), &later).await.problem(409, "wrong_state");
    let moved = staff.post(&format!("/event/{}/postpone", dates[0]), &later).await.expect(200);
    assert_eq!(moved["warnings"][0]["code"], "bundle_ends_early", "{moved}");

    let shown = read(&staff, &bundle).await;
    assert_eq!(shown["starts_at"], dated("YYYY-05-02T19:30:00Z"));
    assert_eq!([&shown["bundle"]["until"], &shown["sales_end_at"]], [&before["until"]; 2]);
    assert_eq!(
        [&shown["state"], &shown["bundle"]["dates"][2]["state"]],
        ["published", "postponed"]
    );
    let fields = ["bundle", "starts_at", "ends_at", "sales_end_at", "venue", "entry", "refunds"];
    let as_read = Value::from_iter(fields.map(|name| (name, shown[name].clone())));
    assert_eq!(
        shop::change(&staff, &bundle, &as_read).await.expect(200)["bundle"],
        shown["bundle"]
    );

    let linked = staff.get(&format!("/event/{bundle}.jsonld")).await.expect(200);
    assert_eq!(linked["subEvent"].as_array().map(Vec::len), Some(3));
    let calendar = staff.get(&format!("/event/{bundle}.ics")).await.text;
    assert!(dates.iter().all(|date| calendar.contains(date)), "{calendar}");
    assert!(!calendar.contains(&bundle));
}

#[tokio::test]
async fn a_draft_takes_only_what_a_bundle_can_have_from_its_dates() {
    let staff = coordinator();
    let venue = shop::build_venue(&staff, super::SEATS).await;
    let mut terms = json!({"tax_ppm": 70_000, "refunds": {"who": "buyer"}, "exchange": {}});
    let first = date(&staff, &venue, terms.clone()).await;
    terms["starts_at"] = dated("YYYY-09-01T19:00:00Z").into();
    let second = date(&staff, &venue, terms).await;
    let until = dated("YYYY-04-24T19:30:00Z");
    let bundle = json!({"dates": [second, first], "seats": [3, 1], "until": until});
    let with = |field: &str, value: Value| {
        let mut changed = bundle.clone();
        changed[field] = value;
        changed
    };
    let some_weights = json!([{"id": first, "weight": 1}, {"id": second}]);
    let create = async |field: &str, value: Value| {
        let mut body = json!({"name": "Both", "prices": 5_000, "draft": true, "bundle": bundle});
        body[field] = value;
        staff.post("/event", &body).await
    };
    for (field, value, pointer) in [
        ("bundle", json!({"seats": [1]}), "/bundle/dates"),
        ("bundle", json!({"dates": [first, second], "until": until}), "/bundle/seats"),
        ("bundle", json!({"dates": [first, second], "seats": [1]}), "/bundle/until"),
        ("bundle", with("seats", json!([99])), "/bundle/seats/0"),
        ("bundle", with("dates", some_weights), "/bundle/dates"),
        ("starts_at", json!(dated("YYYY-08-01T19:00:00Z")), "/starts_at"),
        ("sales_end_at", json!(dated("YYYY-08-01T19:00:00Z")), "/sales_end_at"),
        ("entry", json!({"transfer": false}), "/entry"),
        ("refunds", json!({"who": "buyer"}), "/refunds/who"),
        ("exchange", json!({}), "/exchange"),
    ] {
        let refused = create(field, value).await.problem(422, "validation_failed");
        assert_eq!(refused["errors"][0]["pointer"], pointer, "{refused}");
    }
    for (field, value) in [("name", json!("Both")), ("copy_of", json!(first))] {
        let draft = create(field, value).await.expect(201);
        assert_eq!(draft["bundle"]["seats"], json!([1, 3]));
        assert_eq!(draft["tax_ppm"], 70_000);
        assert!(draft["refunds"]["who"] != "buyer" && draft["exchange"].is_null(), "{draft}");
        assert!(draft["bundle"]["dates"][0]["weight"].is_null(), "{draft}");
        assert_eq!(draft["warnings"], json!([]));
    }
    let late = create("bundle", with("until", dated("YYYY-05-01T09:00:00Z").into())).await;
    assert_eq!(late.expect(201)["warnings"][0]["code"], "no_time_for_single_tickets");
    assert!(read(&staff, &first).await["bundles"].is_null(), "drafts are not offered");
}

#[tokio::test]
async fn a_copy_sells_the_same_seats_for_the_next_season() {
    let staff = coordinator();
    let last = Season::on_sale(&staff).await;
    let dates = dates(&staff).await;
    let copy = json!({"copy_of": last.bundle, "bundle": {"dates": dates}});
    let next = Season::of(&staff, dates, copy).await;
    assert_eq!(next.overview().await["capacity"], 4);
}

#[tokio::test]
async fn imported_dates_make_a_bundle_that_does_not_hinder_the_next_import() {
    let staff = coordinator();
    let venue =
        json!({"name": "Meadow", "city": "Oslo", "time_zone": "Europe/Oslo", "capacity": 9});
    let rows =
        ["YYYY-07-01T12:00:00Z", "YYYY-07-05T12:00:00Z", "YYYY-07-03T12:00:00Z"].map(|day| {
            json!({
                "key": format!("meadow {day}"),
                "name": "A Day",
                "starts_at": dated(day),
                "venue": venue,
                "currency": "EUR",
                "price": 0,
            })
        });
    let import = async |rows: &[Value]| {
        staff.post("/event/import?publish=true", &json!({"events": rows})).await.expect(200)
    };
    let imported = import(&rows[..2]).await;
    let dates = vec![id(&imported["data"][0]), id(&imported["data"][1])];
    let bundle = json!({"dates": dates, "areas": [{"area": 0, "quantity": 5}]});
    let season = Season::of(&staff, dates, json!({"bundle": bundle})).await;

    assert_eq!(import(&rows).await["created"], 1);
    assert_eq!(season.overview().await["capacity"], 5);
}
