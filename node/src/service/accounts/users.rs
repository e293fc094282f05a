//! Accounts: registration, passwords and roles.

use boxoffice_api::auth::password;
use boxoffice_api::backend;
use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, Freshness, NewAccount, Read, SecondFactor,
    WriteContext, Written,
};
use boxoffice_ledger::accounts::{Account, AccountLedger, EmailChange, EmailStep, FormerAddress};
use boxoffice_ledger::command::{AccountCommand, EmailCommand, Role};
use boxoffice_ledger::ids::{Request, UserId};
use boxoffice_ledger::outcome::{AccountOutcome, Rejection};

use crate::new_id;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::context::linearizable;
use crate::service::base::writes::{Applied, audited, refused};

impl Service {
    /// The parts of an account that callers see.
    pub(super) fn account_view(&self, account: &Account) -> backend::Account {
        let second_factor = match account.totp {
            Some(_) => SecondFactor::Enabled,
            None if self.accounts.requires_second_factor && account.role >= Role::Seller => {
                SecondFactor::Required
            }
            None => SecondFactor::None,
        };
        let Account { id: user, role, version, is_suspended, language, .. } = *account;
        backend::Account {
            user,
            email: account.email.to_string(),
            name: account.name.clone(),
            role,
            version,
            second_factor,
            is_suspended,
            language,
            is_proved: (role != Role::Guest).then_some(account.is_proved()),
        }
    }

    /// Registers a customer.
    pub(super) async fn register(
        &self,
        cx: Context,
        request: Request,
        new: NewAccount,
    ) -> BackendResult<Written<backend::Account>> {
        let slot = new_id::slot_of_email(&new.email);
        let user = UserId::new(new_id::now_ms(), slot, new_id::entropy());
        // Hash the password even if the address is taken, so that the response time does not reveal
        // it.
        let password_hash = self.accounts.passwords.hash(new.password).await?;
        let email = new.email;
        let name = new.name;
        let role = Role::Customer;
        let language = cx.language;
        let command = |request| AccountCommand::Register {
            request,
            user,
            email: email.clone(),
            name: name.clone(),
            password_hash: password_hash.clone(),
            role,
            language,
        };
        let mut applied = self.write_account(cx, user, &command(request)).await?;
        let taken = |applied: &Applied<AccountOutcome>| {
            applied.outcome == AccountOutcome::Rejected(Rejection::EmailTaken)
        };
        if taken(&applied) && self.free_if_stale(cx, &email).await? {
            // The rejection is stored under the request's id, so retry with an id derived from it.
            applied = self.write_account(cx, user, &command(derived_request(request))).await?;
        }
        match &applied.outcome {
            AccountOutcome::Registered { user } => {
                let account = backend::Account::new(*user, email, name, role);
                Ok(applied.written(backend::Account {
                    language,
                    is_proved: Some(false),
                    ..account
                }))
            }
            _ => Err(applied.failure()),
        }
    }

    /// The caller's own account, if the password is right. An attacker with a stolen session may be
    /// guessing. Wrong passwords are counted per session and apart from log-ins, so that they never
    /// lock the owner out.
    pub(super) async fn own_account(
        &self,
        cx: Context,
        caller: Caller,
        password: String,
    ) -> BackendResult<Account> {
        let account = self.account_now(cx, caller.user).await?;
        let name = match cx.grant.and_then(|grant| grant.session) {
            Some(session) => format!("session {session}"),
            None => format!("session {}", caller.user),
        };
        self.throttled(
            cx,
            self.user_group(caller.user),
            &name,
            account.as_ref(),
            self.with_password(account.clone(), password),
        )
        .await
    }

    /// The hash of a new password for an account, unless the password is easy to guess for somebody
    /// who knows its name and addresses.
    pub(super) async fn hash_new_password(
        &self,
        account: &Account,
        new: String,
    ) -> BackendResult<String> {
        let former = account.former_addresses.iter().map(|former| &*former.email);
        let personal: Vec<&str> = former.chain([account.name.as_str(), &*account.email]).collect();
        match password::problem(&new, &personal) {
            Some(problem) => Err(Failure::Invalid(vec![problem])),
            None => self.accounts.passwords.hash(new).await,
        }
    }

