//! Accepts connections of peers: the TLS handshake, and the identity that it proves.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use boxoffice_cluster_config::ids::{ClusterName, NodeId};
use boxoffice_cluster_config::tls::peer_name;
use boxoffice_tls::peers::{PeerChain, Peers as TlsPeers};
use boxoffice_tls::stream::Stream;
use futures::StreamExt;
use parking_lot::RwLock;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::{TcpListener, TcpStream};
use tonic::transport::server::Connected;

use super::SILENCE_MAX;
use super::connect::Expected;
use crate::peers::refusals::Refusals;

/// Maximum number of handshakes at the same time. Further ones wait.
const HANDSHAKES_MAX: usize = 256;
/// Pause after a failure to accept a connection, for example without free file descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// Mutual TLS, and the certificate names of the nodes that may connect.
#[derive(Clone)]
pub struct Security {
    pub tls: Arc<TlsPeers>,
    cluster: ClusterName,
    names: Arc<RwLock<BTreeMap<u64, String>>>,
}

impl Security {
    /// Accepts no node before [`Self::update_members`] is called.
    pub fn new(tls: Arc<TlsPeers>, cluster: &ClusterName) -> Self {
        Self { tls, cluster: cluster.clone(), names: Arc::default() }
    }

    /// Sets the nodes that may connect. They include removed nodes, so that these learn of their
    /// removal.
    pub fn update_members(&self, nodes: impl IntoIterator<Item = NodeId>) {
        *self.names.write() =
            nodes.into_iter().map(|node| (node.0, peer_name(&self.cluster, node))).collect();
    }

    /// The identity that a node must prove when it is called.
    pub fn expected(&self, node: NodeId, refusals: &Arc<Refusals>) -> Expected {
        Expected {
            tls: self.tls.clone(),
            name: peer_name(&self.cluster, node),
            refusals: refusals.clone(),
        }
    }
}

/// The checks of incoming connections.
#[derive(Clone)]
pub struct PeerAcceptor {
    pub security: Option<Security>,
    pub refusals: Arc<Refusals>,
}

/// The identity of the node at the other end of a connection.
#[derive(Clone)]
pub enum Caller {
    /// Unknown: there is no TLS.
    Anyone,
    /// The node has a certificate with the names of these members.
    Members { nodes: Arc<BTreeSet<u64>>, shown: PeerChain, from: SocketAddr },
}

impl Caller {
    /// Whether the caller may act as this node.
    pub fn may_act_as(&self, node: u64) -> bool {
        match self {
            Self::Anyone => true,
            Self::Members { nodes, .. } => nodes.contains(&node),
        }
    }
}

impl PeerAcceptor {
    /// The accepted connections. Refused ones are counted and closed.
    pub fn inbound(
        self,
        listener: TcpListener,
    ) -> impl futures::Stream<Item = io::Result<Inbound>> {
        let arrivals = futures::stream::unfold(listener, |listener| async {
            loop {
                match listener.accept().await {
                    Ok(arrived) => return Some((arrived, listener)),
                    Err(error) => {
                        tracing::debug!(%error, "failed to accept a peer connection");
                        tokio::time::sleep(ACCEPT_PAUSE).await;
                    }
                }
            }
        });
        let handshakes = arrivals.map(move |(stream, from)| self.clone().admit(stream, from));
        handshakes
            .buffer_unordered(HANDSHAKES_MAX)
            .filter_map(|guest| std::future::ready(guest.map(Ok)))
    }

    async fn admit(self, stream: TcpStream, from: SocketAddr) -> Option<Inbound> {
        stream.set_nodelay(true).ok()?;
        let Some(security) = &self.security else {
            return Some(Inbound { stream: Stream::Plain(stream), caller: Caller::Anyone });
        };
        let (stream, shown) =
            match tokio::time::timeout(SILENCE_MAX, security.tls.accept(stream)).await {
                Ok(Ok(accepted)) => accepted,
                Ok(Err(error)) => {
                    self.refusals.count_handshake(&from, &error);
                    return None;
                }
                Err(_) => {
                    self.refusals.count_handshake(&from, &"the handshake timed out");
                    return None;
                }
            };
        let is_shown = |(_, name): &(&u64, &String)| shown.certificate.has_name(name);
        let nodes: BTreeSet<u64> =
            security.names.read().iter().filter(is_shown).map(|(node, _)| *node).collect();
        if nodes.is_empty() {
            let names = shown.certificate.names.join(", ");
            self.refusals.count_identity(
                &from,
                &format!("its certificate is for {names}, which is not a member of this cluster"),
            );
            return None;
        }
        Some(Inbound { stream, caller: Caller::Members { nodes: Arc::new(nodes), shown, from } })
    }
}

/// An accepted connection.
pub struct Inbound {
    stream: Stream,
    caller: Caller,
}

impl Connected for Inbound {
    type ConnectInfo = Caller;

    fn connect_info(&self) -> Caller {
        self.caller.clone()
    }
}

impl AsyncRead for Inbound {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buffer)
    }
}

impl AsyncWrite for Inbound {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }
}
