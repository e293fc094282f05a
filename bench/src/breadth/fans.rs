//! What fans do with their tickets, and how they wait for some.

use boxoffice_api::auth::pass::{Pass, Subject};
use boxoffice_api::client::Client;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, UserId};
use serde_json::{Value, json};

use super::workers::count_down;
use super::{House, SAMPLES, for_each, post, text};
use crate::purchase::PRICE;
use crate::setup;

pub(super) async fn time(house: &House<'_>) -> anyhow::Result<()> {
    with_tickets(house).await?;
    with_guests(house).await?;
    queue(house).await?;
    waiting_list(house).await
}

async fn with_tickets(house: &House<'_>) -> anyhow::Result<()> {
    let mut fans: Vec<(Client, Value)> = Vec::new();
    for ticket in house.tickets(4 * SAMPLES).await?.into_iter().step_by(2) {
        let holder = UserId::parse(text(&ticket["holder"]["id"])?)?;
        fans.push((house.admin.with_token(&house.cluster.token(holder, Role::Guest)?), ticket));
    }
    let (givers, movers) = fans.split_at(SAMPLES);
    let list = async |at: usize| Ok(givers[at].0.get("/user/ticket?expand=event").await?);
    house.sample("a fan's tickets", list).await?;

    let offer = async |at: usize| {
        let (fan, ticket) = &givers[at];
        let path = format!("/user/ticket/{}/transfer", text(&ticket["id"])?);
        post(fan, &path, json!({"to": format!("friend{at}@example.net")})).await?;
        Ok(fan.delete(&path, &setup::new_key()).await?)
    };
    house.sample("offering a ticket to a friend, and withdrawing that", offer).await?;

    let free_seat = |at: usize| 2 * house.orders + at as u32;
    let change = async |at: usize| {
        let (fan, ticket) = &givers[at];
        let body = json!({"tickets": [ticket["id"]], "seats": [free_seat(at)]});
        post(fan, &format!("/order/{}/seats", text(&ticket["order"])?), body).await
    };
    house.sample("a change of seats", change).await?;

    let holds = format!("/event/{}/hold", house.sale.event);
    let exchange = async |at: usize| {
        let (fan, ticket) = &movers[at];
        let body = json!({"replaces": [ticket["id"]], "seats": [free_seat(SAMPLES + at)]});
        let hold = post(fan, &holds, body).await?;
        let card = house.sale.sandbox.token(house.orders + 1 + at as u32, false).await?;
        let path = format!("{holds}/{}/pay", text(&hold["id"])?);
        post(fan, &path, json!({"payment_method": card})).await
    };
    house.sample("an exchange, until it is paid", exchange).await
}

/// An account with a proved address, under which many guests buy at the counter.
async fn with_guests(house: &House<'_>) -> anyhow::Result<()> {
    const EMAIL: &str = "regular@example.net";
    let visitor = setup::client(&house.cluster.endpoints[0], None)?;
    let log_in = json!({"email": EMAIL, "password": "a password for the benchmark"});
    let account = json!({"email": EMAIL, "password": log_in["password"], "name": "Ada"});
    post(&visitor, "/user", account).await?;
    let session = post(&visitor, "/session", log_in.clone()).await?;
    let fan = visitor.with_token(text(&session["access_token"])?);
    let proof = house.mail.next_to(EMAIL);
    post(&fan, "/user/email", log_in).await?;
    let proof = String::from_utf8(proof.await?)?;
    let token = proof.split_once("/#/email/").and_then(|(_, rest)| rest.split(['/', '\r']).next());
    post(&fan, "/user/email/confirm", json!({"token": token})).await?;

    let guests = house.orders.div_ceil(20);
    let holds = format!("/event/{}/hold", setup::put_on_sale(&house.admin, guests, PRICE).await?);
    let buy = async |seat: u32| {
        let hold = post(&house.admin, &holds, json!({"seats": [seat], "in_person": true})).await?;
        let payment = json!({"in_person": "cash", "email": EMAIL});
        post(&house.admin, &format!("{holds}/{}/pay", text(&hold["id"])?), payment).await
    };
    for_each(guests, buy).await?;
    let list = async || anyhow::Ok(fan.get("/user/ticket?limit=100&expand=event").await?);
    let missing = async || {
        let listed = list().await?["data"].as_array().map_or(0, Vec::len);
        Ok(u64::from(guests.min(100)).saturating_sub(listed as u64))
    };
    count_down(missing).await?;
    house.sample("the tickets of an address with orders / 20 guests", async |_| list().await).await
}

async fn queue(house: &House<'_>) -> anyhow::Result<()> {
    let closes_at = jiff::Timestamp::now() + jiff::SignedDuration::from_hours(1);
    let opens_at = closes_at + jiff::SignedDuration::from_mins(10);
    let event = house.new_event(json!({"on_sale_at": opens_at})).await?;
    let path = format!("/event/{event}/queue");
    let terms = json!({
        "closes_at": closes_at,
        "identities": ["partner"],
        "active_max": 200,
        "rate_max": 200,
    });
    post(&house.admin, &path, terms).await?;

    let (event, passes) = (EventId::parse(&event)?, house.cluster.passes());
    let visitor = setup::client(&house.cluster.endpoints[0], None)?;
    let join = async |number: u32| {
        let person = passes.person(event, Subject::Partner(&number.to_string()));
        let fan = visitor.with_pass(&passes.issue(event, Pass::Partner(person)));
        post(&fan, &format!("{path}/join"), json!({})).await
    };
    house.once("as many people as orders join a queue", for_each(house.orders, join)).await?;
    let status = async |_| Ok(house.admin.get(&format!("{path}/status")).await?);
    house.sample("the state of that queue", status).await
}

async fn waiting_list(house: &House<'_>) -> anyhow::Result<()> {
    let event = format!("/event/{}", setup::put_on_sale(&house.admin, SAMPLES as u32, 0).await?);
    let seats = Vec::from_iter(0..SAMPLES);
    let block = async |action: &str, seats: &[usize]| {
        let body = json!({"seats": seats, "action": action, "reason": "Benchmark"});
        post(&house.admin, &format!("{event}/block"), body).await
    };
    block("block", &seats).await?;

    let join = async |_| {
        let fan = house.admin.with_token(&house.cluster.buyer(Role::Customer)?.token);
        post(&fan, &format!("{event}/waitlist"), json!({"quantity": 1})).await
    };
    house
        .once("as many people as orders join a waiting list", for_each(house.orders, join))
        .await?;
    let release = async |at: usize| block("unblock", &[at]).await;
    house.sample("a seat comes back, and is offered to that list", release).await
}
