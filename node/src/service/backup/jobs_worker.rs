//! Makes full backups when they are due or requested, and extends the newest one with later log
//! entries. This runs on the leader of the catalog, which reads the groups of other shards from
//! their replicas. A slow or unreachable target delays nothing else: the backup falls behind, and
//! an error is logged.
//!
//! After each round the catalog records how far the backup is, and every node keeps its log from
//! there on.

use std::collections::{BTreeMap, HashSet};
use std::io::ErrorKind;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{Context, Failure};
use boxoffice_api::bugs;
use boxoffice_cluster_config::groups::{CATALOG, Shard};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::ids::{BackupId, EventId, MediaHash};
use boxoffice_ledger::model::backup::{BackupCommand, BackupNote, BackupStatus, FAILURE_BYTES_MAX};
use boxoffice_ledger::model::queue::unpack;
use boxoffice_ledger::seats::ListedFile;
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::time::stamp::is_ahead;
use futures::FutureExt;
use tokio::sync::{Notify, mpsc};

use super::damage;
use crate::backup;
use crate::backup::archive::StoredFiles;
use crate::backup::chain::{Chain, Cut, MaybeComplete, Reading};
use crate::backup::format::name;
use crate::backup::restore::format_time;
use crate::backup::retention::{Abandoned, forget_old};
use crate::backup::scrub::Contents;
use crate::backup::target::Target;
use crate::backup::{chain, disk, lists, location, media, reading, seal};
use crate::cluster::damage::Schedule;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::items::Failed;
use crate::service::base::replies::KeptList;
use crate::service::base::wire::blocking_messages;
use crate::service::base::workers::{Worker, context, leads_catalog, write};

/// How often to check whether something is due.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How long a new leader waits at most before its first round, so that a very short leadership
/// makes no backup.
const SETTLED: Duration = Duration::from_secs(5);
/// Pause after a failure.
const RETRY: Duration = Duration::from_secs(30);
/// Attempts to add a join list, and the pause between them.
const LIST_TRIES: u32 = 5;
const LIST_PAUSE: Duration = Duration::from_secs(5);

/// How long another shard may take to send an archive file.
const FILE_TIME: Duration = Duration::from_secs(60);
/// How long it may take to check the invariants of a group.
const CHECK_TIME: Duration = Duration::from_secs(600);

/// State of the worker while this node leads.
#[derive(Default)]
struct LeaderState {
    target: Option<Target>,
    chain: Option<Chain>,
    /// Whether it has looked for an existing backup to extend.
    has_checked: bool,
    /// The existing backup cannot be extended, so a full one is needed.
    is_broken: bool,
    images: HashSet<MediaHash>,
    archive_files: ArchiveFiles,
    /// The full backup that is being made.
    making: Option<BackupId>,
    abandoned: Abandoned,
    next: Option<Instant>,
}

/// The archive files in the target, and those that each group has listed.
#[derive(Default)]
struct ArchiveFiles {
    stored: StoredFiles,
    listed: BTreeMap<GroupId, Vec<ListedFile>>,
}

pub async fn run(service: Arc<Service>) {
    warn_of_local_disk(&service);
    let standby = service.replicas.standby();
    while standby.is_on() {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    let (checks, due) = mpsc::channel(1);
    tokio::join!(
        watch_dir(&service),
        lead(Arc::clone(&service), checks),
        damage::check_each(&service, due)
    );
}

/// Checks the configured directory on every node, so that a missing disk is reported before this
/// node has to make the backups.
async fn watch_dir(service: &Service) {
    let jobs = &service.backup;
    let Some(dir) = jobs.config.dir.as_ref().filter(|_| jobs.config.enabled) else { return };
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        let Some(cluster_id) = service.cluster_id() else { continue };
        let paths = (dir.clone(), jobs.data_dir.clone());
        let claim_disk = move || {
            disk::claim(&paths.0, &paths.1, cluster_id).map(|()| disk::is_own(&paths.0, &paths.1))
        };
        let Ok(found) = bugs::joined(tokio::task::spawn_blocking(claim_disk)).await else {
            continue;
        };
        let is_own = matches!(found, Ok(true));
        let failure = found.err().map(|error| format!("{error:#}"));
        let before = jobs.status.now();
        if let Some(error) = failure.as_ref().filter(|_| before.dir_failure.is_none()) {
            tracing::error!(error, "backup directory not usable");
        }
        if is_own && !before.is_dir_on_local_disk {
            tracing::warn!(
                dir = %dir.display(),
                "backups are on this node's own disk and would be lost with it: mount another"
            );
        }
        jobs.status.change(|now| {
            now.dir_failed_at = failure.as_ref().and(now.dir_failed_at.or(Some(Instant::now())));
            now.dir_failure = failure;
            now.is_dir_on_local_disk = is_own;
        });
    }
}

