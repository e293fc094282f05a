//! Calls between shards: a node sends a request to any replica of a group that it does not have.
//! Only the application knows the content.
//!
//! An answer is a sequence of messages of any size. The caller pulls it piece by piece, so an
//! export or a snapshot needs little memory. Every call and every piece carries the latest stamp
//! that its sender has seen. So an effect in one shard gets a later stamp than its cause in
//! another, which a restore relies on (decision 0019).

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_macros::async_trait;
use bytes::Bytes;
use futures::stream::BoxStream;
use futures::{Stream, StreamExt};
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio::time::{Instant, sleep};

use super::waiting::hedged;
use super::{CallError, PeerClient, refusal};
use crate::env::Lane;
use crate::proto::{self, refused::Reason, reply, request};
use crate::time::ClusterTime;

/// The largest piece of an answer, in bytes.
const PIECE_BYTES_MAX: usize = 1024 * 1024;
/// How long a replica may take for a further piece, and how long it keeps an answer that nobody
/// continues.
const PIECE_TIME: Duration = Duration::from_secs(60);
/// The most unfinished answers that a replica keeps. Further ones replace the oldest.
const UNFINISHED_MAX: usize = 256;
/// A replica that has not responded to pings for this long is tried last, and a call to it is given
/// up after [`PATIENCE`].
const ALIVE: Duration = Duration::from_millis(2_200);
const PATIENCE: Duration = Duration::from_millis(700);
/// While a call waits for a replica that another could replace, it is probed at this interval.
const PROBE_INTERVAL: Duration = Duration::from_millis(100);

/// Why a call has no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CallFailure {
    /// No replica has executed the request, and none will.
    #[error("no replica of the group responds")]
    NoReplica,
    /// A replica may have executed the request.
    #[error("the answer of a replica was lost")]
    Lost,
}

/// Messages that follow the first one of an answer. An error ends them.
pub type Messages = BoxStream<'static, Result<Bytes, CallFailure>>;

/// What a replica answers.
pub struct CallResponse {
    pub first: Bytes,
    pub more: Option<Messages>,
}

/// Answers the calls of other shards.
#[async_trait]
pub trait CallHandler: Send + Sync + 'static {
    /// Whether this node should answer for a group now. Unless the caller `insists`, it may still
    /// try other replicas.
    fn accepts(&self, group: GroupId, insists: bool) -> bool;

    async fn respond(self: Arc<Self>, group: GroupId, request: Bytes) -> CallResponse;
}

/// Both sides of this node's calls.
pub struct Calls {
    peers: Arc<PeerClient>,
    time: Arc<ClusterTime>,
    handler: OnceLock<(Weak<dyn CallHandler>, Handle)>,
    /// The rest of each answer that is being sent, and when its last piece was.
    unfinished: Mutex<BTreeMap<u64, (CallResponse, Instant)>>,
    /// A replica is silent if it takes this much longer than usual to respond to a probe.
    silence_max: Duration,
    /// The last probe of each replica. All calls that wait for it share one.
    probes: Mutex<BTreeMap<u64, Arc<tokio::sync::Mutex<Option<Probe>>>>>,
    last_answer: AtomicU64,
    sent: AtomicU64,
}

#[derive(Clone, Copy)]
struct Probe {
    ended: Instant,
    is_silent: bool,
}

impl Calls {
    pub(crate) fn new(
        peers: Arc<PeerClient>,
        time: Arc<ClusterTime>,
        silence_max: Duration,
    ) -> Self {
        Self {
            peers,
            time,
            handler: OnceLock::new(),
            unfinished: Mutex::default(),
            silence_max,
            probes: Mutex::default(),
            last_answer: 0.into(),
            sent: 0.into(),
        }
    }

    /// Answers calls with `handler`, as long as it exists. It runs on the caller's runtime, so that
    /// it cannot delay heartbeats.
    pub fn serve(&self, handler: Weak<dyn CallHandler>) {
        let _ = self.handler.set((handler, Handle::current()));
    }

    /// The number of calls that this node has sent.
    pub fn sent(&self) -> u64 {
        self.sent.load(Relaxed)
    }

