//! A subscriber's tickets: staff move them and replace their codes, and one request acts on a seat
//! for all dates.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use super::{SEATS, Season, count_emails, each, email, read, reason, text};
use crate::accounts::audit::entries;
use crate::archive::move_start;
use crate::payments::exchange::buy;
use crate::shared::{buyer, cluster, coordinator};
use crate::tickets::scan::scan_body;

/// The actions of the audit trail that this account took in an event's group.
async fn audited(event: &str, actor: &str) -> Value {
    let admin = cluster().client(1, Role::Admin);
    let group = cluster().group_of_event(event);
    let mut found = Vec::new();
    for trail in ["done", "staff"] {
        found.extend(entries(&admin, group, trail, |entry| entry["actor"] == actor).await);
    }
    each(&found.into(), "action")
}

async fn code(holder: &Client, ticket: &Value) -> Value {
    let path = format!("/user/ticket/{}?consistency=linearizable", id(ticket));
    holder.get(&path).await.expect(200)["code"].take()
}

/// Waits until an account has valid tickets for a seat on all dates. Returns them in that order.
async fn tickets_for_seat(season: &Season, holder: &Client, seat: u32) -> Vec<Value> {
    eventually("a ticket for each date", TIMEOUT, async || {
        let (all, _) = shop::tickets(holder).await;
        let own =
            || all.iter().filter(|one| one["seat"]["index"] == seat && one["code"].is_string());
        season.dates.iter().map(|date| own().find(|one| one["event"] == *date).cloned()).collect()
    })
    .await
}

/// Waits until the e-mails that an account has caused so far are sent. For this, it buys another
/// event, whose e-mail is queued after them.
async fn wait_for_emails(staff: &Client, person: &Client, address: &str) {
    shop::tickets(person).await;
    let name = new_key();
    let other = shop::put_on_sale(staff, &Terms { name: name.clone(), ..Terms::free(1) }).await;
    shop::buy(person, &other, 0).await;
    email(address, &name).await;
}

#[tokio::test]
async fn a_seller_moves_a_subscriber_for_one_date_and_replaces_a_code() {
    let staff = coordinator();
    let account = cluster().new_token(Role::Seller);
    let seller = cluster().anonymous_client(2).with_token(&account.token);
    let season = Season::on_sale(&staff).await;
    let date = &season.dates[1];
    let fan = buyer(3);
    let order = buy(&fan, &season.bundle, &json!({"seats": [0]})).await;
    let ticket = season.tickets(&fan).await.swap_remove(1);
    let path = format!("/order/{}/seats", text(&ticket["order"]));
    let tickets = [&ticket["id"]];
    let to = |seat: u32, block: bool| json!({"tickets": tickets, "seats": [seat], "block": block});
    assert_eq!(reason(fan.post(&path, &to(5, false)).await), "from_bundle");
    assert_eq!(reason(seller.post(&path, &to(1, false)).await), "seats_lent");
    let _ = seller.post(&path, &to(5, false)).await.expect(200);
    let _ = staff.post(&path, &to(6, true)).await.expect(200);
    assert_eq!(shop::seat_states(&staff, date, SEATS).await, [3, 3, 3, 3, 0, 3, 2, 0]);

    let before = code(&fan, &ticket).await;
    let reissue = format!("/ticket/{}/reissue", id(&ticket));
    let _ = fan.post(&reissue, &Value::Null).await.expect(403);
    let _ = seller.post(&reissue, &Value::Null).await.expect(204);
    assert_ne!(code(&fan, &ticket).await, before);
    assert_eq!(audited(date, &account.user).await, json!(["seats_changed", "code_replaced"]));

    let own = format!("/ticket/{}/reissue?all_dates=true", text(&order["tickets"][0]));
    let all = seller.post(&own, &Value::Null).await.expect(200)["all_dates"].take();
    assert_eq!(all["changed"].as_array().map(Vec::len), Some(3), "the moved one too: {all}");

    let _ = staff.post(&format!("/order/{}/refund", id(&order)), &json!({})).await.expect(201);
    season.settled("selling").await;
    assert_eq!(shop::seat_states(&staff, date, SEATS).await, [3, 3, 3, 3, 0, 3, 0, 0]);
}

