//! Changes of an e-mail address. The account keeps its id and so its group, but an address must be
//! unique in the group of that address:
//!
//! ```text
//!  account's group          new address's group
//!  Ask, Confirm ----------> Reserve (pointer to the account)
//!  Switch <----------------'
//! ```
//!
//! The account's group stores the current step, so a worker completes a change that a crash
//! interrupted. Commands may be repeated or late: `change` numbers the account's changes, and a
//! pointer is released only by the change that reserved it or a later one.
//!
//! A thief who knows the password can change the address, so the old address gets a link that
//! undoes the change. Its pointer stays, so that nobody can take the address meanwhile, and the
//! undo is one entry in the account's group. An undo ends the links of all later changes, but not
//! those of earlier ones: the oldest address wins. A pointer is released when somebody else wants
//! the address, and the account no longer lists it.

use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{
    Account, AccountLedger, EmailChange, EmailStep, FormerAddress, Notice, NoticeKind, Pointer,
    not_found,
};
use super::{check, second_level};
use crate::audit::AuditAction;
use crate::command::EmailCommand;
use crate::ids::SecretHash;
use crate::ids::{UserId, text};
use crate::model::change::Change;
use crate::outcome::{AccountOutcome, Rejection, Reply, StateReason};
use crate::time::{Millis, Timestamp};

/// How long the link that confirms a new address is valid.
pub const EMAIL_LINK_TTL: Millis = Millis::from_mins(24 * 60);

/// How long a change of the address can be undone.
pub const UNDO_TTL: Millis = Millis::from_mins(7 * 24 * 60);

/// The most changes of one account that can be undone. Further changes are refused, so that none
/// displaces the owner's link.
pub const FORMER_ADDRESSES_MAX: usize = 5;

impl Account {
    /// The addresses that can still undo a change at this time, oldest first. While there is one,
    /// the account may be a thief's.
    pub fn undoable_changes(&self, at: Timestamp) -> impl Iterator<Item = &FormerAddress> {
        self.former_addresses.iter().filter(move |former| at < former.until)
    }

    fn forget_expired_addresses(&mut self, at: Timestamp) {
        self.former_addresses.retain(|former| at < former.until);
    }

    /// Switches to an address whose owner has just opened a link. If it is a former one, the
    /// changes since then can no longer be undone. Returns whether it is.
    fn move_to(&mut self, email: Arc<str>, at: Timestamp) -> bool {
        let place = self.former_addresses.iter().position(|former| former.email == email);
        self.former_addresses.truncate(place.unwrap_or(usize::MAX));
        self.end_proof();
        self.email = email;
        self.address_since = at;
        self.moved = true;
        self.email_confirmed = true;
        // Links to set the password were mailed to the previous address.
        self.resets.clear();
        place.is_some()
    }
}

