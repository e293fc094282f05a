//! Data of feature levels 1 and 2. This build sells nothing at those, and raises them by itself.
//! That cannot be undone, so a node starts on such data only with the operator's consent.

use std::path::Path;

use anyhow::bail;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::machine::Machine;
use boxoffice_raft::disk::ReadOnlyDisk;
use boxoffice_raft::peers::address_book::stored_level;
use boxoffice_raft::peers::bootstrap::founding_level_of;
use boxoffice_raft::storage::data_dir::{DataDir, Until};

use crate::cluster::inspect::machines::replay;

const FINALIZE_FIRST: &str = "\
If the cluster runs version 0.2.0, finalize that first, while it sells: start this node with
0.2.0 again, run `cluster finalize` with that binary, and then upgrade one node after the other.
Otherwise:
";

const STEPS: &str = "\
To raise the cluster to level 3, with the node's configuration as FILE:
  1. Back up with the previous binary: backup create --config FILE
     On a stopped node, add --offline. No version before 0.2.0 starts after the rise.
  2. Stop all nodes.
  3. Start all nodes with this binary: serve --raise-feature-level --config FILE
     or with the variable BOXOFFICE_RAISE_FEATURE_LEVEL=true.
Sales resume when all nodes run. `boxoffice doctor` names those that are missing.
After a restore or conversion, or if the other nodes have risen, only this node's step 3 is left.";

/// Refuses a data directory of level 1 or 2, unless the operator lets it rise. It changes no file.
///
/// # Errors
/// The steps that the operator has to take.
pub fn check_consent(data_dir: &Path, may_raise_level: bool) -> anyhow::Result<()> {
    if may_raise_level {
        return Ok(());
    }
    let Some(FeatureLevel(level)) = old_level(data_dir) else { return Ok(()) };
    let finalize = if level == FeatureLevel::SECOND.0 { FINALIZE_FIRST } else { "" };
    bail!(
        "the data in {} is at feature level {level}, so nothing was changed.\n\
         This version does not sell at that level.\n{finalize}{STEPS}\n\
         See docs/emergencies.md#the-data-is-at-feature-level-{level}",
        data_dir.display()
    )
}

/// The level of a data directory, if that is too old to sell. A new cluster's does not count: it
/// begins at level 1 too, but its founders have agreed on a higher one.
pub fn old_level(data_dir: &Path) -> Option<FeatureLevel> {
    let is_served = |level: u32| FeatureLevel(level) >= FeatureLevel::OLDEST_SERVED;
    let in_book = stored_level(&ReadOnlyDisk, data_dir);
    if in_book.is_some_and(is_served) || is_served(founding_level_of(&ReadOnlyDisk, data_dir)) {
        return None;
    }
    // The book follows the catalog a moment later, and may be missing. But a running node's log
    // cannot be read, and a restored node has none yet.
    let level = catalog_level(data_dir).or(in_book.map(FeatureLevel))?;
    (FeatureLevel::FIRST..FeatureLevel::OLDEST_SERVED).contains(&level).then_some(level)
}

/// `None` if the catalog is empty, or cannot be read.
fn catalog_level(data_dir: &Path) -> Option<FeatureLevel> {
    let dir = DataDir::open(data_dir).ok()?;
    let catalog = replay::<CatalogLedger>(&dir, CATALOG, Until::Committed).ok()?.machine;
    (!catalog.members().is_empty()).then(|| catalog.feature_level())
}
