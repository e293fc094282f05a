//! A cluster in one process. Each node has its own runtime, and the calls between nodes can be cut.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::{ClusterId, ClusterName, GroupId, NodeId};
use boxoffice_macros::async_trait;
use boxoffice_raft::disk::{Disk, SimDisk};
use boxoffice_raft::env::{
    Boot, Env, Lane, PeerError, PeerReply, PeerRequest, PeerService, Peers, WallClock,
};
use boxoffice_raft::error::{ProposeError, StartError};
use boxoffice_raft::group::{Committed, Group};
use boxoffice_raft::node::RaftNode;
use boxoffice_raft::options::{Listen, RaftOptions, Tuning};
use boxoffice_raft::peers::address_book::AddressBook;
use boxoffice_raft::peers::bootstrap::{BootstrapError, prepare};
use boxoffice_raft::state_machine::Machines;
use boxoffice_raft::testing::internals::proto;
use bytes::Bytes;
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::counter::{Counter, State};
use super::hanging_disk::HangingDisk;

/// How long a test waits for something that must happen.
pub const SOON: Duration = Duration::from_secs(60);

/// Connects nodes by function calls. All messages are encoded and decoded. The number is that of
/// the node which uses this clone.
#[derive(Clone, Default)]
pub struct Wires(Arc<Mutex<WireState>>, u64);

type Delay = Box<dyn Fn(Lane, &proto::Request) -> Duration + Send>;

#[derive(Default)]
struct WireState {
    services: BTreeMap<u64, Arc<dyn PeerService>>,
    /// Connections that are cut, as (from, to).
    cut: BTreeSet<(u64, u64)>,
    /// Connections on which calls arrive but responses are lost, as (from, to).
    deaf: BTreeSet<(u64, u64)>,
    /// A node whose calls, in both directions, neither arrive nor fail.
    frozen: Option<u64>,
    /// Calls that match are never sent.
    refuse: Option<fn(&proto::Request) -> bool>,
    /// Number of calls for a read point.
    read_calls: u64,
    /// How long the reply to a call takes. The call itself arrives at once.
    delay: Option<Delay>,
    /// For each node, the peers that seem to refuse its connections.
    refusing: BTreeMap<u64, watch::Sender<BTreeSet<NodeId>>>,
    /// The number of requests for pre-votes.
    pre_votes: u64,
    /// The number of calls, without heartbeats and pings.
    data_calls: u64,
}

impl Wires {
    pub fn plug(&self, node: u64, service: Arc<dyn PeerService>) {
        self.0.lock().services.insert(node, service);
    }

    pub fn unplug(&self, node: u64) {
        self.0.lock().services.remove(&node);
    }

    /// Cuts a node off from all others, both ways.
    pub fn isolate(&self, node: u64) {
        let mut state = self.0.lock();
        for other in 1..=9 {
            state.cut.insert((node, other));
            state.cut.insert((other, node));
        }
    }

    pub fn freeze(&self, node: u64) {
        self.0.lock().frozen = Some(node);
    }

    /// Calls from `from` reach `to`, but the responses are lost.
    pub fn deafen(&self, from: u64, to: u64) {
        self.0.lock().deaf.insert((from, to));
    }

    /// Makes a node believe that a peer refuses its connections, or that none does.
    pub fn report_refusal(&self, node: u64, peer: Option<u64>) {
        self.0
            .lock()
            .refusing
            .entry(node)
            .or_default()
            .send_replace(peer.map(NodeId).into_iter().collect());
    }

    pub fn pre_votes(&self) -> u64 {
        self.0.lock().pre_votes
    }

    /// Fails matching calls before they are sent.
    pub fn refuse(&self, matching: fn(&proto::Request) -> bool) {
        self.0.lock().refuse = Some(matching);
    }

    /// Sets how long the reply to each later call takes.
    pub fn delay(&self, time: impl Fn(Lane, &proto::Request) -> Duration + Send + 'static) {
        self.0.lock().delay = Some(Box::new(time));
    }

    /// Number of calls for a read point so far.
    pub fn read_calls(&self) -> u64 {
        self.0.lock().read_calls
    }

    /// The requests and replies so far, without heartbeats and pings.
    pub fn messages(&self) -> u64 {
        2 * self.0.lock().data_calls
    }

    pub fn heal(&self) {
        let mut state = self.0.lock();
        state.cut.clear();
        state.deaf.clear();
        state.refuse = None;
        state.frozen = None;
        state.delay = None;
    }
}