impl AccountLedger {
    pub(super) fn email(
        &mut self,
        user: UserId,
        command: &EmailCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<AccountOutcome> {
        super::reply_of(match command {
            EmailCommand::Ask { email, token } => {
                check::email(email).and_then(|()| self.request_change(user, email, *token, changes))
            }
            EmailCommand::Confirm { token } => self.confirm(user, *token, changes),
            EmailCommand::Reserve { email, change } => {
                check::email(email).and_then(|()| self.reserve(user, email, *change))
            }
            EmailCommand::Switch { change } => self.switch(user, *change, changes),
            EmailCommand::Abandon { change } => self.abandon(user, *change, changes),
            EmailCommand::Release { email, change } => {
                let stale = |pointer: &Pointer| pointer.user == user && pointer.change <= *change;
                if self.pointers.get(email.as_str()).is_some_and(stale) {
                    self.remove_pointer(email);
                }
                Ok(AccountOutcome::Done)
            }
            EmailCommand::Expire => {
                let at = self.now.at;
                self.change(user, changes, |account| {
                    account.forget_expired_addresses(at);
                    Ok(AccountOutcome::Done)
                })
            }
            EmailCommand::Undo { request, link, hash } => {
                let write = request.changes(user.slot());
                return self.run_once(write, check::password_hash(hash), |ledger| {
                    ledger.undo(user, *link, hash, changes)
                });
            }
            EmailCommand::Own { email } => self.change(user, changes, |account| {
                account.email_confirmed |= *account.email == **email;
                Ok(AccountOutcome::Done)
            }),
            EmailCommand::Prove { token } => self.prove_by_link(user, *token, changes),
            EmailCommand::Announce { email, state } => {
                Ok(self.announce(user, email, *state, changes))
            }
            EmailCommand::Announced { revision } => self.end_announcing(user, *revision, changes),
        })
    }

    fn request_change(
        &mut self,
        user: UserId,
        email: &str,
        token: SecretHash,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        let asked_at = self.now.at;
        let done = self.change(user, changes, |account| {
            if account.is_changing_email() {
                return Err(StateReason::EmailChanging
                    .refusal("a change of the e-mail address is already in progress"));
            }
            if *account.email == *email {
                return Err(check::malformed("/email", "must differ from the current address"));
            }
            account.forget_expired_addresses(asked_at);
            if account.former_addresses.len() >= FORMER_ADDRESSES_MAX {
                let detail = format!(
                    "the e-mail address can change only {FORMER_ADDRESSES_MAX} times a week: try \
                     again later"
                );
                return Err(StateReason::TooManyEmailChanges.refusal(&detail));
            }
            account.email_change =
                Some(EmailChange { token, asked_at, email: email.into(), step: EmailStep::Asked });
            Ok(AccountOutcome::Done)
        })?;
        self.queue_access_notice(user, NoticeKind::EmailChangeAsked { email: email.into() });
        Ok(done)
    }

    fn confirm(
        &mut self,
        user: UserId,
        token: SecretHash,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        let at = self.now.at;
        let known = self
            .user(user)
            .and_then(|account| account.email_change.as_ref())
            .filter(|change| change.token == token);
        match known {
            Some(change) if change.step != EmailStep::Asked => return Ok(AccountOutcome::Done),
            Some(change) if at < change.asked_at.plus(EMAIL_LINK_TTL) => {}
            _ => return Err(not_found("link")),
        }
        self.change(user, changes, |account| {
            account.email_changes = account.email_changes.saturating_add(1);
            if let Some(change) = &mut account.email_change {
                change.step = EmailStep::Reserving;
            }
            Ok(AccountOutcome::Done)
        })
    }

    fn reserve(
        &mut self,
        user: UserId,
        email: &str,
        change: u32,
    ) -> Result<AccountOutcome, Rejection> {
        match self.pointers.get(email) {
            Some(pointer) if pointer.user != user => return Err(Rejection::EmailTaken),
            Some(pointer) if pointer.change >= change => return Ok(AccountOutcome::Done),
            None if self.emails.contains(email) => return Err(Rejection::EmailTaken),
            _ => {}
        }
        self.put_pointer(Arc::from(email), Pointer { user, change, proof: None });
        Ok(AccountOutcome::Done)
    }

    fn switch(
        &mut self,
        user: UserId,
        change: u32,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        let at = self.now.at;
        let before = self.accounts.get(&user).cloned().ok_or_else(|| not_found("user"))?;
        let new = Arc::clone(&reserving(&before, change)?.email);
        // After a restore from a backup, the number of a change may be used again, but not at the
        // same time.
        let link = at.0.wrapping_add(change.into());
        // An unconfirmed address may be a stranger's. It gets a link only if tickets are at stake.
        let mut can_undo = before.has_trusted_address() || !self.purchases(user).is_empty();
        let is_proof = !second_level::records_no_proof(self.level);
        self.change(user, changes, |account| {
            account.forget_expired_addresses(at);
            // An owner who goes back to their address must not hand the thief a link.
            can_undo &= !account.move_to(Arc::clone(&new), at);
            if is_proof {
                account.prove();
            }
            if can_undo {
                account.former_addresses.push(FormerAddress {
                    email: Arc::clone(&before.email),
                    link,
                    until: at.plus(UNDO_TTL),
                });
            }
            if let Some(known) = &mut account.email_change {
                known.step = EmailStep::Done;
            }
            Ok(AccountOutcome::Done)
        })?;

        // The first address belongs to this group, and had no pointer.
        if !before.moved {
            self.emails.remove(&*before.email);
            self.put_pointer(Arc::clone(&before.email), Pointer { user, change, proof: None });
        }
        if can_undo {
            let news = NoticeKind::EmailChanged { email: (*new).into(), link };
            self.queue(Notice { user, event: None, news, to: Some((*before.email).into()) });
        }
        self.add_audit_entry(user, Some(user), AuditAction::EmailChanged, text(user), "");
        Ok(AccountOutcome::Done)
    }

    fn abandon(
        &mut self,
        user: UserId,
        change: u32,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        self.change(user, changes, |account| {
            reserving(account, change)?;
            account.email_change = None;
            Ok(AccountOutcome::Done)
        })
    }

    fn undo(
        &mut self,
        user: UserId,
        link: u64,
        hash: &str,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        let at = self.now.at;
        let done = self.end_access(user, None, true, changes, |account| {
            let former = account
                .undoable_changes(at)
                .find(|former| former.link == link)
                .ok_or_else(|| not_found("link"))?;
            let email = Arc::clone(&former.email);
            account.move_to(email, at);
            account.password_hash = hash.into();
            account.email_change = None;
            Ok(())
        })?;
        self.add_audit_entry(user, None, AuditAction::EmailChangeUndone, text(user), "");
        Ok(done)
    }
}

/// The account's change with this number, if it waits for its new address.
fn reserving(account: &Account, change: u32) -> Result<&EmailChange, Rejection> {
    account
        .email_change
        .as_ref()
        .filter(|_| account.is_changing_email() && account.email_changes == change)
        .ok_or_else(stale)
}

fn stale() -> Rejection {
    StateReason::EmailChanging.refusal("the change of the e-mail address is no longer at this step")
}
