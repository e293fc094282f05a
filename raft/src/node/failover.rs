//! Replaces a leader that has died, gone silent, lost its quorum, is too far away to keep its lease
//! or has failed to yield to fitter nodes, without waiting for its lease to expire.
//!
//! A follower that suspects the leader ends its own lease, and asks for pre-votes. It wins only if
//! a majority suspects the same, so one mistaken follower changes nothing. Safety does not depend
//! on the lease, because every read asks a quorum.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use futures::future::join_all;
use openraft::async_runtime::WatchReceiver;
use openraft::raft::TransferLeaderRequest;
use tokio::sync::Notify;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep};

use crate::group::core::GroupCore;
use crate::types::RaftVote;

/// Time for the other followers to notice the refusal too.
const FIRST_PAUSE: Duration = Duration::from_millis(10);
/// Followers stand one after the other, because the first may lack entries.
const STAGGER: Duration = Duration::from_millis(50);
/// Time for an election to store its votes before the next one may interrupt it. It doubles with
/// each election, so that a slow disk gets enough.
const ELECTION_TIME: Duration = Duration::from_millis(300);

/// Two gaps in a leader's lease within this many leases are no hiccup.
const GAPS_WITHIN: u32 = 4;

/// The resolution with which silence is measured.
const TICK_MS: u64 = 50;

/// Runs until the node stops.
pub async fn run(groups: Vec<Arc<GroupCore>>) {
    let suspicion = Notify::new();
    let watchers = join_all(groups.iter().map(|core| watch_leader(core, &suspicion)));
    tokio::join!(measure_silence(&groups, &suspicion), watchers);
}

async fn measure_silence(groups: &[Arc<GroupCore>], suspicion: &Notify) {
    let mut ticks = interval(Duration::from_millis(TICK_MS));
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        ticks.tick().await;
        for core in groups {
            let silence_ms = core.silence_ms.fetch_add(TICK_MS, Relaxed);
            // Later, openraft's own timeout has taken over.
            let is_recent = silence_ms < core.tuning.election_min_ms + core.tuning.election_max_ms;
            if is_recent && followed_leader(core).is_some_and(|leader| is_suspect(core, leader)) {
                suspicion.notify_waiters();
            }
        }
    }
}

fn followed_leader(core: &GroupCore) -> Option<u64> {
    core.leadership().leader.filter(|leader| *leader != core.node).map(|leader| leader.0)
}

fn is_suspect(core: &GroupCore, leader: u64) -> bool {
    core.peers.is_refusing(leader)
        || core.silence_ms.load(Relaxed) > core.tuning.election_min_ms
        || core.peers.outranked.lock().contains(&NodeId(leader))
        || is_too_far(core, leader)
}

/// Whether a leader keeps losing its lease, while this node has a majority nearby. If all nodes are
/// far apart, its successor would have the same gaps.
fn is_too_far(core: &GroupCore, leader: u64) -> bool {
    let lease = Duration::from_millis(core.tuning.election_max_ms);
    if !core.lease_gaps.lock().has_two_within(lease * GAPS_WITHIN) || !core.peers.is_slow(leader) {
        return false;
    }
    // A peer is slow from its first late ping on, but only until most peers are as late.
    let is_near =
        |voter: u64| !core.peers.is_slow(voter) && core.peers.round_trip(voter) < lease / 3;
    let voters = core.voters();
    voters.iter().filter(|voter| is_near(**voter)).count() > voters.len() / 2
}

/// Records a message of the leader, whose quorum last responded `quorum_age_ms` before.
///
/// A leader whose lease has expired accepts no writes, so its messages do not end its silence. They
/// do hold off openraft's own timeout, so the silence must stay recent.
pub fn record_message(core: &GroupCore, quorum_age_ms: u32) {
    let has_lease = u64::from(quorum_age_ms) <= core.tuning.election_max_ms;
    core.lease_gaps.lock().record(has_lease);
    core.silence_ms.fetch_min(if has_lease { 0 } else { core.tuning.election_min_ms + 1 }, Relaxed);
}

/// Whether this node must deny a pre-vote. openraft does not renew a lease that was ended, so a
/// follower that was mistaken once would otherwise support every later candidate of this term.
pub fn follows_live_leader(core: &GroupCore) -> bool {
    followed_leader(core).is_some_and(|leader| !is_suspect(core, leader))
}

/// The last messages of a dead node can arrive after its first refusal, so either may come first.
async fn watch_leader(core: &GroupCore, suspicion: &Notify) -> Option<()> {
    let mut refusing = core.peers.refusing();
    let mut leadership = core.watch_leadership();
    loop {
        tokio::select! {
            biased;
            changed = refusing.changed() => changed.ok()?,
            changed = leadership.changed() => changed.ok()?,
            () = suspicion.notified() => {}
        }
        replace_leader(core).await;
    }
}

/// Stands for election if this node voted for a suspect leader, or for a candidate that has died.
/// Goes on until the ordinary timeout takes over, also after an election: a late candidate can
/// depose the winner, and then lack the entries to win itself.
async fn replace_leader(core: &GroupCore) -> Option<()> {
    let raft = core.raft()?;
    let metrics = raft.server_metrics();
    let current_vote = || metrics.borrow_watched().vote;
    let is_dead = |vote: RaftVote| match vote.leader_id.node_id {
        leader if vote.committed && leader != core.node.0 => is_suspect(core, leader),
        candidate => core.peers.is_refusing(candidate),
    };
    let mut before = current_vote();
    if !is_dead(before) {
        return None;
    }

    // Groups start with different voters, so that the new leaders are spread.
    let mut voters = core.voters();
    voters.retain(|voter| *voter != before.leader_id.node_id && !core.peers.is_refusing(*voter));
    let position = voters.iter().position(|voter| *voter == core.node.0)?;
    let turn = (position + core.id.0 as usize) % voters.len();

    let until = Instant::now() + Duration::from_millis(core.tuning.election_max_ms);
    let mut pause = FIRST_PAUSE + STAGGER * turn as u32;
    let mut election_time = ELECTION_TIME;
    while Instant::now() < until {
        if is_dead(before) {
            // A transfer to another node only ends the lease.
            let end_lease = TransferLeaderRequest::new(before, before.leader_id.node_id, None);
            raft.handle_transfer_leader(end_lease).await.ok()?.ok()?;
        }
        sleep(pause).await;

        pause = STAGGER * voters.len() as u32;
        let vote = current_vote();
        if vote == before && (is_dead(vote) || !vote.committed) {
            raft.trigger().elect(true).await.ok()?;
        } else if !vote.committed {
            pause = election_time;
            election_time *= 2;
        }
        before = vote;
    }
    Some(())
}
