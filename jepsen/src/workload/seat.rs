//! Many clients compete for a few seats: they hold, confirm, release, cancel and read.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use base64::Engine as _;
use futures::future::BoxFuture;
use reqwest::Method;
use serde_json::{Value, json};

use super::Work;
use super::buyer::{Buyer, Outcome, Read, Shared, Write};
use super::setup::{self, Person};
use crate::check::Verdict;
use crate::client::Reply;
use crate::draw::Draw;

/// The TTL of holds: the shortest that an event allows.
pub const HOLD_TTL_NS: u64 = 120_000_000_000;

/// How long an event is used before the clients move to the next one. Remaining holds of the old
/// one are left alone.
const EVENT_LASTS: Duration = Duration::from_secs(60);

/// The events and their buyers.
pub struct Hall {
    /// The events' ids. Most workloads have one for each minute of the run.
    pub events: Vec<String>,
    /// Seats per event.
    pub seats: u64,
    /// The access token of the coordinator.
    pub coordinator: String,
    /// The buyers.
    pub people: Vec<Person>,
    /// The sale round that the clients saw last, by event.
    rounds: Mutex<BTreeMap<usize, Value>>,
}

impl Work for Hall {
    fn event(&self) -> &str {
        &self.events[0]
    }

    fn client(
        self: Arc<Self>,
        shared: Arc<Shared>,
        number: u64,
        habits: Behaviour,
    ) -> BoxFuture<'static, ()> {
        Box::pin(self.sell(shared, number, habits))
    }

    fn end<'a>(&'a self, shared: &'a Arc<Shared>) -> BoxFuture<'a, anyhow::Result<Verdict>> {
        Box::pin(async move {
            let mut verdict = Verdict::default();
            let mut buyer = Buyer::new(shared, Draw::new(0));
            for event in 0..self.events.len() {
                // A node may be lost permanently, so several attempts are needed.
                let mut tries = 0;
                while tries < FINAL_READ_ATTEMPTS
                    && self
                        .read_seats(&mut buyer, event)
                        .await
                        .is_none_or(|reply| reply.status != 200)
                {
                    tries += 1;
                }
                if tries == FINAL_READ_ATTEMPTS {
                    verdict.unknown.push("the seats could not be read at the end".into());
                }
            }
            Ok(verdict)
        })
    }
}

/// Attempts of the final read.
const FINAL_READ_ATTEMPTS: u32 = 12;

/// The behaviour of a client.
#[derive(Clone)]
pub struct Behaviour {
    /// The seed of its random choices.
    pub seed: u64,
    /// How often it sends every write.
    pub copies: u64,
    /// The average pause between two turns.
    pub pause: Duration,
    /// Set when the client has to stop.
    pub stop: Arc<AtomicBool>,
}

impl Behaviour {
    /// Waits until the next turn.
    pub async fn wait_for_turn(&self, draw: &mut Draw) {
        let jitter = draw.below(self.pause.as_millis() as u64 + 1);
        tokio::time::sleep(Duration::from_millis(jitter) + self.pause / 2).await;
    }
}

impl Hall {
    /// Puts all events on sale that a run of this length needs, and creates accounts for its
    /// buyers.
    pub async fn open(
        shared: &Shared,
        seats: u64,
        people: u64,
        lasts: Duration,
    ) -> anyhow::Result<Self> {
        Self::with_events(shared, seats, people, lasts.as_secs() / EVENT_LASTS.as_secs() + 1).await
    }

    /// Puts this many events on sale, and creates accounts for their buyers.
    pub async fn with_events(
        shared: &Shared,
        seats: u64,
        people: u64,
        count: u64,
    ) -> anyhow::Result<Self> {
        let coordinator = shared.cluster.token("coordinator", None)?;
        let mut events = Vec::new();
        for number in 0..count {
            let name = format!("Hot Seats {number}");
            events.push(
                setup::event(&shared.cluster, &shared.http, &coordinator, &name, seats, 0).await?,
            );
        }
        let mut found = Vec::new();
        for number in 0..people {
            found.push(
                setup::person(&shared.cluster, &shared.http, &format!("person-{number}")).await?,
            );
        }
        Ok(Self { events, seats, coordinator, people: found, rounds: Mutex::default() })
    }

