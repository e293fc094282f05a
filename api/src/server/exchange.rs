//! The start and the end of every request to a route: its id and deadline, and the headers, metrics
//! and log lines of its response.

use std::fmt::Display;
use std::net::IpAddr;
use std::panic::AssertUnwindSafe;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, Response, header};
use boxoffice_cluster_config::request_tag::{LOG_TARGET, RequestTag};
use boxoffice_cluster_config::trace;
use boxoffice_ledger::model::language::Language;
use futures::FutureExt;
use hyper::body::Body as _;
use tracing::Span;
use tracing::field::Empty;

use super::cors;
use crate::backend::{Context, Freshness};
use crate::bugs;
use crate::endpoint::{Class, Key, Verb};
use crate::http::error::{Code, HttpProblem};
use crate::http::headers::{LANGUAGE, set_vary};
use crate::outcomes::{self, Action};
use crate::state::{AppState, REQUEST_ID};

/// A body that arrives later has used up too much of the time until the deadline.
const BODY_TIME: Duration = Duration::from_secs(1);

type Outcome = Result<Response<Body>, HttpProblem>;

/// A request that has no response yet.
pub struct Exchange {
    id: HeaderValue,
    /// The other site that may read the response.
    origin: Option<HeaderValue>,
    language: Option<Language>,
    started: Instant,
    method: Verb,
    /// The path with its parameters in braces.
    route: &'static str,
    class: Class,
    key: Key,
    /// Whether the client itself may have made the request miss its deadline.
    is_delayed_by_client: AtomicBool,
}

impl Exchange {
    pub fn begin(
        app: &AppState,
        method: Verb,
        route: &'static str,
        class: Class,
        headers: &HeaderMap,
    ) -> Self {
        Self {
            id: app.ids.take(headers),
            origin: cors::allowed(&app.config, headers),
            language: headers.get(LANGUAGE).and_then(|tag| Language::parse(tag.to_str().ok()?)),
            started: Instant::now(),
            method,
            route,
            class,
            key: Key::None,
            is_delayed_by_client: AtomicBool::new(false),
        }
    }

    /// For a route that may take an Idempotency-Key.
    pub fn with_key(self, key: Key) -> Self {
        Self { key, ..self }
    }

    /// From now on, a missed deadline does not count as a failure of this node.
    pub fn excuse_delay(&self) {
        self.is_delayed_by_client.store(true, Relaxed);
    }

    /// Call it after waiting for the body.
    pub fn excuse_late_body(&self) {
        if self.started.elapsed() > BODY_TIME {
            self.excuse_delay();
        }
    }

    pub fn id(&self) -> &HeaderValue {
        &self.id
    }

    /// The context of calls to the backend, before the caller is known.
    pub fn context(&self, app: &AppState, from: IpAddr) -> Context {
        let deadline = self.started
            + if self.method == Verb::Get {
                app.config.read_deadline
            } else {
                app.config.write_deadline
            };
        Context {
            deadline,
            freshness: Freshness::Local,
            from: Some(from),
            request: RequestTag::of(self.id.as_bytes()),
            grant: None,
            language: self.language,
        }
    }

    /// The span of the request, which continues the caller's trace. It has the route and its ids,
    /// because a path may contain a token.
    pub fn span(&self, path: &str, headers: &HeaderMap) -> Span {
        if self.class == Class::Probe {
            return Span::none();
        }
        let route = self.route;
        let id = |prefix: &str| path.split('/').find(|part| part.starts_with(prefix));
        let span = tracing::debug_span!(
            target: LOG_TARGET,
            parent: None,
            "request",
            otel.name = format!("{} {route}", format!("{:?}", self.method).to_uppercase()),
            otel.kind = "server",
            otel.status_code = Empty,
            http.route = route,
            http.response.status_code = Empty,
            request_id = self.id.to_str().unwrap_or_default(),
            event = id("evt_"),
            hold = id("hld_"),
            order = id("ord_")
        );
        if !span.is_disabled()
            && let Some(parent) = headers.get("traceparent").and_then(|value| value.to_str().ok())
        {
            trace::continue_from(&span, parent);
        }
        span
    }

