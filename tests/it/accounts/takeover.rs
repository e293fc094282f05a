//! After an account takeover, the owner changes or resets the password, or logs out everywhere.
//! Each of these ends all other access on every node, and the owner gets an e-mail that lists what
//! was ended.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::people::{
    PASSWORD, as_person, confirm, link, log_in, new_email, organiser, refresh, register,
    register_confirmed,
};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::shared::cluster;

const NEW_PASSWORD: &str = "another horse, another staple";

/// The access that the thief has created from one log-in.
struct Thief {
    session: Value,
    key: String,
    address: String,
    /// The link that would change the account's e-mail address to the thief's.
    change: String,
}

fn at(node: u64) -> Client {
    Client::at(&cluster().url(node))
}

async fn break_in(email: &str) -> Thief {
    let session = log_in(&at(2), email, PASSWORD).await.expect(201);
    let person = as_person(&at(2), &session);
    let made =
        person.post("/key", &json!({"name": "Backdoor", "scopes": ["tickets"]})).await.expect(201);
    let address = new_email("thief");
    let asked = person.post("/user/email", &json!({"email": address, "password": PASSWORD})).await;
    assert_eq!(asked.status, 202, "{}", asked.text);
    let change = link(cluster(), &address, "email").await;
    let thief =
        Thief { session, key: made["key"].as_str().expect("a key").to_owned(), address, change };
    for client in thief.ways_in(3) {
        assert_eq!(client.get("/user/ticket").await.status, 200);
    }
    thief
}

impl Thief {
    fn ways_in(&self, node: u64) -> [Client; 2] {
        [as_person(&at(node), &self.session), at(node).with_token(&self.key)]
    }

    async fn assert_locked_out(&self, email: &str) {
        // The thief must not log the owner out with a token from before. A quorum decides, so this
        // holds on every node at once.
        for node in 1..=3 {
            let _ = as_person(&at(node), &self.session)
                .delete("/session?all=true")
                .await
                .problem(401, "unauthenticated");
        }

        for client in (1..=3).flat_map(|node| self.ways_in(node)) {
            shop::eventually("tickets to be out of reach", TIMEOUT, async || {
                (client.get("/user/ticket").await.status == 401).then_some(())
            })
            .await;
        }
        assert_eq!(refresh(&at(1), &self.session).await.status, 401);

        let _ = at(1)
            .with_token(&self.key)
            .post("/user/email/confirm", &json!({"token": self.change}))
            .await
            .problem(401, "unauthenticated");
        let notice = cluster().email_with(email, "No longer active").await.expect("a notice");
        for ended in ["API keys (1)", &self.address, "sessions"] {
            assert!(notice.contains(ended), "{ended} is missing in {notice}");
        }
    }
}

#[tokio::test]
async fn a_changed_password_ends_every_other_way_in() {
    let ada = register_confirmed(cluster(), "ada").await;
    let owner = as_person(&at(1), &log_in(&at(1), &ada.email, PASSWORD).await.expect(201));
    let thief = break_in(&ada.email).await;
    let _ = owner
        .post("/user/password", &json!({"old_password": PASSWORD, "password": NEW_PASSWORD}))
        .await
        .expect(200);
    thief.assert_locked_out(&ada.email).await;
}

#[tokio::test]
async fn a_reset_password_ends_every_way_in() {
    let ada = register_confirmed(cluster(), "ada").await;
    let thief = break_in(&ada.email).await;
    assert_eq!(at(1).post("/user/password/reset", &json!({"email": ada.email})).await.status, 202);
    let token = link(cluster(), &ada.email, "reset").await;
    let reset = at(3)
        .post("/user/password/reset/confirm", &json!({"token": token, "password": NEW_PASSWORD}))
        .await;
    assert!(reset.status < 300, "{}", reset.text);
    thief.assert_locked_out(&ada.email).await;
}

#[tokio::test]
async fn logging_out_everywhere_ends_every_way_in() {
    let ada = register_confirmed(cluster(), "ada").await;
    let owner = as_person(&at(1), &log_in(&at(1), &ada.email, PASSWORD).await.expect(201));
    let thief = break_in(&ada.email).await;
    assert_eq!(owner.delete("/session?all=true").await.status, 204);
    thief.assert_locked_out(&ada.email).await;
}

