//! Periodic work of a node: heartbeats, snapshots, purges, pulses, and pausing replication
//! to followers that lag too far behind.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::request_tag::RequestTag;
use openraft::async_runtime::WatchReceiver;
use tokio::sync::{Notify, Semaphore};
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, timeout};
use tracing::Span;

use super::stall;
use crate::blocking::blocking;
use crate::group::adapter::Raft;
use crate::group::core::GroupCore;
use crate::group::queue::Proposal;
use crate::log::Log;
use crate::peers::PeerClient;
use crate::snapshot::store::Snapshot;

/// How often the acknowledgements of peers are saved. At most one second of them may be missing on
/// disk.
const SAVE_EVERY: Duration = Duration::from_millis(900);
const ROUND_EVERY: Duration = Duration::from_millis(200);
const PULSE_EVERY: Duration = Duration::from_millis(50);
/// How long a proposed pulse may take before another one is tried.
const PULSE_MAX: Duration = Duration::from_secs(5);
/// A follower that responded within this time counts as alive.
const ALIVE: Duration = Duration::from_secs(3);
/// How long replication to a lagging follower is paused: long enough for a purge, short enough to
/// resume soon.
const CUT_OFF: Duration = Duration::from_secs(3);

/// Saves the records of peers periodically.
pub async fn save_records(peers: Arc<PeerClient>) {
    loop {
        sleep(SAVE_EVERY).await;
        if let Err(error) = peers.records().save().await {
            tracing::warn!(%error, "failed to store the acknowledgements of peers");
        }
    }
}

/// Sends the heartbeats of all groups that this node leads at the same moment, so that they share
/// frames and wake-ups.
pub async fn heartbeat(groups: Vec<Arc<GroupCore>>, every: Duration) {
    let mut ticks = interval(every);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        ticks.tick().await;
        stall::check(&groups);
        let led = groups.iter().filter(|core| core.leadership().is_leader);
        let beats = led
            .filter_map(|core| core.raft())
            .map(|raft| async move { raft.trigger().heartbeat().await });
        // A stopped core needs no heartbeat, and a stuck one must not delay the others.
        let _ = timeout(every / 4, futures::future::join_all(beats)).await;
    }
}

/// Proposes a pulse in every group that this node leads, if something waits for a deadline and no
/// other command advances the time.
pub async fn pulse(groups: Vec<Arc<GroupCore>>) {
    let mut ticks = interval(PULSE_EVERY);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        ticks.tick().await;
        for core in &groups {
            if !core.progress.pulse_due() || !core.leadership().is_leader || !core.queue.is_idle() {
                continue;
            }
            let Some(pulse) = core.progress.pulse() else { continue };
            // The outcome does not matter: if the pulse fails, the next tick proposes another one.
            let proposal = Proposal {
                command: pulse,
                deadline: Instant::now() + PULSE_MAX,
                request: RequestTag::NONE,
                span: Span::none(),
                resets_time: false,
            };
            if let Ok((_, outcome)) = core.queue.push(proposal) {
                core.runtime.spawn(async move { drop(timeout(PULSE_MAX, outcome).await) });
            }
        }
    }
}

/// Takes snapshots, one at a time, and purges the entries that they cover.
pub async fn snapshots(
    groups: Vec<Arc<GroupCore>>,
    log: Log,
    building: Arc<Semaphore>,
    wake: Arc<Notify>,
) {
    loop {
        // A missed notification only delays the work until the next round.
        let _ = timeout(ROUND_EVERY, wake.notified()).await;
        let pinning = log.pinning_groups();
        for core in &groups {
            let Some(raft) = core.raft() else { continue };
            let purged = core.group_log.state().purged.map_or(0, |purged| purged.index);
            // As long as the backup needs the entries, another snapshot frees no space.
            let pins = pinning.contains(&core.id.0) && core.purge_max() > purged;
            let size = core.snapshots.newest().map_or(0, |newest| newest.bytes);
            let wanted = core.progress.snapshot_due(size)
                || needs_repair(core)
                || (pins && core.progress.entries_since_snapshot() > 0);
            if wanted
                && log.writable()
                && core.snapshots.has_room()
                && building.available_permits() > 0
            {
                build(core, &raft).await;
            }
            purge(core, &raft, purged, pins).await;
            purge_unreadable(core, &raft).await;
        }
    }
}

/// Whether only a new snapshot can replace a damaged snapshot or a damaged entry.
fn needs_repair(core: &GroupCore) -> bool {
    let newest = core.snapshots.newest();
    let uncovered = |index: u64| {
        newest.as_ref().is_none_or(|newest| newest.last.index < index)
            && core.progress.applied() >= index.max(1)
    };
    newest.as_ref().is_some_and(Snapshot::is_damaged)
        || core.group_log.unreadable().is_some_and(uncovered)
}

