//! The fake's gates and scans. The code of a ticket selects the outcome of its scan.

use async_trait::async_trait;
use boxoffice_ledger::ids::*;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::{Conflict, DeadCode, Gate};
use boxoffice_ledger::tickets::{Direction, LastScan, ScanReason, TicketState};

use super::{EXPIRES, Fake};
use crate::backend::*;
use crate::wire::Named;

#[async_trait]
impl Gates for Fake {
    async fn set_gate(&self, _: WriteContext, event: EventId, gate: GateInput) -> BackendResult<Written<()>> {
        self.enter(&format!("set_gate {} {}", gate.name, gate.users.len()))?;
        self.known(event)?;
        self.written(())
    }

    async fn scan(&self, _: Context, caller: Caller, scan: ScanInput) -> BackendResult<Written<ScanView>> {
        self.enter(&format!("scan {} {} {:?}", scan.gate, scan.nonce, scan.direction))?;
        match scan.code.as_str() {
            "FORGED" => Err(Failure::NotAdmitted(ScanReason::BadCode)),
            "USED" => {
                let used = Some(LastScan { at: EXPIRES, gate: "South".into() });
                Err(Failure::Rejected(Rejection::TicketRefused { reason: ScanReason::AlreadyUsed, used }, self.revision()))
            }
            _ => {
                let ticket = self.tickets_of(caller.user).remove(0).ticket;
                self.written(ScanView { ticket, initials: "AL".into(), direction: scan.direction, entries: 1, at: EXPIRES })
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
        let conflict = |scan: &OfflineScan| (scan.code == "FORGED").then_some(ScanReason::BadCode);
        self.written(scans.iter().map(|scan| Uploaded { ticket: None, conflict: conflict(scan).map(Named) }).collect())
    }

    async fn gate(&self, cx: Context, _: Caller, event: EventId) -> BackendResult<Read<GateView>> {
        self.enter("gate")?;
        self.known(event)?;
        let event = self.view(None).event;
        let doors = event.doors();
        let dead = vec![
            DeadCode { ticket: TicketId::of_order(self.order_id(), 0), good_from: Some(3) },
            DeadCode { ticket: TicketId::of_order(self.order_id(), 1), good_from: None },
        ];
        self.read(cx, GateView { event, doors, dead })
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
        let gates =
            vec![Gate { name: "North".into(), ins: 3, outs: 1, refused: 2, users: vec![UserId(8)], is_closed: false, former: vec![] }];
        let (conflicts, next) = (vec![(from, conflict)], Some(from + 1));
        self.read(cx, ScanReport { issued: 5, admitted: 3, inside: 2, gates, conflict_count: 9, conflicts, next })
    }

    async fn event_tickets(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        state: Option<TicketState>,
        _: usize,
        _: Option<&str>,
    ) -> BackendResult<Read<Page<EventTicket>>> {
        self.enter(&format!("event_tickets {state:?}"))?;
        self.known(event)?;
        let ticket = self.tickets_of(caller.user).remove(0).ticket;
        let scanned = Some(LastScan { at: EXPIRES, gate: "North".into() });
        self.read(cx, Page { items: vec![EventTicket { ticket, state: TicketState::CheckedIn, scanned }], next: None })
    }

    fn ticket_keys(&self) -> Vec<TicketKey> {
        vec![TicketKey { id: "01020304".into(), public: [7; 32] }]
    }
}