    /// The account, if the password is right. Without an account, the refusal takes as long.
    pub(super) async fn with_password(
        &self,
        account: Option<Account>,
        password: String,
    ) -> BackendResult<Account> {
        let hash = account.as_ref().map(|account| account.password_hash.clone());
        let fits = self.accounts.passwords.verify(password, hash).await?;
        account.filter(|_| fits).ok_or(Failure::BadCredentials)
    }

    pub(super) async fn account(
        &self,
        cx: Context,
        user: UserId,
    ) -> BackendResult<Read<backend::Account>> {
        self.find_in_account(cx, user, |account, _| Some(self.account_view(&account)))
            .await?
            .ok_or(Failure::NotFound("user"))
    }

    /// Sets the role of an account, if it still has the `email` by which it was chosen.
    pub(super) async fn set_role(
        &self,
        write: WriteContext,
        user: UserId,
        email: Option<String>,
        role: Role,
    ) -> BackendResult<Written<backend::Account>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Admin)?;
        if role == Role::Admin && !self.claimed(cx).await? {
            self.end_claim(WriteContext { request: derived_request(request), ..write }).await?;
        }
        let command = AccountCommand::SetRole { request, user, role, actor: caller.user, email };
        self.change_access(cx, caller, user, command).await
    }

    /// Writes an audited command about an account, and returns the account as it is afterwards.
    pub(super) async fn change_access(
        &self,
        cx: Context,
        caller: Caller,
        user: UserId,
        command: AccountCommand,
    ) -> BackendResult<Written<backend::Account>> {
        let applied = self
            .write_account(cx, user, &AccountCommand::Audited(audited(cx, caller, command)))
            .await?;
        match applied.outcome {
            AccountOutcome::Rejected(Rejection::VersionMismatch { .. }) => {
                return Err(Failure::LoggedOut);
            }
            AccountOutcome::Rejected(rejection) => {
                return refused(rejection, applied.revision, applied.replayed);
            }
            _ => {}
        }
        let fresh = Context { freshness: Freshness::AtLeast(applied.revision), ..cx };
        Ok(applied.written(self.account(fresh, user).await?.value))
    }

    /// Releases an address that points to an account which no longer needs it: its change can no
    /// longer be undone, or a very late command left the pointer behind. Returns whether it makes
    /// sense to try the address again.
    pub(super) async fn free_if_stale(&self, cx: Context, email: &str) -> BackendResult<bool> {
        let group = self.user_slot_group(new_id::slot_of_email(email));
        let Some(pointer) =
            self.ask(linearizable(cx), group).address(email.into()).await?.value.pointer
        else {
            return Ok(false);
        };
        let mut account = self.account_now(cx, pointer.user).await?;
        let is_expired =
            |former: &FormerAddress| *former.email == *email && former.until <= self.clock();
        if account.as_ref().is_some_and(|account| account.former_addresses.iter().any(is_expired)) {
            // The account's group decides, so that an undo at the last moment cannot get an address
            // that was released.
            self.write_account(
                cx,
                pointer.user,
                &AccountCommand::Email { user: pointer.user, command: EmailCommand::Expire },
            )
            .await?;
            account = self.account_now(cx, pointer.user).await?;
        }

        let reserves =
            |change: &EmailChange| change.step == EmailStep::Reserving && *change.email == *email;
        let wanted = |account: &Account| {
            *account.email == *email
                || account.email_change.as_ref().is_some_and(reserves)
                || account.former_addresses.iter().any(|former| *former.email == *email)
        };
        if account.as_ref().is_some_and(wanted) {
            return Ok(false);
        }

        let command = EmailCommand::Release { email: email.into(), change: pointer.change };
        self.write::<AccountLedger>(
            cx,
            group,
            &AccountCommand::Email { user: pointer.user, command },
        )
        .await?;
        Ok(true)
    }
}

/// A request that is part of another one. Its id is derived from the other's.
pub fn derived_request(request: Request) -> Request {
    let mut id = [0; 16];
    id.copy_from_slice(&blake3::hash(&request.id.0.to_le_bytes()).as_bytes()[..16]);
    Request { id: boxoffice_ledger::ids::RequestId(u128::from_le_bytes(id)), ..request }
}
