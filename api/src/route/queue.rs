//! Queues, for people who wait and for everyone who verifies a draw. The routes for staff are in `queue_control`.

use std::sync::Arc;

use axum::body::Body;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Response, StatusCode, header};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::merkle::Hash;
use boxoffice_ledger::queue::Identity;

use super::{Outcome, cacheable, linked};
use crate::backend::{DrawView, Failure, Freshness, QueuePlace};
use crate::call::{self, Call};
use crate::check::{Check, mailbox};
use crate::edge::Edge;
use crate::error::{Code, HttpProblem};
use crate::json::{
    self, PARTNER_NAME_BYTES_MAX, QueueCodeOut, QueueDrawOut, QueueEntryOut, QueueOut, QueuePassBody, QueuePassOut, QueuePlaceOut,
    QueueSessionOut,
};
use crate::pass::{Pass, Subject, Work};
use crate::route::user;

/// The header with a pass.
pub const PASS: HeaderName = HeaderName::from_static("boxoffice-pass");

const HOUR_US: u64 = 3_600_000_000;

/// For what never changes.
const FOREVER: HeaderValue = HeaderValue::from_static("public, max-age=31536000, immutable");

/// `GET /event/{id}/queue`
pub async fn show(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let now_us = edge.config.now_us();
    // A request for a certain freshness does not get an older page.
    let is_any_recent = matches!(call.freshness, None | Some(Freshness::Local));
    if let Some(page) = edge.queues.get(event, now_us).filter(|_| is_any_recent) {
        return Ok(page.response(&call.parts.headers));
    }
    let queue = edge.backend.queue(call.context(), event).await?.value;
    let page = edge.queues.put(event, &QueueOut::new(&queue), &edge.tokens, now_us).map_err(|error| {
        tracing::error!(%error, "failed to sign the state of a queue");
        HttpProblem::new(Code::Internal, "The response could not be signed.")
    })?;
    let mut response = page.response(&call.parts.headers);
    if !is_any_recent {
        // It must reach this node, not a cache on the way.
        response.headers_mut().remove(header::CACHE_CONTROL);
    }
    Ok(response)
}

/// `POST /event/{id}/queue/pass`: issues a pass to a person who proves who they are.
pub async fn pass(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let body: QueuePassBody = json::parse(&call.body)?;
    Ok(match prove(&edge, &call, event, &body).await? {
        Some((person, pass)) => json::answer(StatusCode::OK, &QueuePassOut::new(edge.passes.issue(event, pass), person)),
        None => json::answer(StatusCode::ACCEPTED, &QueueCodeOut::default()),
    })
}

/// The person who proves who they are, and their pass. `None` if a code for the proof was mailed.
///
/// # Errors
/// If the proof is not valid, or not accepted by this queue.
pub async fn prove(edge: &Edge, call: &Call, event: EventId, body: &QueuePassBody) -> Result<Option<(PersonId, Pass)>, HttpProblem> {
    let draw = edge.backend.queue_draw(call.context(), event).await?.value;
    let owner = |person| (person, Pass::Email(person));
    let other = |person| (person, Pass::Other(person));
    Ok(match proof_of(body)? {
        Identity::Mail => mail(edge, call, event, &draw, body)?.map(owner),
        Identity::Account => {
            let person = account(edge, call, event, &draw).await?;
            Some((person, Pass::Account(person)))
        }
        Identity::Work => Some(other(work(edge, event, &draw, body)?)),
        Identity::Partner => Some(other(partner(edge, event, &draw, body)?)),
    })
}

/// The proof that a body contains.
fn proof_of(body: &QueuePassBody) -> Result<Identity, HttpProblem> {
    let QueuePassBody { email, code, work, partner } = body;
    match (email, work, partner) {
        (None, None, None) if code.is_none() => Ok(Identity::Account),
        (Some(_), None, None) => Ok(Identity::Mail),
        (None, Some(_), None) if code.is_none() => Ok(Identity::Work),
        (None, None, Some(_)) if code.is_none() => Ok(Identity::Partner),
        (None, None, None) => Err(HttpProblem::field("/email", "missing", "must be set, because the code was sent to it")),
        _ => Err(HttpProblem::field("", "conflict", "must have only one proof: email (with code), work or partner")),
    }
}

