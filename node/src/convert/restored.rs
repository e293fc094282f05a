//! Converts a data directory that 0.2.0-dev has restored, and that no node has used.
//!
//! All groups are converted and checked before the first snapshot is replaced. Each replacement is
//! atomic, and converting a converted snapshot changes nothing. So the conversion can be repeated
//! after an interruption, and no node starts from the directory until its last step.

use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, bail, ensure};
use boxoffice_cluster_config::groups::{CATALOG, GroupKind};
use boxoffice_cluster_config::ids::{ClusterName, GroupId};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::backup::Recovery;
use boxoffice_raft::disk::ReadOnlyDisk;
use boxoffice_raft::peers::address_book::{AddressBook, StoredAddressBook, check_level};
use boxoffice_raft::state_machine::Frozen;
use boxoffice_raft::storage::history::{Base, NewIncarnation, Seed, seed};
use boxoffice_raft::storage::rescue::Rescue;

use super::fields::Fields;
use super::group::Rewritten;
use super::records;
use crate::archive::files::Files;
use crate::backup::location::{Location, recall_source};
use crate::backup::reach::Reach;
use crate::backup::reading::Stored;
use crate::backup::restore::check_complete;

/// This file marks a directory whose conversion is complete.
const CONVERTED: &str = "converted";
/// The folder for unfinished work.
const SCRATCH: &str = "converting";
const SNAPSHOTS: &str = "snapshots";

/// Whether a restore of 0.2.0-dev has written this directory, and nothing has happened since.
/// Later builds record the reach of a restore, and 0.1.0 has only the first feature level.
pub fn is_unconverted(dir: &Path) -> bool {
    let is_restored = dir.join(SNAPSHOTS).exists() && !dir.join("log").exists();
    let supports = |level: FeatureLevel| check_level(&ReadOnlyDisk, dir, level.0).is_ok();
    is_restored
        && !supports(FeatureLevel::FIRST)
        && supports(FeatureLevel::SECOND)
        && !dir.join(CONVERTED).exists()
        && Reach::load(dir).is_none()
}

/// Converts the directory, unless that is done. Reports its progress to `report`.
///
/// # Errors
/// When 0.2.0-dev has not just restored it, a file is damaged, or the result would break an
/// invariant.
pub async fn convert(dir: &Path, report: &mut dyn FnMut(String)) -> anyhow::Result<()> {
    check_complete(dir)?;
    ensure!(
        !dir.join("log").exists(),
        "a node has used it. Only what `backup restore` has just written can be converted: see \
         docs/convert.md"
    );
    ensure!(dir.join(SNAPSHOTS).exists(), "it is not a data directory from `backup restore`");
    let lock = File::open(dir)?;
    lock.try_lock().context("another conversion is running")?;
    if dir.join(CONVERTED).exists() {
        report(format!("{} is converted already", dir.display()));
        return Ok(());
    }
    ensure!(
        is_unconverted(dir),
        "0.2.0-dev has not restored it at feature level 2. Data of other versions needs no \
         conversion. If you ran the steps with another binary as OLD, delete the folders rescue \
         and restored, and begin again"
    );

    let scratch = dir.join(SCRATCH);
    if scratch.exists() {
        fs::remove_dir_all(&scratch).context("cannot remove the files of an earlier attempt")?;
    }
    let converted = convert_groups(dir, &scratch, report);
    let removed = fs::remove_dir_all(&scratch);
    let recovery = converted?;
    removed.context("cannot remove the temporary files")?;

    if let Some(reach) = reach_of(dir, &recovery).await {
        reach.save(dir)?;
    }
    fs::write(dir.join(CONVERTED), "The data of 0.2.0-dev in this directory is converted.\n")
        .and_then(|()| lock.sync_all())
        .context("cannot complete the conversion")?;
    report(format!("{} is converted", dir.display()));
    Ok(())
}

/// The members of the cluster, as a directory knows them.
pub fn address_book(dir: &Path, cluster: &ClusterName) -> io::Result<Arc<AddressBook>> {
    let book = StoredAddressBook::open(Arc::new(ReadOnlyDisk), dir, cluster, Default::default());
    Ok(book?.current())
}

