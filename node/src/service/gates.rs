//! Gates: online and offline scans, the data that gates need offline, and the coordinator's report.

use std::collections::BTreeSet;
use std::sync::Arc;

use async_trait::async_trait;
use boxoffice_api::backend::{
    BackendResult, Caller, Context, EventTicket, Failure, GateInput, GateView, Gates, OfflineScan, Page, Read, Revision, ScanInput,
    ScanReport, ScanView, TicketKey, Uploaded, WriteContext, Written,
};
use boxoffice_api::wire::{Named, Text};
use boxoffice_ledger::command::{Event, SeatCommand};
use boxoffice_ledger::ids::{EventId, Request, RequestId, TicketId, UserId};
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::{Gate, SeatLedger};
use boxoffice_ledger::tickets::{Claim, Direction, Scan, ScanReason, Scanned, TicketAction, TicketOutcome, TicketState};
use boxoffice_ledger::time::Timestamp;

use super::catalog::page_of;
use super::events::bad_cursor;
use super::{Service, audited, refused};
use crate::tickets::keys::from_keyboard_input;

#[async_trait]
impl Gates for Service {
    async fn set_gate(&self, write: WriteContext, event: EventId, gate: GateInput) -> BackendResult<Written<()>> {
        let WriteContext { cx, caller, request } = write;
        self.own_event(cx, caller, event).await?;
        let action = TicketAction::SetGate { gate: gate.name, users: gate.users, is_closed: gate.is_closed };
        let command = SeatCommand::Audited(audited(cx, caller, SeatCommand::Ticket { request, event, action }));
        let applied = self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
        match applied.outcome {
            SeatOutcome::Rejected(rejection) => refused(rejection, applied.revision, applied.replayed),
            _ => Ok(applied.written(())),
        }
    }

    async fn scan(&self, cx: Context, caller: Caller, input: ScanInput) -> BackendResult<Written<ScanView>> {
        let named = match input.event {
            Some(event) => Some(self.door_event(cx, caller, event, Gate::allows_scanner).await?),
            None => None,
        };
        let pass = self.keyring.verify(&from_keyboard_input(&input.code)).ok_or(Failure::NotAdmitted(ScanReason::BadCode))?;
        let (event, by) = match named {
            Some(found) if found.0.id == pass.event => found,
            Some(_) => return Err(Failure::NotAdmitted(ScanReason::WrongEvent)),
            // A scan that names no event counts for the ticket's event, if the caller may scan there.
            None => match self.door_event(cx, caller, pass.event, Gate::allows_scanner).await {
                Err(Failure::NotFound(_)) => return Err(Failure::NotAdmitted(ScanReason::WrongEvent)),
                other => other?,
            },
        };
        let claim = Claim { event: pass.event, ticket: pass.ticket, epoch: pass.epoch };
        let ScanInput { gate, nonce, direction, .. } = input;
        let made = GateScan { event: &event, gate: &gate, nonce: &nonce, direction, claim: Some(claim), offline_at: None, by };
        let applied = self.ticket_write(cx, event.id, made.request(), made.action()).await?;
        let TicketOutcome::Scanned(Scanned { user, entries, at, .. }) = applied.outcome else { return Err(Failure::Unknown) };
        // The seat of an issued ticket never changes, so this replica is good enough even if it is slightly behind.
        let found = self.find(cx, self.seats(event.id)?, |ledger| ledger.ticket(event.id, pass.ticket)).await?;
        let ticket = found.ok_or(Failure::Unknown)?.value;
        let initials = user.map(|user| self.initials(user)).unwrap_or_default();
        Ok(applied.written(ScanView { ticket, initials, direction, entries, at }))
    }

