//! Calls to peers: adds the identity of this node to every call, checks which node responds, and
//! classifies failures.

pub mod address_book;
pub mod blobs;
pub mod bootstrap;
pub(crate) mod builds;
pub mod calls;
pub mod fitness;
pub(crate) mod outages;
pub(crate) mod records;
pub(crate) mod refusals;
pub mod round_trips;
pub mod settings;
pub(crate) mod synced;
pub(crate) mod waiting;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{ClusterId, GroupId, NodeId};
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

use crate::env::{Boot, Lane, PeerError, PeerReply, PeerRequest, Peers};
use crate::proto::{self, refused::Reason, reply, request};
use crate::storage::identity::Identity;
use crate::storage::incarnation::Incarnation;
use address_book::{AddressBook, StoredAddressBook};
use builds::Builds;
use fitness::Fitness;
use records::{Admission, PeerRecords};
use refusals::Refusals;
use settings::Settings;
use synced::{SyncedGroups, from_wire};

/// How long a peer is avoided after it was slow. One that stutters answers some pings quickly.
const SLOW_FOR: Duration = Duration::from_secs(10);

/// Why a call failed.
#[derive(Debug, thiserror::Error)]
pub enum CallError {
    /// The peer did not receive the call.
    #[error("not sent: {0}")]
    NotSent(String),
    /// The peer refused the call and did nothing.
    #[error("refused ({0:?}): {1}")]
    Refused(Reason, String),
    /// The peer may or may not have executed the call.
    #[error("lost: {0}")]
    Lost(String),
}

/// How long a peer's report about its replicas is valid.
const REPLICAS_TTL: Duration = Duration::from_secs(10);

/// The health of a peer, from its last response to a ping.
#[derive(Clone, Copy, Debug)]
pub struct Health {
    /// When the peer last responded.
    pub heard: Instant,
    /// Whether its disk has room.
    pub writable: bool,
    /// Whether it is still catching up with one of its groups.
    pub is_behind: bool,
    pub fitness: Fitness,
}

/// Calls the peers of this node, and admits their calls.
pub struct PeerClient {
    transport: Arc<dyn Peers>,
    cluster: Bytes,
    node: u64,
    identity: Identity,
    book: Arc<StoredAddressBook>,
    incarnation: Arc<Incarnation>,
    records: Arc<PeerRecords>,
    synced: SyncedGroups,
    health: Mutex<BTreeMap<u64, Health>>,
    /// The replicas of each peer, from its last response to a ping.
    replicas: Mutex<BTreeMap<u64, Vec<proto::ReplicaState>>>,
    expelled: OnceLock<String>,
    refusals: Arc<Refusals>,
    settings: Settings,
    builds: Builds,
    fitness_inputs: fitness::Inputs,
    round_trips: round_trips::Samples,
    /// What pongs say about this node.
    pub has_slow_disk: AtomicBool,
    /// The peers that have been less fit than this node for so long that it votes to replace them
    /// as leaders.
    pub(crate) outranked: Mutex<BTreeSet<NodeId>>,
    /// When each peer was last slow.
    slow_at: Mutex<BTreeMap<u64, Instant>>,
}

impl PeerClient {
    pub fn new(
        transport: Arc<dyn Peers>,
        identity: Identity,
        book: Arc<StoredAddressBook>,
        records: Arc<PeerRecords>,
        synced: SyncedGroups,
        refusals: Arc<Refusals>,
    ) -> Self {
        let cluster = Bytes::copy_from_slice(identity.cluster.0.as_bytes());
        let node = identity.node.0;
        let health = Mutex::new(BTreeMap::new());
        let expelled = OnceLock::new();
        let incarnation = Arc::default();
        let settings = Settings::default();
        let builds = Builds::default();
        let peers = Self {
            transport,
            cluster,
            node,
            identity,
            book,
            incarnation,
            records,
            synced,
            health,
            replicas: Mutex::default(),
            expelled,
            refusals,
            settings,
            builds,
            fitness_inputs: fitness::Inputs::default(),
            round_trips: round_trips::Samples::default(),
            has_slow_disk: AtomicBool::new(false),
            outranked: Mutex::default(),
            slow_at: Mutex::default(),
        };
        if let Some(reason) = peers.identity.refusal() {
            peers.expel(reason);
        }
        peers
    }