/// Replaces all snapshots, and returns what the catalog knows of the restore.
fn convert_groups(
    dir: &Path,
    scratch: &Path,
    report: &mut dyn FnMut(String),
) -> anyhow::Result<Recovery> {
    let found = read_snapshots(dir, scratch).context("cannot read the snapshots")?;
    let book = address_book(dir, &found.cluster).context("cannot read the address book")?;
    let files = Files::of(dir);
    let mut replaced = Vec::new();
    let mut catalog = CatalogLedger::default();
    for (&group, history) in &found.groups {
        let base = history.base().with_context(|| format!("the snapshot of {group} is damaged"))?;
        let mut convert = || {
            let kind = kind_of(&base)?;
            let rewritten = Rewritten::of(kind, base.frames()?)?;
            match kind {
                GroupKind::Catalog => {
                    catalog = rewritten.load()?;
                    Converted::of(&catalog)
                }
                GroupKind::Users => Converted::of(&rewritten.into_accounts(&catalog)?),
                GroupKind::Events => {
                    Converted::of(&rewritten.into_seats(&files, &mut replaced, report)?)
                }
            }
        };
        let mut state = convert().with_context(|| format!("group {group}"))?;

        let restored = NewIncarnation {
            cluster: found.cluster.clone(),
            incarnation: base.incarnation,
            members: book.data_nodes(group),
        };
        let digest = state.digest;
        seed(scratch, &restored, Seed { group, stamp: base.stamp, digest, state: &mut state })
            .with_context(|| format!("cannot write group {group}"))?;
        report(format!("group {group}: checked, with the digest {digest:032x}"));
    }
    let recovery = catalog.backup_status().recovery.context("it was not restored from a backup")?;

    install(scratch, dir).context("cannot replace the snapshots")?;
    for id in replaced {
        // A file that stays only takes up space.
        _ = fs::remove_file(dir.join(format!("archive/{}/{id}", id.slot().number())));
    }
    Ok(recovery)
}

/// The snapshots are read through links, beside an empty log. A log in the directory itself would
/// mark it as used.
fn read_snapshots(dir: &Path, scratch: &Path) -> anyhow::Result<Rescue> {
    let view = scratch.join("restored");
    fs::create_dir_all(view.join("log"))?;
    for name in ["identity", SNAPSHOTS] {
        std::os::unix::fs::symlink(Path::new("../..").join(name), view.join(name))?;
    }

    let mut groups = vec![CATALOG];
    for entry in fs::read_dir(dir.join(SNAPSHOTS))? {
        let name = entry?.file_name();
        let number = name.to_str().and_then(|name| name.strip_prefix('g')?.split('-').next());
        groups.extend(number.and_then(|number| number.parse().ok()).map(GroupId));
    }
    Ok(Rescue::open(&[view], groups.into_iter())?)
}

fn kind_of(base: &Base) -> anyhow::Result<GroupKind> {
    const MACHINE: usize = 1;
    let first = records::split(&base.frames()?.next().context("the snapshot is empty")??)?;
    let header = Fields::of(&first.first().context("the snapshot has no header")?.bytes)?;
    match header.get(MACHINE)? {
        "catalog" => Ok(GroupKind::Catalog),
        "accounts" => Ok(GroupKind::Users),
        "seats" => Ok(GroupKind::Events),
        other => bail!("the snapshot is one of {other:?}"),
    }
}

/// A new snapshot has the name of the one that it replaces.
fn install(scratch: &Path, dir: &Path) -> io::Result<()> {
    let snapshots = dir.join(SNAPSHOTS);
    for entry in fs::read_dir(scratch.join(SNAPSHOTS))? {
        let entry = entry?;
        fs::rename(entry.path(), snapshots.join(entry.file_name()))?;
    }
    File::open(snapshots)?.sync_all()
}

/// With it, `backup activate` notices backups that have more. `None` if only a part of the backup
/// was restored, or it cannot be read here.
async fn reach_of(dir: &Path, recovery: &Recovery) -> Option<Reach> {
    let location = Location::of_config(&recall_source(dir)?, dir).ok()?;
    for cluster_id in location.clusters().await.ok()? {
        let Ok(target) = location.open(cluster_id) else { continue };
        if let Ok(stored) = Stored::open(&target, recovery.backup).await {
            return (stored.head.until_us == recovery.cut_at.0).then(|| Reach::of_backup(&stored));
        }
    }
    None
}

/// The frames of a new snapshot.
struct Converted {
    frames: Vec<Vec<u8>>,
    digest: u128,
}

impl Converted {
    /// Checks that a node can load it.
    fn of<M: Machine>(ledger: &M) -> anyhow::Result<Self> {
        let mut frames = Vec::new();
        ledger.write_snapshot(&mut |frame| frames.push(frame.to_vec()));
        M::read_snapshot(&mut frames.iter().cloned())?;
        Ok(Self { frames, digest: ledger.digest().0 })
    }
}

impl Frozen for Converted {
    fn write(&mut self, sink: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
        self.frames.iter().try_for_each(|frame| sink(frame))
    }
}
