//! Each node regularly gets a write to every group and a new guest who buys a seat, and is asked
//! for its readiness and for the state of a queue. No operation waits for an earlier one, which may
//! be stuck since the fault began.

mod crowd;

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use futures::future::{BoxFuture, join_all};
use serde_json::{Value, json};
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::Work;
use super::buyer::Shared;
use super::purchase::{Checkout, SEATS, success};
use super::sale::SETTLE;
use super::seat::Behaviour;
use crate::check::liveness::{PROBE, PURCHASE, QUEUE, READY};
use crate::check::{self, Verdict};
use crate::client::{Reply, Request};
use crate::history::{Kind, Position};
use crate::probes::Probes;
use crate::recorder::Details;
use crowd::{Crowd, Progress};

/// The time between two turns of a node. A debug build on one core must keep up with ease. With
/// three nodes, the seats last for 20 minutes. Then nobody buys, and later faults have no verdict.
const INTERVAL: Duration = Duration::from_secs(4);
/// How often a node is asked for its readiness in each turn.
const READY_CHECKS: u32 = 4;
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The event on sale, a queue in the same group, and something to write to in each group.
pub struct Traffic {
    checkout: Checkout,
    crowd: Crowd,
    probes: Probes,
}

impl Work for Traffic {
    fn event(&self) -> &str {
        &self.checkout.event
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
        let checkout = Checkout::open(&shared.cluster).await?;
        let crowd = Crowd::open(shared, &checkout.event).await?;
        let probes = Probes::open(shared).await?;
        crowd.gather(shared).await?;
        Ok(Self { checkout, crowd, probes })
    }

    async fn take_turn(self: Arc<Self>, node: u64, turn: u64) {
        let probes = &self.probes;
        let at_node = json!({"node": node});
        let writes = probes.shared.cluster.groups().all().map(|group| {
            self.record(PROBE, json!({"node": node, "group": group}), async move {
                let reply = success("write", probes.write_at(node, group, turn).await)?;
                Ok((Value::Null, reply.position))
            })
        });
        let purchase = (turn < SEATS).then(|| {
            self.record(PURCHASE, at_node.clone(), async {
                let waited = self.checkout.buy(&probes.shared.cluster.url(node), turn).await?;
                Ok((json!({"waited_ms": waited.as_millis() as u64}), None))
            })
        });
        let queue = async {
            let mut progress = None;
            let read = async {
                progress = Progress::of(&self.get(node, &self.crowd.path).await?.body);
                Ok((json!(progress.ok_or("the queue has no threshold")?), None))
            };
            self.record(QUEUE, at_node.clone(), read).await;
            if let Some(progress) = progress {
                self.crowd.refill(&probes.shared, progress).await;
            }
        };
        let readiness = (0..READY_CHECKS).map(async |check| {
            sleep(INTERVAL * check / READY_CHECKS).await;
            let ready = async { self.get(node, "/readyz").await.map(|_| (Value::Null, None)) };
            self.record(READY, at_node.clone(), ready).await;
        });
        tokio::join!(join_all(writes), join_all(purchase), queue, join_all(readiness));
    }

    async fn get(&self, node: u64, path: &str) -> Result<Reply, String> {
        let shared = &self.probes.shared;
        let base = shared.cluster.url(node);
        success(path, shared.http.send(&Request { base: &base, path, ..Request::default() }).await)
    }

    /// Records an operation as a process of its own. One that fails may still take effect.
    async fn record(
        &self,
        f: &str,
        asked: Value,
        operation: impl Future<Output = Result<(Value, Option<Position>), String>>,
    ) {
        let shared = &self.probes.shared;
        let process = shared.next_process();
        let node = asked["node"].as_u64();
        shared.recorder.note(process, Kind::Invoke, f, asked, Details::default());
        let (kind, got, details) = match operation.await {
            Ok((got, position)) => (Kind::Ok, got, Details { position, node, error: None }),
            Err(why) => {
                (Kind::Info, Value::Null, Details { position: None, node, error: Some(why) })
            }
        };
        shared.recorder.note(process, kind, f, got, details);
    }
}
