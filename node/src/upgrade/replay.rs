//! The trial run on another build's data: replays every group in memory, and compares the result
//! with all that the other build has left.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::thread::{Scope, ScopedJoinHandle};

use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::codec::CodecError;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_raft::storage::data_dir::{DataDir, DataDirError, ReplayedEntry, Until};
use boxoffice_raft::storage::last_run::LastRun;

use super::misfit::{Kind, Misfit};
use crate::archive::files::{Files, unpack};
use crate::changes::journal::{self, StoredJournal};
use crate::cluster::inspect::check::{self, Cut};
use crate::cluster::inspect::machines::{LedgerAt, Machines};
use crate::replica::{load_snapshot, now_of};

/// How much of a group's archive is decoded, in bytes before compression. The rest has the same
/// layout, and years of it would delay the start by minutes.
const ARCHIVE_BYTES_MAX: u64 = 16 << 20;

pub struct Trial<'a> {
    pub config: &'a Config,
    pub dir: &'a DataDir,
    pub last_run: Option<&'a LastRun>,
    /// Whether no other start has followed `last_run`.
    pub is_latest: bool,
    pub accepts_broken: bool,
}

/// Why the replay of a group ends early.
enum Stop {
    Misfit(Kind, String),
    /// A file is damaged or missing.
    Damage(String),
}

impl From<DataDirError> for Stop {
    fn from(error: DataDirError) -> Self {
        Self::Damage(format!("{:#}", anyhow::Error::from(error)))
    }
}

/// How far the replays of all groups can be trusted.
#[derive(Default)]
struct Coverage {
    entries: u64,
    /// A state is newer than the last digest of the other build.
    has_unconfirmed: bool,
    /// A group was not replayed to the end of its log.
    has_gaps: bool,
}

struct Replayed<M> {
    ledger: LedgerAt<M>,
    is_confirmed: bool,
    is_complete: bool,
}

type Running<'scope, M> = (GroupId, ScopedJoinHandle<'scope, Result<Replayed<M>, Stop>>);

