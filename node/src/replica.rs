//! Connects ledgers and Raft: a ledger as a replicated state machine that the whole node can read.

pub mod accepted;

use std::collections::BTreeMap;
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use boxoffice_cluster_config::groups::{CATALOG, GroupCounts, GroupKind, Shard};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::codec::CodecError;
use boxoffice_ledger::machine::{Machine, Violation};
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::{Now, Steady, Timestamp};
use boxoffice_raft::state_machine::{Frozen, Halt, Machines, Position, Stamp, StateMachine};
use bytes::Bytes;
use parking_lot::{RwLock, RwLockReadGuard};

use crate::feed::Feed;
use crate::standby::Standby;
use accepted::Accepted;

/// This node's replicas of the ledgers of its shard.
pub struct Replicas {
    counts: GroupCounts,
    pub shard: Shard,
    pub catalog: Replica<CatalogLedger>,
    pub events: BTreeMap<GroupId, Replica<SeatLedger>>,
    pub users: BTreeMap<GroupId, Replica<AccountLedger>>,
    pub accepted: Accepted,
}

impl Replicas {
    pub fn new(counts: GroupCounts, shard: Shard) -> Self {
        let accepted = Accepted::default();
        let events = counts
            .event_groups()
            .filter(|group| shard.holds(*group))
            .map(|group| (group, Replica::new(group, &accepted)))
            .collect();
        let users = counts
            .user_groups()
            .filter(|group| shard.holds(*group))
            .map(|group| (group, Replica::new(group, &accepted)))
            .collect();
        let catalog = Replica::new(CATALOG, &accepted);
        Self { counts, shard, catalog, events, users, accepted }
    }

    /// Follows the catalog. While that is empty, this node cannot know whether its cluster was
    /// restored, so it is on standby too.
    pub fn standby(&self) -> Standby {
        let catalog = self.catalog.clone();
        Standby::until(move || {
            let catalog = catalog.read();
            catalog.at().0 > 0 && !catalog.backup_status().is_standby()
        })
    }

    /// Creates the state machine of each group, which applies its log to the replica.
    pub fn machines(&self, feed: &Arc<Feed>) -> Machines {
        let counts = self.counts;
        let catalog = self.catalog.clone();
        let events = self.events.clone();
        let users = self.users.clone();
        let feed = Arc::clone(feed);
        Arc::new(move |group| match counts.kind(group) {
            Some(GroupKind::Events) => events[&group].machine(Arc::clone(&feed)),
            Some(GroupKind::Users) => users[&group].machine(Arc::clone(&feed)),
            Some(GroupKind::Catalog) | None => catalog.machine(Arc::clone(&feed)),
        })
    }
}

/// This node's replica of one group's ledger. Cheap to clone. Readers only see complete entries.
pub struct Replica<M> {
    group: GroupId,
    state: Arc<RwLock<M>>,
    reached: Arc<Reached>,
    accepted: Accepted,
}

/// Log index of the last entry applied to the state, set while the state is locked, and of the last
/// one whose changes were published.
#[derive(Default)]
struct Reached {
    applied: AtomicU64,
    published: AtomicU64,
    /// See [`Replica::is_discarded`].
    is_discarded: AtomicBool,
}

impl<M> Clone for Replica<M> {
    fn clone(&self) -> Self {
        Self {
            group: self.group,
            state: Arc::clone(&self.state),
            reached: Arc::clone(&self.reached),
            accepted: self.accepted.clone(),
        }
    }
}

impl<M: Machine> Replica<M> {
    /// Creates an empty ledger.
    pub fn new(group: GroupId, accepted: &Accepted) -> Self {
        Self { group, state: Arc::default(), reached: Arc::default(), accepted: accepted.clone() }
    }

    pub fn group(&self) -> GroupId {
        self.group
    }

