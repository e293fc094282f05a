//! Bundles and single tickets for the same seats, with dates on every shard.
//!
//! Clients work in teams. The first of a team is its organiser, and runs one season after the
//! other: it publishes the dates and their bundle, gives seats back, may cancel a date, and ends
//! the bundle's sale. Meanwhile, the whole team buys, refunds, returns single dates and moves
//! subscribers. So loans begin, shrink and end during the whole run.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use futures::future::{BoxFuture, try_join_all};
use reqwest::Method;
use serde_json::{Value, json};

use super::buyer::{Buyer, Shared};
use super::exchange::{card, post, value};
use super::sale::{SETTLE, read, read_all};
use super::seat::{Behaviour, states};
use super::setup::{self, Person};
use super::{ValueOf, Work};
use crate::check::bundles::{self, Books, SOLD_TWICE, Sale};
use crate::check::{self, Counts, Verdict};
use crate::client::{CallResult, Reply, Request};
use crate::history::{BOOKS, operations};
use crate::provider::Provider;
use crate::run::Plan;
use crate::shard::Shard;

const SEATS: u64 = 16;
/// A bundle asks for the seats below this index.
const BUNDLE_SEATS: u64 = 12;
const DATES_MIN: usize = 3;
/// In cents. It is a prime, so its parts are always rounded.
const BUNDLE_PRICE: u64 = 10_007;
/// That of the first date. Each later one costs [`PRICE_STEP`] more, so the weights differ.
const SINGLE_PRICE: u64 = 4_000;
const PRICE_STEP: u64 = 700;
/// The minimum, because a hold that a fault has orphaned delays the return.
const HOLD_TTL: Duration = Duration::from_secs(120);
const CARDS: [&str; 6] = ["ok", "ok", "ok", "ok", "processing", "capture_fails"];
const TEAM_SIZE: u64 = 4;
/// The organiser's turns as a buyer between two stages of a season.
const STAGE_TURNS: u64 = 3;
/// After this many turns, the organiser leaves an unfinished return to the final check.
const RETURN_TURNS_MAX: u64 = 20;
const END_ATTEMPTS_MAX: u64 = 600;
const DAY_S: u64 = 86_400;

pub struct Seasons {
    /// It only names the group whose leader the faults hit.
    event: String,
    venue: String,
    coordinator: String,
    /// One for each client.
    people: Vec<Person>,
    shards: u64,
    /// Oldest first.
    all: Mutex<Vec<Arc<Season>>>,
    /// Why an organiser could not go on. It ends the run.
    failure: OnceLock<anyhow::Error>,
}

struct Season {
    team: u64,
    /// Earliest first.
    dates: Vec<String>,
    /// Single seats are on sale before it exists.
    bundle: OnceLock<String>,
}

struct Client {
    seasons: Arc<Seasons>,
    buyer: Buyer,
    number: u64,
    habits: Behaviour,
    /// Its orders that it has not tried to refund, each with its seats. Oldest first.
    orders: Vec<(Value, Vec<u64>)>,
}

impl Seasons {
    pub async fn open(shared: &Arc<Shared>, plan: &Plan) -> anyhow::Result<Self> {
        let Shared { cluster, http, .. } = &**shared;
        let coordinator = cluster.token("coordinator", None)?;
        let mut people = Vec::new();
        for number in 0..plan.clients {
            people.push(setup::person(cluster, http, &format!("buyer-{number}")).await?);
        }
        Ok(Self {
            event: setup::event(cluster, http, &coordinator, "The Preview", 1, 0).await?,
            venue: setup::venue(cluster, http, &coordinator, "The Season", SEATS).await?,
            coordinator,
            people,
            shards: plan.shards,
            all: Mutex::default(),
            failure: OnceLock::new(),
        })
    }

