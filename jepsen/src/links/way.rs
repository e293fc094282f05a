//! The connections that one node opens to another, and what a real network does to them:
//! - Opening one takes a round trip.
//! - Data waits for the bandwidth of both nodes, in a short queue. When that is full, the proxy
//!   stops reading, so the sender has to wait.
//! - A lost packet stalls its connection until TCP would have sent it again.
//!
//! There is no congestion control, so a new connection is at full speed at once.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, sleep_until};

use super::Link;
use super::port::Port;
use super::socket::{self, PACKET_BYTES};
use crate::draw::Draw;

/// Linux repeats an unacknowledged packet after this time and a round trip (`TCP_RTO_MIN`).
const RETRANSMIT_MIN: Duration = Duration::from_millis(200);
/// It repeats the first packet of a connection after this time (`TCP_TIMEOUT_INIT`).
const RETRANSMIT_SYN: Duration = Duration::from_secs(1);
/// A connection is not read while its last chunk has to wait longer than this for bandwidth.
const QUEUE_MAX: Duration = Duration::from_millis(50);
/// With a limited bandwidth, connections take turns about this often per second.
const CHUNKS_PER_S: u64 = 100;
const CHUNK_BYTES_MAX: usize = 64 * 1024;
/// For each direction of a connection.
const CHUNKS_IN_FLIGHT_MAX: usize = 1024;

pub struct Way {
    pub state: watch::Sender<Link>,
    /// Counts the chunks that meet a fault of `state`.
    pub touched: Arc<AtomicU64>,
    pub draw: Mutex<Draw>,
    /// The ports of the node that opens connections, and of the one that accepts them.
    pub ends: [Arc<Port>; 2],
}

/// Data in flight. Without bytes, it is the end of the stream.
struct Chunk {
    arrives: Instant,
    bytes: Vec<u8>,
}

impl Way {
    /// Connects to `target`, and forwards data in both directions until they are closed.
    pub async fn forward(&self, near: TcpStream, target: SocketAddr) {
        self.wait_while_cut().await;
        let mut timeout = RETRANSMIT_SYN;
        // The handshake has a packet in each direction.
        while self.loses_packet() || self.loses_packet() {
            sleep(timeout).await;
            timeout *= 2;
        }
        wait_until(Instant::now() + self.round_trip()).await;

        let Ok(far) = socket::connect(target).await else { return };
        let _ = (near.set_nodelay(true), far.set_nodelay(true));
        let (near_read, near_write) = near.into_split();
        let (far_read, far_write) = far.into_split();
        let [caller, callee] = &self.ends;
        // Both directions belong to calls of one node: a cut link blocks its requests and the
        // responses to them.
        tokio::join!(
            self.pump(near_read, far_write, caller, callee),
            self.pump(far_read, near_write, callee, caller)
        );
    }

    /// Forwards the chunks of one direction in order.
    async fn pump(
        &self,
        mut from: OwnedReadHalf,
        to: OwnedWriteHalf,
        sender: &Port,
        receiver: &Port,
    ) {
        let (chunks, in_flight) = mpsc::channel(CHUNKS_IN_FLIGHT_MAX);
        let read = async {
            let mut buffer = vec![0; CHUNK_BYTES_MAX];
            while let Ok(count @ 1..) = from.read(&mut buffer[..self.chunk_bytes_max()]).await {
                self.wait_while_cut().await;
                if self.resets() {
                    break;
                }
                for following in (0..count.div_ceil(PACKET_BYTES)).rev() {
                    if self.loses_packet() {
                        self.wait_for_retransmission(&mut from, following).await;
                    }
                }

                let passed = sender.send(count).max(receiver.receive(count));
                let arrives = passed + self.round_trip() / 2;
                if chunks.send(Chunk { arrives, bytes: buffer[..count].to_vec() }).await.is_err() {
                    break;
                }
                wait_until(passed - QUEUE_MAX).await;
            }
            let arrives = Instant::now() + self.round_trip() / 2;
            let _ = chunks.send(Chunk { arrives, bytes: Vec::new() }).await;
        };
        tokio::join!(read, self.deliver(in_flight, to));
        // Gives the other direction time to send its remaining data.
        sleep(Duration::from_millis(1)).await;
    }

    async fn deliver(&self, mut in_flight: mpsc::Receiver<Chunk>, mut to: OwnedWriteHalf) {
        while let Some(Chunk { arrives, bytes }) = in_flight.recv().await {
            wait_until(arrives).await;
            if bytes.is_empty() {
                break;
            }
            self.wait_while_cut().await;
            if to.write_all(&bytes).await.is_err() {
                break;
            }
        }
        let _ = to.shutdown().await;
    }

    /// Waits until a lost packet is sent again with success. The sender learns of the loss a round
    /// trip after its next packet: one of the `following` in the chunk, or new data. Otherwise its
    /// timer runs out, and doubles each time. Source: RFC 8985 and RFC 6298.
    async fn wait_for_retransmission(&self, from: &mut OwnedReadHalf, following: usize) {
        let mut timeout = RETRANSMIT_MIN + self.round_trip();
        let gap_is_reported = async {
            if following == 0 {
                let _ = from.peek(&mut [0]).await;
            }
            sleep(self.round_trip()).await;
        };
        if tokio::time::timeout(timeout, gap_is_reported).await.is_err() {
            timeout *= 2;
        }
        while self.loses_packet() {
            sleep(timeout).await;
            timeout *= 2;
        }
    }

    async fn wait_while_cut(&self) {
        let mut state = self.state.subscribe();
        if state.borrow().is_cut {
            self.touched.fetch_add(1, Relaxed);
        }
        // This cannot fail: the sender lives as long as `self`.
        let _ = state.wait_for(|link| !link.is_cut).await;
    }

    /// Draws whether a chunk resets its connection.
    fn resets(&self) -> bool {
        let permille = self.state.borrow().reset_permille;
        self.touched.fetch_add(u64::from(permille > 0), Relaxed);
        self.below(1000) < permille
    }

    /// Draws whether a packet is lost.
    fn loses_packet(&self) -> bool {
        let [near, far] = self.ends.each_ref().map(|port| port.shape().loss_ppm);
        self.below(1_000_000) < near.max(far)
    }

    fn round_trip(&self) -> Duration {
        let [near, far] = self.ends.each_ref().map(|port| port.shape().round_trip);
        near.max(far)
    }

    fn chunk_bytes_max(&self) -> usize {
        let bits_per_s = self.ends.iter().filter_map(|port| port.shape().bits_per_s).min();
        let bytes = bits_per_s.map_or(u64::MAX, |bits| bits.get() / 8 / CHUNKS_PER_S);
        bytes.clamp(PACKET_BYTES as u64, CHUNK_BYTES_MAX as u64) as usize
    }

    fn below(&self, end: u64) -> u64 {
        self.draw.lock().unwrap_or_else(PoisonError::into_inner).below(end)
    }
}

/// A timer takes about a millisecond even if it is due, which a perfect link must not cost.
async fn wait_until(time: Instant) {
    if time > Instant::now() {
        sleep_until(time).await;
    }
}
