//! Audited commands. The command inside must not be an audited one, so that crafted bytes cannot
//! cause unbounded recursion in the decoder.

use minicbor::decode::{Decode, Decoder, Error};
use minicbor::encode::{self, CborLen, Encode, Encoder, Write};

/// The variant number of `Audited` in every command type.
pub const AUDITED: i64 = 99;

/// The number of fields of [`Audited`](crate::command::Audited) before its command.
pub const FIELDS_BEFORE: usize = 3;

pub fn encode<C, T: Encode<C>, W: Write>(
    value: &T,
    encoder: &mut Encoder<W>,
    context: &mut C,
) -> Result<(), encode::Error<W::Error>> {
    value.encode(encoder, context)
}

pub fn decode<'b, C, T: Decode<'b, C>>(
    decoder: &mut Decoder<'b>,
    context: &mut C,
) -> Result<T, Error> {
    let mut ahead = decoder.probe();
    ahead.array()?;
    for _ in 0..FIELDS_BEFORE {
        ahead.skip()?;
    }
    ahead.array()?;
    if ahead.i64()? == AUDITED {
        return Err(Error::message("an audited command cannot contain another audited command"));
    }
    T::decode(decoder, context)
}

pub fn cbor_len<C, T: CborLen<C>>(value: &T, context: &mut C) -> usize {
    value.cbor_len(context)
}
