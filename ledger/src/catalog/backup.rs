//! Commands about backups and restores.

use alloc::format;

use super::check::malformed;
use super::{CatalogLedger, rejected, reply_of};
use crate::model::backup::{
    BackupCommand, BackupStatus, FAILURE_BYTES_MAX, GROUPS_MAX, RecoveryState,
};
use crate::model::members::Members;
use crate::outcome::{CatalogOutcome, Rejection, Reply};

impl CatalogLedger {
    pub fn backup_status(&self) -> &BackupStatus {
        &self.backup_status
    }

    pub(super) fn run_backup_command(&mut self, command: &BackupCommand) -> Reply<CatalogOutcome> {
        match command {
            BackupCommand::Ask { request, backup } => {
                self.run_once(request.creates(backup.slot()), Ok(()), |ledger| {
                    let meant = ledger.backup_status.request_backup(*backup);
                    Ok(CatalogOutcome::Stored { id: meant.0, version: 1 })
                })
            }
            BackupCommand::Note(note) if note.failure.len() > FAILURE_BYTES_MAX => {
                rejected(malformed("/failure", &format!("at most {FAILURE_BYTES_MAX} bytes")))
            }
            BackupCommand::Note(note) => {
                self.backup_status.note(note);
                reply_of(Ok(CatalogOutcome::Done))
            }
            BackupCommand::Shipped(ends)
                if ends.len() > GROUPS_MAX
                    || !ends.is_sorted_by(|left, right| left.0 < right.0) =>
            {
                rejected(malformed("/ends", "one entry per group, ascending by group"))
            }
            BackupCommand::Shipped(ends) => {
                self.backup_status.shipped.clone_from(ends);
                reply_of(Ok(CatalogOutcome::Done))
            }
            BackupCommand::Restored(recovery) => {
                self.backup_status = BackupStatus {
                    recovery: Some(*recovery),
                    owed_since: self.backup_status.owed_since,
                    ..BackupStatus::default()
                };
                // The members belong to the previous incarnation of the cluster. The first leader
                // of the new incarnation records its founders.
                self.members = Members::default();
                reply_of(Ok(CatalogOutcome::Done))
            }
            BackupCommand::Activate { incarnation } => reply_of(
                match self
                    .backup_status
                    .recovery
                    .as_mut()
                    .filter(|recovery| recovery.incarnation == *incarnation)
                {
                    Some(recovery) if recovery.state == RecoveryState::Standby => {
                        recovery.state = RecoveryState::Reconciling;
                        recovery.lost_until = self.now.clock;
                        Ok(CatalogOutcome::Stored { id: recovery.backup.0, version: 1 })
                    }
                    Some(_) => Ok(CatalogOutcome::Done),
                    None => Err(Rejection::WrongState {
                        detail: "this cluster did not start from that restore: see GET /backup"
                            .into(),
                    }),
                },
            ),
            BackupCommand::Reconciled { incarnation, asked, returned, owed_since } => {
                self.backup_status.mark_reconciled(*incarnation, *asked, *returned, *owed_since);
                reply_of(Ok(CatalogOutcome::Done))
            }
        }
    }
}
