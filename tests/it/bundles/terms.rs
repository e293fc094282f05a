//! A bundle has its own terms. Staff are warned where it escapes those of a date.

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::queue::Queue;
use boxoffice_tests::shop::{self, id};
use serde_json::{Value, json};

use super::{SEATS, Season, date, each, text};
use crate::shared::coordinator;
use crate::tickets::scan::at_second;

/// Three dates, each with these further fields.
async fn dates_with(staff: &Client, fields: [Value; 3]) -> Vec<String> {
    let venue = shop::build_venue(staff, SEATS).await;
    let mut dates = Vec::new();
    for (day, mut more) in (1..).zip(fields) {
        more["starts_at"] = format!("{}{day}T19:30:00Z", dated("YYYY-05-0")).into();
        dates.push(date(staff, &venue, more).await);
    }
    dates
}

async fn create(staff: &Client, dates: &[String], mut body: Value) -> Reply {
    body["name"] = "The Season".into();
    body["prices"] = 9_000.into();
    body["bundle"] = json!({"dates": dates, "seats": [0], "until": dated("YYYY-04-24T19:30:00Z")});
    shop::post_until_done(staff, "/event", &new_key(), &body).await
}

/// The pointers of the warnings about differences, sorted.
fn warned(saved: &Value) -> Vec<&str> {
    let warnings = saved["warnings"].as_array().expect("a list").iter();
    let differences = warnings.filter(|one| one["code"] == "differs_from_date");
    let mut pointers = Vec::from_iter(differences.map(|one| text(&one["pointer"])));
    pointers.sort_unstable();
    pointers
}

async fn differences(staff: &Client, event: &str) -> Value {
    let path = format!("/event/{event}/differences?consistency=linearizable");
    staff.get(&path).await.expect(200)["data"].take()
}

#[tokio::test]
async fn mixed_tax_rates_need_a_choice_and_are_named() {
    let staff = coordinator();
    let reduced = json!({"tax_ppm": 70_000});
    let full = json!({"name": "The Gala", "tax_ppm": 190_000});
    let dates = dates_with(&staff, [reduced.clone(), full, reduced.clone()]).await;
    let refused = create(&staff, &dates, json!({})).await.problem(422, "validation_failed");
    let error = &refused["errors"][0];
    assert_eq!([&error["pointer"], &error["code"]], ["/tax_ppm", "mixed_tax"]);
    assert!(text(&error["detail"]).contains("The Gala"), "{error}");

    let bundle = create(&staff, &dates, reduced).await.expect(201);
    assert_eq!(warned(&bundle), ["/tax_ppm"]);
    assert!(bundle["warnings"].to_string().contains("The Gala"), "{bundle}");
    let found = differences(&staff, &id(&bundle)).await;
    let fields = ["date", "date_name", "field"].map(|field| each(&found, field));
    assert_eq!(fields, [json!([dates[1]]), json!(["The Gala"]), json!(["tax_ppm"])]);
}

#[tokio::test]
async fn a_draft_is_warned_of_names_transfers_and_types_that_its_dates_do_not_share() {
    let staff = coordinator();
    let name = json!([{"label": "Name", "kind": "name", "required": true}]);
    let personal = json!({"questions": name, "entry": {"transfer": false}});
    let dates = dates_with(&staff, [json!({}), personal, json!({})]).await;
    let plain = create(&staff, &dates, json!({"draft": true})).await.expect(201);
    assert_eq!(
        each(&differences(&staff, &id(&plain)).await, "field"),
        json!(["questions", "transfer"])
    );
    assert_eq!(warned(&plain).len(), 2, "{plain}");
}

#[tokio::test]
async fn a_date_can_become_stricter_and_both_sides_show_it_until_the_bundle_follows() {
    let staff = coordinator();
    let dates = dates_with(&staff, [json!({}), json!({}), json!({})]).await;
    let bundle = create(&staff, &dates, json!({"per_user_limit": 0})).await.expect(201);
    assert_eq!(bundle["warnings"], json!([]));
    let bundle = id(&bundle);

    let stricter = json!({"min_age": 18, "per_user_limit": 2});
    let saved = shop::change(&staff, &dates[2], &stricter).await.expect(200);
    assert_eq!(warned(&saved), ["/min_age", "/per_user_limit"]);
    Queue::for_event(&staff, dates[2].clone(), || at_second(600), None).await;
    let found = differences(&staff, &bundle).await;
    assert_eq!(each(&found, "field"), json!(["min_age", "per_user_limit", "queue"]));
    assert_eq!(differences(&staff, &dates[2]).await, found);
    assert_eq!(differences(&staff, &dates[0]).await, json!([]));

    let _ = shop::change(&staff, &bundle, &stricter).await.expect(200);
    assert_eq!(each(&differences(&staff, &bundle).await, "field"), json!(["queue"]));
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_stadium_lends_60_000_seats_and_sells_200_of_them_at_once() {
    let cluster = Cluster::start(Options { nodes: 1, ..Options::default() }).expect("it starts");
    let staff = cluster.client(1, Role::Coordinator);
    let venue = shop::build_venue(&staff, SEATS).await;
    let mut stadium = Vec::new();
    for start in [dated("YYYY-05-02T19:30:00Z"), dated("YYYY-05-03T19:30:00Z")] {
        let more =
            json!({"starts_at": start, "plan": {"bowl": {"capacity": 60_000}}, "prices": 900});
        stadium.push(date(&staff, &venue, more).await);
    }
    let bundle = json!({"dates": stadium, "seats": Vec::from_iter(0..60_000)});
    let season = Season::of(&staff, stadium, json!({"bundle": bundle, "prices": 9_000})).await;
    season.sell_for_cash(json!({"seats": Vec::from_iter(0..200)}), json!({})).await;
    let sale = format!("/event/{}/sale", season.dates[1]);
    shop::eventually("the tickets of a date", TIMEOUT, async || {
        (staff.get(&sale).await.expect(200)["sold"] == 200).then_some(())
    })
    .await;
}