    fn all(&self) -> Vec<Arc<Season>> {
        self.all.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    async fn read(&self, shared: &Shared, path: &str) -> anyhow::Result<Reply> {
        read(shared, &format!("{path}?consistency=linearizable"), Some(&self.coordinator)).await
    }

    async fn sale(&self, shared: &Shared, event: &str) -> anyhow::Result<Sale> {
        let map = self.read(shared, &format!("/event/{event}/seat")).await?;
        let group = map.position.context("the seat map has no revision")?.group;
        let shard = Shard::all(self.shards).position(|shard| shard.holds(group.into()));
        Ok(Sale {
            event: event.into(),
            shard: shard.context("no shard has the event's group")?,
            is_cancelled: map.body["sale"] == "cancelled",
            orders: read_all(shared, &format!("/event/{event}/order"), &self.coordinator).await?,
            tickets: read_all(shared, &format!("/event/{event}/ticket"), &self.coordinator).await?,
            seats: states(&map.body).context("the seat map has no states")?,
        })
    }

    async fn books(&self, shared: &Shared) -> anyhow::Result<Books> {
        if let Some(error) = self.failure.get() {
            bail!("cannot run a season: {error:#}");
        }
        let mut seasons = Vec::new();
        for season in self.all() {
            let Some(bundle) = season.bundle.get() else { continue };
            let dates = Vec::from_iter(season.dates.iter().map(|date| self.sale(shared, date)));
            seasons.push(bundles::Season {
                is_ended: is_ended(&self.read(shared, &format!("/event/{bundle}")).await?.body),
                bundle: self.sale(shared, bundle).await?,
                dates: try_join_all(dates).await?,
                weights: (0..season.dates.len()).map(single_price).collect(),
            });
        }
        Ok(Books { seasons, intents: Provider::of(&shared.cluster)?.ledger().await? })
    }

    async fn balance(&self, shared: &Shared) -> anyhow::Result<Verdict> {
        let since = Instant::now();
        let ops = operations(&shared.recorder.records());
        loop {
            let books = self.books(shared).await?;
            let verdict = bundles::check(&books, &ops);
            let is_final = verdict.is_valid() || verdict.counts.contains_key(SOLD_TWICE);
            if is_final || since.elapsed() > HOLD_TTL + SETTLE {
                shared.record_read(BOOKS, books);
                return Ok(check::ledger::check_payments(&shared.cluster).await);
            }
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
    }
}

impl Work for Seasons {
    fn event(&self) -> &str {
        &self.event
    }

    fn client(
        self: Arc<Self>,
        shared: Arc<Shared>,
        number: u64,
        habits: Behaviour,
    ) -> BoxFuture<'static, ()> {
        let buyer = Buyer::bound(&shared, number, &habits);
        Box::pin(Client { seasons: self, buyer, number, habits, orders: Vec::new() }.run())
    }

    fn value(&self) -> ValueOf {
        value
    }

    fn preview<'a>(&'a self, shared: &'a Shared) -> BoxFuture<'a, anyhow::Result<Counts>> {
        Box::pin(async move {
            let books = self.books(shared).await?;
            Ok(bundles::check(&books, &operations(&shared.recorder.records())).counts)
        })
    }

    fn end<'a>(&'a self, shared: &'a Arc<Shared>) -> BoxFuture<'a, anyhow::Result<Verdict>> {
        Box::pin(self.balance(shared))
    }
}

impl Client {
    async fn run(mut self) {
        while !self.is_stopped() {
            if !self.number.is_multiple_of(TEAM_SIZE) {
                self.shop(1).await;
            } else if let Err(error) = self.organise().await {
                let _ = self.seasons.failure.set(error);
                return;
            }
        }
    }

    fn is_stopped(&self) -> bool {
        self.habits.stop.load(Relaxed)
    }

    /// Runs one season. The end of the run leaves its loans as they are.
    async fn organise(&mut self) -> anyhow::Result<()> {
        let dates = self.publish_dates().await?;
        let team = self.number / TEAM_SIZE;
        let season = Arc::new(Season { team, dates, bundle: OnceLock::new() });
        self.seasons.all.lock().unwrap_or_else(PoisonError::into_inner).push(season.clone());

        // The first date cannot lend these seats, so the others lend a surplus.
        self.buy(&season.dates[0], &[3, 7]).await;
        let seats = Vec::from_iter(0..BUNDLE_SEATS);
        let body = json!({
            "name": "The Season",
            "prices": [BUNDLE_PRICE],
            "per_user_limit": 0,
            "abandoned_holds_max": 0,
            "hold_ttl_s": HOLD_TTL.as_secs(),
            "bundle": {"dates": season.dates, "seats": seats, "until": setup::time_in(90 * DAY_S)},
        });
        let bundle = self.publish(&body).await?;
        let bundle = season.bundle.get_or_init(|| bundle);
        self.shop(STAGE_TURNS).await;

        for _ in 0..2 {
            let seats = [self.buyer.draw.below(BUNDLE_SEATS)];
            let path = format!("/event/{bundle}/give-back");
            let body = json!({"seats": seats});
            post(&mut self.buyer, "give_back", &self.seasons.coordinator, path, body).await;
            // It races with the seat on its way to the dates.
            let date = self.buyer.draw.pick(&season.dates);
            self.buy(date, &seats).await;
        }
        if self.buyer.draw.chance(70) {
            let path = format!("/event/{}/cancel", self.buyer.draw.pick(&season.dates));
            post(&mut self.buyer, "cancel", &self.seasons.coordinator, path, json!({})).await;
        }
        self.shop(STAGE_TURNS).await;

        self.end_sale(bundle).await?;
        for _ in 0..RETURN_TURNS_MAX {
            let path = format!("/event/{bundle}/bundle");
            if self.is_stopped() || self.read(&path).await?["phase"] == "returned" {
                break;
            }
            self.shop(1).await;
        }
        self.shop(STAGE_TURNS).await;
        Ok(())
    }

