//! Transfer of snapshots between nodes. A follower reads the leader's file in chunks. A node that
//! lost its own snapshot asks any peer.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::timeout;

use super::core::GroupCore;
use crate::blocking::blocking;
use crate::env::Lane;
use crate::log::EntryId;
use crate::peers::{CallError, refusal};
use crate::proto::{self, refused::Reason, reply, request};
use crate::snapshot::store::Snapshot;
use crate::types::RaftVote;

/// How often the sender is notified that its snapshot is still being installed.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(5);

type HandlerResult = Result<reply::Body, proto::Refused>;

/// Fetches, stores and installs a snapshot that a leader offers.
pub async fn receive(
    core: &Arc<GroupCore>,
    from: u64,
    offered: proto::InstallSnapshot,
) -> HandlerResult {
    let raft = core.running()?;
    let offer = offered.offer.unwrap_or_default();
    let vote: RaftVote = offered.vote.unwrap_or_default().into();
    let snapshot = fetch(core, from, &offer)
        .await
        .map_err(|error| refusal(Reason::NotReady, &error.to_string()))?;
    let meta = snapshot.meta().map_err(|error| refusal(Reason::Other, &error.to_string()))?;
    let last = snapshot.last;
    let install = raft.install_full_snapshot(
        vote,
        openraft::alias::SnapshotOf::<crate::types::Config, Snapshot> { meta, snapshot },
    );
    let installed = with_keep_alive(core, from, &offer, install).await;
    let installed = installed.map_err(|error| refusal(Reason::NotReady, &error.to_string()))?;
    core.synced.record(core.group_log.state().vote, Some(last));
    tracing::info!(
        group = %core.id,
        from,
        index = last.index,
        "installed a snapshot from the leader"
    );
    Ok(reply::Body::Installed(proto::Installed { vote: Some((&installed.vote).into()) }))
}

/// Reads zero bytes from the offered snapshot periodically while `work` runs, so that the sender
/// keeps the log after it.
async fn with_keep_alive<T>(
    core: &GroupCore,
    from: u64,
    offer: &proto::SnapshotOffer,
    work: impl Future<Output = T>,
) -> T {
    let mut work = pin!(work);
    loop {
        if let Ok(done) = timeout(PROGRESS_INTERVAL, &mut work).await {
            return done;
        }
        let read = proto::ReadSnapshot { last: offer.last, offset: offer.bytes, bytes_max: 0 };
        // If this call is lost, the next one may arrive.
        let _ = core
            .peers
            .call(
                from,
                core.id.0,
                Lane::Snapshot,
                request::Body::ReadSnapshot(read),
                PROGRESS_INTERVAL,
            )
            .await;
    }
}

/// Fetches an offered snapshot into the store, durably. An interrupted fetch is resumed.
async fn fetch(
    core: &Arc<GroupCore>,
    from: u64,
    offer: &proto::SnapshotOffer,
) -> std::io::Result<Snapshot> {
    let last: EntryId = offer.last.unwrap_or_default().into();
    // An earlier call may still be fetching it. Then the snapshot is in the store once that call
    // has finished.
    let mut slot = core.arriving.lock().await;
    if let Some(snapshot) = core.snapshots.find(last) {
        return Ok(snapshot);
    }
    if let Some(other) = slot.take_if(|arriving| !arriving.is_of(offer)) {
        core.snapshots.discard(other);
    }

    // The partial snapshot stays in its slot, even if the caller gives up.
    let arriving = match &mut *slot {
        Some(arriving) => arriving,
        none => {
            let store = core.snapshots.clone();
            let offer = offer.clone();
            none.insert(blocking(core.context.inline, move || store.begin_receive(&offer)).await?)
        }
    };
    while !arriving.is_complete() {
        let read = proto::ReadSnapshot {
            last: offer.last,
            offset: arriving.received(),
            bytes_max: core.tuning.chunk_bytes as u32,
        };
        let body = request::Body::ReadSnapshot(read);
        let response = core.peers.call_bulk(from, core.id.0, Lane::Snapshot, body).await;
        let added = match response {
            Ok(reply::Body::Chunk(chunk)) => core.snapshots.add(arriving, &chunk.data),
            Ok(_) => {
                return Err(std::io::Error::other("unexpected kind of response from the peer"));
            }
            Err(error) => return Err(std::io::Error::other(error)),
        };
        if let Err(error) = added {
            // On a full disk, the part that has arrived must not keep the space.
            slot.take().into_iter().for_each(|part| core.snapshots.discard(part));
            return Err(error);
        }
    }

    let store = core.snapshots.clone();
    let whole = slot.take();
    let take_over = blocking(core.context.inline, move || {
        whole.map(|whole| store.finish_receive(whole)).transpose()
    });
    let kept = with_keep_alive(core, from, offer, take_over).await.inspect_err(|error| {
        tracing::warn!(group = %core.id, from, %error, "received snapshot refused");
    })?;
    kept.ok_or_else(|| std::io::Error::other("the received snapshot is missing"))
}

