//! Members, feature levels, status, metrics and inspection.

pub mod alerts_worker;
mod cluster_status;
mod inspection;
mod last_copies;
mod levels;
pub mod levels_worker;
pub mod members;
pub mod members_worker;
mod metrics;
mod new_replicas;
mod outcomes;
mod problems;
pub mod readiness;
pub mod registry;
pub mod replicas_worker;
mod status;

use std::sync::Arc;

use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::model::members::Founder;
use parking_lot::Mutex;

use crate::cluster::certificates::Certificates;
use crate::cluster::damage::Damage;
use crate::queue::join_list::SharedFiles;

pub struct State {
    /// Whether a load balancer chooses the nodes for clients.
    has_proxies: bool,
    /// Empty on a node that joined later.
    founders: Vec<Founder>,
    certificates: Arc<Certificates>,
    /// The files that other nodes request.
    shared_files: SharedFiles,
    /// What the current membership change waits for, on the leader of the catalog.
    settling: Mutex<Option<String>>,
    damage: Mutex<Damage>,
    /// For the daily check of the files that it names.
    config: Config,
    alerts: alerts_worker::State,
    outcomes: outcomes::State,
}

impl State {
    pub fn new(
        config: &Config,
        founders: Vec<Founder>,
        certificates: Arc<Certificates>,
        shared_files: SharedFiles,
    ) -> Self {
        Self {
            has_proxies: !config.limits.proxies.is_empty(),
            founders,
            certificates,
            shared_files,
            settling: Mutex::default(),
            damage: Mutex::default(),
            config: config.clone(),
            alerts: alerts_worker::State::new(config),
            outcomes: outcomes::State::default(),
        }
    }

    /// False on a node that joined later.
    pub fn is_founder(&self) -> bool {
        !self.founders.is_empty()
    }
}
