//! The address of `dev` that outlives any node: a small reverse proxy.
//!
//! It stays with one node while that works, so that a browser reads its own writes. Each request
//! gets a new connection, so a failure to connect proves that nothing was sent.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use axum::extract::Request;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::serve::ListenerExt;
use hyper::upgrade::OnUpgrade;
use hyper_util::rt::TokioIo;
use serde_json::json;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{sleep, timeout};

use crate::launcher::LocalCluster;

/// A node that takes longer to say that it is alive counts as hung.
const ALIVE_MAX: Duration = Duration::from_secs(5);

struct Proxy {
    /// As `host:port`.
    nodes: Vec<String>,
    /// The index of the node that is tried first.
    current: AtomicUsize,
}

/// Serves `own` routes in the background, and passes all other requests to the cluster.
pub fn spawn(
    listener: std::net::TcpListener,
    cluster: &LocalCluster,
    own: Router,
) -> std::io::Result<()> {
    let nodes = (1..=cluster.size()).map(|node| cluster.settings(node).http.clone()).collect();
    let proxy = Arc::new(Proxy { nodes, current: AtomicUsize::new(0) });
    let routes = own.fallback(async move |request: Request| proxy.forward(request).await);
    listener.set_nonblocking(true)?;
    let listener = TcpListener::from_std(listener)?.tap_io(|stream| drop(stream.set_nodelay(true)));
    tokio::spawn(axum::serve(listener, routes).into_future());
    Ok(())
}

impl Proxy {
    /// Tries each node once. Only a read goes on to the next one after it was sent. The last node
    /// is never given up: if all seem to hang, the machine is probably only busy.
    async fn forward(&self, mut request: Request) -> Response {
        let upgrade = hyper::upgrade::on(&mut request);
        let (head, mut body) = request.into_parts();
        let first = self.current.load(Relaxed);
        for index in (first..self.nodes.len()).chain(0..first) {
            let node = &self.nodes[index];
            let Ok(stream) = TcpStream::connect(node).await else { continue };
            let request = Request::from_parts(head.clone(), std::mem::take(&mut body));
            let next = (index + 1) % self.nodes.len();
            let response = tokio::select! {
                response = send(stream, request) => response.ok(),
                () = hangs(node), if next != first => None,
            };
            if let Some(mut response) = response {
                self.current.store(index, Relaxed);
                if response.status() == StatusCode::SWITCHING_PROTOCOLS {
                    tokio::spawn(tunnel(upgrade, hyper::upgrade::on(&mut response)));
                }
                return response;
            }
            if !head.method.is_safe() {
                self.current.store(next, Relaxed);
                let detail = "The node did not respond. Repeat the request unchanged.";
                return problem(StatusCode::GATEWAY_TIMEOUT, "outcome_unknown", detail);
            }
        }
        problem(StatusCode::SERVICE_UNAVAILABLE, "not_ready", "No node responds.")
    }
}

async fn send(stream: TcpStream, request: Request) -> anyhow::Result<Response> {
    stream.set_nodelay(true)?;
    let (mut sender, connection) =
        hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
    tokio::spawn(connection.with_upgrades());
    Ok(sender.send_request(request).await?.map(Body::new))
}

/// Returns if the node hangs. A timeout on the request itself would also end long polls.
async fn hangs(node: &str) {
    loop {
        sleep(Duration::from_secs(1)).await;
        let ask = async {
            let request = Request::get("/healthz").header(header::HOST, node).body(Body::empty())?;
            send(TcpStream::connect(node).await?, request).await
        };
        if timeout(ALIVE_MAX, ask).await.is_err() {
            return;
        }
    }
}

/// Connects the two ends of a WebSocket.
async fn tunnel(client: OnUpgrade, node: OnUpgrade) -> anyhow::Result<()> {
    let mut client = TokioIo::new(client.await?);
    tokio::io::copy_bidirectional(&mut client, &mut TokioIo::new(node.await?)).await?;
    Ok(())
}

/// An error in the form of the API's.
pub fn problem(status: StatusCode, code: &str, detail: &str) -> Response {
    let body = json!({"status": status.as_u16(), "code": code, "detail": detail}).to_string();
    (status, [(header::CONTENT_TYPE, "application/problem+json")], body).into_response()
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    /// A node that reads a request, writes this, and closes the connection.
    async fn node(response: &'static str) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                assert!(stream.read(&mut [0; 1024]).await.unwrap() > 0);
                stream.write_all(response.as_bytes()).await.unwrap();
            }
        });
        address
    }

    #[tokio::test]
    async fn a_write_goes_to_another_node_only_if_it_was_not_sent() {
        let good = node("HTTP/1.1 204 No Content\r\n\r\n").await;
        let dies = node("").await;
        let dead = "127.0.0.1:0".to_owned();
        for (method, nodes, expected) in [
            ("POST", [&dead, &good], 204),
            ("POST", [&dies, &good], 504),
            ("DELETE", [&dies, &good], 504),
            ("GET", [&dies, &good], 204),
            ("POST", [&dead, &dead], 503),
        ] {
            let proxy = Proxy { nodes: nodes.map(String::clone).into(), current: 0.into() };
            let request = Request::builder().method(method).body(Body::empty()).unwrap();
            assert_eq!(proxy.forward(request).await.status(), expected, "{method} {nodes:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn the_last_node_may_take_as_long_as_it_needs() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let slow = listener.local_addr().unwrap().to_string();
        let proxy = Proxy { nodes: vec![slow.clone(), slow], current: 0.into() };
        tokio::spawn(async move {
            sleep(ALIVE_MAX * 10).await;
            axum::serve(listener, Router::new().fallback(async || StatusCode::NO_CONTENT)).await
        });
        assert_eq!(proxy.forward(Request::new(Body::empty())).await.status(), 204);
    }
}