    /// Sends a request to another replica of a group, and to the next one if it is refused. If it
    /// is lost, that is only done if it `can_repeat`. A node keeps to one replica as long as that
    /// responds quickly, and nodes spread over the replicas. With `only`, no other replica is
    /// tried, and it may be a front node.
    pub async fn call(
        self: &Arc<Self>,
        group: GroupId,
        only: Option<NodeId>,
        request: Bytes,
        can_repeat: bool,
        deadline: Instant,
    ) -> Result<CallResponse, CallFailure> {
        let own = self.peers.identity().node;
        let book = self.peers.book().current();
        let mut replicas: Vec<u64> = book
            .data_nodes(group)
            .into_iter()
            .filter(|node| *node != own)
            .map(|node| node.0)
            .collect();
        let place = book
            .members
            .keys()
            .filter(|node| **node < own && !book.shard_of(**node).holds(group))
            .count();
        let first = place % replicas.len().max(1);
        replicas.rotate_left(first);
        replicas
            .extend(only.filter(|node| *node != own && book.is_front(*node)).map(|node| node.0));
        replicas.retain(|node| only.is_none_or(|only| only.0 == *node));
        replicas.sort_by_cached_key(|node| self.peers.is_slow(*node));
        let (alive, silent): (Vec<u64>, Vec<u64>) =
            replicas.into_iter().partition(|node| self.peers.is_alive(*node, ALIVE));
        let tries = alive
            .iter()
            .map(|node| (*node, false))
            .chain(alive.iter().chain(&silent).map(|node| (*node, true)));
        for (node, insists) in tries.collect::<Vec<_>>() {
            if Instant::now() >= deadline {
                break;
            }
            let call = proto::Call {
                group: group.0,
                request: request.clone(),
                insists,
                ..proto::Call::default()
            };
            let is_substitute = |other: &u64| *other != node && !self.peers.is_slow(*other);
            let sent = tokio::select! {
                biased;
                sent = self.send(node, call, deadline) => sent,
                () = self.until_silent(node), if alive.iter().any(is_substitute) => {
                    Err(CallError::Lost("the replica responds to no probes".to_owned()))
                }
            };
            let answer = match sent {
                Ok(piece) => self.complete(node, piece).await,
                Err(CallError::NotSent(_) | CallError::Refused(..)) => continue,
                Err(CallError::Lost(_)) => Err(CallFailure::Lost),
            };
            match answer {
                Ok((first, rest)) => {
                    return Ok(CallResponse {
                        first,
                        more: (rest != 0).then(|| self.messages(node, rest).boxed()),
                    });
                }
                Err(_) if can_repeat => {}
                Err(_) if crate::testing::planted::has("lost-write-is-503") => break,
                Err(failure) => return Err(failure),
            }
        }
        Err(CallFailure::NoReplica)
    }

    async fn send(
        &self,
        node: u64,
        call: proto::Call,
        deadline: Instant,
    ) -> Result<proto::CallPiece, CallError> {
        self.sent.fetch_add(1, Relaxed);
        let body =
            request::Body::Call(proto::Call { observed_us: self.time.observed_us(), ..call });
        let silence = async {
            sleep(PATIENCE).await;
            while self.peers.is_alive(node, ALIVE) {
                sleep(PATIENCE / 4).await;
            }
        };
        let reply = tokio::select! {
            biased;
            reply = self.peers.call(
                node,
                0,
                Lane::Calls,
                body,
                deadline.saturating_duration_since(Instant::now()),
            ) => reply?,
            () = silence => {
                return Err(CallError::Lost("the replica responds to no pings".to_owned()));
            }
        };
        let reply::Body::CallPiece(piece) = reply else {
            return Err(CallError::Lost("unexpected kind of response".to_owned()));
        };
        self.time.observe(piece.observed_us);
        Ok(piece)
    }

    /// Completes when a replica is frozen or cut off. That takes as long as its followers need to
    /// suspect it, and much less than a round of pings.
    async fn until_silent(&self, node: u64) {
        loop {
            sleep(PROBE_INTERVAL).await;
            let shared = self.probes.lock().entry(node).or_default().clone();
            let mut last = shared.lock().await;
            let probe = match last.filter(|probe| probe.ended.elapsed() < PROBE_INTERVAL) {
                Some(probe) => probe,
                None => *last.insert(Box::pin(self.probe(node)).await),
            };
            if probe.is_silent {
                return self.peers.record_slow(node);
            }
        }
    }

    /// Counts attempts instead of time, so that a pause of this node is not mistaken for silence.
    async fn probe(&self, node: u64) -> Probe {
        let time_max = self.silence_max + self.peers.round_trip(node);
        let attempt = |number| async move {
            let is_silent = PROBE_INTERVAL * number >= time_max;
            if !is_silent {
                // A failure is no silence: the call itself fails if its connection is broken.
                let _ = self.peers.probe(node, Lane::Heartbeat).await;
            }
            is_silent
        };
        let is_silent = hedged(PROBE_INTERVAL, attempt).await;
        Probe { ended: Instant::now(), is_silent }
    }

