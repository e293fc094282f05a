//! Queues: people join through any node, in several tabs at once, give up before the response
//! arrives, and come back without their pass. After the draw, they enter when their turn comes, and
//! book. At the end, many join again, and the public record is read.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use futures::future::{BoxFuture, join_all};
use reqwest::Method;
use serde_json::{Value, json};

use super::buyer::{Buyer, Outcome, Read, Shared, Write};
use super::sale::read;
use super::seat::{self, Behaviour, Hall};
use super::setup::{self, Person};
use super::{ValueOf, Work};
use crate::check::Verdict;
use crate::client::{CallResult, Reply, Request};
use crate::draw::Draw;
use crate::history::Kind;
use crate::queue::{Hash, hash, hex, hmac};
use crate::recorder::Details;
use crate::run::Plan;

/// Seats per event.
const SEATS: u64 = 24;
/// The number of queues in a run. Early joining ends for one after the other, so people can always
/// join one of them and enter another.
const QUEUES: u64 = 8;
/// The shortest and the longest time between the ends of early joining of two queues, in seconds.
const PERIOD_S: (u64, u64) = (5, 60);
/// The time from the end of early joining until everyone knows their position: the list is closed
/// after 10 s.
const DRAWN_AFTER: Duration = Duration::from_secs(13);
/// How long people can hold seats after entering, in seconds. `check::queue` knows it.
const SESSION_S: u64 = 60;
/// People in a tile of the join list.
const TILE: u64 = 65_536;
/// The timeout of each step at the end.
const SETTLE: Duration = Duration::from_secs(30);
/// The number of people who come back to each queue at the end.
const RETURN_MAX: usize = 60;
/// The pause between two attempts at the end.
const PAUSE: Duration = Duration::from_millis(300);

/// The events with their queues, and everyone who joined.
pub struct Queues {
    hall: Hall,
    queues: Vec<Queue>,
    fans: Mutex<Vec<Fan>>,
}

struct Queue {
    path: String,
    /// Signs the names of people.
    key: Hash,
    /// The commitment before anyone joined.
    commitment: Value,
    /// When clients stop to join early. The queue's own time is a little later.
    closes: Instant,
}

/// A person who wants to see an event.
#[derive(Clone)]
struct Fan {
    event: usize,
    name: String,
    /// `None` = they do not know it yet.
    position: Option<u64>,
}

/// A client has an account, and uses it for many people, one after the other.
struct Client {
    /// The nodes that it calls; `None` = all. At the end of a run, it must not wait for nodes that
    /// lost their data.
    only: Option<Vec<u64>>,
    me: Person,
    /// Sends every write several times.
    buyer: Buyer,
    /// Send requests without a key. Each of them is an operation of its own.
    tabs: Vec<Buyer>,
    /// People who have not entered.
    waiting: Vec<Fan>,
    /// Somebody who may have a session. An account has only one at a time, so nobody else enters
    /// before it is certainly over.
    inside: Option<Fan>,
}

/// The result of a request to enter.
enum EnterResult {
    /// They can hold seats with this pass.
    Inside(String),
    /// They have entered before, and their session is over.
    Over,
    /// Their turn has not come, or the node cannot tell.
    NotYet,
    /// They may have entered.
    Unknown,
}

impl Client {
    fn new(mut buyer: Buyer, me: &Person) -> Self {
        let tabs =
            (0..3).map(|_| Buyer::new(&buyer.shared, Draw::new(buyer.draw.bits()))).collect();
        Self { only: None, me: me.clone(), buyer, tabs, waiting: Vec::new(), inside: None }
    }

    /// A node for each of this many tabs. They take turns at the client's two nodes.
    fn nodes(&mut self, count: u64) -> Vec<u64> {
        let mut nodes = self.only.clone().unwrap_or_else(|| self.buyer.nodes().into());
        self.buyer.draw.shuffle(&mut nodes);
        nodes.into_iter().cycle().take(count as usize).collect()
    }

    /// Sends a request to these nodes at the same time, each from another tab. Some people give up
    /// before the response arrives.
    async fn send(&mut self, write: &Write, nodes: &[u64]) -> Vec<Outcome> {
        let sent = self.tabs.iter_mut().zip(nodes).map(|(tab, node)| {
            let timeout = Duration::from_millis(1 + tab.draw.below(80));
            let within = tab.draw.chance(10).then_some(timeout);
            tab.write_once(*node, write, within, value)
        });
        join_all(sent).await
    }
}