#[tokio::test]
async fn the_old_address_gets_the_account_back_from_a_thief_who_changed_it() {
    let ada = register_confirmed(cluster(), "ada").await;
    let first = new_email("thief");
    let second = new_email("thief");
    let person = as_person(&at(2), &log_in(&at(2), &ada.email, PASSWORD).await.expect(201));
    confirm(cluster(), &person, &first).await;
    confirm(cluster(), &person, &second).await;
    let thief = break_in(&second).await;
    assert_eq!(at(2).post("/user/password/reset", &json!({"email": second})).await.status, 202);
    let reset = link(cluster(), &second, "reset").await;
    let own_undo = link(cluster(), &first, "undo").await;
    let _ = at(2)
        .post("/user", &json!({"email": ada.email, "name": "Eve", "password": PASSWORD}))
        .await
        .problem(409, "email_taken");

    let token = link(cluster(), &ada.email, "undo").await;
    let key = new_key();
    let stolen = at(3)
        .post("/user/email/undo", &json!({"token": token, "password": PASSWORD}))
        .await
        .problem(422, "validation_failed");
    assert_eq!(stolen["errors"][0]["code"], "unchanged");
    for node in [3, 1] {
        let undone = at(node)
            .post_with("/user/email/undo", &key, &json!({"token": token, "password": NEW_PASSWORD}))
            .await;
        assert_eq!(undone.status, 204, "{}", undone.text);
    }
    for (path, token) in [
        ("/user/email/undo", own_undo),
        ("/user/email/undo", token),
        ("/user/password/reset/confirm", reset),
    ] {
        let _ = at(2)
            .post(path, &json!({"token": token, "password": "a thief's second attempt"}))
            .await
            .problem(410, "link_expired");
    }
    thief.assert_locked_out(&ada.email).await;
    let _ = log_in(&at(2), &second, NEW_PASSWORD).await.problem(401, "bad_credentials");
    assert_eq!(log_in(&at(2), &ada.email, NEW_PASSWORD).await.expect(201)["user"]["id"], ada.id);
    // The thief's addresses are free again.
    let _ = at(2)
        .post("/user", &json!({"email": first, "name": "Eve", "password": PASSWORD}))
        .await
        .expect(201);
}

/// A thief repeatedly requests new API keys on all nodes while the owner ends all access. Keys that
/// are created meanwhile are revoked, too.
#[tokio::test]
async fn access_created_during_its_revocation_is_revoked_too() {
    let ada = register(&at(1), "ada").await;
    let owner = as_person(&at(1), &log_in(&at(1), &ada.email, PASSWORD).await.expect(201));
    let session = log_in(&at(2), &ada.email, PASSWORD).await.expect(201);
    let thieves = (1..=3).map(|node| {
        let thief = as_person(&at(node), &session);
        tokio::spawn(async move {
            let mut keys = Vec::new();
            loop {
                let made =
                    thief.post("/key", &json!({"name": "Backdoor", "scopes": ["tickets"]})).await;
                match made.status {
                    201 => keys.push(made.body["key"].as_str().expect("a key").to_owned()),
                    401 => return keys,
                    // The number of keys per account is limited.
                    _ => {}
                }
            }
        })
    });
    let thieves: Vec<_> = thieves.collect();
    let _ = owner
        .post("/user/password", &json!({"old_password": PASSWORD, "password": NEW_PASSWORD}))
        .await
        .expect(200);
    for thief in thieves {
        for key in thief.await.expect("the thief gives up") {
            let client = at(1).with_token(&key);
            shop::eventually("the key to be refused", TIMEOUT, async || {
                (client.get("/user/ticket").await.status == 401).then_some(())
            })
            .await;
        }
    }
    let owner = as_person(&at(1), &log_in(&at(1), &ada.email, NEW_PASSWORD).await.expect(201));
    assert_eq!(owner.get("/key?consistency=linearizable").await.expect(200)["data"], json!([]));
}

/// An admin who loses the role repeatedly tries to regain it.
#[tokio::test]
async fn a_revoked_admin_cannot_regain_the_role() {
    let admin = cluster().client(1, Role::Admin);
    let eve = register(&at(1), "eve").await;
    let role = |name: &str| json!({"role": name});
    let path = format!("/user/{}/role", eve.id);
    let _ = admin.post(&path, &role("admin")).await.expect(200);
    let session = log_in(&at(2), &eve.email, PASSWORD).await.expect(201);
    let attempts: Vec<_> = (1..=3)
        .map(|node| {
            let eve = as_person(&at(node), &session);
            let path = path.clone();
            tokio::spawn(async move {
                while eve.post(&path, &json!({"role": "admin"})).await.status != 401 {}
            })
        })
        .collect();
    let _ = admin.post(&path, &role("customer")).await.expect(200);
    for attempt in attempts {
        attempt.await.expect("a response");
    }
    assert_eq!(log_in(&at(3), &eve.email, PASSWORD).await.expect(201)["user"]["role"], "customer");
}

