//! Queues: joining, the draw, and admission.

pub mod draw_worker;
pub mod join_lists_worker;
mod joins;
pub mod joins_worker;
mod metrics;
mod places;
mod requests;
pub mod steps_worker;

use std::collections::BTreeMap;

use boxoffice_cluster_config::ids::GroupId;

use crate::queue::beacon::Beacon;
use joins::Joins;

pub struct State {
    /// People who join queues, on their way to the log.
    joins: BTreeMap<GroupId, Joins>,
    beacon: Beacon,
}

impl State {
    pub fn new(event_groups: &[GroupId], beacon: Beacon) -> Self {
        Self {
            joins: event_groups.iter().map(|&group| (group, Joins::default())).collect(),
            beacon,
        }
    }
}
