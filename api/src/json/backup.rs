//! Answers about backups and restores.

use boxoffice_ledger::backups::{BackupNote, Recovery};
use boxoffice_ledger::ids::BackupId;
use schemars::JsonSchema;
use serde::Serialize;

use super::{Rfc3339, Text};
use crate::backend::{BackupRun, BackupStatus, BackupView};

/// A full backup.
#[derive(Serialize, JsonSchema)]
pub struct BackupOut {
    #[schemars(extend("const" = "backup"))]
    object: &'static str,
    id: Text<BackupId>,
    #[schemars(extend("enum" = ["asked", "running", "done", "failed"]))]
    state: &'static str,
    /// While the backup is in progress, on the node that makes it: the number of groups whose state is stored.
    groups_done: Option<u32>,
    groups: Option<u32>,
    /// Size of the stored backup. While the backup is in progress: bytes of state read so far.
    bytes: Option<u64>,
    began_at: Option<Rfc3339>,
    ended_at: Option<Rfc3339>,
    /// The node that made the backup.
    node: Option<u64>,
    /// The backup contains everything up to this time.
    until: Option<Rfc3339>,
    /// Why the backup failed.
    failure: Option<String>,
}

impl BackupOut {
    pub fn new(view: &BackupView) -> Self {
        match view {
            BackupView::Asked(backup) => Self::of(*backup, "asked"),
            BackupView::Running(run) => Self::running(run),
            BackupView::Ended(note) => Self::ended(note),
        }
    }

    /// A backup that was just requested.
    pub fn asked(backup: BackupId) -> Self {
        Self::of(backup, "asked")
    }

    fn of(backup: BackupId, state: &'static str) -> Self {
        let (began_at, ended_at, until) = (None, None, None);
        let (groups_done, groups, bytes, node, failure) = (None, None, None, None, None);
        Self { object: "backup", id: Text(backup), state, groups_done, groups, bytes, began_at, ended_at, node, until, failure }
    }

    fn running(run: &BackupRun) -> Self {
        let (groups_done, groups, bytes) = (Some(run.groups_done), Some(run.groups), Some(run.bytes));
        Self { groups_done, groups, bytes, ..Self::of(run.backup, "running") }
    }

    fn ended(note: &BackupNote) -> Self {
        let is_good = note.failure.is_empty();
        Self {
            began_at: Some(Rfc3339(note.began_at)),
            ended_at: Some(Rfc3339(note.ended_at)),
            node: Some(note.node),
            bytes: is_good.then_some(note.bytes),
            until: is_good.then_some(Rfc3339(note.until)),
            failure: (!is_good).then(|| note.failure.clone()),
            ..Self::of(note.backup, if is_good { "done" } else { "failed" })
        }
    }
}

/// The state of the cluster's backups.
#[derive(Serialize, JsonSchema)]
pub struct BackupStatusOut {
    #[schemars(extend("const" = "backup_status"))]
    object: &'static str,
    /// Whether scheduled backups are enabled.
    enabled: bool,
    target: String,
    /// Whether the target is on the disk with the node's own data, which would be lost together with the backups.
    on_own_disk: bool,
    encrypted: bool,
    every_hours: u32,
    ship_seconds: u32,
    keep: u32,
    /// A requested backup that is not complete yet.
    asked: Option<Text<BackupId>>,
    /// The backup in progress on this node.
    running: Option<BackupOut>,
    /// The last successful backup.
    last: Option<BackupOut>,
    /// The last backup, if it failed.
    failed: Option<BackupOut>,
    next_at: Option<Rfc3339>,
    /// On the node that makes the backups: everything up to this time is stored.
    shipped_until: Option<Rfc3339>,
    /// On the node that makes the backups: why recent changes could not be added.
    failure: Option<String>,
    recovery: Option<RecoveryOut>,
}

/// The restore from which this cluster started.
#[derive(Serialize, JsonSchema)]
struct RecoveryOut {
    backup: Text<BackupId>,
    /// The life of the cluster that started with the restore. It is part of every revision.
    incarnation: u64,
    /// Changes after this time were not restored.
    cut_at: Rfc3339,
    #[schemars(extend("enum" = ["reconciling", "open"]))]
    state: &'static str,
    /// Number of payments that were checked with the provider.
    asked: u64,
    /// Number of payments that were refunded, because the restored state does not contain their orders.
    returned: u64,
}

impl BackupStatusOut {
    pub fn new(status: &BackupStatus) -> Self {
        Self {
            object: "backup_status",
            enabled: status.enabled,
            target: status.target.clone(),
            on_own_disk: status.is_own_disk,
            encrypted: status.is_encrypted,
            every_hours: status.every_hours,
            ship_seconds: status.ship_seconds,
            keep: status.keep,
            asked: status.asked.map(Text),
            running: status.running.as_ref().map(BackupOut::running),
            last: status.last.as_ref().map(BackupOut::ended),
            failed: status.failed.as_ref().map(BackupOut::ended),
            next_at: status.next_at.map(Rfc3339),
            shipped_until: status.shipped_until.map(Rfc3339),
            failure: status.failure.clone(),
            recovery: status.recovery.map(RecoveryOut::new),
        }
    }
}

impl RecoveryOut {
    fn new(recovery: Recovery) -> Self {
        let Recovery { backup, incarnation, cut_at, is_open, asked, returned } = recovery;
        let state = if is_open { "open" } else { "reconciling" };
        Self { backup: Text(backup), incarnation, cut_at: Rfc3339(cut_at), state, asked, returned }
    }
}
