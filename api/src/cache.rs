//! A bounded cache.

use std::collections::HashMap;
use std::hash::Hash;

use parking_lot::RwLock;

/// A cache with two generations of entries. When the young generation holds half of the entries, it
/// replaces the old one, and the entries that were not used since are dropped.
pub struct Cache<K, V> {
    inner: RwLock<(HashMap<K, V>, HashMap<K, V>)>,
    most: usize,
}

impl<K: Hash + Eq + Copy, V: Clone> Cache<K, V> {
    /// An empty cache for at most `most` entries.
    pub fn new(most: usize) -> Self {
        Self { inner: RwLock::new((HashMap::new(), HashMap::new())), most }
    }

    /// The value of a key. Reading an entry keeps it in the cache.
    pub fn get(&self, key: &K) -> Option<V> {
        let old = {
            let inner = self.inner.read();
            if let Some(value) = inner.0.get(key) {
                return Some(value.clone());
            }
            inner.1.get(key)?.clone()
        };
        self.put(*key, old.clone());
        Some(old)
    }

    pub fn put(&self, key: K, value: V) {
        let mut inner = self.inner.write();
        if inner.0.len() >= self.most / 2 {
            inner.1 = std::mem::take(&mut inner.0);
        }
        inner.0.insert(key, value);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_bounded_and_keeps_what_is_used() {
        let cache = Cache::new(100);
        for number in 0..1_000 {
            cache.put(number, number);
            assert_eq!(cache.get(&0), Some(0), "asked for all the time");
        }
        assert_eq!(cache.get(&500), None);
        let inner = cache.inner.read();
        assert!(inner.0.len() + inner.1.len() <= 100);
    }
}
