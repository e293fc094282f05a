//! Common operations over HTTP: put an event on sale, hold seats, pay, list tickets. The request
//! bodies and response fields of these calls are known only here.

use std::time::{Duration, Instant};

use boxoffice_bench::booking::verify;
use boxoffice_bench::seating_plan;
use serde_json::{Value, json};

use crate::dates::dated;
use crate::http::{Client, Reply, TIMEOUT, new_key};

/// The provider's token of a card that always succeeds.
pub const CARD_THAT_PAYS: &str = "pm_test_ok";

/// The terms of a test event.
#[derive(Clone, Debug)]
pub struct Terms {
    pub name: String,
    /// The number of seats.
    pub seats: u32,
    /// The price of each seat, in cents.
    pub price: u64,
    /// The maximum number of tickets per user; 0 = no limit.
    pub per_user_limit: u32,
    /// The TTL of holds, in seconds.
    pub hold_ttl_s: u64,
    /// Further fields of the event.
    pub more: Value,
}

impl Terms {
    /// A free event with this number of seats.
    pub fn free(seats: u32) -> Self {
        Self {
            name: "An Evening of Tests".into(),
            seats,
            price: 0,
            per_user_limit: 0,
            hold_ttl_s: 480,
            more: json!({}),
        }
    }

    /// The same event with a price.
    pub fn priced(self, price: u64) -> Self {
        Self { price, ..self }
    }
}

/// Creates a venue with a seating plan. Returns its id.
pub async fn build_venue(coordinator: &Client, seats: u32) -> String {
    let venue = json!({
        "name": "Test Hall",
        "city": "Testville",
        "country": "DE",
        "time_zone": "Europe/Berlin",
    });
    let venue = coordinator.post("/venue", &venue).await.expect(201);
    let venue = id(&venue);
    let plan = coordinator.post(&format!("/venue/{venue}/plan"), &seating_plan::plan(seats)).await;
    assert!(matches!(plan.status, 200 | 201), "{}", plan.text);
    venue
}

/// A start for an event whose doors are open already.
pub fn in_an_hour() -> String {
    format!("{:.0}", jiff::Timestamp::now() + jiff::SignedDuration::from_hours(1))
}

/// The body of a request that creates an event.
pub fn event_body(venue: &str, terms: &Terms) -> Value {
    let mut body = json!({
        "name": terms.name,
        "description": "Made by a test.",
        "category": "test",
        "venue": venue,
        "starts_at": dated("YYYY-05-01T19:30:00Z"),
        "allow_overlap": true,
        "currency": "EUR",
        "prices": [terms.price],
        "per_user_limit": terms.per_user_limit,
        "abandoned_holds_max": 0,
        "hold_ttl_s": terms.hold_ttl_s,
    });
    for (name, value) in terms.more.as_object().into_iter().flatten() {
        body[name] = value.clone();
    }
    body
}

/// Creates a venue and an event. Returns the event's id once it is on sale.
pub async fn put_on_sale(coordinator: &Client, terms: &Terms) -> String {
    let venue = build_venue(coordinator, terms.seats).await;
    let event = post_until_done(coordinator, "/event", &new_key(), &event_body(&venue, terms))
        .await
        .expect(201);
    id(&event)
}

/// Holds seats by their indexes.
pub async fn hold(buyer: &Client, event: &str, seats: &[u32]) -> Reply {
    buyer.post(&format!("/event/{event}/hold"), &json!({"seats": seats})).await
}

/// Sends a single request to hold seats.
pub async fn try_hold(buyer: &Client, event: &str, seats: &[u32]) -> reqwest::Result<Reply> {
    buyer.try_post(&format!("/event/{event}/hold"), &new_key(), &json!({"seats": seats})).await
}

/// Pays a hold with a card that succeeds, and waits until the payment is decided.
pub async fn pay(buyer: &Client, event: &str, hold: &str) -> Reply {
    pay_with(buyer, &format!("/event/{event}/hold/{hold}"), CARD_THAT_PAYS).await
}

