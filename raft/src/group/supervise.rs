//! Opens a group, monitors its core, and reopens the group when the core has died. Each group has
//! its own task.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering::Release;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use openraft::impls::EmptyNode;
use openraft::{SnapshotPolicy, StepDownPolicy};
use openraft_rt::deterministic_rng::DeterministicRng;
use tokio::time::{Instant, sleep, timeout};

use super::adapter::Adapter;
use super::adapter::Raft;
use super::core::GroupCore;
use super::install::fetch_from_any;
use super::log_store::LogStore;
use super::network::Network;
use crate::env::Random;
use crate::error::ProposeError;
use crate::options::Tuning;
use crate::runtime::CriticalTokio;
use crate::state_machine::Machines;
use crate::types::{entry_id, log_id};

/// How often a core is checked that reports no change.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A peer that responded within this time is reachable.
const ALIVE: Duration = Duration::from_secs(3);

/// What is needed to open a group.
#[derive(Clone)]
pub struct Opener {
    pub machines: Machines,
    pub random: Arc<dyn Random>,
    pub config: Arc<openraft::Config>,
}

/// openraft's settings.
///
/// # Errors
/// If the intervals contradict each other.
pub fn raft_config(tuning: &Tuning, cluster: &str) -> Result<Arc<openraft::Config>, String> {
    let config = openraft::Config {
        cluster_name: cluster.to_owned(),
        heartbeat_interval: tuning.heartbeat_ms,
        // Sent for all groups at once, see `housekeeping`.
        enable_tick: false,
        election_timeout_min: tuning.election_min_ms,
        election_timeout_max: tuning.election_max_ms,
        enable_pre_vote: Some(true),
        // A restarted leader would campaign without a pre-vote, and could depose its successor.
        enable_leader_restore: Some(false),
        allow_log_reversion: Some(false),
        max_payload_entries: 64,
        max_append_entries: Some(256),
        api_batch_capacity: Some(256),
        // Snapshots and purges are scheduled for the whole node, see `housekeeping`.
        snapshot_policy: SnapshotPolicy::Never,
        max_in_snapshot_log_to_keep: u64::MAX,
        replication_lag_threshold: tuning.lag_entries_max,
        install_snapshot_timeout: 60_000,
        removed_leader_step_down: StepDownPolicy::After(150),
        api_channel_size: Some(1024),
        notification_channel_size: Some(8192),
        ..Default::default()
    };
    config.validate().map(Arc::new).map_err(|error| error.to_string())
}

/// Opens a group. `None` if it halts during the replay.
///
/// # Errors
/// If log or snapshots cannot be read, or the state machine refuses them.
pub async fn open_or_halt(core: &Arc<GroupCore>, opener: &Opener) -> io::Result<Option<Raft>> {
    let opened = open(core, opener).await;
    if opened.is_err() && core.progress.halted().is_some() {
        stay_halted(core, opener).await;
        return Ok(None);
    }
    opened.map(Some)
}

/// Refuses all commands, and rebuilds the state of the last good entry, because the machine may
/// have applied a part of the next one. The log and the snapshots stay as they are.
async fn stay_halted(core: &GroupCore, opener: &Opener) {
    tracing::error!(
        group = %core.id,
        reason = core.progress.halted(),
        "the group stays halted on this node until an operator intervenes"
    );
    core.queue.refuse_all(ProposeError::Halted, true);
    let last_good = core.progress.applied();
    let empty = || Adapter::new((opener.machines)(core.id), core.context.clone());
    match empty().replay(&core.group_log, last_good).await {
        Ok(()) => core.is_rolled_back.store(true, Release),
        Err(error) => {
            tracing::error!(group = %core.id, %error, "failed to load the state before the halt");
            drop(empty());
        }
    }
}

/// Reconciles log and snapshots, replays the committed entries, and starts the core.
async fn open(core: &Arc<GroupCore>, opener: &Opener) -> io::Result<Raft> {
    reconcile(core).await?;
    let log = LogStore::new(
        core.group_log.clone(),
        core.progress.clone(),
        core.synced.clone(),
        core.tuning.replicate_bytes_max,
    );
    log.note_stamps()?;
    let machine = Adapter::new((opener.machines)(core.id), core.context.clone());
    let network = Network::new(core.clone());
    let start = Raft::new(core.node.0, opener.config.clone(), network, log, machine);
    let raft = DeterministicRng::<CriticalTokio>::scope(opener.random.next_u64(), start)
        .await
        .map_err(io::Error::other)?;
    core.note_role(&raft);
    core.set_raft(Some(raft.clone()));
    core.queue.reopen();
    Ok(raft)
}

