//! Checks the signatures of drand's beacon "quicknet", for the nodes and for
//! `boxoffice queue verify`. A round has only one valid signature, and nobody can compute it before
//! enough members of drand have signed. So a checked value was not chosen by anyone.
//!
//! Source: drand's scheme `bls-unchained-g1-rfc9380`.

use std::str::FromStr;

use blst::{BLST_ERROR, min_sig};
use boxoffice_ledger::ids::hex_bytes;
use boxoffice_ledger::model::merkle::sha256;
use boxoffice_ledger::model::queue::drand::Signature;

/// The domain separation tag with which a round is hashed to the curve.
pub const DOMAIN: &[u8] = b"BLS_SIG_BLS12381G1_XMD:SHA-256_SSWU_RO_NUL_";

/// The `public_key` at `https://api.drand.sh/CHAIN/info`.
const QUICKNET: &str = concat!(
    "83cf0f2896adee7eb8b5f01fcad3912212c437e0073e911fb90022d3e760183c8c4b450b6a0a6c3ac6a57\
     76a2d106451",
    "0d1fec758c921cc22b0e17e63aaf4bcb5ed66304de9cf809bd274ca73bab4af5a6e9c76a4bc09e76eae89\
     91ef5ece45a"
);

/// The public key of a beacon: a compressed point of G2. The default is the key of drand quicknet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BeaconKey([u8; 96]);

#[derive(Debug, thiserror::Error)]
#[error(
    "not the public key of a beacon: write a compressed point of G2 as 192 lower-case \
     hexadecimal digits"
)]
pub struct BeaconKeyError;

impl BeaconKey {
    /// Whether this is the beacon's signature of this round. Takes about two milliseconds.
    pub fn has_signed(&self, round: u64, signature: &Signature) -> bool {
        let (Ok(key), Ok(signature)) =
            (min_sig::PublicKey::uncompress(&self.0), min_sig::Signature::uncompress(&signature.0))
        else {
            return false;
        };
        // Both points must be in their groups. Otherwise a round could have several signatures, and
        // so several values.
        signature.verify(true, &sha256(&[&round.to_be_bytes()]).0, DOMAIN, &[], &key, true)
            == BLST_ERROR::BLST_SUCCESS
    }
}

impl Default for BeaconKey {
    fn default() -> Self {
        Self(hex_bytes(QUICKNET).expect("the constant has 192 hexadecimal digits"))
    }
}

impl FromStr for BeaconKey {
    type Err = BeaconKeyError;

    fn from_str(text: &str) -> Result<Self, BeaconKeyError> {
        let bytes = hex_bytes(text).map_err(|_invalid| BeaconKeyError)?;
        min_sig::PublicKey::key_validate(&bytes)
            .map(|_| Self(bytes))
            .map_err(|_invalid| BeaconKeyError)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Round 1000, as drand's servers return it.
    const SIGNATURE: &str = "b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125e342b7\
                             3a8dd2bacbe47e4b6b63ed5e39";

    #[test]
    fn a_round_of_quicknet_has_one_signature() {
        let key = BeaconKey::default();
        let signature = SIGNATURE.parse::<Signature>().unwrap();
        assert_eq!(
            [999, 1000, 1001].map(|round| key.has_signed(round, &signature)),
            [false, true, false]
        );
        // The first three bits are flags: compressed, infinite, and the sign.
        for bit in (0..8).chain([100, 383]) {
            let mut changed = signature;
            changed.0[bit / 8] ^= 0x80 >> (bit % 8);
            assert!(!key.has_signed(1000, &changed), "bit {bit}");
        }
        let mut infinity = [0; 48];
        infinity[0] = 0xc0;
        assert!(!key.has_signed(1000, &Signature(infinity)));
    }

    #[test]
    fn a_key_is_a_point_of_the_group() {
        assert_eq!(QUICKNET.parse::<BeaconKey>().unwrap(), BeaconKey::default());
        for text in ["", SIGNATURE, &"0".repeat(192), &format!("c0{}", "0".repeat(190))] {
            assert!(text.parse::<BeaconKey>().is_err(), "{text}");
        }
    }
}
