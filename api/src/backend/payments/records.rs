//! The orders, tickets and takings of an event, for those who manage it.

use std::collections::HashMap;
use std::sync::Arc;

use boxoffice_ledger::command::{Event, OrderRecord};
use boxoffice_ledger::ids::{EventId, OrderId, TicketId, UserId};
use boxoffice_ledger::model::orders::{
    DateRefunds, JournalLine, ShareTotals, Takings, TaxRate, Tender,
};
use boxoffice_ledger::model::tickets::{TicketRecord, TicketState};
use boxoffice_ledger::seats::{EventSale, WaitlistView};
use boxoffice_ledger::states::OrderState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use bytes::Bytes;
use jiff::civil::Date;
use schemars::JsonSchema;
use serde::Serialize;

use crate::backend::{
    BackendResult, Caller, Context, EventView, Page, Read, TicketView, WriteContext, Written,
};
use crate::wire::Text;

/// Selects orders or tickets, which are ordered by the id `I` and have the state `S`.
#[derive(Clone, Debug)]
pub struct RecordQuery<I, S> {
    /// A part of a name or an e-mail address, a receipt number, an id or a seat.
    pub text: Option<String>,
    /// `None` = all tickets, or all orders that were confirmed.
    pub state: Option<S>,
    /// The last record of the previous page.
    pub after: Option<I>,
    pub limit: usize,
}

/// The records that a query found in a copy of a sale. The copy does not change, so an export of
/// any length is consistent.
#[derive(Clone, Debug)]
pub struct Found<I> {
    pub event: EventView,
    pub sale: Arc<EventSale>,
    /// The bundles to which the event has ever lent seats.
    pub bundles: Vec<Arc<Event>>,
    /// When the copy was taken.
    pub at: Timestamp,
    pub ids: Vec<I>,
    pub has_more: bool,
}

impl<I: ToString> Found<I> {
    /// The bundle for which a ticket of the sale was issued.
    pub fn bundle_of(&self, ticket: &TicketRecord) -> Option<&Event> {
        let origin = ticket.bundle.as_ref()?;
        self.bundles.iter().map(Arc::as_ref).find(|bundle| bundle.id == origin.event)
    }

    /// The cursor of the next page, if there is one.
    pub fn next_cursor(&self) -> Option<String> {
        self.ids.last().filter(|_| self.has_more).map(I::to_string)
    }
}

/// What staff know of the orders that they look for in the whole house.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OrderSearch {
    /// The buyer's normalised address.
    Email(String),
    /// As it was typed: a receipt number, an id, or the number or a code of an imported order.
    Number(String),
}

/// An order that an [`OrderSearch`] found.
#[derive(Clone, Debug)]
pub struct OrderMatch {
    pub order: OrderRecord,
    /// Without its sale.
    pub event: EventView,
}

/// An account, as staff see it. Each text may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Person {
    pub name: String,
    pub email: String,
}

/// Accounts by id. Those that were erased or never existed are missing.
pub type People = HashMap<UserId, Person>;

/// A buyer, a seller, or the holder of a ticket.
#[derive(Serialize, JsonSchema)]
pub struct PersonOut {
    id: Text<UserId>,
    /// Only for staff. Empty if it is unknown or was erased.
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
    /// Only for staff. Empty if it is unknown or was erased.
    #[serde(skip_serializing_if = "Option::is_none")]
    email: Option<String>,
}

impl PersonOut {
    pub fn new(user: UserId, people: &People) -> Self {
        let Person { name, email } = people.get(&user).cloned().unwrap_or_default();
        Self { id: Text(user), name: Some(name), email: Some(email) }
    }

    pub fn unnamed(user: UserId) -> Self {
        Self { id: Text(user), name: None, email: None }
    }
}

/// The takings of an event, with the days at its venue.
pub type Report = boxoffice_ledger::seats::Report<Date>;

/// The takings of all events in one month at their venues. A month is a number such as 203105.
#[derive(Clone, Debug, Default)]
pub struct MonthTakings {
    /// No earlier month has takings; `None` = none has.
    pub first_month: Option<u32>,
    /// By the start of their event.
    pub lines: Vec<MonthLine>,
}

