//! Bundles: one seat for many dates. These tests cover the wiring between groups. The rules are in
//! the ledger's tables.

mod catalog;
mod faults;
mod loans;
mod mail;
mod renewals;
mod restores;
mod returns;
mod steps;
mod subscribers;
mod terms;
mod tickets;

use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use crate::shared::cluster;
use crate::tickets::scan::at_second;

/// The seats of the venue. The bundle asks for the first four.
pub const SEATS: u32 = 8;

/// Dates for 40 euros each, and their bundle for 100.
pub struct Season {
    pub staff: Client,
    pub dates: Vec<String>,
    pub bundle: String,
}

impl Season {
    /// Three dates and a bundle that is on sale. The doors of the first date are open.
    pub async fn on_sale(staff: &Client) -> Self {
        Self::of(staff, dates(staff).await, json!({})).await
    }

    /// Puts a bundle of these dates on sale. `more` adds or replaces fields of its event.
    /// By default, it sells until the first date starts.
    pub async fn of(staff: &Client, dates: Vec<String>, more: Value) -> Self {
        let mut body = json!({
            "name": "The Season",
            "category": "test",
            "prices": [10_000],
            "abandoned_holds_max": 0,
            "bundle": {"dates": dates, "seats": [0, 1, 2, 3]},
        });
        for (name, value) in more.as_object().into_iter().flatten() {
            body[name] = value.clone();
        }
        if body["bundle"]["until"].is_null() {
            body["bundle"]["until"] = first_start(staff, &dates).await.into();
        }
        let season = Self { staff: staff.clone(), bundle: publish(staff, &body).await, dates };
        season.settled("selling").await;
        season
    }

    /// The response to `GET /event/{id}/bundle`.
    pub async fn overview(&self) -> Value {
        self.staff.get(&format!("/event/{}/bundle", self.bundle)).await.expect(200)
    }

    /// The overview, once the bundle is in this phase and all dates have its orders.
    pub async fn settled(&self, phase: &str) -> Value {
        eventually(&format!("a bundle that is {phase}"), TIMEOUT, async || {
            let overview = self.overview().await;
            let is_settled = overview["dates"].as_array()?.iter().all(|date| date["pending"] == 0);
            (is_settled && overview["phase"] == phase).then_some(overview)
        })
        .await
    }

    /// Waits until a buyer's account has a ticket for each date. Returns them in the dates' order.
    pub async fn tickets(&self, buyer: &Client) -> Vec<Value> {
        futures::future::join_all(self.dates.iter().map(|date| ticket(buyer, date))).await
    }

    pub async fn give_back(&self, places: Value) -> Reply {
        self.staff.post(&format!("/event/{}/give-back", self.bundle), &places).await
    }

    /// Waits until each date lends this number of seats and places.
    pub async fn wait_for_loans(&self, count: u32) {
        eventually(&format!("loans of {count}"), TIMEOUT, async || {
            let overview = self.overview().await;
            let mut dates = overview["dates"].as_array()?.iter();
            dates.all(|date| date["loan"]["lent"] == count).then_some(())
        })
        .await;
    }

    /// Moves the end of the bundle's sale to this many seconds from now.
    pub async fn end_in(&self, seconds: i64) {
        eventually("the new end", TIMEOUT, async || {
            let fields = json!({"bundle": {"until": at_second(seconds)}});
            let reply = shop::change(&self.staff, &self.bundle, &fields).await;
            // On a slow machine, a near time may have passed when the request arrives.
            (reply.body["errors"][0]["pointer"] != "/bundle/until").then(|| reply.expect(200))
        })
        .await;
    }
}

/// Three dates at a new venue. The doors of the first are open.
pub async fn dates(staff: &Client) -> Vec<String> {
    let venue = shop::build_venue(staff, SEATS).await;
    let mut dates = Vec::new();
    for start in [&shop::in_an_hour(), dated("YYYY-05-02T19:30:00Z"), dated("YYYY-05-03T19:30:00Z")]
    {
        dates.push(date(staff, &venue, json!({"starts_at": start})).await);
    }
    dates
}

/// The earliest start of these dates.
pub async fn first_start(staff: &Client, dates: &[String]) -> String {
    let events = futures::future::join_all(dates.iter().map(|date| read(staff, date))).await;
    events.iter().map(|event| text(&event["starts_at"])).min().expect("a date").to_owned()
}

/// Puts a date on sale. `more` adds or replaces fields of its event.
pub async fn date(staff: &Client, venue: &str, more: Value) -> String {
    let terms = Terms { more, ..Terms::free(SEATS).priced(4_000) };
    publish(staff, &shop::event_body(venue, &terms)).await
}

/// A date that is over a second after its start. Without an end, its bundle would last for hours.
pub async fn short_date(staff: &Client, venue: &str) -> String {
    let ends_at = dated("YYYY-05-01T19:30:01Z");
    date(staff, venue, json!({"ends_at": ends_at, "entry": {"doors_after_s": 0}})).await
}

/// Waits until a buyer's account has a ticket for a date.
pub async fn ticket(buyer: &Client, date: &str) -> Value {
    eventually(&format!("a ticket for {date}"), TIMEOUT, async || {
        let page = buyer.get("/user/ticket?limit=100").await.body;
        page["data"].as_array()?.iter().find(|ticket| ticket["event"] == date).cloned()
    })
    .await
}

async fn publish(staff: &Client, event: &Value) -> String {
    id(&shop::post_until_done(staff, "/event", &new_key(), event).await.expect(201))
}

async fn read(staff: &Client, event: &str) -> Value {
    staff.get(&format!("/event/{event}?consistency=linearizable")).await.expect(200)
}

async fn cancel(staff: &Client, event: &str) {
    let reason = json!({"reason": "The pitch is flooded."});
    let _ = staff.post(&format!("/event/{event}/cancel"), &reason).await.expect(200);
}

/// Waits for an e-mail of the shared cluster.
async fn email(address: &str, words: &str) -> String {
    cluster().email_with(address, words).await.expect("an e-mail")
}

fn count_emails(address: &str, words: &str) -> usize {
    cluster().emails_to(address).iter().filter(|message| message.contains(words)).count()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("not a text: {value}"))
}

/// The `reason` of a 409.
#[track_caller]
fn reason(reply: Reply) -> Value {
    reply.expect(409)["reason"].take()
}

/// One field of each item in a list.
#[track_caller]
fn each(list: &Value, field: &str) -> Value {
    let items = list.as_array().unwrap_or_else(|| panic!("not a list: {list}"));
    items.iter().map(|item| item[field].clone()).collect()
}
