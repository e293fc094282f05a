//! HTTPS: connections without a complete TLS handshake are closed.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_tls::clients::Clients;
use boxoffice_tls::issue::{Existing, Folder, Validity};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use super::sockets::Server;
use crate::harness::config;

/// A timeout that is long enough on a busy machine.
const SOON: Duration = Duration::from_secs(30);

/// Sends these bytes, and returns what the server sends until it closes the connection.
async fn say(address: &str, bytes: &[u8]) -> Vec<u8> {
    let mut stream = TcpStream::connect(address).await.unwrap();
    stream.write_all(bytes).await.unwrap();
    let mut response = Vec::new();
    let _ =
        tokio::time::timeout(SOON, stream.read_to_end(&mut response)).await.expect("it hangs up");
    response
}

#[tokio::test]
async fn connections_without_a_tls_handshake_are_closed() {
    let dir = tempfile::tempdir().unwrap();
    let folder = Folder::at(dir.path(), "test");
    folder.make_ca(Validity::days(2), Existing::Keep).unwrap();
    folder
        .make_node(1, &["localhost".into(), "127.0.0.1".into()], Validity::days(2), Existing::Keep)
        .unwrap();
    let mut config = config();
    config.tls = Some(Arc::new(Clients::open(folder.node(1).own).unwrap()));
    config.handshake_timeout = Duration::from_millis(500);
    // Only one connection at a time, so the test fails if a closed one keeps its permit.
    config.connections_max = 1;
    let server = Server::start(config).await;
    let url = server.url().replace("http://", "https://");
    let address = url.trim_start_matches("https://").to_owned();

    assert!(!say(&address, b"GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n").await.starts_with(b"HTTP"));
    assert!(say(&address, b"").await.is_empty(), "who says nothing");
    assert!(say(&address, b"\x16\x03\x01\x02").await.len() < 20, "who begins and goes no further");
    let root =
        reqwest::Certificate::from_pem(&std::fs::read(folder.ca().certificate).unwrap()).unwrap();
    let client = boxoffice_api::client::http().no_proxy().tls_certs_only([root]).build().unwrap();
    let mut responded = false;
    for _ in 0..100 {
        responded = client
            .get(format!("{url}/healthz"))
            .send()
            .await
            .is_ok_and(|response| response.status() == 200);
        if responded {
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert!(responded, "the place was given back");
    let metrics = server.app.api.state().metrics.text(Vec::new()).unwrap();
    assert!(metrics.contains("boxoffice_http_tls_handshake_failures_total 3"), "{metrics}");
}
