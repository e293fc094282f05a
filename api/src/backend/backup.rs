//! Backups and restores.

use boxoffice_ledger::ids::{BackupId, EventId, OrderId};
use boxoffice_ledger::model::backup::{BackupNote, Recovery, RecoveryState};
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;
use strum::{IntoStaticStr, VariantNames};

use super::{BackendResult, Context, Page, Read, WriteContext, Written};
use crate::wire::{MoneyOut, Named, Rfc3339, Text, object};

/// A full backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "backup")]
#[schemars(rename = "Backup", transform = object("backup"))]
pub struct BackupView {
    pub id: Text<BackupId>,
    pub state: Named<BackupState>,
    /// While the backup is in progress, on the node that makes it: the number of groups whose state
    /// is stored.
    pub groups_done: Option<u32>,
    pub groups: Option<u32>,
    /// Size of the stored backup. While the backup is in progress: bytes of state read so far.
    pub bytes: Option<u64>,
    pub started_at: Option<Rfc3339>,
    pub ended_at: Option<Rfc3339>,
    /// The node that made the backup.
    pub node: Option<u64>,
    /// The backup contains everything up to this time.
    pub until: Option<Rfc3339>,
    /// Why the backup failed.
    pub failure: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum BackupState {
    Requested,
    Running,
    Done,
    Failed,
}

impl BackupView {
    /// A backup that is requested, but not complete yet.
    pub fn requested(backup: BackupId) -> Self {
        let started_at = None;
        let ended_at = None;
        let until = None;
        let groups_done = None;
        let groups = None;
        let bytes = None;
        let node = None;
        let failure = None;
        Self {
            id: Text(backup),
            state: Named(BackupState::Requested),
            groups_done,
            groups,
            bytes,
            started_at,
            ended_at,
            node,
            until,
            failure,
        }
    }

    /// A backup in progress on this node.
    pub fn running(backup: BackupId, groups_done: u32, groups: u32, bytes: u64) -> Self {
        Self {
            state: Named(BackupState::Running),
            groups_done: Some(groups_done),
            groups: Some(groups),
            bytes: Some(bytes),
            ..Self::requested(backup)
        }
    }

    /// A backup that has finished, successfully or not.
    pub fn ended(note: BackupNote) -> Self {
        let is_good = note.failure.is_empty();
        Self {
            state: Named(if is_good { BackupState::Done } else { BackupState::Failed }),
            started_at: Some(Rfc3339(note.started_at)),
            ended_at: Some(Rfc3339(note.ended_at)),
            node: Some(note.node),
            bytes: is_good.then_some(note.bytes),
            until: is_good.then_some(Rfc3339(note.until)),
            failure: (!is_good).then_some(note.failure),
            ..Self::requested(note.backup)
        }
    }
}

/// The state of the cluster's backups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "backup_status")]
#[schemars(rename = "BackupStatus", transform = object("backup_status"))]
pub struct BackupStatus {
    /// Whether scheduled backups are enabled.
    pub enabled: bool,
    pub target: String,
    /// Whether the target is on the node's data disk or system disk, and would be lost with the
    /// node.
    pub on_local_disk: bool,
    pub encrypted: bool,
    pub interval_hours: u32,
    pub ship_interval_s: u32,
    pub keep: u32,
    /// A requested backup that is not complete yet.
    pub requested: Option<Text<BackupId>>,
    /// The backup in progress on this node.
    pub running: Option<BackupView>,
    /// The last successful backup.
    pub last: Option<BackupView>,
    /// The last backup, if it failed.
    pub failed: Option<BackupView>,
    pub next_at: Option<Rfc3339>,
    /// On the node that makes the backups: everything up to this time is stored.
    pub shipped_until: Option<Rfc3339>,
    /// Why this node cannot write backups: its backup disk is missing or, if it makes them, recent
    /// changes could not be added.
    pub failure: Option<String>,
    pub recovery: Option<RecoveryView>,
}

/// The restore from which this cluster started.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Recovery")]
pub struct RecoveryView {
    pub backup: Text<BackupId>,
    /// The life of the cluster that started with the restore. It is part of every revision.
    pub incarnation: u64,
    /// Changes after this time were not restored.
    pub cut_at: Rfc3339,
    /// On `standby`, the cluster has no effect on the outside world. It is `reconciling` from its
    /// activation until sales are `open`.
    pub state: Named<RecoveryState>,
    /// Number of payments that were checked with the provider.
    pub payments_checked: u64,
    /// Number of payments that were refunded, because the restored state does not contain their
    /// orders.
    pub payments_refunded: u64,
}

impl RecoveryView {
    pub fn new(recovery: Recovery) -> Self {
        let Recovery { backup, incarnation, cut_at, state, asked, returned, .. } = recovery;
        let state = Named(state);
        Self {
            backup: Text(backup),
            incarnation,
            cut_at: Rfc3339(cut_at),
            state,
            payments_checked: asked,
            payments_refunded: returned,
        }
    }
}

/// Backups, for operators.
#[async_trait]
pub trait Backups: Send + Sync + 'static {
    /// Requests a full backup. If one is requested already, returns that one.
    async fn request_backup(&self, write: WriteContext) -> BackendResult<Written<BackupId>>;
    /// The state of the cluster's backups.
    async fn backups(&self, cx: Context) -> BackendResult<Read<BackupStatus>>;
    /// The state of one backup. The cluster remembers only the latest ones.
    async fn backup(&self, cx: Context, backup: BackupId) -> BackendResult<Read<BackupView>>;
}

/// A payment at the provider whose order is not in the restored state.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct LostPayment {
    pub provider_id: String,
    pub order: Text<OrderId>,
    /// The order whose tickets it was bought in exchange for. They may be refunded already.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replaces: Option<Text<OrderId>>,
    pub event: Text<EventId>,
    pub ordered_at: Rfc3339,
    /// The buyer's address. Null if the payment has none: then the buyer gets no e-mail.
    pub email: Option<String>,
    pub total: MoneyOut,
    /// What is not voided or refunded yet. The activation returns it.
    pub outstanding: MoneyOut,
}

/// A cluster that started from a restore, for operators.
/// The checks before an activation that the operator does without.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Waiver {
    None,
    /// The original's backups may have more than the restored state, or be unreadable.
    LostSales,
    /// Also whether the original has stopped.
    AllChecks,
}

#[async_trait]
pub trait Restores: Send + Sync + 'static {
    /// The lost payments on one page of the provider's list. A page may be empty although more
    /// follow.
    async fn lost_payments(
        &self,
        cx: Context,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<LostPayment>>>;
    /// Ends the standby. Refused unless the cluster started with the restore of this incarnation.
    /// It is also refused if the original cluster may still run, or its backups may reach further.
    /// With `dry_run`, it only checks.
    async fn activate(
        &self,
        write: WriteContext,
        incarnation: u64,
        waiver: Waiver,
        dry_run: bool,
    ) -> BackendResult<Written<()>>;
}
