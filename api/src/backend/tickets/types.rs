//! Scans, gates and transfers of tickets, as values for the [`Backend`](crate::backend::Backend)
//! trait.

use std::sync::Arc;

use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::{EventId, TicketId, UserId};
use boxoffice_ledger::model::gates::{DateGate, Gate};
use boxoffice_ledger::model::ticket_types::TicketType;
use boxoffice_ledger::model::tickets::{Direction, ScanReason, TicketRecord};
use boxoffice_ledger::seats::{Conflict, DeadCode};
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;
use strum::{EnumString, VariantNames};

use crate::wire::{Named, Rfc3339, Text};

/// Whether an event is over, that is, whether it has ended and its doors have closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum When {
    Upcoming,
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
    /// A signed `.pkpass` file, for a phone's wallet.
    Wallet,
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

/// What a gate belongs to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GateOwner {
    Event(EventId),
    /// All dates of the series with this key.
    Series(String),
}

/// The account of a new gate link.
#[derive(Clone, Copy, Debug)]
pub struct Scanner {
    pub user: UserId,
    /// `None` for a series, which can get further dates.
    pub doors_close: Option<Timestamp>,
}

/// The gates of a series, and the dates that they can admit.
#[derive(Clone, Debug)]
pub struct SeriesGateView {
    pub gates: Arc<[Gate]>,
    /// In the order in which their doors open.
    pub dates: Vec<GateDate>,
    /// The dates that they admit now, or the one that they wait for.
    pub current: Vec<EventId>,
}

/// A date that the gates of a series can admit.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct GateDate {
    pub event: Text<EventId>,
    pub name: String,
    pub starts_at: Rfc3339,
    /// The IANA time zone of the venue.
    pub time_zone: String,
    pub doors_open_at: Rfc3339,
    pub doors_close_at: Rfc3339,
    /// The gates admit its tickets from `doors_open_at` until this time. It is before
    /// `doors_close_at` if the date has no end, and gives way to a later one.
    pub admits_until: Rfc3339,
}

/// A section or standing area, with the places that the codes of its tickets have.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct GateSection {
    pub name: String,
    /// The lowest place. That of a code is in its bytes 41 to 44, big-endian.
    pub first_place: u32,
    /// The number of consecutive places; 1 for an area.
    pub places: u32,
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
    /// The event that the gate admits to; `None` = the one that the code names. At the gate of a
    /// series, that must be a current date.
    pub event: Option<EventId>,
}

/// An accepted scan.
#[derive(Clone, Debug)]
pub struct ScanView {
    pub ticket: TicketRecord,
    pub ticket_type: Option<TicketType>,
    /// The initials of its owner, for the staff at the gate; empty if this node does not know them.
    pub initials: String,
    /// The name on the ticket, if it has one and its holder's group responds in time.
    pub name: Option<String>,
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
    /// Whether the gate refused the ticket.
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
    pub gates: Vec<DateGate>,
    pub sections: Vec<GateSection>,
    pub has_old_codes: bool,
    /// They have signed the old codes that are from another boxoffice.
    pub old_keys: Vec<TicketKey>,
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
    pub gates: Vec<DateGate>,
    /// The key of the event's series.
    pub series: Option<String>,
    /// Number of scans that offline gates accepted and should have refused.
    pub conflict_count: u32,
    /// A page of these scans with their numbers, oldest first.
    pub conflicts: Vec<(u32, Conflict)>,
    /// Number of the first one on the next page, if there is one.
    pub next: Option<u32>,
}
