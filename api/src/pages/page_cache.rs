//! The page cache: responses that are the same for everyone, each rendered once and kept in memory.
//! `page_response` decides what makes a page outdated, and who gets it.
//!
//! ```text
//! request -> is the cached page as new as the state that the request found on arrival?
//!              -- yes -> its bytes, in the client's coding
//!              -- no --> wait for the request that renders this page, and ask again; or render it
//! ```
//! A waiting request compares with the state at its arrival, not with the present one. So it waits
//! for at most two renderings, however fast that state changes.

mod flight;
mod page;
mod pool;

use std::hash::{BuildHasher, Hash, RandomState};
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use axum::http::{StatusCode, header};
use axum::response::Response;
use boxoffice_ledger::time::Timestamp;
use hyper::body::Body as _;
use tokio::time::Instant;

use crate::backend::{Metric, Sample};
use crate::config::WallClock;
use crate::http::compression::Coding;
use crate::http::error::HttpProblem;
use crate::http::headers;
use flight::Flights;
use page::Page;
use pool::Pool;

/// How long a node serves a page that can change without a new version: by time, or by a sale.
pub const BRIEF_LIFETIME: Duration = Duration::from_secs(1);
/// How long a node serves what it has got from another shard.
pub const REMOTE_LIFETIME: Duration = Duration::from_millis(250);

const MIB: usize = 1024 * 1024;
/// After this many renderings in a row that nobody could share, requests stop taking turns.
/// Otherwise, a crowd would get its errors one after the other.
const FAILURES_MAX: u8 = 2;

/// Identifies a page, and the pool that keeps it. It is a hash of the parsed request, so all keys
/// have one size. The request starts with a name that no other kind of page uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Key {
    pool: PoolId,
    hash: [u64; 2],
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum PoolId {
    Events,
    Queries,
    Files,
}

impl Key {
    /// One of the few pages that every event has. A client must not be able to invent more.
    pub fn event(request: impl Hash) -> Self {
        Self::new(PoolId::Events, request)
    }

    /// A page of which a client can ask for endless variations. Such pages evict only each other.
    pub fn query(request: impl Hash) -> Self {
        Self::new(PoolId::Queries, request)
    }

    /// A layout, or a file or document of the site.
    pub fn file(request: impl Hash) -> Self {
        Self::new(PoolId::Files, request)
    }

    fn new(pool: PoolId, request: impl Hash) -> Self {
        // With a secret key and 128 bits, no client finds two requests with the same hash.
        static HASHER: LazyLock<RandomState> = LazyLock::new(RandomState::new);
        Self { pool, hash: [0_u8, 1].map(|half| HASHER.hash_one((half, &request))) }
    }
}

/// A request for a page.
#[derive(Clone, Copy)]
pub struct Lookup {
    pub key: Key,
    pub coding: Coding,
    /// The request takes a page whose rendering began less than this long ago. With zero, it always
    /// renders its own. With `None`, only the version counts.
    pub lifetime: Option<Duration>,
    /// Whether the response could be for this client only. Then it is kept only if its
    /// `Cache-Control` is `public`.
    pub may_be_private: bool,
}

/// An extension of a rendered response: the time at which it becomes outdated.
#[derive(Clone, Copy)]
pub struct Expires(pub Timestamp);

/// What a request or a rendering found when it began.
#[derive(Clone, Copy)]
struct Start {
    at: Instant,
    version: u64,
}

impl Start {
    fn now(version: u64) -> Self {
        Self { at: Instant::now(), version }
    }
}

/// The rendered pages that a node keeps in memory.
pub struct PageCache {
    /// By [`PoolId`].
    pools: [Pool; 3],
    flights: Flights,
    clock: WallClock,
}

impl PageCache {
    /// An empty cache. It compares [`Expires`] with `clock`.
    pub fn new(clock: WallClock) -> Self {
        let pools = [
            Pool::new("events", 64 * MIB),
            Pool::new("queries", 32 * MIB),
            Pool::new("files", 128 * MIB),
        ];
        Self { pools, flights: Flights::default(), clock }
    }

    /// The cached response of a page that has no versions.
    pub fn get(&self, lookup: &Lookup) -> Option<Response> {
        self.hit(lookup, Start::now(0))
    }

    /// The cached response, or else that of `render`. `version` reads a number that rises when the
    /// page changes. It is always 0 for a page without versions.
    ///
    /// # Errors
    /// Those of `render`. They are neither kept nor shared.
    pub async fn get_or_render(
        &self,
        lookup: Lookup,
        version: impl Fn() -> u64,
        render: impl Future<Output = Result<Response, HttpProblem>>,
    ) -> Result<Response, HttpProblem> {
        let arrival = Start::now(version());
        if let Some(response) = self.hit(&lookup, arrival) {
            return Ok(response);
        }
        // Boxed, so that a hit needs no memory for it.
        Box::pin(self.miss(lookup, arrival, version, render)).await
    }

