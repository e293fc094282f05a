//! Staff find a buyer's orders in all events.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use crate::shared::{cluster, coordinator};

/// The ids of the orders that a search finds, read in pages of two.
pub async fn search(staff: &Client, text: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut cursor = String::new();
    loop {
        let page = staff.get(&format!("/order?q={text}&limit=2{cursor}")).await.expect(200);
        found.extend(page["data"].as_array().expect("a list").iter().map(|one| id(&one["order"])));
        let Some(next) = page["next_cursor"].as_str() else { return found };
        cursor = format!("&cursor={next}");
    }
}

/// Waits until a search finds exactly these orders.
async fn wait_for(staff: &Client, text: &str, orders: &[&Value]) {
    let mut expected: Vec<String> = orders.iter().map(|order| id(order)).collect();
    expected.sort_by(|left, right| right.cmp(left));
    let is_found = async || (search(staff, text).await == expected).then_some(());
    eventually(&format!("the orders of {text}"), TIMEOUT, is_found).await;
}

#[tokio::test]
async fn an_address_finds_the_orders_of_its_account_its_guests_and_the_counter() {
    let staff = coordinator();
    let seller = cluster().client(2, Role::Seller);
    let visitor = cluster().anonymous_client(1);
    let play = shop::put_on_sale(&staff, &Terms::free(4)).await;
    let concert = shop::put_on_sale(&staff, &Terms::free(4).priced(2000)).await;
    let (ada, email) = people::confirmed(cluster(), &visitor, "ada").await;
    wait_for(&seller, &email, &[]).await;

    let given = shop::buy(&ada, &play, 0).await;
    let ticket = given["tickets"][0].as_str().expect("a ticket");
    let (bob, to) = people::confirmed(cluster(), &visitor, "bob").await;
    let _ = ada.post(&format!("/user/ticket/{ticket}/transfer"), &json!({"to": to})).await;
    let _ = bob.post(&format!("/user/transfer/{ticket}/accept"), &json!({})).await.expect(200);
    let of_bob = shop::buy(&bob, &play, 1).await;
    let of_guest = shop::buy(&people::guest(&visitor, &email).await, &play, 2).await;
    let refunded = shop::buy(&people::guest(&visitor, &email).await, &concert, 0).await;
    let _ = staff.post(&format!("/order/{}/refund", id(&refunded)), &json!({})).await.expect(201);
    let holds = format!("/event/{concert}/hold");
    let hold = seller.post(&holds, &json!({"seats": [1], "in_person": true})).await.expect(201);
    let cash = json!({"in_person": "cash", "name": "Ada King", "email": email});
    let at_counter = seller.post(&format!("{holds}/{}/pay", id(&hold)), &cash).await.expect(200);

    let typed = format!("+{}+", email.to_uppercase());
    wait_for(&seller, &typed, &[&given, &of_guest, &refunded, &at_counter]).await;
    wait_for(&seller, &to, &[&of_bob]).await;
    wait_for(&seller, &email[1..], &[]).await;
    let _ = seller.get("/order?q=ada").await.problem(422, "validation_failed");

    assert_eq!(search(&seller, ticket).await, [id(&given)]);
    assert!(search(&seller, "ord_01k5xw3e9gq8r1m2n4p6s70000").await.is_empty());
    let receipt = at_counter["receipt"].as_str().expect("a receipt number");
    for typed in [receipt.to_owned(), receipt.to_lowercase().replace('-', "+").replace('0', "o")] {
        assert_eq!(search(&seller, &typed).await, [id(&at_counter)], "{typed}");
        let path = format!("/event/{concert}/order?q={typed}&consistency=linearizable");
        assert_eq!(seller.get(&path).await.expect(200)["data"][0]["id"], at_counter["id"]);
    }
    assert!(search(&seller, &format!("{receipt}99")).await.is_empty());
    let page = seller.get(&format!("/order?q={}", id(&at_counter))).await.expect(200);
    let found = &page["data"][0];
    assert_eq!((id(&found["event"]), &found["order"]["buyer"]["name"]), (concert, &cash["name"]));
}

#[tokio::test]
async fn an_account_takes_its_orders_to_a_new_address_in_another_group() {
    let staff = coordinator();
    let visitor = cluster().anonymous_client(1);
    let event = shop::put_on_sale(&staff, &Terms::free(3)).await;
    let (ada, old) = people::confirmed(cluster(), &visitor, "ada").await;
    let group_of = async |client: &Client| {
        cluster().group_of_user(&id(&client.get("/user").await.expect(200)))
    };
    let (guest, new) = eventually("an address in another group", TIMEOUT, async || {
        let email = people::new_email("ada");
        let guest = people::guest(&visitor, &email).await;
        (group_of(&guest).await != group_of(&ada).await).then_some((guest, email))
    })
    .await;
    let first = shop::buy(&ada, &event, 0).await;
    let second = shop::buy(&guest, &event, 1).await;
    let third = shop::buy(&ada, &event, 2).await;

    let _ = ada.post("/user/email", &json!({"email": new, "password": PASSWORD})).await;
    let token = people::link(cluster(), &new, "email").await;
    let _ = ada.post("/user/email/confirm", &json!({"token": token})).await.expect(200);
    wait_for(&staff, &new, &[&first, &second, &third]).await;
    wait_for(&staff, &old, &[]).await;
}
