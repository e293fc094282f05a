//! Raises feature levels. A new cluster's catalog rises to the level at which it was founded, and
//! the other groups follow the catalog, even if they get no command. Only an operator finalizes an
//! upgrade.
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
        for &group in service.groups.keys().filter(|group| leads(&service, **group)) {
            let _ = service.run_item(Worker::Levels, group, update(&service, group)).await;
        }
    }
}

async fn update(service: &Service, group: GroupId) -> Result<(), Failed> {
    let founded_at = FeatureLevel(service.raft.founding_level());
    if group == CATALOG && service.feature_level_of(CATALOG) < founded_at && has_members(service) {
        service.raise_level(context(), Some(founded_at), false).await?;
    }
    Ok(service.follow_catalog_level(context(), group).await?)
}

fn has_members(service: &Service) -> bool {
    !service.replicas.catalog.read().members().is_empty()
}