    /// The cluster chooses the group of an event, so this adds dates until every shard has one.
    async fn publish_dates(&mut self) -> anyhow::Result<Vec<String>> {
        let mut dates = Vec::new();
        let mut shards = BTreeSet::new();
        let wanted = self.seasons.shards.min(self.buyer.shared.cluster.groups().events);
        while dates.len() < DATES_MIN || (shards.len() as u64) < wanted {
            let price = single_price(dates.len());
            let mut body = setup::event_body("A Date", &self.seasons.venue, price);
            body["starts_at"] = setup::time_in((100 + dates.len() as u64) * DAY_S).into();
            let date = self.publish(&body).await?;
            shards.insert(self.seasons.sale(&self.buyer.shared, &date).await?.shard);
            dates.push(date);
        }
        Ok(dates)
    }

    /// Returns the event's id once its group has it. The catalog may lack a quorum for as long as
    /// the faults go on.
    async fn publish(&mut self, event: &Value) -> anyhow::Result<String> {
        let key = format!("event-{}", self.buyer.draw.bits());
        let mut deadline = None;
        loop {
            let node = self.buyer.node();
            let request = Request {
                method: Method::POST,
                base: &self.buyer.shared.cluster.url(node),
                path: "/event",
                token: Some(&self.seasons.coordinator),
                key: Some(&key),
                body: Some(event),
                ..Request::default()
            };
            let result = self.buyer.shared.http.send(&request).await;
            if let CallResult::Definite(reply) = &result
                && reply.status != 202
            {
                return setup::id(reply).with_context(|| format!("POST /event: {}", reply.body));
            }
            let now = Instant::now();
            if self.is_stopped() && now > *deadline.get_or_insert(now + SETTLE) {
                bail!("POST /event: {result:?}");
            }
            self.habits.wait_for_turn(&mut self.buyer.draw).await;
        }
    }

    /// Moves a bundle's `until` to the next seconds. It must be in the future when the request
    /// arrives, so later attempts leave more time.
    async fn end_sale(&mut self, bundle: &str) -> anyhow::Result<()> {
        let path = format!("/event/{bundle}");
        let mut last: Option<CallResult> = None;
        for attempt in 0..END_ATTEMPTS_MAX {
            let event = self.read(&path).await?;
            if self.is_stopped() || is_ended(&event) {
                return Ok(());
            }
            let node = self.buyer.node();
            let request = Request {
                method: Method::PATCH,
                base: &self.buyer.shared.cluster.url(node),
                path: &path,
                token: Some(&self.seasons.coordinator),
                key: Some(&format!("end-{bundle}-{attempt}")),
                body: Some(&json!({"bundle": {"until": setup::time_in(2 + attempt / 10)}})),
                if_match: event["version"].as_u64(),
                ..Request::default()
            };
            last = Some(self.buyer.shared.http.send(&request).await);
            self.shop(1).await;
        }
        bail!("PATCH {path}: {last:?}")
    }

    async fn read(&self, path: &str) -> anyhow::Result<Value> {
        Ok(read(&self.buyer.shared, path, Some(&self.seasons.coordinator)).await?.body)
    }

    /// Buys and refunds in the newest season of its team.
    async fn shop(&mut self, turns: u64) {
        for _ in 0..turns {
            if self.is_stopped() {
                return;
            }
            let team = self.number / TEAM_SIZE;
            match self.seasons.all().iter().rfind(|season| season.team == team) {
                Some(season) => self.turn(season).await,
                None => self.habits.wait_for_turn(&mut self.buyer.draw).await,
            }
        }
    }

