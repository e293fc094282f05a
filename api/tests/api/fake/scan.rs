//! The fake's gates and scans. Every ticket is admitted.

use boxoffice_api::backend::*;
use boxoffice_ledger::ids::*;
use boxoffice_ledger::model::gates::{DateGate, Gate, GateChange};
use boxoffice_ledger::model::ticket_types::TicketType;
use boxoffice_ledger::model::tickets::{Direction, ScanReason, TicketRecord};
use boxoffice_ledger::seats::Conflict;
use boxoffice_macros::async_trait;

use super::{EXPIRES, Fake};

#[async_trait]
impl Gates for Fake {
    async fn set_gate(
        &self,
        _: WriteContext,
        _: GateOwner,
        _: String,
        _: Vec<GateChange>,
    ) -> BackendResult<Written<()>> {
        self.stub()
    }

    async fn series_gate(
        &self,
        cx: Context,
        _: Caller,
        _: &str,
    ) -> BackendResult<Read<SeriesGateView>> {
        self.enter("series_gate")?;
        let gates = [Gate { users: vec![UserId(8)], ..Gate::new("North") }].into();
        self.read(cx, SeriesGateView { gates, dates: Vec::new(), current: Vec::new() })
    }

    async fn scan(
        &self,
        _: Context,
        caller: Caller,
        scan: ScanInput,
    ) -> BackendResult<Written<ScanView>> {
        self.enter(&format!("scan {} {} {:?}", scan.gate, scan.nonce, scan.direction))?;
        let ticket = self.tickets_of(caller.user).remove(0).ticket;
        self.written(ScanView {
            ticket,
            initials: "AL".into(),
            name: None,
            direction: scan.direction,
            entries: 1,
            at: EXPIRES,
            ticket_type: None,
        })
    }

    async fn upload_scans(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
        _: String,
        _: Vec<OfflineScan>,
    ) -> BackendResult<Written<Vec<Uploaded>>> {
        self.stub()
    }

    async fn gate(&self, _: Context, _: Caller, _: EventId) -> BackendResult<Read<GateView>> {
        self.stub()
    }

    async fn scan_report(
        &self,
        cx: Context,
        _: Caller,
        event: EventId,
        _: usize,
        from: u32,
    ) -> BackendResult<Read<ScanReport>> {
        self.enter(&format!("scan_report {from}"))?;
        self.known(event)?;
        let conflict = Conflict {
            ticket: None,
            epoch: 0,
            direction: Direction::In,
            reason: ScanReason::BadCode,
            gate: 0,
            at: EXPIRES,
            recorded_at: EXPIRES,
        };
        let users = vec![UserId(8)];
        let own = Gate { ins: 3, outs: 1, refused: 2, users, ..Gate::new("North") };
        let gates = vec![DateGate { own, series: None }];
        let conflicts = vec![(from, conflict)];
        let next = Some(from + 1);
        self.read(
            cx,
            ScanReport {
                issued: 5,
                admitted: 3,
                inside: 2,
                gates,
                series: None,
                conflict_count: 9,
                conflicts,
                next,
            },
        )
    }

    fn type_at_gate(&self, _: &TicketRecord) -> Option<TicketType> {
        None
    }

    async fn door_list(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
        _: Option<TicketId>,
        _: usize,
    ) -> BackendResult<Read<Found<TicketId>>> {
        self.stub()
    }

    async fn add_scanner(
        &self,
        _: WriteContext,
        _: GateOwner,
        _: String,
    ) -> BackendResult<Written<Scanner>> {
        self.stub()
    }

    async fn undo_scan(
        &self,
        _: WriteContext,
        _: EventId,
        _: TicketId,
        _: Option<String>,
    ) -> BackendResult<Written<()>> {
        self.stub()
    }

    fn ticket_keys(&self) -> Vec<TicketKey> {
        vec![TicketKey { id: "01020304".into(), public: [7; 32] }]
    }
}
