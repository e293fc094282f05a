//! Proposes the steps of queues that are due: the watch over the last minute of early joining, the
//! close, the draw, and one step of the admission per second, unless it is idle. Also tells waiting
//! lists that the end of their sale was moved. Runs on the leader of each event group. The ledger
//! checks that a step is due, so proposing it twice changes nothing.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::QueueCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::queue::Brake;
use boxoffice_ledger::seats::{EventSale, QueueStep, SeatLedger};
use boxoffice_ledger::time::{Now, Timestamp};
use boxoffice_raft::group::status::GroupStatus;
use boxoffice_raft::histogram::Durations;
use futures::{FutureExt, StreamExt, stream};
use tokio::time::{Instant, MissedTickBehavior, interval_at};

use crate::payments::pacer::Limited;
use crate::process::scheduling;
use crate::queue::overload::{OverloadDetector, Second};
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context, leads};

/// Two ticks of the worker, even if the first was late.
const READING_INTERVAL_MIN: Duration = Duration::from_millis(750);
const STEPS_IN_FLIGHT_MAX: usize = 64;

/// Decides whether the queues of a group must admit fewer people.
struct Brakes {
    last: Reading,
    detector: OverloadDetector,
    /// Whether a request met the provider's rate limit between the last two readings.
    was_provider_limiting: bool,
}

/// The counters of this node at one moment.
struct Reading {
    at: Instant,
    commits: Durations,
    commands: u64,
    payments: Limited,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Due {
    /// The cluster was restored, and the queue does not know it yet.
    Restored,
    Step(QueueStep),
    /// The event has a waiting list, which knows this end of the sale.
    SalesEnd(Timestamp),
}

pub async fn run(service: Arc<Service>, group: GroupId) {
    let (Some(replica), Some(handle)) =
        (service.replicas.events.get(&group), service.groups.get(&group))
    else {
        return;
    };
    let mut brakes = Brakes::new(&service, &handle.status());
    // The time of a commit is part of the pause, or slow commits would cost steps.
    let mut ticks = interval_at(Instant::now() + PAUSE, PAUSE);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        ticks.tick().await;
        if !leads(&service, group) {
            continue;
        }
        let mut due = due(&service, &replica.read(), service.times(group), handle.incarnation());
        // The catalog knows when a sale ends.
        due.retain(|(event, due)| match due {
            Due::Restored => true,
            Due::Step(_) => !service.is_over(*event),
            Due::SalesEnd(known) => service
                .replicas
                .catalog
                .read()
                .event(*event)
                .is_some_and(|event| event.sales_end() != *known),
        });
        if due.is_empty() {
            continue;
        }
        let status = handle.status();
        brakes.update(&service, &status);
        let brake = brakes.applied(&service, group);
        // Together, the steps share a commit.
        let steps = stream::iter(due).for_each_concurrent(STEPS_IN_FLIGHT_MAX, |(event, due)| {
            let id = format!("{event} at {due:?}");
            let work = carry_out(&service, event, due, brake, status.term);
            service.run_item(Worker::QueueSteps, id, work).map(drop)
        });
        steps.await;
    }
}

fn due(service: &Service, ledger: &SeatLedger, now: Now, incarnation: u64) -> Vec<(EventId, Due)> {
    let due = |sale: &EventSale| {
        let queue = sale.queue()?;
        if queue.incarnation().number < incarnation {
            return Some((sale.id(), Due::Restored));
        }
        let step = sale.queue_step(now)?;
        // The draw takes place with the beacon's value: see `draw_worker.rs`, or staff enter it.
        let waits = step == QueueStep::Draw && queue.terms().beacon.is_some();
        let is_idle = step == QueueStep::Admit && sale.is_admission_idle();
        (!waits && !is_idle).then_some((sale.id(), Due::Step(step)))
    };
    let ends = ledger
        .watched_events()
        .filter_map(|sale| Some((sale.id(), Due::SalesEnd(sale.waitlist_end()?))));
    let queues = ledger.watched_events().filter(|sale| sale.queue().is_some());
    let steps = queues.filter_map(|sale| {
        service.compute_item(Worker::QueueSteps, sale.id(), || due(sale)).flatten()
    });
    steps.chain(ends).collect()
}

async fn carry_out(
    service: &Service,
    event: EventId,
    due: Due,
    brake: Option<Brake>,
    term: u64,
) -> Result<(), Failed> {
    let command = match due {
        Due::Restored => {
            QueueCommand::Restored { event, commitment: service.next_commitment(event)? }
        }
        Due::Step(QueueStep::Watch) => QueueCommand::Watch { event, term },
        Due::Step(QueueStep::Close) => QueueCommand::Close { event },
        Due::Step(QueueStep::Draw) => service.draw_command(event, None).await?,
        Due::Step(QueueStep::Admit) => {
            QueueCommand::Admit { event, is_slow: brake.is_some(), brake }
        }
        Due::SalesEnd(_) => QueueCommand::SalesEnd { event, at: service.sale_end(event) },
    };
    service.queue_write(context(), None, command).await?;
    Ok(())
}

impl Brakes {
    fn new(service: &Service, status: &GroupStatus) -> Self {
        Self {
            last: Reading::new(service, status),
            detector: OverloadDetector::default(),
            was_provider_limiting: false,
        }
    }

    /// Takes a new reading once a second, so that all queues of the group see each result.
    fn update(&mut self, service: &Service, status: &GroupStatus) {
        let elapsed = self.last.at.elapsed();
        if elapsed < READING_INTERVAL_MIN {
            return;
        }

        let now = Reading::new(service, status);
        let committed = now.commands.saturating_sub(self.last.commands);
        let commands = (committed as f64 / elapsed.as_secs_f64()) as u64 + status.waiting as u64;
        let commits = now.commits.since(&self.last.commits);
        let busy_for = scheduling::busy_for(now.at.into_std());
        if let Some(second) = Second::new(&commits, commands, busy_for) {
            self.detector.record(second);
        }
        self.was_provider_limiting = now.payments != self.last.payments;
        self.last = now;
    }

    /// An overload comes first, because it also delays payments.
    fn applied(&self, service: &Service, group: GroupId) -> Option<Brake> {
        if self.detector.is_overloaded() {
            return Some(Brake::Overload);
        }
        (self.was_provider_limiting || service.has_payment_backlog(group))
            .then_some(Brake::PaymentProvider)
    }
}

impl Reading {
    fn new(service: &Service, status: &GroupStatus) -> Self {
        Self {
            at: Instant::now(),
            commits: status.batches.clone(),
            commands: status.batched,
            payments: service.payments.pacer().limited(),
        }
    }
}
