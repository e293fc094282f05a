//! A caller pays a reservation online, with its link.

use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, Reply, TIMEOUT};
use boxoffice_tests::people::{self, new_email};
use boxoffice_tests::queue::Queue;
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use crate::shared::{buyer, cluster, coordinator};
use crate::tickets::scan::at_second;

const SEATS: u32 = 6;

/// Reserves seats by telephone. Returns the reservation as staff see it.
pub async fn reserve(
    staff: &Client,
    event: &str,
    seats: &[u32],
    expires_at: Option<&str>,
) -> Value {
    let hold = hold_in_person(staff, event, seats).await;
    let reply = try_reserve(staff, event, &hold, expires_at).await;
    assert!(reply.status < 300, "{}", reply.text);
    listed(staff, event, &hold).await
}

/// Reserves seats for a few seconds.
pub async fn reserve_briefly(staff: &Client, event: &str, seats: &[u32]) {
    let hold = hold_in_person(staff, event, seats).await;
    eventually("the reservation", TIMEOUT, async || {
        // On a slow machine, a near time may have passed when the request arrives.
        (try_reserve(staff, event, &hold, Some(&at_second(3))).await.status < 300).then_some(())
    })
    .await;
}

/// The token in the link of a listed reservation.
pub fn token_of(reservation: &Value) -> String {
    let link = reservation["link"].as_str().and_then(|link| link.split_once("#reservation="));
    link.unwrap_or_else(|| panic!("no link in {reservation}")).1.to_owned()
}

pub async fn look_up(caller: &Client, event: &str, token: &str) -> Reply {
    caller.post(&format!("/event/{event}/reservation/lookup"), &json!({"token": token})).await
}

pub async fn hold(caller: &Client, event: &str, token: &str, seats: &[u32]) -> Reply {
    let body = json!({"reservation_link": token, "seats": seats});
    caller.post(&format!("/event/{event}/hold"), &body).await
}

async fn hold_in_person(staff: &Client, event: &str, seats: &[u32]) -> String {
    let body = json!({"seats": seats, "in_person": true});
    id(&staff.post(&format!("/event/{event}/hold"), &body).await.expect(201))
}

async fn try_reserve(staff: &Client, event: &str, hold: &str, expires_at: Option<&str>) -> Reply {
    let mut body = json!({"name": "Ida Noddack"});
    if let Some(at) = expires_at {
        body["expires_at"] = at.into();
    }
    staff.post(&format!("/event/{event}/hold/{hold}/reserve"), &body).await
}

async fn listed(staff: &Client, event: &str, reservation: &str) -> Value {
    let path = format!("/event/{event}/reservation?hold={reservation}&consistency=linearizable");
    staff.get(&path).await.expect(200)["data"][0].take()
}

async fn event_with(staff: &Client, more: Value) -> String {
    shop::put_on_sale(staff, &Terms { more, ..Terms::free(SEATS).priced(4_000) }).await
}

#[tokio::test]
async fn a_guest_pays_some_seats_of_a_reservation_and_owns_the_order() {
    let staff = coordinator();
    let visitor = cluster().anonymous_client(2);
    let event = event_with(&staff, json!({})).await;
    let deadline = at_second(3_600);
    let reservation = reserve(&staff, &event, &[0, 1], Some(&deadline)).await;
    let link = reservation["link"].as_str().expect("a link");
    assert!(link.contains(&format!("/e/{event}#reservation=")), "{link}");
    let token = token_of(&reservation);

    let shown = look_up(&visitor, &event, &token).await.expect(200);
    assert_eq!([&shown["seats"][1]["index"], &shown["seats"][1]["price"]["amount"]], [1, 4_000]);
    assert_eq!(
        [&shown["expires_at"], &shown["is_renewal"]],
        [&reservation["expires_at"], &json!(false)]
    );
    assert!(reservation["expires_at"].is_string() && !shown.to_string().contains("Ida"), "{shown}");

    let email = new_email("gus");
    let guest = people::guest(&visitor, &email).await;
    let _ = hold(&guest, &event, &token, &[0, 2]).await.expect(409);
    for (field, value) in [("promo", json!("FANS")), ("best", json!({"quantity": 1}))] {
        let body = json!({"reservation_link": token, "seats": [0], field: value});
        let _ = guest.post(&format!("/event/{event}/hold"), &body).await.expect(422);
    }
    let held = hold(&guest, &event, &token, &[0]).await.expect(201);
    assert_eq!(listed(&staff, &event, &id(&reservation)).await["is_held_online"], true);
    assert_eq!(shop::pay(&guest, &event, &id(&held)).await.expect(200)["total"]["amount"], 4_000);
    cluster().email_with(&email, "Your tickets").await.expect("the tickets");

    // Staff release the rest over a hold of the link.
    let _ = hold(&buyer(3), &event, &token, &[1]).await.expect(201);
    let release = format!("/event/{event}/reservation/{}/release", id(&reservation));
    let _ = staff.post(&release, &json!({"seats": [1]})).await.expect(204);
    assert_eq!(shop::seat_states(&staff, &event, SEATS).await[..2], [2, 0]);
    let _ = look_up(&staff, &event, &token).await.expect(404);
}

