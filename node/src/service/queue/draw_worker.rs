//! Performs the draws of queues that wait for a value of drand, on the leader of the event's group.
//! If no server has the value, the draw waits, and staff can enter its signature. This is separate
//! from the other steps of queues, because a request can take seconds.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::queue::drand;
use boxoffice_ledger::seats::{EventSale, QueueStep, SeatLedger};
use boxoffice_ledger::time::{Millis, Now};

use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{Worker, context, leads};

/// The pause between two looks at the queues. drand publishes a value as often.
const ROUND_PAUSE: Duration = Duration::from_secs(3);

/// How long it takes until the servers have a new value.
const PUBLICATION: Millis = Millis::from_secs(2);

pub async fn run(service: Arc<Service>) {
    if !service.queue.beacon.is_enabled() {
        return;
    }
    loop {
        tokio::time::sleep(ROUND_PAUSE).await;
        for (event, round) in due(&service) {
            let _ = service.run_item(Worker::Draws, event, draw(&service, event, round)).await;
        }
    }
}

/// The events whose draw waits for a round that is published, if this node leads their groups.
fn due(service: &Service) -> Vec<(EventId, u64)> {
    let groups = service.replicas.events.iter().filter(|(group, _)| leads(service, **group));
    let mut due: Vec<_> = groups
        .flat_map(|(group, replica)| due_in(&replica.read(), service.times(*group)))
        .collect();
    due.retain(|(event, _)| !service.is_over(*event));
    due
}

fn due_in(ledger: &SeatLedger, now: Now) -> Vec<(EventId, u64)> {
    let due = |sale: &EventSale| {
        let queue = sale.queue().filter(|_| sale.queue_step(now) == Some(QueueStep::Draw))?;
        let round = drand::round(queue.closing().filter(|_| queue.terms().beacon.is_some())?.at);
        (drand::published(round).plus(PUBLICATION) <= now.clock).then_some((sale.id(), round))
    };
    ledger.watched_events().filter_map(due).collect()
}

async fn draw(service: &Service, event: EventId, round: u64) -> Result<(), Failed> {
    let signature = service.queue.beacon.signature(round).await.map_err(|error| {
        Failed::outage(format!("failed to fetch round {round} of drand, the draw waits: {error:#}"))
    })?;
    let command = service.draw_command(event, Some(signature)).await?;
    service.queue_write(context(), None, command).await?;
    Ok(())
}
