//! Reads the state of the queue, the sale and the nodes once per second.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_api::backend::NodeView;
use boxoffice_api::client::Client;
use boxoffice_ledger::command::Role;
use futures::future::join_all;
use serde_json::Value;
use tokio::time::{sleep, timeout};

use super::check::ObservedThreshold;
use super::crowd::Crowd;
use crate::setup::Cluster;

const INTERVAL: Duration = Duration::from_secs(1);

/// The timeout of a node's status.
const STATUS_MAX: Duration = Duration::from_secs(1);

/// The timeout until a node that was killed is ready again.
const READY_MAX: Duration = Duration::from_secs(180);

/// The state of a queue and its sale, confirmed by a quorum.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SaleProgress {
    /// The state of the queue, such as `joining`.
    pub queue: String,
    /// People with a lower position may enter.
    pub threshold: u64,
    /// The sale round for new holds.
    pub round: Option<String>,
    /// What pages show for a seat, in cents.
    pub price: u64,
    pub available: u64,
    pub held: u64,
    pub sold: u64,
}

impl SaleProgress {
    /// Whether every seat is sold.
    pub fn is_sold_out(&self) -> bool {
        self.sold > 0 && self.available + self.held == 0
    }
}

/// Reads the queue of an event.
pub struct Observer {
    staff: Client,
    /// Every threshold that was read, in order.
    pub seen: RefCell<Vec<ObservedThreshold>>,
}

impl Observer {
    /// `staff` acts for the event's coordinator.
    pub fn new(staff: &Client) -> Rc<Self> {
        Rc::new(Self { staff: staff.clone(), seen: RefCell::default() })
    }

    /// Keeps the situation of a crowd up to date. Never returns.
    pub async fn run(self: Rc<Self>, crowd: Rc<Crowd>) {
        loop {
            // While no node responds, the last situation remains.
            if let Ok(situation) = self.read_situation(&crowd).await {
                *crowd.situation.borrow_mut() = situation;
            }
            sleep(INTERVAL).await;
        }
    }

    async fn read_situation(&self, crowd: &Crowd) -> anyhow::Result<SaleProgress> {
        let begun = crowd.elapsed();
        let queue = self
            .staff
            .get(&format!("/event/{}/queue?consistency=linearizable", crowd.event))
            .await?;
        let threshold = hexadecimal(&queue["threshold"]).context("the queue has no threshold")?;
        self.seen.borrow_mut().push(ObservedThreshold { begun, ended: crowd.elapsed(), threshold });
        let sale = self.staff.get(&format!("/event/{}/sale", crowd.event)).await?;
        let number =
            |name: &str| sale[name].as_u64().with_context(|| format!("the sale has no {name}"));
        let available = number("available")?;
        let held = number("held")?;
        let sold = number("sold")?;
        let text = |name: &str| queue[name].as_str().map(str::to_owned);
        Ok(SaleProgress {
            queue: text("state").unwrap_or_default(),
            threshold,
            round: text("sale_round"),
            price: queue["price"]["min"].as_u64().context("the queue has no price")?,
            available,
            held,
            sold,
        })
    }
}

/// Reads a number of 16 hexadecimal digits.
pub fn hexadecimal(value: &Value) -> Option<u64> {
    position(value.as_str()?)
}

/// Reads a position or a threshold.
pub fn position(text: &str) -> Option<u64> {
    u64::from_str_radix(text, 16).ok()
}

/// The resources that a node has used, including processes that were killed. What they used in
/// their last second is missing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Usage {
    pub cpu_us: u64,
    pub log_bytes: u64,
    /// The present memory of the process.
    pub memory_bytes: u64,
}

impl Usage {
    /// What was used since an earlier reading, and how much the memory has grown.
    pub fn since(self, earlier: Self) -> Self {
        Self {
            cpu_us: self.cpu_us.saturating_sub(earlier.cpu_us),
            log_bytes: self.log_bytes.saturating_sub(earlier.log_bytes),
            memory_bytes: self.memory_bytes.saturating_sub(earlier.memory_bytes),
        }
    }

    /// Adds what a process has used since the last reading. Its counters start at 0.
    fn add(&mut self, before: Self, now: Self) {
        let since = |before: u64, now: u64| if now < before { now } else { now - before };
        self.cpu_us += since(before.cpu_us, now.cpu_us);
        self.log_bytes += since(before.log_bytes, now.log_bytes);
        self.memory_bytes = now.memory_bytes;
    }
}

/// A node as it was last seen.
#[derive(Clone, Debug, Default)]
pub struct NodeState {
    pub status: Option<NodeView>,
    pub is_up: bool,
    pub used: Usage,
}

