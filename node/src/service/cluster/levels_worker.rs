//! Raises feature levels. A new cluster's catalog rises to the level at which it was founded, and
//! any other to level 3: its nodes have started only with the operator's consent to that. The other
//! groups follow the catalog, even if they get no command. Only an operator finalizes an upgrade.
//!
//! All of this follows from stored state, so after a crash the next leader continues.

use std::sync::Arc;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::feature_level::FeatureLevel;

use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context, leads};

pub async fn run(service: Arc<Service>) {
    loop {
        tokio::time::sleep(PAUSE).await;
        // A node of 0.2.0 may lead the catalog, and is content with level 2.
        let must_rise = service.cluster_level() == FeatureLevel::SECOND;
        let is_due = |group: GroupId| leads(&service, group) || (group == CATALOG && must_rise);
        for &group in service.groups.keys().filter(|group| is_due(**group)) {
            let _ = service.run_item(Worker::Levels, group, update(&service, group)).await;
        }
    }
}

async fn update(service: &Service, group: GroupId) -> Result<(), Failed> {
    let wanted = FeatureLevel(service.raft.founding_level()).max(FeatureLevel::OLDEST_SERVED);
    if group == CATALOG && service.feature_level_of(CATALOG) < wanted && has_all_nodes(service) {
        let raised = service.raise_level(context(), Some(wanted), false).await;
        // Sales wait for this, so it is retried within seconds.
        raised.map_err(|failure| Failed::outage(Failed::from(failure).why))?;
    }
    Ok(service.follow_catalog_level(context(), group).await?)
}

fn has_all_nodes(service: &Service) -> bool {
    let has_members = !service.replicas.catalog.read().members().is_empty();
    has_members && service.awaited_nodes().is_empty()
}
