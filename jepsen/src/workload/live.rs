//! Live seat maps: half of the clients book seats, the others watch the maps over WebSockets and
//! streams, and move between nodes with their copies. At the end, each copy is continued at another
//! node until it matches the ledger.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::Context;
use futures::future::BoxFuture;
use serde_json::{Value, json};

use super::Work;
use super::buyer::{Buyer, Shared};
use super::frames::{Effect, Frames, MapCopy};
use super::sale::read;
use super::seat::{Behaviour, Hall, states};
use crate::check::Verdict;
use crate::client::{CallResult, Request};
use crate::history::Kind;
use crate::recorder::Details;
use crate::run::Plan;

/// Seats per event.
const SEATS: u64 = 24;
/// The approximate time that a watcher stays at one node.
const STAY: Duration = Duration::from_secs(6);
/// The timeout until a map matches the ledger at the end.
const SETTLE: Duration = Duration::from_secs(30);
/// The approximate number of observed revisions that are compared with the ledger.
const COMPARED: usize = 60;

/// The events, and the copy of each watcher.
pub struct Maps {
    hall: Arc<Hall>,
    cursors: Mutex<BTreeMap<(u64, usize), MapCopy>>,
}

impl Maps {
    /// Puts the events on sale.
    pub async fn open(shared: &Shared, plan: &Plan) -> anyhow::Result<Self> {
        let hall = Arc::new(Hall::open(shared, SEATS, plan.clients.min(8), plan.time).await?);
        Ok(Self { hall, cursors: Mutex::default() })
    }

    async fn go(self: Arc<Self>, shared: Arc<Shared>, number: u64, habits: Behaviour) {
        let mut buyer = Buyer::bound(&shared, number, &habits);
        let since = Instant::now();
        let mut turn = 0;
        while !habits.stop.load(Relaxed) {
            turn += 1;
            let event = self.hall.on_sale(since.elapsed());
            if number.is_multiple_of(2) {
                let person = &self.hall.people[number as usize % self.hall.people.len()];
                self.hall.book(&mut buyer, person, event, format!("{number}-{turn}")).await;
                habits.wait_for_turn(&mut buyer.draw).await;
            } else {
                self.watch(&mut buyer, event, number, &habits).await;
            }
        }
    }

    /// Watches an event at one node for a while, starting with this watcher's copy.
    async fn watch(&self, buyer: &mut Buyer, event: usize, number: u64, habits: &Behaviour) {
        let shared = buyer.shared.clone();
        let mut map = self.cursor(number, event);
        let node = *buyer.draw.pick(&shared.cluster.nodes());
        let until = tokio::time::Instant::now()
            + STAY / 4
            + Duration::from_millis(buyer.draw.below(STAY.as_millis() as u64));
        let by_socket = buyer.draw.chance(50);
        let opened =
            Frames::open(&shared.cluster.url(node), &self.hall.events[event], map.rev, by_socket)
                .await;
        let Ok(mut frames) = opened else {
            return tokio::time::sleep(Duration::from_millis(100)).await;
        };
        while !habits.stop.load(Relaxed) {
            let deadline = until.min(tokio::time::Instant::now() + Duration::from_millis(300));
            let Ok(next) = tokio::time::timeout_at(deadline, frames.next()).await else {
                if tokio::time::Instant::now() >= until {
                    break;
                }
                continue;
            };
            let Ok(message) = next else { break };
            let before = map.rev;
            let took = map.take(&message);
            record_message(
                &shared,
                buyer.process,
                "frame",
                event,
                node,
                &message,
                before,
                &took,
                &map,
            );
            if !matches!(took, Ok(Effect::Up)) {
                if matches!(took, Ok(Effect::Gap | Effect::Resync)) {
                    map = MapCopy::default();
                }
                break;
            }
        }
        self.cursors.lock().unwrap_or_else(PoisonError::into_inner).insert((number, event), map);
    }

    fn cursor(&self, number: u64, event: usize) -> MapCopy {
        self.cursors
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .get(&(number, event))
            .cloned()
            .unwrap_or_default()
    }

    /// Continues a watcher's copy until it matches the ledger. Records the final copy and the
    /// ledger's state.
    async fn catch_up(
        &self,
        shared: &Shared,
        node: u64,
        (number, event): (u64, usize),
    ) -> anyhow::Result<()> {
        let process = shared.next_process();
        let since = Instant::now();
        let mut map = self.cursor(number, event);
        let path = format!("/event/{}/seat?consistency=linearizable", self.hall.events[event]);
        let mut frames: Option<Frames> = None;
        loop {
            let known = states(&read(shared, &path, None).await?.body)
                .context("the seat map has no states")?;
            if known == map.states || since.elapsed() > SETTLE {
                let value = json!({
                    "event": event,
                    "node": node,
                    "rev": map.rev,
                    "states": map.states,
                    "ledger": known,
                });
                shared.recorder.note(
                    process,
                    Kind::Invoke,
                    "caught",
                    json!({"event": event, "node": node}),
                    Details::default(),
                );
                shared.recorder.note(
                    process,
                    Kind::Ok,
                    "caught",
                    value,
                    Details { node: Some(node), ..Details::default() },
                );
                return Ok(());
            }
            let open = match frames.take() {
                Some(open) => Some(open),
                None => Frames::open(
                    &shared.cluster.url(node),
                    &self.hall.events[event],
                    map.rev,
                    number.is_multiple_of(2),
                )
                .await
                .ok(),
            };
            let Some(mut open) = open else {
                tokio::time::sleep(Duration::from_millis(100)).await;
                continue;
            };
            if let Ok(Ok(message)) =
                tokio::time::timeout(Duration::from_millis(500), open.next()).await
            {
                let before = map.rev;
                let took = map.take(&message);
                record_message(
                    shared, process, "frame", event, node, &message, before, &took, &map,
                );
                if !matches!(took, Ok(Effect::Up)) {
                    continue;
                }
            }
            frames = Some(open);
        }
    }

