//! Responds to the calls of peers.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_cluster_config::request_tag::{LOG_TARGET, RequestTag};
use boxoffice_cluster_config::trace;
use boxoffice_macros::async_trait;
use openraft::async_runtime::WatchReceiver;
use openraft::raft::{AppendEntriesRequest, AppendError, VoteRequest};
use openraft::raft::{TransferLeaderError, TransferLeaderRequest};
use tokio::time::{Instant, timeout_at};
use tracing::{Span, debug_span};

use super::failover;
use crate::codec;
use crate::env::{PeerReply, PeerRequest, PeerService};
use crate::error::ProposeError;
use crate::group::batcher::to_wire;
use crate::group::core::GroupCore;
use crate::group::digests;
use crate::group::freshness::Report;
use crate::group::halts;
use crate::group::install;
use crate::group::membership;
use crate::group::queue::{Collector, Proposal};
use crate::group::read::{READERS_NAMED_MAX, read_point};
use crate::group::reverts;
use crate::log::Log;
use crate::peers::blobs::BlobServer;
use crate::peers::bootstrap::Bootstrap;
use crate::peers::calls::Calls;
use crate::peers::records::Admission;
use crate::peers::{PeerClient, refusal};
use crate::proto::{self, appended, refused::Reason, reply, request};
use crate::time::ClusterTime;
use crate::types::Config;

/// Handles the calls that this node receives.
pub struct Handler {
    pub peers: Arc<PeerClient>,
    pub groups: BTreeMap<GroupId, Arc<GroupCore>>,
    pub time: Arc<ClusterTime>,
    pub log: Log,
    pub blobs: BlobServer,
    pub calls: Arc<Calls>,
    pub(crate) bootstrap: Bootstrap,
}

type HandlerResult = Result<reply::Body, proto::Refused>;

#[async_trait]
impl PeerService for Handler {
    async fn handle(&self, request: PeerRequest) -> PeerReply {
        let proto::Request { from, from_start, group, .. } = request.0;
        let response = match self.peers.admit(&request.0) {
            Ok(()) => self.dispatch(request.0).await,
            Err(refused) => Err(refused),
        };
        self.peers.reply(from, from_start, group, response.unwrap_or_else(reply::Body::Refused))
    }
}

impl Handler {
    async fn dispatch(&self, request: proto::Request) -> HandlerResult {
        let Some(body) = request.body else {
            return Err(refusal(Reason::Other, "unknown kind of request"));
        };
        if let request::Body::Ping(ping) = &body {
            self.peers.record_ping_from(request.from);
            let fitness = self.peers.own_fitness(&self.log);
            // A node that was away for long may not know the address of the current leader.
            let book = self.peers.book().current();
            let book = (book.revision > ping.revision).then(|| (&*book).into());
            return Ok(reply::Body::Pong(proto::Pong {
                wall_us: self.time.wall_us(),
                cluster_us: self.time.agreed_us(),
                writable: self.log.writable(),
                has_slow_disk: self.peers.has_slow_disk.load(Relaxed),
                fitness: Some(fitness.into()),
                is_behind: self.groups.values().any(|core| core.is_behind()),
                replicas: self.groups.values().map(|core| halts::state_of(core)).collect(),
                book,
                introduction: Some(self.peers.introduction()),
                settings: self.peers.settings().announced(),
                digests: digests::requested_digests(&self.groups, &ping.compare),
                knows_caller: self.peers.records().admission(request.from, request.from_start)
                    == Admission::Yes,
            }));
        }
        match body {
            request::Body::Discover(_) => {
                return Ok(reply::Body::Discovered(self.bootstrap.describe()));
            }
            request::Body::Bootstrap(_) => return self.bootstrap.handle().await,
            request::Body::Call(call) => return self.calls.handle(call).await,
            _ => {}
        }
        if let Some(response) = self.blobs.handle(request.from, &body).await {
            return response;
        }

        let Some(core) = self.groups.get(&GroupId(request.group)) else {
            return Err(refusal(
                Reason::UnknownGroup,
                &format!("group {} does not exist on this node", request.group),
            ));
        };
        match body {
            request::Body::Append(append) => self.append(core, append).await,
            request::Body::Vote(ask) => self.vote(core, ask, false).await,
            request::Body::PreVote(ask) => self.vote(core, ask, true).await,
            request::Body::Install(offered) => install::receive(core, request.from, offered).await,
            request::Body::ReadSnapshot(read) => install::read_chunk(core, read).await,
            request::Body::LatestSnapshot(latest) => install::offer_newest(core, &latest).await,
            request::Body::Transfer(transfer) => transfer_leader(core, transfer).await,
            request::Body::Forward(forward) => handle_forwarded(core, request.from, forward).await,
            request::Body::ReadIndex(read) => read_index(core, request.from, &read).await,
            request::Body::ChangeMembers(asked) => membership::handle_change(core, asked).await,
            request::Body::HandOver(asked) => membership::handle_hand_over(core, asked).await,
            request::Body::Ping(_)
            | request::Body::Call(_)
            | request::Body::ReadBlob(_)
            | request::Body::KeepBlob(_)
            | request::Body::Discover(_)
            | request::Body::Bootstrap(_) => {
                Err(refusal(Reason::Other, "the request concerns no group"))
            }
        }
    }

