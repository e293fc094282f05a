//! What background loops share. Those of a group run on its leader only. Every step may run twice,
//! such as during a change of leader: receivers identify commands by a natural key, so a repeat
//! changes nothing.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Context, Freshness};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::machine::Machine;
use strum::{IntoStaticStr, VariantArray};

use super::writes::Applied;
use crate::service::Service;

/// The pause after a failure, and the polling interval without a notification.
pub const PAUSE: Duration = Duration::from_millis(500);

/// Every worker, by the name that logs and problems give it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Worker {
    AddressChanges,
    AfterRestore,
    Alerts,
    ArchiveFiles,
    Archiving,
    Backups,
    Bundles,
    CatalogNews,
    Draws,
    Erasures,
    FirstAdmin,
    Forgetting,
    GuestErasures,
    Images,
    Invariants,
    JoinLists,
    Joins,
    Levels,
    Mail,
    Members,
    Outbox,
    Payments,
    Prices,
    ProviderReports,
    Provisioning,
    QueueSteps,
    Registry,
    Replicas,
    Reservations,
    Search,
    Summaries,
    Views,
    Webhooks,
}

impl Worker {
    pub const ALL: &[Self] = Self::VARIANTS;

    /// Whether it runs before the cluster has risen to a level that sells. The others would move
    /// money, send messages or apply an old level's rules, so they wait.
    pub fn runs_before_rise(self) -> bool {
        matches!(
            self,
            Self::Alerts
                | Self::ArchiveFiles
                | Self::Backups
                | Self::Images
                | Self::Invariants
                | Self::JoinLists
                | Self::Joins
                | Self::Levels
                | Self::Members
                | Self::Registry
                | Self::Replicas
                | Self::Search
        )
    }
}

/// The context of a worker's write.
pub fn context() -> Context {
    Context {
        deadline: Instant::now() + Duration::from_secs(5),
        freshness: Freshness::Local,
        from: None,
        request: RequestTag::NONE,
        grant: None,
        language: None,
    }
}

/// Writes a command that follows from what this node has read in any group. It gets a later
/// timestamp than that.
pub async fn write<M: Machine>(
    service: &Service,
    group: GroupId,
    command: &M::Command,
) -> BackendResult<Applied<M::Outcome>> {
    service.catch_up().await;
    service.write::<M>(context(), group, command).await
}

pub fn leads(service: &Service, group: GroupId) -> bool {
    service.groups.get(&group).is_some_and(boxoffice_raft::group::Group::is_leader)
}

pub fn leads_catalog(service: &Service) -> bool {
    leads(service, CATALOG)
}

/// Waits for a notification, but not longer than [`PAUSE`].
pub async fn wait_for_work(waker: Option<&tokio::sync::Notify>) {
    match waker {
        Some(waker) => {
            let _ = tokio::time::timeout(PAUSE, waker.notified()).await;
        }
        None => tokio::time::sleep(PAUSE).await,
    }
}
