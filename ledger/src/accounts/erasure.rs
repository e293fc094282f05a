//! Erasure of accounts. Other groups know whether an account is still needed, and have some of its
//! data:
//!
//! ```text
//!  account's group         other groups
//!  Close ----------------> offers to the address end
//!                          are there tickets for a coming event, holds or open refunds?
//!  Reopen <--- yes --------|
//!  Decide <--- no ---------'
//!     '------------------> pointers, waiting lists, reasons of refunds and webhooks are removed
//!  Finish <----------------'
//! ```
//!
//! A closed account can start nothing, so the answer stays true. The account stores the current
//! step, so a worker completes an erasure that a crash interrupted. Only the id remains, so that
//! late records for it are dropped. Orders stay in their events' groups.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::notices::OfferKey;
use super::{Account, AccountLedger, ERASED, Notice, NoticeKind, check, not_found};
use crate::audit::AuditAction;
use crate::command::{AccountCommand, ErasureCommand, Role};
use crate::cow::CowKey;
use crate::digest::hash_record;
use crate::ids::{UserId, text};
use crate::model::change::Change;
use crate::model::orders::order_of;
use crate::outcome::{AccountOutcome, Obstacle, Rejection};
use crate::time::Timestamp;

/// How far the erasure of an account is. Nobody has access to the account meanwhile.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum Erasure {
    /// This attempt checks whether the account is still needed.
    #[n(0)]
    Closed(#[n(0)] u64),
    /// Final. The account's data in other groups is being removed.
    #[n(1)]
    Decided,
}

impl Account {
    fn check_erasable(&self, at: Timestamp) -> Result<(), Rejection> {
        let reason = match () {
            // So the last admin cannot leave by mistake, and nobody leaves unnoticed.
            () if self.role.is_staff() => Obstacle::Staff,
            // A thief who has changed the address must not destroy what the owner can still
            // recover.
            () if self.is_changing_email() || self.undoable_changes(at).next().is_some() => {
                Obstacle::EmailChange
            }
            () => return Ok(()),
        };
        Err(Rejection::ErasureRefused { reason })
    }
}

/// Read access.
impl AccountLedger {
    pub fn is_erased(&self, user: UserId) -> bool {
        self.erased.contains(&user)
    }

    /// Accounts with an erasure in progress.
    pub fn pending_erasures(&self) -> impl Iterator<Item = UserId> {
        self.erasing.iter().copied()
    }

    /// The addresses of this group that point to an account, each with the number of the change
    /// that reserved it. Reads all pointers.
    pub fn pointers_to(&self, user: UserId) -> Vec<(Arc<str>, u32)> {
        let found = self.pointers.sorted_where(|pointer| pointer.user == user);
        found.into_iter().map(|(email, pointer)| (Arc::clone(email), pointer.change)).collect()
    }

    /// Whether a command would use an account that is being erased, or create one that was erased.
    pub(super) fn is_closed_to(&self, command: &AccountCommand) -> bool {
        command
            .used_account()
            .is_some_and(|user| self.erasing.contains(&user) || self.is_erased(user))
    }
}

impl AccountLedger {
    pub(super) fn erasure(
        &mut self,
        user: UserId,
        command: &ErasureCommand,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        let at = self.now.at;
        match *command {
            ErasureCommand::Close { attempt, version } => self.change(user, changes, |account| {
                account.check_version(version)?;
                account.check_erasable(at)?;
                account.erasure.get_or_insert(Erasure::Closed(attempt));
                Ok(AccountOutcome::Done)
            }),
            ErasureCommand::ForgetAddress { ref email, is_confirmed } => {
                check::email(email)?;
                self.guesses.forget(email);
                if is_confirmed {
                    self.forget_offers_to(email, changes);
                }
                Ok(AccountOutcome::Done)
            }
            ErasureCommand::Reopen { attempt } => self.end_attempt(user, attempt, None, changes),
            ErasureCommand::Decide { attempt } => {
                self.end_attempt(user, attempt, Some(Erasure::Decided), changes)
            }
            ErasureCommand::Finish if self.is_erased(user) => Ok(AccountOutcome::Done),
            ErasureCommand::Finish => self.finish_erasure(user, changes),
        }
    }

