//! Gates: online and offline scans, the data that gates need offline, and the coordinator's report.

use std::collections::BTreeSet;

use boxoffice_api::backend::{
    BackendResult, Caller, Context, EventView, Failure, Found, Freshness, GateOwner, GateView,
    Gates, OfflineScan, Read, RecordQuery, Revision, ScanInput, ScanMethod, ScanReport, ScanView,
    Scanner, SeriesGateView, TicketKey, Uploaded, WriteContext, Written,
};
use boxoffice_api::days::DAY_BEGINS;
use boxoffice_api::wire::{Named, Text};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::SeriesDate;
use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::ids::{EventId, Hex, Request, RequestId, TicketId, UserId};
use boxoffice_ledger::model::gates::{DateGate, GateAccess, GateChange};
use boxoffice_ledger::model::orders::{CodeHash, OldKey};
use boxoffice_ledger::model::ticket_types::TicketType;
use boxoffice_ledger::model::tickets::{
    Claim, Direction, Scan, ScanReason, Scanned, TicketAction, TicketOutcome, TicketRecord,
};
use boxoffice_ledger::outcome::{Rejection, StateReason};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use super::gates::{DoorEvent, in_a_hurry};
use crate::service::Service;
use crate::service::base::input::{invalid, part_of};
use crate::service::base::replies::TypedTicket;
use crate::tickets::keys::{from_keyboard_input, id_of};
use crate::tickets::pass::places_by_section;

#[async_trait]
impl Gates for Service {
    async fn set_gate(
        &self,
        write: WriteContext,
        owner: GateOwner,
        gate: String,
        changes: Vec<GateChange>,
    ) -> BackendResult<Written<()>> {
        let mut step = write;
        let mut last = None;
        for change in changes {
            last = Some(self.change_gate(step, &owner, gate.clone(), change).await?);
            step = part_of(step, "next change");
        }
        last.ok_or(Failure::Unknown)
    }

    async fn series_gate(
        &self,
        cx: Context,
        caller: Caller,
        series: &str,
    ) -> BackendResult<Read<SeriesGateView>> {
        self.door_series(cx, caller, series).await
    }

    async fn add_scanner(
        &self,
        write: WriteContext,
        owner: GateOwner,
        gate: String,
    ) -> BackendResult<Written<Scanner>> {
        let mut doors_close = None;
        if let GateOwner::Event(event) = owner {
            let close = self.event_to_manage(write.cx, write.caller, event).await?.doors().close;
            self.check_doors_not_closed(write.cx, close).await?;
            doors_close = Some(close);
        }
        let user = UserId(part_of(write, "scanner").request.id.0);
        let change = GateChange::AddLink { user, creator: write.caller.user };
        let Written { revision, replayed, .. } =
            self.change_gate(write, &owner, gate, change).await?;
        Ok(Written { value: Scanner { user, doors_close }, revision, replayed })
    }

    async fn undo_scan(
        &self,
        write: WriteContext,
        event: EventId,
        ticket: TicketId,
        gate: Option<String>,
    ) -> BackendResult<Written<()>> {
        let door = self.door_event(write.cx, write.caller, event, GateAccess::Scan).await?;
        if door.by.is_some() {
            self.check_doors_not_closed(write.cx, door.view.event.doors().close).await?;
            gate.as_ref().ok_or_else(|| invalid("/gate", "missing", "is required for stewards"))?;
        }
        // The event's group does not know the stewards of a series, so it checks only the gate.
        let by = door.by.filter(|_| !gate.as_ref().is_some_and(|name| door.may_scan_series(name)));
        let action = TicketAction::UndoScan { ticket, gate, by };
        self.staff_write(
            write,
            event,
            SeatCommand::Ticket { request: write.request, event, action },
        )
        .await
    }

