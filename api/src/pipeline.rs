//! The steps of every request, in one function: request id, rate limits, authentication, role, session, query, body, concurrency limit,
//! idempotency, the handler, and the headers of the answer. A panic becomes a 500.

use std::net::IpAddr;
use std::pin::pin;
use std::sync::Arc;

use axum::body::Body;
use axum::extract::Request;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Method, Response, StatusCode, header};
use bytes::Bytes;
use futures::FutureExt;
use http_body_util::{BodyExt, Limited};
use hyper::body::Body as _;

use crate::authenticate::{self, Proof};
use crate::call::{self, Call, Params};
use crate::compression::Coding;
use crate::cors;
use crate::edge::Edge;
use crate::endpoint::{Class, Key, Route, Takes, Verb};
use crate::error::{Code, HttpProblem};
use crate::exchange::{Exchange, set_headers};
use crate::idempotency;
use crate::route::site;

/// Longest path and query, in bytes.
const URI_BYTES_MAX: usize = 2048;
/// Most bytes that are read from a body that is not used.
const DRAINED_BYTES_MAX: usize = 4 * 1024 * 1024;

/// Answers a request to a route. `params` is `None` if the parameters of the path are malformed.
pub async fn run(edge: Arc<Edge>, route: &'static Route, params: Option<Params>, request: Request, from: IpAddr) -> Response<Body> {
    let (parts, mut body) = request.into_parts();
    let asks_first = asks_first(&parts.headers);
    let exchange = Exchange::begin(&edge, route.method, route.class, &parts.headers);
    let (uri, coding, is_head) = (parts.uri.clone(), Coding::asked(&parts.headers), parts.method == Method::HEAD);
    let outcome = exchange.catch_panic(pin!(serve(&edge, route, &exchange, (parts, params, from), &mut body))).await;
    let mut response = edge.packed.pack(coding, &uri, exchange.end(&edge, &uri.path(), outcome));
    discard(&edge, body, asks_first, &mut response).await;
    if is_head { without_body(response) } else { response }
}

/// The answer to `HEAD`, from that to `GET`.
pub fn without_body(mut response: Response<Body>) -> Response<Body> {
    if let Some(length) = response.body().size_hint().exact().filter(|_| response.status() != StatusCode::NOT_MODIFIED) {
        response.headers_mut().insert(header::CONTENT_LENGTH, length.into());
    }
    response.map(|_| Body::empty())
}

/// Whether the client sends the body only when it is asked to.
pub fn asks_first(headers: &HeaderMap) -> bool {
    headers.contains_key(header::EXPECT)
}

/// Reads the rest of the body after a request was refused early. Otherwise the connection could not be reused, and a reset could destroy
/// the answer. If that is not possible, the answer closes the connection.
pub async fn discard(edge: &Edge, body: Body, asks_first: bool, response: &mut Response<Body>) {
    if !body.is_end_stream() && (asks_first || !drain(edge, body).await) {
        response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
    }
}

/// Returns whether the whole body was read. Both the bytes and the time are limited.
async fn drain(edge: &Edge, body: Body) -> bool {
    if body.size_hint().lower() > DRAINED_BYTES_MAX as u64 {
        return false;
    }
    let mut rest = Limited::new(body, DRAINED_BYTES_MAX);
    let read = async { while matches!(rest.frame().await, Some(Ok(_))) {} };
    tokio::time::timeout(edge.config.body_timeout, read).await.is_ok() && rest.is_end_stream()
}

/// Answers a request without a route: with a file of the page, as a CORS preflight, or with a problem.
pub fn unrouted(edge: &Edge, request: &Request, code: Code, from: IpAddr) -> Response<Body> {
    let id = edge.ids.take(request.headers());
    let allowed = edge.limits.light(from);
    if allowed.is_ok()
        && let Some(mut response) = cors::preflight(&edge.config, request)
    {
        set_headers(edge, response.headers_mut(), id);
        return response;
    }
    let detail = if code == Code::NotFound { "This path does not exist." } else { "The Allow header lists the supported methods." };
    let reads = matches!(*request.method(), Method::GET | Method::HEAD);
    let file = || if reads { site::file(edge, request.uri().path(), request.headers()) } else { None };
    let found = allowed.and_then(|()| file().ok_or_else(|| HttpProblem::new(code, detail)));
    let mut response = found.unwrap_or_else(|problem| problem.response(request.uri().path(), id.to_str().unwrap_or_default()));
    set_headers(edge, response.headers_mut(), id);
    edge.packed.pack(Coding::asked(request.headers()), request.uri(), response)
}

