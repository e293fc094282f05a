//! Sends the steps that the ledger plans between bundles and their dates. Runs on the leader of the
//! group that plans them, and also on standby: no step has an effect outside the cluster.
//!
//! Each pair of events has one step in flight, and no round waits for its steps. So a date that is
//! down delays no other.

use std::collections::BTreeSet;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::BundleAction;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::{BundleStep, SeatLedger};
use boxoffice_ledger::states::SaleState;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use tokio::time::{sleep, sleep_until};

use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, leads, wait_for_work, write};

/// Minimum time between two rounds, so that the orders of a rush share their commands. After a
/// quiet period, the first order is sent at once.
const ROUND_INTERVAL: Duration = Duration::from_millis(100);

pub async fn run(service: Arc<Service>, group: GroupId) {
    let Some(waker) = service.feed.wakers(group).map(|wakers| &wakers.bundles) else { return };
    let mut running = FuturesUnordered::new();
    let mut busy = BTreeSet::new();
    loop {
        let steps = plan(&service, group);
        if steps.is_none() && running.is_empty() {
            // Without bundles, sales do not wake this worker.
            sleep(PAUSE).await;
            continue;
        }
        for step in steps.into_iter().flatten() {
            let pair = (step.source, step.target);
            if busy.insert(pair) {
                running.push(attempt(&service, step).map(move |()| pair));
            }
        }

        let mut next_round = pin!(sleep(ROUND_INTERVAL).then(|()| wait_for_work(Some(waker))));
        loop {
            tokio::select! {
                biased;
                Some(pair) = running.next() => {
                    busy.remove(&pair);
                    waker.notify_one();
                }
                () = &mut next_round => break,
            }
        }
    }
}

/// The steps that are due; `None` if this node does not lead the group, or no event there has any
/// left.
fn plan(service: &Service, group: GroupId) -> Option<Vec<BundleStep>> {
    let level = service.cluster_level();
    let ledger = service.replicas.events.get(&group).filter(|_| leads(service, group))?.read();
    ledger.bundle_events().next()?;
    let steps = ledger.bundle_events().filter_map(|sale| {
        // A stop cannot be undone, so clocks that jump ahead must not cause one. A downtime looks
        // the same, so staff can skip the wait by closing the sale.
        let is_closed = sale.state() == SaleState::Closed;
        let clock = if is_closed { service.clock() } else { service.retention_clock() };
        service.compute_item(Worker::Bundles, sale.id(), || sale.bundle_steps(clock, level))
    });
    Some(steps.flatten().collect())
}

/// Returns when the pair's next step can be planned: after a failure, at the end of the back-off.
async fn attempt(service: &Service, step: BundleStep) {
    let BundleStep { source, target, .. } = step;
    let id = match step.action {
        BundleAction::Stop => format!("the end of bundle {source}"),
        BundleAction::ReportShortage { bundle } => format!("places of {source} lent to {bundle}"),
        BundleAction::DateCancelled { .. } => format!("cancelled date {source} of bundle {target}"),
        BundleAction::DateBlocked { .. } => format!("blocks of date {source} in bundle {target}"),
        _ => format!("date {target} of bundle {source}"),
    };
    if let Err(retry) = service.run_item(Worker::Bundles, id, send(service, &step)).await {
        sleep_until(retry.at).await;
    }
}

/// A repeat also goes through the target's log. So the follow-up always has a later timestamp than
/// the effect that it records, and no restore keeps it without that effect.
async fn send(service: &Service, step: &BundleStep) -> Result<(), Failed> {
    let [source, target] = [step.source, step.target].map(|event| service.event_group(event));
    let applied = write::<SeatLedger>(service, target, &step.command()).await?;
    if let Some(follow_up) = step.follow_up(&applied.outcome).map_err(refused)? {
        write::<SeatLedger>(service, source, &follow_up).await?.check()?;
    }
    Ok(())
}

/// Buyers may be waiting for tickets, so a refused step is retried within seconds.
fn refused(rejection: Rejection) -> Failed {
    Failed::outage(match rejection {
        Rejection::NotFound { .. } => "its sale is not set up yet".to_owned(),
        Rejection::WrongState { detail } => detail,
        other => format!("its group refused the step: {other:?}"),
    })
}
