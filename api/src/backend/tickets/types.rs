//! Scans, gates and transfers of tickets, as values for the [`Backend`](crate::backend::Backend)
//! trait.

use std::sync::Arc;

use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::{EventId, TicketId, UserId};
use boxoffice_ledger::model::ticket_types::TicketType;
use boxoffice_ledger::model::tickets::{Direction, ScanReason, TicketRecord};
use boxoffice_ledger::seats::{Conflict, DeadCode, Gate};
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;
use strum::{EnumString, VariantNames};

use crate::wire::{Named, Text};

/// Whether an event is over, that is, whether its doors have closed for good.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum When {
    /// The doors have not closed yet.
    Upcoming,
    /// The doors have closed.
    Past,
}

/// Selects tickets of a user.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TicketFilter {
    /// Only tickets of upcoming events, or of past ones.
    pub when: Option<When>,
    /// Only tickets of this event.
    pub event: Option<EventId>,
}

/// The format of a drawn ticket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TicketFormat {
    /// The code alone, for a screen.
    Svg,
    /// A page, for a printer.
    Pdf,
}

/// An offer of a ticket to another account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transfer {
    pub ticket: TicketId,
    /// The e-mail address that it is offered to.
    pub to: String,
    /// When the offer expires.
    pub until: Timestamp,
}

/// The input for a gate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GateInput {
    pub name: String,
    /// The accounts that may scan there, besides the coordinator.
    pub users: Vec<UserId>,
    /// Whether the gate is closed to all scans.
    pub is_closed: bool,
}

/// How a ticket was identified at a gate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScanMethod {
    /// Its code, as it was read.
    Code(String),
    /// Staff found it in the door list.
    Ticket(TicketId),
}

/// A scan at an online gate.
#[derive(Clone, Debug)]
pub struct ScanInput {
    pub shown: ScanMethod,
    pub gate: String,
    /// A random number from the device that identifies this scan.
    pub nonce: String,
    pub direction: Direction,
    /// The event that the gate admits to; `None` = the one that the code names.
    pub event: Option<EventId>,
}

/// An accepted scan.
#[derive(Clone, Debug)]
pub struct ScanView {
    pub ticket: TicketRecord,
    pub ticket_type: Option<TicketType>,
    /// The initials of its owner, for the staff at the gate; empty if this node does not know them.
    pub initials: String,
    pub direction: Direction,
    /// How often the ticket has admitted so far.
    pub entries: u32,
    pub at: Timestamp,
}

/// A scan that a gate made while it was offline.
#[derive(Clone, Debug)]
pub struct OfflineScan {
    pub shown: ScanMethod,
    /// A random number from the device that identifies this scan.
    pub nonce: String,
    /// Time of the scan, by the device's clock.
    pub at: Timestamp,
    pub direction: Direction,
    /// Whether the gate refused the ticket as used.
    pub is_refused: bool,
}

// The result of an uploaded scan. With a `conflict`, it should have been refused, and is recorded
// all the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "UploadedScan")]
pub struct Uploaded {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ticket: Option<Text<TicketId>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub conflict: Option<Named<ScanReason>>,
}

/// A key that signs ticket codes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TicketKey {
    /// Its number in the codes, as eight hexadecimal digits.
    pub id: String,
    /// The public key (Ed25519).
    pub public: [u8; 32],
}

/// Everything that a gate needs to work offline.
#[derive(Clone, Debug)]
pub struct GateView {
    /// The IANA time zone of the venue.
    pub time_zone: String,
    /// The number of valid tickets.
    pub issued: u32,
    /// The number of tickets that were ever admitted.
    pub admitted: u32,
    pub event: Arc<Event>,
    /// Codes that no longer admit although their signature is valid, ordered by ticket.
    pub dead: Vec<DeadCode>,
    /// A restore may have lost tickets that were ordered before this time.
    pub restored_at: Option<Timestamp>,
}

/// Statistics of an event's gates.
#[derive(Clone, Debug)]
pub struct ScanReport {
    /// Tickets that are not void.
    pub issued: u32,
    /// Tickets that have admitted at least once.
    pub admitted: u32,
    /// Tickets whose bearer is inside.
    pub inside: u32,
    pub gates: Vec<Gate>,
    /// Number of scans that offline gates accepted and should have refused.
    pub conflict_count: u32,
    /// A page of these scans with their numbers, oldest first.
    pub conflicts: Vec<(u32, Conflict)>,
    /// Number of the first one on the next page, if there is one.
    pub next: Option<u32>,
}
