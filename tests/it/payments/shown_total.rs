//! A payment names the total that was shown. The ledger's tables have the rule.

use boxoffice_tests::http::Client;
use boxoffice_tests::shop::{self, CARD_THAT_PAYS, Terms};
use serde_json::{Value, json};

use super::questions::hold;
use crate::shared::{buyer, coordinator};

/// A ticket costs 29.90 euros, and nothing for a baby.
async fn evening() -> String {
    let more = json!({"ticket_types": [{"name": "Baby", "amount": 0}]});
    shop::put_on_sale(&coordinator(), &Terms { more, ..Terms::free(4).priced(2990) }).await
}

async fn assert_refused(caller: &Client, held: &str, body: Value) {
    let refused = caller.post(&format!("{held}/pay"), &body).await.problem(409, "price_changed");
    assert_eq!(refused["total"]["amount"], 2990, "{body}");
}

#[tokio::test]
async fn no_way_to_pay_charges_more_than_was_shown() {
    let event = evening().await;
    let fan = buyer(1);
    let held = hold(&fan, &event, json!({"seats": [0]})).await;
    let pay = format!("{held}/pay");
    assert_refused(&fan, &held, json!({"expect_total": 0})).await;
    for method in [CARD_THAT_PAYS, "pm_test_3ds", "pm_test_paypal"] {
        assert_refused(&fan, &held, json!({"payment_method": method, "expect_total": 2989})).await;
    }
    let dollars = json!({"expect_total": {"amount": 2990, "currency": "USD"}});
    let invalid = fan.post(&pay, &dollars).await.problem(422, "validation_failed");
    assert_eq!(invalid["errors"][0]["pointer"], "/expect_total/currency");

    // An outdated window does not cancel the payment that waits at the bank.
    let at_bank = json!({"payment_method": "pm_test_3ds", "expect_total": 2990});
    let _ = fan.post(&pay, &at_bank).await.expect(202);
    assert_refused(&fan, &held, json!({"payment_method": CARD_THAT_PAYS, "expect_total": 0})).await;
    assert_eq!(fan.get(&held).await.expect(200)["state"], "paying");

    let staff = coordinator();
    let held = hold(&staff, &event, json!({"seats": [1], "in_person": true})).await;
    assert_refused(&staff, &held, json!({"in_person": "cash", "expect_total": 0})).await;
    let given_away = json!({"in_person": "free", "expect_total": 0});
    let order = staff.post(&format!("{held}/pay"), &given_away).await.expect(200);
    assert_eq!(order["total"]["amount"], 0);
}

#[tokio::test]
async fn a_lower_total_is_paid() {
    let fan = buyer(1);
    let held = hold(&fan, &evening().await, json!({"seats": [0]})).await;
    let body = json!({"payment_method": CARD_THAT_PAYS, "expect_total": 5000});
    let order = fan.post(&format!("{held}/pay"), &body).await.expect(200);
    assert_eq!(order["total"]["amount"], 2990);
}
