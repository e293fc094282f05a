//! Keeps sales closed while a restored cluster recovers, or one of an old feature level rises.

use std::sync::atomic::Ordering;

use boxoffice_api::backend::{BackendResult, Failure};
use boxoffice_ledger::feature_level::FeatureLevel;

use crate::service::Service;

impl Service {
    /// Fails after a restore, until the cluster is activated and its payments are settled. Also
    /// fails until an old feature level has risen.
    pub fn check_open(&self) -> BackendResult<()> {
        if self.base.is_open.load(Ordering::Relaxed) {
            return Ok(());
        }
        if !self.has_risen() {
            return Err(Failure::Upgrading(FeatureLevel::OLDEST_SERVED));
        }
        let catalog = self.replicas.catalog.read();
        if !catalog.backup_status().is_open() {
            return Err(Failure::Restoring);
        }
        if catalog.at().0 == 0 {
            // An empty catalog does not know of a restore yet. It has no events to sell either, so
            // do not remember this result.
            return Ok(());
        }
        self.base.is_open.store(true, Ordering::Relaxed);
        Ok(())
    }
}
