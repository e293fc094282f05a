//! Lists of person ids as one run of bytes, 16 for each id. Log entries, tiles and the nodes' join
//! lists have this form. For the fields of commands: `#[cbor(with = "crate::queue::packed")]`.

use alloc::vec::Vec;

use minicbor::CborLen;
use minicbor::decode::{Decoder, Error};
use minicbor::encode::{self, Encoder, Write};

use crate::ids::PersonId;

const ID_BYTES: usize = 16;

/// The bytes of these ids.
pub fn pack(people: &[PersonId]) -> Vec<u8> {
    people.iter().flat_map(|person| person.0.to_be_bytes()).collect()
}

/// The ids in these bytes; `None` if the last id is incomplete.
pub fn unpack(bytes: &[u8]) -> Option<Vec<PersonId>> {
    let (ids, rest) = bytes.as_chunks::<ID_BYTES>();
    rest.is_empty().then(|| ids.iter().map(|&id| PersonId(u128::from_be_bytes(id))).collect())
}

pub(crate) fn encode<C, W: Write>(
    people: &[PersonId],
    encoder: &mut Encoder<W>,
    _: &mut C,
) -> Result<(), encode::Error<W::Error>> {
    encoder.bytes(&pack(people))?.ok()
}

pub(crate) fn decode<C>(decoder: &mut Decoder<'_>, _: &mut C) -> Result<Vec<PersonId>, Error> {
    unpack(decoder.bytes()?).ok_or_else(|| Error::message("an incomplete person id"))
}

pub(crate) fn cbor_len<C>(people: &[PersonId], context: &mut C) -> usize {
    let bytes = people.len() * ID_BYTES;
    // The length is encoded like an integer.
    (bytes as u64).cbor_len(context) + bytes
}