    async fn append(&self, core: &GroupCore, append: proto::Append) -> HandlerResult {
        if append.vote.is_some_and(|vote| vote.term >= core.leadership().term) {
            failover::record_message(core, append.quorum_age_ms);
        }
        if !append.entries.is_empty() && !self.log.writable() {
            return Err(refusal(Reason::DiskFull, "the disk is full"));
        }
        let raft = core.running()?;
        reverts::check_append(core, &append)?;
        let report = report_of(&append);
        let entries: Result<Vec<_>, _> = append.entries.into_iter().map(codec::from_peer).collect();
        let request = AppendEntriesRequest::<Config> {
            vote: append.vote.unwrap_or_default().into(),
            prev_log_id: append.previous.map(Into::into),
            entries: entries.map_err(|error| refusal(Reason::Other, &error.to_string()))?,
            leader_commit: append.committed.map(Into::into),
        };
        let last = request.entries.last().map(|entry| entry.log_id).or(request.prev_log_id);
        let response = raft
            .append_entries(request)
            .await
            .map_err(|error| refusal(Reason::NotReady, &error.to_string()))?;
        if response.is_ok() {
            report.into_iter().for_each(|report| core.note_report(report));
        }

        let (result, matched, higher) = match response {
            Ok(matched) if matched == last => (appended::Result::Success, None, None),
            Ok(matched) => (appended::Result::Partial, matched, None),
            Err(AppendError::Conflict { .. }) => (appended::Result::Conflict, None, None),
            Err(AppendError::HigherVote(vote)) => (appended::Result::HigherVote, None, Some(vote)),
        };
        let matched = matched.as_ref().map(Into::into);
        let higher = higher.as_ref().map(Into::into);
        Ok(reply::Body::Appended(proto::Appended {
            result: result.into(),
            matched,
            higher,
            applied: core.progress.applied(),
        }))
    }

    async fn vote(&self, core: &GroupCore, ask: proto::AskVote, before: bool) -> HandlerResult {
        if !self.log.writable() {
            return Err(refusal(Reason::DiskFull, "the disk is full"));
        }
        let raft = core.running()?;
        let mut request = VoteRequest::<Config>::new(
            ask.vote.unwrap_or_default().into(),
            ask.last.map(Into::into),
        );
        // Any transfer may end the lease, also a late one, because no read relies on the lease.
        request.leadership_transfer_from =
            ask.leadership_transfer.then(|| raft.server_metrics().borrow_watched().vote);
        let response = if before { raft.pre_vote(request).await } else { raft.vote(request).await };
        let response = response.map_err(|error| refusal(Reason::NotReady, &error.to_string()))?;
        Ok(reply::Body::Voted(proto::Voted {
            vote: Some((&response.vote).into()),
            granted: response.vote_granted && !(before && failover::follows_live_leader(core)),
            last: response.last_log_id.as_ref().map(Into::into),
        }))
    }
}

/// The report that a leader sends with each append.
fn report_of(append: &proto::Append) -> Option<Report> {
    let confirmed =
        Instant::now().checked_sub(Duration::from_millis(append.quorum_age_ms.into()))?;
    let vote = append.vote.unwrap_or_default();
    let committed = append
        .committed
        .filter(|committed| (committed.term, committed.node) == (vote.term, vote.node));
    Some(Report { confirmed, committed: committed.map(|committed| committed.index) })
}

