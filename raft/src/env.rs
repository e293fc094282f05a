//! Interfaces to everything outside the process, so that a simulation can run a whole cluster in
//! one thread under a seed.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_macros::async_trait;
use tokio::sync::watch;

use crate::disk::{Disk, RealDisk};

use crate::log::{OnFatal, Spawn};
use crate::peers::address_book::AddressBook;
use crate::proto;

/// The environment of one node.
#[derive(Clone)]
pub struct Env {
    pub disk: Arc<dyn Disk>,
    pub clock: Arc<dyn WallClock>,
    pub random: Arc<dyn Random>,
    /// The transport to the peers. `None`: gRPC over TCP.
    pub peers: Option<Arc<dyn Peers>>,
    /// Called when the log has failed and can no longer guarantee durability. `None` ends the
    /// process, which is right outside of tests.
    pub on_log_failure: Option<OnFatal>,
    /// Runs file I/O in place instead of on other threads, for simulations in one thread.
    pub inline_blocking: bool,
    /// Runs the loops of the log. `None`: on their own threads, or with `inline_blocking` as tasks
    /// of the caller's runtime.
    pub log_loops: Option<Arc<dyn Spawn + Send + Sync>>,
    /// Continues this start, as [`RaftNode::boot`](crate::node::RaftNode::boot) names it. Peers
    /// then see no restart. This is unsafe, and only for tests of a machine that is reverted with
    /// its memory.
    pub resumed_boot: Option<Boot>,
}

/// One start of one node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Boot {
    /// Counts the starts of a data directory, from 1.
    pub number: u64,
    /// A random number for this start.
    pub nonce: u64,
}

impl Env {
    /// The environment for production.
    pub fn real() -> Self {
        Self {
            disk: Arc::new(RealDisk),
            clock: Arc::new(SystemClock),
            random: Arc::new(SystemRandom),
            peers: None,
            on_log_failure: None,
            inline_blocking: false,
            log_loops: None,
            resumed_boot: None,
        }
    }
}

/// A wall clock. It may jump.
pub trait WallClock: Send + Sync + 'static {
    /// Microseconds since the Unix epoch.
    fn now_us(&self) -> u64;
}

/// A source of random numbers.
pub trait Random: Send + Sync + 'static {
    /// A random number, uniform over all values.
    fn next_u64(&self) -> u64;
}

/// The wall clock of the operating system.
#[derive(Clone, Copy, Debug)]
pub struct SystemClock;

impl WallClock for SystemClock {
    fn now_us(&self) -> u64 {
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or(Duration::ZERO);
        u64::try_from(since.as_micros()).unwrap_or(u64::MAX)
    }
}

/// Random numbers seeded by the operating system.
#[derive(Clone, Copy, Debug)]
pub struct SystemRandom;

impl Random for SystemRandom {
    fn next_u64(&self) -> u64 {
        use std::hash::{BuildHasher, Hasher};
        std::collections::hash_map::RandomState::new().build_hasher().finish()
    }
}

/// The connection to a peer that a call uses. Separate lanes keep bulk data from delaying
/// heartbeats.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Lane {
    /// Entries, forwarded commands, reads.
    Data,
    /// Heartbeats, votes, pings.
    Heartbeat,
    /// Snapshots.
    Snapshot,
    /// Requests between shards.
    Calls,
}

/// A call to a peer. Opaque to transports.
#[derive(Clone, Debug)]
pub struct PeerRequest(pub proto::Request);

/// A peer's response. Opaque to transports.
#[derive(Clone, Debug)]
pub struct PeerReply(pub proto::Reply);

impl PeerRequest {
    /// The node that sends the request.
    pub fn from(&self) -> NodeId {
        NodeId(self.0.from)
    }

    /// The node that the request is for.
    pub fn to(&self) -> NodeId {
        NodeId(self.0.to)
    }

    /// The group that the request concerns.
    pub fn group(&self) -> GroupId {
        GroupId(self.0.group)
    }
}

/// Why a call has no response.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PeerError {
    /// The peer did not receive the call.
    #[error("not sent: {0}")]
    NotSent(String),
    /// The peer may or may not have received the call.
    #[error("lost: {0}")]
    Lost(String),
}

/// A transport to the peers. It may lose, delay, reorder or repeat calls, but must not alter them.
#[async_trait]
pub trait Peers: Send + Sync + 'static {
    /// Sends the request to its target and waits for the response. Timeouts are up to the caller.
    async fn call(&self, lane: Lane, request: PeerRequest) -> Result<PeerReply, PeerError>;

    /// Updates the addresses of the nodes. A transport without addresses ignores it.
    fn update_members(&self, _book: &AddressBook) {}

    /// The peers that refuse connections, as a machine does whose process has died. A peer that is
    /// only silent need not be listed.
    fn refusing(&self) -> watch::Receiver<BTreeSet<NodeId>>;
}

/// Handles the calls that a transport receives.
#[async_trait]
pub trait PeerService: Send + Sync + 'static {
    async fn handle(&self, request: PeerRequest) -> PeerReply;
}
