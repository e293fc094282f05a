//! Rebuilds the state of a cluster from a backup: loads the snapshot of each group, and applies the
//! later log entries up to a given time.
//!
//! No machine of a sharded cluster needs the memory for all groups, so they are replayed one at a
//! time. Only the catalog, a summary of each other group and the compressed log stay in memory.
//! Each round has entries of all groups, so the target is asked for it only once.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};

use anyhow::{Context, bail, ensure};
use boxoffice_cluster_config::groups::{CATALOG, GroupKind};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::codec::CodecError;
use boxoffice_ledger::command::{SaleAction, SeatCommand};
use boxoffice_ledger::ids::{EventId, MediaHash, PersonId};
use boxoffice_ledger::machine::{Machine, Violation};
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::merkle::Tree;
use boxoffice_ledger::seats::{ListedFile, SeatLedger};
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::state_machine::{Frozen, Stamp};
use boxoffice_raft::storage::history::batch_of;

use super::format::{BaseNote, Logged, Round, name};
use super::lists::Queue;
use super::reading::{Stored, StoredRound, read_round};
use super::seal::ObjectReader;
use super::target::Target;
use crate::new_id;
use crate::queue::join_list::is_kept;
use crate::replica::accepted::ADVICE;
use crate::replica::now_of;

/// A group's ledger during the replay.
#[derive(Default)]
pub struct Group<M> {
    pub machine: M,
    at: Progress,
    /// People who joined queues after the snapshot.
    joined: BTreeMap<EventId, Vec<PersonId>>,
    violations: Vec<Violation>,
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

/// What is known about a group at the cut, after its ledger has left memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Summary {
    pub progress: Progress,
    pub digest: u128,
}

impl<M: Machine> Group<M> {
    pub fn summary(&self) -> Summary {
        Summary { progress: self.at, digest: self.machine.digest().0 }
    }

    /// Applies a command of the restore itself.
    pub fn execute(&mut self, command: &M::Command) {
        self.at.stamp = self.at.stamp.after(self.at.stamp);
        self.machine.apply(now_of(self.at.stamp), command, &mut Vec::new());
    }

    /// A copy of the state, to write a snapshot from.
    pub fn freeze(&self) -> (Summary, Box<dyn Frozen>) {
        (self.summary(), Box::new(FrozenMachine(self.machine.clone())))
    }

    /// Loads a snapshot. Fails when it is damaged, or differs from the one in the manifest.
    fn begin(
        &mut self,
        base: &BaseNote,
        frames: &mut dyn Iterator<Item = io::Result<Vec<u8>>>,
    ) -> anyhow::Result<()> {
        let mut broken = None;
        let built = M::load_snapshot(
            &mut frames.map_while(|frame| frame.map_err(|error| broken = Some(error)).ok()),
        );
        if let Some(error) = broken {
            return Err(error.into());
        }
        (self.machine, self.violations) =
            built.map_err(|error| anyhow::anyhow!("cannot decode the state: {error}"))?;
        ensure!(frames.next().is_none(), "unexpected frames after the state");
        let digest = self.machine.digest().0;
        ensure!(
            digest.to_le_bytes()[..] == base.digest || !self.violations.is_empty(),
            "the digest of the state does not match the backup"
        );
        self.at.index = base.index;
        self.at.stamp = base.stamp.unwrap_or_default();
        Ok(())
    }