/// Whether this node leads the catalog, or stands in because the catalog has halted.
fn makes_backups(service: &Service) -> bool {
    leads_catalog(service) || service.raft.halted_replica(CATALOG) == Some(service.node)
}

/// Makes and extends backups whenever that is this node's duty.
async fn lead(service: Arc<Service>, checks: mpsc::Sender<Contents>) {
    let mut schedule = Schedule::new(service.clock(), damage::EVERY_US);
    let mut duty = LeaderState::default();
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        keep_log(&service);
        if !makes_backups(&service) {
            if duty.next.is_some() {
                reset_status(&service);
                duty = LeaderState::default();
            }
            continue;
        }
        if let (Some(chain), Ok(check)) = (&duty.chain, checks.try_reserve())
            && schedule.take_due(service.clock())
        {
            check.send(duty.contents(&service, chain.backup));
        }
        let asked = service.replicas.catalog.read().backup_status().asked;
        // A halted catalog cannot record that the request is done.
        let asked = asked.filter(|_| !service.is_halted(CATALOG));
        if duty.next.is_none() && service.backup.config.enabled {
            service.backup.status.change(|now| now.since_us = Some(service.clock().0));
        }
        let ship_after = ship_after(&service);
        let due_at = *duty.next.get_or_insert_with(|| Instant::now() + ship_after.min(SETTLED));
        if asked.is_none() && (!service.backup.config.enabled || Instant::now() < due_at) {
            continue;
        }
        let begun = Instant::now();
        service.backup.status.change(|now| now.round_began = Some(begun));
        // Failed rounds have their own pause and their own problem.
        let round = duty.round(&service, asked).map(Ok);
        let done = service.run_item(Worker::Backups, "the round", round).await;
        let done = done.unwrap_or_else(|retry| Err(anyhow::Error::msg(retry.why)));
        let failure = done.as_ref().err().map(|error| format!("{error:#}"));
        let failure = failure.or_else(|| overdue(&service));
        service.backup.status.change(|now| now.end_round(failure));
        duty.next = Some(match &done {
            Ok(()) => begun + ship_after,
            Err(error) => {
                duty.record_failure(&service, asked, error).await;
                Instant::now() + RETRY.min(ship_after)
            }
        });
        if !service.backup.config.enabled {
            // This backup was requested. With backups disabled it is not extended.
            reset_status(&service);
            duty.chain = None;
        }
    }
}

/// Why no full backup has succeeded for two intervals, although the log is being added to one.
fn overdue(service: &Service) -> Option<String> {
    let status = service.replicas.catalog.read().backup_status().clone();
    let every_us = u64::from(service.backup.config.interval_hours) * 3_600_000_000;
    let due_us = status.last.map_or(0, |last| last.started_at.0.saturating_add(2 * every_us));
    status.failed.filter(|failed| failed.ended_at.0 >= due_us).map(|failed| failed.failure)
}

/// Time between two rounds: half of what is configured, so that the configured time holds even if a
/// round is slow or the leader changes.
fn ship_after(service: &Service) -> Duration {
    Duration::from_secs(service.backup.config.ship_interval_s.into()) / 2
}

/// By default, backups are on the same disk as the data and would be lost with it. Operators must
/// know that.
fn warn_of_local_disk(service: &Service) {
    let config = &service.backup.config;
    let may_write = config.enabled && service.shard != Shard::FRONT;
    if may_write && config.dir.is_none() && config.s3.is_none() {
        tracing::warn!(
            dir = %location::default_dir(&service.backup.data_dir).display(),
            "backups are written to this node's own disk and would be lost with it: set backup.dir \
             or [backup.s3] to another location"
        );
    }
}

