//! Online and offline scans of tickets, and their statistics.
//!
//! A scan carries a nonce instead of an Idempotency-Key. The device draws it once and sends it with
//! each retry, also when it uploads its offline scans.

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, TicketId, UserId};
use boxoffice_ledger::model::gates::DateGate;
use boxoffice_ledger::model::tickets::{Direction, GATE_CHARS_MAX, ScanReason};
use boxoffice_ledger::seats::Conflict;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::backend::{
    Caller, Context, OfflineScan, ScanInput, ScanMethod, ScanReport, ScanView, Uploaded,
    WriteContext,
};
use crate::endpoint::extract::{Json, Linearizable, Paging, Path, number};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{COORDINATOR, EVENTS, GATE, Routes, SCAN};
use crate::http::check::{Check, Variant};
use crate::http::error::Code::{IdempotencyKeyReused, NotFound, TicketRefused, WrongState};
use crate::http::json;
use crate::http::json::{LINE, ListOut, Named, Rfc3339, Text};
use crate::route::booking::seat_map::{AreaOut, SeatOut};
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
            "The device generates a random `nonce` for each scan and repeats it in retries. A \
             retry gets the result of the first attempt.",
        )
        .request(
            json!({"code": "BX1...", "gate": "North 2", "nonce": "5f2c7c1e", "direction": "in"}),
        )
        .response(200, "The scan is accepted.")
        .written()
        .problems(&[NotFound, TicketRefused, WrongState]);
    routes
        .post("/event/{id}/scan/offline", GATE, SCAN, upload)
        .no_idempotency_key()
        .body_max(UPLOAD_BYTES_MAX)
        .summary("uploadScans", "Upload offline scans")
        .request(json!({
            "gate": "North 2",
            "scans": [{"code": "BX1...", "nonce": "5f2c7c1e", "at": "2031-05-01T19:02:11Z"}],
        }))
        .response(200, "One result for each scan, in order. Conflicts are recorded, too.")
        .written()
        .problems(&[IdempotencyKeyReused, TicketRefused, WrongState]);
    routes
        .get("/event/{id}/scan", COORDINATOR, EVENTS, report)
        .also_for_read_keys()
        .summary("getScanReport", "Retrieve the scan statistics of an event")
        .response(200, "The numbers of scans by gate, and a page of conflicts.")
        .read()
        .paged();
    routes
        .post("/event/{id}/scan/undo", GATE, SCAN, undo)
        .summary("undoScan", "Take back the entry of a ticket")
        .description(
            "The ticket admits again, also if it was scanned out since. Stewards must name their \
             gate. It is recorded in the audit trail.",
        )
        .request(json!({"ticket": "tkt_01jz3p7kq8v2c4m6n8r0t20000", "gate": "North 2"}))
        .response(204, "The entry no longer counts.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
}

async fn scan(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Json(body): Json<ScanBody>,
) -> JsonResult<ScanOut<'static>> {
    let mut check = Check::default();
    let scan = ScanInput {
        gate: check.line("/gate", &body.gate, GATE_CHARS_MAX),
        nonce: check.line("/nonce", &body.nonce, NONCE_BYTES_MAX),
        direction: check.variant("/direction", body.direction).unwrap_or(Direction::In),
        event: body.event.as_deref().and_then(|text| check.id::<EventId>("/event", text)),
        shown: shown(&mut check, "", body.code, body.ticket.as_deref()),
    };
    if body.ticket.is_some() && body.event.is_none() {
        check.add_problem("/event", "missing", "is required with ticket");
    }
    check.done()?;
    let done = app.backend.scan(cx, caller, scan).await?;
    Ok(JsonResponse::written(&done, ScanOut::new(&done.value)))
}

/// `pointer` is that of the scan.
fn shown(
    check: &mut Check,
    pointer: &str,
    code: Option<String>,
    ticket: Option<&str>,
) -> ScanMethod {
    if code.is_some() == ticket.is_some() {
        check.add_problem(
            format!("{pointer}/code"),
            "missing",
            "exactly one of code and ticket is required",
        );
    }
    let ticket = ticket.and_then(|text| check.id(&format!("{pointer}/ticket"), text));
    ticket.map_or_else(|| ScanMethod::Code(code.unwrap_or_default()), ScanMethod::Ticket)
}

async fn upload(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(event): Path<EventId>,
    Json(body): Json<OfflineBody>,
) -> JsonResult<ScanUploadOut> {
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
            direction: check
                .variant(&format!("/scans/{at}/direction"), scan.direction)
                .unwrap_or(Direction::In),
            shown: shown(&mut check, &format!("/scans/{at}"), scan.code, scan.ticket.as_deref()),
            is_refused: scan.refused.unwrap_or(false),
        });
    }
    check.done()?;
    let done = app.backend.upload_scans(cx, caller, event, gate, scans).await?;
    Ok(JsonResponse::written(&done, ScanUploadOut::new(&done.value)))
}

async fn report(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
    paging: Paging,
) -> JsonResult<ScanReportOut<'static>> {
    let from = paging.position(number)?.unwrap_or(0);
    let found = app.backend.scan_report(cx, caller, event, paging.limit, from).await?;
    let next = found.value.next.map(|next| next.to_string());
    Ok(JsonResponse::read(&found, ScanReportOut::new(event, &found.value))
        .next_page(&paging, next.as_deref()))
}

async fn undo(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<UndoBody>,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    let ticket = check.id("/ticket", &body.ticket).unwrap_or(TicketId(0));
    let gate = body.gate.map(|name| check.line("/gate", &name, GATE_CHARS_MAX));
    check.done()?;
    Ok(NoContent::written(&app.backend.undo_scan(write, event, ticket, gate).await?))
}

