//! Sessions. A refresh token can be used once; its reuse ends the session.

use alloc::vec::Vec;

use super::check::{self, malformed};
use super::{Account, AccountLedger, Session, not_found};
use crate::audit::{AuditAction, Trail};
use crate::command::{Role, SessionCommand};
use crate::ids::SecretHash;
use crate::ids::{SessionId, UserId, text};
use crate::model::change::Change;
use crate::outcome::{AccountOutcome, Rejection, Reply};
use crate::time::{Millis, Timestamp};

/// The most sessions of one account. A new one replaces the session that was unused the longest.
pub const SESSIONS_MAX: usize = 16;

/// A session expires when its refresh token was not exchanged for this long.
pub const SESSION_TTL: Millis = Millis::from_mins(30 * 24 * 60);

/// How long after an exchange the old token still gets the same reply, because the first reply may
/// have been lost.
pub const ROTATION_REPEAT: Millis = Millis::from_secs(60);

/// A session of the staff ends this long after the log-in, however much it is used.
const STAFF_SESSION_TTL: Millis = Millis::from_mins(12 * 60);

impl Session {
    /// When it ends, if its account has this role.
    pub fn expires_at(&self, role: Role) -> Timestamp {
        if role.is_staff() {
            self.opened_at.plus(STAFF_SESSION_TTL)
        } else {
            self.used_at.plus(SESSION_TTL)
        }
    }
}

impl Account {
    /// The session with this id, if it has not expired.
    pub fn session(&self, id: SessionId, at: Timestamp) -> Option<&Session> {
        self.sessions.iter().find(|session| session.id == id && at < session.expires_at(self.role))
    }
}

impl AccountLedger {
    pub(super) fn session(
        &mut self,
        user: UserId,
        command: &SessionCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<AccountOutcome> {
        match command {
            SessionCommand::Open { session, version, token, address, agent, totp_step } => {
                super::reply_of(check::session(address, agent).and_then(|()| {
                    let at = self.now.at;
                    let new = Session {
                        id: *session,
                        token: *token,
                        previous: None,
                        opened_at: at,
                        used_at: at,
                        address: address.clone(),
                        agent: agent.clone(),
                    };
                    let is_audited = self.user(user).is_some_and(|account| {
                        account.role.is_staff() && account.session(*session, at).is_none()
                    });
                    self.change(user, changes, |account| {
                        account
                            .check_version(*version)
                            .and_then(|()| open(account, new, *totp_step))
                    })?;
                    if is_audited {
                        self.audit.get_mut(Trail::Staff).push(
                            at,
                            Some(user),
                            AuditAction::LoggedIn,
                            &text(user),
                            agent,
                            address,
                        );
                    }
                    Ok(AccountOutcome::Done)
                }))
            }
            SessionCommand::Rotate { session, old, new } => {
                super::reply_of(self.rotate(user, *session, *old, *new, changes))
            }
            SessionCommand::End { session } => {
                super::reply_of(self.change(user, changes, |account| {
                    account.sessions.retain(|known| known.id != *session);
                    Ok(AccountOutcome::Done)
                }))
            }
            SessionCommand::EndAll { request } => {
                self.run_once(request.changes(user.slot()), Ok(()), |ledger| {
                    let done = ledger.end_access(user, None, false, changes, |_| Ok(()))?;
                    ledger.add_audit_entry(
                        user,
                        Some(user),
                        AuditAction::SessionsEnded,
                        text(user),
                        "",
                    );
                    Ok(done)
                })
            }
        }
    }

    fn rotate(
        &mut self,
        user: UserId,
        id: SessionId,
        old: SecretHash,
        new: SecretHash,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        if old == new {
            return Err(malformed("/new", "must differ from the old token"));
        }
        let at = self.now.at;
        let known = self
            .user(user)
            .and_then(|account| account.session(id, at))
            .ok_or_else(|| not_found("session"))?;
        if known.previous == Some(old)
            && known.token == new
            && at < known.used_at.plus(ROTATION_REPEAT)
        {
            return Ok(AccountOutcome::Done);
        }

        let genuine = known.token == old;
        let outcome = self.change(user, changes, |account| {
            if !genuine {
                account.sessions.retain(|session| session.id != id);
                return Ok(AccountOutcome::SessionEnded);
            }
            if let Some(session) = account.sessions.iter_mut().find(|session| session.id == id) {
                session.previous = Some(old);
                session.token = new;
                session.used_at = at;
            }
            Ok(AccountOutcome::Done)
        })?;
        if !genuine {
            self.add_audit_entry(user, None, AuditAction::TokenReused, text(user), &text(id));
        }
        Ok(outcome)
    }
}

fn open(
    account: &mut Account,
    new: Session,
    totp_step: Option<u64>,
) -> Result<AccountOutcome, Rejection> {
    if account.sessions.iter().any(|session| session.id == new.id) {
        return Ok(AccountOutcome::Done);
    }
    if account.is_suspended || account.is_taken_over() {
        return Err(not_found("user"));
    }
    account.use_totp_step(totp_step)?;
    account.sessions.retain(|session| new.opened_at < session.expires_at(account.role));
    if account.sessions.len() >= SESSIONS_MAX {
        let oldest = account
            .sessions
            .iter()
            .enumerate()
            .min_by_key(|(place, session)| (session.used_at, *place))
            .map(|(place, _)| place);
        oldest.map(|place| account.sessions.remove(place));
    }
    account.sessions.push(new);
    Ok(AccountOutcome::Done)
}
