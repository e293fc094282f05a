//! The e-mails and money of a bundle: one receipt, one refund, and a share for a cancelled date.

use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, new_email};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::json;

use super::{Season, cancel, count_emails, dates, email};
use crate::archive::lose_dispute;
use crate::mail::says;
use crate::payments::questions::hold;
use crate::shared::{cluster, coordinator};

/// Waits until the buyer has no valid ticket, and has every e-mail about that. For this, it sells
/// and cancels another event, whose two e-mails are queued after those of the dates.
async fn wait_for_emails_about_voids(season: &Season, buyer: &Client, address: &str) {
    eventually("only void tickets in the account", TIMEOUT, async || {
        let (tickets, _) = shop::tickets(buyer).await;
        tickets.iter().all(|ticket| ticket["state"] != "issued").then_some(())
    })
    .await;
    let other = shop::put_on_sale(&season.staff, &Terms::free(1)).await;
    // A confirmation that still waits at the cancellation would be dropped.
    email(address, &id(&shop::buy(buyer, &other, 0).await)).await;
    cancel(&season.staff, &other).await;
    email(address, "Subject: Cancelled: ").await;
}

#[tokio::test]
async fn a_cancelled_date_refunds_the_share_that_staff_were_shown() {
    let staff = coordinator();
    let season = Season::of(&staff, dates(&staff).await, json!({"tax_ppm": 70_000})).await;
    let Season { bundle, dates, .. } = &season;
    let anonymous = cluster().anonymous_client(1);
    let online = new_email("ada");
    let ada = people::guest(&anonymous, &online).await;
    let order = id(&shop::buy(&ada, bundle, 0).await);
    let in_cash = new_email("bob");
    for (seat, payment) in
        [(1, json!({"in_person": "cash", "email": in_cash})), (2, json!({"in_person": "cash"}))]
    {
        let hold = json!({"seats": [seat], "in_person": true});
        let hold = id(&staff.post(&format!("/event/{bundle}/hold"), &hold).await.expect(201));
        let _ = staff.post(&format!("/event/{bundle}/hold/{hold}/pay"), &payment).await.expect(200);
    }
    for address in [&online, &in_cash] {
        let receipt = email(address, "Your tickets for The Season").await;
        says(&receipt, &["3 dates:", dated("2 May YYYY, 21:30"), "100.00 EUR, including 6.54"]);
        assert!(!receipt.contains("application/pdf"), "{receipt}");
        let link = json!({"token": people::token(&receipt, "guest")});
        let session = anonymous.post("/user/guest/open", &link).await.expect(201);
        let tickets = season.tickets(&people::as_person(&anonymous, &session)).await;
        assert_eq!(tickets.len(), 3);
    }

    season.settled("selling").await;
    let date = &dates[1];
    let report = staff.get(&format!("/event/{date}/report")).await.expect(200);
    assert_eq!(report["by_payment"][0]["key"], "bundle", "{report}");
    assert_eq!([&report["total"]["tickets"], &report["total"]["gross"]], [3, 0]);
    let sold = staff.get(&format!("/event/{bundle}/report")).await.expect(200);
    let month = &sold["by_day"][0]["key"].as_str().expect("a day")[..7];
    let takings = staff.get(&format!("/takings?month={month}")).await.text;
    assert!(takings.contains(bundle) && !takings.contains(date), "{takings}");
    let recipients = staff.get(&format!("/event/{date}/recipients")).await.expect(200);
    assert_eq!(recipients["count"], 2);
    assert_eq!(recipients["unreachable"].as_array().map(Vec::len), Some(1));
    let quote = &staff.get(&format!("/event/{date}/shares")).await.expect(200)["bundles"][0];
    assert_eq!([&quote["online"]["amount"], &quote["in_person"]["amount"]], [3333, 6666]);

    cancel(&staff, date).await;
    let cancelled = email(&online, "Subject: Cancelled: ").await;
    says(&cancelled, &["share of what you paid for The Season", "The pitch is flooded."]);
    assert!(!cancelled.contains("0.00") && !cancelled.contains(" free"), "{cancelled}");
    says(
        &email(&online, "Your refund for The Season").await,
        &[
            "refunding 33.33 EUR (including 2.18",
            dated("2 May YYYY, 21:30 (one ticket): 33.33 EUR"),
        ],
    );
    says(&email(&in_cash, "Your refund for The Season").await, &["hands 33.33 EUR back"]);
    let refund = eventually("the refund at the provider", TIMEOUT, async || {
        let refund = ada.get(&format!("/order/{order}")).await.body["refunds"][0].clone();
        (refund["state"] == "done").then_some(refund)
    });
    assert_eq!(refund.await["parts"][0]["dates"], json!([date]));

    let new_start = json!({"starts_at": dated("YYYY-06-08T17:00:00Z")});
    let _ = staff.post(&format!("/event/{}/postpone", dates[2]), &new_start).await.expect(200);
    email(&online, "Subject: New date: ").await;
    cancel(&staff, bundle).await;
    says(&email(&online, "Cancelled: The Season").await, &["refunding 66.67 EUR"]);
    says(&email(&in_cash, "Cancelled: The Season").await, &["hands 100.00 EUR back"]);
    assert_eq!(count_emails(&online, ""), 5, "receipt, date, share, new date, bundle");
}