    /// Applies the next entry, which is from this round, unless it is later than `until_us`. Fails
    /// when an entry is missing before it, or this version does not know one of its commands.
    fn apply_entry(&mut self, round: &Round, entry: Logged, until_us: u64) -> anyhow::Result<()> {
        if self.at.is_over {
            return Ok(());
        }
        ensure!(
            entry.index == self.at.index + 1,
            "entry {} follows entry {}",
            entry.index,
            self.at.index
        );
        if let Some((stamp, commands)) =
            batch_of(entry.payload).with_context(|| format!("entry {}", entry.index))?
        {
            // The same stamp as when the entry was applied in the cluster.
            let stamp = stamp.after(self.at.stamp);
            if round.time_of(stamp) > until_us {
                self.at.is_over = true;
                return Ok(());
            }
            let mut changes = Vec::new();
            for command in &commands {
                match M::decode_command(command) {
                    Ok(command) => {
                        let apply = || self.machine.apply(now_of(stamp), &command, &mut changes);
                        ensure!(
                            catch_unwind(AssertUnwindSafe(apply)).is_ok(),
                            "a rule panics at entry {}: use a version in which that bug is fixed, \
                             or an earlier time",
                            entry.index
                        );
                    }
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

    /// Compares the state with the one that the cluster had after this round.
    fn compare(&mut self, group: GroupId, round: &Round) -> anyhow::Result<()> {
        let Some(part) = round.parts.iter().find(|part| part.group == group.0 && !self.at.is_over)
        else {
            return Ok(());
        };
        ensure!(
            self.at.index == part.last,
            "it ends at entry {} instead of {}",
            self.at.index,
            part.last
        );
        let same =
            part.digest.is_empty() || self.machine.digest().0.to_le_bytes()[..] == part.digest;
        // After the first violation, all digests differ.
        if !same && self.violations.is_empty() {
            let what = format!("the digest after entry {} differs from the cluster's", part.last);
            self.violations.push(Violation::of_group(what));
        }
        Ok(())
    }

    /// Derives seats, counters and indexes from the records again, as a node does when it starts.
    fn reload(&mut self) -> anyhow::Result<()> {
        let mut frames = Vec::new();
        self.machine.write_snapshot(&mut |frame| frames.push(frame.to_vec()));
        (self.machine, _) = M::load_snapshot(&mut frames.into_iter())
            .map_err(|error| anyhow::anyhow!("cannot decode the state: {error}"))?;
        Ok(())
    }
}

/// The commands that pause the open sales which these violations affect.
pub fn pause_commands(seats: &SeatLedger, found: &[Violation]) -> Vec<(EventId, SeatCommand)> {
    let open = seats.events().filter(|sale| sale.state() == SaleState::OnSale);
    let affected =
        open.map(|sale| sale.id()).filter(|event| found.iter().any(|one| one.affects(*event)));
    let pause = |event| {
        let request = new_id::request(b"pause", new_id::entropy(), &[]);
        (
            event,
            SeatCommand::SetSale { request, event, action: SaleAction::Pause, coming_dates: None },
        )
    };
    affected.map(pause).collect()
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

/// A backup up to a time.
struct Source<'a> {
    target: &'a Target,
    stored: &'a Stored,
    rounds: Vec<StoredRound>,
    until_us: u64,
    accepts_broken: bool,
}

impl Source<'_> {
    fn check_accepted(&self, group: GroupId, found: &[Violation]) -> anyhow::Result<()> {
        match found.first().filter(|_| !self.accepts_broken) {
            Some(first) => bail!("group {group} breaks an invariant ({first}); {ADVICE}"),
            None => Ok(()),
        }
    }

    async fn replay<M: Machine>(&self, group: GroupId) -> anyhow::Result<Group<M>> {
        let backup = self.stored.backup;
        let mut replay = Group::<M>::default();
        let base = self.stored.manifest.bases.iter().find(|base| base.group == group.0);
        let base = base.with_context(|| format!("{backup} lacks group {group}"))?;
        if let Some(bytes) = self.stored.base(self.target, base).await? {
            ensure!(
                base.at_us <= self.until_us,
                "{backup} starts after the requested time: use an older backup"
            );
            let mut frames =
                ObjectReader::open(&name::snapshot(backup, base.group), &bytes, self.target.key())?;
            replay
                .begin(base, &mut frames)
                .with_context(|| format!("group {group} of {backup}"))?;
        }

        for stored in self.rounds.iter().filter(|round| round.groups.contains(&group)) {
            if replay.at.is_over {
                break;
            }
            self.check_accepted(group, &replay.violations)?;
            let (round, frames) = read_round(self.target, backup, stored.number, &stored.bytes)?;
            let mut entries = frames
                .into_iter()
                .filter(|entries| entries.group == group.0)
                .flat_map(|entries| entries.entries);
            let applied =
                entries.try_for_each(|entry| replay.apply_entry(&round, entry, self.until_us));
            let compared = applied.and_then(|()| replay.compare(group, &round));
            compared
                .with_context(|| format!("group {group}, round {} of {backup}", round.number))?;
        }
        Ok(replay)
    }

    /// Replays a group, and checks the invariants of its ledger.
    async fn check<M: Machine>(
        &self,
        group: GroupId,
        report: &mut dyn FnMut(String),
    ) -> anyhow::Result<Group<M>> {
        let mut replay = self.replay::<M>(group).await?;
        replay.violations.extend(replay.machine.violations());
        self.check_accepted(group, &replay.violations)?;
        for violation in &replay.violations {
            report(format!("group {group}: broken invariant: {violation}"));
        }
        if !replay.violations.is_empty() {
            replay.reload()?;
        }
        report(format!("group {group}: checked at entry {}", replay.at.index));
        Ok(replay)
    }

    /// Repeats [`Self::check`], or only its replay if that gives the same state.
    async fn replay_again<M: Machine>(&self, group: GroupId) -> anyhow::Result<Group<M>> {
        if self.accepts_broken {
            self.check(group, &mut |_| ()).await
        } else {
            self.replay(group).await
        }
    }
}

/// A queue of an event group that has left memory. See [`Queue`].
struct QueueSummary {
    event: EventId,
    tree: Tree,
    joined: Vec<PersonId>,
}

/// A backup whose groups were all replayed and checked.
pub struct Replayed<'a> {
    pub catalog: Group<CatalogLedger>,
    /// All groups at the cut, the catalog too.
    pub groups: BTreeMap<GroupId, Summary>,
    /// The files of all events that are archived, or were once.
    pub archive_files: Vec<ListedFile>,
    queues: Vec<QueueSummary>,
    source: Source<'a>,
}

impl<'a> Replayed<'a> {
    /// Replays exactly the entries that were stamped up to `until_us`, and checks the invariants.
    /// Reports its progress to `report`, and with `accepts_broken` also what is broken.
    ///
    /// # Errors
    /// When a part of the backup up to that time is damaged, missing or unknown, or an invariant is
    /// broken and that is not accepted.
    pub async fn build(
        target: &'a Target,
        stored: &'a Stored,
        until_us: u64,
        accepts_broken: bool,
        report: &mut dyn FnMut(String),
    ) -> anyhow::Result<Self> {
        let source = Source {
            target,
            stored,
            rounds: stored.rounds(target, until_us, report).await?,
            until_us,
            accepts_broken,
        };
        let catalog = source.check::<CatalogLedger>(CATALOG, report).await?;
        let mut groups = BTreeMap::from([(CATALOG, catalog.summary())]);
        let mut archive_files = Vec::new();
        let mut queues = Vec::new();
        for group in stored.counts().event_groups() {
            let mut seats = source.check::<SeatLedger>(group, report).await?;
            groups.insert(group, seats.summary());
            for (event, _) in pause_commands(&seats.machine, &seats.violations) {
                report(format!("{event} will be paused until an operator resumes it"));
            }
            archive_files.extend(seats.machine.stubs().files());
            for (event, queue) in
                seats.machine.events().filter_map(|sale| Some((sale.id(), sale.queue()?)))
            {
                queues.push(QueueSummary {
                    event,
                    tree: queue.list().clone(),
                    joined: seats.joined.remove(&event).unwrap_or_default(),
                });
            }
        }

        for group in stored.counts().user_groups() {
            groups.insert(group, source.check::<AccountLedger>(group, report).await?.summary());
        }
        Ok(Self { catalog, groups, archive_files, queues, source })
    }

    /// The state of a group, to write snapshots from. Any group but the catalog is replayed again.
    ///
    /// # Errors
    /// When its snapshot can no longer be read, or the result is not the state that was checked.
    pub async fn freeze(
        &self,
        group: GroupId,
        restored_at: Timestamp,
    ) -> anyhow::Result<(Summary, Box<dyn Frozen>)> {
        let (replayed, frozen) = match self.source.stored.counts().kind(group) {
            Some(GroupKind::Catalog) => return Ok(self.catalog.freeze()),
            Some(GroupKind::Events) => {
                let mut seats = self.source.replay_again::<SeatLedger>(group).await?;
                let replayed = seats.summary();
                seats.machine.mark_restored(restored_at);
                for (_, command) in pause_commands(&seats.machine, &seats.violations) {
                    seats.execute(&command);
                }
                (replayed, seats.freeze())
            }
            Some(GroupKind::Users) => self
                .source
                .replay_again::<AccountLedger>(group)
                .await
                .map(|users| (users.summary(), users.freeze()))?,
            None => bail!("there is no group {group} in this cluster"),
        };
        ensure!(
            self.groups.get(&group) == Some(&replayed),
            "the second replay of group {group} differs from the first"
        );
        Ok(frozen)
    }

    /// The queues whose join lists are still kept at this time.
    pub fn queues(&self, now: Timestamp) -> Vec<Queue<'_>> {
        let kept = self.queues.iter().filter(|queue| {
            self.catalog.machine.event(queue.event).is_none_or(|event| is_kept(event, now))
        });
        kept.map(|QueueSummary { event, tree, joined }| Queue { event: *event, tree, joined })
            .collect()
    }

    /// The images that events refer to.
    pub fn images(&self) -> BTreeSet<MediaHash> {
        self.catalog.machine.events().flat_map(|event| event.images.iter().copied()).collect()
    }
}
