//! A season in a file becomes the events that the console would make.

use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, new_key};
use boxoffice_tests::shop::{self, id};
use serde_json::{Value, json};

use super::corrections::club;
use crate::shared::coordinator;

async fn import(staff: &Client, query: &str, file: &str) -> Value {
    let defaults = "city=Ulm&time_zone=Europe/Berlin&currency=EUR";
    let request = staff
        .request("POST", &format!("/event/import?{defaults}&{query}"))
        .header("Idempotency-Key", new_key())
        .header("Content-Type", "text/csv")
        .body(file.to_owned());
    staff.send(request).await.expect("a response").expect(200)
}

async fn event_of(staff: &Client, entry: &Value) -> Value {
    staff.get(&format!("/event/{}?consistency=linearizable", id(entry))).await.expect(200)
}

#[tokio::test]
async fn an_import_sells_the_seats_that_its_venue_had() {
    let staff = coordinator();
    let venue = json!({"name": "Corn Hall", "city": "Ulm", "time_zone": "Europe/Berlin"});
    let venue = id(&staff.post("/venue", &venue).await.expect(201));
    let seated = club(json!({"venue": venue, "plan": {"hall": {"capacity": 240}}}));
    let seats = staff.post("/event", &seated).await.expect(201)["layout"].take();

    let file = dated(
        "name,start,venue,capacity,price\n\
         Stated,YYYY-06-01 19:30,Corn Hall,240,20\n\
         Open,YYYY-06-02 19:30,Corn Hall,,20\n\
         Miscounted,YYYY-06-03 19:30,Corn Hall,241,20\n\
         Elsewhere,YYYY-06-04 19:30,Corn Field,,20",
    );
    let done = import(&staff, "", file).await;
    for entry in [&done["data"][0], &done["data"][1]] {
        assert_eq!(event_of(&staff, entry).await["layout"], seats, "{done}");
    }
    let codes = [2, 3].map(|at| done["data"][at]["errors"][0]["code"].clone());
    assert_eq!(codes, ["differs", "missing"]);

    let again = import(&staff, "capacity=90", file).await;
    assert_eq!([&again["existing"], &again["created"]], [2, 1], "{again}");
}

#[tokio::test]
async fn a_corrected_draft_is_published_with_the_tax_that_was_added() {
    let staff = coordinator();
    let file = dated("name,start,price\nNora,YYYY-06-01 19:30,20\nNora,YYYY-06-02 19:30,20");
    let drafts = import(&staff, "venue=Loft&capacity=50", file).await;
    let _ =
        shop::change(&staff, &id(&drafts["data"][0]), &json!({"prices": 2400})).await.expect(200);

    let query = "venue=Loft&capacity=50&tax_ppm=70000&publish=true";
    let done = import(&staff, query, file).await;
    assert_eq!(done["warning_messages"][0]["reason"], "edited", "{done}");
    let [first, second] =
        [event_of(&staff, &done["data"][0]).await, event_of(&staff, &done["data"][1]).await];
    for (event, price) in [(&first, 2400), (&second, 2000)] {
        assert_ne!(event["state"], "draft");
        assert_eq!([&event["tax_ppm"], &event["prices"][0]["amount"]], [70_000, price], "{event}");
    }
    assert!(first["series"].is_string() && first["series"] == second["series"]);
}

#[tokio::test]
async fn no_venue_gets_an_abbreviation_without_summer_time() {
    let staff = coordinator();
    let file = dated("name,start,venue,time_zone,price\nSongs,YYYY-07-01 19:30,Wharf,GMT,20");
    let done = import(&staff, "capacity=50", file).await;
    assert_eq!(done["data"][0]["errors"][0]["proposal"], "Europe/London", "{done}");
    assert_eq!(done["venues"]["created"], 0);

    let venue = json!({"name": "Pier", "city": "Boston", "time_zone": "EST"});
    for refused in [
        staff.post("/venue", &venue).await,
        staff.post("/event", &club(json!({"venue": venue}))).await,
    ] {
        assert!(refused.text.contains("America/New_York"), "{}", refused.text);
        assert_eq!(refused.expect(422)["errors"][0]["code"], "no_summer_time");
    }
}

