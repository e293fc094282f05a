//! Archives the events of a group when they are due, and brings back those that have a new date.
//! Runs on the group's leader.

use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{Context, Failure};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::EventId;

use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context, leads};

const EVERY: Duration = Duration::from_secs(10);
/// All stubs are compared with the catalog in every sixth round. The request that changes a date
/// usually brings its event back itself.
const ROUNDS_PER_COMPARISON: u32 = 6;
/// The time for one event.
const TIMEOUT: Duration = Duration::from_secs(60);
/// A group that commits more entries than this in a [`PAUSE`] is busy, and archiving waits.
const BUSY_ENTRIES: u64 = 50;

pub async fn run(service: Arc<Service>, group: GroupId) {
    for round in 0..=u32::MAX {
        tokio::time::sleep(EVERY).await;
        if leads(&service, group) {
            recall_wanted(&service, group, round.is_multiple_of(ROUNDS_PER_COMPARISON)).await;
            archive_due(&service, group).await;
        }
    }
}

/// Completes the recalls that a request has begun. With `compare`, also recalls the events with a
/// new date.
async fn recall_wanted(service: &Service, group: GroupId, compare: bool) {
    let Some(stubs) = service.replicas.events.get(&group).map(|seats| seats.read().stubs().clone())
    else {
        return;
    };
    let mut wanted: Vec<EventId> = stubs.recalls().collect();
    if compare {
        wanted.extend(
            stubs.all().filter(|stub| service.is_running_again(stub)).map(|stub| stub.event),
        );
    }

    for event in wanted {
        let work = async {
            let recalled = service.recall(long_context(), event).await;
            recalled.map_err(|failure| failed(service, failure))
        };
        let _ = service.run_item(Worker::Archiving, event, work).await;
    }
}

async fn archive_due(service: &Service, group: GroupId) {
    for event in service.due_for_archive(group) {
        wait_until_quiet(service, group).await;
        if !leads(service, group) {
            return;
        }
        let work = async {
            match service.archive_event(long_context(), event).await {
                Ok(_) => {}
                Err(Failure::Rejected(rejection, _)) => {
                    tracing::debug!(%event, ?rejection, "event not archived yet")
                }
                Err(failure) => {
                    // Usually a node is down or full, and the next event would fail too.
                    tokio::time::sleep(EVERY).await;
                    return Err(failed(service, failure));
                }
            }
            Ok(())
        };
        let _ = service.run_item(Worker::Archiving, event, work).await;
    }
}

fn failed(service: &Service, failure: Failure) -> Failed {
    service.past_events.count_failure();
    failure.into()
}

/// Somebody waits for each recall, so those go on meanwhile.
async fn wait_until_quiet(service: &Service, group: GroupId) {
    let Some(handle) = service.groups.get(&group) else { return };
    while leads(service, group) {
        recall_wanted(service, group, false).await;
        let before = handle.applied();
        tokio::time::sleep(PAUSE).await;
        if handle.applied().saturating_sub(before) <= BUSY_ENTRIES {
            return;
        }
    }
}

fn long_context() -> Context {
    Context { deadline: Instant::now() + TIMEOUT, ..context() }
}