/// Pays a hold, and waits until the payment is decided or the buyer has to go to their bank.
pub async fn pay_with(buyer: &Client, path: &str, method: &str) -> Reply {
    post_until_done(buyer, &format!("{path}/pay"), &new_key(), &json!({"payment_method": method}))
        .await
}

/// Sends a POST request, and repeats it with the same key while the response is 202: on a slow
/// machine, a node may respond before the operation is complete. A response that sends the buyer to
/// their bank also counts as complete.
///
/// # Panics
/// When the operation takes too long.
pub async fn post_until_done(client: &Client, path: &str, key: &str, body: &Value) -> Reply {
    eventually(&format!("the end of POST {path}"), TIMEOUT, async || {
        let reply = client.post_with(path, key, body).await;
        let is_under_way = reply.status == 202 && reply.body["next_action"]["url"].is_null();
        (!is_under_way).then_some(reply)
    })
    .await
}

/// Holds a seat and pays for it. Returns the order.
pub async fn buy(buyer: &Client, event: &str, seat: u32) -> Value {
    let held = hold(buyer, event, &[seat]).await.expect(201);
    let paid = pay(buyer, event, &id(&held)).await;
    assert!(matches!(paid.status, 200 | 201), "{}", paid.text);
    paid.body
}

/// Repeats a POST request with the same key, on one node after the other, until the outcome is
/// definite.
///
/// # Panics
/// When that takes too long.
pub async fn post_until_definite(
    client: &Client,
    urls: &[String],
    path: &str,
    body: &Value,
) -> Reply {
    let key = new_key();
    let since = Instant::now();
    for url in urls.iter().cycle() {
        match client.moved_to(url).try_post(path, &key, body).await {
            Ok(reply) if !reply.is_retryable() => return reply,
            other => {
                assert!(
                    since.elapsed() < TIMEOUT,
                    "POST {path} has no definite outcome: {other:?}"
                );
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        }
    }
    unreachable!("the list of nodes is not empty")
}

/// An object's id.
///
/// # Panics
/// When it has none.
pub fn id(object: &Value) -> String {
    object["id"].as_str().unwrap_or_else(|| panic!("no id in {object}")).to_owned()
}

/// Waits until an order's money is captured. A full refund before that only cancels the payment:
/// the provider gets no refund, which could fail or be listed.
pub async fn await_capture(client: &Client, order: &Value) {
    let path = format!("/order/{}", id(order));
    let is_captured =
        async || (client.get(&path).await.body["payment"] == "captured").then_some(());
    eventually("the capture", TIMEOUT, is_captured).await;
}

/// The states of an event's seats, from a linearizable read: 0 free, 1 held, 2 sold, 3 not for
/// sale.
pub async fn seat_states(client: &Client, event: &str, seats: u32) -> Vec<u8> {
    let map =
        client.get(&format!("/event/{event}/seat?consistency=linearizable")).await.expect(200);
    states_of(&map, seats)
}

/// The sale round of an event, from a linearizable read.
///
/// # Panics
/// When the event is unknown.
pub async fn sale_round(client: &Client, event: &str) -> Value {
    let seats = client.get(&format!("/event/{event}/seat?consistency=linearizable")).await;
    seats.expect(200)["sale_round"].clone()
}

/// The states of the seats in a seat map.
///
/// # Panics
/// When the map is not valid.
pub fn states_of(map: &Value, seats: u32) -> Vec<u8> {
    verify::states(map, seats as usize).unwrap_or_else(|error| panic!("{error}: {map}"))
}

/// All tickets of a user, and whether the list is complete. Repeats the request for a while until
/// it is.
pub async fn tickets(buyer: &Client) -> (Vec<Value>, bool) {
    let since = Instant::now();
    loop {
        let listed = tickets_now(buyer).await;
        if listed.1 || since.elapsed() > TIMEOUT {
            return listed;
        }
    }
}

/// Reads all pages once.
async fn tickets_now(buyer: &Client) -> (Vec<Value>, bool) {
    let mut found = Vec::new();
    let mut complete = true;
    let mut path = "/user/ticket?limit=100".to_owned();
    loop {
        let page = buyer.get(&path).await.expect(200);
        found.extend(page["data"].as_array().expect("a list").iter().cloned());
        complete &= page["complete"] != false;
        match page["next_cursor"].as_str() {
            Some(cursor) => path = format!("/user/ticket?limit=100&cursor={cursor}"),
            None => return (found, complete),
        }
    }
}

/// The entry of a group in a node's `/status`.
///
/// # Panics
/// When there is none.
pub fn group(status: &Value, group: u32) -> &Value {
    let groups = status["groups"].as_array().unwrap_or_else(|| panic!("no groups in {status}"));
    groups
        .iter()
        .find(|line| line["group"] == group)
        .unwrap_or_else(|| panic!("no group {group} in {status}"))
}

/// Whether a node leads a group, according to its `/status`.
pub fn leads(status: &Value, number: u32) -> bool {
    group(status, number)["role"] == "leader"
}

/// The index that a node has applied in a group, according to its `/status`.
///
/// # Panics
/// When the status has none.
pub fn applied(status: &Value, number: u32) -> u64 {
    group(status, number)["applied"].as_u64().expect("an index")
}

/// Brings an event forward, so that it starts in a few seconds. The start must still be in the
/// future when the request arrives, so a slow machine gets a later one.
///
/// # Panics
/// When the request is refused for another reason.
pub async fn start_soon(staff: &Client, event: &str) {
    let mut ahead = Duration::from_secs(2);
    loop {
        let body = json!({"starts_at": format!("{:.0}", jiff::Timestamp::now() + ahead)});
        let since = Instant::now();
        let reply = staff.post(&format!("/event/{event}/postpone"), &body).await;
        let was_slow = since.elapsed() > ahead / 4;
        if !was_slow || reply.body["errors"][0]["code"] != "in_the_past" {
            let _ = reply.expect(200);
            return;
        }
        ahead *= 2;
    }
}

/// Checks that an operation can complete within a time. Only the fastest of several attempts
/// counts, because the machine may be slow in any of them. An operation that waits or is expensive
/// is slow in all.
///
/// # Panics
/// When every attempt takes longer. `what` describes the operation.
pub async fn assert_quick(what: &str, within: Duration, mut attempt: impl AsyncFnMut()) {
    const TRIES: usize = 10;
    let mut quickest = Duration::MAX;
    for _ in 0..TRIES {
        let since = Instant::now();
        attempt().await;
        quickest = quickest.min(since.elapsed());
        if quickest < within {
            println!("{what} took {quickest:?}");
            return;
        }
    }
    panic!("{what} took {quickest:?} at best, of {within:?}");
}

/// Repeats `ask` until it returns a value.
///
/// # Panics
/// When there is none in time. `what` describes the expected event.
pub async fn eventually<T>(
    what: &str,
    timeout: Duration,
    mut ask: impl AsyncFnMut() -> Option<T>,
) -> T {
    let since = Instant::now();
    loop {
        if let Some(response) = ask().await {
            return response;
        }
        assert!(since.elapsed() < timeout, "waited {timeout:?} for: {what}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// The events of the console's list that fit.
pub async fn managed_events(staff: &Client, fits: impl Fn(&Value) -> bool) -> Vec<Value> {
    let mut found = Vec::new();
    let mut cursor = String::new();
    loop {
        let page =
            staff.get(&format!("/user/event?when=upcoming&limit=100{cursor}")).await.expect(200);
        found.extend(
            page["data"].as_array().into_iter().flatten().filter(|event| fits(event)).cloned(),
        );
        let Some(next) = page["next_cursor"].as_str() else { return found };
        cursor = format!("&cursor={next}");
    }
}

/// Changes fields of the current version of an event.
pub async fn change(staff: &Client, event: &str, fields: &Value) -> Reply {
    let path = format!("/event/{event}");
    let current = staff.get(&format!("{path}?consistency=linearizable")).await.expect(200);
    let request = staff
        .request("PATCH", &path)
        .header("If-Match", format!("\"{}\"", current["version"]))
        .header("Idempotency-Key", new_key());
    staff.send(request.json(fields)).await.expect("a response")
}
