//! One table of remembered replies: a queue, oldest first, in segments of records and encoded
//! replies. Old replies are freed by whole segments, and a clone shares all segments. Lookup by id
//! is done by the index in the parent module.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::ids::{Request, RequestId, Slot};
use crate::time::Steady;

/// Replies per segment.
const SEGMENT: u64 = 256;

/// The metadata of a reply.
#[derive(Clone, Copy, Debug)]
pub(super) struct Record {
    /// The request's id in two halves. As one `u128` it would need an alignment that costs 8 bytes
    /// per record.
    id: [u64; 2],
    fingerprint: u64,
    pub(super) at: Steady,
    /// The end of the reply in the segment's bytes. It starts at the end of the previous one.
    end: u32,
    pub(super) slot: Slot,
}

/// The memory size of a record without its reply. A constant, because all replicas must delete the
/// same replies.
pub(super) const RECORD_BYTES: u64 = 40;

const _: () = assert!(size_of::<Record>() as u64 == RECORD_BYTES);

impl Record {
    pub(super) fn request(&self) -> Request {
        Request {
            id: RequestId(u128::from(self.id[0]) << 64 | u128::from(self.id[1])),
            fingerprint: self.fingerprint,
        }
    }
}

#[derive(Clone, Debug)]
struct Segment {
    records: Vec<Record>,
    bytes: Vec<u8>,
}

impl Segment {
    fn get(&self, position: usize) -> Option<(&Record, &[u8])> {
        let record = self.records.get(position)?;
        let start = position.checked_sub(1).map_or(0, |before| self.records[before].end);
        Some((record, self.bytes.get(start as usize..record.end as usize)?))
    }
}

#[derive(Clone, Debug)]
pub(super) struct Table {
    /// Holds the positions `first..next`. Segment `i` starts at position
    /// `(first / SEGMENT + i) * SEGMENT`.
    segments: VecDeque<Arc<Segment>>,
    first: u64,
    next: u64,
    /// The size of all records and their replies.
    bytes: u64,
    /// The expected size of a reply, for which memory is reserved.
    reply_bytes: usize,
}

impl Table {
    /// Creates an empty table for replies of about this size.
    pub(super) fn new(reply_bytes: usize) -> Self {
        Self { segments: VecDeque::new(), first: 0, next: 0, bytes: 0, reply_bytes }
    }

    pub(super) fn len(&self) -> u64 {
        self.next - self.first
    }

    pub(super) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// The positions of all replies, oldest first.
    pub(super) fn positions(&self) -> core::ops::Range<u64> {
        self.first..self.next
    }

    pub(super) fn get(&self, position: u64) -> Option<(&Record, &[u8])> {
        if position < self.first {
            return None;
        }
        let segment = self.segments.get((position / SEGMENT - self.first / SEGMENT) as usize)?;
        segment.get((position % SEGMENT) as usize)
    }

    pub(super) fn oldest(&self) -> Option<(&Record, &[u8])> {
        self.get(self.first)
    }

    /// Appends a reply. `write` appends its encoding.
    pub(super) fn push(
        &mut self,
        request: Request,
        slot: Slot,
        at: Steady,
        write: impl FnOnce(&mut Vec<u8>),
    ) -> (&Record, &[u8]) {
        if self.next.is_multiple_of(SEGMENT) || self.segments.is_empty() {
            let bytes = Vec::with_capacity(self.reply_bytes * SEGMENT as usize);
            self.segments.push_back(Arc::new(Segment {
                records: Vec::with_capacity(SEGMENT as usize),
                bytes,
            }));
        }

        let last = self.segments.len() - 1;
        let segment = Arc::make_mut(&mut self.segments[last]);
        let start = segment.bytes.len();
        write(&mut segment.bytes);
        let id = [(request.id.0 >> 64) as u64, request.id.0 as u64];
        segment.records.push(Record {
            id,
            fingerprint: request.fingerprint,
            at,
            end: segment.bytes.len() as u32,
            slot,
        });
        self.next += 1;
        if self.next.is_multiple_of(SEGMENT) {
            segment.bytes.shrink_to_fit();
        }
        self.bytes += RECORD_BYTES + (segment.bytes.len() - start) as u64;
        (&segment.records[segment.records.len() - 1], &segment.bytes[start..])
    }

    /// Deletes the oldest reply.
    pub(super) fn pop(&mut self) {
        let Some(reply) = self.oldest().map(|(_, reply)| reply.len() as u64) else { return };
        self.bytes -= RECORD_BYTES + reply;
        self.first += 1;
        if self.first.is_multiple_of(SEGMENT) {
            self.segments.pop_front();
        }
    }
}