    async fn miss(
        &self,
        lookup: Lookup,
        arrival: Start,
        version: impl Fn() -> u64,
        render: impl Future<Output = Result<Response, HttpProblem>>,
    ) -> Result<Response, HttpProblem> {
        let mut turn = None;
        if lookup.lifetime != Some(Duration::ZERO) {
            turn = Some(self.flights.wait_for_turn(lookup.key).await);
            if let Some(response) = self.hit(&lookup, arrival) {
                return Ok(response);
            }
            turn.take_if(|turn| *turn.failures >= FAILURES_MAX);
        }

        self.pool(lookup.key).misses.fetch_add(1, Relaxed);
        let start = Start::now(version());
        let rendered = render.await;
        let is_shared = rendered.as_ref().is_ok_and(|response| may_share(&lookup, response));
        if let Some(turn) = &mut turn {
            *turn.failures = if is_shared { 0 } else { *turn.failures + 1 };
        }
        if is_shared { self.keep(&lookup, start, rendered?).await } else { rendered }
    }

    /// Hits, misses and bytes, by pool.
    pub fn metrics(&self) -> [Metric; 3] {
        [
            Metric::counters(
                "page_cache_hits",
                "Responses from the page cache",
                self.samples(|pool| pool.hits.load(Relaxed)),
            ),
            Metric::counters(
                "page_cache_misses",
                "Pages that had to be rendered",
                self.samples(|pool| pool.misses.load(Relaxed)),
            ),
            Metric::gauges(
                "page_cache_bytes",
                "Size of the cached pages, with room for their compressed forms",
                self.samples(|pool| pool.bytes() as f64),
            ),
        ]
    }

    fn hit(&self, lookup: &Lookup, arrival: Start) -> Option<Response> {
        let pool = self.pool(lookup.key);
        let page = pool.get(lookup.key)?;
        let age = arrival.at.saturating_duration_since(page.start.at);
        let is_current = page.start.version >= arrival.version
            && lookup.lifetime.is_none_or(|lifetime| age < lifetime)
            && page.expires.is_none_or(|Expires(at)| (self.clock)() < at.0);
        is_current.then(|| {
            pool.hits.fetch_add(1, Relaxed);
            // A page without a lifetime has every change, so it does not age.
            page.response(lookup.coding, lookup.lifetime.map(|_| age))
        })
    }

    async fn keep(
        &self,
        lookup: &Lookup,
        start: Start,
        response: Response,
    ) -> Result<Response, HttpProblem> {
        let page = Arc::new(Page::new(start, response).await?);
        self.pool(lookup.key).put(lookup.key, Arc::clone(&page));
        Ok(page.response(lookup.coding, None))
    }

    fn pool(&self, key: Key) -> &Pool {
        &self.pools[key.pool as usize]
    }

    fn samples<T>(&self, value: fn(&Pool) -> T) -> Vec<Sample<T>> {
        let sample =
            |pool: &Pool| Sample { labels: vec![("pool", pool.name.into())], value: value(pool) };
        self.pools.iter().map(sample).collect()
    }
}

fn may_share(lookup: &Lookup, response: &Response) -> bool {
    response.status() == StatusCode::OK
        && response.body().size_hint().exact().is_some()
        && !response.headers().contains_key(header::SET_COOKIE)
        && (!lookup.may_be_private || headers::is_public(response.headers()))
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicU64;

    use super::*;

    fn lookup(key: Key) -> Lookup {
        Lookup { key, coding: Coding::Identity, lifetime: None, may_be_private: false }
    }

    async fn put(cache: &PageCache, key: Key, version: u64, response: Response) {
        cache.get_or_render(lookup(key), || version, async { Ok(response) }).await.unwrap();
    }

    #[tokio::test]
    async fn a_full_pool_evicts_only_its_own_unused_pages() {
        let cache = PageCache::new(Arc::new(|| 0));
        let has = |key| cache.get(&lookup(key)).is_some();
        let large = |bytes| Response::new(vec![0_u8; bytes].into());
        for version in 0..3 {
            put(&cache, Key::event(0), version, large(MIB)).await;
        }
        for number in 0..100 {
            put(&cache, Key::query(number), 0, large(MIB)).await;
            assert!(has(Key::query(0)), "it is in use");
        }
        put(&cache, Key::query(100), 0, large(32 * MIB)).await;

        assert!(has(Key::event(0)));
        assert_eq!([1, 99, 100].map(Key::query).map(has), [false, true, false]);
        assert_eq!(cache.pools.each_ref().map(|pool| pool.bytes() / MIB), [1, 31, 0]);
    }

    #[tokio::test]
    async fn a_page_expires_by_the_clock() {
        static NOW: AtomicU64 = AtomicU64::new(6);
        let cache = PageCache::new(Arc::new(|| NOW.load(Relaxed)));
        let mut response = Response::default();
        response.extensions_mut().insert(Expires(Timestamp(7)));
        put(&cache, Key::event(0), 0, response).await;
        assert!(cache.get(&lookup(Key::event(0))).is_some());
        NOW.store(7, Relaxed);
        assert!(cache.get(&lookup(Key::event(0))).is_none());
    }
}
