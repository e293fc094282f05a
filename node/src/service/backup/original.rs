//! What must be true of the cluster that this one was restored from, before this one is activated:
//! it has stopped, and its backups have nothing that the restored state lacks.

use std::time::{Duration, Instant};

use anyhow::{Context as _, bail, ensure};
use boxoffice_api::backend::Waiver;
use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_cluster_config::shell::quote;
use boxoffice_ledger::model::backup::Recovery;
use tokio::time::timeout;

use super::after_restore::CLOCKS_S;
use crate::backup::location::{Location, recall_source};
use crate::backup::reach::Reach;
use crate::backup::reading::{self, Listed, Stored};
use crate::backup::restore::format_time;
use crate::service::Service;

/// The part of a request's time that is left for the activation itself.
const WRITE_TIME: Duration = Duration::from_secs(1);

impl Service {
    /// Returns the reasons against an activation, each with its remedy.
    pub(super) async fn objections(
        &self,
        recovery: &Recovery,
        waiver: Waiver,
        deadline: Instant,
    ) -> Vec<String> {
        if waiver == Waiver::AllChecks {
            return Vec::new();
        }
        let time = deadline.saturating_duration_since(Instant::now()).saturating_sub(WRITE_TIME);
        let (sales, backups, loss) = tokio::join!(
            timeout(time, self.check_no_sales(recovery)),
            timeout(time, self.check_no_backups(recovery)),
            timeout(time, self.check_nothing_lost(recovery)),
        );

        let sales = sales.context("the payment provider does not respond").flatten();
        // Backups that cannot be read in time are the other objection.
        let running = sales.and(backups.unwrap_or(Ok(()))).err().map(|sign| {
            format!(
                "the original cluster may still run, and both would sell the same seats: {sign:#}. \
                 Stop it for good and restore again, or use --force if you know that it is stopped"
            )
        });
        let loss = loss.context("the location of its backups does not respond").flatten();
        let losing = loss.err().filter(|_| waiver == Waiver::None).map(|sign| {
            format!(
                "sales of the original cluster may be lost: {sign:#}. To give them up, use \
                 --accept-lost-sales"
            )
        });
        running.into_iter().chain(losing).collect()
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

    /// Where this cluster will write its backups, if that is configured.
    fn own_location(&self) -> Option<Backup> {
        Some(self.backup.config.clone()).filter(|own| own.dir.is_some() || own.s3.is_some())
    }

    /// Where the restore has read, if that is elsewhere. It may have run on another machine.
    fn source_location(&self) -> Option<Backup> {
        recall_source(&self.backup.data_dir).filter(|source| *source != self.backup.config)
    }

    async fn check_no_backups(&self, recovery: &Recovery) -> anyhow::Result<()> {
        for config in self.own_location().into_iter().chain(self.source_location()) {
            let until_us = self.backed_up_until(&config, recovery).await.unwrap_or_default();
            ensure!(
                until_us <= recovery.lost_until.0,
                "it has backed up since the restore, last at {}",
                format_time(until_us)
            );
        }
        Ok(())
    }

    /// The last time at which the original, or another cluster restored from it, wrote to a
    /// location. In microseconds since the Unix epoch; zero if none ever did.
    async fn backed_up_until(&self, config: &Backup, recovery: &Recovery) -> anyhow::Result<u64> {
        let location = Location::of_config(config, &self.backup.data_dir)?;
        let mut until_us = 0;
        for cluster_id in location.clusters().await? {
            let target = location.open(cluster_id)?;
            // Other clusters have other keys.
            let Ok(stored) = Stored::newest(&target, None).await else { continue };
            let is_related = stored.manifest.secret == self.backup.secret
                && stored.manifest.cluster == self.cluster_name.0;
            if is_related || target.backups().await?.contains(&recovery.backup) {
                until_us = until_us.max(stored.with_known_end().map_or(0, |one| one.head.until_us));
            }
        }
        Ok(until_us)
    }

    /// Fails if a backup of the original reaches further than the restored state in some group, or
    /// if that is not known.
    async fn check_nothing_lost(&self, recovery: &Recovery) -> anyhow::Result<()> {
        let restored = Reach::load(&self.backup.data_dir)
            .context("this node does not know what was restored; ask one that the restore wrote")?;
        let mut found = Vec::new();
        if let Some(own) = self.own_location() {
            let backups = self.backups_of(&restored, &own).await;
            found.extend(backups.context("its backups cannot be read")?);
        }
        if let Some(source) = self.source_location() {
            found.extend(self.backups_of(&restored, &source).await.unwrap_or_default());
        }
        // The copy of a survivor says nothing about the backups on a disk that is not mounted.
        let is_evidence =
            |stored: &Stored| !stored.manifest.is_offline || self.own_location().is_none();
        ensure!(
            found.iter().any(|(stored, _)| is_evidence(stored)),
            "this node cannot find its backups; if their disk is not mounted, mount it"
        );

        // A backup also has a few entries from after its end, which no restore applies.
        found.retain(|(stored, _)| {
            stored.backup != recovery.backup || stored.head.until_us > recovery.cut_at.0
        });
        let lead = |stored: &Stored| Reach::of_backup(stored).lead_over(&restored);
        let entries = |stored: &Stored| lead(stored).iter().map(|(_, count)| count).sum::<u64>();
        let furthest = found.iter().max_by_key(|(stored, _)| entries(stored));
        let Some((stored, place)) = furthest.filter(|(stored, _)| entries(stored) > 0) else {
            return Ok(());
        };

        let backup = stored.backup;
        let own_lead = restored.lead_over(&Reach::of_backup(stored));
        let but = if own_lead.is_empty() {
            String::new()
        } else {
            format!(", but lacks some that the restored state has ({})", describe(&own_lead))
        };
        bail!(
            "{backup} ends at {}. It has log entries that the restored state lacks ({}){but}. To \
             restore it, run `boxoffice backup restore {place} --backup {backup}` with the same \
             --into and --out as before",
            format_time(stored.head.until_us),
            describe(&lead(stored))
        )
    }

    /// The usable backups of the original at a location, each with the options that name that.
    ///
    /// # Errors
    /// When the location or the newest of them cannot be read.
    async fn backups_of(
        &self,
        restored: &Reach,
        config: &Backup,
    ) -> anyhow::Result<Vec<(Stored, String)>> {
        let location = Location::of_config(config, &self.backup.data_dir)?;
        let clusters = location.clusters().await?;
        let original = clusters.into_iter().find(|id| id.to_string() == restored.cluster_id);
        let Some(original) = original else { return Ok(Vec::new()) };
        let mut listed = reading::list(&location.open(original)?).await?;
        let newest = listed.pop().map(|Listed { stored, .. }| stored).transpose()?;
        let usable = listed.into_iter().filter_map(|older| older.stored.ok()).chain(newest);
        Ok(usable.map(|stored| (stored, options_for(config))).collect())
    }
}

/// The options with which `backup restore` reads this location.
fn options_for(config: &Backup) -> String {
    match [&config.dir, &config.key_file].map(|path| Some(quote(path.as_ref()?.display()))) {
        [Some(dir), None] => format!("--from {dir}"),
        [Some(dir), Some(key)] => format!("--from {dir} --key-file {key}"),
        [None, _] => "--config FILE".into(),
    }
}

/// Such as "15 in g1, 4 in g3".
fn describe(lead: &[(GroupId, u64)]) -> String {
    Vec::from_iter(lead.iter().map(|(group, entries)| format!("{entries} in {group}"))).join(", ")
}
