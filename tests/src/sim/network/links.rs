//! Distance, packet loss and bandwidth, as TCP shows them to a process. No message is lost, but
//! each waits for those before it on its connection, also if their sender has given up.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_raft::env::Lane;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};

use crate::sim::rng::Rng;

const PACKET_BYTES: usize = 1400;
/// The connections of a node take turns after this many bytes.
const TURN_BYTES: usize = 6 * PACKET_BYTES;
/// Linux sends a lost packet again after this time and a round trip, and then doubles that.
const RETRANSMIT_MIN: Duration = Duration::from_millis(200);
/// The nodes replace a connection that is silent for longer.
const STALL_MAX: Duration = Duration::from_secs(5);

/// A node's access to the network. The default is perfect.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Link {
    pub round_trip: Duration,
    /// The share of the packets that are lost, from 0 to 1.
    pub loss: f64,
    /// In each direction; `None` = no limit.
    pub bytes_per_s: Option<f64>,
}

/// One direction of one connection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Stream {
    pub from: u64,
    pub to: u64,
    pub lane: Lane,
    pub has_replies: bool,
}

/// The links of all nodes.
pub struct Links {
    rng: Rng,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    nodes: BTreeMap<u64, Node>,
    /// When the last message of each stream arrives. It is locked while a message is sent.
    streams: BTreeMap<Stream, Arc<tokio::sync::Mutex<Instant>>>,
}

#[derive(Default)]
struct Node {
    link: Link,
    sends_until: Option<Instant>,
    receives_until: Option<Instant>,
    received_bytes: u64,
}

impl Links {
    pub fn new(rng: Rng) -> Self {
        Self { rng, state: Mutex::default() }
    }

    pub fn change(&self, node: u64, change: impl FnOnce(&mut Link)) {
        change(&mut self.state.lock().nodes.entry(node).or_default().link);
    }

    pub fn heal(&self) {
        self.state.lock().nodes.values_mut().for_each(|node| node.link = Link::default());
    }

    /// The bytes that a node has received while a link on their way was slow.
    pub fn received_bytes(&self, node: u64) -> u64 {
        self.state.lock().nodes.get(&node).map_or(0, |node| node.received_bytes)
    }

    /// Returns when a message has arrived. `bytes` is only called if a link is slow.
    pub async fn carry(&self, stream: Stream, bytes: impl FnOnce() -> usize) {
        let [from, to] = [stream.from, stream.to].map(|node| self.link(node));
        if [from, to] == [Link::default(); 2] {
            return;
        }
        let bytes = bytes();
        let new = || Arc::new(tokio::sync::Mutex::new(Instant::now()));
        let turn = Arc::clone(self.state.lock().streams.entry(stream).or_insert_with(new));
        let mut last_arrival = turn.lock().await;
        for sent in (0..bytes).step_by(TURN_BYTES) {
            if let Some(until) = self.reserve(stream, TURN_BYTES.min(bytes - sent)) {
                sleep_until(until).await;
            }
        }

        let round_trip = from.round_trip.max(to.round_trip);
        let packets = 0..bytes.div_ceil(PACKET_BYTES);
        let stall = packets.map(|_| self.stall(from.loss.max(to.loss), round_trip)).max();
        let arrival = Instant::now() + round_trip / 2 + stall.unwrap_or_default();
        let arrival = arrival.max(*last_arrival);
        *last_arrival = arrival;
        drop(last_arrival);
        sleep_until(arrival).await;
    }

    fn link(&self, node: u64) -> Link {
        self.state.lock().nodes.get(&node).map(|node| node.link).unwrap_or_default()
    }

    /// Takes the time for these bytes from both nodes. Returns its end; `None` without a limit.
    fn reserve(&self, stream: Stream, bytes: usize) -> Option<Instant> {
        let reserve = |link: Link, busy_until: &mut Option<Instant>| {
            let time = Duration::from_secs_f64(bytes as f64 / link.bytes_per_s?);
            *busy_until = (*busy_until).max(Some(Instant::now())).map(|start| start + time);
            *busy_until
        };
        let mut state = self.state.lock();
        let sender = state.nodes.entry(stream.from).or_default();
        let sent = reserve(sender.link, &mut sender.sends_until);
        let receiver = state.nodes.entry(stream.to).or_default();
        receiver.received_bytes += bytes as u64;
        sent.max(reserve(receiver.link, &mut receiver.receives_until))
    }

    /// How long one packet waits for its retransmissions.
    fn stall(&self, loss: f64, round_trip: Duration) -> Duration {
        let mut stall = Duration::ZERO;
        while stall < STALL_MAX && (self.rng.below(1_000_000) as f64) < loss * 1e6 {
            stall = 2 * stall + RETRANSMIT_MIN + round_trip;
        }
        stall.min(STALL_MAX)
    }
}
