//! Guests: people who buy with an e-mail address and without a password (`docs/decisions/0038`).

use boxoffice_ledger::ids::{Request, SessionId, UserId};
use boxoffice_macros::async_trait;

use crate::backend::{BackendResult, Caller, Context, OpenedSession, Visitor, Written};

/// Guests. Only a person who can read the mail of an address learns whether it has an account.
#[async_trait]
pub trait Guests: Send + Sync + 'static {
    /// Creates a separate guest account for this e-mail address, and opens a session.
    async fn open_guest(
        &self,
        cx: Context,
        email: &str,
        name: String,
        visitor: Visitor,
    ) -> BackendResult<OpenedSession>;
    /// Opens a session of the guest for whom a link was mailed.
    async fn open_guest_link(&self, cx: Context, token: &str) -> BackendResult<OpenedSession>;
    /// The address of the guest whose tickets a mailed link opens. `None` if the caller has those
    /// tickets, even if the link has stopped working.
    async fn other_guest_of_link(
        &self,
        cx: Context,
        caller: Caller,
        token: &str,
    ) -> BackendResult<Option<String>>;
    /// Turns a guest into a customer with a password, given the token of a mailed link. Refused if
    /// the e-mail address has an account.
    async fn claim_guest(
        &self,
        cx: Context,
        request: Request,
        token: &str,
        password: String,
    ) -> BackendResult<Written<()>>;
    /// Erases the guest of a mailed link, and the other guests with their address who are no longer
    /// needed.
    async fn erase_guest_by_link(&self, cx: Context, token: &str) -> BackendResult<Written<()>>;
    /// The same for an admin. Refused for an account that is not a guest's.
    async fn erase_guest(
        &self,
        cx: Context,
        admin: Caller,
        guest: UserId,
    ) -> BackendResult<Written<()>>;
    /// Whether a guest or account paid for an order at least a day ago, and has not got all of the
    /// money back. Any replica of the account answers, without a quorum.
    async fn is_earlier_customer(&self, cx: Context, user: UserId) -> BackendResult<bool>;
}

/// The session in which a guest's address was typed. Anybody can type any address; all other
/// sessions come from the mailed link.
pub fn unproved_session(guest: UserId) -> SessionId {
    SessionId(guest.0)
}
