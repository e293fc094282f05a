//! Injects faults. The seed determines their kind and time, the options their rate.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_raft::disk::Disk;
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until, timeout_at};

use super::archive_files;
use super::fault::Fault;
use super::options::Layout;
use super::provider::Outage;
use super::rng::Rng;
use super::scenario::growth::Growth;
use super::scenario::past::Past;
use super::slowdown::{Hits, Slowdown, Slowness};
use super::world::{Crash, DATA_DIR, World};

/// How often power failures may interrupt the start of a node.
const INTERRUPTED_MAX: u32 = 4;
/// How much longer than planned the faults may last, so that they also hit the last steps of a
/// growth.
const GROWTH_MAX: Duration = Duration::from_secs(30);

/// More frequent faults are listed several times.
const NETWORK: [Fault; 12] = [
    Fault::Kill,
    Fault::Power,
    Fault::Power,
    Fault::KillLeader,
    Fault::KillLeader,
    Fault::CutLeader,
    Fault::CutLeader,
    Fault::CutHalves,
    Fault::CutOneWay,
    Fault::RefuseFollower,
    Fault::PowerAll,
    Fault::HandOver,
];
const DISKS: [Fault; 5] = [
    Fault::PowerInAWrite,
    Fault::PowerInAWrite,
    Fault::SyncFails,
    Fault::WritesFail,
    Fault::DiskFull,
];
const SHARDS: [Fault; 2] = [Fault::PowerShard, Fault::CutShard];
const PARTIAL: [Fault; 9] = [
    Fault::Freeze,
    Fault::CutInbound,
    Fault::CutLink,
    Fault::CutLinkOneWay,
    Fault::DiskHangs,
    Fault::AllDisksHang,
    Fault::ProviderRefuses,
    Fault::ProviderHangs,
    Fault::ProviderDown,
];
const SLOWDOWNS: [Fault; 5] =
    [Fault::RoundTrip, Fault::Loss, Fault::Bandwidth, Fault::SyncTime, Fault::Pauses];

pub struct Nemesis {
    pub(super) world: Arc<World>,
    pub(super) rng: Rng,
    /// The event that is archived, if the run has one.
    pub(super) past: Option<Arc<Past>>,
    /// The change from three nodes to two shards, if the run has one.
    pub(super) growth: Option<Growth>,
    /// Nodes that are down, with the time of their restart.
    pub(super) down: BTreeMap<u64, Instant>,
    /// When the links and disks are repaired.
    mended_at: Option<Instant>,
    /// A task for each node that pauses again and again.
    pauses: JoinSet<()>,
    /// Nodes whose log failed, with their boot.
    failed: UnboundedReceiver<(u64, u64)>,
    /// The node on which a bit was flipped.
    flipped: Option<u64>,
    /// Nodes that stay down, as expected: they refuse to start because of damage, or have lost
    /// data.
    pub(super) refused: Vec<u64>,
    /// Whether no new faults are injected.
    is_over: bool,
    /// The number of faults.
    count: u64,
    /// Whether all clocks have the same large offset.
    all_wrong: bool,
}

impl Nemesis {
    /// Creates a nemesis that has not started yet.
    pub fn new(world: Arc<World>, failed: UnboundedReceiver<(u64, u64)>) -> Self {
        let rng = Rng::new(world.options.seed, "nemesis");
        Self {
            all_wrong: world.options.all_ahead_h != 0,
            world,
            rng,
            past: None,
            growth: None,
            down: BTreeMap::new(),
            mended_at: None,
            pauses: JoinSet::new(),
            failed,
            flipped: None,
            refused: Vec::new(),
            is_over: false,
            count: 0,
        }
    }

    /// The number of faults so far.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Injects faults until this time, or longer while the cluster grows.
    pub async fn inject_faults(&mut self, until: Instant) {
        if self.world.options.clocks {
            for (node, clock) in &self.world.clocks {
                clock.set(self.ahead(*node), self.rng.range(0, 2000) as i64 - 1000);
            }
        }

        let correct_at =
            Instant::now() + (until - Instant::now()).mul_f64(self.rng.below(700) as f64 / 1000.0);
        while Instant::now() < self.last_fault_at(until) && !self.world.trace.is_broken() {
            if Instant::now() >= correct_at {
                self.correct_clocks();
            }
            let fault_at = Instant::now()
                + Duration::from_millis(self.rng.range(1, self.world.options.fault_ms * 2));
            self.wait_until(fault_at.min(self.last_fault_at(until))).await;
            if self.world.options.data_loss && self.refused.is_empty() && self.rng.per_mille(250) {
                self.count += 1;
                self.lose_data().await;
            } else if let Some(past) = self.past.clone().filter(|_| self.rng.per_mille(500)) {
                self.count += 1;
                self.interrupt_archiving(past).await;
            } else {
                self.inject().await;
            }
        }
        if self.world.options.revert && !self.world.trace.is_broken() {
            self.count += 1;
            self.revert().await;
        }
    }