    /// Locks the ledger for reading. Keep it short: applying entries waits for it.
    pub fn read(&self) -> RwLockReadGuard<'_, M> {
        self.state.read()
    }

    /// Index of the last log entry applied to the ledger. Exact while the caller holds the guard
    /// from [`Replica::read`].
    pub fn index(&self) -> u64 {
        self.reached.applied.load(Ordering::Acquire)
    }

    /// Whether the ledger was emptied because a rule panicked. Exact while the caller holds the
    /// guard. The group halts right afterwards, and gets its last good state back.
    pub fn is_discarded(&self) -> bool {
        self.reached.is_discarded.load(Ordering::Acquire)
    }

    /// Whether the changes up to a log index were published to the feed and its journal.
    pub fn has_published(&self, index: u64) -> bool {
        self.reached.published.load(Ordering::Acquire) >= index
    }

    /// The state machine that applies a group's log to this replica and publishes the changes to
    /// `feed`. If the group was stopped and is opened again, the replica is emptied first: a
    /// snapshot or the log from its start follows.
    pub fn machine(&self, feed: Arc<Feed>) -> Box<dyn StateMachine> {
        let group = self.group;
        let state = Arc::clone(&self.state);
        let reached = Arc::clone(&self.reached);
        let applier = Applier {
            group,
            state,
            reached,
            feed,
            changes: Vec::new(),
            is_restored: false,
            accepted: self.accepted.clone(),
            is_repaired: false,
        };
        if self.index() > 0 || self.is_discarded() {
            applier.replace(M::default(), 0);
        }
        Box::new(applier)
    }
}

/// Converts the timestamps of a log entry for the ledger.
pub fn now_of(stamp: Stamp) -> Now {
    Now {
        at: Timestamp(stamp.at_us),
        clock: Timestamp(stamp.clock_us()),
        steady: Steady(stamp.steady_us),
    }
}

/// Calls [`Machine::load_snapshot`] with the frames of a file.
///
/// # Errors
/// The outer error says that the file is damaged, and the inner one that it cannot be decoded.
pub fn load_snapshot<M: Machine>(
    frames: &mut dyn Iterator<Item = io::Result<Vec<u8>>>,
) -> io::Result<Result<(M, Vec<Violation>), CodecError>> {
    let mut damage = None;
    let mut whole = frames.map_while(|frame| frame.map_err(|error| damage = Some(error)).ok());
    let loaded = M::load_snapshot(&mut whole);
    damage.map_or(Ok(loaded), Err)
}

struct Applier<M> {
    group: GroupId,
    state: Arc<RwLock<M>>,
    reached: Arc<Reached>,
    feed: Arc<Feed>,
    changes: Vec<Change>,
    /// No entry was applied since the state was restored.
    is_restored: bool,
    accepted: Accepted,
    is_repaired: bool,
}

impl<M: Machine> Applier<M> {
    /// Replaces the state with one whose last entry is at `index`.
    fn replace(&self, ledger: M, index: u64) {
        {
            let mut state = self.state.write();
            *state = ledger;
            self.reached.applied.store(index, Ordering::Release);
            self.reached.is_discarded.store(false, Ordering::Release);
        }
        self.feed.reset(self.group);
        self.reached.published.store(index, Ordering::Release);
    }
}

impl<M: Machine> StateMachine for Applier<M> {
    fn apply(
        &mut self,
        position: Position,
        stamp: Stamp,
        commands: &[Bytes],
        mut replies: Option<&mut Vec<Bytes>>,
    ) -> Result<(), Halt> {
        let mut decoded = Vec::with_capacity(commands.len());
        for bytes in commands {
            match M::decode_command(bytes) {
                Err(error @ CodecError::Unknown(_)) => return Err(Halt::new(error.to_string())),
                other => decoded.push(other),
            }
        }
        if std::mem::take(&mut self.is_restored) {
            self.feed.journal().set_start(self.group, position.index.saturating_sub(1));
        }
        self.changes.clear();
        let is_new_level = {
            let mut ledger = self.state.write();
            let level = ledger.feature_level();
            let applied = catch_unwind(AssertUnwindSafe(|| {
                for command in &decoded {
                    let reply = match command {
                        Ok(command) => ledger.apply(now_of(stamp), command, &mut self.changes),
                        Err(error) => M::malformed(&error.to_string()),
                    };
                    crate::testing::planted::after_command(&self.changes);
                    if let Some(replies) = &mut replies {
                        replies.push(Bytes::from(M::encode_reply(&reply)));
                    }
                }
            }));
            if let Err(panic) = applied {
                // Readers are waiting for the lock, and must not see a part of the entry.
                let half_applied = std::mem::take(&mut *ledger);
                self.reached.is_discarded.store(true, Ordering::Release);
                drop((ledger, half_applied));
                resume_unwind(panic);
            }
            self.reached.applied.store(position.index, Ordering::Release);
            ledger.feature_level() != level
        };
        if is_new_level {
            self.feed.outdate_pages();
        }
        if !self.changes.is_empty() {
            self.feed.publish(position.group, position.index, &self.changes, &self.state);
            self.feed.journal().entry(
                position.group,
                position.index,
                Timestamp(stamp.at_us),
                &mut self.changes,
            );
        }
        self.reached.published.store(position.index, Ordering::Release);
        Ok(())
    }

