//! The second factor of the staff: codes of six digits that change every 30 seconds. Source:
//! RFC 6238.
//!
//! The node checks a code, and the ledger accepts its time step once. Keys are derived from the
//! cluster's secret, and never stored.

use boxoffice_api::backend::{
    self, BackendResult, Caller, Context, Failure, SecondFactors, TotpKey, WriteContext, Written,
};
use boxoffice_api::bugs;
use boxoffice_ledger::accounts::Account;
use boxoffice_ledger::command::{AccessCommand, AccountCommand, Totp};
use boxoffice_ledger::ids::{SessionId, UserId};
use boxoffice_ledger::outcome::AccountOutcome;
use boxoffice_macros::async_trait;

use crate::service::Service;

#[async_trait]
impl SecondFactors for Service {
    async fn begin_totp(
        &self,
        cx: Context,
        caller: Caller,
        password: String,
        code: Option<String>,
    ) -> BackendResult<TotpKey> {
        let account = self.own_account(cx, caller, password).await?;
        let generator = self.generator(&account, self.enrolment(cx, &account)?.1)?;
        if let Some(old) = account.totp {
            let code = code.ok_or(Failure::SecondFactorRequired)?;
            self.use_code(cx, &account, old, &code).await?;
        }
        Ok(TotpKey {
            secret: generator.secret().to_base32(),
            uri: generator
                .to_url()
                .map_err(|_may_name_the_user| bugs::unknown("invalid TOTP parameters"))?,
        })
    }

    async fn confirm_totp(
        &self,
        cx: Context,
        caller: Caller,
        code: &str,
    ) -> BackendResult<backend::Account> {
        let account = self.account_now(cx, caller.user).await?.ok_or(Failure::NotFound("user"))?;
        let (session, seed) = self.enrolment(cx, &account)?;
        let totp = Totp { seed, used_step: self.check_code(cx, &account, seed, code).await? };
        let command = AccountCommand::Access {
            user: caller.user,
            command: AccessCommand::EnrolTotp { totp, session },
        };
        Ok(self.change_access(cx, caller, caller.user, command).await?.value)
    }

    async fn step_up(
        &self,
        cx: Context,
        caller: Caller,
        code: &str,
    ) -> BackendResult<backend::Account> {
        cx.grant.and_then(|grant| grant.session).ok_or(Failure::NotFound("session"))?;
        let account = self.account_now(cx, caller.user).await?.ok_or(Failure::NotFound("user"))?;
        let totp = account.totp.ok_or(Failure::NotFound("second factor"))?;
        self.use_code(cx, &account, totp, code).await?;
        Ok(self.account_view(&account))
    }

    async fn remove_totp(
        &self,
        WriteContext { cx, caller, request }: WriteContext,
        user: UserId,
    ) -> BackendResult<Written<backend::Account>> {
        let command = AccessCommand::RemoveTotp { request, actor: caller.user };
        self.change_access(cx, caller, user, AccountCommand::Access { user, command }).await
    }
}

impl Service {
    /// The time step of a code, which may be one step early or late. Wrong codes count as guesses,
    /// on known devices too.
    pub(super) async fn check_code(
        &self,
        cx: Context,
        account: &Account,
        seed: u64,
        code: &str,
    ) -> BackendResult<u64> {
        let generator = self.generator(account, seed)?;
        let code = code.replace(' ', "");
        let check = async {
            generator.check(&code, self.clock().as_millis() / 1000).ok_or(Failure::WrongCode)
        };
        self.throttled(
            cx,
            self.user_group(account.id),
            &format!("code {} {seed}", account.id),
            Some(account),
            check,
        )
        .await
    }

    /// Fails with `WrongCode` also if any node has accepted the code before.
    async fn use_code(
        &self,
        cx: Context,
        account: &Account,
        totp: Totp,
        code: &str,
    ) -> BackendResult<()> {
        let step = self.check_code(cx, account, totp.seed, code).await?;
        let command =
            AccountCommand::Access { user: account.id, command: AccessCommand::UseTotp { step } };
        match self.write_account(cx, account.id, &command).await?.outcome {
            AccountOutcome::Done => Ok(()),
            _ => Err(Failure::WrongCode),
        }
    }

    /// The caller's session, and the seed of the key that it is offered. No other session is ever
    /// shown that key, and it differs from the one that it replaces.
    fn enrolment(&self, cx: Context, account: &Account) -> BackendResult<(SessionId, u64)> {
        match cx.grant.and_then(|grant| grant.session) {
            Some(session) if account.role.is_staff() || account.totp.is_some() => {
                let old = account.totp.map_or(0, |totp| totp.seed);
                let source = [&session.0.to_le_bytes()[..], &old.to_le_bytes()].concat();
                Ok((session, self.credentials.short_hash(&source)))
            }
            _ => Err(Failure::Forbidden(
                "only staff who have logged in with their password can set up a second factor",
            )),
        }
    }

    fn generator(&self, account: &Account, seed: u64) -> BackendResult<totp_rs::Totp> {
        let builder = totp_rs::Builder::new()
            .with_secret(totp_rs::Secret::new_stack(self.credentials.totp_key(account.id, seed)));
        let named = builder
            .with_issuer(Some(&*self.site().name.replace(':', " ")))
            .with_account_name(account.email.replace(':', " "));
        named
            .with_skew(1)
            .build()
            .map_err(|_may_name_the_user| bugs::internal("invalid TOTP parameters"))
    }
}
