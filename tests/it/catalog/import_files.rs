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
