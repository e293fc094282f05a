//! The network between the nodes, without root. For each directed pair of nodes there is a TCP
//! proxy, which can cut or reset connections, and gives them the [`Shape`] of a real network.
//!
//! A node's configuration can give each founder its own address, but a node that joins has one
//! address for all. Its proxy finds out which process has connected.

mod owner;
mod port;
mod socket;
#[cfg(test)]
mod tests;
mod way;

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::net::SocketAddr;
use std::num::NonZeroU64;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;

use crate::draw::Draw;
use port::Port;
use way::Way;

/// The number that stands for the payment provider at the end of a link. It is above those of all
/// nodes, so they share one address of the provider, as their settings must.
pub const PROVIDER: u64 = 99;

/// The faults on the link from one node to another.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Link {
    /// Nothing passes, and connections stay open, as with an unplugged cable.
    pub is_cut: bool,
    /// The probability that a chunk resets its connection, per thousand.
    pub reset_permille: u64,
}

/// The quality of a node's connection to the other nodes. The default is perfect.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Shape {
    /// Between two nodes, the longer of their round trips applies.
    pub round_trip: Duration,
    /// Lost packets per million, in each direction. Between two nodes, the higher loss applies.
    pub loss_ppm: u64,
    /// In each direction, for all connections of the node together; `None` = unlimited.
    pub bits_per_s: Option<NonZeroU64>,
}

/// All directed links between the nodes. Dropping them closes their ports.
pub struct Links {
    routes: Arc<Routes>,
    addresses: BTreeMap<(u64, u64), SocketAddr>,
    ports: BTreeMap<u64, Arc<Port>>,
    _proxies: JoinSet<()>,
    /// Chunks that met a cut or a reset. They prove that faults took effect.
    touched: Arc<AtomicU64>,
}

struct Routes {
    ways: BTreeMap<(u64, u64), Way>,
    /// The newest process of each node.
    processes: Mutex<BTreeMap<u64, u32>>,
}

impl Links {
    /// Opens a link from each node to each other one. `peers` are the real addresses, and the first
    /// `founders` nodes found the cluster.
    ///
    /// # Errors
    /// When no port is available.
    pub async fn open(
        peers: &BTreeMap<u64, SocketAddr>,
        founders: u64,
        seed: u64,
    ) -> anyhow::Result<Self> {
        let mut ways = BTreeMap::new();
        let mut addresses = BTreeMap::new();
        let mut listeners = BTreeMap::new();
        let touched = Arc::new(AtomicU64::new(0));
        let ports: BTreeMap<u64, Arc<Port>> =
            peers.keys().map(|node| (*node, Arc::default())).collect();
        for &from in peers.keys() {
            for &to in peers.keys().filter(|to| **to != from) {
                let listener = match listeners.entry(((to <= founders).then_some(from), to)) {
                    Entry::Occupied(shared) => shared.into_mut(),
                    Entry::Vacant(free) => free.insert(socket::listen()?),
                };
                addresses.insert((from, to), listener.local_addr()?);
                let draw = Mutex::new(Draw::of(seed, "link", from * 100 + to));
                // The payment provider is not behind the network between the nodes.
                let ends = if to == PROVIDER {
                    Default::default()
                } else {
                    [from, to].map(|node| ports[&node].clone())
                };
                ways.insert(
                    (from, to),
                    Way {
                        state: watch::Sender::new(Link::default()),
                        touched: touched.clone(),
                        draw,
                        ends,
                    },
                );
            }
        }

        let routes = Arc::new(Routes { ways, processes: Mutex::default() });
        let mut proxies = JoinSet::new();
        for ((from, to), listener) in listeners {
            proxies.spawn(routes.clone().serve(listener, from, (to, peers[&to])));
        }
        Ok(Self { routes, addresses, ports, _proxies: proxies, touched })
    }

    /// The address at which `from` reaches `to`.
    pub fn address(&self, from: u64, to: u64) -> Option<SocketAddr> {
        self.addresses.get(&(from, to)).copied()
    }

    /// Tells the proxies which process a node has now.
    pub fn set_process(&self, node: u64, pid: u32) {
        self.routes.processes.lock().unwrap_or_else(PoisonError::into_inner).insert(node, pid);
    }

    /// Sets the faults of a link.
    pub fn set(&self, from: u64, to: u64, link: Link) {
        if let Some(way) = self.routes.ways.get(&(from, to)) {
            way.state.send_replace(link);
        }
    }

    /// Removes the faults of all links. The shapes of the nodes stay.
    pub fn heal(&self) {
        self.routes.ways.values().for_each(|way| {
            way.state.send_replace(Link::default());
        });
    }

    /// Changes the shape of a node, also for connections that are open.
    pub fn reshape(&self, node: u64, change: impl FnOnce(&mut Shape)) {
        self.ports[&node].reshape(change);
    }

    /// The bytes that other nodes have sent to a node so far.
    pub fn received_bytes(&self, node: u64) -> u64 {
        self.ports[&node].received_bytes()
    }

    /// The number of chunks that cuts and resets have affected so far.
    pub fn affected_count(&self) -> u64 {
        self.touched.load(Relaxed)
    }
}

impl Routes {
    /// Accepts the connections to a node: those of `from`, or of all nodes.
    async fn serve(
        self: Arc<Self>,
        listener: TcpListener,
        from: Option<u64>,
        (to, target): (u64, SocketAddr),
    ) {
        while let Ok((near, _)) = listener.accept().await {
            let routes = self.clone();
            tokio::spawn(async move {
                let from = if from.is_some() { from } else { routes.caller(&near).await };
                if let Some(way) = from.and_then(|from| routes.ways.get(&(from, to))) {
                    way.forward(near, target).await;
                }
            });
        }
    }

    /// The node that has opened a connection.
    async fn caller(&self, near: &TcpStream) -> Option<u64> {
        let from = near.peer_addr().ok()?.port();
        let to = near.local_addr().ok()?.port();
        let processes =
            Vec::from_iter(self.processes.lock().unwrap_or_else(PoisonError::into_inner).clone());
        tokio::task::spawn_blocking(move || owner::owner(&processes, from, to)).await.ok()?
    }
}
