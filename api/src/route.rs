//! The handlers of the routes. Each reads the request, calls the backend and writes the answer.

pub mod admin;
pub mod backup;
pub mod change;
pub mod event;
pub mod guest;
pub mod hold;
pub mod import;
pub mod inspection;
pub mod key;
pub mod list;
pub mod media;
pub mod member;
pub mod page;
pub mod payment_webhook;
pub mod performer;
pub mod price;
pub mod promo;
pub mod queue;
pub mod queue_control;
pub mod refund;
pub mod sale;
pub mod scan;
pub mod search;
pub mod seat;
pub mod session;
pub mod site;
pub mod ticket;
pub mod user;
pub mod venue;
pub mod wait;
pub mod waitlist;
pub mod watch_socket;
pub mod watch_stream;
pub mod webhook;

use axum::body::Body;
use axum::http::{HeaderValue, Response, StatusCode, header};

use crate::call::Call;
use crate::error::HttpProblem;

/// The result of a handler.
pub type Outcome = Result<Response<Body>, HttpProblem>;

/// Lets any client or cache reuse an answer for a second.
pub const PUBLIC_FOR_A_MOMENT: HeaderValue = HeaderValue::from_static("public, max-age=1, stale-while-revalidate=5");

fn cacheable(response: &mut Response<Body>) {
    response.headers_mut().insert(header::CACHE_CONTROL, PUBLIC_FOR_A_MOMENT);
}

/// Sets an answer's ETag. Answers 304 if the client already has this version.
fn tagged(call: &Call, mut response: Response<Body>, tag: &str) -> Response<Body> {
    if call.has_tag(tag.as_bytes()) {
        *response.status_mut() = StatusCode::NOT_MODIFIED;
        *response.body_mut() = Body::empty();
        response.headers_mut().remove(header::CONTENT_TYPE);
    }
    if let Ok(value) = HeaderValue::try_from(tag) {
        response.headers_mut().insert(header::ETAG, value);
    }
    response
}

/// Sets the `Link` header to the next page.
fn linked(call: &Call, response: &mut Response<Body>, next: Option<&str>) {
    let Some(next) = next else { return };
    let mut link = format!("<{}?", call.parts.uri.path());
    for pair in call.parts.uri.query().unwrap_or_default().split('&') {
        if !pair.is_empty() && !pair.starts_with("cursor=") {
            link.push_str(pair);
            link.push('&');
        }
    }
    link.push_str("cursor=");
    for byte in next.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
            link.push(char::from(byte));
        } else {
            link.push_str(&format!("%{byte:02X}"));
        }
    }
    link.push_str(">; rel=\"next\"");
    if let Ok(value) = HeaderValue::try_from(link) {
        response.headers_mut().insert(header::LINK, value);
    }
}
