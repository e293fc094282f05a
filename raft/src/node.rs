//! A Raft node: opens the log and all groups, serves its peers, runs the periodic work, and shuts
//! down in order.

pub(crate) mod balance;
mod duties;
mod failover;
mod handler;
mod housekeeping;
mod pings;
mod scrub;
mod stall;
mod standings;
mod trim;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use boxoffice_cluster_config::critical;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{ClusterId, GroupId, NodeId};
use futures::future::join_all;
use parking_lot::Mutex;
use tokio::net::TcpListener;
use tokio::runtime::{Handle, Runtime};
use tokio::sync::{Notify, Semaphore};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, timeout};

use crate::disk::files::{Damaged, snapshot_dir};
use crate::env::{Boot, Env, PeerService, Peers};
use crate::error::{ProposeError, StartError};
use crate::group::Group;
use crate::group::adapter::GroupContext;
use crate::group::batcher;
use crate::group::checkpoint;
use crate::group::core::{GroupCore, Parts};
use crate::group::halts;
use crate::group::progress::{Progress, SnapshotEvery};
use crate::group::status::{NodeStatus, of_group};
use crate::group::supervise::{self, Opener};
use crate::log::{Log, LogOptions};
use crate::options::{Listen, RaftOptions, Tuning};
use crate::peers::PeerClient;
use crate::peers::address_book::{AddressBook, StoredAddressBook, is_prepared};
use crate::peers::blobs::{BlobPeers, BlobServer, Blobs};
use crate::peers::bootstrap::{Bootstrap, BootstrapError};
use crate::peers::builds;
use crate::peers::calls::Calls;
use crate::peers::fitness::{Duty, Fitness};
use crate::peers::records::PeerRecords;
use crate::peers::settings::Fingerprints;
use crate::peers::synced::{SyncedGroup, SyncedGroups};
use crate::snapshot::store::Store;
use crate::state_machine::Machines;
use crate::storage::identity::Identity;
use crate::storage::incarnation::Incarnation;
use crate::time::ClusterTime;
use crate::transport::{GrpcPeers, PeerAcceptor, Security, serve};
use handler::Handler;

/// How long a stopping node tries to transfer leadership of its groups.
const HAND_OVER_MAX: Duration = Duration::from_secs(3);
/// A peer that responded within this time is reachable.
const ALIVE: Duration = Duration::from_secs(3);

/// A running node.
pub struct RaftNode {
    inner: Arc<Inner>,
    /// The runtime of this node. `None`: it runs on the caller's runtime.
    runtime: Mutex<Option<Runtime>>,
}

#[boxoffice_macros::send_sync]
struct Inner {
    node: NodeId,
    groups: BTreeMap<GroupId, Arc<GroupCore>>,
    peers: Arc<PeerClient>,
    log: Log,
    handler: Arc<Handler>,
    address: Option<SocketAddr>,
    running: Running,
}

#[derive(Default)]
struct Running {
    tasks: Mutex<Vec<AbortHandle>>,
    /// Set when the node starts to shut down.
    stopping: AtomicBool,
    /// Small files that were found damaged, and are not reported or not replaced yet.
    damaged: Mutex<Vec<Damaged>>,
}

impl RaftNode {
    /// Starts a node on its own threads, so that other work of the process cannot cost it an
    /// election. Returns when all groups have replayed the entries that this node knows to be
    /// committed. Does not wait for leaders.
    ///
    /// # Errors
    /// See [`StartError`]. No part of the node keeps running.
    pub fn start(options: RaftOptions, env: Env, machines: Machines) -> Result<Self, StartError> {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(options.tuning.worker_threads.max(1))
            .thread_name(format!("raft-{}", options.node))
            .enable_all()
            .build()
            .map_err(StartError::io("start the Raft threads"))?;
        let (started, result) = std::sync::mpsc::sync_channel(1);
        runtime.spawn(async move {
            // The starter waits for it below.
            let _ = started.send(Inner::open(options, env, machines).await);
        });
        match result.recv() {
            Ok(Ok(inner)) => Ok(Self { inner, runtime: Mutex::new(Some(runtime)) }),
            Ok(Err(error)) => {
                runtime.shutdown_background();
                Err(error)
            }
            Err(_) => {
                runtime.shutdown_background();
                Err(StartError::Options("the start panicked, see the process log".to_owned()))
            }
        }
    }

