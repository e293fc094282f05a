//! The records in the frames of a snapshot or an archive file, as feature level 2 has them. The
//! ledger reads only those that it can decode.

use anyhow::{Context, ensure};
use boxoffice_ledger::digest::Digest;

use super::fields::encode;

// Kinds of records in every group.
pub const HEADER: u8 = 1;
pub const REMEMBERED: u8 = 2;
pub const BLOB: u8 = 3;
pub const FOOTER: u8 = 15;
// In the catalog.
pub const CATALOG_EVENT: u8 = 18;
// In a user group.
pub const ACCOUNT: u8 = 16;
pub const ANSWERS: u8 = 28;
// In an event group.
pub const EVENT: u8 = 16;
pub const HOLD: u8 = 18;
pub const ORDER: u8 = 19;
pub const PRICE_LEVEL: u8 = 55;
pub const PRICE_CHANGE: u8 = 56;
pub const LOAN: u8 = 79;
pub const STUB: u8 = 80;
pub const RECALLED_PIECE: u8 = 81;
pub const BUNDLE_BOOK: u8 = 90;

#[derive(Clone, PartialEq, Eq)]
pub struct Record {
    pub kind: u8,
    pub bytes: Vec<u8>,
}

/// The records of one frame.
pub fn split(frame: &[u8]) -> anyhow::Result<Vec<Record>> {
    let (&kind, rest) = frame.split_first().context("a frame is empty")?;
    Ok(pieces(rest)?.into_iter().map(|bytes| Record { kind, bytes: bytes.to_vec() }).collect())
}

/// Splits bytes in which each piece follows its length: the records of a frame, or the frames of
/// an archive file.
pub fn pieces(mut bytes: &[u8]) -> anyhow::Result<Vec<&[u8]>> {
    let mut pieces = Vec::new();
    while let Some((length, rest)) = bytes.split_first_chunk::<4>() {
        let piece;
        (piece, bytes) = rest
            .split_at_checked(u32::from_be_bytes(*length) as usize)
            .context("a record is truncated")?;
        pieces.push(piece);
    }
    ensure!(bytes.is_empty(), "the length of a record is truncated");
    Ok(pieces)
}

/// One frame for each record, and a footer with this digest.
pub fn frames(records: &[Record], digest: Digest) -> impl Iterator<Item = Vec<u8>> {
    let frame = |record: &Record| {
        [&[record.kind][..], &(record.bytes.len() as u32).to_be_bytes(), &record.bytes].concat()
    };
    let footer = Record { kind: FOOTER, bytes: encode((digest, records.len() as u64)) };
    records.iter().map(frame).chain([frame(&footer)])
}
