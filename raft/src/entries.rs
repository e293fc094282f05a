//! Log entries for readers outside the group, decoded as far as this crate knows their format.

use bytes::Bytes;
use openraft::EntryPayload;

use crate::codec;
use crate::log::{Entry, LogError};
use crate::time::stamp::Stamp;

/// Maximum size of the entries that one call reads, in bytes, unless the first entry is larger.
pub const READ_BYTES_MAX: usize = 4 << 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogEntry {
    pub index: u64,
    /// Term of the leader that created the entry.
    pub term: u64,
    /// Node number of that leader.
    pub node: u64,
    pub content: Content,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// The first entry of a new leader.
    Blank,
    /// The members of the group from this entry on.
    Membership {
        /// One set of voters, or two during a joint membership change.
        voters: Vec<Vec<u64>>,
        /// All members, including learners.
        nodes: Vec<u64>,
    },
    /// Commands that share one stamp.
    Batch {
        /// As the leader wrote it. The batch is applied with [`Stamp::after`] the stamp of the
        /// previous one.
        stamp: Stamp,
        /// Opaque to this crate.
        commands: Vec<Bytes>,
    },
}

/// Why entries cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum EntriesError {
    #[error(transparent)]
    Log(#[from] LogError),
    /// This build does not know the format of the entry.
    #[error("cannot decode entry {index}: {reason}")]
    Unknown { index: u64, reason: String },
}

/// Decodes an entry of the log.
///
/// # Errors
/// If this build does not know its format.
pub(crate) fn decode(entry: Entry) -> Result<LogEntry, EntriesError> {
    let index = entry.id.index;
    let term = entry.id.term;
    let node = entry.id.node;
    let content = content(entry)
        .map_err(|error| EntriesError::Unknown { index, reason: error.to_string() })?;
    Ok(LogEntry { index, term, node, content })
}

fn content(entry: Entry) -> Result<Content, codec::CodecError> {
    Ok(match codec::from_log(entry)?.payload {
        EntryPayload::Blank => Content::Blank,
        EntryPayload::Normal(batch) => {
            let (stamp, commands) = codec::decode_batch(&batch)?;
            Content::Batch { stamp, commands }
        }
        EntryPayload::Membership(membership) => Content::Membership {
            voters: membership
                .get_joint_config()
                .iter()
                .map(|set| set.iter().copied().collect())
                .collect(),
            nodes: membership.nodes().map(|(node, _)| *node).collect(),
        },
    })
}
