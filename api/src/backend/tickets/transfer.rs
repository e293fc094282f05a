//! Transfers of tickets, and new codes.

use boxoffice_ledger::ids::{EventId, TicketId};
use boxoffice_ledger::outcome::StateReason;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;

use crate::backend::{
    BackendResult, Caller, Context, Read, TicketPage, TicketView, Transfer, WriteContext, Written,
};
use crate::wire::{Named, Text};

/// The tickets that a request is for.
#[derive(Clone, Copy, Debug)]
pub struct TicketTarget {
    pub ticket: TicketId,
    /// Whether it is also for that seat's tickets on the other coming dates of its bundle, as far
    /// as they have the same holder. The ticket may then be the bundle's own.
    pub all_dates: bool,
}

/// The result for the first ticket that changed.
#[derive(Clone, Debug)]
pub struct Changed<T> {
    pub first: T,
    /// Set if the request was for all dates.
    pub all_dates: Option<AllDatesView>,
}

/// What a request for all dates did, last date first.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
#[schemars(rename = "AllDates")]
pub struct AllDatesView {
    pub changed: Vec<DateTicketView>,
    pub skipped: Vec<DateTicketView>,
}

#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "DateTicket")]
pub struct DateTicketView {
    pub ticket: Text<TicketId>,
    pub event: Text<EventId>,
    /// In its order's `tickets`, from 1. A seat of a bundle has the same one on all dates.
    pub position: u16,
    /// Why it was skipped.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<Named<StateReason>>,
}

/// A request for all dates fails if no ticket changes. It may also fail after some have changed,
/// and a retry then continues.
#[async_trait]
pub trait Transfers: Send + Sync + 'static {
    /// Offers a ticket of the caller to an e-mail address. Its code stops working at once. `notify`
    /// = whether to send an e-mail to that address.
    async fn offer_ticket(
        &self,
        write: WriteContext,
        target: TicketTarget,
        to: String,
        notify: bool,
    ) -> BackendResult<Written<Changed<Transfer>>>;
    /// Gives an unused ticket of the caller a new code, so that copies of the old one no longer
    /// admit.
    async fn reissue_ticket(
        &self,
        write: WriteContext,
        target: TicketTarget,
    ) -> BackendResult<Written<Changed<()>>>;
    /// The same for a seller, and the ticket of any holder.
    async fn replace_code(
        &self,
        write: WriteContext,
        target: TicketTarget,
    ) -> BackendResult<Written<Changed<()>>>;
    /// The same for several tickets of one order, with one e-mail for each holder.
    async fn replace_codes(
        &self,
        write: WriteContext,
        tickets: Vec<TicketId>,
        is_for_all_dates: bool,
    ) -> BackendResult<Written<AllDatesView>>;
    /// Withdraws an offer of the caller.
    async fn withdraw_offer(
        &self,
        write: WriteContext,
        target: TicketTarget,
    ) -> BackendResult<Written<Changed<()>>>;
    /// Tickets that other users offer to the caller.
    async fn offers(&self, cx: Context, caller: Caller) -> BackendResult<Read<TicketPage>>;
    /// Accepts a ticket that is offered to the caller.
    async fn accept_offer(
        &self,
        write: WriteContext,
        target: TicketTarget,
    ) -> BackendResult<Written<Changed<TicketView>>>;
}