#[async_trait]
impl Peers for Wires {
    fn refusing(&self) -> watch::Receiver<BTreeSet<NodeId>> {
        self.0.lock().refusing.entry(self.1).or_default().subscribe()
    }

    async fn call(&self, lane: Lane, request: PeerRequest) -> Result<PeerReply, PeerError> {
        let way = (request.from().0, request.to().0);
        if self.0.lock().frozen.is_some_and(|node| node == way.0 || node == way.1) {
            return std::future::pending().await;
        }
        let delay = self.0.lock().delay.as_ref().map(|time| time(lane, &request.0));

        let service = {
            let mut state = self.0.lock();
            state.data_calls += u64::from(lane == Lane::Data);
            state.read_calls +=
                u64::from(matches!(request.0.body, Some(proto::request::Body::ReadIndex(_))));
            state.pre_votes +=
                u64::from(matches!(request.0.body, Some(proto::request::Body::PreVote(_))));
            if state.cut.contains(&way) || state.refuse.is_some_and(|refuse| refuse(&request.0)) {
                return Err(PeerError::NotSent("cut".to_owned()));
            }
            state.services.get(&way.1).cloned()
        };
        let Some(service) = service else {
            return Err(PeerError::NotSent("nobody there".to_owned()));
        };
        let decoded = proto::Request::decode(request.0.encode_to_vec().as_slice())
            .expect("it was just encoded");
        let reply = service.handle(PeerRequest(decoded)).await;
        if let Some(delay) = delay.filter(|delay| !delay.is_zero()) {
            tokio::time::sleep(delay).await;
        }
        let (deaf, back) = {
            let state = self.0.lock();
            (state.deaf.contains(&way), state.cut.contains(&(way.1, way.0)))
        };
        if deaf || back {
            return Err(PeerError::Lost("the response was lost".to_owned()));
        }

        let decoded =
            proto::Reply::decode(reply.0.encode_to_vec().as_slice()).expect("it was just encoded");
        Ok(PeerReply(decoded))
    }
}

/// A wall clock that follows the runtime's time. The system's clock falls behind a paused runtime,
/// so the nodes would step their time back, and refuse each other's timestamps meanwhile.
struct RuntimeClock {
    started: Instant,
}

impl WallClock for RuntimeClock {
    fn now_us(&self) -> u64 {
        const STARTED_AT: Duration = Duration::from_secs(1_800_000_000);
        (STARTED_AT + self.started.elapsed()).as_micros() as u64
    }
}

/// Three nodes with counters on simulated disks.
pub struct Cluster {
    pub wires: Wires,
    pub nodes: BTreeMap<u64, RaftNode>,
    pub disks: BTreeMap<u64, SimDisk>,
    /// Only in a cluster [on this thread](Self::on_this_thread).
    pub hangs: BTreeMap<u64, Arc<HangingDisk>>,
    pub groups: Vec<GroupId>,
    pub tuning: Tuning,
    /// The newest feature level that the next started nodes support.
    pub level: u32,
    /// The level that they need of their peers.
    pub peer_level_min: u32,
    /// The shards of the founders, in the configuration of the next started nodes.
    pub shards: BTreeMap<NodeId, Shard>,
    views: BTreeMap<(u64, GroupId), Arc<Mutex<State>>>,
}

/// Short intervals, so that elections take a fraction of a second.
pub fn quick() -> Tuning {
    Tuning {
        heartbeat_ms: 50,
        election_min_ms: 200,
        election_max_ms: 400,
        spread_after: Duration::ZERO,
        follower_idle_max: Duration::from_secs(2),
        log_segment_bytes: 1 << 20,
        ..Tuning::default()
    }
}

pub fn cluster_name() -> ClusterName {
    ClusterName("test".to_owned())
}

/// An address book of these nodes.
pub fn book(members: &[u64], removed: &[u64]) -> AddressBook {
    let members: BTreeMap<_, _> =
        members.iter().map(|node| (NodeId(*node), format!("n{node}:1"))).collect();
    AddressBook {
        revision: members.len() as u64 + 10 * removed.len() as u64,
        members,
        removed: removed.iter().copied().map(NodeId).collect(),
        ..AddressBook::default()
    }
}

/// The data directory of every simulated node.
pub const DATA_DIR: &str = "/data";

