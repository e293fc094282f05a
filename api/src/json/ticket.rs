//! Bodies and answers about scans, gates and transfers of tickets.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use boxoffice_ledger::ids::{EventId, TicketId, UserId};
use boxoffice_ledger::seats::{Conflict, DeadCode};
use boxoffice_ledger::tickets::{Direction, GATE_BYTES_MAX, GATE_USERS_MAX, LastScan, ScanReason, TicketState};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::request::LINE;
use super::{AreaOut, EntryOut, Named, Rfc3339, SeatOut, Text};
use crate::backend::{EventTicket, GateView, Revision, ScanReport, ScanView, TicketKey, Transfer, Uploaded};

/// Most scans in one upload.
pub const SCANS_MAX: usize = 500;
/// Longest identifier of a scan, in bytes.
pub const NONCE_BYTES_MAX: usize = 64;

/// Body of `POST /user/ticket/{id}/transfer`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TransferBody {
    /// E-mail address of the new owner.
    #[schemars(email, length(max = 254))]
    pub to: String,
}

/// Body of `POST /scan`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ScanBody {
    /// The code as it was read.
    pub code: String,
    /// The gate's name.
    #[schemars(length(max = GATE_BYTES_MAX), pattern(LINE))]
    pub gate: String,
    /// A random text from the device that identifies this scan. A retry has the same one.
    #[schemars(length(max = NONCE_BYTES_MAX), pattern(LINE))]
    pub nonce: String,
    /// `in` (the default) or `out`.
    #[schemars(with = "Option<Named<Direction>>")]
    pub direction: Option<String>,
    /// The event that the gate admits to.
    #[schemars(with = "Option<Text<EventId>>")]
    pub event: Option<String>,
}

/// Body of `POST /event/{id}/scan/offline`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OfflineBody {
    /// The gate's name.
    #[schemars(length(max = GATE_BYTES_MAX), pattern(LINE))]
    pub gate: String,
    /// The scans of the gate, in order.
    #[schemars(length(min = 1, max = SCANS_MAX))]
    pub scans: Vec<OfflineScanBody>,
}

/// A scan that a gate made while it was offline.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OfflineScanBody {
    /// The code as it was read.
    pub code: String,
    /// A random text from the device that identifies this scan.
    #[schemars(length(max = NONCE_BYTES_MAX), pattern(LINE))]
    pub nonce: String,
    /// Time of the scan, by the device's clock.
    #[schemars(extend("format" = "date-time"))]
    pub at: String,
    /// `in` (the default) or `out`.
    #[schemars(with = "Option<Named<Direction>>")]
    pub direction: Option<String>,
}

/// An offer of a ticket.
#[derive(Serialize, JsonSchema)]
pub struct TransferOut<'a> {
    #[schemars(extend("const" = "transfer"))]
    object: &'static str,
    ticket: Text<TicketId>,
    #[schemars(extend("const" = "pending"))]
    state: &'static str,
    to: &'a str,
    expires_at: Rfc3339,
    revision: Text<Revision>,
}

impl<'a> TransferOut<'a> {
    pub fn new(transfer: &'a Transfer, revision: Revision) -> Self {
        let (ticket, expires_at) = (Text(transfer.ticket), Rfc3339(transfer.until));
        Self { object: "transfer", ticket, state: "pending", to: &transfer.to, expires_at, revision: Text(revision) }
    }
}

/// An accepted scan.
#[derive(Serialize, JsonSchema)]
pub struct ScanOut<'a> {
    #[schemars(extend("const" = "scan"))]
    object: &'static str,
    #[schemars(extend("const" = "admitted"))]
    result: &'static str,
    direction: Named<Direction>,
    ticket: Text<TicketId>,
    event: Text<EventId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    seat: Option<SeatOut<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    area: Option<AreaOut<'a>>,
    owner_initials: &'a str,
    entries: u32,
    at: Rfc3339,
}

impl<'a> ScanOut<'a> {
    pub fn new(scan: &'a ScanView) -> Self {
        Self {
            object: "scan",
            result: "admitted",
            direction: Named(scan.direction),
            ticket: Text(scan.ticket.id),
            event: Text(scan.ticket.event),
            seat: SeatOut::of_ticket(&scan.ticket),
            area: AreaOut::of_ticket(&scan.ticket),
            owner_initials: &scan.initials,
            entries: scan.entries,
            at: Rfc3339(scan.at),
        }
    }
}

/// The result of an upload.
#[derive(Serialize, JsonSchema)]
pub struct UploadedOut {
    #[schemars(extend("const" = "scan_upload"))]
    object: &'static str,
    recorded: usize,
    conflicts: usize,
    scans: Vec<Uploaded>,
}

impl UploadedOut {
    /// One result for each scan, in the order of the upload.
    pub fn new(scans: &[Uploaded]) -> Self {
        Self {
            object: "scan_upload",
            recorded: scans.len(),
            conflicts: scans.iter().filter(|scan| scan.conflict.is_some()).count(),
            scans: scans.to_vec(),
        }
    }
}

/// The public keys that verify ticket codes: a JWK set (RFC 8037).
#[derive(Serialize, JsonSchema)]
pub struct KeysOut {
    keys: Vec<JwkOut>,
}

#[derive(Serialize, JsonSchema)]
pub(super) struct JwkOut {
    kty: &'static str,
    crv: &'static str,
    alg: &'static str,
    #[serde(rename = "use")]
    usage: &'static str,
    kid: String,
    x: String,
}

