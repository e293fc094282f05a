//! openraft's state machine on top of a [`StateMachine`]: applies batches in order, responds to
//! their proposers, builds and installs snapshots.

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Instant;

use boxoffice_cluster_config::ids::{ClusterName, GroupId};
use bytes::Bytes;
use futures::{Stream, StreamExt};
use openraft::storage::{EntryResponder, RaftSnapshotBuilder, RaftStateMachine};
use openraft::{EntryPayload, OptionalSend};
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::checkpoint::{FinalState, Handover};
use super::progress::Progress;
use crate::blocking::blocking;
use crate::codec::{self, decode_batch};
use crate::disk::is_full;
use crate::entries::READ_BYTES_MAX;
use crate::log::{GroupLog, Log};
use crate::proto;
use crate::snapshot::store::{Snapshot, Store};
use crate::state_machine::{Frozen, Position, StateMachine};
use crate::storage::incarnation::Incarnation;
use crate::time::ClusterTime;
use crate::time::stamp::Stamp;
use crate::types::{Batch, Config, LogId, RaftEntry, Replies, SnapshotMeta, StoredMembership};

type RaftSnapshot = openraft::alias::SnapshotOf<Config, Snapshot>;

/// Number of entries that are applied before other tasks of the runtime get a turn.
const ENTRIES_PER_TURN: u32 = 32;

pub type Raft = openraft::Raft<Config, Adapter>;

/// What a group's state machine shares with the rest of the node.
#[derive(Clone)]
pub struct GroupContext {
    pub cluster: ClusterName,
    pub group: GroupId,
    /// The incarnation of the cluster that the data belongs to.
    pub incarnation: Arc<Incarnation>,
    pub progress: Arc<Progress>,
    pub time: Arc<ClusterTime>,
    pub snapshots: Arc<Store>,
    /// Shows whether the disk has room. Snapshots wait until it has.
    pub log: Log,
    /// A single permit: a node builds one snapshot at a time.
    pub building: Arc<Semaphore>,
    pub handover: Arc<Handover>,
    /// Runs file I/O in place, see `Env::inline_blocking`.
    pub inline: bool,
}

/// The state machine of one group, as openraft uses it.
pub struct Adapter {
    context: GroupContext,
    /// `None` only while the machine is being restored on another thread, or after that failed.
    /// Never locked: the mutex only makes the type shareable.
    machine: Mutex<Option<Box<dyn StateMachine>>>,
    last: Option<LogId>,
    membership: StoredMembership,
    /// The stamp of the last applied batch.
    stamp: Stamp,
}

impl Adapter {
    /// Wraps a new machine. openraft restores the newest snapshot into it.
    pub fn new(machine: Box<dyn StateMachine>, context: GroupContext) -> Self {
        context.progress.machine_replaced(0, None, None);
        context.progress.set_pulse(machine.pulse());
        Self {
            context,
            machine: Mutex::new(Some(machine)),
            last: None,
            membership: StoredMembership::default(),
            stamp: Stamp::default(),
        }
    }

    /// Loads the newest snapshot and applies the log up to the entry `last`, without a core.
    pub async fn replay(mut self, log: &GroupLog, last: u64) -> io::Result<()> {
        if let Some(snapshot) = self.context.snapshots.newest() {
            self.install_snapshot(&snapshot.meta()?, snapshot).await?;
        }
        while self.context.progress.applied() < last {
            let next = self.last.map_or(0, |id| id.index + 1);
            let entries = log.read(next..last + 1, READ_BYTES_MAX).map_err(io::Error::other)?;
            if entries.first().is_none_or(|first| first.id.index != next) {
                return Err(io::Error::other(format!("entry {next} is not in the log")));
            }
            for entry in entries {
                self.apply_entry(codec::from_log(entry)?, false)?;
                tokio::task::coop::consume_budget().await;
            }
        }
        Ok(())
    }

    fn halt(&self, index: u64, reason: &str) -> io::Error {
        let group = self.context.group;
        tracing::error!(%group, index, reason, "the group has halted on this node");
        self.context.progress.halt(format!("at index {index}: {reason}"));
        io::Error::other(format!("group {group} halted at index {index}: {reason}"))
    }

