//! Completes an upgrade: the leaders of the other groups follow the catalog's feature level.
//!
//! All of this follows from stored state, so after a crash the next leader continues.

use std::sync::Arc;

use boxoffice_api::backend::BackendResult;
use boxoffice_cluster_config::groups::{CATALOG, GroupKind};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::level::Level;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;

use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, leads, write};

pub async fn run(service: Arc<Service>) {
    loop {
        tokio::time::sleep(PAUSE).await;
        for &group in service.groups.keys().filter(|group| leads(&service, **group)) {
            let _ = service.run_item(Worker::Levels, group, update(&service, group)).await;
        }
    }
}

async fn update(service: &Service, group: GroupId) -> Result<(), Failed> {
    let level = service.level(CATALOG);
    match service.counts.kind(group) {
        _ if service.level(group) >= level => {}
        Some(GroupKind::Events) => raise::<SeatLedger>(service, group, level).await?,
        Some(GroupKind::Users) => raise::<AccountLedger>(service, group, level).await?,
        Some(GroupKind::Catalog) | None => {}
    }
    Ok(())
}

async fn raise<M: Machine>(service: &Service, group: GroupId, level: Level) -> BackendResult<()> {
    write::<M>(service, group, &M::raise(level)).await.map(|_| ())
}
