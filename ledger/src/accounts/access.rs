//! What an account may do: its role, its second factor, and its suspension.

use alloc::format;
use alloc::vec::Vec;

use super::{Account, AccountLedger, NoticeKind, not_found, reply_of};
use crate::audit::AuditAction;
use crate::command::{AccessCommand, Role, Totp};
use crate::ids::{SessionId, UserId, text};
use crate::model::change::Change;
use crate::outcome::{AccountOutcome, Rejection, Reply, StateReason};

type Outcome = Result<AccountOutcome, Rejection>;

/// A used step that is further ahead than this, a day, comes from wrong clocks. It must not lock
/// the owner out.
const STEPS_AHEAD_MAX: u64 = 2_880;

fn wrong(detail: &str) -> Rejection {
    Rejection::WrongState { detail: detail.into() }
}

impl Account {
    /// Accepts each time step once, so that a code that was seen or phished is of no use
    /// afterwards.
    pub(super) fn use_totp_step(&mut self, step: Option<u64>) -> Result<(), Rejection> {
        let Some(totp) = &mut self.totp else { return Ok(()) };
        let is_unused = |step: &u64| {
            totp.used_step.checked_sub(*step).is_none_or(|ahead| ahead > STEPS_AHEAD_MAX)
        };
        totp.used_step =
            step.filter(is_unused).ok_or_else(|| wrong("the code is missing or was used"))?;
        Ok(())
    }
}

impl AccountLedger {
    pub(super) fn set_role(
        &mut self,
        user: UserId,
        email: Option<&str>,
        role: Role,
        actor: UserId,
        changes: &mut Vec<Change>,
    ) -> Outcome {
        let account =
            self.user(user).filter(|account| email.is_none_or(|email| *account.email == *email));
        let old = account.ok_or_else(|| not_found("user"))?.role;
        let at = self.now.at;
        if old == role {
            return Ok(AccountOutcome::Done);
        }
        if old == Role::Guest || role == Role::Guest {
            return Err(wrong(
                "a guest becomes a customer with the link in their e-mail, and no account can \
                 become a guest",
            ));
        }

        self.keep_till_name(user);
        let done = self.change(user, changes, |account| {
            account.role = role;
            account.version = account.version.saturating_add(1);
            if old >= Role::Coordinator && role < Role::Coordinator {
                account.demoted_at = at;
            }
            Ok(AccountOutcome::Done)
        })?;
        self.add_audit_entry(
            user,
            Some(actor),
            AuditAction::RoleChanged,
            text(user),
            &format!("{old:?} -> {role:?}"),
        );
        Ok(done)
    }

    pub(super) fn access(
        &mut self,
        user: UserId,
        command: &AccessCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<AccountOutcome> {
        match *command {
            AccessCommand::EnrolTotp { totp, session } => {
                reply_of(self.enrol_totp(user, totp, session, changes))
            }
            AccessCommand::UseTotp { step } => reply_of(self.change(user, changes, |account| {
                account.use_totp_step(Some(step)).map(|()| AccountOutcome::Done)
            })),
            AccessCommand::RemoveTotp { request, actor } => {
                self.run_once(request.changes(user.slot()), Ok(()), |ledger| {
                    ledger.remove_totp(user, actor, changes)
                })
            }
            AccessCommand::Suspend { request, actor, is_suspended } => {
                self.run_once(request.changes(user.slot()), Ok(()), |ledger| {
                    ledger.suspend(user, actor, is_suspended, changes)
                })
            }
        }
    }

    /// Customers get no factor: whoever registered with another person's address could keep her
    /// from recovering the account.
    fn enrol_totp(
        &mut self,
        user: UserId,
        totp: Totp,
        session: SessionId,
        changes: &mut Vec<Change>,
    ) -> Outcome {
        let at = self.now.at;
        let done = self.change(user, changes, |account| {
            account.session(session, at).ok_or_else(|| not_found("session"))?;
            match account.totp.replace(totp) {
                None if !account.role.is_staff() => {
                    return Err(
                        StateReason::SecondFactor.refusal("only staff can set up a second factor")
                    );
                }
                Some(old) if old.seed == totp.seed => {
                    return Err(StateReason::SecondFactor.refusal("this key is already set up"));
                }
                _ => {}
            }
            Ok(account.end_access(Some(session), at))
        })?;
        self.add_audit_entry(
            user,
            Some(user),
            AuditAction::SecondFactorChanged,
            text(user),
            "enrolled",
        );
        self.queue_access_notice(user, NoticeKind::SecondFactorSet);
        Ok(done)
    }

    fn remove_totp(&mut self, user: UserId, actor: UserId, changes: &mut Vec<Change>) -> Outcome {
        if user == actor {
            return Err(StateReason::SecondFactor.refusal(
                "you cannot remove your own second factor: replace it on your account page, ask \
                 another admin, or use `boxoffice token --role admin`",
            ));
        }

        let at = self.now.at;
        let done = self.change(user, changes, |account| {
            account.totp.take().ok_or_else(|| not_found("second factor"))?;
            account.demoted_at = at;
            Ok(account.end_access(None, at))
        })?;
        self.add_audit_entry(
            user,
            Some(actor),
            AuditAction::SecondFactorChanged,
            text(user),
            "removed",
        );
        self.queue_access_notice(user, NoticeKind::SecondFactorRemoved);
        Ok(done)
    }

    fn suspend(
        &mut self,
        user: UserId,
        actor: UserId,
        is_suspended: bool,
        changes: &mut Vec<Change>,
    ) -> Outcome {
        if user == actor && is_suspended {
            return Err(wrong("you cannot suspend your own account"));
        }
        if self.user(user).is_some_and(|account| account.is_suspended == is_suspended) {
            return Ok(AccountOutcome::Done);
        }
        let at = self.now.at;
        let done = self.change(user, changes, |account| {
            account.is_suspended = is_suspended;
            account.demoted_at = at;
            Ok(account.end_access(None, at))
        })?;
        let detail = if is_suspended { "suspended" } else { "unsuspended" };
        self.add_audit_entry(user, Some(actor), AuditAction::SuspensionChanged, text(user), detail);
        Ok(done)
    }

    pub(super) fn count_guess(
        &mut self,
        name: &str,
        account: Option<(UserId, Role)>,
        address: &str,
    ) -> AccountOutcome {
        self.guesses.add(name, self.now.steady);
        if let Some((user, role)) = account {
            self.audit.get_mut(role.own_trail()).push(
                self.now.at,
                None,
                AuditAction::LogInFailed,
                &text(user),
                "",
                address,
            );
        }
        AccountOutcome::Done
    }
}