    /// Reads the ledger's state at revisions that watchers have seen.
    async fn read_past_states(&self, shared: &Shared) {
        let mut seen: BTreeSet<(u64, u64)> = BTreeSet::new();
        for record in shared
            .recorder
            .records()
            .iter()
            .filter(|record| record.f == "frame" && record.kind == Kind::Ok)
        {
            seen.extend(record.value["event"].as_u64().zip(record.value["rev"].as_u64()));
        }

        let process = shared.next_process();
        let step = (seen.len() / COMPARED).max(1);
        for (event, rev) in seen.into_iter().step_by(step) {
            let id = &self.hall.events[event as usize];
            let Some(position) = super::setup::position_of(&shared.cluster, id).await else {
                continue;
            };
            let path = format!("/event/{id}/seat?as_of={}:{rev}", position.group);
            for node in shared.cluster.nodes() {
                let base = shared.cluster.url(node);
                let CallResult::Definite(reply) = shared
                    .http
                    .send(&Request { base: &base, path: &path, ..Request::default() })
                    .await
                else {
                    continue;
                };
                // A node that started from a snapshot no longer has old revisions.
                let Some(known) = states(&reply.body).filter(|_| reply.status == 200) else {
                    continue;
                };
                let value = json!({"event": event, "rev": rev, "states": known});
                shared.recorder.note(
                    process,
                    Kind::Invoke,
                    "as_of",
                    json!({"event": event, "rev": rev}),
                    Details::default(),
                );
                shared.recorder.note(
                    process,
                    Kind::Ok,
                    "as_of",
                    value,
                    Details { node: Some(node), ..Details::default() },
                );
                break;
            }
        }
    }
}

/// Records a message and its effect.
#[allow(clippy::too_many_arguments)] // These are all details that the checker needs.
fn record_message(
    shared: &Shared,
    process: u64,
    f: &str,
    event: usize,
    node: u64,
    message: &Value,
    before: u64,
    took: &anyhow::Result<Effect>,
    map: &MapCopy,
) {
    let details = |error: Option<String>| Details { node: Some(node), error, position: None };
    shared.recorder.note(
        process,
        Kind::Invoke,
        f,
        json!({"event": event, "from": before}),
        details(None),
    );
    let kind = &message["type"];
    match took {
        Ok(Effect::Up) => {
            let value = json!({
                "event": event,
                "kind": kind,
                "prev": before,
                "rev": map.rev,
                "states": map.states,
            });
            shared.recorder.note(process, Kind::Ok, f, value, details(None));
        }
        Ok(other) => {
            let value = json!({
                "event": event,
                "kind": kind,
                "prev": message["prev"],
                "rev": message["rev"],
            });
            shared.recorder.note(
                process,
                Kind::Fail,
                f,
                value,
                details(Some(format!("{other:?}").to_lowercase())),
            );
        }
        Err(error) => {
            shared.recorder.note(
                process,
                Kind::Fail,
                f,
                message.clone(),
                details(Some(format!("unexpected message: {error}"))),
            );
        }
    }
}

impl Work for Maps {
    fn event(&self) -> &str {
        self.hall.event()
    }

    fn client(
        self: Arc<Self>,
        shared: Arc<Shared>,
        number: u64,
        habits: Behaviour,
    ) -> BoxFuture<'static, ()> {
        Box::pin(self.go(shared, number, habits))
    }

    fn end<'a>(&'a self, shared: &'a Arc<Shared>) -> BoxFuture<'a, anyhow::Result<Verdict>> {
        Box::pin(async move {
            let known: Vec<(u64, usize)> = self
                .cursors
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .keys()
                .copied()
                .collect();
            let nodes = shared.cluster.nodes();
            for (turn, cursor) in known.into_iter().enumerate() {
                self.catch_up(shared, nodes[turn % nodes.len()], cursor).await?;
            }
            // A new watcher must see the same map at every node.
            for event in 0..self.hall.events.len() {
                for node in &nodes {
                    self.catch_up(shared, *node, (u64::MAX, event)).await?;
                }
            }
            self.read_past_states(shared).await;
            self.hall.end(shared).await
        })
    }
}
