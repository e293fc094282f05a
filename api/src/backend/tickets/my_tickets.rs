//! Orders and tickets of the caller.

use boxoffice_ledger::command::OrderRecord;
use boxoffice_ledger::ids::{OrderId, TicketId};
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
    /// The tickets of those codes that are known to admit no more.
    async fn outdated_codes(&self, cx: Context, codes: &[String]) -> BackendResult<Vec<TicketId>>;
    /// One ticket of the caller as a drawing. Refused unless it is valid for entry.
    async fn draw_ticket(
        &self,
        cx: Context,
        caller: Caller,
        ticket: TicketId,
        drawing: TicketFormat,
    ) -> BackendResult<Read<Bytes>>;
    /// The valid tickets that the caller still has of an own order, with their codes. For a bundle,
    /// those of all its coming dates; it fails rather than leave a date out.
    async fn own_order_tickets(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
    ) -> BackendResult<Vec<TicketView>>;
    /// One PDF of these tickets, in the caller's language. Not found if there are none.
    async fn draw_own_pdf(
        &self,
        cx: Context,
        caller: Caller,
        tickets: Vec<TicketView>,
    ) -> BackendResult<Bytes>;
}
