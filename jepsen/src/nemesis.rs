//! Faults: how each one is injected into a running cluster, verified and undone.

pub mod archive;
mod catch_up;
mod clock;
mod crash;
mod damage;
mod disk;
pub mod grow;
pub mod lasting;
mod members;
pub mod money;
mod network;
mod shards;
pub mod size;
mod sized;
mod strace;

use std::time::Duration;

use anyhow::{Context, ensure};
use clap::ValueEnum;
use futures::future::{try_join, try_join_all};
use serde_json::{Value, json};

use crate::cluster::{Cluster, is_test_build};
use crate::disk::Disk;
use crate::draw::Draw;
use crate::net::Net;
use crate::provider::Provider;
use crate::recorder::Recorder;
use crate::run::{Plan, faketime};
use crate::shard::CATALOG;
use crate::workload::Workload;
use crate::workload::buyer::Shared;

/// A kind of fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum Fault {
    /// Kill a random node (kill -9).
    Kill,
    /// Kill the leader of the event's group (kill -9).
    KillLeader,
    /// Kill all nodes at once (kill -9).
    KillAll,
    /// Pause a node (SIGSTOP) and resume it.
    Pause,
    /// Pause the leader and resume it. It does not know that there is a new leader.
    PauseLeader,
    /// Pause and resume again and again. It has a size, such as 300ms.
    Stutter,
    /// Separate a minority from the majority.
    Halves,
    /// Each node sees a majority, but not the same one.
    Ring,
    /// Two halves that only one node can reach.
    Bridge,
    /// Cut the link between two nodes. All others reach both.
    CutLink,
    /// A node receives connections, but cannot open any.
    OneWay,
    /// Refuse the connections of one follower to the leader, as if the leader had died.
    RefuseFollower,
    /// Separate the leader from all other nodes.
    IsolateLeader,
    /// Separate and reconnect a node several times a second.
    Flapping,
    /// Lengthen the round trip to other nodes. It has a size, such as 150ms.
    SlowLinks,
    /// Lose packets to and from other nodes. It has a size, such as 5%.
    LossyLinks,
    /// Limit the bandwidth to and from other nodes. It has a size, such as 5mbit.
    NarrowLinks,
    /// Reset connections between nodes at random.
    ResetLinks,
    /// Kill a node, and let it return over a narrow link when it lacks 9 MB. It has a size, such as
    /// 5mbit.
    CatchUp,
    /// Move a node's clock by up to an hour.
    ClockJump,
    /// Run a node's clock at half or twice the speed.
    ClockDrift,
    /// Start all nodes with clocks that are eight hours wrong, then correct them.
    WrongClocks,
    /// Fill a node's disk.
    DiskFull,
    /// Freeze a node's disk for seconds.
    DiskHang,
    /// Cut the power of a node's disk: data without a sync is lost.
    PowerCut,
    /// Cut the power of all disks at once.
    PowerCutAll,
    /// Make fdatasync fail on a node.
    SyncError,
    /// Delay every sync of the log. It has a size, such as 60ms.
    SlowSync,
    /// Block every sync of a node.
    SyncHang,
    /// Flip a bit in a node's log. The node must refuse to start, or not be affected.
    FlipLog,
    /// Flip a bit in a node's snapshot.
    FlipSnapshot,
    /// Overwrite a sector of a node's log with zeros.
    TearLog,
    /// Overwrite a sector of a node's log with older data.
    StaleLog,
    /// Flip bits in the logs of all nodes, in different entries. No node starts, but together they
    /// have all data.
    FlipAllLogs,
    /// Delete a node's data directory. The node must not come back with its old number.
    Wipe,
    /// Replace a node's data directory by an older copy. The node must not come back with it.
    OldData,
    /// Replace a node's data by a copy that was taken while it ran. The node must not come back
    /// with it.
    RolledBack,
    /// Delete the search index of a node.
    LoseIndex,
    /// Restart all nodes, one after the other.
    RollingRestart,
    /// Kill the payment provider and restart it.
    Provider,
    /// Close the connections of one node to the payment provider.
    ProviderCut,
    /// Let one node connect to the payment provider, but pass no data.
    ProviderSilent,
    /// The payment provider loses responses and webhooks, is slow and declines payments.
    ProviderFaults,
    /// The payment provider responds with 500 and replays it, whether it executes the request at
    /// once, later or never.
    ProviderErrors,
    /// The payment provider forgets idempotency keys after seconds, while refunds are pending and
    /// responses are missing.
    ForgottenKeys,
    /// Refunds fail, at once or after they have succeeded.
    FailedRefunds,
    /// Payments are refunded at the provider, in part or in full.
    ProviderRefunds,
    /// Payments are disputed, also while a refund is pending, and the disputes are won or lost.
    Disputes,
    /// The account's balance is paid out and topped up in turn, and held refunds expire.
    EmptyBalance,
    /// Archive past events again and again, while their orders are read and refunded.
    ArchiveNow,
    /// Delete the archive files of all nodes but one.
    LoseArchive,
    /// Flip a bit in each archive file of all nodes but one.
    FlipArchive,
    /// Crash a node at a named point: before or after a write, a sync, a rename or a step of a
    /// payment.
    CrashPoint,
    /// Separate a node from all clients and from the payment provider, but not from other nodes.
    ClientCut,
    /// Add a node, then drain and remove another one.
    GrowAndShrink,
    /// Kill and remove a node, then add a new one.
    ReplaceKilled,
    /// Delete a node's data directory. The node is refused and removed, then a new one is added.
    ReplaceWiped,
    /// Kill all nodes of a shard (kill -9).
    KillShard,
    /// Separate the nodes of a shard from all other nodes.
    IsolateShard,
    /// Replace the nodes by two shards while other faults go on, and go back if time remains.
    Grow,
}

