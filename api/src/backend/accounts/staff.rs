//! The staff: all accounts with a role from `gate` up.

use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::UserId;
use boxoffice_macros::async_trait;

use crate::backend::{Account, BackendResult, Caller, Context, Page, Read, WriteContext, Written};

/// The staff, for admins.
#[async_trait]
pub trait Team: SecondFactors + Send + Sync + 'static {
    /// A page with the account of any role that has this normalised address, or an empty one.
    async fn find_account(&self, cx: Context, email: &str) -> BackendResult<Read<Page<Account>>>;
    /// Suspends an account, which ends its sessions, API keys and gate links, or lets it log in
    /// again.
    async fn suspend(
        &self,
        write: WriteContext,
        user: UserId,
        is_suspended: bool,
    ) -> BackendResult<Written<Account>>;
    /// A page of the staff, in the order of their ids.
    async fn staff(
        &self,
        cx: Context,
        caller: Caller,
        after: Option<UserId>,
        limit: usize,
    ) -> BackendResult<Read<Page<Account>>>;
    /// Changes the role of the account with this normalised e-mail address. Only a confirmed
    /// address gets a higher role.
    async fn set_staff_role(
        &self,
        write: WriteContext,
        email: &str,
        role: Role,
    ) -> BackendResult<Written<Account>>;
}

/// One-time codes for the staff.
#[async_trait]
pub trait SecondFactors {
    /// The key that the caller's session can enrol. An account that has a factor needs its `code`,
    /// which is used up.
    async fn begin_totp(
        &self,
        cx: Context,
        caller: Caller,
        password: String,
        code: Option<String>,
    ) -> BackendResult<TotpKey>;
    /// Enrols that key, given its present code, and ends all other access to the account.
    async fn confirm_totp(&self, cx: Context, caller: Caller, code: &str)
    -> BackendResult<Account>;
    /// Uses up a code of the caller's factor. Fails with `WrongCode` if it is wrong or used, and
    /// with `NotFound` without a session or a factor.
    async fn step_up(&self, cx: Context, caller: Caller, code: &str) -> BackendResult<Account>;
    /// Removes the factor of an account, and ends all access to it.
    async fn remove_totp(
        &self,
        write: WriteContext,
        user: UserId,
    ) -> BackendResult<Written<Account>>;
}

/// The key for an authenticator app.
#[derive(serde::Serialize, schemars::JsonSchema)]
pub struct TotpKey {
    /// In base32.
    pub secret: String,
    /// An `otpauth` link, for a QR code.
    pub uri: String,
}
