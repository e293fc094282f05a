//! The HTTP/1.1 server of the sandbox. A lost response is simulated by closing the connection.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::Incoming;
use hyper::header::{HeaderName, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use tokio::net::{TcpListener, TcpStream};

use super::api_error::ApiError;
use super::call::{Call, Reply};
use super::provider::Provider;
use super::{control, page};

/// The maximum size of a body, in bytes.
const BODY_BYTES_MAX: usize = 64 * 1024;

/// Closes a connection without a response.
#[derive(Debug, thiserror::Error)]
#[error("no response")]
struct Dropped;

/// Serves until `stop` completes. Open requests are dropped, as in a crash: every acknowledged
/// change is durable.
pub async fn serve(listener: TcpListener, provider: Arc<Provider>, stop: impl Future<Output = ()>) {
    let mut stop = std::pin::pin!(stop);
    loop {
        tokio::select! {
            () = &mut stop => return,
            accepted = listener.accept() => match accepted {
                Ok((stream, _)) => {
                    drop(tokio::spawn(serve_connection(stream, Arc::clone(&provider))));
                }
                // There is no free file descriptor, or the client has disconnected.
                Err(_) => tokio::time::sleep(Duration::from_millis(50)).await,
            },
        }
    }
}

async fn serve_connection(stream: TcpStream, provider: Arc<Provider>) {
    let _ = stream.set_nodelay(true);
    let service = service_fn(move |request| {
        let provider = Arc::clone(&provider);
        async move { handle(&provider, request).await.map(response).ok_or(Dropped) }
    });
    // An error is a client that disconnected, or a response that was dropped on purpose.
    let _ = http1::Builder::new().serve_connection(TokioIo::new(stream), service).await;
}

async fn handle(provider: &Provider, request: Request<Incoming>) -> Option<Reply> {
    let (head, body) = request.into_parts();
    let header = |name: &str| {
        head.headers.get(name).and_then(|value| value.to_str().ok()).map(ToOwned::to_owned)
    };
    let mut call = Call {
        method: head.method.as_str().to_owned(),
        path: head.uri.path().to_owned(),
        query: head.uri.query().unwrap_or_default().to_owned(),
        authorization: header("authorization"),
        key: header("idempotency-key"),
        body: Bytes::new(),
    };
    match Limited::new(body, BODY_BYTES_MAX).collect().await {
        Ok(body) => call.body = body.to_bytes(),
        Err(_) => {
            return Some(
                ApiError::invalid("body_too_large", "The body is too large or did not arrive.")
                    .into(),
            );
        }
    }

    let segments: Vec<&str> = call.path.trim_matches('/').split('/').collect();
    match segments.as_slice() {
        ["sandbox", "action", id] if !provider.is_down() => {
            Some(page::handle(provider, &call, id).await)
        }
        ["sandbox", what] => Some(control::handle(provider, &call, what).await),
        _ if provider.is_down() => None,
        _ => provider.handle(&call).await,
    }
}

fn response(reply: Reply) -> Response<Full<Bytes>> {
    let mut response = Response::new(Full::new(reply.body));
    *response.status_mut() = hyper::StatusCode::from_u16(reply.status)
        .unwrap_or(hyper::StatusCode::INTERNAL_SERVER_ERROR);
    let headers = response.headers_mut();
    headers.insert(hyper::header::CONTENT_TYPE, HeaderValue::from_static(reply.kind));
    headers.insert(hyper::header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    if let Some((name, value)) = reply.header
        && let Ok(value) = HeaderValue::from_str(&value)
    {
        headers.insert(HeaderName::from_static(name), value);
    }
    response
}
