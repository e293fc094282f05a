//! A single run: a cluster, clients, faults, and the verdict.

pub mod arguments;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use anyhow::Context;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::task::JoinSet;

use crate::check::{self, Verdict};
use crate::client::Http;
use crate::cluster::{Cluster, Options, is_test_build};
use crate::disk::Disk;
use crate::draw::Draw;
use crate::goal::{Goal, OVERTIME_MAX};
use crate::history::{END, FINDINGS, Kind, NEMESIS, Record};
use crate::nemesis::archive::Archiver;
use crate::nemesis::money::MoneyFaults;
use crate::nemesis::size::Fixed;
use crate::nemesis::{Fault, InjectedFault, Nemesis, grow};
use crate::net::Net;
use crate::probes::Probes;
use crate::recorder::Recorder;
use crate::shard::Groups;
use crate::workload::buyer::Shared;
use crate::workload::membership::record_registry;
use crate::workload::seat::Behaviour;
use crate::workload::setup::position_of;
use crate::workload::{Work, Workload};

/// The pause between two comparisons of a run with its goal.
const GOAL_POLL: Duration = Duration::from_millis(500);
/// The maximum number of nodes that join during a run.
const SPARES_MAX: u64 = 40;
/// The size of a node's own disk, in MiB.
const DISK_MIB: u64 = 768;

/// The parameters of a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    /// The `boxoffice` binary.
    pub binary: PathBuf,
    /// The folder for the results.
    pub store: PathBuf,
    pub workload: Workload,
    /// The faults. The seed determines their order.
    pub faults: Vec<Fault>,
    /// The sizes and the victims that the seed does not draw.
    pub fixed: Fixed,
    /// How long clients work at least.
    pub time: Duration,
    /// Whether they go on after that, until every fault has had its turn.
    pub finish_round: bool,
    /// They also go on until this is reached. A run that does not reach it is not valid.
    pub goal: Goal,
    /// The seed of all random choices.
    pub seed: u64,
    /// The number of nodes of each shard.
    pub nodes: u64,
    /// The number of shards at the start.
    pub shards: u64,
    pub groups: Groups,
    pub clients: u64,
    /// Expected operations per second without faults. A much slower run is void.
    pub rate: f64,
    /// The duration of a fault.
    pub fault_lasts: Duration,
    /// The pause between two faults.
    pub fault_pause: Duration,
    /// Additional environment variables of the nodes.
    pub environment: Vec<(String, String)>,
    /// The kind of network between the nodes.
    pub net: Net,
}

impl Plan {
    /// Whether the fault `grow` is injected.
    pub fn grows(&self) -> bool {
        self.faults.contains(&Fault::Grow) && self.shards == 1
    }

    /// The number of nodes that can join.
    fn spares(&self) -> u64 {
        if self.grows() {
            self.nodes * (grow::SHARDS + 1)
        } else if self.faults.iter().any(|fault| fault.changes_members()) {
            (2 + self.time.as_secs() / 10).min(SPARES_MAX)
        } else {
            0
        }
    }
}

/// The result of a run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Outcome {
    /// `true`, `false` or `unknown`; `void` when the run proves nothing.
    pub valid: String,
    /// Why the run is void.
    pub void: Vec<String>,
    /// Requested faults that are not possible here, with the reason.
    pub skipped: Vec<String>,
    /// The faults that were injected.
    pub faults: Vec<Value>,
    /// Completed operations.
    pub operations: u64,
    /// The number of operations that happened.
    pub ok: u64,
    /// Statistics of reads and searches. Clients send them to another node when one does not
    /// respond.
    #[serde(default)]
    pub reads: Value,
    /// What was measured during lasting faults, as text.
    #[serde(default)]
    pub figures: Vec<String>,
    /// The result of the checkers.
    pub verdict: Verdict,
}

/// Runs a plan, checks the history, and writes the results.
///
/// # Errors
/// When the cluster cannot be operated until the end. The history is written all the same.
pub async fn run(plan: &Plan) -> anyhow::Result<Outcome> {
    plan.goal.check_faults(&plan.faults)?;
    plan.fixed.check_faults(&plan.faults)?;
    std::fs::create_dir_all(&plan.store)?;
    let recorder = Arc::new(Recorder::default());
    let outcome = record(plan, recorder.clone()).await;
    crate::store::write(plan, &recorder.records(), outcome.as_ref().ok())?;
    outcome
}