/// Returns a chunk of a snapshot of this node.
pub async fn read_chunk(core: &Arc<GroupCore>, read: proto::ReadSnapshot) -> HandlerResult {
    let last: EntryId = read.last.unwrap_or_default().into();
    let Some(snapshot) = core.snapshots.read_by_peer(last) else {
        return Err(refusal(Reason::NotFound, "the snapshot was deleted"));
    };
    let bytes_max = (read.bytes_max as usize).min(core.tuning.chunk_bytes);
    let source = snapshot.clone();
    let chunk = blocking(core.context.inline, move || source.chunk(read.offset, bytes_max)).await;
    let is_last = read.offset.saturating_add(bytes_max as u64) >= snapshot.bytes;
    if bytes_max > 0 && (is_last || !chunk.as_ref().is_ok_and(|chunk| !chunk.is_empty())) {
        // The peer refuses a damaged file, and would get the same one again and again.
        let store = core.snapshots.clone();
        let verify = move || store.verify(&snapshot, &mut |_| {});
        core.runtime.spawn(blocking(core.context.inline, verify));
    }
    let chunk = chunk.map_err(|error| refusal(Reason::Other, &error.to_string()))?;
    Ok(reply::Body::Chunk(proto::SnapshotChunk { data: chunk.into() }))
}

/// Offers this node's newest snapshot, or triggers a new one if it is too old for the caller.
pub async fn offer_newest(core: &Arc<GroupCore>, latest: &proto::LatestSnapshot) -> HandlerResult {
    match core.snapshots.newest() {
        Some(snapshot) if snapshot.last.index >= latest.index_min => {
            Ok(reply::Body::Offer(snapshot.offer()))
        }
        _ => {
            let raft = core.running()?;
            raft.trigger()
                .snapshot()
                .await
                .map_err(|error| refusal(Reason::NotReady, &error.to_string()))?;
            Err(refusal(Reason::NotFound, "no snapshot is recent enough yet"))
        }
    }
}

/// Asks every peer until one has a snapshot that reaches `index_min`. Without it, this node cannot
/// start the group.
pub async fn fetch_from_any(core: &Arc<GroupCore>, index_min: u64) {
    loop {
        for peer in core
            .peers
            .book()
            .current()
            .data_nodes(core.id)
            .into_iter()
            .filter(|peer| *peer != core.node)
            .map(|peer| peer.0)
        {
            let body = request::Body::LatestSnapshot(proto::LatestSnapshot { index_min });
            let fetched = match core.peers.call_bulk(peer, core.id.0, Lane::Snapshot, body).await {
                Ok(reply::Body::Offer(offer)) => fetch(core, peer, &offer).await,
                Ok(_) => Err(std::io::Error::other("unexpected kind of response from the peer")),
                Err(
                    error @ (CallError::NotSent(_) | CallError::Lost(_) | CallError::Refused(..)),
                ) => Err(std::io::Error::other(error)),
            };
            match fetched {
                Ok(snapshot) => {
                    tracing::warn!(
                        group = %core.id,
                        from = peer,
                        index = snapshot.last.index,
                        "replaced a lost snapshot with a peer's"
                    );
                    return;
                }
                Err(error) => {
                    tracing::info!(
                        group = %core.id,
                        from = peer,
                        %error,
                        "no snapshot available from this peer"
                    )
                }
            }
        }
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
}
