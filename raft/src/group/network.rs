//! openraft's network on calls to peers. Entries, heartbeats and snapshots use different lanes.
//!
//! openraft's own timeouts are as short as a heartbeat. It accepts later replies, so calls wait as
//! `peers::waiting` describes.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::{BoxStream, Stream};
use openraft::OptionalSend;
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{
    Backoff, RPCOption, RaftNetworkFactory, RaftNetworkV2, stream_append_sequential,
};
use openraft::raft::{
    AppendEntriesRequest, AppendError, AppendResult, SnapshotResponse, VoteRequest, VoteResponse,
};
use openraft::raft::{TransferLeaderError, TransferLeaderRequest, TransferLeaderResponse};

use super::core::GroupCore;
use super::{commit_notices, reverts};
use crate::codec;
use crate::env::Lane;
use crate::log::EntryId;
use crate::peers::CallError;
use crate::peers::waiting::{REPLY_MAX, hedged};
use crate::proto::{self, appended, reply, request};
use crate::snapshot::store::Snapshot;
use crate::types::{Config, RaftVote, entry_id, log_id};

type RpcError = RPCError<Config>;
type Replies<'a> = BoxStream<'a, Result<AppendResult<Config>, RpcError>>;
type RaftSnapshot = openraft::alias::SnapshotOf<Config, Snapshot>;

/// Creates the connections of one group.
pub struct Network {
    core: Arc<GroupCore>,
}

impl Network {
    pub fn new(core: Arc<GroupCore>) -> Self {
        Self { core }
    }

    fn to(&self, target: u64, lane: Lane) -> Connection {
        Connection { core: self.core.clone(), target, lane, acknowledged: None, has_failed: false }
    }
}

impl RaftNetworkFactory<Config> for Network {
    type Network = Connection;

    async fn new_client(&mut self, target: u64, _node: &openraft::impls::EmptyNode) -> Connection {
        self.to(target, Lane::Data)
    }

    async fn new_heartbeat_client(
        &mut self,
        target: u64,
        _node: &openraft::impls::EmptyNode,
    ) -> Connection {
        self.to(target, Lane::Heartbeat)
    }

    async fn new_snapshot_client(
        &mut self,
        target: u64,
        _node: &openraft::impls::EmptyNode,
    ) -> Connection {
        self.to(target, Lane::Snapshot)
    }
}

/// The connection of one group to one peer.
pub struct Connection {
    core: Arc<GroupCore>,
    target: u64,
    lane: Lane,
    /// The last entry of the last append, if that succeeded. The follower is known to have the same
    /// content, see `reverts`.
    acknowledged: Option<EntryId>,
    /// Whether the last append was lost or refused.
    has_failed: bool,
}

fn unreachable_peer(error: &CallError) -> RpcError {
    RPCError::Unreachable(Unreachable::from_string(error))
}

fn wrong_response() -> RpcError {
    RPCError::Unreachable(Unreachable::from_string("unexpected kind of response from the peer"))
}

impl Connection {
    fn check_not_silenced(&self) -> Result<(), RpcError> {
        match self.core.is_silenced() {
            true => Err(RPCError::Unreachable(Unreachable::from_string("this node's disk hangs"))),
            false => Ok(()),
        }
    }

    async fn call(
        &self,
        lane: Lane,
        body: request::Body,
        timeout: Duration,
    ) -> Result<reply::Body, RpcError> {
        self.check_not_silenced()?;
        self.core
            .peers
            .call(self.target, self.core.id.0, lane, body, timeout)
            .await
            .map_err(|error| unreachable_peer(&error))
    }