    fn last_fault_at(&self, planned: Instant) -> Instant {
        if self.growth.as_ref().is_some_and(|growth| !growth.is_done()) {
            planned + GROWTH_MAX
        } else {
            planned
        }
    }

    /// Crashes nodes while the past event is on its way to the archive or back, and takes archive
    /// files away. Other faults rarely hit these few milliseconds, and they keep nodes down so that
    /// nothing is archived.
    async fn interrupt_archiving(&mut self, past: Arc<Past>) {
        self.end_current_faults().await;
        self.wait(2 * self.world.options.timers.2).await;
        if self.rng.per_mille(400) {
            archive_files::lose_some(&self.world, &self.rng, self.world.event_group(past.event));
        }

        let up = self.world.up();
        let replicas = past.data_nodes();
        let Some((asked, other)) = self.rng.pick(&replicas).zip(self.rng.pick(&replicas)) else {
            return;
        };
        tokio::spawn(async move { past.archive_or_recall(asked).await });
        let victim = if self.rng.per_mille(500) { asked } else { other };
        self.world
            .trace
            .log(|| format!("node {asked} archives or recalls, node {victim} will crash"));
        if self.rng.per_mille(400) {
            // Writing a file takes eight operations.
            return self.world.disks[&victim].crash_at(self.rng.range(1, 10));
        }
        self.wait_until(
            Instant::now()
                + Duration::from_micros(self.rng.below(15_000 + 2 * self.world.options.delay_us.1)),
        )
        .await;
        let (victims, how) = match self.rng.below(3) {
            0 => (vec![victim], Crash::Kill),
            1 => (vec![victim], Crash::Power(self.rng.next())),
            _ => (up, Crash::Power(self.rng.next())),
        };
        self.world
            .up()
            .into_iter()
            .filter(|node| victims.contains(node))
            .for_each(|node| self.bring_down(node, how));
    }

    /// Removes the offset that all clocks share.
    fn correct_clocks(&mut self) {
        if std::mem::take(&mut self.all_wrong) {
            self.count += 1;
            self.world.clocks.values().for_each(|clock| clock.correct());
            self.world.trace.log(|| "all clocks are corrected".to_owned());
        }
    }

    /// Waits until this time. Meanwhile, restarts nodes and repairs links and disks when they are
    /// due.
    pub(super) async fn wait_until(&mut self, until: Instant) {
        loop {
            let due = self
                .down
                .values()
                .copied()
                .chain(self.mended_at)
                .min()
                .map_or(until, |due| due.min(until));
            if let Ok(Some((node, boot))) = timeout_at(due, self.failed.recv()).await {
                self.end_process(node, boot);
                continue;
            }
            self.repair().await;
            if Instant::now() >= until {
                return;
            }
        }
    }

    /// Ends the process of a node whose log failed, as in production. If its disk has lost power,
    /// the whole machine is down.
    fn end_process(&mut self, node: u64, boot: u64) {
        if self.world.is_in_boot(node, boot) {
            let how = if self.world.disks[&node].is_down() {
                Crash::Power(self.rng.next())
            } else {
                Crash::Kill
            };
            self.bring_down(node, how);
        }
    }

    fn bring_down(&mut self, node: u64, how: Crash) {
        if matches!(how, Crash::Kill) {
            self.all()
                .filter(|other| *other != node)
                .for_each(|other| self.world.net.refuse(other, node));
        }
        self.world.crash(node, how);
        let back_at = Instant::now() + Duration::from_millis(self.rng.range(5, 6000));
        self.down.insert(node, back_at);
        self.flip(node);
    }