    fn apply_batch(
        &mut self,
        index: u64,
        batch: &Batch,
        awaited: bool,
    ) -> io::Result<(Replies, u64)> {
        let (stamp, commands) =
            decode_batch(batch).map_err(|error| self.halt(index, &error.to_string()))?;
        let stamp = stamp.after(self.stamp);
        // First, because a worker can act on this entry before `apply` returns.
        self.context.time.observe(stamp.at_us);
        let position = Position {
            incarnation: self.context.incarnation.number(),
            group: self.context.group,
            index,
        };
        let machine = self.machine.get_mut().as_mut().ok_or_else(lost)?;

        let mut replies = Vec::with_capacity(if awaited { commands.len() } else { 0 });
        let begun = Instant::now();
        match machine.apply(position, stamp, &commands, awaited.then_some(&mut replies)) {
            Ok(()) if !awaited || replies.len() == commands.len() => {}
            Ok(()) => {
                let reason = format!("{} replies for {} commands", replies.len(), commands.len());
                return Err(self.halt(index, &reason));
            }
            Err(halt) => return Err(self.halt(index, &halt.reason)),
        }
        self.stamp = stamp;
        self.context.progress.applies.count(begun.elapsed());
        self.context.progress.clock.note(stamp);
        Ok((
            Replies { at_us: stamp.at_us, replies },
            commands.iter().map(|command| command.len() as u64).sum(),
        ))
    }

    /// Applies one entry. `awaited`: a caller on this node waits for the replies.
    fn apply_entry(&mut self, entry: RaftEntry, awaited: bool) -> io::Result<Replies> {
        let index = entry.log_id.index;
        catch_panic(|| self.apply_payload(entry, awaited))
            .unwrap_or_else(|reason| Err(self.halt(index, &reason)))
    }

    fn apply_payload(&mut self, entry: RaftEntry, awaited: bool) -> io::Result<Replies> {
        // The groups of every later incarnation start with a snapshot, which has its number.
        self.context.incarnation.set_once(0);
        let id = entry.log_id;
        let payload = entry.payload;
        let (replies, bytes) = match payload {
            EntryPayload::Blank => (Replies::default(), 0),
            EntryPayload::Normal(batch) => self.apply_batch(id.index, &batch, awaited)?,
            EntryPayload::Membership(membership) => {
                self.membership = StoredMembership::new(Some(id), membership);
                (Replies::default(), 0)
            }
        };
        self.last = Some(id);
        let machine = self.machine.get_mut().as_ref().ok_or_else(lost)?;
        self.context.progress.entry_applied(
            id.index,
            bytes,
            machine.digest(),
            machine.deadline_us(),
        );
        Ok(replies)
    }

    fn head(&mut self) -> Option<proto::SnapshotHead> {
        let digest = self.machine.get_mut().as_ref()?.digest();
        Some(proto::SnapshotHead {
            cluster: self.context.cluster.0.clone(),
            group: self.context.group.0,
            last: self.last.as_ref().map(Into::into),
            membership: Some(self.membership.membership().into()),
            membership_at: self.membership.log_id().as_ref().map(Into::into),
            stamp: Some(self.stamp),
            incarnation: self.context.incarnation.number(),
            digest: Bytes::copy_from_slice(&digest.to_le_bytes()),
        })
    }

    fn builder(&mut self, permit: Option<OwnedSemaphorePermit>) -> Option<Builder> {
        let frozen = self.machine.get_mut().as_ref()?.freeze();
        Some(Builder {
            context: self.context.clone(),
            head: self.head()?,
            frozen: Mutex::new(Some(frozen)),
            _permit: permit,
        })
    }

    /// Ensures that the snapshot is in this group's store, even if it comes from another one.
    async fn ensure_stored(&self, snapshot: Snapshot) -> io::Result<Snapshot> {
        let store = self.context.snapshots.clone();
        blocking(self.context.inline, move || {
            if let Some(kept) = store.find(snapshot.last) {
                return Ok(kept);
            }
            let mut arriving = store.begin_receive(&snapshot.offer())?;
            while !arriving.is_complete() {
                let chunk = snapshot.chunk(arriving.received(), 1 << 20)?;
                store.add(&mut arriving, &chunk)?;
            }
            store.finish_receive(arriving)
        })
        .await
    }
}

impl Drop for Adapter {
    fn drop(&mut self) {
        let Some(receiver) = self.context.handover.take() else { return };
        // The state of a halted group may be wrong, or contain a part of an entry.
        if self.last.is_some()
            && self.context.progress.halted().is_none()
            && let Some(head) = self.head()
            && let Some(machine) = self.machine.get_mut()
        {
            let _ = receiver.send(FinalState { head, frozen: machine.freeze() });
        }
    }
}

fn lost() -> io::Error {
    io::Error::other("the state machine was lost in a failed restore")
}

/// Turns a panic of the state machine into the reason for a halt. Otherwise it would repeat after
/// every reopening.
fn catch_panic<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|panic| {
        let text = panic.downcast_ref::<&str>().copied();
        let text = text.or_else(|| panic.downcast_ref::<String>().map(String::as_str));
        format!("the state machine panicked: {}", text.unwrap_or("no message"))
    })
}