    /// Runs one client until it is stopped. One in four clients only reads.
    async fn sell(self: Arc<Self>, shared: Arc<Shared>, number: u64, habits: Behaviour) {
        let mut buyer = Buyer::bound(&shared, number, &habits);
        let person = &self.people[number as usize % self.people.len()];
        let mut turn = 0;
        let since = Instant::now();
        while !habits.stop.load(Relaxed) {
            turn += 1;
            let event = self.on_sale(since.elapsed());
            if number % 4 == 3 {
                let _ = self.read_seats(&mut buyer, event).await;
            } else {
                self.book(&mut buyer, person, event, format!("{number}-{turn}")).await;
            }
            habits.wait_for_turn(&mut buyer.draw).await;
        }
    }

    /// The index of the event that is used at this time since the start.
    pub fn on_sale(&self, since: Duration) -> usize {
        (since.as_secs() / EVENT_LASTS.as_secs()) as usize % self.events.len()
    }

    /// Reads all seats of an event, linearizably.
    pub async fn read_seats(&self, buyer: &mut Buyer, event: usize) -> Option<Reply> {
        let path = format!("/event/{}/seat?consistency=linearizable", self.events[event]);
        let read = Read {
            f: "read",
            asked: json!({"event": event}),
            path: &path,
            token: None,
            absent: None,
        };
        let reply = buyer.read(read, |reply| Some(json!({"states": states(&reply.body)?}))).await;
        self.remember_round(event, reply.as_ref());
        reply
    }

    /// Remembers the sale round that a response shows.
    fn remember_round(&self, event: usize, reply: Option<&Reply>) {
        if let Some(round) = reply.and_then(|reply| reply.body.get("sale_round")) {
            self.rounds.lock().unwrap_or_else(PoisonError::into_inner).insert(event, round.clone());
        }
    }

    /// One turn of a client that books.
    pub async fn book(&self, buyer: &mut Buyer, person: &Person, event: usize, name: String) {
        let mut seats = vec![buyer.draw.below(self.seats)];
        let other = buyer.draw.below(self.seats);
        if buyer.draw.chance(20) && other != seats[0] {
            seats.push(other);
        }

        let path = format!("/event/{}/hold", self.events[event]);
        let write =
            |f: &'static str, asked: Value, method: Method, path: String, body: Value| Write {
                f,
                asked,
                method,
                path,
                key: format!("{f}-{name}"),
                body,
                token: if f == "void" { self.coordinator.clone() } else { person.token.clone() },
                if_match: None,
                pass: person.pass.clone(),
            };
        let mut asked = json!({"event": event, "seats": seats, "by": person.id});
        let round = self.rounds.lock().unwrap_or_else(PoisonError::into_inner).get(&event).cloned();
        let mut body = json!({"seats": seats});
        if let Some(round) = round {
            body["sale_round"] = round;
        }
        let hold = write("hold", asked.clone(), Method::POST, path.clone(), body);
        let held = match buyer.write(hold.clone(), |reply| value(&hold, reply)).await {
            Outcome::Reply(reply) if reply.status < 300 => reply.body,
            Outcome::Reply(reply) => {
                self.remember_round(event, Some(&reply));
                return repeat(buyer, hold).await;
            }
            Outcome::Nothing | Outcome::Open => return,
        };
        let id = held["id"].as_str().unwrap_or_default();
        let path = format!("{path}/{id}");
        asked["hold"] = id.into();
        match buyer.draw.below(1000) {
            // The hold is left to expire.
            0..3 => {}
            3..600 => {
                let pay = write(
                    "confirm",
                    asked.clone(),
                    Method::POST,
                    format!("{path}/pay"),
                    json!({"payment_method": "pm_test_ok"}),
                );
                let Some(order) = execute(buyer, pay).await else { return };
                let path = format!("/order/{}/refund", order["id"].as_str().unwrap_or_default());
                let _ = execute(
                    buyer,
                    write(
                        "void",
                        asked,
                        Method::POST,
                        path,
                        json!({"reason": "the seat is needed again"}),
                    ),
                )
                .await;
            }
            _ => {
                let _ = execute(buyer, write("release", asked, Method::DELETE, path, Value::Null))
                    .await;
            }
        }
    }
}