    /// Sets the incarnation of the cluster that this node's data belongs to.
    pub fn with_incarnation(self, incarnation: Arc<Incarnation>) -> Self {
        Self { incarnation, ..self }
    }

    /// Sets the newest feature level that this build supports, and the lowest that peers must.
    pub fn with_levels(self, level: u32, peer_level_min: u32) -> Self {
        Self { builds: Builds::new(level, peer_level_min), ..self }
    }

    /// The newest feature level that a member's build supports; `None` unless it responds now.
    pub async fn ask_level(&self, node: NodeId) -> Option<u32> {
        if node.0 == self.node {
            return Some(self.builds.own);
        }
        let body = request::Body::Discover(proto::Discover {});
        self.call(node.0, 0, Lane::Heartbeat, body, bootstrap::DISCOVER_MAX).await.ok()?;
        self.builds.of(node)
    }

    /// Refused connections and calls, in both directions.
    pub fn refusals(&self) -> &Refusals {
        &self.refusals
    }

    /// Settings that must be the same on all nodes.
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The data directory of this node.
    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    /// The id of this node's cluster; `None` before the bootstrap.
    pub fn cluster_id(&self) -> Option<ClusterId> {
        self.identity.founding().map(|founding| founding.cluster_id)
    }

    /// This start of the node.
    pub fn boot(&self) -> Boot {
        self.identity.boot
    }

    /// The records of the other nodes.
    pub fn records(&self) -> &Arc<PeerRecords> {
        &self.records
    }

    /// How far this node's groups are synced.
    pub fn synced(&self) -> &SyncedGroups {
        &self.synced
    }

    /// The other members.
    pub fn others(&self) -> impl Iterator<Item = u64> + use<> {
        let others: Vec<u64> = self
            .book
            .current()
            .members
            .keys()
            .map(|member| member.0)
            .filter(|member| *member != self.node)
            .collect();
        others.into_iter()
    }

    /// The other members that count towards a majority of clocks, settings or copies: all but front
    /// nodes.
    pub fn other_data_nodes(&self) -> Vec<NodeId> {
        let mut nodes = self.book.current().data_nodes(CATALOG);
        nodes.retain(|node| node.0 != self.node);
        nodes
    }

    pub fn book(&self) -> &StoredAddressBook {
        &self.book
    }

    /// Replaces the address book, unless the new one is older.
    pub fn replace_book(&self, book: AddressBook) {
        if self.book.replace(book) {
            self.apply_book();
        }
    }

    /// Applies the address book: updates the transport, and expels this node if it was removed or
    /// its build is too old.
    pub fn apply_book(&self) {
        let book = self.book.current();
        self.transport.update_members(&book);
        self.health.lock().retain(|node, _| book.members.contains_key(&NodeId(*node)));
        if book.removed.contains(&NodeId(self.node)) {
            self.expel(format!("n{} was removed from the cluster", self.node));
        }
        if let Err(why) = builds::check(self.builds.own, book.level) {
            self.expel(why);
        }
    }

