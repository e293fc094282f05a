//! Feature levels of the groups, as this node has applied them; see `boxoffice_ledger::level`.

use boxoffice_api::backend::{BackendResult, Context, Failure};
use boxoffice_cluster_config::groups::{CATALOG, GroupKind};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::level::Level;
use boxoffice_ledger::machine::Machine;

use crate::service::Service;

impl Service {
    /// The feature level of a group. It is committed and never falls, so every member supports what
    /// it allows.
    pub fn level(&self, group: GroupId) -> Level {
        let level = match self.counts.kind(group) {
            Some(GroupKind::Catalog) => Some(self.replicas.catalog.read().level()),
            Some(GroupKind::Events) => {
                self.replicas.events.get(&group).map(|replica| replica.read().level())
            }
            Some(GroupKind::Users) => {
                self.replicas.users.get(&group).map(|replica| replica.read().level())
            }
            None => None,
        };
        level.unwrap_or_default()
    }

    /// Refuses what needs a level that the operator has not finalized. Nothing has been sent then.
    pub async fn check_supported(&self, cx: Context, needed: Level) -> BackendResult<()> {
        if needed == Level::FIRST || needed <= self.level(CATALOG) {
            return Ok(());
        }
        Box::pin(self.barrier(cx, CATALOG)).await?;
        if needed <= self.level(CATALOG) {
            return Ok(());
        }
        Err(Failure::Upgrading(needed.version().unwrap_or_default()))
    }
}
