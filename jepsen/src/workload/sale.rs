//! Purchases with payments: many clients buy seats of one event with cards that succeed, are declined, need the bank's consent, respond
//! slowly or lose responses. At the end, the provider's ledger, the orders, the tickets and the seats are compared.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::Context;
use futures::future::BoxFuture;
use reqwest::Method;
use serde_json::{Value, json};

use super::buyer::{Buyer, Outcome, Shared, Write};
use super::seat::{Behaviour, value};
use super::setup::{self, Person};
use super::{ValueOf, Work};
use crate::check::payments::{self, CARD_WITH_BANK};
use crate::check::{Anomaly, Verdict};
use crate::client::{self, CallResult, Reply, Request};
use crate::draw::Draw;
use crate::run::Plan;

/// The price of a seat, in cents.
const PRICE: u64 = 2_500;
/// The timeout until payments settle after the faults are over.
const SETTLE: Duration = Duration::from_secs(120);
/// How often a buyer looks for the address of the bank's page, and the pause in between.
const BANK_LOOKS: (u32, Duration) = (10, Duration::from_millis(200));

impl Work for Shop {
    fn event(&self) -> &str {
        &self.event
    }

    fn client(self: Arc<Self>, shared: Arc<Shared>, number: u64, habits: Behaviour) -> BoxFuture<'static, ()> {
        Box::pin(self.shop(shared, number, habits))
    }

    fn value(&self) -> ValueOf {
        paid_value
    }

    fn end<'a>(&'a self, shared: &'a Arc<Shared>) -> BoxFuture<'a, anyhow::Result<Verdict>> {
        Box::pin(self.balance(shared))
    }
}

/// The event and its buyers.
pub struct Shop {
    event: String,
    seats: u64,
    people: Vec<Person>,
    coordinator: String,
    /// The holds that buyers tried to pay: the path and the buyer's token.
    tried: Mutex<Vec<(String, String)>>,
    /// The orders that buyers got as the result of a payment.
    acknowledged: Mutex<BTreeSet<String>>,
}

impl Shop {
    /// Puts an event on sale that has enough seats for the run.
    pub async fn open(shared: &Shared, plan: &Plan) -> anyhow::Result<Self> {
        let coordinator = shared.cluster.token("coordinator", None)?;
        let seats = ((plan.time.as_secs_f64() * plan.rate) as u64).clamp(50, 900);
        let event = setup::event(&shared.cluster, &shared.http, &coordinator, "The Whole House", seats, PRICE).await?;
        let mut people = Vec::new();
        for number in 0..plan.clients {
            people.push(setup::person(&shared.cluster, &shared.http, &format!("buyer-{number}")).await?);
        }
        Ok(Self { event, seats, people, coordinator, tried: Mutex::default(), acknowledged: Mutex::default() })
    }

    /// Runs one client until it is stopped.
    async fn shop(self: Arc<Self>, shared: Arc<Shared>, number: u64, habits: Behaviour) {
        let mut buyer = Buyer::new(&shared, Draw::of(habits.seed, "client", number), habits.copies);
        let person = &self.people[number as usize];
        let mut turn = 0;
        while !habits.stop.load(Relaxed) {
            turn += 1;
            self.buy(&mut buyer, person, format!("{number}-{turn}")).await;
            habits.wait_for_turn(&mut buyer.draw).await;
        }
    }