/// Injects faults into a cluster.
pub struct Nemesis<'a> {
    pub plan: &'a Plan,
    pub cluster: &'a Cluster,
    /// Records the faults.
    pub recorder: &'a Recorder,
    /// Numbers the processes of the reads that check a fault.
    pub shared: &'a Shared,
    /// Chooses the victims.
    pub draw: Draw,
    /// The number of turns that have begun. With the seed, it determines the sizes.
    pub turn: u64,
    /// The event of the workload.
    pub event: &'a str,
    /// The event's group. Its leader is the victim of faults that affect "the leader".
    pub group: u64,
    /// Whether the cluster grows meanwhile. The leader of the catalog does that work, so it is "the
    /// leader" half of the time.
    pub grows: bool,
    /// The duration of a fault.
    pub lasts: Duration,
    /// Whether faults take their [`lasting`] form.
    pub is_lasting: bool,
    /// Nodes that are lost permanently.
    pub lost: Vec<u64>,
    /// The nodes' own disks, if there are any.
    pub disks: Vec<Disk>,
    /// The provider's settings for the faults of money. Other faults of the provider add to them.
    pub provider_settings: Value,
}

/// A fault that was injected.
#[derive(Clone, Debug)]
pub struct InjectedFault {
    pub fault: Fault,
    /// When it started, in nanoseconds since the run started.
    pub from: u64,
    /// When it was undone.
    pub to: u64,
    /// Whether its effect was observed.
    pub is_real: bool,
    /// Details for the report.
    pub note: String,
    /// The longest time that any group took no write, if that was measured. Otherwise the report
    /// uses the writes of the workload.
    pub without_writes: Option<Duration>,
}

/// What the injection of a fault did.
struct Effect {
    /// Whether an effect was observed.
    is_real: bool,
    /// Details for the report.
    note: String,
}

impl Fault {
    /// Its name, as on the command line.
    pub fn name(self) -> String {
        self.to_possible_value().map_or_else(String::new, |value| value.get_name().to_owned())
    }

