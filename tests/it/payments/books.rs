//! The booking fee, the journal and keys that only read. The amounts are in the ledger's tables.

use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, new_email};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use super::questions::csv;
use crate::bundles::{Season, dates};
use crate::shared::{buyer, cluster, coordinator};

/// 44 with a fee of 4. The tax is 7 %, and 19 % on the fee.
async fn with_fee(staff: &Client, series: &str) -> String {
    let fee = json!({"fixed": 400, "tax_ppm": 190_000});
    let more = json!({"tax_ppm": 70_000, "booking_fee": fee, "series": series});
    shop::put_on_sale(staff, &Terms { more, ..Terms::free(4).priced(4_400) }).await
}

#[tokio::test]
async fn a_fee_is_on_the_receipt_in_the_reports_and_in_the_journal() {
    let staff = coordinator();
    let event = with_fee(&staff, "books").await;
    let address = new_email("ada");
    let ada = people::guest(&cluster().anonymous_client(2), &address).await;
    let hold = shop::hold(&ada, &event, &[0, 1]).await.expect(201);
    assert_eq!([&hold["total"]["amount"], &hold["booking_fee"]["amount"]], [8_800, 800]);
    let order = shop::pay(&ada, &event, &id(&hold)).await.expect(200);
    let taxes = [0, 1].map(|at| &order["taxes"][at]["tax"]["amount"]);
    assert_eq!((taxes, &order["tax"]["amount"]), ([&json!(523), &json!(128)], &json!(651)));
    let receipt = cluster().email_with(&address, "includes a fee of").await.expect("a receipt");
    assert!(
        receipt.contains("8.00 EUR, 5.23 EUR tax at 7%, 1.28 EUR tax at 19% on the fee."),
        "{receipt}"
    );

    for (fee, rate) in [
        (json!({"fixed": 500}), json!(190_000)),
        (json!({"fixed": 500, "tax_ppm": null}), Value::Null),
    ] {
        let changed = shop::change(&staff, &event, &json!({"booking_fee": fee})).await.expect(200);
        assert_eq!(changed["booking_fee"]["tax_ppm"], rate);
    }
    shop::change(&staff, &event, &json!({"booking_fee": null})).await.expect(200);
    let refund = json!({"tickets": [order["tickets"][0]]});
    staff.post(&format!("/order/{}/refund", id(&order)), &refund).await.expect(201);
    let mail = cluster().email_with(&address, "including a fee of").await.expect("a refund");
    assert!(mail.contains("0.64 EUR tax at 19%"), "{mail}");
    let report = staff.get(&format!("/event/{event}/report")).await.expect(200);
    assert_eq!([&report["total"]["net"], &report["total"]["booking_fee"]], [4_400, 400]);
    let rates = [0, 1].map(|at| &report["by_tax_rate"][at]["takings"]["net"]);
    assert_eq!(rates, [4_000, 400]);
    assert!(csv(&staff, &event, "order").await.contains(",4.00,0.64,19%"));
    assert_eq!(csv(&staff, &event, "ticket").await.matches(",4.00\r\n").count(), 1);

    let day = report["by_day"][0]["key"].as_str().expect("the day of the sale");
    let path = format!("/journal?month={}&series=books", &day[..7]);
    let lines = eventually("the provider's id of the refund", TIMEOUT, async || {
        let lines = staff.get(&path).await.expect(200)["lines"].take();
        lines[1]["provider_id"].is_string().then_some(lines)
    })
    .await;
    let short =
        |at: usize| json!([lines[at]["kind"], lines[at]["amount"], lines[at]["booking_fee"]]);
    assert_eq!(
        [short(0), short(1)],
        [json!(["sale", 8_800, 800]), json!(["refund", -4_400, -400])]
    );
    let file = staff.send(staff.request("GET", &path).header("Accept", "text/csv")).await;
    let file = file.expect("a response").text;
    assert!(file.contains("amount_7%,tax_7%,amount_19%,tax_19%"), "{file}");
    assert!(file.contains(",-40.00,-2.61,-4.00,-0.64"), "{file}");
}

#[tokio::test]
async fn a_date_shows_the_shares_of_its_subscribers_without_the_fee() {
    let staff = coordinator();
    let more = json!({"prices": [9_000], "booking_fee": {"share_bps": 1_000}});
    let season = Season::of(&staff, dates(&staff).await, more).await;
    shop::buy(&buyer(1), &season.bundle, 0).await;
    let shares = staff.get(&format!("/event/{}/shares", season.dates[1])).await.expect(200);
    let line = &shares["bundles"][0];
    assert_eq!([&line["tickets"], &line["earned"]["amount"]], [1, 2_700]);
}

#[tokio::test]
async fn a_key_that_reads_gets_no_code_and_changes_nothing() {
    let (staff, _) = people::organiser(cluster(), 1).await;
    let event = with_fee(&staff, "reading").await;
    let code = json!({"code": "SECRET10", "percent_bps": 1_000});
    staff.post(&format!("/event/{event}/promo"), &code).await.expect(201);
    let fan = buyer(1);
    let hold = json!({"seats": [0], "promo": "SECRET10"});
    let hold = fan.post(&format!("/event/{event}/hold"), &hold).await.expect(201);
    let order = id(&shop::pay(&fan, &event, &id(&hold)).await.expect(200));
    let key = staff.post("/key", &json!({"name": "Books", "scopes": ["read"]})).await.expect(201);
    let reader = staff.with_token(key["key"].as_str().expect("a key"));

    assert_eq!(staff.get(&format!("/order/{order}")).await.expect(200)["promo"], "SECRET10");
    let of_event = ["order", "ticket", "report", "sale"].map(|end| format!("/event/{event}/{end}"));
    let others = [format!("/order/{order}"), format!("/changes?event={event}"), "/journal".into()];
    for path in of_event.iter().chain(&others) {
        let reply = reader.get(path).await;
        assert!(reply.status == 200 && !reply.text.contains("SECRET10"), "{path}: {}", reply.text);
    }
    let file = csv(&reader, &event, "order").await;
    assert!(file.contains(&order) && !file.contains("SECRET10"), "{file}");
    for path in [format!("/event/{event}/promo"), format!("/order/{order}/tickets.pdf")] {
        reader.get(&path).await.problem(403, "forbidden");
    }
    reader.post(&format!("/event/{event}/cancel"), &json!({})).await.problem(403, "forbidden");
}
