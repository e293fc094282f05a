//! Checks the invariants of this node's ledgers at the start, daily, and after each full backup.
//! After a backup it also trims the log. It runs on every node.

use std::collections::BTreeMap;
use std::sync::Arc;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::time::Timestamp;
use futures::FutureExt;

use super::jobs_worker::keep_log;
use crate::service::Service;
use crate::service::base::workers::{PAUSE, Worker};

const HOUR_US: u64 = 3_600_000_000;

pub async fn run(service: Arc<Service>) {
    let backups = || {
        let catalog = service.replicas.catalog.read();
        let status = catalog.backup_status();
        (status.last.as_ref().map(|last| last.backup), status.asked.is_some())
    };
    let (mut trimmed_after, _) = backups();
    let mut checked_at = BTreeMap::<GroupId, Timestamp>::new();
    loop {
        for (group, found) in service.replicas.accepted.pending() {
            let pause = async { Ok(service.pause_affected_sales(group, &found).await?) };
            let id = format!("the pause of the sales in {group}");
            let _ = service.run_item(Worker::Invariants, id, pause).await;
        }
        tokio::time::sleep(PAUSE).await;

        // A requested backup may be running, and needs the log after its snapshots.
        let (newest, is_asked) = backups();
        if newest != trimmed_after && !is_asked {
            keep_log(&service);
            let trim = service.raft.trim().map(Ok);
            if service.run_item(Worker::Invariants, "the trimming of the log", trim).await.is_ok() {
                tracing::info!("trimming of the log finished");
                trimmed_after = newest;
                checked_at.clear();
            }
        }

        // By wall time, which also passes while a machine is suspended. It may be set back.
        let now = service.clock();
        let every_us = if service.broken_invariants().is_empty() { 24 * HOUR_US } else { HOUR_US };
        for &group in service.groups.keys() {
            if checked_at.get(&group).is_some_and(|at| at.0.abs_diff(now.0) < every_us) {
                continue;
            }
            let check = service.check_invariants(group).map(Ok);
            let id = format!("the check of {group}");
            if service.run_item(Worker::Invariants, id, check).await.is_ok() {
                checked_at.insert(group, now);
            }
        }
    }
}
