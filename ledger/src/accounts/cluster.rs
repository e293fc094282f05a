//! The identity of the cluster, stored in the group of slot 0: the account that opened the
//! first-admin link.

use super::AccountLedger;
use crate::audit::AuditAction;
use crate::command::ClusterCommand;
use crate::ids::{Slot, UserId, text};
use crate::outcome::{AccountOutcome, Rejection, Reply};
use minicbor::{CborLen, Decode, Encode};

#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ClusterIdentity {
    /// The account that opened the first admin's link.
    #[n(0)]
    pub claimed_by: Option<UserId>,
    /// Whether any account has become admin, by the link or otherwise. The link is then disabled.
    #[n(1)]
    pub has_had_admin: bool,
}

impl AccountLedger {
    pub(super) fn cluster(&mut self, command: &ClusterCommand) -> Reply<AccountOutcome> {
        match command {
            ClusterCommand::Claim { user } => super::reply_of(self.claim(*user)),
            ClusterCommand::EndClaim { request } => {
                self.run_once(request.creates(Slot::new(0)), Ok(()), Self::end_claim)
            }
        }
    }

    fn end_claim(&mut self) -> Result<AccountOutcome, Rejection> {
        if self.identity.has_had_admin {
            return Err(Rejection::WrongState {
                detail: "the cluster already has an admin".into(),
            });
        }
        self.set_identity(ClusterIdentity { has_had_admin: true, ..self.identity.clone() });
        Ok(AccountOutcome::Done)
    }

    fn claim(&mut self, user: UserId) -> Result<AccountOutcome, Rejection> {
        match self.identity.claimed_by {
            _ if self.identity.has_had_admin => {
                Err(Rejection::WrongState { detail: "the cluster already has an admin".into() })
            }
            Some(first) if first != user => Err(Rejection::WrongState {
                detail: "the link was already used by another account".into(),
            }),
            Some(_) => Ok(AccountOutcome::Done),
            None => {
                self.set_identity(ClusterIdentity {
                    claimed_by: Some(user),
                    ..self.identity.clone()
                });
                self.add_audit_entry(user, Some(user), AuditAction::AdminClaimed, text(user), "");
                Ok(AccountOutcome::Done)
            }
        }
    }
}
