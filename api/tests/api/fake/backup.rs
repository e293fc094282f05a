//! The fake's backups: one that was requested, and a successful and a failed one.

use boxoffice_api::backend::*;
use boxoffice_api::wire::{Rfc3339, Text};
use boxoffice_ledger::ids::BackupId;
use boxoffice_ledger::model::backup::{BackupNote, Recovery, RecoveryState};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use super::Fake;

/// The requested backup.
pub fn backup_id() -> BackupId {
    BackupId(77)
}

fn ended(failure: &str) -> BackupView {
    let started_at = Timestamp(1_000_000);
    let ended_at = Timestamp(3_000_000);
    let until = Timestamp(2_000_000);
    BackupView::ended(BackupNote {
        backup: BackupId(76),
        started_at,
        ended_at,
        node: 2,
        bytes: 12_345,
        until,
        failure: failure.into(),
    })
}

fn status() -> BackupStatus {
    BackupStatus {
        enabled: true,
        target: "/backups".into(),
        on_local_disk: false,
        encrypted: true,
        interval_hours: 24,
        ship_interval_s: 60,
        keep: 7,
        requested: Some(Text(backup_id())),
        running: Some(BackupView::running(backup_id(), 1, 13, 5)),
        last: Some(ended("")),
        failed: Some(ended("the disk is full")),
        next_at: Some(Rfc3339(Timestamp(9_000_000))),
        shipped_until: None,
        failure: None,
        recovery: Some(RecoveryView::new(Recovery {
            backup: BackupId(70),
            incarnation: 1_790_000_000,
            cut_at: Timestamp(5_000_000),
            lost_until: Timestamp(6_000_000),
            state: RecoveryState::Reconciling,
            asked: 0,
            returned: 0,
        })),
    }
}

#[async_trait]
impl Backups for Fake {
    async fn request_backup(&self, _: WriteContext) -> BackendResult<Written<BackupId>> {
        self.enter("ask_backup")?;
        Ok(Written { value: backup_id(), revision: self.revision(), replayed: false })
    }

    async fn backups(&self, cx: Context) -> BackendResult<Read<BackupStatus>> {
        self.enter("backups")?;
        self.read(cx, status())
    }

    async fn backup(&self, cx: Context, backup: BackupId) -> BackendResult<Read<BackupView>> {
        self.enter("backup")?;
        match backup {
            BackupId(77) => self.read(cx, BackupView::requested(backup)),
            BackupId(76) => self.read(cx, ended("")),
            _ => Err(Failure::NotFound("backup")),
        }
    }
}

#[async_trait]
impl Restores for Fake {
    async fn lost_payments(
        &self,
        _: Context,
        _: Option<&str>,
    ) -> BackendResult<Read<Page<LostPayment>>> {
        self.stub()
    }

    async fn activate(
        &self,
        _: WriteContext,
        _: u64,
        _: Waiver,
        _: bool,
    ) -> BackendResult<Written<()>> {
        self.stub()
    }
}