    /// Starts a node on the caller's runtime, for simulations in one thread.
    pub async fn open(
        options: RaftOptions,
        env: Env,
        machines: Machines,
    ) -> Result<Self, StartError> {
        Ok(Self { inner: Inner::open(options, env, machines).await?, runtime: Mutex::new(None) })
    }

    pub fn id(&self) -> NodeId {
        self.inner.node
    }

    /// The id of this node's cluster; `None` until it is bootstrapped. It never changes after that.
    pub fn cluster_id(&self) -> Option<ClusterId> {
        self.inner.peers.cluster_id()
    }

    /// The feature level that all founders supported when they created the cluster; 0 if one ran
    /// 0.1.0, or if this node was restored or joined later.
    pub fn founding_level(&self) -> u32 {
        self.inner.peers.identity().founding().map_or(0, |founding| founding.feature_level)
    }

    /// Creates a cluster of the founders, if all of them respond and none belongs to one. It is
    /// safe to repeat, on any node.
    pub async fn bootstrap(&self) -> Result<ClusterId, BootstrapError> {
        self.inner.handler.bootstrap.run().await
    }

    /// A group, if this node has it.
    pub fn group(&self, id: GroupId) -> Option<Group> {
        self.inner.groups.get(&id).map(|core| Group { core: core.clone() })
    }

    /// All groups, in ascending order.
    pub fn groups(&self) -> Vec<Group> {
        self.inner.groups.values().map(|core| Group { core: core.clone() }).collect()
    }

    /// If a group has halted for all nodes: the replica that knows most of its committed log. This
    /// also works for groups of other shards.
    pub fn halted_replica(&self, id: GroupId) -> Option<NodeId> {
        halts::halted_replica(&self.inner.peers, id, self.inner.groups.get(&id).map(AsRef::as_ref))
    }

    /// The peer that last reported that it leads a group. This also works for a group that has
    /// halted on this node.
    pub fn reported_leader(&self, id: GroupId) -> Option<NodeId> {
        let replicas = self.inner.peers.replicas_of(id);
        replicas.iter().find(|(_, replica)| replica.is_leader).map(|(node, _)| *node)
    }

    /// The address of the peer service, if this node listens.
    pub fn peer_address(&self) -> Option<SocketAddr> {
        self.inner.address
    }

    /// The number of this start, and its random nonce.
    pub fn boot(&self) -> Boot {
        self.inner.peers.boot()
    }

    /// The handler of incoming calls, for transports that the environment provides.
    pub fn peer_service(&self) -> Arc<dyn PeerService> {
        self.inner.handler.clone()
    }

    /// Client for the files of other nodes.
    pub fn blob_peers(&self) -> BlobPeers {
        BlobPeers { peers: self.inner.peers.clone() }
    }

    /// Serves the files of `blobs` to peers, as long as it exists.
    pub fn serve_blobs(&self, blobs: Weak<dyn Blobs>) {
        self.inner.handler.blobs.open(blobs);
    }

    /// Calls to the replicas of groups that this node does not have, and the answers to theirs.
    pub fn calls(&self) -> &Arc<Calls> {
        &self.inner.handler.calls
    }

    /// Announces this node's settings to its peers. They must be the same on all nodes, see
    /// [`NodeStatus::settings`].
    pub fn announce_settings(&self, settings: Fingerprints) {
        self.inner.peers.settings().set_own(settings);
    }

    /// The members of the cluster, as far as this node knows.
    pub fn book(&self) -> Arc<AddressBook> {
        self.inner.peers.book().current()
    }

    /// Replaces the address book, unless this node has a newer one. The book is stored and passed
    /// on to other nodes.
    pub fn set_book(&self, book: AddressBook) {
        self.inner.peers.replace_book(book);
    }

    /// The newest feature level that a member's build supports; `None` unless it responds now.
    pub async fn ask_level(&self, node: NodeId) -> Option<u32> {
        self.inner.peers.ask_level(node).await
    }

    /// Tells peers whether this node reaches the payment provider; `None` if that is unknown.
    pub fn set_reaches_provider(&self, reaches: Option<bool>) {
        self.inner.peers.set_reaches_provider(reaches);
    }

    /// Lets the leader of a group yield to a node that can do this duty, if it cannot itself.
    pub fn assign_duty(&self, group: GroupId, duty: Duty) {
        self.inner.peers.assign_duty(group, duty);
    }