impl Cluster {
    /// Starts the nodes and waits until they can survive a fault. A leader is not enough for that:
    /// a node cannot work with a peer that it has not verified, and cannot stand for election until
    /// it has the group's first entry, which names the voters.
    pub async fn new(groups: u32, tuning: Tuning) -> Self {
        let cluster = Self::waiting(groups, tuning);
        bootstrap(&cluster.nodes[&1]).await;
        eventually("all nodes to hear from each other", || {
            cluster.nodes.values().all(|node| node.status().reachable.len() == 2)
        })
        .await;
        eventually("all nodes to know the voters", || {
            let mut groups = cluster.nodes.values().flat_map(|node| node.status().groups);
            groups.all(|group| !group.voters.is_empty())
        })
        .await;
        cluster
    }

    /// Starts three nodes with empty disks.
    pub fn waiting(groups: u32, tuning: Tuning) -> Self {
        let mut cluster = Self::stopped(groups, tuning);
        (1..=3).for_each(|node| cluster.start(node));
        cluster
    }

    /// Starts the nodes on the caller's runtime, whose time can be paused.
    pub async fn on_this_thread(groups: u32, tuning: Tuning) -> Self {
        let mut cluster = Self::stopped(groups, tuning);
        let clock = Arc::new(RuntimeClock { started: Instant::now() });
        for node in 1..=3 {
            let (env, machines) = cluster.parts_of(node);
            let log_loops = Some(cluster.hangs.entry(node).or_default().clone() as _);
            let env = Env { inline_blocking: true, log_loops, clock: clock.clone(), ..env };
            let opened =
                RaftNode::open(cluster.options(node), env, machines).await.expect("a node");
            cluster.wires.plug(node, opened.peer_service());
            cluster.nodes.insert(node, opened);
        }
        bootstrap(&cluster.nodes[&1]).await;
        cluster
    }

    fn stopped(groups: u32, tuning: Tuning) -> Self {
        // A run of only the campaigns leaves out the test that starts it.
        crate::_deadline::start();
        let groups = (0..groups).map(GroupId).collect();
        let disks = (1..=3).map(|node| (node, SimDisk::new())).collect();
        let (wires, nodes, hangs, shards, views) = Default::default();
        Self {
            wires,
            nodes,
            disks,
            hangs,
            groups,
            tuning,
            level: 0,
            peer_level_min: 0,
            shards,
            views,
        }
    }

    pub fn id(&self) -> ClusterId {
        self.nodes.values().find_map(RaftNode::cluster_id).expect("it is bootstrapped")
    }

    pub fn options(&self, node: u64) -> RaftOptions {
        RaftOptions {
            shard: Default::default(),
            shards: self.shards.clone(),
            cluster: cluster_name(),
            node: NodeId(node),
            data_dir: DATA_DIR.into(),
            members: (1..=3).map(|member| (NodeId(member), format!("n{member}:1"))).collect(),
            listen: Listen::Nowhere,
            tls: None,
            groups: self.groups.clone(),
            level: self.level,
            peer_level_min: self.peer_level_min,
            tuning: self.tuning.clone(),
        }
    }

    /// Sets the address book of all running nodes.
    pub fn meet(&self, members: &[u64], removed: &[u64]) {
        self.nodes.values().for_each(|node| node.set_book(book(members, removed)));
    }

    /// Starts a new node and adds it to the address books of the others.
    pub fn join(&mut self, node: u64) {
        let disk = SimDisk::new();
        let members: Vec<u64> = self.nodes.keys().copied().chain([node]).collect();
        let shared: Arc<dyn Disk> = Arc::new(disk.clone());
        prepare(
            &shared,
            DATA_DIR.as_ref(),
            &cluster_name(),
            self.id(),
            NodeId(node),
            &book(&members, &[]),
        )
        .expect("an empty directory");
        self.disks.insert(node, disk);
        self.start(node);
        self.meet(&members, &[]);
    }

    pub fn try_start(&mut self, node: u64) -> Result<(), StartError> {
        self.try_resume(node, None)
    }

    /// Starts a node, or continues one of its starts.
    pub fn try_resume(&mut self, node: u64, resumed_boot: Option<Boot>) -> Result<(), StartError> {
        let (env, machines) = self.parts_of(node);
        let started = RaftNode::start(self.options(node), Env { resumed_boot, ..env }, machines)?;
        self.wires.plug(node, started.peer_service());
        self.nodes.insert(node, started);
        Ok(())
    }

