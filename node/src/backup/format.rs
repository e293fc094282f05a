//! The content of backup objects, as protobuf.

use std::collections::BTreeMap;

use boxoffice_raft::time::stamp::{Stamp, is_ahead};
use prost::Message;

/// The format that is written. Raise it when an object gets a layout that older builds cannot read,
/// and keep reading the old layout.
pub const VERSION: u32 = 9;
/// The oldest format that is read: that of the first release.
pub const OLDEST_VERSION: u32 = 9;

/// The start of a backup: the cluster and its snapshots.
#[derive(Clone, PartialEq, Message)]
pub struct Manifest {
    /// [`VERSION`].
    #[prost(uint32, tag = "1")]
    pub version: u32,
    #[prost(string, tag = "2")]
    pub backup: String,
    #[prost(string, tag = "3")]
    pub cluster: String,
    /// The incarnation of the cluster.
    #[prost(uint64, tag = "4")]
    pub incarnation: u64,
    #[prost(uint32, tag = "5")]
    pub event_groups: u32,
    #[prost(uint32, tag = "6")]
    pub user_groups: u32,
    /// Start time in microseconds since the Unix epoch.
    #[prost(uint64, tag = "7")]
    pub began_us: u64,
    /// Version of the program that made the backup.
    #[prost(string, tag = "8")]
    pub program: String,
    /// The groups' snapshots, by group.
    #[prost(message, repeated, tag = "9")]
    pub bases: Vec<BaseNote>,
    #[prost(bytes = "vec", tag = "10")]
    pub first_round: Vec<u8>,
    /// The random id of the cluster.
    #[prost(fixed64, tag = "11")]
    pub cluster_id: u64,
    /// Fingerprint of the cluster's secret, 32 bytes.
    #[prost(bytes = "vec", tag = "12")]
    pub secret: Vec<u8>,
    /// Whether an invariant was broken when the backup was made, or could not be checked.
    #[prost(bool, tag = "13")]
    pub is_suspect: bool,
    /// The join lists that were stored before the manifest. Version 0.1.0 lists none.
    #[prost(message, repeated, tag = "14")]
    pub join_lists: Vec<ObjectNote>,
    /// Whether it was made from the data directories of stopped nodes, which may be stale.
    #[prost(bool, tag = "15")]
    pub is_offline: bool,
}

#[derive(Clone, PartialEq, Message)]
pub struct ObjectNote {
    /// Its path in the cluster's folder.
    #[prost(string, tag = "1")]
    pub name: String,
    /// BLAKE3 hash of the object.
    #[prost(bytes = "vec", tag = "2")]
    pub hash: Vec<u8>,
}

/// A group's snapshot.
#[derive(Clone, PartialEq, Message)]
pub struct BaseNote {
    #[prost(uint32, tag = "1")]
    pub group: u32,
    /// The last entry in the snapshot; 0 = the group begins empty, and there is no object.
    #[prost(uint64, tag = "2")]
    pub index: u64,
    /// Time of that entry, in microseconds since the Unix epoch.
    #[prost(uint64, tag = "3")]
    pub at_us: u64,
    /// Digest of the state, 16 bytes, little endian.
    #[prost(bytes = "vec", tag = "4")]
    pub digest: Vec<u8>,
    /// BLAKE3 hash of the object.
    #[prost(bytes = "vec", tag = "5")]
    pub hash: Vec<u8>,
    /// Size of the object.
    #[prost(uint64, tag = "6")]
    pub bytes: u64,
    /// The complete stamp of that entry.
    #[prost(message, optional, tag = "7")]
    pub stamp: Option<Stamp>,
}

/// The end of a backup. It is rewritten after each round. A late write can bring back an older one,
/// so readers also take the rounds that follow it.
#[derive(Clone, PartialEq, Message)]
pub struct Head {
    /// [`VERSION`].
    #[prost(uint32, tag = "1")]
    pub version: u32,
    #[prost(uint64, tag = "2")]
    pub round: u64,
    /// Hash of that round.
    #[prost(bytes = "vec", tag = "3")]
    pub hash: Vec<u8>,
    /// The backup has all entries of all groups stamped up to this time, in microseconds since the
    /// Unix epoch.
    #[prost(uint64, tag = "4")]
    pub until_us: u64,
    /// Size of all objects except images.
    #[prost(uint64, tag = "5")]
    pub bytes: u64,
    /// The last entry of each group that the backup has.
    #[prost(message, repeated, tag = "6")]
    pub ends: Vec<End>,
}

