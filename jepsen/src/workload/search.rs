//! A changing catalog during searches. Each client creates events, as drafts or published, and
//! publishes, renames and cancels its own events, while all clients search for them. At the end,
//! every node is searched for each event.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use reqwest::Method;
use serde_json::{Value, json};

use super::buyer::{Buyer, Outcome, Read, Shared, Write};
use super::sale::read;
use super::seat::{self, Behaviour};
use super::{ValueOf, Work, setup};
use crate::check::{Verdict, catalog};
use crate::client::{CallResult, Reply, Request};
use crate::draw::Draw;
use crate::history::{Kind, Op, operations};
use crate::recorder::Details;

/// The timeout until the search index of a node is up to date after the faults are over.
const SETTLE: Duration = Duration::from_secs(60);
/// A client creates this many events. After that, it changes them.
const EVENTS_EACH: usize = 12;

/// The state that all clients share.
pub struct Catalog {
    venue: String,
    coordinator: String,
    /// An event that never changes.
    first: String,
    /// Events with all names that they have had, the newest last.
    known: Mutex<Vec<(String, Vec<String>)>>,
}

/// An event of one client in its current state.
struct OwnEvent {
    place: usize,
    id: String,
    version: u64,
    is_draft: bool,
    is_over: bool,
}

impl Catalog {
    /// Creates a venue and an event.
    pub async fn open(shared: &Shared) -> anyhow::Result<Self> {
        let cluster = &shared.cluster;
        let http = &shared.http;
        let coordinator = cluster.token("coordinator", None)?;
        let venue = setup::venue(cluster, http, &coordinator, "Catalog", 4).await?;
        let body = setup::event_body("Firstling", &venue, 0);
        let first = setup::id(
            &setup::post_until_definite(
                cluster,
                http,
                Some(&coordinator),
                "/event",
                "first",
                &body,
            )
            .await?,
        )?;
        Ok(Self { venue, coordinator, first, known: Mutex::default() })
    }

    async fn go(self: Arc<Self>, shared: Arc<Shared>, number: u64, habits: Behaviour) {
        let mut buyer = Buyer::bound(&shared, number, &habits);
        let mut own: Vec<OwnEvent> = Vec::new();
        let mut turn: u64 = 0;
        while !habits.stop.load(Relaxed) {
            turn += 1;
            match buyer.draw.below(100) {
                0..40 => self.find(&mut buyer).await,
                40..60 => self.show(&mut buyer).await,
                _ if own.len() < EVENTS_EACH => {
                    own.extend(self.make(&mut buyer, &format!("{number}-{turn}")).await)
                }
                _ => {
                    let which = buyer.draw.below(own.len() as u64) as usize;
                    if !self.change(&mut buyer, &mut own[which], &format!("{number}-{turn}")).await
                    {
                        // The event's state is unknown until the end of the run.
                        own.remove(which);
                    }
                }
            }
            habits.wait_for_turn(&mut buyer.draw).await;
        }
    }

    async fn make(&self, buyer: &mut Buyer, name: &str) -> Option<OwnEvent> {
        let word = word(&mut buyer.draw);
        let is_draft = buyer.draw.chance(60);
        let mut body = setup::event_body(&word, &self.venue, 0);
        body["draft"] = is_draft.into();
        let asked = json!({"word": word, "draft": is_draft});
        let made =
            ask(buyer, self.write("make", name, asked, Method::POST, "/event".into(), body, None))
                .await?;
        let id = made["id"].as_str()?.to_owned();
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        known.push((id.clone(), vec![word]));
        let place = known.len() - 1;
        Some(OwnEvent { place, id, version: made["version"].as_u64()?, is_draft, is_over: false })
    }

    /// Publishes, renames or cancels an event. Returns whether the outcome is known.
    async fn change(&self, buyer: &mut Buyer, own: &mut OwnEvent, name: &str) -> bool {
        let path = format!("/event/{}", own.id);
        let asked = json!({"event": own.id});
        let changed = match buyer.draw.below(10) {
            _ if own.is_over => return true,
            0..4 if own.is_draft => {
                let done = ask(
                    buyer,
                    self.write(
                        "publish",
                        name,
                        asked,
                        Method::POST,
                        path + "/publish",
                        json!({"allow_overlap": true}),
                        None,
                    ),
                )
                .await;
                own.is_draft &= done.is_none();
                done
            }
            9 if !own.is_draft => {
                let done = ask(
                    buyer,
                    self.write(
                        "cancel",
                        name,
                        asked,
                        Method::POST,
                        path + "/cancel",
                        json!({}),
                        None,
                    ),
                )
                .await;
                own.is_over = done.is_some();
                return done.is_some();
            }
            _ => {
                let word = word(&mut buyer.draw);
                let asked = json!({"event": own.id, "word": word});
                let body = json!({"name": word});
                // A search may find the new name as soon as the request is sent.
                self.known.lock().unwrap_or_else(PoisonError::into_inner)[own.place].1.push(word);
                ask(
                    buyer,
                    self.write("rename", name, asked, Method::PATCH, path, body, Some(own.version)),
                )
                .await
            }
        };
        let version = changed.as_ref().and_then(|event| event["version"].as_u64());
        own.version = version.unwrap_or(own.version);
        changed.is_some()
    }

    /// A random event, and one of its names.
    fn random_event(&self, draw: &mut Draw) -> Option<(String, String)> {
        let known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let newest = &known[known.len().saturating_sub(30)..];
        if newest.is_empty() {
            return None;
        }
        let (event, words) = draw.pick(newest);
        Some((event.clone(), draw.pick(words).clone()))
    }

