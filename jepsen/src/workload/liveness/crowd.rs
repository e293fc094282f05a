//! A queue in which people always wait. Nobody enters when their turn comes,
//! so only the set rate and the cluster's own brakes limit the admission.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use futures::StreamExt as _;
use reqwest::Method;
use serde::Serialize;
use serde_json::{Value, json};

use crate::check::liveness::QUEUE_RATE;
use crate::check::payments::PRICE;
use crate::client::Request;
use crate::queue::{Hash, hash, hex, hmac};
use crate::workload::buyer::Shared;
use crate::workload::purchase::{SEATS, success};
use crate::workload::sale::read;
use crate::workload::setup::{self, post_until_definite};

/// Events get a random group. This many attempts find a given one.
const ATTEMPTS: u64 = 200;
/// People who join at the same time.
const JOINS_IN_FLIGHT: usize = 16;
/// The time for early joining, in seconds. The crowd joins late, which needs no guess of how long
/// that takes.
const EARLY_S: u64 = 3;
/// Enough for a run with one fault, which then has no joins.
const PEOPLE: u64 = 80 * QUEUE_RATE;
/// If fewer people wait, more join.
const WAITING_MIN: u64 = 15 * QUEUE_RATE;
/// The timeout until the queue is open.
const OPEN_TIMEOUT: Duration = Duration::from_secs(120);
/// The position of the first person who joined late. Source: `docs/queue.md`.
const FIRST_LATE: u64 = 1 << 63;

pub struct Crowd {
    /// The path of the queue.
    pub path: String,
    /// Signs the names of people.
    key: Hash,
    /// The number of the next person.
    next: AtomicU64,
}

/// The result of a [`QUEUE`](crate::check::liveness::QUEUE) operation.
#[derive(Clone, Copy, Serialize)]
pub struct Progress {
    admitted: u64,
    people: u64,
}

impl Crowd {
    /// Creates a queue in the group of the event `beside`. It opens about 15 seconds later.
    pub async fn open(shared: &Shared, beside: &str) -> anyhow::Result<Self> {
        let Shared { cluster, http, .. } = shared;
        let staff = cluster.token("coordinator", None)?;
        let path = format!("/event/{}/queue", event_beside(shared, &staff, beside).await?);
        let terms = json!({
            "closes_at": setup::time_in(EARLY_S),
            "identities": ["partner"],
            "active_max": 5000,
            "rate_max": QUEUE_RATE,
            // The default would only delay the opening.
            "spread_s": 0,
        });
        post_until_definite(cluster, http, Some(&staff), &path, "crowd", &terms).await?;
        let status = read(shared, &format!("{path}/status"), Some(&staff)).await?.body;
        let key = status["partner_key"].as_str().and_then(hash).context("the queue has no key")?;
        Ok(Self { path, key, next: AtomicU64::new(0) })
    }

    /// Waits until the queue is open, and fills it.
    pub async fn gather(&self, shared: &Shared) -> anyhow::Result<()> {
        let since = Instant::now();
        while read(shared, &self.path, None).await?.body["state"] != "open" {
            ensure!(since.elapsed() < OPEN_TIMEOUT, "the queue does not open");
            tokio::time::sleep(Duration::from_millis(200)).await;
        }

        self.add(shared, PEOPLE).await;
        Ok(())
    }

    /// Lets more people join if few wait.
    pub async fn refill(&self, shared: &Shared, progress: Progress) {
        if progress.people < progress.admitted + WAITING_MIN {
            self.add(shared, QUEUE_RATE).await;
        }
    }

    /// Joins may fail, as during a fault. The checker notices if nobody waits.
    async fn add(&self, shared: &Shared, people: u64) {
        let joins = futures::stream::iter(0..people).map(|_| self.join(shared));
        joins.buffer_unordered(JOINS_IN_FLIGHT).count().await;
    }

    async fn join(&self, shared: &Shared) -> anyhow::Result<()> {
        let number = self.next.fetch_add(1, Relaxed);
        let base = shared.cluster.url(shared.cluster.nodes_of_client(number)[0]);
        let post = Request { method: Method::POST, base: &base, ..Request::default() };
        let send = async |request: Request<'_>| {
            let result = shared.http.send_with_retries(&request, number).await;
            success(request.path, result).map_err(anyhow::Error::msg)
        };

        let name = format!("fan {number}");
        let proof =
            json!({"partner": {"name": name, "signature": hex(&hmac(&self.key, name.as_bytes()))}});
        let path = format!("{}/pass", self.path);
        let proven = send(Request { path: &path, body: Some(&proof), ..post.clone() }).await?.body;
        let path = format!("{}/join", self.path);
        send(Request { path: &path, pass: proven["pass"].as_str(), ..post }).await.map(drop)
    }
}

impl Progress {
    /// Reads the public state of a queue without early joins.
    pub fn of(state: &Value) -> Option<Self> {
        let threshold = u64::from_str_radix(state["threshold"].as_str()?, 16).ok()?;
        Some(Self {
            admitted: threshold.saturating_sub(FIRST_LATE),
            people: state["count"].as_u64()?,
        })
    }
}

/// Creates an event in the group of another one, so that they have the same leader.
async fn event_beside(shared: &Shared, staff: &str, other: &str) -> anyhow::Result<String> {
    let Shared { cluster, http, .. } = shared;
    let group_of = async |event: &str| {
        let map =
            read(shared, &format!("/event/{event}/seat?consistency=linearizable"), None).await?;
        anyhow::Ok(map.position.context("a seat map has no position")?.group)
    };
    let wanted = group_of(other).await?;
    let venue = setup::venue(cluster, http, staff, "Long Wait", SEATS).await?;
    for attempt in 0..ATTEMPTS {
        let name = format!("Long Wait {attempt}");
        let body = setup::event_body(&name, &venue, PRICE);
        let created =
            post_until_definite(cluster, http, Some(staff), "/event", &name, &body).await?;
        let event = setup::id(&created)?;
        if group_of(&event).await? == wanted {
            return Ok(event);
        }
    }
    bail!("no new event is in group {wanted}")
}
