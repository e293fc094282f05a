//! Deletes the backups in this node's directories that the cluster no longer keeps. It runs on
//! every node: one that has stopped making backups would otherwise keep erased people for ever.
//!
//! Only backups that a node reports count as kept. So a node that is down or lost deletes nothing
//! elsewhere.

use std::sync::Arc;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::ids::BackupId;
use futures::future::join_all;

use crate::backup::location::open_dirs;
use crate::backup::retention::{Condition, Inventory, forget, inventory, outdated};
use crate::backup::target::Target;
use crate::process::blocking::blocking;
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context};

pub async fn run(service: Arc<Service>) {
    let mut done_for = None;
    loop {
        tokio::time::sleep(PAUSE).await;
        // A requested backup may be incomplete, and have an older id than the last one.
        let is_asked = service.replicas.catalog.read().backup_status().asked.is_some();
        let last = service.last_backup().filter(|last| !is_asked && Some(*last) != done_for);
        let Some(last) = last else { continue };
        let work = forget_outdated(&service, last);
        if service.run_item(Worker::Backups, "the deletion of old backups", work).await.is_ok() {
            done_for = Some(last);
        }
    }
}

/// Backups after `last` are ignored: they may lack something, or still be in the making.
async fn forget_outdated(service: &Service, last: BackupId) -> Result<(), Failed> {
    let own = service.backup_dirs(last).await.map_err(Failed::fault)?;
    if own.iter().all(|(_, backups)| backups.is_empty()) {
        return Ok(());
    }

    let mut known = Vec::from_iter(own.iter().flat_map(|(_, backups)| backups.clone()));
    if service.backup.config.s3.is_some() {
        let bucket = async { inventory(&service.open_backups().await?, Some(last)).await };
        known.extend(bucket.await.map_err(Failed::fault)?);
    }
    let others = service.settled_replicas(CATALOG).into_iter().filter(|node| *node != service.node);
    let ask = |node| service.ask_node(context(), CATALOG, node).stored_backups(last);
    let responses = join_all(others.map(ask)).await;
    known.extend(responses.iter().flatten().flat_map(|read| read.value.iter().copied()));

    // Of several copies of a backup, the best one counts.
    known.sort();
    let all: Inventory = known.into_iter().collect();
    for backup in outdated(&all, last, service.backup.config.keep as usize) {
        let is_extended = service.backup.status.now().chain == Some(backup);
        for (dir, _) in own.iter().filter(|(_, has)| has.contains_key(&backup) && !is_extended) {
            forget(dir, backup).await.map_err(Failed::fault)?;
        }
    }
    if responses.iter().any(Result::is_err) {
        // A node that stays down is a problem of its own.
        return Err(Failed::fault("a node did not list its backups").reported_as(None));
    }
    Ok(())
}

impl Service {
    /// The backups up to `last` in this node's directories.
    pub async fn stored_backups(
        &self,
        last: BackupId,
    ) -> anyhow::Result<Vec<(BackupId, Condition)>> {
        Ok(self.backup_dirs(last).await?.into_iter().flat_map(|(_, backups)| backups).collect())
    }

    async fn backup_dirs(&self, last: BackupId) -> anyhow::Result<Vec<(Target, Inventory)>> {
        let cluster_id = self.about_backups()?.cluster_id;
        let config = self.backup.config.clone();
        let data_dir = self.backup.data_dir.clone();
        // A disk that hangs keeps the thread, so no second one may follow.
        let turn = Arc::clone(&self.backup.dirs_turn).lock_owned();
        let turn = tokio::time::timeout_at(context().deadline.into(), turn).await?;
        let open = move || {
            let _turn = turn;
            Ok(open_dirs(&config, &data_dir, cluster_id))
        };
        let mut found = Vec::new();
        for dir in blocking(open).await?? {
            let backups = inventory(&dir, Some(last)).await?;
            found.push((dir, backups));
        }
        Ok(found)
    }
}