async fn serve(
    edge: &Arc<Edge>,
    route: &'static Route,
    exchange: &Exchange,
    (parts, params, address): (Parts, Option<Params>, IpAddr),
    body: &mut Body,
) -> Result<Response<Body>, HttpProblem> {
    if parts.uri.path_and_query().is_some_and(|target| target.as_str().len() > URI_BYTES_MAX) {
        return Err(HttpProblem::new(Code::UriTooLong, format!("Path and query can have at most {URI_BYTES_MAX} bytes.")));
    }
    match route.class {
        Class::Probe => edge.limits.light(address)?,
        Class::Normal | Class::Login => edge.limits.address(address)?,
    }
    if route.class == Class::Login {
        edge.limits.login(authenticate::known_device(edge, &parts.headers), address)?;
    }
    let reads = route.method == Verb::Get;
    let cx = exchange.context(edge, address);
    let who = authenticate::identify(edge, route, &parts, &cx).await?;
    if let Some(caller) = who.caller() {
        edge.limits.user(caller.user)?;
    }
    let proof = if reads { Proof::OfReader } else { Proof::Local };
    let mut who = authenticate::with_access(edge, route, who, &cx, proof).await?;
    let params = params.ok_or_else(|| HttpProblem::new(Code::MalformedRequest, "The path is malformed."))?;
    let query = if route.is_page() || parts.uri.path().ends_with(".ics") { Vec::new() } else { call::query(&parts, route.query)? };
    let freshness = call::freshness(&parts.headers, &query)?;
    let key = match route.key {
        Key::None => None,
        Key::Optional => idempotency::key_of(&parts.headers)?,
        Key::Required => Some(idempotency::key_of(&parts.headers)?.ok_or_else(key_required)?),
    };
    let body = read_body(edge, route, &parts.headers, body).await?;
    // The body may have taken long to arrive, and access may have been revoked meanwhile.
    if authenticate::must_be_proved(route) {
        who = authenticate::with_access(edge, route, who, &cx, Proof::ByQuorum).await?;
    }
    // The permit is taken after the body has arrived, so slow senders do not block other clients.
    let _room = if route.class == Class::Probe { None } else { Some(edge.limits.request()?) };
    let _share = if route.class == Class::Login { edge.limits.log_in_share(address)? } else { None };
    let caller = who.caller();
    let request = (route.key != Key::None).then(|| {
        let target = parts.uri.path_and_query().map_or("", |target| target.as_str());
        let scope = caller.map(|caller| caller.user.0.to_le_bytes());
        edge.requests.derive(scope.as_ref().map_or(&[], |scope| &scope[..]), &parts.method, target, key, &body)
    });
    let grant = who.grant();
    let call = Call { parts, caller, grant, address, tag: cx.request, body, request, deadline: cx.deadline, freshness, params, query };
    (route.run)(Arc::clone(edge), call).await
}

fn key_required() -> HttpProblem {
    HttpProblem::new(Code::IdempotencyKeyRequired, "Send an Idempotency-Key header, so that a retry cannot execute twice.")
}

async fn read_body(edge: &Edge, route: &Route, headers: &HeaderMap, body: &mut Body) -> Result<Bytes, HttpProblem> {
    let too_large = || HttpProblem::new(Code::PayloadTooLarge, format!("The body can have at most {} bytes.", route.body_max));
    if route.method == Verb::Get {
        return Ok(Bytes::new());
    }
    let length = headers.get(header::CONTENT_LENGTH).and_then(|value| value.to_str().ok()).and_then(|text| text.parse::<u64>().ok());
    if length.is_some_and(|length| length > route.body_max as u64) {
        return Err(too_large());
    }
    let mut reading = pin!(Limited::new(body, route.body_max).collect());
    // Most bodies arrive together with the headers, and need no timer.
    let read = match reading.as_mut().now_or_never() {
        Some(read) => Ok(read),
        None => tokio::time::timeout(edge.config.body_timeout, reading).await,
    };
    let bytes = match read {
        Ok(Ok(read)) => read.to_bytes(),
        Ok(Err(_)) if length.is_none() => return Err(too_large()),
        Ok(Err(_)) => return Err(HttpProblem::new(Code::MalformedRequest, "The body is incomplete.")),
        Err(_) => return Err(HttpProblem::new(Code::RequestTimeout, "The body did not arrive in time.")),
    };
    if !bytes.is_empty() {
        let kind = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let kind = kind.split(';').next().unwrap_or_default().trim();
        let plain = headers.get(header::CONTENT_ENCODING).is_none_or(|encoding| encoding == "identity");
        let (right, detail) = match route.takes {
            Takes::Json => (kind.eq_ignore_ascii_case("application/json"), "Send Content-Type: application/json, without compression."),
            Takes::Form => (
                kind.eq_ignore_ascii_case("application/x-www-form-urlencoded"),
                "Send Content-Type: application/x-www-form-urlencoded, without compression.",
            ),
            // The exact type does not matter: the format is detected from the content.
            Takes::Image => (
                kind.get(..6).is_some_and(|start| start.eq_ignore_ascii_case("image/")),
                "Send the image file, with Content-Type: image/jpeg, image/png or image/webp.",
            ),
        };
        if !right || !plain {
            return Err(HttpProblem::new(Code::UnsupportedMediaType, detail));
        }
    }
    Ok(bytes)
}