fn must_accept(draw: &DrawView, identity: Identity, pointer: &'static str) -> Result<(), HttpProblem> {
    if draw.terms.identities.contains(&identity) {
        return Ok(());
    }
    let accepted: Vec<&str> = draw.terms.identities.iter().map(|&identity| identity.into_str()).collect();
    Err(HttpProblem::field(pointer, "not_accepted", format!("this queue accepts: {}", accepted.join(", "))))
}

/// The person whose e-mail address the body has. `None` if the code for it was mailed.
fn mail(edge: &Edge, call: &Call, event: EventId, draw: &DrawView, body: &QueuePassBody) -> Result<Option<PersonId>, HttpProblem> {
    let mut check = Check::default();
    let email = user::email_field(&mut check, body.email.as_deref().unwrap_or_default());
    check.done()?;
    // Anyone who may bypass the queue gets a code, too, even if the queue does not accept this proof from others.
    if let Some(code) = &body.code {
        let person = edge.passes.person(event, Subject::Email(&email));
        let is_right = edge.passes.is_code(event, &email, code);
        return if is_right {
            Ok(Some(person))
        } else {
            Err(HttpProblem::field("/code", "wrong_code", "must be the code from the e-mail"))
        };
    }
    must_accept(draw, Identity::Mail, "/email")?;
    // Requests that are refused during a backlog must not use up the limits.
    edge.backend.can_mail_queue_code()?;
    edge.limits.guest(call.address)?;
    edge.limits.mail_for("queue", &email, call.address)?;
    // If others have just requested codes for this address, the code in those e-mails is the same.
    if edge.limits.mail(&format!("queue {event} {}", mailbox(&email))).is_ok() {
        let code = edge.passes.code(event, &email);
        edge.backend.mail_queue_code(event, email, code)?;
    }
    Ok(None)
}

/// The owner of the caller's account.
async fn account(edge: &Edge, call: &Call, event: EventId, draw: &DrawView) -> Result<PersonId, HttpProblem> {
    must_accept(draw, Identity::Account, "")?;
    let caller = call.caller.filter(|caller| caller.role >= Role::Customer);
    let caller = caller.ok_or_else(|| HttpProblem::field("/email", "missing", "must be set, unless you are logged in"))?;
    let email = edge.backend.queue_email(call.context(), caller, draw.terms.opened_before).await?;
    Ok(edge.passes.person(event, Subject::Email(&email)))
}

fn work(edge: &Edge, event: EventId, draw: &DrawView, body: &QueuePassBody) -> Result<PersonId, HttpProblem> {
    must_accept(draw, Identity::Work, "/work")?;
    let work = body.work.as_ref().map(|work| Work { hour: work.hour, nonce: work.nonce });
    let done = work.filter(|work| work.is_done(event, edge.config.now_us() / HOUR_US));
    let done = done.ok_or_else(|| HttpProblem::field("/work", "not_solved", "must be a solution for this event and the present hour"))?;
    Ok(edge.passes.person(event, Subject::Work(done)))
}

fn partner(edge: &Edge, event: EventId, draw: &DrawView, body: &QueuePassBody) -> Result<PersonId, HttpProblem> {
    must_accept(draw, Identity::Partner, "/partner")?;
    let Some(partner) = &body.partner else { return Err(invalid_pass()) };
    let mut check = Check::default();
    check.line("/partner/name", &partner.name, PARTNER_NAME_BYTES_MAX);
    let is_signed = partner.signature.parse::<Hash>().is_ok_and(|signature| edge.passes.is_signed(event, &partner.name, &signature));
    if !is_signed {
        check.wrong("/partner/signature", "wrong_signature", "must be the HMAC-SHA-256 of the name with the partner's key for this event");
    }
    check.done()?;
    Ok(edge.passes.person(event, Subject::Partner(&partner.name)))
}

/// The pass in the headers of a request; `None` if it has none, or one that is not valid for this event.
pub fn pass_of(edge: &Edge, headers: &HeaderMap, event: EventId) -> Option<Pass> {
    edge.passes.read(event, headers.get(PASS)?.to_str().ok()?)
}

fn invalid_pass() -> HttpProblem {
    HttpProblem::field("Boxoffice-Pass", "invalid", "must be a pass for this event, from POST /event/{id}/queue/pass")
}

