//! Encoding of log entries: one byte for the kind, then a protobuf message. There is no version
//! number: a new layout gets a new kind.

use bytes::{BufMut, Bytes, BytesMut};
use openraft::EntryPayload;
use openraft::impls::EmptyNode;
use prost::Message;

use crate::log;
use crate::proto;
use crate::time::stamp::Stamp;
use crate::types::{Batch, LogId, Membership, RaftEntry, StoredMembership, entry_id, log_id};

/// An entry without content, written by every new leader.
const BLANK: u8 = 1;
const BATCH: u8 = 2;
const MEMBERSHIP: u8 = 3;

/// The bytes are not a valid log entry.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum CodecError {
    #[error("unknown entry kind {0}")]
    Kind(u8),
    #[error("empty entry")]
    Empty,
    #[error("malformed entry: {0}")]
    Body(#[from] prost::DecodeError),
    #[error("malformed membership: {0}")]
    Membership(String),
}

impl From<CodecError> for std::io::Error {
    fn from(error: CodecError) -> Self {
        Self::new(std::io::ErrorKind::InvalidData, error)
    }
}

/// Encodes a batch. Each command is copied once.
pub fn encode_batch(stamp: Stamp, commands: Vec<Bytes>) -> Batch {
    let body = proto::BatchBody { stamp: Some(stamp), commands };
    let mut bytes = BytesMut::with_capacity(1 + body.encoded_len());
    bytes.put_u8(BATCH);
    body.encode(&mut bytes).expect("the buffer grows as needed");
    Batch(bytes.freeze())
}

/// Decodes a batch. The commands share its memory.
pub fn decode_batch(batch: &Batch) -> Result<(Stamp, Vec<Bytes>), CodecError> {
    let body = batch.0.slice(1..);
    let body = proto::BatchBody::decode(body)?;
    Ok((body.stamp.unwrap_or_default(), body.commands))
}

/// The stamp of an encoded entry, if it is a batch. The commands are not decoded.
pub fn stamp_of(payload: &[u8]) -> Option<Stamp> {
    const STAMP_TAG: u8 = 1 << 3 | 2;
    match payload {
        [BATCH, STAMP_TAG, rest @ ..] => Stamp::decode_length_delimited(rest).ok(),
        _ => None,
    }
}

/// Encodes an entry for the log and for peers.
pub fn payload_of(entry: RaftEntry) -> Bytes {
    match entry.payload {
        EntryPayload::Blank => Bytes::from_static(&[BLANK]),
        EntryPayload::Normal(batch) => batch.0,
        EntryPayload::Membership(membership) => {
            let mut bytes = vec![MEMBERSHIP];
            proto::Membership::from(&membership)
                .encode(&mut bytes)
                .expect("a vector grows as needed");
            bytes.into()
        }
    }
}

/// Decodes an entry.
pub fn entry_of(id: LogId, payload: Bytes) -> Result<RaftEntry, CodecError> {
    let payload = match payload.first().copied() {
        Some(BLANK) => EntryPayload::Blank,
        Some(BATCH) => EntryPayload::Normal(Batch(payload)),
        Some(MEMBERSHIP) => {
            EntryPayload::Membership(proto::Membership::decode(payload.slice(1..))?.try_into()?)
        }
        Some(kind) => return Err(CodecError::Kind(kind)),
        None => return Err(CodecError::Empty),
    };
    Ok(RaftEntry { log_id: id, payload })
}

/// From openraft to the log.
pub fn to_log(entry: RaftEntry) -> log::Entry {
    log::Entry { id: entry_id(&entry.log_id), payload: payload_of(entry) }
}

/// From the log to openraft.
pub fn from_log(entry: log::Entry) -> Result<RaftEntry, CodecError> {
    entry_of(log_id(entry.id), entry.payload)
}

/// From openraft to a peer.
pub fn to_peer(entry: RaftEntry) -> proto::Entry {
    let id = entry_id(&entry.log_id);
    proto::Entry { term: id.term, node: id.node, index: id.index, payload: payload_of(entry) }
}

/// From a peer to openraft. The payload is copied, because the log keeps recent entries in memory,
/// and even a small one would keep the whole buffer in which it arrived.
pub fn from_peer(entry: proto::Entry) -> Result<RaftEntry, CodecError> {
    let id = log::EntryId { term: entry.term, node: entry.node, index: entry.index };
    entry_of(log_id(id), Bytes::copy_from_slice(&entry.payload))
}