    fn parts_of(&mut self, node: u64) -> (Env, Machines) {
        let env = Env {
            disk: Arc::new(self.disks[&node].for_process()),
            peers: Some(Arc::new(Wires(self.wires.0.clone(), node))),
            on_log_failure: Some(Arc::new(|_| {})),
            ..Env::real()
        };
        for group in &self.groups {
            self.views.entry((node, *group)).or_default();
        }

        let views = self.views.clone();
        let machines: Machines =
            Arc::new(move |group| Box::new(Counter::shown_in(views[&(node, group)].clone())));
        (env, machines)
    }

    pub fn start(&mut self, node: u64) {
        self.try_start(node)
            .unwrap_or_else(|error| panic!("node {node} does not start: {error:?}"));
    }

    /// Kills the process of a node: no leadership is transferred, nothing is flushed, but written
    /// data stays.
    pub fn kill(&mut self, node: u64) {
        self.wires.unplug(node);
        self.disks[&node].kill();
        self.nodes.remove(&node);
        self.disks[&node].restart();
    }

    /// Cuts the power of a node: unsynced data is kept, lost or torn, depending on the seed.
    pub fn cut_power(&mut self, node: u64, seed: u64) {
        self.wires.unplug(node);
        self.disks[&node].crash(seed);
        self.nodes.remove(&node);
        self.disks[&node].restart();
    }

    pub fn group(&self, node: u64, group: u32) -> Group {
        self.nodes[&node].group(GroupId(group)).expect("every node has every group")
    }

    /// The state of a node's counter.
    pub fn state(&self, node: u64, group: u32) -> State {
        self.views[&(node, GroupId(group))].lock().clone()
    }

    /// Changes the state of a node's counter, as a bug or faulty memory would.
    pub fn corrupt(&self, node: u64, group: u32) {
        self.views[&(node, GroupId(group))].lock().sum += 1;
    }

    /// Waits for a node that leads and that a majority regards as the leader.
    pub async fn leader(&self, group: u32) -> u64 {
        let find = || {
            let views: Vec<_> = self
                .nodes
                .keys()
                .map(|node| *self.group(*node, group).leadership().borrow())
                .collect();
            self.nodes.keys().copied().find(|node| {
                let own = *self.group(*node, group).leadership().borrow();
                own.is_leader
                    && views
                        .iter()
                        .filter(|view| view.term == own.term && view.leader == Some(NodeId(*node)))
                        .count()
                        >= 2
            })
        };
        let found = std::cell::Cell::new(None);
        eventually("a leader", || {
            found.set(find());
            found.get().is_some()
        })
        .await;
        found.get().expect("just seen")
    }

    /// The highest term of a group on any node.
    pub fn term(&self, group: u32) -> u64 {
        self.nodes
            .keys()
            .map(|node| self.group(*node, group).leadership().borrow().term)
            .max()
            .unwrap_or(0)
    }

    pub async fn add(&self, node: u64, group: u32, number: u64) -> Result<Committed, ProposeError> {
        add_once(&self.group(node, group), number).await
    }

    /// Waits until all running nodes have applied the same entries, and checks that they agree on
    /// every digest that they still have.
    pub async fn converge(&self, group: u32) -> u64 {
        let applied = || {
            self.nodes
                .keys()
                .map(|node| self.group(*node, group).applied())
                .collect::<BTreeSet<_>>()
        };
        eventually("all nodes to apply the same", || applied().len() == 1).await;
        let mut seen: BTreeMap<u64, u128> = BTreeMap::new();
        for node in self.nodes.keys() {
            for (index, digest) in self.group(*node, group).digests() {
                let first = *seen.entry(index).or_insert(digest);
                assert_eq!(first, digest, "node {node} differs at index {index}");
            }
        }
        applied().pop_first().expect("there are nodes")
    }
}

