//! Copies the archive files of its groups to a node that joins, before it may vote. So every voter
//! has had every file, however often nodes are replaced.
//!
//! The node is a learner of all its groups by then. A `Fence` in each event group separates the
//! files: those that are listed before it are copied here, and those after it were written with the
//! node among the replicas.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{Context, Failure};
use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_ledger::command::{ArchiveCommand, SeatCommand};
use boxoffice_ledger::seats::{ListedFile, SeatLedger};
use futures::{StreamExt, stream};

use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::items::Failed;
use crate::service::base::workers::{context, write};

/// Files per call, so that other changes of the members get their turn.
const FILES_PER_CALL: usize = 256;
const CONCURRENCY: usize = 8;
/// How long an existing replica may take to fetch a file and to let the node store it.
const TIMEOUT: Duration = Duration::from_secs(40);

/// The files that each joining node still needs. A new leader starts over; a node does not fetch
/// what it has.
#[derive(Default)]
pub struct NewReplicas(BTreeMap<NodeId, Vec<ListedFile>>);

impl NewReplicas {
    /// Copies the next files to a node.
    ///
    /// # Errors
    /// What the node still waits for, for people.
    pub async fn copy_files(&mut self, service: &Service, node: NodeId) -> Result<(), String> {
        let mut left = match self.0.remove(&node) {
            Some(left) => left,
            None => fence(service, node).await?,
        };
        left.retain(|_| !boxoffice_raft::testing::planted::has("votes-without-archive"));
        let mut next = left.split_off(left.len().saturating_sub(FILES_PER_CALL));
        {
            let mut copies = stream::iter(next.clone())
                .map(|listed| copy(service, node, listed))
                .buffered(CONCURRENCY);
            // After a failure, the others would probably wait for the same timeout.
            let mut copied = 0;
            while copies.next().await == Some(true) {
                copied += 1;
            }
            left.extend(next.drain(copied..));
        }
        let count = left.len();
        self.0.insert(node, left);
        if count == 0 {
            Ok(())
        } else {
            Err(format!("{node} is receiving archive files, {count} are left"))
        }
    }
}

/// Returns the files that were listed up to the fences.
async fn fence(service: &Service, node: NodeId) -> Result<Vec<ListedFile>, String> {
    let shard = service
        .replicas
        .catalog
        .read()
        .members()
        .get(node.0)
        .map(|member| Shard::from_pair(member.shard));
    let mut files = Vec::new();
    for group in service
        .counts
        .event_groups()
        .filter(|group| shard.is_some_and(|shard| shard.holds(*group)))
        .collect::<Vec<_>>()
    {
        let failed = |failure: Failure| format!("{group}: {}", Failed::from(failure).why);
        write::<SeatLedger>(service, group, &SeatCommand::Archive(ArchiveCommand::Fence))
            .await
            .map_err(failed)?;
        files.extend(
            service
                .ask(linearizable(context()), group)
                .archive_files(0)
                .await
                .map_err(failed)?
                .value,
        );
    }
    Ok(files)
}

/// Whether there is nothing left to do for a file.
async fn copy(service: &Service, node: NodeId, listed: ListedFile) -> bool {
    let cx = Context { deadline: Instant::now() + TIMEOUT, ..context() };
    service.ask_event(cx, listed.event).copy_file(listed, node.0).await.is_ok_and(|done| done.value)
}
