//! The archive as operators see it: its status, its metrics, and the commands of
//! `boxoffice archive`.

use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    ArchiveAdmin, ArchiveCheck, ArchiveStatus, ArchivedEvent, BackendResult, Context, Failure,
    Metric, MissingFile, Revision, Written,
};
use boxoffice_api::wire::Text;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::seats::{ListedFile, Stub, Stubs};
use boxoffice_macros::async_trait;
use futures::future::try_join_all;

use crate::backup;
use crate::service::Service;
use crate::service::base::writes::unconfirmed;

/// The most events in each list of the status.
const LISTED_MAX: usize = 100;
/// A check of the files returns a page after this long.
const PAGE_TIME: Duration = Duration::from_secs(1);

#[async_trait]
impl ArchiveAdmin for Service {
    async fn archive_status(&self, cx: Context) -> BackendResult<ArchiveStatus> {
        let groups = try_join_all(
            self.counts.event_groups().map(|group| self.ask(cx, group).archive_counts()),
        )
        .await?;
        let missing = self.missing_files();
        Ok(ArchiveStatus {
            node: self.node.0,
            after_days: self.archive.after_days,
            in_memory: groups.iter().map(|group| group.value.in_memory).sum(),
            archived: groups.iter().map(|group| group.value.archived).sum(),
            files: groups.iter().map(|group| group.value.files).sum(),
            due: groups
                .iter()
                .flat_map(|group| &group.value.due)
                .copied()
                .take(LISTED_MAX)
                .map(Text)
                .collect(),
            recalling: groups
                .iter()
                .flat_map(|group| &group.value.recalling)
                .copied()
                .take(LISTED_MAX)
                .map(Text)
                .collect(),
            missing_count: missing.len(),
            missing: missing.into_iter().take(LISTED_MAX).map(missing_file).collect(),
            cache_bytes: self.past_events.orders.bytes.load(Relaxed),
        })
    }

    async fn archive_now(
        &self,
        cx: Context,
        event: EventId,
    ) -> BackendResult<Written<ArchivedEvent>> {
        let revision = self.archive_event(cx, event).await?;
        self.archived_event(cx, event, revision).await
    }

    async fn recall_now(
        &self,
        cx: Context,
        event: EventId,
    ) -> BackendResult<Written<ArchivedEvent>> {
        let revision = self.recall(cx, event).await?;
        self.archived_event(cx, event, revision).await
    }

    async fn check_archive(
        &self,
        repair: bool,
        after: Option<EventId>,
    ) -> BackendResult<ArchiveCheck> {
        let all = self.all_stubs();
        let begun = Instant::now();
        // The order of `all_stubs`.
        let place = |event: EventId| (self.event_group(event), event.slot(), event);
        let rest = all
            .iter()
            .flat_map(Stubs::all)
            .filter(|stub| after.is_none_or(|after| place(stub.event) > place(after)));
        let mut check = ArchiveCheck { node: self.node.0, ..ArchiveCheck::default() };
        for stub in rest.collect::<Vec<&Stub>>() {
            for listed in stub.files().collect::<Vec<_>>() {
                check.files += 1;
                if self.past_events.verify(listed).await {
                    continue;
                }
                if repair && self.repair(listed).await {
                    check.repaired += 1;
                } else {
                    check.missing.push(missing_file(listed));
                }
            }
            if begun.elapsed() > PAGE_TIME {
                check.next_cursor = Some(Text(stub.event));
                break;
            }
        }
        Ok(check)
    }
}

impl Service {
    /// A copy of the stubs of each event group that this node has.
    pub fn all_stubs(&self) -> Vec<Stubs> {
        self.replicas.events.values().map(|seats| seats.read().stubs().clone()).collect()
    }

    /// Reads a listed file, and fetches it from another replica of its group if this node lacks it.
    pub async fn archive_file(
        &self,
        listed: ListedFile,
    ) -> Result<bytes::Bytes, crate::archive::Unreadable> {
        self.past_events.read(listed, &self.other_replicas(self.event_group(listed.event))).await
    }

    /// The files that this node is known to lack.
    pub fn missing_files(&self) -> Vec<ListedFile> {
        let missing = self.past_events.missing.lock().clone();
        let listed = |(id, event)| {
            self.seats(event)
                .ok()?
                .read()
                .stubs()
                .get(event)?
                .files()
                .find(|listed| listed.id == id)
        };
        missing.into_iter().filter_map(listed).collect()
    }

    /// Gets a file from another replica, or else from this node's backups. Returns whether this
    /// node has it now.
    async fn repair(&self, listed: ListedFile) -> bool {
        if self.archive_file(listed).await.is_err()
            && let Err(error) = self.copy_from_backup(listed).await
        {
            tracing::warn!(
                file = %listed.id,
                "failed to take an archive file from the backups: {error:#}"
            );
        }
        self.past_events.verify(listed).await
    }

    async fn copy_from_backup(&self, listed: ListedFile) -> anyhow::Result<()> {
        let location = self.backup.location().await?;
        // A file is named by its hash, so it may also come from the cluster that this one was
        // restored from.
        for cluster in location.clusters().await? {
            if let Ok(Some(file)) = backup::archive::read(&location.open(cluster)?, listed.id).await
            {
                return Ok(self.past_events.store(listed.id, file).await?);
            }
        }
        anyhow::bail!("{} has no intact copy", location.name())
    }

    async fn archived_event(
        &self,
        cx: Context,
        event: EventId,
        revision: Revision,
    ) -> BackendResult<Written<ArchivedEvent>> {
        self.barrier(cx, self.event_group(event)).await.map_err(unconfirmed)?;
        let ledger = self.seats(event)?.read();
        if !ledger.has_event(event) {
            return Err(Failure::NotFound("event"));
        }
        let file = ledger.stubs().archived(event).map(|stub| stub.file.id.to_string());
        Ok(Written {
            value: ArchivedEvent { event: Text(event), archived: file.is_some(), file },
            revision,
            replayed: false,
        })
    }

    pub fn of_archive(&self) -> Vec<Metric> {
        let counters = &self.past_events.counters;
        let cache = &self.past_events.orders;
        let missing = self.missing_files().into_iter().filter(|listed| listed.is_needed).count();
        vec![
            Metric::gauge(
                "archive_events",
                "Events that are archived",
                archived_count(&self.all_stubs()) as f64,
            ),
            Metric::gauge(
                "archive_files_missing",
                "Archived events whose file this node lacks, or has damaged",
                missing as f64,
            ),
            Metric::counter(
                "archive_files_repaired",
                "Archive files that this node fetched again",
                counters.repairs.load(Relaxed),
            ),
            Metric::counter(
                "archive_loads",
                "Archived events that this node loaded from their files",
                counters.loads.load(Relaxed),
            ),
            Metric::counter(
                "archive_failures",
                "Failures to archive, recall or decode an event",
                counters.failures.load(Relaxed),
            ),
            Metric::gauge(
                "archive_cache_bytes",
                "Size of the cache of past orders on disk",
                cache.bytes.load(Relaxed) as f64,
            ),
            Metric::counter(
                "archive_cache_resets",
                "Deletions of that cache, because it was full or failed",
                cache.resets.load(Relaxed),
            ),
        ]
    }
}

fn archived_count(stubs: &[Stubs]) -> usize {
    stubs.iter().flat_map(Stubs::all).filter(|stub| stub.is_archived).count()
}

fn missing_file(listed: ListedFile) -> MissingFile {
    MissingFile { event: Text(listed.event), file: listed.id.to_string(), needed: listed.is_needed }
}
