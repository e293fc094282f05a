//! One address can make the cluster store, mail and ask of the provider only what
//! `docs/security.md` says, and keeps nobody out once he has left.

mod attacks;
mod typed_text;

use std::time::Duration;

use boxoffice_bench::mail_server::Behaviour;
use boxoffice_cluster_config::file::Limits;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::Options;
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD, new_email};
use boxoffice_tests::shop::{self, Terms};
use futures::{StreamExt, stream};
use serde_json::json;

use super::house::{HOUR, House, MINUTE};
use attacks::{Attack, Stranger, VICTIM, answers};

#[tokio::test]
#[ignore = "long campaign"]
async fn a_minute_after_a_stranger_has_used_up_all_allowances_a_neighbour_buys() {
    let _permit = permit(Load::Heavy);
    let house = House::start().await;
    let wifi = house.neighbour(0);
    let mut stranger = Stranger::new(&house, &wifi).await;
    stranger.call_every_route().await;
    for attack in [Attack::Account, Attack::FreeOrder].into_iter().chain([Attack::Answers; 10]) {
        stranger.run(attack).await.expect("an allowance");
    }
    // The 15 declines that he has need as many payments.
    stranger.use_up(Attack::AbandonedPayment).await;
    house.cluster.refill_for(Duration::from_secs(90));
    // He goes on until nothing has refilled meanwhile.
    let mut started_at = None;
    while started_at.replace(house.cluster.refill_time()) != Some(house.cluster.refill_time()) {
        for attack in Attack::AGAINST_BUYERS {
            stranger.use_up(attack).await;
        }
    }
    assert_eq!(stranger.limits(), ["decline", "email", "hold", "payment", "promo", "record"]);
    while wifi.get("/event").await.status == 200 {}

    house.cluster.refill_for(MINUTE);
    serve_fan(&house, &wifi, 1_996).await;
    let emails = house.mail.take_arrivals().iter().filter(|(to, _)| to.starts_with(VICTIM)).count();
    let refilled = house.cluster.refill_time().as_secs() as usize / 6;
    assert!(emails <= 200 + refilled, "{emails} e-mails");
}

