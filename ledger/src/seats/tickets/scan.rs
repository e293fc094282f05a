//! Scanning tickets at the gates. Each scan is one command, so if two gates scan a ticket at the
//! same time, only one admits it.
//!
//! A scan from an offline gate has already happened, so it is always recorded. If it should have
//! been refused, it becomes a conflict and does not count as an entry.
//!
//! A gate's phone has these rules too. `tests/tables/scan_rules.txt` tests both.

use alloc::collections::BTreeMap;

use super::{
    CONFLICTS_MAX, Conflict, Entry, SCANS_MAX, hash_conflict, hash_entry, hash_gate, hash_scan,
};
use crate::ids::{TicketId, UserId};
use crate::model::change::TicketChange;
use crate::model::gates::{GATES_MAX, Gate, GateAccess, GateChange, OTHER_GATES, is_admitted};
use crate::model::orders::OldScan;
use crate::model::tickets::{
    Claim, Direction, Doors, Reentry, Scan, ScanReason, Scanned, TicketOutcome,
};
use crate::outcome::{Rejection, Reply, SeatOutcome, StateReason};
use crate::seats::booking::lifecycle::not_found;
use crate::seats::payments::pay::{Decision, wrong};
use crate::seats::transaction::Transaction;
use crate::time::{Millis, Timestamp};

/// How far the clock of an offline gate may be ahead.
const CLOCK_AHEAD_MAX: Millis = Millis::from_mins(5);

/// The gate of the entries that an import records.
const OLD_GATE: &str = "old system";

