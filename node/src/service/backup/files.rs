//! Copies what the log only refers to into a backup: images, archive files and join lists.

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{Context, Failure};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::{BackupId, EventId, MediaHash};
use boxoffice_ledger::model::queue::unpack;
use boxoffice_ledger::seats::ListedFile;
use futures::FutureExt;

use crate::backup::archive::StoredFiles;
use crate::backup::chain::Cut;
use crate::backup::scrub::Contents;
use crate::backup::target::{Target, is_outage};
use crate::backup::{lists, media};
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::items::Failed;
use crate::service::base::replies::KeptList;
use crate::service::base::wire::blocking_messages;
use crate::service::base::workers::context;

/// Attempts to read a join list, and the pause between them.
const LIST_TRIES: u32 = 5;
const LIST_PAUSE: Duration = Duration::from_secs(5);
/// How long another shard may take to send an archive file.
const FILE_TIME: Duration = Duration::from_secs(60);

/// The files that all backups in a target share. Each is named by its content and is never deleted,
/// so a late write changes nothing.
#[derive(Default)]
pub(super) struct SharedFiles {
    /// The images in the target.
    images: HashSet<MediaHash>,
    /// The archive files in the target.
    pub stored: StoredFiles,
    /// The archive files that each group has listed.
    listed: BTreeMap<GroupId, Vec<ListedFile>>,
}

impl SharedFiles {
    pub fn contents(&self, service: &Service, backup: BackupId) -> Contents {
        let used: HashSet<MediaHash> = images_of_events(service).into_iter().collect();
        let listed = self.listed.values().flatten().map(|file| file.id);
        Contents {
            backup,
            images: used.intersection(&self.images).copied().collect(),
            archive_files: listed.filter(|id| self.stored.has(*id)).collect(),
        }
    }

    /// Cuts the log, and copies the archive files that are listed up to there. A file that no node
    /// can read does not stop the backups of all other events: the alert about it is raised, and it
    /// is copied once it is repaired.
    pub async fn cut(&mut self, service: &Arc<Service>, target: &Target) -> anyhow::Result<Cut> {
        let cut = service.cut_for_backup().await?;
        if boxoffice_raft::testing::planted::has("backup-log-before-files") {
            return Ok(cut);
        }
        self.add_archive_files(service, target).await?;
        Ok(cut)
    }

    async fn add_archive_files(
        &mut self,
        service: &Service,
        target: &Target,
    ) -> anyhow::Result<()> {
        for group in service.counts.event_groups() {
            let known = self.listed.entry(group).or_default();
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
            self.stored.add(target, &mut self.listed.values().flatten().copied(), &get).await?;
        if let Some(first) = missing.iter().find(|listed| listed.is_needed) {
            tracing::warn!(
                missing = missing.len(),
                event = %first.event,
                "archive files missing on this node and in the backup"
            );
        }
        Ok(())
    }

    pub async fn add_images(&mut self, service: &Service, target: &Target) -> anyhow::Result<()> {
        if boxoffice_raft::testing::planted::has("backup-log-before-files") {
            Self::default().add_archive_files(service, target).await?;
        }
        let get = |image| stored_image(service, image).boxed();
        let missing = media::add(target, images_of_events(service), &mut self.images, &get).await?;
        if missing > 0 {
            tracing::warn!(missing, "images of events missing on this node and in the backup");
        }
        Ok(())
    }
}

/// Rereads the images of all events, and replaces those that are missing or damaged.
pub(super) async fn repair_images(service: &Service, target: &Target) -> anyhow::Result<()> {
    let get = |image| stored_image(service, image).boxed();
    media::repair(target, images_of_events(service), &get).await.map(drop)
}

fn images_of_events(service: &Service) -> Vec<MediaHash> {
    let catalog = service.replicas.catalog.read();
    catalog.events().flat_map(|event| event.images.iter().copied()).collect()
}

async fn stored_image(service: &Service, image: MediaHash) -> Option<bytes::Bytes> {
    service.images.stored_file(image).await.ok().flatten()
}

/// Adds the join lists of queues. Later joins are in the log. Returns an event whose list could not
/// be added although people still need it.
pub(super) async fn add_lists(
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
            // The failed write may still arrive, and would then replace a second one.
            if is_outage(&error) {
                return Err(error);
            }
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