#[tokio::test]
async fn drafts_get_the_booking_fee_and_keep_one_that_was_edited() {
    let staff = coordinator();
    let file =
        dated("name,start,price,currency\nA,YYYY-06-01 19:30,20,\nB,YYYY-06-02 19:30,20,CHF");
    let fees = async |query: &str| {
        let done = import(&staff, &format!("venue=Fee Hall&capacity=50&{query}"), file).await;
        let mut fees = Vec::new();
        for entry in done["data"].as_array().expect("a list") {
            let fee = event_of(&staff, entry).await["booking_fee"].take();
            fees.push(json!([fee["fixed"]["amount"], fee["share_bps"]]));
        }
        Value::from(fees)
    };
    let first = json!([[200, 500], [0, 500]]);
    assert_eq!(fees("fee_fixed=200&fee_currency=EUR&fee_share_bps=500").await, first);
    assert_eq!(fees("fee_fixed=300&keep_fees=true").await, first);
    assert_eq!(fees("fee_fixed=300").await, json!([[300, 0], [300, 0]]));
}

#[tokio::test]
async fn a_corrected_day_is_listed_and_a_date_that_was_moved_there_is_the_files() {
    let staff = coordinator();
    let import = async |query: &str, day: &str| {
        let rows = format!("name,start\nNora,YYYY-06-01 19:30\nNora,YYYY-06-{day} 19:30");
        let query = format!("venue=Erratum&capacity=50&price=2000&{query}");
        import(&staff, &query, dated(&rows)).await
    };
    let wrong = id(&import("publish=true", "02").await["data"][1]);
    let corrected = import("publish=true", "03").await;
    assert_eq!(corrected["warning_messages"][0]["reason"], "replaces", "it stays a draft");
    let gone = json!([{"id": wrong, "name": "Nora", "starts_local": dated("YYYY-06-02 19:30")}]);
    assert_eq!([&corrected["missing"], &corrected["created"]], [&gone, &json!(1)]);

    let start = event_of(&staff, &corrected["data"][1]).await["starts_at"].take();
    let draft = staff.request("DELETE", &format!("/event/{}", id(&corrected["data"][1])));
    let deleted = staff.send(draft.header("Idempotency-Key", new_key())).await;
    assert_eq!(deleted.expect("a response").status, 204);
    staff.post(&format!("/event/{wrong}/postpone"), &json!({"starts_at": start})).await.expect(200);
    let again = import("publish=true", "03").await;
    assert_eq!((id(&again["data"][1]), &again["missing"]), (wrong, &json!([])), "{again}");
}

#[tokio::test]
async fn the_dates_of_a_play_are_one_series_however_many_files_bring_them() {
    let staff = coordinator();
    let mut entries = Vec::new();
    for rows in ["Nora,YYYY-06-01 19:30,7", "NORA,YYYY-06-02 19:30\nLulu,YYYY-06-03 19:30"] {
        let file = format!("name,start,tax\n{}", dated(rows));
        let done = import(&staff, "venue=Parts&capacity=50&price=0&publish=true", &file).await;
        entries.extend(done["data"].as_array().expect("a list").clone());
    }
    let second = event_of(&staff, &entries[1]).await;
    assert!(second["state"] != "draft" && second["tax_ppm"] == 70_000, "{second}");
    let mut series = Vec::new();
    for entry in &entries {
        series.push(event_of(&staff, entry).await["series"].take());
    }
    assert!(series[0].is_string() && series[0] == series[1] && series[2].is_null(), "{series:?}");
}

#[tokio::test]
async fn each_price_level_gets_the_price_of_its_column() {
    let staff = coordinator();
    let venue = json!({"name": "Three Tiers", "city": "Ulm", "time_zone": "Europe/Berlin"});
    let venue = id(&staff.post("/venue", &venue).await.expect(201));
    let names = ["Stalls", "Circle", "Gallery"];
    let area = |(level, name)| json!({"name": name, "capacity": 9, "level": level});
    let plan = json!({
        "levels": names.map(|name| json!({"name": name})),
        "areas": Vec::from_iter(names.into_iter().enumerate().map(area)),
    });
    staff.post(&format!("/venue/{venue}/plan"), &plan).await.expect(201);

    let file = dated(
        "name,start,price gallery,Price Stalls,price 2,price child\n\
         Whole,YYYY-06-01 19:30,10,30,20,5\nPart,YYYY-06-02 19:30,10,30,,",
    );
    let done = import(&staff, "venue=Three Tiers", file).await;
    let prices = event_of(&staff, &done["data"][0]).await["prices"].take();
    assert_eq!([0, 1, 2].map(|at| &prices[at]["amount"]), [3_000, 2_000, 1_000]);
    assert_eq!(done["warning_messages"][0]["reason"], "unknown_level");
    let detail = done["data"][1]["errors"][0]["detail"].as_str().expect("a refusal");
    assert!(detail.ends_with("\"price Circle\""), "{detail}");
}
