//! Online and offline scans of tickets, and their statistics.
//!
//! A scan carries a nonce instead of an Idempotency-Key. The device draws it once and sends it with each retry, also when it uploads
//! its offline scans.

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, TicketId, UserId};
use boxoffice_ledger::seats::Conflict;
use boxoffice_ledger::tickets::{Direction, GATE_CHARS_MAX, LastScan, ScanReason, TicketState};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::seat::{AreaOut, SeatOut};
use crate::backend::{Caller, Context, EventTicket, OfflineScan, ScanInput, ScanReport, ScanView, Uploaded};
use crate::check::Check;
use crate::endpoint::{COORDINATOR, EVENTS, GATE, Routes, SCAN};
use crate::error::Code::{IdempotencyKeyReused, NotFound, TicketRefused, WrongState};
use crate::error::HttpProblem;
use crate::extract::{Json, Linearizable, Paging, Path, Query, number};
use crate::json;
use crate::json::{LINE, ListOut, Named, Rfc3339, Text};
use crate::response::{JsonResponse, JsonResult};
use crate::state::App;

/// Largest upload, in bytes.
pub const UPLOAD_BYTES_MAX: usize = 512 * 1024;
/// Most scans in one upload.
const SCANS_MAX: usize = 500;
/// Longest identifier of a scan, in bytes.
const NONCE_BYTES_MAX: usize = 64;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/scan", GATE, SCAN, scan)
        .no_idempotency_key()
        .summary("scanTicket", "Scan a ticket")
        .description(
            "The device generates a random `nonce` for each scan and repeats it in retries. A retry gets the result of the first attempt.",
        )
        .request(json!({"code": "BX1...", "gate": "North 2", "nonce": "5f2c7c1e", "direction": "in"}))
        .response(200, "The scan is accepted.")
        .written()
        .problems(&[NotFound, TicketRefused, WrongState]);
    routes
        .post("/event/{id}/scan/offline", GATE, SCAN, upload)
        .no_idempotency_key()
        .body_max(UPLOAD_BYTES_MAX)
        .summary("uploadScans", "Upload offline scans")
        .request(json!({"gate": "North 2", "scans": [{"code": "BX1...", "nonce": "5f2c7c1e", "at": "2031-05-01T19:02:11Z"}]}))
        .response(200, "One result for each scan, in order. Conflicts are recorded, too.")
        .written()
        .problems(&[IdempotencyKeyReused, TicketRefused, WrongState]);
    routes
        .get("/event/{id}/scan", COORDINATOR, EVENTS, report)
        .summary("getScanReport", "Retrieve the scan statistics of an event")
        .response(200, "The numbers of scans by gate, and a page of conflicts.")
        .read()
        .paged();
    routes
        .get("/event/{id}/ticket", COORDINATOR, EVENTS, tickets)
        .summary("listEventTickets", "List the tickets of an event")
        .response(200, "A page of tickets, with their last scan.")
        .read()
        .paged();
}

async fn scan(State(app): State<App>, cx: Context, caller: Caller, Json(body): Json<ScanBody>) -> JsonResult<ScanOut<'static>> {
    let mut check = Check::default();
    let scan = ScanInput {
        gate: check.line("/gate", &body.gate, GATE_CHARS_MAX),
        nonce: check.line("/nonce", &body.nonce, NONCE_BYTES_MAX),
        direction: direction(&mut check, "/direction", body.direction.as_deref()),
        event: body.event.as_deref().and_then(|text| check.id::<EventId>("/event", text)),
        code: body.code,
    };
    check.done()?;
    let done = app.backend.scan(cx, caller, scan).await?;
    Ok(JsonResponse::written(&done, ScanOut::new(&done.value)))
}

fn direction(check: &mut Check, pointer: &str, name: Option<&str>) -> Direction {
    name.map_or(Ok(Direction::In), str::parse).unwrap_or_else(|_| {
        check.add_problem(pointer, "invalid", "must be in or out");
        Direction::In
    })
}

async fn upload(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(event): Path<EventId>,
    Json(body): Json<OfflineBody>,
) -> JsonResult<UploadedOut> {
    let mut check = Check::default();
    let gate = check.line("/gate", &body.gate, GATE_CHARS_MAX);
    if body.scans.is_empty() || body.scans.len() > SCANS_MAX {
        check.add_problem("/scans", "out_of_range", format!("must contain 1 to {SCANS_MAX} scans"));
    }
    let mut scans = Vec::with_capacity(body.scans.len().min(SCANS_MAX));
    for (at, scan) in body.scans.into_iter().take(SCANS_MAX).enumerate() {
        scans.push(OfflineScan {
            nonce: check.line(&format!("/scans/{at}/nonce"), &scan.nonce, NONCE_BYTES_MAX),
            at: check.timestamp(&format!("/scans/{at}/at"), &scan.at),
            direction: direction(&mut check, &format!("/scans/{at}/direction"), scan.direction.as_deref()),
            code: scan.code,
        });
    }
    check.done()?;
    let done = app.backend.upload_scans(cx, caller, event, gate, scans).await?;
    Ok(JsonResponse::written(&done, UploadedOut::new(&done.value)))
}

