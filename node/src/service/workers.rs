//! Starts the background loops of all areas.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::feature_level::FeatureLevel;
use futures::FutureExt;
use futures::future::BoxFuture;
use tokio::task::JoinSet;

use super::base::retention;
use super::base::workers::Worker;
use super::{
    Service, accounts, archive, backup, booking, bundles, catalog, changes, cluster, mail, media,
    payments, queue, tickets,
};

/// How often a worker that waits for the feature level checks it.
const LEVEL_POLL: Duration = Duration::from_millis(100);

/// Starts all workers of this node.
pub fn start(service: &Arc<Service>) {
    let mut all = Starter { service, tasks: of_ledgers(service) };
    all.start(Worker::Alerts, cluster::alerts_worker::run);
    all.start_as("problems", Worker::Alerts, cluster::alerts_worker::watch);
    all.start_as("ping", Worker::Alerts, cluster::alerts_worker::ping);
    all.start_as("retention", Worker::Alerts, retention::keep);
    all.start(Worker::Search, catalog::search_worker::run);
    all.start(Worker::Images, media::fetch_worker::run);
    all.start(Worker::Replicas, cluster::replicas_worker::run);
    all.start(Worker::Backups, backup::jobs_worker::run);
    all.start(Worker::Invariants, backup::checks_worker::run);
    all.start(Worker::Draws, queue::draw_worker::run);
    all.start(Worker::FirstAdmin, accounts::admin_worker::run);
    all.start_as("proofs", Worker::Mail, mail::proofs_worker::run);
    all.start_as("probes", Worker::Mail, mail::reachability_worker::run);
    all.start_as("probes", Worker::Backups, backup::reachability_worker::run);
    all.start_as("retention", Worker::Backups, backup::retention_worker::run);
    all.start_as("public_url", Worker::Alerts, cluster::public_url_worker::run);
    for group in service.followable_groups().filter(|group| service.has_group(*group)) {
        all.start_in(group, Worker::Webhooks, changes::webhooks_worker::run);
    }
    for &group in service.replicas.users.keys() {
        all.start_in(group, Worker::AddressChanges, accounts::address_changes_worker::run);
        all.start_in(group, Worker::Erasures, accounts::erasure_worker::resume);
        all.start_in(group, Worker::GuestErasures, accounts::erasure_worker::erase_guests);
        all.start_in(group, Worker::Forgetting, accounts::forgetting_worker::run);
    }
    all.tasks.detach_all();
}

/// Starts the workers that only use ledgers, their files and the payment provider. They have no
/// threads or connections of their own.
pub fn of_ledgers(service: &Arc<Service>) -> JoinSet<()> {
    let mut all = Starter { service, tasks: JoinSet::new() };
    all.start(Worker::Members, cluster::members_worker::run);
    all.start(Worker::Levels, cluster::levels_worker::run);
    all.start(Worker::Registry, cluster::registry::track_registry);
    all.start(Worker::Provisioning, catalog::provisioning_worker::run);
    all.start(Worker::AfterRestore, backup::after_restore_worker::run);
    all.start(Worker::ProviderReports, payments::provider_reports_worker::run);
    all.start(Worker::Payments, payments::reachability_worker::run);
    all.start_as("funds", Worker::Payments, payments::funds_worker::run);
    all.start_as("PayPal", Worker::Payments, payments::paypal_worker::run);
    all.start(Worker::CatalogNews, mail::catalog_news_worker::run);
    all.start(Worker::Views, catalog::views_worker::run);
    all.start(Worker::JoinLists, queue::join_lists_worker::run);
    all.start(Worker::ArchiveFiles, archive::files_worker::run);
    all.start(Worker::Mail, mail::sender_worker::run);
    all.start_in(CATALOG, Worker::Mail, mail::mailboxes_worker::run);
    for group in service.counts.event_groups() {
        all.start_in(group, Worker::Joins, queue::joins_worker::run);
    }
    for &group in service.replicas.events.keys() {
        all.start_in(group, Worker::Outbox, tickets::outbox_worker::run);
        all.start_in(group, Worker::Payments, payments::reconcile_worker::run);
        all.start_in(group, Worker::Bundles, bundles::steps_worker::run);
        all.start_in(group, Worker::Summaries, catalog::summaries_worker::run);
        all.start_in(group, Worker::Prices, booking::prices_worker::run);
        all.start_in(group, Worker::Reservations, booking::reservations_worker::run);
        all.start_in(group, Worker::QueueSteps, queue::steps_worker::run);
        all.start_in(group, Worker::Archiving, archive::archiving_worker::run);
    }
    all.tasks
}

struct Starter<'a> {
    service: &'a Arc<Service>,
    tasks: JoinSet<()>,
}

type Loop = Box<dyn Fn(Arc<Service>) -> BoxFuture<'static, ()> + Send + Sync>;

impl Starter<'_> {
    fn start<F: Future<Output = ()> + Send + 'static>(
        &mut self,
        worker: Worker,
        run: fn(Arc<Service>) -> F,
    ) {
        self.spawn(
            worker,
            CATALOG,
            "the loop".into(),
            Box::new(move |service| run(service).boxed()),
        );
    }

    /// Starts a further loop of a worker.
    fn start_as<F: Future<Output = ()> + Send + 'static>(
        &mut self,
        name: &str,
        worker: Worker,
        run: fn(Arc<Service>) -> F,
    ) {
        let id = format!("the loop of {name}");
        self.spawn(worker, CATALOG, id, Box::new(move |service| run(service).boxed()));
    }

    fn start_in<F: Future<Output = ()> + Send + 'static>(
        &mut self,
        group: GroupId,
        worker: Worker,
        run: fn(Arc<Service>, GroupId) -> F,
    ) {
        let id = format!("the loop of {group}");
        self.spawn(worker, group, id, Box::new(move |service| run(service, group).boxed()));
    }

    /// A worker's loop is an item too, so it starts again after a panic between its items.
    /// Most loops begin only when `group` has a feature level that sells.
    fn spawn(&mut self, worker: Worker, group: GroupId, id: String, run: Loop) {
        let service = Arc::clone(self.service);
        self.tasks.spawn(async move {
            let has_risen = || match group {
                CATALOG => service.has_risen(),
                group => service.feature_level_of(group) >= FeatureLevel::OLDEST_SERVED,
            };
            while !worker.runs_before_rise() && !has_risen() {
                tokio::time::sleep(LEVEL_POLL).await;
            }
            let work = || run(Arc::clone(&service)).map(Ok);
            while let Err(retry) = service.run_item(worker, &id, work()).await {
                tokio::time::sleep_until(retry.at).await;
            }
        });
    }
}