    async fn scan(
        &self,
        cx: Context,
        caller: Caller,
        input: ScanInput,
    ) -> BackendResult<Written<ScanView>> {
        let named = match input.event {
            Some(event) => Some(self.door_event(cx, caller, event, GateAccess::Scan).await?),
            None => None,
        };
        let Some(claim) = self.claim(&input.shown, input.event) else {
            return Box::pin(self.scan_old_code(cx, caller, &input, named)).await;
        };
        let door = match named {
            Some(door) if door.view.event.id == claim.event => door,
            Some(door) => return Err(self.wrong_event(&door, claim.event)),
            None => self.door_of_ticket(cx, caller, &input, claim.event).await?,
        };
        self.scan_claim(cx, GateScan::online(&door, &input, claim), claim).await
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
        let door = self.door_event(cx, caller, event, GateAccess::Upload).await?;
        let claims = scans.iter().map(async |scan| match self.claim(&scan.shown, Some(event)) {
            None => {
                let found = self.old_claim_at(cx, &scan.shown, event).await;
                found.map(|old| old.map_or((None, None), |old| (Some(old.claim), old.shared_code)))
            }
            ours => Ok((ours, None)),
        });
        let (claims, shared_codes): (Vec<_>, Vec<_>) =
            futures::future::try_join_all(claims).await?.into_iter().unzip();
        let mut uploaded = Vec::with_capacity(scans.len());
        let mut last: Option<(Revision, bool)> = None;
        while uploaded.len() < scans.len() {
            let from = uploaded.len();
            let mut seen = BTreeSet::new();
            let apart = claims[from..]
                .iter()
                .take_while(|claim| claim.is_none_or(|claim| seen.insert(claim.ticket)))
                .count();
            let wave = (from..from + apart).map(|at| {
                let OfflineScan { nonce, at: scanned_at, direction, shown, is_refused } =
                    &scans[at];
                let offline_at = Some(*scanned_at);
                let claim = claims[at];
                let made = GateScan {
                    door: &door,
                    gate: &gate,
                    nonce,
                    direction: *direction,
                    shown,
                    claim,
                    shared_code: shared_codes[at],
                    offline_at,
                };
                let scan = Scan {
                    doors: door.view.event.doors_before_delay(),
                    is_refused: *is_refused,
                    ..made.scan(*scanned_at)
                };
                self.ticket_write(cx, event, made.request(), TicketAction::Scan(scan))
            });
            for done in futures::future::join_all(wave).await {
                let done = done?;
                let TicketOutcome::Scanned(scanned) = done.outcome else {
                    return Err(done.failure());
                };
                let newer = last.is_none_or(|(revision, _)| revision.index < done.revision.index);
                let revision = if newer {
                    done.revision
                } else {
                    last.map_or(done.revision, |(revision, _)| revision)
                };
                last = Some((revision, last.is_none_or(|(_, replayed)| replayed) && done.replayed));
                uploaded.push(Uploaded {
                    ticket: scanned.ticket.map(Text),
                    conflict: scanned.conflict.map(Named),
                });
            }
        }
        let (revision, replayed) = last.ok_or(Failure::Unknown)?;
        Ok(Written { value: uploaded, revision, replayed })
    }

