//! Feature levels of the groups, as this node has applied them.
//! See `boxoffice_ledger::feature_level`.

use boxoffice_api::backend::{BackendResult, Context, Failure};
use boxoffice_cluster_config::groups::{CATALOG, GroupKind};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::machine::Machine;

use crate::service::Service;

impl Service {
    /// The feature level of a group. It is committed and never falls, so every member supports what
    /// it allows.
    pub fn feature_level_of(&self, group: GroupId) -> FeatureLevel {
        let level = match self.counts.kind(group) {
            Some(GroupKind::Catalog) => Some(self.replicas.catalog.read().feature_level()),
            Some(GroupKind::Events) => {
                self.replicas.events.get(&group).map(|replica| replica.read().feature_level())
            }
            Some(GroupKind::Users) => {
                self.replicas.users.get(&group).map(|replica| replica.read().feature_level())
            }
            None => None,
        };
        level.unwrap_or_default()
    }

    /// Refuses what needs a level that the operator has not finalized. Nothing has been sent then.
    pub async fn check_supported(&self, cx: Context, needed: FeatureLevel) -> BackendResult<()> {
        if needed == FeatureLevel::FIRST || needed <= self.feature_level_of(CATALOG) {
            return Ok(());
        }
        Box::pin(self.barrier(cx, CATALOG)).await?;
        if needed <= self.feature_level_of(CATALOG) {
            return Ok(());
        }
        Err(Failure::Upgrading(needed.version().unwrap_or_default()))
    }
}
