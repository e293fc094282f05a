//! Orders and tickets of the caller, and transfers of tickets.

use async_trait::async_trait;
use boxoffice_ledger::command::OrderRecord;
use boxoffice_ledger::ids::TicketId;
use bytes::Bytes;

use crate::backend::{
    BackendResult, Caller, Context, Drawing, Page, Read, TicketFilter, TicketPage, TicketView, Transfer, WriteContext, Written,
};

/// The caller's orders and tickets.
#[async_trait]
pub trait Tickets: Send + Sync + 'static {
    /// The caller's orders, newest first.
    async fn orders(&self, cx: Context, caller: Caller, limit: usize, cursor: Option<&str>) -> BackendResult<Read<Page<OrderRecord>>>;
    /// The caller's tickets, newest first.
    async fn tickets(
        &self,
        cx: Context,
        caller: Caller,
        filter: TicketFilter,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<TicketPage>>;
    /// One ticket of the caller, with its code while it is valid for entry.
    async fn ticket(&self, cx: Context, caller: Caller, ticket: TicketId) -> BackendResult<Read<TicketView>>;
    /// One ticket of the caller as a drawing. Refused unless it is valid for entry.
    async fn draw_ticket(&self, cx: Context, caller: Caller, ticket: TicketId, drawing: Drawing) -> BackendResult<Read<Bytes>>;
}

/// Transfers of tickets.
#[async_trait]
pub trait Transfers: Send + Sync + 'static {
    /// Offers a ticket of the caller to an e-mail address. Its code stops working at once. `notify` = whether to send an e-mail to that
    /// address.
    async fn offer_ticket(&self, write: WriteContext, ticket: TicketId, to: String, notify: bool) -> BackendResult<Written<Transfer>>;
    /// Gives an unused ticket of the caller a new code, so that copies of the old one no longer admit.
    async fn reissue_ticket(&self, write: WriteContext, ticket: TicketId) -> BackendResult<Written<()>>;
    /// Withdraws an offer of the caller.
    async fn withdraw_offer(&self, write: WriteContext, ticket: TicketId) -> BackendResult<Written<()>>;
    /// Tickets that other users offer to the caller.
    async fn offers(&self, cx: Context, caller: Caller) -> BackendResult<Read<TicketPage>>;
    /// Accepts a ticket that is offered to the caller.
    async fn accept_offer(&self, write: WriteContext, ticket: TicketId) -> BackendResult<Written<TicketView>>;
}
