//! "Buy without an account": a guest books with only an e-mail address. Only the e-mailed link
//! gives access to the tickets.

use boxoffice_tests::dates::{dated, year};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD, as_person, log_in, new_email, register, token};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::catalog::corrections::change;
use crate::shared::{cluster, coordinator};

fn at(node: u64) -> Client {
    Client::at(&cluster().url(node))
}

async fn guest(email: &str) -> (Client, Value) {
    let session =
        at(1).post("/user/guest", &json!({"email": email, "refresh": true})).await.expect(201);
    (as_person(&at(1), &session), session)
}

/// Waits until a guest's session has ended at this node, which learns about it slightly later. An
/// empty hold has no effect.
async fn session_ends(guest: &Client, event: &str) {
    shop::eventually("the guest's session to be over", TIMEOUT, async || {
        (guest.post(&format!("/event/{event}/hold"), &json!({})).await.status == 401).then_some(())
    })
    .await;
}

/// Waits for the e-mail with the link, which is sent shortly after the sale.
async fn guest_link(email: &str) -> String {
    people::link(cluster(), email, "guest").await
}

#[tokio::test]
async fn a_guest_buys_and_becomes_an_account() {
    let event = shop::put_on_sale(
        &coordinator(),
        &Terms { per_user_limit: 2, ..Terms::free(6).priced(900) },
    )
    .await;
    let email = new_email("gus");
    let (gus, session) = guest(&email).await;
    assert_eq!(
        (&session["user"]["role"], &session["user"]["email"]),
        (&json!("guest"), &json!(email))
    );
    let order = shop::buy(&gus, &event, 0).await;
    let ticket = order["tickets"][0].as_str().expect("a ticket").to_owned();
    assert_eq!(gus.get(&format!("/user/ticket/{ticket}")).await.expect(200)["state"], "issued");
    assert_eq!(
        gus.get(&format!("/order/{}", shop::id(&order))).await.expect(200)["total"]["amount"],
        900
    );
    let drawn = gus.get(&format!("/user/ticket/{ticket}.svg")).await;
    assert_eq!(drawn.status, 200, "{}", drawn.text);
    let next = people::refresh(&at(2), &session).await.expect(200);
    assert_eq!(next["user"]["role"], "guest");
    // Knowing the e-mail address is not enough, even for another guest with the same address.
    let (other, _) = guest(&email).await;
    assert_eq!(shop::tickets(&other).await, (Vec::new(), true));
    let _ = other.get(&format!("/user/ticket/{ticket}")).await.problem(404, "not_found");
    let _ = other.get(&format!("/order/{}", shop::id(&order))).await.problem(404, "not_found");
    // A guest transfers tickets only with the mailed link, and cannot create API keys.
    let give = json!({"to": "somebody@example.com"});
    assert_eq!(gus.post(&format!("/user/ticket/{ticket}/transfer"), &give).await.status, 403);
    assert_eq!(gus.post("/key", &json!({"name": "x", "scopes": ["book"]})).await.status, 403);
    // The limit per user applies.
    let _ = shop::hold(&gus, &event, &[1, 2]).await.problem(409, "limit_reached");

    let token = guest_link(&email).await;
    let opened = at(3).post("/user/guest/open", &json!({"token": token})).await.expect(201);
    let (found, _) = shop::tickets(&as_person(&at(3), &opened)).await;
    assert_eq!(
        found.iter().map(shop::id).collect::<Vec<_>>().as_slice(),
        std::slice::from_ref(&ticket)
    );
    let _ = at(2)
        .post("/user/guest/open", &json!({"token": format!("{token}x")}))
        .await
        .problem(410, "link_expired");
    // A link is valid only for its own purpose.
    let _ = at(2)
        .post("/user/password/reset/confirm", &json!({"token": token, "password": PASSWORD}))
        .await
        .problem(410, "link_expired");

    let claim = json!({"token": token, "password": PASSWORD});
    assert_eq!(at(2).post("/user/guest/claim", &claim).await.status, 204);
    let _ = at(1).post("/user/guest/claim", &claim).await.problem(410, "link_expired");
    let _ =
        at(1).post("/user/guest/open", &json!({"token": token})).await.problem(410, "link_expired");
    session_ends(&gus, &event).await;
    assert_eq!(shop::hold(&gus, &event, &[1]).await.status, 401, "the guest's session is over");
    let person = as_person(&at(1), &log_in(&at(1), &email, PASSWORD).await.expect(201));
    assert_eq!(person.get("/user").await.expect(200)["role"], "customer");
    assert_eq!(shop::tickets(&person).await.0.iter().map(shop::id).collect::<Vec<_>>(), [ticket]);
    let again =
        at(1).post("/user", &json!({"email": email, "name": "Gus", "password": PASSWORD})).await;
    let _ = again.problem(409, "email_taken");
}

