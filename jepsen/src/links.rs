//! The network between the nodes, without root. For each directed pair of nodes there is a TCP
//! proxy, which can cut, delay or reset connections. TCP preserves the order within a connection,
//! so packet loss is simulated by resets.
//!
//! A node's configuration can give each founder its own address, but a node that joins has one
//! address for all. Its proxy finds out which process has connected.

mod owner;

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};

use crate::draw::Draw;

/// The number that stands for the payment provider at the end of a link. It is above those of all
/// nodes, so they share one address of the provider, as their settings must.
pub const PROVIDER: u64 = 99;

/// The faults on the link from one node to another.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Link {
    /// Nothing passes, and connections stay open, as with an unplugged cable.
    pub is_cut: bool,
    /// The delay of each chunk, in milliseconds.
    pub delay_ms: u64,
    /// An additional random delay of each chunk, up to this, in milliseconds.
    pub jitter_ms: u64,
    /// The probability that a chunk resets its connection, per thousand.
    pub reset_permille: u64,
}

/// All directed links between the nodes. Dropping them closes their ports.
pub struct Links {
    routes: Arc<Routes>,
    addresses: BTreeMap<(u64, u64), SocketAddr>,
    _proxies: JoinSet<()>,
    /// Chunks that were affected by a fault. They prove that faults took effect.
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
        for &from in peers.keys() {
            for &to in peers.keys().filter(|to| **to != from) {
                let listener = match listeners.entry(((to <= founders).then_some(from), to)) {
                    Entry::Occupied(shared) => shared.into_mut(),
                    Entry::Vacant(free) => {
                        free.insert(TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?)
                    }
                };
                addresses.insert((from, to), listener.local_addr()?);
                let draw = Mutex::new(Draw::of(seed, "link", from * 100 + to));
                ways.insert(
                    (from, to),
                    Way {
                        state: watch::Sender::new(Link::default()),
                        touched: touched.clone(),
                        draw,
                    },
                );
            }
        }

        let routes = Arc::new(Routes { ways, processes: Mutex::default() });
        let mut proxies = JoinSet::new();
        for ((from, to), listener) in listeners {
            proxies.spawn(routes.clone().serve(listener, from, (to, peers[&to])));
        }
        Ok(Self { routes, addresses, _proxies: proxies, touched })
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

    /// Removes the faults of all links.
    pub fn heal(&self) {
        self.routes.ways.values().for_each(|way| {
            way.state.send_replace(Link::default());
        });
    }

    /// The number of chunks that faults have affected so far.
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
                    forward(near, target, way).await;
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

struct Way {
    state: watch::Sender<Link>,
    touched: Arc<AtomicU64>,
    draw: Mutex<Draw>,
}

impl Way {
    fn below(&self, end: u64) -> u64 {
        self.draw.lock().unwrap_or_else(PoisonError::into_inner).below(end)
    }

    /// Waits while the link is cut.
    async fn wait_while_cut(&self) {
        let mut state = self.state.subscribe();
        if state.borrow().is_cut {
            self.touched.fetch_add(1, Relaxed);
        }
        // This cannot fail: the sender lives as long as `self`.
        let _ = state.wait_for(|link| !link.is_cut).await;
    }
}

async fn forward(near: TcpStream, target: SocketAddr, way: &Way) {
    way.wait_while_cut().await;
    let Ok(far) = TcpStream::connect(target).await else { return };
    let _ = (near.set_nodelay(true), far.set_nodelay(true));
    let (near_read, near_write) = near.into_split();
    let (far_read, far_write) = far.into_split();
    // Both directions belong to calls of one node: a cut link blocks its requests and the responses
    // to them.
    tokio::join!(pump(near_read, far_write, way), pump(far_read, near_write, way));
}

/// Forwards chunks in order, each at its scheduled time.
async fn pump(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, way: &Way) {
    let (pieces, mut late) = tokio::sync::mpsc::channel::<(Instant, Vec<u8>)>(1024);
    let read = async {
        let mut buffer = vec![0; 64 * 1024];
        let mut not_before = Instant::now();
        while let Ok(count @ 1..) = from.read(&mut buffer).await {
            way.wait_while_cut().await;
            let link = *way.state.borrow();
            if link.delay_ms + link.jitter_ms + link.reset_permille > 0 {
                way.touched.fetch_add(1, Relaxed);
            }
            if way.below(1000) < link.reset_permille {
                break;
            }
            let delay = Duration::from_millis(link.delay_ms + way.below(link.jitter_ms + 1));
            not_before = not_before.max(Instant::now() + delay);
            if pieces.send((not_before, buffer[..count].to_vec())).await.is_err() {
                break;
            }
        }
        drop(pieces);
    };
    let write = async {
        while let Some((at, piece)) = late.recv().await {
            if at > Instant::now() {
                sleep_until(at).await;
            }
            way.wait_while_cut().await;
            if to.write_all(&piece).await.is_err() {
                break;
            }
        }
        let _ = to.shutdown().await;
    };
    tokio::join!(read, write);
    // Gives the other direction time to send its remaining data.
    sleep(Duration::from_millis(1)).await;
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn echo() -> SocketAddr {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                tokio::spawn(async move {
                    let (mut read, mut write) = stream.split();
                    let _ = tokio::io::copy(&mut read, &mut write).await;
                });
            }
        });
        address
    }

    #[tokio::test]
    async fn a_cut_link_passes_nothing_until_it_is_healed() {
        let peers = BTreeMap::from([(1, echo().await), (2, echo().await), (3, echo().await)]);
        let links = Links::open(&peers, 2, 1).await.unwrap();
        links.set_process(1, std::process::id());
        assert_cut_and_healed(&links, 2).await;
        // Node 3 is no founder, so its proxy has to recognize the caller.
        assert_cut_and_healed(&links, 3).await;
    }

    async fn assert_cut_and_healed(links: &Links, to: u64) {
        let before = links.affected_count();
        let mut stream = TcpStream::connect(links.address(1, to).unwrap()).await.unwrap();
        let mut byte = [0; 1];
        stream.write_all(b"a").await.unwrap();
        stream.read_exact(&mut byte).await.unwrap();
        links.set(1, to, Link { is_cut: true, ..Link::default() });
        stream.write_all(b"b").await.unwrap();
        while links.affected_count() == before {
            tokio::task::yield_now().await;
        }
        assert!(
            tokio::time::timeout(Duration::from_millis(50), stream.read_exact(&mut byte))
                .await
                .is_err()
        );
        links.heal();
        stream.read_exact(&mut byte).await.unwrap();
        assert_eq!(&byte, b"b");
    }
}