impl Queues {
    /// Puts all events on sale that a run of this length needs, with their queues, and creates the
    /// accounts.
    pub async fn open(shared: &Shared, plan: &Plan) -> anyhow::Result<Self> {
        let time_s = plan.time.as_secs().max(1);
        let period_s = (time_s / QUEUES).clamp(PERIOD_S.0, PERIOD_S.1);
        // The last account enters at the end.
        let hall =
            Hall::with_events(shared, SEATS, plan.clients + 1, time_s.div_ceil(period_s)).await?;
        for event in &hall.events {
            wait_until_on_sale(shared, event).await?;
        }
        let begun = Instant::now();
        let mut queues = Vec::new();
        for (number, event) in (1..).zip(&hall.events) {
            let closes = begun + Duration::from_secs((number * period_s).min(time_s));
            queues.push(Queue::create(shared, &hall.coordinator, event, closes).await?);
        }
        Ok(Self { hall, queues, fans: Mutex::default() })
    }

    async fn go(self: Arc<Self>, shared: Arc<Shared>, number: u64, habits: Behaviour) {
        let buyer = Buyer::bound(&shared, number, &habits);
        let mut client = Client::new(buyer, &self.hall.people[number as usize]);
        let mut turn = 0;
        while !habits.stop.load(Relaxed) {
            turn += 1;
            let name = format!("{number}-{turn}");
            match client.buyer.draw.below(100) {
                0..35 => self.join_as_new(&mut client, name).await,
                35..50 => self.rejoin(&mut client).await,
                50..60 => self.poll(&mut client.buyer).await,
                _ => self.buy(&mut client, name).await,
            }
            habits.wait_for_turn(&mut client.buyer.draw).await;
        }
    }

    /// Whether everyone in a queue knows their position, if no fault delays it.
    fn is_drawn(&self, event: usize) -> bool {
        Instant::now() > self.queues[event].closes + DRAWN_AFTER
    }

    /// Somebody new joins: most of them early, and some late.
    async fn join_as_new(&self, client: &mut Client, name: String) {
        let now = Instant::now();
        let draw = &mut client.buyer.draw;
        let early = self.queues.iter().position(|queue| now < queue.closes);
        let late: Vec<usize> =
            (0..self.queues.len()).filter(|event| self.is_drawn(*event)).collect();
        let event = match early {
            Some(event) if late.is_empty() || !draw.chance(25) => event,
            _ if late.is_empty() => return,
            _ => *draw.pick(&late),
        };
        let fan = Fan { event, name, position: None };
        let tabs = 1 + draw.below(3);
        let nodes = client.nodes(tabs);
        let joined = self.join(client, &fan, &nodes).await;

        // People who got no response retry later.
        self.fans.lock().unwrap_or_else(PoisonError::into_inner).push(fan.clone());
        client.waiting.push(joined.unwrap_or(fan));
    }

    /// Somebody comes back on another device.
    async fn rejoin(&self, client: &mut Client) {
        let fan = {
            let fans = self.fans.lock().unwrap_or_else(PoisonError::into_inner);
            if fans.is_empty() {
                return;
            }
            client.buyer.draw.pick(&fans[..]).clone()
        };
        let node = client.nodes(1);
        let _ = self.join(client, &fan, &node).await;
    }

    /// Reads the seats of an event, or the public state of its queue.
    async fn poll(&self, buyer: &mut Buyer) {
        let event = buyer.draw.below(self.queues.len() as u64) as usize;
        if buyer.draw.chance(30) {
            let _ = self.hall.read_seats(buyer, event).await;
            return;
        }

        let read = Read {
            f: "queue",
            asked: json!({"event": event}),
            path: &self.queues[event].path,
            token: None,
            absent: None,
        };
        let shown = |reply: &Reply| {
            let body = &reply.body;
            Some(json!({
                "state": body["state"],
                "count": body["count"],
                "root": body["root"],
                "threshold": body["threshold"],
            }))
        };
        let _ = buyer.read(read, shown).await;
    }

    /// Books for somebody who may be inside, or else for somebody whose turn may have come. If
    /// there is nobody, somebody new joins.
    async fn buy(&self, client: &mut Client, name: String) {
        let inside = client.inside.take();
        let was_inside = inside.is_some();
        let Some(mut fan) = inside.or_else(|| self.next(client)) else {
            return self.join_as_new(client, name).await;
        };
        let node = client.nodes(1);
        if fan.position.is_none() && !was_inside {
            let known = self.join(client, &fan, &node).await;
            fan = known.unwrap_or(fan);
        }
        match self.enter(client, &fan).await {
            EnterResult::Inside(pass) => {
                client.me.pass = Some(pass);
                self.hall.book(&mut client.buyer, &client.me, fan.event, name).await;
                client.inside = Some(fan);
            }
            EnterResult::Over if client.buyer.draw.chance(30) => {
                // Some people want more tickets.
                let again = self.join(client, &fan, &node).await;
                client.waiting.extend(again);
            }
            EnterResult::Over => {}
            EnterResult::NotYet if !was_inside => client.waiting.push(fan),
            EnterResult::NotYet | EnterResult::Unknown => client.inside = Some(fan),
        }
    }