    async fn next_piece(&self, node: u64, rest: u64) -> Result<proto::CallPiece, CallFailure> {
        let call = proto::Call { continues: rest, ..proto::Call::default() };
        self.send(node, call, Instant::now() + PIECE_TIME)
            .await
            .map_err(|_disconnected| CallFailure::Lost)
    }

    /// The message that starts with this piece, and the number of what follows it.
    async fn complete(
        &self,
        node: u64,
        mut piece: proto::CallPiece,
    ) -> Result<(Bytes, u64), CallFailure> {
        let mut start = Vec::new();
        while !piece.ends_message {
            start.extend_from_slice(&piece.data);
            piece = self.next_piece(node, piece.rest).await?;
        }
        Ok((
            if start.is_empty() { piece.data } else { [&start[..], &piece.data].concat().into() },
            piece.rest,
        ))
    }

    fn messages(
        self: &Arc<Self>,
        node: u64,
        rest: u64,
    ) -> impl Stream<Item = Result<Bytes, CallFailure>> + use<> {
        futures::stream::try_unfold((self.clone(), rest), move |(calls, rest)| async move {
            let piece = calls.next_piece(node, rest).await?;
            let (message, rest) = calls.complete(node, piece).await?;
            // The last piece only says that there are no more messages.
            Ok((rest != 0).then_some((message, (calls, rest))))
        })
    }

    /// Responds to a peer.
    pub(crate) async fn handle(&self, call: proto::Call) -> Result<reply::Body, proto::Refused> {
        let not_ready = || refusal(Reason::NotReady, "this node does not answer for the group now");
        let (handler, runtime) = self.handler.get().ok_or_else(not_ready)?;
        self.time.observe(call.observed_us);
        let (answer, is_first) = if call.continues == 0 {
            let handler = handler
                .upgrade()
                .filter(|handler| handler.accepts(GroupId(call.group), call.insists))
                .ok_or_else(not_ready)?;
            (runtime.spawn(handler.respond(GroupId(call.group), call.request)).await.ok(), true)
        } else {
            let rest = self.unfinished.lock().remove(&call.continues).ok_or_else(not_ready)?.0;
            (runtime.spawn(next_message(rest)).await.ok().flatten(), false)
        };
        let mut piece = match answer {
            Some(answer) => self.first_piece(answer),
            // The request may have had effects, so it must not be refused. Without an end, the
            // caller takes the answer for lost.
            None if is_first => proto::CallPiece { rest: u64::MAX, ..proto::CallPiece::default() },
            None => return Err(refusal(Reason::Failed, "the answer cannot be completed")),
        };
        piece.observed_us = self.time.observed_us();
        if crate::testing::planted::has("reply-without-time") {
            piece.observed_us = 0;
        }
        Ok(reply::Body::CallPiece(piece))
    }

    /// Takes a piece off an answer, and keeps the rest under a new number. So a repeated call for a
    /// piece fails, and skips none.
    fn first_piece(&self, mut answer: CallResponse) -> proto::CallPiece {
        let data = answer.first.split_to(answer.first.len().min(PIECE_BYTES_MAX));
        let ends_message = answer.first.is_empty();
        let mut rest = 0;
        if !ends_message || answer.more.is_some() {
            // Another start of this node has other numbers.
            rest = (self.peers.boot().nonce >> 2) + self.last_answer.fetch_add(1, Relaxed) + 1;
            let mut unfinished = self.unfinished.lock();
            unfinished.retain(|_, (_, sent)| sent.elapsed() < PIECE_TIME);
            if unfinished.len() >= UNFINISHED_MAX {
                unfinished.pop_first();
            }
            unfinished.insert(rest, (answer, Instant::now()));
        }
        proto::CallPiece { data, ends_message, rest, observed_us: 0 }
    }
}

/// The rest of an answer, starting with what is left of its present message, or else the next one.
/// `None` if that has failed.
async fn next_message(mut rest: CallResponse) -> Option<CallResponse> {
    let Some(more) = rest.more.as_mut().filter(|_| rest.first.is_empty()) else {
        return Some(rest);
    };
    match more.next().await {
        Some(message) => Some(CallResponse { first: message.ok()?, ..rest }),
        None => Some(CallResponse { more: None, ..rest }),
    }
}
