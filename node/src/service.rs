//! Implements the API: it chooses the group, the consistency and the steps of each call. Each area
//! has a folder with its requests, its workers and its private `State`. This file has what they
//! share.

pub mod accounts;
pub mod archive;
pub mod backup;
pub mod booking;
pub mod catalog;
pub mod changes;
pub mod cluster;
pub mod mail;
pub mod media;
pub mod payments;
pub mod queue;
mod shards;
pub mod tickets;
pub mod workers;

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    Backend, BackendResult, Caller, Context, Failure, Freshness, Read, Revision, Written,
};
use boxoffice_cluster_config::groups::{CATALOG, GroupCounts, Shard};
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::command::Audited;
use boxoffice_ledger::ids::{EventId, Slot, UserId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::{Steady, Timestamp};
use boxoffice_raft::error::{ProposeError, ReadError};
use boxoffice_raft::group::Group;

use crate::accounts::credentials::Credentials;
use crate::feed::Feed;
use crate::replica::{Replica, Replicas};
pub use shards::{GroupMembers, Sharding, blocking_messages, linearizable, with_half_the_time};

/// How long a read waits for a revision that this node has not applied yet.
const MIN_REVISION_WAIT: Duration = Duration::from_millis(500);

/// Everything that a request may need.
pub struct Service {
    /// For work that outlives its request.
    pub this: Weak<Self>,
    pub node: NodeId,
    /// How many groups of each kind there are.
    pub counts: GroupCounts,
    /// Which of them this node has. `groups` and `replicas` have only those.
    pub shard: Shard,
    pub sharding: Sharding,
    pub raft: Arc<boxoffice_raft::node::RaftNode>,
    pub groups: BTreeMap<GroupId, Group>,
    pub replicas: Replicas,
    /// Notifications of applied changes.
    pub feed: Arc<Feed>,
    /// Tokens and keyed hashes from the cluster's secret.
    pub credentials: Credentials,
    /// The items of workers that have failed.
    pub items: workers::Items,

    pub booking: booking::State,
    pub payments: payments::State,
    pub tickets: tickets::State,
    pub queue: queue::State,
    pub catalog: catalog::State,
    pub accounts: accounts::State,
    pub mail: mail::State,
    pub media: media::State,
    pub changes: changes::State,
    pub archive: archive::State,
    pub backup: backup::State,
    pub cluster: cluster::State,
    pub alerts: cluster::alerts_worker::State,
}

/// Wraps a privileged command with its caller, for the audit trail.
pub fn audited<C>(cx: Context, caller: Caller, command: C) -> Audited<C> {
    let address = cx.from.map(|address| address.to_string()).unwrap_or_default();
    Audited {
        actor: caller.user,
        address,
        version: cx.grant.and_then(|grant| grant.version),
        command: Box::new(command),
    }
}

/// The context of background work, which has no caller.
fn context_of_system() -> Context {
    Context {
        deadline: Instant::now() + Duration::from_secs(10),
        freshness: Freshness::Local,
        from: None,
        request: RequestTag::NONE,
        grant: None,
    }
}

/// A ledger's reply to a command, with its revision.
pub struct Applied<O> {
    pub outcome: O,
    /// Whether this is the stored reply to an earlier request with the same id.
    pub replayed: bool,
    pub revision: Revision,
}

impl<O> Applied<O> {
    /// The same revision with another value.
    pub fn written<T>(&self, value: T) -> Written<T> {
        Written { value, revision: self.revision, replayed: self.replayed }
    }
}

impl Backend for Service {}

impl Service {
    /// The random id of this cluster; `None` while this node waits for the bootstrap. A restore
    /// creates a new one.
    pub fn cluster_id(&self) -> Option<boxoffice_cluster_config::ids::ClusterId> {
        self.raft.cluster_id()
    }

    pub fn event_group(&self, event: EventId) -> GroupId {
        self.counts.of_event_slot(event.slot().number())
    }

    pub fn user_group(&self, user: UserId) -> GroupId {
        self.user_slot_group(user.slot())
    }

    /// The group of the accounts in a slot.
    pub fn user_slot_group(&self, slot: Slot) -> GroupId {
        self.counts.of_user_slot(slot.number())
    }

    /// This node's replica of the seat ledger of an event. Only for code that runs on a holder; all
    /// other code uses [`Service::ask`]. Fails with `NoQuorum` if the group has halted.
    #[track_caller]
    pub fn seats(&self, event: EventId) -> BackendResult<&Replica<SeatLedger>> {
        self.seat_ledger(self.event_group(event))
    }

    /// The same by its group.
    #[track_caller]
    pub fn seat_ledger(&self, group: GroupId) -> BackendResult<&Replica<SeatLedger>> {
        self.check_running(group)?;
        self.own(&self.replicas.events, group)
    }

    /// The same for the account ledger of a group of users.
    #[track_caller]
    pub fn account_ledger(&self, group: GroupId) -> BackendResult<&Replica<AccountLedger>> {
        self.check_running(group)?;
        self.own(&self.replicas.users, group)
    }

    /// Whether this node has a group, and it has halted here or for all nodes.
    pub fn is_halted(&self, group: GroupId) -> bool {
        self.groups.get(&group).is_some_and(Group::is_halted)
    }

    /// Refuses to read a halted group. Every sale needs the catalog, so its last good state stays
    /// readable if no node has a better one.
    fn check_running(&self, group: GroupId) -> BackendResult<()> {
        match self.groups.get(&group).filter(|handle| handle.is_halted()) {
            Some(handle) if group != CATALOG || !handle.is_frozen() => {
                Err(read_failure(ReadError::Halted))
            }
            _ => Ok(()),
        }
    }

    #[track_caller]
    fn group(&self, group: GroupId) -> BackendResult<&Group> {
        self.own(&self.groups, group)
    }

    #[track_caller]
    fn own<'a, T>(&self, all: &'a BTreeMap<GroupId, T>, group: GroupId) -> BackendResult<&'a T> {
        let Some(own) = all.get(&group) else { return Err(self.misrouted(group)) };
        Ok(own)
    }

    /// Proposes a command to a group, and returns the ledger's reply. If the command needs an event
    /// that is archived, this brings the event back and repeats the command.
    pub async fn write<M: Machine>(
        &self,
        cx: Context,
        group: GroupId,
        command: &M::Command,
    ) -> BackendResult<Applied<M::Outcome>> {
        loop {
            let applied = self.propose::<M>(cx, group, command).await?;
            let Some(event) = M::event_to_recall(command, &applied.outcome) else {
                return Ok(applied);
            };
            // Few calls get here. Without the box, the futures of all would be large enough for it.
            Box::pin(self.ask_event(cx, event).recall(event)).await?;
        }
    }

    /// All commands of this node take this path. It refuses those that some members of the group do
    /// not support yet.
    async fn propose<M: Machine>(
        &self,
        cx: Context,
        group: GroupId,
        command: &M::Command,
    ) -> BackendResult<Applied<M::Outcome>> {
        let committed = self
            .ask(cx, group)
            .commit(M::needed_level(command), M::encode_command(command).into())
            .await?;
        let reply = M::decode_reply(&committed.value).map_err(|error| {
            tracing::error!(%group, %error, "failed to decode an answer of the ledger");
            Failure::Unknown
        })?;
        Ok(Applied {
            outcome: reply.outcome,
            replayed: reply.replayed,
            revision: committed.revision,
        })
    }

    /// Waits until this node's replica of a group is as fresh as the context requires. Returns its
    /// revision and its age in milliseconds.
    pub async fn fresh(&self, cx: Context, group: GroupId) -> BackendResult<(Revision, u64)> {
        if !cx.freshness.is_linearizable() {
            self.check_running(group)?;
        }
        let handle = self.group(group)?;
        for revision in cx.freshness.at_least() {
            if revision.incarnation != handle.incarnation()
                || self.counts.kind(GroupId(revision.group)).is_none()
            {
                return Err(Failure::Gone);
            }
            if revision.group != group.0 {
                continue;
            }
            let deadline = cx.deadline.min(Instant::now() + MIN_REVISION_WAIT);
            Box::pin(handle.wait_applied(revision.index, deadline.into()))
                .await
                .map_err(read_failure)?;
        }
        if cx.freshness.is_linearizable() {
            return self.barrier(cx, group).await;
        }

        let revision =
            Revision { incarnation: handle.incarnation(), group: group.0, index: handle.applied() };
        Ok((revision, handle.age_ms()))
    }

    /// The time by which this node decides: cluster time, which a quorum agrees on. So a jump of
    /// this node's own clock neither ends sessions nor lets a payment expire.
    pub fn clock(&self) -> Timestamp {
        Timestamp(self.groups.get(&CATALOG).map_or(0, Group::now_us))
    }

    /// Waits until everything that this node writes gets a later timestamp than everything that it
    /// has read, in any group.
    pub async fn catch_up(&self) {
        if let Some(catalog) = self.groups.get(&CATALOG) {
            catalog.catch_up().await;
        }
    }

    /// The steady time of a group. Durations are measured with it, because corrections of clocks do
    /// not change it.
    pub fn steady(&self, group: GroupId) -> Steady {
        Steady(self.groups.get(&group).map_or(0, Group::steady_us))
    }

    /// Waits until this node's replica has everything that was acknowledged before the call, for a
    /// linearizable read.
    pub async fn barrier(&self, cx: Context, group: GroupId) -> BackendResult<(Revision, u64)> {
        let handle = self.group(group)?;
        // Most calls never get here. Without the box, their futures would still be large enough for
        // it.
        let index = Box::pin(handle.read_barrier_for(cx.request, cx.deadline.into()))
            .await
            .map_err(read_failure)?;
        Ok((Revision { incarnation: handle.incarnation(), group: group.0, index }, 0))
    }

    /// Reads this node's replica of a ledger once it is as fresh as the context requires.
    pub async fn read<M: Machine, T>(
        &self,
        cx: Context,
        replica: &Replica<M>,
        select: impl FnOnce(&M) -> T,
    ) -> BackendResult<Read<T>> {
        let reached = self.fresh(cx, replica.group()).await?;
        read_at(replica, reached, select)
    }

    /// Reads an item that this replica may not have yet. If it is missing, a quorum confirms that
    /// first. So an item that another node has just acknowledged is never "not found" here.
    pub async fn find<M: Machine, T>(
        &self,
        cx: Context,
        replica: &Replica<M>,
        select: impl Fn(&M) -> Option<T>,
    ) -> BackendResult<Option<Read<T>>> {
        let found = self.read(cx, replica, &select).await?;
        if found.value.is_some() || cx.freshness.is_linearizable() {
            return Ok(some(found));
        }
        let reached = self.barrier(cx, replica.group()).await?;
        read_at(replica, reached, select).map(some)
    }
}