    /// Somebody whose turn may have come: mostly the one with the lowest position.
    fn next(&self, client: &mut Client) -> Option<Fan> {
        let waiting = &mut client.waiting;
        let mut ready: Vec<usize> =
            (0..waiting.len()).filter(|at| self.is_drawn(waiting[*at].event)).collect();
        ready.sort_by_key(|at| waiting[*at].position);
        let first = *ready.first()?;
        let draw = &mut client.buyer.draw;
        let at = if draw.chance(80) { first } else { *draw.pick(&ready) };
        Some(waiting.swap_remove(at))
    }

    /// Proves who a person is, and returns the request that needs the proof. They can do that at
    /// any time and get the same pass.
    async fn prove(&self, client: &mut Client, f: &'static str, fan: &Fan) -> Option<Write> {
        let node = *client.nodes(1).first()?;
        let queue = &self.queues[fan.event];
        let token = &client.me.token;
        let write = |f: &'static str,
                     asked: Value,
                     path: String,
                     body: Value,
                     pass: Option<String>| {
            let method = Method::POST;
            let token = token.clone();
            Write { f, asked, method, path, key: String::new(), body, token, if_match: None, pass }
        };
        let proof = json!({
            "partner": {"name": fan.name, "signature": hex(&hmac(&queue.key, fan.name.as_bytes()))},
        });
        let proof = write(
            "pass",
            json!({"event": fan.event, "name": fan.name}),
            format!("{}/pass", queue.path),
            proof,
            None,
        );
        let Outcome::Reply(reply) = client.tabs[0].write_once(node, &proof, None, value).await
        else {
            return None;
        };
        let pass = reply.body["pass"].as_str()?.to_owned();
        let asked = json!({"event": fan.event, "person": reply.body["person"], "by": client.me.id});
        let path = format!("{}/{f}", queue.path);
        Some(write(f, asked, path, Value::Null, Some(pass)))
    }

    /// Joins at these nodes at the same time. Returns the person with their position, if a response
    /// has their place.
    async fn join(&self, client: &mut Client, fan: &Fan, nodes: &[u64]) -> Option<Fan> {
        let join = self.prove(client, "join", fan).await?;
        let place =
            client.send(&join, nodes).await.into_iter().find_map(|outcome| match outcome {
                Outcome::Reply(reply) if reply.status == 200 => Some(reply.body),
                _ => None,
            })?;
        let position =
            place["position"].as_str().and_then(|text| u64::from_str_radix(text, 16).ok());
        Some(Fan { position, ..fan.clone() })
    }

    /// Asks to enter, at one or all nodes.
    async fn enter(&self, client: &mut Client, fan: &Fan) -> EnterResult {
        let Some(enter) = self.prove(client, "enter", fan).await else {
            return EnterResult::NotYet;
        };
        let count = if client.buyer.draw.chance(25) { 3 } else { 1 };
        let nodes = client.nodes(count);
        let mut turn = EnterResult::NotYet;
        for outcome in client.send(&enter, &nodes).await {
            match outcome {
                Outcome::Reply(Reply { status: 200, body, .. }) => {
                    return EnterResult::Inside(body["pass"].as_str().unwrap_or_default().into());
                }
                // Or they have a session with another account, which holds seats.
                Outcome::Reply(reply)
                    if reply.body["reason"] == "not_in_queue" || reply.code() == "wrong_state" =>
                {
                    turn = EnterResult::Over
                }
                Outcome::Open if matches!(turn, EnterResult::NotYet) => turn = EnterResult::Unknown,
                _ => {}
            }
        }
        turn
    }