    /// Why it cannot be injected in this run on this machine; `None` when it can.
    pub fn why_unavailable(self, plan: &Plan) -> Option<&'static str> {
        match self {
            _ if plan.workload == Workload::Liveness && self.lasting_form().is_err() => {
                self.lasting_form().err()
            }
            Self::ClockJump | Self::ClockDrift | Self::WrongClocks if faketime().is_none() => {
                Some("libfaketime is not installed")
            }
            _ if self.needs_disks() && Disk::why_unavailable().is_some() => Disk::why_unavailable(),
            Self::SyncError | Self::SlowSync | Self::SyncHang
                if strace::why_unavailable().is_some() =>
            {
                strace::why_unavailable()
            }
            Self::KillShard | Self::IsolateShard if plan.shards < 2 => {
                Some("it needs shards (--shards 2)")
            }
            Self::Grow if plan.shards > 1 => Some("it starts without shards (--shards 1)"),
            _ if plan.grows() && !self.combines_with_growth() => {
                Some("it cannot be combined with grow")
            }
            Self::Bridge if plan.nodes * plan.shards < 5 => Some("it needs five nodes"),
            Self::ClientCut if plan.net == Net::Links => {
                Some("it needs network namespaces (--net namespaces)")
            }
            Self::CatchUp if plan.workload != Workload::Liveness => {
                Some("it needs the workload liveness")
            }
            Self::SlowLinks
            | Self::ResetLinks
            | Self::RefuseFollower
            | Self::ProviderCut
            | Self::ProviderSilent
                if plan.net == Net::Namespaces =>
            {
                Some("it needs the links of the harness (--net links)")
            }
            Self::CrashPoint if !is_test_build(&plan.binary) => {
                Some("it needs --binary target/campaign/boxoffice_under_test: see docs/faults.md")
            }
            _ => None,
        }
    }

    /// Whether each node needs a disk of its own.
    pub fn needs_disks(self) -> bool {
        matches!(self, Self::DiskFull | Self::DiskHang | Self::PowerCut | Self::PowerCutAll)
    }

    /// Whether each node needs a link of its own to the payment provider.
    pub fn needs_provider_links(self) -> bool {
        matches!(self, Self::ProviderCut | Self::ProviderSilent)
    }

    /// Whether a node is lost permanently.
    pub fn loses_a_node(self) -> bool {
        matches!(
            self,
            Self::Wipe
                | Self::OldData
                | Self::RolledBack
                | Self::FlipLog
                | Self::FlipSnapshot
                | Self::TearLog
                | Self::StaleLog
        )
    }

    /// Whether it adds and removes a member in its turn.
    pub fn changes_members(self) -> bool {
        matches!(self, Self::GrowAndShrink | Self::ReplaceKilled | Self::ReplaceWiped)
    }

    /// Whether the cluster is restored from a backup afterwards. Positions from before are not
    /// valid any more.
    pub fn needs_a_restore(self) -> bool {
        self == Self::FlipAllLogs
    }

    /// Whether it is a fault of [`money`]: it needs the workload `sale`, and lasts for the whole
    /// run.
    pub fn is_of_money(self) -> bool {
        matches!(
            self,
            Self::ProviderErrors
                | Self::ForgottenKeys
                | Self::FailedRefunds
                | Self::ProviderRefunds
                | Self::Disputes
                | Self::EmptyBalance
        )
    }

    /// Whether it is a fault of the [`archive`]: it needs the workload `sale`, and past events are
    /// archived during the whole run.
    pub fn is_of_archive(self) -> bool {
        self == Self::ArchiveNow || self.damages_archive()
    }

    /// Whether it takes archive files away.
    pub fn damages_archive(self) -> bool {
        matches!(self, Self::LoseArchive | Self::FlipArchive)
    }

    /// Whether it needs shards, or creates them.
    pub fn is_of_shards(self) -> bool {
        matches!(self, Self::KillShard | Self::IsolateShard | Self::Grow)
    }

    /// Whether it works although its victim may be removed at any time.
    fn combines_with_growth(self) -> bool {
        let takes_turns = matches!(
            self,
            Self::Kill | Self::KillLeader | Self::Halves | Self::IsolateLeader | Self::PowerCut
        );
        takes_turns || self.is_of_money() || matches!(self, Self::ArchiveNow | Self::Grow)
    }

    /// Whether it only has an effect on a node that writes a lot.
    fn needs_writes(self) -> bool {
        matches!(
            self,
            Self::CrashPoint
                | Self::SyncError
                | Self::SyncHang
                | Self::FlipSnapshot
                | Self::TearLog
                | Self::StaleLog
        )
    }
}

