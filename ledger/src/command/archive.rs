//! Commands that move an event between memory and the archive. They carry no request id: a repeat
//! changes nothing.

use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use crate::digest::Digest;
use crate::ids::{ArchiveId, EventId};
use crate::model::orders::MonthSum;

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen, strum::VariantNames)]
#[cbor(flat)]
pub enum ArchiveCommand {
    /// Replace a settled event by a stub. Every replica must have synced the file.
    #[n(0)]
    Archive {
        #[n(0)]
        event: EventId,
        #[n(1)]
        file: ArchiveFile,
        /// The digest of the event when the file was written. The command is refused if the event
        /// has changed since.
        #[n(2)]
        digest: Digest,
        /// The number of fences when the replicas were listed. The command is refused after a later
        /// one.
        #[n(3)]
        fences: u64,
        /// See [`Stub::months`](crate::seats::Stub::months). The ledger knows no time zones.
        #[n(4)]
        months: Option<Vec<u32>>,
        /// See [`Stub::sums`](crate::seats::Stub::sums).
        #[n(5)]
        sums: Option<Vec<MonthSum>>,
    },
    /// A piece of the content of an event's newest file. The last piece brings the event back into
    /// memory. Any piece other than the next one is ignored.
    #[n(1)]
    Recall {
        #[n(0)]
        event: EventId,
        #[n(1)]
        file: ArchiveId,
        #[n(2)]
        offset: u32,
        #[cbor(n(3), with = "minicbor::bytes")]
        bytes: Vec<u8>,
    },
    /// The group has a new replica, which lacks the files that are being written. Refuses the
    /// `Archive` commands for them.
    #[n(2)]
    Fence,
}

/// The file of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ArchiveFile {
    #[n(0)]
    pub id: ArchiveId,
    /// The length of its content, before compression.
    #[n(1)]
    pub bytes: u32,
    /// The digest of the event that it contains.
    #[n(2)]
    pub digest: Digest,
}