    /// Tells peers whether this node can do a duty; `None` if that is unknown. Groups move at once,
    /// so report only what has lasted.
    pub fn set_can_do(&self, duty: Duty, can_do: Option<bool>) {
        self.inner.peers.set_can_do(duty, can_do);
    }

    /// The fitness of this node, and of the peers that have reported theirs in the last 3 seconds.
    pub fn fitness(&self) -> BTreeMap<NodeId, Fitness> {
        self.inner.peers.fitness(&self.inner.log)
    }

    /// The status of the node and its groups.
    pub fn status(&self) -> NodeStatus {
        let inner = &self.inner;
        NodeStatus {
            node: inner.node,
            groups: inner.groups.values().map(|core| of_group(core)).collect(),
            log: inner.log.stats(),
            writable: inner.log.writable(),
            expelled: inner
                .peers
                .expelled()
                .map(str::to_owned)
                .or_else(|| inner.handler.bootstrap.exclusion()),
            reachable: self.reachable(),
            round_trips: inner.peers.round_trips(),
            settings: inner.peers.settings().compare(&inner.peers.other_data_nodes()),
            refused: inner.peers.refusals().counts(),
            clock_offset_us: inner.handler.time.own_offset_us(),
            stamps_refused: inner.handler.time.refused(),
        }
    }

    /// Whether a peer has responded late or had a slow disk in the last ten seconds, so that work
    /// should go to another.
    pub fn is_slow(&self, node: NodeId) -> bool {
        self.inner.peers.is_slow(node.0)
    }

    /// The other nodes that have responded recently.
    pub fn reachable(&self) -> Vec<NodeId> {
        let peers = &self.inner.peers;
        peers.others().filter(|peer| peers.health(*peer, ALIVE).is_some()).map(NodeId).collect()
    }

    /// Transfers leadership of this node's groups to other nodes before it stops. Commands wait in
    /// the meantime and continue at the new leaders. [`RaftNode::is_stopping`] is true from then
    /// on.
    pub async fn hand_over(&self) {
        self.inner.running.stopping.store(true, Ordering::Relaxed);
        let inner = self.inner.clone();
        let handing = async move {
            let _ = timeout(HAND_OVER_MAX, inner.hand_over()).await;
        };
        let handle = self.runtime.lock().as_ref().map(|runtime| runtime.handle().clone());
        match handle {
            Some(handle) => drop(handle.spawn(handing).await),
            None => handing.await,
        }
    }

    /// Whether this node is about to stop.
    pub fn is_stopping(&self) -> bool {
        self.inner.running.stopping.load(Ordering::Relaxed)
    }

    /// Shuts down in order: transfers leadership where that is quick and safe, refuses further
    /// commands, then closes the groups and the log.
    pub async fn shutdown(&self) {
        self.stop(None).await;
    }

    /// Like [`Self::shutdown`], and leaves a snapshot of the final state of each group that can
    /// write one by the deadline.
    pub async fn shutdown_with_checkpoints(&self, deadline: Instant) {
        self.stop(Some(deadline)).await;
    }

    async fn stop(&self, checkpoints_by: Option<Instant>) {
        let inner = self.inner.clone();
        let stop = async move { inner.stop(checkpoints_by).await };
        let runtime = self.runtime.lock().take();
        match runtime {
            // The groups run on their own threads: wait for them here.
            Some(runtime) => {
                drop(runtime.spawn(stop).await);
                runtime.shutdown_background();
            }
            None => stop.await,
        }
    }
}

impl Drop for RaftNode {
    fn drop(&mut self) {
        for task in self.inner.running.tasks.lock().drain(..) {
            task.abort();
        }
        for core in self.inner.groups.values() {
            core.queue.refuse_all(ProposeError::ShuttingDown, true);
            core.set_raft(None);
        }
        if let Some(runtime) = self.runtime.lock().take() {
            runtime.shutdown_background();
        }
    }
}