    async fn gate(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<GateView>> {
        let DoorEvent { view: EventView { event, venue, .. }, series_gates, .. } =
            self.door_event(cx, caller, event, GateAccess::Scan).await?;
        let time_zone = venue.time_zone.clone();
        let sale = self.frozen_sale(cx, event.id).await?;
        let restored_at = self
            .replicas
            .catalog
            .read()
            .backup_status()
            .recovery
            .map(|recovery| recovery.lost_until);
        Ok(sale.map(|sale| GateView {
            event,
            restored_at,
            time_zone,
            issued: sale.valid_or_admitted(),
            admitted: sale.admitted(),
            dead: sale.dead_codes(),
            gates: DateGate::all(sale.gates(), &series_gates),
            sections: places_by_section(sale.plan_index()),
            has_old_codes: sale.has_old_codes(),
            old_keys: Vec::from_iter(
                sale.old_keys().map(|OldKey(public)| TicketKey {
                    id: Hex(&id_of(&public)).to_string(),
                    public,
                }),
            ),
        }))
    }

    async fn scan_report(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        limit: usize,
        from: u32,
    ) -> BackendResult<Read<ScanReport>> {
        let series = self.event_to_manage(cx, caller, event).await?.series;
        let series_gates = self.replicas.catalog.read().series_gates(series.as_deref());
        let Read { value: sale, revision, age_ms } = self.frozen_sale(cx, event).await?;
        // People leave a festival for the night without a scan.
        let festival = self.event_view(event).filter(|view| view.event.has_several_entry_days());
        let since = festival
            .and_then(|view| day_began(self.clock(), &view.venue.time_zone))
            .unwrap_or(Timestamp(0));
        let conflict_count = sale.conflict_count();
        let to = from.saturating_add(u32::try_from(limit).unwrap_or(u32::MAX));
        let value = ScanReport {
            issued: sale.valid_or_admitted(),
            admitted: sale.admitted(),
            inside: sale.inside_since(since),
            gates: DateGate::all(sale.gates(), &series_gates),
            series,
            conflict_count,
            conflicts: (from..to)
                .map_while(|number| Some((number, *sale.conflict(number)?)))
                .collect(),
            next: (to < conflict_count).then_some(to),
        };
        Ok(Read { value, revision, age_ms })
    }

    fn type_at_gate(&self, ticket: &TicketRecord) -> Option<TicketType> {
        self.replicas.catalog.read().type_at_gate(ticket).cloned()
    }

    async fn door_list(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        after: Option<TicketId>,
        limit: usize,
    ) -> BackendResult<Read<Found<TicketId>>> {
        let DoorEvent { view, .. } = self.door_event(cx, caller, event, GateAccess::Scan).await?;
        self.check_doors_not_closed(cx, view.event.doors().close).await?;
        self.audit_door_list(cx, caller, event).await?;
        self.tickets_of_event(cx, view, RecordQuery { text: None, state: None, after, limit }).await
    }

    fn ticket_keys(&self) -> Vec<TicketKey> {
        self.keyring.public().map(|(id, public)| TicketKey { id, public }).collect()
    }
}

impl Service {
    /// Writes an online scan.
    pub(super) async fn scan_claim(
        &self,
        cx: Context,
        made: GateScan<'_>,
        claim: Claim,
    ) -> BackendResult<Written<ScanView>> {
        let GateScan { door, direction, .. } = made;
        let action = TicketAction::Scan(made.scan(self.clock()));
        let applied = match self.ticket_write(cx, claim.event, made.request(), action).await {
            Ok(applied) => applied,
            Err(failure) => return Err(self.with_right_gates(cx, door, claim, failure).await),
        };
        let TicketOutcome::Scanned(Scanned { ticket, user, entries, at, .. }) = applied.outcome
        else {
            return Err(applied.failure());
        };

        // The seat and the type of an issued ticket never change, so this replica is good enough
        // even if it is slightly behind.
        let TypedTicket { ticket, ticket_type } = self
            .ask_event(cx, claim.event)
            .ticket(claim.event, ticket.unwrap_or(claim.ticket))
            .await?
            .value
            .ok_or(Failure::Unknown)?;
        let ticket_type = self.type_at_gate(&ticket).or(ticket_type);
        let name = self.name_on_ticket(in_a_hurry(cx), &door.view.event, &ticket);
        let (name, initials) = futures::future::join(name, self.initials(cx, user)).await;
        Ok(applied.written(ScanView {
            ticket,
            ticket_type,
            initials,
            name,
            direction,
            entries,
            at,
        }))
    }

    /// What a gate was shown; `None` for a code that is not valid. A ticket from the door list
    /// belongs to the gate's event.
    fn claim(&self, shown: &ScanMethod, event: Option<EventId>) -> Option<Claim> {
        match shown {
            ScanMethod::Ticket(ticket) => Some(Claim { event: event?, ticket: *ticket, epoch: 0 }),
            ScanMethod::Code(code) => {
                let pass = self.keyring.verify(&from_keyboard_input(code))?;
                Some(Claim { event: pass.event, ticket: pass.ticket, epoch: pass.epoch })
            }
        }
    }

