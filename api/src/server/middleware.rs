//! The one middleware, which runs around every handler. It is one function because the order of its
//! checks is a security property: limit the rate, forward to another shard or else authenticate,
//! check the role and the query, read the body, authenticate again, limit concurrency, check the
//! second factor, charge.
//!
//! Afterwards it turns a problem or a panic into a response, handles `If-None-Match`, sets the
//! common headers and compresses.

use std::net::IpAddr;
use std::pin::pin;

use axum::body::Body;
use axum::extract::Request;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::Response;
use tracing::Instrument;

use super::exchange::Exchange;
use super::{body, cors, forward};
use crate::backend::{Context, Owner};
use crate::endpoint::authenticate::{self, Proof};
use crate::endpoint::extract::{self, Checked};
use crate::endpoint::list_file::is_list;
use crate::endpoint::payer::{self, Payer};
use crate::endpoint::response::HttpResult;
use crate::endpoint::{Access, BodyKind, Class, Key, Route, Verb, step_up};
use crate::http::compression::{self, Coding};
use crate::http::error::{Code, HttpProblem};
use crate::http::{headers, idempotency, json};
use crate::limits::allowances::Verdict;
use crate::limits::uploads::Uploads;
use crate::state::App;

/// Longest path and query, in bytes.
/// A quote names all tickets of an order, and a bundle's dates. nginx takes 8 KiB.
const URI_BYTES_MAX: usize = 8_000;

/// Checks a request to `route`, runs its handler, and completes the response.
pub async fn guard(app: App, route: &'static Route, from: IpAddr, request: Request) -> Response {
    let (parts, mut body) = request.into_parts();
    let exchange = Exchange::begin(&app, route.method, route.path, route.class, &parts.headers)
        .with_key(route.key);
    let uri = parts.uri.clone();
    let coding = Coding::accepted(&parts.headers);
    let expects_continue = body::expects_continue(&parts.headers);
    let if_none_match = match route.method {
        Verb::Get => parts.headers.get(header::IF_NONE_MATCH).cloned(),
        _ => None,
    };
    let is_open = cors::is_open(route, &parts.headers);
    let cx = exchange.context(&app, from);
    let span = exchange.span(uri.path(), &parts.headers);

    // Pinned in place: a future that is moved takes its room twice in this one.
    let result = {
        let responding = pin!(async {
            check_rate(&app, route, from, &parts).await?;
            let response = match forward::owner_elsewhere(&app, route, &parts, &cx).await? {
                None => check_and_run(&app, route, &exchange, &cx, from, parts, &mut body).await?,
                Some(owner) => {
                    Box::pin(pass_on(&app, route, &exchange, cx, owner, parts, &mut body)).await?
                }
            };
            Ok(not_modified(response, if_none_match.as_ref()))
        });
        exchange.catch_panic(responding).instrument(span.clone()).await
    };
    let mut response = compression::pack(coding, exchange.end(&app, &uri.path(), result));
    if is_open {
        cors::allow_any(&mut response);
    }
    span.record("http.response.status_code", i64::from(response.status().as_u16()));
    span.record("otel.status_code", response.status().is_server_error().then_some("error"));
    body::discard(&app, body, expects_continue, &mut response).await;
    response
}

async fn check_rate(app: &App, route: &Route, from: IpAddr, parts: &Parts) -> HttpResult<()> {
    if parts.uri.path_and_query().is_some_and(|target| target.as_str().len() > URI_BYTES_MAX) {
        return Err(HttpProblem::new(
            Code::UriTooLong,
            format!("Path and query can have at most {URI_BYTES_MAX} bytes."),
        ));
    }
    match route.class {
        Class::Probe => app.limits.light(from),
        Class::Normal => {
            let event = payer::event_in_path(route, &parts.uri);
            payer::count_request(app, from, event, &parts.headers).await
        }
    }
}

async fn pass_on(
    app: &App,
    route: &Route,
    exchange: &Exchange,
    cx: Context,
    owner: Owner,
    mut parts: Parts,
    body: &mut Body,
) -> HttpResult {
    if route.takes_uploads() {
        authenticate::identify(app, route, &parts, &cx).await?;
        forward::note_upload_start(app, exchange.id(), &mut parts.headers);
    }
    let (body, cx) = body::read(app, route, exchange, cx, &parts.headers, body).await?;
    forward::respond(app, route, cx, owner, exchange.id().clone(), parts, body).await
}

