//! The simulated cluster: real nodes on simulated disks, connected by the simulated network.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use boxoffice_api::backend::Backend;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::groups::{GroupCounts, Shard};
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::ids::{ArchiveId, EventId, UserId};
use boxoffice_node::testing::sim::{Idle, Node};
use boxoffice_raft::disk::SimDisk;
use boxoffice_raft::env::{Boot, Env};
use boxoffice_raft::group::Durable;
use boxoffice_raft::options::{Listen, RaftOptions, Tuning};
use parking_lot::Mutex;
use tokio::sync::mpsc::UnboundedSender;
use tokio::task::AbortHandle;
use tokio::time::{Instant, timeout};

use super::clock::{Clock, HOUR_US};
use super::disk::{DiskSpeed, SlowLoops};
use super::members::Voters;
use super::network::Net;
use super::options::{Layout, Options};
use super::provider::Provider;
use super::rng::Rng;
use super::scenario::growth::NEW_NODES;
use super::trace::Trace;

/// The data directory of every node on its simulated disk.
pub const DATA_DIR: &str = "/data";
/// The timeout until a node has started.
const OPEN_MAX: Duration = Duration::from_secs(60);

/// How a node crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Crash {
    /// The process is killed. Its writes remain in the page cache.
    Kill,
    /// The power fails. Data without a sync is kept, lost or torn, depending on this seed.
    Power(u64),
}

struct Live {
    boot: u64,
    node: Node,
    calls: Vec<AbortHandle>,
}

/// A running node as it was saved. It is cut off from peers and clients until [`World::revert`].
pub struct Saved {
    node: u64,
    live: Live,
    /// The disk of its stand-in.
    copy: SimDisk,
}

pub struct World {
    pub options: Options,
    pub trace: Trace,
    pub net: Net,
    pub disks: BTreeMap<u64, SimDisk>,
    pub clocks: BTreeMap<u64, Arc<Clock>>,
    pub provider: Provider,
    /// The archive files that a fault has taken from a node; `None` = any of them.
    pub lost_files: Mutex<BTreeSet<(u64, Option<ArchiveId>)>>,
    pub voters: Voters,
    /// The machines in use, running or not, with their shards.
    shards: Mutex<BTreeMap<u64, Shard>>,
    disk_speeds: BTreeMap<u64, Arc<Mutex<DiskSpeed>>>,
    configs: BTreeMap<u64, Config>,
    idle: Arc<Idle>,
    live: Mutex<BTreeMap<u64, Live>>,
    reverted: Mutex<Option<u64>>,
    /// What each replica reported as durable before its crash, with the index of its newest
    /// snapshot.
    kept: Mutex<BTreeMap<(u64, GroupId), (Durable, u64)>>,
    /// Receives the node and the boot of each failed log. The process of that node must end.
    failed: UnboundedSender<(u64, u64)>,
}

impl World {
    /// Creates a cluster without starting it.
    ///
    /// # Errors
    /// When the configuration of a node is not valid.
    pub fn new(
        options: Options,
        trace: Trace,
        idle: Arc<Idle>,
        dir: &Path,
        failed: UnboundedSender<(u64, u64)>,
    ) -> anyhow::Result<Self> {
        let rng = |purpose| Rng::new(options.seed, purpose);
        let nodes = 1..=options.nodes
            + if options.layout == Layout::Growing { NEW_NODES } else { u64::from(options.join) };
        let net = Net::new(rng("network"), trace.clone(), &options);
        let configs = nodes
            .clone()
            .map(|node| Ok((node, config(&options, node, dir)?)))
            .collect::<anyhow::Result<_>>()?;
        let origin = Instant::now();
        Ok(Self {
            net,
            disks: nodes.clone().map(|node| (node, SimDisk::new())).collect(),
            disk_speeds: nodes.clone().map(|node| (node, Arc::default())).collect(),
            clocks: nodes
                .map(|node| (node, Arc::new(Clock::new(origin, options.all_ahead_h * HOUR_US))))
                .collect(),
            provider: Provider::new(rng("provider")),
            lost_files: Mutex::default(),
            voters: Voters::default(),
            shards: Mutex::new(
                (1..=options.nodes).map(|node| (node, founder_shard(&options, node))).collect(),
            ),
            configs,
            idle,
            live: Mutex::default(),
            reverted: Mutex::default(),
            kept: Mutex::default(),
            failed,
            trace,
            options,
        })
    }

    /// The number of groups of each kind.
    pub fn counts(&self) -> GroupCounts {
        self.configs[&1].groups
    }

    pub fn groups(&self) -> impl Iterator<Item = GroupId> + use<> {
        self.counts().all()
    }

