//! Rebuilds the state of a cluster from a backup: loads the snapshot of each group, and applies the later log entries up to a given time.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use anyhow::{Context, bail, ensure};
use boxoffice_cluster_config::groups::{CATALOG, GroupCounts};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::change::Change;
use boxoffice_ledger::codec::CodecError;
use boxoffice_ledger::ids::{EventId, MediaHash, PersonId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::{ListedFile, SeatLedger};
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::history::batch_of;
use boxoffice_raft::state_machine::{Frozen, Stamp};

use super::format::{BaseNote, Logged, Part, Round, name};
use super::lists::Queue;
use super::reading::Stored;
use super::seal::ObjectReader;
use super::target::Target;
use crate::join_list::is_kept;
use crate::replica::now_of;

/// A group's ledger during the replay.
#[derive(Default)]
pub struct Group<M> {
    pub machine: M,
    at: Progress,
    /// People who joined queues after the snapshot.
    joined: BTreeMap<EventId, Vec<PersonId>>,
}

/// The progress of a group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The last entry that was applied.
    pub index: u64,
    pub stamp: Stamp,
    /// Number of entries that were replayed.
    pub entries: u64,
    /// Number of commands in them.
    pub commands: u64,
    /// Whether an entry after the cut was reached.
    pub is_over: bool,
}

/// A group of any kind.
pub trait Replay {
    /// Loads a snapshot.
    ///
    /// # Errors
    /// When it is damaged, or differs from the one in the manifest.
    fn begin(&mut self, base: &BaseNote, frames: &mut dyn Iterator<Item = io::Result<Vec<u8>>>) -> anyhow::Result<()>;
    /// Applies the next entry, which is from this round, unless it is later than `until_us`.
    ///
    /// # Errors
    /// When an entry is missing before it, or this version does not know one of its commands.
    fn apply_entry(&mut self, round: &Round, entry: Logged, until_us: u64) -> anyhow::Result<()>;
    fn progress(&self) -> Progress;
    /// Digest of the state.
    fn digest(&self) -> u128;
    /// Checks the ledger's invariants.
    ///
    /// # Errors
    /// The first one that is broken.
    fn check(&self) -> Result<(), String>;
    /// A copy of the state, to write a snapshot from.
    fn freeze(&self) -> Box<dyn Frozen>;
}

impl<M: Machine> Replay for Group<M> {
    fn begin(&mut self, base: &BaseNote, frames: &mut dyn Iterator<Item = io::Result<Vec<u8>>>) -> anyhow::Result<()> {
        let mut broken = None;
        let built = M::read_snapshot(&mut frames.map_while(|frame| frame.map_err(|error| broken = Some(error)).ok()));
        if let Some(error) = broken {
            return Err(error.into());
        }
        self.machine = built.map_err(|error| anyhow::anyhow!("cannot decode the state: {error}"))?;
        ensure!(frames.next().is_none(), "unexpected frames after the state");
        let digest = self.digest();
        ensure!(digest.to_le_bytes()[..] == base.digest, "the digest of the state does not match the backup");
        (self.at.index, self.at.stamp) = (base.index, base.stamp.unwrap_or_default());
        Ok(())
    }

    fn apply_entry(&mut self, round: &Round, entry: Logged, until_us: u64) -> anyhow::Result<()> {
        if self.at.is_over {
            return Ok(());
        }
        ensure!(entry.index == self.at.index + 1, "entry {} follows entry {}", entry.index, self.at.index);
        if let Some((stamp, commands)) = batch_of(entry.payload).with_context(|| format!("entry {}", entry.index))? {
            // The same stamp as when the entry was applied in the cluster.
            let stamp = stamp.after(self.at.stamp);
            if round.time_of(stamp) > until_us {
                self.at.is_over = true;
                return Ok(());
            }
            let mut changes = Vec::new();
            for command in &commands {
                match M::decode_command(command) {
                    Ok(command) => drop(self.machine.apply(now_of(stamp), &command, &mut changes)),
                    Err(error @ CodecError::Unknown(_)) => bail!("entry {}: {error}", entry.index),
                    // A malformed command was refused, and had no effect.
                    Err(_) => {}
                }
            }
            for change in changes {
                if let Change::Joined { event, mut people, .. } = change {
                    self.joined.entry(event).or_default().append(&mut people);
                }
            }
            self.at.stamp = stamp;
            self.at.commands += commands.len() as u64;
        }
        self.at.entries += 1;
        self.at.index = entry.index;
        Ok(())
    }

    fn progress(&self) -> Progress {
        self.at
    }

    fn digest(&self) -> u128 {
        self.machine.digest().0
    }

    fn check(&self) -> Result<(), String> {
        self.machine.check_invariants()
    }

    fn freeze(&self) -> Box<dyn Frozen> {
        Box::new(FrozenMachine(self.machine.clone()))
    }
}

impl<M> Group<M> {
    /// Applies a command of the restore itself.
    pub fn execute(&mut self, command: &M::Command)
    where
        M: Machine,
    {
        self.at.stamp = self.at.stamp.after(self.at.stamp);
        self.machine.apply(now_of(self.at.stamp), command, &mut Vec::new());
    }
}

/// A ledger that is written as a snapshot.
struct FrozenMachine<M>(M);

