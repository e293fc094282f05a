//! Gates and scans.

use async_trait::async_trait;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::tickets::TicketState;

use super::{
    BackendResult, Caller, Context, EventTicket, GateInput, GateView, OfflineScan, Page, Read, ScanInput, ScanReport, ScanView, TicketKey,
    Uploaded, WriteContext, Written,
};

#[async_trait]
pub trait Gates: Send + Sync + 'static {
    /// Creates a gate of an event, changes who may scan there, or closes the gate.
    async fn set_gate(&self, write: WriteContext, event: EventId, gate: GateInput) -> BackendResult<Written<()>>;
    /// Scans a ticket at a gate.
    async fn scan(&self, cx: Context, caller: Caller, scan: ScanInput) -> BackendResult<Written<ScanView>>;
    /// Records scans that a gate made while it was offline, in order. A repeated upload changes nothing.
    async fn upload_scans(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        gate: String,
        scans: Vec<OfflineScan>,
    ) -> BackendResult<Written<Vec<Uploaded>>>;
    /// Everything that a gate needs to work offline.
    async fn gate(&self, cx: Context, caller: Caller, event: EventId) -> BackendResult<Read<GateView>>;
    /// Statistics of an event's gates for its coordinator, with at most `limit` conflicts, from number `from` on.
    async fn scan_report(&self, cx: Context, caller: Caller, event: EventId, limit: usize, from: u32) -> BackendResult<Read<ScanReport>>;
    /// The tickets of an event for its coordinator, ordered by id.
    async fn event_tickets(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        state: Option<TicketState>,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<EventTicket>>>;
    /// The keys that sign ticket codes, oldest first.
    fn ticket_keys(&self) -> Vec<TicketKey>;
}
