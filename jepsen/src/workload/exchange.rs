//! Exchanges between the dates of a series, which are in different groups. Buyers use two tabs and
//! bad cards, and give the old ticket away while they pay. Half of the dates get cancelled.
//! Buyers also try to exceed their limit, and the number of exchanges in a row.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use reqwest::Method;
use serde_json::{Value, json};

use super::buyer::{Buyer, Outcome, Shared, Write};
use super::sale::{SETTLE, read, read_all};
use super::seat::Behaviour;
use super::setup::{self, Person};
use super::{ValueOf, Work};
use crate::check::{self, Counts, Verdict, exchanges};
use crate::client::Reply;
use crate::history::{BOOKS, operations};
use crate::provider::Provider;
use crate::run::Plan;

const CARDS: [&str; 5] = ["ok", "ok", "processing", "declined", "capture_fails"];
/// The price of a seat on each date, in cents.
const PRICES: [u64; 5] = [4_000, 2_500, 4_000, 5_500, 4_000];
/// The date with a limit of one ticket for each buyer. The others have none.
const LIMITED: usize = 4;
/// One of this many clients exchanges the same ticket again and again.
const REPEATS_EVERY: u64 = 6;

pub struct Series {
    /// They alternate between the two event groups.
    dates: Vec<String>,
    /// One for each client, and then the friend who gets tickets.
    people: Vec<Person>,
    coordinator: String,
    /// When the first two dates are cancelled.
    cancel_at: Instant,
    /// Whether each date has an order. Without one, its cancellation would prove nothing.
    has_orders: [AtomicBool; 4],
}

impl Series {
    pub async fn open(shared: &Arc<Shared>, plan: &Plan) -> anyhow::Result<Self> {
        let Shared { cluster, http, .. } = &**shared;
        let coordinator = cluster.token("coordinator", None)?;
        let venue = setup::venue(cluster, http, &coordinator, "The Run", 900).await?;
        let mut dates = Vec::new();
        for key in 0.. {
            let Some(&price) = PRICES.get(dates.len()) else { break };
            let mut body = setup::event_body("The Run", &venue, price);
            body["per_user_limit"] = u64::from(dates.len() == LIMITED).into();
            body["series"] = "run".into();
            body["exchange"] = json!({"keep_fixed": exchanges::FEE});
            let (by, key) = (Some(&*coordinator), format!("date {key}"));
            let id = setup::id(
                &setup::post_until_definite(cluster, http, by, "/event", &key, &body).await?,
            )?;
            let group = setup::position_of(cluster, &id).await.map(|at| at.group);
            dates.extend((group == Some(1 + dates.len() as u32 % 2)).then_some(id));
        }
        let mut people = Vec::new();
        for number in 0..plan.clients {
            people.push(setup::person(cluster, http, &format!("buyer-{number}")).await?);
        }
        let friend = setup::person(cluster, http, "friend").await?;
        setup::confirm(cluster, http, &friend, "friend").await?;
        people.push(friend);
        Ok(Self {
            dates,
            people,
            coordinator,
            cancel_at: Instant::now() + plan.time / 2,
            has_orders: Default::default(),
        })
    }

    /// Buys a ticket, and tries to exchange it for a date in the other group.
    async fn turn(&self, buyer: &mut Buyer, token: &str) -> Option<()> {
        let from = buyer.draw.below(4) as usize;
        let to = (from + *buyer.draw.pick(&[1, 3])) % 4;
        let old = self.buy(buyer, token, from, None).await?;
        let ticket = old["tickets"][0].as_str()?;
        self.has_orders[from].store(true, Relaxed);
        let mut tabs = Vec::new();
        for _ in 0..=buyer.draw.below(2) {
            tabs.extend(self.hold(buyer, "hold", token, to, Some(ticket)).await);
        }
        for pay in tabs {
            let name = *buyer.draw.pick(&CARDS);
            post(buyer, "confirm", token, pay, card(name)).await;
        }
        let date = from.min(to);
        if date < 2 && self.has_orders[date].load(Relaxed) && Instant::now() > self.cancel_at {
            let path = format!("/event/{}/cancel", self.dates[date]);
            post(buyer, "cancel", &self.coordinator, path, json!({})).await;
        }
        if buyer.draw.chance(40) {
            let to = json!({"to": "friend@example.com"});
            post(buyer, "offer", token, format!("/user/ticket/{ticket}/transfer"), to).await?;
            let path = format!("/user/transfer/{ticket}/accept");
            post(buyer, "accept", &self.people.last()?.token, path, json!({})).await;
        }
        Some(())
    }

    /// Exchanges a ticket once more than is allowed, between the dates that are never cancelled.
    async fn repeat(&self, buyer: &mut Buyer, token: &str, stop: &AtomicBool) -> Option<()> {
        let mut order = self.buy(buyer, token, 2, None).await?;
        for number in 0..=exchanges::IN_A_ROW_MAX {
            let ticket = order["tickets"][0].as_str()?.to_owned();
            order = self.buy(buyer, token, 3 - number % 2, Some(&ticket)).await?;
            let path = format!("/order/{}", order["id"].as_str()?);
            while order["replaces"]["state"] == "pending" && !stop.load(Relaxed) {
                tokio::time::sleep(Duration::from_millis(200)).await;
                order = read(&buyer.shared, &path, Some(token)).await.ok()?.body;
            }
        }
        Some(())
    }

