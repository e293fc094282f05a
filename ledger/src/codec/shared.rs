//! Encodes the value behind an `Arc` like a plain value: `#[cbor(with = "crate::codec::shared")]`,
//! with `has_nil` for an option.

use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::data::Type;
use minicbor::decode::{Decode, Decoder, Error};
use minicbor::encode::{self, CborLen, Encode, Encoder, Write};

/// An `Arc`, or an option of one.
pub trait Shared<C>: Sized {
    fn write<W: Write>(
        &self,
        encoder: &mut Encoder<W>,
        context: &mut C,
    ) -> Result<(), encode::Error<W::Error>>;
    fn read(decoder: &mut Decoder<'_>, context: &mut C) -> Result<Self, Error>;
    fn len(&self, context: &mut C) -> usize;
}

impl<C> Shared<C> for Arc<str> {
    fn write<W: Write>(
        &self,
        encoder: &mut Encoder<W>,
        _: &mut C,
    ) -> Result<(), encode::Error<W::Error>> {
        encoder.str(self)?.ok()
    }

    fn read(decoder: &mut Decoder<'_>, _: &mut C) -> Result<Self, Error> {
        // The default allocates nothing.
        decoder.str().map(|text| if text.is_empty() { Self::default() } else { text.into() })
    }

    fn len(&self, context: &mut C) -> usize {
        (**self).cbor_len(context)
    }
}

impl<C, T: Encode<C> + CborLen<C> + for<'b> Decode<'b, C>> Shared<C> for Arc<T> {
    fn write<W: Write>(
        &self,
        encoder: &mut Encoder<W>,
        context: &mut C,
    ) -> Result<(), encode::Error<W::Error>> {
        (**self).encode(encoder, context)
    }

    fn read(decoder: &mut Decoder<'_>, context: &mut C) -> Result<Self, Error> {
        T::decode(decoder, context).map(Arc::new)
    }

    fn len(&self, context: &mut C) -> usize {
        (**self).cbor_len(context)
    }
}

impl<C, T: Encode<C> + CborLen<C> + for<'b> Decode<'b, C>> Shared<C> for Arc<[T]> {
    fn write<W: Write>(
        &self,
        encoder: &mut Encoder<W>,
        context: &mut C,
    ) -> Result<(), encode::Error<W::Error>> {
        (**self).encode(encoder, context)
    }

    fn read(decoder: &mut Decoder<'_>, context: &mut C) -> Result<Self, Error> {
        Vec::decode(decoder, context).map(Into::into)
    }

    fn len(&self, context: &mut C) -> usize {
        (**self).cbor_len(context)
    }
}

impl<C, T: Shared<C>> Shared<C> for Option<T> {
    fn write<W: Write>(
        &self,
        encoder: &mut Encoder<W>,
        context: &mut C,
    ) -> Result<(), encode::Error<W::Error>> {
        match self {
            Some(value) => value.write(encoder, context),
            None => encoder.null()?.ok(),
        }
    }

    fn read(decoder: &mut Decoder<'_>, context: &mut C) -> Result<Self, Error> {
        if decoder.datatype()? == Type::Null {
            decoder.null().map(|()| None)
        } else {
            T::read(decoder, context).map(Some)
        }
    }

    fn len(&self, context: &mut C) -> usize {
        self.as_ref().map_or(1, |value| value.len(context))
    }
}

pub fn encode<C, T: Shared<C>, W: Write>(
    value: &T,
    encoder: &mut Encoder<W>,
    context: &mut C,
) -> Result<(), encode::Error<W::Error>> {
    value.write(encoder, context)
}

pub fn decode<C, T: Shared<C>>(decoder: &mut Decoder<'_>, context: &mut C) -> Result<T, Error> {
    T::read(decoder, context)
}

pub fn cbor_len<C, T: Shared<C>>(value: &T, context: &mut C) -> usize {
    value.len(context)
}

/// The value of an omitted option.
// The derived code distinguishes a missing field from one that is `None`.
#[allow(clippy::option_option)]
pub fn nil<T>() -> Option<Option<T>> {
    Some(None)
}

/// Whether an option can be omitted.
pub fn is_nil<T>(value: &Option<T>) -> bool {
    value.is_none()
}
