//! Archive files in backups. Each is stored once, under its name, for all backups of a cluster.
//! They are never deleted. All backups depend on that one copy, so each full backup verifies it.
//!
//! A file is copied before the log entry that lists it, and so are the files that an event had
//! earlier. So a restore to any time finds the file that was the newest then.

use std::collections::HashSet;

use anyhow::ensure;
use boxoffice_ledger::ids::{ArchiveId, EventId};
use boxoffice_ledger::seats::ListedFile;
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};

use super::format::name;
use super::media::{get_file, put_file};
use super::target::Target;
use crate::archive::files::is_file;

/// A bucket takes tens of milliseconds for a read.
const READS_AT_ONCE: usize = 16;

/// Reads a file; `None` when it is not available.
pub type Get<'a> = &'a (dyn Fn(ListedFile) -> BoxFuture<'a, Option<Bytes>> + Send + Sync);

/// The files that a target has.
#[derive(Default)]
pub struct StoredFiles(Option<HashSet<ArchiveId>>);

impl StoredFiles {
    /// Reads all files of a target, and counts only the intact ones. So [`StoredFiles::add`]
    /// replaces the others.
    ///
    /// # Errors
    /// When the target cannot be listed.
    pub async fn intact(target: &Target) -> anyhow::Result<Self> {
        let mut intact = HashSet::new();
        for ids in stored_ids(target).await?.chunks(READS_AT_ONCE) {
            let files = join_all(ids.iter().map(|id| read(target, *id)).collect::<Vec<_>>()).await;
            for (id, file) in ids.iter().zip(files) {
                match file {
                    Ok(file) => intact.extend(file.map(|_| *id)),
                    Err(error) => {
                        tracing::warn!("an archive file in the backup will be replaced: {error:#}")
                    }
                }
            }
        }
        Ok(Self(Some(intact)))
    }

    /// Whether the target had this file when it was last listed or written.
    pub fn has(&self, id: ArchiveId) -> bool {
        self.0.as_ref().is_some_and(|stored| stored.contains(&id))
    }

    /// Adds the files that the target does not have yet. Returns those that were not available; the
    /// next call tries them again.
    ///
    /// # Errors
    /// When the target cannot be read or written.
    pub async fn add(
        &mut self,
        target: &Target,
        files: &mut (dyn Iterator<Item = ListedFile> + Send),
        get: Get<'_>,
    ) -> anyhow::Result<Vec<ListedFile>> {
        let stored = match &mut self.0 {
            Some(stored) => stored,
            unknown => unknown.insert(stored_ids(target).await?.into_iter().collect()),
        };
        let new = files.filter(|listed| !stored.contains(&listed.id)).collect::<Vec<_>>();
        let mut missing = Vec::new();
        for listed in new {
            if boxoffice_raft::testing::planted::has("backup-newest-file-only") && !listed.is_needed
            {
                continue;
            }
            match get(listed).await {
                Some(file) => {
                    put_file(target, &name::archive_file(listed.id), &file).await?;
                    stored.insert(listed.id);
                }
                None => missing.push(listed),
            }
        }
        Ok(missing)
    }
}

async fn stored_ids(target: &Target) -> anyhow::Result<Vec<ArchiveId>> {
    Ok(target.names_in(name::ARCHIVE).await?.iter().filter_map(|name| name.parse().ok()).collect())
}

/// Reads a file; `None` when the target does not have it.
///
/// # Errors
/// When it is damaged.
pub async fn read(target: &Target, id: ArchiveId) -> anyhow::Result<Option<Bytes>> {
    let place = name::archive_file(id);
    let file = get_file(target, &place).await?;
    ensure!(
        file.as_ref().is_none_or(|file| is_file(id, file)),
        "{place} is damaged: its content does not match its name"
    );
    Ok(file)
}

/// Checks that the target has an intact file of every archived event. Reports the reasons to
/// `report`.
///
/// # Errors
/// The events whose orders could not be read after a restore.
pub async fn check(
    target: &Target,
    files: &[ListedFile],
    report: &mut dyn FnMut(String),
) -> anyhow::Result<()> {
    let mut lacking: Vec<EventId> = Vec::new();
    for listed in files.iter().filter(|listed| listed.is_needed) {
        match read(target, listed.id).await {
            Ok(Some(_)) => continue,
            Ok(None) => report(format!("{} of {} is not in the backup", listed.id, listed.event)),
            Err(error) => report(format!("{error:#}")),
        }
        lacking.push(listed.event);
    }

    let names: Vec<String> = lacking.iter().map(ToString::to_string).collect();
    ensure!(
        names.is_empty(),
        "the backup lacks the orders of these archived events: {}",
        names.join(", ")
    );
    Ok(())
}
