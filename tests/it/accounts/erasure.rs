//! People can leave: an account is erased when it is no longer needed, even across a crash, and
//! guests are erased after their last event.

use boxoffice_cluster_config::accounts::Accounts;
use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, Reply, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD, Person, as_person, log_in, new_email};
use boxoffice_tests::shop::{self, Terms, id};
use futures::{StreamExt, stream};
use serde_json::json;

async fn customer(cluster: &Cluster, name: &str) -> (Client, Person) {
    let visitor = cluster.anonymous_client(1);
    let person = people::register(&visitor, name).await;
    (as_person(&visitor, &log_in(&visitor, &person.email, PASSWORD).await.expect(201)), person)
}

async fn erase(person: &Client, password: &str) -> reqwest::Result<Reply> {
    person.send_once(person.request("DELETE", "/user").json(&json!({"password": password}))).await
}

async fn expect_refusal(person: &Client, reason: &str) {
    let is_it = |reply: &Reply| reply.status == 409 && reply.text.contains(reason);
    shop::eventually(reason, TIMEOUT, async || erase(person, PASSWORD).await.ok().filter(is_it))
        .await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn people_and_guests_are_erased_and_their_orders_stay() {
    let options = Options {
        nodes: 1,
        can_be_armed: true,
        accounts: Accounts {
            erase_guests_after_days: Some(0),
            require_second_factor: false,
            ..Accounts::default()
        },
        ..Options::default()
    };
    let cluster = Cluster::start(options).expect("the node starts");
    let visitor = cluster.anonymous_client(1);
    let (olga, _) = people::organiser(&cluster, 1).await;
    let more = json!({"entry": {"doors_after_s": 0}, "refunds": {"who": "buyer"}});
    let event = shop::put_on_sale(&olga, &Terms { more, ..Terms::free(6).priced(900) }).await;
    let later = shop::put_on_sale(&olga, &Terms::free(6)).await;
    let (ada, person) = customer(&cluster, "ada").await;
    let (bob, _) = customer(&cluster, "bob").await;
    people::confirm(&cluster, &ada, &person.email).await;
    let gus = as_person(
        &visitor,
        &visitor.post("/user/guest", &json!({"email": new_email("gus")})).await.expect(201),
    );
    let kept = shop::buy(&ada, &event, 0).await;
    let returned = shop::buy(&ada, &event, 1).await;
    let of_guest = shop::buy(&gus, &event, 2).await;
    let refund = ada
        .post(&format!("/order/{}/refund", id(&returned)), &json!({"reason": "Ada is ill"}))
        .await;
    assert!(refund.status < 300, "{}", refund.text);
    let offered = format!(
        "/user/ticket/{}",
        shop::buy(&bob, &later, 0).await["tickets"][0].as_str().expect("a ticket")
    );
    assert!(
        bob.post(&format!("{offered}/transfer"), &json!({"to": person.email})).await.status < 300
    );
    let export = ada.get("/user/export").await.expect(200);
    assert_eq!(
        (&export["user"]["email"], &export["refunds"][0]["reason"]),
        (&json!(person.email), &json!("Ada is ill"))
    );
    assert_eq!(
        (&export["orders"][1]["id"], &export["tickets"][1]["id"]),
        (&kept["id"], &kept["tickets"][0])
    );

    let _ =
        erase(&ada, "not the password").await.expect("a response").problem(401, "bad_credentials");
    expect_refusal(&ada, "tickets for a coming event").await;
    expect_refusal(&olga, "You organise a coming event").await;
    assert_eq!(
        bob.get(&offered).await.expect(200)["state"],
        "offered",
        "a refusal changes nothing"
    );

    shop::start_soon(&olga, &event).await;
    shop::eventually("the guest's erasure", TIMEOUT, async || {
        cluster.log(1).contains("erased guests").then_some(())
    })
    .await;
    assert_eq!(gus.get("/user").await.status, 401);
    cluster.arm("erasure.after_close").expect("armed");
    shop::eventually("the crash", TIMEOUT, async || erase(&ada, PASSWORD).await.err()).await;
    shop::eventually("the node to exit", TIMEOUT, async || cluster.has_died(1).then_some(())).await;
    cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("the node starts again");
    assert_eq!(ada.get("/user").await.status, 401);
    let again = json!({"email": person.email, "name": "Another Ada", "password": PASSWORD});
    shop::eventually("the address to be free", TIMEOUT, async || {
        (visitor.post("/user", &again).await.status == 201).then_some(())
    })
    .await;

    let new = as_person(&visitor, &log_in(&visitor, &person.email, PASSWORD).await.expect(201));
    people::confirm(&cluster, &new, &person.email).await;
    assert_eq!(new.get("/user/export").await.expect(200)["orders"], json!([]));
    assert_eq!(bob.get(&offered).await.expect(200)["state"], "issued");
    let refunded = olga.get(&format!("/order/{}", id(&returned))).await.expect(200);
    assert!(
        refunded["refunds"][0].is_object() && !refunded.to_string().contains("Ada is ill"),
        "{refunded}"
    );
    for order in [kept, of_guest] {
        let late = olga
            .post(&format!("/order/{}/refund", id(&order)), &json!({"reason": "goodwill"}))
            .await;
        assert!(late.status < 300 && late.text.contains("900"), "{}", late.text);
    }
    assert_eq!(erase(&new, PASSWORD).await.expect("a response").status, 204);
    cluster.email_with(&person.email, "is erased").await.expect("a confirmation");
    let checked = cluster.command(&["check", "ledger"]);
    assert!(checked.status.success(), "{checked:?}");
}

/// The ids of all accounts and guests with an address.
async fn customers_at(admin: &Client, email: &str) -> Vec<String> {
    let file = admin.get("/export/customers").await;
    assert_eq!(file.status, 200, "{}", file.text);
    let rows = file.text.lines().filter(|row| row.contains(email));
    rows.filter_map(|row| Some(row.split_once(',')?.0.to_owned())).collect()
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_thousand_guests_are_erased_after_the_response_and_through_a_crash() {
    let _permit = permit(Load::Heavy);
    let mut options = Options { nodes: 1, ..Options::default() };
    options.limits.proxies = vec!["127.0.0.1".into()];
    let cluster = Cluster::start(options).expect("the node starts");
    let visitor = cluster.anonymous_client(1);
    let admin = cluster.client(1, Role::Admin);
    let event = shop::put_on_sale(&admin, &Terms::free(2)).await;
    let (ada, person) = customer(&cluster, "ada").await;
    people::confirm(&cluster, &ada, &person.email).await;
    let addresses = [person.email, new_email("gus")];
    for (seat, email) in (0..).zip(&addresses) {
        // One network can create only a few guests with an address.
        let from = |nth: u32| visitor.at_address(&format!("127.{}.{}.1", 1 + nth / 250, nth % 250));
        let guest = |visitor: Client| async move { people::guest(&visitor, email).await };
        let guests = stream::iter(0..1_000).map(from).map(guest);
        let guests: Vec<Client> = guests.buffer_unordered(32).collect().await;
        shop::buy(&guests[0], &event, seat).await;
    }

    let gus = people::guest(&visitor, &addresses[1]).await.get("/user").await.expect(200);
    let erase_gus = admin.request("POST", &format!("/user/{}/erase", id(&gus)));
    assert_eq!(erase(&ada, PASSWORD).await.expect("a response").status, 204);
    assert_eq!(admin.send_once(erase_gus).await.expect("a response").status, 204);
    assert_eq!(ada.get("/user").await.status, 401);
    cluster.kill(1);
    cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("the node starts again");

    // The guest with a ticket stays.
    for email in &addresses {
        let is_done = async || (customers_at(&admin, email).await.len() == 1).then_some(());
        shop::eventually("the erasure of the guests", TIMEOUT, is_done).await;
    }
}