/// A thief offers the owner's ticket to another person, and creates a webhook for the owner's
/// events.
#[tokio::test]
async fn offers_and_webhooks_of_a_thief_end_too() {
    let (owner, person) = organiser(cluster(), 1).await;
    let event = shop::put_on_sale(&owner, &Terms::free(4)).await;
    let order = shop::buy(&owner, &event, 0).await;
    let ticket = order["tickets"][0].as_str().expect("a ticket");
    let thief = as_person(&at(2), &log_in(&at(2), &person.email, PASSWORD).await.expect(201));
    let hook = shop::id(
        &thief.post("/webhook", &json!({"url": "https://thief.example/in"})).await.expect(201),
    );
    let friend = register(&at(3), "mallory").await;
    let _ = thief
        .post(&format!("/user/ticket/{ticket}/transfer"), &json!({"to": friend.email}))
        .await
        .expect(201);
    let mallory = as_person(&at(3), &log_in(&at(3), &friend.email, PASSWORD).await.expect(201));
    let offer =
        cluster().email_with(&friend.email, "A ticket is waiting").await.expect("the offer");
    let token = boxoffice_tests::people::token(&offer, "tickets").expect("a link");
    let _ = mallory.post("/user/email/confirm", &json!({"token": token})).await.expect(200);

    let _ = owner
        .post("/user/password", &json!({"old_password": PASSWORD, "password": NEW_PASSWORD}))
        .await
        .expect(200);
    let _ = mallory
        .post(&format!("/user/transfer/{ticket}/accept"), &json!({}))
        .await
        .problem(404, "not_found");
    let owner = as_person(&at(1), &log_in(&at(1), &person.email, NEW_PASSWORD).await.expect(201));
    assert_eq!(owner.get(&format!("/user/ticket/{ticket}")).await.expect(200)["state"], "issued");
    assert_eq!(owner.get(&format!("/webhook/{hook}")).await.expect(200)["active"], false);
    let notice =
        cluster().email_with(&person.email, "Your password was changed").await.expect("a notice");
    for ended in ["thief.example", "ticket offers"] {
        assert!(notice.contains(ended), "{ended} is missing in {notice}");
    }
    // The owner can reactivate the webhook.
    let reactivated =
        owner.patch(&format!("/webhook/{hook}"), &json!({"active": true})).await.expect(200);
    assert_eq!(reactivated["active"], true);
}

#[tokio::test]
async fn open_change_feeds_end_too() {
    let (owner, person) = organiser(cluster(), 1).await;
    let event = shop::put_on_sale(&owner, &Terms::free(4)).await;
    let thief = as_person(&at(2), &log_in(&at(2), &person.email, PASSWORD).await.expect(201));
    let key =
        thief.post("/key", &json!({"name": "Backdoor", "scopes": ["events"]})).await.expect(201);
    let program = at(3).with_token(key["key"].as_str().expect("a key"));
    let mut streams = Vec::new();
    for client in [thief, program] {
        let stream = client
            .request("GET", &format!("/changes?follow=true&after=now&event={event}"))
            .timeout(3 * TIMEOUT)
            .send()
            .await;
        streams.push(stream.expect("a response").error_for_status().expect("a stream"));
    }

    let ended = owner.send(owner.request("DELETE", "/session?all=true")).await.expect("a response");
    assert!(ended.status < 300, "{}", ended.text);
    // The thief must not receive later changes.
    let _ = shop::hold(&cluster().client(1, Role::Customer), &event, &[0]).await.expect(201);
    for mut stream in streams {
        let mut heard = String::new();
        while let Ok(Some(bytes)) = stream.chunk().await {
            heard.push_str(&String::from_utf8_lossy(&bytes));
        }
        assert!(!heard.contains("hold"), "{heard}");
    }
}

#[tokio::test]
async fn a_queue_pass_of_an_account_is_useless_without_a_session_of_it() {
    let staff = cluster().client(1, Role::Coordinator);
    let ada = register(&at(1), "ada").await;
    let owner = as_person(&at(1), &log_in(&at(1), &ada.email, PASSWORD).await.expect(201));
    confirm(cluster(), &owner, &ada.email).await;
    let event = shop::put_on_sale(&staff, &Terms::free(1)).await;
    let queue = format!("/event/{event}/queue");
    let terms =
        json!({"closes_at": crate::tickets::scan::at_second(3600), "active_max": 1, "rate_max": 1});
    let _ = staff.post(&queue, &terms).await.expect(201);
    let pass = owner.post(&format!("{queue}/pass"), &json!({})).await.expect(200);
    let enter = async |client: &Client| {
        let request = client
            .request("POST", &format!("{queue}/enter"))
            .header("Boxoffice-Pass", pass["pass"].as_str().expect("a pass"));
        client.send(request).await.expect("a response")
    };
    let similar = ada.email.replace('@', "+thief@");
    let _ = at(1)
        .post("/user", &json!({"email": similar, "name": "Eve", "password": PASSWORD}))
        .await
        .expect(201);
    for session in [
        log_in(&at(1), &similar, PASSWORD).await,
        at(1).post("/user/guest", &json!({"email": ada.email})).await,
    ] {
        let problem =
            enter(&as_person(&at(1), &session.expect(201))).await.problem(422, "validation_failed");
        assert_eq!(problem["errors"][0]["code"], "other_person");
    }
    // The owner's pass is accepted. They have not joined yet.
    let _ = enter(&owner).await.problem(409, "not_in_queue");
}
