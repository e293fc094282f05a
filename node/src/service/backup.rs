//! When backups are made and invariants are checked, and what a cluster does after a restore. The
//! format is in [`crate::backup`].

mod after_restore;
pub mod after_restore_worker;
pub mod checks_worker;
mod damage;
mod files;
mod full;
mod invariants;
mod jobs;
pub mod jobs_worker;
mod maker;
mod original;
pub mod reachability_worker;
mod remote_history;
pub mod retention_worker;
mod tenure;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use boxoffice_api::bugs;
use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::BackupId;
use boxoffice_ledger::machine::Violation;
use parking_lot::Mutex;

use crate::backup::location::Location;
use crate::backup::retention::Inventory;
use crate::backup::status::SharedStatus;
use crate::process::blocking::task_error;
use crate::process::secret::fingerprint;

pub struct State {
    config: Backup,
    data_dir: PathBuf,
    status: Arc<SharedStatus>,
    /// Fingerprint of the cluster's secret.
    secret: [u8; 32],
    /// The result of the last check of each group.
    broken: Mutex<BTreeMap<GroupId, Vec<Violation>>>,
    /// The backups that this node has found damaged.
    damage: Mutex<damage::Findings>,
    /// What this node has found in each backup since the last full one, which comes first.
    checked: Mutex<Option<(BackupId, Inventory)>>,
    /// Held while the directories with backups are opened to list them.
    dirs_turn: Arc<tokio::sync::Mutex<()>>,
}

impl State {
    pub fn new(config: Backup, data_dir: PathBuf, secret: &[u8; 32]) -> Self {
        Self {
            config,
            data_dir,
            status: Arc::default(),
            secret: fingerprint(secret),
            broken: Mutex::default(),
            damage: Mutex::default(),
            checked: Mutex::default(),
            dirs_turn: Arc::default(),
        }
    }

    /// Whether this is the secret that the node was started with.
    pub fn has_secret(&self, secret: &[u8; 32]) -> bool {
        fingerprint(secret) == self.secret
    }

    /// Opens the directory or bucket with the backups.
    pub async fn location(&self) -> anyhow::Result<Location> {
        let config = self.config.clone();
        let data_dir = self.data_dir.clone();
        let found = tokio::task::spawn_blocking(move || Location::of_config(&config, &data_dir));
        bugs::joined(found).await.map_err(task_error)?
    }
}
