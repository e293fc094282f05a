//! The network between the nodes, without root. For each directed pair of nodes there is a TCP proxy, which can cut, delay or reset
//! connections. TCP preserves the order within a connection, so packet loss is simulated by resets.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};

use crate::draw::Draw;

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

/// All directed links between the nodes.
#[derive(Clone)]
pub struct Links {
    states: Arc<BTreeMap<(u64, u64), watch::Sender<Link>>>,
    addresses: Arc<BTreeMap<(u64, u64), SocketAddr>>,
    /// Chunks that were affected by a fault. They prove that faults took effect.
    touched: Arc<AtomicU64>,
}

impl Links {
    /// Opens a link from each node to each other one. `peers` are the real addresses.
    ///
    /// # Errors
    /// When no port is available.
    pub async fn open(peers: &BTreeMap<u64, SocketAddr>, seed: u64) -> anyhow::Result<Self> {
        let (mut states, mut addresses) = (BTreeMap::new(), BTreeMap::new());
        let touched = Arc::new(AtomicU64::new(0));
        for from in peers.keys() {
            for (to, target) in peers.iter().filter(|(to, _)| *to != from) {
                let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
                addresses.insert((*from, *to), listener.local_addr()?);
                let state = watch::Sender::new(Link::default());
                let draw = Arc::new(Mutex::new(Draw::of(seed, "link", from * 100 + to)));
                tokio::spawn(serve(listener, *target, Way { state: state.clone(), touched: touched.clone(), draw }));
                states.insert((*from, *to), state);
            }
        }
        Ok(Self { states: Arc::new(states), addresses: Arc::new(addresses), touched })
    }

    /// The address at which `from` reaches `to`.
    pub fn address(&self, from: u64, to: u64) -> Option<SocketAddr> {
        self.addresses.get(&(from, to)).copied()
    }

    /// Sets the faults of a link.
    pub fn set(&self, from: u64, to: u64, link: Link) {
        if let Some(state) = self.states.get(&(from, to)) {
            state.send_replace(link);
        }
    }

    /// Removes the faults of all links.
    pub fn heal(&self) {
        self.states.values().for_each(|state| {
            state.send_replace(Link::default());
        });
    }

    /// The number of chunks that faults have affected so far.
    pub fn affected_count(&self) -> u64 {
        self.touched.load(Relaxed)
    }
}

#[derive(Clone)]
struct Way {
    state: watch::Sender<Link>,
    touched: Arc<AtomicU64>,
    draw: Arc<Mutex<Draw>>,
}

impl Way {
    fn below(&self, end: u64) -> u64 {
        self.draw.lock().unwrap_or_else(std::sync::PoisonError::into_inner).below(end)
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

async fn serve(listener: TcpListener, target: SocketAddr, way: Way) {
    while let Ok((near, _)) = listener.accept().await {
        let way = way.clone();
        tokio::spawn(async move {
            way.wait_while_cut().await;
            let Ok(far) = TcpStream::connect(target).await else { return };
            let _ = (near.set_nodelay(true), far.set_nodelay(true));
            let ((near_read, near_write), (far_read, far_write)) = (near.into_split(), far.into_split());
            // Both directions belong to calls of one node: a cut link blocks its requests and the responses to them.
            tokio::join!(pump(near_read, far_write, &way), pump(far_read, near_write, &way));
        });
    }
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
        let peers = BTreeMap::from([(1, echo().await), (2, echo().await)]);
        let links = Links::open(&peers, 1).await.unwrap();
        let mut stream = TcpStream::connect(links.address(1, 2).unwrap()).await.unwrap();
        let mut byte = [0; 1];
        stream.write_all(b"a").await.unwrap();
        stream.read_exact(&mut byte).await.unwrap();
        links.set(1, 2, Link { is_cut: true, ..Link::default() });
        stream.write_all(b"b").await.unwrap();
        while links.affected_count() == 0 {
            tokio::task::yield_now().await;
        }
        assert!(tokio::time::timeout(Duration::from_millis(50), stream.read_exact(&mut byte)).await.is_err());
        links.heal();
        stream.read_exact(&mut byte).await.unwrap();
        assert_eq!(&byte, b"b");
    }
}