impl Transaction<'_> {
    /// Scans a ticket. A scan that was recorded before, perhaps while its gate was offline, is not
    /// counted again.
    pub(crate) fn scan(&mut self, scan: &Scan) -> Decision {
        let gate = self.gate_of(scan)?;
        let at = scan.offline_at.unwrap_or(self.now.at);
        let chosen = self.among_sharers(scan, gate, at);
        let scan = chosen.as_ref().unwrap_or(scan);
        let known = scan
            .claim
            .map(|claim| claim.ticket)
            .filter(|&ticket| self.sale.issued(ticket).is_some());
        let user =
            known.and_then(|ticket| Some(self.sale.holder_of(self.sale.issued(ticket)?.0, ticket)));
        let entry = known.and_then(|ticket| self.sale.book.entries.get(&ticket).copied());
        let entry =
            entry.unwrap_or(Entry { inside: false, entries: 0, at, gate, is_by_hand: false });
        if let Some(&conflict) = self.sale.book.scans.get(&scan.key()) {
            return match conflict {
                Some(reason) if scan.offline_at.is_none() => {
                    Err(Rejection::TicketRefused { reason, used: None })
                }
                _ => Ok(Reply::repeat(scanned(
                    scan.claim.map(|claim| claim.ticket),
                    user,
                    entry,
                    conflict.filter(|_| !scan.is_refused),
                ))),
            };
        }
        if scan.is_refused {
            self.change_gate(gate, |gate| gate.refused = gate.refused.saturating_add(1));
            self.record_scan(scan, Some(ScanReason::AlreadyUsed));
            return Ok(Reply::first(scanned(known, user, entry, None)));
        }
        match self.check_scan(scan, gate, at) {
            Ok((ticket, entry)) => {
                self.set_entry(ticket, entry);
                self.record_scan(scan, None);
                if let Some(user) = user {
                    let what = if entry.inside {
                        TicketChange::CheckedIn
                    } else {
                        TicketChange::CheckedOut
                    };
                    self.emit_ticket(ticket, user, what);
                }
                self.change_gate(gate, |gate| match scan.direction {
                    Direction::In => gate.ins = gate.ins.saturating_add(1),
                    Direction::Out => gate.outs = gate.outs.saturating_add(1),
                });
                Ok(Reply::first(scanned(Some(ticket), user, entry, None)))
            }
            Err(reason) if scan.offline_at.is_some() => {
                self.add_conflict(scan, gate, at, reason);
                self.record_scan(scan, Some(reason));
                Ok(Reply::first(scanned(
                    scan.claim.map(|claim| claim.ticket),
                    user,
                    Entry { at, ..entry },
                    Some(reason),
                )))
            }
            Err(reason) => {
                self.change_gate(gate, |gate| gate.refused = gate.refused.saturating_add(1));
                let used = matches!(
                    reason,
                    ScanReason::AlreadyUsed | ScanReason::NoReentry | ScanReason::NotInside
                );
                let used = known.filter(|_| used).and_then(|ticket| self.sale.last_scan(ticket));
                Err(Rejection::TicketRefused { reason, used })
            }
        }
    }

    /// The scan of a shared code, with the claim of one of its tickets: the one for which it has
    /// counted already, or else one that passes, unused if possible, or else a valid one.
    fn among_sharers(&self, scan: &Scan, gate: u16, at: Timestamp) -> Option<Scan> {
        let claims = self.sale.claims_of(scan.shared_code?);
        let mut tried = scan.clone();
        let claim = claims.min_by_key(|&claim| {
            tried.claim = Some(claim);
            match self.check_scan(&tried, gate, at) {
                _ if self.sale.book.scans.contains(&tried.key()) => (0, 0),
                Ok((_, entry)) => (1, entry.entries),
                Err(ScanReason::Void | ScanReason::Transferred) => (3, 0),
                Err(_) => (2, 0),
            }
        })?;
        Some(Scan { claim: Some(claim), ..tried })
    }

    /// Records the entry of an imported ticket, at a closed gate that stands for the other system.
    pub(crate) fn record_old_scan(&mut self, ticket: TicketId, OldScan { direction, at }: OldScan) {
        let gate = self.sale.book.gate(OLD_GATE).unwrap_or_else(|| {
            let gate = self.add_gate(OLD_GATE);
            self.change_gate(gate, |gate| gate.set_users(&[], &*gate.name == OLD_GATE));
            gate
        });
        let inside = direction == Direction::In;
        self.set_entry(ticket, Entry { inside, entries: 1, at, gate, is_by_hand: false });
        self.change_gate(gate, |gate| {
            gate.ins = gate.ins.saturating_add(1);
            gate.outs = gate.outs.saturating_add((!inside).into());
        });
        if let Some((order, _)) = self.sale.issued(ticket) {
            let what = if inside { TicketChange::CheckedIn } else { TicketChange::CheckedOut };
            self.emit_ticket(ticket, self.sale.holder_of(order, ticket), what);
        }
    }

    /// The result of a scan, or the first reason to refuse it. Validity is checked first, then the
    /// doors, then earlier entries. The gate comes last, so that nobody is sent to another in vain.
    fn check_scan(
        &self,
        scan: &Scan,
        gate: u16,
        at: Timestamp,
    ) -> Result<(TicketId, Entry), ScanReason> {
        let record = self.sale.book.gates.get(usize::from(gate)).ok_or(ScanReason::GateRemoved)?;
        if access_of(scan, record) < GateAccess::Scan {
            return Err(ScanReason::GateRemoved);
        }
        if scan.offline_at > Some(self.now.clock.plus(CLOCK_AHEAD_MAX)) {
            return Err(ScanReason::FutureTime);
        }

        let Claim { event, ticket, epoch } = scan.claim.ok_or(ScanReason::BadCode)?;
        if event != self.sale.id {
            return Err(ScanReason::WrongEvent);
        }
        let (_, issued) = self.sale.issued(ticket).ok_or(ScanReason::UnknownTicket)?;
        if issued.void {
            // Somebody who was refunded after entering can still leave.
            let entry = self.sale.book.entries.get(&ticket);
            let entry = entry.filter(|entry| entry.inside && scan.direction == Direction::Out);
            let entries = entry.ok_or(ScanReason::Void)?.entries;
            let is_by_hand = scan.is_by_hand;
            return Ok((ticket, Entry { inside: false, entries, at, gate, is_by_hand }));
        }

        let epoch = if scan.is_by_hand { issued.epoch } else { epoch };
        if epoch > issued.epoch {
            return Err(ScanReason::UnknownTicket);
        }
        if epoch < issued.epoch || self.sale.live_offer(ticket, self.now.at).is_some() {
            return Err(ScanReason::Transferred);
        }

        let Doors { open, close } = scan.doors;
        let moment = scan.offline_at.unwrap_or(self.now.clock);
        let is_for_old_date = self
            .sale
            .terms
            .entry
            .scans_from
            .is_some_and(|from| moment < from && from <= self.now.clock);
        if is_for_old_date
            || (scan.direction == Direction::In && (moment < open || moment >= close))
        {
            return Err(ScanReason::OutsideDoors);
        }

        let entries = entries_after(
            self.sale.book.entries.get(&ticket),
            scan,
            self.sale.terms.entry.reentry,
        )?;
        let inside = scan.direction == Direction::In;
        let of_series = scan.series.as_ref().and_then(|grant| grant.sections.as_deref());
        let (section, ..) = self.sale.labels(issued.place);
        if inside && !is_admitted(record.sections_with(of_series), &section) {
            return Err(ScanReason::WrongGate);
        }
        Ok((ticket, Entry { inside, entries, at, gate, is_by_hand: scan.is_by_hand }))
    }

    /// Takes back the last entry of a ticket, whether or not its holder has left since. The scan
    /// itself stays recorded, so a late copy of it does not count again.
    pub(crate) fn undo_scan(
        &mut self,
        ticket: TicketId,
        gate: Option<&str>,
        by: Option<UserId>,
    ) -> Result<SeatOutcome, Rejection> {
        let book = &self.sale.book;
        let named = gate.and_then(|name| book.gate(name));
        let access = named.map(|number| book.gates[usize::from(number)].access(by));
        if by.is_some() && access != Some(GateAccess::Scan) {
            return Err(not_found("gate"));
        }

        let user = self
            .sale
            .holder_of(self.sale.issued(ticket).ok_or_else(|| not_found("ticket"))?.0, ticket);
        let entry = *book
            .entries
            .get(&ticket)
            .ok_or_else(|| StateReason::NotUsed.refusal("the ticket has not been used"))?;
        if gate.is_some() && named != Some(entry.gate) {
            return Err(StateReason::OtherGate.refusal(
                "the ticket was last scanned at another gate: undo the scan there, or in \
                 the console",
            ));
        }
        if entry.entries > 1 {
            self.set_entry(ticket, Entry { inside: false, entries: entry.entries - 1, ..entry });
        } else {
            self.sale.book.entries.remove(&ticket);
            self.digest.remove(hash_entry(ticket, &entry));
        }
        self.change_gate(entry.gate, |gate| gate.undone = gate.undone.saturating_add(1));
        self.emit_ticket(ticket, user, TicketChange::ScanUndone);
        Ok(SeatOutcome::Done)
    }

    /// Takes back all entries, because the event was postponed. Emits no change for each ticket: a
    /// stadium has too many for one entry.
    pub(crate) fn undo_all_scans(&mut self) {
        let mut undone = BTreeMap::<u16, u32>::new();
        for (&ticket, entry) in core::mem::take(&mut self.sale.book.entries).sorted() {
            self.digest.remove(hash_entry(ticket, entry));
            let count = undone.entry(entry.gate).or_default();
            *count = count.saturating_add(entry.entries);
        }
        for (number, count) in undone {
            self.change_gate(number, |gate| gate.undone = gate.undone.saturating_add(count));
        }
    }

    /// The number of a scan's gate, if the account may scan there. The coordinator can scan at
    /// gates that are not registered.
    fn gate_of(&mut self, scan: &Scan) -> Result<u16, Rejection> {
        let number = self.sale.book.gate(&scan.gate);
        let access = match number {
            Some(number) => access_of(scan, &self.sale.book.gates[usize::from(number)]),
            None => access_of(scan, &Gate::new(&scan.gate)),
        };
        let needed = if scan.offline_at.is_some() { GateAccess::Upload } else { GateAccess::Scan };
        if access < needed {
            return Err(not_found("gate"));
        }
        Ok(number.unwrap_or_else(|| self.add_gate(&scan.gate)))
    }

    /// Adds a gate and returns its number. All gates beyond the limit share the last number.
    fn add_gate(&mut self, name: &str) -> u16 {
        let number = self.sale.book.gates.len();
        if number + 1 >= GATES_MAX && name != OTHER_GATES {
            return self.sale.book.gate(OTHER_GATES).unwrap_or_else(|| self.add_gate(OTHER_GATES));
        }
        let gate = Gate::new(name);
        self.digest.add(hash_gate(self.sale.id, number as u16, &gate));
        self.sale.book.gates.push(gate);
        number as u16
    }

    /// Registers a gate, changes who may scan there, or closes it.
    pub(crate) fn set_gate(
        &mut self,
        name: &str,
        users: &[UserId],
        is_closed: bool,
    ) -> Result<SeatOutcome, Rejection> {
        if is_closed && self.sale.book.gate(name).is_none() {
            return Err(not_found("gate"));
        }
        let number = self.register_gate(name)?;
        self.change_gate(number, |gate| gate.set_users(users, is_closed));
        Ok(SeatOutcome::Done)
    }

    /// Registers a gate or opens it again, with a change.
    pub(crate) fn open_gate(
        &mut self,
        name: &str,
        change: &GateChange,
    ) -> Result<SeatOutcome, Rejection> {
        let number = self.register_gate(name)?;
        let mut changed = self.sale.book.gates[usize::from(number)].clone();
        changed.apply(change, self.now.at).map_err(|detail| wrong(&detail))?;
        self.change_gate(number, |gate| *gate = changed);
        Ok(SeatOutcome::Done)
    }

    /// The number of a gate, which is added if it is new.
    fn register_gate(&mut self, name: &str) -> Result<u16, Rejection> {
        match self.sale.book.gate(name) {
            Some(number) => Ok(number),
            None if self.sale.book.gates.len() + 1 >= GATES_MAX => {
                Err(wrong(&alloc::format!("an event has at most {GATES_MAX} gates")))
            }
            None => Ok(self.add_gate(name)),
        }
    }

    fn change_gate(&mut self, number: u16, change: impl FnOnce(&mut Gate)) {
        let event = self.sale.id;
        let Some(gate) = self.sale.book.gates.get_mut(usize::from(number)) else { return };
        self.digest.remove(hash_gate(event, number, gate));
        change(gate);
        self.digest.add(hash_gate(event, number, gate));
    }

    /// Gives the entries of a ticket to another, unless that has its own.
    pub(crate) fn move_entry(&mut self, from: TicketId, to: TicketId) {
        if !self.sale.book.entries.contains(&to)
            && let Some(entry) = self.sale.book.entries.remove(&from)
        {
            self.digest.remove(hash_entry(from, &entry));
            self.set_entry(to, entry);
        }
    }

    fn set_entry(&mut self, ticket: TicketId, entry: Entry) {
        if let Some(old) = self.sale.book.entries.insert(ticket, entry) {
            self.digest.remove(hash_entry(ticket, &old));
        }
        self.digest.add(hash_entry(ticket, &entry));
    }

    /// Remembers a scan, so that it is not counted again after its request was forgotten.
    fn record_scan(&mut self, scan: &Scan, conflict: Option<ScanReason>) {
        if self.sale.book.scans.len() < SCANS_MAX {
            self.sale.book.scans.insert(scan.key(), conflict);
            self.digest.add(hash_scan(self.sale.id, scan.key(), conflict));
        }
    }

    /// Adds a conflict to the list. If the list is full, only the gate's counter is raised.
    fn add_conflict(&mut self, scan: &Scan, gate: u16, at: Timestamp, reason: ScanReason) {
        let number = self.sale.book.conflicts.len();
        if number >= CONFLICTS_MAX {
            return self.change_gate(gate, |gate| gate.refused = gate.refused.saturating_add(1));
        }

        let (ticket, epoch) =
            scan.claim.map_or((None, 0), |claim| (Some(claim.ticket), claim.epoch));
        let conflict = Conflict {
            ticket,
            epoch,
            direction: scan.direction,
            reason,
            gate,
            at,
            recorded_at: self.now.at,
        };
        self.digest.add(hash_conflict(self.sale.id, number as u32, &conflict));
        self.sale.book.conflicts.insert(number as u32, conflict);
    }
}

