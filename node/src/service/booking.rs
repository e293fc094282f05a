//! Holds, sales at the box office, prices, promo codes and waiting lists.

mod box_office;
pub mod hold;
mod moving_in;
mod prices;
pub mod prices_worker;
mod promos;
mod renewals;
pub mod reservations_worker;
mod seat_map_history;
mod waitlist;

use std::collections::BTreeMap;

use boxoffice_cluster_config::ids::GroupId;
use tokio::sync::Semaphore;

use crate::booking::overload::HoldLimiter;

pub struct State {
    /// Limits on holds during an overload.
    hold_limiters: BTreeMap<GroupId, HoldLimiter>,
    /// Permits for holds that go to the log although nothing is left; see `hold.rs`.
    sold_out_holds: BTreeMap<GroupId, Semaphore>,
}

impl State {
    pub fn new(event_groups: &[GroupId]) -> Self {
        Self {
            hold_limiters: event_groups
                .iter()
                .map(|&group| (group, HoldLimiter::default()))
                .collect(),
            sold_out_holds: event_groups
                .iter()
                .map(|&group| (group, Semaphore::new(hold::SOLD_OUT_HOLDS_MAX)))
                .collect(),
        }
    }

    /// For the simulator, which stages overloads.
    pub fn hold_limiter(&self, group: GroupId) -> Option<&HoldLimiter> {
        self.hold_limiters.get(&group)
    }
}