#[tokio::test]
async fn new_codes_for_several_seats_on_all_dates_are_one_e_mail() {
    let staff = coordinator();
    let season = Season::on_sale(&staff).await;
    let (ada, address) = people::confirmed(cluster(), &cluster().anonymous_client(1), "ada").await;
    let order = buy(&ada, &season.bundle, &json!({"seats": [0, 1]})).await;
    tickets_for_seat(&season, &ada, 1).await;
    let body = json!({"tickets": order["tickets"], "all_dates": true});
    let done = staff.post(&format!("/order/{}/reissue", id(&order)), &body).await.expect(200);
    assert_eq!((done["changed"].as_array().map(Vec::len), &done["skipped"]), (Some(6), &json!([])));
    email(&address, "Several of your seats").await;
    let mailed = cluster().emails_to(&address);
    assert_eq!(mailed.iter().filter(|text| text.contains("new QR code")).count(), 1);
}

#[tokio::test]
async fn a_seat_is_given_away_for_the_season_with_one_e_mail_to_each_side() {
    let staff = coordinator();
    let season = Season::on_sale(&staff).await;
    let (ada, sender) = people::confirmed(cluster(), &cluster().anonymous_client(1), "ada").await;
    let (bob, friend) = people::confirmed(cluster(), &cluster().anonymous_client(2), "bob").await;
    buy(&ada, &season.bundle, &json!({"seats": [0, 1]})).await;
    let kept = tickets_for_seat(&season, &ada, 0).await;
    let given = tickets_for_seat(&season, &ada, 1).await;
    assert_eq!(given[0]["bundle"]["group"], given[2]["bundle"]["group"]);
    assert_ne!(given[0]["bundle"]["group"], kept[0]["bundle"]["group"]);
    let last_first = Value::from_iter(given.iter().rev().map(id));
    let changed = |reply: &Value| each(&reply["all_dates"]["changed"], "ticket");
    email(&sender, "Your tickets for The Season").await;
    let count = || [&sender, &friend].map(|address| count_emails(address, ""));
    let [sent, received] = count();
    // An offer that has ended before its turn in the queue gets no e-mail, so each step waits.
    let mailed = async |steps: usize| {
        eventually("an e-mail to each side", TIMEOUT, async || {
            let [to_sender, to_friend] = count();
            (to_sender >= sent + steps && to_friend >= received + steps).then_some(())
        })
        .await;
    };

    let transfer = format!("/user/ticket/{}/transfer?all_dates=true", id(&given[1]));
    let (key, to) = (new_key(), json!({"to": friend}));
    for _ in 0..2 {
        assert_eq!(changed(&ada.post_with(&transfer, &key, &to).await.expect(201)), last_first);
    }
    email(&friend, "Tickets for The Season are waiting").await;
    mailed(1).await;
    assert_eq!(changed(&ada.delete(&transfer).await.expect(200)), last_first);
    mailed(2).await;
    assert_eq!(changed(&ada.post(&transfer, &to).await.expect(201)), last_first);
    mailed(3).await;
    let accept = format!("/user/transfer/{}/accept?all_dates=true", id(&given[0]));
    let key = new_key();
    for _ in 0..2 {
        assert_eq!(
            changed(&bob.post_with(&accept, &key, &json!({})).await.expect(200)),
            last_first
        );
    }
    mailed(4).await;
    let taken = tickets_for_seat(&season, &bob, 1).await;
    let reissue = format!("/user/ticket/{}/reissue?all_dates=true", id(&taken[2]));
    assert_eq!(changed(&bob.post(&reissue, &Value::Null).await.expect(200)), last_first);
    assert_ne!(code(&bob, &taken[0]).await, taken[0]["code"]);
    assert_eq!(
        each(&tickets_for_seat(&season, &ada, 0).await.into(), "code"),
        each(&kept.into(), "code")
    );

    wait_for_emails(&staff, &ada, &sender).await;
    wait_for_emails(&staff, &bob, &friend).await;
    let subjects = |address: &str, before: usize| {
        let emails = cluster().emails_to(address);
        let new = emails[..emails.len() - before].iter().rev();
        Vec::from_iter(new.filter_map(|one| {
            one.lines().find(|line| line.starts_with("Subject: ")).map(String::from)
        }))
    };
    let (sent, received) = (subjects(&sender, sent), subjects(&friend, received));
    assert_eq!(sent.len(), 5, "offer, withdrawal, offer, given, other event: {sent:#?}");
    assert_eq!(
        received.len(),
        6,
        "offer, withdrawal, offer, received, codes, other: {received:#?}"
    );
    assert_eq!(count_emails(&friend, "application/pdf"), 1, "only that of the other event");
}

