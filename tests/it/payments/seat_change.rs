//! Changes of seats, from the route to the gate and the e-mail. The ledger's tables have the rules.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::{Client, Reply, new_key};
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, Terms, id};
use serde_json::{Value, json};

use super::exchange::{buy, options};
use crate::shared;

/// Moves all tickets of an order.
pub async fn change_seats(caller: &Client, order: &Value, seats: &[u32]) -> Reply {
    let body = json!({"tickets": order["tickets"], "seats": seats});
    caller.post(&format!("/order/{}/seats", id(order)), &body).await
}

/// One row of nine seats for 40 euros.
async fn event_with(more: Value) -> String {
    shop::put_on_sale(&shared::coordinator(), &Terms { more, ..Terms::free(9).priced(4_000) }).await
}

#[tokio::test]
async fn a_guest_keeps_the_discount_and_gets_a_new_code() {
    let cluster = shared::cluster();
    let staff = shared::coordinator();
    let email = people::new_email("ada");
    let guest = people::guest(&cluster.anonymous_client(2), &email).await;
    let event = event_with(json!({"exchange": {"keep_fixed": 200}})).await;
    let code = json!({"code": "HALF", "percent_bps": 5_000, "uses_max": 1});
    let _ = staff.post(&format!("/event/{event}/promo"), &code).await.expect(201);
    let order = buy(&guest, &event, &json!({"seats": [0], "promo": "HALF"})).await;
    cluster.email_with(&email, "Your tickets for").await.expect("the order is mailed");

    let stranger = shared::buyer(1);
    let _ = shop::hold(&stranger, &event, &[2]).await.expect(201);
    let _ = change_seats(&stranger, &order, &[1]).await.expect(404);
    let _ = change_seats(&guest, &order, &[2]).await.problem(409, "seat_unavailable");
    let _ = change_seats(&guest, &order, &[9]).await.expect(422);
    assert_eq!(options(&guest, &order).await["seats_changeable"], true);

    let path = format!("/order/{}/seats", id(&order));
    let body = json!({"tickets": order["tickets"], "seats": [1]});
    let key = new_key();
    for _ in 0..2 {
        assert_eq!(guest.post_with(&path, &key, &body).await.expect(200), order);
    }
    assert_eq!(shop::seat_states(&staff, &event, 9).await[..3], [0, 2, 1]);
    let gate = staff.get(&format!("/event/{event}/gate")).await.expect(200);
    assert_eq!(gate["revoked"], json!([[order["tickets"][0], 2]]));
    let mail = cluster.email_with(&email, "Your new places").await.expect("the holder is told");
    assert!(mail.contains("seat 2") && mail.contains("application/pdf"), "{mail}");
}

#[tokio::test]
async fn a_seller_moves_tickets_after_the_buyer_no_longer_can() {
    let buyer = shared::buyer(1);
    let event = event_with(json!({"exchange": {}, "orphan_rule": true})).await;
    let order = buy(&buyer, &event, &json!({"seats": [0, 1]})).await;
    let _ = change_seats(&buyer, &order, &[1, 2]).await.problem(409, "orphan_seats");
    for first in [3, 4, 3, 4, 3] {
        let _ = change_seats(&buyer, &order, &[first, first + 1]).await.expect(200);
    }
    assert_eq!(options(&buyer, &order).await["seat_change_refusal"], "too_many_seat_changes");
    let ticket = order["tickets"][0].as_str().expect("a ticket");
    let _ = buyer.post(&format!("/user/ticket/{ticket}/reissue"), &json!({})).await.expect(204);

    let seller = shared::cluster().client(3, Role::Seller);
    let allowed = options(&seller, &order).await;
    assert!(allowed["seats_changeable"] == true && allowed["refund"].is_null(), "{allowed}");
    let _ = change_seats(&seller, &order, &[7, 8]).await.expect(200);
}

#[tokio::test]
async fn the_options_name_the_free_seats_of_an_allocation() {
    let staff = shared::coordinator();
    let buyer = shared::buyer(1);
    let event = event_with(json!({"exchange": {}})).await;
    let aside = json!({"name": "Fans", "action": "add", "seats": [0, 1]});
    let _ = staff.post(&format!("/event/{event}/allocation"), &aside).await.expect(200);
    let code = json!({"code": "FANS", "allocation": "Fans"});
    let _ = staff.post(&format!("/event/{event}/promo"), &code).await.expect(201);
    let order = buy(&buyer, &event, &json!({"seats": [0], "promo": "FANS"})).await;

    assert_eq!(change_seats(&buyer, &order, &[5]).await.expect(409)["reason"], "other_allocation");
    let mut body = options(&buyer, &order).await["allocation"].take();
    body["tickets"] = order["tickets"].clone();
    let _ = buyer.post(&format!("/order/{}/seats", id(&order)), &body).await.expect(200);
    assert_eq!(shop::seat_states(&staff, &event, 9).await[..2], [3, 2]);
}