async fn record(plan: &Plan, recorder: Arc<Recorder>) -> anyhow::Result<Outcome> {
    let disks = disks(plan)?;
    let cluster =
        Arc::new(Cluster::start(options(plan, &disks)).await.context("cannot start the cluster")?);

    let shared = Arc::new(Shared {
        cluster: cluster.clone(),
        http: Http::new()?,
        recorder: recorder.clone(),
        open: std::sync::Mutex::default(),
        processes: AtomicU64::new(0),
    });
    let work = plan.workload.open(plan, &shared).await.context("cannot prepare the workload")?;
    let missing = |fault: &Fault| fault.why_unavailable(plan);
    let skipped = plan
        .faults
        .iter()
        .filter_map(|fault| Some(format!("{}: {}", fault.name(), missing(fault)?)))
        .collect();
    let faults: Vec<Fault> =
        plan.faults.iter().copied().filter(|fault| missing(fault).is_none()).collect();
    let nemesis = Nemesis {
        plan,
        cluster: &cluster,
        recorder: &recorder,
        shared: &shared,
        draw: Draw::of(plan.seed, "nemesis", 0),
        turn: 0,
        event: work.event(),
        grows: plan.grows(),
        group: position_of(&cluster, work.event())
            .await
            .map_or(1, |position| u64::from(position.group)),
        lasts: plan.fault_lasts,
        is_lasting: plan.workload == Workload::Liveness,
        lost: Vec::new(),
        disks,
        provider_settings: json!({}),
    };
    let probes = if plan.grows() {
        Some(Probes::open(&shared).await.context("cannot prepare the probes")?)
    } else {
        None
    };
    let stop = Arc::new(AtomicBool::new(false));
    let begun = recorder.now();
    let archiver = Archiver::new(&shared, plan, work.past_events());
    let mut clients = clients(plan, &work, &shared, &stop);
    let injected = inject_faults(plan, work.as_ref(), nemesis, &faults, archiver, probes).await;
    stop.store(true, Relaxed);
    let (struck, lost, disks) = injected?;
    while let Some(client) = clients.join_next().await {
        client.context("a client panicked")?;
    }

    shared.record_read(FINDINGS, missed_faults(plan, &struck));
    shared.record_read(FINDINGS, recover_and_read(&shared, work.as_ref(), &lost).await?);
    if plan.grows() && plan.workload != Workload::Membership {
        record_registry(&shared).await;
    }
    let members: Vec<u64> =
        cluster.nodes().into_iter().filter(|node| !lost.contains(node)).collect();
    shared.record_read(FINDINGS, check::replicas::check(&cluster, &members).await);
    shared.record_read(FINDINGS, check::ledger::check(&cluster, &members).await);
    shared.record_read(END, Value::Null);
    let outcome = outcome(plan, (begun, &recorder.records()), &struck, skipped);
    drop(cluster);
    drop(disks);

    Ok(outcome)
}

/// Creates a disk for each node, if a fault needs them and they are available.
fn disks(plan: &Plan) -> anyhow::Result<Vec<Disk>> {
    if !plan.faults.iter().any(|fault| fault.needs_disks()) || Disk::why_unavailable().is_some() {
        return Ok(Vec::new());
    }
    (1..=plan.nodes * plan.shards + plan.spares())
        .map(|node| Disk::create(&plan.store, &format!("d{node}"), DISK_MIB))
        .collect()
}

fn options(plan: &Plan, disks: &[Disk]) -> Options {
    let wants = |wanted: fn(&Fault) -> bool| plan.faults.iter().any(wanted);
    let lies =
        wants(|fault| matches!(fault, Fault::ClockJump | Fault::ClockDrift | Fault::WrongClocks));
    Options {
        binary: plan.binary.clone(),
        folder: plan.store.clone(),
        nodes: plan.nodes,
        shards: plan.shards,
        groups: plan.groups,
        spares: plan.spares(),
        data: disks.iter().map(Disk::data).collect(),
        seed: plan.seed,
        environment: plan.environment.clone(),
        faketime: if lies { faketime() } else { None },
        crashes: wants(|fault| *fault == Fault::CrashPoint) && is_test_build(&plan.binary),
        net: plan.net,
        has_provider_links: wants(|fault| fault.needs_provider_links()),
        // With the default, a minute of this load does not create a snapshot. Nodes that get one
        // while people join must fetch join lists.
        snapshot_entries: if wants(|fault| *fault == Fault::FlipSnapshot) {
            // The first fault needs a snapshot after a few seconds.
            20
        } else if plan.workload == Workload::Queue {
            100
        } else {
            Options::SNAPSHOT_ENTRIES
        },
        raft: Vec::new(),
    }
}

fn clients(
    plan: &Plan,
    work: &Arc<dyn Work>,
    shared: &Arc<Shared>,
    stop: &Arc<AtomicBool>,
) -> JoinSet<()> {
    let pause = Duration::from_secs_f64(plan.clients as f64 / plan.rate.max(0.1) * 1.5);
    let client = |number| {
        let habits = Behaviour {
            seed: plan.seed,
            copies: plan.workload.copies(),
            pause,
            stop: stop.clone(),
        };
        work.clone().client(shared.clone(), number, habits)
    };
    (0..plan.clients).map(client).collect()
}

