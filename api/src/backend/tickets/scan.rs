//! Gates and scans.

use boxoffice_ledger::ids::{EventId, TicketId};
use boxoffice_ledger::model::gates::GateChange;
use boxoffice_ledger::model::ticket_types::TicketType;
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_macros::async_trait;

use crate::backend::{
    BackendResult, Caller, Context, Found, GateOwner, GateView, OfflineScan, Read, ScanInput,
    ScanReport, ScanView, Scanner, SeriesGateView, TicketKey, Uploaded, WriteContext, Written,
};

#[async_trait]
pub trait Gates: Send + Sync + 'static {
    /// Creates, changes or closes a gate. Each change is one command, and a retry completes them.
    async fn set_gate(
        &self,
        write: WriteContext,
        owner: GateOwner,
        gate: String,
        changes: Vec<GateChange>,
    ) -> BackendResult<Written<()>>;
    /// The dates of a series, for everyone who may scan at one of its gates.
    async fn series_gate(
        &self,
        cx: Context,
        caller: Caller,
        series: &str,
    ) -> BackendResult<Read<SeriesGateView>>;
    /// Scans a ticket at a gate.
    async fn scan(
        &self,
        cx: Context,
        caller: Caller,
        scan: ScanInput,
    ) -> BackendResult<Written<ScanView>>;
    /// Records scans that a gate made while it was offline, in order. A repeated upload changes
    /// nothing.
    async fn upload_scans(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        gate: String,
        scans: Vec<OfflineScan>,
    ) -> BackendResult<Written<Vec<Uploaded>>>;
    /// Everything that a gate needs to work offline.
    async fn gate(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<GateView>>;
    /// Statistics of an event's gates for its coordinator, with at most `limit` conflicts, from
    /// number `from` on.
    async fn scan_report(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        limit: usize,
        from: u32,
    ) -> BackendResult<Read<ScanReport>>;
    /// A page of the tickets of an event, for everyone who may scan there, until the doors close.
    /// It is recorded in the audit trail.
    async fn door_list(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        after: Option<TicketId>,
        limit: usize,
    ) -> BackendResult<Read<Found<TicketId>>>;
    /// A ticket's type with its note for the gate, which may be those of its bundle.
    fn type_at_gate(&self, ticket: &TicketRecord) -> Option<TicketType>;
    /// Registers a new user id at a gate.
    async fn add_scanner(
        &self,
        write: WriteContext,
        owner: GateOwner,
        gate: String,
    ) -> BackendResult<Written<Scanner>>;
    /// Takes back the last entry of a ticket. With a gate, only if the ticket was last scanned
    /// there.
    async fn undo_scan(
        &self,
        write: WriteContext,
        event: EventId,
        ticket: TicketId,
        gate: Option<String>,
    ) -> BackendResult<Written<()>>;
    /// The keys that sign ticket codes, oldest first.
    fn ticket_keys(&self) -> Vec<TicketKey>;
}