#[tokio::test]
async fn a_guest_whose_email_has_an_account_keeps_their_order() {
    let event = shop::put_on_sale(
        &coordinator(),
        &Terms { more: json!({"refunds": {"who": "buyer"}}), ..Terms::free(6) },
    )
    .await;
    let ada = register(&at(1), "ada").await;

    // The response does not reveal that the address has an account.
    let (gus, session) = guest(&ada.email).await;
    assert_ne!(session["user"]["id"], json!(ada.id));
    let held = shop::hold(&gus, &event, &[0, 1]).await.expect(201);
    let order = shop::pay(&gus, &event, &shop::id(&held)).await.expect(200);
    let token = guest_link(&ada.email).await;
    let owner = as_person(&at(2), &log_in(&at(2), &ada.email, PASSWORD).await.expect(201));
    assert_eq!(
        shop::tickets(&owner).await.0,
        Vec::<Value>::new(),
        "an e-mail alone gives nobody tickets"
    );

    let claim = json!({"token": token, "password": "another horse battery"});
    let _ = at(1).post("/user/guest/claim", &claim).await.problem(409, "email_taken");

    // A second purchase makes a second guest. News of the event has the links of both.
    shop::buy(&guest(&ada.email).await.0, &event, 2).await;
    shop::eventually("both orders' e-mails", TIMEOUT, async || {
        let emails = cluster().emails_to(&ada.email);
        (emails.iter().filter(|email| email.contains("/#/guest/")).count() > 1).then_some(())
    })
    .await;
    let _ = change(
        &coordinator(),
        &event,
        json!({"starts_at": format!("{}-05-02T19:30:00Z", year() + 8)}),
    )
    .await;
    let news = cluster().email_with(&ada.email, "has a new date").await.expect("an e-mail");
    assert!(news.contains("Your other orders") && news.contains(&token), "{news}");

    let opened = at(1).post("/user/guest/open", &json!({"token": token})).await.expect(201);
    let refund = format!("/order/{}/refund", shop::id(&order));
    let _ = as_person(&at(1), &opened).post(&refund, &json!({})).await.expect(201);
}

#[tokio::test]
async fn a_guest_can_request_the_link_again() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &Terms { name: "Salome".into(), ..Terms::free(6) }).await;
    let email = new_email("gus");
    let (gus, _) = guest(&email).await;
    shop::buy(&gus, &event, 0).await;
    let first = guest_link(&email).await;
    let opens = async |message: &str| {
        let token = token(message, "guest").expect("a link");
        let opened = at(2).post("/user/guest/open", &json!({"token": token})).await.expect(201);
        assert_eq!(shop::tickets(&as_person(&at(2), &opened)).await.0.len(), 1);
        token
    };
    assert_eq!(at(3).post("/user/password/reset", &json!({"email": email})).await.status, 202);

    let again = cluster().email_with(&email, "You requested the link").await.expect("an e-mail");
    assert!(again.contains("Salome"), "{again}");
    assert_eq!(opens(&again).await, first, "the link in earlier e-mails stays good");
    // Other e-mails contain the link, too.
    let _ = staff
        .post(
            &format!("/event/{event}/postpone"),
            &json!({"starts_at": dated("YYYY-06-08T17:00:00Z")}),
        )
        .await
        .expect(200);
    opens(&cluster().email_with(&email, "New date: Salome").await.expect("an e-mail")).await;

    // Logging out everywhere also invalidates the link, and the guest gets a new one.
    assert_eq!(gus.delete("/session?all=true").await.status, 204);
    let _ =
        at(1).post("/user/guest/open", &json!({"token": first})).await.problem(410, "link_expired");
    let fresh = cluster().email_with(&email, "This is your new link").await.expect("an e-mail");
    assert_ne!(opens(&fresh).await, first);
}

