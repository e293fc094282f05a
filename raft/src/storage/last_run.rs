//! The file `last-run`: which build has run on a data directory, and the digests that its groups
//! had reached. Another build must reach the same digests when it replays the log.
//!
//! Builds before 0.2.0 neither write nor delete this file. So it names the start that wrote
//! it, and [`LastRun::is_latest`] says whether another one has followed.

use std::io;
use std::path::Path;

use boxoffice_cluster_config::ids::GroupId;
use prost::Message;

use super::identity;
use crate::disk::Disk;
use crate::disk::files::{is_claimed, read_checked, write_checked};

const FILE: &str = "last-run";

#[derive(Clone, PartialEq, Message)]
pub struct LastRun {
    /// The version and commit of the build, for people.
    #[prost(string, tag = "1")]
    pub version: String,
    /// Differs between any two binaries.
    #[prost(string, tag = "2")]
    pub binary: String,
    /// The nonce of the start, as in the identity file.
    #[prost(fixed64, tag = "3")]
    pub nonce: u64,
    #[prost(message, repeated, tag = "4")]
    pub groups: Vec<Reached>,
}

/// The last entry that a group had applied.
#[derive(Clone, PartialEq, Message)]
pub struct Reached {
    #[prost(uint32, tag = "1")]
    pub group: u32,
    #[prost(uint64, tag = "2")]
    pub index: u64,
    /// The digest after that entry: 16 bytes, little endian.
    #[prost(bytes = "vec", tag = "3")]
    pub digest: Vec<u8>,
    /// Whether the group had halted, so that the build could not apply the later entries.
    #[prost(bool, tag = "4")]
    pub is_halted: bool,
}

impl LastRun {
    /// `None` if the file is missing or damaged.
    pub fn read(disk: &dyn Disk, dir: &Path) -> Option<Self> {
        Self::decode(read_checked(disk, &dir.join(FILE)).ok()?.as_slice()).ok()
    }

    /// Replaces the file. It is durable when this returns.
    ///
    /// # Errors
    /// Any I/O error, and `NotFound` if the directory was emptied or its disk is not mounted.
    pub fn write(&self, disk: &dyn Disk, dir: &Path) -> io::Result<()> {
        if !is_claimed(disk, dir) {
            return Err(io::ErrorKind::NotFound.into());
        }
        write_checked(disk, dir, FILE, &self.encode_to_vec())
    }

    /// Whether the directory has not been started since.
    pub fn is_latest(&self, disk: &dyn Disk, dir: &Path) -> bool {
        identity::owner(disk, dir).is_ok_and(|owner| owner.nonce == self.nonce)
    }

    pub fn of_group(&self, group: GroupId) -> Option<&Reached> {
        self.groups.iter().find(|reached| reached.group == group.0)
    }
}
