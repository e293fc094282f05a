//! After each full backup, rereads the backups that the cluster keeps, and deletes the older ones.
//! It runs on every node: one that has stopped making backups would otherwise keep erased people
//! for ever. Of the nodes that see a backup, the one with the lowest number rereads it.
//!
//! Only backups that a node reports as intact count as kept. So a node that is down or lost deletes
//! nothing elsewhere. Everything that is deleted is older than a reported backup, so no leader
//! extends or reports it afterwards, however late the deletion arrives.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::{CATALOG, Shard};
use boxoffice_ledger::ids::BackupId;
use futures::future::join_all;
use tokio::time::Instant;

use crate::backup::location::open_dirs;
use crate::backup::retention::{Condition, Inventory, inventory, outdated};
use crate::backup::scrub::{Contents, Verdict};
use crate::backup::target::Target;
use crate::process::blocking::blocking;
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context};

/// The longest pause between two questions about the checks of other nodes.
const WAIT_MAX: Duration = Duration::from_secs(600);

/// A directory or a bucket, with its backups.
type Place = (Target, Inventory);

enum Progress {
    Done,
    /// More can be deleted once another node reports an intact backup.
    Waiting,
}

pub async fn run(service: Arc<Service>) {
    if service.shard == Shard::FRONT {
        return;
    }
    loop {
        tokio::time::sleep(PAUSE).await;
        let Some(last) = last_backup(&service) else { continue };
        let since = Instant::now();
        let mut due_at = Some(since);
        while last_backup(&service) == Some(last) {
            if due_at.is_some_and(|at| at <= Instant::now()) {
                let work = prune(&service, last);
                let id = "the deletion of old backups";
                due_at = match service.run_item(Worker::Backups, id, work).await {
                    Ok(Progress::Done) => None,
                    Ok(Progress::Waiting) => Some(Instant::now() + since.elapsed().min(WAIT_MAX)),
                    Err(retry) => Some(retry.at),
                };
            }
            tokio::time::sleep(PAUSE).await;
        }
    }
}

/// A leader of version 0.2.0 gives a backup the id of its request, which may be older than the last
/// backup. Nothing is deleted until that request is done.
fn last_backup(service: &Service) -> Option<BackupId> {
    let asked = service.replicas.catalog.read().backup_status().asked;
    service.last_backup().filter(|last| asked.is_none_or(|asked| asked > *last))
}

/// Backups after `last` are ignored: they may lack something, or still be in the making.
async fn prune(service: &Service, last: BackupId) -> Result<Progress, Failed> {
    let own = service.backup_places(last).await.map_err(Failed::fault)?;
    if own.iter().all(|(_, backups)| backups.is_empty()) {
        return Ok(Progress::Done);
    }

    let mut others = service.settled_replicas(CATALOG);
    others.retain(|node| *node != service.node);
    let ask = |node: &_| service.ask_node(context(), CATALOG, *node).stored_backups(last);
    let responses = join_all(others.iter().map(ask)).await;
    let mut known = Vec::from_iter(own.iter().flat_map(|(_, backups)| backups.clone()));
    let mut left_to_others = Vec::new();
    for (node, response) in others.iter().zip(&responses) {
        let backups = response.iter().flat_map(|read| &read.value);
        known.extend(backups.clone());
        left_to_others.extend(backups.filter(|_| *node < service.node).map(|(backup, _)| *backup));
    }
    // Of several copies of a backup, the best one counts.
    known.sort();
    let mut all: Inventory = known.into_iter().collect();

    let checked = check_kept(service, last, &own, &left_to_others, &mut all).await;
    let keep = service.backup.config.keep as usize;
    for backup in outdated(&all, last, keep) {
        let is_extended = service.backup.status.now().chain == Some(backup);
        for (place, _) in own.iter().filter(|(_, has)| has.contains_key(&backup) && !is_extended) {
            place.remove(backup).await.map_err(Failed::fault)?;
            tracing::info!(%backup, "removed an old backup");
        }
        all.remove(&backup);
    }
    checked.map_err(Failed::fault)?;
    let is_open = all.len() > keep || responses.iter().any(Result::is_err);
    Ok(if is_open { Progress::Waiting } else { Progress::Done })
}

/// Rereads this node's share of the kept backups, newest first, and enters the results in `all`. A
/// backup that cannot be read delays no other.
async fn check_kept(
    service: &Service,
    last: BackupId,
    own: &[Place],
    left_to_others: &[BackupId],
    all: &mut Inventory,
) -> anyhow::Result<()> {
    let mut result = Ok(());
    for backup in Vec::from_iter(all.keys().rev().copied()) {
        let is_unchecked = |(_, has): &&Place| has.get(&backup) == Some(&Condition::Unknown);
        let Some((place, _)) = own.iter().find(is_unchecked) else { continue };
        if left_to_others.contains(&backup)
            || service.backup.checked_since(last).contains_key(&backup)
            || outdated(all, last, service.backup.config.keep as usize).contains(&backup)
        {
            continue;
        }
        let condition =
            match service.check_backup(place, &Contents::without_shared_files(backup)).await {
                Ok(Verdict::Intact { is_suspect: false }) => Condition::Good,
                Ok(Verdict::Intact { is_suspect: true }) => Condition::Suspect,
                Ok(Verdict::Damaged(_) | Verdict::Unknown) => Condition::Unknown,
                Err(error) => {
                    result = Err(error);
                    continue;
                }
            };
        all.insert(backup, condition);
        let mut checked = service.backup.checked_since(last);
        checked.insert(backup, condition);
        *service.backup.checked.lock() = Some((last, checked));
    }
    result
}

impl super::State {
    fn checked_since(&self, last: BackupId) -> Inventory {
        let checked = self.checked.lock().clone();
        checked.filter(|(since, _)| *since == last).map(|(_, found)| found).unwrap_or_default()
    }
}

impl Service {
    /// The backups up to `last` that this node sees.
    pub async fn stored_backups(
        &self,
        last: BackupId,
    ) -> anyhow::Result<Vec<(BackupId, Condition)>> {
        Ok(self.backup_places(last).await?.into_iter().flat_map(|(_, backups)| backups).collect())
    }

    async fn backup_places(&self, last: BackupId) -> anyhow::Result<Vec<Place>> {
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
        let mut targets = blocking(open).await??;
        if self.backup.config.s3.is_some() {
            targets.push(self.open_backups().await?);
        }

        let checked = self.backup.checked_since(last);
        let mut found = Vec::new();
        for target in targets {
            let mut backups = inventory(&target, last).await?;
            for (backup, condition) in &mut backups {
                if *condition == Condition::Unknown {
                    *condition = checked.get(backup).copied().unwrap_or(Condition::Unknown);
                }
            }
            found.push((target, backups));
        }
        Ok(found)
    }
}
