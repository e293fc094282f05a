//! The language in which a person reads.

use core::fmt::{self, Write};

use minicbor::{CborLen, Decode, Encode};

/// A two-letter code of ISO 639-1, such as `de`. The ledger does not know which languages have
/// texts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct Language(#[n(0)] [u8; 2]);

impl Language {
    /// Ignores the case and a region, so `de-AT` is `de`. `None` for anything else.
    pub fn parse(tag: &str) -> Option<Self> {
        let letters: [u8; 2] = tag.split('-').next()?.as_bytes().try_into().ok()?;
        let letters = letters.map(|letter| letter.to_ascii_lowercase());
        letters.iter().all(u8::is_ascii_lowercase).then_some(Self(letters))
    }
}

impl fmt::Display for Language {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|letter| out.write_char(char::from(*letter)))
    }
}