impl Inner {
    async fn open(
        options: RaftOptions,
        env: Env,
        machines: Machines,
    ) -> Result<Arc<Self>, StartError> {
        options
            .check(is_prepared(env.disk.as_ref(), &options.data_dir))
            .map_err(|text| StartError::Options(text.to_owned()))?;
        let acceptor = acceptor(&options);
        let transport = env.peers.clone().unwrap_or_else(|| {
            Arc::new(GrpcPeers::new(options.node, acceptor.clone(), Handle::current()))
        });
        let (env, transport) = crate::testing::planted::plant(env, transport);
        let config = supervise::raft_config(&options.tuning, &options.cluster.0)
            .map_err(StartError::Options)?;
        env.disk
            .create_dir_all(&options.data_dir)
            .map_err(StartError::io("create the data directory"))?;
        let identity = Identity::claim(
            &env.disk,
            &options.data_dir,
            &options.cluster,
            options.node,
            options.shard,
            env.random.as_ref(),
        )?;
        let book = open_book(&options, &env)?;
        builds::check(options.level, book.current().level).map_err(StartError::OldBuild)?;
        let log = open_log(&options, &env).await?;
        let snapshots = open_snapshots(&options, &env)?;
        let incarnation = Arc::new(Incarnation::default());
        let peers = open_peers(
            &options,
            &env,
            identity,
            book,
            transport,
            &acceptor,
            synced_at_start(&log, &snapshots),
        )?;
        let peers = Arc::new(peers.with_incarnation(incarnation.clone()));
        let founders: BTreeMap<GroupId, _> =
            options.groups.iter().map(|group| (*group, options.founders(*group))).collect();
        let bootstrap = Bootstrap::new(
            peers.clone(),
            options.founders(CATALOG),
            options.layout(),
            env.random.clone(),
        );
        let (listener, address) = bind(options.listen).await?;
        peers.apply_book();
        let time =
            Arc::new(ClusterTime::new(env.clock.clone(), peers.other_data_nodes().len() + 1));
        let building = Arc::new(Semaphore::new(1));
        let housekeeping = Arc::new(Notify::new());
        let every = SnapshotEvery {
            entries: options.tuning.snapshot_every_entries,
            bytes: options.tuning.snapshot_every_bytes,
        };
        let mut groups = BTreeMap::new();
        for (id, snapshots) in snapshots {
            let progress = Progress::new(every, options.tuning.digests_kept, housekeeping.clone());
            let context = GroupContext {
                cluster: options.cluster.clone(),
                group: id,
                incarnation: incarnation.clone(),
                progress: Arc::new(progress),
                time: time.clone(),
                snapshots,
                log: log.clone(),
                building: building.clone(),
                handover: Arc::default(),
                inline: env.inline_blocking,
            };
            let parts = Parts {
                id,
                node: options.node,
                tuning: options.tuning.clone(),
                founders: founders[&id].clone(),
                context,
                peers: peers.clone(),
                runtime: Handle::current(),
            };
            groups.insert(id, Arc::new(GroupCore::new(parts)));
        }
        learn_incarnation(&incarnation, &groups);
        let blobs = BlobServer::default();
        let silence_max = Duration::from_millis(options.tuning.election_min_ms);
        let calls = Arc::new(Calls::new(peers.clone(), time.clone(), silence_max));
        let handler = Arc::new(Handler {
            peers: peers.clone(),
            groups: groups.clone(),
            time,
            log: log.clone(),
            blobs,
            calls,
            bootstrap,
        });
        let inner = Arc::new(Self {
            node: options.node,
            groups,
            peers,
            log,
            handler,
            address,
            running: Running::default(),
        });
        if let Some(listener) = listener {
            let served = serve(listener, acceptor, inner.handler.clone(), std::future::pending());
            inner.spawn(async move {
                if let Err(error) = served.await {
                    critical::abort(&format!("peers can no longer reach this node: {error}"));
                }
            });
        }
        inner.spawn(ping_once_bootstrapped(inner.handler.clone()));
        inner.spawn(pings::check_starts(inner.peers.clone(), inner.handler.time.clone()));
        inner.spawn(housekeeping::save_records(inner.peers.clone()));
        let opener = Opener { machines, random: env.random.clone(), config };
        inner.open_groups(&opener).await?;
        inner.spawn_group_tasks(&options.tuning, building, housekeeping);
        Ok(inner)
    }

    /// Starts the background tasks that need open groups.
    fn spawn_group_tasks(
        &self,
        tuning: &Tuning,
        building: Arc<Semaphore>,
        housekeeping: Arc<Notify>,
    ) {
        let cores: Vec<_> = self.groups.values().cloned().collect();
        self.spawn(housekeeping::heartbeat(
            cores.clone(),
            Duration::from_millis(tuning.heartbeat_ms),
        ));
        self.spawn(housekeeping::pulse(cores.clone()));
        self.spawn(housekeeping::snapshots(
            cores.clone(),
            self.log.clone(),
            building,
            housekeeping,
        ));
        self.spawn(failover::run(cores.clone()));
        self.spawn(pings::watch_disk(self.peers.clone(), self.log.clone()));
        self.spawn(balance::run(cores, self.peers.clone(), self.log.clone(), tuning.spread_after));
    }

