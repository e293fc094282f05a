//! Reads of this node's replicas, as fresh as the caller requires.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Context, Failure, Read, Revision};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::machine::Machine;
use boxoffice_raft::error::ReadError;

use crate::replica::Replica;
use crate::service::Service;

/// How long a read waits for a revision that this node has not applied yet.
pub const MIN_REVISION_WAIT: Duration = Duration::from_millis(500);

impl Service {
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
pub fn read_at<M: Machine, T>(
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

/// Turns a read of an option into an optional read.
pub fn some<T>(read: Read<Option<T>>) -> Option<Read<T>> {
    let Read { value, revision, age_ms } = read;
    value.map(|value| Read { value, revision, age_ms })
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
