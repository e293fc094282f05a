//! An e-mail that waits for the mail server is true when it is sent.

use super::house::House;
use super::*;

#[tokio::test]
#[ignore = "campaign"]
async fn deferred_e_mails_follow_cancellations_refunds_and_transfers() {
    let house = House::start().await;
    let (ada, ada_email) = house.confirmed().await;
    let (bob, bob_email) = house.confirmed().await;
    let [moved, cancelled, other] = [house.event().await, house.event().await, house.event().await];
    house.server.set(Behaviour { refusals: usize::MAX, ..Behaviour::default() });

    let (refunded, order) = house.sell(&moved, &[0], "pm_test_ok").await;
    let (partly, two) = house.sell(&moved, &[1, 2], "pm_test_ok").await;
    house.await_unsent("transactional", 2).await;
    let new_date = json!({"starts_at": dated("YYYY-06-08T17:00:00Z")});
    let _ = house.staff.post(&format!("/event/{moved}/postpone"), &new_date).await.expect(200);
    house.await_unsent("bulk", 2).await;
    house.refund(&order, json!({})).await;
    house.refund(&two, json!({"tickets": [two["tickets"][0]]})).await;

    let (too_late, _) = house.sell(&cancelled, &[0], "pm_test_ok").await;
    house.cancel(&cancelled).await;

    let (unpaid, order) = house.sell(&other, &[0], "pm_test_refund_fails").await;
    house.refund(&order, json!({})).await;
    house.await_failed_refund(&order).await;
    let (paid, order) = house.sell(&other, &[1], "pm_test_refund_fails_later").await;
    house.refund(&order, json!({})).await;
    house.await_failed_refund(&order).await;
    house.refund(&order, json!({})).await;

    let order = shop::buy(&ada, &other, 2).await;
    let ticket = order["tickets"][0].as_str().expect("a ticket");
    let transfer = format!("/user/ticket/{ticket}/transfer");
    let _ = ada.post(&transfer, &json!({"to": bob_email})).await.expect(201);
    assert!(ada.send(ada.request("DELETE", &transfer)).await.expect("a response").status < 300);
    let _ = ada.post(&transfer, &json!({"to": bob_email})).await.expect(201);
    let _ = bob.post(&format!("/user/transfer/{ticket}/accept"), &json!({})).await.expect(200);
    house.refund(&order, json!({})).await;
    house.await_deliveries().await;
    // One receipt, one failed refund, and Ada's two offers and her transfer.
    house.await_unsent("transactional", 5).await;
    house.send_all().await;

    let found = [&too_late, &refunded, &partly, &paid, &bob_email, &ada_email, "help@example.net"];
    let expected = [
        "Cancelled: An",
        "Your refund",
        "New date:, Your refund, Your tickets",
        "Your refund, Your refund",
        "Confirm your, Your ticket",
        "Confirm your, You offered, You offered, Your refund, Your ticket",
        "A refund",
    ];
    assert_eq!(found.map(|to| house.subjects(to).join(", ")), expected);
    let receipt = house.messages(&partly).into_iter().find(|one| one.contains("Thank you"));
    says(&receipt.expect("the receipt"), &["seat 2: returned, no longer valid"]);
    assert_eq!(house.subjects(&unpaid), ["Your refund"; 2]);
    house.messages(&unpaid).iter().for_each(|one| says(one, &["could not refund 20.00 EUR"]));
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_e_mail_that_waits_on_its_connection_follows_a_cancellation() {
    let house = House::start().await;
    let event = house.event().await;
    house.server.set(Behaviour { is_stalled: true, ..Behaviour::default() });
    let (email, _) = house.sell(&event, &[0], "pm_test_ok").await;
    let has_begun = async || (house.server.stalled() > 0).then_some(());
    shop::eventually("the e-mail about the order", TIMEOUT, has_begun).await;
    house.cancel(&event).await;
    house.await_unsent("bulk", 1).await;
    house.send_all().await;
    assert_eq!(house.subjects(&email), ["Cancelled: An"]);
}
