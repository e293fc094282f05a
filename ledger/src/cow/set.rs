//! `CowSet`: a sorted set in chunks.

use alloc::sync::Arc;
use alloc::vec::Vec;

/// A chunk with this many elements is split.
const CHUNK: usize = 512;

/// A copy-on-write sorted set of small values. `clone` costs one reference count per chunk of 256
/// to 512 elements.
#[derive(Clone, Debug)]
pub struct CowSet<K> {
    /// Ascending. No chunk is empty.
    chunks: Vec<Arc<Vec<K>>>,
    len: usize,
}

impl<K> Default for CowSet<K> {
    fn default() -> Self {
        Self { chunks: Vec::new(), len: 0 }
    }
}

impl<K: Ord + Copy> CowSet<K> {
    pub fn new() -> Self {
        Self::default()
    }

    /// The number of elements.
    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Whether the set contains this element.
    pub fn contains(&self, key: K) -> bool {
        self.chunks
            .get(self.chunk_index(key))
            .is_some_and(|chunk| chunk.binary_search(&key).is_ok())
    }

    /// The smallest element.
    pub fn first(&self) -> Option<K> {
        self.chunks.first().and_then(|chunk| chunk.first()).copied()
    }

    /// Adds an element. Returns whether it is new.
    pub fn insert(&mut self, key: K) -> bool {
        if self.chunks.is_empty() {
            self.chunks.push(Arc::new(Vec::new()));
        }
        let place = self.chunk_index(key).min(self.chunks.len() - 1);
        let Err(position) = self.chunks[place].binary_search(&key) else { return false };
        let chunk = Arc::make_mut(&mut self.chunks[place]);
        chunk.insert(position, key);
        self.len += 1;
        if chunk.len() >= CHUNK {
            // Elements mostly arrive in ascending order, so a full chunk at the end of the set is
            // not halved.
            let keep = if place + 1 == self.chunks.len() { CHUNK - 1 } else { CHUNK / 2 };
            let high = Arc::make_mut(&mut self.chunks[place]).split_off(keep);
            self.chunks.insert(place + 1, Arc::new(high));
        }
        true
    }

    /// Removes an element. Returns whether it was in the set.
    pub fn remove(&mut self, key: K) -> bool {
        let place = self.chunk_index(key);
        let Some(position) =
            self.chunks.get(place).and_then(|chunk| chunk.binary_search(&key).ok())
        else {
            return false;
        };
        let chunk = Arc::make_mut(&mut self.chunks[place]);
        chunk.remove(position);
        if chunk.is_empty() {
            self.chunks.remove(place);
        }
        self.len -= 1;
        true
    }

    /// The number of elements below `key`.
    pub fn rank(&self, key: K) -> usize {
        let place = self.chunk_index(key);
        let within =
            self.chunks.get(place).map_or(0, |chunk| chunk.partition_point(|&other| other < key));
        self.chunks[..place].iter().map(|chunk| chunk.len()).sum::<usize>() + within
    }

    /// All elements, ascending.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = K> + '_ {
        self.chunks.iter().flat_map(|chunk| chunk.iter().copied())
    }

    /// The elements from `key` on, ascending.
    pub fn starting_at(&self, key: K) -> impl Iterator<Item = K> + '_ {
        let chunks = self.chunks[self.chunk_index(key)..].iter();
        chunks.flat_map(move |chunk| {
            chunk[chunk.partition_point(|&other| other < key)..].iter().copied()
        })
    }

    /// The elements above `key`, ascending.
    pub fn after(&self, key: K) -> impl Iterator<Item = K> + '_ {
        self.starting_at(key).skip_while(move |&other| other == key)
    }

    /// The elements below `key`, descending.
    pub fn before(&self, key: K) -> impl Iterator<Item = K> + '_ {
        let end = (self.chunk_index(key) + 1).min(self.chunks.len());
        let rest = self.chunks[..end].iter().rev().flat_map(|chunk| chunk.iter().rev().copied());
        rest.skip_while(move |&other| other >= key)
    }

    /// The index of the first chunk whose last element is not below `key`; the number of chunks if
    /// there is none.
    fn chunk_index(&self, key: K) -> usize {
        self.chunks.partition_point(|chunk| chunk.last().is_some_and(|&last| last < key))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::collections::BTreeSet;
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(48))]

        #[test]
        fn behaves_as_a_plain_set(
            steps in proptest::collection::vec((0_u8..5, 0_u32..4000), 1..4000),
            ascending: bool,
        ) {
            let mut set = CowSet::new();
            let mut model = BTreeSet::new();
            let mut frozen = (set.clone(), model.clone());
            if ascending {
                (1000..3000).for_each(|key| assert_eq!(set.insert(key), model.insert(key)));
            }
            for (step, (kind, key)) in steps.into_iter().enumerate() {
                match kind {
                    0..=2 => prop_assert_eq!(set.insert(key), model.insert(key)),
                    _ => prop_assert_eq!(set.remove(key), model.remove(&key)),
                }
                prop_assert_eq!(
                    (set.len(), set.first(), set.contains(key)),
                    (model.len(), model.first().copied(), model.contains(&key))
                );
                if step % 500 == 0 {
                    prop_assert!(set.after(key).eq(model.range(key + 1..).copied()));
                    prop_assert_eq!(set.rank(key), model.range(..key).count());
                    prop_assert!(set.before(key).eq(model.range(..key).rev().copied()));
                    frozen = (set.clone(), model.clone());
                }
            }
            prop_assert!(set.iter().eq(model.iter().copied()));
            prop_assert!(frozen.0.iter().eq(frozen.1.iter().copied()));
            prop_assert!(set.chunks.iter().all(|chunk| !chunk.is_empty() && chunk.len() < CHUNK));
        }
    }
}