#[tokio::test]
async fn a_link_works_before_the_opening_and_past_a_queue_but_not_during_a_pause() {
    let staff = coordinator();
    let fan = buyer(2);
    let early = event_with(&staff, json!({"on_sale_at": dated("YYYY-01-01T10:00:00Z")})).await;
    let popular = event_with(&staff, json!({"per_user_limit": 1})).await;
    Queue::for_event(&staff, popular.clone(), || at_second(600), None).await;
    for (event, status) in [(&early, 409), (&popular, 403)] {
        let token = token_of(&reserve(&staff, event, &[0, 1, 2], None).await);
        let _ = shop::hold(&fan, event, &[4]).await.expect(status);
        let held = hold(&fan, event, &token, &[0, 1]).await.expect(201);
        let _ = shop::pay(&fan, event, &id(&held)).await.expect(200);
    }

    let paused = event_with(&staff, json!({})).await;
    let token = token_of(&reserve(&staff, &paused, &[0], None).await);
    let _ = staff.post(&format!("/event/{paused}/pause"), &json!({})).await.expect(200);
    let _ = look_up(&staff, &paused, &token).await.problem(409, "sale_not_open");
    let _ = hold(&fan, &paused, &token, &[0]).await.problem(409, "sale_not_open");
}

#[tokio::test]
async fn a_link_holds_only_the_seats_of_its_own_event() {
    let staff = coordinator();
    let fan = buyer(1);
    let [own, other] = [event_with(&staff, json!({})).await, event_with(&staff, json!({})).await];
    let reservation = reserve(&staff, &own, &[0], None).await;
    let token = token_of(&reservation);
    let foreign = token_of(&reserve(&staff, &other, &[0], None).await);
    let mut forged = token.clone().into_bytes();
    let at = forged.len() - 3;
    forged[at] = if forged[at] == b'A' { b'B' } else { b'A' };
    for wrong in [String::from_utf8(forged).expect("text"), foreign, id(&reservation)] {
        let _ = look_up(&fan, &own, &wrong).await.expect(404);
        let _ = hold(&fan, &own, &wrong, &[0]).await.expect(404);
    }
    let by_id = json!({"reservation": id(&reservation), "seats": [0]});
    assert!(fan.post(&format!("/event/{own}/hold"), &by_id).await.status >= 400);
    let _ = hold(&fan, &own, &token, &[0]).await.expect(201);
}

#[tokio::test]
async fn an_expired_reservation_goes_on_sale_without_a_request() {
    let staff = coordinator();
    let event = event_with(&staff, json!({})).await;
    let hold = hold_in_person(&staff, &event, &[2]).await;
    let past = try_reserve(&staff, &event, &hold, Some(&at_second(-60))).await.expect(422);
    assert_eq!(past["errors"][0]["pointer"], "/expires_at");
    reserve(&staff, &event, &[1], Some(&at_second(3_600))).await;
    reserve_briefly(&staff, &event, &[0]).await;
    eventually("the expiry", TIMEOUT, async || {
        (shop::seat_states(&staff, &event, SEATS).await[..2] == [0, 3]).then_some(())
    })
    .await;
}

#[tokio::test]
async fn a_deadline_is_before_the_doors_close_and_staff_can_extend_it() {
    let staff = coordinator();
    let event = event_with(&staff, json!({"starts_at": at_second(3_600)})).await;
    let (next_month, later) = (at_second(30 * 86_400), at_second(3_000));
    let held = hold_in_person(&staff, &event, &[0]).await;
    let refused = try_reserve(&staff, &event, &held, Some(&next_month)).await.expect(422);
    assert_eq!(refused["errors"][0]["code"], "after_event");
    let _ = try_reserve(&staff, &event, &held, Some(&at_second(1_800))).await.expect(204);

    let extend = format!("/event/{event}/reservation/{held}/extend");
    let _ = staff.post(&extend, &json!({"expires_at": next_month})).await.expect(422);
    let _ = staff.post(&extend, &json!({"expires_at": later})).await.expect(204);
    let token = token_of(&listed(&staff, &event, &held).await);
    let shown = look_up(&buyer(1), &event, &token).await.expect(200);
    assert_eq!(shown["expires_at"].as_str().map(|at| &at[..19]), Some(&later[..19]));

    for (closes_after_s, is_cut) in [(3_600, false), (600, true)] {
        let sooner =
            json!({"starts_at": at_second(900), "entry": {"doors_after_s": closes_after_s}});
        let moved = shop::change(&staff, &event, &sooner).await.expect(200);
        let warnings = moved["warnings"].to_string();
        assert_eq!(warnings.contains("reservations_cut_short"), is_cut, "{warnings}");
    }
}
