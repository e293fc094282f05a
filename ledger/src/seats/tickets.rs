//! What happens to an event's tickets after they are issued. A ticket that was never scanned or
//! transferred has no record here, so a sold-out event costs nothing until its doors open.
//!
//! ```text
//!  order.tickets   place, price, epoch, void    all tickets
//!  holders         owner, moves, offer          tickets that were offered or transferred
//!  entries         inside, entries, last scan   tickets that were admitted
//!  gates           name, accounts, counters     gates that were registered or have scanned
//!  conflicts       ticket, gate, reason         offline scans that should have been refused;
//!                                               never removed
//!  scans           key, conflict                recorded scans, so that none counts twice
//! ```

mod scan;
pub mod seat_change;
pub mod transfer;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::event::EventSale;
use crate::cow::CowMap;
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::{EventId, TicketId, UserId};
use crate::model::gates::Gate;
use crate::model::orders::{Order, Ticket, order_of};
use crate::model::tickets::{Direction, LastScan, Scan, ScanReason, TicketOffer, TicketState};
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};

/// Most conflicts that an event lists. No honest upload has more.
pub(crate) const CONFLICTS_MAX: usize = if cfg!(test) { 20 } else { 1_000_000 };

/// Most scans that an event remembers. Further scans are recognised only by their request ids, for
/// a day.
pub(crate) const SCANS_MAX: usize = if cfg!(test) { 100 } else { 4_000_000 };

const GATE: u32 = 120;
const HOLDER: u32 = 121;
const ENTRY: u32 = 122;
const CONFLICT: u32 = 123;
const SCAN: u32 = 124;

/// See the module.
#[derive(Clone, Debug, Default)]
pub(crate) struct TicketBook {
    pub(crate) gates: Vec<Gate>,
    pub(crate) holders: CowMap<TicketId, Holder>,
    pub(crate) entries: CowMap<TicketId, Entry>,
    pub(crate) conflicts: CowMap<u32, Conflict>,
    /// Recorded scans by [`Scan::key`], with the reason if the scan is a conflict.
    pub(crate) scans: CowMap<u64, Option<ScanReason>>,
}

/// The owner of a ticket that was offered or transferred.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub(crate) struct Holder {
    #[n(0)]
    pub(crate) user: UserId,
    /// How often offers, withdrawals and transfers raised the ticket's epoch.
    #[n(1)]
    pub(crate) moves: u32,
    #[cbor(n(2), with = "crate::codec::shared", has_nil)]
    pub(crate) offer: Option<Arc<TicketOffer>>,
}

/// The entries of a ticket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub(crate) struct Entry {
    #[n(0)]
    pub(crate) inside: bool,
    #[n(1)]
    pub(crate) entries: u32,
    /// Time and gate of the last scan.
    #[n(2)]
    pub(crate) at: Timestamp,
    #[n(3)]
    pub(crate) gate: u16,
    /// Whether the last scan was made without a code.
    #[n(4)]
    pub(crate) is_by_hand: bool,
}

/// An offline scan that should have been refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Conflict {
    /// `None` if the code was invalid.
    #[n(0)]
    pub ticket: Option<TicketId>,
    /// The epoch in the code.
    #[n(1)]
    pub epoch: u32,
    #[n(2)]
    pub direction: Direction,
    #[n(3)]
    pub reason: ScanReason,
    /// The gate's number in [`EventSale::gates`].
    #[n(4)]
    pub gate: u16,
    /// Time of the scan by the device's clock.
    #[n(5)]
    pub at: Timestamp,
    /// Time at which the scan was uploaded.
    #[n(6)]
    pub recorded_at: Timestamp,
}

impl Holder {
    /// The e-mail address of the offer, even if that has expired.
    pub(crate) fn recipient(&self) -> Option<String> {
        self.offer.as_ref().map(|offer| offer.to.clone())
    }
}

impl TicketBook {
    /// A gate's number.
    pub(crate) fn gate(&self, name: &str) -> Option<u16> {
        self.gates.iter().position(|gate| &*gate.name == name).map(|place| place as u16)
    }

    /// Adds every record to a digest.
    pub(crate) fn add_hashes(&self, event: EventId, digest: &mut Accumulator) {
        (0_u16..)
            .zip(&self.gates)
            .for_each(|(number, gate)| digest.add(hash_gate(event, number, gate)));
        self.holders
            .sorted()
            .into_iter()
            .for_each(|(&ticket, holder)| digest.add(hash_holder(ticket, holder)));
        self.entries
            .sorted()
            .into_iter()
            .for_each(|(&ticket, entry)| digest.add(hash_entry(ticket, entry)));
        self.conflicts
            .sorted()
            .into_iter()
            .for_each(|(&number, conflict)| digest.add(hash_conflict(event, number, conflict)));
        self.scans
            .sorted()
            .into_iter()
            .for_each(|(&key, &conflict)| digest.add(hash_scan(event, key, conflict)));
    }
}

pub(crate) fn hash_gate(event: EventId, number: u16, gate: &Gate) -> u128 {
    RecordHasher::new(GATE).u128(event.0).u32(number.into()).record(gate).finish()
}

pub(crate) fn hash_holder(ticket: TicketId, holder: &Holder) -> u128 {
    let hasher = RecordHasher::new(HOLDER).u128(ticket.0).u128(holder.user.0).u32(holder.moves);
    match &holder.offer {
        None => hasher.finish(),
        Some(offer) => hasher.bytes(offer.to.as_bytes()).u64(offer.until.0).finish(),
    }
}