fn access_of(scan: &Scan, gate: &Gate) -> GateAccess {
    gate.access_with(scan.by, scan.series.as_ref().map(|grant| grant.access))
}

/// The number of a ticket's entries after this scan, or the reason to refuse the scan.
fn entries_after(entry: Option<&Entry>, scan: &Scan, reentry: Reentry) -> Result<u32, ScanReason> {
    let (inside, entries) = entry.map_or((false, 0), |entry| (entry.inside, entry.entries));
    match (scan.direction, reentry) {
        (Direction::Out, _) if inside => Ok(entries),
        (Direction::Out, _) => Err(ScanReason::NotInside),
        (Direction::In, Reentry::Times(most)) if entries < most => Ok(entries + 1),
        (Direction::In, Reentry::Times(_)) => Err(ScanReason::AlreadyUsed),
        (Direction::In, Reentry::Daily) if entry.is_some_and(|last| last.at < scan.day_began) => {
            Ok(entries.saturating_add(1))
        }
        (Direction::In, _) if inside => Err(ScanReason::AlreadyUsed),
        (Direction::In, Reentry::None) if entries > 0 => Err(ScanReason::NoReentry),
        (Direction::In, _) => Ok(entries.saturating_add(1)),
    }
}

fn scanned(
    ticket: Option<TicketId>,
    user: Option<UserId>,
    entry: Entry,
    conflict: Option<ScanReason>,
) -> SeatOutcome {
    SeatOutcome::Ticket(TicketOutcome::Scanned(Scanned {
        ticket,
        user,
        entries: entry.entries,
        at: entry.at,
        conflict,
    }))
}
