//! Keeps this node's archive files complete: fetches those that are missing, or that a read has
//! found damaged. Runs on every node.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_ledger::seats::{ListedFile, Stubs};

use crate::process::blocking::blocking;
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::Worker;

/// The pause between two passes over all files.
const EVERY: Duration = Duration::from_secs(10);
/// A pass looks for this many files at a time, and for at most a thousand per second.
const FILES_AT_ONCE: usize = 500;
const PAUSE_PER_FILE: Duration = Duration::from_millis(1);

pub async fn run(service: Arc<Service>) {
    loop {
        tokio::time::sleep(EVERY).await;
        let all = service.all_stubs();
        for listed in service.missing_files() {
            fetch(&service, listed).await;
        }
        for stubs in &all {
            for files in stubs.files().collect::<Vec<_>>().chunks(FILES_AT_ONCE) {
                check(&service, files.to_vec()).await;
                tokio::time::sleep(PAUSE_PER_FILE * files.len() as u32).await;
                service.past_events.forget_unused();
            }
        }
        remove_join_lists(&service, &all).await;
    }
}

/// Looks for these files, and fetches those that have gone missing.
async fn check(service: &Service, files: Vec<ListedFile>) {
    let here = service.past_events.files.clone();
    let lacking = blocking(move || {
        Ok(files.into_iter().filter(|listed| !here.has(listed.id)).collect::<Vec<_>>())
    })
    .await;
    for listed in lacking.unwrap_or_default() {
        if !service.past_events.missing.lock().contains_key(&listed.id) {
            fetch(service, listed).await;
        }
    }
}

/// After a failure, the file stays on the list of missing ones.
async fn fetch(service: &Service, listed: ListedFile) {
    let work = async {
        service.archive_file(listed).await.map_err(|why| {
            Failed::outage(format!("no node has sent it ({why:?}): run `boxoffice archive repair`"))
        })
    };
    let _ = service.run_item(Worker::ArchiveFiles, listed.id, work).await;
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
