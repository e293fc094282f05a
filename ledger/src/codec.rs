//! Encoding of commands, replies, snapshots, seating plans and rows of the change journal: CBOR,
//! derived from the ledger's own types.
//!
//! Every field and variant has a number, `#[n(3)]`. Numbers are never changed or reused, and a new
//! field is an `Option` that may be set only from a new feature level on, see `level`.
//!
//! Every value has exactly one encoding. So if the bytes are longer than the encoding of the value
//! that was read from them, they contain a field that this build does not know, at any depth. That
//! is reported as [`CodecError::Unknown`], never silently dropped.

pub(crate) mod audited;
pub(crate) mod shared;
pub(crate) mod wide;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::convert::Infallible;
use core::fmt;

use minicbor::{CborLen, Decode, Decoder, Encode};

/// The first byte of commands, replies and plans. Its lower half is the version number.
pub(crate) const VERSION: u8 = 0xc1;

/// The upper half of every version byte, so that other data is not mistaken for a newer version.
const VERSION_MARK: u8 = 0xc0;

/// The most items for which memory is reserved before they are read: a list may state any length.
const RESERVED_ITEMS_MAX: u64 = 2048;

/// Why decoding failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CodecError {
    /// Valid, but of a type or version that this build does not know.
    Unknown(String),
    /// Not a valid encoding.
    Broken(String),
}

impl CodecError {
    pub(crate) fn broken(what: &str) -> Self {
        Self::Broken(String::from(what))
    }

    pub(crate) fn unknown(what: &str) -> Self {
        Self::Unknown(String::from(what))
    }
}

impl From<minicbor::decode::Error> for CodecError {
    fn from(error: minicbor::decode::Error) -> Self {
        let text = format!("{error}");
        if error.is_unknown_variant() { Self::Unknown(text) } else { Self::Broken(text) }
    }
}

/// An encoded value without its texts. Whatever is not valid CBOR is kept as it is.
pub(crate) fn without_texts(encoded: &[u8]) -> Vec<u8> {
    let mut kept = Vec::with_capacity(encoded.len());
    let mut rest = encoded;
    while let Some((item, after)) = next_item(rest) {
        if major_type(item) != Some(TEXT) {
            kept.extend_from_slice(item);
        }
        rest = after;
    }
    kept.extend_from_slice(rest);
    kept
}

/// The major types of CBOR whose content follows their head.
const BYTES: u8 = 2;
const TEXT: u8 = 3;

fn major_type(item: &[u8]) -> Option<u8> {
    Some(item.first()? >> 5)
}

/// The first item, and the bytes after it. Of arrays, maps and tags, only the head is an item.
fn next_item(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let info = bytes.first()? & 0x1f;
    let argument_bytes = match info {
        0..24 => 0,
        24..28 => 1 << (info - 24),
        _ => return None,
    };
    let argument = bytes
        .get(1..1 + argument_bytes)?
        .iter()
        .fold(0, |value: u64, &byte| value << 8 | u64::from(byte));
    let content = match (major_type(bytes)?, info) {
        (BYTES | TEXT, 0..24) => usize::from(info),
        (BYTES | TEXT, _) => usize::try_from(argument).ok()?,
        _ => 0,
    };
    bytes.split_at_checked(content.checked_add(1 + argument_bytes)?)
}

impl fmt::Display for CodecError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unknown(what) => {
                write!(f, "this build does not support {what}: install a newer version")
            }
            Self::Broken(what) => write!(f, "invalid encoding: {what}"),
        }
    }
}

impl core::error::Error for CodecError {}

/// Encodes a command or a reply.
pub(crate) fn encode<T: Encode<()> + CborLen<()>>(value: &T) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(1 + minicbor::len(value));
    write(value, &mut bytes);
    bytes
}

/// Appends the encoding of a command or a reply.
pub(crate) fn write<T: Encode<()>>(value: &T, bytes: &mut Vec<u8>) {
    bytes.push(VERSION);
    write_record(value, bytes);
}

/// Decodes a command or a reply.
///
/// # Errors
/// [`CodecError::Unknown`] for another version, or for a variant or field that this build does not
/// know; [`CodecError::Broken`] for anything else.
pub(crate) fn decode<T: CborLen<()> + for<'b> Decode<'b, ()>>(
    bytes: &[u8],
) -> Result<T, CodecError> {
    read_record(check_version(bytes)?)
}

/// Checks the version byte and returns the bytes after it.
///
/// # Errors
/// [`CodecError::Unknown`] for another version; [`CodecError::Broken`] if the bytes do not start
/// with a version.
pub(crate) fn check_version(bytes: &[u8]) -> Result<&[u8], CodecError> {
    match bytes.split_first() {
        Some((&VERSION, rest)) => Ok(rest),
        Some((version, _)) if version & 0xf0 == VERSION_MARK => {
            Err(CodecError::Unknown(format!("version {version:#x} of the encoding")))
        }
        _ => Err(CodecError::broken("the version is missing")),
    }
}