/// Makes log and snapshots consistent. If a snapshot was installed just before a crash, the log may
/// still have conflicting entries, which are discarded. If no intact snapshot covers the purged
/// part of the log, one is fetched from a peer.
async fn reconcile(core: &Arc<GroupCore>) -> io::Result<()> {
    let state = core.group_log.state();
    let covered = core.snapshots.newest().map(|snapshot| snapshot.last);
    if let Some(purged) = state.purged
        && covered.is_none_or(|covered| covered.index < purged.index)
    {
        if core.peers.book().current().data_nodes(core.id).into_iter().eq([core.node]) {
            return Err(io::Error::other(
                "its snapshot is damaged or missing, and no other node has one: restore a backup, \
                 see docs/backup.md",
            ));
        }
        tracing::error!(
            group = %core.id,
            purged = purged.index,
            "no usable snapshot covers the purged log, asking peers"
        );
        fetch_from_any(core, purged.index).await;
    }

    let Some(snapshot) = core.snapshots.newest() else { return Ok(()) };
    let Some(last) = state.last else { return Ok(()) };
    if last.index < snapshot.last.index
        || state.purged.is_some_and(|purged| purged.index >= snapshot.last.index)
    {
        return Ok(());
    }

    let found = core
        .group_log
        .read(snapshot.last.index..snapshot.last.index + 1, usize::MAX)
        .map_err(io::Error::other)?;
    if found.first().is_none_or(|entry| entry.id != snapshot.last) {
        tracing::warn!(
            group = %core.id,
            index = snapshot.last.index,
            "log conflicts with an installed snapshot, discarding the log"
        );
        core.group_log.truncate_after(state.purged.map(|purged| purged.index));
        core.group_log.purge(entry_id(&log_id(snapshot.last)));
    }
    Ok(())
}

/// Monitors an open group until the node stops or the group halts.
pub async fn watch(core: Arc<GroupCore>, opener: Opener, mut raft: Raft) {
    loop {
        found_and_follow(&core, &raft).await;
        core.set_raft(None);
        core.forget_leader();
        // The core may be dead already. After this, its tasks have ended.
        let _ = timeout(Duration::from_secs(5), raft.shutdown()).await;
        if core.progress.halted().is_some() {
            return stay_halted(&core, &opener).await;
        }
        let count = core.count_reopening();
        tracing::error!(
            group = %core.id,
            count,
            "the group's core died, reopening it from the log"
        );
        raft = loop {
            sleep(Duration::from_millis(100 * count.min(20))).await;
            match open_or_halt(&core, &opener).await {
                Ok(Some(raft)) => break raft,
                Ok(None) => return,
                Err(error) => {
                    tracing::error!(
                        group = %core.id,
                        %error,
                        "failed to reopen the group, retrying"
                    )
                }
            }
        };
    }
}

/// Founds the group if it is new, and follows the core's role until the core is dead.
async fn found_and_follow(core: &Arc<GroupCore>, raft: &Raft) {
    let mut roles = raft.server_metrics();
    let health = raft.metrics();
    let mut since = Instant::now();
    let mut initialized = false;
    loop {
        core.note_role(raft);
        if health.borrow_watched().running_state.is_err() {
            return;
        }
        if core.peers.cluster_id().is_none() {
            since = Instant::now();
        } else if !initialized {
            initialized = found(core, raft, since).await;
        }
        let pause = if initialized { POLL_INTERVAL } else { POLL_INTERVAL / 10 };
        // A timeout is normal. An error means that the core is gone.
        if let Ok(Err(_)) = timeout(pause, roles.changed()).await {
            return;
        }
    }
}

/// Initializes the membership of a new group. Any founder can do this, because all of them propose
/// the same one. The preferred leader goes first, once all founders respond; after a while, a
/// majority is enough. `since` is when the group was opened, or the cluster bootstrapped. Returns
/// whether the group is initialized.
async fn found(core: &GroupCore, raft: &Raft, since: Instant) -> bool {
    if raft.is_initialized().await.unwrap_or(true) {
        return true;
    }
    // The groups of a node that joined later or was restored exist already.
    if !core.founders.contains(&core.node.0)
        || core.peers.identity().founding().is_none_or(|founding| founding.directories.is_empty())
    {
        return false;
    }

    // A node that lost its data learns from the others that it must not found the group again.
    let there =
        core.founders.iter().filter(|founder| core.peers.is_alive(**founder, ALIVE)).count();
    let first = core.preferred_leader() == Some(core.node.0) && there == core.founders.len();
    let has_waited = since.elapsed() >= ALIVE && there > core.founders.len() / 2;
    if core.peers.expelled().is_some() || !(first || has_waited) {
        return false;
    }

    let members: BTreeMap<u64, EmptyNode> =
        core.founders.iter().map(|member| (*member, EmptyNode::new())).collect();
    if let Err(error) = raft.initialize(members).await {
        tracing::debug!(group = %core.id, %error, "the group was initialized by another node");
    }
    raft.is_initialized().await.unwrap_or(false)
}
