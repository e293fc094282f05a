//! `CowMap`: a hash map that stores its entries in chunks in insertion order, and finds them
//! through an index. New entries are neighbours in memory, whatever their keys. That saves page
//! faults and cache misses when hundreds of thousands arrive at once.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::borrow::Borrow;
use core::mem;

use super::CowKey;
use super::index::CowIndex;

/// Entries per chunk: what a write copies if a clone shares the chunk.
const CHUNK: usize = 64;

/// A copy-on-write hash map for less than 2^32 entries. `clone` costs one reference count per chunk
/// of the entries and of the index.
#[derive(Clone, Debug)]
pub struct CowMap<K, V> {
    /// `None` until the first insert, because most maps of most sales stay empty.
    table: Option<Box<Table<K, V>>>,
}

#[derive(Clone, Debug)]
struct Table<K, V> {
    index: CowIndex,
    /// All chunks but the last are full.
    chunks: Vec<Arc<Vec<(K, V)>>>,
}

impl<K, V> Default for CowMap<K, V> {
    fn default() -> Self {
        Self { table: None }
    }
}

impl<K, V> Default for Table<K, V> {
    fn default() -> Self {
        Self { index: CowIndex::default(), chunks: Vec::new() }
    }
}

impl<K: CowKey + Eq + Clone, V: Clone> CowMap<K, V> {
    pub fn new() -> Self {
        Self::default()
    }

    /// The number of entries.
    pub fn len(&self) -> usize {
        self.table.as_ref().map_or(0, |table| table.index.len())
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The value for this key.
    pub fn get<Q>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
        Q: CowKey + Eq + ?Sized,
    {
        let table = self.table.as_ref()?;
        let place = table.find(key.hash64(), key)?;
        table.entry(place).map(|(_, value)| value)
    }

    /// Whether the map contains this key.
    pub fn contains<Q>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
        Q: CowKey + Eq + ?Sized,
    {
        self.get(key).is_some()
    }

    /// Mutable access to the value for this key. Copies the chunk if a clone shares it, even if the
    /// caller then changes nothing.
    pub fn get_mut<Q>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
        Q: CowKey + Eq + ?Sized,
    {
        let table = self.table.as_mut()?;
        let place = table.find(key.hash64(), key)?;
        table.entry_mut(place).map(|(_, value)| value)
    }

    /// The value for this key. Inserts one if the key is missing.
    pub fn get_or_insert_with(&mut self, key: K, make: impl FnOnce() -> V) -> &mut V {
        let hash = key.hash64();
        let table = self.table.get_or_insert_default();
        match table.find(hash, &key).map(|place| place as usize) {
            Some(place) => &mut Arc::make_mut(&mut table.chunks[place / CHUNK])[place % CHUNK].1,
            None => table.push(hash, key, make()),
        }
    }

    /// Sets the value for this key. Returns the previous value.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let hash = key.hash64();
        let table = self.table.get_or_insert_default();
        if let Some((_, known)) = table.find(hash, &key).and_then(|place| table.entry_mut(place)) {
            return Some(mem::replace(known, value));
        }
        table.push(hash, key, value);
        None
    }

    /// Removes a key. Returns its value. Copies nothing if the key is missing.
    pub fn remove<Q>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
        Q: CowKey + Eq + ?Sized,
    {
        let table = self.table.as_mut()?;
        let hash = key.hash64();
        let place = table.find(hash, key)?;
        let last = table.index.len() as u32 - 1;
        let chunk = Arc::make_mut(table.chunks.last_mut()?);
        let mut entry = chunk.pop()?;
        if chunk.is_empty() {
            table.chunks.pop();
        }
        table.index.remove(hash, place);
        if place != last {
            // The last entry moves to the position of the removed one.
            table.index.relocate(entry.0.hash64(), last, place);
            mem::swap(table.entry_mut(place)?, &mut entry);
        }
        Some(entry.1)
    }

    /// All entries in key order. There is no way to iterate in another order. It sorts, so it is
    /// meant for snapshots and checks.
    pub fn sorted(&self) -> Vec<(&K, &V)>
    where
        K: Ord,
    {
        let mut entries = Vec::with_capacity(self.len());
        entries.extend(self.unordered());
        entries.sort_unstable_by(|left, right| left.0.cmp(right.0));
        entries
    }

    /// The entries whose value fits, in key order. It reads all entries, but sorts only these.
    pub fn sorted_where(&self, fits: impl Fn(&V) -> bool) -> Vec<(&K, &V)>
    where
        K: Ord,
    {
        let mut entries: Vec<_> = self.unordered().filter(|(_, value)| fits(value)).collect();
        entries.sort_unstable_by(|left, right| left.0.cmp(right.0));
        entries
    }