async fn report(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
    paging: Paging,
) -> JsonResult<ReportOut<'static>> {
    let from = paging.position(number)?.unwrap_or(0);
    let found = app.backend.scan_report(cx, caller, event, paging.limit, from).await?;
    let next = found.value.next.map(|next| next.to_string());
    Ok(JsonResponse::read(&found, ReportOut::new(event, &found.value)).next_page(&paging, next.as_deref()))
}

#[derive(Deserialize, JsonSchema)]
struct StateQuery {
    /// Only return tickets in this state.
    #[schemars(extend("enum" = ["issued", "offered", "checked_in", "checked_out", "void"]))]
    state: Option<String>,
}

async fn tickets(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
    paging: Paging,
    Query(query): Query<StateQuery>,
) -> JsonResult<ListOut<EventTicketOut<'static>>> {
    let invalid = || HttpProblem::field("?state", "invalid", "must be issued, offered, checked_in, checked_out or void");
    let is_listed = |state: &TicketState| !matches!(state, TicketState::Transferred | TicketState::Past);
    let state = query.state.map(|name| name.parse().ok().filter(is_listed).ok_or_else(invalid)).transpose()?;
    let found = app.backend.event_tickets(cx, caller, event, state, paging.limit, paging.cursor()).await?;
    Ok(JsonResponse::page(&found, &paging, EventTicketOut::new))
}

/// Body of `POST /scan`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ScanBody {
    /// The code as it was read.
    code: String,
    /// The gate's name.
    #[schemars(length(max = GATE_CHARS_MAX), pattern(LINE))]
    gate: String,
    /// A random text from the device that identifies this scan. A retry has the same one.
    #[schemars(length(max = NONCE_BYTES_MAX), pattern(LINE))]
    nonce: String,
    /// `in` (the default) or `out`.
    #[schemars(with = "Option<Named<Direction>>")]
    direction: Option<String>,
    /// The event that the gate admits to.
    #[schemars(with = "Option<Text<EventId>>")]
    event: Option<String>,
}

/// Body of `POST /event/{id}/scan/offline`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct OfflineBody {
    /// The gate's name.
    #[schemars(length(max = GATE_CHARS_MAX), pattern(LINE))]
    gate: String,
    /// The scans of the gate, in order.
    #[schemars(length(min = 1, max = SCANS_MAX))]
    scans: Vec<OfflineScanBody>,
}

/// A scan that a gate made while it was offline.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct OfflineScanBody {
    /// The code as it was read.
    code: String,
    /// A random text from the device that identifies this scan.
    #[schemars(length(max = NONCE_BYTES_MAX), pattern(LINE))]
    nonce: String,
    /// Time of the scan, by the device's clock.
    #[schemars(extend("format" = "date-time"))]
    at: String,
    /// `in` (the default) or `out`.
    #[schemars(with = "Option<Named<Direction>>")]
    direction: Option<String>,
}

/// An accepted scan.
#[derive(Serialize, JsonSchema)]
struct ScanOut<'a> {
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
    fn new(scan: &'a ScanView) -> Self {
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
struct UploadedOut {
    #[schemars(extend("const" = "scan_upload"))]
    object: &'static str,
    recorded: usize,
    conflicts: usize,
    scans: Vec<Uploaded>,
}

impl UploadedOut {
    /// One result for each scan, in the order of the upload.
    fn new(scans: &[Uploaded]) -> Self {
        Self {
            object: "scan_upload",
            recorded: scans.len(),
            conflicts: scans.iter().filter(|scan| scan.conflict.is_some()).count(),
            scans: scans.to_vec(),
        }
    }
}

/// The scan statistics of an event.
#[derive(Serialize, JsonSchema)]
struct ReportOut<'a> {
    #[schemars(extend("const" = "scan_report"))]
    object: &'static str,
    event: Text<EventId>,
    issued: u32,
    admitted: u32,
    inside: u32,
    gates: Vec<GateCountOut<'a>>,
    conflict_count: u32,
    conflicts: ListOut<ConflictOut<'a>>,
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
    fn new(event: EventId, report: &'a ScanReport) -> Self {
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
            conflicts: json::list(report.conflicts.iter().map(conflict).collect(), report.next.map(|next| next.to_string())),
        }
    }
}

/// A ticket in the list of its event's coordinator.
#[derive(Serialize, JsonSchema)]
struct EventTicketOut<'a> {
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
    fn new(view: &'a EventTicket) -> Self {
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