impl From<&Membership> for proto::Membership {
    fn from(membership: &Membership) -> Self {
        let sets = membership.get_joint_config().iter();
        Self {
            voters: sets
                .map(|set| proto::NodeSet { nodes: set.iter().copied().collect() })
                .collect(),
            nodes: membership.nodes().map(|(node, _)| *node).collect(),
        }
    }
}

impl TryFrom<proto::Membership> for Membership {
    type Error = CodecError;

    fn try_from(membership: proto::Membership) -> Result<Self, CodecError> {
        if membership.voters.is_empty() {
            return Ok(Self::default());
        }
        let voters =
            membership.voters.into_iter().map(|set| set.nodes.into_iter().collect()).collect();
        let nodes = membership.nodes.into_iter().map(|node| (node, EmptyNode::new()));
        Self::new(voters, nodes.collect::<std::collections::BTreeMap<_, _>>())
            .map_err(|error| CodecError::Membership(error.to_string()))
    }
}

/// A membership and the id of the entry that contains it.
pub fn stored_membership(
    membership: Option<proto::Membership>,
    at: Option<proto::LogId>,
) -> Result<StoredMembership, CodecError> {
    Ok(StoredMembership::new(at.map(LogId::from), membership.unwrap_or_default().try_into()?))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    fn id(index: u64) -> LogId {
        log_id(log::EntryId { term: 3, node: 2, index })
    }

    #[test]
    fn a_batch_survives_the_encoding_for_log_and_peers() {
        let commands = vec![Bytes::from_static(b"one"), Bytes::new(), Bytes::from_static(b"three")];
        let stamp = Stamp {
            at_us: 1_700_000_000_000_001,
            steady_us: 1_700_000_000_000_000,
            resets: 1,
            clock_us: 1_690_000_000_000_000,
        };
        let batch = encode_batch(stamp, commands.clone());
        assert_eq!(stamp_of(&batch.0), Some(stamp));
        let entry = RaftEntry { log_id: id(7), payload: EntryPayload::Normal(batch) };
        let wired = from_peer(to_peer(from_log(to_log(entry)).unwrap())).unwrap();
        assert_eq!(wired.log_id, id(7));
        let EntryPayload::Normal(batch) = wired.payload else { panic!("not a batch") };
        assert_eq!(decode_batch(&batch).unwrap(), (stamp, commands));
    }

    #[test]
    fn a_joint_membership_survives() {
        let voters = vec![BTreeSet::from([1, 2, 3]), BTreeSet::from([1, 2])];
        let nodes = [1u64, 2, 3, 4].map(|node| (node, EmptyNode::new()));
        let membership = Membership::new(voters, std::collections::BTreeMap::from(nodes)).unwrap();
        let entry =
            RaftEntry { log_id: id(9), payload: EntryPayload::Membership(membership.clone()) };
        let back = from_log(to_log(entry)).unwrap();
        let EntryPayload::Membership(found) = back.payload else { panic!("not a membership") };
        assert_eq!(found, membership);
    }

    #[test]
    fn a_batch_is_read_as_it_was_written() {
        let stamp = Stamp { at_us: 0x0708, steady_us: 0x0102, resets: 0, clock_us: 0 };
        let bytes = encode_batch(stamp, vec![Bytes::from_static(b"hi"), Bytes::new()]).0;
        let entry = entry_of(id(1), bytes.clone()).unwrap();
        let EntryPayload::Normal(batch) = entry.payload else { panic!("not a batch") };
        assert_eq!(
            decode_batch(&batch).unwrap(),
            (stamp, vec![Bytes::from_static(b"hi"), Bytes::new()])
        );
        assert_eq!(stamp_of(&bytes), Some(stamp));
    }

    #[test]
    fn foreign_bytes_are_refused() {
        assert_eq!(entry_of(id(1), Bytes::new()).err(), Some(CodecError::Empty));
        assert_eq!(entry_of(id(1), Bytes::from_static(&[99, 1])).err(), Some(CodecError::Kind(99)));
        assert!(entry_of(id(1), Bytes::from_static(&[MEMBERSHIP, 0xff])).is_err());
        assert!(decode_batch(&Batch(Bytes::from_static(&[BATCH, 0xff]))).is_err());
    }

    #[test]
    fn an_entry_does_not_keep_the_buffer_in_which_it_arrived() {
        let buffer = Bytes::from(vec![BATCH; 8192]);
        let sent = proto::Entry { term: 1, node: 1, index: 1, payload: buffer.slice(..10) };
        let entry = from_peer(sent).unwrap();
        assert!(buffer.is_unique());
        assert_eq!(payload_of(entry), buffer.slice(..10));
    }
}