pub(crate) fn hash_entry(ticket: TicketId, entry: &Entry) -> u128 {
    let place =
        u64::from(entry.gate) << 2 | u64::from(entry.is_by_hand) << 1 | u64::from(entry.inside);
    RecordHasher::new(ENTRY).u128(ticket.0).u64(place).u32(entry.entries).u64(entry.at.0).finish()
}

pub(crate) fn hash_conflict(event: EventId, number: u32, conflict: &Conflict) -> u128 {
    RecordHasher::new(CONFLICT)
        .u128(event.0)
        .u64(u64::from(number) << 32 | u64::from(conflict.epoch))
        .u128(conflict.ticket.map_or(0, |ticket| ticket.0))
        .u64(
            u64::from(conflict.gate) << 16
                | (conflict.reason as u64) << 8
                | conflict.direction as u64,
        )
        .u64(conflict.at.0)
        .u64(conflict.recorded_at.0)
        .finish()
}

pub(crate) fn hash_scan(event: EventId, key: u64, conflict: Option<ScanReason>) -> u128 {
    RecordHasher::new(SCAN)
        .u128(event.0)
        .u64(key)
        .option(conflict.map(|reason| reason as u64))
        .finish()
}

impl Scan {
    /// Identifies a scan. All copies of a scan have the same key, whether its gate was online or
    /// not.
    pub(crate) fn key(&self) -> u64 {
        let ticket = self.claim.map_or(0, |claim| claim.ticket.0);
        RecordHasher::new(SCAN).u64(self.nonce).u128(ticket).u32(self.direction as u32).finish()
            as u64
    }
}

/// A ticket with codes that are correctly signed but no longer valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DeadCode {
    pub ticket: TicketId,
    /// The first epoch whose code is valid; `None` = the ticket is void.
    pub good_from: Option<u32>,
}

impl EventSale {
    /// All gates that were registered or have scanned, including closed ones, in the order of their
    /// creation.
    pub fn gates(&self) -> &[Gate] {
        &self.book.gates
    }

    /// Number of conflicts that offline gates have reported.
    pub fn conflict_count(&self) -> u32 {
        self.book.conflicts.len() as u32
    }

    /// A conflict by its number, from 0.
    pub fn conflict(&self, number: u32) -> Option<&Conflict> {
        self.book.conflicts.get(&number)
    }

    /// Number of tickets whose holder has entered since this time, and has not left. Reads all
    /// admitted tickets.
    pub fn inside_since(&self, since: Timestamp) -> u32 {
        self.book.entries.sorted_where(|entry| entry.inside && entry.at >= since).len() as u32
    }

    /// Number of tickets that are valid, or were admitted before they became void.
    pub fn valid_or_admitted(&self) -> u32 {
        let used = self.dead.iter().filter(|id| self.book.entries.contains(id));
        let void = used.filter(|id| self.issued(*id).is_some_and(|(_, ticket)| ticket.void));
        self.totals().sold.saturating_add(void.count() as u32)
    }

    /// Number of tickets that were ever admitted.
    pub fn admitted(&self) -> u32 {
        self.book.entries.len() as u32
    }

    pub fn last_scan(&self, ticket: TicketId) -> Option<LastScan> {
        let entry = self.book.entries.get(&ticket)?;
        let gate = self
            .book
            .gates
            .get(usize::from(entry.gate))
            .map(|gate| (*gate.name).into())
            .unwrap_or_default();
        Some(LastScan { at: entry.at, gate, is_by_hand: entry.is_by_hand })
    }

    /// How often a ticket has admitted.
    pub fn entries(&self, ticket: TicketId) -> u32 {
        self.book.entries.get(&ticket).map_or(0, |entry| entry.entries)
    }

    /// The state of a ticket at `now`.
    pub fn ticket_state(&self, ticket: TicketId, now: Timestamp) -> Option<TicketState> {
        let (_, known) = self.issued(ticket)?;
        Some(match (known.void, self.book.entries.get(&ticket)) {
            (true, _) => TicketState::Void,
            (false, Some(entry)) if entry.inside => TicketState::CheckedIn,
            (false, Some(_)) => TicketState::CheckedOut,
            (false, None) if self.live_offer(ticket, now).is_some() => TicketState::Offered,
            (false, None) => TicketState::Issued,
        })
    }

    /// Tickets with codes that are correctly signed but no longer valid, ordered by id. Reads only
    /// these tickets.
    pub fn dead_codes(&self) -> Vec<DeadCode> {
        let known = self.dead.iter().filter_map(|id| Some((id, self.issued(id)?.1)));
        known
            .map(|(ticket, known)| DeadCode {
                ticket,
                good_from: (!known.void).then_some(known.epoch),
            })
            .collect()
    }

    /// A ticket with its order.
    pub(crate) fn issued(&self, ticket: TicketId) -> Option<(&Order, &Ticket)> {
        let (order, ordinal) = order_of(ticket);
        let order = self.orders.get(&order)?;
        Some((order, order.tickets.get(usize::from(ordinal))?))
    }

    /// The current owner of a ticket.
    pub fn holder_of(&self, order: &Order, ticket: TicketId) -> UserId {
        self.book.holders.get(&ticket).map_or(order.user, |holder| holder.user)
    }

    /// The offer of a ticket, unless it has expired.
    pub(crate) fn live_offer(&self, ticket: TicketId, now: Timestamp) -> Option<&TicketOffer> {
        self.book.holders.get(&ticket)?.offer.as_deref().filter(|offer| offer.until > now)
    }
}
