//! The groups that other nodes have. The API forwards a request to a holder of its group. What a
//! handler or a worker needs from further groups, it gets by [`Service::ask`], which works in the
//! same way whether this node has the group or not.
//!
//! `queries.rs` lists what can be asked. The files `of_*.rs` answer it from this node's replicas,
//! and `wire.rs` encodes it.

mod of_events;
mod of_groups;
mod of_queues;
mod of_users;
mod queries;
mod wire;

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    BackendResult, Context, Failure, ForwardedRequest, ForwardedResponse, Freshness, Headers,
    Metric, Owner, Shards,
};
use boxoffice_api::server::api::Api;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::ids::{EventId, UserId};
use boxoffice_ledger::model::members::MemberState;
use boxoffice_macros::async_trait;
use boxoffice_raft::peers::calls::{Answer, Holder};
use bytes::Bytes;
use futures::{StreamExt, TryStreamExt};
use minicbor::bytes::ByteVec;
use minicbor::{Decode, Encode};

use super::Service;
use super::cluster::readiness::of_replica;
pub use of_events::{
    CurrentTerms, Figures, FoundOrder, Grants, GroupTakings, KeptList, OrderBatch, PendingRefund,
    TicketEpoch, TypedTicket,
};
pub use of_groups::{GroupMembers, JournalRange, RemoteHistory, blocking_messages};
pub use of_users::{AccountState, AddressChange, AddressOwner, TokenState};
use wire::Streamed;

/// A holder whose replica is older lets the caller try the others first, in milliseconds.
const READY_AGE_MS: u64 = 1_500;
/// How long a stopping node waits for its answers, and then for the last one to be sent.
const DRAIN_TIME: (Duration, Duration) = (Duration::from_secs(8), Duration::from_millis(50));

/// This node's part in the calls between shards.
#[derive(Default)]
pub struct Sharding {
    /// Responds to forwarded requests, once it is set.
    pub api: OnceLock<Api>,
    /// Each answer that is being made has a share.
    answering: tokio::sync::RwLock<()>,
    misrouted: AtomicU64,
}

/// A query that is about to be sent to a group, on this node or another.
#[derive(Clone, Copy)]
pub struct Ask<'a> {
    service: &'a Service,
    cx: Context,
    group: GroupId,
    /// The holder that must answer; `None` = any.
    node: Option<NodeId>,
}

/// A query that has reached a holder of its group.
#[derive(Clone, Copy)]
struct Local<'a> {
    service: &'a Service,
    cx: Context,
    group: GroupId,
}

/// The context of a read that has everything that was acknowledged before it.
pub fn linearizable(cx: Context) -> Context {
    Context { freshness: Freshness::Linearizable, ..cx }
}

/// The context of a read whose failure must leave time for the rest of the request.
pub fn with_half_the_time(cx: Context) -> Context {
    Context {
        deadline: cx.deadline - cx.deadline.saturating_duration_since(Instant::now()) / 2,
        ..cx
    }
}

/// Sorts items by their group, so that each group is asked once.
pub fn by_group<T>(
    items: impl IntoIterator<Item = T>,
    group_of: impl Fn(&T) -> GroupId,
) -> BTreeMap<GroupId, Vec<T>> {
    let mut groups = BTreeMap::<GroupId, Vec<T>>::new();
    items.into_iter().for_each(|item| groups.entry(group_of(&item)).or_default().push(item));
    groups
}

impl Ask<'_> {
    /// Whether this node answers the query itself.
    pub fn is_local(&self) -> bool {
        self.service.has_group(self.group) && self.node.is_none_or(|node| node == self.service.node)
    }
}

impl Service {
    /// Starts a query. Its answer is as fresh as the context requires, and fails with `NoQuorum` if
    /// no holder responds.
    pub fn ask(&self, cx: Context, group: GroupId) -> Ask<'_> {
        Ask { service: self, cx, group, node: None }
    }

    /// Starts a query to one holder, about something that is not replicated.
    pub fn ask_node(&self, cx: Context, group: GroupId, node: NodeId) -> Ask<'_> {
        Ask { service: self, cx, group, node: Some(node) }
    }

    /// Starts a query to the leader of a group if this node knows it, and else to any holder.
    pub fn ask_leader(&self, cx: Context, group: GroupId) -> Ask<'_> {
        Ask {
            service: self,
            cx,
            group,
            node: self.groups.get(&group).and_then(|group| group.leader()),
        }
    }

    /// Starts a query for a backup. If the group has halted, it goes to a holder that has all of
    /// its committed log.
    pub fn ask_history(&self, cx: Context, group: GroupId) -> Ask<'_> {
        let leader = || self.raft.reported_leader(group).filter(|_| self.is_halted(group));
        Ask { service: self, cx, group, node: self.raft.halted_holder(group).or_else(leader) }
    }

    /// Starts a query to the group of an event.
    pub fn ask_event(&self, cx: Context, event: EventId) -> Ask<'_> {
        self.ask(cx, self.event_group(event))
    }

    /// Starts a query to the group of an account.
    pub fn ask_user(&self, cx: Context, user: UserId) -> Ask<'_> {
        self.ask(cx, self.user_group(user))
    }

    /// Whether this node has a replica of a group.
    pub fn has_group(&self, group: GroupId) -> bool {
        self.groups.contains_key(&group)
    }

    /// Reports the bug that code has expected a group here. It is counted even if that code goes on
    /// to ignore the failure.
    #[cold]
    #[track_caller]
    pub(super) fn misrouted(&self, group: GroupId) -> Failure {
        self.sharding.misrouted.fetch_add(1, Relaxed);
        tracing::error!(
            %group,
            at = %std::panic::Location::caller(),
            "a group of another shard was expected on this node"
        );
        Failure::Misrouted
    }

    /// How often code has expected a group that this node does not have.
    pub fn misrouted_count(&self) -> u64 {
        self.sharding.misrouted.load(Relaxed)
    }

    /// Waits for the answers to other shards. Call it once this node is stopping, and so accepts no
    /// more calls.
    pub async fn finish_answers(&self) {
        let _ = tokio::time::timeout(DRAIN_TIME.0, self.sharding.answering.write()).await;
        tokio::time::sleep(DRAIN_TIME.1).await;
    }

    pub(super) fn of_shards(&self) -> [Metric; 2] {
        [
            Metric::counter(
                "shard_calls",
                "Calls of this node to holders of groups in other shards",
                self.raft.calls().sent(),
            ),
            Metric::counter(
                "shard_misrouted_calls",
                "Uses of a group that this node does not have; a bug",
                self.misrouted_count(),
            ),
        ]
    }

    fn group_of(&self, owner: Owner) -> GroupId {
        match owner {
            Owner::Event(event) => self.event_group(event),
            Owner::EventSlot(slot) => self.counts.of_event_slot(slot.number()),
            Owner::User(user) => self.user_group(user),
            Owner::Group(group) => GroupId(group),
        }
    }
}

