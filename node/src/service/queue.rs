//! Queues: joining, the draw, and admission.

pub mod draw_worker;
pub mod join_lists_worker;
mod joins;
pub mod joins_worker;
mod metrics;
mod places;
mod remote;
mod requests;
pub mod steps_worker;

use std::collections::BTreeMap;
use std::time::Instant;

use boxoffice_api::auth::pass::Passes;
use boxoffice_api::cache::Cache;
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::queue::QueueTerms;

use crate::queue::beacon::Beacon;
use joins::Joins;

pub struct State {
    /// People who join queues, on their way to the log.
    joins: BTreeMap<GroupId, Joins>,
    /// The terms of queues in other shards, and when they were asked for; `None` = deleted.
    remote_terms: Cache<EventId, Option<(QueueTerms, Instant)>>,
    beacon: Beacon,
    passes: Passes,
}

impl State {
    pub fn new(counts: GroupCounts, beacon: Beacon, secret: &[u8; 32]) -> Self {
        Self {
            joins: counts.event_groups().map(|group| (group, Joins::default())).collect(),
            remote_terms: Cache::new(remote::TERMS_MAX),
            beacon,
            passes: Passes::new(secret),
        }
    }
}
