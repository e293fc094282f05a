//! A crowd that waits in a queue during a lasting fault. The cluster is nearly idle, so the queue
//! has no reason to slow down.

use std::time::Duration;

use boxoffice_api::backend::Freshness;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::model::queue::{QueueTerms, people_before};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Timestamp;
use futures::future::join_all;

use crate::sim::client::context;
use crate::sim::rng::Rng;
use crate::sim::stage;
use crate::sim::world::World;

/// The turns a second that the queue is set to.
const RATE: u32 = 10;
/// More than get their turn before the fault ends.
const PEOPLE: u32 = 100 * RATE;
/// Enough that neither they nor the people inside limit the rate.
const SEATS: u32 = 30 * RATE;

pub struct Crowd {
    event: EventId,
}

impl Crowd {
    /// Opens a queue in this group, and fills it.
    pub async fn gather(world: &World, group: GroupId) -> Self {
        let mut attempt = 0;
        let event = loop {
            let event =
                stage::put_on_sale(world, &format!("crowd {attempt}"), 1, SEATS, 0).await[0];
            if world.event_group(event) == group {
                break event;
            }
            attempt += 1;
        };
        let terms = QueueTerms { active_max: SEATS, rate_max: RATE, ..stage::terms(Timestamp(0)) };
        stage::create_queue(world, event, terms).await;

        let rng = &Rng::new(world.options.seed, "crowd");
        let join = |number: u32| {
            stage::retry_on_replica(world, group, move |backend| {
                let cx = context(rng, Freshness::Local);
                async move { backend.join_queue(cx, event, PersonId(number.into())).await }
            })
        };
        join_all((1..=PEOPLE).map(join)).await;
        Self { event }
    }

    /// Watches the queue for this time.
    ///
    /// # Errors
    /// If it admits less than half of its rate.
    pub async fn check_rate(&self, world: &World, time: Duration) -> anyhow::Result<()> {
        let before = self.turns(world);
        tokio::time::sleep(time).await;
        let rate = self.turns(world).saturating_sub(before) as f64 / time.as_secs_f64();
        world.trace.log(|| format!("the queue admits {rate:.1} of {RATE} people a second"));
        anyhow::ensure!(rate * 2.0 >= f64::from(RATE), "{rate:.1} of {RATE} turns a second");
        Ok(())
    }

    /// The people whose turn has come, by the replica that is furthest.
    fn turns(&self, world: &World) -> u64 {
        let turns = |ledger: &SeatLedger| {
            let queue = ledger.event(self.event)?.queue()?;
            Some(people_before(queue.threshold(), queue.distinct()))
        };
        let group = world.event_group(self.event);
        let of_node = |node| world.inspect(node, |live| live.seats(group, turns))??;
        world.up().into_iter().filter_map(of_node).max().unwrap_or(0)
    }
}
