//! The digest of a machine's state: a sum of record hashes that does not depend on their order. It
//! is updated with each record.
//!
//! It serves to compare replicas and does not resist deliberate collisions. Every step is defined
//! on fixed-width integers, so the result is the same on every platform.
//!
//! Digests are part of the data format: snapshots, archive files, backups and log entries contain
//! them, and nodes of different versions compare them. So the hash of an existing record never
//! changes. A new field adds nothing while it is unset, and an enum that is hashed with `as` states
//! the number of each variant.

use alloc::vec::Vec;

use crate::codec;
use crate::cow::fold;
use crate::time::Now;
use minicbor::{CborLen, Decode, Encode};

/// A hash of the whole state of a machine. Equal states have equal digests, whatever their history.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct Digest(#[cbor(n(0), with = "crate::codec::wide")] pub u128);

/// The digest of a changing set of records.
///
/// To change a record, remove its old hash and add its new one. Each kind of record has a separate
/// tag, so that equal fields of different kinds do not cancel out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Accumulator(u128);

impl Accumulator {
    /// Adds a record.
    pub fn add(&mut self, record_hash: u128) {
        self.0 = self.0.wrapping_add(record_hash);
    }

    /// Removes a record.
    pub fn remove(&mut self, record_hash: u128) {
        self.0 = self.0.wrapping_sub(record_hash);
    }

    /// Adds another set of records.
    pub fn merge(&mut self, other: Self) {
        self.add(other.0);
    }

    /// The digest of the current records.
    pub fn digest(&self) -> Digest {
        Digest(self.0)
    }
}

const LEFT: u64 = 0x2d35_8dcc_aa6c_78a5;
const RIGHT: u64 = 0x8bb8_4b93_962e_acc9;
const LAST: u64 = 0x4b33_a62e_d433_d4a3;

/// Most encoded records are smaller.
const USUAL_RECORD_BYTES: usize = 512;

/// Hashes the fields of one record, in order, to 128 bits.
#[derive(Clone, Copy, Debug)]
pub struct RecordHasher {
    left: u64,
    right: u64,
    count: u64,
}

impl RecordHasher {
    /// Starts a record of the kind `tag`. Tags are unique within a machine.
    pub fn new(tag: u32) -> Self {
        let tag = u64::from(tag);
        Self { left: fold(tag ^ LEFT, LAST), right: fold(tag ^ RIGHT, LAST), count: 0 }
    }

    /// Adds an integer.
    pub fn u64(mut self, value: u64) -> Self {
        self.count += 1;
        self.left = fold(self.left ^ value, LEFT).wrapping_add(self.count);
        self.right = fold(self.right ^ value.rotate_left(32), RIGHT) ^ self.left;
        self
    }

    /// Adds the times of an entry.
    pub fn now(self, now: Now) -> Self {
        self.u64(now.at.0).u64(now.clock.0).u64(now.steady.0)
    }

    /// Adds an integer.
    pub fn u32(self, value: u32) -> Self {
        self.u64(u64::from(value))
    }

    /// Adds a 128-bit integer, such as an id.
    pub fn u128(self, value: u128) -> Self {
        self.u64((value >> 64) as u64).u64(value as u64)
    }

    /// Adds an optional number. `None` differs from every number.
    pub fn option(self, value: Option<u64>) -> Self {
        match value {
            None => self.u64(0),
            Some(value) => self.u64(1).u64(value),
        }
    }

    /// Adds a text or other bytes, and their length.
    #[inline]
    pub fn bytes(self, bytes: &[u8]) -> Self {
        let mut hasher = self.u64(bytes.len() as u64);
        let (words, rest) = bytes.as_chunks();
        for word in words {
            hasher = hasher.u64(u64::from_le_bytes(*word));
        }
        if rest.is_empty() {
            return hasher;
        }
        // The last word is padded with zeros.
        hasher.u64(rest.iter().rfold(0, |word: u64, &byte| word << 8 | u64::from(byte)))
    }

