//! Venues, seating plans and performers belong to the coordinator who created them. Others can sell events there, and propose corrections
//! to the owner.

use boxoffice_ledger::command::Role;
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use crate::shared::{cluster, coordinator};

#[tokio::test]
async fn only_the_owner_changes_a_venue_or_performer() {
    let (owner, other) = (coordinator(), coordinator());
    let venue = shop::build_venue(&owner, 4).await;
    let performer = shop::id(&owner.post("/performer", &json!({"name": "The Victims", "genre": "band"})).await.expect(201));
    let lie = json!({"name": "CANCELLED - refunds at evil.example"});
    for path in [format!("/venue/{venue}"), format!("/performer/{performer}")] {
        let tag = other.get(&path).await.header("etag").expect("a tag").to_owned();
        let change = async |who: &boxoffice_tests::http::Client| {
            who.send(who.request("PATCH", &path).header("If-Match", &tag).json(&lie)).await.expect("a response")
        };
        let _ = change(&other).await.problem(403, "forbidden");
        assert_eq!(change(&cluster().client(2, Role::Operator)).await.status, 200, "operators may");
    }
    let plan = boxoffice_bench::seating_plan::plan(9);
    let _ = other.post(&format!("/venue/{venue}/plan"), &plan).await.problem(403, "forbidden");
    // Any coordinator can sell events at the venue.
    let event = shop::post_until_done(&other, "/event", &people::new_email("key"), &shop::event_body(&venue, &Terms::free(4))).await;
    assert_eq!(event.status, 201, "{}", event.text);
    // After that, the owner can no longer change the texts that the other coordinator's event shows, but still the plan.
    let tag = owner.get(&format!("/venue/{venue}")).await.header("etag").expect("a tag").to_owned();
    for lie in [json!({"name": "MOVED: pay again at evil.example"}), json!({"time_zone": "Asia/Tokyo"})] {
        let change = owner.request("PATCH", &format!("/venue/{venue}")).header("If-Match", &tag).json(&lie);
        let _ = owner.send(change).await.expect("a response").problem(403, "forbidden");
    }
    let _ = owner.post(&format!("/venue/{venue}/plan"), &plan).await.expect(201);
}

#[tokio::test]
async fn the_owner_gets_proposed_corrections() {
    let (owner, person) = people::organiser(cluster(), 1).await;
    let venue = shop::build_venue(&owner, 4).await;
    let received = coordinator().post(&format!("/venue/{venue}/correction"), &json!({"text": "Its name is Gro\u{df}er Saal."})).await;
    assert_eq!(received.status, 202, "{}", received.text);
    cluster().email_with(&person.email, "Its name is Gro\u{df}er Saal.").await.expect("an e-mail");
}