/// Keeps the log entries that the backup does not have yet. Every node does this.
pub(super) fn keep_log(service: &Service) {
    if service.backup.config.enabled {
        backup::keep_log(service.groups.values(), service.replicas.catalog.read().backup_status());
    } else {
        service.groups.values().for_each(|group| group.keep_entries_after(None));
    }
}

/// Resets the status when this node stops making backups.
fn reset_status(service: &Service) {
    service.backup.status.change(|now| {
        now.since_us = None;
        now.chain = None;
        now.running = None;
        now.failure = None;
        now.end_round(None);
    });
}

impl LeaderState {
    fn contents(&self, service: &Service, backup: BackupId) -> Contents {
        let used: HashSet<MediaHash> = images_of_events(service).into_iter().collect();
        let ArchiveFiles { stored, listed } = &self.archive_files;
        let listed = listed.values().flatten().map(|file| file.id);
        Contents {
            backup,
            images: used.intersection(&self.images).copied().collect(),
            archive_files: listed.filter(|id| stored.has(*id)).collect(),
        }
    }

    async fn round(
        &mut self,
        service: &Arc<Service>,
        asked: Option<BackupId>,
    ) -> anyhow::Result<()> {
        if self.target.is_none() {
            self.target = Some(service.open_backups().await?);
        }
        if let (Some(target), Some(chain)) = (&self.target, &self.chain) {
            // Without its manifest, a backup cannot be restored, however many rounds are added.
            if !target.has(&name::manifest(chain.backup)).await? {
                // An error means that the whole target is gone.
                let _ = service
                    .check_backup(target, &Contents::without_shared_files(chain.backup))
                    .await;
                anyhow::bail!("{} has disappeared from {}", chain.backup, target.location());
            }
        }
        if self.chain.is_none() && !self.has_checked {
            self.find_resumable(service).await?;
        }

        let every_us = u64::from(service.backup.config.interval_hours) * 3_600_000_000;
        let is_outdated = self.chain.as_ref().is_none_or(|chain| {
            chain.is_outdated(service.clock().0, every_us)
                || Some(chain.backup) <= service.damaged_backup()
        });
        if asked.is_some() || self.is_broken || is_outdated {
            return self.make(service, asked).await;
        }
        self.add(service).await
    }

    /// Looks for an existing backup that this node can extend.
    async fn find_resumable(&mut self, service: &Service) -> anyhow::Result<()> {
        let Some(target) = &self.target else { return Ok(()) };
        self.chain = resume_newest(service, target).await?;
        self.has_checked = true;
        publish_progress(service, self.chain.as_ref());
        Ok(())
    }

    /// Records in the catalog how far the backup is.
    async fn publish(&self, service: &Service) {
        publish_progress(service, self.chain.as_ref());
        let Some(chain) = self.chain.as_ref().filter(|_| service.backup.config.enabled) else {
            return;
        };
        let ends = chain.ends();
        let news = |known: &BackupStatus| {
            ends.iter().map(|&(group, end)| end.saturating_sub(known.shipped(group))).sum::<u64>()
        };

        // The last record of this kind is itself one new entry. Ignore it, so that a quiet cluster
        // stays quiet.
        if news(service.replicas.catalog.read().backup_status()) <= 1 || service.is_halted(CATALOG)
        {
            return;
        }

        let shipped = CatalogCommand::BackupStatus(BackupCommand::Shipped(ends));
        if write::<CatalogLedger>(service, CATALOG, &shipped).await.is_err() {
            tracing::warn!(
                "failed to report the backup's position; all nodes keep more of the log"
            );
        }
    }

    async fn make(
        &mut self,
        service: &Arc<Service>,
        asked: Option<BackupId>,
    ) -> anyhow::Result<()> {
        let Some(target) = &self.target else { return Ok(()) };
        let begun = Instant::now();
        let started_at = service.clock();
        let backup = match asked {
            Some(backup) => backup,
            None => target.next_id(service.next_backup_id().made_at_ms()).await?,
        };
        self.making = Some(backup);
        let (bytes, until) = self.try_make(service, backup).await?;
        self.making = None;
        let took = begun.elapsed();
        service.backup.status.change(|now| {
            now.running = None;
            now.failure = None;
            now.took_ms = u64::try_from(took.as_millis()).unwrap_or(u64::MAX);
        });
        tracing::info!(%backup, bytes, until = format_time(until), ?took, "full backup completed");
        let node = service.node.0;
        let ended_at = service.clock();
        let until = Timestamp(until);
        record_result(
            service,
            BackupNote { backup, started_at, ended_at, node, bytes, until, failure: String::new() },
        )
        .await;
        Ok(())
    }