    /// Undoes the faults that are over: repairs links and disks, and restarts nodes.
    async fn repair(&mut self) {
        let now = Instant::now();
        self.stop_powerless_nodes();
        if self.mended_at.is_some_and(|at| at <= now) {
            self.mended_at = None;
            self.pauses = JoinSet::new();
            self.world.net.heal(false);
            self.world.provider.end_outages();
            for (node, disk) in &self.world.disks {
                self.world.set_disk_hung(*node, false);
                self.world.set_sync_time(*node, Duration::ZERO);
                disk.set_capacity(None);
                disk.fail_writes(false);
            }
            self.world.trace.log(|| "links and disks are healthy".to_owned());
        }

        let due: Vec<u64> =
            self.down.iter().filter(|(_, at)| **at <= now).map(|(node, _)| *node).collect();
        for node in due {
            self.down.remove(&node);
            self.start(node).await;
        }
    }

    /// Stops nodes whose disk lost power during a write, even if they have not noticed.
    fn stop_powerless_nodes(&mut self) {
        for node in self.world.up() {
            if self.world.disks[&node].is_down() {
                self.bring_down(node, Crash::Power(self.rng.next()));
            }
        }
    }

    async fn start(&mut self, node: u64) {
        let disk = &self.world.disks[&node];
        for interrupted in 0.. {
            disk.restart();
            disk.set_capacity(None);
            if self.world.options.disks && interrupted < INTERRUPTED_MAX && self.rng.per_mille(150)
            {
                disk.crash_at(self.rng.range(1, 40));
            }
            let Err(error) = self.world.start(node).await else { return };
            if disk.is_down() {
                // The power failed during the start.
                self.world.crash(node, Crash::Power(self.rng.next()));
                continue;
            }
            if self.flipped == Some(node) {
                self.world.trace.log(|| {
                    format!("node {node} refuses to start on damaged files, as expected: {error:#}")
                });
                self.refused.push(node);
            } else {
                self.world.trace.violation("refused_to_start", format!("node {node}: {error:#}"));
            }
            return;
        }
    }

    async fn inject(&mut self) {
        let mut faults = NETWORK.to_vec();
        faults.extend(DISKS.iter().filter(|_| self.world.options.disks));
        faults.extend(SHARDS.iter().filter(|_| self.world.options.layout != Layout::Whole));
        faults.extend(PARTIAL.iter().filter(|_| self.world.options.has_partial_faults()));
        if self.world.options.has_slowdowns() {
            // So often that they overlap.
            faults.extend(SLOWDOWNS.repeat(4));
        }
        let Some(fault) = (match self.world.options.clocks && self.rng.per_mille(100) {
            true => Some(Fault::ClockJumps),
            false => self.rng.pick(&faults),
        }) else {
            return;
        };
        let Some(node) = self.rng.pick(&self.world.up()) else { return };
        self.record(fault, node);
        self.apply(fault, node).await;

        let is_crash = matches!(
            fault,
            Fault::Kill | Fault::Power | Fault::PowerAll | Fault::PowerShard | Fault::KillLeader
        );
        if !is_crash && !matches!(fault, Fault::ClockJumps | Fault::HandOver) {
            self.mended_at
                .get_or_insert(Instant::now() + Duration::from_millis(self.rng.range(100, 8000)));
        }
    }

    pub(super) fn record(&mut self, fault: Fault, node: u64) {
        self.count += 1;
        self.world.trace.log(|| format!("{fault:?}, node {node}"));
    }