impl Trial<'_> {
    /// Returns the number of entries that were replayed.
    pub fn run(&self) -> Result<u64, Misfit> {
        let counts = self.config.groups;
        let is_here = |group: &GroupId| self.dir.shard().holds(*group);
        let mut coverage = Coverage::default();
        let mut machines = Machines::default();
        std::thread::scope(|scope| {
            let catalog = self.spawn(scope, CATALOG);
            let events = counts.event_groups().filter(is_here);
            let events: Vec<_> = events.map(|group| self.spawn(scope, group)).collect();
            let users = counts.user_groups().filter(is_here);
            let users: Vec<_> = users.map(|group| self.spawn(scope, group)).collect();

            machines.catalog = coverage.join(catalog)?.map(|(_, found)| found).unwrap_or_default();
            for running in events {
                machines.events.extend(coverage.join(running)?);
            }
            for running in users {
                machines.users.extend(coverage.join(running)?);
            }
            Ok(())
        })?;

        for (group, ledger) in &machines.events {
            self.check_archive(*group, &ledger.machine)?;
        }
        if (self.last_run.is_none() || coverage.has_unconfirmed) && !self.accepts_broken {
            // The log of a single node has the cause of every entry. In a cluster, one group of a
            // node can be behind another.
            let is_alone = machines.catalog.machine.members().all().count() == 1;
            let cut = if is_alone && !coverage.has_gaps { Cut::Whole } else { Cut::Ragged };
            self.check_ledgers(&machines, cut)?;
        }
        Ok(coverage.entries)
    }

    fn spawn<'scope, M: Machine>(
        &'scope self,
        scope: &'scope Scope<'scope, '_>,
        group: GroupId,
    ) -> Running<'scope, M> {
        let panicked = |_| Err(Stop::Misfit(Kind::Replay, "a rule of this build panics".into()));
        let replay = AssertUnwindSafe(move || self.replay(group));
        (group, scope.spawn(move || catch_unwind(replay).unwrap_or_else(panicked)))
    }

    fn replay<M: Machine>(&self, group: GroupId) -> Result<Replayed<M>, Stop> {
        let reached = self.last_run.and_then(|last_run| last_run.of_group(group));
        // The entry at which a group has halted is left to the start: it halts again, or is mended.
        let halted = reached.filter(|reached| reached.is_halted && self.is_latest);
        let until = halted.map_or(Until::End, |halted| Until::Index(halted.index));
        let mut replay = self.dir.replay(group, until)?;
        let mut ledger =
            LedgerAt { machine: M::default(), index: replay.snapshot_index(), applied: 0 };
        let mut is_repaired = false;
        if let Some(mut frames) = replay.frames()? {
            let (machine, violations) = load_snapshot(&mut frames)
                .map_err(|error| Stop::Damage(error.to_string()))?
                .map_err(|error| Stop::Misfit(Kind::Layout, format!("its snapshot: {error}")))?;
            if let Some(first) = violations.first().filter(|_| !self.accepts_broken) {
                return Err(Stop::Misfit(Kind::Invariant, format!("its snapshot: {first}")));
            }
            ledger.machine = machine;
            is_repaired = !violations.is_empty();
        }

        // Without `last-run`, only the journal reveals other rules, so no consent overrides it.
        let is_strict = !is_repaired && (!self.accepts_broken || self.last_run.is_none());
        let unreadable = |error| Stop::Misfit(Kind::Layout, format!("its change journal: {error}"));
        let journal = journal::folder(&self.config.data_dir);
        let mut journal = StoredJournal::open(&journal, group, ledger.index).map_err(unreadable)?;
        let mut is_confirmed = true;
        while let Some(entry) = replay.step()? {
            let index = entry.index;
            let misfit = |what: &str| Stop::Misfit(Kind::Replay, format!("entry {index} {what}"));
            let changes = apply(&mut ledger, &entry).map_err(|error| {
                Stop::Misfit(Kind::Layout, format!("entry {index} cannot be decoded: {error}"))
            })?;
            if is_strict && journal.contradicts(index, changes).map_err(unreadable)? {
                return Err(misfit("has another effect than the change journal shows"));
            }
            let recorded = reached.filter(|reached| reached.index == index && is_strict);
            let digest = ledger.machine.digest().0.to_le_bytes();
            if recorded.is_some_and(|recorded| recorded.digest != digest) {
                return Err(misfit("leads to another state than the recorded one"));
            }
            is_confirmed = recorded.is_some() || (is_confirmed && entry.commands.is_empty());
        }
        Ok(Replayed { ledger, is_confirmed, is_complete: halted.is_none() })
    }

    fn check_archive(&self, group: GroupId, ledger: &SeatLedger) -> Result<(), Misfit> {
        let files = Files::of(&self.config.data_dir);
        let codec = ledger.archive_codec();
        let mut decoded = 0;
        for stub in ledger.stubs().all().filter(|stub| stub.is_archived) {
            let file = files.read(stub.file.id);
            let Some(Ok(content)) = file.map(|file| unpack(&file, stub.file.bytes)) else {
                continue;
            };
            if let Err(error) = codec.decode(&content, stub.file.digest) {
                let detail = format!("the archive file of {}: {error}", stub.event);
                return Err(Misfit { group, kind: Kind::Layout, detail });
            }
            decoded += u64::from(stub.file.bytes);
            if decoded >= ARCHIVE_BYTES_MAX {
                break;
            }
        }
        Ok(())
    }

    fn check_ledgers(&self, machines: &Machines, cut: Cut) -> Result<(), Misfit> {
        for checked in check::all(machines, self.config.groups, self.config.node.0, cut) {
            let first = checked.findings.iter().find_map(|finding| finding.violations.first());
            if let Some(detail) = first.cloned() {
                return Err(Misfit {
                    group: GroupId(checked.group),
                    kind: Kind::Invariant,
                    detail,
                });
            }
        }
        Ok(())
    }
}

impl Coverage {
    /// Waits for a group. `None` if it is damaged.
    fn join<M>(
        &mut self,
        (group, thread): Running<'_, M>,
    ) -> Result<Option<(GroupId, LedgerAt<M>)>, Misfit> {
        match thread.join().expect("the thread catches its panics") {
            Ok(Replayed { ledger, is_confirmed, is_complete }) => {
                self.entries += ledger.applied;
                self.has_unconfirmed |= !is_confirmed;
                self.has_gaps |= !is_complete;
                Ok(Some((group, ledger)))
            }
            Err(Stop::Damage(error)) => {
                tracing::warn!(%group, error, "group not checked, because a file is damaged");
                self.has_gaps = true;
                Ok(None)
            }
            Err(Stop::Misfit(kind, detail)) => Err(Misfit { group, kind, detail }),
        }
    }
}

/// A running node refuses a command that it cannot decode, and goes on. Here it is an error,
/// because the other build has encoded it.
fn apply<M: Machine>(
    ledger: &mut LedgerAt<M>,
    entry: &ReplayedEntry,
) -> Result<Vec<Change>, CodecError> {
    let mut changes = Vec::new();
    for bytes in &entry.commands {
        let command = M::decode_command(bytes)?;
        drop(ledger.machine.apply(now_of(entry.stamp), &command, &mut changes));
    }
    ledger.index = entry.index;
    ledger.applied += 1;
    Ok(changes)
}
