//! What the node that makes the backups does in each round: it extends the newest backup, or makes
//! a full one. Decision 0039 says why the late writes of other leaders do no harm.

use std::sync::Arc;
use std::time::Instant;

use boxoffice_ledger::ids::BackupId;
use boxoffice_ledger::model::backup::{BackupCommand, BackupNote, BackupStatus, FAILURE_BYTES_MAX};
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::time::stamp::is_ahead;

use super::files::SharedFiles;
use super::full::{Prepared, prepare};
use super::tenure::Tenure;
use crate::backup::chain::{Broken, Chain};
use crate::backup::format::name;
use crate::backup::reading::known_damage;
use crate::backup::restore::format_time;
use crate::backup::scrub::Contents;
use crate::backup::target::{Target, attempt_id, is_outage};
use crate::service::Service;

/// A backup is given up after this many rounds in which only its own objects have failed.
const REFUSALS_MAX: u32 = 3;
/// At most this many full backups replace damaged ones before the next is due. A target that
/// damages all of them would otherwise fill up.
const REPLACEMENTS_MAX: u32 = 3;

/// The state of one [`Tenure`].
pub(super) struct Maker {
    tenure: Tenure,
    target: Option<Arc<Target>>,
    chain: Option<Chain>,
    pub files: SharedFiles,
    /// The full backup that is being made.
    making: Option<BackupId>,
    /// Attempts whose manifest was never sent, so that nobody can restore or extend them.
    unfinished: Vec<BackupId>,
    /// The results of the last completed backup and of a later failure, until the catalog has them.
    unreported: Vec<BackupNote>,
    refusals: u32,
    replacements: u32,
}

/// What a round must still do after its look at the newest backup.
#[derive(PartialEq, Eq)]
enum Due {
    Nothing,
    FullBackup,
    /// A full backup, because the newest is damaged.
    Replacement,
}

impl Maker {
    pub fn new(tenure: Tenure) -> Self {
        Self {
            tenure,
            target: None,
            chain: None,
            files: SharedFiles::default(),
            making: None,
            unfinished: Vec::new(),
            unreported: Vec::new(),
            refusals: 0,
            replacements: 0,
        }
    }

    /// The backup that this node extends.
    pub fn extended(&self) -> Option<BackupId> {
        self.chain.as_ref().map(|chain| chain.backup)
    }

    /// The request for a full backup that waits. There is none while the catalog cannot record a
    /// result, because each round would serve it again.
    pub async fn request(&mut self, service: &Service) -> Option<BackupId> {
        self.report(service).await;
        let asked = service.replicas.catalog.read().backup_status().asked;
        asked.filter(|_| self.unreported.is_empty() && self.tenure != Tenure::StandIn)
    }

    async fn report(&mut self, service: &Service) {
        let notes: Vec<_> = self.unreported.iter().cloned().map(BackupCommand::Note).collect();
        if !notes.is_empty() && self.tenure.report(service, &notes).await.is_ok() {
            self.unreported.clear();
        }
    }

    pub async fn round(
        &mut self,
        service: &Arc<Service>,
        asked: Option<BackupId>,
    ) -> anyhow::Result<()> {
        let target = match &self.target {
            Some(target) => Arc::clone(target),
            None => Arc::clone(self.target.insert(Arc::new(service.open_backups().await?))),
        };
        let due = match self.extend(service, &target, asked).await {
            Ok(due) => due,
            Err(error) if asked.is_some() || self.is_lost(service, &target, &error).await => {
                tracing::warn!("newest backup not continued, making a full backup: {error:#}");
                self.chain = None;
                Due::FullBackup
            }
            Err(error) => return Err(error),
        };
        if due != Due::Nothing {
            self.make(service, &target, asked).await?;
            self.replacements = if due == Due::Replacement { self.replacements + 1 } else { 0 };
        }
        self.refusals = 0;
        service.backup.status.change(|now| now.failure = None);
        Ok(())
    }

    /// Extends the newest backup, unless a full one must take its place.
    async fn extend(
        &mut self,
        service: &Arc<Service>,
        target: &Target,
        asked: Option<BackupId>,
    ) -> anyhow::Result<Due> {
        let config = &service.backup.config;
        let newest = target.last_complete().await?;
        if let Some(backup) = newest.filter(|_| self.chain.is_none() && config.enabled) {
            let about = service.about_backups()?;
            self.chain = Chain::resume(target, &about, backup, config.mib_per_second).await?;
            service.backup.show_progress(self.chain.as_ref());
        }
        let Some(chain) = &mut self.chain else { return Ok(Due::FullBackup) };

        // Version 0.2.0 restores the backup with the highest id, even if a deposed leader has
        // completed it late. And without its manifest, a backup cannot be restored at all.
        if newest != Some(chain.backup) {
            if !target.has(&name::manifest(chain.backup)).await? {
                service.check_backup(target, &Contents::without_shared_files(chain.backup)).await?;
                self.chain = None;
            }
            return Ok(Due::FullBackup);
        }
        let every_us = u64::from(config.interval_hours) * 3_600_000_000;
        if asked.is_some() || chain.is_outdated(service.clock().0, every_us) {
            return Ok(Due::FullBackup);
        }
        if self.replacements < REPLACEMENTS_MAX
            && known_damage(target, chain.backup).await?.is_some()
        {
            return Ok(Due::Replacement);
        }

        chain.add(target, &self.files.cut(service, target).await?).await?;
        self.publish(service).await;
        self.files.add_images(service, target).await?;
        Ok(Due::Nothing)
    }

