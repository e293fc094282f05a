//! A bundle's life on a healthy cluster.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::queue::Queue;
use boxoffice_tests::shop::{self, eventually, id};
use serde_json::{Value, json};

use super::{SEATS, Season, dates};
use crate::payments::exchange::{buy, refunded};
use crate::shared;
use crate::tickets::scan::{at_second, scan_body};

#[tokio::test]
async fn a_bundle_borrows_is_paid_once_admits_refunds_a_cancelled_date_and_returns_the_rest() {
    let staff = shared::coordinator();
    let buyer = shared::buyer(2);
    let other = shared::buyer(3);
    let dates = dates(&staff).await;
    shop::buy(&other, &dates[1], 0).await;
    let season = Season::of(&staff, dates, json!({})).await;
    let Season { dates, bundle, .. } = &season;
    let _ = shop::hold(&buyer, bundle, &[0]).await.expect(409);
    let _ = shop::hold(&other, &dates[0], &[3]).await.expect(409);

    let order = buy(&buyer, bundle, &json!({"seats": [1, 2]})).await;
    let tickets = season.tickets(&buyer).await;
    let overview = season.settled("selling").await;
    assert_eq!([&overview["requested"], &overview["capacity"]], [4, 3]);
    for (index, offered) in [4, 3, 4].into_iter().enumerate() {
        let date = &overview["dates"][index];
        let loan = &date["loan"];
        let counts = [&date["offered"], &loan["lent"], &loan["issued"], &loan["unsold"]];
        assert_eq!(counts, [offered, 3, 2, 1], "{overview}");
    }
    assert_eq!(shop::seat_states(&staff, &dates[0], SEATS).await[..5], [0, 2, 2, 3, 0]);
    let _ = staff.get(&format!("/event/{}/bundle", dates[0])).await.expect(404);

    let admin = shared::cluster().client(1, Role::Admin);
    let exported = admin.get(&format!("/event/{}/export/tickets", dates[2])).await.text;
    let row = exported
        .lines()
        .find(|row| tickets[2]["code"].as_str().is_some_and(|code| row.contains(code)));
    assert!(row.is_some_and(|row| row.contains(",33.34,33.34,EUR,")), "a third: {exported}");

    let scan = async |ticket: &Value| {
        let body =
            json!({"code": ticket["code"], "event": dates[0], "gate": "A", "nonce": id(ticket)});
        scan_body(&staff, &body).await
    };
    assert_eq!(scan(&tickets[0]).await.expect(200)["result"], "admitted");
    assert_eq!(scan(&tickets[2]).await.expect(409)["reason"], "wrong_event");

    let _ = staff.post(&format!("/event/{}/cancel", dates[1]), &json!({})).await.expect(200);
    assert_eq!(refunded(&buyer, &order["id"]).await, 6_666);
    let mut payments = shared::cluster().provider().ledger().await;
    payments.retain(|payment| payment["event"] == *bundle || payment["event"] == dates[0]);
    let [payment] = &payments[..] else { panic!("{payments:?}") };
    assert_eq!([&payment["captured"], &payment["refunded"]], [20_000, 6_666]);

    season.end_in(2).await;
    assert_eq!(season.settled("returned").await["dates"][1]["cancelled"], true);
    let _ = shop::hold(&buyer, bundle, &[3]).await.expect(409);
    let _ = shop::hold(&other, &dates[2], &[3]).await.expect(201);

    let _ = staff.post(&format!("/order/{}/refund", id(&order)), &json!({})).await.expect(201);
    let loan = eventually("void tickets after the return", TIMEOUT, async || {
        let mut loans = staff.get(&format!("/event/{}/loan", dates[2])).await.expect(200);
        Some(loans["data"][0].take()).filter(|loan| loan["issued"] == 0)
    });
    let loan = loan.await;
    assert_eq!([&loan["name"], &loan["ended"]], [&json!("The Season"), &json!(true)]);
}

#[tokio::test]
async fn a_buyer_waits_in_the_queue_of_the_bundle_and_not_in_those_of_its_dates() {
    let staff = shared::coordinator();
    let season = Season::on_sale(&staff).await;
    Queue::for_event(&staff, season.dates[1].clone(), || at_second(600), None).await;
    let queue = Queue::for_event(&staff, season.bundle.clone(), || at_second(600), None).await;
    let fan = queue.person(shared::buyer(1), "ann").await;
    let _ = shop::hold(&fan.client, &season.bundle, &[0]).await.problem(403, "admission_required");

    fan.join().await;
    let reason = json!({"reason": "There are enough seats."});
    let _ = staff.post(&format!("{}/drain", queue.path()), &reason).await.expect(204);
    let held = fan.hold(&fan.enter_in_turn().await, &[0]).await.expect(201);
    let _ = shop::pay(&fan.client, &season.bundle, &id(&held)).await.expect(200);
    let tickets = season.tickets(&fan.client).await;
    assert!(tickets.iter().all(|ticket| ticket["code"].is_string()), "{tickets:?}");
}
