//! Attacks with a role, a scope or an identity that is easy to get.

use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD, as_person, new_email};
use boxoffice_tests::shop::{self, Terms, id};
use serde_json::json;

use super::audit::entries;
use crate::shared::{buyer, cluster, coordinator};
use crate::tickets::scan::at_second;

async fn tonight() -> String {
    let more = json!({"starts_at": shop::in_an_hour(), "refunds": {"who": "staff"}});
    shop::put_on_sale(&coordinator(), &Terms { more, ..Terms::free(4) }).await
}

async fn with_key(owner: &Client, scopes: &[&str]) -> Client {
    owner.with_token(
        owner.post("/key", &json!({"name": "till", "scopes": scopes})).await.expect(201)["key"]
            .as_str()
            .expect("a key"),
    )
}

async fn await_status(client: &Client, path: &str, status: u16) {
    shop::eventually(&format!("{status} for {path}"), TIMEOUT, async || {
        (client.get(path).await.status == status).then_some(())
    })
    .await;
}

#[tokio::test]
async fn a_guest_cannot_change_the_address() {
    let guest = people::guest(&cluster().anonymous_client(1), &new_email("eve")).await;
    let _ = guest
        .post("/user/email", &json!({"email": new_email("ada"), "password": ""}))
        .await
        .problem(403, "forbidden");
}

#[tokio::test]
async fn whoever_typed_an_address_sees_nothing_that_its_owner_buys() {
    let event = tonight().await;
    let email = new_email("ada");
    let visitor = cluster().anonymous_client(1);
    let stranger = people::guest(&visitor, &email).await;
    shop::buy(&stranger, &event, 0).await;
    let link = json!({"token": people::link(cluster(), &email, "guest").await});
    let ada = as_person(&visitor, &visitor.post("/user/guest/open", &link).await.expect(201));
    assert_eq!(
        [shop::tickets(&ada).await.0.len(), shop::tickets(&stranger).await.0.len()],
        [1, 1],
        "it may be her other device"
    );
    assert_eq!(
        stranger.get("/session").await.expect(200)["data"].as_array().map(Vec::len),
        Some(1),
        "he sees her device"
    );
    shop::buy(&ada, &event, 1).await;
    assert_eq!(stranger.get("/user/ticket").await.status, 401);
}

#[tokio::test]
async fn a_key_with_the_scope_book_is_only_a_buyer() {
    let event = tonight().await;
    let (olga, _) = people::organiser(cluster(), 1).await;
    let order = format!("/order/{}", id(&shop::buy(&buyer(1), &event, 0).await));
    let key = with_key(&olga, &["book", "tickets"]).await;
    assert_eq!(
        [
            key.get(&order).await.status,
            key.post(&format!("{order}/refund"), &json!({})).await.status
        ],
        [404; 2]
    );

    let pay = format!(
        "/event/{event}/hold/{}/pay",
        id(&shop::hold(&key, &event, &[1]).await.expect(201))
    );
    let _ = key.post(&pay, &json!({"in_person": "free"})).await.problem(403, "forbidden");
    let _ = with_key(&olga, &["book", "events"])
        .await
        .post(&format!("{order}/refund"), &json!({}))
        .await
        .expect(201);
}

#[tokio::test]
async fn a_seller_works_the_counter_and_nothing_else() {
    let event = tonight().await;
    let seller = cluster().client(1, Role::Seller);
    let hold = id(&seller
        .post(&format!("/event/{event}/hold"), &json!({"seats": [1], "in_person": true}))
        .await
        .expect(201));
    let cash = seller
        .post(&format!("/event/{event}/hold/{hold}/pay"), &json!({"in_person": "cash"}))
        .await
        .expect(200);
    let online = shop::buy(&buyer(1), &event, 0).await;
    let scan = json!({
        "ticket": online["tickets"][0],
        "gate": "Counter",
        "nonce": new_key(),
        "event": event,
    });
    let _ = seller.post("/scan", &scan).await.expect(200);
    for (order, action, status) in
        [(&online, "print", 200), (&online, "refund", 403), (&cash, "refund", 201)]
    {
        assert_eq!(
            seller.post(&format!("/order/{}/{action}", id(order)), &json!({})).await.status,
            status,
            "{action}"
        );
    }

    let operator = cluster().client(1, Role::Operator);
    assert!(
        entries(&operator, cluster().group_of_event(&event), "done", |entry| entry["target"]
            == cash["id"])
        .await
        .is_empty()
    );

    let export =
        seller.request("GET", &format!("/event/{event}/order")).header("Accept", "text/csv");
    let _ = seller.send(export).await.expect("a response").problem(403, "forbidden");
}

#[tokio::test]
async fn a_lost_phone_uses_up_no_ticket() {
    let event = tonight().await;
    let staff = coordinator();
    let ticket = shop::buy(&buyer(1), &event, 0).await["tickets"][0].take();
    let link =
        staff.post(&format!("/event/{event}/gate/North/token"), &json!({})).await.expect(201);
    let phone = staff.with_token(link["token"].as_str().expect("a token"));
    let upload = async |second| {
        let scans = json!({
            "gate": "North",
            "scans": [{"ticket": ticket, "nonce": new_key(), "at": at_second(second)}],
        });
        phone.post(&format!("/event/{event}/scan/offline"), &scans).await.text
    };
    let ahead = upload(3600).await;
    assert!(staff.delete(&format!("/event/{event}/gate/North")).await.status < 300);

    let backdated = upload(-600).await;
    assert!(
        ahead.contains("future_time") && backdated.contains("gate_removed"),
        "{ahead} {backdated}"
    );

    let _ = staff
        .post(
            "/scan",
            &json!({"ticket": ticket, "gate": "South", "nonce": new_key(), "event": event}),
        )
        .await
        .expect(200);
}

