//! The past events of the workload `sale`. They exist only in runs with a fault of the archive. All
//! clients read their orders, and one client per event refunds them as staff, which brings the
//! event back from the archive.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use futures::future::try_join_all;
use reqwest::Method;
use serde_json::{Value, json};

use super::{SETTLE, ask, read, refunds};
use crate::check::payments::PRICE;
use crate::check::{Anomaly, Verdict};
use crate::client::{CallResult, Reply, Request};
use crate::draw::Draw;
use crate::nemesis::archive::{ARCHIVE_MAX, archive, has_file, repair};
use crate::run::Plan;
use crate::workload::buyer::{Buyer, Outcome, Read, Shared, Write};
use crate::workload::setup::{self, Person};

const EVENTS: usize = 4;
/// Orders per event. Each has two tickets, and only the first is ever returned, so there is always
/// something left to refund.
const ORDERS: u64 = 2;
/// The amount that staff refund without a ticket, in cents.
const GOODWILL: u64 = 10;
/// How long the end of a run tries to archive the events. One with an open dispute or a failed
/// refund stays in memory.
const LAST_ARCHIVE_MAX: Duration = Duration::from_secs(3);
const PAUSE: Duration = Duration::from_millis(100);

struct PastEvent {
    id: String,
    group: u64,
    /// The id of each order, and that of its first ticket.
    orders: Vec<(String, String)>,
}

pub struct PastEvents {
    events: Vec<PastEvent>,
    /// The token of their coordinator.
    staff: String,
    /// Whether a fault of the run takes archive files away.
    may_lose_files: bool,
}

impl PastEvents {
    /// Sells the tickets of a few events, and moves their start to the next seconds.
    pub async fn open(
        shared: &Arc<Shared>,
        plan: &Plan,
        staff: &str,
        people: &[Person],
    ) -> anyhow::Result<Self> {
        let mut events = Vec::new();
        if plan.faults.iter().any(|fault| fault.is_of_archive()) {
            let venue =
                setup::venue(&shared.cluster, &shared.http, staff, "Yesterday", 2 * ORDERS).await?;
            let sell = |(number, person)| {
                sell_out(
                    Buyer::new(shared, Draw::of(plan.seed, "past", number)),
                    staff,
                    &venue,
                    person,
                )
            };
            events = try_join_all((0..).zip(people.iter().take(EVENTS)).map(sell)).await?;
        }
        Ok(Self {
            events,
            staff: staff.to_owned(),
            may_lose_files: plan.faults.iter().any(|fault| fault.damages_archive()),
        })
    }

    pub fn events(&self) -> Vec<String> {
        self.events.iter().map(|event| event.id.clone()).collect()
    }

    /// One turn of a client: it may refund an order of its own event, and it reads an order of any
    /// event.
    pub async fn act(&self, buyer: &mut Buyer, client: u64, name: &str) {
        if self.events.is_empty() {
            return;
        }
        if let Some(event) = self.events.get(client as usize).filter(|_| buyer.draw.chance(40)) {
            let (order, ticket) = buyer.draw.pick(&event.orders);
            let (body, mut asked) = match buyer.draw.chance(20) {
                true => (json!({"tickets": [ticket]}), json!({"tickets": [ticket]})),
                false => (json!({"amount": GOODWILL}), json!({"goodwill": GOODWILL})),
            };
            asked["order"] = order.as_str().into();
            asked["event"] = event.id.as_str().into();
            ask(
                buyer,
                refunds::write(
                    format!("late-refund-{name}"),
                    &self.staff,
                    format!("/order/{order}/refund"),
                    body,
                    asked,
                ),
            )
            .await;
        }

        let event = buyer.draw.pick(&self.events);
        let (order, _) = buyer.draw.pick(&event.orders);
        let path = format!("/order/{order}");
        let asked = json!({"order": order, "event": event.id});
        let read = Read {
            f: "order",
            asked,
            path: &path,
            token: Some(&self.staff),
            absent: Some(json!({"absent": true})),
        };
        let refunds = |reply: &Reply| {
            reply.body["refunds"]
                .as_array()
                .into_iter()
                .flatten()
                .map(|refund| refund["id"].clone())
                .collect()
        };
        buyer.read(read, |reply| Some(json!({"refunds": Value::Array(refunds(reply))}))).await;
    }

    /// Archives the events once more, so that the final reads use their files. Checks that the
    /// nodes of each event's shard have its files, or can fetch them, and that no other node does.
    pub async fn end(&self, shared: &Arc<Shared>) -> Verdict {
        let mut verdict = Verdict::default();
        let since = Instant::now();
        let mut operator = Buyer::new(shared, Draw::new(0));
        let mut newest = Vec::new();
        for event in &self.events {
            let mut file = archive(&mut operator, &event.id, ARCHIVE_MAX).await;
            while file.is_none() && since.elapsed() < LAST_ARCHIVE_MAX {
                tokio::time::sleep(PAUSE).await;
                file = archive(&mut operator, &event.id, ARCHIVE_MAX).await;
            }
            newest.extend(file.map(|file| (file, event.group)));
        }

        for node in self.nodes(shared) {
            let (name, detail) = match repair(&shared.cluster, node).await {
                Ok(repaired) if repaired == 0 || self.may_lose_files => continue,
                Ok(repaired) => (
                    "archive_file_missing",
                    format!("node {node} lacked {repaired} files, although none was taken away"),
                ),
                Err(error) => ("archive_file_lost", format!("{error:#}")),
            };
            verdict.anomalies.push(Anomaly::new(name, detail, Vec::new()));
        }

        for (file, group) in newest {
            let replicas = shared.cluster.data_nodes(group);
            let mut with_file = self.nodes(shared);
            with_file.retain(|node| has_file(&shared.cluster, *node, &file));
            *verdict.counts.entry("archive files looked up on all nodes".into()).or_default() += 1;
            if !with_file
                .iter()
                .eq(replicas.iter().filter(|node| shared.cluster.is_running(**node)))
            {
                let detail = format!(
                    "{file} is on the nodes {with_file:?}, but {replicas:?} hold group {group}"
                );
                verdict.anomalies.push(Anomaly::new("archive_file_misplaced", detail, Vec::new()));
            }
        }
        verdict
    }