/// The sum of the newest term of each group. Every election raises it, also a planned transfer.
pub fn total_terms(states: &[NodeState]) -> u64 {
    let mut terms = BTreeMap::<u32, u64>::new();
    let nodes = states.iter().filter_map(|state| state.status.as_ref());
    for known in nodes.flat_map(|node| &node.groups) {
        let newest = terms.entry(known.group).or_default();
        *newest = known.term.max(*newest);
    }
    terms.values().sum()
}

/// Reads the nodes.
pub struct Nodes {
    clients: Vec<Client>,
    states: RefCell<Vec<NodeState>>,
    readings: Cell<u64>,
}

impl Nodes {
    /// # Errors
    /// When a token cannot be signed.
    pub fn new(cluster: &Cluster) -> anyhow::Result<Rc<Self>> {
        let client = |endpoint: &String| {
            anyhow::Ok(Client::new(
                vec![format!("http://{endpoint}")],
                Some(cluster.buyer(Role::Operator)?.token),
            )?)
        };
        let clients = cluster.endpoints.iter().map(client).collect::<anyhow::Result<Vec<_>>>()?;
        let states = RefCell::new(vec![NodeState::default(); clients.len()]);
        Ok(Rc::new(Self { clients, states, readings: Cell::new(0) }))
    }

    /// One client for each node.
    pub fn clients(&self) -> &[Client] {
        &self.clients
    }

    /// Keeps the states up to date. Never returns.
    pub async fn run(self: Rc<Self>) {
        loop {
            let read = self.clients.iter().map(|client| timeout(STATUS_MAX, client.status()));
            let found = join_all(read).await;
            for (state, found) in self.states.borrow_mut().iter_mut().zip(found) {
                let Ok(Ok(status)) = found else {
                    state.is_up = false;
                    continue;
                };
                let usage = |node: &NodeView| Usage {
                    cpu_us: node.cpu_us,
                    log_bytes: node.log_bytes,
                    memory_bytes: node.memory_bytes,
                };
                // What the nodes did before the first reading does not count.
                let now = usage(&status);
                state.used.add(state.status.as_ref().map_or(now, usage), now);
                state.status = Some(status);
                state.is_up = true;
            }
            self.readings.set(self.readings.get() + 1);
            sleep(INTERVAL).await;
        }
    }

    pub fn states(&self) -> Vec<NodeState> {
        self.states.borrow().clone()
    }

    /// The states after everything that has happened up to now.
    pub async fn settled(&self) -> Vec<NodeState> {
        // The present reading may have begun earlier.
        let after = self.readings.get() + 2;
        while self.readings.get() < after {
            sleep(INTERVAL / 10).await;
        }
        self.states()
    }

    /// Waits until all nodes can serve clients.
    ///
    /// # Errors
    /// When that takes too long.
    pub async fn wait_until_ready(&self) -> anyhow::Result<()> {
        let since = Instant::now();
        for client in &self.clients {
            while !client.is_ready().await {
                ensure!(
                    since.elapsed() < READY_MAX,
                    "a node was not ready after {} s",
                    READY_MAX.as_secs()
                );
                sleep(INTERVAL / 10).await;
            }
        }
        Ok(())
    }

    pub fn front_node(&self) -> Option<u64> {
        let mut all = self.states().into_iter().filter_map(|state| state.status);
        all.find(|status| status.shard == "front").map(|status| status.node)
    }

    /// The number of the node that leads a group, as the nodes knew last.
    pub fn leader(&self, group: u32) -> Option<u64> {
        let states = self.states.borrow();
        let running =
            states.iter().filter(|state| state.is_up).filter_map(|state| state.status.as_ref());
        let known = running.flat_map(|node| &node.groups).filter(|known| known.group == group);
        known.filter_map(|known| Some((known.term, known.leader?))).max().map(|(_, leader)| leader)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_restarted_process_counts_from_zero() {
        let at = |cpu_us, log_bytes| Usage { cpu_us, log_bytes, memory_bytes: 7 };
        let mut used = Usage::default();
        used.add(at(100, 1_000), at(150, 1_500));
        used.add(at(150, 1_500), at(20, 90));
        assert_eq!(used, at(70, 590));
    }

    #[test]
    fn a_sale_is_over_when_nothing_is_held() {
        let situation = |available, held, sold| SaleProgress {
            available,
            held,
            sold,
            ..SaleProgress::default()
        };
        assert!(
            !situation(0, 0, 0).is_sold_out()
                && !situation(0, 1, 9).is_sold_out()
                && !situation(1, 0, 9).is_sold_out()
        );
        assert!(situation(0, 0, 9).is_sold_out());
    }
}
