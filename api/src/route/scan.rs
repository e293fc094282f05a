//! Gates: online and offline scans of tickets, and the coordinator's view of them.
//!
//! A scan carries a nonce instead of an Idempotency-Key. The device draws it once and sends it with each retry, also when it uploads
//! its offline scans.

use std::sync::Arc;

use axum::http::StatusCode;
use boxoffice_ledger::ids::{EventId, UserId};
use boxoffice_ledger::tickets::{Direction, GATE_BYTES_MAX, GATE_USERS_MAX, TicketState};

use super::{Outcome, linked, tagged};
use crate::backend::{Freshness, GateInput, OfflineScan, ScanInput};
use crate::call::Call;
use crate::check::Check;
use crate::edge::Edge;
use crate::error::HttpProblem;
use crate::headers;
use crate::json::{
    self, EventTicketOut, GateBody, GateOut, NONCE_BYTES_MAX, OfflineBody, ReportOut, SCANS_MAX, ScanBody, ScanOut, UploadedOut,
};

/// Largest upload, in bytes.
pub const UPLOAD_BYTES_MAX: usize = 512 * 1024;

/// `POST /scan`
pub async fn scan(edge: Arc<Edge>, call: Call) -> Outcome {
    let caller = call.user()?;
    let body: ScanBody = json::parse(&call.body)?;
    let mut check = Check::default();
    let scan = ScanInput {
        gate: check.line("/gate", &body.gate, GATE_BYTES_MAX),
        nonce: check.line("/nonce", &body.nonce, NONCE_BYTES_MAX),
        direction: direction(&mut check, "/direction", body.direction.as_deref()),
        event: body.event.as_deref().and_then(|text| check.id::<EventId>("/event", text)),
        code: body.code,
    };
    check.done()?;
    let done = edge.backend.scan(call.context(), caller, scan).await?;
    Ok(json::written(StatusCode::OK, &done, &ScanOut::new(&done.value)))
}

fn direction(check: &mut Check, pointer: &str, name: Option<&str>) -> Direction {
    name.map_or(Ok(Direction::In), str::parse).unwrap_or_else(|_| {
        check.wrong(pointer, "invalid", "must be in or out");
        Direction::In
    })
}

/// `POST /event/{id}/scan/offline`
pub async fn upload(edge: Arc<Edge>, call: Call) -> Outcome {
    let caller = call.user()?;
    let event: EventId = call.id("id", "event")?;
    let body: OfflineBody = json::parse(&call.body)?;
    let mut check = Check::default();
    let gate = check.line("/gate", &body.gate, GATE_BYTES_MAX);
    if body.scans.is_empty() || body.scans.len() > SCANS_MAX {
        check.wrong("/scans", "out_of_range", format!("must contain 1 to {SCANS_MAX} scans"));
    }
    let mut scans = Vec::with_capacity(body.scans.len().min(SCANS_MAX));
    for (at, scan) in body.scans.into_iter().take(SCANS_MAX).enumerate() {
        scans.push(OfflineScan {
            nonce: check.line(&format!("/scans/{at}/nonce"), &scan.nonce, NONCE_BYTES_MAX),
            at: check.moment(&format!("/scans/{at}/at"), &scan.at),
            direction: direction(&mut check, &format!("/scans/{at}/direction"), scan.direction.as_deref()),
            code: scan.code,
        });
    }
    check.done()?;
    let done = edge.backend.upload_scans(call.context(), caller, event, gate, scans).await?;
    Ok(json::written(StatusCode::OK, &done, &UploadedOut::new(&done.value)))
}

/// `POST /event/{id}/gate`
pub async fn set_gate(edge: Arc<Edge>, call: Call) -> Outcome {
    let body: GateBody = json::parse(&call.body)?;
    let mut check = Check::default();
    let users = body.users.unwrap_or_default();
    if users.len() > GATE_USERS_MAX {
        check.wrong("/users", "too_many", format!("must contain at most {GATE_USERS_MAX} accounts"));
    }
    let ids = users.iter().take(GATE_USERS_MAX).enumerate();
    let users = ids.filter_map(|(at, text)| check.id::<UserId>(&format!("/users/{at}"), text)).collect();
    let gate = GateInput { name: check.line("/name", &body.name, GATE_BYTES_MAX), users, is_closed: false };
    check.done()?;
    put_gate(&edge, &call, gate).await
}

/// `DELETE /event/{id}/gate/{name}`
pub async fn close_gate(edge: Arc<Edge>, call: Call) -> Outcome {
    let gate = GateInput { name: call.param("name").to_owned(), users: Vec::new(), is_closed: true };
    put_gate(&edge, &call, gate).await
}

async fn put_gate(edge: &Edge, call: &Call, gate: GateInput) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let done = edge.backend.set_gate(call.context(), call.user()?, call.write()?, event, gate).await?;
    Ok(json::done(&done))
}

/// `GET /event/{id}/gate`
pub async fn gate(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let found = edge.backend.gate(call.fresh(Freshness::Local), call.user()?, event).await?;
    let out = GateOut::new(&found.value, &edge.backend.ticket_keys());
    let bytes = serde_json::to_vec(&out).unwrap_or_default();
    let tag = format!("\"{}\"", &blake3::hash(&bytes).to_hex()[..16]);
    let mut response = json::answer_bytes(StatusCode::OK, bytes.into());
    headers::set_read(response.headers_mut(), found.revision, found.age_ms);
    Ok(tagged(&call, response, &tag))
}

/// `GET /event/{id}/scan`
pub async fn report(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let (limit, cursor) = call.page()?;
    let from = match cursor.map(str::parse) {
        None => 0,
        Some(Ok(from)) => from,
        Some(Err(_)) => return Err(HttpProblem::field("?cursor", "invalid", "must be the next_cursor of the previous page")),
    };
    let found = edge.backend.scan_report(call.fresh(Freshness::Linearizable), call.user()?, event, limit, from).await?;
    let mut response = json::read(&found, &ReportOut::new(event, &found.value));
    linked(&call, &mut response, found.value.next.map(|next| next.to_string()).as_deref());
    Ok(response)
}

/// `GET /event/{id}/ticket`
pub async fn tickets(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let (limit, cursor) = call.page()?;
    let state = match call.asked("state").map(str::parse) {
        None => None,
        Some(Ok(state)) if state != TicketState::Transferred => Some(state),
        Some(_) => return Err(HttpProblem::field("?state", "invalid", "must be issued, offered, checked_in, checked_out or void")),
    };
    let found = edge.backend.event_tickets(call.fresh(Freshness::Linearizable), call.user()?, event, state, limit, cursor).await?;
    let list = json::list(found.value.items.iter().map(EventTicketOut::new).collect(), found.value.next.clone());
    let mut response = json::read(&found, &list);
    linked(&call, &mut response, list.next_cursor());
    Ok(response)
}
