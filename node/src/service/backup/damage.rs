//! Rereads the newest backup every day, on the node that extends it, and reports its damage. Rounds
//! go on meanwhile. The next round after a finding makes a full backup.

use boxoffice_ledger::ids::BackupId;
use boxoffice_ledger::time::Timestamp;
use tokio::sync::mpsc;

use crate::backup::scrub::{Contents, find_damage};
use crate::backup::target::Target;
use crate::cluster::damage::REPORTED_US;
use crate::problems::{Kind, Problem};
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::Worker;

/// Wall time between two checks, in microseconds. After exactly a day, each check could find a
/// backup that was made a minute before.
pub(super) const EVERY_US: u64 = 23 * 3_600_000_000;

#[derive(Clone)]
pub(super) struct Found {
    backup: BackupId,
    why: String,
    at: Timestamp,
}

impl Found {
    /// The damage is a problem until a newer backup exists, and for at least a day.
    fn problem(&self, newest: Option<BackupId>, now: Timestamp) -> Option<Problem> {
        let Self { backup, why, at } = self;
        let is_replaced = newest > Some(*backup);
        let state = if is_replaced { "was damaged, and a newer one exists" } else { "is damaged" };
        (!is_replaced || at.0.abs_diff(now.0) < REPORTED_US)
            .then(|| Kind::DamagedFile.because(format!("the backup {backup} {state}: {why}")))
    }
}

/// Checks each backup that it receives, and retries while the target is not available.
pub(super) async fn check_each(service: &Service, mut due: mpsc::Receiver<Contents>) {
    while let Some(contents) = due.recv().await {
        loop {
            let check = async {
                let failed = |error: anyhow::Error| {
                    Failed::fault(error).reported_as(Some(Kind::BackupFailing))
                };
                let target = service.open_backups().await.map_err(failed)?;
                service.check_backup(&target, &contents).await.map_err(failed)
            };
            match service.run_item(Worker::Backups, "the check of the backup", check).await {
                Ok(()) => break,
                Err(retry) => tokio::time::sleep_until(retry.at).await,
            }
        }
    }
}

impl Service {
    /// Records any damage. Fails only if the target is not available.
    pub(super) async fn check_backup(
        &self,
        target: &Target,
        contents: &Contents,
    ) -> anyhow::Result<()> {
        let backup = contents.backup;
        let Some(why) = find_damage(target, contents, self.backup.config.mib_per_second).await?
        else {
            tracing::info!(%backup, "check of the backup finished");
            return Ok(());
        };
        tracing::error!(%backup, why, "backup damaged, making a full backup");
        if self.damaged_backup() <= Some(backup) {
            *self.backup.damage.lock() = Some(Found { backup, why, at: self.clock() });
        }
        Ok(())
    }

    /// Neither this backup nor an older one may stay the newest.
    pub(super) fn damaged_backup(&self) -> Option<BackupId> {
        self.backup.damage.lock().as_ref().map(|found| found.backup)
    }

    pub(in crate::service) fn backup_damage(&self) -> Option<Problem> {
        let found = self.backup.damage.lock().clone()?;
        found.problem(self.last_backup().max(self.backup.status.now().chain), self.clock())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::target::fresh_id;

    #[test]
    fn damage_is_reported_for_a_day_and_until_a_newer_backup_exists() {
        let [damaged, newer] = [1, 2].map(fresh_id);
        let found = Found { backup: damaged, why: String::new(), at: Timestamp(0) };
        let is_reported = |newest, hours: u64| {
            found.problem(Some(newest), Timestamp(hours * 3_600_000_000)).is_some()
        };
        assert!(is_reported(newer, 23));
        assert!(!is_reported(newer, 24));
        assert!(is_reported(damaged, 240));
    }
}
