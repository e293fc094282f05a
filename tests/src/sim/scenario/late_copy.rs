//! A hold is refused without a log entry, because the event is sold out. The seat comes back, and a
//! copy of the hold reaches a node that has seen none of this. It must be refused too. Random
//! faults rarely produce this order, so it is staged after they are over.

use boxoffice_api::backend::{Failure, Freshness};
use boxoffice_ledger::ids::{Slot, UserId};
use boxoffice_ledger::model::plan::SeatIndex;

use crate::sim::client::{context, fresh_request};
use crate::sim::history::{Done, Intent, Op};
use crate::sim::rng::Rng;
use crate::sim::stage::{self, send};
use crate::sim::world::World;

/// Stages it. All nodes must be running. `None` if a step did not succeed, for example because the
/// leader changed.
pub async fn run(world: &World) -> Option<()> {
    let rng = Rng::new(world.options.seed, "late copy");
    let event = stage::try_one_seat(world, "sold out", 0).await?;
    let group = world.event_group(event);
    let leader = world.leader(group)?;
    let behind = world.up_with(group).into_iter().find(|node| *node != leader)?;
    let cx = context(&rng, Freshness::Linearizable);
    let round = world
        .ask(behind, |backend| async move { backend.seat_map(cx, event).await })
        .await?
        .ok()?
        .value
        .round;
    let buyer = || Intent {
        user: UserId::new(0, Slot::new(5), u128::from(rng.next())),
        request: fresh_request(&rng),
        op: Op::Hold(event, vec![SeatIndex(0)], round),
        invoked_us: world.trace.now_us(),
    };
    let first = buyer();
    let second = buyer();
    let late = buyer();

    world.trace.log(|| format!("an event sells out while node {behind} hears nothing"));
    world.net.cut(leader, behind);
    let Done::Hold(held) = send(world, &rng, leader, &first).await?.ok()? else { return None };
    // This one ends the sale round.
    send(world, &rng, leader, &second).await?.err()?;
    send(world, &rng, leader, &late)
        .await?
        .err()
        .filter(|failure| matches!(failure, Failure::Rejected(..)))?;
    send(
        world,
        &rng,
        leader,
        &Intent { request: fresh_request(&rng), op: Op::Release(event, held.hold), ..first },
    )
    .await?
    .ok()?;
    world.net.heal(true);
    if send(world, &rng, behind, &late).await?.is_ok() {
        world.trace.violation(
            "refused_hold_succeeded",
            format!("a copy was refused, and a later one succeeded: {late:?}"),
        );
    }
    Some(())
}