#[tokio::test]
async fn a_date_that_refuses_is_skipped_and_listed() {
    let staff = coordinator();
    let season = Season::on_sale(&staff).await;
    let dates = &season.dates;
    let (ada, _) = people::confirmed(cluster(), &cluster().anonymous_client(1), "ada").await;
    let order = buy(&ada, &season.bundle, &json!({"seats": [0]})).await;
    let tickets = season.tickets(&ada).await;
    let _ =
        shop::change(&staff, &dates[2], &json!({"entry": {"transfer": false}})).await.expect(200);
    read(&ada, &dates[2]).await;

    let friend = people::new_email("bob");
    let transfer = format!("/user/ticket/{}/transfer?all_dates=true", text(&order["tickets"][0]));
    let all = ada.post(&transfer, &json!({"to": friend})).await.expect(201)["all_dates"].take();
    assert_eq!(each(&all["changed"], "event"), json!([dates[1], dates[0]]));
    let skipped = json!({
        "ticket": tickets[2]["id"], "event": dates[2], "position": 1, "reason": "transfers_closed",
    });
    assert_eq!(all["skipped"], json!([skipped]));
    email(&friend, "The Season").await;

    let again = ada.post(&transfer, &json!({"to": people::new_email("eve")})).await;
    assert_eq!(reason(again), "transfers_closed", "nothing changed, so it is the first refusal");
    let _ = buyer(2).post(&transfer, &json!({"to": friend})).await.expect(404);
}

#[tokio::test]
async fn staff_replace_the_codes_of_every_holder_also_for_a_date_that_has_begun() {
    let staff = coordinator();
    let season = Season::on_sale(&staff).await;
    let (ada, sender) = people::confirmed(cluster(), &cluster().anonymous_client(1), "ada").await;
    let (bob, friend) = people::confirmed(cluster(), &cluster().anonymous_client(2), "bob").await;
    let order = buy(&ada, &season.bundle, &json!({"seats": [0]})).await;
    let tickets = season.tickets(&ada).await;
    let given = id(&tickets[1]);
    let to = json!({"to": friend});
    let _ = ada.post(&format!("/user/ticket/{given}/transfer"), &to).await.expect(201);
    let _ = bob.post(&format!("/user/transfer/{given}/accept"), &json!({})).await.expect(200);
    move_start(&staff, &season.dates[0], 2).await;
    eventually("the start", TIMEOUT, async || {
        let sale = read(&staff, &season.dates[0]).await["sale"].take();
        (sale["state"] == "closed").then_some(())
    })
    .await;

    let own = format!("/ticket/{}/reissue?all_dates=true", text(&order["tickets"][0]));
    let key = new_key();
    for _ in 0..2 {
        let all = staff.post_with(&own, &key, &Value::Null).await.expect(200)["all_dates"].take();
        assert_eq!(each(&all["changed"], "ticket"), Value::from_iter(tickets.iter().rev().map(id)));
    }
    let tonight = format!("/ticket/{}", id(&tickets[0]));
    assert_eq!(staff.get(&tonight).await.expect(200)["epoch"], 2, "a retry replaces nothing");
    for address in [&sender, &friend] {
        email(address, "new QR codes").await;
    }
}

#[tokio::test]
async fn a_gate_shows_the_type_and_the_note_that_only_the_bundle_has() {
    let staff = coordinator();
    let student = json!([{"name": "Student", "amount": 4_500, "gate_note": "Check the card."}]);
    let more = json!({"ticket_types": student});
    let season = Season::of(&staff, super::dates(&staff).await, more).await;
    let fan = buyer(1);
    let holds = format!("/event/{}/hold", season.bundle);
    let hold = id(&fan.post(&holds, &json!({"seats": [0]})).await.expect(201));
    let types = json!({"ticket_types": ["Student"]});
    let _ = fan.patch(&format!("{holds}/{hold}"), &types).await.expect(200);
    let _ = shop::pay(&fan, &season.bundle, &hold).await.expect(200);

    let date = &season.dates[0];
    let ticket = season.tickets(&fan).await.remove(0);
    assert_eq!(ticket["ticket_type"], "Student");
    let scan = json!({"code": ticket["code"], "gate": "North", "nonce": "1", "event": date});
    let scanned = scan_body(&staff, &scan).await.expect(200);
    let door_list = staff.get(&format!("/event/{date}/gate/ticket")).await.expect(200);
    for shown in [&scanned, &door_list["data"][0]] {
        assert_eq!([&shown["ticket_type"], &shown["gate_note"]], ["Student", "Check the card."]);
    }
}
