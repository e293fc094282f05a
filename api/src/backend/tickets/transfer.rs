//! Transfers of tickets.

use boxoffice_ledger::ids::TicketId;
use boxoffice_macros::async_trait;

use crate::backend::{
    BackendResult, Caller, Context, Read, TicketPage, TicketView, Transfer, WriteContext, Written,
};

#[async_trait]
pub trait Transfers: Send + Sync + 'static {
    /// Offers a ticket of the caller to an e-mail address. Its code stops working at once. `notify`
    /// = whether to send an e-mail to that address.
    async fn offer_ticket(
        &self,
        write: WriteContext,
        ticket: TicketId,
        to: String,
        notify: bool,
    ) -> BackendResult<Written<Transfer>>;
    /// Gives an unused ticket of the caller a new code, so that copies of the old one no longer
    /// admit.
    async fn reissue_ticket(
        &self,
        write: WriteContext,
        ticket: TicketId,
    ) -> BackendResult<Written<()>>;
    /// Withdraws an offer of the caller.
    async fn withdraw_offer(
        &self,
        write: WriteContext,
        ticket: TicketId,
    ) -> BackendResult<Written<()>>;
    /// Tickets that other users offer to the caller.
    async fn offers(&self, cx: Context, caller: Caller) -> BackendResult<Read<TicketPage>>;
    /// Accepts a ticket that is offered to the caller.
    async fn accept_offer(
        &self,
        write: WriteContext,
        ticket: TicketId,
    ) -> BackendResult<Written<TicketView>>;
}
