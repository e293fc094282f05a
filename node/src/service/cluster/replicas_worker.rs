//! Watches this node's replicas: rereads their files once a day, collects the damage that any read
//! has found, and drops the cached pages of a group that halts. Runs on every node.

use std::sync::Arc;
use std::time::Duration;

use crate::backup::target::{Throttle, run_in_background};
use crate::cluster::certificates::Certificates;
use crate::cluster::damage::Schedule;
use crate::problems::Kind;
use crate::process::{secret, settings};
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker};

/// Wall time between two passes, in microseconds.
const EVERY_US: u64 = 24 * 3_600_000_000;
/// The rate of a pass, which is enough for 690 GiB a day.
const MIB_PER_SECOND: u32 = 8;

pub async fn run(service: Arc<Service>) {
    tokio::join!(watch(&service), scrub_daily(&service), check_keys_daily(&service));
}

async fn watch(service: &Service) {
    let mut halted = Vec::new();
    loop {
        tokio::time::sleep(PAUSE).await;
        let paths = service.raft.take_damaged_files();
        let files = paths.iter().map(|path| path.display().to_string());
        let files = files
            .chain(service.past_events.files.take_damaged())
            .chain(service.images.take_damaged());
        service.cluster.damage.lock().record(files, service.clock());

        let now: Vec<_> = service.counts.all().filter(|group| service.is_halted(*group)).collect();
        if std::mem::replace(&mut halted, now) != halted {
            service.feed.outdate_pages();
        }
    }
}

async fn scrub_daily(service: &Service) {
    let work = || async move {
        scrub(service).await.map_err(Failed::fault)?;
        tracing::info!("files verified");
        Ok(())
    };
    daily(service, "the check of the files", work).await;
}

/// Only the operator can replace keys and certificates, so the check fails until then.
async fn check_keys_daily(service: &Arc<Service>) {
    let work = || async move {
        let service = Arc::clone(service);
        let checked = run_in_background(move || check_keys(&service)).map_err(Failed::fault)?;
        let checked = checked.await.map_err(Failed::fault)?;
        checked.map_err(|error| Failed::fault(error).reported_as(Some(Kind::DamagedFile)))
    };
    daily(service, "the check of the keys for the next start", work).await;
}

async fn daily<F>(service: &Service, id: &str, work: impl Fn() -> F)
where
    F: Future<Output = Result<(), Failed>>,
{
    let mut schedule = Schedule::new(service.clock(), EVERY_US);
    let mut has_failed = false;
    loop {
        tokio::time::sleep(PAUSE).await;
        if schedule.take_due(service.clock()) || has_failed {
            has_failed = service.run_item(Worker::Replicas, id, work()).await.is_err();
        }
    }
}

/// Reads the files that the settings name. Blocks.
fn check_keys(service: &Service) -> anyhow::Result<()> {
    let config = &service.cluster.config;
    anyhow::ensure!(
        secret::read(&config.secret_file).is_ok_and(|secret| service.backup.has_secret(&secret)),
        "{} is missing, unreadable or changed: copy it from another node or from your own copy",
        config.secret_file.display()
    );
    let errors = settings::file_errors(config);
    anyhow::ensure!(errors.is_empty(), "{}", errors.join("; "));
    config.backup.key_file.as_deref().map(secret::read).transpose()?;
    Certificates::open(config).map(drop)
}

async fn scrub(service: &Service) -> anyhow::Result<()> {
    let raft = Arc::clone(&service.raft);
    run_in_background(move || {
        let mut pace = Throttle::new(MIB_PER_SECOND);
        raft.scrub(&mut |bytes| {
            // A log has millions of small frames, and each sleep costs more than one of them.
            let pause = pace.throttle(bytes);
            if pause > Duration::from_millis(10) {
                std::thread::sleep(pause);
            }
        });
    })?
    .await?;

    let mut pace = Throttle::new(MIB_PER_SECOND);
    for stubs in service.all_stubs() {
        for listed in stubs.files().collect::<Vec<_>>() {
            // This fetches a damaged file from another node.
            let bytes = service.archive_file(listed).await.map_or(0, |file| file.len());
            tokio::time::sleep(pace.throttle(bytes)).await;
        }
    }
    for image in service.images.list().await {
        tokio::time::sleep(pace.throttle(service.images.scrub(image).await)).await;
    }
    Ok(())
}
