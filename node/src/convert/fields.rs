//! An encoded struct, variant or list whose items can be changed without knowing its type.

use anyhow::Context;
use minicbor::{Decode, Decoder, Encode, Encoder};

const NULL: &[u8] = &[0xf6];

/// The items of a CBOR array, each still encoded. A field's number is its position. A variant has
/// its own number first.
#[derive(Clone, Default)]
pub struct Fields(Vec<Vec<u8>>);

impl Fields {
    pub fn of(bytes: &[u8]) -> anyhow::Result<Self> {
        let mut decoder = Decoder::new(bytes);
        let count = decoder.array()?.context("a list has no length")?;
        let mut items = Vec::new();
        for _ in 0..count {
            let start = decoder.position();
            decoder.skip()?;
            items.push(bytes[start..decoder.position()].to_vec());
        }
        Ok(Self(items))
    }

    pub fn to_bytes(&self) -> Vec<u8> {
        let mut encoder = Encoder::new(Vec::new());
        encoder.array(self.0.len() as u64).expect("a vector takes all bytes");
        let mut bytes = encoder.into_writer();
        self.0.iter().for_each(|item| bytes.extend_from_slice(item));
        bytes
    }

    /// Whether the field is set.
    pub fn has(&self, at: usize) -> bool {
        self.item(at) != NULL
    }

    /// Whether the field is a struct, a variant or a list.
    pub fn is_nested(&self, at: usize) -> bool {
        Decoder::new(self.item(at)).array().is_ok()
    }

    pub fn get<'a, T: Decode<'a, ()>>(&'a self, at: usize) -> anyhow::Result<T> {
        minicbor::decode(self.item(at)).with_context(|| format!("cannot decode field {at}"))
    }

    /// The items of a field; none if it is not set.
    pub fn nested(&self, at: usize) -> anyhow::Result<Self> {
        if self.has(at) { Self::of(self.item(at)) } else { Ok(Self::default()) }
    }

    /// The structs in a field that is a list; none if it is not set.
    pub fn list(&self, at: usize) -> anyhow::Result<Vec<Self>> {
        self.nested(at)?.0.iter().map(|item| Self::of(item)).collect()
    }

    pub fn set<T: Encode<()>>(&mut self, at: usize, value: T) {
        self.put(at, encode(value));
    }

    pub fn set_list(&mut self, at: usize, list: &[Self]) {
        self.put(at, Self(list.iter().map(Self::to_bytes).collect()).to_bytes());
    }

    /// Changes the items of a field, if it is set.
    pub fn edit(
        &mut self,
        at: usize,
        change: impl FnOnce(&mut Self) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        if self.has(at) {
            let mut nested = self.nested(at)?;
            change(&mut nested)?;
            self.put(at, nested.to_bytes());
        }
        Ok(())
    }

    /// Unsets a field of a struct, whose encoding ends with its last field that is set.
    pub fn clear(&mut self, at: usize) {
        self.put(at, NULL.to_vec());
        while self.0.pop_if(|last| last == NULL).is_some() {}
    }

    fn item(&self, at: usize) -> &[u8] {
        self.0.get(at).map_or(NULL, Vec::as_slice)
    }

    fn put(&mut self, at: usize, item: Vec<u8>) {
        if self.0.len() <= at {
            self.0.resize(at + 1, NULL.to_vec());
        }
        self.0[at] = item;
    }
}

pub fn encode<T: Encode<()>>(value: T) -> Vec<u8> {
    minicbor::to_vec(value).expect("a vector takes all bytes")
}
