//! Fetches a whole file from other nodes, piece by piece.

use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_raft::peers::blobs::{BlobHash, BlobPeers, NoResponse};
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::time::timeout;

/// How long a node may take before the next one is asked too. 5 Mbit/s carry 6 MB in that time.
const HEAD_START: Duration = Duration::from_secs(10);

/// No node has sent the file.
#[derive(Debug, PartialEq, Eq)]
pub struct NotSent {
    /// How many said that they lack it. The others did not respond.
    pub lacking: usize,
}

/// The first copy that any of these nodes sends. They are asked in order, and a slow one does not
/// hold up the next. `fetch` returns `None` if a node has no intact copy.
pub async fn from_any<F>(nodes: &[NodeId], fetch: impl Fn(NodeId) -> F) -> Result<Bytes, NotSent>
where
    F: Future<Output = Result<Option<Bytes>, NoResponse>>,
{
    let mut unasked = nodes.iter().copied();
    let mut in_flight = FuturesUnordered::new();
    let mut lacking = 0;
    loop {
        in_flight.extend(unasked.next().map(&fetch));
        match timeout(HEAD_START, in_flight.next()).await {
            Ok(Some(Ok(Some(file)))) => return Ok(file),
            Ok(Some(Ok(None))) => lacking += 1,
            Ok(Some(Err(NoResponse))) | Err(_) => {}
            Ok(None) => return Err(NotSent { lacking }),
        }
    }
}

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

#[cfg(test)]
mod tests {
    use tokio::time::{Instant, sleep};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_slow_node_delays_a_file_only_if_no_other_has_it() {
        let file = Bytes::from_static(b"file");
        let (has, lacks, fails) = (Ok(Some(file.clone())), Ok(None), Err(NoResponse));
        // The seconds and the response of two nodes, then those of the result.
        for (responses, seconds, result) in [
            ([(1, &has), (0, &has)], 1, Ok(file.clone())),
            ([(1, &fails), (1, &has)], 2, Ok(file.clone())),
            ([(600, &has), (1, &has)], 11, Ok(file.clone())),
            ([(600, &has), (1, &lacks)], 600, Ok(file.clone())),
            ([(600, &fails), (1, &lacks)], 600, Err(NotSent { lacking: 1 })),
        ] {
            let begun = Instant::now();
            let fetch = |node: NodeId| async move {
                let (seconds, response) = responses[node.0 as usize];
                sleep(Duration::from_secs(seconds)).await;
                response.clone()
            };
            assert_eq!(from_any(&[NodeId(0), NodeId(1)], fetch).await, result);
            assert_eq!(begun.elapsed().as_secs(), seconds);
        }
    }
}
