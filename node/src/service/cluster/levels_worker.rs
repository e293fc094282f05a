//! Raises the feature level of the cluster when all nodes support a higher one. The leader of the
//! catalog records the level that each node's version supports, and the catalog refuses a level
//! that one of them does not. The leaders of the other groups follow the catalog.
//!
//! All of this follows from stored state, so after a crash the next leader continues.

use std::sync::Arc;

use boxoffice_api::backend::BackendResult;
use boxoffice_cluster_config::groups::{CATALOG, GroupKind};
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::level::Level;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::members::MemberCommand;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_raft::group::status::NodeStatus;

use crate::service::Service;
use crate::service::workers::{Failed, PAUSE, Worker, leads, write};

pub async fn run(service: Arc<Service>) {
    loop {
        tokio::time::sleep(PAUSE).await;
        for &group in service.groups.keys().filter(|group| leads(&service, **group)) {
            let _ = service.run_item(Worker::Levels, group, update(&service, group)).await;
        }
    }
}

/// The other groups follow the level of the catalog.
async fn update(service: &Service, group: GroupId) -> Result<(), Failed> {
    let level = service.level(CATALOG);
    match service.counts.kind(group) {
        Some(GroupKind::Catalog) => lead(service).await?,
        _ if service.level(group) >= level => {}
        Some(GroupKind::Events) => raise::<SeatLedger>(service, group, level).await?,
        Some(GroupKind::Users) => raise::<AccountLedger>(service, group, level).await?,
        None => {}
    }
    Ok(())
}

/// On the leader of the catalog: records which levels the nodes support, and raises the cluster's
/// level to the highest common one.
async fn lead(service: &Service) -> BackendResult<()> {
    let NodeStatus { levels: heard, reachable, .. } = service.raft.status();
    let now = service.level(CATALOG);
    let members = service.replicas.catalog.read().members().clone();
    let mut common = Level::newest();
    for member in members.present() {
        // A node below the cluster's level is refused by the others, so its level is not recorded.
        let level = heard
            .get(&NodeId(member.node))
            .copied()
            .map(Level)
            .filter(|level| *level >= now)
            .unwrap_or(member.level);
        if level != member.level {
            let command = CatalogCommand::Member(MemberCommand::Runs { node: member.node, level });
            write::<CatalogLedger>(service, CATALOG, &command).await?;
        }
        // A front node that is switched off holds up nothing. It is refused if it returns outdated.
        if !member.is_front() || reachable.contains(&NodeId(member.node)) {
            common = common.min(level);
        }
    }
    if !members.is_empty() && common > now {
        raise::<CatalogLedger>(service, CATALOG, common).await?;
        tracing::info!(
            level = service.level(CATALOG).0,
            "all nodes support a higher feature level"
        );
    }
    Ok(())
}

async fn raise<M: Machine>(service: &Service, group: GroupId, level: Level) -> BackendResult<()> {
    write::<M>(service, group, &M::raise(level)).await.map(|_| ())
}
