//! Background loops. Those of a group run on its leader only. Every step may run twice, such as
//! during a change of leader: receivers identify commands by a natural key, so a repeat changes
//! nothing.

use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Context, Freshness};
use boxoffice_cluster_config::critical;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::machine::Machine;
use tokio::task::{JoinError, JoinSet};

use super::{Applied, Service};
use super::{
    accounts, archive, backup, booking, catalog, changes, cluster, mail, media, payments, queue,
    tickets,
};

/// The pause after a failure, and the polling interval without a notification.
pub(super) const PAUSE: Duration = Duration::from_millis(500);

/// Starts all workers of this node. If one of them panics, the process ends.
pub fn start(service: &Arc<Service>) {
    let mut workers = of_ledgers(service);
    workers.spawn(catalog::search_worker::run(Arc::clone(service)));
    workers.spawn(media::fetch_worker::run(Arc::clone(service)));
    workers.spawn(cluster::replicas_worker::run(Arc::clone(service)));
    workers.spawn(backup::jobs_worker::run(Arc::clone(service)));
    workers.spawn(queue::draw_worker::run(Arc::clone(service)));
    workers.spawn(accounts::admin_worker::run(Arc::clone(service)));
    for group in service.followable_groups().filter(|group| service.has_group(*group)) {
        workers.spawn(changes::webhooks_worker::run(Arc::clone(service), group));
    }
    for &group in service.replicas.users.keys() {
        workers.spawn(accounts::address_changes_worker::run(Arc::clone(service), group));
        workers.spawn(accounts::erasure_worker::resume(Arc::clone(service), group));
        workers.spawn(accounts::erasure_worker::erase_guests(Arc::clone(service), group));
    }
    tokio::spawn(critical::task(pass_on_panics(workers)));
}

/// Starts the workers that only use ledgers, their files and the payment provider. They have no
/// threads or connections of their own.
pub fn of_ledgers(service: &Arc<Service>) -> JoinSet<()> {
    let mut workers = JoinSet::new();
    workers.spawn(cluster::members_worker::run(Arc::clone(service)));
    workers.spawn(cluster::levels_worker::run(Arc::clone(service)));
    workers.spawn(cluster::registry::track_registry(Arc::clone(service)));
    workers.spawn(catalog::provisioning_worker::run(Arc::clone(service)));
    workers.spawn(backup::after_restore_worker::run(Arc::clone(service)));
    workers.spawn(payments::provider_reports_worker::run(Arc::clone(service)));
    workers.spawn(mail::catalog_news_worker::run(Arc::clone(service)));
    workers.spawn(catalog::views_worker::run(Arc::clone(service)));
    workers.spawn(queue::join_lists_worker::run(Arc::clone(service)));
    workers.spawn(archive::files_worker::run(Arc::clone(service)));
    workers.spawn(mail::sender_worker::run(Arc::clone(service)));
    for &group in service.replicas.events.keys() {
        workers.spawn(tickets::outbox_worker::run(Arc::clone(service), group));
        workers.spawn(payments::reconcile_worker::run(Arc::clone(service), group));
        workers.spawn(catalog::summaries_worker::run(Arc::clone(service), group));
        workers.spawn(booking::prices_worker::run(Arc::clone(service), group));
        workers.spawn(queue::joins_worker::run(Arc::clone(service), group));
        workers.spawn(queue::steps_worker::run(Arc::clone(service), group));
        workers.spawn(archive::archiving_worker::run(Arc::clone(service), group));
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
pub(super) fn context() -> Context {
    Context {
        deadline: Instant::now() + Duration::from_secs(5),
        freshness: Freshness::Local,
        from: None,
        request: RequestTag::NONE,
        grant: None,
    }
}

/// Writes a command that follows from what this node has read in any group. It gets a later
/// timestamp than that.
pub(super) async fn write<M: Machine>(
    service: &Service,
    group: GroupId,
    command: &M::Command,
) -> BackendResult<Applied<M::Outcome>> {
    service.catch_up().await;
    service.write::<M>(context(), group, command).await
}

pub(super) fn leads(service: &Service, group: GroupId) -> bool {
    service.groups.get(&group).is_some_and(boxoffice_raft::group::Group::is_leader)
}

pub(super) fn leads_catalog(service: &Service) -> bool {
    leads(service, CATALOG)
}

/// Waits for a notification, but not longer than [`PAUSE`].
pub(super) async fn wait_for_work(waker: Option<&tokio::sync::Notify>) {
    match waker {
        Some(waker) => {
            let _ = tokio::time::timeout(PAUSE, waker.notified()).await;
        }
        None => tokio::time::sleep(PAUSE).await,
    }
}
