//! Orders and tickets of the caller.

use boxoffice_ledger::command::OrderRecord;
use boxoffice_ledger::ids::TicketId;
use boxoffice_macros::async_trait;
use bytes::Bytes;

use crate::backend::{
    BackendResult, Caller, Context, Page, Read, TicketFilter, TicketFormat, TicketPage, TicketView,
};

/// The caller's orders and tickets.
#[async_trait]
pub trait Tickets: Send + Sync + 'static {
    /// The caller's orders, newest first.
    async fn orders(
        &self,
        cx: Context,
        caller: Caller,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<OrderRecord>>>;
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
    async fn ticket(
        &self,
        cx: Context,
        caller: Caller,
        ticket: TicketId,
    ) -> BackendResult<Read<TicketView>>;
    /// One ticket of the caller as a drawing. Refused unless it is valid for entry.
    async fn draw_ticket(
        &self,
        cx: Context,
        caller: Caller,
        ticket: TicketId,
        drawing: TicketFormat,
    ) -> BackendResult<Read<Bytes>>;
}
