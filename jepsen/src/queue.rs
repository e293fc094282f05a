//! The public formulas of a queue (`docs/queue.md`), written a second time: a checker must not
//! trust the code that made the draw.

use sha2::{Digest, Sha256};

/// The first position of people who joined late.
pub const FIRST_LATE: u64 = 1 << 63;

/// A SHA-256 hash.
pub type Hash = [u8; 32];

/// What a queue publishes about the order of its people, apart from the join list.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Published {
    /// The hash of the secret.
    pub commitment: Hash,
    /// The number of people who joined early, and the root of their tree; `None` = people still
    /// join early.
    pub closing: Option<(u64, Hash)>,
    /// The draw; `None` = it has not taken place, or nobody joined early.
    pub draw: Option<Draw>,
}

/// The result of a draw.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Draw {
    pub secret: Hash,
    /// The value of the public beacon; empty = there is none.
    pub beacon: String,
    /// The number of different people who joined early.
    pub distinct: u64,
    pub seed: Hash,
}

impl Published {
    /// The seed that follows from the secret, the join list and the beacon; `None` until the draw.
    pub fn seed(&self) -> Option<Hash> {
        let (early, root) = self.closing?;
        let draw = self.draw.as_ref()?;
        Some(sha256(&[&draw.secret, &root, &early.to_be_bytes(), draw.beacon.as_bytes()]))
    }

    /// The position of the person with this number in the join list; `None` until it is known.
    pub fn position(&self, person: u128, number: u64) -> Option<u64> {
        let (early, _) = self.closing?;
        if number >= early {
            return Some(FIRST_LATE.saturating_add(number - early));
        }
        let hash = hmac(&self.seed()?, &person.to_be_bytes());
        Some(hash.iter().take(8).fold(0, |position, byte| position << 8 | u64::from(*byte)) >> 1)
    }
}

/// The SHA-256 hash of these parts, one after the other.
pub fn sha256(parts: &[&[u8]]) -> Hash {
    let mut hasher = Sha256::new();
    parts.iter().for_each(|part| hasher.update(part));
    hasher.finalize().into()
}

/// HMAC-SHA-256.
pub fn hmac(key: &Hash, text: &[u8]) -> Hash {
    let padded = |pad: u8| {
        let mut block = [pad; 64];
        block.iter_mut().zip(key).for_each(|(byte, key)| *byte ^= *key);
        block
    };
    let inner = sha256(&[&padded(0x36), text]);
    sha256(&[&padded(0x5c), &inner])
}

/// The root of the Merkle tree of RFC 9162 over a join list.
pub fn root(people: &[u128]) -> Hash {
    match people {
        [] => sha256(&[]),
        [only] => sha256(&[&[0], &only.to_be_bytes()]),
        many => {
            let half = many.len().next_power_of_two() / 2;
            let (left, right) = many.split_at(half);
            sha256(&[&[1], &root(left), &root(right)])
        }
    }
}

/// Bytes as hexadecimal digits.
pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Parses a hash in hexadecimal digits.
pub fn hash(text: &str) -> Option<Hash> {
    let mut hash = Hash::default();
    if text.len() != 2 * hash.len() {
        return None;
    }
    for (at, byte) in hash.iter_mut().enumerate() {
        *byte = u8::from_str_radix(text.get(2 * at..2 * at + 2)?, 16).ok()?;
    }
    Some(hash)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Computed with the Python program in `docs/queue.md`.
    #[test]
    fn positions_are_those_of_the_documentation() {
        let people: Vec<u128> = (0..5).collect();
        let drawn = |beacon: &str| {
            let draw =
                Draw { secret: [7; 32], beacon: beacon.into(), distinct: 5, seed: Hash::default() };
            Published {
                commitment: sha256(&[&[7; 32]]),
                closing: Some((5, root(&people))),
                draw: Some(draw),
            }
        };
        let published = drawn("");
        assert_eq!(
            hex(&published.commitment),
            "4bb06f8e4e3a7715d201d573d0aa423762e55dabd61a2c02278fa56cc6d294e0"
        );
        assert_eq!(
            hash("5baea394e9ec0ec21a0409b768e25f60f767547f0566db4526ad405cfe8a304f"),
            Some(root(&people))
        );

        let positions = |published: &Published| {
            [0, 1, 4].map(|number| published.position(number, number as u64))
        };
        assert_eq!(
            positions(&published),
            [0x4724_97b5_96e4_fc3d, 0x203b_bf5c_d8f9_4449, 0x51dd_e9b7_c3f4_8216].map(Some)
        );
        assert_eq!(
            positions(&drawn("0123abcd")),
            [0x17d7_2dec_16ef_0d6d, 0x3a63_2af7_8e44_51f1, 0x0382_6445_c3af_087f].map(Some)
        );
        assert_eq!(
            (published.position(1, 5), published.position(9, 9)),
            (Some(FIRST_LATE), Some(FIRST_LATE + 4))
        );
        assert_eq!(Published { draw: None, ..published }.position(1, 1), None);
    }

    /// Computed with Python's hmac module.
    #[test]
    fn a_signature_is_that_of_the_standard() {
        assert_eq!(
            hex(&hmac(&[7; 32], b"fan 17")),
            "d48b4141cf8374f6cdb5d7b272dc0499184eb0c14edf5fd06ce29aa920b40077"
        );
        assert_eq!((hash("d4"), hash(&"g".repeat(64))), (None, None));
    }
}
