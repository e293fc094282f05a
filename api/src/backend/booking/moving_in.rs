//! Imports of what another ticket system has sold: orders, and the seats of subscribers.

use boxoffice_import::message::Message;
use boxoffice_import::sold::{Note, SoldOrder};
use boxoffice_import::subscribers::ListedPlace;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::orders::{ImportChoice, OldKey};
use boxoffice_ledger::money::Money;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;

use crate::backend::{BackendResult, Caller, Context, Read, WriteContext, Written};

/// The orders of a file for one event.
#[derive(Debug)]
pub struct OrderImport {
    pub orders: Vec<SoldOrder>,
    /// They have signed the codes, if those are from another boxoffice.
    pub keys: Vec<OldKey>,
    /// What the event remembers for its next import.
    pub choices: Vec<ImportChoice>,
    pub is_dry_run: bool,
    /// The most missing tickets and pending orders that may be voided; `None` = they stay.
    pub void_missing: Option<usize>,
}

/// What a file for an event is compared with.
#[derive(Debug, Default)]
pub struct ImportSetting {
    /// How the event's earlier imports have read their files.
    pub choices: Vec<ImportChoice>,
    /// The names of the events in its city.
    pub event_names: Vec<String>,
}

/// What an import does.
#[derive(Debug, Default)]
pub struct OrderImportReport {
    pub counts: ImportCounts,
    /// The prices of the added tickets, in minor units.
    pub paid: u64,
    pub skipped: Vec<Note>,
    pub warnings: Vec<Note>,
    /// One for each change of a ticket that stays valid.
    pub changes: Vec<Note>,
    pub missing: Vec<MissingTicket>,
}

/// All numbers but the first count tickets.
#[derive(Clone, Copy, Debug, Default, Serialize, JsonSchema)]
pub struct ImportCounts {
    /// The orders of the file that have new tickets.
    pub orders: u32,
    pub added: u32,
    /// Tickets of earlier imports that get another seat, code, address, name or price, or have
    /// entered.
    pub changed: u32,
    /// The other valid tickets of earlier imports that the file lists as paid.
    pub unchanged: u32,
    pub voided: u32,
    /// Places that are reserved for pending orders.
    pub reserved: u32,
    /// Places of pending orders that are free again.
    pub released: u32,
}

/// An imported ticket or a pending order that the file lacks.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct MissingTicket {
    /// Its number in the other system.
    pub order: String,
    /// Absent for a pending order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub position: Option<u32>,
    /// The label of the seat, or the name of the area. For a pending order, that of its first.
    pub place: String,
}

/// The buyers of valid imported tickets.
#[derive(Clone, Copy, Debug, Default, Serialize, JsonSchema)]
pub struct ImportedBuyers {
    /// The number of e-mails: one for each order.
    pub recipients: usize,
    /// The number of orders whose buyer has no address.
    pub without_address: usize,
}

/// What becomes of a list of subscribers. See [`Renewals`](crate::backend::Renewals).
#[derive(Debug)]
pub struct ListedRenewals {
    pub reserved: usize,
    pub recipients: usize,
    pub prices: Option<(Money, Money)>,
    pub skipped: Vec<Message>,
    /// The first line and the name of each subscriber whom staff must tell.
    pub without_address: Vec<(u64, String)>,
}

/// Each call takes several entries, and as long as they need. A repeat continues one that failed.
#[async_trait]
pub trait MovingIn: Send + Sync + 'static {
    /// Makes the event's imported tickets equal to a file. Names are kept if the event has a
    /// question for them.
    async fn import_orders(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        import: OrderImport,
    ) -> BackendResult<Read<OrderImportReport>>;

    async fn import_setting(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<ImportSetting>;

    async fn imported_buyers(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<ImportedBuyers>>;

    async fn mail_imported(
        &self,
        write: WriteContext,
        event: EventId,
    ) -> BackendResult<Written<ImportedBuyers>>;

    /// Records all debts of imported orders as paid. Returns the number of orders, and their sum.
    async fn record_imported_paid(
        &self,
        write: WriteContext,
        event: EventId,
    ) -> BackendResult<Written<(usize, Money)>>;

    /// Reserves places of a bundle for subscribers. Without `expires_at`, it changes nothing.
    async fn renew_listed(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        places: Vec<ListedPlace>,
        expires_at: Option<Timestamp>,
    ) -> BackendResult<Read<ListedRenewals>>;
}