    async fn buy(&self, buyer: &mut Buyer, person: &Person, name: String) {
        let event = &self.event;
        let quantity = 1 + buyer.draw.below(2);
        let write = |f: &'static str, asked: Value, method: Method, path: String, body: Value| Write {
            f,
            asked,
            method,
            path,
            key: format!("{f}-{name}"),
            body,
            token: person.token.clone(),
            if_match: None,
            pass: None,
        };
        let best = json!({"best": {"quantity": quantity, "split": true}});
        let hold = write("hold", json!({"quantity": quantity}), Method::POST, format!("/event/{event}/hold"), best);
        let Some(held) = ask(buyer, hold).await else { return };
        let id = held["id"].as_str().unwrap_or_default();
        let path = format!("/event/{event}/hold/{id}");
        let asked = json!({"hold": id});
        if buyer.draw.chance(10) {
            let _ = ask(buyer, write("release", asked, Method::DELETE, path, Value::Null)).await;
            return;
        }
        self.tried.lock().unwrap_or_else(PoisonError::into_inner).push((path.clone(), person.token.clone()));
        let cards =
            ["pm_test_declined", "pm_test_insufficient_funds", "pm_test_slow", "pm_test_lost_answer", CARD_WITH_BANK, CARD_WITH_BANK];
        let card = cards.get(buyer.draw.below(16) as usize).copied().unwrap_or("pm_test_ok");
        let pay = |card: &str| write("confirm", asked.clone(), Method::POST, format!("{path}/pay"), json!({"payment_method": card}));
        let mut paid = ask(buyer, pay(card)).await;
        if paid.is_none() && buyer.draw.chance(50) {
            paid = ask(buyer, Write { key: format!("second-card-{name}"), ..pay("pm_test_ok") }).await;
        } else if card == CARD_WITH_BANK && buyer.draw.chance(70) {
            visit_bank(buyer, &path, &person.token).await;
        }
        let Some(order) = paid.filter(|paid| paid["object"] == "order") else { return };
        self.acknowledged.lock().unwrap_or_else(PoisonError::into_inner).extend(order["id"].as_str().map(str::to_owned));
        if buyer.draw.chance(10) {
            let path = format!("/order/{}/refund", order["id"].as_str().unwrap_or_default());
            let _ = ask(buyer, write("void", asked, Method::POST, path, json!({"reason": "changed plans"}))).await;
        }
    }

    /// Waits until no payment is in progress, and compares money, orders, tickets and seats.
    pub async fn balance(&self, shared: &Shared) -> anyhow::Result<Verdict> {
        let since = Instant::now();
        loop {
            let books = self.books(shared).await?;
            let mut verdict = self.compare(&books);
            let acknowledged = self.acknowledged.lock().unwrap_or_else(PoisonError::into_inner).clone();
            verdict.add(payments::check_money(&books.orders, &acknowledged, &books.intents));
            // Orders show wall time, which the cluster corrects by hours after some faults of clocks.
            if !shared.cluster.can_skew_clocks() {
                verdict.add(payments::check_pins(&books.orders, &books.intents));
            }
            if verdict.is_valid() || since.elapsed() > SETTLE {
                return Ok(verdict);
            }
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
    }

    async fn books(&self, shared: &Shared) -> anyhow::Result<Books> {
        let (base, key) = shared.cluster.provider();
        let http = client::builder().build()?;
        let text = http.get(format!("{base}/sandbox/ledger")).bearer_auth(key).send().await?.text().await?;
        let intents =
            text.lines().map(serde_json::from_str).collect::<Result<Vec<Value>, _>>().context("cannot read the provider's ledger")?;
        let mut tickets = BTreeMap::new();
        for person in &self.people {
            let mut path = "/user/ticket?limit=100".to_owned();
            loop {
                let page = read(shared, &path, Some(&person.token)).await?;
                for ticket in page.body["data"].as_array().into_iter().flatten().filter(|ticket| ticket["event"] == self.event.as_str()) {
                    let id = ticket["id"].as_str().unwrap_or_default().to_owned();
                    tickets.insert(id, (ticket["seat"]["index"].as_u64(), ticket["state"] == "issued"));
                }
                let Some(next) = page.body["next_cursor"].as_str() else { break };
                path = format!("/user/ticket?limit=100&cursor={next}");
            }
        }
        let map = read(shared, &format!("/event/{}/seat?consistency=linearizable", self.event), None).await?;
        let states = super::seat::states(&map.body).context("the seat map has no states")?;
        let sale = read(shared, &format!("/event/{}/sale", self.event), Some(&self.coordinator)).await?;
        Ok(Books { intents, orders: self.orders(shared).await?, tickets, states, sale: sale.body })
    }

    /// The orders of all holds that buyers tried to pay, as staff see them.
    async fn orders(&self, shared: &Shared) -> anyhow::Result<Vec<Value>> {
        let tried = self.tried.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let mut orders = Vec::new();
        for (path, token) in tried {
            if let Some(order) = read(shared, &path, Some(&token)).await?.body["order"].as_str() {
                orders.push(read(shared, &format!("/order/{order}"), Some(&self.coordinator)).await?.body);
            }
        }
        Ok(orders)
    }

    fn compare(&self, books: &Books) -> Verdict {
        let mut verdict = Verdict::default();
        let mut wrong = |name: &str, detail: String| verdict.anomalies.push(Anomaly::new(name, detail, Vec::new()));
        let sum = |field: &str| books.intents.iter().filter_map(|intent| intent[field].as_u64()).sum::<u64>();
        let (captured, refunded) = (sum("captured"), sum("refunded") + sum("refund_pending"));
        let good: Vec<u64> = books.tickets.values().filter(|(_, issued)| *issued).filter_map(|(seat, _)| *seat).collect();
        let sold: BTreeSet<u64> = (0_u64..).zip(&books.states).filter(|(_, state)| **state == 2).map(|(seat, _)| seat).collect();
        let of_tickets: BTreeSet<u64> = good.iter().copied().collect();
        if of_tickets.len() != good.len() {
            wrong("double_sale", format!("{} valid tickets for {} seats", good.len(), of_tickets.len()));
        }
        for seat in sold.symmetric_difference(&of_tickets).take(5) {
            let (is_sold, has_ticket) = (sold.contains(seat), of_tickets.contains(seat));
            wrong("tickets_are_not_the_seats", format!("seat {seat}: sold = {is_sold}, has a valid ticket = {has_ticket}"));
        }
        let worth = good.len() as u64 * PRICE;
        if captured.saturating_sub(refunded) != worth {
            wrong("money_is_not_the_tickets", format!("captured {captured}, refunded {refunded}, but the valid tickets are worth {worth}"));
        }
        if books.states.len() as u64 != self.seats {
            wrong("seats_are_missing", format!("{} of {}", books.states.len(), self.seats));
        }
        for (name, count) in [("seats sold", sold.len()), ("valid tickets", good.len()), ("payment intents", books.intents.len())] {
            verdict.counts.insert(name.into(), count as u64);
        }
        verdict.counts.insert("cents captured".into(), captured);
        verdict.counts.insert("cents refunded".into(), refunded);
        let stuck = books.sale["refunds"]["refused"].as_u64().unwrap_or(0);
        verdict.counts.insert("refunds refused by the provider".into(), stuck);
        verdict
    }
}

