//! Feature levels of the groups, as this node has applied them.
//! See `boxoffice_ledger::feature_level`.

use boxoffice_api::backend::{BackendResult, Context, Failure};
use boxoffice_cluster_config::groups::{CATALOG, GroupKind};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;

use super::writes::propose_failure;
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

    /// The level of the catalog. While a node loads or receives that, its address book may already
    /// know that the cluster has risen.
    pub fn cluster_level(&self) -> FeatureLevel {
        match self.feature_level_of(CATALOG) {
            level if level >= FeatureLevel::OLDEST_SERVED => level,
            level => FeatureLevel(self.raft.book().level).clamp(level, FeatureLevel::OLDEST_SERVED),
        }
    }

    /// Whether the cluster has reached the oldest level that sells.
    pub fn has_risen(&self) -> bool {
        self.cluster_level() >= FeatureLevel::OLDEST_SERVED
    }

    /// Raises a group of this node to the catalog's level, unless it has that already. Every
    /// command waits for this, so that none meets the old rules once its node has seen the upgrade.
    pub async fn follow_catalog_level(&self, cx: Context, group: GroupId) -> BackendResult<()> {
        let level = self.cluster_level();
        let raise = match self.counts.kind(group) {
            _ if self.feature_level_of(group) >= level => return Ok(()),
            Some(GroupKind::Events) => SeatLedger::encode_command(&SeatLedger::raise(level)),
            Some(GroupKind::Users) => AccountLedger::encode_command(&AccountLedger::raise(level)),
            Some(GroupKind::Catalog) | None => return Ok(()),
        };
        self.catch_up().await;
        let proposed = self.group(group)?.propose(raise.into(), cx.deadline.into());
        proposed.await.map(drop).map_err(propose_failure)
    }

    /// Refuses what needs a level that the cluster has not reached. Nothing has been sent then.
    /// Until the cluster has risen, only the operators' commands of level 1 pass.
    pub async fn check_supported(&self, cx: Context, needed: FeatureLevel) -> BackendResult<()> {
        let needed = match needed {
            FeatureLevel::FIRST => needed,
            _ => needed.max(FeatureLevel::OLDEST_SERVED),
        };
        if needed <= self.cluster_level() {
            return Ok(());
        }
        Box::pin(self.barrier(cx, CATALOG)).await?;
        if needed <= self.cluster_level() {
            return Ok(());
        }
        Err(Failure::Upgrading(needed))
    }
}