    /// Waits until a queue is open. Then people come back, and one of them enters. Returns what did
    /// not work.
    async fn finish(
        &self,
        client: &mut Client,
        event: usize,
        nodes: &[u64],
    ) -> anyhow::Result<Option<String>> {
        let shared = client.buyer.shared.clone();
        let mut since = Instant::now();
        let path = format!("{}?consistency=linearizable", self.queues[event].path);
        let is_open = loop {
            let state = read(&shared, &path, None).await?.body;
            match state["state"].as_str() {
                // After a restore, people have ten more minutes to join early.
                Some("joining") if state["incarnation"] != 0 => break false,
                // Clocks that were hours ahead have moved the close by as much, and it never moves
                // back (`docs/queue.md`).
                Some("joining")
                    if state["closes_at"].as_str() > Some(&super::setup::time_in(3600)) =>
                {
                    break false;
                }
                // Each outage in the last minute has moved the close.
                Some("joining") if state["as_of"].as_str() < state["closes_at"].as_str() => {
                    tokio::time::sleep(PAUSE).await;
                    since = Instant::now();
                }
                Some("joining" | "drawing") if since.elapsed() < SETTLE => {
                    tokio::time::sleep(PAUSE).await
                }
                state => break !matches!(state, Some("joining" | "drawing")),
            }
        };
        let mut fans = self.fans.lock().unwrap_or_else(PoisonError::into_inner).clone();
        fans.retain(|fan| fan.event == event);
        client.buyer.draw.shuffle(&mut fans);
        fans.truncate(RETURN_MAX);
        let mut back = Vec::new();
        for (fan, node) in fans.iter().zip(nodes.iter().cycle()) {
            let since = Instant::now();
            back.push(loop {
                match self.join(client, fan, &[*node]).await {
                    Some(joined) => break joined,
                    None if since.elapsed() < SETTLE => tokio::time::sleep(PAUSE).await,
                    None => {
                        return Ok(Some(format!(
                            "node {node} does not tell {} their place in queue {event}",
                            fan.name
                        )));
                    }
                }
            });
        }
        back.sort_by_key(|fan| fan.position);
        let since = Instant::now();
        let mut next = if is_open { back.as_slice() } else { &[] };
        while let Some((fan, others)) = next.split_first()
            && since.elapsed() < SETTLE
        {
            match self.enter(client, fan).await {
                EnterResult::Inside(_) => break,
                EnterResult::Over => next = others,
                EnterResult::NotYet | EnterResult::Unknown => tokio::time::sleep(PAUSE).await,
            }
        }
        Ok(None)
    }

    /// Records everything that is public about a queue, and the join list of each node. Returns the
    /// nodes that do not have it.
    async fn record(
        &self,
        shared: &Shared,
        event: usize,
        nodes: &[u64],
    ) -> anyhow::Result<Vec<u64>> {
        let Queue { path, commitment, .. } = &self.queues[event];
        let mut entries = Vec::new();
        let first = format!("{path}/entry?consistency=linearizable&limit=100");
        let mut next = Some(first.clone());
        while let Some(page) = next.take() {
            let page = read(shared, &page, None).await?.body;
            entries.extend(page["data"].as_array().into_iter().flatten().cloned());
            next = page["next_cursor"].as_str().map(|cursor| format!("{first}&cursor={cursor}"));
        }

        let draw = read(shared, &format!("{path}/draw?consistency=linearizable"), None).await?.body;
        let state = read(shared, &format!("{path}?consistency=linearizable"), None).await?.body;
        let mut lists = Vec::new();
        let mut without = Vec::new();
        for node in nodes {
            match list(shared, *node, path, state["count"].as_u64().unwrap_or(0)).await {
                Some(tiles) => lists.push(json!({"node": node, "tiles": tiles})),
                None => without.push(*node),
            }
        }
        if lists.is_empty() {
            return Ok(without);
        }

        let process = shared.next_process();
        let asked = json!({"event": event, "commitment": commitment});
        let record = json!({"state": state, "draw": draw, "entries": entries, "lists": lists});
        shared.recorder.note(process, Kind::Invoke, "record", asked, Details::default());
        shared.recorder.note(process, Kind::Ok, "record", record, Details::default());
        Ok(without)
    }
}

impl Queue {
    /// Gives an event a queue that people can join early until shortly after this time.
    async fn create(
        shared: &Shared,
        coordinator: &str,
        event: &str,
        closes: Instant,
    ) -> anyhow::Result<Self> {
        let path = format!("/event/{event}/queue");
        let by = Some(coordinator);
        let closes_in_s = closes.saturating_duration_since(Instant::now()).as_secs() + 2;
        let terms = json!({
            "closes_at": setup::time_in(closes_in_s),
            "identities": ["partner"],
            "active_max": 50,
            "rate_max": 50,
            "session_s": SESSION_S,
            "spread_s": 0,
        });
        let key = format!("queue {event}");
        let created =
            setup::post_until_definite(&shared.cluster, &shared.http, by, &path, &key, &terms)
                .await?;
        let status = read(shared, &format!("{path}/status"), by).await?;
        let key = status.body["partner_key"]
            .as_str()
            .and_then(hash)
            .context("the queue has no key for partners")?;
        Ok(Self { path, key, commitment: created.body["commitment"].clone(), closes })
    }
}