    /// Returns the backup's size in bytes, and its end in microseconds since the Unix epoch.
    async fn try_make(
        &mut self,
        service: &Arc<Service>,
        backup: BackupId,
    ) -> anyhow::Result<(u64, u64)> {
        let Some(target) = &self.target else { return Ok((0, 0)) };
        let previous =
            self.chain.take().filter(|chain| !is_ahead(chain.until_us(), service.clock().0));
        // Delete what an interrupted attempt has left.
        self.abandoned.forget(backup);
        target.remove(backup).await?;

        // Keep the whole log until the backup is complete, so that it has the entries after each
        // snapshot.
        service.groups.values().for_each(|group| group.keep_entries_after(Some(0)));
        // While the catalog is halted, no node gives up any of it.
        if service.counts.all().any(|group| !service.has_group(group))
            && !service.is_halted(CATALOG)
        {
            let nothing = CatalogCommand::BackupStatus(BackupCommand::Shipped(Vec::new()));
            write::<CatalogLedger>(service, CATALOG, &nothing)
                .await
                .map_err(|failure| anyhow::anyhow!("the catalog has no quorum ({failure:?})"))?;
        }

        let cut = service.cut_for_backup().await?;
        let config = &service.backup.config;
        let reading = Reading {
            standing: Arc::clone(&service.backup.status),
            mib_per_second: config.mib_per_second,
        };
        let about = service.about_backups()?;
        let copied = Notify::new();
        let begin = async {
            let begun = (
                chain::begin(target, &about, backup, &cut, &reading).await?,
                StoredFiles::intact(target).await?,
                is_sound(service).await,
            );
            let get = |image| stored_image(service, image).boxed();
            media::repair(target, images_of_events(service), &get).await?;
            copied.notify_one();
            anyhow::Ok(begun)
        };
        let ((begun, intact, is_sound), ()) = tokio::try_join!(
            begin,
            extend(service, target, previous, &mut self.archive_files, &copied).map(Ok)
        )?;
        self.archive_files.stored = intact;
        let missing = add_lists(service, target, backup).await?;
        let made = begun
            .complete(
                target,
                &cut_with_files(service, target, &mut self.archive_files).await?,
                is_sound,
            )
            .await?;
        add_images(service, target, &mut self.images).await?;
        let extent = (made.bytes(), made.until_us());
        // A restore takes the backup with the highest id, so that one must grow. A request gets its
        // id early, and a scheduled backup can overtake it.
        let is_newest = target.backups().await?.last() == Some(&backup);
        self.chain = if is_newest { Some(made) } else { resume_newest(service, target).await? };
        self.is_broken = false;
        self.has_checked = true;
        self.publish(service).await;
        if let Some(event) = missing {
            anyhow::bail!(
                "the backup lacks the join list of {event}, so older backups are kept; create \
                 another one"
            );
        }
        forget_old(target, backup, config.keep as usize).await?;
        Ok(extent)
    }

    async fn add(&mut self, service: &Arc<Service>) -> anyhow::Result<()> {
        let (Some(target), Some(chain)) = (&self.target, &mut self.chain) else { return Ok(()) };
        let cut = cut_with_files(service, target, &mut self.archive_files).await?;
        chain.add(target, &cut).await?;
        self.publish(service).await;
        add_images(service, target, &mut self.images).await?;
        service.backup.status.change(|now| now.failure = None);
        Ok(())
    }