    fn deadline_us(&self) -> Option<u64> {
        self.state.read().next_deadline().map(|due| due.0)
    }

    fn pulse(&self) -> Bytes {
        Bytes::from(M::encode_command(&M::pulse()))
    }

    fn digest(&self) -> u128 {
        self.state.read().digest().0
    }

    fn freeze(&self) -> Box<dyn Frozen> {
        Box::new(FrozenLedger {
            ledger: self.state.read().clone(),
            group: self.group,
            feed: Arc::clone(&self.feed),
        })
    }

    fn restore(
        &mut self,
        index: u64,
        frames: &mut dyn Iterator<Item = io::Result<Vec<u8>>>,
    ) -> io::Result<()> {
        let (built, violations) = load_snapshot::<M>(frames)?.map_err(|error| match error {
            CodecError::Unknown(_) => io::Error::new(io::ErrorKind::Unsupported, error.to_string()),
            CodecError::Broken(_) => io::Error::new(io::ErrorKind::InvalidData, error.to_string()),
        })?;
        self.is_repaired = !violations.is_empty();
        self.accepted.check(self.group, &built, violations)?;
        self.feed.journal().handle_restore(self.group, built.digest().0);
        self.is_restored = true;
        self.replace(built, index);
        Ok(())
    }

    fn is_repaired(&self) -> bool {
        self.is_repaired
    }
}

struct FrozenLedger<M> {
    ledger: M,
    group: GroupId,
    feed: Arc<Feed>,
}

impl<M: Machine> Frozen for FrozenLedger<M> {
    fn write(&mut self, sink: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
        // Once the snapshot exists, the entries before it are not replayed any more. So the journal
        // and join lists must be durable first.
        self.feed.journal().mark(self.group, self.ledger.digest().0);
        self.feed.lists().sync(self.group)?;
        let mut outcome = Ok(());
        self.ledger.write_snapshot(&mut |frame| {
            if outcome.is_ok() {
                outcome = sink(frame);
            }
        });
        outcome
    }
}

#[cfg(test)]
mod tests {
    use boxoffice_api::live::Hub;

    use super::*;
    use crate::changes::journal::Journal;
    use crate::queue::join_list::JoinLists;

    #[test]
    fn a_group_that_is_opened_again_begins_with_an_empty_copy() {
        let dir = tempfile::tempdir().unwrap();
        let group = GroupId(0);
        let journal = Journal::open(dir.path(), [group].into_iter(), 1 << 20).unwrap();
        let lists = Arc::new(JoinLists::new(dir.path()));
        let feed = Arc::new(Feed::new(Hub::new(), journal, lists, [group].into_iter()));
        let replica = Replica::<CatalogLedger>::new(group, &Default::default());
        let empty = replica.read().digest();
        let replay = || {
            let mut machine = replica.machine(Arc::clone(&feed));
            let mut digests = vec![machine.digest()];
            for index in 1..=3 {
                let pulse = machine.pulse();
                let stamp = Stamp { at_us: index * 1_000_000, ..Stamp::default() };
                machine
                    .apply(Position { incarnation: 0, group, index }, stamp, &[pulse], None)
                    .unwrap();
                digests.push(machine.digest());
            }
            digests
        };
        let first = replay();
        assert_ne!(first[3].to_le_bytes(), empty.0.to_le_bytes(), "time is part of the state");
        assert_eq!(replay(), first, "the same log gives the same states");
    }
}
