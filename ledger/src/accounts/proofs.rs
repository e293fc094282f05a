//! Proof that an account's owner reads the mail of its address: they opened a short-lived link that
//! was mailed for that purpose. The guests of a proved address join the account (`joining.rs`).
//!
//! Guests are in the group of their address. So is an account that still has its first address.
//! Any other account announces each change of its proof to the pointer of the address:
//!
//! ```text
//!  account's group          address's group
//!  proved, or moved ------> Announce (the pointer takes the newest revision)
//!  Announced <-------------'
//! ```
//!
//! The account lists what it has not announced, so a worker completes what a crash interrupted.

use alloc::string::String;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::{Account, AccountLedger, Erasure, Pointer, not_found, third_level};
use crate::command::{ProofState, Role};
use crate::feature_level::FeatureLevel;
use crate::ids::{SecretHash, UserId};
use crate::model::change::Change;
use crate::outcome::{AccountOutcome, Rejection};

/// The state of an account that has proved an address, now or earlier.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Proof {
    #[n(0)]
    pub state: ProofState,
    /// The present and former addresses whose pointers may have an older revision.
    #[n(1)]
    pub unannounced: Vec<String>,
}

impl Account {
    /// Whether its present address is proved.
    pub fn is_proved(&self) -> bool {
        self.proof.as_ref().is_some_and(|proof| proof.state.is_proved)
    }

    pub(super) fn has_unannounced_proof(&self) -> bool {
        self.proof.as_ref().is_some_and(|proof| !proof.unannounced.is_empty())
    }

    /// Records the proof of its present address.
    pub(super) fn prove(&mut self) {
        self.email_confirmed = true;
        self.set_proved(true);
    }

    /// Call it before a link that proves the address sets the password. Until then, anybody may
    /// have used that address, so its owner is asked for the name again.
    pub(super) fn forget_unproved_name(&mut self, level: FeatureLevel) {
        if self.role <= Role::Customer
            && !self.is_proved()
            && !third_level::keeps_unproved_names(level)
        {
            self.name.clear();
        }
    }

    /// Call it before the account leaves its address.
    pub(super) fn end_proof(&mut self) {
        self.set_proved(false);
    }

    fn set_proved(&mut self, is_proved: bool) {
        if self.is_proved() == is_proved {
            return;
        }
        let proof = self.proof.get_or_insert_default();
        proof.state = ProofState { revision: proof.state.revision.saturating_add(1), is_proved };
        if self.moved && !proof.unannounced.iter().any(|email| **email == *self.email) {
            proof.unannounced.push((*self.email).into());
        }
    }
}

impl AccountLedger {
    /// The account that has proved an address of this group.
    pub(super) fn prover_of(&self, email: &str) -> Option<UserId> {
        if let Some(account) = self.user_by_email(email) {
            let is_open = account.is_proved() && account.erasure != Some(Erasure::Decided);
            return is_open.then_some(account.id);
        }
        let pointer = self.pointer(email)?;
        pointer.proof?.is_proved.then_some(pointer.user)
    }

    /// Uses up a link to set the password, and keeps the password. A repeat changes nothing.
    pub(super) fn prove_by_link(
        &mut self,
        user: UserId,
        token: SecretHash,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        let at = self.now.at;
        self.change(user, changes, |account| {
            let is_valid = account.resets.iter().any(|reset| reset.is_valid_for(token, at));
            if !is_valid && !account.is_proved() {
                return Err(not_found("link"));
            }
            account.resets.retain(|reset| reset.token != token);
            account.prove();
            Ok(AccountOutcome::Done)
        })?;
        self.join_guests_of(user, changes);
        Ok(AccountOutcome::Done)
    }

    /// Has no effect if it is late, or the address no longer points to the account.
    pub(super) fn announce(
        &mut self,
        user: UserId,
        email: &str,
        state: ProofState,
        changes: &mut Vec<Change>,
    ) -> AccountOutcome {
        let is_older = |pointer: &Pointer| {
            pointer.user == user && pointer.proof.is_none_or(|old| old.revision < state.revision)
        };
        if let Some(pointer) = self.pointer(email).filter(is_older) {
            self.put_pointer(email.into(), Pointer { proof: Some(state), ..pointer });
            self.join_guests_at(email, changes);
        }
        AccountOutcome::Done
    }

    pub(super) fn end_announcing(
        &mut self,
        user: UserId,
        revision: u32,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        self.change(user, changes, |account| {
            if let Some(proof) = &mut account.proof
                && proof.state.revision == revision
            {
                proof.unannounced = Vec::new();
            }
            Ok(AccountOutcome::Done)
        })
    }
}