    /// Whether only a full backup can end this error of [`Self::extend`].
    async fn is_lost(&mut self, service: &Service, target: &Target, error: &anyhow::Error) -> bool {
        // Such as a file with a bad sector, or with another owner.
        let is_refused = is_outage(error) && target.try_write(service.node).await.is_ok();
        self.refusals = if is_refused { self.refusals + 1 } else { 0 };
        error.is::<Broken>() || self.refusals >= REFUSALS_MAX
    }

    /// Records in the catalog how far the backup is.
    async fn publish(&self, service: &Service) {
        service.backup.show_progress(self.chain.as_ref());
        let Some(ends) = self.chain.as_ref().map(Chain::ends) else { return };
        let news = |known: &BackupStatus| {
            ends.iter().map(|&(group, end)| end.saturating_sub(known.shipped(group))).sum::<u64>()
        };

        // The last record of this kind is itself one new entry. Ignore it, so that a quiet cluster
        // stays quiet.
        let is_news = news(service.replicas.catalog.read().backup_status()) > 1;
        if is_news
            && self.tenure != Tenure::StandIn
            && self.tenure.report(service, &[BackupCommand::Shipped(ends)]).await.is_err()
        {
            tracing::warn!(
                "failed to report the backup's position; all nodes keep more of the log"
            );
        }
    }

    async fn make(
        &mut self,
        service: &Arc<Service>,
        target: &Target,
        asked: Option<BackupId>,
    ) -> anyhow::Result<()> {
        let begun = Instant::now();
        let started_at = service.clock();
        let fresh = target.next_id(service.next_backup_id().made_at_ms()).await?;
        let backup = asked.map_or(fresh, |request| attempt_id(request, fresh));
        self.making = Some(backup);
        self.unfinished.push(backup);
        let previous = self.chain.take().filter(|chain| !is_ahead(chain.until_us(), started_at.0));
        let Prepared { pending, without_list } =
            prepare(service, self.tenure, target, backup, previous, &mut self.files).await?;
        // If this node has stalled, the next leader may have deleted the first objects.
        anyhow::ensure!(self.tenure.is_confirmed(service).await, "this node no longer leads");
        self.unfinished.pop();
        let made = pending.complete(target).await?;
        self.files.add_images(service, target).await?;

        let bytes = made.bytes();
        let until = Timestamp(made.until_us());
        // With backups disabled, a requested one is not extended.
        self.chain = service.backup.config.enabled.then_some(made);
        self.publish(service).await;
        if let Some(event) = without_list {
            anyhow::bail!(
                "the backup lacks the join list of {event}, so older backups are kept; create \
                 another one"
            );
        }

        self.making = None;
        let took = begun.elapsed();
        service.backup.status.change(|now| {
            now.running = None;
            now.took_ms = u64::try_from(took.as_millis()).unwrap_or(u64::MAX);
        });
        let reaches = format_time(until.0);
        tracing::info!(%backup, bytes, until = reaches, ?took, "full backup completed");
        let node = service.node.0;
        let ended_at = service.clock();
        let note =
            BackupNote { backup, started_at, ended_at, node, bytes, until, failure: String::new() };
        // Only a note with the request's id ends the request. The second note of the same entry
        // then names the backup.
        let ids = asked.into_iter().chain([backup]);
        self.unreported = ids.map(|backup| BackupNote { backup, ..note.clone() }).collect();
        self.report(service).await;
        Ok(())
    }

    pub async fn record_failure(
        &mut self,
        service: &Service,
        asked: Option<BackupId>,
        error: &anyhow::Error,
    ) {
        let mut failure = format!("{error:#}");
        tracing::error!("backup failed: {failure}");
        service.backup.status.change(|now| {
            now.running = None;
            now.failures += 1;
            now.failure = Some(failure.clone());
        });
        let making = self.making.take();
        if let Some(backup) = asked.or(making) {
            let ended_at = service.clock();
            let started_at = Timestamp(backup.made_at_ms() * 1000).min(ended_at);
            failure.truncate(failure.floor_char_boundary(FAILURE_BYTES_MAX));
            let node = service.node.0;
            let until = Timestamp(0);
            let note = BackupNote { backup, started_at, ended_at, node, bytes: 0, until, failure };
            self.unreported.retain(|earlier| earlier.failure.is_empty());
            self.unreported.push(note);
            self.report(service).await;
        }
        self.remove_unfinished().await;

        // The next round reads from the target how far the backup is, and which images it has. It
        // may be another disk by then.
        self.target = None;
        self.chain = None;
        self.files = SharedFiles::default();
    }

    /// If the target fails, the next call tries again. What remains after the tenure is deleted
    /// with the old backups.
    pub async fn remove_unfinished(&mut self) {
        while let (Some(target), Some(&backup)) = (&self.target, self.unfinished.last())
            && target.remove(backup).await.is_ok()
        {
            self.unfinished.pop();
        }
    }
}
