//! Tells the other nodes whether this one can write backups, which the leader of the catalog needs.
//! Runs on every data node.

use std::sync::Arc;

use boxoffice_cluster_config::groups::{CATALOG, Shard};
use boxoffice_raft::peers::fitness::Duty;

use crate::service::Service;

pub async fn run(service: Arc<Service>) {
    let jobs = &service.backup;
    // Backups on the nodes' own disks would fill one disk after the other.
    if !jobs.config.enabled || jobs.is_local_disk() || service.shard == Shard::FRONT {
        return;
    }
    service.raft.assign_duty(CATALOG, Duty::Backups);
    let write = || async { service.open_backups().await?.try_write(service.node).await };
    let probe = || async { write().await.map_err(|error| format!("{error:#}")) };
    service.watch_duty(Duty::Backups, || jobs.status.now().doubts_location(), probe).await;
}
