//! Receives the body of a request. An upload of staff may take as long as it keeps arriving. Any
//! other body has a fixed time, so that strangers cannot hold memory and connections.

use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::Response;
use bytes::Bytes;
use futures::FutureExt;
use http_body_util::{BodyExt, Limited};
use hyper::body::Body as _;
use tokio::time::{Instant, timeout_at};

use super::exchange::Exchange;
use crate::backend::Context;
use crate::endpoint::response::HttpResult;
use crate::endpoint::{Route, Verb};
use crate::http::error::{Code, HttpProblem};
use crate::state::AppState;

/// A body keeps arriving if it grows by this many bytes in each `body_timeout`.
const PROGRESS_BYTES: usize = 4 * 1024;
/// Most bytes that are read from a body that is not used.
const DRAINED_BYTES_MAX: usize = 4 * 1024 * 1024;

/// Whether these further bytes of a body count as progress. Single bytes must keep nothing open.
pub fn is_progress(received: usize, more: usize) -> bool {
    (received + more) / PROGRESS_BYTES > received / PROGRESS_BYTES
}

/// Returns the body, and the context for the work on it, whose time starts after an upload. The
/// body of a GET is not read, and counts as empty. The sender of an upload must be authenticated.
pub async fn read(
    app: &AppState,
    route: &Route,
    exchange: &Exchange,
    mut cx: Context,
    headers: &HeaderMap,
    body: &mut Body,
) -> HttpResult<(Bytes, Context)> {
    if route.method == Verb::Get {
        return Ok((Bytes::new(), cx));
    }
    let too_large = || {
        let detail = format!("The body can have at most {} bytes.", route.body_max);
        HttpProblem::new(Code::PayloadTooLarge, detail)
    };
    let length = headers
        .get(header::CONTENT_LENGTH)
        .and_then(|value| value.to_str().ok())
        .and_then(|text| text.parse::<usize>().ok());
    if length.is_some_and(|length| length > route.body_max) {
        return Err(too_large());
    }

    let is_upload = route.takes_uploads();
    let mut received = Vec::new();
    let mut until = None;
    loop {
        // Most bodies arrive together with the headers, and need no timer.
        let frame = match body.frame().now_or_never() {
            Some(frame) => frame,
            None => {
                let begun = Instant::now();
                let until = *until.get_or_insert(begun + app.config.body_timeout);
                let frame = timeout_at(until, body.frame()).await;
                if is_upload {
                    cx.deadline += begun.elapsed();
                } else {
                    exchange.excuse_late_body();
                }
                frame.map_err(|_elapsed| {
                    HttpProblem::new(Code::RequestTimeout, "The body did not arrive in time.")
                })?
            }
        };
        let Some(frame) = frame else { return Ok((received.into(), cx)) };
        let frame = frame.map_err(|_disconnected| {
            HttpProblem::new(Code::MalformedRequest, "The body is incomplete.")
        })?;

        let more = frame.into_data().unwrap_or_default();
        if received.len() + more.len() > route.body_max {
            return Err(too_large());
        }
        if received.is_empty() && body.is_end_stream() {
            return Ok((more, cx));
        }
        if is_upload && is_progress(received.len(), more.len()) {
            until = None;
            received.reserve_exact(length.unwrap_or(0).saturating_sub(received.len()));
        }
        received.extend_from_slice(&more);
    }
}

/// Whether the client sends the body only when it is asked to.
pub fn expects_continue(headers: &HeaderMap) -> bool {
    headers.contains_key(header::EXPECT)
}

/// Reads the rest of the body after a request was refused early. Otherwise the connection could not
/// be reused, and a reset could destroy the response. If that is not possible, the response closes
/// the connection.
pub async fn discard(app: &AppState, body: Body, expects_continue: bool, response: &mut Response) {
    if !body.is_end_stream() && (expects_continue || !drain(app, body).await) {
        response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
    }
}

/// Returns whether the whole body was read. Both the bytes and the time are limited.
async fn drain(app: &AppState, body: Body) -> bool {
    if body.size_hint().lower() > DRAINED_BYTES_MAX as u64 {
        return false;
    }
    let mut rest = Limited::new(body, DRAINED_BYTES_MAX);
    let read = async { while matches!(rest.frame().await, Some(Ok(_))) {} };
    tokio::time::timeout(app.config.body_timeout, read).await.is_ok() && rest.is_end_stream()
}