    /// openraft sends no heartbeat while one is in flight. So this sends copies, which keep a
    /// distant follower from suspecting the leader, and replace a heartbeat that was lost. openraft
    /// dates any reply back to the first copy, so the lease and reads stay safe.
    async fn send_heartbeat(&self, heartbeat: proto::Append) -> Result<reply::Body, RpcError> {
        let interval = Duration::from_millis(self.core.tuning.heartbeat_ms);
        let heartbeat = &heartbeat;
        let send = |copy| async move {
            if copy > 0 && !self.core.leadership().is_leader {
                return Err(RPCError::Unreachable(Unreachable::from_string(
                    "no longer the leader",
                )));
            }
            let append = proto::Append { quorum_age_ms: self.quorum_age_ms(), ..heartbeat.clone() };
            self.call(Lane::Heartbeat, request::Body::Append(append), REPLY_MAX).await
        };
        hedged(interval, send).await
    }

    /// After a failure, an append without entries goes first. A peer that has restarted refuses
    /// calls until its start is verified, and refused entries would waste its bandwidth.
    async fn send_entries(&mut self, mut append: proto::Append) -> Result<reply::Body, RpcError> {
        if self.has_failed && !append.entries.is_empty() {
            let entries = std::mem::take(&mut append.entries);
            self.send_append(append.clone()).await?;
            append.entries = entries;
        }
        let response = self.send_append(append).await;
        self.has_failed = response.is_err();
        response
    }

    async fn send_append(&self, append: proto::Append) -> Result<reply::Body, RpcError> {
        self.check_not_silenced()?;
        let append = proto::Append { quorum_age_ms: self.quorum_age_ms(), ..append };
        let body = request::Body::Append(append);
        let response = self.core.peers.call_bulk(self.target, self.core.id.0, self.lane, body);
        response.await.map_err(|error| unreachable_peer(&error))
    }

    fn quorum_age_ms(&self) -> u32 {
        let age = self.core.contact_age().unwrap_or(Duration::MAX);
        u32::try_from(age.as_millis()).unwrap_or(u32::MAX)
    }

    async fn ask_vote(
        &self,
        ask: VoteRequest<Config>,
        before: bool,
    ) -> Result<VoteResponse<Config>, RpcError> {
        let ask = proto::AskVote {
            vote: Some((&ask.vote).into()),
            last: ask.last_log_id.as_ref().map(Into::into),
            leadership_transfer: ask.leadership_transfer_from.is_some(),
        };
        let body = if before { request::Body::PreVote(ask) } else { request::Body::Vote(ask) };
        match self.call(Lane::Heartbeat, body, REPLY_MAX).await? {
            reply::Body::Voted(voted) => {
                let vote: RaftVote = voted.vote.unwrap_or_default().into();
                Ok(VoteResponse::new(vote, voted.last.map(Into::into), voted.granted))
            }
            _ => Err(wrong_response()),
        }
    }
}

impl RaftNetworkV2<Config> for Connection {
    type SnapshotData = Snapshot;

    async fn append_entries(
        &mut self,
        append: AppendEntriesRequest<Config>,
        _option: RPCOption,
    ) -> Result<AppendResult<Config>, RpcError> {
        if self.lane == Lane::Data && self.core.is_replication_paused(self.target) {
            return Err(RPCError::Unreachable(Unreachable::from_string(
                "replication is paused: the follower is too far behind",
            )));
        }

        let previous = append.prev_log_id.as_ref().map(entry_id);
        let last = append.entries.last().map(|entry| entry_id(&entry.log_id)).or(previous);

        // Heartbeats follow an entry that the follower has acknowledged on the other lane.
        let uncompared =
            previous.filter(|_| self.lane == Lane::Data && previous != self.acknowledged);
        let sent = proto::Append {
            vote: Some((&append.vote).into()),
            previous: previous.map(Into::into),
            previous_checksum: uncompared
                .and_then(|id| reverts::checksum(&self.core.group_log, id)),
            entries: append.entries.into_iter().map(codec::to_peer).collect(),
            committed: append.leader_commit.as_ref().map(Into::into),
            ..proto::Append::default()
        };
        let response = match self.lane {
            Lane::Heartbeat => self.send_heartbeat(sent).await?,
            _ => self.send_entries(sent).await?,
        };
        let reply::Body::Appended(appended) = response else { return Err(wrong_response()) };
        self.core.followers_applied.lock().insert(self.target, appended.applied);
        self.acknowledged = last.filter(|_| appended.result() == appended::Result::Success);
        Ok(match appended.result() {
            appended::Result::Success => Ok(last.map(log_id)),
            appended::Result::Partial => Ok(appended.matched.map(Into::into)),
            appended::Result::Conflict => Err(AppendError::Conflict {
                log_id: append.prev_log_id.ok_or_else(wrong_response)?,
                hint: None,
            }),
            appended::Result::HigherVote => {
                Err(AppendError::HigherVote(appended.higher.unwrap_or_default().into()))
            }
        })
    }

