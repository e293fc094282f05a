//! The fake's gates and scans. The code of a ticket selects the outcome of its scan.

use boxoffice_api::backend::*;
use boxoffice_api::wire::Named;
use boxoffice_ledger::ids::*;
use boxoffice_ledger::model::tickets::{Direction, LastScan, ScanReason};
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::{Conflict, DeadCode, Gate};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use super::{EXPIRES, Fake};

#[async_trait]
impl Gates for Fake {
    async fn set_gate(&self, _: WriteContext, event: EventId, gate: GateInput) -> BackendResult<Written<()>> {
        self.enter(&format!("set_gate {} {}", gate.name, gate.users.len()))?;
        self.known(event)?;
        self.written(())
    }

    async fn scan(&self, _: Context, caller: Caller, scan: ScanInput) -> BackendResult<Written<ScanView>> {
        self.enter(&format!("scan {} {} {:?}", scan.gate, scan.nonce, scan.direction))?;
        let code = if let ScanMethod::Code(code) = &scan.shown { code.as_str() } else { "" };
        match code {
            "FORGED" => Err(Failure::NotAdmitted(ScanReason::BadCode)),
            "USED" => {
                let used = Some(LastScan { at: EXPIRES, gate: "South".into(), is_by_hand: false });
                Err(Failure::Rejected(Rejection::TicketRefused { reason: ScanReason::AlreadyUsed, used }, self.revision()))
            }
            _ => {
                let ticket = self.tickets_of(caller.user).remove(0).ticket;
                self.written(ScanView {
                    ticket,
                    initials: "AL".into(),
                    direction: scan.direction,
                    entries: 1,
                    at: EXPIRES,
                    ticket_type: None,
                })
            }
        }
    }

    async fn upload_scans(
        &self,
        _: Context,
        _: Caller,
        event: EventId,
        gate: String,
        scans: Vec<OfflineScan>,
    ) -> BackendResult<Written<Vec<Uploaded>>> {
        self.enter(&format!("upload_scans {gate} {}", scans.len()))?;
        self.known(event)?;
        let conflict = |scan: &OfflineScan| (scan.shown == ScanMethod::Code("FORGED".into())).then_some(ScanReason::BadCode);
        self.written(scans.iter().map(|scan| Uploaded { ticket: None, conflict: conflict(scan).map(Named) }).collect())
    }

    async fn gate(&self, cx: Context, _: Caller, event: EventId) -> BackendResult<Read<GateView>> {
        self.enter("gate")?;
        self.known(event)?;
        let event = self.view(None).event;
        let dead = vec![
            DeadCode { ticket: TicketId::of_order(self.order_id(), 0), good_from: Some(3) },
            DeadCode { ticket: TicketId::of_order(self.order_id(), 1), good_from: None },
        ];
        self.read(cx, GateView { event, time_zone: "Europe/Oslo".into(), issued: 5, admitted: 3, dead, restored_at: None })
    }

    async fn scan_report(&self, cx: Context, _: Caller, event: EventId, _: usize, from: u32) -> BackendResult<Read<ScanReport>> {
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
        let gates = vec![Gate {
            name: "North".into(),
            ins: 3,
            outs: 1,
            refused: 2,
            users: vec![UserId(8)],
            is_closed: false,
            links: Vec::new(),
            former: vec![],
            undone: 0,
        }];
        let (conflicts, next) = (vec![(from, conflict)], Some(from + 1));
        self.read(cx, ScanReport { issued: 5, admitted: 3, inside: 2, gates, conflict_count: 9, conflicts, next })
    }

    async fn door_list(&self, _: Context, _: Caller, _: EventId, _: Option<TicketId>, _: usize) -> BackendResult<Read<Found<TicketId>>> {
        self.without_records()
    }

    async fn add_scanner(&self, _: WriteContext, event: EventId, gate: String) -> BackendResult<Written<(UserId, Timestamp)>> {
        self.enter(&format!("add_scanner {gate}"))?;
        self.known(event)?;
        self.written((UserId(8), self.view(None).event.doors().1))
    }

    async fn undo_scan(&self, _: WriteContext, _: EventId, _: TicketId, gate: Option<String>) -> BackendResult<Written<()>> {
        self.enter(&format!("undo_scan {gate:?}"))?;
        self.written(())
    }

    fn ticket_keys(&self) -> Vec<TicketKey> {
        vec![TicketKey { id: "01020304".into(), public: [7; 32] }]
    }
}
