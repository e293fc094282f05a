//! The problems that the API reports, in one table: code, status, title and advice. They are sent
//! as `application/problem+json` (RFC 9457), and the help pages at `/problem/{code}` come from the
//! same table.

pub mod seats;
mod table;

use std::borrow::Cow;
use std::fmt;

use axum::body::Body;
use axum::http::{HeaderName, HeaderValue, Response, StatusCode, header};
use axum::response::IntoResponse;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use boxoffice_ledger::time::Timestamp;

use super::headers;
use crate::backend::{Problem, Revision};
use crate::wire::Text;
use seats::RefusedSeats;

pub use table::Code;

/// Longest time that a client is asked to wait before a retry.
const RETRY_AFTER_MAX_MS: u64 = 3_600_000;

/// Most invalid fields that a problem lists.
pub const FIELDS_LISTED_MAX: usize = 1_000;

/// A problem to report to the client.
#[derive(Clone, Debug)]
pub struct HttpProblem {
    /// Determines status, title and advice.
    pub code: Code,
    /// Describes this occurrence.
    pub detail: Cow<'static, str>,
    pub more: Box<ProblemDetails>,
}

/// The optional parts of a problem.
#[derive(Clone, Debug, Default)]
pub struct ProblemDetails {
    /// Further members of the JSON object.
    pub members: Vec<(&'static str, Value)>,
    /// Members too, but typed: in an on-sale, these refusals are as frequent as holds.
    pub seats: Option<RefusedSeats>,
    /// How long to wait before a retry, in milliseconds.
    pub retry_after_ms: Option<u64>,
    /// The earliest time for a retry, by the cluster's clock.
    pub retry_at: Option<Timestamp>,
    /// The revision at which the request was refused.
    pub revision: Option<Revision>,
    /// Whether this is the stored outcome of an earlier request with the same key.
    pub replayed: bool,
    /// A sentence that follows the detail if the route takes an Idempotency-Key.
    pub key_advice: Option<&'static str>,
    pub headers: Vec<(HeaderName, HeaderValue)>,
}

impl HttpProblem {
    pub fn new(code: Code, detail: impl Into<Cow<'static, str>>) -> Self {
        Self { code, detail: detail.into(), more: Box::default() }
    }

    /// A problem that names these seats, in its detail and its members.
    pub fn of_seats(code: Code, seats: RefusedSeats) -> Self {
        let mut problem = Self::new(code, seats.detail());
        problem.more.seats = Some(seats);
        problem
    }

    /// Adds a member to the JSON object.
    pub fn with(mut self, name: &'static str, value: Value) -> Self {
        self.more.members.push((name, value));
        self
    }

    /// Replaces a member of the JSON object.
    pub fn instead(mut self, name: &'static str, value: Value) -> Self {
        self.more.members.retain(|(known, _)| *known != name);
        self.with(name, value)
    }

    /// Says what to do with the Idempotency-Key, which no detail may mention.
    pub fn advise_key(mut self, advice: &'static str) -> Self {
        self.more.key_advice = Some(advice);
        self
    }

    /// Adds the advice about the Idempotency-Key to the detail.
    pub fn for_route_with_key(mut self) -> Self {
        if let Some(advice) = self.more.key_advice.take() {
            self.detail = format!("{} {advice}", self.detail).into();
        }
        self
    }

    /// Sets how long to wait before a retry.
    pub fn after_ms(mut self, ms: u64) -> Self {
        self.more.retry_after_ms = Some(ms.max(1));
        self
    }

    /// Sends `Retry-After: 0`. Any other value makes clients wait for at least a second.
    pub fn retry_at_once(mut self) -> Self {
        self.more.retry_after_ms = Some(0);
        self
    }

    /// Converts `retry_at` to a time to wait. `now_us` is the cluster's clock, in microseconds
    /// since the Unix epoch.
    pub fn at(self, now_us: u64) -> Self {
        match self.more.retry_at {
            Some(Timestamp(retry_us)) => {
                self.after_ms((retry_us.saturating_sub(now_us) / 1000).clamp(1, RETRY_AFTER_MAX_MS))
            }
            None => self,
        }
    }

    /// Adds a header.
    pub fn header(mut self, name: HeaderName, value: HeaderValue) -> Self {
        self.more.headers.push((name, value));
        self
    }

    /// The problem for invalid fields, each with its pointer.
    pub fn invalid(problems: &[Problem]) -> Self {
        let errors = problems
            .iter()
            .take(FIELDS_LISTED_MAX)
            .map(|one| json!({"pointer": one.pointer, "code": one.code, "detail": one.detail}))
            .collect();
        let detail = match problems {
            [only] if only.pointer.is_empty() => format!("Request body: {}", only.detail),
            [only] => format!("{}: {}", only.pointer, only.detail),
            many => format!("{} fields are invalid. See errors.", many.len()),
        };
        Self::new(Code::ValidationFailed, detail).with("errors", Value::Array(errors))
    }

