//! Proposes the steps of queues that are due: the watch over the last minute of early joining, the
//! close, the draw, and one step of the admission per second, unless it is idle. Also tells waiting
//! lists that the end of their sale was moved. Runs on the leader of each event group. The ledger
//! checks that a step is due, so proposing it twice changes nothing.

use std::sync::Arc;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::QueueCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::seats::{EventSale, QueueStep, SeatLedger};
use boxoffice_ledger::time::{Now, Timestamp};
use boxoffice_raft::histogram::Durations;

use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context, leads};

/// If more than one percent of the commits take longer, fewer people are let in.
const SLOW_US: u64 = 50_000;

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
    let mut commits = (0, 0);
    let mut payments = service.payments.pacer().limited();
    loop {
        tokio::time::sleep(PAUSE).await;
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
        let before = (commits, payments);
        let status = handle.status();
        commits = slow_of(&status.batches);
        payments = service.payments.pacer().limited();
        // The payment provider may accept fewer payments than people want to make.
        let is_slow = is_slow(before.0, commits)
            || payments != before.1
            || service.has_payment_backlog(group);
        for (event, due) in due {
            let id = format!("{event} at {due:?}");
            let work = carry_out(&service, event, due, is_slow, status.term);
            let _ = service.run_item(Worker::QueueSteps, id, work).await;
        }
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
    is_slow: bool,
    term: u64,
) -> Result<(), Failed> {
    let command = match due {
        Due::Restored => {
            QueueCommand::Restored { event, commitment: service.next_commitment(event)? }
        }
        Due::Step(QueueStep::Watch) => QueueCommand::Watch { event, term },
        Due::Step(QueueStep::Close) => QueueCommand::Close { event },
        Due::Step(QueueStep::Draw) => service.draw_command(event, None).await?,
        Due::Step(QueueStep::Admit) => QueueCommand::Admit { event, is_slow },
        Due::SalesEnd(_) => QueueCommand::SalesEnd { event, at: service.sale_end(event) },
    };
    service.queue_write(context(), None, command).await?;
    Ok(())
}

/// The number of slow commits so far, and of all.
fn slow_of(commits: &Durations) -> (u64, u64) {
    let slow = commits
        .steps
        .iter()
        .filter(|(upper_us, _)| *upper_us > SLOW_US)
        .map(|(_, count)| count)
        .sum();
    (slow, commits.count())
}

fn is_slow(before: (u64, u64), now: (u64, u64)) -> bool {
    now.0.saturating_sub(before.0) * 100 > now.1.saturating_sub(before.1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn more_than_one_percent_of_slow_commits_are_too_many() {
        let durations = |steps: &[(u64, u64)]| Durations { sum_us: 0, steps: steps.to_vec() };
        let before = slow_of(&durations(&[(1_000, 50), (60_000, 10)]));
        assert_eq!(before, (10, 60));
        assert!(!is_slow(before, before));
        assert!(!is_slow(before, slow_of(&durations(&[(1_000, 149), (60_000, 11)]))));
        assert!(is_slow(before, slow_of(&durations(&[(1_000, 148), (60_000, 11)]))));
    }
}
