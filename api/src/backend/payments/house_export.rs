//! What the export of the whole house needs besides the records of its sales.

use std::collections::{BTreeMap, HashMap};

use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::{EventId, PlanHash, TicketId, UserId};
use boxoffice_ledger::model::bundles::Places;
use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use crate::backend::{BackendResult, Caller, Context, Read};

/// How to reach the holder of a ticket, or a customer. Each text may be empty.
#[derive(Clone, Debug, Default)]
pub struct ContactDetails {
    pub name: String,
    pub email: String,
    /// `None` = the house's.
    pub language: Option<Language>,
}

/// An account or a guest, without any credential.
#[derive(Clone, Debug)]
pub struct ExportedCustomer {
    pub id: UserId,
    pub contact: ContactDetails,
    pub is_guest: bool,
    /// Whether they have opened a link that was mailed to their address.
    pub is_confirmed: bool,
    pub opened_at: Timestamp,
    /// The account that a guest has joined.
    pub joined: Option<UserId>,
}

/// What was paid for one ticket of one date, in minor units.
#[derive(Clone, Copy, Debug)]
pub struct PaidPrice {
    pub price: u64,
    pub less_refunds: u64,
}

/// What an event keeps off sale, besides its holds, tickets and reservations. Seats are ascending.
#[derive(Clone, Debug)]
pub struct OffSale {
    pub layout: PlanHash,
    /// With the sold seats that would not go on sale after a refund.
    pub blocked: Vec<SeatIndex>,
    pub killed: Vec<SeatIndex>,
    pub allocations: Vec<KeptPlaces>,
    pub loans: Vec<KeptPlaces>,
}

/// The unsold places of an allocation or a loan.
#[derive(Clone, Debug)]
pub struct KeptPlaces {
    /// That of the allocation, or of the bundle.
    pub name: String,
    pub bundle: Option<EventId>,
    pub places: Places,
}

/// The routes check the caller's role. An export must be complete, so each call fails if a group
/// does not respond.
#[async_trait]
pub trait HouseExport: Send + Sync + 'static {
    /// Accounts that were erased are missing.
    async fn contact_details(
        &self,
        cx: Context,
        users: Vec<UserId>,
    ) -> BackendResult<HashMap<UserId, ContactDetails>>;
    /// The code of a ticket of this event, as its holder gets it now.
    fn exported_code(&self, event: &Event, ticket: &TicketRecord) -> String;
    /// A date's part of the price of each ticket of a bundle, by the bundle's own ticket.
    async fn date_prices(
        &self,
        cx: Context,
        bundle: EventId,
        date: EventId,
    ) -> BackendResult<BTreeMap<TicketId, PaidPrice>>;
    /// The present capacity of each area of a published event, in the order of its plan.
    async fn present_capacities(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<Vec<u32>>>;
    async fn off_sale(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<OffSale>>;
    /// The customers after this one, group by group. Empty after the last.
    async fn next_customers(
        &self,
        cx: Context,
        after: Option<UserId>,
    ) -> BackendResult<Vec<ExportedCustomer>>;
    /// Writes to the audit trail that the caller exports data that belongs to no event.
    async fn record_house_export(
        &self,
        cx: Context,
        caller: Caller,
        what: &str,
    ) -> BackendResult<()>;
}