/// Removes all faults, resolves unknown outcomes, and reads the final state.
async fn recover_and_read(
    shared: &Arc<Shared>,
    work: &dyn Work,
    lost: &[u64],
) -> anyhow::Result<Verdict> {
    let cluster = &shared.cluster;
    cluster.network.heal();
    let members: Vec<u64> =
        cluster.nodes().into_iter().filter(|node| !lost.contains(node)).collect();
    for node in members.iter().filter(|node| !cluster.is_running(**node)) {
        cluster.spawn(*node)?;
    }
    cluster.wait_ready(&members).await?;
    let left = shared.resolve(work.value()).await;
    let mut verdict = work.end(shared).await?;
    if left > 0 {
        verdict
            .unknown
            .push(format!("{left} outcomes were still unknown after all faults had ended"));
    }
    Ok(verdict)
}

/// Injects faults until the run may end. Returns them with the lost nodes and the disks.
async fn inject_faults(
    plan: &Plan,
    work: &dyn Work,
    mut nemesis: Nemesis<'_>,
    faults: &[Fault],
    mut archiver: Archiver,
    probes: Option<Probes>,
) -> anyhow::Result<(Vec<InjectedFault>, Vec<u64>, Vec<Disk>)> {
    let end = tokio::time::Instant::now() + plan.time;
    tokio::time::sleep(plan.workload.warm_up()).await;
    let (of_money, mut others): (Vec<Fault>, Vec<Fault>) =
        faults.iter().partition(|fault| fault.is_of_money());
    others.retain(|fault| !matches!(fault, Fault::ArchiveNow | Fault::Grow));
    let mut money = MoneyFaults::start(
        nemesis.cluster,
        nemesis.recorder,
        of_money,
        Draw::of(plan.seed, "money", 0),
    )
    .await?;
    nemesis.provider_settings = money.settings.clone();
    let is_growing = AtomicBool::new(probes.is_some());
    let growth = async {
        let Some(probes) = &probes else { return Ok(Vec::new()) };
        let grown = grow::grow(probes, end).await.context("cannot inject the fault grow")?;
        is_growing.store(false, Relaxed);
        Ok(vec![grown])
    };
    let turns = async {
        let in_turn = inject_in_turn(plan, &mut nemesis, &others, end, &is_growing);
        let (grown, in_turn) = futures::future::try_join(growth, in_turn).await?;
        let further = reach_goal(plan, work, &mut nemesis, &others).await?;
        anyhow::Ok([grown, in_turn, further].concat())
    };
    let struck = tokio::select! {
        struck = turns => struck?,
        never = money.act() => match never {},
        never = archiver.act() => match never {},
    };
    let archived = Vec::from_iter(faults.contains(&Fault::ArchiveNow).then(|| archiver.report()));
    Ok(([money.stop().await?, archived, struck].concat(), nemesis.lost, nemesis.disks))
}

/// Injects one fault after the other until `end`, and for as long as the cluster grows.
async fn inject_in_turn(
    plan: &Plan,
    nemesis: &mut Nemesis<'_>,
    faults: &[Fault],
    end: tokio::time::Instant,
    is_growing: &AtomicBool,
) -> anyhow::Result<Vec<InjectedFault>> {
    let mut struck = Vec::new();
    let mut turn = faults.to_vec();
    nemesis.draw.shuffle(&mut turn);
    let mut must_finish = plan.finish_round;
    let has_time =
        || is_growing.load(Relaxed) || tokio::time::Instant::now() + plan.fault_lasts < end;
    while faults.iter().any(|fault| nemesis.can_inject(*fault)) {
        if turn.is_empty() {
            turn = faults.to_vec();
            nemesis.draw.shuffle(&mut turn);
            must_finish = false;
        }
        if !must_finish && !has_time() {
            break;
        }
        let Some(fault) = turn.pop().filter(|fault| nemesis.can_inject(*fault)) else { continue };
        struck.extend(inject_and_pause(plan, nemesis, fault, faults).await?);
    }
    tokio::time::sleep_until(end).await;
    Ok(struck)
}

async fn inject_and_pause(
    plan: &Plan,
    nemesis: &mut Nemesis<'_>,
    fault: Fault,
    faults: &[Fault],
) -> anyhow::Result<Vec<InjectedFault>> {
    let struck = nemesis.take_turn(fault, faults).await?;
    tokio::time::sleep(plan.fault_pause).await;
    // On a slow machine, the faults would merge into one outage. A growing cluster may remove a
    // node before it is ready.
    if !plan.goal.is_empty() && !plan.grows() {
        nemesis.cluster.wait_ready(&nemesis.surviving_members()).await?;
    }
    Ok(struck)
}