/// The data to compare.
struct Books {
    intents: Vec<Value>,
    orders: Vec<Value>,
    /// Seat, and whether the ticket is valid, by ticket id.
    tickets: BTreeMap<String, (Option<u64>, bool)>,
    states: Vec<u64>,
    sale: Value,
}

/// Sends a GET request to one node after the other until one responds.
///
/// # Errors
/// When the response is not a success, or none arrives in time.
pub async fn read(shared: &Shared, path: &str, token: Option<&str>) -> anyhow::Result<Reply> {
    let since = Instant::now();
    loop {
        for node in shared.cluster.nodes() {
            let base = shared.cluster.url(node);
            let request = Request { base: &base, path, token, ..Request::default() };
            match shared.http.send(&request).await {
                CallResult::Definite(reply) if reply.status == 200 => return Ok(reply),
                CallResult::Definite(reply) => anyhow::bail!("GET {path}: {} {}", reply.status, reply.body),
                CallResult::Again(_) | CallResult::Unknown(_) => {}
            }
        }
        anyhow::ensure!(since.elapsed() < SETTLE, "GET {path}: no node responds");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// Accepts or declines a hold's payment on the bank's page. A buyer who does not get there abandons the payment.
async fn visit_bank(buyer: &mut Buyer, hold: &str, token: &str) {
    let (looks, pause) = BANK_LOOKS;
    for _ in 0..looks {
        let base = buyer.shared.cluster.url(*buyer.draw.pick(&buyer.shared.cluster.nodes()));
        let request = Request { base: &base, path: hold, token: Some(token), ..Request::default() };
        if let CallResult::Definite(reply) = buyer.shared.http.send(&request).await
            && let Some(url) = reply.body["next_action"]["url"].as_str()
            && let Ok(browser) = client::builder().redirect(reqwest::redirect::Policy::none()).timeout(pause * looks).build()
        {
            let decision = if buyer.draw.chance(50) { "decision=accept" } else { "decision=decline" };
            let _ = browser.post(url).body(decision).send().await;
            return;
        }
        tokio::time::sleep(pause).await;
    }
}

async fn ask(buyer: &mut Buyer, write: Write) -> Option<Value> {
    let of = write.clone();
    match buyer.write(write, move |reply| paid_value(&of, reply)).await {
        Outcome::Reply(reply) => (reply.status < 300).then_some(reply.body),
        Outcome::Nothing | Outcome::Open => None,
    }
}

/// The result for the history. In addition to [`value`], a payment can be declined or in progress.
pub fn paid_value(write: &Write, reply: &Reply) -> Result<Value, (String, Value)> {
    match (write.f, reply.status) {
        ("confirm", 202) => Ok(json!({"state": "paying"})),
        (_, 402) => Err((reply.code().to_owned(), Value::Null)),
        _ => value(write, reply),
    }
}
