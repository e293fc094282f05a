//! What people can do with their own data: correct it, get a copy, and have it erased.

use boxoffice_ledger::audit::AuditEntry;
use boxoffice_ledger::command::OrderRecord;
use boxoffice_ledger::ids::{EventId, HoldId, TicketId, UserId};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;

use crate::backend::{
    Account, BackendResult, Caller, Context, KeyView, Read, RefundView, SessionView, TicketView,
    WriteContext, Written,
};
use crate::wire::Text;

/// The data of an account.
#[derive(Clone, Debug)]
pub struct Export {
    pub account: Account,
    pub created_at: Timestamp,
    pub email_confirmed: bool,
    /// Addresses that the account has left, and the one that it is about to get.
    pub other_emails: Vec<String>,
    pub guests: Vec<ExportedGuest>,
    pub sessions: Vec<SessionView>,
    pub keys: Vec<KeyView>,
    pub orders: Vec<OrderRecord>,
    pub refunds: Vec<RefundView>,
    pub tickets: Vec<TicketView>,
    pub answers: Vec<ExportedAnswer>,
    /// What the audit trails of the account's group have recorded of its owner.
    pub audit: Vec<AuditEntry>,
}

/// What was entered for a purchase as a guest that has joined the account.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ExportedGuest {
    pub id: Text<UserId>,
    pub email: String,
    pub name: String,
}

/// An answer that the account gave at a checkout, or for a ticket that it received.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ExportedAnswer {
    pub event: Text<EventId>,
    /// Only for a checkout.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hold: Option<Text<HoldId>>,
    /// Only for a ticket that another account has transferred to this one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub received_ticket: Option<Text<TicketId>>,
    /// The position of its ticket in the order, from 0. Absent for a question per order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ticket: Option<u16>,
    /// The label of the question.
    pub question: String,
    /// `yes` for a ticked checkbox.
    pub answer: String,
}

#[async_trait]
pub trait PersonalData: Send + Sync + 'static {
    /// Changes the caller's name.
    async fn rename(&self, write: WriteContext, name: String) -> BackendResult<Written<Account>>;
    /// The caller's data. Fails rather than leave something out.
    async fn export(&self, cx: Context, caller: Caller) -> BackendResult<Read<Export>>;
    /// Erases the caller's account, given its password. Refused with the reason while the account
    /// is still needed. If the outcome is unknown, the cluster continues by itself.
    async fn erase_account(
        &self,
        cx: Context,
        caller: Caller,
        password: String,
    ) -> BackendResult<Written<()>>;
}