    /// Opens all groups concurrently, each in its own task. One that halts stays closed.
    async fn open_groups(self: &Arc<Self>, opener: &Opener) -> Result<(), StartError> {
        let mut opening = JoinSet::new();
        for core in self.groups.values().cloned() {
            let opener = opener.clone();
            opening.spawn(async move {
                let opened = supervise::open_or_halt(&core, &opener).await;
                (core, opened)
            });
        }

        while let Some(opened) = opening.join_next().await {
            let (core, raft) = opened.map_err(|error| {
                StartError::Options(format!("opening a group panicked: {error}"))
            })?;
            let raft = raft.map_err(|error| StartError::Group {
                group: core.id.0,
                reason: error.to_string(),
            })?;
            if let Some(raft) = raft {
                self.spawn(batcher::run(core.clone()));
                self.spawn(supervise::watch(core, opener.clone(), raft));
            }
        }
        Ok(())
    }

    fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        self.running.tasks.lock().push(tokio::spawn(critical::task(task)).abort_handle());
    }

    async fn stop(&self, checkpoints_by: Option<Instant>) {
        self.running.stopping.store(true, Ordering::Relaxed);
        let _ = timeout(HAND_OVER_MAX, self.hand_over()).await;
        for core in self.groups.values() {
            core.queue.refuse_all(ProposeError::ShuttingDown, true);
        }

        for task in self.running.tasks.lock().drain(..) {
            task.abort();
        }
        join_all(self.groups.values().map(|core| async move {
            let mut checkpoint = None;
            if let Some(raft) = core.raft() {
                checkpoint = checkpoints_by.map(|by| (core.context.handover.request(), by));
                let _ = timeout(HAND_OVER_MAX, raft.shutdown()).await;
            }
            core.set_raft(None);
            core.forget_leader();
            if let Some((state, deadline)) = checkpoint {
                checkpoint::write(&core.context, state, deadline).await;
            }
        }))
        .await;
        if let Err(error) = self.peers.records().save().await {
            tracing::warn!(%error, "failed to store the acknowledgements of peers");
        }
        // The next start could not repair them.
        scrub::small_files(&self.peers);
        if let Err(error) = self.log.shutdown().await {
            tracing::error!(%error, "failed to close the log");
        }
    }

    /// Transfers each group that this node leads to a reachable voter, all concurrently.
    async fn hand_over(&self) {
        let groups: Vec<_> = self.groups.values().cloned().collect();
        balance::hand_over(&groups, 0, |_, _| true).await;
    }
}

/// Snapshots contain the incarnation that they belong to. A log without a snapshot belongs to the
/// first one.
fn learn_incarnation(incarnation: &Incarnation, groups: &BTreeMap<GroupId, Arc<GroupCore>>) {
    let said = groups
        .values()
        .filter_map(|core| core.snapshots.newest())
        .map(|snapshot| snapshot.head.incarnation)
        .max();
    let has_log = groups.values().any(|core| core.group_log.state().last.is_some());
    said.or(has_log.then_some(0)).into_iter().for_each(|number| incarnation.set_once(number));
}

/// Waits until this node belongs to a cluster, and then pings its peers for as long as it runs.
async fn ping_once_bootstrapped(handler: Arc<Handler>) {
    handler.bootstrap.wait().await;
    handler.time.begin_comparing();
    pings::run(
        handler.peers.clone(),
        handler.time.clone(),
        handler.groups.values().cloned().collect(),
    )
    .await;
}

async fn open_log(options: &RaftOptions, env: &Env) -> Result<Log, StartError> {
    let dir = options.data_dir.join("log");
    env.disk.create_dir_all(&dir).map_err(StartError::io("create the directory of the log"))?;
    let mut settings = LogOptions::new(dir);
    settings.segment_bytes = options.tuning.log_segment_bytes;
    settings.reclaim_bytes = options.tuning.log_reclaim_bytes;
    if let Some(on_fatal) = &env.on_log_failure {
        settings.on_fatal = on_fatal.clone();
    }
    if env.inline_blocking {
        let loops: &dyn crate::log::Spawn = match &env.log_loops {
            Some(loops) => loops.as_ref(),
            None => &InPlace,
        };
        return Log::open_with(env.disk.clone(), settings, loops).map_err(StartError::Log);
    }

    let disk = env.disk.clone();
    let opened = tokio::task::spawn_blocking(move || Log::open(disk, settings)).await;
    opened
        .map_err(|error| StartError::Options(format!("opening the log panicked: {error}")))?
        .map_err(StartError::Log)
}

