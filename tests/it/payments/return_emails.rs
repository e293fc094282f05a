//! Each refund has its own e-mail, which says what this one did.

use boxoffice_tests::people;
use boxoffice_tests::shop::{self, Terms, id};
use serde_json::{Value, json};

use super::exchange::buy;
use crate::bundles::Season;
use crate::mail::says;
use crate::shared::{cluster, coordinator};

async fn refund(order: &Value, body: Value) {
    let _ = coordinator().post(&format!("/order/{}/refund", id(order)), &body).await.expect(201);
}

async fn email(address: &str, words: &str) -> String {
    cluster().email_with(address, words).await.expect("an e-mail")
}

#[tokio::test]
async fn tickets_that_were_returned_before_are_not_news() {
    let (ada, address) = people::confirmed(cluster(), &cluster().anonymous_client(1), "ada").await;
    let more = json!({"refunds": {"who": "buyer", "keep_bps": 10_000}});
    let terms = Terms { more, ..Terms::free(4).priced(4_000) };
    let event = shop::put_on_sale(&coordinator(), &terms).await;
    let order = buy(&ada, &event, &json!({"seats": [0, 1, 2]})).await;
    refund(&order, json!({"tickets": [order["tickets"][0]]})).await;
    says(&email(&address, "refunding 40.00").await, &["seat 1: returned, no longer valid"]);

    refund(&order, json!({"amount": 500})).await;
    let goodwill = email(&address, "refunding 5.00").await;
    assert!(
        goodwill.contains("No ticket is returned") && !goodwill.contains("seat 1"),
        "{goodwill}"
    );

    let second = json!({"tickets": [order["tickets"][1]]});
    let _ = ada.post(&format!("/order/{}/refund", id(&order)), &second).await.expect(201);
    says(
        &email(&address, "Subject: Your return for").await,
        &["No money is", "seat 1: returned earlier", "seat 2: returned, no", "seat 3: stays valid"],
    );
}

#[tokio::test]
async fn a_date_that_is_returned_for_nothing_has_an_email_and_goodwill_lists_no_date() {
    let season = Season::on_sale(&coordinator()).await;
    let address = people::new_email("ada");
    let ada = people::guest(&cluster().anonymous_client(1), &address).await;
    let order = buy(&ada, &season.bundle, &json!({"seats": [0]})).await;
    season.tickets(&ada).await;
    refund(&order, json!({"dates": [season.dates[1]]})).await;
    refund(&order, json!({"amount": 500})).await;
    refund(&order, json!({"dates": [season.dates[2]], "amount": 0})).await;

    let unpaid = email(&address, "No money is refunded").await;
    let (now, earlier) = unpaid.split_once("Returned earlier:").expect("both lists");
    says(now, &["Subject: Your return for", "Returned now:", "(one ticket): 0.00 EUR"]);
    assert!(earlier.contains("33.33 EUR") && !now.contains("33.33 EUR"), "{unpaid}");
    let first = email(&address, "refunding 33.33").await;
    assert!(!first.contains("0.00 EUR"), "{first}");
    let goodwill = email(&address, "refunding 5.00").await;
    assert!(
        goodwill.contains("No ticket is returned") && !goodwill.contains("33.33"),
        "{goodwill}"
    );
}