    /// Scans of the same ticket are written in order; others are written concurrently.
    async fn upload_scans(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        gate: String,
        scans: Vec<OfflineScan>,
    ) -> BackendResult<Written<Vec<Uploaded>>> {
        let (event, by) = self.door_event(cx, caller, event, Gate::accepts_offline_scans).await?;
        let claims: Vec<Option<Claim>> = scans.iter().map(|scan| self.claim(&scan.code)).collect();
        let mut uploaded = Vec::with_capacity(scans.len());
        let mut last: Option<(Revision, bool)> = None;
        while uploaded.len() < scans.len() {
            let from = uploaded.len();
            let mut seen = BTreeSet::new();
            let apart = claims[from..].iter().take_while(|claim| claim.is_none_or(|claim| seen.insert(claim.ticket))).count();
            let wave = (from..from + apart).map(|at| {
                let OfflineScan { nonce, at: scanned_at, direction, code } = &scans[at];
                let (offline_at, claim) = (Some(*scanned_at), claims[at]);
                let made = GateScan { event: &event, gate: &gate, nonce, direction: *direction, claim, offline_at, by };
                self.ticket_write(cx, event.id, made.request_of(code), made.action())
            });
            for done in futures::future::join_all(wave).await {
                let done = done?;
                let TicketOutcome::Scanned(scanned) = done.outcome else { return Err(Failure::Unknown) };
                let newer = last.is_none_or(|(revision, _)| revision.index < done.revision.index);
                let revision = if newer { done.revision } else { last.map_or(done.revision, |(revision, _)| revision) };
                last = Some((revision, last.is_none_or(|(_, replayed)| replayed) && done.replayed));
                uploaded.push(Uploaded { ticket: scanned.ticket.map(Text), conflict: scanned.conflict.map(Named) });
            }
        }
        let (revision, replayed) = last.ok_or(Failure::Unknown)?;
        Ok(Written { value: uploaded, revision, replayed })
    }

    async fn gate(&self, cx: Context, caller: Caller, event: EventId) -> BackendResult<Read<GateView>> {
        let (event, _) = self.door_event(cx, caller, event, Gate::allows_scanner).await?;
        let dead = self.frozen_sale(cx, event.id).await?.map(|sale| sale.dead_codes());
        Ok(dead.map(|dead| GateView { doors: doors(&event), event: Arc::new(event), dead }))
    }

    async fn scan_report(&self, cx: Context, caller: Caller, event: EventId, limit: usize, from: u32) -> BackendResult<Read<ScanReport>> {
        self.own_event(cx, caller, event).await?;
        let Read { value: sale, revision, age_ms } = self.frozen_sale(cx, event).await?;
        let (inside, admitted) = sale.attendance();
        let conflict_count = sale.conflict_count();
        let to = from.saturating_add(u32::try_from(limit).unwrap_or(u32::MAX));
        let value = ScanReport {
            issued: sale.totals().sold,
            admitted,
            inside,
            gates: sale.gates().to_vec(),
            conflict_count,
            conflicts: (from..to).map_while(|number| Some((number, *sale.conflict(number)?))).collect(),
            next: (to < conflict_count).then_some(to),
        };
        Ok(Read { value, revision, age_ms })
    }

    async fn event_tickets(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        state: Option<TicketState>,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<EventTicket>>> {
        let after = cursor.map(|text| TicketId::parse(text).map_err(|_| bad_cursor())).transpose()?;
        self.own_event(cx, caller, event).await?;
        let (Read { value: sale, revision, age_ms }, now) = (self.frozen_sale(cx, event).await?, self.clock());
        let stands = |ticket| sale.ticket_state(ticket, now);
        let found = sale.tickets_after(after, limit + 1, |ticket| state.is_none() || stands(ticket) == state);
        let view = |id| Some(EventTicket { ticket: sale.ticket(id)?, state: stands(id)?, scanned: sale.last_scan(id) });
        let items: Vec<EventTicket> = found.into_iter().filter_map(view).collect();
        Ok(Read { value: page_of(items, limit, |view| view.ticket.id.to_string()), revision, age_ms })
    }

    fn ticket_keys(&self) -> Vec<TicketKey> {
        self.keyring.public().map(|(id, public)| TicketKey { id, public }).collect()
    }
}

impl Service {
    fn claim(&self, code: &str) -> Option<Claim> {
        let pass = self.keyring.verify(&from_keyboard_input(code))?;
        Some(Claim { event: pass.event, ticket: pass.ticket, epoch: pass.epoch })
    }