impl Nemesis<'_> {
    /// Gives a fault its turn. Those of the run's `faults` that have a size may overlap with it:
    /// they begin earlier, and last twice as long.
    ///
    /// # Errors
    /// When a fault cannot be injected or undone. The run is void then.
    pub async fn take_turn(
        &mut self,
        fault: Fault,
        faults: &[Fault],
    ) -> anyhow::Result<Vec<InjectedFault>> {
        self.turn += 1;
        if self.is_lasting {
            return Ok(vec![self.inject_lasting(fault).await?]);
        }

        let Self { cluster, recorder, lasts, .. } = *self;
        let overlapping = self.choose_overlapping(fault, faults);
        let around = overlapping.iter().map(|sized| {
            record(recorder, sized.fault, sized.json(), sized.inject(cluster, lasts * 2))
        });
        let within = async {
            if !overlapping.is_empty() {
                tokio::time::sleep(lasts / 2).await;
            }
            let victim = self.victim(fault).await;
            self.inject(fault, victim).await
        };
        let (mut struck, last) = try_join(try_join_all(around), within).await?;
        struck.push(last);
        Ok(struck)
    }

    /// Injects a fault, waits, and undoes it.
    async fn inject(&mut self, fault: Fault, victim: u64) -> anyhow::Result<InjectedFault> {
        let recorder = self.recorder;
        match self.choose_size(fault, victim) {
            Some(sized) if fault == Fault::CatchUp => {
                self.leave_behind(victim).await.context("cannot write the backlog")?;
                record(recorder, fault, sized.json(), self.catch_up(&sized)).await
            }
            Some(sized) => {
                record(recorder, fault, sized.json(), sized.inject(self.cluster, self.lasts)).await
            }
            None => {
                record(recorder, fault, json!({"node": victim}), self.inject_at(fault, victim))
                    .await
            }
        }
    }

    /// Whether a fault is possible now: a majority of each shard must survive, and a node that
    /// joins needs a free number.
    pub fn can_inject(&self, fault: Fault) -> bool {
        let spares =
            fault.loses_a_node() && (self.lost.len() as u64 + 1) * 2 < self.cluster.copies();
        let room =
            fault.changes_members() && self.cluster.spares_left() > 0 && self.lost.is_empty();
        let whole = fault != Fault::FlipAllLogs || self.lost.is_empty();
        spares || room || (whole && !(fault.loses_a_node() || fault.changes_members()))
    }

    async fn victim(&mut self, fault: Fault) -> u64 {
        let leads = matches!(
            fault,
            Fault::KillLeader
                | Fault::PauseLeader
                | Fault::IsolateLeader
                | Fault::RefuseFollower
                | Fault::PowerCut
        );
        let group = if self.grows && self.draw.chance(50) { CATALOG } else { self.group };
        let leader = if leads { self.cluster.leader(group).await } else { None };
        let mut living = self.surviving_members();
        living.retain(|node| !fault.needs_writes() || self.cluster.shard(*node).holds(self.group));
        leader.unwrap_or_else(|| *self.draw.pick(&living))
    }

    async fn inject_at(&mut self, fault: Fault, victim: u64) -> anyhow::Result<Effect> {
        match fault {
            Fault::Kill | Fault::KillLeader => self.kill(&[victim]).await,
            Fault::KillAll => self.kill(&self.surviving_members()).await,
            Fault::Pause | Fault::PauseLeader => self.pause(victim).await,
            Fault::Halves
            | Fault::Ring
            | Fault::Bridge
            | Fault::CutLink
            | Fault::OneWay
            | Fault::IsolateLeader
            | Fault::ClientCut => self.partition(fault, victim).await,
            Fault::RefuseFollower => self.refuse_follower(victim).await,
            Fault::Flapping => self.flap(victim).await,
            Fault::ResetLinks => self.reset_links(victim).await,
            Fault::SlowLinks
            | Fault::LossyLinks
            | Fault::NarrowLinks
            | Fault::SlowSync
            | Fault::Stutter
            | Fault::CatchUp => anyhow::bail!("it needs a size"),
            Fault::ClockJump | Fault::ClockDrift => self.skew(fault, victim).await,
            Fault::WrongClocks => self.start_all_wrong().await,
            Fault::DiskFull => self.fill_disk(victim).await,
            Fault::DiskHang => self.hang_disk(victim).await,
            Fault::PowerCut => self.cut_power(&[victim]).await,
            Fault::PowerCutAll => self.cut_power(&self.surviving_members()).await,
            Fault::SyncError => self.fail_syncs(victim).await,
            Fault::SyncHang => self.hang_syncs(victim).await,
            Fault::FlipLog | Fault::FlipSnapshot | Fault::TearLog | Fault::StaleLog => {
                self.damage(fault, victim).await
            }
            Fault::FlipAllLogs => self.damage_all().await,
            Fault::Wipe | Fault::OldData | Fault::RolledBack => self.lose_data(fault, victim).await,
            Fault::LoseIndex => self.lose_index(victim).await,
            Fault::RollingRestart => self.rolling_restart().await,
            Fault::Provider => self.stop_provider().await,
            Fault::ProviderCut => self.cut_provider(victim, network::REFUSED).await,
            Fault::ProviderSilent => self.cut_provider(victim, network::CUT).await,
            Fault::ProviderFaults => self.inject_provider_faults().await,
            Fault::LoseArchive | Fault::FlipArchive => self.damage_archive(fault, victim).await,
            Fault::ProviderErrors
            | Fault::ForgottenKeys
            | Fault::FailedRefunds
            | Fault::ProviderRefunds
            | Fault::Disputes
            | Fault::EmptyBalance
            | Fault::ArchiveNow
            | Fault::Grow => {
                anyhow::bail!(
                    "it lasts for the whole run, and does not take turns with other faults"
                )
            }
            Fault::KillShard | Fault::IsolateShard => self.lose_shard(fault, victim).await,
            Fault::CrashPoint => self.crash(victim).await,
            Fault::GrowAndShrink => self.grow_and_shrink(victim).await,
            Fault::ReplaceKilled => self.replace_killed(victim).await,
            Fault::ReplaceWiped => self.replace_wiped(victim).await,
        }
    }

    /// Members that are not lost.
    pub fn surviving_members(&self) -> Vec<u64> {
        self.cluster.nodes().into_iter().filter(|node| !self.lost.contains(node)).collect()
    }

    async fn rest(&self) {
        tokio::time::sleep(self.lasts).await;
    }

    async fn kill(&self, victims: &[u64]) -> anyhow::Result<Effect> {
        victims.iter().for_each(|node| self.cluster.kill(*node));
        let is_real = victims.iter().all(|node| !self.cluster.is_running(*node));
        self.rest().await;
        self.start_again(victims)?;
        Ok(Effect { is_real, note: format!("nodes {victims:?}") })
    }

    /// Starts killed nodes, except those that a growing cluster has removed meanwhile.
    fn start_again(&self, nodes: &[u64]) -> anyhow::Result<()> {
        self.cluster
            .nodes()
            .into_iter()
            .filter(|node| nodes.contains(node))
            .try_for_each(|node| self.cluster.spawn(node))
    }

    async fn pause(&self, victim: u64) -> anyhow::Result<Effect> {
        self.cluster.signal(victim, libc::SIGSTOP);
        self.rest().await;
        let is_real = self.cluster.is_stopped(victim);
        self.cluster.signal(victim, libc::SIGCONT);
        Ok(Effect { is_real, note: format!("node {victim}") })
    }

    async fn rolling_restart(&self) -> anyhow::Result<Effect> {
        for node in self.surviving_members() {
            self.cluster.stop(node).await?;
            self.cluster.spawn(node)?;
            self.wait_for(node).await?;
        }
        Ok(Effect { is_real: true, note: "all nodes".into() })
    }

    /// Waits until a node is ready.
    async fn wait_for(&self, node: u64) -> anyhow::Result<()> {
        let since = tokio::time::Instant::now();
        while self.cluster.get_as_operator(node, "/readyz").await.is_none() {
            ensure!(
                self.cluster.is_running(node),
                "node {node} exited after a restart:\n{}",
                crate::cluster::tail(&self.cluster.log(node))
            );
            ensure!(
                since.elapsed() < Duration::from_secs(60),
                "node {node} is not ready after a restart"
            );
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        Ok(())
    }

    async fn stop_provider(&self) -> anyhow::Result<Effect> {
        self.cluster.kill_provider();
        self.rest().await;
        self.cluster.start_provider()?;
        Ok(Effect { is_real: true, note: "killed and restarted".into() })
    }

    async fn inject_provider_faults(&mut self) -> anyhow::Result<Effect> {
        let faults = json!({
            "seed": self.draw.below(1 << 32),
            "lost_answer": 0.1,
            "lost_request": 0.05,
            "slow": 0.1,
            "slow_ms": 1500,
            "decline": 0.1,
            "processing": 0.05,
            "capture_fails": 0.05,
            "duplicate_webhook": 0.2,
            "late_webhook": 0.2,
            "lost_webhook": 0.2,
            "out_of_order_webhook": 0.2,
            "down": 0.05,
            "dispute": 0.1,
            "refund_pending": 0.1,
        });
        let provider = Provider::of(self.cluster)?;
        let is_real = provider
            .control("faults", &money::merged(self.provider_settings.clone(), &faults))
            .await
            .is_ok();
        self.rest().await;
        provider
            .control("faults", &self.provider_settings)
            .await
            .context("the provider's faults could not be switched off")?;
        Ok(Effect { is_real, note: faults.to_string() })
    }
}

/// Records the start, the end and the effect of an injection. `target` names its victims.
async fn record(
    recorder: &Recorder,
    fault: Fault,
    mut target: Value,
    injection: impl Future<Output = anyhow::Result<Effect>>,
) -> anyhow::Result<InjectedFault> {
    let from = recorder.now();
    recorder.fault(&format!("start {}", fault.name()), target.clone());
    let outcome = injection.await;
    target["error"] = outcome.as_ref().err().map(|error| format!("{error:#}")).into();
    recorder.fault(&format!("stop {}", fault.name()), target);

    let Effect { is_real, note } =
        outcome.with_context(|| format!("cannot inject the fault {}", fault.name()))?;
    if is_real {
        recorder.effect(fault);
    }
    Ok(InjectedFault { fault, from, to: recorder.now(), is_real, note, without_writes: None })
}
