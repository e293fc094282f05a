//! Purchases with payments: many clients buy seats of one event with cards that succeed, are
//! declined, need the bank's consent, respond slowly or lose responses, and refund some of them. At
//! the end, the provider's ledger, the orders, the tickets and the seats are compared. With faults
//! of the archive, the clients also read and refund the orders of past events.

mod past;
mod refunds;

use std::collections::BTreeSet;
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
use crate::check::payments::{Books, CARD_WITH_BANK, PRICE, Ticket};
use crate::check::sale::{FinalState, check_state};
use crate::check::{self, Verdict};
use crate::client::{self, CallResult, Reply, Request};
use crate::history::{BOOKS, operations};
use crate::nemesis::Fault;
use crate::provider::{Intent, Provider};
use crate::run::Plan;
use past::PastEvents;
use refunds::Purchases;

/// Each of these cards pays for one hold in `CARD_DRAWS`. The other holds are paid with a card that
/// works.
const CARDS: [&str; 6] = [
    "pm_test_declined",
    "pm_test_insufficient_funds",
    "pm_test_slow",
    "pm_test_lost_answer",
    CARD_WITH_BANK,
    CARD_WITH_BANK,
];
/// Further cards for the fault `provider-errors`. They get a 500 every time, also after their key
/// is forgotten.
const CARDS_WITH_ERRORS: [&str; 3] = ["pm_test_error", "pm_test_error_after", "pm_test_error_late"];
/// These pay with a confirmation token, for a card whose number starts like this.
const NUMBERS: [(&str, &str); 2] = [("pm_test_ok", "999900"), (CARD_WITH_BANK, "999903")];
const CARD_DRAWS: u64 = 24;
/// The timeout until payments settle after the faults are over.
pub const SETTLE: Duration = Duration::from_secs(120);
/// How often a buyer looks for the address of the bank's page, and the pause in between.
const BANK_POLLS: (u32, Duration) = (10, Duration::from_millis(200));

impl Work for Shop {
    fn event(&self) -> &str {
        &self.event
    }

    fn client(
        self: Arc<Self>,
        shared: Arc<Shared>,
        number: u64,
        habits: Behaviour,
    ) -> BoxFuture<'static, ()> {
        Box::pin(self.shop(shared, number, habits))
    }

    fn past_events(&self) -> Vec<String> {
        self.past.events()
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
    past: PastEvents,
    provider: Provider,
    /// The holds that buyers tried to pay: the path and the buyer's token.
    tried: Mutex<Vec<(String, String)>>,
    /// The cards that do not simply pay.
    cards: Vec<&'static str>,
}

impl Shop {
    /// Puts an event on sale that has enough seats for the run, and lets buyers refund.
    pub async fn open(shared: &Arc<Shared>, plan: &Plan) -> anyhow::Result<Self> {
        let cluster = &shared.cluster;
        let http = &shared.http;
        let coordinator = cluster.token("coordinator", None)?;
        // A run lasts until the cluster has grown and the goal is reached, however long that takes.
        let wanted = if plan.grows() || !plan.goal.is_empty() {
            u64::MAX
        } else {
            (plan.time.as_secs_f64() * plan.rate) as u64
        };
        let seats = wanted.clamp(50, 900);
        let venue = setup::venue(cluster, http, &coordinator, "The Whole House", seats).await?;
        let mut body = setup::event_body("The Whole House", &venue, PRICE);
        body["refunds"] = json!({"who": "buyer"});
        let event = setup::id(
            &setup::post_until_definite(
                cluster,
                http,
                Some(&coordinator),
                "/event",
                "event on sale",
                &body,
            )
            .await?,
        )?;
        let mut people = Vec::new();
        for number in 0..plan.clients {
            people.push(setup::person(cluster, http, &format!("buyer-{number}")).await?);
        }

        let with_errors =
            CARDS_WITH_ERRORS.into_iter().filter(|_| plan.faults.contains(&Fault::ProviderErrors));
        let cards = CARDS.into_iter().chain(with_errors).collect();
        let past = PastEvents::open(shared, plan, &coordinator, &people).await?;
        let provider = Provider::of(cluster)?;
        Ok(Self {
            event,
            seats,
            people,
            coordinator,
            past,
            provider,
            tried: Mutex::default(),
            cards,
        })
    }

