//! An HTTP server without boxoffice: one fixed response at one path. `boxoffice-bench read`
//! compares nodes with it.

use std::io;
use std::sync::Arc;

use axum::body::Body;
use axum::http::{HeaderMap, HeaderName, Response};
use axum::routing::get;
use axum::serve::ListenerExt;
use bytes::Bytes;
use tokio::net::TcpListener;

/// The response to every request.
#[derive(Clone, Debug)]
pub struct FixedResponse {
    /// Lines such as `content-type: text/plain`.
    pub headers: Vec<String>,
    pub body: Bytes,
}

/// Gives this response to every `GET /` until the future is dropped.
///
/// # Errors
/// If the listener fails, or the response is not valid HTTP.
pub async fn serve(listener: TcpListener, fixed_response: FixedResponse) -> io::Result<()> {
    let mut headers = HeaderMap::new();
    for (name, value) in fixed_response.headers.iter().filter_map(|line| line.split_once(": ")) {
        headers.append(
            HeaderName::try_from(name).map_err(io::Error::other)?,
            value.parse().map_err(io::Error::other)?,
        );
    }

    // axum clones the handler for each request.
    let fixed = Arc::new((headers, fixed_response.body));
    let fixed_response = move || {
        let mut response = Response::new(Body::from(fixed.1.clone()));
        *response.headers_mut() = fixed.0.clone();
        std::future::ready(response)
    };

    // Nodes set this option too. It fails only on connections that are already closed.
    let listener = listener.tap_io(|stream| drop(stream.set_nodelay(true)));
    axum::serve(listener, axum::Router::new().route("/", get(fixed_response))).await
}