    /// Returns the event if the caller may scan there. The organiser and operators may scan at every gate. Other accounts need a gate that
    /// accepts them, which `lets` checks. Also returns the account to check at the gate; `None` for the organiser and operators.
    async fn door_event(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        lets: fn(&Gate, Option<UserId>) -> bool,
    ) -> BackendResult<(Event, Option<UserId>)> {
        let found = self.find(cx, &self.catalog, |catalog| catalog.event(event).cloned()).await?;
        let event = found.ok_or(Failure::NotFound("event"))?.value;
        if self.manages(caller, Some(event.owner)) {
            return Ok((event, None));
        }
        let is_registered =
            |ledger: &SeatLedger| ledger.event(event.id)?.gates().iter().any(|gate| lets(gate, Some(caller.user))).then_some(());
        self.find_in_memory(cx, event.id, is_registered).await?.ok_or(Failure::NotFound("event"))?;
        Ok((event, Some(caller.user)))
    }

    /// Initials of a user, if this node knows the account.
    fn initials(&self, user: UserId) -> String {
        let Ok(accounts) = self.accounts(self.user_group(user)) else { return String::new() };
        let accounts = accounts.read();
        let name = accounts.user(user).map(|account| account.name.as_str()).unwrap_or_default();
        name.split_whitespace().filter_map(|word| word.chars().next()).take(3).flat_map(char::to_uppercase).collect()
    }
}

/// A scan by a gate.
struct GateScan<'a> {
    event: &'a Event,
    gate: &'a str,
    nonce: &'a str,
    direction: Direction,
    claim: Option<Claim>,
    offline_at: Option<Timestamp>,
    by: Option<UserId>,
}

impl GateScan<'_> {
    /// The same for every retry of this scan, on any node. Another code with the same nonce gives the same id with another fingerprint,
    /// which the ledger refuses.
    fn request(&self) -> Request {
        self.request_of("")
    }

    /// Like [`GateScan::request`]; `code` distinguishes codes that could not be verified.
    fn request_of(&self, code: &str) -> Request {
        let kind: &[u8] = if self.offline_at.is_some() { b"offline" } else { b"online" };
        let id = self.hash(&[kind, self.gate.as_bytes(), self.nonce.as_bytes()]);
        let claim = self.claim.map_or((0, 0), |claim| (claim.ticket.0, claim.epoch));
        let code = if self.claim.is_some() { "" } else { code };
        let direction = [self.direction as u8];
        let print = self.hash(&[&claim.0.to_le_bytes(), &claim.1.to_le_bytes(), &direction, code.as_bytes()]);
        Request { id: RequestId(id), fingerprint: print as u64 }
    }

    fn action(&self) -> TicketAction {
        TicketAction::Scan(Scan {
            gate: self.gate.to_owned(),
            nonce: self.hash(&[self.gate.as_bytes(), self.nonce.as_bytes()]) as u64,
            direction: self.direction,
            claim: self.claim,
            doors: doors(self.event),
            offline_at: self.offline_at,
            by: self.by,
        })
    }

    /// Each part is preceded by its length, so that different lists of parts have different hashes.
    fn hash(&self, parts: &[&[u8]]) -> u128 {
        let mut hasher = blake3::Hasher::new_derive_key("boxoffice 2026 scan");
        hasher.update(&self.event.id.0.to_le_bytes());
        for part in parts {
            hasher.update(&(part.len() as u64).to_le_bytes());
            hasher.update(part);
        }
        let mut id = [0_u8; 16];
        id.copy_from_slice(&hasher.finalize().as_bytes()[..16]);
        u128::from_le_bytes(id)
    }
}

fn doors(event: &Event) -> (Timestamp, Timestamp) {
    event.terms.entry.doors(event.starts_at)
}
