//! Refunds and exchanges start from what a ticket has left. The ledger's tables have the rules.

use boxoffice_tests::dates::dated;
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, Terms, id};
use serde_json::{Value, json};

use super::exchange::{buy, options, reaches, refunded};
use crate::shared;

/// A date of a series in May. An exchange costs 2 euros, and a refund nothing.
async fn date(day: u8, price: u64) -> String {
    let more = json!({
        "series": "worth",
        "starts_at": dated(&format!("YYYY-05-{day:02}T12:00:00Z")),
        "exchange": {"keep_fixed": 200},
        "refunds": {"who": "buyer"},
    });
    shop::put_on_sale(&shared::coordinator(), &Terms { more, ..Terms::free(9).priced(price) }).await
}

fn amounts(exchange: &Value) -> [Value; 3] {
    ["worth", "fee", "refund"].map(|name| exchange[name]["amount"].clone())
}

#[tokio::test]
async fn a_cheaper_date_carries_the_whole_worth_into_its_cancellation() {
    let cluster = shared::cluster();
    let staff = shared::coordinator();
    let email = people::new_email("ada");
    let buyer = people::guest(&cluster.anonymous_client(1), &email).await;
    let from = date(11, 10_000).await;
    let to = date(12, 3_000).await;
    let old = buy(&buyer, &from, &json!({"seats": [0]})).await;
    assert_eq!(amounts(&options(&buyer, &old).await["exchange"]), [10_000, 200, 9_800]);

    let mut body = json!({"seats": [0], "replaces": old["tickets"], "expect_total": 3_000});
    let _ = buyer.post(&format!("/event/{to}/hold"), &body).await.problem(409, "price_changed");
    body["expect_total"] = json!(10_000);
    let new = buy(&buyer, &to, &body).await;
    let done = reaches(&buyer, &new["id"], "/replaces/state", "done").await;
    assert_eq!(amounts(&done["replaces"]), [10_000, 200, 9_800]);
    let mail = cluster.email_with(&email, "from your exchange").await.expect("the new tickets");
    assert!(["11 May", "12 May", "98.00"].iter().all(|text| mail.contains(text)), "{mail}");

    let _ = staff.post(&format!("/event/{to}/cancel"), &json!({})).await.expect(200);
    assert_eq!(refunded(&buyer, &old["id"]).await, 9_800);
    assert_eq!(refunded(&buyer, &new["id"]).await, 10_000);
}

#[tokio::test]
async fn a_refund_in_the_dashboard_is_not_paid_again_and_voids_no_other_ticket() {
    let staff = shared::coordinator();
    let buyer = shared::buyer(1);
    let event = date(13, 4_000).await;
    let order = buy(&buyer, &event, &json!({"seats": [0, 1]})).await;
    let path = format!("/order/{}", id(&order));
    let seen = staff.get(&path).await.expect(200);
    let payment = seen["attempts"][0]["provider_id"].as_str().expect("the provider's id");
    let form = format!("payment_intent={payment}&amount=4000");
    shared::cluster().provider().post_form("/v1/refunds", &form).await;
    assert_eq!(refunded(&buyer, &order["id"]).await, 4_000);

    let quoted = options(&buyer, &order).await;
    assert_eq!(quoted["refund"]["amount"], 2_000);
    assert_eq!(amounts(&quoted["exchange"]), [2_000, 200, 1_800]);
    let refund = format!("{path}/refund");
    let returned = buyer.post(&refund, &json!({"tickets": [order["tickets"][0]]})).await;
    assert_eq!(returned.expect(201)["amount"], quoted["refund"]);

    let _ = staff.post(&refund, &json!({"amount": 2_000})).await.expect(201);
    for pointer in ["/refunds/1/state", "/refunds/2/state"] {
        reaches(&buyer, &order["id"], pointer, "done").await;
    }
    assert_eq!(shop::seat_states(&staff, &event, 9).await[..2], [0, 2]);
}