async fn transfer_leader(core: &GroupCore, transfer: proto::TransferLeader) -> HandlerResult {
    let raft = core.running()?;
    let from = transfer.from.unwrap_or_default().into();
    let request =
        TransferLeaderRequest::<Config>::new(from, transfer.to, transfer.last.map(Into::into));
    let response = raft
        .handle_transfer_leader(request)
        .await
        .map_err(|error| refusal(Reason::NotReady, &error.to_string()))?;
    if response.is_ok() && transfer.by_hand && transfer.to == core.node.0 {
        core.pause_balancing();
    }
    Ok(reply::Body::Transferred(match response {
        Ok(()) => proto::TransferResponse { accepted: true, ..Default::default() },
        Err(TransferLeaderError::VoteChanged { expected, actual }) => proto::TransferResponse {
            vote_expected: Some((&expected).into()),
            vote_actual: Some((&actual).into()),
            ..Default::default()
        },
        Err(TransferLeaderError::LogNotFlushed { expected, actual }) => proto::TransferResponse {
            log_expected: expected.as_ref().map(Into::into),
            log_actual: actual.as_ref().map(Into::into),
            ..Default::default()
        },
    }))
}

/// Executes forwarded commands if this node leads, and refuses them otherwise. Commands are never
/// forwarded twice.
async fn handle_forwarded(core: &GroupCore, from: u64, forward: proto::Forward) -> HandlerResult {
    if !core.time.observe(forward.after_us) {
        return Err(refusal(
            Reason::TimeAhead,
            "the forwarded commands depend on an entry that is ahead of cluster time",
        ));
    }

    let now = Instant::now();
    let count = forward.commands.len();
    let outcomes = if core.progress.halted().is_some() {
        (0..count).map(|_| Err(ProposeError::Halted)).collect()
    } else if core.leadership().is_leader {
        let (collector, completed) = Collector::new(count);
        let asked = |one: proto::ForwardedCommand| {
            let request = RequestTag::from_halves(one.request_high, one.request_low);
            tracing::debug!(
                target: LOG_TARGET,
                group = %core.id,
                from,
                request_id = %request,
                "received a forwarded command"
            );
            let deadline = now + Duration::from_millis(one.deadline_ms.into());
            let mut span = Span::none();
            if !one.trace_parent.is_empty() {
                span = debug_span!(
                    target: LOG_TARGET,
                    parent: None,
                    "forwarded command",
                    otel.kind = "server",
                    group = core.id.0,
                    from
                );
                trace::continue_from(&span, &one.trace_parent);
            }
            Proposal { command: one.command, deadline, request, span, resets_time: one.resets_time }
        };
        let commands: Vec<_> = forward.commands.into_iter().map(asked).collect();
        let deadline = commands.iter().map(|asked| asked.deadline).max().unwrap_or(now);
        core.queue.push_forwarded(commands, &collector);
        // Commands without an outcome by then are reported as unknown.
        let _ = timeout_at(deadline, completed).await;
        collector.take()
    } else {
        (0..count).map(|_| Err(ProposeError::NoLeader)).collect()
    };
    Ok(reply::Body::Forwarded(proto::Forwarded {
        outcomes: outcomes.into_iter().map(to_wire).collect(),
    }))
}

async fn read_index(core: &Arc<GroupCore>, from: u64, read: &proto::ReadIndex) -> HandlerResult {
    for &[first, second] in read.requests.as_chunks().0.iter().take(READERS_NAMED_MAX) {
        let request = RequestTag::from_halves(first, second);
        tracing::debug!(
            target: LOG_TARGET,
            group = %core.id,
            from,
            request_id = %request,
            "received a read index request"
        );
    }
    if !core.leadership().is_leader {
        return Err(refusal(Reason::NotLeader, "this node does not lead the group"));
    }
    match read_point(core, RequestTag::NONE).await {
        Ok(index) => Ok(reply::Body::ReadPoint(proto::ReadPoint { index })),
        Err(error) => Err(refusal(Reason::NotLeader, &error.to_string())),
    }
}
