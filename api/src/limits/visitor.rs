//! Tells the visitors of an event apart, for the list by demand. Only the network address counts,
//! because a client chooses everything else in a request.

use std::net::IpAddr;

use boxoffice_ledger::ids::EventId;

use super::connections::{household, network};

/// The most visitors that one network counts for. One person can have a whole /24, or thousands of
/// IPv6 households.
const PER_NETWORK: u8 = 16;

/// Derives the marks of visitors. They are the same on every node, differ between events, and do
/// not reveal the address.
pub struct VisitorMarks {
    key: [u8; 32],
}

impl VisitorMarks {
    /// The marks of the cluster with this secret.
    pub fn new(secret: &[u8; 32]) -> Self {
        Self { key: blake3::derive_key("boxoffice 2026 visitor mark", secret) }
    }

    pub fn of(&self, event: EventId, address: IpAddr) -> u32 {
        let mut known = [0; 33];
        known[..16].copy_from_slice(&event.0.to_be_bytes());
        known[16..32].copy_from_slice(&octets(network(address)));
        known[32] = octets(household(address)).into_iter().fold(0, u8::wrapping_add) % PER_NETWORK;
        let [a, b, c, d, ..] = *blake3::keyed_hash(&self.key, &known).as_bytes();
        u32::from_le_bytes([a, b, c, d])
    }
}

fn octets(address: IpAddr) -> [u8; 16] {
    match address {
        IpAddr::V4(address) => address.to_ipv6_mapped().octets(),
        IpAddr::V6(address) => address.octets(),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_household_counts_once_and_a_network_for_a_few() {
        let marks = VisitorMarks::new(&[7; 32]);
        let count = |address: fn(u8) -> String| {
            (0..=255)
                .map(|number| marks.of(EventId(1), address(number).parse().unwrap()))
                .collect::<BTreeSet<_>>()
                .len()
        };
        assert_eq!(
            count(|number| format!("{}192.0.2.1", if number < 9 { "::ffff:" } else { "" })),
            1
        );
        assert_eq!(count(|number| format!("2001:db8:0:11{number:02x}::{number}")), 1, "a /56");
        assert_eq!(count(|number| format!("192.0.2.{number}")), 16, "a /24");
        assert_eq!(count(|number| format!("2001:db8:0:{number:02x}00::1")), 16, "a /48");
        assert_eq!(count(|number| format!("2001:db8:{number:x}::1")), 16, "a /40");
        assert_eq!(count(|number| format!("10.0.{number}.1")), 256);
    }
}