/// The person for whom the caller can act, by the pass in the headers of the request.
///
/// # Errors
/// 422 if the pass does not identify a person, or belongs to somebody else.
pub async fn person_of(edge: &Edge, call: &Call, event: EventId) -> Result<PersonId, HttpProblem> {
    match pass_of(edge, &call.parts.headers, event) {
        Some(Pass::Other(person)) => Ok(person),
        Some(pass @ (Pass::Email(person) | Pass::Account(person))) => {
            // Anyone can register with an address that leads to the same mailbox, but only its owner can confirm it.
            if matches!(pass, Pass::Account(_)) && !is_confirmed(edge, call).await? {
                return Err(HttpProblem::field("Boxoffice-Pass", "other_person", "belongs to an account: log in to use it"));
            }
            // Otherwise, a place in the queue could be sold.
            let account = edge.backend.account(call.context(), call.user()?.user).await?.value;
            if edge.passes.person(event, Subject::Email(&account.email)) != person {
                let detail = "belongs to another e-mail address than your account";
                return Err(HttpProblem::field("Boxoffice-Pass", "other_person", detail));
            }
            Ok(person)
        }
        Some(Pass::Session(_)) | None => Err(invalid_pass()),
    }
}

/// Whether the caller has an account with a confirmed e-mail address.
async fn is_confirmed(edge: &Edge, call: &Call) -> Result<bool, HttpProblem> {
    let caller = call.user()?;
    match edge.backend.queue_email(call.context(), caller, None).await {
        Ok(_) => Ok(caller.role >= Role::Customer),
        Err(Failure::EmailUnconfirmed) => Ok(false),
        Err(failure) => Err(failure.into()),
    }
}

/// `POST /event/{id}/queue`: adds the holder of a pass to the join list, or returns their place in it.
pub async fn join(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let person = pass_of(&edge, &call.parts.headers, event).and_then(Pass::person).ok_or_else(invalid_pass)?;
    let place = edge.backend.join_queue(call.context(), event, person).await?;
    Ok(joined(person, &place))
}

/// The answer to a join.
pub fn joined(person: PersonId, place: &QueuePlace) -> Response<Body> {
    json::answer(StatusCode::OK, &QueuePlaceOut::new(person, place))
}

/// `POST /event/{id}/queue/enter`: starts the caller's time to buy, or returns the rest of it.
pub async fn enter(edge: Arc<Edge>, call: Call) -> Outcome {
    let (caller, event) = (call.user()?, call.id::<EventId>("id", "event")?);
    let person = person_of(&edge, &call, event).await?;
    let session = edge.backend.enter_queue(call.context(), caller.user, event, person).await?;
    if session.user != caller.user {
        let detail = "You have entered with another account, which holds seats. Use that one, or release its seats.";
        return Err(HttpProblem::new(Code::WrongState, detail));
    }
    let pass = edge.passes.issue(event, Pass::Session(caller.user));
    Ok(json::answer(StatusCode::OK, &QueueSessionOut::new(pass, session.until)))
}

/// `GET /event/{id}/queue/draw`
pub async fn draw(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let found = edge.backend.queue_draw(call.context(), event).await?;
    let mut response = json::answer(StatusCode::OK, &QueueDrawOut::new(event, &found.value));
    cacheable(&mut response);
    Ok(response)
}

/// `GET /event/{id}/queue/tile/{tile}`
pub async fn tile(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let tile = call::number(call.param("tile")).ok_or_else(|| HttpProblem::not_found("tile"))?;
    let (ids, is_whole) = edge.backend.queue_tile(call.context(), event, tile).await?;
    let mut response = Response::new(Body::from(ids));
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static("application/octet-stream"));
    if is_whole {
        response.headers_mut().insert(header::CACHE_CONTROL, FOREVER);
    } else {
        cacheable(&mut response);
    }
    Ok(response)
}

/// `GET /event/{id}/queue/proof/{number}`
pub async fn proof(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let number = call::number(call.param("number")).ok_or_else(|| HttpProblem::not_found("number"))?;
    let proof = edge.backend.queue_proof(call.context(), event, number).await?;
    let mut response = json::answer(StatusCode::OK, &proof);
    cacheable(&mut response);
    Ok(response)
}

/// `GET /event/{id}/queue/entry`
pub async fn entries(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let (limit, cursor) = call.page()?;
    let found = edge.backend.queue_entries(call.context(), event, limit, cursor).await?;
    let data = found.value.items.iter().map(QueueEntryOut::new).collect();
    let mut response = json::read(&found, &json::list(data, found.value.next.clone()));
    linked(&call, &mut response, found.value.next.as_deref());
    cacheable(&mut response);
    Ok(response)
}
