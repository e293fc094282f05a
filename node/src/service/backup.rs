//! When backups are made, and what a cluster does after a restore. The format is in
//! [`crate::backup`].

mod after_restore;
pub mod after_restore_worker;
mod jobs;
pub mod jobs_worker;

use std::path::PathBuf;
use std::sync::Arc;

use boxoffice_cluster_config::backup::Backup;

use crate::backup::location::Location;
use crate::backup::status::SharedStatus;
use crate::process::secret::fingerprint;

pub struct State {
    config: Backup,
    data_dir: PathBuf,
    status: Arc<SharedStatus>,
    /// Fingerprint of the cluster's secret.
    secret: [u8; 32],
    selling: after_restore::Selling,
}

impl State {
    pub fn new(config: Backup, data_dir: PathBuf, secret: &[u8; 32]) -> Self {
        Self {
            config,
            data_dir,
            status: Arc::default(),
            secret: fingerprint(secret),
            selling: Default::default(),
        }
    }

    /// Opens the directory or bucket with the backups.
    pub async fn location(&self) -> anyhow::Result<Location> {
        let config = self.config.clone();
        let data_dir = self.data_dir.clone();
        tokio::task::spawn_blocking(move || Location::of_config(&config, &data_dir)).await?
    }
}
