//! The leader freezes while the provider authorizes a payment that a follower has sent. The buyer
//! only waits, as the shop's page does. The follower knows the provider's response, so the sale
//! must not be left to the payment worker, which would wait for the request.

use std::time::Duration;

use boxoffice_ledger::ids::{Slot, UserId};
use boxoffice_ledger::model::plan::SeatIndex;
use tokio::time::{sleep, timeout};

use crate::sim::client::fresh_request;
use crate::sim::history::{Done, Intent, Op};
use crate::sim::provider::State;
use crate::sim::rng::Rng;
use crate::sim::stage::{self, send};
use crate::sim::world::World;

/// Less than the ten seconds after which the payment worker takes over from a request.
const CAPTURE_MAX: Duration = Duration::from_secs(8);
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// Stages it. All nodes must be running. `None` if a step before the payment did not succeed.
pub async fn run(world: &World) -> Option<()> {
    let rng = Rng::new(world.options.seed, "lost confirmation");
    world.provider.set_faults(0, 0);
    let event = stage::try_one_seat(world, "frozen leader", 5_000).await?;
    let group = world.event_group(event);
    let leader = world.leader(group)?;
    let replicas = Some(world.data_nodes(group)).filter(|nodes| nodes.len() >= 3)?;
    let follower = replicas.into_iter().find(|node| *node != leader)?;
    let user = UserId::new(0, Slot::new(5), u128::from(rng.next()));
    let intend =
        |op| Intent { user, request: fresh_request(&rng), op, invoked_us: world.trace.now_us() };
    let hold = intend(Op::Hold(event, vec![SeatIndex(0)], None));
    let Done::Hold(held) = send(world, &rng, follower, &hold).await?.ok()? else { return None };

    let reaches = async |state: State| {
        let has_reached = || {
            let books = world.provider.books();
            books.iter().any(|one| one.charge.origin.event == event && one.state == state)
        };
        while !has_reached() {
            sleep(POLL_INTERVAL).await;
        }
    };
    let freeze = async {
        timeout(CAPTURE_MAX, reaches(State::Authorized)).await.ok()?;
        world.trace.log(|| format!("node {leader} freezes during a payment at node {follower}"));
        world.set_frozen(leader, true);
        if timeout(CAPTURE_MAX, reaches(State::Captured)).await.is_err() {
            let detail = format!("node {follower} did not record the provider's response");
            world.trace.violation("late_confirmation", detail);
        }
        world.set_frozen(leader, false);
        Some(())
    };
    let pay = intend(Op::Pay(event, held.hold));
    tokio::join!(biased; send(world, &rng, follower, &pay), freeze).1
}
