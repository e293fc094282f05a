//! One address can make the cluster store, mail and ask of the provider only what
//! `docs/security.md` says, and keeps nobody else out.

mod attacks;
mod typed_text;

use std::time::Duration;

use boxoffice_bench::mail_server::Behaviour;
use boxoffice_cluster_config::file::Limits;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::Options;
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD, new_email};
use boxoffice_tests::queue::code_in;
use boxoffice_tests::shop;
use futures::{StreamExt, stream};
use serde_json::json;

use super::crowds::{self, Audience, CodeRoute, Customer};
use super::house::{HOUR, House};
use attacks::{Attack, Stranger, VICTIM};

/// What one address without any proof may cause in a day.
const EMAILS_MAX: usize = 150;
const STATE_BYTES_MAX: u64 = 2_000_000;

/// The sessions that an account may have beside its first.
const FURTHER_SESSIONS: u32 = 15;
const WRONG_PASSWORDS_PER_DAY: u64 = 20 + 3 * 24 * 60;

/// Every hour, the stranger uses up all that has refilled. The day passes only for the limits, so
/// the ledger forgets nothing, and his state at the end is its peak.
#[tokio::test]
#[ignore = "long campaign"]
async fn crowds_are_served_for_a_day_beside_a_patient_stranger() {
    let _permit = permit(Load::Heavy);
    let Some(house) = House::start_with_clock().await else { return };
    let address = house.neighbour(0);
    let mut stranger = Stranger::new(&house, &address).await;
    let mut others_bytes = house.state_bytes().await;
    stranger.call_every_route().await;
    stranger.run(Attack::Account).await.expect("an account");
    let sessions_bytes = growth(&house, &mut stranger, Attack::Session, FURTHER_SESSIONS).await;
    let guess_bytes = growth(&house, &mut stranger, Attack::WrongPassword, 10).await / 10;

    let mut bytes = 0;
    for hour in 0..=24_u32 {
        house.cluster.refill_for((hour * HOUR).saturating_sub(house.cluster.refill_time()));
        stranger.use_up(&Attack::CHARGED).await;
        if hour == 0 {
            let calls = house.cluster.provider().calls().await;
            assert!((15..=48).contains(&calls), "{calls} calls for the first declines");
        }
        if hour.is_multiple_of(8) {
            bytes = house.state_bytes().await.saturating_sub(others_bytes);
            println!("after {hour} hours: {bytes} bytes");
            // His guesses leave no state, so all that is added now belongs to the crowd.
            let guesses = crowds::guess_codes(&address, &house.event, CodeRoute::Read);
            tokio::join!(Box::pin(serve_crowd(&house, hour)), guesses);
            others_bytes = house.state_bytes().await.saturating_sub(bytes);
        }
    }

    let customers = Customer::five(&house).await;
    house.skip_to_tomorrow().await;
    crowds::test_cards(&house).await;
    crowds::customers_pay(&house, &customers, &house.neighbour(6)).await;

    // Hashing a password for every guess, and every session of every account, would take minutes.
    bytes += sessions_bytes * (stranger.accounts - 1) + guess_bytes * WRONG_PASSWORDS_PER_DAY;
    // His e-mails were sent before those of the last crowd.
    let emails = house.mail.take_arrivals().iter().filter(|(to, _)| to.starts_with(VICTIM)).count();
    println!(
        "in a day: {emails} e-mails, and {bytes} bytes with {} full accounts",
        stranger.accounts
    );
    assert!((EMAILS_MAX / 5..=EMAILS_MAX).contains(&emails), "{emails} e-mails");
    assert!((STATE_BYTES_MAX / 5..=STATE_BYTES_MAX).contains(&bytes), "{bytes} bytes");
}

async fn serve_crowd(house: &House, hour: u32) {
    match hour {
        0 => crowds::pupils_register_and_log_in(&house.neighbour(1)).await,
        8 => crowds::members_buy_with_links(house, &house.neighbour(2), 60).await,
        16 => crowds::members_buy_with_shared_code(house, &house.neighbour(3), 60).await,
        _ => {
            let audience = Audience::gather(house, 60).await;
            audience.enter_during_flood(house, &house.neighbour(4)).await;
            audience.open_links(&house.neighbour(5)).await;
        }
    }
    serve_fan(house, &house.neighbour(7), 1_900 + hour).await;
}

/// An attack that is always refused would make the day's figures meaningless. Also prints the
/// state that each one leaves, from which the allowances follow.
#[tokio::test]
#[ignore = "long campaign"]
async fn every_attack_works_within_the_allowances() {
    let house = House::start().await;
    let mut stranger = Stranger::new(&house, &house.neighbour(0)).await;
    let others =
        [Attack::Session, Attack::WrongPassword, Attack::RefusedRequest, Attack::LogOutEverywhere];
    let mut before = house.state_bytes().await;
    for attack in Attack::CHARGED.into_iter().chain(others) {
        for _ in 0..5 {
            house.cluster.refill_for(48 * HOUR);
            assert!(stranger.run(attack).await.is_some(), "{attack:?} was refused");
        }
        let after = house.state_bytes().await;
        println!("{attack:?}: {} bytes each", after.saturating_sub(before) / 5);
        before = after;
    }
}

/// An address may send millions of requests a day, which the day's campaign cannot. So a request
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
    stranger.use_up(&[Attack::Guest]).await;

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
    let ask = async { ask_for_code(house, client, &email).await.expect(202) };
    let (_, message) = house.with_email(&email, ask).await;
    let proof = json!({"email": email, "code": code_in(&message)});
    house.queue.fan(client.clone(), &proof).await.join().await;

    let guest = people::guest(client, &email).await;
    if seat.is_multiple_of(4) {
        let hold = shop::id(&shop::hold(&guest, &house.event, &[seat]).await.expect(201));
        guest.delete(&format!("/event/{}/hold/{hold}", house.event)).await.expect(204);
    }
    shop::buy(&guest, &house.event, seat).await;
}