    /// Calls a peer, and waits at most `time_limit` for the response.
    pub async fn call(
        &self,
        to: u64,
        group: u32,
        lane: Lane,
        body: request::Body,
        time_limit: Duration,
    ) -> Result<reply::Body, CallError> {
        if let Some(reason) = self.expelled.get() {
            return Err(CallError::NotSent(reason.clone()));
        }
        let needs_start = needs_start(&body);
        let to_start = self.records.admitted(to);
        if to_start.is_none() && needs_start {
            self.records.request_ping(to);
            return Err(CallError::NotSent(format!("n{to} has restarted and is not verified yet")));
        }

        let to_start = to_start.unwrap_or_default();
        let request = proto::Request {
            cluster: self.cluster.clone(),
            from: self.node,
            to,
            from_start: self.identity.boot.nonce,
            to_start,
            group,
            cluster_id: self.cluster_id().map_or(0, ClusterId::to_wire),
            synced: self.synced.of(group),
            remembered: self.records.remembered(to, to_start, group),
            level: self.builds.own,
            body: Some(body),
        };
        let reply = match timeout(time_limit, self.transport.call(lane, PeerRequest(request))).await
        {
            Ok(Ok(PeerReply(reply))) => reply,
            Ok(Err(PeerError::NotSent(detail))) => return Err(CallError::NotSent(detail)),
            Ok(Err(PeerError::Lost(detail))) => return Err(CallError::Lost(detail)),
            Err(_) => return Err(CallError::Lost("no response in time".to_owned())),
        };
        if reply.from == to && matches!(reply.body, Some(reply::Body::Pong(_))) {
            self.incarnation.adopt(reply.incarnation);
        }

        // The peer may have executed the call.
        self.check_remembered(reply.from, group, reply.remembered).map_err(CallError::Lost)?;
        let build = self.builds.admit(NodeId(to), reply.level, self.book.current().level);
        match reply.body {
            _ if reply.from != to => Err(CallError::Refused(
                Reason::WrongNode,
                format!("n{} responded instead of n{to}", reply.from),
            )),
            Some(reply::Body::Refused(refused)) => {
                self.take_refusal(to, &refused);
                Err(CallError::Refused(refused.reason(), refused.detail))
            }
            Some(_) if build.is_err() || self.builds.check_peer(reply.level).is_err() => {
                Err(CallError::Refused(Reason::OldBuild, format!("the build of n{to} is too old")))
            }
            Some(body) => {
                // A call that needs no start may have been handled by another one.
                if let Some(synced) = reply.synced.filter(|_| needs_start) {
                    self.records.record_synced(
                        to,
                        to_start,
                        std::iter::once((group, synced.into())),
                    );
                }
                Ok(body)
            }
            None => Err(CallError::Lost("unknown kind of response".to_owned())),
        }
    }

    fn take_refusal(&self, from: u64, refused: &proto::Refused) {
        match refused.reason() {
            Reason::UnknownStart => self.records.request_ping(from),
            Reason::Removed | Reason::OldBuild => {
                self.expel(format!("n{from} refuses this node: {}", refused.detail))
            }
            Reason::StaleNode => self.expel_as_stale(from, &refused.detail),
            _ => {}
        }
    }

    /// Checks that this node still has what a peer remembers of it, and expels it otherwise. See
    /// `reverts`.
    fn check_remembered(
        &self,
        peer: u64,
        group: u32,
        remembered: Option<proto::Synced>,
    ) -> Result<(), String> {
        if remembered.is_some_and(|remembered| self.synced.has_less_than(group, remembered.into()))
        {
            let detail = format!(
                "n{} was reverted to an earlier state: g{group} lacks votes or entries that it \
                 acknowledged",
                self.node
            );
            self.expel_as_stale(peer, &detail);
            return Err(detail);
        }
        Ok(())
    }

    /// Expels this node for good, also after a restart, because a peer has shown that it lost data.
    pub fn expel_as_stale(&self, peer: u64, detail: &str) {
        let replace = format!(
            "if a majority is left, replace it with `boxoffice cluster replace {}`",
            self.node
        );
        let reason = format!("n{peer} refuses this node: {detail}; {replace}");
        if let Err(error) = self.identity.record_refusal(&reason) {
            tracing::warn!(%error, "failed to record the refusal in the data directory");
        }
        self.expel(reason);
    }

