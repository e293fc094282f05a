//! The process exits when the server returns, so the server must first wait for all work in
//! progress.

use std::time::Duration;

use boxoffice_api::config::{ApiConfig, Network};
use futures::StreamExt;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_tungstenite::connect_async;

use super::sockets::{SOON, Server, read_until};
use crate::fake::event_id;
use crate::harness::config;

/// A server that waits for nothing returns within this time. If the machine is too busy for that, a
/// test passes without showing anything.
const MOMENT: Duration = Duration::from_millis(200);

/// A server whose timeouts do not expire during a test.
async fn start() -> Server {
    Server::start(ApiConfig { drain_timeout: SOON * 2, body_timeout: SOON * 2, ..config() }).await
}

/// Starts a request whose body, `{}`, is missing.
async fn begin_request(server: &Server) -> TcpStream {
    let mut stream = TcpStream::connect(server.address).await.unwrap();
    let head = b"POST /session HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\n\
                 content-length: 2\r\nexpect: 100-continue\r\n\r\n";
    stream.write_all(head).await.unwrap();
    assert!(read_until(&mut stream, "\r\n\r\n").await.starts_with("HTTP/1.1 100"));
    stream
}

#[tokio::test]
async fn the_server_waits_for_a_request_in_progress() {
    let mut server = start().await;
    let mut request = begin_request(&server).await;
    server.stop.take().unwrap().send(()).unwrap();
    assert!(timeout(MOMENT, &mut server.done).await.is_err(), "the request has no response yet");
    request.write_all(b"{}").await.unwrap();
    let response = read_until(&mut request, "").await;
    assert!(response.starts_with("HTTP/1.1 4"), "{response}");
    timeout(SOON, server.done).await.unwrap().unwrap();
}

#[tokio::test]
async fn a_request_that_never_ends_delays_the_server_only_until_the_timeout() {
    let mut server =
        Server::start(ApiConfig { drain_timeout: MOMENT, body_timeout: SOON * 2, ..config() })
            .await;
    let _request = begin_request(&server).await;
    server.stop.take().unwrap().send(()).unwrap();
    timeout(SOON, server.done).await.unwrap().unwrap();
}

#[tokio::test]
async fn the_server_waits_until_every_socket_is_closed() {
    let mut server = start().await;
    let (mut unsubscribed, _) =
        connect_async(format!("ws://{}/event/{}/seat/live", server.address, event_id()))
            .await
            .unwrap();
    let slow_socket = server.app.api.state().hub.drained();
    server.stop.take().unwrap().send(()).unwrap();
    let received = timeout(SOON, unsubscribed.next()).await.unwrap().unwrap().unwrap();
    assert!(received.to_text().unwrap().contains("\"bye\""), "{received}");
    assert!(timeout(MOMENT, &mut server.done).await.is_err(), "a socket is still open");
    drop(slow_socket);
    timeout(SOON, server.done).await.unwrap().unwrap();
}

#[tokio::test]
async fn the_server_waits_for_a_socket_that_opens_during_the_shutdown() {
    let mut server = start().await;
    let mut request = begin_request(&server).await;
    server.stop.take().unwrap().send(()).unwrap();
    timeout(SOON, server.app.api.state().hub.drained().wait()).await.unwrap();
    assert!(timeout(MOMENT, &mut server.done).await.is_err(), "the request has no response yet");
    let late_socket = server.app.api.state().hub.drained();
    request.write_all(b"{}").await.unwrap();
    read_until(&mut request, "").await;
    assert!(timeout(MOMENT, &mut server.done).await.is_err(), "a socket is still open");
    drop(late_socket);
    timeout(SOON, server.done).await.unwrap().unwrap();
}

#[tokio::test]
async fn the_server_does_not_wait_for_a_proxy_that_has_sent_nothing() {
    let proxies = vec![Network::parse("127.0.0.1").unwrap()];
    let long = SOON * 2;
    let config = ApiConfig {
        proxies,
        proxy_protocol: true,
        drain_timeout: long,
        handshake_timeout: long,
        ..config()
    };
    let mut server = Server::start(config).await;
    let _silent = TcpStream::connect(server.address).await.unwrap();

    // Connections are accepted in order. The server closes this one, because it has no PROXY
    // header.
    let mut later = TcpStream::connect(server.address).await.unwrap();
    later.write_all(b"GET / HTTP/1.1\r\nhost: x\r\n\r\n").await.unwrap();
    let _ = timeout(SOON, later.read_u8()).await.unwrap();
    server.stop.take().unwrap().send(()).unwrap();
    timeout(SOON, server.done).await.unwrap().unwrap();
}

#[tokio::test]
async fn a_proxy_can_use_its_connection_once_more_during_the_shutdown() {
    const REQUEST: &[u8] = b"GET /healthz HTTP/1.1\r\nhost: x\r\n\r\n";
    let mut server = Server::start(ApiConfig {
        proxies: vec![Network::parse("127.0.0.1").unwrap()],
        ..config()
    })
    .await;
    let mut proxy = TcpStream::connect(server.address).await.unwrap();
    server.stop.take().unwrap().send(()).unwrap();
    timeout(SOON, server.app.api.state().hub.drained().wait()).await.unwrap();
    proxy.write_all(REQUEST).await.unwrap();
    let response = read_until(&mut proxy, "").await;
    assert!(
        response.starts_with("HTTP/1.1 200") && response.contains("connection: close"),
        "{response}"
    );
    timeout(SOON, server.done).await.unwrap().unwrap();
}