    async fn find(&self, buyer: &mut Buyer) {
        let Some((event, word)) = self.random_event(&mut buyer.draw) else { return };
        let path = format!("/event/search/{word}");
        let asked = json!({"event": event, "word": word});
        let lookup = Read { f: "search", asked, path: &path, token: None, absent: None };
        let _ = buyer.read_from_any(lookup, |reply| found(&reply.body, &event)).await;
    }

    async fn show(&self, buyer: &mut Buyer) {
        let Some((event, _)) = self.random_event(&mut buyer.draw) else { return };
        let path = format!("/event/{event}");
        let asked = json!({"event": event});
        let lookup = Read {
            f: "show",
            asked,
            path: &path,
            token: None,
            absent: Some(json!({"name": null})),
        };
        let _ = buyer
            .read_from_any(lookup, |reply| {
                Some(json!({"name": reply.body["name"], "state": reply.body["state"]}))
            })
            .await;
    }

    #[allow(clippy::too_many_arguments)] // The calls are easier to read on one line each.
    fn write(
        &self,
        f: &'static str,
        name: &str,
        asked: Value,
        method: Method,
        path: String,
        body: Value,
        if_match: Option<u64>,
    ) -> Write {
        Write {
            f,
            asked,
            method,
            path,
            key: format!("{f}-{name}"),
            body,
            token: self.coordinator.clone(),
            if_match,
            pass: None,
        }
    }

    /// Reads an event from the catalog and searches every node for its names, until they agree or
    /// the time is over.
    async fn compare_with_catalog(
        &self,
        shared: &Shared,
        ops: &[Op],
        (event, words): (&str, &[String]),
        since: Instant,
    ) -> anyhow::Result<Value> {
        let path = format!("/event/{event}?consistency=linearizable");
        loop {
            let catalog = read(shared, &path, Some(&self.coordinator)).await?.body;
            let catalog = json!({"name": catalog["name"], "state": catalog["state"]});
            let mut views = Vec::new();
            for node in shared.cluster.nodes() {
                for word in words {
                    let base = shared.cluster.url(node);
                    let path = format!("/event/search/{word}");
                    let request = Request { base: &base, path: &path, ..Request::default() };
                    let found = match shared.http.send(&request).await {
                        CallResult::Definite(reply) if reply.status == 200 => {
                            found(&reply.body, event)
                        }
                        _ => None,
                    };
                    views.push(json!({"node": node, "word": word, "found": found}));
                }
            }
            let seen = json!({"event": event, "catalog": catalog, "views": views});
            if catalog::matches_history(ops, &seen) || since.elapsed() > SETTLE {
                return Ok(seen);
            }
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    }
}

impl Work for Catalog {
    fn event(&self) -> &str {
        &self.first
    }

    fn client(
        self: Arc<Self>,
        shared: Arc<Shared>,
        number: u64,
        habits: Behaviour,
    ) -> BoxFuture<'static, ()> {
        Box::pin(self.go(shared, number, habits))
    }

    fn value(&self) -> ValueOf {
        value
    }

    fn end<'a>(&'a self, shared: &'a Arc<Shared>) -> BoxFuture<'a, anyhow::Result<Verdict>> {
        Box::pin(async move {
            let process = shared.next_process();
            let since = Instant::now();
            let ops = operations(&shared.recorder.records());
            let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner).clone();
            // Adds events whose creation was acknowledged only at the end.
            for op in ops.iter().filter(|op| op.f == "make" && op.end == Kind::Ok) {
                let event = op.got["event"].as_str().unwrap_or_default();
                let word = op.asked["word"].as_str().unwrap_or_default();
                if known.iter().all(|(id, _)| id != event) {
                    known.push((event.to_owned(), vec![word.to_owned()]));
                }
            }
            for (event, words) in known {
                let newest = &words[words.len().saturating_sub(3)..];
                shared.recorder.note(
                    process,
                    Kind::Invoke,
                    "final",
                    json!({"event": event}),
                    Details::default(),
                );
                let seen = self.compare_with_catalog(shared, &ops, (&event, newest), since).await?;
                shared.recorder.note(process, Kind::Ok, "final", seen, Details::default());
            }
            Ok(Verdict::default())
        })
    }
}

async fn ask(buyer: &mut Buyer, write: Write) -> Option<Value> {
    match buyer.write(write.clone(), |reply| value(&write, reply)).await {
        Outcome::Reply(reply) => (reply.status < 300).then_some(reply.body),
        Outcome::Nothing | Outcome::Open => None,
    }
}

/// Converts a response into the result for the history.
fn value(write: &Write, reply: &Reply) -> Result<Value, (String, Value)> {
    match (write.f, reply.status) {
        // 202: the event exists, but its seats are not on sale yet.
        ("make", 201 | 202) => Ok(json!({"event": reply.body["id"]})),
        ("publish" | "rename" | "cancel", 200..300) => {
            Ok(json!({"version": reply.body["version"]}))
        }
        _ => seat::value(write, reply),
    }
}

/// The name and the state of an event in a list; nulls when it is missing.
fn found(list: &Value, event: &str) -> Option<Value> {
    let hit = list["data"].as_array()?.iter().find(|hit| hit["id"] == event);
    Some(json!({"name": hit.map(|hit| &hit["name"]), "state": hit.map(|hit| &hit["state"])}))
}

/// A random word that is not similar to any other event's name.
fn word(draw: &mut Draw) -> String {
    const LETTERS: &[u8] = b"bcdfghjklmnpqrstvwxz";
    (0..14).map(|_| char::from(*draw.pick(LETTERS))).collect()
}