    fn stream_append<'s, S>(
        &'s mut self,
        appends: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<Replies<'s>, RpcError>>
    where
        S: Stream<Item = AppendEntriesRequest<Config>> + OptionalSend + Unpin + 'static,
    {
        stream_append_sequential(self, Box::pin(commit_notices::merged(appends)), option)
    }

    async fn vote(
        &mut self,
        ask: VoteRequest<Config>,
        _option: RPCOption,
    ) -> Result<VoteResponse<Config>, RpcError> {
        self.ask_vote(ask, false).await
    }

    async fn pre_vote(
        &mut self,
        ask: VoteRequest<Config>,
        _option: RPCOption,
    ) -> Result<VoteResponse<Config>, RpcError> {
        self.ask_vote(ask, true).await
    }

    async fn full_snapshot(
        &mut self,
        vote: RaftVote,
        snapshot: RaftSnapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<Config>, StreamingError<Config>> {
        let offer = snapshot.snapshot.offer();
        // After a timeout, openraft offers the same snapshot again, and the follower resumes the
        // transfer.
        self.core.snapshots.mark_offered(&snapshot.snapshot);
        let body = request::Body::Install(proto::InstallSnapshot {
            vote: Some((&vote).into()),
            offer: Some(offer),
        });
        let call = self.call(Lane::Snapshot, body, option.hard_ttl());
        let response = tokio::select! {
            biased;
            closed = cancel => return Err(StreamingError::Closed(closed)),
            response = call => response,
        };
        match response {
            Ok(reply::Body::Installed(installed)) => {
                Ok(SnapshotResponse::new(installed.vote.unwrap_or_default().into()))
            }
            Ok(_) => Err(wrong_response().into()),
            Err(error) => Err(error.into()),
        }
    }

    async fn transfer_leader(
        &mut self,
        transfer: TransferLeaderRequest<Config>,
        _option: RPCOption,
    ) -> Result<TransferLeaderResponse<Config>, RpcError> {
        let body = request::Body::Transfer(proto::TransferLeader {
            from: Some(transfer.from_leader().into()),
            to: *transfer.to_node_id(),
            last: transfer.last_log_id().map(Into::into),
            by_hand: self.core.is_manual_transfer(),
        });
        let reply::Body::Transferred(response) =
            self.call(Lane::Heartbeat, body, REPLY_MAX).await?
        else {
            return Err(wrong_response());
        };
        if response.accepted {
            return Ok(Ok(()));
        }
        Ok(Err(match (response.vote_expected, response.vote_actual) {
            (Some(expected), Some(actual)) => TransferLeaderError::VoteChanged {
                expected: expected.into(),
                actual: actual.into(),
            },
            _ => TransferLeaderError::LogNotFlushed {
                expected: response.log_expected.map(Into::into),
                actual: response.log_actual.map(Into::into),
            },
        }))
    }

    fn backoff(&self) -> Option<Backoff> {
        let steps = [20, 50, 100].into_iter().chain(std::iter::repeat(200));
        Some(Backoff::new(steps.map(Duration::from_millis)))
    }
}
