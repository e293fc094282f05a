//! Moves leaders off this node if others are fitter, and otherwise balances them over the nodes.
//! Balancing makes one transfer at a time. It pauses while a data node is down, while the target
//! is slow, catches up or was recently unfit, and after a failure.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::{GroupId, NodeId};
use futures::future::join_all;
use tokio::time::{Instant, MissedTickBehavior, interval};

use super::duties::Duties;
use super::standings::Standings;
use crate::error::TransferError;
use crate::group::Group;
use crate::group::core::GroupCore;
use crate::log::Log;
use crate::peers::PeerClient;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The pause after a failure doubles, up to this.
const BACKOFF_MAX: Duration = Duration::from_secs(60);
const ALIVE: Duration = Duration::from_millis(2500);

/// Runs until the node stops. A `spread_after` of zero disables balancing, but an unfit node
/// still yields.
pub async fn run(
    groups: Vec<Arc<GroupCore>>,
    peers: Arc<PeerClient>,
    log: Log,
    spread_after: Duration,
) {
    let mut ticks = interval(POLL_INTERVAL);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut backoff = POLL_INTERVAL;
    let mut next_at = Instant::now();
    let mut standings = Standings::default();
    let mut duties = Duties::default();
    let own = peers.identity().node;
    for round in 0..=usize::MAX {
        ticks.tick().await;
        let book = peers.book().current();
        let mut ranks = peers.fitness(&log);
        ranks.retain(|node, _| !book.is_front(*node));
        standings.update(own, &ranks, peers.unresponsive_minority());
        duties.update(&peers.duties(), &ranks);
        *peers.outranked.lock() = standings.outranked();
        let is_eligible = |group, voter| {
            // A log that refuses entries cannot wait.
            !log.writable()
                || standings.yields_to(voter)
                || (standings.is_trusted(voter) && duties.favours(group, own, voter))
        };
        hand_over(&groups, round, is_eligible).await;

        if Instant::now() >= next_at
            && let Some((core, to)) = first_misplaced_group(&groups, &peers, &duties, spread_after)
            && standings.is_trusted(NodeId(to))
        {
            if transfer(core, to).await.is_ok() {
                backoff = POLL_INTERVAL;
            } else {
                backoff = BACKOFF_MAX.min(backoff * 2);
                next_at = Instant::now() + backoff;
            }
        }
    }
}

/// Transfers the groups that this node leads to eligible voters, all at once, so that one that
/// fails delays no other. Each `round` tries another of the equally fit voters.
pub async fn hand_over(
    groups: &[Arc<GroupCore>],
    round: usize,
    is_eligible: impl Fn(GroupId, NodeId) -> bool,
) {
    let mut transfers = Vec::new();
    for core in groups.iter().filter(|core| core.leadership().is_leader) {
        let successors = successors(core, |voter| is_eligible(core.id, voter));
        let turn = (core.id.0 as usize + round) % successors.len().max(1);
        transfers.extend(successors.get(turn).map(|to| transfer(core, *to)));
    }
    join_all(transfers).await;
}

async fn transfer(core: &Arc<GroupCore>, to: u64) -> Result<(), TransferError> {
    let result = Group { core: core.clone() }.transfer_leader(NodeId(to)).await;
    match &result {
        Ok(()) => tracing::info!(group = %core.id, to, "leadership transferred"),
        Err(error) => tracing::info!(group = %core.id, to, %error, "leadership transfer failed"),
    }
    result
}

/// The first group of the cluster that is not led by its preferred leader, and that leader. `None`
/// if another node has to act: all nodes see the same first group, and only its current leader
/// acts.
fn first_misplaced_group<'a>(
    groups: &'a [Arc<GroupCore>],
    peers: &PeerClient,
    duties: &Duties,
    spread_after: Duration,
) -> Option<(&'a Arc<GroupCore>, u64)> {
    if spread_after.is_zero()
        || peers.other_data_nodes().into_iter().any(|peer| {
            peers.health(peer.0, ALIVE).is_none_or(|health| !health.fitness.is_writable)
        })
    {
        return None;
    }
    if groups
        .iter()
        .any(|core| core.leadership().leader.is_none() || core.leadership_age() < spread_after)
    {
        return None;
    }

    let misled = |core: &Arc<GroupCore>| {
        let wanted = core.preferred_leader().filter(|node| duties.allows(core.id, NodeId(*node)));
        wanted.filter(|wanted| core.leadership().leader != Some(NodeId(*wanted)))
    };
    let (first, wanted) = groups.iter().find_map(|core| Some((core, misled(core)?)))?;
    // A leader needs the other groups too, and its link must have room for its own entries.
    let is_current = peers.health(wanted, ALIVE).is_some_and(|health| !health.is_behind);
    let is_ready = is_current && !peers.is_slow(wanted);
    (first.leadership().is_leader && !first.is_balancing_paused() && is_ready)
        .then_some((first, wanted))
}

/// The fittest of the eligible voters that can take a group over. Nodes that cannot write do not
/// vote. So if there are too many of them, the group stays here, or it would have no leader at all.
pub fn successors(core: &GroupCore, is_eligible: impl Fn(NodeId) -> bool) -> Vec<u64> {
    let voters = core.voters();
    let health = |voter: &u64| Some((*voter, core.peers.health(*voter, ALIVE)?));
    let mut able: Vec<_> = voters.iter().filter_map(health).collect();
    able.retain(|(_, health)| health.fitness.is_writable);
    if able.len() + usize::from(core.peers.own_fitness(&core.log).is_writable) <= voters.len() / 2 {
        return Vec::new();
    }

    able.retain(|(voter, _)| is_eligible(NodeId(*voter)));
    let ranks: Vec<_> = able.iter().map(|(_, health)| health.fitness).collect();
    let is_exceeded = |rank| ranks.iter().any(|other| other.exceeds(rank));
    able.retain(|(_, health)| !is_exceeded(health.fitness));
    core.peers.without_slow(able.into_iter().map(|(voter, _)| voter).collect())
}
