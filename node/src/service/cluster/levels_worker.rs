//! Raises feature levels. A new cluster's catalog rises to the level at which it was founded, and
//! the leaders of the other groups follow the catalog. Only an operator finalizes an upgrade.
//!
//! All of this follows from stored state, so after a crash the next leader continues.

use std::sync::Arc;

use boxoffice_api::backend::BackendResult;
use boxoffice_cluster_config::groups::{CATALOG, GroupKind};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;

use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context, leads, write};

pub async fn run(service: Arc<Service>) {
    loop {
        tokio::time::sleep(PAUSE).await;
        for &group in service.groups.keys().filter(|group| leads(&service, **group)) {
            let _ = service.run_item(Worker::Levels, group, update(&service, group)).await;
        }
    }
}

async fn update(service: &Service, group: GroupId) -> Result<(), Failed> {
    let level = service.feature_level_of(CATALOG);
    let founded_at = FeatureLevel(service.raft.founding_level());
    match service.counts.kind(group) {
        Some(GroupKind::Catalog) if level < founded_at && has_members(service) => {
            service.raise_level(context(), Some(founded_at), false).await?;
        }
        _ if service.feature_level_of(group) >= level => {}
        Some(GroupKind::Events) => raise::<SeatLedger>(service, group, level).await?,
        Some(GroupKind::Users) => raise::<AccountLedger>(service, group, level).await?,
        Some(GroupKind::Catalog) | None => {}
    }
    Ok(())
}

fn has_members(service: &Service) -> bool {
    !service.replicas.catalog.read().members().is_empty()
}

async fn raise<M: Machine>(
    service: &Service,
    group: GroupId,
    level: FeatureLevel,
) -> BackendResult<()> {
    write::<M>(service, group, &M::raise(level)).await.map(|_| ())
}
