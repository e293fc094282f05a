//! Encodes 128-bit integers as 16 bytes: `#[cbor(with = "crate::codec::wide")]`.

use minicbor::decode::{Decoder, Error};
use minicbor::encode::{self, Encoder, Write};

const BYTES: usize = 16;

pub fn encode<C, W: Write>(
    value: &u128,
    encoder: &mut Encoder<W>,
    _: &mut C,
) -> Result<(), encode::Error<W::Error>> {
    encoder.bytes(&value.to_be_bytes())?.ok()
}

#[inline]
pub fn decode<C>(decoder: &mut Decoder<'_>, _: &mut C) -> Result<u128, Error> {
    let bytes = decoder
        .bytes()?
        .try_into()
        .map_err(|_wrong_length| Error::message("an id of invalid length"))?;
    Ok(u128::from_be_bytes(bytes))
}

pub fn cbor_len<C>(_: &u128, _: &mut C) -> usize {
    1 + BYTES
}