#[tokio::test]
async fn a_refund_is_mailed_once_to_the_buyer_and_to_a_friend_with_a_ticket() {
    let staff = coordinator();
    let season = Season::on_sale(&staff).await;
    let anonymous = cluster().anonymous_client(1);
    let (ada, buyer) = people::confirmed(cluster(), &anonymous, "ada").await;
    let (bob, friend) = people::confirmed(cluster(), &anonymous, "bob").await;
    let order = id(&shop::buy(&ada, &season.bundle, 0).await);
    email(&buyer, "Each date has its own tickets").await;
    let tickets = season.tickets(&ada).await;
    let given = id(&tickets[1]);
    let offer = json!({"to": friend});
    let _ = ada.post(&format!("/user/ticket/{given}/transfer"), &offer).await.expect(201);
    let _ = bob.post(&format!("/user/transfer/{given}/accept"), &json!({})).await.expect(200);

    let of_date = tickets[2]["order"].as_str().expect("an order");
    let resent = staff.post(&format!("/order/{of_date}/resend"), &json!({})).await;
    assert!(resent.status < 300, "{}", resent.text);
    let resent = email(&buyer, "your tickets for this date").await;
    assert!(resent.contains("ticket-1.pdf") && !resent.contains("Receipt number"), "{resent}");
    let _ = staff.post(&format!("/order/{of_date}/refund"), &json!({})).await.expect(201);
    says(&email(&buyer, "Your refund for The Season").await, &["refunding 33.34 EUR"]);

    let _ = staff.post(&format!("/order/{order}/refund"), &json!({})).await.expect(201);
    email(&buyer, "refunding 66.66 EUR").await;
    email(&friend, "was refunded or reversed").await;
    wait_for_emails_about_voids(&season, &ada, &buyer).await;
    assert_eq!(
        count_emails(&buyer, "Subject: Your tickets for"),
        3,
        "bundle, resent date, other event"
    );
    assert_eq!(count_emails(&buyer, "Subject: Your refund for"), 2, "one date, the others");
    assert_eq!(count_emails(&buyer, "Subject: Tickets returned"), 0, "the dates are quiet");
}

#[tokio::test]
async fn a_lost_dispute_and_a_failed_capture_are_each_mailed_once() {
    let staff = coordinator();
    let season = Season::on_sale(&staff).await;
    let (ada, buyer) = people::confirmed(cluster(), &cluster().anonymous_client(1), "ada").await;
    let order = shop::buy(&ada, &season.bundle, 0).await;
    season.tickets(&ada).await;
    eventually("the capture", TIMEOUT, async || {
        let order = ada.get(&format!("/order/{}", id(&order))).await.body;
        (order["payment"] == "captured").then_some(())
    })
    .await;
    lose_dispute(cluster(), &staff, &order).await;
    says(&email(&buyer, "Your bank has reversed").await, &["The Season", "3 dates:"]);

    let held = hold(&ada, &season.bundle, json!({"seats": [1]})).await;
    let _ = shop::pay_with(&ada, &held, "pm_test_capture_fails").await.expect(200);
    says(&email(&buyer, "Your payment failed").await, &["The Season", "3 dates:"]);

    season.settled("selling").await;
    wait_for_emails_about_voids(&season, &ada, &buyer).await;
    assert_eq!(count_emails(&buyer, "no longer valid."), 2, "dispute, other event");
    assert_eq!(count_emails(&buyer, "Your payment failed"), 1);
}
