//! The cluster's time. No decision depends on the clock of one machine.

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::time::{Now, Steady, Timestamp};
use boxoffice_raft::group::Group;

use crate::service::Service;

impl Service {
    /// The time by which this node decides: cluster time, which a quorum agrees on. So a jump of
    /// this node's own clock neither ends sessions nor lets a payment expire.
    pub fn clock(&self) -> Timestamp {
        Timestamp(self.groups.get(&CATALOG).map_or(0, Group::now_us))
    }

    /// Waits until everything that this node writes gets a later timestamp than everything that it
    /// has read, in any group.
    pub async fn catch_up(&self) {
        if let Some(catalog) = self.groups.get(&CATALOG) {
            catalog.catch_up().await;
        }
    }

    /// The steady time of a group. Durations are measured with it, because corrections of clocks do
    /// not change it.
    pub fn steady(&self, group: GroupId) -> Steady {
        Steady(self.groups.get(&group).map_or(0, Group::steady_us))
    }

    /// The times of the next entry of a group, if this node led it.
    pub fn times(&self, group: GroupId) -> Now {
        let clock = self.clock();
        Now { at: clock, clock, steady: self.steady(group) }
    }
}
