//! Connects to a peer over TCP. With TLS, verifies that it is the expected node.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use boxoffice_tls::peers::Peers as TlsPeers;
use boxoffice_tls::stream::Stream;
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tonic::codegen::Service;
use tonic::transport::Uri;

use super::SILENCE_MAX;
use super::silence::Watched;
use crate::peers::refusals::Refusals;

/// Timeout of the TLS handshake. A proxy accepts a connection at once, so the handshake may also
/// wait for the round trip of TCP.
const HANDSHAKE_MAX: Duration = SILENCE_MAX.saturating_mul(2);

/// Connects to one peer.
#[derive(Clone)]
pub struct PeerConnector {
    /// `host:port`.
    pub address: String,
    /// The identity that the peer must prove. `None`: no TLS.
    pub security: Option<Expected>,
}

/// The identity that a peer must prove.
#[derive(Clone)]
pub struct Expected {
    pub tls: Arc<TlsPeers>,
    /// The name on the peer's certificate.
    pub name: String,
    /// Counts failed handshakes.
    pub refusals: Arc<Refusals>,
}

impl PeerConnector {
    async fn connect(self) -> io::Result<Stream> {
        let stream = timeout(SILENCE_MAX, TcpStream::connect(&self.address)).await??;
        stream.set_nodelay(true)?;
        let Some(expected) = &self.security else { return Ok(Stream::Plain(stream)) };
        let connected =
            timeout(HANDSHAKE_MAX, expected.tls.connect(stream, &expected.name)).await?;
        if let Err(error) = &connected {
            expected
                .refusals
                .count_handshake(&format!("{} at {}", expected.name, self.address), error);
        }
        connected
    }
}

impl Service<Uri> for PeerConnector {
    type Response = TokioIo<Watched<Stream>>;
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = io::Result<TokioIo<Watched<Stream>>>> + Send>>;

    fn poll_ready(&mut self, _cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _uri: Uri) -> Self::Future {
        let connector = self.clone();
        Box::pin(async move { connector.connect().await.map(Watched::new).map(TokioIo::new) })
    }
}