    /// The problem for one invalid field.
    pub fn field(
        pointer: impl Into<String>,
        code: &'static str,
        detail: impl Into<String>,
    ) -> Self {
        Self::invalid(&[Problem { pointer: pointer.into(), code, detail: detail.into() }])
    }

    /// 404 for an object that does not exist or does not belong to the caller.
    pub fn not_found(what: &str) -> Self {
        Self::new(
            Code::NotFound,
            format!("This {what} does not exist, or you have no access to it."),
        )
    }

    /// 401 with the challenge that HTTP requires.
    pub fn unauthenticated() -> Self {
        Self::new(Code::Unauthenticated, "Send a valid access token.")
            .header(header::WWW_AUTHENTICATE, headers::BEARER)
    }

    /// The HTTP response. `instance` is the request's path.
    pub fn response(self, instance: &str, request_id: &str) -> Response<Body> {
        let entry = self.code.entry();
        let body = ProblemOut {
            r#type: format_args!("/problem/{}", entry.name),
            title: entry.title,
            status: entry.status,
            detail: &self.detail,
            instance,
            code: entry.name,
            request_id,
            retryable: entry.retryable,
            revision: self.more.revision.map(Text),
            seats: self.more.seats.as_ref(),
            members: &self.more.members,
        };
        let mut bytes = Vec::with_capacity(1024);
        if let Err(error) = serde_json::to_writer(&mut bytes, &body) {
            tracing::error!(%error, "failed to serialize an error response");
        }

        let mut response = Response::new(Body::from(bytes));
        *response.status_mut() =
            StatusCode::from_u16(entry.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let headers = response.headers_mut();
        headers.reserve(headers::HEADERS_USUAL);
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/problem+json"));
        if let Some(ms) = self.more.retry_after_ms {
            headers.insert(header::RETRY_AFTER, HeaderValue::from(ms.div_ceil(1000)));
        }
        if let Some(revision) = self.more.revision {
            headers::set_revision(headers, revision);
        }
        if self.more.replayed {
            headers.insert(headers::REPLAYED, HeaderValue::from_static("true"));
        }

        for (name, value) in self.more.headers {
            headers.append(name, value);
        }
        response
    }
}

#[derive(Serialize)]
struct ProblemOut<'a> {
    r#type: fmt::Arguments<'a>,
    title: &'a str,
    status: u16,
    detail: &'a str,
    instance: &'a str,
    code: &'a str,
    request_id: &'a str,
    retryable: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
    #[serde(flatten)]
    seats: Option<&'a RefusedSeats>,
    #[serde(flatten, serialize_with = "as_map")]
    members: &'a [(&'static str, Value)],
}

fn as_map<S: Serializer>(members: &[(&str, Value)], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(members.iter().map(|(name, value)| (name, value)))
}

/// The body needs the request's path and id, so the problem travels to the middleware as an
/// extension of an empty response.
impl IntoResponse for HttpProblem {
    fn into_response(self) -> Response<Body> {
        let mut response = Response::default();
        *response.status_mut() = StatusCode::INTERNAL_SERVER_ERROR;
        response.extensions_mut().insert(self);
        response
    }
}

/// The help page of a code, in HTML.
pub fn help_page(code: Code) -> String {
    let entry = code.entry();
    let retry = if entry.retryable {
        "Yes. Send the same request. If it had an Idempotency-Key, keep that."
    } else {
        "No. The same request fails again."
    };
    format!(
        "<!doctype html><html lang=\"en\"><meta \
         charset=\"utf-8\"><title>{name}</title><h1>{title}</h1><p><code>{name}</code>, HTTP \
         status {status}</p><p>{help}</p><h2>Try again?</h2><p>{retry}</p></html>\n",
        name = entry.name,
        title = entry.title,
        status = entry.status,
        help = entry.help,
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_code_has_a_page_and_its_own_name() {
        let mut names: Vec<&str> = Code::all().map(|code| code.entry().name).collect();
        for name in &names {
            let page = help_page(Code::by_name(name).unwrap());
            assert!(page.contains(name) && page.len() > 150, "{name}");
            assert!(name.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_'), "{name}");
        }
        let count = names.len();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), count);
        assert_eq!(Code::by_name("nonsense"), None);
    }

    #[test]
    fn the_table_has_the_order_of_the_codes() {
        for code in Code::all() {
            assert_eq!(code.entry().code, code);
            assert!((400..600).contains(&code.entry().status));
        }
        // A definite refusal never has the status of an unknown outcome, and vice versa.
        for code in Code::all() {
            assert_eq!(code.entry().status == 504, code == Code::OutcomeUnknown);
        }
    }
}
