//! Keeps this node's archive files complete: fetches those that are missing, and verifies each one
//! once a month. Runs on every node.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_ledger::ids::ArchiveId;
use boxoffice_ledger::seats::{ListedFile, Stubs};

use crate::process::blocking::blocking;
use crate::service::Service;

/// The pause between two passes over all files.
const EVERY: Duration = Duration::from_secs(10);
/// A pass looks for this many files at a time, and for at most a thousand per second.
const FILES_AT_ONCE: usize = 500;
const PAUSE_PER_FILE: Duration = Duration::from_millis(1);
/// Each file is verified in one of these hours. Its name decides in which, so restarts do not delay
/// that.
const HOURS: u64 = 30 * 24;

pub async fn run(service: Arc<Service>) {
    let mut verified_hour = None;
    loop {
        tokio::time::sleep(EVERY).await;
        let hour = service.clock().as_millis() / 3_600_000;
        let since = verified_hour.replace(hour).unwrap_or(hour.saturating_sub(1));
        let all = service.all_stubs();
        for listed in service.missing_files() {
            // A failure is logged, and the file stays on the list.
            let _ = service.archive_file(listed).await;
        }
        for stubs in &all {
            for files in stubs.files().collect::<Vec<_>>().chunks(FILES_AT_ONCE) {
                check(&service, files.to_vec(), move |id| is_due(id, since, hour)).await;
                tokio::time::sleep(PAUSE_PER_FILE * files.len() as u32).await;
                service.archive.files.forget_unused();
            }
        }
        remove_join_lists(&service, &all).await;
    }
}

/// Looks for these files, verifies those that are due, and fetches those that have gone missing.
async fn check(
    service: &Service,
    files: Vec<ListedFile>,
    is_due: impl Fn(ArchiveId) -> bool + Send + 'static,
) {
    let here = service.archive.files.files.clone();
    let is_here = move |id| if is_due(id) { here.read(id).is_some() } else { here.has(id) };
    let lacking = blocking(move || {
        Ok(files.into_iter().filter(|listed| !is_here(listed.id)).collect::<Vec<_>>())
    })
    .await;
    for listed in lacking.unwrap_or_default() {
        if !service.archive.files.missing.lock().contains_key(&listed.id) {
            let _ = service.archive_file(listed).await;
        }
    }
}

/// Whether the hour of a file is after `since`, up to `until`. Both are hours since the Unix epoch.
fn is_due(id: ArchiveId, since: u64, until: u64) -> bool {
    let own = u64::from(u16::from_be_bytes([id.0[2], id.0[3]]));
    (since + 1..=until).take(HOURS as usize).any(|hour| hour % HOURS == own % HOURS)
}

/// Deletes the join lists that had not been deleted when their events were archived.
async fn remove_join_lists(service: &Service, all: &[Stubs]) {
    let had_queue =
        all.iter().flat_map(Stubs::all).filter(|stub| stub.is_archived && stub.has_queue);
    let events: Vec<_> =
        had_queue.map(|stub| stub.event).filter(|event| service.may_delete_list(*event)).collect();
    let lists = Arc::clone(service.lists());
    if let Err(error) =
        blocking(move || events.into_iter().try_for_each(|event| lists.remove(event))).await
    {
        tracing::warn!(%error, "failed to delete the join list of an archived event");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_file_is_verified_once_a_month_however_the_passes_fall() {
        for (byte, step) in [(0, 1), (77, 5), (255, 720)] {
            let due = (480_000..480_000 + HOURS)
                .step_by(step)
                .filter(|since| is_due(ArchiveId([byte; 24]), *since, since + step as u64));
            assert_eq!(due.count(), 1);
        }
        assert!(
            !is_due(ArchiveId([0; 24]), 720, 720) && !is_due(ArchiveId([0; 24]), 9_000, 720),
            "no hour has passed"
        );
    }
}
