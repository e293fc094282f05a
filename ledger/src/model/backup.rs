//! Status of the cluster's backups, and of the restore that the cluster started from. It is stored
//! in the catalog group, so that every node can report it, and so that sales stay closed on every
//! node until the payments after the cut are settled with the payment provider.

use alloc::string::String;
use alloc::vec::Vec;

use crate::codec::{self, CodecError};
use crate::digest::RecordHasher;
use crate::ids::{BackupId, EventId, OrderId, Request};
use crate::money::Currency;
use crate::snapshot::FrameWriter;
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};
use strum::{IntoStaticStr, VariantNames};

/// The most groups of a cluster.
pub const GROUPS_MAX: usize = 1_000;

/// The longest reason for a failure, in bytes.
pub const FAILURE_BYTES_MAX: usize = 200;

/// The result of a full backup.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct BackupNote {
    #[n(0)]
    pub backup: BackupId,
    #[n(1)]
    pub started_at: Timestamp,
    #[n(2)]
    pub ended_at: Timestamp,
    #[n(3)]
    pub node: u64,
    /// The stored size in bytes.
    #[n(4)]
    pub bytes: u64,
    /// The backup contains all entries up to this time. Later entries are shipped afterwards.
    #[n(5)]
    pub until: Timestamp,
    /// Why the backup failed; empty = it succeeded.
    #[n(6)]
    pub failure: String,
}

/// The restore that a cluster started from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Recovery {
    #[n(0)]
    pub backup: BackupId,
    /// The incarnation of the cluster that started with the restore.
    #[n(1)]
    pub incarnation: u64,
    /// The state contains nothing that is later than this time.
    #[n(2)]
    pub cut_at: Timestamp,
    /// The old cluster may have sold tickets up to this time: that of the restore at first, and
    /// then that of the activation.
    #[n(6)]
    pub lost_until: Timestamp,
    #[n(3)]
    pub state: RecoveryState,
    /// The number of payments that the provider was asked about.
    #[n(4)]
    pub asked: u64,
    /// The number of payments that were refunded, because the cut does not contain their orders.
    #[n(5)]
    pub returned: u64,
}

/// A paid order that a restore has lost, as far as the payment provider knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct LostOrder {
    #[n(0)]
    pub id: OrderId,
    #[n(1)]
    pub event: EventId,
    /// In minor units.
    #[n(2)]
    pub total: u64,
    #[n(3)]
    pub currency: Currency,
}

/// The steps from a restore to open sales.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case")]
pub enum RecoveryState {
    /// The cluster may be a copy of one that still runs, so it has no effect on the outside world.
    #[n(0)]
    Standby,
    /// An operator has activated it. The payments of lost orders are being returned.
    #[n(1)]
    Reconciling,
    #[n(2)]
    Open,
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum BackupCommand {
    /// Request a backup. If a requested backup is still pending, that one is used.
    #[n(0)]
    Ask {
        #[n(0)]
        request: Request,
        #[n(1)]
        backup: BackupId,
    },
    /// A full backup has ended.
    #[n(1)]
    Note(#[n(0)] BackupNote),
    /// The state was restored. Deletes the status of backups and the members of the previous
    /// incarnation.
    #[n(2)]
    Restored(#[n(0)] Recovery),
    /// Each payment that the cut does not contain has had a try at the payment provider, so sales
    /// open. A repeat changes only `owed_since`.
    #[n(3)]
    Reconciled {
        #[n(0)]
        incarnation: u64,
        /// The number of payments that the provider was asked about.
        #[n(1)]
        asked: u64,
        /// The number of payments that were refunded.
        #[n(2)]
        returned: u64,
        /// See [`BackupStatus::owed_since`].
        #[n(3)]
        owed_since: Option<Timestamp>,
    },
    /// The last log entry of each group that the newest backup contains, ascending by group. Nodes
    /// must keep all later entries.
    #[n(4)]
    Shipped(#[n(0)] Vec<(u32, u64)>),
    /// An operator ends the standby of this incarnation. A repeat changes nothing.
    #[n(5)]
    Activate {
        #[n(0)]
        incarnation: u64,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct BackupStatus {
    /// The requested backup that is still pending.
    #[n(0)]
    pub asked: Option<BackupId>,
    #[n(1)]
    pub last: Option<BackupNote>,
    /// The last backup, if it failed.
    #[n(2)]
    pub failed: Option<BackupNote>,
    /// The restore that this incarnation of the cluster started from.
    #[n(3)]
    pub recovery: Option<Recovery>,
    /// The last log entry of each group that the newest backup contains, ascending by group.
    #[n(4)]
    pub shipped: Vec<(u32, u64)>,
    /// Some payments from this time on were lost by a restore, and are not returned yet. It
    /// outlasts further restores.
    #[n(6)]
    pub owed_since: Option<Timestamp>,
}

impl BackupStatus {
    /// Whether seats may be sold. After a restore, sales are closed until payments are settled.
    pub fn is_open(&self) -> bool {
        self.recovery.is_none_or(|recovery| recovery.state == RecoveryState::Open)
    }

    /// Whether the cluster was restored, and waits for an operator to activate it.
    pub fn is_standby(&self) -> bool {
        self.recovery.is_some_and(|recovery| recovery.state == RecoveryState::Standby)
    }

    /// The last log entry of a group that the newest backup contains; 0 = none.
    pub fn shipped(&self, group: u32) -> u64 {
        self.shipped.iter().find(|end| end.0 == group).map_or(0, |end| end.1)
    }

    /// Requests a backup. Returns the pending one.
    pub(crate) fn request_backup(&mut self, backup: BackupId) -> BackupId {
        *self.asked.get_or_insert(backup)
    }

    pub(crate) fn note(&mut self, note: &BackupNote) {
        if self.asked == Some(note.backup) {
            self.asked = None;
        }
        if note.failure.is_empty() {
            self.last = Some(note.clone());
            self.failed = None;
        } else {
            self.failed = Some(note.clone());
        }
    }

    /// Has no effect if it concerns another incarnation of the cluster.
    pub(crate) fn mark_reconciled(
        &mut self,
        incarnation: u64,
        asked: u64,
        returned: u64,
        owed_since: Option<Timestamp>,
    ) {
        let is_meant = |recovery: &&mut Recovery| {
            recovery.incarnation == incarnation && recovery.state != RecoveryState::Standby
        };
        let Some(recovery) = self.recovery.as_mut().filter(is_meant) else { return };
        if recovery.state == RecoveryState::Reconciling {
            *recovery = Recovery { state: RecoveryState::Open, asked, returned, ..*recovery };
        }
        self.owed_since = owed_since;
    }

    /// The contribution to the state's digest.
    pub(crate) fn hash(&self, tag: u8) -> u128 {
        RecordHasher::new(tag.into()).record(self).finish()
    }

    pub(crate) fn write_snapshot(&self, writer: &mut FrameWriter<'_>, kind: u8) {
        writer.record(kind, self);
    }

    pub(crate) fn read_record(bytes: &[u8]) -> Result<Self, CodecError> {
        codec::read_record(bytes)
    }
}