/// Encodes a record of a snapshot or the input of a digest.
pub(crate) fn record<T: Encode<()> + CborLen<()>>(value: &T) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(minicbor::len(value));
    write_record(value, &mut bytes);
    bytes
}

/// Appends the encoding of a record.
pub(crate) fn write_record<T: Encode<()>>(value: &T, bytes: &mut Vec<u8>) {
    // Writing to a vector cannot fail, and every type of the ledger can be encoded.
    let written = minicbor::encode(value, Appender(bytes));
    debug_assert!(written.is_ok());
}

/// Most writes have a single byte. Unlike minicbor's writer for vectors, this one can be inlined,
/// so that they need no call of `memcpy`.
struct Appender<'a>(&'a mut Vec<u8>);

impl minicbor::encode::Write for Appender<'_> {
    type Error = Infallible;

    #[inline]
    fn write_all(&mut self, bytes: &[u8]) -> Result<(), Infallible> {
        self.0.extend_from_slice(bytes);
        Ok(())
    }
}

/// Decodes a list without spare capacity: `#[cbor(decode_with = "crate::codec::exact")]`.
pub(crate) fn exact<'b, C, T: Decode<'b, C>>(
    decoder: &mut Decoder<'b>,
    context: &mut C,
) -> Result<Vec<T>, minicbor::decode::Error> {
    let stated = decoder.probe().array()?.unwrap_or(0);
    let mut list = Vec::with_capacity(stated.min(RESERVED_ITEMS_MAX) as usize);
    for item in decoder.array_iter_with(context)? {
        list.push(item?);
    }
    list.shrink_to_fit();
    Ok(list)
}

/// Decodes a record.
///
/// # Errors
/// Like [`decode`].
pub(crate) fn read_record<T: CborLen<()> + for<'b> Decode<'b, ()>>(
    bytes: &[u8],
) -> Result<T, CodecError> {
    match minicbor::decode::<T>(bytes) {
        Ok(value) if minicbor::len(&value) == bytes.len() => Ok(value),
        Ok(_) => Err(CodecError::unknown("a field of the message")),
        Err(error) => Err(error.into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::vec;

    #[derive(Debug, PartialEq, Encode, Decode, CborLen)]
    struct Known {
        #[n(0)]
        number: u64,
        #[n(1)]
        text: Option<String>,
    }

    #[derive(Encode, Decode, CborLen)]
    struct Newer {
        #[n(0)]
        number: u64,
        #[n(1)]
        text: Option<String>,
        #[n(2)]
        added: Option<u32>,
    }

    #[test]
    fn lists_have_no_spare_capacity_whatever_length_they_state() {
        let read = |bytes: &[u8]| exact::<(), u64>(&mut Decoder::new(bytes), &mut ());
        for length in [0, 1, RESERVED_ITEMS_MAX + 1] {
            let list: Vec<u64> = (0..length).collect();
            let found = read(&record(&list)).unwrap();
            assert_eq!((found.capacity(), found), (list.len(), list));
        }
        let endless = [0x9b, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1];
        assert!(read(&endless).unwrap_err().is_end_of_input());
    }

    #[test]
    fn only_texts_are_left_out() {
        let reduced = |number, text: Option<&str>| {
            without_texts(&encode(&Known { number, text: text.map(String::from) }))
        };
        assert_eq!(
            reduced(1 << 40, Some("sold out")),
            reduced(1 << 40, Some(&"no seats are left".repeat(20)))
        );
        assert_ne!(reduced(1 << 40, Some("sold out")), reduced(1 << 41, Some("sold out")));
        assert_ne!(reduced(5, Some("sold out")), reduced(5, None));
        assert_eq!(reduced(5, None), encode(&Known { number: 5, text: None }));
        for not_cbor in [&[0x7f, 1, 2][..], &[0x65, b'a'], &[0x1b, 0]] {
            assert_eq!(without_texts(not_cbor), not_cbor);
        }
    }

    #[test]
    fn unknown_and_broken_encodings_are_distinguished() {
        let known = Known { number: 5, text: None };
        let good = encode(&known);
        assert_eq!(decode::<Known>(&good), Ok(known));
        assert_eq!(
            encode(&Newer { number: 5, text: None, added: None }),
            good,
            "a new field that is not set changes nothing"
        );

        let newer = encode(&Newer { number: 5, text: None, added: Some(1) });
        let other_version = [vec![VERSION + 1], good[1..].to_vec()].concat();
        for bytes in [newer, other_version, [good.clone(), vec![0]].concat()] {
            assert!(matches!(decode::<Known>(&bytes), Err(CodecError::Unknown(_))), "{bytes:?}");
        }

        for bytes in [
            vec![],
            vec![VERSION],
            good[..good.len() - 1].to_vec(),
            vec![VERSION, 0xff],
            vec![VERSION, 0x81, 0x60],
        ] {
            assert!(matches!(decode::<Known>(&bytes), Err(CodecError::Broken(_))), "{bytes:?}");
        }
    }
}