    pub fn event_group(&self, event: EventId) -> GroupId {
        self.counts().of_event_slot(event.slot().number())
    }

    pub fn user_group(&self, user: UserId) -> GroupId {
        self.counts().of_user_slot(user.slot().number())
    }

    /// The machines in use, running or not.
    pub fn nodes(&self) -> Vec<u64> {
        self.shards.lock().keys().copied().collect()
    }

    /// The machines in use whose shard has a group, running or not.
    pub fn data_nodes(&self, group: GroupId) -> Vec<u64> {
        self.shards
            .lock()
            .iter()
            .filter(|(_, shard)| shard.holds(group))
            .map(|(node, _)| *node)
            .collect()
    }

    /// The machines in use that have the same shard as `node`, itself included.
    pub fn shard_peers(&self, node: u64) -> Vec<u64> {
        let shards = self.shards.lock();
        shards
            .iter()
            .filter(|(_, shard)| shards.get(&node) == Some(shard))
            .map(|(mate, _)| *mate)
            .collect()
    }

    /// The shard of a machine in use.
    pub fn shard_of(&self, node: u64) -> Shard {
        self.shards.lock().get(&node).copied().unwrap_or_default()
    }

    /// Puts a machine to use whose data directory is prepared for this shard.
    pub fn add(&self, node: u64, shard: Shard) {
        self.shards.lock().insert(node, shard);
    }

    /// Switches a running machine off for good.
    pub fn retire(&self, node: u64) {
        self.shards.lock().remove(&node);
        self.crash(node, Crash::Kill);
    }

    /// The running nodes that hold a group. HTTP would forward a request for that group to one of
    /// them.
    pub fn up_with(&self, group: GroupId) -> Vec<u64> {
        let live = self.live.lock();
        self.data_nodes(group).into_iter().filter(|node| live.contains_key(node)).collect()
    }

    /// A running node that leads a group, by its own account.
    pub fn leader(&self, group: GroupId) -> Option<u64> {
        let live = self.live.lock();
        live.iter()
            .find(|(_, live)| live.node.raft().group(group).is_some_and(|group| group.is_leader()))
            .map(|(node, _)| *node)
    }

    /// Has the nemesis crash a running node, and restart it later.
    pub fn fail(&self, node: u64) {
        if let Some(live) = self.live.lock().get(&node) {
            // After the run, there is no receiver any more.
            let _ = self.failed.send((node, live.boot));
        }
    }

    /// Stops or resumes the log of a node. A crash also ends the hang.
    pub fn set_disk_hung(&self, node: u64, is_hung: bool) {
        self.disk_speeds[&node].lock().is_hung = is_hung;
    }

    /// Sets how much longer each sync of a node's log takes.
    pub fn set_sync_time(&self, node: u64, time: Duration) {
        self.disk_speeds[&node].lock().sync_time = time;
    }

    /// Stops or resumes the messages and the log of a node. Its timers still run.
    pub fn set_frozen(&self, node: u64, is_frozen: bool) {
        self.net.set_frozen(node, is_frozen);
        self.set_disk_hung(node, is_frozen);
    }

    /// The running nodes.
    pub fn up(&self) -> Vec<u64> {
        self.live.lock().keys().copied().collect()
    }

    /// Whether a node still runs in this boot.
    pub fn is_in_boot(&self, node: u64, boot: u64) -> bool {
        self.live.lock().get(&node).is_some_and(|live| live.boot == boot)
    }

    /// Reads the state of a running node.
    pub fn inspect<T>(&self, node: u64, select: impl FnOnce(&Node) -> T) -> Option<T> {
        self.live.lock().get(&node).map(|live| select(&live.node))
    }

    /// Calls a node as a client does. `None` when the node is down, or crashes before it responds.
    pub async fn ask<T, F>(&self, node: u64, call: impl FnOnce(Arc<dyn Backend>) -> F) -> Option<T>
    where
        T: Send + 'static,
        F: Future<Output = T> + Send + 'static,
    {
        let calling = {
            let mut all = self.live.lock();
            let live = all.get_mut(&node)?;
            let calling = tokio::spawn(call(live.node.backend()));
            live.calls.retain(|call| !call.is_finished());
            live.calls.push(calling.abort_handle());
            calling
        };
        calling.await.ok()
    }

    /// Starts a node, and checks that it has everything that it had reported as durable.
    pub async fn start(&self, node: u64) -> anyhow::Result<()> {
        self.start_on(node, self.disks[&node].clone(), None).await
    }