    /// Records a failure, and decides how the next round continues.
    async fn record_failure(
        &mut self,
        service: &Service,
        asked: Option<BackupId>,
        error: &anyhow::Error,
    ) {
        let is_gone = error
            .chain()
            .filter_map(|cause| cause.downcast_ref::<std::io::Error>())
            .any(|cause| cause.kind() == ErrorKind::NotFound);
        if is_gone && self.chain.is_some() {
            self.is_broken = true;
            tracing::error!(
                "log no longer reaches back to the newest backup, making a full backup"
            );
        }

        // The next round reads from the target how far the backup is, and which images it has. It
        // may be another disk by then.
        let target = self.target.take();
        self.chain = None;
        self.has_checked = self.is_broken;
        (self.images, self.archive_files) = Default::default();
        tracing::error!("backup failed: {error:#}");
        service.backup.status.change(|now| {
            now.running = None;
            now.failures += 1;
            now.failure = Some(format!("{error:#}"));
        });
        let making = self.making.take();
        if let Some(backup) = making.or(asked) {
            let started_at = Timestamp(backup.made_at_ms() * 1000).min(service.clock());
            let failure = clip(&format!("{error:#}"));
            let node = service.node.0;
            let ended_at = service.clock();
            let until = Timestamp(0);
            record_result(
                service,
                BackupNote { backup, started_at, ended_at, node, bytes: 0, until, failure },
            )
            .await;
        }

        // The next leader makes a requested backup under the same id.
        if let Some(backup) = making.filter(|_| asked.is_none() || leads_catalog(service)) {
            self.abandoned.add(backup, error.is::<MaybeComplete>());
        }
        if let Some(target) = target {
            self.abandoned.remove_files(&target).await;
        }
    }
}

/// The newest complete backup, if it can be extended.
async fn resume_newest(service: &Service, target: &Target) -> anyhow::Result<Option<Chain>> {
    let Some(newest) = reading::list(target).await?.pop() else { return Ok(None) };
    match newest.stored {
        Ok(stored) => {
            let speed = service.backup.config.mib_per_second;
            Chain::resume(target, &service.about_backups()?, &stored, speed).await
        }
        Err(error) => {
            let backup = newest.backup;
            tracing::error!(%backup, %error, "newest backup unreadable, making another");
            // Encryption that was switched on or off is no damage.
            if !seal::is_key_mismatch(&error) {
                service.check_backup(target, &Contents::without_shared_files(backup)).await?;
            }
            Ok(None)
        }
    }
}

/// Whether the invariants of all groups are known to hold.
async fn is_sound(service: &Service) -> bool {
    let mut is_sound = true;
    for group in service.counts.all() {
        let cx = Context { deadline: Instant::now() + CHECK_TIME, ..context() };
        is_sound &= service.ask(cx, group).is_sound().await.is_ok_and(|read| read.value);
    }
    is_sound
}

/// Extends the previous backup for as long as the next one is not complete, so that no more than
/// the configured time can be lost. The last round follows when the snapshots are `copied`, so that
/// no time lies between the two backups.
async fn extend(
    service: &Arc<Service>,
    target: &Target,
    previous: Option<Chain>,
    files: &mut ArchiveFiles,
    copied: &Notify,
) {
    let Some(mut chain) = previous else { return };
    let mut is_last = false;
    while !is_last {
        is_last = tokio::time::timeout(ship_after(service), copied.notified()).await.is_ok();
        if !makes_backups(service) {
            // The new leader extends it.
            break;
        }
        let added =
            async { chain.add(target, &cut_with_files(service, target, files).await?).await }.await;
        if let Err(error) = added {
            tracing::warn!(
                backup = %chain.backup,
                "failed to extend the previous backup until the next one is complete: {error:#}"
            );
            break;
        }
        publish_progress(service, Some(&chain));
    }
}

/// Cuts the log, and copies the archive files that are listed up to there. A file that no node can
/// read does not stop the backups of all other events: the alert about it is raised, and it is
/// copied once it is repaired.
async fn cut_with_files(
    service: &Arc<Service>,
    target: &Target,
    files: &mut ArchiveFiles,
) -> anyhow::Result<Cut> {
    let cut = service.cut_for_backup().await?;
    if boxoffice_raft::testing::planted::has("backup-log-before-files") {
        return Ok(cut);
    }
    add_archive_files(service, target, files).await?;
    Ok(cut)
}

