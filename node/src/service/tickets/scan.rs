//! Gates: online and offline scans, the data that gates need offline, and the coordinator's report.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    BackendResult, Caller, Context, EventView, Failure, Found, Freshness, GateInput, GateView,
    Gates, OfflineScan, Read, RecordQuery, Revision, ScanInput, ScanMethod, ScanReport, ScanView,
    TicketKey, Uploaded, WriteContext, Written,
};
use boxoffice_api::wire::{Named, Text};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::command::{Event, Role, SeatCommand};
use boxoffice_ledger::ids::{EventId, Request, RequestId, TicketId, UserId};
use boxoffice_ledger::model::tickets::{
    Claim, Direction, Doors, Reentry, Scan, ScanReason, Scanned, TicketAction, TicketOutcome,
};
use boxoffice_ledger::outcome::StateReason;
use boxoffice_ledger::seats::Gate;
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_macros::async_trait;

use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::input::{invalid, part_of};
use crate::service::base::replies::TypedTicket;
use crate::tickets::keys::from_keyboard_input;

/// When a new day of an event begins at its venue, for daily entry. Concerts end after midnight.
const DAY_BEGINS: jiff::civil::Time = jiff::civil::time(5, 0, 0, 0);
/// How long a scan waits for the shard of an account.
const ACCOUNT_TIME: Duration = Duration::from_millis(300);

#[async_trait]
impl Gates for Service {
    async fn set_gate(
        &self,
        write: WriteContext,
        event: EventId,
        gate: GateInput,
    ) -> BackendResult<Written<()>> {
        self.event_to_manage(write.cx, write.caller, event).await?;
        let action =
            TicketAction::SetGate { gate: gate.name, users: gate.users, is_closed: gate.is_closed };
        self.staff_write(
            write,
            event,
            SeatCommand::Ticket { request: write.request, event, action },
        )
        .await
    }

    async fn add_scanner(
        &self,
        write: WriteContext,
        event: EventId,
        gate: String,
    ) -> BackendResult<Written<(UserId, Timestamp)>> {
        let doors_close = self.event_to_manage(write.cx, write.caller, event).await?.doors().close;
        self.check_doors_not_closed(write.cx, doors_close).await?;
        let user = UserId(part_of(write, "scanner").request.id.0);
        let action = TicketAction::AddScanner { gate, user, creator: write.caller.user };
        let Written { revision, replayed, .. } = self
            .staff_write(
                write,
                event,
                SeatCommand::Ticket { request: write.request, event, action },
            )
            .await?;
        Ok(Written { value: (user, doors_close), revision, replayed })
    }

    async fn undo_scan(
        &self,
        write: WriteContext,
        event: EventId,
        ticket: TicketId,
        gate: Option<String>,
    ) -> BackendResult<Written<()>> {
        let (known, by) =
            self.door_event(write.cx, write.caller, event, Gate::allows_scanner).await?;
        if by.is_some() {
            self.check_doors_not_closed(write.cx, known.event.doors().close).await?;
            gate.as_ref().ok_or_else(|| invalid("/gate", "missing", "is required for stewards"))?;
        }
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
            Some(event) => Some(self.door_event(cx, caller, event, Gate::allows_scanner).await?),
            None => None,
        };
        let claim = self
            .claim(&input.shown, input.event)
            .ok_or(Failure::NotAdmitted(ScanReason::BadCode))?;
        let (view, by) = match named {
            Some(found) if found.0.event.id == claim.event => found,
            Some(_) => return Err(Failure::NotAdmitted(ScanReason::WrongEvent)),
            // A scan that names no event counts for the ticket's event, if the caller may scan
            // there.
            None => match self.door_event(cx, caller, claim.event, Gate::allows_scanner).await {
                Err(Failure::NotFound(_)) => {
                    return Err(Failure::NotAdmitted(ScanReason::WrongEvent));
                }
                other => other?,
            },
        };
        let ScanInput { gate, nonce, direction, shown, .. } = input;
        let made = GateScan {
            view: &view,
            gate: &gate,
            nonce: &nonce,
            direction,
            shown: &shown,
            claim: Some(claim),
            offline_at: None,
            by,
        };
        let applied = self
            .ticket_write(
                cx,
                claim.event,
                made.request(),
                TicketAction::Scan(made.scan(self.clock())),
            )
            .await?;
        let TicketOutcome::Scanned(Scanned { user, entries, at, .. }) = applied.outcome else {
            return Err(applied.failure());
        };

