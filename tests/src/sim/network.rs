//! The simulated network between nodes. It delays, loses, repeats and reorders messages, and can be
//! partitioned.

pub mod links;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_macros::async_trait;
use boxoffice_raft::env::{Lane, PeerError, PeerReply, PeerRequest, PeerService, Peers};
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::watch;
use tokio::time::sleep;

use super::options::Options;
use super::rng::Rng;
use super::trace::Trace;
use links::{Links, Stream};

/// What HTTP/2, TLS and TCP add to a message, in bytes.
const FRAMING_BYTES: usize = 80;

/// The network. Clones share its state.
#[derive(Clone)]
pub struct Net(Arc<Inner>);

struct Inner {
    rng: Rng,
    trace: Trace,
    state: Mutex<State>,
    links: Links,
    /// The nodes whose messages wait, in both directions.
    frozen: watch::Sender<BTreeSet<u64>>,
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
        let (nodes, boots, resumed, cut, stalled, refusing) = Default::default();
        let state = Mutex::new(State {
            nodes,
            boots,
            resumed,
            cut,
            stalled,
            refusing,
            broken_calls,
            loss,
            repeat,
            delay_us,
        });
        let links = Links::new(Rng::new(options.seed, "links"));
        Self(Arc::new(Inner { rng, trace, state, links, frozen: watch::Sender::default() }))
    }

    /// Starts the next boot of a node. Messages to and from its earlier boots are dropped.
    pub fn begin_boot(&self, node: u64) -> u64 {
        let mut state = self.0.state.lock();
        state.nodes.remove(&node);
        state.resumed.remove(&node);
        self.set_frozen(node, false);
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

    /// Delays all messages to and from a node, at most until it crashes or [`Net::heal`]. No
    /// connection breaks.
    pub fn set_frozen(&self, node: u64, is_frozen: bool) {
        self.0.frozen.send_if_modified(|nodes| match is_frozen {
            true => nodes.insert(node),
            false => nodes.remove(&node),
        });
    }

    async fn wait_while_frozen(&self, stream: Stream) {
        let is_thawed =
            |nodes: &BTreeSet<u64>| !nodes.contains(&stream.from) && !nodes.contains(&stream.to);
        // The sender is a field of `self`, so this cannot fail.
        let _ = self.0.frozen.subscribe().wait_for(is_thawed).await;
    }

    /// The distance, the loss and the bandwidth of each node.
    pub fn links(&self) -> &Links {
        &self.0.links
    }

    /// Removes all partitions and slow links. With `permanently`, messages are no longer lost or
    /// repeated either.
    pub fn heal(&self, permanently: bool) {
        let mut state = self.0.state.lock();
        state.cut.clear();
        state.stalled.clear();
        self.0.frozen.send_modify(BTreeSet::clear);
        self.0.links.heal();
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

    async fn travel(&self, stream: Stream, message: &impl Message) {
        self.0.links.carry(stream, || message.encoded_len() + FRAMING_BYTES).await;
        let (low, high) = self.0.state.lock().delay_us;
        // Most messages are fast and a few are very slow, so that they overtake each other.
        let high = if self.0.rng.per_mille(100) { high } else { low + (high - low) / 10 };
        sleep(Duration::from_micros(self.0.rng.range(low, high))).await;
    }
}

#[derive(Clone)]
struct Port {
    net: Net,
    node: u64,
    boot: u64,
}

/// What the caller gets. `None`: nothing at all, until its own timeout.
type Response = Option<Result<PeerReply, PeerError>>;

/// The result of a lost message for the sender: mostly no response at all.
fn lost(rng: &Rng, sent: bool) -> Response {
    let error = match sent {
        true => PeerError::Lost("the connection broke".to_owned()),
        false => PeerError::NotSent("no connection".to_owned()),
    };
    (!rng.per_mille(700)).then_some(Err(error))
}

#[async_trait]
impl Peers for Port {
    fn refusing(&self) -> watch::Receiver<BTreeSet<NodeId>> {
        self.net.0.state.lock().refusing.entry(self.node).or_default().subscribe()
    }

    async fn call(&self, lane: Lane, request: PeerRequest) -> Result<PeerReply, PeerError> {
        // The request is delivered and handled even if the caller has given up.
        let exchange = tokio::spawn(self.clone().exchange(lane, request));
        match exchange.await.unwrap_or_else(|_panic| lost(&self.net.0.rng, true)) {
            Some(response) => response,
            None => std::future::pending().await,
        }
    }
}

impl Port {
    async fn exchange(self, lane: Lane, request: PeerRequest) -> Response {
        let net = &self.net;
        let rng = &self.net.0.rng;
        let from = request.from().0;
        let to = request.to().0;
        let requests = Stream { from, to, lane, has_replies: false };
        let replies = Stream { from: to, to: from, lane, has_replies: true };
        net.wait_while_frozen(requests).await;
        while lane == Lane::Snapshot && net.is_stalled(from, to) {
            sleep(Duration::from_millis(20)).await;
        }
        if !net.is_current(self.node, self.boot) {
            return None;
        }

        net.travel(requests, &request.0).await;
        if self.refusing().borrow().contains(&request.to()) {
            return Some(Err(PeerError::NotSent("connection refused".to_owned())));
        }
        let service = net.0.state.lock().nodes.get(&to).cloned();
        let Some((boot, service)) = service.filter(|_| !net.loses(from, to)) else {
            return lost(rng, false);
        };
        net.0.trace.note(&[from, to, u64::from(request.group().0), lane as u64]);
        if rng.per_mille(net.0.state.lock().repeat) {
            let service = Arc::clone(&service);
            let request = request.clone();
            tokio::spawn(async move { service.handle(request).await });
        }

        let reply = service.handle(request).await;
        net.wait_while_frozen(replies).await;
        let broken_calls = net.0.state.lock().broken_calls;
        if lane == Lane::Calls && broken_calls > 0 && rng.per_mille(broken_calls) {
            return Some(Err(PeerError::Lost("the connection broke".to_owned())));
        }
        if !net.is_current(to, boot) || net.loses(to, from) {
            return lost(rng, true);
        }
        net.travel(replies, &reply.0).await;
        if !net.is_current(self.node, self.boot) {
            return None;
        }
        net.0.trace.note(&[to, from, 99]);
        Some(Ok(reply))
    }
}
