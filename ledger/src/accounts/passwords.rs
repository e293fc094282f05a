//! Passwords: changed by the owner, or reset with a mailed link.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::{Account, AccountLedger, NoticeKind, Reset, not_found};
use super::{check, second_level};
use crate::audit::AuditAction;
use crate::command::PasswordCommand;
use crate::ids::SecretHash;
use crate::ids::{SessionId, UserId, text};
use crate::model::change::Change;
use crate::outcome::{AccountOutcome, Rejection, Reply};
use crate::time::{Millis, Timestamp};

/// How long a link to set a password is valid.
pub const RESET_TTL: Millis = Millis::from_mins(30);

/// The most mailed links of one account. A new one replaces the oldest.
pub const RESETS_MAX: usize = 3;

impl Reset {
    pub(super) fn is_valid_for(&self, token: SecretHash, at: Timestamp) -> bool {
        self.token == token && at < self.asked_at.plus(RESET_TTL)
    }
}

impl AccountLedger {
    pub(super) fn password(
        &mut self,
        user: UserId,
        command: &PasswordCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<AccountOutcome> {
        match command {
            PasswordCommand::Set { request, version, hash, keep } => {
                self.run_once(request.changes(user.slot()), check::password_hash(hash), |ledger| {
                    let set = ledger.end_access(user, *keep, true, changes, |account| {
                        account.check_version(*version)?;
                        account.password_hash.clone_from(hash);
                        Ok(())
                    })?;
                    ledger.add_audit_entry(
                        user,
                        Some(user),
                        AuditAction::PasswordChanged,
                        text(user),
                        "",
                    );
                    Ok(set)
                })
            }
            PasswordCommand::Rehash { version, hash } => {
                super::reply_of(check::password_hash(hash).and_then(|()| {
                    self.change(user, changes, |account| {
                        account.check_version(*version)?;
                        account.password_hash.clone_from(hash);
                        Ok(AccountOutcome::Done)
                    })
                }))
            }
            PasswordCommand::AskReset { token, email } => {
                let new = Reset { token: *token, asked_at: self.now.at };
                super::reply_of(self.change(user, changes, |account| {
                    if *account.email != **email {
                        return Err(not_found("user"));
                    }
                    account.resets.retain(|reset| {
                        new.asked_at < reset.asked_at.plus(RESET_TTL) && reset.token != new.token
                    });
                    if account.resets.len() >= RESETS_MAX {
                        account.resets.remove(0);
                    }
                    account.resets.push(new);
                    Ok(AccountOutcome::Done)
                }))
            }
            PasswordCommand::Reset { request, token, hash } => {
                self.run_once(request.changes(user.slot()), check::password_hash(hash), |ledger| {
                    let (at, level) = (ledger.now.at, ledger.level);
                    let is_proof = !second_level::records_no_proof(ledger.level);
                    let done = ledger.end_access(user, None, true, changes, |account| {
                        if !account.resets.iter().any(|reset| reset.is_valid_for(*token, at)) {
                            return Err(not_found("link"));
                        }
                        account.password_hash.clone_from(hash);
                        account.email_confirmed = true;
                        if is_proof {
                            account.forget_unproved_name(level);
                            account.prove();
                        }
                        Ok(())
                    })?;
                    ledger.join_guests_of(user, changes);
                    ledger.add_audit_entry(user, None, AuditAction::PasswordReset, text(user), "");
                    Ok(done)
                })
            }
        }
    }

    /// Ends all access to an account except the session `keep`, and queues an e-mail about what
    /// ended. `act` changes the account first, or refuses.
    pub(super) fn end_access(
        &mut self,
        user: UserId,
        keep: Option<SessionId>,
        has_new_password: bool,
        changes: &mut Vec<Change>,
        act: impl FnOnce(&mut Account) -> Result<(), Rejection>,
    ) -> Result<AccountOutcome, Rejection> {
        let before = self.accounts.get(&user).cloned().ok_or_else(|| not_found("user"))?;
        let at = self.now.at;
        let done = self.change(user, changes, |account| {
            act(account)?;
            Ok(account.end_access(keep, at))
        })?;
        let ended = self.access_of(&before, keep, has_new_password);
        self.queue_access_notice(user, NoticeKind::AccessEnded(Box::new(ended)));
        Ok(done)
    }
}

impl Account {
    /// Refuses a command that was prepared for another version of the account.
    pub(super) fn check_version(&self, version: u32) -> Result<(), Rejection> {
        if self.version == version {
            Ok(())
        } else {
            Err(Rejection::VersionMismatch { current: self.version.into() })
        }
    }

    /// Revokes all access except this session: other sessions, access tokens, API keys, mailed
    /// links, and an e-mail change that is not complete. An attacker who had access to the account
    /// may have created any of them.
    pub(super) fn end_access(&mut self, keep: Option<SessionId>, at: Timestamp) -> AccountOutcome {
        self.access_ended_at = at;
        self.sessions.retain(|session| Some(session.id) == keep);
        self.keys.clear();
        self.resets.clear();
        self.email_change.take_if(|change| change.can_be_dropped());
        self.version = self.version.saturating_add(1);
        AccountOutcome::VersionRaised { version: self.version }
    }
}
