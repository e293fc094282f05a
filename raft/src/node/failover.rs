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
use crate::peers::PeerClient;

/// Time for the other followers to notice the refusal too.
const FIRST_PAUSE: Duration = Duration::from_millis(10);
/// Followers stand one after the other, because the first may lack entries.
const STAGGER: Duration = Duration::from_millis(50);

/// Runs until the node stops.
pub async fn run(groups: Vec<Arc<GroupCore>>, peers: Arc<PeerClient>) {
    let mut refusing = peers.refusing();
    while refusing.changed().await.is_ok() {
        join_all(groups.iter().map(|core| replace_leader(core))).await;
    }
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

/// Stands for election while the leader refuses connections, until the ordinary timeout takes over.
async fn replace_leader(core: &GroupCore) -> Option<()> {
    let raft = core.raft()?;
    let metrics = raft.server_metrics();
    let vote = metrics.borrow_watched().vote;
    let leader = core.leadership().leader?.0;
    let is_dead = || core.peers.is_refusing(leader) && metrics.borrow_watched().vote == vote;
    let voters: Vec<u64> =
        core.voters().into_iter().filter(|voter| !core.peers.is_refusing(*voter)).collect();

    // Groups start with different voters, so that the new leaders are spread.
    let turn = (voters.iter().position(|voter| *voter == core.node.0).filter(|_| is_dead())?
        + core.id.0 as usize)
        % voters.len();
    // A transfer to another node only ends the lease.
    raft.handle_transfer_leader(TransferLeaderRequest::new(vote, leader, None)).await.ok()?.ok()?;
    let until = Instant::now() + Duration::from_millis(core.tuning.election_max_ms);
    sleep(FIRST_PAUSE + STAGGER * turn as u32).await;
    while is_dead() && Instant::now() < until {
        raft.trigger().elect(true).await.ok()?;
        sleep(STAGGER * voters.len() as u32).await;
    }
    Some(())
}