        // The seat and the type of an issued ticket never change, so this replica is good enough
        // even if it is slightly behind.
        let TypedTicket { ticket, ticket_type } = self
            .ask_event(cx, claim.event)
            .ticket(claim.event, claim.ticket)
            .await?
            .value
            .ok_or(Failure::Unknown)?;
        let initials = self.initials(cx, user).await;
        Ok(applied.written(ScanView { ticket, ticket_type, initials, direction, entries, at }))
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
        let (view, by) = self.door_event(cx, caller, event, Gate::accepts_offline_scans).await?;
        let claims: Vec<Option<Claim>> =
            scans.iter().map(|scan| self.claim(&scan.shown, Some(event))).collect();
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
                    view: &view,
                    gate: &gate,
                    nonce,
                    direction: *direction,
                    shown,
                    claim,
                    offline_at,
                    by,
                };
                let scan = Scan {
                    doors: view.event.doors_before_delay(),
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
        let (EventView { event, venue, .. }, _) =
            self.door_event(cx, caller, event, Gate::allows_scanner).await?;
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
        self.event_to_manage(cx, caller, event).await?;
        let Read { value: sale, revision, age_ms } = self.frozen_sale(cx, event).await?;
        // People leave a festival for the night without a scan.
        let festival = self.event_view(event).filter(|view| has_several_days(&view.event));
        let since = festival
            .and_then(|view| day_began(self.clock(), &view.venue.time_zone))
            .unwrap_or(Timestamp(0));
        let conflict_count = sale.conflict_count();
        let to = from.saturating_add(u32::try_from(limit).unwrap_or(u32::MAX));
        let value = ScanReport {
            issued: sale.valid_or_admitted(),
            admitted: sale.admitted(),
            inside: sale.inside_since(since),
            gates: sale.gates().to_vec(),
            conflict_count,
            conflicts: (from..to)
                .map_while(|number| Some((number, *sale.conflict(number)?)))
                .collect(),
            next: (to < conflict_count).then_some(to),
        };
        Ok(Read { value, revision, age_ms })
    }

    async fn door_list(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        after: Option<TicketId>,
        limit: usize,
    ) -> BackendResult<Read<Found<TicketId>>> {
        let (view, _) = self.door_event(cx, caller, event, Gate::allows_scanner).await?;
        self.check_doors_not_closed(cx, view.event.doors().close).await?;
        self.audit_door_list(cx, caller, event).await?;
        self.tickets_of_event(cx, view, RecordQuery { text: None, state: None, after, limit }).await
    }

    fn ticket_keys(&self) -> Vec<TicketKey> {
        self.keyring.public().map(|(id, public)| TicketKey { id, public }).collect()
    }
}

impl Service {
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

    /// Returns the event if the caller may scan there. Sellers and higher roles may scan at every
    /// gate. Other accounts need a gate that accepts them, which `lets` checks. Also returns the
    /// account to check at the gate; `None` for those roles.
    async fn door_event(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        lets: fn(&Gate, Option<UserId>) -> bool,
    ) -> BackendResult<(EventView, Option<UserId>)> {
        let view = self
            .find(cx, &self.replicas.catalog, |catalog| self.listing(catalog, event))
            .await?
            .ok_or(Failure::NotFound("event"))?
            .value;
        if caller.role >= Role::Seller {
            return Ok((view, None));
        }

        // Another node may have just added the gate.
        for cx in [cx, linearizable(cx)] {
            let gates = self.ask_event(cx, event).gates(event).await?.value;
            if gates.iter().any(|gate| lets(gate, Some(caller.user)))
                && !self.is_orphaned_link(cx, &gates, caller.user).await
            {
                return Ok((view, Some(caller.user)));
            }
        }
        Err(Failure::NotFound("event"))
    }

    /// Whether a scanner is a link whose creator has lost the role. The doors stay open if the
    /// creator's shard does not respond.
    async fn is_orphaned_link(&self, cx: Context, gates: &[Gate], scanner: UserId) -> bool {
        let Some(link) =
            gates.iter().flat_map(|gate| &gate.links).find(|link| link.user == scanner)
        else {
            return false;
        };
        self.ask_user(in_a_hurry(cx), link.creator)
            .demoted_since(link.creator, link.created_at)
            .await
            .is_ok_and(|read| read.value)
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

fn in_a_hurry(cx: Context) -> Context {
    Context {
        freshness: Freshness::Local,
        deadline: cx.deadline.min(Instant::now() + ACCOUNT_TIME),
        ..cx
    }
}

/// A scan by a gate.
struct GateScan<'a> {
    view: &'a EventView,
    gate: &'a str,
    nonce: &'a str,
    direction: Direction,
    shown: &'a ScanMethod,
    claim: Option<Claim>,
    offline_at: Option<Timestamp>,
    by: Option<UserId>,
}

impl GateScan<'_> {
    /// The same for every retry of this scan, on any node. Another code with the same nonce gives
    /// the same id with another fingerprint, which the ledger refuses.
    fn request(&self) -> Request {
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
            doors: self.view.event.doors(),
            offline_at: self.offline_at,
            by: self.by,
            is_by_hand: matches!(self.shown, ScanMethod::Ticket(_)),
            day_began: day_began(at, &self.view.venue.time_zone).unwrap_or(Timestamp(0)),
            is_refused: false,
        }
    }

    /// Each part is preceded by its length, so that different lists of parts have different hashes.
    fn hash(&self, parts: &[&[u8]]) -> u128 {
        let mut hasher = blake3::Hasher::new_derive_key("boxoffice 2026 scan");
        hasher.update(&self.view.event.id.0.to_le_bytes());
        for part in parts {
            hasher.update(&(part.len() as u64).to_le_bytes());
            hasher.update(part);
        }
        let mut id = [0_u8; 16];
        id.copy_from_slice(&hasher.finalize().as_bytes()[..16]);
        u128::from_le_bytes(id)
    }
}

fn has_several_days(event: &Event) -> bool {
    let Doors { open, close } = event.doors();
    event.terms.entry.reentry == Reentry::Daily || close.since(open) > Millis::from_mins(24 * 60)
}

/// The last time at or before `at` when it was [`DAY_BEGINS`] in the zone.
fn day_began(at: Timestamp, zone: &str) -> Option<Timestamp> {
    let local = boxoffice_api::zones::local(at, zone);
    let day = if local.time() < DAY_BEGINS { local.date().yesterday().ok()? } else { local.date() };
    Some(Timestamp(
        u64::try_from(
            day.to_datetime(DAY_BEGINS)
                .to_zoned(local.time_zone().clone())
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
