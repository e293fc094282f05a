//! Backups of the whole cluster: creating, extending, verifying and restoring them.
//!
//! ```text
//! snapshots + log of a node's replicas --> chain (frames -> zstd -> AES-GCM)
//!                                      --> target: a directory or a bucket
//! Each cluster has its own folder there, named by the cluster id, and touches no other:
//!   <id>/manifest          the groups and their snapshots;
//!                          written last: without it there is no backup
//!   <id>/g<n>/snapshot     the state of a group at an index
//!   <id>/round-<number>    the log of all groups since then, in rounds;
//!                          each has the hash of the one before
//!   <id>/queue/<event>     the join list of a queue
//!   <id>/head              the last round, and the time up to which the backup is complete
//!   <id>/damage            what the last check has found, if anything
//!   media/<hash>           images, shared by all backups of the cluster
//!   archive/<file>         the files of archived events, shared likewise
//! target --> replay through the ledgers, up to a time --> verify: invariants, digests
//!                                                     '-> restore: the same snapshot of a group in
//!                                                         the new data directories of its nodes
//! ```
//! A backup does not interrupt the cluster: snapshots are existing files, and the log is read while
//! it is written.

use boxoffice_ledger::model::backup::BackupStatus;
use boxoffice_raft::group::Group;

pub mod archive;
pub mod chain;
pub mod disk;
pub mod format;
pub mod fuzz;
pub mod lists;
pub mod location;
pub mod media;
pub mod reach;
pub mod reading;
pub mod replay;
pub mod restore;
pub mod retention;
pub mod scrub;
pub mod seal;
pub mod status;
pub mod target;

/// Keeps the log entries that the newest backup does not have yet. The catalog knows how far the
/// backup is. Every node does this, so that the next leader of the catalog can continue the backup.
pub fn keep_log<'a>(groups: impl IntoIterator<Item = &'a Group>, backup_status: &BackupStatus) {
    groups
        .into_iter()
        .for_each(|group| group.keep_entries_after(Some(backup_status.shipped(group.id().0))));
}

#[cfg(test)]
mod tests;
