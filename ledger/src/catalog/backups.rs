//! Commands about backups and restores.

use alloc::format;

use super::check::malformed;
use super::{CatalogLedger, answer, rejected};
use crate::backups::{BackupCommand, BackupStatus, FAILURE_BYTES_MAX, GROUPS_MAX};
use crate::members::Members;
use crate::outcome::{Answer, CatalogOutcome};

impl CatalogLedger {
    pub fn backup_status(&self) -> &BackupStatus {
        &self.backup_status
    }

    pub(super) fn run_backup_command(&mut self, command: &BackupCommand) -> Answer<CatalogOutcome> {
        match command {
            BackupCommand::Ask { request, backup } => self.once(request.creates(backup.slot()), Ok(()), |ledger| {
                let meant = ledger.backup_status.ask(*backup);
                Ok(CatalogOutcome::Stored { id: meant.0, version: 1 })
            }),
            BackupCommand::Note(note) if note.failure.len() > FAILURE_BYTES_MAX => {
                rejected(malformed("/failure", &format!("at most {FAILURE_BYTES_MAX} bytes")))
            }
            BackupCommand::Note(note) => {
                self.backup_status.note(note);
                answer(Ok(CatalogOutcome::Done))
            }
            BackupCommand::Shipped(ends) if ends.len() > GROUPS_MAX || !ends.is_sorted_by(|left, right| left.0 < right.0) => {
                rejected(malformed("/ends", "one entry per group, ascending by group"))
            }
            BackupCommand::Shipped(ends) => {
                self.backup_status.shipped.clone_from(ends);
                answer(Ok(CatalogOutcome::Done))
            }
            BackupCommand::Restored(recovery) => {
                self.backup_status = BackupStatus { recovery: Some(*recovery), ..BackupStatus::default() };
                // The members belong to the previous life of the cluster. The first leader of the new life records its founders.
                self.members = Members::default();
                answer(Ok(CatalogOutcome::Done))
            }
            BackupCommand::Reconciled { incarnation, asked, returned } => {
                self.backup_status.reconciled(*incarnation, *asked, *returned);
                answer(Ok(CatalogOutcome::Done))
            }
        }
    }
}