impl Head {
    /// The head after one more round, whose object has these bytes.
    pub fn after(&self, round: &Round, object: &[u8]) -> Self {
        let earlier = self.ends.iter().map(|end| (end.group, end.index));
        let later = round.parts.iter().map(|part| (part.group, part.last));
        let ends: BTreeMap<u32, u64> = earlier.chain(later).collect();
        Self {
            version: VERSION,
            round: round.number,
            hash: blake3::hash(object).as_bytes().to_vec(),
            until_us: self.until_us.max(round.until_us),
            bytes: self.bytes + object.len() as u64,
            ends: ends.into_iter().map(|(group, index)| End { group, index }).collect(),
        }
    }
}

/// Why a check has found a backup damaged.
#[derive(Clone, PartialEq, Message)]
pub struct Damage {
    #[prost(string, tag = "1")]
    pub why: String,
}

/// The last entry of a group.
#[derive(Clone, PartialEq, Message)]
pub struct End {
    #[prost(uint32, tag = "1")]
    pub group: u32,
    #[prost(uint64, tag = "2")]
    pub index: u64,
}

/// The first frame of a round.
#[derive(Clone, PartialEq, Message)]
pub struct Round {
    /// Starts at 0.
    #[prost(uint64, tag = "1")]
    pub number: u64,
    /// Hash of the previous round; empty for the first.
    #[prost(bytes = "vec", tag = "2")]
    pub previous: Vec<u8>,
    /// As in [`Head`].
    #[prost(uint64, tag = "3")]
    pub until_us: u64,
    /// The groups that have entries in this round.
    #[prost(message, repeated, tag = "4")]
    pub parts: Vec<Part>,
    /// Cluster time when the entries were read. An entry with a later stamp was written while
    /// clocks were ahead.
    #[prost(uint64, tag = "5")]
    pub read_us: u64,
}

impl Round {
    /// The time of one of its entries, for comparison with a cut.
    pub fn time_of(&self, stamp: Stamp) -> u64 {
        time_of(stamp, self.until_us, self.read_us)
    }
}

/// The time of an entry that was read at `read_us`, when the log was complete up to `until_us`. An
/// entry that was stamped ahead of time counts as `until_us`.
pub fn time_of(stamp: Stamp, until_us: u64, read_us: u64) -> u64 {
    let at_us = stamp.clock_us();
    if is_ahead(at_us, read_us) { until_us } else { at_us }
}

/// The entries of a group in a round.
#[derive(Clone, PartialEq, Message)]
pub struct Part {
    #[prost(uint32, tag = "1")]
    pub group: u32,
    #[prost(uint64, tag = "2")]
    pub first: u64,
    #[prost(uint64, tag = "3")]
    pub last: u64,
    /// Digest of the state after the last entry, 16 bytes, little endian; empty if the node did not
    /// have it any more.
    #[prost(bytes = "vec", tag = "4")]
    pub digest: Vec<u8>,
}

/// The other frames of a round.
#[derive(Clone, PartialEq, Message)]
pub struct Entries {
    #[prost(uint32, tag = "1")]
    pub group: u32,
    /// In order.
    #[prost(message, repeated, tag = "2")]
    pub entries: Vec<Logged>,
}

/// An entry of a group's log.
#[derive(Clone, PartialEq, Message)]
pub struct Logged {
    #[prost(uint64, tag = "1")]
    pub index: u64,
    #[prost(uint64, tag = "2")]
    pub term: u64,
    /// As it is stored in the log.
    #[prost(bytes = "bytes", tag = "3")]
    pub payload: bytes::Bytes,
}

/// Names of objects.
pub mod name {
    use boxoffice_ledger::ids::{BackupId, EventId, MediaHash};

    pub fn manifest(backup: BackupId) -> String {
        format!("{backup}/manifest")
    }

    pub fn head(backup: BackupId) -> String {
        format!("{backup}/head")
    }

    pub fn damage(backup: BackupId) -> String {
        format!("{backup}/damage")
    }

    /// The snapshot of a group.
    pub fn snapshot(backup: BackupId, group: u32) -> String {
        format!("{backup}/g{group}/snapshot")
    }

    pub fn round(backup: BackupId, number: u64) -> String {
        format!("{backup}/round-{number:010}")
    }

    /// The join list of an event's queue.
    pub fn join_list(backup: BackupId, event: EventId) -> String {
        format!("{}/{event}", join_lists(backup))
    }

    /// The folder of a backup's join lists.
    pub fn join_lists(backup: BackupId) -> String {
        format!("{backup}/queue")
    }

    pub fn image(hash: MediaHash) -> String {
        format!("media/{hash}")
    }

    /// The folder of archive files.
    pub const ARCHIVE: &str = "archive";

    pub fn archive_file(id: boxoffice_ledger::ids::ArchiveId) -> String {
        format!("{ARCHIVE}/{id}")
    }
}