/// Sends one in four refused holds again after a while, with the same key. [`value`] knows no
/// success of a repetition: none may have one.
async fn repeat(buyer: &mut Buyer, hold: Write) {
    if buyer.draw.chance(25) {
        tokio::time::sleep(Duration::from_millis(buyer.draw.below(500))).await;
        let _ = execute(buyer, Write { f: "repeat", ..hold }).await;
    }
}

/// Executes a write. Returns the response's body if it is a success.
async fn execute(buyer: &mut Buyer, write: Write) -> Option<Value> {
    match buyer.write(write.clone(), |reply| value(&write, reply)).await {
        Outcome::Reply(reply) => (reply.status < 300).then_some(reply.body),
        Outcome::Nothing | Outcome::Open => None,
    }
}

/// Converts a response into the result for the history.
pub fn value(write: &Write, reply: &Reply) -> Result<Value, (String, Value)> {
    let code = reply.code();
    match (write.f, reply.status) {
        ("hold", 201) => Ok(json!({"hold": reply.body["id"]})),
        ("confirm", 200 | 201) => Ok(json!({"order": reply.body["id"]})),
        ("release", 200 | 204) | ("void", 200 | 201) => Ok(json!({})),
        ("hold", 409) if code == "seat_unavailable" => {
            let conflicts = reply.body["conflicts"].as_array().into_iter().flatten();
            let seats: Vec<&Value> =
                conflicts.filter_map(|conflict| conflict.get("index")).collect();
            Err((code.to_owned(), json!({"conflicts": seats})))
        }
        // The buyer's session has ended.
        ("hold" | "repeat", 403) if code == "admission_required" && write.pass.is_some() => {
            Err((code.to_owned(), Value::Null))
        }
        (_, 409 | 410 | 404 | 422) => Err((code.to_owned(), Value::Null)),
        (f, status) => Err((format!("unexpected response to {f}: {status} {code}"), Value::Null)),
    }
}

/// The states of all seats on a map: 0 free, 1 held, 2 sold. `None` when it is not a map.
pub fn states(map: &Value) -> Option<Vec<u64>> {
    unpack(map["states"].as_str()?, map["seats"].as_u64()?)
}

/// Unpacks the states of `seats` seats: two bits each, in Base64.
pub fn unpack(packed: &str, seats: u64) -> Option<Vec<u64>> {
    let packed = base64::engine::general_purpose::STANDARD.decode(packed).ok()?;
    let seat = |seat: usize| packed.get(seat / 4).map(|byte| u64::from(byte >> (seat % 4 * 2) & 3));
    (0..seats as usize).map(seat).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_hold_must_not_succeed_later() {
        let method = Method::POST;
        let path = String::new();
        let key = String::new();
        let token = String::new();
        let hold = Write {
            f: "repeat",
            asked: Value::Null,
            method,
            path,
            key,
            body: Value::Null,
            token,
            if_match: None,
            pass: None,
        };
        let reply = |status, body| Reply { status, body, position: None, replayed: false };
        let why = |reply: &Reply| value(&hold, reply).expect_err("a repetition has no result").0;
        assert_eq!(why(&reply(409, json!({"code": "sold_out"}))), "sold_out");
        assert!(
            why(&reply(201, json!({"id": "a"}))).starts_with("unexpected "),
            "the checker looks for this word"
        );
    }
}
