//! Queues, for the staff of an event.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::http::StatusCode;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::{QUEUE_BEACON_BYTES_MAX, QUEUE_SESSION_RANGE, QUEUE_SPREAD_MAX, REASON_BYTES_MAX};
use boxoffice_ledger::queue::{Identity, QueueAction, QueueTerms};
use boxoffice_ledger::time::Millis;

use super::Outcome;
use crate::backend::Freshness;
use crate::call::Call;
use crate::check::Check;
use crate::edge::Edge;
use crate::error::HttpProblem;
use crate::headers;
use crate::json::{self, BeaconBody, BypassBody, QueueBody, QueueDrawOut, QueueReasonBody, QueueStatusOut};
use crate::pass::Subject;
use crate::route::user;

/// The default length of a session, in seconds.
const SESSION_S: u64 = 600;

/// The default time after the opening within which all pages ask for their turn, in seconds.
const SPREAD_S: u64 = 30;

/// `POST /event/{id}/queue/create`
pub async fn create(edge: Arc<Edge>, call: Call) -> Outcome {
    let (caller, request) = (call.user()?, call.write()?);
    let event: EventId = call.id("id", "event")?;
    let terms = terms(&json::parse(&call.body)?)?;
    let done = edge.backend.create_queue(call.context(), caller, request, event, terms).await?;
    let mut response = json::written(StatusCode::CREATED, &done, &QueueDrawOut::new(event, &done.value));
    headers::set_location(&mut response, &format!("/event/{event}/queue"));
    Ok(response)
}

fn terms(body: &QueueBody) -> Result<QueueTerms, HttpProblem> {
    let mut check = Check::default();
    let closes_at = check.moment("/closes_at", &body.closes_at);
    let opened_before = body.opened_before.as_ref().map(|text| check.moment("/opened_before", text));
    let mut identities = BTreeSet::new();
    for (at, name) in body.identities.iter().flatten().enumerate() {
        match name.parse() {
            Ok(identity) => drop(identities.insert(identity)),
            Err(_) => check.wrong(format!("/identities/{at}"), "invalid", "must be account, mail, work or partner"),
        }
    }
    match &body.identities {
        None => identities.extend([Identity::Account, Identity::Mail]),
        Some(names) if names.is_empty() => check.wrong("/identities", "empty", "must contain at least one"),
        Some(_) => {}
    }
    check.range("/active_max", body.active_max.into(), 1, u32::MAX.into());
    check.range("/rate_max", body.rate_max.into(), 1, u32::MAX.into());
    let (session_s, spread_s) = (body.session_s.unwrap_or(SESSION_S), body.spread_s.unwrap_or(SPREAD_S));
    let (shortest, longest) = QUEUE_SESSION_RANGE;
    check.range("/session_s", session_s, shortest.0 / 1000, longest.0 / 1000);
    check.range("/spread_s", spread_s, 0, QUEUE_SPREAD_MAX.0 / 1000);
    let beacon = body.beacon.as_ref().map(|name| check.line("/beacon", name, QUEUE_BEACON_BYTES_MAX));
    check.done()?;
    let (session, spread) = (Millis::from_secs(session_s), Millis::from_secs(spread_s));
    let (active_max, rate_max, identities) = (body.active_max, body.rate_max, identities.into_iter().collect());
    Ok(QueueTerms { closes_at, identities, opened_before, active_max, rate_max, session, spread, beacon })
}

/// `POST /event/{id}/queue/pause`
pub async fn pause(edge: Arc<Edge>, call: Call) -> Outcome {
    control(edge, call, QueueAction::Pause).await
}

/// `POST /event/{id}/queue/resume`
pub async fn resume(edge: Arc<Edge>, call: Call) -> Outcome {
    control(edge, call, QueueAction::Resume).await
}

/// `POST /event/{id}/queue/drain`
pub async fn drain(edge: Arc<Edge>, call: Call) -> Outcome {
    control(edge, call, QueueAction::Drain).await
}

async fn control(edge: Arc<Edge>, call: Call, action: QueueAction) -> Outcome {
    let (caller, request) = (call.user()?, call.write()?);
    let event: EventId = call.id("id", "event")?;
    let body: QueueReasonBody = json::parse(&call.body)?;
    let mut check = Check::default();
    let reason = check.line("/reason", &body.reason, REASON_BYTES_MAX);
    check.done()?;
    let done = edge.backend.control_queue(call.context(), caller, request, event, action, reason).await?;
    Ok(json::done(&done))
}

/// `POST /event/{id}/queue/bypass`: lets a person enter without waiting, and mails them the code for their pass.
pub async fn bypass(edge: Arc<Edge>, call: Call) -> Outcome {
    let (caller, request) = (call.user()?, call.write()?);
    let event: EventId = call.id("id", "event")?;
    let body: BypassBody = json::parse(&call.body)?;
    let mut check = Check::default();
    let email = user::email_field(&mut check, &body.email);
    let reason = check.line("/reason", &body.reason, REASON_BYTES_MAX);
    check.done()?;
    let action = QueueAction::Bypass(edge.passes.person(event, Subject::Email(&email)));
    let done = edge.backend.control_queue(call.context(), caller, request, event, action, reason).await?;
    let code = edge.passes.code(event, &email);
    edge.backend.mail_queue_code(event, email, code)?;
    Ok(json::done(&done))
}

/// `POST /event/{id}/queue/beacon`: performs the draw with the value of the public beacon.
pub async fn beacon(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let body: BeaconBody = json::parse(&call.body)?;
    let mut check = Check::default();
    let value = check.line("/value", &body.value, QUEUE_BEACON_BYTES_MAX);
    check.done()?;
    let done = edge.backend.draw_with_beacon(call.context(), call.user()?, event, value).await?;
    Ok(json::done(&done))
}

/// `GET /event/{id}/queue/status`
pub async fn status(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let found = edge.backend.queue_status(call.fresh(Freshness::Local), call.user()?, event).await?;
    Ok(json::read(&found, &QueueStatusOut::new(event, &found.value, edge.passes.partner_key(event))))
}
