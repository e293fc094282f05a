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
pub mod public_url_worker;
pub mod readiness;
pub mod registry;
pub mod replicas_worker;
mod status;

use std::collections::BTreeMap;
use std::sync::Arc;

use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::model::members::{Founder, Member};
use parking_lot::Mutex;

use crate::cluster::certificates::Certificates;
use crate::cluster::damage::Damage;
use crate::cluster::shared_settings;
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
    config: Config,
    setting_fingerprints: BTreeMap<String, String>,
    alerts: alerts_worker::State,
    outcomes: outcomes::State,
    public_url: public_url_worker::State,
}

impl State {
    pub fn new(
        config: &Config,
        secret: &[u8; 32],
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
            setting_fingerprints: shared_settings::hex_fingerprints(config, secret),
            alerts: alerts_worker::State::new(config),
            outcomes: outcomes::State::default(),
            public_url: public_url_worker::State::default(),
        }
    }

    /// Where a member is reached by nodes, and by clients. The registry has the addresses that it
    /// began with. Those of a founder can change in the configuration.
    fn addresses_of(&self, member: &Member) -> (String, String) {
        match self.config.members.iter().find(|founder| founder.node.0 == member.node) {
            Some(founder) => (founder.peer.clone(), founder.http.clone()),
            None => (member.peer.clone(), member.http.clone()),
        }
    }

    /// False on a node that joined later.
    pub fn is_founder(&self) -> bool {
        !self.founders.is_empty()
    }
}
