//! Where a buyer connects from, as far as the ledger may know: keyed hashes of their network and of
//! their address in it.

use minicbor::{CborLen, Decode, Encode};

const HASH_BITS: u32 = 31;
const HASH_MASK: u64 = (1 << HASH_BITS) - 1;

/// An address in its network: a /24 of IPv4, or a /48 of IPv6. It is one number, because every hold
/// has one. Two networks with the same hash only share their limits.
///
/// ```text
///  | standing: 2 bits | network: 31 bits | address: 31 bits, never zero |
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct Origin(#[n(0)] pub(crate) u64);

/// How well a buyer has shown that they are one person. Buyers share limits only with others of the
/// same standing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Standing {
    /// Their e-mail address is not confirmed.
    Guest = 0,
    Confirmed = 1,
    /// They entered from a queue, with a proof that costs little.
    Queued = 2,
    /// They entered from a queue, with a proof that a tout cannot get by the hundred.
    Proven = 3,
}

impl Origin {
    /// From keyed hashes, of which the low 31 bits count.
    pub fn new(network: u64, address: u64) -> Self {
        Self((network & HASH_MASK).max(1) << HASH_BITS | (address & HASH_MASK).max(1))
    }

    /// The hash of its network. Never zero.
    pub fn network(self) -> u32 {
        (self.0 >> HASH_BITS & HASH_MASK) as u32
    }

    pub(crate) fn with(self, standing: Standing) -> Self {
        Self(self.0 & (u64::MAX >> 2) | (standing as u64) << 62)
    }

    pub(crate) fn standing(self) -> Standing {
        [Standing::Guest, Standing::Confirmed, Standing::Queued, Standing::Proven]
            [(self.0 >> 62) as usize]
    }

    /// The keys under which the seats of its address and of its network are counted.
    pub(crate) fn keys(self) -> [u64; 2] {
        [self.0, self.0 & !HASH_MASK]
    }
}
