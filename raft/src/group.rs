//! The public interface of a replicated group.

pub(crate) mod adapter;
pub(crate) mod batcher;
pub(crate) mod checkpoint;
mod commit_notices;
pub(crate) mod core;
pub(crate) mod digests;
mod fenced;
pub(crate) mod freshness;
pub(crate) mod halts;
pub(crate) mod install;
mod lease_gaps;
pub(crate) mod log_store;
pub mod membership;
mod network;
pub(crate) mod progress;
pub(crate) mod queue;
pub(crate) mod read;
mod readers;
pub(crate) mod reverts;
pub mod status;
pub(crate) mod supervise;
mod transfer;

use std::sync::Arc;
use std::sync::atomic::Ordering::Acquire;
use std::time::Duration;

use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_cluster_config::request_tag::{LOG_TARGET, RequestTag};
use bytes::Bytes;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout_at};
use tracing::{Span, debug_span};

use crate::blocking::blocking;
use crate::entries::{EntriesError, LogEntry, READ_BYTES_MAX, decode};
use crate::error::{ProposeError, ReadError, SnapshotError};
use crate::storage::history::History;
use core::GroupCore;
pub use core::Leadership;
pub use queue::Committed;
use queue::Proposal;
use read::{read_point, wait_until_applied};
use status::{GroupStatus, of_group};

/// Pause before a read that found no leader is retried.
const READ_RETRY: Duration = Duration::from_millis(20);
/// Retries, and the pause between them, before a group that seems to have lost its quorum refuses
/// commands. After a stall of this node, heartbeats may still be waiting next to the commands.
const LOST_RETRIES: usize = 2;
const LOST_PAUSE: Duration = Duration::from_millis(20);
/// Timeout of [`Group::snapshot_now`].
const SNAPSHOT_MAX: Duration = Duration::from_secs(60);

/// A group on this node. A cheap handle, usable from any runtime.
#[derive(Clone)]
pub struct Group {
    pub(crate) core: Arc<GroupCore>,
}

/// The vote and the end of the log of one replica. Both must survive any crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Durable {
    pub term: Option<u64>,
    pub voted_for: Option<u64>,
    pub last_index: Option<u64>,
}

impl Group {
    /// Index of the first entry that this node's log still has.
    pub fn first_index(&self) -> u64 {
        self.core.group_log.state().purged.map_or(0, |purged| purged.index + 1)
    }

    /// Reads applied entries, starting at `from` or at the first that is not purged: at most
    /// `count`, and about [`READ_BYTES_MAX`] bytes. This blocks on the disk and must not run on
    /// threads that serve requests.
    pub fn entries(&self, from: u64, count: usize) -> Result<Vec<LogEntry>, EntriesError> {
        let end = from.max(self.first_index()).saturating_add(count as u64).min(self.applied() + 1);
        let from = from.max(self.first_index());
        if from >= end {
            return Ok(Vec::new());
        }
        self.core.group_log.read(from..end, READ_BYTES_MAX)?.into_iter().map(decode).collect()
    }

    pub fn id(&self) -> GroupId {
        self.core.id
    }

    /// The incarnation of the cluster that the data belongs to; part of every position.
    pub fn incarnation(&self) -> u64 {
        self.core.incarnation()
    }

    /// The snapshot and the log that this node has of the group.
    pub fn history(&self) -> History {
        History::of(self.core.id, self.core.snapshots.clone(), self.core.group_log.clone())
    }

    /// Keeps the entries after this one in this node's log for a backup, as long as the disk has
    /// room. `None`: no backup needs them.
    pub fn keep_entries_after(&self, index: Option<u64>) {
        self.core.keep_after(index.unwrap_or(u64::MAX));
    }

    /// Staleness of this node's state in milliseconds: it includes every entry that was committed
    /// this long ago. `u64::MAX` if that is unknown.
    pub fn age_ms(&self) -> u64 {
        self.core
            .data_age()
            .map_or(u64::MAX, |age| u64::try_from(age.as_millis()).unwrap_or(u64::MAX))
    }

    /// Executes a command in the group, wherever its leader is, and returns the reply of the state
    /// machine.
    ///
    /// # Errors
    /// All but `Unknown` are definite: the command was not executed.
    pub async fn propose(
        &self,
        command: Bytes,
        deadline: Instant,
    ) -> Result<Committed, ProposeError> {
        self.propose_for(RequestTag::NONE, command, deadline).await
    }

