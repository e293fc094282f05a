//! One attempt at a full backup.

use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::Context;
use boxoffice_ledger::ids::{BackupId, EventId};
use boxoffice_ledger::model::backup::BackupCommand;
use futures::FutureExt;
use tokio::sync::Notify;

use super::files::{SharedFiles, add_lists, repair_images};
use super::tenure::Tenure;
use crate::backup::archive::StoredFiles;
use crate::backup::chain::{self, Chain, PendingBackup, Reading};
use crate::backup::target::Target;
use crate::service::Service;
use crate::service::base::workers::context;

/// How long it may take to check the invariants of a group.
const CHECK_TIME: Duration = Duration::from_secs(600);

/// A backup that lacks only its manifest.
pub(super) struct Prepared {
    pub pending: PendingBackup,
    /// An event whose join list could not be added, although people still need it.
    pub without_list: Option<EventId>,
}

/// Writes all objects of a backup but its manifest, and extends the `previous` one meanwhile.
pub(super) async fn prepare(
    service: &Arc<Service>,
    tenure: Tenure,
    target: &Target,
    backup: BackupId,
    previous: Option<Chain>,
    files: &mut SharedFiles,
) -> anyhow::Result<Prepared> {
    // Keep the whole log until the backup is complete, so that it has the entries after each
    // snapshot.
    service.groups.values().for_each(|group| group.keep_entries_after(Some(0)));
    // While the catalog is halted, no node gives up any of it.
    if service.counts.all().any(|group| !service.has_group(group)) && tenure != Tenure::StandIn {
        let reported = tenure.report(service, &[BackupCommand::Shipped(Vec::new())]).await;
        reported.map_err(|error| anyhow::anyhow!("the catalog has no quorum ({error:?})"))?;
    }

    let cut = service.cut_for_backup().await?;
    let reading = Reading {
        standing: Arc::clone(&service.backup.status),
        mib_per_second: service.backup.config.mib_per_second,
    };
    let about = service.about_backups()?;
    let copied = Notify::new();
    let begin = async {
        let begun = (
            chain::begin(target, &about, backup, &cut, &reading).await?,
            StoredFiles::intact(target).await?,
            is_sound(service).await,
        );
        repair_images(service, target).await?;
        copied.notify_one();
        anyhow::Ok(begun)
    };
    let ((mut pending, intact, is_sound), ()) =
        tokio::try_join!(begin, extend(service, target, previous, files, &copied).map(Ok))?;
    files.stored = intact;
    let without_list = add_lists(service, target, backup).await?;
    pending.fill(target, &files.cut(service, target).await?, is_sound).await?;
    Ok(Prepared { pending, without_list })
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
    files: &mut SharedFiles,
    copied: &Notify,
) {
    let Some(mut chain) = previous else { return };
    let mut is_last = false;
    while !is_last {
        is_last =
            tokio::time::timeout(service.backup.ship_after(), copied.notified()).await.is_ok();
        let added = async { chain.add(target, &files.cut(service, target).await?).await }.await;
        if let Err(error) = added {
            tracing::warn!(
                backup = %chain.backup,
                "failed to extend the previous backup until the next one is complete: {error:#}"
            );
            break;
        }
        service.backup.show_progress(Some(&chain));
    }
}