impl RaftStateMachine<Config> for Adapter {
    type SnapshotData = Snapshot;
    type SnapshotBuilder = Builder;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, StoredMembership), io::Error> {
        Ok((self.last, self.membership.clone()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> Result<(), io::Error>
    where
        S: Stream<Item = Result<EntryResponder<Config>, io::Error>> + Unpin + OptionalSend,
    {
        let mut turn = 0;
        while let Some(item) = entries.next().await {
            let (entry, responder) = item?;
            let replies = self.apply_entry(entry, responder.is_some())?;
            if let Some(responder) = responder {
                responder.send(replies);
            }
            turn += 1;
            if turn % ENTRIES_PER_TURN == 0 {
                tokio::task::yield_now().await;
            }
        }
        Ok(())
    }

    async fn try_create_snapshot_builder(&mut self, force: bool) -> Option<Builder> {
        if self.last.is_none() && !force {
            return None;
        }
        match self.context.building.clone().try_acquire_owned() {
            Ok(permit)
                if force || (self.context.log.writable() && self.context.snapshots.has_room()) =>
            {
                self.builder(Some(permit))
            }
            _ if force => self.builder(None),
            _ => None,
        }
    }

    async fn get_snapshot_builder(&mut self) -> Builder {
        self.builder(None).expect("openraft asks a running machine only")
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta,
        snapshot: Snapshot,
    ) -> Result<(), io::Error> {
        let snapshot = self.ensure_stored(snapshot).await?;
        // Readers of the restored state need to know the incarnation that it belongs to.
        self.context.incarnation.set_once(snapshot.head.incarnation);
        self.context.time.observe(snapshot.head.stamp.unwrap_or_default().at_us);
        let mut machine = self.machine.get_mut().take().ok_or_else(lost)?;
        let source = snapshot.clone();
        let machine = blocking(self.context.inline, move || {
            let mut frames = source.read()?;
            catch_panic(|| machine.restore(source.last.index, &mut frames))
                .map_err(|reason| io::Error::new(io::ErrorKind::Unsupported, reason))??;
            if frames.next().is_some() {
                return Err(io::Error::new(
                    io::ErrorKind::InvalidData,
                    "the state machine did not read all frames of the snapshot",
                ));
            }
            Ok(machine)
        })
        .await
        .map_err(|error: io::Error| match error.kind() {
            io::ErrorKind::Unsupported => self.halt(snapshot.last.index, &error.to_string()),
            _ => error,
        })?;
        let digest = machine.digest();
        let expected = <[u8; 16]>::try_from(snapshot.head.digest.as_ref()).map(u128::from_le_bytes);
        if expected.ok() != Some(digest) && !machine.is_repaired() {
            return Err(self.halt(
                snapshot.last.index,
                "the digest of the restored state does not match that of the snapshot",
            ));
        }
        self.stamp = snapshot.head.stamp.unwrap_or_default();
        self.context.progress.clock.note(self.stamp);
        self.last = meta.last_log_id;
        self.membership = meta.last_membership.clone();
        self.context.progress.machine_replaced(
            snapshot.last.index,
            Some(digest),
            machine.deadline_us(),
        );
        self.machine = Mutex::new(Some(machine));
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<RaftSnapshot>, io::Error> {
        let Some(snapshot) = self.context.snapshots.to_send() else { return Ok(None) };
        Ok(Some(RaftSnapshot { meta: snapshot.meta()?, snapshot }))
    }
}

/// Writes one frozen state as a snapshot file.
pub struct Builder {
    context: GroupContext,
    head: proto::SnapshotHead,
    frozen: Mutex<Option<Box<dyn Frozen>>>,
    _permit: Option<OwnedSemaphorePermit>,
}

impl RaftSnapshotBuilder<Config> for Builder {
    type SnapshotData = Snapshot;

    async fn build_snapshot(&mut self) -> Result<RaftSnapshot, io::Error> {
        let head = self.head.clone();
        let mut frozen = self
            .frozen
            .get_mut()
            .take()
            .ok_or_else(|| io::Error::other("the snapshot builder was already used"))?;
        let store = self.context.snapshots.clone();
        let created =
            blocking(self.context.inline, move || store.create(head, frozen.as_mut())).await;
        let snapshot = match (created, self.context.snapshots.newest()) {
            // An error would stop the group. The log still has everything after the newest
            // snapshot.
            (Err(error), Some(newest)) if is_full(&error) => {
                return Ok(RaftSnapshot { meta: newest.meta()?, snapshot: newest });
            }
            (created, _) => created?,
        };
        self.context.progress.snapshot_taken(snapshot.last.index);
        tracing::info!(
            group = %self.context.group,
            index = snapshot.last.index,
            bytes = snapshot.bytes,
            "snapshot taken"
        );
        Ok(RaftSnapshot { meta: snapshot.meta()?, snapshot })
    }
}
