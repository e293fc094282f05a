//! Background loops. Those of a group run on its leader only. Every step may run twice, such as during a change of leader: receivers
//! identify commands by a natural key, so a repeat changes nothing.

mod archive;
mod archive_files;
mod backups;
mod beacons;
mod catalog_news;
mod emails;
mod erasures;
mod first_admin;
mod guests;
mod indexer;
mod join_lists;
mod joins;
mod levels;
pub mod links;
mod media;
mod members;
mod new_replicas;
mod notices;
mod outbox;
mod payment_events;
mod payments;
mod pricing;
mod provisioning;
mod queues;
mod recovery;
mod summaries;
mod views;

pub use indexer::local_day;
mod webhooks;

use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Context, Freshness};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_cluster_config::vital;
use boxoffice_ledger::command::Mail;
use boxoffice_ledger::machine::Machine;
use tokio::task::{JoinError, JoinSet};

use crate::certificates;
use crate::service::{Applied, LinkRequest, Service};

/// The pause after a failure, and the polling interval without a notification.
const PAUSE: Duration = Duration::from_millis(500);

/// Starts all workers of this node. If one of them panics, the process ends.
pub fn start(service: &Arc<Service>, links: tokio::sync::mpsc::Receiver<LinkRequest>) {
    let mut workers = of_ledgers(service);
    workers.spawn(indexer::run(Arc::clone(service)));
    workers.spawn(media::run(Arc::clone(service)));
    workers.spawn(backups::run(Arc::clone(service)));
    workers.spawn(beacons::run(Arc::clone(service)));
    workers.spawn(first_admin::run(Arc::clone(service)));
    workers.spawn(certificates::watch(Arc::clone(&service.certificates)));
    workers.spawn(links::run(Arc::clone(service), links));
    for group in service.followable_groups().filter(|group| service.has_group(*group)) {
        workers.spawn(webhooks::run(Arc::clone(service), group));
    }
    for &group in service.users.keys() {
        workers.spawn(emails::run(Arc::clone(service), group));
        workers.spawn(erasures::resume(Arc::clone(service), group));
        workers.spawn(erasures::erase_guests(Arc::clone(service), group));
    }
    tokio::spawn(vital::task(pass_on_panics(workers)));
}

/// Starts the workers that only use ledgers, their files and the payment provider. They have no threads or connections of their own.
pub fn of_ledgers(service: &Arc<Service>) -> JoinSet<()> {
    let mut workers = JoinSet::new();
    workers.spawn(members::run(Arc::clone(service)));
    workers.spawn(levels::run(Arc::clone(service)));
    workers.spawn(crate::members::track_registry(Arc::clone(service)));
    workers.spawn(provisioning::run(Arc::clone(service)));
    workers.spawn(recovery::run(Arc::clone(service)));
    workers.spawn(payment_events::run(Arc::clone(service)));
    workers.spawn(catalog_news::run(Arc::clone(service)));
    workers.spawn(views::run(Arc::clone(service)));
    workers.spawn(join_lists::run(Arc::clone(service)));
    workers.spawn(archive_files::run(Arc::clone(service)));
    for &group in service.users.keys() {
        workers.spawn(guests::run(Arc::clone(service), group));
        for mail in [Mail::Transactional, Mail::Bulk] {
            workers.spawn(notices::run(Arc::clone(service), group, mail));
        }
    }
    for &group in service.events.keys() {
        workers.spawn(outbox::run(Arc::clone(service), group));
        workers.spawn(payments::run(Arc::clone(service), group));
        workers.spawn(summaries::run(Arc::clone(service), group));
        workers.spawn(pricing::run(Arc::clone(service), group));
        workers.spawn(joins::run(Arc::clone(service), group));
        workers.spawn(queues::run(Arc::clone(service), group));
        workers.spawn(archive::run(Arc::clone(service), group));
    }
    workers
}

/// Waits for the workers, and panics as soon as one of them has.
async fn pass_on_panics(mut workers: JoinSet<()>) {
    while let Some(ended) = workers.join_next().await {
        if let Err(Ok(panic)) = ended.map_err(JoinError::try_into_panic) {
            std::panic::resume_unwind(panic);
        }
    }
}

/// The context of a worker's write.
fn context() -> Context {
    Context {
        deadline: Instant::now() + Duration::from_secs(5),
        freshness: Freshness::Local,
        from: None,
        request: RequestTag::NONE,
        grant: None,
    }
}

/// Writes a command that follows from what this node has read in any group. It gets a later timestamp than that.
async fn write<M: Machine>(service: &Service, group: GroupId, command: &M::Command) -> BackendResult<Applied<M::Outcome>> {
    service.catch_up().await;
    service.write::<M>(context(), group, command).await
}

fn leads(service: &Service, group: GroupId) -> bool {
    service.groups.get(&group).is_some_and(boxoffice_raft::group::Group::is_leader)
}

fn leads_catalog(service: &Service) -> bool {
    leads(service, CATALOG)
}

/// Waits for a notification, but not longer than [`PAUSE`].
async fn wait_for_work(waker: Option<&tokio::sync::Notify>) {
    match waker {
        Some(waker) => {
            let _ = tokio::time::timeout(PAUSE, waker.notified()).await;
        }
        None => tokio::time::sleep(PAUSE).await,
    }
}