    /// Checks whether a call may be handled.
    ///
    /// # Errors
    /// The refusal to respond with.
    pub fn admit(&self, request: &proto::Request) -> Result<(), proto::Refused> {
        if request.cluster != self.cluster {
            let cluster =
                String::from_utf8_lossy(&request.cluster).chars().take(64).collect::<String>();
            self.refusals.count_identity(
                &NodeId(request.from),
                &format!("it belongs to cluster {cluster:?}"),
            );
            return Err(refusal(Reason::WrongCluster, "this node belongs to another cluster"));
        }

        let is_for_bootstrap =
            matches!(request.body, Some(request::Body::Discover(_) | request::Body::Bootstrap(_)));
        if !is_for_bootstrap {
            self.check_cluster_id(request)?;
        }

        let book = self.book.current();
        let from = NodeId(request.from);
        if request.to == self.node && book.removed.contains(&from) {
            return Err(refusal(Reason::Removed, &format!("{from} was removed from the cluster")));
        }
        if request.to != self.node || !book.members.contains_key(&from) {
            let detail = format!("n{} does not accept this call from n{}", self.node, request.from);
            self.refusals.count_identity(
                &NodeId(request.from),
                &format!("unexpected call to n{}", request.to),
            );
            return Err(refusal(Reason::WrongNode, &detail));
        }
        if let Some(reason) = self.expelled.get() {
            return Err(refusal(Reason::NotReady, reason));
        }
        if let Err(why) = self.builds.admit(from, request.level, book.level) {
            return Err(refusal(Reason::OldBuild, &why));
        }
        if let Err(why) = self.builds.check_peer(request.level) {
            // `OldBuild` would expel the caller. A node that was upgraded too early must not stop a
            // majority that still sells.
            self.refusals.count_identity(&from, &why);
            return Err(refusal(Reason::NotReady, &why));
        }
        if is_for_bootstrap { Ok(()) } else { self.admit_start(request) }
    }

    /// Checks that the caller and this node belong to the same cluster.
    fn check_cluster_id(&self, request: &proto::Request) -> Result<(), proto::Refused> {
        let Some((own, other)) = self.cluster_id().zip(ClusterId::from_wire(request.cluster_id))
        else {
            return Err(refusal(Reason::NotReady, "one of the two nodes belongs to no cluster"));
        };
        if own == other {
            return Ok(());
        }
        let detail = format!(
            "n{} belongs to cluster {other}, but n{} to cluster {own}",
            request.from, self.node
        );
        self.refusals.count_identity(&NodeId(request.from), &detail);
        Err(refusal(Reason::WrongCluster, &detail))
    }

    /// Checks that the caller's start is admitted, and that the call is meant for this start.
    fn admit_start(&self, request: &proto::Request) -> Result<(), proto::Refused> {
        let from = request.from;
        let start = request.from_start;
        let known = self.records.admission(from, start);
        if known == Admission::NotYet {
            self.records.request_ping(from);
        }
        match (known, &request.body) {
            (Admission::Refused(reason), _) => Err(refusal(Reason::StaleNode, &reason)),
            (_, Some(request::Body::Ping(ping))) => {
                self.records.record_synced(from, start, from_wire(&ping.synced));
                Ok(())
            }
            (_, Some(body)) if !needs_start(body) => Ok(()),
            (Admission::NotYet, _) => Err(refusal(
                Reason::UnknownStart,
                &format!("n{from} has restarted and is not verified yet"),
            )),
            (Admission::Yes, _) if request.to_start != self.identity.boot.nonce => {
                Err(refusal(Reason::UnknownStart, "this node has restarted since"))
            }
            (Admission::Yes, _) => {
                let synced = request.synced.map(|synced| (request.group, synced.into()));
                self.records.record_synced(from, start, synced.into_iter());
                self.check_remembered(from, request.group, request.remembered)
                    .map_err(|detail| refusal(Reason::NotReady, &detail))
            }
        }
    }

    /// What peers check before this start takes part.
    pub fn introduction(&self) -> proto::Introduction {
        let Identity { directory, boot, .. } = &self.identity;
        proto::Introduction {
            directory: *directory,
            boot: boot.number,
            nonce: boot.nonce,
            groups: self.synced.at_start(),
        }
    }

    /// Checks the start that responded to a ping. Returns whether both nodes may call each other
    /// from now on.
    pub async fn check_start(&self, node: u64, pong: &proto::Pong) -> bool {
        let introduction = pong.introduction.clone().unwrap_or_default();
        match self.records.check(node, &introduction).await {
            Ok(()) => pong.knows_caller,
            Err(error) => {
                self.refusals.count_identity(&NodeId(node), &error);
                false
            }
        }
    }

    /// Adds the identity of this node to a response for this start of a peer.
    pub fn reply(&self, to: u64, to_start: u64, group: u32, body: reply::Body) -> PeerReply {
        let synced = self.synced.of(group);
        let incarnation = self.incarnation.to_wire();
        let level = self.builds.own;
        let remembered = self.records.remembered(to, to_start, group);
        PeerReply(proto::Reply {
            from: self.node,
            synced,
            remembered,
            incarnation,
            level,
            body: Some(body),
        })
    }