#[tokio::test]
async fn gate_links_end_for_good_with_the_role_of_their_creator() {
    let event = tonight().await;
    let (olga, person) = people::organiser(cluster(), 1).await;
    let admin = cluster().client(1, Role::Admin);
    let link = olga.post(&format!("/event/{event}/gate/North/token"), &json!({})).await.expect(201);
    let phone = olga.with_token(link["token"].as_str().expect("a token"));
    let door_list = format!("/event/{event}/gate/ticket");
    assert_eq!(phone.get(&door_list).await.status, 200);
    for role in ["customer", "coordinator"] {
        let _ = admin
            .post(&format!("/user/{}/role", person.id), &json!({"role": role}))
            .await
            .expect(200);
        assert_eq!(phone.get(&door_list).await.status, 404, "{role}");
    }
}

#[tokio::test]
async fn only_another_admin_removes_a_factor_and_that_ends_gate_links() {
    let event = tonight().await;
    let (olga, person) = people::with_role(cluster(), 1, "admin").await;
    let (olga, _) = people::enrol(&olga).await;
    let factor = format!("/user/{}/totp", person.id);
    let link = olga.post(&format!("/event/{event}/gate/North/token"), &json!({})).await.expect(201);
    assert_eq!(
        [
            olga.delete(&factor).await.status,
            cluster().client(1, Role::Admin).delete(&factor).await.status
        ],
        [409, 204]
    );
    await_status(
        &olga.with_token(link["token"].as_str().expect("a token")),
        &format!("/event/{event}/gate/ticket"),
        404,
    )
    .await;
}

#[tokio::test]
async fn a_suspension_ends_sessions_and_keys() {
    let (olga, person) = people::organiser(cluster(), 1).await;
    let visitor = cluster().anonymous_client(2);
    let key = with_key(&olga, &["events"]).await;
    cluster().json(&["user", "suspend", &person.email, "-o", "json"]).expect("it is suspended");
    for client in [&olga, &key] {
        await_status(client, "/webhook", 401).await;
    }
    let _ =
        people::log_in(&visitor, &person.email, PASSWORD).await.problem(403, "account_suspended");
    cluster().json(&["user", "unsuspend", &person.id, "-o", "json"]).expect("that ends");
    let _ = people::log_in(&visitor, &person.email, PASSWORD).await.expect(201);
}

#[tokio::test]
async fn own_actions_and_log_ins_are_audited_apart_from_appointments() {
    let (steward, person) = people::with_role(cluster(), 1, "gate").await;
    let operator = cluster().client(1, Role::Operator);
    with_key(&steward, &["book"]).await;
    let _ =
        people::log_in(&cluster().anonymous_client(1), &person.email, "a guess").await.expect(401);
    let is_hers =
        |entry: &serde_json::Value| entry["target"] == person.id || entry["actor"] == person.id;
    for (trail, actions) in
        [("done", &["role_changed"][..]), ("staff", &["logged_in", "key_created", "log_in_failed"])]
    {
        let found = entries(&operator, cluster().group_of_user(&person.id), trail, is_hers).await;
        assert_eq!(
            found.iter().filter_map(|entry| entry["action"].as_str()).collect::<Vec<_>>(),
            actions
        );
        assert!(found.iter().all(|entry| entry["address"] == "127.0.0.1"), "{found:?}");
    }
}

fn without_exemptions() -> Cluster {
    let limits = Limits { exempt: Vec::new(), logins_per_minute: 1, ..Options::default().limits };
    Cluster::start(Options::without_refill(limits)).expect("the node starts")
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_device_cookie_gives_no_guesses_against_other_accounts() {
    let cluster = without_exemptions();
    let visitor = cluster.anonymous_client(1);
    let eve = people::register(&visitor, "eve").await;
    let device = people::device(&people::log_in(&visitor, &eve.email, PASSWORD).await);
    let log_in = async |email: &str, cookie: &str| {
        let request = visitor
            .request("POST", "/session")
            .header("Cookie", cookie)
            .json(&json!({"email": email, "password": PASSWORD}));
        visitor.send_once(request).await.expect("a response").status
    };
    while log_in(&new_email("victim"), "").await != 429 {}

    assert_eq!(log_in(&new_email("victim"), &device).await, 429);
    assert_eq!(log_in(&eve.email, &device).await, 201);
}

#[tokio::test]
#[ignore = "campaign"]
async fn new_buyers_from_one_address_cannot_test_cards() {
    let cluster = without_exemptions();
    let event =
        shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(30).priced(900))
            .await;
    for seat in 0..30 {
        let tester = cluster.client(1, Role::Customer);
        let path = format!(
            "/event/{event}/hold/{}/pay",
            id(&shop::hold(&tester, &event, &[seat]).await.expect(201))
        );
        let reply = tester
            .try_post(&path, &new_key(), &json!({"payment_method": "pm_test_declined"}))
            .await
            .expect("a response");
        if reply.status != 402 {
            let _ = reply.problem(429, "too_many_declines");
            return assert!(
                seat == 15
                    && tester
                        .get("/metrics")
                        .await
                        .text
                        .contains("boxoffice_payments_blocked_total 1")
            );
        }
    }
    panic!("30 cards were tested");
}
