//! The identity of the cluster, stored in the group of slot 0: the account that opened the first-admin link, and the signing keys.

use alloc::string::ToString;
use alloc::vec::Vec;

use super::AccountLedger;
use crate::audit::AuditAction;
use crate::command::ClusterCommand;
use crate::ids::{Slot, UserId, text};
use crate::outcome::{AccountOutcome, Rejection, Reply};
use crate::time::{Millis, Now, Timestamp};
use minicbor::{CborLen, Decode, Encode};

/// The most signing keys that are valid at the same time.
pub const KEY_EPOCHS_MAX: usize = 8;

#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ClusterIdentity {
    /// The account that opened the first admin's link.
    #[n(0)]
    pub claimed_by: Option<UserId>,
    /// Whether any account has become admin, by the link or otherwise. The link is then disabled.
    #[n(1)]
    pub has_had_admin: bool,
    /// Signing keys, ascending by epoch. The last one signs. Empty = only the key of epoch 0.
    #[n(2)]
    pub epochs: Vec<KeyEpoch>,
}

/// A signing key, identified by the epoch from which it is derived.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct KeyEpoch {
    /// The epoch. The first key of a cluster has 0.
    #[n(0)]
    pub number: u32,
    /// When the key expires; `None` = this key signs.
    #[n(1)]
    pub until: Option<Timestamp>,
    /// The cluster time of the rotation that started the epoch; zero for the first key.
    #[n(2)]
    pub since: Timestamp,
}

impl ClusterIdentity {
    /// The keys that are valid at this time, ascending. The last one signs.
    pub fn live_epochs(&self, at: Timestamp) -> Vec<KeyEpoch> {
        let live = self.epochs.iter().filter(|epoch| epoch.until.is_none_or(|until| at < until)).copied();
        if self.epochs.is_empty() { alloc::vec![KeyEpoch::default()] } else { live.collect() }
    }

    fn rotate(&mut self, now: Now, overlap: Millis) -> Result<u32, Rejection> {
        let at = now.at;
        let mut live = self.live_epochs(at);
        if live.len() >= KEY_EPOCHS_MAX {
            let retry_at = live.iter().filter_map(|epoch| epoch.until).min();
            return Err(Rejection::TooSoon { retry_at });
        }
        let next = live.last().map_or(0, |epoch| epoch.number).saturating_add(1);
        if let Some(last) = live.last_mut() {
            last.until = Some(at.plus(overlap));
        }
        live.push(KeyEpoch { number: next, until: None, since: now.clock });
        self.epochs = live;
        Ok(next)
    }
}

impl AccountLedger {
    pub(super) fn cluster(&mut self, command: &ClusterCommand) -> Reply<AccountOutcome> {
        match command {
            ClusterCommand::Claim { user } => super::reply_of(self.claim(*user)),
            ClusterCommand::EndClaim { request } => self.run_once(request.creates(Slot::new(0)), Ok(()), Self::end_claim),
            ClusterCommand::RotateKey { request, actor, overlap } => self.run_once(request.creates(Slot::new(0)), Ok(()), |ledger| {
                let mut identity = ledger.identity.clone();
                let number = identity.rotate(ledger.now, *overlap)?;
                ledger.set_identity(identity);
                ledger.add_audit_entry(Some(*actor), AuditAction::KeyRotated, number.to_string(), "");
                Ok(AccountOutcome::VersionRaised { version: number })
            }),
        }
    }

    fn end_claim(&mut self) -> Result<AccountOutcome, Rejection> {
        if self.identity.has_had_admin {
            return Err(Rejection::WrongState { detail: "the cluster already has an admin".into() });
        }
        self.set_identity(ClusterIdentity { has_had_admin: true, ..self.identity.clone() });
        Ok(AccountOutcome::Done)
    }

    fn claim(&mut self, user: UserId) -> Result<AccountOutcome, Rejection> {
        match self.identity.claimed_by {
            _ if self.identity.has_had_admin => Err(Rejection::WrongState { detail: "the cluster already has an admin".into() }),
            Some(first) if first != user => Err(Rejection::WrongState { detail: "the link was already used by another account".into() }),
            Some(_) => Ok(AccountOutcome::Done),
            None => {
                self.set_identity(ClusterIdentity { claimed_by: Some(user), ..self.identity.clone() });
                self.add_audit_entry(Some(user), AuditAction::AdminClaimed, text(user), "");
                Ok(AccountOutcome::Done)
            }
        }
    }
}