    /// Records that a peer responded to a ping.
    pub fn record_pong(&self, node: u64, pong: &proto::Pong) {
        let fitness = Fitness::from(pong.fitness.unwrap_or_default());
        let proto::Pong { writable, is_behind, .. } = *pong;
        let health = Health { heard: Instant::now(), writable, is_behind, fitness };
        self.health.lock().insert(node, health);
        self.replicas.lock().insert(node, pong.replicas.clone());
    }

    /// The replicas of a group on the peers that responded recently.
    pub fn replicas_of(&self, group: GroupId) -> Vec<(NodeId, proto::ReplicaState)> {
        let heard: Vec<u64> =
            self.others().filter(|node| self.is_alive(*node, REPLICAS_TTL)).collect();
        let replicas = self.replicas.lock();
        let of_peer = |node: u64| {
            let replica = replicas.get(&node)?.iter().find(|replica| replica.group == group.0)?;
            Some((NodeId(node), *replica))
        };
        heard.into_iter().filter_map(of_peer).collect()
    }

    /// The health of a peer, if it responded within `age_max`.
    pub fn health(&self, node: u64, age_max: Duration) -> Option<Health> {
        self.health.lock().get(&node).copied().filter(|health| health.heard.elapsed() <= age_max)
    }

    /// Records that a peer has responded late, or has a slower disk than this node.
    pub fn record_slow(&self, node: u64) {
        self.slow_at.lock().insert(node, Instant::now());
    }

    /// Whether work should go to another peer, if there is a choice.
    pub fn is_slow(&self, node: u64) -> bool {
        self.slow_at.lock().get(&node).is_some_and(|at| at.elapsed() < SLOW_FOR)
    }

    /// These nodes without the slow ones, unless all are slow.
    pub fn without_slow(&self, nodes: Vec<u64>) -> Vec<u64> {
        let (slow, quick): (Vec<u64>, Vec<u64>) =
            nodes.into_iter().partition(|node| self.is_slow(*node));
        if quick.is_empty() { slow } else { quick }
    }

    /// See [`Peers::refusing`].
    pub fn refusing(&self) -> watch::Receiver<BTreeSet<NodeId>> {
        self.transport.refusing()
    }

    pub fn is_refusing(&self, node: u64) -> bool {
        self.refusing().borrow().contains(&NodeId(node))
    }

    /// Whether any peer last reported a full disk.
    pub fn has_full_peer(&self) -> bool {
        self.health.lock().values().any(|health| !health.writable)
    }

    /// Number of members that responded within `age_max`, this node included.
    pub fn reachable(&self, age_max: Duration) -> usize {
        1 + self.others().filter(|node| self.health(*node, age_max).is_some()).count()
    }

    /// Whether a node is reachable: it is this one, or responded within `age_max`.
    pub fn is_alive(&self, node: u64, age_max: Duration) -> bool {
        node == self.node || self.health(node, age_max).is_some()
    }

    /// Why this node may no longer take part, if that is so.
    pub fn expelled(&self) -> Option<&str> {
        self.expelled.get().map(String::as_str)
    }

    fn expel(&self, reason: String) {
        // Only the first reason is kept and logged.
        if self.expelled.set(reason.clone()).is_ok() {
            tracing::error!(reason, "this node no longer participates in the cluster");
        }
    }
}

/// Whether a call requires that both starts are checked. Pings are part of that check, the
/// bootstrap comes before it, and files do not depend on what a node remembers.
fn needs_start(body: &request::Body) -> bool {
    use request::Body::{
        Bootstrap, Discover, KeepBlob, LatestSnapshot, Ping, ReadBlob, ReadSnapshot,
    };
    !matches!(
        body,
        Ping(_)
            | ReadSnapshot(_)
            | LatestSnapshot(_)
            | ReadBlob(_)
            | KeepBlob(_)
            | Discover(_)
            | Bootstrap(_)
    )
}

pub(crate) fn refusal(reason: Reason, detail: &str) -> proto::Refused {
    proto::Refused { reason: reason.into(), detail: detail.to_owned() }
}
