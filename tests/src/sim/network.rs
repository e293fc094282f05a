//! The simulated network between nodes. It delays, loses, repeats and reorders messages, and can be
//! partitioned.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_macros::async_trait;
use boxoffice_raft::env::{Lane, PeerError, PeerReply, PeerRequest, PeerService, Peers};
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::sleep;

use super::options::Options;
use super::rng::Rng;
use super::trace::Trace;

/// The network. Clones share its state.
#[derive(Clone)]
pub struct Net(Arc<Inner>);

struct Inner {
    rng: Rng,
    trace: Trace,
    state: Mutex<State>,
}

struct State {
    /// The running nodes, with their boot.
    nodes: BTreeMap<u64, (u64, Arc<dyn PeerService>)>,
    /// The current boot of each node, running or not.
    boots: BTreeMap<u64, u64>,
    /// The earlier boots that reverted nodes have returned to.
    resumed: BTreeMap<u64, u64>,
    /// Blocked directions: from, to.
    cut: BTreeSet<(u64, u64)>,
    /// The directions in which requests for files and snapshots wait: from, to.
    stalled: BTreeSet<(u64, u64)>,
    /// The nodes whose messages wait, in both directions.
    frozen: BTreeSet<u64>,
    /// For each node, the peers that refuse its connections.
    refusing: BTreeMap<u64, watch::Sender<BTreeSet<NodeId>>>,
    broken_calls: u64,
    loss: u64,
    repeat: u64,
    delay_us: (u64, u64),
}

impl Net {
    /// A network without partitions.
    pub fn new(rng: Rng, trace: Trace, options: &Options) -> Self {
        let Options { broken_calls, loss, repeat, delay_us, .. } = *options;
        let (nodes, boots, resumed, cut, stalled, frozen, refusing) = Default::default();
        let state = Mutex::new(State {
            nodes,
            boots,
            resumed,
            cut,
            stalled,
            frozen,
            refusing,
            broken_calls,
            loss,
            repeat,
            delay_us,
        });
        Self(Arc::new(Inner { rng, trace, state }))
    }

    /// Starts the next boot of a node. Messages to and from its earlier boots are dropped.
    pub fn begin_boot(&self, node: u64) -> u64 {
        let mut state = self.0.state.lock();
        state.nodes.remove(&node);
        state.resumed.remove(&node);
        state.frozen.remove(&node);
        let boot = state.boots.entry(node).or_default();
        *boot += 1;
        *boot
    }

    /// Returns a node to an earlier boot, and makes it reachable.
    pub fn resume_boot(&self, node: u64, boot: u64, service: Arc<dyn PeerService>) {
        self.0.state.lock().resumed.insert(node, boot);
        self.register(node, boot, service);
    }

    /// The connection of a node to the network, in this boot.
    pub fn port(&self, node: u64, boot: u64) -> Arc<dyn Peers> {
        Arc::new(Port { net: self.clone(), node, boot })
    }

    /// Makes a node reachable.
    pub fn register(&self, node: u64, boot: u64, service: Arc<dyn PeerService>) {
        let mut state = self.0.state.lock();
        state.nodes.insert(node, (boot, service));
        state
            .refusing
            .values()
            .for_each(|peers| _ = peers.send_if_modified(|peers| peers.remove(&NodeId(node))));
    }

    /// Refuses the connections of one node to another, until that one starts again or
    /// [`Net::heal`]. The other direction still works.
    pub fn refuse(&self, from: u64, to: u64) {
        self.0
            .state
            .lock()
            .refusing
            .entry(from)
            .or_default()
            .send_if_modified(|peers| peers.insert(NodeId(to)));
    }

    /// Blocks messages in one direction.
    pub fn cut(&self, from: u64, to: u64) {
        self.0.state.lock().cut.insert((from, to));
    }

    /// Delays requests for files and snapshots in one direction, until [`Net::heal`].
    pub fn stall(&self, from: u64, to: u64) {
        self.0.state.lock().stalled.insert((from, to));
    }

    fn is_stalled(&self, from: u64, to: u64) -> bool {
        self.0.state.lock().stalled.contains(&(from, to))
    }

    /// Delays all messages to and from a node, until it crashes or [`Net::heal`]. No connection
    /// breaks.
    pub fn freeze(&self, node: u64) {
        self.0.state.lock().frozen.insert(node);
    }