    /// Adds all orders to `orders`, as staff see them. Every node must show the same.
    pub async fn read_orders(
        &self,
        shared: &Shared,
        orders: &mut Vec<Value>,
    ) -> anyhow::Result<Verdict> {
        let mut verdict = Verdict::default();
        for (order, _) in self.events.iter().flat_map(|event| &event.orders) {
            let path = format!("/order/{order}");
            let mut seen = Vec::new();
            for base in self.nodes(shared).into_iter().map(|node| shared.cluster.url(node)) {
                let request = Request {
                    base: &base,
                    path: &path,
                    token: Some(&self.staff),
                    ..Request::default()
                };
                if let CallResult::Definite(reply) = shared.http.send(&request).await {
                    seen.push(reply.body);
                }
            }
            let found = read(shared, &path, Some(&self.staff)).await?.body;
            if let Some(other) = seen.iter().find(|other| **other != found) {
                verdict.anomalies.push(Anomaly::new(
                    "nodes_show_different_orders",
                    format!("{found} and {other}"),
                    Vec::new(),
                ));
            }
            orders.push(found);
        }
        Ok(verdict)
    }

    /// The running nodes; none in a run without past events.
    fn nodes(&self, shared: &Shared) -> Vec<u64> {
        shared
            .cluster
            .nodes()
            .into_iter()
            .filter(|node| !self.events.is_empty() && shared.cluster.is_running(*node))
            .collect()
    }
}

/// Creates an event, sells all its seats to one person, and ends it.
async fn sell_out(
    mut buyer: Buyer,
    staff: &str,
    venue: &str,
    person: &Person,
) -> anyhow::Result<PastEvent> {
    let shared = Arc::clone(&buyer.shared);
    let mut body = setup::event_body("Yesterday", venue, PRICE);
    body["entry"] = json!({"doors_after_s": 0});
    let key = format!("past event {}", person.id);
    let id = setup::id(
        &setup::post_until_definite(
            &shared.cluster,
            &shared.http,
            Some(staff),
            "/event",
            &key,
            &body,
        )
        .await?,
    )?;
    let write = |f: &'static str, asked: Value, path: String, body: Value| {
        let key =
            format!("{f}-{id}-{asked}").replace(|letter: char| !letter.is_alphanumeric(), "-");
        let token = person.token.clone();
        Write { f, asked, method: Method::POST, path, key, body, token, if_match: None, pass: None }
    };
    let mut orders = Vec::new();
    for seats in (0..ORDERS).map(|order| json!({"seats": [2 * order, 2 * order + 1]})) {
        let held = retry(
            &mut buyer,
            write("hold", seats.clone(), format!("/event/{id}/hold"), seats),
            "hold",
        )
        .await?;
        let hold = held["id"].as_str().context("a hold has no id")?;
        let pay = write(
            "confirm",
            json!({"hold": hold}),
            format!("/event/{id}/hold/{hold}/pay"),
            json!({"payment_method": "pm_test_ok"}),
        );
        let order = retry(&mut buyer, pay, "order").await?;
        let ids = order["id"]
            .as_str()
            .zip(order["tickets"][0].as_str())
            .context("an order has no tickets")?;
        orders.push((ids.0.to_owned(), ids.1.to_owned()));
    }

    let group = setup::position_of(&shared.cluster, &id)
        .await
        .context("no node has the event")?
        .group
        .into();

    // The new start must not have passed when the request arrives.
    for seconds in [2, 4, 8, 16] {
        let path = format!("/event/{id}");
        let if_match = read(&shared, &format!("{path}?consistency=linearizable"), Some(staff))
            .await?
            .body["version"]
            .as_u64();
        let moved = json!({"starts_at": setup::time_in(seconds), "allow_overlap": true});
        let moved = Write {
            method: Method::PATCH,
            token: staff.to_owned(),
            if_match,
            ..write("move", moved.clone(), path, moved)
        };
        let value = |reply: &Reply| {
            if reply.status == 200 {
                Ok(json!({}))
            } else {
                Err((reply.code().to_owned(), Value::Null))
            }
        };
        if matches!(buyer.write(moved, value).await, Outcome::Reply(reply) if reply.status == 200) {
            return Ok(PastEvent { id, group, orders });
        }
    }
    bail!("cannot move the start of {id}")
}

/// Repeats a write until its response is this kind of object.
async fn retry(buyer: &mut Buyer, write: Write, object: &str) -> anyhow::Result<Value> {
    let since = Instant::now();
    while since.elapsed() < SETTLE {
        match ask(buyer, write.clone()).await {
            Some(found) if found["object"] == object => return Ok(found),
            _ => tokio::time::sleep(PAUSE).await,
        }
    }
    bail!("POST {} gives no {object}", write.path)
}
