//! A ticket is delivered while two shards disagree about the time. Its order, its delivery and the
//! acknowledgement must still get their timestamps in this order, which `cuts` checks. Random
//! faults rarely leave a difference of more than the delay of a call, so it is staged after they
//! are over.
//!
//! If half of the clocks are ahead, a node keeps any time between the two halves. It moves to the
//! later one only while it hears mostly clocks that are ahead.

use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::ids::{Slot, UserId};
use boxoffice_ledger::model::plan::SeatIndex;
use tokio::time::sleep;

use crate::sim::client::{fresh_request, settle};
use crate::sim::history::{Done, History, Intent, Op};
use crate::sim::rng::Rng;
use crate::sim::stage;
use crate::sim::world::World;

/// How far the clocks of one shard are ahead, in microseconds. Nodes would follow a time that is
/// half a second ahead.
const AHEAD_US: u64 = 400_000;
/// A node forgets a peer's clock after five seconds. Its time then gains 50 ms per second.
const APART: Duration = Duration::from_secs(8);
/// Attempts of a write.
const TRIES: u32 = 50;

/// Stages it. All nodes of two shards must be running. `None` if a step did not succeed.
pub async fn run(world: &World, history: &History) -> Option<()> {
    let rng = Rng::new(world.options.seed, "skew");
    let event = *stage::put_on_sale(world, "between shards", 1, 1, 0).await.first()?;
    let sellers = world.data_nodes(world.event_group(event));
    let mut users = (0..2).map(|slot| UserId::new(0, Slot::new(slot), u128::from(rng.next())));
    let user = users.find(|user| world.data_nodes(world.user_group(*user)) != sellers)?;
    let receivers = world.data_nodes(world.user_group(user));
    // Only the time in the reply orders the acknowledgement after the delivery, and only that in
    // the call the delivery after the order.
    let (ahead, behind) =
        if rng.per_mille(700) { (receivers, sellers) } else { (sellers, receivers) };
    drift_apart(world, &ahead, &behind).await?;

    let intend =
        |op| Intent { user, request: fresh_request(&rng), op, invoked_us: world.trace.now_us() };
    let Done::Hold(held) =
        settle(world, history, &rng, &intend(Op::Hold(event, vec![SeatIndex(0)], None)), TRIES)
            .await?
    else {
        return None;
    };
    settle(world, history, &rng, &intend(Op::Pay(event, held.hold)), TRIES).await?;
    let is_delivered = |node: &u64| {
        world
            .inspect(*node, |live| {
                live.seats(world.event_group(event), |ledger| ledger.outbox_targets().is_empty())
            })
            .flatten()
    };
    while world.up().iter().any(|node| is_delivered(node) == Some(false)) {
        sleep(Duration::from_millis(100)).await;
    }
    Some(())
}

/// Moves the cluster time of some nodes ahead of that of the others.
async fn drift_apart(world: &World, ahead: &[u64], behind: &[u64]) -> Option<()> {
    let time_of = |node: &u64| {
        world
            .inspect(*node, |live| live.raft().group(CATALOG).map(|catalog| catalog.now_us()))
            .flatten()
    };
    let now_us = behind.iter().filter_map(time_of).max()?;
    behind.iter().for_each(|node| world.clocks[node].show(now_us));
    ahead.iter().for_each(|node| world.clocks[node].show(now_us + AHEAD_US));
    for (one, other) in
        ahead.iter().flat_map(|one| behind.iter().skip(1).map(move |other| (*one, *other)))
    {
        world.net.cut(one, other);
        world.net.cut(other, one);
    }
    sleep(APART).await;
    world.net.heal(true);
    let apart_ms = time_of(ahead.first()?)?.saturating_sub(time_of(behind.first()?)?) / 1000;
    world.trace.log(|| format!("nodes {ahead:?} are {apart_ms} ms ahead of nodes {behind:?}"));
    Some(())
}