/// Reads a replica that has reached a revision, and returns the revision of the state that was
/// read. Newer entries may have been applied since, and a client that has seen them must not get an
/// older state from the next node.
fn read_at<M: Machine, T>(
    replica: &Replica<M>,
    (reached, age_ms): (Revision, u64),
    select: impl FnOnce(&M) -> T,
) -> BackendResult<Read<T>> {
    let ledger = replica.read();
    if replica.is_discarded() {
        return Err(read_failure(ReadError::Halted));
    }
    let revision = Revision { index: reached.index.max(replica.index()), ..reached };
    Ok(Read { value: select(&ledger), revision, age_ms })
}

fn some<T>(read: Read<Option<T>>) -> Option<Read<T>> {
    let Read { value, revision, age_ms } = read;
    value.map(|value| Read { value, revision, age_ms })
}

/// Translates a failed proposal for the caller.
pub fn propose_failure(error: ProposeError) -> Failure {
    match error {
        ProposeError::NoLeader | ProposeError::Halted | ProposeError::ShuttingDown => {
            Failure::NoQuorum(1000)
        }
        ProposeError::Overloaded => Failure::Overloaded(100),
        ProposeError::DiskFull => Failure::Overloaded(5000),
        ProposeError::TooLarge => Failure::Invalid(vec![boxoffice_api::backend::Problem {
            pointer: String::new(),
            code: "too_large",
            detail: "the request is too large for one log entry: split it".into(),
        }]),
        ProposeError::Unknown => Failure::Unknown,
    }
}

/// Translates a failed read for the caller. A read has no effects, so its outcome is never unknown.
pub fn read_failure(error: ReadError) -> Failure {
    match error {
        ReadError::DiskFull => Failure::Overloaded(5000),
        ReadError::NoLeader | ReadError::Deadline | ReadError::Halted | ReadError::ShuttingDown => {
            Failure::NoQuorum(500)
        }
    }
}

/// Translates a ledger's rejection for the caller.
pub fn refused<T>(rejection: Rejection, revision: Revision, replayed: bool) -> BackendResult<T> {
    match rejection {
        Rejection::RequestsFull => Err(Failure::Overloaded(60_000)),
        other => Err(Failure::Rejected(other, revision).replayed(replayed)),
    }
}
