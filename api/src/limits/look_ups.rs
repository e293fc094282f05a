//! Remembers what the backend said about callers above their limit, so that a flood of refused
//! requests does not reach it.

use std::hash::Hash;
use std::sync::Arc;

use boxoffice_ledger::time::Timestamp;
use tokio::sync::OnceCell;

use crate::cache::Cache;

/// How long a result is used, in microseconds.
const KEPT_US: u64 = 10_000_000;
const RESULTS_MAX: usize = 20_000;

pub struct LookUps<K, V>(Cache<K, Arc<LookUp<V>>>);

struct LookUp<V> {
    started: Timestamp,
    result: OnceCell<V>,
}

impl<K: Copy + Eq + Hash, V> Default for LookUps<K, V> {
    fn default() -> Self {
        Self(Cache::new(RESULTS_MAX))
    }
}

impl<K: Copy + Eq + Hash, V: Copy> LookUps<K, V> {
    /// A recent result for this key, or else that of `ask`. Concurrent callers share one look-up.
    pub async fn get(&self, key: K, now: Timestamp, ask: impl Future<Output = V>) -> V {
        let recent = self.0.get(&key).filter(|known| known.started.0.abs_diff(now.0) < KEPT_US);
        let look_up = recent.unwrap_or_else(|| {
            let new = Arc::new(LookUp { started: now, result: OnceCell::new() });
            self.0.put(key, Arc::clone(&new));
            new
        });
        *look_up.result.get_or_init(|| ask).await
    }
}
