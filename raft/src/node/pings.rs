//! Pings: every second, a node asks each peer for its clock, its health and its digests.
//!
//! A peer whose response takes longer than [`ROUND_TRIP_MAX`] counts as unreachable, because reads
//! and writes through it would time out. Its late response still verifies its start, so that it
//! gets entries, and shows operators the round trip.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use boxoffice_cluster_config::critical;
use boxoffice_cluster_config::ids::NodeId;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, sleep_until};

use crate::env::Lane;
use crate::group::core::GroupCore;
use crate::group::digests::{Comparison, PeerDigests};
use crate::group::halts;
use crate::log::Log;
use crate::peers::outages::{Change, PeerLog};
use crate::peers::waiting::REPLY_MAX;
use crate::peers::{CallError, PeerClient};
use crate::proto::{self, reply, request};
use crate::time::{ClusterTime, ROUND_TRIP_MAX};

const PING_EVERY: Duration = Duration::from_secs(1);
/// A disk is slow if its syncs take longer on average.
const SLOW_SYNC_US: u64 = 50_000;
/// Pause between two rounds of pings to nodes whose start is not checked yet.
const CHECK_PAUSE: Duration = Duration::from_millis(20);

/// A peer's digests, or why it has not sent them in time.
type Response = Result<Vec<proto::GroupDigest>, CallError>;

/// Runs until the node stops.
pub async fn run(peers: Arc<PeerClient>, time: Arc<ClusterTime>, groups: Vec<Arc<GroupCore>>) {
    let mut comparison = Comparison::new(groups.clone());
    let mut ticks = interval(PING_EVERY);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut quickly = 20;
    let mut log = PeerLog::new();
    let mut late = JoinSet::new();
    loop {
        // Ping more often at first: a new cluster waits for all its nodes.
        if quickly > 0 && peers.reachable(PING_EVERY * 3) <= peers.others().count() {
            quickly -= 1;
            sleep(Duration::from_millis(50)).await;
        } else {
            ticks.tick().await;
        }
        let own = comparison.begin();
        let mut responses: Vec<PeerDigests> = Vec::new();
        for (peer, response) in ping_all(&peers, &time, &own, &mut late).await {
            let node = NodeId(peer);
            match (log.record_ping(peer, response.is_ok()), &response) {
                (Some(Change::Gone), Err(error)) => {
                    tracing::warn!(%node, %error, "node unreachable")
                }
                (Some(Change::Back(after)), _) => {
                    tracing::info!(%node, after_s = after.as_secs(), "node reachable again")
                }
                _ => {}
            }
            responses.extend(response.ok().map(|digests| (peer, digests)));
        }
        let book = peers.book().current();
        responses.retain(|(peer, _)| !book.is_front(NodeId(*peer)));
        comparison.end(&own, &responses, &book);
        groups.iter().for_each(|core| halts::refresh(core));
        time.set_members(peers.other_data_nodes().len() + 1);
        time.correct();
    }
}

/// Pings all peers, and waits for [`ROUND_TRIP_MAX`]. Pings that take longer go on in `late`.
async fn ping_all(
    peers: &Arc<PeerClient>,
    time: &Arc<ClusterTime>,
    own: &[proto::GroupDigest],
    late: &mut JoinSet<()>,
) -> BTreeMap<u64, Response> {
    let asked: Vec<u64> = peers.others().collect();
    let ping = |&peer: &u64| {
        let (peers, time, own) = (peers.clone(), time.clone(), own.to_vec());
        async move { (peer, ping_one(&peers, &time, peer, own).await) }
    };
    let mut pings: FuturesUnordered<_> = asked.iter().map(ping).collect();
    let mut responses: BTreeMap<u64, Response> =
        pings.by_ref().take_until(sleep(ROUND_TRIP_MAX)).collect().await;

    while late.try_join_next().is_some() {}
    if !pings.is_empty() {
        late.spawn(critical::task(pings.for_each(async |_| ())));
    }
    for peer in asked {
        responses.entry(peer).or_insert_with(|| {
            peers.record_slow(peer);
            Err(CallError::Lost("no response in time".to_owned()))
        });
    }
    responses
}

/// Pings one peer and returns its digests at the entries of `own`.
async fn ping_one(
    peers: &PeerClient,
    time: &ClusterTime,
    peer: u64,
    own: Vec<proto::GroupDigest>,
) -> Response {
    let sent = Instant::now();
    let revision = peers.book().current().revision;
    let ping = proto::Ping { revision, synced: peers.synced().all(), compare: own };
    let response = peers.call(peer, 0, Lane::Heartbeat, request::Body::Ping(ping), REPLY_MAX).await;
    let reply::Body::Pong(pong) = response? else { return Ok(Vec::new()) };
    let round_trip = sent.elapsed();
    peers.record_round_trip(peer, round_trip);
    if pong.has_slow_disk && !peers.has_slow_disk.load(Relaxed) {
        peers.record_slow(peer);
    }

    let is_known = peers.check_start(peer, &pong).await;
    if let Some(book) = pong.book.clone() {
        peers.replace_book(book.into());
    }
    if !is_known || round_trip > ROUND_TRIP_MAX {
        return Ok(Vec::new());
    }
    if !peers.book().current().is_front(NodeId(peer)) {
        time.report(peer, pong.wall_us, pong.cluster_us, sent.elapsed());
    }
    if !time.is_agreed() {
        // A leader waits until time is agreed. It must not wait for a peer that does not respond as
        // well.
        time.correct();
    }
    peers.record_pong(peer, &pong);
    peers.settings().record_peer(peer, pong.settings);
    Ok(pong.digests)
}

/// Pings nodes whose start is not checked yet, without waiting for the next round: they cannot take
/// part until then.
pub async fn check_starts(peers: Arc<PeerClient>, time: Arc<ClusterTime>) {
    let mut pings = FuturesUnordered::new();
    let mut next_at = Instant::now();
    loop {
        let unknown = async {
            sleep_until(next_at).await;
            peers.records().wait_for_ping_requests().await
        };
        tokio::select! {
            nodes = unknown => {
                let ping = |node| ping_one(&peers, &time, node, Vec::new());
                pings.extend(nodes.into_iter().map(ping));
                // On a slow link, more pings would only delay the first.
                next_at = Instant::now() + CHECK_PAUSE * pings.len() as u32;
            }
            Some(_) = pings.next(), if !pings.is_empty() => {
                next_at = next_at.min(Instant::now() + CHECK_PAUSE);
            }
        }
    }
}

/// Keeps up to date what pongs say about the speed of this node's disk.
pub async fn watch_disk(peers: Arc<PeerClient>, log: Log) {
    loop {
        let before = log.stats().fsync;
        sleep(PING_EVERY).await;
        let after = log.stats().fsync;
        let mean_us = (after.sum_us - before.sum_us).checked_div(after.count() - before.count());
        let is_slow = mean_us > Some(SLOW_SYNC_US) || log.stalled_for() > PING_EVERY;
        peers.has_slow_disk.store(is_slow, Relaxed);
    }
}