    /// Buys the one ticket that a date allows, and asks for another in exchange.
    async fn exceed_limit(&self, buyer: &mut Buyer, token: &str) -> Option<()> {
        let old = self.buy(buyer, token, LIMITED, None).await?;
        let ticket = old["tickets"][0].as_str()?;
        self.hold(buyer, exchanges::HOLD_OVER_LIMIT, token, LIMITED, Some(ticket)).await.map(drop)
    }

    /// Pays for one seat with a good card. Returns the order, if the response has it.
    async fn buy(
        &self,
        buyer: &mut Buyer,
        token: &str,
        date: usize,
        replaces: Option<&str>,
    ) -> Option<Value> {
        let pay = self.hold(buyer, "hold", token, date, replaces).await?;
        post(buyer, "confirm", token, pay, card("ok"))
            .await
            .filter(|paid| paid["object"] == "order")
    }

    /// Holds one seat, as the operation `f`. Returns the path for its payment.
    async fn hold(
        &self,
        buyer: &mut Buyer,
        f: &'static str,
        token: &str,
        date: usize,
        replaces: Option<&str>,
    ) -> Option<String> {
        let path = format!("/event/{}/hold", self.dates[date]);
        let mut body = json!({"best": {"quantity": 1}});
        if let Some(ticket) = replaces {
            body["replaces"] = json!([ticket]);
        }
        let held = post(buyer, f, token, path.clone(), body).await?;
        Some(format!("{path}/{}/pay", held["id"].as_str()?))
    }

    async fn books(&self, shared: &Shared) -> anyhow::Result<exchanges::Books> {
        let (mut orders, mut tickets) = (Vec::new(), Vec::new());
        for date in &self.dates {
            for (all, kind) in [(&mut orders, "order"), (&mut tickets, "ticket")] {
                all.extend(
                    read_all(shared, &format!("/event/{date}/{kind}"), &self.coordinator).await?,
                );
            }
        }
        let intents = Provider::of(&shared.cluster)?.ledger().await?;
        let prices = self.dates.iter().cloned().zip(PRICES).collect();
        Ok(exchanges::Books { orders, tickets, intents, prices })
    }

    async fn balance(&self, shared: &Shared) -> anyhow::Result<Verdict> {
        let since = Instant::now();
        let ops = operations(&shared.recorder.records());
        loop {
            let books = self.books(shared).await?;
            if exchanges::is_settled(&exchanges::check(&books, &ops)) || since.elapsed() > SETTLE {
                shared.record_read(BOOKS, books);
                return Ok(check::ledger::check_payments(&shared.cluster).await);
            }
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
    }
}

impl Work for Series {
    fn event(&self) -> &str {
        &self.dates[2]
    }

    fn client(
        self: Arc<Self>,
        shared: Arc<Shared>,
        number: u64,
        habits: Behaviour,
    ) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            let mut buyer = Buyer::bound(&shared, number, &habits);
            let token = &self.people[number as usize].token;
            self.exceed_limit(&mut buyer, token).await;
            while !habits.stop.load(Relaxed) {
                if number % REPEATS_EVERY == 1 {
                    self.repeat(&mut buyer, token, &habits.stop).await;
                } else {
                    self.turn(&mut buyer, token).await;
                }
                habits.wait_for_turn(&mut buyer.draw).await;
            }
        })
    }

    fn value(&self) -> ValueOf {
        value
    }

    fn preview<'a>(&'a self, shared: &'a Shared) -> BoxFuture<'a, anyhow::Result<Counts>> {
        Box::pin(async move {
            let books = self.books(shared).await?;
            Ok(exchanges::check(&books, &operations(&shared.recorder.records())).counts)
        })
    }

    fn end<'a>(&'a self, shared: &'a Arc<Shared>) -> BoxFuture<'a, anyhow::Result<Verdict>> {
        Box::pin(self.balance(shared))
    }
}

pub(super) fn card(name: &str) -> Value {
    json!({"payment_method": format!("pm_test_{name}")})
}

/// Sends a write, and records its path and body. Returns the body of a successful response.
pub(super) async fn post(
    buyer: &mut Buyer,
    f: &'static str,
    token: &str,
    path: String,
    body: Value,
) -> Option<Value> {
    let write = Write {
        f,
        asked: json!({"path": path, "body": body}),
        method: Method::POST,
        path,
        key: format!("{f}-{}", buyer.draw.below(1 << 60)),
        body,
        token: token.into(),
        if_match: None,
        pass: None,
    };
    match buyer.write(write.clone(), |reply| value(&write, reply)).await {
        Outcome::Reply(reply) if reply.status < 300 => Some(reply.body),
        _ => None,
    }
}

pub(super) fn value(write: &Write, reply: &Reply) -> Result<Value, (String, Value)> {
    match (reply.status, write.f) {
        (..300, _) => Ok(json!({"object": reply.body["object"], "id": reply.body["id"]})),
        (402 | 409 | 410 | 503, _) | (404, "accept") => {
            Err((reply.code().into(), json!({"reason": reply.body["reason"]})))
        }
        (status, f) => Err((format!("unexpected {status} to {f}: {}", reply.code()), Value::Null)),
    }
}
