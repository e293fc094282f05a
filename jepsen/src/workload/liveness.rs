//! Each node regularly gets a write to every group, and a new guest who buys a seat. No operation
//! waits for an earlier one, which may be stuck since the fault began.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use futures::future::{BoxFuture, join, join_all};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::buyer::Shared;
use super::sale::SETTLE;
use super::seat::Behaviour;
use super::{Work, setup};
use crate::check::liveness::{PROBE, PURCHASE};
use crate::check::payments::PRICE;
use crate::check::{self, Verdict};
use crate::client::{CallResult, Reply, Request};
use crate::history::{Kind, Position};
use crate::probes::Probes;
use crate::provider::Provider;
use crate::recorder::Details;

/// The time between two turns of a node.
const INTERVAL: Duration = Duration::from_secs(2);
/// Enough for ten minutes with three nodes. Then nobody buys, and later faults have no verdict.
const SEATS: u64 = 900;
/// How long a buyer waits for the capture.
const CAPTURE_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The event on sale, and something to write to in each group.
pub struct Traffic {
    event: String,
    probes: Probes,
    provider: Provider,
}

impl Work for Traffic {
    fn event(&self) -> &str {
        &self.event
    }

    /// The first client serves all nodes, so the number of clients does not matter.
    fn client(
        self: Arc<Self>,
        shared: Arc<Shared>,
        number: u64,
        habits: Behaviour,
    ) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            let nodes = shared.cluster.nodes();
            let mut in_flight = JoinSet::new();
            for (turn, node) in (0..).zip(nodes.iter().cycle()) {
                if number > 0 || habits.stop.load(Relaxed) {
                    break;
                }
                in_flight.spawn(self.clone().take_turn(*node, turn));
                sleep(INTERVAL / nodes.len() as u32).await;
            }
            in_flight.join_all().await;
        })
    }

    fn end<'a>(&'a self, shared: &'a Arc<Shared>) -> BoxFuture<'a, anyhow::Result<Verdict>> {
        Box::pin(async move {
            let since = Instant::now();
            loop {
                let verdict = check::ledger::check_payments(&shared.cluster).await;
                if verdict.is_valid() || since.elapsed() > SETTLE {
                    return Ok(verdict);
                }
                sleep(POLL_INTERVAL).await;
            }
        })
    }
}

impl Traffic {
    pub async fn open(shared: &Arc<Shared>) -> anyhow::Result<Self> {
        let cluster = &shared.cluster;
        let staff = cluster.token("coordinator", None)?;
        Ok(Self {
            event: setup::event(cluster, &shared.http, &staff, "Open Late", SEATS, PRICE).await?,
            probes: Probes::open(shared).await?,
            provider: Provider::of(cluster)?,
        })
    }

    async fn take_turn(self: Arc<Self>, node: u64, turn: u64) {
        let probes = &self.probes;
        let writes = probes.shared.cluster.groups().all().map(|group| {
            self.record(PROBE, json!({"node": node, "group": group}), async move {
                Ok(success("write", probes.write_at(node, group, turn).await)?.position)
            })
        });
        let purchase = async {
            if turn < SEATS {
                let bought = async { self.buy(node, turn).await.map(|()| None) };
                self.record(PURCHASE, json!({"node": node}), bought).await;
            }
        };
        join(join_all(writes), purchase).await;
    }

    /// Records an operation as a process of its own. One that fails may still take effect.
    async fn record(
        &self,
        f: &str,
        asked: Value,
        operation: impl Future<Output = Result<Option<Position>, String>>,
    ) {
        let shared = &self.probes.shared;
        let process = shared.next_process();
        let node = asked["node"].as_u64();
        shared.recorder.note(process, Kind::Invoke, f, asked, Details::default());
        let (kind, details) = match operation.await {
            Ok(position) => (Kind::Ok, Details { position, node, error: None }),
            Err(why) => (Kind::Info, Details { position: None, node, error: Some(why) }),
        };
        shared.recorder.note(process, kind, f, Value::Null, details);
    }

    /// Uses only this node, and returns when the provider has captured the payment.
    async fn buy(&self, node: u64, turn: u64) -> Result<(), String> {
        let http = &self.probes.shared.http;
        let base = self.probes.shared.cluster.url(node);
        let post = Request { method: Method::POST, base: &base, ..Request::default() };
        let body = json!({"email": format!("guest-{turn}@example.com")});
        let open = Request { path: "/user/guest", body: Some(&body), ..post };
        let guest = success("guest", http.send_with_retries(&open, turn).await)?.body;

        let token = guest["access_token"].as_str();
        let path = format!("/event/{}/hold", self.event);
        let body = json!({"best": {"quantity": 1, "split": true}});
        let key = format!("hold-{turn}");
        let hold = Request { path: &path, token, key: Some(&key), body: Some(&body), ..open };
        let held = success("hold", http.send_with_retries(&hold, turn).await)?.body;

        let hold_path = format!("{path}/{}", held["id"].as_str().unwrap_or_default());
        let path = format!("{hold_path}/pay");
        let body = json!({"payment_method": "pm_test_ok"});
        let key = format!("pay-{turn}");
        let pay = Request { path: &path, key: Some(&key), body: Some(&body), ..hold };
        success("pay", http.send_with_retries(&pay, turn).await)?;

        let read = Request { base: &base, path: &hold_path, token, ..Request::default() };
        let captured = async {
            while !self.is_captured(&read).await {
                sleep(POLL_INTERVAL).await;
            }
        };
        timeout(CAPTURE_TIMEOUT, captured).await.map_err(|_elapsed| "nothing was captured".into())
    }

    /// Whether the buyer sees an order in their hold, and the provider has the money for it.
    async fn is_captured(&self, read_hold: &Request<'_>) -> bool {
        let CallResult::Definite(hold) = self.probes.shared.http.send(read_hold).await else {
            return false;
        };
        let intents = self.provider.ledger().await.unwrap_or_default();
        intents.iter().any(|intent| hold.body["order"] == intent.order && intent.captured == PRICE)
    }
}

/// The response if it is a success, and otherwise the error for the history.
fn success(step: &str, result: CallResult) -> Result<Reply, String> {
    match result {
        CallResult::Definite(reply) => match reply.status {
            ..300 => Ok(reply),
            500 => Err(format!("unexpected response to {step}: 500 {}", reply.code())),
            status => Err(format!("{step}: {status} {}", reply.code())),
        },
        CallResult::Again(why) | CallResult::Unknown(why) => Err(format!("{step}: {why}")),
    }
}