/// What one event took with one kind of payment, at one tax rate.
#[derive(Clone, Debug)]
pub struct MonthLine {
    pub event: EventView,
    /// `None` = online.
    pub tender: Option<Tender>,
    pub tax: TaxRate,
    pub takings: Takings,
}

/// The changes of money in a month.
#[derive(Debug, Default)]
pub struct MonthJournal {
    pub events: Vec<EventView>,
    /// Each with the index of its event. Those of one order are in their order.
    pub lines: Vec<(usize, JournalLine)>,
}

/// What a bundle would refund if one of its dates were cancelled.
#[derive(Clone, Debug)]
pub struct ShareQuote {
    pub bundle: EventView,
    pub totals: ShareTotals,
    /// Set once the date is cancelled.
    pub refunds: Option<DateRefunds>,
}

/// The routes check the role. Exports need a coordinator.
#[async_trait]
pub trait Records: Send + Sync + 'static {
    /// Orders, newest first.
    async fn find_orders(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        query: RecordQuery<OrderId, OrderState>,
    ) -> BackendResult<Read<Found<OrderId>>>;
    /// Orders of any event, newest first, from the one after `after`. It scans no sale, and fails
    /// if a group that could have a match does not respond.
    async fn search_orders(
        &self,
        cx: Context,
        search: OrderSearch,
        after: Option<OrderId>,
        limit: usize,
    ) -> BackendResult<Read<Page<OrderMatch>>>;
    /// Tickets, oldest first.
    async fn find_tickets(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        query: RecordQuery<TicketId, TicketState>,
    ) -> BackendResult<Read<Found<TicketId>>>;
    /// The sale that has a ticket's order. It reads no other order.
    async fn find_ticket(
        &self,
        cx: Context,
        caller: Caller,
        ticket: TicketId,
    ) -> BackendResult<Read<Found<TicketId>>>;
    /// The names and addresses of accounts. The caller must have checked the right to see them. The
    /// name is `?` if no replica of the account responds.
    async fn people(&self, cx: Context, users: Vec<UserId>) -> BackendResult<People>;
    /// The same for the till. Each name includes the one under which the account began to sell,
    /// even if it was renamed or erased since.
    async fn sellers(&self, cx: Context, users: Vec<UserId>) -> BackendResult<People>;
    async fn report(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<(EventView, Report)>>;
    /// Like [`Self::takings`], but it reads the orders of each of those events.
    async fn journal(&self, cx: Context, month: u32) -> BackendResult<Read<MonthJournal>>;
    /// Reads only the events with movements in the month, and fails if one cannot be read.
    async fn takings(&self, cx: Context, month: u32) -> BackendResult<Read<MonthTakings>>;
    /// One for each published bundle with this date. Fails if one cannot be read.
    async fn shares(
        &self,
        cx: Context,
        caller: Caller,
        date: EventId,
    ) -> BackendResult<Read<Vec<ShareQuote>>>;
    /// The waiting list, in its order.
    async fn waiting_buyers(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<Vec<(UserId, WaitlistView)>>>;
    /// Writes to the audit trail that the caller exports data of an event.
    async fn record_export(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        what: &str,
    ) -> BackendResult<()>;
    /// The valid tickets of an order that its buyer still has, with their codes. For a bundle,
    /// those of all its coming dates. It counts as an export.
    async fn print_order(
        &self,
        write: WriteContext,
        order: OrderId,
    ) -> BackendResult<Vec<TicketView>>;
    /// One PDF with a page for each ticket of [`Self::print_order`]. Not found if there is none.
    async fn draw_pdf(&self, cx: Context, tickets: Vec<TicketView>) -> BackendResult<Bytes>;
    /// Mails an order to its buyer again. It counts as an export, and a retry sends no second
    /// e-mail.
    async fn resend_order(&self, write: WriteContext, order: OrderId)
    -> BackendResult<Written<()>>;
}
