//! The beacon "quicknet" of drand (<https://drand.love>), which publishes a random value every three seconds. The time at which a join list
//! was closed determines the round whose value goes into the draw, so nobody can choose one. The nodes fetch it.

use alloc::format;
use alloc::string::String;

use super::BEACON_DELAY;
use crate::ids::hex_bytes;
use crate::merkle::{Hash, sha256};
use crate::time::Timestamp;

/// The name of this beacon in the terms of a queue.
pub const NAME: &str = "drand quicknet";

/// The hash of the chain's public key and parameters, which include the next two. `https://api.drand.sh/CHAIN/info` shows them.
const CHAIN: &str = "52db9ba70e0cc0f6eaf7803dd07447a1f5477735fd3f661792ba94600c84e971";

/// The time of round 1, in microseconds since the Unix epoch.
const GENESIS_US: u64 = 1_692_803_367_000_000;

const PERIOD_US: u64 = 3_000_000;

/// The round that decides the draw of a list that was closed at this time: the first one that is published at least [`BEACON_DELAY`] later.
/// `None` if `beacon` is another one.
pub fn round(beacon: &str, closed: Timestamp) -> Option<u64> {
    let since_us = closed.plus(BEACON_DELAY).0.saturating_sub(GENESIS_US);
    (beacon == NAME).then(|| since_us.div_ceil(PERIOD_US).saturating_add(1))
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

/// The value of the round with this signature, which drand calls its randomness. `None` if the text is not a signature. Does not check that
/// drand made it.
pub fn value(signature: &str) -> Option<Hash> {
    hex_bytes::<48>(signature).ok().map(|signature| sha256(&[&signature]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;

    #[test]
    fn the_first_round_a_minute_after_the_close_decides() {
        // drand published this round at 2026-04-20T00:00:00Z.
        let at = Timestamp(1_776_643_200_000_000);
        assert_eq!((published(27_946_612), published(1)), (at, Timestamp(GENESIS_US)));
        let closed = |later_us: u64| Timestamp(at.0 + later_us - BEACON_DELAY.0 * 1000);
        assert_eq!([0, 1, 3_000_000, 3_000_001].map(|later_us| round(NAME, closed(later_us)).unwrap() - 27_946_612), [0, 1, 1, 2]);
        assert_eq!((round("drand", at), round(NAME, Timestamp(0))), (None, Some(1)));
    }

    /// Round 1000, as drand's servers return it.
    #[test]
    fn a_value_is_the_hash_of_its_signature() {
        let signature = "b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125e342b73a8dd2bacbe47e4b6b63ed5e39";
        let expected = "fe290beca10872ef2fb164d2aa4442de4566183ec51c56ff3cd603d930e54fdd";
        assert_eq!(value(signature).unwrap().to_string(), expected);
        assert_eq!([&signature[2..], "", expected].map(value), [None; 3]);
    }
}