/// Triggers a snapshot and waits up to 10 seconds for it, so that builds do not overlap.
async fn build(core: &GroupCore, raft: &Raft) {
    let newest = || core.snapshots.newest().map(|newest| (newest.last, newest.is_damaged()));
    let before = newest();
    if raft.trigger().snapshot().await.is_err() {
        return;
    }
    let begun = Instant::now();
    while newest() == before && begun.elapsed() < Duration::from_secs(10) {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

async fn purge(core: &GroupCore, raft: &Raft, purged: u64, pins: bool) {
    let step = (core.tuning.keep_entries / 16).max(1);
    let mut bound = core.purge_bound();
    if pins {
        let store = core.snapshots.clone();
        // After this purge, the older snapshot is of no use. Verify the newer one first.
        match blocking(core.context.inline, move || store.verify_newest()).await {
            Ok(newest) => bound = bound.max(newest.unwrap_or(0)),
            Err(error) => {
                tracing::error!(
                    group = %core.id,
                    %error,
                    "newest snapshot unreadable, keeping the log"
                )
            }
        }
    }
    track_catch_up(core, raft);
    bound = bound.min(core.purge_max()).min(core.needed_after());
    if bound < purged + step && !(pins && bound > purged) {
        return;
    }
    if raft.trigger().purge_log(bound).await.is_ok() {
        pause_lagging_followers(core, raft, bound);
    }
}

/// Purges damaged entries once an intact snapshot covers them. Followers and the backup cannot get
/// past them anyway, and the node would not start with them.
async fn purge_unreadable(core: &GroupCore, raft: &Raft) {
    let Some(index) = core.group_log.unreadable() else { return };
    if core.snapshots.newest().is_none_or(|newest| newest.last.index < index || newest.is_damaged())
    {
        return;
    }
    let store = core.snapshots.clone();
    if blocking(core.context.inline, move || store.verify_newest()).await.is_err()
        || raft.trigger().purge_log(index).await.is_err()
    {
        return;
    }

    // openraft purges no entry while it tries to send it.
    let receiver = raft.metrics();
    for (follower, matched) in receiver.borrow_watched().replication.iter().flatten() {
        if matched.as_ref().is_none_or(|matched| matched.index < index) {
            core.pause_replication(*follower, Instant::now() + CUT_OFF);
        }
    }
}

/// A follower that received a snapshot needs the log after it, until it lags by no more than
/// `keep_entries`.
fn track_catch_up(core: &GroupCore, raft: &Raft) {
    let Some(sent) = core.snapshots.needed_after() else { return };
    let last = core.group_log.state().last.map_or(0, |last| last.index);
    let kept = last.saturating_sub(core.tuning.keep_entries);
    let receiver = raft.metrics();
    let metrics = receiver.borrow_watched();
    let matched =
        metrics.replication.iter().flatten().filter(|(follower, _)| **follower != core.node.0);
    let matched: Vec<(u64, u64)> =
        matched.map(|(follower, id)| (*follower, id.as_ref().map_or(0, |id| id.index))).collect();
    if matched.iter().all(|(_, matched)| *matched >= kept) {
        core.snapshots.mark_caught_up();
    } else if matched.iter().any(|(follower, matched)| {
        (sent..kept).contains(matched) && core.peers.is_alive(*follower, ALIVE)
    }) {
        core.snapshots.mark_installed();
    }
}

/// Pauses replication to followers that lag too far behind while the disk is full, because they
/// keep this leader from purging. They get a snapshot afterwards.
fn pause_lagging_followers(core: &GroupCore, raft: &Raft, bound: u64) {
    if !core.log.is_full() {
        return;
    }
    let receiver = raft.metrics();
    let metrics = receiver.borrow_watched();
    let (Some(replication), Some(last)) = (&metrics.replication, metrics.last_log_index) else {
        return;
    };
    for (follower, matched) in replication {
        let matched = matched.as_ref().map_or(0, |id| id.index);
        let lags = last.saturating_sub(matched) > core.tuning.lag_entries_max;
        if *follower != core.node.0
            && lags
            && matched < bound
            && !core.is_replication_paused(*follower)
        {
            // An unreachable follower always lags. That was already logged when it became
            // unreachable.
            if core.peers.is_alive(*follower, ALIVE) {
                tracing::warn!(
                    group = %core.id,
                    follower,
                    matched,
                    last,
                    "follower too far behind, replication paused"
                );
            }
            core.pause_replication(*follower, Instant::now() + CUT_OFF);
        }
    }
}