    /// Turns a panic of `work` into a 500.
    pub fn catch_panic(
        &self,
        work: impl Future<Output = Outcome>,
    ) -> impl Future<Output = Outcome> {
        AssertUnwindSafe(work).catch_unwind().map(move |caught| {
            caught.unwrap_or_else(|_| {
                Err(bugs::internal(format_args!("request {:?} panicked", self.id)).into())
            })
        })
    }

    /// Counts and logs the outcome, and returns the complete response.
    pub fn end(self, app: &AppState, path: &dyn Display, outcome: Outcome) -> Response<Body> {
        let Self { id, origin, started, method, route, class, key, is_delayed_by_client, .. } =
            self;
        if let Some(counted) = counted_as(&outcome, is_delayed_by_client.into_inner()) {
            app.outcomes.count(Action { verb: method.name(), object: route }, counted);
        }
        let mut response = outcome.unwrap_or_else(|problem| {
            app.metrics.count_problem(problem.code);
            let problem = if key == Key::None { problem } else { problem.for_route_with_key() };
            problem
                .at(app.config.now_us())
                .response(&path.to_string(), id.to_str().unwrap_or_default())
        });
        let status = response.status().as_u16();
        let took = started.elapsed();
        app.metrics.count_response(method == Verb::Get, status, took);
        tracing::debug!(
            target: LOG_TARGET,
            request_id = ?id,
            ?method,
            %path,
            status,
            us = took.as_micros(),
            "answered"
        );
        if class != Class::Probe
            && let Some(left_out) = app.request_log.sample(status, took, started + took)
        {
            tracing::info!(
                request_id = ?id,
                ?method,
                %path,
                status,
                us = took.as_micros(),
                left_out,
                "request failed or was slow"
            );
        }
        if response.body().size_hint().exact().is_none() {
            // A stream. Without this, nginx holds its messages back until a buffer is full.
            response.headers_mut().insert("x-accel-buffering", HeaderValue::from_static("no"));
        }
        set_headers(app, response.headers_mut(), id);
        cors::allow(response.headers_mut(), origin);
        response
    }
}

/// `None` for what a client can cause at will, for shed load, and for deliberate refusals. Payments
/// are counted by the node, and the failure of a forwarded request where it ran.
fn counted_as(outcome: &Outcome, is_delayed_by_client: bool) -> Option<outcomes::Outcome> {
    match outcome.as_ref().map_err(|problem| problem.code) {
        Ok(response) if response.status().as_u16() < 400 => Some(outcomes::Outcome::Success),
        Err(Code::Internal) => Some(outcomes::Outcome::Failure),
        Err(Code::NoQuorum | Code::OutcomeUnknown) if !is_delayed_by_client => {
            Some(outcomes::Outcome::Outage)
        }
        _ => None,
    }
}

/// Sets the headers of every response.
pub fn set_headers(app: &AppState, headers: &mut HeaderMap, id: HeaderValue) {
    if app.config.secure_cookies {
        headers.insert(
            header::STRICT_TRANSPORT_SECURITY,
            HeaderValue::from_static("max-age=31536000"),
        );
    }
    headers.insert(REQUEST_ID, id);
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    headers.insert(header::X_FRAME_OPTIONS, HeaderValue::from_static("DENY"));
    headers.entry(header::REFERRER_POLICY).or_insert(HeaderValue::from_static("no-referrer"));
    if headers.contains_key(header::CACHE_CONTROL) {
        set_vary(headers);
    } else {
        headers.insert(header::CACHE_CONTROL, crate::http::headers::NO_STORE);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_our_own_failures_are_counted() {
        let counted = |is_delayed| -> Vec<Code> {
            let outcome = |code| counted_as(&Err(HttpProblem::new(code, "No.")), is_delayed);
            Code::all().filter(|code| outcome(*code).is_some()).collect()
        };
        assert_eq!(counted(false), [Code::Internal, Code::NoQuorum, Code::OutcomeUnknown]);
        assert_eq!(counted(true), [Code::Internal]);
    }
}
