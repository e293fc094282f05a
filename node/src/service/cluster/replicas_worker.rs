//! Watches this node's replicas: rereads their files once a day, collects the damage that any read
//! has found, and drops the cached pages of a group that halts. Runs on every node.
//!
//! The first pass follows soon after the start, so a node that restarts daily misses none.

use std::sync::Arc;
use std::time::Duration;

use crate::backup::target::{Throttle, run_in_background};
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker};

/// Wall time from the start to the first pass, and between two passes, in microseconds.
const FIRST_AFTER_US: u64 = 60_000_000;
const EVERY_US: u64 = 24 * 3_600_000_000;
/// The rate of a pass, which is enough for 690 GiB a day.
const MIB_PER_SECOND: u32 = 8;

pub async fn run(service: Arc<Service>) {
    tokio::join!(watch(&service), scrub_daily(&service));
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

async fn scrub_daily(service: &Arc<Service>) {
    let mut due_us = service.clock().0 + FIRST_AFTER_US;
    loop {
        tokio::time::sleep(PAUSE).await;
        let now_us = service.clock().0;
        // Clocks that were ahead must not delay the next pass.
        due_us = due_us.min(now_us + EVERY_US);
        if now_us < due_us {
            continue;
        }
        let work = async { scrub(service).await.map_err(Failed::fault) };
        if service.run_item(Worker::Replicas, "the check of the files", work).await.is_ok() {
            tracing::info!("files verified");
            due_us = now_us + EVERY_US;
        }
    }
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