    /// Saves a running node with its memory. Tasks cannot be copied, so the node itself is set
    /// aside, and a stand-in lives through the time that will be lost. The stand-in has a copy of
    /// the disk, and the same start, so no peer sees a restart. It leads only after an election.
    pub async fn save(&self, node: u64) -> anyhow::Result<Saved> {
        let live = self.live.lock().remove(&node).context("the node is down")?;
        self.lost_files.lock().insert((node, None));
        *self.reverted.lock() = Some(node);
        let copy = self.disks[&node].fork();
        copy.kill();
        copy.restart();
        self.start_on(node, copy.clone(), Some(live.node.raft().boot())).await?;
        Ok(Saved { node, live, copy })
    }

    /// Reverts a node: its stand-in vanishes with everything that it did, and the saved node
    /// continues.
    pub fn revert(&self, Saved { node, live, copy }: Saved) {
        self.net.resume_boot(node, live.boot, live.node.raft().peer_service());
        copy.kill();
        let stand_in = self.live.lock().insert(node, live);
        if let Some(mut stand_in) = stand_in {
            stand_in.calls.iter().for_each(AbortHandle::abort);
            stand_in.node.end_workers();
        }
        self.trace.log(|| format!("node {node} is reverted"));
    }

    /// Like [`World::ask`], for a linearizable read. `None` also if a reverted node runs meanwhile:
    /// until it is refused, it can confirm reads of its old state (`docs/members.md`).
    pub async fn read<T, F>(&self, node: u64, call: impl FnOnce(Arc<dyn Backend>) -> F) -> Option<T>
    where
        T: Send + 'static,
        F: Future<Output = T> + Send + 'static,
    {
        let was_stale = self.has_reverted_node();
        let read = self.ask(node, call).await;
        read.filter(|_| !was_stale && !self.has_reverted_node())
    }

    /// Whether a reverted node or its stand-in is running, so that linearizable reads may be stale.
    pub fn has_reverted_node(&self) -> bool {
        self.reverted.lock().is_some_and(|reverted| self.live.lock().contains_key(&reverted))
    }

    async fn start_on(
        &self,
        node: u64,
        disk: SimDisk,
        resumed_boot: Option<Boot>,
    ) -> anyhow::Result<()> {
        let boot = self.net.begin_boot(node);
        let rng = Rng::new(self.options.seed ^ boot << 32, &format!("node {node}"));
        let failed = self.failed.clone();
        let env = Env {
            disk: Arc::new(disk),
            resumed_boot,
            clock: self.clocks[&node].clone(),
            random: Arc::new(rng.clone()),
            peers: Some(self.net.port(node, boot)),
            on_log_failure: Some(Arc::new(move |_| {
                // After the run, there is no receiver any more.
                let _ = failed.send((node, boot));
            })),
            inline_blocking: true,
            log_loops: Some(Arc::new(SlowLoops {
                rng,
                most_us: self.options.disk_us,
                speed: Arc::clone(&self.disk_speeds[&node]),
            })),
        };
        let opening = Node::open(
            &self.configs[&node],
            self.raft_options(node),
            env,
            &self.idle,
            Arc::new(self.provider.client_of(node)),
        );
        let opened =
            timeout(OPEN_MAX, opening).await.context("the node did not open in time")??;
        self.compare(node, &opened);
        self.net.register(node, boot, opened.raft().peer_service());
        self.live.lock().insert(node, Live { boot, node: opened, calls: Vec::new() });
        self.trace.log(|| format!("node {node} is up, boot {boot}"));
        Ok(())
    }

