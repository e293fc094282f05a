//! The waiting list of a sold-out event: a ticket that comes back is offered to the first person on
//! the list.

use boxoffice_tests::dates::dated;
use boxoffice_tests::http::Client;
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use crate::shared::{buyer, cluster, coordinator};
use crate::tickets::scan::at_second;

async fn account(node: u64, name: &str) -> (Client, String) {
    people::confirmed(cluster(), &cluster().anonymous_client(node), name).await
}

#[tokio::test]
async fn a_refunded_ticket_is_offered_to_the_first_person_on_the_list() {
    let staff = coordinator();
    let event = shop::put_on_sale(
        &staff,
        &Terms { name: "Turandot".into(), ..Terms::free(1).priced(2550) },
    )
    .await;
    let path = format!("/event/{event}/waitlist");
    let (ada, email) = account(2, "ada").await;
    let (ben, bens_email) = account(3, "ben").await;
    let wanted = json!({"quantity": 1, "max_price": 3000});
    let refused = ada.post(&path, &wanted).await.problem(409, "wrong_state");
    assert_eq!(refused["reason"], "seats_on_sale");
    let order = shop::buy(&buyer(1), &event, 0).await;
    let (tout, touts_email) = account(1, "tout").await;
    let _ = tout.post(&path, &wanted).await.expect(200);
    cluster()
        .json(&["user", "suspend", &touts_email, "-o", "json"])
        .expect("the account is suspended, and loses its place");
    assert_eq!(ada.post(&path, &wanted).await.expect(200)["position"], 1);
    assert_eq!(ben.post(&path, &wanted).await.expect(200)["position"], 2);

    let refund = json!({"reason": "The buyer is ill."});
    let _ = staff.post(&format!("/order/{}/refund", shop::id(&order)), &refund).await.expect(201);
    let message = cluster()
        .email_with(&email, "Tickets for Turandot are held for you")
        .await
        .expect("an e-mail about the offer");
    for words in
        ["One ticket is held for you", "Test Hall, Testville", "Total: 25.50 EUR", "/tickets"]
    {
        assert!(message.contains(words), "{words:?} is missing in {message}");
    }
    assert!(["CET. After", "CEST. After"].iter().any(|zone| message.contains(zone)), "{message}");
    let _ = shop::hold(&buyer(1), &event, &[0]).await.problem(409, "seat_unavailable");
    let waiting = ben.get(&format!("{path}?consistency=linearizable")).await.expect(200);
    assert_eq!(waiting["position"], 1, "the next person goes on waiting");
    let lists = ada.get("/user/waitlist?consistency=linearizable").await.expect(200);
    let offer = &lists["data"][0]["offer"];
    let paid = shop::pay(&ada, &event, &shop::id(offer)).await;
    assert!(matches!(paid.status, 200 | 201), "{}", paid.text);
    assert_eq!(shop::tickets(&ada).await.0.len(), 1);
    let _ = ada.get(&path).await.problem(404, "not_found");

    let _ = staff
        .post(
            &format!("/event/{event}/postpone"),
            &json!({"starts_at": dated("YYYY-09-01T18:00:00Z")}),
        )
        .await
        .expect(200);
    let message = cluster()
        .email_with(&bens_email, "New date: Turandot, Monday, 1 September")
        .await
        .expect("an e-mail about the date");
    assert!(message.contains("You keep your place"), "{message}");
    let _ = staff.post(&format!("/event/{event}/cancel"), &json!({})).await.expect(200);
    let _ = ben.get(&format!("{path}?consistency=linearizable")).await.problem(404, "not_found");
    let message = cluster()
        .email_with(&bens_email, "Cancelled: Turandot")
        .await
        .expect("an e-mail about the cancellation");
    assert!(message.contains("no longer on its waiting list"), "{message}");
}

#[tokio::test]
async fn an_offer_lasts_for_hours_unless_the_organiser_chooses_its_time() {
    let staff = coordinator();
    let (ada, _) = account(2, "ada").await;
    for (chosen, seconds) in [(None, 86_400), (Some(7200), 7200)] {
        let more = json!({"starts_at": at_second(30 * 86_400), "offer_ttl_s": chosen});
        let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(3) }).await;
        let first = buyer(1);
        for seat in [2, 1] {
            shop::buy(&first, &event, seat).await;
        }
        let hold = shop::id(&shop::hold(&first, &event, &[0]).await.expect(201));
        let path = format!("/event/{event}/waitlist");
        let _ = ada.post(&path, &json!({"quantity": 1})).await.expect(200);
        let earliest = at_second(seconds - 10);
        assert_eq!(first.delete(&format!("/event/{event}/hold/{hold}")).await.status, 204);
        let entry = ada.get(&path).await.expect(200);
        assert!(
            (earliest..at_second(seconds + 10))
                .contains(&entry["offer"]["expires_at"].as_str().expect("an offer").to_owned()),
            "{entry}"
        );
    }
}

#[tokio::test]
async fn an_offer_ends_with_the_sale_and_its_revocation_is_mailed() {
    let staff = coordinator();
    let first = buyer(1);
    let (ada, email) = account(2, "ada").await;
    let more = json!({"starts_at": at_second(900)});
    let event =
        shop::put_on_sale(&staff, &Terms { name: "Otello".into(), more, ..Terms::free(1) }).await;
    let path = format!("/event/{event}/waitlist");
    let order = shop::buy(&first, &event, 0).await;
    let _ = ada.post(&path, &json!({"quantity": 1})).await.expect(200);
    let _ = staff
        .post(
            &format!("/order/{}/refund", shop::id(&order)),
            &json!({"reason": "The buyer is ill."}),
        )
        .await
        .expect(201);
    let entry = ada.get(&format!("{path}?consistency=linearizable")).await.expect(200);
    assert!(
        entry["offer"]["expires_at"].as_str().is_some_and(|end| end < at_second(910).as_str()),
        "{entry}"
    );

    let _ = staff.post(&format!("/event/{event}/cancel"), &json!({})).await.expect(200);
    let message = cluster()
        .email_with(&email, "Tickets for Otello are no longer held")
        .await
        .expect("an e-mail");
    assert!(message.contains("The event is cancelled."), "{message}");
}