    /// Adds a value in its encoded form, so that the digest covers exactly what a snapshot
    /// contains.
    pub(crate) fn record<T: Encode<()>>(self, value: &T) -> Self {
        let mut encoded = Vec::with_capacity(USUAL_RECORD_BYTES);
        codec::write_record(value, &mut encoded);
        self.bytes(&encoded)
    }

    /// The hash of all added fields.
    pub fn finish(self) -> u128 {
        let left = fold(self.left ^ self.count, LAST);
        let right = fold(self.right ^ left, LEFT);
        (u128::from(fold(left ^ RIGHT, right | 1)) << 64) | u128::from(right)
    }
}

/// The hash of a snapshot record of this kind.
pub(crate) fn hash_record<T: Encode<()>>(kind: u8, record: &T) -> u128 {
    RecordHasher::new(kind.into()).record(record).finish()
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::collections::BTreeSet;
    use alloc::vec;
    use alloc::vec::Vec;

    fn hash(tag: u32, values: &[u64]) -> u128 {
        values.iter().fold(RecordHasher::new(tag), |hasher, &value| hasher.u64(value)).finish()
    }

    #[test]
    fn order_of_records_does_not_matter_and_removal_undoes_addition() {
        let a = hash(1, &[1]);
        let b = hash(1, &[2]);
        let c = hash(2, &[1]);
        let mut one = Accumulator::default();
        let mut two = Accumulator::default();
        [a, b, c, b].into_iter().for_each(|record| one.add(record));
        one.remove(b);
        [c, a, b].into_iter().for_each(|record| two.add(record));
        assert_eq!(one.digest(), two.digest());
        two.remove(a);
        assert_ne!(one.digest(), two.digest());
    }

    #[test]
    fn fields_tags_lengths_and_order_within_a_record_matter() {
        let records: Vec<Vec<u64>> = vec![
            vec![],
            vec![0],
            vec![0, 0],
            vec![1, 2],
            vec![2, 1],
            vec![1 << 32, 2],
            vec![1, 2, 0],
            vec![u64::MAX],
            vec![3 << 62],
        ];
        let mut hashes: BTreeSet<u128> =
            records.iter().flat_map(|record| [hash(1, record), hash(2, record)]).collect();
        for text in ["", "\0", "\0\0", "abcdefgh", "abcdefg", "abcdefghi"] {
            hashes.insert(RecordHasher::new(1).bytes(text.as_bytes()).finish());
        }
        hashes.insert(RecordHasher::new(1).option(None).finish());
        hashes.insert(RecordHasher::new(1).option(Some(0)).finish());

        // The record [0], `bytes("")` and `option(None)` are the same, and so are `bytes("\0")` and
        // `option(Some(0))`. No other records may collide.
        assert_eq!(hashes.len(), 18 + 6 + 2 - 3);
    }

    #[test]
    fn every_bit_of_the_input_moves_about_half_of_the_output() {
        for words in [1_usize, 3] {
            for bit in 0..words * 64 {
                let mut values = vec![0x0123_4567_89ab_cdef_u64; words];
                let before = hash(7, &values);
                values[bit / 64] ^= 1 << (bit % 64);
                let moved = (before ^ hash(7, &values)).count_ones();
                assert!((30..=98).contains(&moved), "bit {bit} of {words} words moved {moved}");
            }
        }
    }

    #[test]
    fn small_records_do_not_collide() {
        let hashes: BTreeSet<u128> =
            (0..300_u64).flat_map(|a| (0..300_u64).map(move |b| hash(1, &[a, b]))).collect();
        assert_eq!(hashes.len(), 90_000);
    }

    #[test]
    fn the_hash_is_the_same_on_every_platform() {
        let record = RecordHasher::new(3)
            .u128(0x0102_0304_0506_0708_090a_0b0c_0d0e_0f10)
            .u32(7)
            .option(Some(9))
            .bytes(b"row A");
        assert_eq!(record.finish(), PINNED);
    }

    const PINNED: u128 = 177_042_319_510_222_327_489_819_593_497_824_389_606;
}
