//! The beacon "quicknet" of drand (<https://drand.love>), which publishes a random value every
//! three seconds. The time at which a join list was closed determines the round whose value goes
//! into the draw, and the value is the hash of the round's signature. The nodes fetch the
//! signature, and check it before they propose the draw. The ledger only stores it, so that
//! everyone can check it again.

use alloc::format;
use alloc::string::{String, ToString};
use core::fmt;
use core::str::FromStr;

use minicbor::{CborLen, Decode, Encode};

use super::BEACON_DELAY;
use crate::ids::{Hex, IdError, hex_bytes};
use crate::model::merkle::sha256;
use crate::time::Timestamp;

/// The name of this beacon in the terms of a queue. There is no other beacon: a value that nobody
/// can check proves nothing.
pub const NAME: &str = "drand quicknet";

/// The hash of the chain's public key and parameters, which include the next two.
/// `https://api.drand.sh/CHAIN/info` shows them.
const CHAIN: &str = "52db9ba70e0cc0f6eaf7803dd07447a1f5477735fd3f661792ba94600c84e971";

/// The time of round 1, in microseconds since the Unix epoch.
const GENESIS_US: u64 = 1_692_803_367_000_000;

const PERIOD_US: u64 = 3_000_000;

/// The BLS signature of a round: a compressed point of G1. Its text form has 96 lower-case
/// hexadecimal digits. The type does not say that drand made it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct Signature(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 48]);

impl Signature {
    /// The value of the round as text, as it goes into the seed of a draw. drand calls it the
    /// randomness.
    pub fn value(&self) -> String {
        sha256(&[&self.0]).to_string()
    }
}

impl fmt::Display for Signature {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&Hex(&self.0), f)
    }
}

impl FromStr for Signature {
    type Err = IdError;

    fn from_str(text: &str) -> Result<Self, IdError> {
        hex_bytes(text).map(Self)
    }
}

/// The round that decides the draw of a list that was closed at this time: the first one that is
/// published at least [`BEACON_DELAY`] later.
pub fn round(closed: Timestamp) -> u64 {
    let since_us = closed.plus(BEACON_DELAY).0.saturating_sub(GENESIS_US);
    since_us.div_ceil(PERIOD_US).saturating_add(1)
}

/// When a round is published.
pub fn published(round: u64) -> Timestamp {
    Timestamp(round.saturating_sub(1).saturating_mul(PERIOD_US).saturating_add(GENESIS_US))
}

/// The path of a round on drand's HTTP servers.
pub fn path(round: u64) -> String {
    format!("/{CHAIN}/public/{round}")
}

/// Where everyone can look up the value of a round.
pub fn url(round: u64) -> String {
    format!("https://api.drand.sh{}", path(round))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_round_a_minute_after_the_close_decides() {
        // drand published this round at 2026-04-20T00:00:00Z.
        let at = Timestamp(1_776_643_200_000_000);
        assert_eq!((published(27_946_612), published(1)), (at, Timestamp(GENESIS_US)));
        let closed = |later_us: u64| Timestamp(at.0 + later_us - BEACON_DELAY.0 * 1000);
        assert_eq!(
            [0, 1, 3_000_000, 3_000_001].map(|later_us| round(closed(later_us)) - 27_946_612),
            [0, 1, 1, 2]
        );
        assert_eq!(round(Timestamp(0)), 1);
    }

    /// Round 1000, as drand's servers return it.
    #[test]
    fn a_value_is_the_hash_of_its_signature() {
        let signature = "b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125e342b73a8d\
                         d2bacbe47e4b6b63ed5e39";
        let expected = "fe290beca10872ef2fb164d2aa4442de4566183ec51c56ff3cd603d930e54fdd";
        let parsed: Signature = signature.parse().unwrap();
        assert_eq!((parsed.value().as_str(), parsed.to_string().as_str()), (expected, signature));
        assert_eq!(
            [&signature[2..], "", expected].map(|text| text.parse::<Signature>().ok()),
            [None; 3]
        );
    }
}
