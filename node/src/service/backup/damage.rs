//! Checks backups, and reports their damage. The node that extends the newest one rereads it every
//! day, while rounds go on. The next round after a finding makes a full backup.

use std::collections::BTreeMap;

use boxoffice_ledger::ids::BackupId;
use boxoffice_ledger::time::Timestamp;
use tokio::sync::mpsc;

use crate::backup::format::{Damage, name};
use crate::backup::reading::known_damage;
use crate::backup::scrub::{Contents, Verdict, check};
use crate::backup::target::Target;
use crate::cluster::damage::REPORTED_US;
use crate::problems::{Kind, Problem};
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::Worker;

/// Wall time between two checks, in microseconds. After exactly a day, each check could find a
/// backup that was made a minute before.
pub(super) const EVERY_US: u64 = 23 * 3_600_000_000;

/// How many backups a problem names.
const NAMED_MAX: usize = 10;

/// Why each backup is damaged, and when that was found.
#[derive(Default)]
pub(super) struct Findings(BTreeMap<BackupId, (String, Timestamp)>);

impl Findings {
    /// Damage is a problem until a newer backup exists, and for at least a day.
    fn problem(&self, newest: Option<BackupId>, now: Timestamp) -> Option<Problem> {
        let describe = |(backup, (why, at)): (&BackupId, &(String, Timestamp))| {
            let is_replaced = newest > Some(*backup);
            let state =
                if is_replaced { "was damaged, and a newer one exists" } else { "is damaged" };
            (!is_replaced || at.0.abs_diff(now.0) < REPORTED_US)
                .then(|| format!("the backup {backup} {state}: {why}"))
        };
        let named: Vec<String> = self.0.iter().rev().filter_map(describe).take(NAMED_MAX).collect();
        (!named.is_empty()).then(|| Kind::DamagedFile.because(named.join("; ")))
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
                Ok(_) => break,
                Err(retry) => tokio::time::sleep_until(retry.at).await,
            }
        }
    }
}

impl Service {
    /// Reports new damage, and notes it in the backup for all nodes and for `backup list`. Fails
    /// only if the target is not available.
    pub(super) async fn check_backup(
        &self,
        target: &Target,
        contents: &Contents,
    ) -> anyhow::Result<Verdict> {
        let backup = contents.backup;
        let verdict = check(target, contents, self.backup.config.mib_per_second).await?;
        let is_known = known_damage(target, backup).await?.is_some();
        match &verdict {
            Verdict::Damaged(why) if !is_known || Some(backup) >= self.last_backup() => {
                tracing::error!(%backup, why, "backup damaged");
                self.backup.damage.lock().0.insert(backup, (why.clone(), self.clock()));
                target.put_message(&name::damage(backup), &Damage { why: why.clone() }).await?;
            }
            Verdict::Intact { .. } if is_known => {
                target.delete(&name::damage(backup)).await?;
                self.backup.damage.lock().0.remove(&backup);
            }
            _ => tracing::info!(%backup, "check of the backup finished"),
        }
        Ok(verdict)
    }

    /// The newest backup that this node has found damaged.
    pub(super) fn damaged_backup(&self) -> Option<BackupId> {
        self.backup.damage.lock().0.keys().next_back().copied()
    }

    pub(in crate::service) fn backup_damage(&self) -> Option<Problem> {
        let newest = self.last_backup().max(self.backup.status.now().chain);
        self.backup.damage.lock().problem(newest, self.clock())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::target::fresh_id;

    #[test]
    fn damage_is_reported_for_a_day_and_until_a_newer_backup_exists() {
        let [damaged, newer] = [1, 2].map(fresh_id);
        let found = Findings([(damaged, (String::new(), Timestamp(0)))].into());
        let is_reported = |newest, hours: u64| {
            found.problem(Some(newest), Timestamp(hours * 3_600_000_000)).is_some()
        };
        assert!(is_reported(newer, 23));
        assert!(!is_reported(newer, 24));
        assert!(is_reported(damaged, 240));
    }
}
