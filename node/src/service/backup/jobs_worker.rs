//! Makes full backups when they are due or requested, and extends the newest one with later log
//! entries. This runs on the leader of the catalog, which reads the groups of other shards from
//! their replicas. A slow or unreachable target delays nothing else: the backup falls behind, and
//! an error is logged.
//!
//! After each round the catalog records how far the backup is, and every node keeps its log from
//! there on.

use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::bugs;
use boxoffice_cluster_config::groups::Shard;
use boxoffice_ledger::ids::BackupId;
use futures::FutureExt;
use tokio::sync::mpsc;

use super::damage;
use super::maker::Maker;
use super::tenure::Tenure;
use crate::backup::scrub::Contents;
use crate::backup::{self, disk, location};
use crate::cluster::damage::Schedule;
use crate::service::Service;
use crate::service::base::workers::Worker;

/// How often to check whether something is due.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How long a new leader waits at most before its first round, so that a very short leadership
/// makes no backup.
const SETTLED: Duration = Duration::from_secs(5);
/// Pause after a failure.
const RETRY: Duration = Duration::from_secs(30);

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

/// Makes and extends backups whenever that is this node's duty.
async fn lead(service: Arc<Service>, checks: mpsc::Sender<Contents>) {
    let mut schedule = Schedule::new(service.clock(), damage::EVERY_US);
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        keep_log(&service);
        let Some(tenure) = Tenure::of(&service) else { continue };
        if !tenure.is_confirmed(&service).await {
            continue;
        }

        let mut maker = Maker::new(tenure);
        let is_over = async {
            while Tenure::of(&service) == Some(tenure) {
                tokio::time::sleep(POLL_INTERVAL / 5).await;
            }
        };
        tokio::select! {
            () = is_over => {}
            () = run_rounds(&service, &mut maker, &mut schedule, &checks) => {}
        }
        reset_status(&service);
        tokio::spawn(async move { maker.remove_unfinished().await });
    }
}

/// Never returns.
async fn run_rounds(
    service: &Arc<Service>,
    maker: &mut Maker,
    schedule: &mut Schedule,
    checks: &mpsc::Sender<Contents>,
) {
    let jobs = &service.backup;
    if jobs.config.enabled {
        jobs.status.change(|now| now.since_us = Some(service.clock().0));
    }
    let mut due_at = Instant::now() + jobs.ship_after().min(SETTLED);
    loop {
        if let (Some(backup), Ok(check)) = (maker.extended(), checks.try_reserve())
            && schedule.take_due(service.clock())
        {
            check.send(maker.files.contents(service, backup));
        }
        let asked = maker.request(service).await;
        if asked.is_some() || (jobs.config.enabled && Instant::now() >= due_at) {
            due_at = run_round(service, maker, asked).await;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
        keep_log(service);
    }
}

/// Returns when the next round is due.
async fn run_round(service: &Arc<Service>, maker: &mut Maker, asked: Option<BackupId>) -> Instant {
    let jobs = &service.backup;
    let begun = Instant::now();
    jobs.status.change(|now| now.round_began = Some(begun));
    // Failed rounds have their own pause and their own problem.
    let round = maker.round(service, asked).map(Ok);
    let done = service.run_item(Worker::Backups, "the round", round).await;
    let done = done.unwrap_or_else(|retry| Err(anyhow::Error::msg(retry.why)));
    let failure = done.as_ref().err().map(|error| format!("{error:#}"));
    let failure = failure.or_else(|| overdue(service));
    jobs.status.change(|now| now.end_round(failure));
    if let Err(error) = &done {
        maker.record_failure(service, asked, error).await;
    }
    if !jobs.config.enabled {
        reset_status(service);
    }
    if done.is_ok() {
        begun + jobs.ship_after()
    } else {
        Instant::now() + RETRY.min(jobs.ship_after())
    }
}

/// Why no full backup has succeeded for two intervals, although the log is being added to one.
fn overdue(service: &Service) -> Option<String> {
    let status = service.replicas.catalog.read().backup_status().clone();
    let every_us = u64::from(service.backup.config.interval_hours) * 3_600_000_000;
    let due_us = status.last.map_or(0, |last| last.started_at.0.saturating_add(2 * every_us));
    status.failed.filter(|failed| failed.ended_at.0 >= due_us).map(|failed| failed.failure)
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