#[tokio::test]
#[ignore = "campaign"]
async fn refused_answers_cost_nothing() {
    let house = House::start().await;
    let wifi = house.neighbour(0);
    let guest = people::guest(&wifi, &new_email("guest")).await;
    let hold = shop::id(&shop::hold(&guest, &house.event, &[0]).await.expect(201));
    let path = format!("/event/{}/hold/{hold}/answers", house.event);
    for _ in 0..20 {
        guest.put(&path, &answers(110)).await.expect(422);
    }
    serve_fan(&house, &wifi, 1).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn only_the_return_of_free_tickets_needs_an_allowance() {
    let house = House::start().await;
    let wifi = house.neighbour(0);
    let fan = people::guest(&wifi, &new_email("fan")).await;
    let mut refunds = Vec::new();
    for price in [2_000, 0] {
        let terms = Terms { more: json!({"refunds": {"who": "buyer"}}), ..Terms::free(1) };
        let event = shop::put_on_sale(&house.staff, &terms.priced(price)).await;
        refunds.push(format!("/order/{}/refund", shop::id(&shop::buy(&fan, &event, 0).await)));
    }
    Stranger::new(&house, &wifi).await.use_up(Attack::Guest).await;

    fan.post(&refunds[0], &json!({})).await.expect(201);
    fan.post(&refunds[1], &json!({})).await.problem(429, "rate_limited");
    house.cluster.refill_for(Duration::from_secs(2));
    fan.post(&refunds[1], &json!({})).await.expect(201);
}

/// `docs/security.md` has these figures.
#[tokio::test]
#[ignore = "long campaign"]
async fn every_attack_works_and_leaves_bounded_state() {
    const RUNS: u32 = 5;
    let house = House::start().await;
    let mut stranger = Stranger::new(&house, &house.neighbour(0)).await;
    let mut before = house.state_bytes().await;
    for (attack, per_day) in Attack::PER_DAY {
        for _ in 0..RUNS {
            house.cluster.refill_for(48 * HOUR);
            assert!(stranger.run(attack).await.is_some(), "{attack:?} was refused");
        }
        let after = house.state_bytes().await;
        let each = after.saturating_sub(before) / u64::from(RUNS);
        let daily_mb = each * per_day / 1_000_000;
        println!("{attack:?}: {each} bytes each, {daily_mb} MB a day");
        assert!(daily_mb <= 60, "{attack:?}: {daily_mb} MB a day");
        before = after;
    }
}

/// An address may send millions of requests a day, which no test can. So a request
/// must stop leaving lasting state, long before the limit of all requests. Refusals do not: they
/// are kept for 15 minutes.
#[tokio::test]
#[ignore = "long campaign"]
async fn a_stranger_without_allowances_cannot_keep_adding_state() {
    /// Measuring leaves some state too.
    const NOISE_BYTES: u64 = 1_000;
    let _permit = permit(Load::Heavy);
    let house = House::start().await;
    let mut stranger = Stranger::new(&house, &house.neighbour(0)).await;
    stranger.run(Attack::Account).await.expect("an account");
    stranger.use_up(Attack::Guest).await;

    growth(&house, &mut stranger, Attack::LogOutEverywhere, 10).await;
    let bytes = growth(&house, &mut stranger, Attack::LogOutEverywhere, 15).await;
    assert!(bytes <= NOISE_BYTES, "{bytes} bytes");
}

/// The bytes of state that `count` attempts add.
async fn growth(house: &House, stranger: &mut Stranger<'_>, attack: Attack, count: u32) -> u64 {
    let before = house.state_bytes().await;
    for _ in 0..count {
        stranger.run(attack).await;
    }
    house.state_bytes().await.saturating_sub(before)
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_stranger_who_registers_an_address_can_mail_it_nothing() {
    let house = House::start().await;
    let stranger = house.neighbour(0);
    let victim = people::register(&stranger, VICTIM).await;
    let session = people::log_in(&stranger, &victim.email, PASSWORD).await.expect(201);
    let account = people::as_person(&stranger, &session);
    account.post("/key", &json!({"name": "Your refund", "scopes": ["book"]})).await.expect(201);
    for client in [account, people::guest(&stranger, &new_email(VICTIM)).await] {
        client.delete("/session?all=true").await.expect(204);
    }

    // Notices are sent in order.
    serve_fan(&house, &house.elsewhere(1), 0).await;
    let sent = shop::eventually("the tickets", TIMEOUT, async || {
        Some(house.mail.messages().concat()).filter(|sent| sent.contains("Your tickets for"))
    })
    .await;
    assert!(!sent.contains(VICTIM));
}

/// As in `docs/on-sale.md`.
fn raised() -> Options {
    let limits = Limits { address_per_minute: 120_000, ..Limits::default() };
    Options { limits, ..Options::default() }
}

#[tokio::test]
#[ignore = "campaign"]
async fn one_address_cannot_take_all_places_for_codes() {
    let house = House::start_with(raised()).await;
    house.mail.set(Behaviour { latency: Duration::from_secs(20), ..Behaviour::default() });
    let stranger = house.neighbour(0);
    while ask_for_code(&house, &stranger, &new_email(VICTIM)).await.status == 202 {}
    for host in 1..=20 {
        let fan = house.client(&format!("198.51.100.{host}"));
        ask_for_code(&house, &fan, &new_email("fan")).await.expect(202);
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn all_phones_behind_one_carrier_join_and_buy() {
    let _permit = permit(Load::Heavy);
    let house = House::start_with(raised()).await;
    let carrier = house.client("100.64.0.1");
    stream::iter(0..1_500).for_each_concurrent(50, |seat| serve_fan(&house, &carrier, seat)).await;
}

async fn ask_for_code(house: &House, client: &Client, email: &str) -> Reply {
    let path = format!("{}/pass", house.queue.path());
    client.try_post(&path, &new_key(), &json!({"email": email})).await.expect("a response")
}

/// Joins the queue, and buys a seat as a guest. Every fourth person releases a hold first.
async fn serve_fan(house: &House, client: &Client, seat: u32) {
    let email = new_email("fan");
    house.join_queue(client, &email).await;
    let guest = people::guest(client, &email).await;
    if seat.is_multiple_of(4) {
        let hold = shop::id(&shop::hold(&guest, &house.event, &[seat]).await.expect(201));
        guest.delete(&format!("/event/{}/hold/{hold}", house.event)).await.expect(204);
    }
    shop::buy(&guest, &house.event, seat).await;
}
