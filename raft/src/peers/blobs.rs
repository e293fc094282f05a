//! Exchange of files that are stored outside the groups. The implementation of [`Blobs`] decides
//! what the files are and where they are stored. The requesting node checks what it gets.

use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use boxoffice_cluster_config::groups::{CATALOG, Shard};
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_macros::async_trait;
use bytes::Bytes;

use super::{CallError, PeerClient, refusal};
use crate::env::Lane;
use crate::proto::{self, refused::Reason, reply, request};

/// Maximum size of a piece, in bytes.
pub const PIECE_BYTES_MAX: u32 = 1024 * 1024;

/// The name of a file: usually the 256-bit hash of its content.
pub type BlobHash = [u8; 32];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Piece {
    /// The length of the whole file, in bytes.
    pub total: u64,
    /// Empty past the end of the file.
    pub data: Bytes,
}

/// The peer did not report whether it has the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NoResponse;

/// The files of this node, as its peers request them.
#[async_trait]
pub trait Blobs: Send + Sync + 'static {
    /// Reads a piece of a local file, starting at `offset`. `None` if this node does not have the
    /// file. Nothing is verified: the requesting node does that.
    async fn read(&self, hash: BlobHash, offset: u64, bytes_max: u32) -> Option<Piece>;

    /// Stores a file durably. Fetches it from this peer if it is missing. Returns whether this node
    /// has the file now.
    async fn keep(&self, from: NodeId, hash: BlobHash) -> bool;
}

/// Client for the files of the other nodes.
#[derive(Clone)]
pub struct BlobPeers {
    pub(crate) peers: Arc<PeerClient>,
}

impl BlobPeers {
    /// The other nodes, without front nodes. Slow ones come last.
    pub fn others(&self) -> Vec<NodeId> {
        let mut nodes = self.peers.other_data_nodes();
        nodes.sort_by_cached_key(|node| self.peers.is_slow(node.0));
        nodes
    }

    /// How many of [`Self::others`] must have a file of this node, so that a majority has it. The
    /// copy of a front node does not count.
    pub fn copies_needed(&self) -> usize {
        let own = usize::from(self.peers.identity().shard != Shard::FRONT);
        (self.others().len() + own) / 2 + 1 - own
    }

    /// How many of them must lack a file that this node lacks, so that no majority can have it.
    pub fn misses_needed(&self) -> usize {
        let data_nodes = self.peers.book().current().data_nodes(CATALOG).len();
        self.others().len().saturating_sub(data_nodes / 2)
    }

    /// Reads a piece of at most [`PIECE_BYTES_MAX`] bytes from a peer. `None` if the peer does not
    /// have the file. It waits for as long as the link needs.
    ///
    /// # Errors
    /// If the call is lost, or the peer refuses.
    pub async fn read(
        &self,
        peer: NodeId,
        hash: BlobHash,
        offset: u64,
    ) -> Result<Option<Piece>, NoResponse> {
        let ask = proto::ReadBlob {
            hash: Bytes::copy_from_slice(&hash),
            offset,
            bytes_max: PIECE_BYTES_MAX,
        };
        let body = request::Body::ReadBlob(ask);
        let response = self.peers.call_bulk(peer.0, 0, Lane::Snapshot, body).await;
        match response.inspect_err(|error| log_failure(peer, error)) {
            Ok(reply::Body::BlobPiece(piece)) => {
                Ok(Some(Piece { total: piece.total, data: piece.data }))
            }
            Err(CallError::Refused(Reason::NotFound, _)) => Ok(None),
            _ => Err(NoResponse),
        }
    }

    /// Reads a file that fits into one piece.
    ///
    /// # Errors
    /// Why the peer did not send it, for people.
    pub async fn read_small(
        &self,
        peer: NodeId,
        hash: BlobHash,
        timeout: Duration,
    ) -> Result<Bytes, String> {
        let ask = proto::ReadBlob {
            hash: Bytes::copy_from_slice(&hash),
            offset: 0,
            bytes_max: PIECE_BYTES_MAX,
        };
        match self.call(peer, request::Body::ReadBlob(ask), timeout).await {
            Ok(reply::Body::BlobPiece(piece)) => Ok(piece.data),
            Ok(_) => Err("unexpected response".to_owned()),
            Err(CallError::NotSent(why) | CallError::Lost(why) | CallError::Refused(_, why)) => {
                Err(why)
            }
        }
    }

    /// Asks a peer to fetch a file from this node and store it. Returns whether the peer confirmed
    /// within `timeout` that it has the file.
    pub async fn keep(&self, peer: NodeId, hash: BlobHash, timeout: Duration) -> bool {
        let ask = proto::KeepBlob { hash: Bytes::copy_from_slice(&hash) };
        matches!(
            self.call(peer, request::Body::KeepBlob(ask), timeout).await,
            Ok(reply::Body::BlobKept(_))
        )
    }

    async fn call(
        &self,
        peer: NodeId,
        body: request::Body,
        timeout: Duration,
    ) -> Result<reply::Body, CallError> {
        let response = self.peers.call(peer.0, 0, Lane::Snapshot, body, timeout).await;
        response.inspect_err(|error| log_failure(peer, error))
    }
}

fn log_failure(peer: NodeId, error: &CallError) {
    tracing::debug!(%peer, %error, "file request to a peer failed");
}

/// Responds to the file requests of peers, once an implementation of [`Blobs`] is registered.
#[derive(Default)]
pub struct BlobServer {
    blobs: OnceLock<Weak<dyn Blobs>>,
}

impl BlobServer {
    /// Registers the implementation. Later calls have no effect.
    pub fn open(&self, blobs: Weak<dyn Blobs>) {
        let _ = self.blobs.set(blobs);
    }

    /// Responds to a peer. `None` if the call does not concern files.
    pub async fn handle(
        &self,
        from: u64,
        body: &request::Body,
    ) -> Option<Result<reply::Body, proto::Refused>> {
        match body {
            request::Body::ReadBlob(ask) => Some(self.read(ask).await),
            request::Body::KeepBlob(ask) => Some(self.keep(from, ask).await),
            _ => None,
        }
    }

    async fn read(&self, ask: &proto::ReadBlob) -> Result<reply::Body, proto::Refused> {
        let (blobs, hash) = self.parse_request(&ask.hash)?;
        match blobs.read(hash, ask.offset, ask.bytes_max.min(PIECE_BYTES_MAX)).await {
            Some(piece) => Ok(reply::Body::BlobPiece(proto::BlobPiece {
                total: piece.total,
                data: piece.data,
            })),
            None => Err(refusal(Reason::NotFound, "the file does not exist on this node")),
        }
    }

    async fn keep(&self, from: u64, ask: &proto::KeepBlob) -> Result<reply::Body, proto::Refused> {
        let (blobs, hash) = self.parse_request(&ask.hash)?;
        match blobs.keep(NodeId(from), hash).await {
            true => Ok(reply::Body::BlobKept(proto::BlobKept {})),
            false => Err(refusal(Reason::NotReady, "the file could not be stored")),
        }
    }

    fn parse_request(&self, hash: &Bytes) -> Result<(Arc<dyn Blobs>, BlobHash), proto::Refused> {
        let blobs = self
            .blobs
            .get()
            .and_then(Weak::upgrade)
            .ok_or_else(|| refusal(Reason::NotReady, "this node does not serve files yet"))?;
        let hash = hash
            .as_ref()
            .try_into()
            .map_err(|_wrong_length| refusal(Reason::Other, "invalid hash"))?;
        Ok((blobs, hash))
    }
}