    async fn turn(&mut self, season: &Season) {
        if self.buyer.draw.chance(50) {
            self.change_one_date(season).await;
        }
        let draw = &mut self.buyer.draw;
        let (mut event, mut seats) = match season.bundle.get().filter(|_| draw.chance(60)) {
            Some(bundle) => {
                let first = draw.below(BUNDLE_SEATS);
                (bundle.clone(), Vec::from_iter(first..=first + draw.below(2)))
            }
            None => (draw.pick(&season.dates).clone(), vec![draw.below(SEATS)]),
        };

        if let Some((order, freed)) = self.orders.pop_if(|_| draw.chance(30)) {
            let path = format!("/order/{}/refund", order["id"].as_str().unwrap_or_default());
            let body =
                if draw.chance(50) { json!({"tickets": [order["tickets"][0]]}) } else { json!({}) };
            // The next purchase races with the void on its way to the dates.
            seats = freed[..1].to_vec();
            if draw.chance(50) {
                event = order["event"].as_str().unwrap_or_default().into();
            }
            post(&mut self.buyer, "refund", &self.seasons.coordinator, path, body).await;
        }
        if let Some(order) = self.buy(&event, &seats).await {
            self.orders.push((order, seats));
        }
    }

    /// Staff return one date of the client's newest bundle, or move it to another seat there.
    async fn change_one_date(&mut self, season: &Season) -> Option<Value> {
        let bundle = season.bundle.get()?;
        let (order, _) = self.orders.iter().rfind(|(order, _)| order["event"] == *bundle)?;
        let order = order["id"].as_str()?.to_owned();
        let date = self.buyer.draw.pick(&season.dates);
        let (f, path, body) = if self.buyer.draw.chance(25) {
            ("refund", format!("/order/{order}/refund"), json!({"dates": [date]}))
        } else {
            let ticket = self.issued(date, &order).await?;
            let path = format!("/order/{}", ticket["order"].as_str()?);
            let draw = &mut self.buyer.draw;
            if draw.chance(33) {
                ("refund", format!("{path}/refund"), json!({"tickets": [ticket["id"]]}))
            } else {
                // Mostly a seat that is never lent.
                let first = if draw.chance(70) { BUNDLE_SEATS } else { 0 };
                let seats = [first + draw.below(SEATS - first)];
                let body = json!({"tickets": [ticket["id"]], "seats": seats});
                ("move", format!("{path}/seats"), body)
            }
        };
        post(&mut self.buyer, f, &self.seasons.coordinator, path, body).await
    }

    /// A date's ticket for an order of its bundle, if one node has it now.
    async fn issued(&mut self, date: &str, order: &str) -> Option<Value> {
        let node = self.buyer.node();
        let request = Request {
            base: &self.buyer.shared.cluster.url(node),
            path: &format!("/event/{date}/ticket?q={order}"),
            token: Some(&self.seasons.coordinator),
            ..Request::default()
        };
        match self.buyer.shared.http.send(&request).await {
            CallResult::Definite(reply) => reply.body["data"].get(0).cloned(),
            _ => None,
        }
    }

    /// Returns the order, if the response has it. The client's pause is between hold and payment,
    /// so that holds live when loans begin and end.
    async fn buy(&mut self, event: &str, seats: &[u64]) -> Option<Value> {
        let token = &self.seasons.people[self.number as usize].token;
        let path = format!("/event/{event}/hold");
        let body = json!({"seats": seats});
        let held = post(&mut self.buyer, "hold", token, path.clone(), body).await;
        self.habits.wait_for_turn(&mut self.buyer.draw).await;

        let path = format!("{path}/{}/pay", held?["id"].as_str()?);
        let name = *self.buyer.draw.pick(&CARDS);
        let paid = post(&mut self.buyer, "confirm", token, path, card(name)).await;
        paid.filter(|paid| paid["object"] == "order")
    }
}

/// In cents, for the date at this position of its season.
fn single_price(position: usize) -> u64 {
    SINGLE_PRICE + PRICE_STEP * position as u64
}

/// Whether the sale of a bundle, whose dates are months away, was made to end today.
pub fn is_ended(event: &Value) -> bool {
    event["bundle"]["until"].as_str().is_some_and(|until| *until < *setup::time_in(DAY_S))
}