impl KeysOut {
    pub fn new(keys: &[TicketKey]) -> Self {
        Self { keys: key_list(keys) }
    }
}

fn key_list(keys: &[TicketKey]) -> Vec<JwkOut> {
    let key = |key: &TicketKey| JwkOut {
        kty: "OKP",
        crv: "Ed25519",
        alg: "EdDSA",
        usage: "sig",
        kid: key.id.clone(),
        x: BASE64_URL_SAFE_NO_PAD.encode(key.public),
    };
    keys.iter().map(key).collect()
}

/// Body of `POST /event/{id}/gate`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct GateBody {
    /// The gate's name. If the gate exists, its accounts are replaced.
    #[schemars(length(max = GATE_BYTES_MAX))]
    pub name: String,
    /// Accounts that may scan there, besides the event's coordinator.
    #[schemars(with = "Option<Vec<Text<UserId>>>", length(max = GATE_USERS_MAX))]
    pub users: Option<Vec<String>>,
}

/// The data for offline scans at a gate. Its age is in the header `Boxoffice-Age-Ms`.
#[derive(Serialize, JsonSchema)]
pub struct GateOut<'a> {
    #[schemars(extend("const" = "gate"))]
    object: &'static str,
    event: Text<EventId>,
    name: &'a str,
    entry: EntryOut,
    keys: Vec<JwkOut>,
    /// `[ticket, first valid epoch]`, with null for a void ticket. Ordered by ticket.
    revoked: Vec<(Text<TicketId>, Option<u32>)>,
}

impl<'a> GateOut<'a> {
    pub fn new(gate: &'a GateView, keys: &[TicketKey]) -> Self {
        Self {
            object: "gate",
            event: Text(gate.event.id),
            name: &gate.event.name,
            entry: EntryOut::new(&gate.event.terms.entry, gate.event.starts_at),
            keys: key_list(keys),
            revoked: gate.dead.iter().map(|dead: &DeadCode| (Text(dead.ticket), dead.good_from)).collect(),
        }
    }
}

/// The scan statistics of an event.
#[derive(Serialize, JsonSchema)]
pub struct ReportOut<'a> {
    #[schemars(extend("const" = "scan_report"))]
    object: &'static str,
    event: Text<EventId>,
    issued: u32,
    admitted: u32,
    inside: u32,
    gates: Vec<GateCountOut<'a>>,
    conflict_count: u32,
    conflicts: super::ListOut<ConflictOut<'a>>,
}

#[derive(Serialize, JsonSchema)]
struct GateCountOut<'a> {
    gate: &'a str,
    /// Accounts that may scan there, besides the coordinator.
    users: Vec<Text<UserId>>,
    is_closed: bool,
    #[serde(rename = "in")]
    ins: u32,
    out: u32,
    refused: u32,
}

#[derive(Serialize, JsonSchema)]
struct ConflictOut<'a> {
    number: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    ticket: Option<Text<TicketId>>,
    reason: Named<ScanReason>,
    direction: Named<Direction>,
    gate: &'a str,
    at: Rfc3339,
    recorded_at: Rfc3339,
}

impl<'a> ReportOut<'a> {
    pub fn new(event: EventId, report: &'a ScanReport) -> Self {
        let gates = report.gates.iter();
        let gates = gates.map(|gate| GateCountOut {
            gate: &gate.name,
            users: gate.users.iter().copied().map(Text).collect(),
            is_closed: gate.is_closed,
            ins: gate.ins,
            out: gate.outs,
            refused: gate.refused,
        });
        let conflict = |(number, conflict): &(u32, Conflict)| ConflictOut {
            number: *number,
            ticket: conflict.ticket.map(Text),
            reason: Named(conflict.reason),
            direction: Named(conflict.direction),
            gate: report.gates.get(usize::from(conflict.gate)).map_or("", |gate| &*gate.name),
            at: Rfc3339(conflict.at),
            recorded_at: Rfc3339(conflict.recorded_at),
        };
        Self {
            object: "scan_report",
            event: Text(event),
            issued: report.issued,
            admitted: report.admitted,
            inside: report.inside,
            gates: gates.collect(),
            conflict_count: report.conflict_count,
            conflicts: super::list(report.conflicts.iter().map(conflict).collect(), report.next.map(|next| next.to_string())),
        }
    }
}

/// A ticket in the list of its event's coordinator.
#[derive(Serialize, JsonSchema)]
pub struct EventTicketOut<'a> {
    #[schemars(extend("const" = "ticket"))]
    object: &'static str,
    id: Text<TicketId>,
    state: Named<TicketState>,
    owner: Text<UserId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    seat: Option<SeatOut<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    area: Option<AreaOut<'a>>,
    epoch: u32,
    issued_at: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    last_scan: Option<LastScanOut<'a>>,
}

#[derive(Serialize, JsonSchema)]
struct LastScanOut<'a> {
    at: Rfc3339,
    gate: &'a str,
}

impl<'a> EventTicketOut<'a> {
    pub fn new(view: &'a EventTicket) -> Self {
        let ticket = &view.ticket;
        Self {
            object: "ticket",
            id: Text(ticket.id),
            state: Named(view.state),
            owner: Text(ticket.user),
            seat: SeatOut::of_ticket(ticket),
            area: AreaOut::of_ticket(ticket),
            epoch: ticket.epoch,
            issued_at: Rfc3339(ticket.issued_at),
            last_scan: view.scanned.as_ref().map(|scan: &LastScan| LastScanOut { at: Rfc3339(scan.at), gate: &scan.gate }),
        }
    }
}