    /// Like [`Group::propose`], for a request whose tag appears in the logs of all nodes involved.
    pub async fn propose_for(
        &self,
        request: RequestTag,
        command: Bytes,
        deadline: Instant,
    ) -> Result<Committed, ProposeError> {
        let span = if is_traced() {
            debug_span!(target: LOG_TARGET, "propose", group = self.core.id.0)
        } else {
            Span::none()
        };
        self.submit(Proposal { command, deadline, request, span, resets_time: false }).await
    }

    /// Until this time, lets this node's batches wait for more commands, so that they are at least
    /// `interval` apart. Fewer batches take less CPU time on all nodes.
    pub fn pace(&self, interval: Duration, until: Instant) {
        self.core.queue.pace(interval, until);
    }

    /// Sets the group's wall time back to cluster time, if fast clocks have moved it ahead.
    /// Otherwise it only adds an entry.
    pub async fn reset_time(
        &self,
        request: RequestTag,
        deadline: Instant,
    ) -> Result<Committed, ProposeError> {
        let command = self.core.progress.pulse().ok_or(ProposeError::NoLeader)?;
        self.submit(Proposal { command, deadline, request, span: Span::none(), resets_time: true })
            .await
    }

    async fn submit(&self, proposal: Proposal) -> Result<Committed, ProposeError> {
        let deadline = proposal.deadline;
        // The queue closes a little after the core has stopped. Until then, it would still send
        // commands to the last known leader.
        if self.is_halted() {
            return Err(ProposeError::Halted);
        }
        if self.core.has_lost_quorum() && self.stays_lost().await {
            return Err(ProposeError::NoLeader);
        }

        let (sequence, outcome) = self.core.queue.push(proposal)?;
        match timeout_at(deadline, outcome).await {
            // The queue also returns this if it notices the expired deadline before this call does.
            Ok(Ok(Err(ProposeError::Overloaded))) => Err(self.timeout_error()),
            Ok(Ok(outcome)) => outcome,
            Ok(Err(_)) => Err(ProposeError::Unknown),
            Err(_) if !self.core.queue.withdraw(sequence) => Err(ProposeError::Unknown),
            Err(_) => Err(self.timeout_error()),
        }
    }

    /// Why a command was not sent before its deadline.
    fn timeout_error(&self) -> ProposeError {
        if self.is_out_of_touch() { ProposeError::NoLeader } else { ProposeError::Overloaded }
    }

    async fn stays_lost(&self) -> bool {
        for _ in 0..LOST_RETRIES {
            sleep(LOST_PAUSE).await;
            if !self.core.has_lost_quorum() {
                return false;
            }
        }
        true
    }

    /// Whether no leader is known, or the last contact with it is older than its lease. On the
    /// leader, contact with a quorum counts.
    pub fn is_out_of_touch(&self) -> bool {
        let lease = Duration::from_millis(self.core.tuning.election_max_ms);
        self.core.leadership().leader.is_none()
            || self.core.contact_age().is_none_or(|age| age > lease)
    }

    /// Waits until this node has applied everything that was acknowledged anywhere before the call.
    /// Returns the last applied index.
    pub async fn read_barrier(&self, deadline: Instant) -> Result<u64, ReadError> {
        self.read_barrier_for(RequestTag::NONE, deadline).await
    }

    /// Like [`Group::read_barrier`], for a request whose tag appears in the leader's log.
    pub async fn read_barrier_for(
        &self,
        request: RequestTag,
        deadline: Instant,
    ) -> Result<u64, ReadError> {
        let _span = is_traced()
            .then(|| debug_span!(target: LOG_TARGET, "read barrier", group = self.core.id.0));
        loop {
            match timeout_at(deadline, read_point(&self.core, request)).await {
                Ok(Ok(index)) => {
                    self.wait_applied(index, deadline).await?;
                    return Ok(self.core.progress.applied().max(index));
                }
                Ok(Err(ReadError::NoLeader)) if Instant::now() + READ_RETRY < deadline => {
                    sleep(READ_RETRY).await
                }
                Ok(Err(error)) => return Err(error),
                Err(_) if self.core.leadership().leader.is_none() => {
                    return Err(ReadError::NoLeader);
                }
                Err(_) => return Err(ReadError::Deadline),
            }
        }
    }

    /// Waits until this node has applied the entry `index`.
    ///
    /// # Errors
    /// `Deadline` if the entry is not applied in time, `Halted` if it never will be.
    pub async fn wait_applied(&self, index: u64, deadline: Instant) -> Result<(), ReadError> {
        wait_until_applied(&self.core, index, deadline).await
    }

    /// Index of the last entry that this node has applied; 0 before the first.
    pub fn applied(&self) -> u64 {
        self.core.progress.applied()
    }

