//! Notices a proxy that `limits.proxies` lacks, so that all its clients share the limits of one
//! address. Anybody can forge the header that shows it, so this is only a hint for `doctor`.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::num::NonZeroUsize;
use std::time::Duration;

use lru::LruCache;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::connections::{Block, household};
use super::refill;

/// An address that names this many clients looks like a proxy.
pub const CLIENTS_MIN: usize = 20;
/// How long an address is reported after it last named a client.
const REPORTED_FOR: Duration = Duration::from_hours(24);
/// The most addresses that are watched: those that named a client last.
const ADDRESSES_MAX: NonZeroUsize = NonZeroUsize::new(1_000).unwrap();
const REPORTED_MAX: usize = 10;

pub struct UnlistedProxies(Mutex<LruCache<IpAddr, Named>>);

struct Named {
    /// At most [`CLIENTS_MIN`].
    clients: BTreeSet<IpAddr>,
    last_at: Instant,
}

impl Default for UnlistedProxies {
    fn default() -> Self {
        Self(Mutex::new(LruCache::new(ADDRESSES_MAX)))
    }
}

impl UnlistedProxies {
    /// Notes that an untrusted address claims to forward a request of `client`.
    pub fn note(&self, from: IpAddr, client: IpAddr) {
        let last_at = refill::now();
        let mut all = self.0.lock();
        let new = || Named { clients: BTreeSet::new(), last_at };
        let named = all.get_or_insert_mut(household(from), new);
        named.last_at = last_at;
        if named.clients.len() < CLIENTS_MIN {
            named.clients.insert(household(client));
        }
    }

    /// The addresses that look like proxies, most recent first.
    pub fn addresses(&self) -> Vec<String> {
        let now = refill::now();
        let all = self.0.lock();
        let found = all.iter().filter(|(_, named)| {
            named.clients.len() == CLIENTS_MIN && now - named.last_at < REPORTED_FOR
        });
        found.take(REPORTED_MAX).map(|(from, _)| Block::Household(*from).to_string()).collect()
    }
}
