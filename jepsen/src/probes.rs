//! Small writes to every group, which measure the longest time that any group takes none. A
//! workload cannot show that, because it uses only some groups. Only the workload `liveness`
//! records such writes in the history.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use reqwest::Method;
use serde_json::{Value, json};

use crate::client::{CallResult, Request};
use crate::load::{Times, longest_gap};
use crate::shard::CATALOG;
use crate::workload::buyer::Shared;
use crate::workload::setup;

/// The time between two writes to a group. A write does not wait for the previous one, which may be
/// stuck at a node that is cut off.
const INTERVAL: Duration = Duration::from_millis(200);
/// Events and accounts get a random group. This many attempts find one in each.
const ATTEMPTS: u64 = 300;

/// One repeatable write for each group.
pub struct Probes {
    pub shared: Arc<Shared>,
    by_group: BTreeMap<u64, Probe>,
}

/// A time without a successful write.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Gap {
    pub lasted: Duration,
    pub group: u64,
}

struct Probe {
    method: Method,
    path: String,
    token: String,
    /// The body of the write with this number. Each differs from the previous one, so that it needs
    /// an entry in the log.
    body: fn(u64) -> Value,
    successes: Times,
}

impl Probes {
    /// Creates an event in each event group, and an account in each user group.
    pub async fn open(shared: &Arc<Shared>) -> anyhow::Result<Self> {
        let cluster = &shared.cluster;
        let http = &shared.http;
        let staff = cluster.token("coordinator", None)?;
        let mut probes = Self { shared: shared.clone(), by_group: BTreeMap::new() };
        let venue = |turn| {
            json!({
                "name": format!("Probe {turn}"),
                "city": "Testville",
                "country": "DE",
                "time_zone": "Europe/Berlin",
            })
        };
        probes.by_group.insert(CATALOG, Probe::new(Method::POST, "/venue".into(), &staff, venue));
        for attempt in 0..ATTEMPTS {
            let found = probes.by_group.len() as u64 - 1;
            let name = format!("probe-{attempt}");
            let probe = if found < cluster.groups().events {
                let path = format!(
                    "/event/{}/block",
                    setup::event(cluster, http, &staff, &name, 1, 0).await?
                );
                let action = |turn| {
                    json!({
                        "seats": [0],
                        "action": if turn % 2 == 0 { "block" } else { "unblock" },
                        "reason": "probe",
                    })
                };
                Probe::new(Method::POST, path, &staff, action)
            } else if found < cluster.groups().events + cluster.groups().users {
                let token = setup::person(cluster, http, &name).await?.token;
                Probe::new(
                    Method::PATCH,
                    "/user".into(),
                    &token,
                    |turn| json!({"name": format!("Probe {turn}")}),
                )
            } else {
                return Ok(probes);
            };
            if let Some(group) = probes.write(&probe, attempt).await? {
                probes.by_group.insert(group, probe);
            }
        }
        bail!("found events and accounts only in the groups {:?}", probes.by_group.keys())
    }

    /// Writes to all groups until `work` is complete. Returns its result, and the longest gap of
    /// any group.
    pub async fn during<T>(&self, work: impl Future<Output = T>) -> (T, Gap) {
        let from = Instant::now();
        let mut in_flight = FuturesUnordered::new();
        let mut work = std::pin::pin!(work);
        let mut ticks = tokio::time::interval(INTERVAL);
        let mut turn = ATTEMPTS;
        ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let result = loop {
            tokio::select! {
                result = &mut work => break result,
                _ = ticks.tick() => {
                    turn += 1;
                    in_flight.extend(self.by_group.values().map(|probe| self.write(probe, turn)));
                }
                // A write that fails shows as a gap.
                Some(_) = in_flight.next() => {}
            }
        };
        let gap = |(group, probe): (&u64, &Probe)| Gap {
            lasted: longest_gap(&probe.successes, from, Instant::now()),
            group: *group,
        };
        (result, self.by_group.iter().map(gap).max().unwrap_or_default())
    }

    /// Sends one write to a group through this node. Each write to a group needs a new `turn`.
    pub async fn write_at(&self, node: u64, group: u64, turn: u64) -> CallResult {
        self.send(&self.by_group[&group], node, ATTEMPTS + turn).await
    }

    async fn send(&self, probe: &Probe, node: u64, turn: u64) -> CallResult {
        let base = self.shared.cluster.url(node);
        let path = probe.path.as_str();
        let key = format!("probe {turn} {path}");
        let body = (probe.body)(turn);
        let token = Some(probe.token.as_str());
        let method = probe.method.clone();
        let request = Request {
            method,
            base: &base,
            path,
            token,
            key: Some(&key),
            body: Some(&body),
            ..Request::default()
        };
        self.shared.http.send(&request).await
    }

    /// Sends a write to the node whose turn it is. Returns the group that took it, if one did.
    async fn write(&self, probe: &Probe, turn: u64) -> anyhow::Result<Option<u64>> {
        let nodes = self.shared.cluster.nodes();
        let sent = Instant::now();
        match self.send(probe, nodes[turn as usize % nodes.len()], turn).await {
            CallResult::Definite(reply) if reply.status < 300 => {
                probe
                    .successes
                    .lock()
                    .unwrap_or_else(std::sync::PoisonError::into_inner)
                    .push((sent, Instant::now()));
                Ok(Some(reply.position.context("a write has no position")?.group.into()))
            }
            CallResult::Definite(reply) => {
                bail!("{} {}: {} {}", probe.method, probe.path, reply.status, reply.body)
            }
            CallResult::Again(_) | CallResult::Unknown(_) => Ok(None),
        }
    }
}

impl Probe {
    fn new(method: Method, path: String, token: &str, body: fn(u64) -> Value) -> Self {
        Self { method, path, token: token.to_owned(), body, successes: Times::default() }
    }
}
