//! Replaces a leader whose process has died, without waiting for the election timeout.
//!
//! A follower whose connections to the leader are refused ends its own lease, and asks for
//! pre-votes. It wins only if a majority has seen the same, so one mistaken follower changes
//! nothing. Safety does not depend on the lease, because every read asks a quorum.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use openraft::async_runtime::WatchReceiver;
use openraft::raft::TransferLeaderRequest;
use tokio::time::{Instant, sleep};

use crate::group::core::GroupCore;
use crate::types::RaftVote;

/// Time for the other followers to notice the refusal too.
const FIRST_PAUSE: Duration = Duration::from_millis(10);
/// Followers stand one after the other, because the first may lack entries.
const STAGGER: Duration = Duration::from_millis(50);
/// Time for an election to store its votes before the next one may interrupt it. It doubles with
/// each election, so that a slow disk gets enough.
const ELECTION_TIME: Duration = Duration::from_millis(300);

/// Runs until the node stops.
pub async fn run(groups: Vec<Arc<GroupCore>>) {
    join_all(groups.iter().map(|core| watch_leader(core))).await;
}

/// Whether this node must deny a pre-vote. openraft does not renew a lease that was ended, so a
/// follower that was mistaken once would otherwise support every later candidate of this term.
pub fn follows_live_leader(core: &GroupCore) -> bool {
    let leadership = core.leadership();
    let timeout = Duration::from_millis(core.tuning.election_min_ms);
    let is_reachable = !leadership.is_leader
        && leadership.leader.is_some_and(|leader| !core.peers.is_refusing(leader.0));
    is_reachable && core.contact_age().is_some_and(|age| age < timeout)
}

/// The last messages of a dead node can arrive after its first refusal, so either may come first.
async fn watch_leader(core: &GroupCore) -> Option<()> {
    let mut refusing = core.peers.refusing();
    let mut leadership = core.watch_leadership();
    loop {
        tokio::select! {
            biased;
            changed = refusing.changed() => changed.ok()?,
            changed = leadership.changed() => changed.ok()?,
        }
        replace_leader(core).await;
    }
}

/// Stands for election if the leader or candidate that has this node's vote refuses connections.
/// Goes on until the ordinary timeout takes over, also after an election: a late candidate can
/// depose the winner, and then lack the entries to win itself.
async fn replace_leader(core: &GroupCore) -> Option<()> {
    let raft = core.raft()?;
    let metrics = raft.server_metrics();
    let current_vote = || metrics.borrow_watched().vote;
    let is_dead = |vote: RaftVote| core.peers.is_refusing(vote.leader_id.node_id);
    if !is_dead(current_vote()) {
        return None;
    }

    // Groups start with different voters, so that the new leaders are spread.
    let voters: Vec<u64> =
        core.voters().into_iter().filter(|voter| !core.peers.is_refusing(*voter)).collect();
    let position = voters.iter().position(|voter| *voter == core.node.0)?;
    let turn = (position + core.id.0 as usize) % voters.len();

    let until = Instant::now() + Duration::from_millis(core.tuning.election_max_ms);
    let mut pause = FIRST_PAUSE + STAGGER * turn as u32;
    let mut election_time = ELECTION_TIME;
    let mut before = current_vote();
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