/// Lets the clients work until the goal is reached, and repeats the faults that it needs. At the
/// deadline, records what is lacking.
async fn reach_goal(
    plan: &Plan,
    work: &dyn Work,
    nemesis: &mut Nemesis<'_>,
    faults: &[Fault],
) -> anyhow::Result<Vec<InjectedFault>> {
    let mut struck: Vec<InjectedFault> = Vec::new();
    if plan.goal.is_empty() {
        return Ok(struck);
    }
    let since = tokio::time::Instant::now();
    loop {
        let mut so_far = plan.workload.check_history(&nemesis.recorder.records());
        so_far.counts.extend(work.preview(nemesis.shared).await?);
        let lacking = plan.goal.lacking(&so_far);
        if lacking.is_empty() || since.elapsed() > OVERTIME_MAX {
            nemesis.shared.record_read(FINDINGS, Verdict::unknown(lacking));
            return Ok(struck);
        }
        let next = faults
            .iter()
            .filter(|fault| plan.workload.has_stages() || plan.goal.is_needed(**fault, &so_far))
            .filter(|fault| nemesis.can_inject(**fault))
            .min_by_key(|fault| struck.iter().filter(|one| one.fault == **fault).count());
        match next {
            Some(fault) => struck.extend(inject_and_pause(plan, nemesis, *fault, faults).await?),
            None => tokio::time::sleep(GOAL_POLL).await,
        }
    }
}

/// The requested faults that were never injected.
fn missed_faults(plan: &Plan, struck: &[InjectedFault]) -> Verdict {
    let missed = plan.faults.iter().filter(|fault| struck.iter().all(|one| one.fault != **fault));
    Verdict::unknown(missed.map(|fault| {
        let why = fault
            .why_unavailable(plan)
            .unwrap_or("the run was too short (add --finish-round), or had no node to spare");
        format!("the fault {} never happened: {why}", fault.name())
    }))
}

fn outcome(
    plan: &Plan,
    (begun, records): (u64, &[Record]),
    struck: &[InjectedFault],
    skipped: Vec<String>,
) -> Outcome {
    let ended =
        || records.iter().filter(|record| record.process != NEMESIS && record.kind != Kind::Invoke);
    let operations = ended().count() as u64;
    let ok = ended().filter(|record| record.kind == Kind::Ok).count() as u64;

    // Operations of the setup do not count.
    let first = struck
        .first()
        .map_or(u64::MAX, |struck| struck.from)
        .min(begun + plan.time.as_nanos() as u64);
    let of_load =
        |record: &&Record| (begun..first).contains(&record.time) && record.kind != Kind::Info;
    let calm = ended().filter(of_load).count() as f64 / ((first - begun) as f64 / 1e9).max(0.001);
    let mut void = Vec::new();
    if calm < plan.rate * 0.3 {
        void.push(format!(
            "{calm:.0} operations per second before the first fault, expected {:.0}",
            plan.rate
        ));
    }
    void.extend(
        struck.iter().filter(|struck| !struck.is_real).map(|struck| {
            format!("{} had no visible effect: {}", struck.fault.name(), struck.note)
        }),
    );

    let verdict = plan.workload.check_history(records);
    let valid = if verdict.is_valid() && !void.is_empty() { "void" } else { verdict.word() };
    let faults = struck.iter().map(|struck| {
        let back = struck
            .without_writes
            .map(|gap| gap.as_secs_f64())
            .or_else(|| crate::store::recovery_seconds(records, struck));
        json!({
            "fault": struck.fault.name(),
            "from_s": struck.from as f64 / 1e9,
            "to_s": struck.to as f64 / 1e9,
            "note": struck.note,
            "without_service_s": back,
            "reads": check::read_availability::within(records, struck.from, struck.to).json(),
        })
    });
    let reads = check::read_availability::within(records, 0, u64::MAX).json();
    Outcome {
        valid: valid.into(),
        void,
        skipped,
        faults: faults.collect(),
        operations,
        ok,
        reads,
        figures: check::liveness::figures(records),
        verdict,
    }
}

/// The path of libfaketime in common distributions.
pub(crate) fn faketime() -> Option<PathBuf> {
    let places = [
        "/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1",
        "/usr/lib/aarch64-linux-gnu/faketime/libfaketime.so.1",
        "/usr/lib/faketime/libfaketime.so.1",
    ];
    places.iter().map(Path::new).find(|path| path.exists()).map(Path::to_owned)
}