/// Runs the loops of the log as tasks of the caller's runtime.
struct InPlace;

impl crate::log::Spawn for InPlace {
    fn spawn(
        &self,
        _name: &'static str,
        work: std::pin::Pin<Box<dyn Future<Output = ()> + Send>>,
    ) -> std::io::Result<()> {
        tokio::spawn(work);
        Ok(())
    }
}

/// Opens the snapshots of all groups.
fn open_snapshots(
    options: &RaftOptions,
    env: &Env,
) -> Result<BTreeMap<GroupId, Arc<Store>>, StartError> {
    let dir = snapshot_dir(&options.data_dir);
    let idle_max = options.tuning.follower_idle_max;
    env.disk.create_dir_all(&dir).map_err(StartError::io("create the directory of snapshots"))?;
    let open = |id: &GroupId| {
        Ok((
            *id,
            Arc::new(
                Store::open(env.disk.clone(), &dir, &options.cluster, *id)?.with_idle_max(idle_max),
            ),
        ))
    };
    options
        .groups
        .iter()
        .map(open)
        .collect::<std::io::Result<_>>()
        .map_err(StartError::io("read the snapshots"))
}

/// What the disk has of each group.
fn synced_at_start(log: &Log, snapshots: &BTreeMap<GroupId, Arc<Store>>) -> SyncedGroups {
    let of_group = |(id, snapshots): (&GroupId, &Arc<Store>)| {
        let snapshot = snapshots.newest().map(|snapshot| snapshot.last);
        (id.0, Arc::new(SyncedGroup::found(&log.group(id.0).state(), snapshot)))
    };
    SyncedGroups(snapshots.iter().map(of_group).collect())
}

/// The client for calls to peers, with the records of them.
fn open_peers(
    options: &RaftOptions,
    env: &Env,
    mut identity: Identity,
    book: Arc<StoredAddressBook>,
    transport: Arc<dyn Peers>,
    acceptor: &PeerAcceptor,
    synced: SyncedGroups,
) -> Result<PeerClient, StartError> {
    identity.boot = env.resumed_boot.unwrap_or(identity.boot);
    let records = PeerRecords::open(env.disk.clone(), &options.data_dir, env.inline_blocking);
    let records = Arc::new(records.map_err(StartError::io("read the records of peers"))?);
    let refusals = acceptor.refusals.clone();
    let peers = PeerClient::new(transport, identity, book, records, synced, refusals);
    Ok(peers.with_levels(options.level, options.peer_level_min))
}

/// The checks of incoming connections.
fn acceptor(options: &RaftOptions) -> PeerAcceptor {
    PeerAcceptor {
        security: options.tls.clone().map(|tls| Security::new(tls, &options.cluster)),
        refusals: Arc::default(),
    }
}

fn open_book(options: &RaftOptions, env: &Env) -> Result<Arc<StoredAddressBook>, StartError> {
    let configured = AddressBook {
        members: options.members.clone(),
        shards: options.shards.clone(),
        ..AddressBook::default()
    };
    let book =
        StoredAddressBook::open(env.disk.clone(), &options.data_dir, &options.cluster, configured);
    book.map(Arc::new).map_err(StartError::io("read the address book"))
}

async fn bind(listen: Listen) -> Result<(Option<TcpListener>, Option<SocketAddr>), StartError> {
    let listener = match listen {
        Listen::Nowhere => return Ok((None, None)),
        Listen::Address(address) => {
            TcpListener::bind(address).await.map_err(StartError::io("listen for peers"))?
        }
        Listen::Bound(listener) => {
            listener.set_nonblocking(true).map_err(StartError::io("listen for peers"))?;
            TcpListener::from_std(listener).map_err(StartError::io("listen for peers"))?
        }
    };
    let address = listener.local_addr().map_err(StartError::io("listen for peers"))?;
    Ok((Some(listener), Some(address)))
}
