//! Data of feature level 1. This build sells nothing at that level, and raises it by itself. That
//! cannot be undone, so a node starts on such data only with the operator's consent.

use std::path::Path;

use anyhow::ensure;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::machine::Machine;
use boxoffice_raft::disk::ReadOnlyDisk;
use boxoffice_raft::peers::address_book::stored_level;
use boxoffice_raft::peers::bootstrap::founding_level_of;
use boxoffice_raft::storage::data_dir::{DataDir, Until};

use crate::cluster::inspect::machines::replay;

const STEPS: &str = "\
This version does not sell at that level. To raise the cluster to level 2, with the node's
configuration as FILE:
  1. Back up with the previous binary: backup create --config FILE
     On a stopped node, add --offline. Version 0.1.0 does not start after the rise.
  2. Stop all nodes.
  3. Start all nodes with this binary: serve --raise-feature-level --config FILE
     or with the variable BOXOFFICE_RAISE_FEATURE_LEVEL=true.
Sales resume when all nodes run. `boxoffice doctor` names those that are missing.
After a restore, or if other nodes have had these steps, only this node's step 3 is left.
See docs/emergencies.md#the-data-is-at-feature-level-1";

/// Refuses a data directory of level 1, unless the operator lets it rise. It changes no file.
///
/// # Errors
/// The steps that the operator has to take.
pub fn check_consent(data_dir: &Path, may_raise_level: bool) -> anyhow::Result<()> {
    ensure!(
        may_raise_level || !needs_consent(data_dir),
        "the data in {} is at feature level 1, so nothing was changed.\n{STEPS}",
        data_dir.display()
    );
    Ok(())
}

/// Whether a data directory is at level 1. That of a new cluster does not count: it begins there
/// too, but its founders have agreed on a higher level.
pub fn needs_consent(data_dir: &Path) -> bool {
    let is_served = |level: u32| FeatureLevel(level) >= FeatureLevel::OLDEST_SERVED;
    let in_book = stored_level(&ReadOnlyDisk, data_dir);
    if in_book.is_some_and(is_served) || is_served(founding_level_of(&ReadOnlyDisk, data_dir)) {
        return false;
    }
    // The book follows the catalog a moment later, and may be missing. But a running node's log
    // cannot be read, and a restored node has none yet.
    let in_catalog = catalog_level(data_dir);
    in_catalog.or(in_book.map(FeatureLevel)) == Some(FeatureLevel::FIRST)
}

/// `None` if the catalog is empty, or cannot be read.
fn catalog_level(data_dir: &Path) -> Option<FeatureLevel> {
    let dir = DataDir::open(data_dir).ok()?;
    let catalog = replay::<CatalogLedger>(&dir, CATALOG, Until::Committed).ok()?.machine;
    (!catalog.members().is_empty()).then(|| catalog.feature_level())
}
