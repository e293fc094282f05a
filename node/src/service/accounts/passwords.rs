//! Setting a new password: with the old one, or with a mailed link.

use boxoffice_api::backend;
use boxoffice_api::backend::{BackendResult, Caller, Context, Failure, WriteContext, Written};
use boxoffice_ledger::accounts::{Account, RESET_TTL};
use boxoffice_ledger::command::{AccountCommand, PasswordCommand};
use boxoffice_ledger::ids::{Request, SessionId};
use boxoffice_ledger::outcome::{AccountOutcome, Rejection};

use crate::accounts::credentials::{Kind, Named};
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::writes::{Applied, refused};

impl Service {
    /// Sets a new password, given the old one.
    pub(super) async fn change_password(
        &self,
        write: WriteContext,
        keep: Option<SessionId>,
        old: String,
        new: String,
    ) -> BackendResult<Written<backend::Account>> {
        let WriteContext { cx, caller, request } = write;
        let user = caller.user;
        let account = self.account_now(cx, user).await?.ok_or(Failure::BadCredentials)?;
        // A retry may come after the change, when the old password is no longer valid. Only the
        // first request checks it.
        let is_retry = self.ask_user(linearizable(cx), user).reply_exists(request).await?.value;
        let account = if is_retry { account } else { self.own_account(cx, caller, old).await? };
        let hash = self.hash_new_password(&account, new).await?;
        let command = PasswordCommand::Set { request, version: account.version, hash, keep };
        let applied =
            self.write_account(cx, user, &AccountCommand::Password { user, command }).await?;
        let version = self.after_access_ended(cx, caller, &applied).await?;
        Ok(applied.written(backend::Account { version, ..self.account_view(&account) }))
    }

    /// Sets a new password, given the token of a mailed link.
    pub(super) async fn reset_password(
        &self,
        cx: Context,
        request: Request,
        token: &str,
        new: String,
    ) -> BackendResult<Written<String>> {
        let user = self.credentials.read(Kind::Reset, token).ok_or(Failure::LinkExpired)?.user;
        let account = self.account_now(cx, user).await?.ok_or(Failure::LinkExpired)?;
        let hash = self.hash_new_password(&account, new).await?;
        let command = PasswordCommand::Reset { request, token: self.credentials.hash(token), hash };
        let done =
            self.recover_account(cx, &account, &AccountCommand::Password { user, command }).await?;
        self.credit_opened(&account.email, token);
        Ok(done)
    }

    /// Writes a command with which a mailed link sets the password and ends all access. Returns the
    /// new credential of the caller's device.
    pub(super) async fn recover_account(
        &self,
        cx: Context,
        account: &Account,
        command: &AccountCommand,
    ) -> BackendResult<Written<String>> {
        let user = account.id;
        let applied = self.write_account(cx, user, command).await?;
        let version = if let AccountOutcome::VersionRaised { version } = applied.outcome {
            version
        } else {
            account.version
        };
        let done = done_by_link(applied)?;
        if !done.replayed {
            self.withdraw_all(cx, Caller { user, role: account.role }).await;
            self.try_to_announce(cx, user).await;
        }
        Ok(Written {
            value: self.new_device(user, version, None),
            revision: done.revision,
            replayed: done.replayed,
        })
    }

    /// The token of a link that sets a password. It must be mailed to the address in `account`.
    pub(super) async fn reset_token(
        &self,
        cx: Context,
        account: &Account,
    ) -> BackendResult<String> {
        let user = account.id;
        // Repeated requests get the same link, so they do not invalidate the one that the owner is
        // about to open.
        let turn = u128::from(self.clock().as_millis() / RESET_TTL.0);

        // Another address gets another link.
        let object =
            u128::from(account.version) << 96 | u128::from(account.email_changes) << 64 | turn;
        let token = self.credentials.stable(Kind::Reset, Named { user, object });
        let email = account.email.to_string();
        let command = PasswordCommand::AskReset { token: self.credentials.hash(&token), email };
        let applied =
            self.write_account(cx, user, &AccountCommand::Password { user, command }).await?;
        applied.check()?;
        Ok(token)
    }
}

/// The outcome of a command that a mailed link authorises.
pub(in crate::service) fn done_by_link(
    applied: Applied<AccountOutcome>,
) -> BackendResult<Written<()>> {
    match &applied.outcome {
        AccountOutcome::Rejected(Rejection::NotFound { .. }) => Err(Failure::LinkExpired),
        AccountOutcome::Rejected(rejection) => {
            refused(rejection.clone(), applied.revision, applied.replayed)
        }
        _ => Ok(applied.written(())),
    }
}
