//! A part of the page cache with its own limit in bytes. It evicts the least recently used pages.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use lru::LruCache;
use parking_lot::Mutex;

use super::Key;
use super::page::Page;

pub(super) struct Pool {
    /// Its label in metrics.
    pub name: &'static str,
    pub hits: AtomicU64,
    pub misses: AtomicU64,
    bytes_max: usize,
    kept: Mutex<Kept>,
}

struct Kept {
    pages: LruCache<Key, Arc<Page>>,
    /// The sum of [`Page::bytes`].
    bytes: usize,
}

impl Pool {
    pub fn new(name: &'static str, bytes_max: usize) -> Self {
        let kept = Mutex::new(Kept { pages: LruCache::unbounded(), bytes: 0 });
        Self { name, hits: AtomicU64::new(0), misses: AtomicU64::new(0), bytes_max, kept }
    }

    /// The page may be outdated.
    pub fn get(&self, key: Key) -> Option<Arc<Page>> {
        self.kept.lock().pages.get(&key).cloned()
    }

    /// Keeps a page, unless it is larger than the pool, or a later rendering has overtaken it.
    pub fn put(&self, key: Key, page: Arc<Page>) {
        let Kept { pages, bytes } = &mut *self.kept.lock();
        let is_overtaken = pages.peek(&key).is_some_and(|kept| kept.start.at > page.start.at);
        if is_overtaken || page.bytes > self.bytes_max {
            return;
        }
        *bytes += page.bytes;
        *bytes -= pages.put(key, page).map_or(0, |replaced| replaced.bytes);
        while *bytes > self.bytes_max
            && let Some((_, evicted)) = pages.pop_lru()
        {
            *bytes -= evicted.bytes;
        }
    }

    pub fn bytes(&self) -> usize {
        self.kept.lock().bytes
    }
}
