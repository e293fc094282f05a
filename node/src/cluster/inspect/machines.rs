//! Builds the ledgers of a stopped node from its files: those of the catalog and of its shard.

use std::collections::BTreeMap;
use std::io;

use anyhow::{Context as _, anyhow, bail, ensure};
use boxoffice_cluster_config::groups::{GroupCounts, GroupKind};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::codec::CodecError;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_raft::storage::data_dir::{DataDir, Until};

use crate::replica::{load_snapshot, now_of};

/// A group's ledger, with its position in the log.
#[derive(Clone, Debug, Default)]
pub struct LedgerAt<M> {
    pub machine: M,
    /// Index of the last entry that was applied.
    pub index: u64,
    /// Number of entries that were applied after the snapshot, or from the start of the log.
    pub applied: u64,
}

/// The ledgers of a node.
#[derive(Default)]
pub struct Machines {
    pub catalog: LedgerAt<CatalogLedger>,
    pub events: BTreeMap<GroupId, LedgerAt<SeatLedger>>,
    pub users: BTreeMap<GroupId, LedgerAt<AccountLedger>>,
}

impl Machines {
    /// Replays every group of a data directory, and calls `report` before each.
    ///
    /// # Errors
    /// When the files are damaged, were written by a newer version, or do not go back to `until`.
    pub fn replay(
        dir: &DataDir,
        counts: GroupCounts,
        until: Until,
        mut report: impl FnMut(GroupId),
    ) -> anyhow::Result<Self> {
        let mut all = Self::default();
        for group in counts.of_shard(dir.shard()) {
            report(group);
            match counts.kind(group) {
                Some(GroupKind::Catalog) => all.catalog = replay(dir, group, until)?,
                Some(GroupKind::Events) => {
                    drop(all.events.insert(group, replay(dir, group, until)?))
                }
                Some(GroupKind::Users) => drop(all.users.insert(group, replay(dir, group, until)?)),
                None => {}
            }
        }
        Ok(all)
    }
}

/// How many groups of each kind the cluster of a data directory has: `said`, or else the default.
/// Checks it against the number of groups on disk.
///
/// # Errors
/// When the numbers differ.
pub fn counts_of(dir: &DataDir, said: Option<GroupCounts>) -> anyhow::Result<GroupCounts> {
    let counts = said.unwrap_or_default();
    let there = dir.groups().len();
    let usual = counts.of_shard(dir.shard()).count();
    if there != usual {
        bail!(
            "found {there} groups, expected {usual}: give the node's configuration file \
             with --config"
        );
    }
    Ok(counts)
}

/// The kind of a group in a data directory. `said` is as for [`counts_of`].
///
/// # Errors
/// When the cluster has no such group, or the directory belongs to another shard.
pub fn kind_of(
    dir: &DataDir,
    said: Option<GroupCounts>,
    group: GroupId,
) -> anyhow::Result<GroupKind> {
    let kind = counts_of(dir, said)?
        .kind(group)
        .with_context(|| format!("there is no group {}", group.0))?;
    let shard = dir.shard();
    ensure!(
        shard.holds(group),
        "this directory has shard {shard}, without group {}: use that of a node that \
         holds the group",
        group.0
    );
    Ok(kind)
}

/// Replays one group.
///
/// # Errors
/// When the files are damaged, were written by a newer version, or do not go back to `until`.
pub fn replay<M: Machine>(
    dir: &DataDir,
    group: GroupId,
    until: Until,
) -> anyhow::Result<LedgerAt<M>> {
    let mut replay = dir.replay(group, until)?;
    let mut stood = LedgerAt { machine: M::default(), index: replay.snapshot_index(), applied: 0 };
    if let Some(frames) = replay.frames()? {
        stood.machine =
            read(frames).with_context(|| format!("cannot read the snapshot of group {group}"))?;
    }

    let mut changes = Vec::new();
    while let Some(step) = replay.step()? {
        for bytes in &step.commands {
            match M::decode_command(bytes) {
                Ok(command) => {
                    drop(stood.machine.apply(now_of(step.stamp), &command, &mut changes))
                }
                // Every replica refuses this command, so it has no effect.
                Err(CodecError::Broken(_)) => {}
                Err(error) => {
                    return Err(error)
                        .with_context(|| format!("entry {} of group {group}", step.index));
                }
            }
            changes.clear();
        }
        stood.index = step.index;
        stood.applied += 1;
    }
    Ok(stood)
}

fn read<M: Machine>(mut frames: impl Iterator<Item = io::Result<Vec<u8>>>) -> anyhow::Result<M> {
    let (machine, violations) = load_snapshot(&mut frames)??;
    violations.first().map_or(Ok(machine), |first| Err(anyhow!("{first}")))
}