    /// Runs one client until it is stopped.
    async fn shop(self: Arc<Self>, shared: Arc<Shared>, number: u64, habits: Behaviour) {
        let mut buyer = Buyer::bound(&shared, number, &habits);
        let person = &self.people[number as usize];
        let mut purchases = Purchases::new(&person.token, &self.coordinator);
        let mut turn = 0;
        while !habits.stop.load(Relaxed) {
            turn += 1;
            let name = format!("{number}-{turn}");
            if let Some(order) = self.buy(&mut buyer, person, &name).await {
                purchases.add(&order);
            }
            if buyer.draw.chance(50) {
                purchases.refund(&mut buyer, &name).await;
            }
            purchases.retry(&mut buyer, &name).await;
            self.past.act(&mut buyer, number, &name).await;
            habits.wait_for_turn(&mut buyer.draw).await;
        }
    }

    /// Returns the order, if the response to the payment has it.
    async fn buy(&self, buyer: &mut Buyer, person: &Person, name: &str) -> Option<Value> {
        let event = &self.event;
        let quantity = 1 + buyer.draw.below(3);
        let write =
            |f: &'static str, asked: Value, method: Method, path: String, body: Value| Write {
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
        let hold = write(
            "hold",
            json!({"quantity": quantity}),
            Method::POST,
            format!("/event/{event}/hold"),
            best,
        );
        let held = ask(buyer, hold).await?;
        let id = held["id"].as_str().unwrap_or_default();
        let path = format!("/event/{event}/hold/{id}");
        let asked = json!({"hold": id});
        if buyer.draw.chance(10) {
            let _ = ask(buyer, write("release", asked, Method::DELETE, path, Value::Null)).await;
            return None;
        }
        self.tried
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .push((path.clone(), person.token.clone()));
        let card =
            self.cards.get(buyer.draw.below(CARD_DRAWS) as usize).copied().unwrap_or("pm_test_ok");
        let number = NUMBERS
            .iter()
            .find(|(method, _)| *method == card)
            .map(|(_, start)| format!("{start}{:010}", buyer.draw.below(1 << 32)));

        // The other test methods have no card number, and a provider that is down makes no tokens.
        let token = self.provider.token(&number.unwrap_or_default()).await.unwrap_or_default();
        let pay = |card: &str| {
            write(
                "confirm",
                asked.clone(),
                Method::POST,
                format!("{path}/pay"),
                json!({"payment_method": card}),
            )
        };
        let mut paid = ask(buyer, pay(token.as_str().unwrap_or(card))).await;
        if paid.is_none() && buyer.draw.chance(50) {
            paid =
                ask(buyer, Write { key: format!("second-card-{name}"), ..pay("pm_test_ok") }).await;
        } else if card == CARD_WITH_BANK && buyer.draw.chance(70) {
            visit_bank(buyer, &path, &person.token).await;
        }
        paid.filter(|paid| paid["object"] == "order")
    }

