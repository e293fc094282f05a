//! An HTTP server without boxoffice: one fixed answer at one path. `boxoffice bench read` compares nodes with it.

use std::io;
use std::sync::Arc;

use axum::body::Body;
use axum::http::{HeaderMap, HeaderName, Response};
use axum::routing::get;
use axum::serve::ListenerExt;
use bytes::Bytes;
use tokio::net::TcpListener;

/// The answer to every request.
#[derive(Clone, Debug)]
pub struct FixedAnswer {
    /// Lines such as `content-type: text/plain`.
    pub headers: Vec<String>,
    pub body: Bytes,
}

/// Gives this answer to every `GET /` until the future is dropped.
///
/// # Errors
/// If the listener fails, or the answer is not valid HTTP.
pub async fn serve(listener: TcpListener, answer: FixedAnswer) -> io::Result<()> {
    let mut headers = HeaderMap::new();
    for (name, value) in answer.headers.iter().filter_map(|line| line.split_once(": ")) {
        headers.append(HeaderName::try_from(name).map_err(io::Error::other)?, value.parse().map_err(io::Error::other)?);
    }
    // axum clones the handler for each request.
    let fixed = Arc::new((headers, answer.body));
    let answer = move || {
        let mut response = Response::new(Body::from(fixed.1.clone()));
        *response.headers_mut() = fixed.0.clone();
        std::future::ready(response)
    };
    // Nodes set this option too. It fails only on connections that are already closed.
    let listener = listener.tap_io(|stream| drop(stream.set_nodelay(true)));
    axum::serve(listener, axum::Router::new().route("/", get(answer))).await
}