    /// Begins a fault. Those that hit a leader or a random set of nodes choose their own target.
    pub(super) async fn apply(&mut self, fault: Fault, node: u64) {
        let up = self.world.up();
        match fault {
            Fault::Kill => self.bring_down(node, Crash::Kill),
            Fault::Power => self.bring_down(node, Crash::Power(self.rng.next())),
            Fault::PowerAll => {
                up.into_iter().for_each(|node| self.bring_down(node, Crash::Power(self.rng.next())))
            }
            Fault::PowerShard => {
                let shard = self.world.shard_peers(node);
                up.into_iter()
                    .filter(|node| shard.contains(node))
                    .for_each(|node| self.bring_down(node, Crash::Power(self.rng.next())));
            }
            Fault::CutShard => self.isolate(&self.world.shard_peers(node)),
            Fault::KillLeader => {
                let how = if self.rng.per_mille(500) {
                    Crash::Kill
                } else {
                    Crash::Power(self.rng.next())
                };
                self.bring_down(self.leader().unwrap_or(node), how);
            }
            Fault::CutLeader => self.isolate(&[self.leader().unwrap_or(node)]),
            Fault::CutHalves => {
                let side: Vec<u64> = self.all().filter(|_| self.rng.per_mille(500)).collect();
                self.isolate(&side);
            }
            Fault::CutOneWay => self.all().filter(|other| *other != node).for_each(|other| {
                let (from, to) =
                    if self.rng.per_mille(500) { (node, other) } else { (other, node) };
                self.world.net.cut(from, to);
            }),
            Fault::CutInbound => self
                .all()
                .filter(|other| *other != node)
                .for_each(|other| self.world.net.cut(other, node)),
            Fault::CutLink | Fault::CutLinkOneWay => {
                let peer = self.peer_of(node);
                let (from, to) = if self.rng.per_mille(500) { (node, peer) } else { (peer, node) };
                self.world.trace.log(|| format!("node {from} no longer reaches node {to}"));
                self.world.net.cut(from, to);
                if fault == Fault::CutLink {
                    self.world.net.cut(to, from);
                }
            }
            Fault::Freeze => {
                self.world.set_frozen(node, true);
                self.world.provider.begin_outage(node, Outage::Hanging);
            }
            Fault::RefuseFollower => self
                .leader()
                .filter(|to| *to != node)
                .into_iter()
                .for_each(|to| self.world.net.refuse(node, to)),
            Fault::HandOver => self.hand_over(node).await,
            Fault::ClockJumps => self.world.clocks[&node].set(self.ahead(node), 0),
            Fault::PowerInAWrite => self.world.disks[&node].crash_at(self.rng.range(1, 30)),
            Fault::SyncFails => self.world.disks[&node].fail_sync_at(self.rng.range(1, 5)),
            Fault::WritesFail => self.world.disks[&node].fail_writes(true),
            Fault::DiskFull => {
                let disk = &self.world.disks[&node];
                disk.set_capacity(Some(disk.used() + self.rng.below(20_000)));
            }
            Fault::DiskHangs => self.world.set_disk_hung(node, true),
            Fault::AllDisksHang => {
                up.into_iter().for_each(|node| self.world.set_disk_hung(node, true))
            }
            Fault::ProviderRefuses => self.world.provider.begin_outage(node, Outage::Refused),
            Fault::ProviderHangs => self.world.provider.begin_outage(node, Outage::Hanging),
            Fault::ProviderDown => {
                let outage =
                    if self.rng.per_mille(500) { Outage::Refused } else { Outage::Hanging };
                self.all().for_each(|node| self.world.provider.begin_outage(node, outage));
            }
            Fault::RoundTrip
            | Fault::Loss
            | Fault::Bandwidth
            | Fault::SyncTime
            | Fault::Pauses
            | Fault::SlowReturn => {
                let drawn = fault.slowness().map(|slowness| Slowdown::draw(slowness, &self.rng));
                self.world.options.slowdown.or(drawn).inspect(|size| self.slow_down(*size, node));
            }
        }
    }

    /// Begins a fault that has a size, at this node or at all.
    pub(super) fn slow_down(&mut self, slowdown: Slowdown, node: u64) {
        let Slowdown { slowness, size, hits } = slowdown;
        self.world.trace.log(|| format!("{slowness:?} of {slowdown}"));
        let links = self.world.net.links();
        for node in self.all().filter(|other| hits == Hits::All || *other == node) {
            match slowness {
                Slowness::RoundTrip => {
                    links.change(node, |link| link.round_trip = slowdown.duration());
                }
                Slowness::Loss => links.change(node, |link| link.loss = size / 100.0),
                Slowness::Bandwidth => {
                    links.change(node, |link| link.bytes_per_s = Some(size * 1e6 / 8.0));
                }
                Slowness::SyncTime => self.world.set_sync_time(node, slowdown.duration()),
                Slowness::Pauses => {
                    let (world, rng) = (Arc::clone(&self.world), self.rng.clone());
                    self.pauses.spawn(pause_repeatedly(world, rng, node, slowdown.duration()));
                }
            }
        }
    }

    fn all(&self) -> impl Iterator<Item = u64> + use<> {
        self.world.nodes().into_iter()
    }

    /// Any other node, running or not.
    pub(super) fn peer_of(&self, node: u64) -> u64 {
        let others: Vec<u64> = self.all().filter(|other| *other != node).collect();
        self.rng.pick(&others).unwrap_or(node)
    }

    pub(super) fn isolate(&self, side: &[u64]) {
        for (one, other) in self.all().flat_map(|one| self.all().map(move |other| (one, other))) {
            if side.contains(&one) != side.contains(&other) {
                self.world.net.cut(one, other);
            }
        }
    }

    fn leader(&self) -> Option<u64> {
        self.world.leader(self.rng.pick(&self.world.groups().collect::<Vec<_>>())?)
    }

