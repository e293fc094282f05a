//! The staff: all accounts with a role from `gate` up.

use async_trait::async_trait;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::UserId;

use crate::backend::{Account, BackendResult, Caller, Context, Page, Read, WriteContext, Written};

/// The staff, for admins.
#[async_trait]
pub trait Team: Send + Sync + 'static {
    /// A page of the staff, in the order of their ids.
    async fn staff(&self, cx: Context, caller: Caller, after: Option<UserId>, limit: usize) -> BackendResult<Read<Page<Account>>>;
    /// Changes the role of the account with this normalised e-mail address. Only a confirmed address gets a higher role.
    async fn set_staff_role(&self, write: WriteContext, email: &str, role: Role) -> BackendResult<Written<Account>>;
    /// Whether all coordinators manage all events, venues and performers.
    fn is_single_organiser(&self) -> bool;
}
