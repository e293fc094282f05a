//! Status, metrics and health checks of a node; the first admin, signing keys and the audit trail.

use std::sync::Arc;

use axum::http::{HeaderValue, StatusCode, header};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::time::Millis;

use super::Outcome;
use crate::backend::{Freshness, Measure, NodeView, Trail};
use crate::call::{self, Call};
use crate::edge::Edge;
use crate::error::{Code, HttpProblem};
use crate::json::{self, AccountOut, AuditOut, ClaimBody, ClaimOut, HealthOut, KeySetOut, ReadyOut, SigningKeyOut};
use crate::metrics::CONTENT_TYPE;
use crate::route::user::{new_account, request_of};

/// How long a replaced signing key stays valid after its last token has expired, in milliseconds. Clocks differ.
const OVERLAP_MORE_MS: u64 = 60_000;

/// `GET /admin/claim`: whether the first admin has been created.
pub async fn claimed(edge: Arc<Edge>, call: Call) -> Outcome {
    let claimed = edge.backend.claimed(call.context()).await?;
    Ok(json::answer(StatusCode::OK, &ClaimOut::new(claimed)))
}

/// `POST /admin/claim`: creates the first admin. The token is in the link that the nodes print.
pub async fn claim(edge: Arc<Edge>, call: Call) -> Outcome {
    let body: ClaimBody = json::parse(&call.body)?;
    let account = new_account(body.email, body.name, body.password)?;
    let request = request_of(&edge, &call, account.email.as_bytes())?;
    let done = edge.backend.claim(call.context(), request, &body.token, account).await?;
    Ok(json::written(StatusCode::CREATED, &done, &AccountOut::new(&done.value, Some(done.revision))))
}

/// `POST /admin/key/rotate`
pub async fn rotate_key(edge: Arc<Edge>, call: Call) -> Outcome {
    let overlap = Millis(u64::try_from(edge.config.token_ttl.as_millis()).unwrap_or(u64::MAX).saturating_add(OVERLAP_MORE_MS));
    let done = edge.backend.rotate_signing_key(call.context(), call.user()?, call.write()?, overlap).await?;
    edge.follow_keys();
    Ok(json::written(StatusCode::OK, &done, &SigningKeyOut::new(done.value)))
}

/// `GET /.well-known/jwks.json`
pub async fn public_keys(edge: Arc<Edge>, _call: Call) -> Outcome {
    edge.follow_keys();
    Ok(json::answer(StatusCode::OK, &KeySetOut::new(edge.tokens.public_keys())))
}

/// `GET /admin/audit`
pub async fn audit(edge: Arc<Edge>, call: Call) -> Outcome {
    let (limit, cursor) = call.page()?;
    let number = |text: &str, place: &'static str| {
        call::number::<u64>(text).ok_or_else(|| HttpProblem::field(place, "invalid", "must be a number from an earlier response"))
    };
    let group = call.asked("group").map(|text| number(text, "?group")).transpose()?;
    let group = group.map(u32::try_from).transpose().map_err(|_| HttpProblem::not_found("group"))?;
    let after = cursor.map(|text| number(text, "?cursor")).transpose()?;
    let trail = match call.asked("trail") {
        None | Some("done") => Trail::Done,
        Some("denied") => Trail::Denied,
        Some(_) => return Err(HttpProblem::field("?trail", "invalid", "must be done or denied")),
    };
    let found = edge.backend.audit(call.fresh(Freshness::Linearizable), group, trail, after, limit).await?;
    let page = AuditOut::new(&found.value);
    let mut response = json::read(&found, &page);
    super::linked(&call, &mut response, page.next_cursor());
    Ok(response)
}

/// `GET /digest/{group}`
pub async fn digest(edge: Arc<Edge>, call: Call) -> Outcome {
    let group: u32 = call::number(call.param("group")).ok_or_else(|| HttpProblem::not_found("group"))?;
    let index = match call.asked("index") {
        None => None,
        Some(text) => Some(call::number(text).ok_or_else(|| HttpProblem::field("?index", "invalid", "must be a log index"))?),
    };
    Ok(json::answer(StatusCode::OK, &edge.backend.digest(group, index)?))
}

/// `GET /status`
pub async fn status(edge: Arc<Edge>, _call: Call) -> Outcome {
    let node = NodeView { live_sockets: edge.limits.sockets_open(), ..edge.backend.status() };
    Ok(json::answer(StatusCode::OK, &node))
}

/// `GET /metrics`: for operators, and for callers from a network in `metrics_readers`.
pub async fn metrics(edge: Arc<Edge>, call: Call) -> Outcome {
    if !edge.config.metrics_readers.iter().any(|network| network.contains(call.address)) {
        let caller = call.user()?;
        if caller.role < Role::Operator {
            return Err(HttpProblem::new(Code::Forbidden, "Metrics require the role operator."));
        }
    }
    let mut measures = edge.backend.measures();
    measures.push(Measure::gauge("live_sockets", "Open live sockets and streams", edge.limits.sockets_open() as f64));
    let text = edge.metrics.text(measures).map_err(|_| HttpProblem::new(Code::Internal, "The metrics could not be encoded."))?;
    let mut response = json::answer_bytes(StatusCode::OK, text.into());
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(CONTENT_TYPE));
    Ok(response)
}

/// `GET /healthz`
pub async fn healthz(_edge: Arc<Edge>, _call: Call) -> Outcome {
    Ok(json::answer(StatusCode::OK, &HealthOut::default()))
}

/// `GET /readyz`
pub async fn readyz(edge: Arc<Edge>, _call: Call) -> Outcome {
    match edge.backend.ready() {
        Ok(()) => Ok(json::answer(StatusCode::OK, &ReadyOut::default())),
        Err(why) => Err(HttpProblem::new(Code::NotReady, why).after_ms(1_000)),
    }
}
