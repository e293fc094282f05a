//! Orders with more tickets than a page of a list, or than a buyer can choose.

use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::people::{self, new_email};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use super::reservation_links::{hold, reserve, token_of};
use crate::shared::{cluster, coordinator};

#[tokio::test]
async fn a_link_pays_all_its_seats_and_their_new_codes_are_one_e_mail() {
    const SEATS: u32 = 200;
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &Terms::free(SEATS).priced(1_000)).await;
    let seats = Vec::from_iter(0..SEATS);
    let token = token_of(&reserve(&staff, &event, &seats, None).await);
    let email = new_email("school");
    let guest = people::guest(&cluster().anonymous_client(2), &email).await;
    let held = hold(&guest, &event, &token, &seats).await.expect(201);
    let order = shop::pay(&guest, &event, &id(&held)).await.expect(200);
    assert_eq!(order["total"]["amount"], 200_000);
    cluster().email_with(&email, "Your tickets").await.expect("the tickets");

    let path = format!("/order/{}", id(&order));
    let tickets = order["tickets"].as_array().expect("a list");
    let (key, body) = (new_key(), json!({"tickets": tickets[..199]}));
    for _ in 0..2 {
        let done = staff.post_with(&format!("{path}/reissue"), &key, &body).await.expect(200);
        assert_eq!(done["changed"].as_array().map(Vec::len), Some(199));
    }
    cluster().email_with(&email, "new QR codes").await.expect("the new codes");
    let printed = staff.post(&format!("{path}/print?positions=199,200"), &Value::Null).await;
    let printed = printed.expect(200)["data"].take();
    let epochs =
        Value::from_iter(printed.as_array().into_iter().flatten().map(|it| it["epoch"].clone()));
    assert_eq!((&printed[0]["id"], epochs), (&tickets[198], json!([2, 1])));

    shop::await_capture(&staff, &order).await;
    let _ = staff.post(&format!("{path}/refund"), &json!({"tickets": tickets})).await.expect(201);
    let refund =
        async || staff.get(&path).await.body["refunds"][0]["provider_id"].as_str().map(drop);
    eventually("the provider's refund", TIMEOUT, refund).await;
    let mailed = cluster().emails_to(&email);
    assert_eq!(mailed.iter().filter(|text| text.contains("new QR code")).count(), 1);
}