impl<M: Machine> Frozen for FrozenMachine<M> {
    fn write(&mut self, sink: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
        let mut outcome = Ok(());
        self.0.write_snapshot(&mut |frame| {
            if outcome.is_ok() {
                outcome = sink(frame);
            }
        });
        outcome
    }
}

/// The ledgers of all groups.
pub struct Replayed {
    pub catalog: Group<CatalogLedger>,
    events: BTreeMap<GroupId, Group<SeatLedger>>,
    users: BTreeMap<GroupId, Group<AccountLedger>>,
}

impl Replayed {
    fn new(counts: GroupCounts) -> Self {
        Self {
            catalog: Group::default(),
            events: counts.event_groups().map(|group| (group, Group::default())).collect(),
            users: counts.user_groups().map(|group| (group, Group::default())).collect(),
        }
    }

    /// The state at `until_us`: exactly the entries that were stamped up to then. Reports its progress to `told`.
    ///
    /// # Errors
    /// When any part of the backup is damaged, missing or unknown. There are no partial restores.
    pub async fn build(target: &Target, stored: &Stored, until_us: u64, told: &mut dyn FnMut(String)) -> anyhow::Result<Self> {
        let mut all = Self::new(stored.counts());
        for base in &stored.manifest.bases {
            let group = GroupId(base.group);
            let of_group = || format!("group {group} of {}", stored.backup);
            let Some(bytes) = stored.base(target, base).await? else { continue };
            ensure!(base.at_us <= until_us, "{} starts after the requested time: use an older backup", stored.backup);
            let place = name::snapshot(stored.backup, base.group);
            let mut frames = ObjectReader::open(&place, &bytes, target.key())?;
            all.group(group)?.begin(base, &mut frames).with_context(of_group)?;
            told(format!("group {group}: state at entry {}, {} bytes compressed", base.index, bytes.len()));
        }
        let mut rounds = stored.rounds();
        while let Some((round, frames)) = rounds.next(target).await? {
            for entries in frames {
                let group = GroupId(entries.group);
                let replay = all.group(group)?;
                let entered = entries.entries.into_iter().try_for_each(|entry| replay.apply_entry(&round, entry, until_us));
                entered.with_context(|| format!("group {group}, round {} of {}", round.number, stored.backup))?;
            }
            all.compare(&round).with_context(|| format!("round {} of {}", round.number, stored.backup))?;
            if round.number.is_multiple_of(100) || round.number == stored.head.round {
                told(format!("round {} of {}", round.number, stored.head.round));
            }
        }
        Ok(all)
    }

    /// Compares the digests with those that the cluster had after this round.
    fn compare(&mut self, round: &Round) -> anyhow::Result<()> {
        for Part { group, last, digest, .. } in &round.parts {
            let replay = self.group(GroupId(*group))?;
            let progress = replay.progress();
            if progress.is_over {
                continue;
            }
            ensure!(progress.index == *last, "group {group} ends at entry {} instead of {last}", progress.index);
            let same = digest.is_empty() || replay.digest().to_le_bytes()[..] == *digest;
            ensure!(same, "the digest of group {group} after entry {last} differs from the cluster's");
        }
        Ok(())
    }

    fn group(&mut self, group: GroupId) -> anyhow::Result<&mut dyn Replay> {
        if group == CATALOG {
            return Ok(&mut self.catalog);
        }
        if let Some(events) = self.events.get_mut(&group) {
            return Ok(events);
        }
        match self.users.get_mut(&group) {
            Some(users) => Ok(users),
            None => bail!("there is no group {group} in this cluster"),
        }
    }

    /// All groups, by number.
    pub fn groups(&self) -> BTreeMap<GroupId, &dyn Replay> {
        let events = self.events.iter().map(|(group, replay)| (*group, replay as &dyn Replay));
        let users = self.users.iter().map(|(group, replay)| (*group, replay as &dyn Replay));
        std::iter::once((CATALOG, &self.catalog as &dyn Replay)).chain(events).chain(users).collect()
    }

    /// Checks the invariants of all ledgers.
    ///
    /// # Errors
    /// The first broken invariant.
    pub fn check(&self) -> anyhow::Result<()> {
        for (group, replay) in self.groups() {
            replay.check().map_err(|broken| anyhow::anyhow!("group {group}: {broken}"))?;
        }
        Ok(())
    }

    /// The queues whose join lists are still kept at this time.
    pub fn queues(&self, now: Timestamp) -> Vec<Queue<'_>> {
        let mut queues = Vec::new();
        for group in self.events.values() {
            for (event, queue) in group.machine.events().filter_map(|sale| Some((sale.id(), sale.queue()?))) {
                if self.catalog.machine.event(event).is_none_or(|event| is_kept(event, now)) {
                    let joined = group.joined.get(&event).map(Vec::as_slice).unwrap_or_default();
                    queues.push(Queue { event, tree: queue.list(), joined });
                }
            }
        }
        queues
    }

    /// The files of all events that are archived, or were once.
    pub fn archive_files(&self) -> Vec<ListedFile> {
        self.events.values().flat_map(|group| group.machine.stubs().files()).collect()
    }

    /// The images that events refer to.
    pub fn images(&self) -> BTreeSet<MediaHash> {
        self.catalog.machine.events().flat_map(|event| event.images.iter().copied()).collect()
    }
}
