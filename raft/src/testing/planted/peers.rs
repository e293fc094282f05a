//! Forged responses of peers.
//!
//! - `stale-reads`: a follower reads without asking the leader how far the group is
//! - `read-without-quorum`: a leader takes a follower's silence for its support, and serves reads
//!   after it was replaced
//! - `refused-vote-counts`: a candidate counts refused votes, and leads although its log lacks
//!   committed entries
//! - `unknown-is-refused`: a command counts as refused if the leader does not respond soon,
//!   although it may be committed
//! - `ping-panics`: the task that pings the peers dies
//! - `revert-unnoticed`: a running node that was reverted is not refused, and its entries count as
//!   acknowledged
//! - `archive-skips-replica`: a replica that does not respond soon counts as having stored an
//!   archive file

use std::sync::Arc;
use std::time::Duration;

use boxoffice_macros::async_trait;
use tokio::time::timeout;

use super::has;
use crate::env::{Lane, PeerError, PeerReply, PeerRequest, Peers};
use crate::peers::address_book::AddressBook;
use crate::proto::{self, forward_outcome, refused::Reason, reply, request::Body};

/// How long a leader waits for the response to a heartbeat. Less than the interval between two
/// heartbeats.
const HEARTBEAT_MAX: Duration = Duration::from_millis(50);
/// How long a node waits for the outcome of commands that it forwarded, and for a peer to store a
/// file.
const FORWARD_MAX: Duration = Duration::from_millis(300);

pub struct PlantedPeers(pub Arc<dyn Peers>);

#[async_trait]
impl Peers for PlantedPeers {
    fn refusing(
        &self,
    ) -> tokio::sync::watch::Receiver<
        std::collections::BTreeSet<boxoffice_cluster_config::ids::NodeId>,
    > {
        self.0.refusing()
    }

    async fn call(&self, lane: Lane, request: PeerRequest) -> Result<PeerReply, PeerError> {
        match &request.0.body {
            Some(Body::ReadIndex(_)) if has("stale-reads") => {
                Ok(forged_response(&request, reply::Body::ReadPoint(proto::ReadPoint { index: 0 })))
            }
            Some(Body::Append(_)) if has("read-without-quorum") && lane == Lane::Heartbeat => {
                let success =
                    forged_response(&request, reply::Body::Appended(proto::Appended::default()));
                Ok(self.call_or(success, HEARTBEAT_MAX, lane, request).await)
            }
            Some(Body::Forward(forward)) if has("unknown-is-refused") => {
                let refused = proto::ForwardOutcome {
                    result: forward_outcome::Result::Overloaded.into(),
                    ..Default::default()
                };
                let outcomes = vec![refused; forward.commands.len()];
                let refused = forged_response(
                    &request,
                    reply::Body::Forwarded(proto::Forwarded { outcomes }),
                );
                Ok(self.call_or(refused, FORWARD_MAX, lane, request).await)
            }
            Some(Body::Vote(ask) | Body::PreVote(ask)) if has("refused-vote-counts") => {
                let vote = ask.vote;
                let mut reply = self.0.call(lane, request).await?;
                if let Some(reply::Body::Voted(voted)) = &mut reply.0.body {
                    voted.vote = vote;
                    voted.granted = true;
                }
                Ok(reply)
            }
            Some(Body::KeepBlob(_)) if has("archive-skips-replica") => {
                let kept = forged_response(&request, reply::Body::BlobKept(proto::BlobKept {}));
                Ok(self.call_or(kept, FORWARD_MAX, lane, request).await)
            }
            Some(Body::Ping(_)) if has("ping-panics") => panic!("planted in the task that pings"),
            _ if has("revert-unnoticed") => self.call_without_memory(lane, request).await,
            _ => self.0.call(lane, request).await,
        }
    }

    fn update_members(&self, book: &AddressBook) {
        self.0.update_members(book);
    }
}

impl PlantedPeers {
    /// Calls a peer as if neither node remembered anything of the other.
    async fn call_without_memory(
        &self,
        lane: Lane,
        mut request: PeerRequest,
    ) -> Result<PeerReply, PeerError> {
        let is_append = matches!(request.0.body, Some(Body::Append(_)));
        request.0.remembered = None;
        let mut reply = self.0.call(lane, request).await?;
        reply.0.remembered = None;
        if is_append
            && matches!(
                &reply.0.body,
                Some(reply::Body::Refused(refused)) if refused.reason() == Reason::StaleNode
            )
        {
            reply.0.body = Some(reply::Body::Appended(proto::Appended::default()));
        }
        Ok(reply)
    }

    /// Calls a peer. Returns `otherwise` if the call fails or takes longer than `time_limit`.
    async fn call_or(
        &self,
        otherwise: PeerReply,
        time_limit: Duration,
        lane: Lane,
        request: PeerRequest,
    ) -> PeerReply {
        match timeout(time_limit, self.0.call(lane, request)).await {
            Ok(Ok(reply)) => reply,
            Ok(Err(_)) | Err(_) => otherwise,
        }
    }
}

/// A response that looks as if the receiver of the request had sent it.
fn forged_response(request: &PeerRequest, body: reply::Body) -> PeerReply {
    let proto::Request { to, level, .. } = request.0;
    PeerReply(proto::Reply {
        from: to,
        synced: None,
        remembered: None,
        incarnation: 0,
        level,
        body: Some(body),
    })
}