    /// A scan that names no event counts for the ticket's event, if the caller may scan there. The
    /// gate of a series admits only its current dates, but lets everybody leave.
    pub(super) async fn door_of_ticket(
        &self,
        cx: Context,
        caller: Caller,
        input: &ScanInput,
        event: EventId,
    ) -> BackendResult<DoorEvent> {
        let door = match self.door_event(cx, caller, event, GateAccess::Scan).await {
            Err(Failure::NotFound(_)) => return Err(Failure::NotAdmitted(ScanReason::WrongEvent)),
            other => other?,
        };
        if let Some(series) = &door.view.event.series
            && input.direction == Direction::In
            && door.may_scan_series(&input.gate)
        {
            let now = self.clock();
            let current =
                SeriesDate::current(&self.replicas.catalog.read().series_dates(series), now);
            if !current.contains(&event) {
                return Err(self.wrong_event(&door, event));
            }
        }
        Ok(door)
    }

    /// The refusal of a ticket for `event`. It has the date, if that is one of the gate's series.
    pub(super) fn wrong_event(&self, door: &DoorEvent, event: EventId) -> Failure {
        let catalog = self.replicas.catalog.read();
        let series = door.view.event.series.as_deref();
        let dates = series.map(|key| catalog.series_dates(key)).unwrap_or_default();
        match dates.iter().find(|date| date.event.id == event) {
            Some(date) => Failure::WrongDate { event, starts_at: date.event.starts_at },
            None => Failure::NotAdmitted(ScanReason::WrongEvent),
        }
    }

    /// Adds the right gates to a refusal `wrong_gate`, if they can be read.
    async fn with_right_gates(
        &self,
        cx: Context,
        door: &DoorEvent,
        claim: Claim,
        failure: Failure,
    ) -> Failure {
        let is_replayed = matches!(failure, Failure::Replayed(_));
        let first = if let Failure::Replayed(first) = &failure { &**first } else { &failure };
        let Failure::Rejected(
            Rejection::TicketRefused { reason: ScanReason::WrongGate, .. },
            revision,
        ) = first
        else {
            return failure;
        };
        // The ticket may just have moved to another seat.
        let cx = Context { freshness: Freshness::AtLeast(*revision), ..cx };
        let Claim { event, ticket, .. } = claim;
        let found = self.ask_event(cx, event).ticket(event, ticket).await;
        let Ok(Read { value: Some(found), .. }) = found else { return failure };
        let Ok(own) = self.ask_event(cx, event).gates(event).await else { return failure };
        let section = found.ticket.section;
        let gates = DateGate::admitting(&DateGate::all(&own.value, &door.series_gates), &section);
        Failure::WrongGate { section, gates }.replayed(is_replayed)
    }

    async fn check_doors_not_closed(
        &self,
        cx: Context,
        doors_close: Timestamp,
    ) -> BackendResult<()> {
        if doors_close > self.clock() {
            return Ok(());
        }
        Err(Failure::Rejected(
            StateReason::DoorsClosed.refusal("the doors have closed"),
            self.fresh(cx, CATALOG).await?.0,
        ))
    }

    /// The initials of a user; none if their shard is slow, because people are waiting at the gate.
    async fn initials(&self, cx: Context, user: Option<UserId>) -> String {
        let Some(user) = user else { return String::new() };
        let found = self
            .ask_user(in_a_hurry(cx), user)
            .people(vec![user])
            .await
            .ok()
            .and_then(|mut people| people.value.pop());
        let name = found.map(|contact| contact.name).unwrap_or_default();
        name.split_whitespace()
            .filter_map(|word| word.chars().next())
            .take(3)
            .flat_map(char::to_uppercase)
            .collect()
    }
}

/// A scan by a gate.
pub(super) struct GateScan<'a> {
    door: &'a DoorEvent,
    gate: &'a str,
    nonce: &'a str,
    direction: Direction,
    shown: &'a ScanMethod,
    claim: Option<Claim>,
    shared_code: Option<CodeHash>,
    offline_at: Option<Timestamp>,
}