    fn is_frozen(&self, node: u64) -> bool {
        self.0.state.lock().frozen.contains(&node)
    }

    async fn wait_while_frozen(&self, from: u64, to: u64) {
        while self.is_frozen(from) || self.is_frozen(to) {
            sleep(Duration::from_millis(100)).await;
        }
    }

    /// Removes all partitions. With `permanently`, messages are no longer lost or repeated either.
    pub fn heal(&self, permanently: bool) {
        let mut state = self.0.state.lock();
        state.cut.clear();
        state.stalled.clear();
        state.frozen.clear();
        state.refusing.values().for_each(|peers| peers.send_modify(BTreeSet::clear));
        if permanently {
            state.broken_calls = 0;
            state.loss = 0;
            state.repeat = 0;
        }
    }

    fn is_current(&self, node: u64, boot: u64) -> bool {
        let state = self.0.state.lock();
        state.resumed.get(&node).or(state.boots.get(&node)) == Some(&boot)
    }

    /// Whether a message in this direction is lost.
    fn loses(&self, from: u64, to: u64) -> bool {
        let (cut, loss) = {
            let state = self.0.state.lock();
            (state.cut.contains(&(from, to)), state.loss)
        };
        cut || self.0.rng.per_mille(loss)
    }

    async fn travel(&self) {
        let (low, high) = self.0.state.lock().delay_us;
        // Most messages are fast and a few are very slow, so that they overtake each other.
        let high = if self.0.rng.per_mille(100) { high } else { low + (high - low) / 10 };
        sleep(Duration::from_micros(self.0.rng.range(low, high))).await;
    }
}

struct Port {
    net: Net,
    node: u64,
    boot: u64,
}

/// The result of a lost message for the sender: mostly no response at all, until the sender's own
/// timeout.
async fn lost(rng: &Rng, sent: bool) -> Result<PeerReply, PeerError> {
    if rng.per_mille(700) {
        std::future::pending::<()>().await;
    }
    if sent {
        Err(PeerError::Lost("the connection broke".to_owned()))
    } else {
        Err(PeerError::NotSent("no connection".to_owned()))
    }
}

#[async_trait]
impl Peers for Port {
    fn refusing(&self) -> watch::Receiver<BTreeSet<NodeId>> {
        self.net.0.state.lock().refusing.entry(self.node).or_default().subscribe()
    }

    async fn call(&self, lane: Lane, request: PeerRequest) -> Result<PeerReply, PeerError> {
        let net = &self.net;
        let rng = &self.net.0.rng;
        let from = request.from().0;
        let to = request.to().0;
        net.wait_while_frozen(from, to).await;
        if !net.is_current(self.node, self.boot) {
            std::future::pending::<()>().await;
        }

        while lane == Lane::Snapshot && net.is_stalled(from, to) {
            sleep(Duration::from_millis(20)).await;
        }
        net.travel().await;
        if self.refusing().borrow().contains(&request.to()) {
            return Err(PeerError::NotSent("connection refused".to_owned()));
        }

        let service = net.0.state.lock().nodes.get(&to).cloned();
        let Some((boot, service)) = service.filter(|_| !net.loses(from, to)) else {
            return lost(rng, false).await;
        };
        net.0.trace.note(&[from, to, u64::from(request.group().0), lane as u64]);
        if rng.per_mille(net.0.state.lock().repeat) {
            let service = Arc::clone(&service);
            let request = request.clone();
            tokio::spawn(async move { service.handle(request).await });
        }

        // The receiver continues even if the caller has given up.
        let call = tokio::spawn(async move { service.handle(request).await });
        let Ok(reply) = call.await else { return lost(rng, true).await };
        net.wait_while_frozen(to, from).await;
        let broken_calls = net.0.state.lock().broken_calls;
        if lane == Lane::Calls && broken_calls > 0 && rng.per_mille(broken_calls) {
            return Err(PeerError::Lost("the connection broke".to_owned()));
        }
        if !net.is_current(to, boot) || net.loses(to, from) {
            return lost(rng, true).await;
        }
        net.travel().await;
        if !net.is_current(self.node, self.boot) {
            std::future::pending::<()>().await;
        }
        net.0.trace.note(&[to, from, 99]);
        Ok(reply)
    }
}
