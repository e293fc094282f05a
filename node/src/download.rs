//! Fetches a whole file from another node, piece by piece.

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_raft::peers::blobs::{BlobHash, BlobPeers, NoResponse};
use bytes::Bytes;

/// The file as the peer has it, unchecked; `None` if it has none.
///
/// # Errors
/// When the peer does not respond, or sends more than `bytes_max`.
pub async fn download(
    peers: &BlobPeers,
    peer: NodeId,
    name: BlobHash,
    bytes_max: usize,
) -> Result<Option<Bytes>, NoResponse> {
    let mut whole = Vec::new();
    loop {
        let Some(piece) = peers.read(peer, name, whole.len() as u64).await? else {
            return Ok(None);
        };
        whole.extend_from_slice(&piece.data);
        if whole.len() as u64 >= piece.total {
            return Ok(Some(whole.into()));
        }
        if piece.data.is_empty() || whole.len() > bytes_max {
            return Err(NoResponse);
        }
    }
}
