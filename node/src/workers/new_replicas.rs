//! Copies all archive files to a node that joins, before it may vote. So every voter has had every file, however often nodes are replaced.
//!
//! The node is a learner of all groups by then. A `Fence` in each event group separates the files: those that are listed before it are
//! copied here, and those after it were written with the node among the replicas.

use std::collections::BTreeMap;
use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_ledger::command::{ArchiveCommand, SeatCommand};
use boxoffice_ledger::seats::{ListedFile, SeatLedger, Stubs};
use futures::{StreamExt, stream};

use super::{context, write};
use crate::archive::Unreadable;
use crate::service::Service;

/// Files per call, so that other changes of the members get their turn.
const FILES_PER_CALL: usize = 256;
const AT_ONCE: usize = 8;
/// How long a node may take to fetch and store a file.
const TIMEOUT: Duration = Duration::from_secs(30);

/// The files that each joining node still needs. A new leader starts over; a node does not fetch what it has.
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
            None => fence(service).await?,
        };
        #[cfg(feature = "crash-points")]
        left.retain(|_| !boxoffice_raft::planted::has("votes-without-archive"));
        let mut next = left.split_off(left.len().saturating_sub(FILES_PER_CALL));
        {
            let mut copies = stream::iter(next.clone()).map(|listed| copy(service, node, listed)).buffered(AT_ONCE);
            // After a failure, the others would probably wait for the same timeout.
            let mut copied = 0;
            while copies.next().await == Some(true) {
                copied += 1;
            }
            left.extend(next.drain(copied..));
        }
        let count = left.len();
        self.0.insert(node, left);
        if count == 0 { Ok(()) } else { Err(format!("{node} is receiving archive files, {count} are left")) }
    }
}

/// Returns the files that were listed up to the fences.
async fn fence(service: &Service) -> Result<Vec<ListedFile>, String> {
    for &group in service.events.keys() {
        let no_quorum = |_| format!("{group} has no quorum");
        write::<SeatLedger>(service, group, &SeatCommand::Archive(ArchiveCommand::Fence)).await.map_err(no_quorum)?;
        service.barrier(context(), group).await.map_err(no_quorum)?;
    }
    Ok(service.all_stubs().iter().flat_map(Stubs::files).collect())
}

/// Whether there is nothing left to do for a file.
async fn copy(service: &Service, node: NodeId, listed: ListedFile) -> bool {
    match service.archive_file(listed).await {
        Ok(_) => service.archive.copy_to(node, listed.id, TIMEOUT).await,
        // No node takes this file with it when it leaves.
        Err(Unreadable::Lost) => true,
        Err(Unreadable::NoResponse) => false,
    }
}