    /// The leader, as far as this node knows.
    pub fn leader(&self) -> Option<NodeId> {
        self.core.leadership().leader
    }

    /// Whether enough voters have room on their disks to commit an entry.
    pub fn has_room(&self) -> bool {
        self.core.has_room()
    }

    /// Completes when a call to this leader that begins now should be given up: another leader is
    /// known, and this one has had an election timeout to respond.
    pub async fn leader_replaced(&self, leader: NodeId) {
        self.core.leader_replaced(leader).await;
    }

    /// Whether this node leads, as far as it knows. Only a commit or a read barrier proves it.
    pub fn is_leader(&self) -> bool {
        self.core.leadership().is_leader && self.core.progress.halted().is_none()
    }

    /// Whether the group has halted on this node, or for all nodes. Its state machine may then be
    /// incomplete, unless the group [is frozen](Group::is_frozen).
    pub fn is_halted(&self) -> bool {
        self.core.is_halted()
    }

    /// Whether the group has halted for all nodes, and this node's state machine has a complete
    /// state from before that.
    pub fn is_frozen(&self) -> bool {
        let core = &self.core;
        let is_whole = core.progress.halted().is_none() || core.is_rolled_back.load(Acquire);
        self.is_halted() && is_whole && halts::is_shared(core)
    }

    /// The last committed entry, if the group has halted here and for all nodes.
    pub fn halted_end(&self) -> Option<u64> {
        let state = halts::state_of(&self.core);
        (state.is_halted && halts::is_shared(&self.core)).then_some(state.committed)
    }

    /// Subscribes to changes of leadership, so that workers of the leader can start and stop.
    pub fn leadership(&self) -> watch::Receiver<Leadership> {
        self.core.watch_leadership()
    }

    /// Cluster time in microseconds since the Unix epoch: the earliest stamp of the next batch, if
    /// this node leads.
    pub fn now_us(&self) -> u64 {
        self.core.time.now_us()
    }

    /// Waits until this node's proposals, in any group, get later stamps than every entry that it
    /// has seen in any group. Returns at once, unless clocks were corrected in the last seconds.
    pub async fn catch_up(&self) {
        self.core.time.catch_up().await;
    }

    /// Steady time of the group in microseconds, as the next batch would have it if this node
    /// leads; 0 before the first.
    pub fn steady_us(&self) -> u64 {
        self.core.progress.clock.steady_us()
    }

    /// The digest of the state right after this entry, if this node still has it.
    pub fn digest_at(&self, index: u64) -> Option<u128> {
        self.core.progress.digest_at(index)
    }

    /// The recent (index, digest) pairs, oldest first.
    pub fn digests(&self) -> Vec<(u64, u128)> {
        self.core.progress.digests()
    }

    /// What this node's log has reported as durable.
    pub fn durable(&self) -> Durable {
        let vote = self.core.group_log.state().vote;
        Durable {
            term: vote.map(|vote| vote.term),
            voted_for: vote.map(|vote| vote.node),
            last_index: self.core.group_log.written(),
        }
    }

    /// The status of the group on this node.
    pub fn status(&self) -> GroupStatus {
        of_group(&self.core)
    }

    /// Takes a snapshot of everything applied so far, and returns its last index.
    ///
    /// # Errors
    /// `Deadline` if the snapshot is not complete within a minute.
    pub async fn snapshot_now(&self) -> Result<u64, SnapshotError> {
        let core = &self.core;
        let wanted = core.progress.applied();
        if core.snapshots.newest().is_some_and(|newest| newest.last.index >= wanted) {
            // That of a quiet group may be old. If it is damaged, it is marked and replaced.
            let store = core.snapshots.clone();
            let _ = blocking(core.context.inline, move || store.verify_newest()).await;
        }
        let deadline = Instant::now() + SNAPSHOT_MAX;
        loop {
            if let Some(newest) = core.snapshots.newest()
                && newest.last.index >= wanted
                && !newest.is_damaged()
            {
                return Ok(newest.last.index);
            }
            let raft = core.raft().ok_or(SnapshotError::NotRunning)?;
            raft.trigger().snapshot().await.map_err(|_stopped| SnapshotError::NotRunning)?;
            if Instant::now() >= deadline {
                return Err(SnapshotError::Deadline);
            }
            sleep(Duration::from_millis(20)).await;
        }
    }
}

/// Whether the caller is in a span. The constant writes of background work are not, and would each
/// be a trace of their own.
fn is_traced() -> bool {
    tracing::span_enabled!(target: LOG_TARGET, tracing::Level::DEBUG) && !Span::current().is_none()
}