/// Bootstraps the cluster of a node, as soon as all founders respond.
pub async fn bootstrap(node: &RaftNode) {
    let begun = Instant::now();
    while let Err(BootstrapError::Unavailable(why)) = node.bootstrap().await {
        assert!(begun.elapsed() < SOON, "{why}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Adds a number exactly once, no matter how often the command is sent.
pub async fn add_once(group: &Group, number: u64) -> Result<Committed, ProposeError> {
    static KEYS: AtomicU64 = AtomicU64::new(1);
    retry(group, format!("+{number} {}", KEYS.fetch_add(1, Ordering::SeqCst))).await
}

/// Retries a command while there is no leader, or if its outcome is unknown. On a machine that
/// stalls, there are elections without a fault, and a leader briefly does not know which disks have
/// room.
pub async fn retry(group: &Group, command: String) -> Result<Committed, ProposeError> {
    let begun = Instant::now();
    loop {
        match group.propose(Bytes::from(command.clone()), Instant::now() + SOON).await {
            Err(ProposeError::Unknown | ProposeError::NoLeader | ProposeError::DiskFull)
                if begun.elapsed() < SOON => {}
            outcome => return outcome,
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Runs a scenario that needs one leader throughout. It is repeated on another cluster after an
/// election, which a stalling machine can cause.
pub async fn undisturbed<T>(groups: u32, scene: impl AsyncFn(&Cluster) -> T) -> T {
    const TRIES: usize = 20;
    for _ in 0..TRIES {
        let cluster = Cluster::new(groups, quick()).await;
        cluster.leader(0).await;
        let term = cluster.term(0);
        let seen = scene(&cluster).await;
        if cluster.term(0) == term {
            return seen;
        }
    }
    panic!("an election in each of {TRIES} tries");
}

/// Adds numbers through several nodes at once until it is stopped, and records the outcomes.
pub struct Writers {
    stop: Arc<AtomicBool>,
    tasks: JoinSet<(BTreeSet<u64>, BTreeSet<u64>)>,
    /// Number of acknowledged additions so far.
    pub acknowledged: Arc<AtomicU64>,
}

impl Writers {
    /// Starts two writers on each of these nodes.
    pub fn start(cluster: &Cluster, group: u32, nodes: &[u64]) -> Self {
        let mut writers =
            Self { stop: Arc::default(), tasks: JoinSet::new(), acknowledged: Arc::default() };
        for (place, node) in nodes.iter().chain(nodes).enumerate() {
            let group = cluster.group(*node, group);
            let stop = writers.stop.clone();
            let acknowledged = writers.acknowledged.clone();
            let first = (place as u64 + 1) * 1_000_000 + acknowledged.load(Ordering::SeqCst);
            writers.tasks.spawn(async move {
                let mut kept = BTreeSet::new();
                let mut unknown = BTreeSet::new();
                for number in first.. {
                    if stop.load(Ordering::SeqCst) {
                        break;
                    }
                    let deadline = Instant::now() + Duration::from_secs(3);
                    match group.propose(Bytes::from(format!("+{number}")), deadline).await {
                        Ok(_) => {
                            kept.insert(number);
                            acknowledged.fetch_add(1, Ordering::SeqCst);
                        }
                        Err(ProposeError::ShuttingDown) => break,
                        Err(error) if error != ProposeError::Unknown => {
                            tokio::time::sleep(Duration::from_millis(5)).await
                        }
                        Err(_) => drop(unknown.insert(number)),
                    }
                }
                (kept, unknown)
            });
        }
        writers
    }

    /// Waits until this many more numbers are acknowledged.
    pub async fn progress(&self, more: u64) {
        let wanted = self.acknowledged.load(Ordering::SeqCst) + more;
        eventually("writers to get on", || self.acknowledged.load(Ordering::SeqCst) >= wanted)
            .await;
    }

    /// Stops the writers and returns the outcomes.
    pub async fn stop(mut self) -> Written {
        self.stop.store(true, Ordering::SeqCst);
        let mut written = Written::default();
        while let Some(done) = self.tasks.join_next().await {
            let (kept, unknown) = done.expect("writers do not panic");
            written.kept.extend(kept);
            written.unknown.extend(unknown);
        }
        written
    }
}

/// The outcomes of the numbers that writers added.
#[derive(Default)]
pub struct Written {
    pub kept: BTreeSet<u64>,
    pub unknown: BTreeSet<u64>,
}

impl Written {
    /// Checks that the state has every acknowledged number, none twice, and none that was refused.
    pub fn check(&self, state: &State) {
        assert_eq!(state.count, state.numbers.len() as u64, "a number was added twice");
        let lost: Vec<_> = self.kept.difference(&state.numbers).collect();
        assert!(lost.is_empty(), "acknowledged and lost: {lost:?}");
        let allowed: BTreeSet<_> = self.kept.union(&self.unknown).copied().collect();
        let strange: Vec<_> = state.numbers.difference(&allowed).collect();
        assert!(strange.is_empty(), "executed though refused: {strange:?}");
    }
}

/// Waits for a condition.
pub async fn eventually(what: &str, condition: impl Fn() -> bool) {
    let begun = Instant::now();
    while !condition() {
        assert!(begun.elapsed() < SOON, "waited too long for {what}");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

/// The sum in a reply.
pub fn sum(committed: &Committed) -> u64 {
    std::str::from_utf8(&committed.reply).unwrap().parse().unwrap()
}