    /// Creates the cluster, as an impatient operator does: asks one node after the other, until all
    /// belong to it.
    pub async fn bootstrap(&self) {
        let nodes: Vec<_> =
            self.live.lock().values().map(|live| Arc::clone(live.node.raft())).collect();
        for node in nodes.iter().cycle() {
            if nodes.iter().all(|node| node.cluster_id().is_some()) {
                break;
            }
            let outcome = node.bootstrap().await;
            self.trace.log(|| format!("bootstrap at {}: {outcome:?}", node.id()));
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        if nodes.windows(2).any(|pair| pair[0].cluster_id() != pair[1].cluster_id()) {
            self.trace.violation("two_clusters", "the nodes have different cluster ids".to_owned());
        }
    }

    fn raft_options(&self, node: u64) -> RaftOptions {
        let options = &self.options;
        let config = &self.configs[&node];
        let shard = self.shard_of(node);
        let (heartbeat_ms, election_min_ms, election_max_ms) = options.timers;
        RaftOptions {
            cluster: config.cluster.clone(),
            node: NodeId(node),
            data_dir: DATA_DIR.into(),
            members: config.peers(),
            listen: Listen::Nowhere,
            tls: None,
            shard,
            shards: config.shards(),
            groups: config.groups.of_shard(shard).collect(),
            level: boxoffice_ledger::feature_level::FeatureLevel::newest().0,
            peer_level_min: boxoffice_ledger::feature_level::FeatureLevel::OLDEST_SERVED.0,
            tuning: Tuning {
                heartbeat_ms,
                election_min_ms,
                election_max_ms,
                snapshot_every_entries: options.snapshot_every,
                keep_entries: options.keep_entries,
                lag_entries_max: options.keep_entries * 4,
                log_segment_bytes: options.segment_bytes,
                digests_kept: 512,
                ..Tuning::default()
            },
        }
    }

    /// The state that a running node reports as durable, for each group.
    pub fn durable(&self, node: u64) -> Vec<Durable> {
        self.inspect(node, |live| {
            live.raft().groups().iter().map(|group| group.durable()).collect()
        })
        .unwrap_or_default()
    }

    /// Replaces the disk of a stopped node. Its earlier data is no longer expected.
    pub fn replace_disk(&self, node: u64, with: &SimDisk) {
        self.disks[&node].replace(with);
        self.lost_files.lock().insert((node, None));
        self.kept.lock().retain(|(of, _), _| *of != node);
    }

    /// Crashes a node. This happens between two steps of its tasks.
    pub fn crash(&self, node: u64, how: Crash) {
        let live = self.live.lock().remove(&node);
        if let Some(live) = &live {
            self.voters.observe(&live.node);
            self.check_routing(&live.node);
            let mut kept = self.kept.lock();
            for group in live.node.raft().groups() {
                kept.insert((node, group.id()), (group.durable(), group.status().snapshot_index));
            }
        }
        self.net.begin_boot(node);
        self.set_disk_hung(node, false);
        match how {
            Crash::Kill => self.disks[&node].kill(),
            Crash::Power(seed) => self.disks[&node].crash(seed),
        }
        if let Some(mut live) = live {
            live.calls.iter().for_each(AbortHandle::abort);
            live.node.end_workers();
        }
        self.trace.log(|| format!("node {node} is down: {how:?}"));
    }

    /// Checks that no call and no worker of a node has needed a group of another shard, even if it
    /// then ignored the failure.
    pub fn check_routing(&self, node: &Node) {
        if node.misrouted() > 0 && !self.trace.is_broken() {
            let id = node.raft().id();
            self.trace.violation(
                "misrouted",
                format!("{id} expected a group of another shard; `--log error` shows where"),
            );
        }
    }

    fn compare(&self, node: u64, opened: &Node) {
        let kept = self.kept.lock();
        for group in opened.raft().groups() {
            let Some((before, snapshot)) = kept.get(&(node, group.id())) else { continue };
            let status = group.status();
            let after = group.durable();
            if after.term < before.term {
                self.trace.violation(
                    "vote_regressed",
                    format!("node {node} {} had {before:?}, now {after:?}", group.id()),
                );
            }
            // The log hides the loss of a snapshot, unless it was purged just before.
            if status.snapshot_index < *snapshot && !self.options.flip {
                let now = status.snapshot_index;
                self.trace.violation(
                    "snapshot_lost",
                    format!("node {node} {} had a snapshot at {snapshot}, now {now}", group.id()),
                );
            }
            let written = before.last_index;
            if written.is_some_and(|written| status.last_index.max(status.snapshot_index) < written)
            {
                let last = status.last_index;
                self.trace.violation(
                    "log_regressed",
                    format!("node {node} {} had entry {written:?} durable, now {last}", group.id()),
                );
            }
        }
    }
}

/// One of two shards. Consecutive nodes get different ones.
pub fn half(node: u64) -> Shard {
    Shard::new(2 - (node % 2) as u32, 2).unwrap_or_else(|| unreachable!("it is 1/2 or 2/2"))
}

fn founder_shard(options: &Options, node: u64) -> Shard {
    if options.layout == Layout::TwoShards { half(node) } else { Shard::WHOLE }
}

fn config(options: &Options, node: u64, dir: &Path) -> anyhow::Result<Config> {
    let dir = dir.join(format!("n{node}")).display().to_string();
    let mut text = format!(
        "cluster = \"simulated\"\nnode = {node}\ndata_dir = \"{dir}\"\n\
         http = \"127.0.0.2:{node}\"\n\
         peer = \"127.0.0.1:{node}\"\nsecret_file = \"none\"\n"
    );
    text += &format!(
        "groups = {{ events = {}, users = {} }}\n",
        options.event_groups, options.user_groups
    );
    text += "archive = { after_days = 0 }\n";
    for member in 1..=options.nodes {
        text += &format!(
            "[[members]]\nnode = {member}\npeer = \"127.0.0.1:{member}\"\n\
             http = \"http://127.0.0.1:{member}\"\n"
        );
        text += &format!("shard = \"{}\"\n", founder_shard(options, member));
    }
    Ok(Config::parse(&text)?)
}
