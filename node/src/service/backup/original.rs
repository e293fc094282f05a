//! Whether the cluster that this one was restored from still runs. Both would sell the same seats.

use std::time::{Duration, Instant};

use anyhow::{Context as _, bail, ensure};
use boxoffice_cluster_config::backup::Backup;
use boxoffice_ledger::model::backup::Recovery;

use super::after_restore::CLOCKS_S;
use crate::backup::location::{Location, recall_source};
use crate::backup::reading::Stored;
use crate::backup::restore::format_time;
use crate::service::Service;

/// The part of a request's time that is left for the activation itself.
const WRITE_TIME: Duration = Duration::from_secs(1);

impl Service {
    /// Checks that the original has neither sold nor backed up since the restore.
    ///
    /// # Errors
    /// What it has done, or why that is not known.
    pub(super) async fn check_original_stopped(
        &self,
        recovery: &Recovery,
        deadline: Instant,
    ) -> anyhow::Result<()> {
        let checks = async {
            let (sales, backups) =
                tokio::join!(self.check_no_sales(recovery), self.check_no_backups(recovery));
            sales.and(backups)
        };
        let time = deadline.saturating_duration_since(Instant::now()).saturating_sub(WRITE_TIME);
        tokio::time::timeout(time, checks)
            .await
            .context("the payment provider or the location of the backups does not respond")?
    }

    /// A cluster on standby takes no payments, so any new one is another cluster's.
    async fn check_no_sales(&self, recovery: &Recovery) -> anyhow::Result<()> {
        if !self.payments.takes_payments() {
            return Ok(());
        }
        let restored_us = recovery.lost_until.0;
        let since_s = (restored_us / 1_000_000).saturating_sub(CLOCKS_S);
        let mut after = None;
        loop {
            let Ok(page) = self.payments.list(since_s, after.as_deref()).await else {
                bail!("the payment provider does not list its payments")
            };
            for order in page.payments.iter().map(|payment| payment.origin.order) {
                let is_new = order.made_at_ms() > restored_us / 1000;
                ensure!(!is_new, "it has sold tickets since the restore, such as in {order}");
            }
            after = page.next;
            if after.is_none() {
                return Ok(());
            }
        }
    }

    /// Looks where this cluster will write its backups, and where the restore has read them.
    async fn check_no_backups(&self, recovery: &Recovery) -> anyhow::Result<()> {
        let own = &self.backup.config;
        let mut until_us = None;
        if own.dir.is_some() || own.s3.is_some() {
            let found = self.backed_up_until(own.clone(), recovery).await;
            until_us = found.context("its backups cannot be read")?;
        }
        if let Some(source) = recall_source(&self.backup.data_dir).filter(|source| source != own) {
            // The restore may have run on another machine.
            until_us = until_us.max(self.backed_up_until(source, recovery).await.ok().flatten());
        }

        let until_us = until_us.context("this node cannot find its backups")?;
        ensure!(
            until_us <= recovery.lost_until.0,
            "it has backed up since the restore, last at {}",
            format_time(until_us)
        );
        Ok(())
    }

    /// The last time at which the original, or another cluster restored from it, wrote to a
    /// location. In microseconds since the Unix epoch; `None` if none ever did.
    async fn backed_up_until(
        &self,
        config: Backup,
        recovery: &Recovery,
    ) -> anyhow::Result<Option<u64>> {
        let location = Location::of_config(&config, &self.backup.data_dir)?;
        let mut until_us = None;
        for cluster_id in location.clusters().await? {
            let target = location.open(cluster_id)?;
            let is_original = target.backups().await?.contains(&recovery.backup);
            let stored = match Stored::newest(&target, None).await {
                Ok(stored) => stored,
                Err(error) if is_original => return Err(error),
                // Other clusters have other keys.
                Err(_) => continue,
            };
            let is_related = stored.manifest.secret == self.backup.secret
                && stored.manifest.cluster == self.cluster_name.0;
            if is_original || is_related {
                until_us = until_us.max(Some(stored.until_us()?));
            }
        }
        Ok(until_us)
    }
}