/// Body of `POST /event/{id}/scan/undo`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct UndoBody {
    #[schemars(with = "Text<TicketId>")]
    ticket: String,
    /// The request is refused unless the ticket was last scanned at this gate.
    #[schemars(length(max = GATE_CHARS_MAX), pattern(LINE))]
    gate: Option<String>,
}

/// Body of `POST /scan`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ScanBody {
    /// The code as it was read.
    code: Option<String>,
    /// Instead of `code`: a ticket from the door list. It is recorded as admitted by hand.
    #[schemars(with = "Option<Text<TicketId>>")]
    ticket: Option<String>,
    /// The gate's name.
    #[schemars(length(max = GATE_CHARS_MAX), pattern(LINE))]
    gate: String,
    /// A random text from the device that identifies this scan. A retry has the same one.
    #[schemars(length(max = NONCE_BYTES_MAX), pattern(LINE))]
    nonce: String,
    /// `in` (the default) or `out`.
    direction: Option<Variant<Direction>>,
    /// The event that the gate admits to. By default, it is the ticket's event. At the gate of a
    /// series, that must be one of the current dates.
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
    code: Option<String>,
    /// Instead of `code`: a ticket from the door list. It is recorded as admitted by hand.
    #[schemars(with = "Option<Text<TicketId>>")]
    ticket: Option<String>,
    /// A random text from the device that identifies this scan.
    #[schemars(length(max = NONCE_BYTES_MAX), pattern(LINE))]
    nonce: String,
    /// Time of the scan, by the device's clock.
    #[schemars(extend("format" = "date-time"))]
    at: String,
    /// `in` (the default) or `out`.
    direction: Option<Variant<Direction>>,
    /// Whether the gate refused the ticket. The scan then only counts in the gate's `refused`.
    refused: Option<bool>,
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
    /// Absent for the full price.
    #[serde(skip_serializing_if = "Option::is_none")]
    ticket_type: Option<&'a str>,
    /// What the steward should check for this type.
    #[serde(skip_serializing_if = "Option::is_none")]
    gate_note: Option<&'a str>,
    owner_initials: &'a str,
    /// The name on the ticket, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<&'a str>,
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
            ticket_type: scan.ticket_type.as_ref().map(|known| known.name.as_str()),
            gate_note: scan
                .ticket_type
                .as_ref()
                .map(|known| known.gate_note.as_str())
                .filter(|note| !note.is_empty()),
            owner_initials: &scan.initials,
            name: scan.name.as_deref(),
            entries: scan.entries,
            at: Rfc3339(scan.at),
        }
    }
}

/// The result of an upload.
#[derive(Serialize, JsonSchema)]
struct ScanUploadOut {
    #[schemars(extend("const" = "scan_upload"))]
    object: &'static str,
    recorded: usize,
    conflicts: usize,
    scans: Vec<Uploaded>,
}

impl ScanUploadOut {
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
struct ScanReportOut<'a> {
    #[schemars(extend("const" = "scan_report"))]
    object: &'static str,
    event: Text<EventId>,
    /// The number of tickets that are valid, or were admitted before they became void.
    issued: u32,
    admitted: u32,
    /// Tickets that entered and have not left. At an event of several days, only those that entered
    /// today.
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
    /// Entries that were taken back.
    undone: u32,
    /// The sections and areas that it admits at this event. Absent if it admits all.
    #[serde(skip_serializing_if = "Option::is_none")]
    sections: Option<&'a [String]>,
    /// Present if the event's series has a gate of this name.
    #[serde(skip_serializing_if = "Option::is_none")]
    series: Option<GateOfSeriesOut<'a>>,
}

/// The settings of a gate for all dates of a series.
#[derive(Serialize, JsonSchema)]
struct GateOfSeriesOut<'a> {
    key: &'a str,
    users: Vec<Text<UserId>>,
    /// Absent if it admits all sections and areas.
    #[serde(skip_serializing_if = "Option::is_none")]
    sections: Option<&'a [String]>,
    is_closed: bool,
}

impl<'a> GateCountOut<'a> {
    fn new(gate: &'a DateGate, key: Option<&'a str>) -> Self {
        let DateGate { own, series } = gate;
        Self {
            gate: &own.name,
            users: own.users.iter().copied().map(Text).collect(),
            is_closed: !gate.is_open(),
            ins: own.ins,
            out: own.outs,
            refused: own.refused,
            undone: own.undone,
            sections: gate.sections(),
            series: series.as_ref().zip(key).map(|(gate, key)| GateOfSeriesOut {
                key,
                users: gate.users.iter().copied().map(Text).collect(),
                sections: gate.sections.as_deref(),
                is_closed: gate.is_closed,
            }),
        }
    }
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

impl<'a> ScanReportOut<'a> {
    fn new(event: EventId, report: &'a ScanReport) -> Self {
        let gates = report.gates.iter();
        let gates = gates.map(|gate| GateCountOut::new(gate, report.series.as_deref()));
        let conflict = |(number, conflict): &(u32, Conflict)| ConflictOut {
            number: *number,
            ticket: conflict.ticket.map(Text),
            reason: Named(conflict.reason),
            direction: Named(conflict.direction),
            gate: report.gates.get(usize::from(conflict.gate)).map_or("", |gate| &*gate.own.name),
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
            conflicts: json::list(
                report.conflicts.iter().map(conflict).collect(),
                report.next.map(|next| next.to_string()),
            ),
        }
    }
}