    /// The first `max` values that fit, ascending by `key`, which must differ between values. It
    /// reads all entries, but sorts only these.
    pub fn first_where<O: Ord>(
        &self,
        max: usize,
        key: impl Fn(&V) -> O,
        fits: impl Fn(&V) -> bool,
    ) -> Vec<&V> {
        let all = self.unordered().map(|(_, value)| value);
        let mut values: Vec<&V> = all.filter(|value| fits(value)).collect();
        if max < values.len() {
            values.select_nth_unstable_by_key(max, |value| key(value));
            values.truncate(max);
        }
        values.sort_unstable_by_key(|value| key(value));
        values
    }

    /// Private, because the order differs between replicas.
    fn unordered(&self) -> impl Iterator<Item = (&K, &V)> {
        let chunks = self.table.iter().flat_map(|table| &table.chunks);
        chunks.flat_map(|chunk| chunk.iter()).map(|(key, value)| (key, value))
    }
}

impl<K: Clone, V: Clone> Table<K, V> {
    #[inline]
    fn find<Q>(&self, hash: u64, key: &Q) -> Option<u32>
    where
        K: Borrow<Q>,
        Q: CowKey + Eq + ?Sized,
    {
        self.index
            .find(hash, |place| self.entry(place).is_some_and(|(known, _)| known.borrow() == key))
    }

    fn entry(&self, place: u32) -> Option<&(K, V)> {
        self.chunks.get(place as usize / CHUNK)?.get(place as usize % CHUNK)
    }

    fn entry_mut(&mut self, place: u32) -> Option<&mut (K, V)> {
        Arc::make_mut(self.chunks.get_mut(place as usize / CHUNK)?).get_mut(place as usize % CHUNK)
    }

    /// Adds an entry whose key is not in the map. Returns its value.
    fn push(&mut self, hash: u64, key: K, value: V) -> &mut V {
        let len = self.index.len();
        let place = len / CHUNK;
        let at = len % CHUNK;
        if at == 0 {
            // Most maps stay small, so only the chunks after the first are allocated at full size.
            self.chunks.push(Arc::new(if place == 0 {
                Vec::new()
            } else {
                Vec::with_capacity(CHUNK)
            }));
        }
        self.index.insert(hash, len as u32);
        let chunk = Arc::make_mut(&mut self.chunks[place]);
        chunk.push((key, value));
        &mut chunk[at].1
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::collections::BTreeMap;
    use alloc::vec;
    use proptest::prelude::*;

    fn entries(map: &CowMap<u64, u32>) -> Vec<(u64, u32)> {
        map.sorted().into_iter().map(|(key, value)| (*key, *value)).collect()
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        #[test]
        fn behaves_as_a_plain_map_and_clones_stay_frozen(
            steps in proptest::collection::vec((0_u8..8, 0_u64..600, any::<u32>()), 1..3000),
        ) {
            let mut map = CowMap::new();
            let mut model = BTreeMap::new();
            let mut frozen: Vec<(CowMap<u64, u32>, BTreeMap<u64, u32>)> = vec![];
            for (kind, key, value) in steps {
                match kind {
                    0..=3 => prop_assert_eq!(map.insert(key, value), model.insert(key, value)),
                    4 => prop_assert_eq!(map.remove(&key), model.remove(&key)),
                    5 => {
                        prop_assert_eq!(map.get_mut(&key).copied(), model.get(&key).copied());
                        if let Some(found) = map.get_mut(&key) {
                            *found = value;
                            model.insert(key, value);
                        }
                    }
                    6 => {
                        let made = *map.get_or_insert_with(key, || value);
                        prop_assert_eq!(made, *model.entry(key).or_insert(value));
                    }
                    _ if frozen.len() < 8 => frozen.push((map.clone(), model.clone())),
                    _ => prop_assert_eq!(map.get(&key), model.get(&key)),
                }
                prop_assert_eq!(map.len(), model.len());
            }
            frozen.push((map, model));
            for (map, model) in frozen {
                prop_assert_eq!(entries(&map), model.into_iter().collect::<Vec<_>>());
            }
        }
    }

    #[test]
    fn a_write_copies_only_the_chunk_it_touches() {
        let mut map = CowMap::new();
        for key in 0..10_000_u64 {
            map.insert(key, 0_u8);
        }
        let frozen = map.clone();
        map.insert(5, 1);
        assert_eq!(map.remove(&99_999), None);
        let [new, old] = [&map, &frozen].map(|map| &map.table.as_ref().unwrap().chunks);
        let shared = new.iter().zip(old).filter(|(left, right)| Arc::ptr_eq(left, right)).count();
        assert_eq!(shared, old.len() - 1);
        assert_eq!((frozen.get(&5), map.get(&5)), (Some(&0), Some(&1)));
    }
}