    /// Compares money, orders, tickets and seats, until nothing is in progress at the provider and
    /// both sides agree. Records the last state.
    pub async fn balance(&self, shared: &Arc<Shared>) -> anyhow::Result<Verdict> {
        let since = Instant::now();
        let provider = &self.provider;
        let ops = operations(&shared.recorder.records());
        let files = self.past.end(shared).await;
        loop {
            let is_overdue = since.elapsed() > SETTLE;
            let intents = provider.ledger().await?;
            let is_quiet = intents
                .iter()
                .flat_map(|intent| &intent.refunds)
                .all(|refund| refund.settles_ms.is_none());
            if is_quiet || is_overdue {
                let mut state = self.state(shared, intents).await?;
                let mut verdict = self.past.read_orders(shared, &mut state.books.orders).await?;
                if (verdict.is_valid() && check_state(&state, &ops).is_valid()) || is_overdue {
                    shared.record_read(BOOKS, state);
                    verdict.add(check::ledger::check_payments(&shared.cluster).await);
                    verdict.add(files);
                    return Ok(verdict);
                }
            }
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
    }

    /// Reads the cluster's side, except for the orders of past events.
    async fn state(&self, shared: &Shared, intents: Vec<Intent>) -> anyhow::Result<FinalState> {
        let orders = self.orders(shared).await?;
        let tickets = self.tickets(shared, &self.event).await?;
        let path = format!("/event/{}/seat?consistency=linearizable", self.event);
        let map = read(shared, &path, None).await?;
        let mut past_tickets = Vec::new();
        for event in self.past.events() {
            past_tickets.extend(self.tickets(shared, &event).await?);
        }
        Ok(FinalState {
            books: Books { orders, tickets, intents },
            past_tickets,
            seats: self.seats,
            states: super::seat::states(&map.body).context("the seat map has no states")?,
            had_clock_faults: shared.cluster.can_skew_clocks(),
        })
    }

    /// The tickets of all buyers for an event.
    async fn tickets(&self, shared: &Shared, event: &str) -> anyhow::Result<Vec<Ticket>> {
        let gate =
            read(shared, &format!("/event/{event}/gate"), Some(&self.coordinator)).await?.body;
        let revoked =
            gate["revoked"].as_array().context("the gates have no list of revoked codes")?;
        let revoked: BTreeSet<&str> = revoked
            .iter()
            .filter(|code| code[1].is_null())
            .filter_map(|code| code[0].as_str())
            .collect();
        let mut tickets = Vec::new();
        for person in &self.people {
            for ticket in read_all(shared, "/user/ticket", &person.token)
                .await?
                .iter()
                .filter(|ticket| ticket["event"] == event)
            {
                let [id, order] = ["id", "order"]
                    .map(|name| ticket[name].as_str().unwrap_or_default().to_owned());
                let seat = ticket["seat"]["index"].as_u64().context("a ticket has no seat")?;
                tickets.push(Ticket {
                    is_valid: ticket["state"] == "issued" || ticket["state"] == "past",
                    is_revoked: revoked.contains(id.as_str()),
                    id,
                    order,
                    seat,
                });
            }
        }
        Ok(tickets)
    }

    /// The orders of all holds that buyers tried to pay, as staff see them.
    async fn orders(&self, shared: &Shared) -> anyhow::Result<Vec<Value>> {
        let tried = self.tried.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let mut orders = Vec::new();
        for (path, token) in tried {
            if let Some(order) = read(shared, &path, Some(&token)).await?.body["order"].as_str() {
                orders.push(
                    read(shared, &format!("/order/{order}"), Some(&self.coordinator)).await?.body,
                );
            }
        }
        Ok(orders)
    }
}

/// The items of all pages of a list.
pub async fn read_all(shared: &Shared, list: &str, token: &str) -> anyhow::Result<Vec<Value>> {
    let mut all = Vec::new();
    let mut path = format!("{list}?limit=100");
    loop {
        let page = read(shared, &path, Some(token)).await?.body;
        all.extend(page["data"].as_array().into_iter().flatten().cloned());
        let Some(next) = page["next_cursor"].as_str() else { return Ok(all) };
        path = format!("{list}?limit=100&cursor={next}");
    }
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
                CallResult::Definite(reply) => {
                    anyhow::bail!("GET {path}: {} {}", reply.status, reply.body)
                }
                CallResult::Again(_) | CallResult::Unknown(_) => {}
            }
        }
        anyhow::ensure!(since.elapsed() < SETTLE, "GET {path}: no node responds");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// Accepts or declines a hold's payment on the bank's page. A buyer who does not get there abandons
/// the payment.
async fn visit_bank(buyer: &mut Buyer, hold: &str, token: &str) {
    let (polls, pause) = BANK_POLLS;
    for _ in 0..polls {
        let node = buyer.node();
        let base = buyer.shared.cluster.url(node);
        let request = Request { base: &base, path: hold, token: Some(token), ..Request::default() };
        if let CallResult::Definite(reply) = buyer.shared.http.send(&request).await
            && let Some(url) = reply.body["next_action"]["url"].as_str()
            && let Ok(browser) = client::builder()
                .redirect(reqwest::redirect::Policy::none())
                .timeout(pause * polls)
                .build()
        {
            let decision =
                if buyer.draw.chance(50) { "decision=accept" } else { "decision=decline" };
            let _ = browser.post(url).body(decision).send().await;
            if let Some(order) = reply.body["order"].as_str().filter(|_| buyer.draw.chance(50)) {
                buyer
                    .shared
                    .http
                    .send(&Request { path: &format!("/order/{order}"), ..request })
                    .await;
            }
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

/// The result for the history. In addition to [`value`], a payment can fail or be in progress, and
/// a refund has an id.
pub fn paid_value(write: &Write, reply: &Reply) -> Result<Value, (String, Value)> {
    match (write.f, reply.status) {
        ("confirm", 202) => Ok(json!({"state": "paying"})),
        ("confirm", 402 | 503) => Err((reply.code().to_owned(), json!({"payment": "failed"}))),
        ("refund", 201) => Ok(json!({"refund": reply.body["id"]})),
        _ => value(write, reply),
    }
}