async fn check_and_run(
    app: &App,
    route: &Route,
    exchange: &Exchange,
    cx: &Context,
    from: IpAddr,
    mut parts: Parts,
    body: &mut Body,
) -> HttpResult {
    let target = parts.uri.path_and_query().map_or("", |target| target.as_str());
    let is_read = route.method == Verb::Get;
    let who = authenticate::identify(app, route, &parts, cx).await?;
    if let Some(caller) = who.caller() {
        app.limits.user(caller.user)?;
    }
    let event = payer::event_in_path(route, &parts.uri);
    let payer = Payer::new(app, from, who.caller(), event, &parts.headers);

    let mut who = authenticate::with_access(
        app,
        route,
        who,
        cx,
        if is_read { Proof::OfReader } else { Proof::Local },
    )
    .await?;

    // Calendar programs add their own parameters to the address of a subscription.
    let known = route.query.as_ref().filter(|_| !parts.uri.path().ends_with(".ics"));
    known.map_or(Ok(()), |known| extract::check_query(&parts.uri, known))?;
    let freshness = extract::requested_freshness(&parts.headers, known.and(parts.uri.query()))?;
    // A client can wait for a revision that never comes.
    if freshness.is_some_and(|wanted| wanted.at_least().next().is_some()) {
        exchange.excuse_delay();
    }
    let key = match route.key {
        Key::None => None,
        Key::Optional => idempotency::key_of(&parts.headers)?,
        Key::Required => {
            Some(idempotency::key_of(&parts.headers)?.ok_or_else(idempotency::key_required)?)
        }
    };
    let upload_start =
        route.takes_uploads().then(|| forward::upload_start(app, exchange.id(), &parts.headers));
    let (body, cx) = body::read(app, route, exchange, *cx, &parts.headers, body).await?;
    if !body.is_empty() {
        check_media_type(route.body_kind, &parts.headers)?;
    }

    // Images have a limit of their own, for their decoding.
    let is_large = Uploads::is_large(&body) && !matches!(route.body_kind, BodyKind::Image);
    let _turn = if is_large { Some(Box::pin(app.limits.uploads.turn()).await?) } else { None };
    let cx = &if is_large { cx.renewed() } else { cx };

    // The body may have taken long to arrive, and access may have been revoked meanwhile.
    if authenticate::needs_quorum(route) {
        who = authenticate::with_access(app, route, who, cx, Proof::ByQuorum).await?;
    }
    // The permit is taken after the body has arrived, so slow senders do not block other clients.
    let _permit = if route.class == Class::Probe { None } else { Some(app.limits.request()?) };
    if !is_read && matches!(route.access, Access::Role(_)) {
        authenticate::end_unproved_session(app, &who, cx).await?;
    }

    if let Some(schema) = &route.body_schema {
        json::check_blanks(&body, schema)?;
    }
    step_up::check(app, route, &who, cx, upload_start, parts.uri.path(), &body).await?;

    let caller = who.caller();
    let request = (route.key != Key::None).then(|| {
        let scope = caller.map(|caller| caller.user.0.to_le_bytes());
        app.requests.derive(
            scope.as_ref().map_or(&[], |scope| &scope[..]),
            &parts.method,
            target,
            key,
            &body,
        )
    });

    let charges = if route.is_charged_by_handler { &[] } else { route.charges };
    let charged = payer.charge(app, charges).await?;
    parts.extensions.insert(Checked {
        cx: Context { grant: who.grant(), ..charged.after_wait(*cx) },
        freshness,
        caller,
        only_reads: who.only_reads(route),
        payer,
        request,
        body,
    });
    let mut response =
        (route.handler)(Request::from_parts(parts, Body::empty()), app.clone()).await;
    if let Some(problem) = response.extensions_mut().remove::<HttpProblem>() {
        charged.decide(Verdict::Failed(problem.code));
        return Err(problem);
    }
    let is_replayed = response.headers().contains_key(headers::REPLAYED);
    charged.decide(if is_replayed { Verdict::Replayed } else { Verdict::Done });

    // A request for a certain freshness must reach this node, not a cache on the way.
    if freshness.is_some()
        && response.headers().get(header::CACHE_CONTROL) == Some(&headers::CACHE_BRIEFLY)
    {
        response.headers_mut().remove(header::CACHE_CONTROL);
    }
    Ok(response)
}

/// Turns a response into a 304 if `If-None-Match` lists its ETag.
pub fn not_modified(mut response: Response, if_none_match: Option<&HeaderValue>) -> Response {
    if if_none_match.is_some()
        && let Some(tag) = response.headers().get(header::ETAG)
        && headers::lists_tag(if_none_match, tag.as_bytes())
    {
        *response.status_mut() = StatusCode::NOT_MODIFIED;
        *response.body_mut() = Body::empty();
        response.headers_mut().remove(header::CONTENT_TYPE);
        response.headers_mut().remove(header::CONTENT_ENCODING);
    }
    response
}

fn check_media_type(expected: BodyKind, headers: &HeaderMap) -> HttpResult<()> {
    let kind =
        headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let kind = kind.split_once(';').map_or(kind, |(kind, _)| kind).trim_ascii();
    let is_plain =
        headers.get(header::CONTENT_ENCODING).is_none_or(|encoding| encoding == "identity");
    let (is_expected, detail) = match expected {
        BodyKind::Json => (
            kind.eq_ignore_ascii_case("application/json"),
            "Send Content-Type: application/json, without compression.",
        ),
        BodyKind::JsonOrCsv => (
            kind.eq_ignore_ascii_case("application/json") || is_list(kind),
            "Send Content-Type: application/json, text/csv or that of .xlsx, without compression.",
        ),
        BodyKind::Csv => {
            (is_list(kind), "Send Content-Type: text/csv or that of .xlsx, without compression.")
        }
        BodyKind::Form => (
            kind.eq_ignore_ascii_case("application/x-www-form-urlencoded"),
            "Send Content-Type: application/x-www-form-urlencoded, without compression.",
        ),
        // The exact type does not matter: the format is detected from the content.
        BodyKind::Image => (
            kind.get(..6).is_some_and(|start| start.eq_ignore_ascii_case("image/")),
            "Send the image file, with Content-Type: image/jpeg, image/png or image/webp.",
        ),
    };
    if is_expected && is_plain {
        Ok(())
    } else {
        Err(HttpProblem::new(Code::UnsupportedMediaType, detail))
    }
}