impl Work for Queues {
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

    fn value(&self) -> ValueOf {
        value
    }

    fn end<'a>(&'a self, shared: &'a Arc<Shared>) -> BoxFuture<'a, anyhow::Result<Verdict>> {
        Box::pin(async move {
            let mut nodes = Vec::new();
            for node in shared.cluster.nodes() {
                // A node that lost its data is not ready.
                nodes.extend(shared.cluster.get_as_operator(node, "/readyz").await.map(|_| node));
            }
            let last = self.hall.people.last().context("there are no accounts")?;
            let mut client = Client::new(Buyer::new(shared, Draw::new(0)), last);
            client.only = Some(nodes.clone());
            let mut events = 0..self.queues.len();
            let mut failed = None;
            while let Some(event) = events.next().filter(|_| failed.is_none()) {
                failed = self.finish(&mut client, event, &nodes).await?;
            }
            // Nodes render the state of a queue at most once per second.
            tokio::time::sleep(Duration::from_millis(1_500)).await;
            let mut verdict = self.hall.end(shared).await?;
            verdict.unknown.extend(failed);
            for event in 0..self.queues.len() {
                let without = self.record(shared, event, &nodes).await?;
                verdict.unknown.extend(without.iter().map(|node| {
                    format!("node {node} does not have the join list of queue {event}")
                }));
            }
            Ok(verdict)
        })
    }
}

/// Waits until an event is on sale.
async fn wait_until_on_sale(shared: &Shared, event: &str) -> anyhow::Result<()> {
    let path = format!("/event/{event}/seat");
    let since = Instant::now();
    loop {
        for node in shared.cluster.nodes() {
            let base = shared.cluster.url(node);
            let response =
                shared.http.send(&Request { base: &base, path: &path, ..Request::default() }).await;
            if matches!(
                response,
                CallResult::Definite(reply) if reply.body["sale_round"].is_string()
            ) {
                return Ok(());
            }
        }
        ensure!(since.elapsed() < 2 * SETTLE, "the event has no sale round");
        tokio::time::sleep(PAUSE).await;
    }
}

/// The tiles of a node's join list. `None` if it does not have them in time.
async fn list(shared: &Shared, node: u64, queue: &str, count: u64) -> Option<Vec<Value>> {
    let base = shared.cluster.url(node);
    let since = Instant::now();
    let mut tiles = Vec::new();
    while (tiles.len() as u64) < count.div_ceil(TILE) {
        let path = format!("{queue}/tile/{}?consistency=linearizable", tiles.len());
        match shared.http.send(&Request { base: &base, path: &path, ..Request::default() }).await {
            CallResult::Definite(reply) if reply.status == 200 => tiles.push(reply.body),
            // Its list is shorter than that of another node.
            CallResult::Definite(_) => break,
            CallResult::Again(_) | CallResult::Unknown(_) if since.elapsed() > SETTLE => {
                return None;
            }
            CallResult::Again(_) | CallResult::Unknown(_) => tokio::time::sleep(PAUSE).await,
        }
    }
    Some(tiles)
}

/// Converts a response into the result for the history.
fn value(write: &Write, reply: &Reply) -> Result<Value, (String, Value)> {
    let code = reply.code();
    let body = &reply.body;
    match (write.f, reply.status) {
        ("pass", 200) => Ok(json!({"person": body["person"]})),
        ("join", 200)
            if body["person"] == write.asked["person"]
                && body["number"].is_u64()
                && body["early"].is_boolean() =>
        {
            Ok(json!({
                "number": body["number"],
                "early": body["early"],
                "position": body["position"],
            }))
        }
        ("enter", 200) => Ok(json!({})),
        ("enter", 409) if matches!(code, "not_your_turn" | "not_in_queue") => {
            Err((body["reason"].as_str().unwrap_or(code).to_owned(), Value::Null))
        }
        ("enter", 409) if code == "wrong_state" => Err((code.to_owned(), Value::Null)),
        (f @ ("pass" | "join" | "enter"), status) => {
            Err((format!("unexpected response to {f}: {status} {code}"), Value::Null))
        }
        _ => seat::value(write, reply),
    }
}
