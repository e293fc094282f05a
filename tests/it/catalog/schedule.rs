//! The times of an event: it has its venue to itself, and follows the venue's clock.

use boxoffice_bench::seating_plan;
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::new_key;
use boxoffice_tests::shop::{self, Terms, id};
use serde_json::json;

use super::corrections::change;
use crate::shared::coordinator;

#[tokio::test]
async fn a_venue_has_one_event_at_a_time_unless_the_organiser_insists() {
    let staff = coordinator();
    let first = shop::put_on_sale(&staff, &Terms::free(2)).await;
    let copy = json!({"copy_of": first, "starts_local": dated("YYYY-05-02T19:30")});
    let (one, two) = tokio::join!(staff.post("/event", &copy), staff.post("/event", &copy));
    let (created, refused) = if one.status == 201 { (one, two) } else { (two, one) };
    let refused = refused.problem(409, "venue_occupied");
    assert_eq!(refused["event"], created.expect(201)["id"]);
    assert_eq!(refused["name"], "An Evening of Tests");
    assert!(refused["detail"].to_string().contains(dated("YYYY-05-02 at 19:30")), "{refused}");

    let draft = json!({"copy_of": first, "starts_local": dated("YYYY-05-02T20:00"), "draft": true});
    let draft = id(&staff.post("/event", &draft).await.expect(201));
    for (path, mut body) in [
        (format!("/event/{first}/postpone"), json!({"starts_at": dated("YYYY-05-02T17:30:00Z")})),
        (format!("/event/{draft}/publish"), json!({})),
    ] {
        let _ = staff.post(&path, &body).await.problem(409, "venue_occupied");
        body["allow_overlap"] = json!(true);
        let _ = staff.post(&path, &body).await.expect(200);
    }
}

#[tokio::test]
async fn times_that_move_with_the_start_keep_their_hour_when_the_clocks_change() {
    let staff = coordinator();
    let end = dated("YYYY-10-19T22:00:00+02:00");
    let more =
        json!({"starts_at": dated("YYYY-10-17T16:00:00Z"), "ends_at": end, "sales_end_at": end});
    let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(2) }).await;
    let later = json!({"starts_at": dated("YYYY-10-24T16:00:00Z")});
    let moved = staff.post(&format!("/event/{event}/postpone"), &later).await.expect(200);
    assert_eq!(
        [&moved["ends_at"], &moved["sales_end_at"], &moved["entry"]["doors_close_at"]],
        [dated("YYYY-10-26T21:00:00Z"); 3]
    );

    let copy = json!({"copy_of": event, "starts_local": dated("YYYY-11-07T18:00")});
    assert_eq!(
        staff.post("/event", &copy).await.expect(201)["ends_at"],
        dated("YYYY-11-09T21:00:00Z")
    );
    let back = change(&staff, &event, json!({"starts_local": dated("YYYY-10-17T18:00")})).await;
    assert_eq!(back.expect(200)["ends_at"], dated("YYYY-10-19T20:00:00Z"));
}

#[tokio::test]
async fn colleagues_who_name_a_new_venue_share_it_and_its_plan_keeps_its_blocks() {
    let staff = coordinator();
    let plan = seating_plan::plan(2);
    let venue = json!({"name": new_key(), "city": "Ulm", "time_zone": "Europe/Berlin"});
    let more = json!({"venue": venue, "plan": plan, "allow_overlap": false});
    let body = shop::event_body("", &Terms { more, ..Terms::free(2) });
    let (one, two) = tokio::join!(staff.post("/event", &body), staff.post("/event", &body));
    let (created, refused) = if one.status == 201 { (one, two) } else { (two, one) };
    let _ = refused.problem(409, "venue_occupied");

    let event = id(&created.expect(201));
    let block = json!({"seats": [1], "action": "block", "reason": "press"});
    let _ = staff.post(&format!("/event/{event}/block"), &block).await.expect(200);
    let copy = json!({"copy_of": event, "starts_local": dated("YYYY-06-02T21:00"), "plan": plan});
    assert_eq!(staff.post("/event", &copy).await.expect(201)["sale"]["available"], 1);
}