async fn add_archive_files(
    service: &Service,
    target: &Target,
    files: &mut ArchiveFiles,
) -> anyhow::Result<()> {
    for group in service.counts.event_groups() {
        let known = files.listed.entry(group).or_default();
        let new = service
            .ask_history(linearizable(context()), group)
            .archive_files(known.len())
            .await
            .map_err(|failure| unreadable_group(failure, group))?
            .value;
        if !new.is_empty() {
            *known = new;
        }
    }

    let get = |listed: ListedFile| {
        async move {
            let cx = Context { deadline: (Instant::now() + FILE_TIME), ..context() };
            Some(
                Vec::from(
                    service.ask_event(cx, listed.event).archive_file(listed).await.ok()?.value,
                )
                .into(),
            )
        }
        .boxed()
    };
    let missing =
        files.stored.add(target, &mut files.listed.values().flatten().copied(), &get).await?;
    if let Some(first) = missing.iter().find(|listed| listed.is_needed) {
        tracing::warn!(
            missing = missing.len(),
            event = %first.event,
            "archive files missing on this node and in the backup"
        );
    }
    Ok(())
}

/// Shows how far the backup is on this node.
fn publish_progress(service: &Service, chain: Option<&Chain>) {
    service.backup.status.change(|now| {
        now.chain = chain.map(|chain| chain.backup);
        (now.until_us, now.bytes) = chain.map_or((0, 0), |chain| (chain.until_us(), chain.bytes()));
    });
}

/// Records the result of a full backup in the catalog.
async fn record_result(service: &Service, note: BackupNote) {
    let backup = note.backup;
    let record_note = CatalogCommand::BackupStatus(BackupCommand::Note(note));
    if write::<CatalogLedger>(service, CATALOG, &record_note).await.is_err() {
        tracing::warn!(%backup, "failed to record the result of a backup");
    }
}

/// Adds the join lists of queues. Later joins are in the log. Returns an event whose list could not
/// be added although people still need it.
async fn add_lists(
    service: &Service,
    target: &Target,
    backup: BackupId,
) -> anyhow::Result<Option<EventId>> {
    let mut queues = Vec::new();
    let mut missing = None;
    for group in service.counts.event_groups() {
        queues.extend(
            service
                .ask_history(linearizable(context()), group)
                .queues()
                .await
                .map_err(|failure| unreadable_group(failure, group))?
                .value,
        );
    }

    for KeptList { event, is_needed } in queues {
        let mut tries = 0;
        while let Err(error) = add_list(service, target, backup, event).await {
            tries += 1;
            if tries == LIST_TRIES {
                tracing::error!(%event, "join list missing in the backup: {error:#}");
                missing = missing.or(is_needed.then_some(event));
                break;
            }
            // After its start, a node may still be fetching the list from others.
            tokio::time::sleep(LIST_PAUSE).await;
        }
    }
    Ok(missing)
}

async fn add_list(
    service: &Service,
    target: &Target,
    backup: BackupId,
    event: EventId,
) -> anyhow::Result<()> {
    let list = service
        .ask_history(linearizable(context()), service.event_group(event))
        .join_list(event)
        .await
        .map_err(|failure| unreadable_group(failure, service.event_group(event)))?;
    let (Some(tree), mut tiles) = (list.head, blocking_messages(list.more)) else { return Ok(()) };
    let read =
        move |_| Ok(tiles.next().transpose()?.and_then(|tile| unpack(&tile)).unwrap_or_default());
    lists::add(target, backup, event, tree, service.backup.config.mib_per_second, read).await
}

fn unreadable_group(failure: Failure, group: GroupId) -> anyhow::Error {
    anyhow::anyhow!("cannot read {group}: {}", Failed::from(failure).why)
}

async fn add_images(
    service: &Service,
    target: &Target,
    known: &mut HashSet<MediaHash>,
) -> anyhow::Result<()> {
    if boxoffice_raft::testing::planted::has("backup-log-before-files") {
        add_archive_files(service, target, &mut ArchiveFiles::default()).await?;
    }
    let get = |image| stored_image(service, image).boxed();
    let missing = media::add(target, images_of_events(service), known, &get).await?;
    if missing > 0 {
        tracing::warn!(missing, "images of events missing on this node and in the backup");
    }
    Ok(())
}

fn images_of_events(service: &Service) -> Vec<MediaHash> {
    let catalog = service.replicas.catalog.read();
    catalog.events().flat_map(|event| event.images.iter().copied()).collect()
}

async fn stored_image(service: &Service, image: MediaHash) -> Option<bytes::Bytes> {
    service.images.stored_file(image).await.ok().flatten()
}

fn clip(failure: &str) -> String {
    failure[..failure.floor_char_boundary(FAILURE_BYTES_MAX)].to_owned()
}
