//! Loans that shrink, and what buyers and staff see of lent places.

use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::shop::{self, eventually, id};
use serde_json::{Value, json};

use super::{SEATS, Season, count_emails, date, each, email, read, reason, text};
use crate::payments::exchange::buy;
use crate::shared::{buyer, cluster, coordinator};

/// The contact address of the shared cluster.
const HOUSE: &str = "help@example.net";

async fn lent(visitor: &Client, date: &str) -> Value {
    let path = format!("/event/{date}/lent?consistency=linearizable");
    visitor.get(&path).await.expect(200)["data"].take()
}

/// Waits until a date has nothing on sale, and this number of lent places. Returns the `sale` of
/// its page and of its item in a list, and its availability.
async fn shown_without_places(visitor: &Client, date: &str, count: Value) -> [Value; 3] {
    eventually(&format!("{count} lent places"), TIMEOUT, async || {
        let page = read(visitor, date).await;
        let list = visitor.get(&format!("/event?venue={}", text(&page["venue"]))).await.body;
        let item = list["data"].as_array()?.iter().find(|item| item["id"] == date)?;
        let brief = visitor.post("/event/availability", &json!({"events": [date]})).await.body;
        let shown = [&page["sale"], &item["sale"], &brief["data"][0]["availability"]];
        let fits = |sale: &Value| sale["lent"]["count"] == count && sale["available"] == 0;
        (fits(shown[0]) && fits(shown[1])).then(|| shown.map(Value::clone))
    })
    .await
}

#[tokio::test]
async fn a_date_with_only_lent_seats_is_not_sold_out_and_sells_those_that_staff_give_back() {
    let staff = coordinator();
    let visitor = cluster().anonymous_client(2);
    let season = Season::on_sale(&staff).await;
    let Season { dates, bundle, .. } = &season;
    let friday = &dates[1];
    let fan = buyer(3);
    shop::buy(&fan, bundle, 0).await;
    season.settled("selling").await;
    buy(&fan, friday, &json!({"seats": [4, 5, 6, 7]})).await;

    let until = read(&staff, bundle).await["bundle"]["until"].take();
    let [page, item, availability] = shown_without_places(&visitor, friday, json!(3)).await;
    let expected = json!({"count": 3, "until": until, "bundle": bundle});
    assert_eq!([&page["lent"], &item["lent"]], [&expected; 2]);
    assert_eq!(availability, "lent");
    let kept = json!({
        "bundle": bundle,
        "name": "The Season",
        "until": until,
        "seats": [1, 2, 3],
        "areas": [],
    });
    assert_eq!(lent(&visitor, friday).await, json!([kept]));
    let link = format!("/console/e/{friday}");
    assert!(email(HOUSE, &link).await.contains("The Season"));

    let kill = json!({"action": "kill", "seats": [1], "reason": "It is broken."});
    assert_eq!(reason(staff.post(&format!("/event/{bundle}/block"), &kill).await), "bundle_ticket");
    let (path, key) = (format!("/event/{bundle}/give-back"), new_key());
    for _ in 0..2 {
        let _ = staff.post_with(&path, &key, &json!({"seats": [0, 1]})).await.expect(204);
    }
    let _ = season.give_back(json!({"seats": [0, 1]})).await.expect(409);
    season.wait_for_loans(3).await;
    assert_eq!(each(&lent(&visitor, friday).await, "seats"), json!([[2, 3]]));
    assert_eq!(shop::seat_states(&staff, &dates[2], SEATS).await[..4], [2, 0, 3, 3]);
    let _ = shop::hold(&fan, bundle, &[1]).await.expect(409);
    shop::buy(&fan, friday, 1).await;
    shown_without_places(&visitor, friday, json!(2)).await;

    let _ = season.give_back(json!({"seats": [2, 3]})).await.expect(204);
    season.wait_for_loans(1).await;
    buy(&fan, friday, &json!({"seats": [2, 3]})).await;
    assert_eq!(shown_without_places(&visitor, friday, Value::Null).await[2], "sold_out");
    assert_eq!(lent(&visitor, friday).await, json!([]));
    assert_eq!(count_emails(HOUSE, &link), 1);
}

#[tokio::test]
async fn the_dates_get_the_places_by_which_a_pass_lowers_its_capacity() {
    let staff = coordinator();
    let meadow = json!({"name": "Meadow", "city": "Oslo", "time_zone": "Europe/Oslo"});
    let meadow = id(&staff.post("/venue", &meadow).await.expect(201));
    let plan = json!({"standing": {"capacity": 20}});
    let _ = staff.post(&format!("/venue/{meadow}/plan"), &plan).await.expect(201);
    let days = vec![date(&staff, &meadow, json!({})).await, date(&staff, &meadow, json!({})).await];
    let places = |quantity: u32| json!([{"area": 0, "quantity": quantity}]);
    let more = json!({"bundle": {"dates": days, "areas": places(10)}});
    let season = Season::of(&staff, days, more).await;
    buy(&buyer(1), &season.bundle, &json!({"areas": places(1)})).await;

    let capacity = json!({"area": 0, "capacity": 7});
    let _ = staff.patch(&format!("/event/{}/capacity", season.bundle), &capacity).await.expect(204);
    season.wait_for_loans(7).await;
    let _ = season.give_back(json!({"areas": places(3)})).await.expect(204);
    season.wait_for_loans(4).await;
    assert_eq!(lent(&staff, &season.dates[0]).await[0]["areas"], places(3));
    buy(&buyer(2), &season.dates[0], &json!({"areas": places(16)})).await;

    season.end_in(2).await;
    season.settled("returned").await;
    let _ = season.give_back(json!({"areas": places(1)})).await.expect(409);
    buy(&buyer(2), &season.dates[0], &json!({"areas": places(3)})).await;
}
