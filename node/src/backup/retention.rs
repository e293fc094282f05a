//! Decides which backups, and which files of failed attempts, are deleted.

use std::collections::BTreeMap;
use std::time::Duration;

use boxoffice_ledger::ids::BackupId;
use tokio::time::Instant;

use super::format::name;
use super::reading::Stored;
use super::target::Target;

/// A write whose response was lost has taken effect after this long, or never will.
const IN_FLIGHT_MAX: Duration = Duration::from_secs(10 * 60);

/// Deletes this cluster's oldest backups beyond the configured number, and incomplete ones older
/// than the newest. The last good backup stays, and so does any later one that may be good.
///
/// # Errors
/// When the target fails.
pub async fn forget_old(target: &Target, newest: BackupId, keep: usize) -> anyhow::Result<()> {
    let mut whole = 0;
    let mut has_good = false;
    for backup in target.backups().await?.into_iter().rev() {
        let is_whole = target.has(&name::manifest(backup)).await?;
        whole += usize::from(is_whole);
        let mut is_over = if is_whole { whole > keep } else { backup < newest };
        if is_whole && !has_good {
            let stored = Stored::open(target, backup).await;
            let is_suspect = stored.ok().map(|stored| stored.manifest.is_suspect);
            has_good = is_suspect == Some(false);
            is_over &= is_suspect == Some(true);
        }
        if is_over {
            target.remove(backup).await?;
            tracing::info!(%backup, "removed an old backup");
        }
    }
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
