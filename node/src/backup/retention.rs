//! Decides which backups, and which files of failed attempts, are deleted.

use std::collections::BTreeMap;
use std::time::Duration;

use boxoffice_ledger::ids::BackupId;
use minicbor::{Decode, Encode};
use tokio::time::Instant;

use super::format::name;
use super::reading::Stored;
use super::target::Target;

/// A write whose response was lost has taken effect after this long, or never will.
const IN_FLIGHT_MAX: Duration = Duration::from_secs(10 * 60);

/// What a backup is good for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum Condition {
    #[n(0)]
    Incomplete,
    /// It may break an invariant.
    #[n(1)]
    Suspect,
    /// It is complete, but cannot be read, or is older than a good one and was not read.
    #[n(2)]
    Unknown,
    #[n(3)]
    Good,
}

pub type Inventory = BTreeMap<BackupId, Condition>;

/// The backups of a target, up to `newest`.
///
/// # Errors
/// When the target fails.
pub async fn inventory(target: &Target, newest: Option<BackupId>) -> anyhow::Result<Inventory> {
    let mut found = Inventory::new();
    let mut has_good = false;
    let all = target.backups().await?.into_iter().rev();
    for backup in all.filter(|backup| newest.is_none_or(|newest| *backup <= newest)) {
        let condition = if !target.has(&name::manifest(backup)).await? {
            Condition::Incomplete
        } else if has_good {
            Condition::Unknown
        } else {
            match Stored::open(target, backup).await {
                Ok(stored) if stored.manifest.is_suspect => Condition::Suspect,
                Ok(_) => Condition::Good,
                Err(_) => Condition::Unknown,
            }
        };
        has_good |= condition == Condition::Good;
        found.insert(backup, condition);
    }
    Ok(found)
}

/// The oldest backups beyond `keep`, and incomplete ones older than the newest. The last good
/// backup stays, and so does any later one that may be good.
pub fn outdated(all: &Inventory, newest: BackupId, keep: usize) -> Vec<BackupId> {
    let mut whole = 0;
    let mut has_good = false;
    let mut found = Vec::new();
    for (&backup, &condition) in all.iter().rev() {
        whole += usize::from(condition != Condition::Incomplete);
        let is_over = match condition {
            Condition::Incomplete => backup < newest,
            Condition::Suspect => whole > keep,
            Condition::Unknown | Condition::Good => whole > keep && has_good,
        };
        has_good |= condition == Condition::Good;
        found.extend(is_over.then_some(backup));
    }
    found
}

/// Deletes the [`outdated`] backups of a target.
///
/// # Errors
/// When the target fails.
pub async fn forget_old(target: &Target, newest: BackupId, keep: usize) -> anyhow::Result<()> {
    for backup in outdated(&inventory(target, None).await?, newest, keep) {
        forget(target, backup).await?;
    }
    Ok(())
}

/// # Errors
/// When the target fails.
pub async fn forget(target: &Target, backup: BackupId) -> anyhow::Result<()> {
    target.remove(backup).await?;
    tracing::info!(%backup, "removed an old backup");
    Ok(())
}

/// This node's failed attempts, each with the time from which on it can no longer complete. What
/// a crash leaves is deleted by [`forget_old`].
#[derive(Default)]
pub struct Abandoned(BTreeMap<BackupId, Instant>);

impl Abandoned {
    /// `may_complete`: its manifest was sent, and the outcome is unknown.
    pub fn add(&mut self, backup: BackupId, may_complete: bool) {
        let wait = if may_complete { IN_FLIGHT_MAX } else { Duration::ZERO };
        self.0.insert(backup, Instant::now() + wait);
    }

    /// Call it before the id is used again.
    pub fn forget(&mut self, backup: BackupId) {
        self.0.remove(&backup);
    }

    /// Deletes the attempts that have certainly not completed. If the target fails, the next call
    /// tries again.
    pub async fn remove_files(&mut self, target: &Target) {
        let now = Instant::now();
        while let Some((&backup, _)) = self.0.iter().find(|(_, certain_at)| **certain_at <= now) {
            let Ok(is_whole) = target.has(&name::manifest(backup)).await else { return };
            if !is_whole && target.remove(backup).await.is_err() {
                return;
            }
            self.forget(backup);
        }
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;
    use crate::backup::target::fresh_id;

    #[test]
    fn the_last_good_backup_outlasts_any_number_of_doubtful_ones() {
        use Condition::{Good, Incomplete, Suspect, Unknown};
        let ids = [1, 2, 3, 4].map(fresh_id);
        // Oldest first. Two are kept.
        for (conditions, deleted) in [
            ([Good, Good, Good, Good], vec![1, 0]),
            ([Good, Suspect, Suspect, Suspect], vec![1]),
            ([Good, Unknown, Suspect, Suspect], vec![]),
            ([Unknown, Good, Suspect, Suspect], vec![0]),
            ([Good, Incomplete, Good, Incomplete], vec![1]),
        ] {
            let all = ids.into_iter().zip(conditions).collect();
            let deleted = Vec::from_iter(deleted.into_iter().map(|at: usize| ids[at]));
            assert_eq!(outdated(&all, ids[3], 2), deleted, "{conditions:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn an_attempt_is_deleted_once_it_cannot_complete() {
        let target = Target::in_memory(None);
        let [failed, unknown, late] = [1, 2, 3].map(fresh_id);
        let mut abandoned = Abandoned::default();
        for backup in [failed, unknown, late] {
            target.put(&name::head(backup), Bytes::new()).await.unwrap();
            abandoned.add(backup, backup != failed);
        }
        abandoned.remove_files(&target).await;
        assert_eq!(target.backups().await.unwrap(), [unknown, late]);

        target.put(&name::manifest(late), Bytes::new()).await.unwrap();
        tokio::time::advance(IN_FLIGHT_MAX).await;
        abandoned.remove_files(&target).await;
        assert_eq!(target.backups().await.unwrap(), [late]);
    }
}
