//! A small on-sale for the tour: the demo's buyers join a queue, are drawn, enter and buy.

use std::time::Duration;

use boxoffice_api::client::{Client, ClientError, text_of};
use boxoffice_ledger::model::merkle::Hash;
use futures::{StreamExt, TryStreamExt, stream};
use jiff::{Timestamp, ToSpan};
use ring::hmac;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::crowd::{Crowd, PAUSE, random_below, seat_map};
use super::shows::Pricing;

const BUYERS: usize = 300;
/// Buyers take two seats on average, so some are left for the visitor.
const SEATS: usize = 800;
/// People who are inside at once. Unoptimised nodes on two cores must keep up with them.
const ACTIVE_MAX: usize = 16;
/// How long a buyer holds seats before paying, at least and at most, in milliseconds.
const THINK_MS: [usize; 2] = [1000, 3000];

/// An event whose queue is open.
pub struct Rush {
    pub event: String,
    /// The demo vouches for people as a partner does, so that nobody needs a mailed code.
    partner_key: hmac::Key,
}

/// Puts a new event on sale, whose prices rise as its seats get scarce.
pub async fn create_event(staff: &Client) -> anyhow::Result<String> {
    let now = Timestamp::now();
    let start = now + (30 * 24).hours();
    let key = |what: &str| format!("rush-{what}-{now}");
    let venue =
        staff.create_venue("Raft Hall", "Berlin", "DE", "Europe/Berlin", &key("venue")).await?;
    let plan = staff.order_plan(&venue, "hall", "Raft Hall", SEATS as u32, &key("plan")).await?;
    let prices: Vec<u64> = (0..plan.levels as u64).rev().map(|level| 3000 + 1500 * level).collect();
    let body = json!({
        "name": "The Quorum: One Night Only",
        "category": "concert",
        "starts_local": start.strftime("%FT20:00").to_string(),
        "venue": venue,
        "currency": "EUR",
        "prices": prices,
        "pricing": Pricing::Scarcity.policies(&prices, start),
    });
    let event = text_of(&staff.post("/event", &body, &key("event")).await?, "id")?;
    seat_map(staff, &event).await?;
    Ok(event)
}

impl Rush {
    /// Creates an event with a queue. Early joining lasts ten seconds.
    pub async fn open(staff: &Client) -> anyhow::Result<Self> {
        let event = create_event(staff).await?;
        let terms = json!({
            "closes_at": Timestamp::now() + 10.seconds(),
            "identities": ["partner", "mail"],
            "active_max": ACTIVE_MAX,
            "rate_max": 500,
            "spread_s": 0,
        });
        staff.post(&format!("/event/{event}/queue"), &terms, &event).await?;
        let status = staff.get(&format!("/event/{event}/queue/status")).await?;
        let key: Hash = text_of(&status, "partner_key")?.parse()?;
        Ok(Self { event, partner_key: hmac::Key::new(hmac::HMAC_SHA256, &key.0) })
    }

    /// The link with which the visitor joins.
    pub fn invitation(&self) -> String {
        format!("/event/{}/wait#name=Visitor&signature={}", self.event, self.sign("Visitor"))
    }

    fn sign(&self, name: &str) -> String {
        let signature = hmac::sign(&self.partner_key, name.as_bytes());
        signature.as_ref().iter().map(|byte| format!("{byte:02x}")).collect()
    }

    /// Returns when every buyer has had their turn.
    ///
    /// # Errors
    /// When buyers were refused, for example because their holds expired in a long outage.
    pub async fn run(&self, crowd: &Crowd) -> anyhow::Result<()> {
        let client = &crowd.client;
        let joins = stream::iter(0..BUYERS).map(|number| self.join(client, number));
        let passes: Vec<String> = joins.buffered(4).try_collect().await?;
        self.wait_until(client, |queue| queue["state"] == "open").await?;

        // After the draw, a repeated join returns the position.
        let mut line = Vec::new();
        for pass in passes {
            let place = self.post(&client.with_pass(&pass), "join", json!({})).await?;
            line.push((place["position"].as_str().map(str::to_owned), pass));
        }
        line.sort();
        let turns = stream::iter(line).map(|(position, pass)| async move {
            self.wait_until(client, |queue| queue["threshold"].as_str() > position.as_deref())
                .await?;
            self.buy(crowd, &pass).await
        });
        let results: Vec<_> = turns.buffer_unordered(ACTIVE_MAX).collect().await;
        let mut errors = results.into_iter().filter_map(Result::err);
        errors.next().map_or(Ok(()), |first| {
            Err(first.context(format!("{} of {BUYERS} buyers got no tickets", 1 + errors.count())))
        })
    }

    /// Returns the buyer's pass.
    async fn join(&self, client: &Client, number: usize) -> anyhow::Result<String> {
        let name = format!("Buyer {number}");
        let proof = json!({"partner": {"name": name, "signature": self.sign(&name)}});
        let pass = text_of(&self.post(client, "pass", proof).await?, "pass")?;
        self.post(&client.with_pass(&pass), "join", json!({})).await?;
        Ok(pass)
    }

    /// Polls the queue's state until it fits, or staff have given up the queue or the sale.
    async fn wait_until(
        &self,
        client: &Client,
        fits: impl Fn(&Value) -> bool,
    ) -> anyhow::Result<()> {
        loop {
            let queue = client.get(&format!("/event/{}/queue", self.event)).await?;
            let is_over = matches!(queue["state"].as_str(), Some("drained" | "removed"))
                || matches!(queue["sale"].as_str(), Some("cancelled" | "closed" | "sold_out"));
            if is_over || fits(&queue) {
                return Ok(());
            }
            sleep(PAUSE).await;
        }
    }

    /// Enters, and buys the buyer's favourite seats, or else the best that are left.
    async fn buy(&self, crowd: &Crowd, pass: &str) -> anyhow::Result<()> {
        let buyer = crowd.buyer().await?.with_pass(pass);
        let buyer =
            buyer.with_pass(&text_of(&self.post(&buyer, "enter", json!({})).await?, "pass")?);
        let quantity = 1 + random_below(3);
        let seats: Vec<u32> = (random_below(SEATS - quantity) as u32..).take(quantity).collect();
        let hold = match buyer.hold(&self.event, &seats, "favourite").await {
            Err(ClientError::Refused { status: 409 | 422, .. }) => {
                let best = json!({"best": {"quantity": quantity, "split": true}});
                let path = format!("/event/{}/hold", self.event);
                serde_json::from_value(buyer.post(&path, &best, "best").await?)?
            }
            held => held?,
        };
        let [least, most] = THINK_MS;
        sleep(Duration::from_millis((least + random_below(most - least)) as u64)).await;
        crowd.pay(&buyer, &self.event, hold).await
    }

    async fn post(&self, client: &Client, step: &str, body: Value) -> Result<Value, ClientError> {
        client.post(&format!("/event/{}/queue/{step}", self.event), &body, step).await
    }
}