impl<'a> GateScan<'a> {
    pub fn online(door: &'a DoorEvent, input: &'a ScanInput, claim: Claim) -> Self {
        let ScanInput { gate, nonce, direction, shown, .. } = input;
        Self {
            door,
            gate,
            nonce,
            direction: *direction,
            shown,
            claim: Some(claim),
            shared_code: None,
            offline_at: None,
        }
    }

    /// See [`Scan::shared_code`].
    pub fn sharing(self, shared_code: Option<CodeHash>) -> Self {
        Self { shared_code, ..self }
    }

    /// The same for every retry of this scan, on any node. Another code with the same nonce gives
    /// the same id with another fingerprint, which the ledger refuses.
    pub fn request(&self) -> Request {
        let kind: &[u8] = if self.offline_at.is_some() { b"offline" } else { b"online" };
        let id = self.hash(&[kind, self.gate.as_bytes(), self.nonce.as_bytes()]);
        let claim = self.claim.map_or((0, 0), |claim| (claim.ticket.0, claim.epoch));
        // Codes that could not be verified differ only by their text.
        let code = match self.shown {
            ScanMethod::Code(code) if self.claim.is_none() => code,
            _ => "",
        };
        let direction = [self.direction as u8];
        let print = self.hash(&[
            &claim.0.to_le_bytes(),
            &claim.1.to_le_bytes(),
            &direction,
            code.as_bytes(),
        ]);
        Request { id: RequestId(id), fingerprint: print as u64 }
    }

    /// `at` is the time of the scan.
    fn scan(&self, at: Timestamp) -> Scan {
        Scan {
            gate: self.gate.to_owned(),
            nonce: self.hash(&[self.gate.as_bytes(), self.nonce.as_bytes()]) as u64,
            direction: self.direction,
            claim: self.claim,
            shared_code: self.shared_code,
            doors: self.door.view.event.doors(),
            offline_at: self.offline_at,
            by: self.door.by,
            series: self.door.series_grant(self.gate),
            is_by_hand: matches!(self.shown, ScanMethod::Ticket(_)),
            day_began: day_began(at, &self.door.view.venue.time_zone).unwrap_or(Timestamp(0)),
            is_refused: false,
        }
    }

    /// Each part is preceded by its length, so that different lists of parts have different hashes.
    fn hash(&self, parts: &[&[u8]]) -> u128 {
        let mut hasher = blake3::Hasher::new_derive_key("boxoffice 2026 scan");
        hasher.update(&self.door.view.event.id.0.to_le_bytes());
        for part in parts {
            hasher.update(&(part.len() as u64).to_le_bytes());
            hasher.update(part);
        }
        let mut id = [0_u8; 16];
        id.copy_from_slice(&hasher.finalize().as_bytes()[..16]);
        u128::from_le_bytes(id)
    }
}

/// The last time at or before `at` when it was [`DAY_BEGINS`] in the zone.
fn day_began(at: Timestamp, zone: &str) -> Option<Timestamp> {
    let local = boxoffice_api::zones::local(at, zone);
    let day = if local.time() < DAY_BEGINS { local.date().yesterday().ok()? } else { local.date() };
    Some(Timestamp(
        u64::try_from(
            day.to_datetime(DAY_BEGINS)
                .to_zoned_datetime(local.time_zone().clone())
                .ok()?
                .timestamp()
                .as_microsecond(),
        )
        .ok()?,
    ))
}

#[cfg(test)]
mod tests {
    use boxoffice_api::wire::Rfc3339;

    use super::*;

    #[test]
    fn the_night_belongs_to_the_day_before() {
        let began = |text| {
            Rfc3339(day_began(Rfc3339::parse(text).unwrap().0, "Europe/Berlin").unwrap())
                .to_string()
        };
        assert_eq!(began("2031-07-12T02:30:00+02:00"), "2031-07-11T03:00:00Z");
        assert_eq!(began("2031-07-12T05:00:00+02:00"), "2031-07-12T03:00:00Z");
    }
}
