//! Balances leaders over the nodes, and moves them off a node whose disk is full. There is one
//! transfer at a time. Balancing pauses while any node is unhealthy or the target is slow, and
//! after a failure.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use tokio::time::{Instant, MissedTickBehavior, interval};

use crate::group::Group;
use crate::group::core::GroupCore;
use crate::log::Log;
use crate::peers::PeerClient;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The pause after a failure doubles, up to this.
const BACKOFF_MAX: Duration = Duration::from_secs(60);
const ALIVE: Duration = Duration::from_millis(2500);

/// Runs until the node stops. A `spread_after` of zero disables balancing, but not the moves off a
/// full disk.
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
    loop {
        ticks.tick().await;
        if log.writable() && Instant::now() < next_at {
            continue;
        }
        let hand_over = if log.writable() {
            first_misplaced_group(&groups, &peers, spread_after)
        } else {
            group_to_hand_over(&groups, &peers)
        };
        let Some((core, to)) = hand_over else { continue };
        let group = Group { core: core.clone() };
        match group.transfer_leader(NodeId(to)).await {
            Ok(()) => {
                backoff = POLL_INTERVAL;
                tracing::info!(group = %core.id, to, "leadership transferred");
            }
            Err(error) => {
                backoff = BACKOFF_MAX.min(backoff * 2);
                next_at = Instant::now() + backoff;
                tracing::info!(group = %core.id, to, %error, "leadership transfer failed");
            }
        }
    }
}

/// The first group of the cluster that is not led by its preferred leader, and that leader. `None`
/// if another node has to act: all nodes see the same first group, and only its current leader
/// acts.
fn first_misplaced_group<'a>(
    groups: &'a [Arc<GroupCore>],
    peers: &PeerClient,
    spread_after: Duration,
) -> Option<(&'a Arc<GroupCore>, u64)> {
    if spread_after.is_zero()
        || peers
            .others()
            .any(|peer| peers.health(peer, ALIVE).is_none_or(|health| !health.writable))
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
        core.preferred_leader().filter(|wanted| core.leadership().leader != Some(NodeId(*wanted)))
    };
    let (first, wanted) = groups.iter().find_map(|core| Some((core, misled(core)?)))?;
    (first.leadership().is_leader && !first.is_balancing_paused() && !peers.is_slow(wanted))
        .then_some((first, wanted))
}

/// A group that this node leads, and a voter with room on its disk that can take it over. For a
/// node whose own disk is full. Nodes with a full disk do not vote. So if too many of them have
/// one, the group stays here, or it would have no leader at all.
pub fn group_to_hand_over<'a>(
    groups: &'a [Arc<GroupCore>],
    peers: &PeerClient,
) -> Option<(&'a Arc<GroupCore>, u64)> {
    let takes = |peer: &u64| peers.health(*peer, ALIVE).is_some_and(|health| health.writable);
    let led = groups.iter().filter(|core| core.leadership().is_leader && core.has_room());
    led.filter_map(|core| Some((core, core.voters().into_iter().find(takes)?))).next()
}