    async fn hand_over(&self, to: u64) {
        let Some(from) = self.leader() else { return };
        let led = self
            .world
            .inspect(from, |live| live.raft().groups().into_iter().find(|group| group.is_leader()))
            .flatten();
        if let Some(group) = led {
            tokio::spawn(async move { group.transfer_leader(NodeId(to)).await });
        }
    }

    /// A random clock offset: up to an hour on a minority of the nodes, up to a second on the
    /// others.
    fn ahead(&self, node: u64) -> i64 {
        let is_wild = node <= (self.world.options.nodes - 1) / 2;
        let most = if is_wild { 3_600_000_000 } else { 1_000_000 };
        self.rng.below(2 * most) as i64 - most as i64
    }

    /// Flips one bit of older data, once per run. In the last frame of a log, a flipped bit cannot
    /// be distinguished from a torn write.
    fn flip(&mut self, node: u64) {
        if !self.world.options.flip
            || self.is_over
            || self.flipped.is_some()
            || !self.rng.per_mille(400)
        {
            return;
        }

        let disk = self.world.disks[&node].clone();
        disk.restart();
        let files: Vec<PathBuf> =
            ["log", "snapshots"].iter().flat_map(|dir| files(&disk, dir)).collect();
        let place = self.rng.below(files.len() as u64) as usize;
        if let Some(path) = files.get(place) {
            let content = disk.content(path).unwrap_or_default();
            let used = content.iter().rposition(|byte| *byte != 0).unwrap_or(0) as u64;
            let offset = self.rng.below(used / 2);
            if used > 4096 && disk.flip(path, offset, 1 << self.rng.below(8)) {
                self.flipped = Some(node);
                self.world.trace.log(|| {
                    format!(
                        "bit flipped at byte {offset} of {used} in {} of node {node}",
                        path.display()
                    )
                });
            }
        }
        disk.kill();
    }

    /// Ends all faults permanently. Returns the nodes that stay down.
    pub async fn end(&mut self) -> Vec<u64> {
        self.is_over = true;
        self.growth.iter().for_each(Growth::end_crashes);
        self.end_current_faults().await;
        self.world.net.heal(true);
        self.world.provider.heal();
        if !self.refused.is_empty() {
            // Without the lost node, no majority may be left that outvotes a wrong clock.
            self.world.clocks.values().for_each(|clock| clock.set(0, 0));
        }
        self.refused.clone()
    }

    /// Ends all current faults.
    pub(super) async fn end_current_faults(&mut self) {
        self.correct_clocks();
        self.mended_at = Some(Instant::now());
        loop {
            self.stop_powerless_nodes();
            for node in self.world.up() {
                // Cancels faults that are scheduled for later writes.
                self.world.disks[&node].restart();
            }
            if self.down.is_empty() && self.mended_at.is_none() {
                return;
            }
            for node in self.down.clone().into_keys() {
                self.down.insert(node, Instant::now());
            }
            self.repair().await;
        }
    }

    /// Stops nodes whose log or power fails, and leaves them down. Never returns.
    pub(super) async fn stop_failed_nodes(&mut self) {
        loop {
            let due = Instant::now() + Duration::from_millis(100);
            if let Ok(Some((node, boot))) = timeout_at(due, self.failed.recv()).await {
                self.end_process(node, boot);
            }
            self.stop_powerless_nodes();
        }
    }

    /// Restarts nodes that fail because of earlier faults. Never returns.
    pub async fn restart_failed_nodes(&mut self) {
        loop {
            self.wait_until(Instant::now() + Duration::from_secs(1)).await;
            sleep_until(Instant::now()).await;
        }
    }
}

/// Between two pauses, the node runs for up to four times as long as one of them.
async fn pause_repeatedly(world: Arc<World>, rng: Rng, node: u64, length: Duration) {
    loop {
        world.set_frozen(node, true);
        sleep(length).await;
        world.set_frozen(node, false);
        sleep(length * rng.range(1, 40) as u32 / 10).await;
    }
}

fn files(disk: &boxoffice_raft::disk::SimDisk, dir: &str) -> Vec<PathBuf> {
    let dir = PathBuf::from(DATA_DIR).join(dir);
    let names = disk.list(&dir).unwrap_or_default();
    names
        .into_iter()
        .filter(|name| name.ends_with(".log") || name.ends_with(".snap"))
        .map(|name| dir.join(name))
        .collect()
}