#[async_trait]
impl Shards for Service {
    fn holds(&self, owner: Owner) -> bool {
        let group = self.group_of(owner);
        self.shard.holds(group) || self.counts.kind(group).is_none()
    }

    async fn forward(
        &self,
        cx: Context,
        owner: Owner,
        request: ForwardedRequest,
    ) -> BackendResult<ForwardedResponse> {
        let ForwardedRequest { method, target, headers, body } = request;
        let ask = self.ask(cx, self.group_of(owner));
        let from = cx.from.map(|from| from.to_string()).unwrap_or_default();
        let Streamed { head: ResponseHead { status, headers, body }, more } = match method.as_str()
        {
            "GET" => ask.http_read(from, target, to_wire(headers)).await?,
            _ => ask.http_write(from, target, to_wire(headers), method, body.into()).await?,
        };
        let stream = more.map(|more| more.map_err(std::io::Error::other).boxed());
        Ok(ForwardedResponse { status, headers: from_wire(headers), body: body.into(), stream })
    }
}

type WireHeaders = Vec<(String, ByteVec)>;
type WireResponse = Streamed<ResponseHead>;

/// A forwarded response without its stream.
#[derive(Encode, Decode)]
pub struct ResponseHead {
    #[n(0)]
    status: u16,
    #[n(1)]
    headers: WireHeaders,
    #[n(2)]
    body: ByteVec,
}

fn to_wire(headers: Headers) -> WireHeaders {
    headers.into_iter().map(|(name, value)| (name, value.into())).collect()
}

fn from_wire(headers: WireHeaders) -> Headers {
    headers.into_iter().map(|(name, value)| (name, value.into())).collect()
}

impl Local<'_> {
    async fn http_read(
        self,
        from: String,
        target: String,
        headers: WireHeaders,
    ) -> BackendResult<WireResponse> {
        self.http_write(from, target, headers, "GET".into(), Vec::new().into()).await
    }

    async fn http_write(
        self,
        from: String,
        target: String,
        headers: WireHeaders,
        method: String,
        body: ByteVec,
    ) -> BackendResult<WireResponse> {
        let (api, from) = self
            .service
            .sharding
            .api
            .get()
            .zip(from.parse::<IpAddr>().ok())
            .ok_or(Failure::NoQuorum(1000))?;
        let request =
            ForwardedRequest { method, target, headers: from_wire(headers), body: body.into() };
        let ForwardedResponse { status, headers, body, stream } =
            api.respond_to_peer(request, from).await.ok_or(Failure::Unknown)?;
        let more = stream.map(|stream| {
            stream.map_err(|_| boxoffice_raft::peers::calls::CallFailure::Lost).boxed()
        });
        Ok(Streamed {
            head: ResponseHead { status, headers: to_wire(headers), body: body.into() },
            more,
        })
    }
}

#[async_trait]
impl Holder for Service {
    /// A node that is joining may lack data, and one that is removed may stop getting it. One that
    /// is drained is the last choice.
    fn accepts(&self, group: GroupId, insists: bool) -> bool {
        let Some(handle) = self.groups.get(&group).filter(|_| !self.raft.is_stopping()) else {
            return false;
        };
        let is_member = match self.replicas.catalog.read().members().get(self.node.0) {
            Some(member) => {
                member.state == MemberState::Active
                    || (member.state == MemberState::Draining && insists)
            }
            None => self.cluster.is_founder(),
        };
        is_member
            && ((handle.age_ms() <= READY_AGE_MS && !handle.is_halted())
                || (insists && of_replica(&handle.status()).is_ok()))
    }

    async fn answer(self: Arc<Self>, group: GroupId, request: Bytes) -> Answer {
        let _share = self.sharding.answering.read().await;
        queries::answer(&self, group, &request).await
    }
}