#[tokio::test]
async fn a_guest_transfers_a_ticket_by_e_mail_and_is_erased() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(3)).await;
    let email = new_email("ann");
    let order = shop::buy(&guest(&email).await.0, &event, 0).await;
    let link = json!({"token": guest_link(&email).await});
    let (_, second) = guest(&email).await;
    let ann = as_person(&at(1), &at(1).post("/user/guest/open", &link).await.expect(201));
    let _ = at(1).post("/user/guest/erase", &link).await.problem(409, "erasure_refused");
    let ticket = order["tickets"][0].as_str().expect("a ticket");
    let other = new_email("cat");
    let friend = new_email("ben");
    let _ = ann
        .post(&format!("/user/ticket/{ticket}/transfer"), &json!({"to": other}))
        .await
        .expect(201);
    let _ = ann.delete(&format!("/user/ticket/{ticket}/transfer")).await.expect(204);
    let withdrawn =
        cluster().email_with(&other, "Ticket offer withdrawn").await.expect("another e-mail");
    assert!(withdrawn.contains("You can no longer accept it"), "{withdrawn}");
    assert!(
        cluster()
            .email_with(&email, "New code for your ticket")
            .await
            .expect("the new code")
            .contains("ticket-1.pdf")
    );
    let _ = ann
        .post(&format!("/user/ticket/{ticket}/transfer"), &json!({"to": friend}))
        .await
        .expect(201);
    let message = cluster().email_to(&friend).await.expect("an e-mail");
    assert!(
        message.contains("Someone wants to transfer") && !message.contains(ticket),
        "{message}"
    );
    // A guest with that address cannot accept the ticket. An account can.
    let (guest, _) = guest(&friend).await;
    assert_eq!(
        guest.post(&format!("/user/transfer/{ticket}/accept"), &json!({})).await.status,
        403
    );
    let open = json!({"email": friend, "name": "Ben", "password": PASSWORD});
    let _ = at(2).post("/user", &open).await.expect(201);
    let ben = as_person(&at(2), &log_in(&at(2), &friend, PASSWORD).await.expect(201));
    // Anyone can register with any address, so the ticket can be accepted only after the address is
    // confirmed.
    let _ = ben
        .post(&format!("/user/transfer/{ticket}/accept"), &json!({}))
        .await
        .problem(403, "email_unconfirmed");
    let _ = ben.get("/user/transfer").await.problem(403, "email_unconfirmed");
    let token = token(&message, "tickets").expect("a link");
    let eve = register(&at(1), "eve").await;
    let eve = as_person(&at(1), &log_in(&at(1), &eve.email, PASSWORD).await.expect(201));
    let _ = eve
        .post("/user/email/confirm", &json!({"token": token}))
        .await
        .problem(410, "link_expired");
    let _ = ben.post("/user/email/confirm", &json!({"token": token})).await.expect(200);
    let _ = ben.post(&format!("/user/transfer/{ticket}/accept"), &json!({})).await.expect(200);
    let received =
        cluster().email_with(&friend, "The ticket is now yours").await.expect("the ticket");
    assert!(received.contains("image/png") && received.contains("ticket-1.pdf"), "{received}");

    shop::eventually("the erasure", TIMEOUT, async || {
        (at(2).post("/user/guest/erase", &link).await.status != 409).then_some(())
    })
    .await;
    let _ = at(1).post("/user/guest/open", &link).await.problem(410, "link_expired");
    // The second guest with her address is gone too. Admins erase guests, and no accounts.
    let admin = cluster().client(1, boxoffice_ledger::command::Role::Admin);
    for (user, status) in [
        (&second["user"], 404),
        (&ben.get("/user").await.expect(200), 409),
        (&guest.get("/user").await.expect(200), 204),
    ] {
        assert_eq!(
            admin.post(&format!("/user/{}/erase", shop::id(user)), &json!({})).await.status,
            status
        );
    }
}