    fn end_attempt(
        &mut self,
        user: UserId,
        attempt: u64,
        next: Option<Erasure>,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        self.change(user, changes, |account| {
            if account.erasure != Some(Erasure::Closed(attempt)) {
                return Err(wrong_step());
            }
            account.erasure = next;
            Ok(AccountOutcome::Done)
        })
    }

    fn finish_erasure(
        &mut self,
        user: UserId,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        let account = self.user(user).ok_or_else(|| not_found("user"))?;
        if account.erasure != Some(Erasure::Decided) {
            return Err(wrong_step());
        }
        // Guests are erased in large numbers, which would displace all other entries.
        if account.role != Role::Guest {
            self.add_audit_entry(user, Some(user), AuditAction::AccountErased, text(user), "");
        }
        self.remove_account(user);
        self.remove_purchases(user);
        self.remove_notices(|notice| notice.user == user);
        self.mark_erased(user);
        changes.push(Change::Account { user });
        Ok(AccountOutcome::Done)
    }

    /// Returns whether the id is new.
    pub(super) fn mark_erased(&mut self, user: UserId) -> bool {
        self.digest.add(hash_erased(user));
        self.erased.insert(user, ()).is_none()
    }

    /// Removes the offers to an address from the tickets of their senders, and the e-mails about
    /// them. Senders of offers that have not expired are notified. The event's group then gives
    /// their tickets new codes.
    fn forget_offers_to(&mut self, email: &str, changes: &mut Vec<Change>) {
        self.remove_notices(|notice| match &notice.news {
            NoticeKind::OfferMade { receiver } => receiver == email,
            NoticeKind::Offered(_)
            | NoticeKind::OfferWithdrawn(_)
            | NoticeKind::OfferExpired(_) => notice.to.as_deref() == Some(email),
            _ => false,
        });
        // These have the address of somebody who is not their user, too.
        self.given_up.remove_where(|notice| {
            matches!(notice.news, NoticeKind::AllDates(..) | NoticeKind::OrderLost(_))
                && notice.to.as_deref() == Some(email)
        });
        let hash = email.hash64();
        let keys: Vec<_> =
            self.offers.iter().filter(|key| key.address_hash == hash).copied().collect();
        for key @ OfferKey { until, sender: user, ticket: id, .. } in keys {
            let mut purchase = self.purchase(user, order_of(id).0);
            let Some(ticket) = purchase.tickets.iter_mut().find(|ticket| ticket.id == id) else {
                continue;
            };
            if ticket.offer.take_if(|offer| offer.to == email).is_none() {
                continue;
            }
            if until > self.now.at {
                self.queue(Notice {
                    user,
                    event: Some(ticket.event),
                    news: NoticeKind::OfferDeclined(id),
                    to: None,
                });
            }
            self.offers.remove(&key);
            if let Some(packed) = purchase.pack() {
                self.store_purchase(user, packed);
                changes.push(Change::Account { user });
            }
        }
    }

    /// Checks the index of erasures in progress, and that nothing is left of erased accounts.
    pub(super) fn check_erasures(&self) -> Result<(), String> {
        let erasing = self.accounts.sorted_where(|account| account.erasure.is_some());
        if !erasing.into_iter().map(|(user, _)| user).eq(&self.erasing) {
            return Err(String::from("the index of pending erasures does not match the accounts"));
        }
        match self
            .erased
            .sorted()
            .into_iter()
            .find(|(user, ())| self.accounts.contains(*user) || self.holdings.contains(*user))
        {
            Some((user, ())) => Err(alloc::format!("the erased account {user} has records")),
            None => Ok(()),
        }
    }
}

pub(super) fn hash_erased(user: UserId) -> u128 {
    hash_record(ERASED, &user)
}

fn wrong_step() -> Rejection {
    Rejection::WrongState { detail: "the erasure of the account is not at this step".into() }
}
