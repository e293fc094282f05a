//! Counts refused connections and calls of peers, and logs them at a limited rate.

use std::fmt::Display;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

/// Interval between two log lines of one kind.
const LOG_INTERVAL: Duration = Duration::from_secs(10);

/// Refusals since the start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RefusalCounts {
    /// Failed TLS handshakes, incoming and outgoing: no TLS, no certificate of the CA, an expired
    /// one, or one of another node than the one that was called.
    pub handshakes: u64,
    /// Connections and calls from senders that do not belong to this cluster, or are not the node
    /// that they claim to be.
    pub identities: u64,
}

#[derive(Default)]
pub struct Refusals {
    handshakes: Tally,
    identities: Tally,
}

#[derive(Default)]
struct Tally {
    count: AtomicU64,
    logged_at: Mutex<Option<Instant>>,
}

impl Refusals {
    /// Counts a failed handshake.
    pub fn count_handshake(&self, with: &dyn Display, why: &dyn Display) {
        if self.handshakes.count_and_log() {
            tracing::warn!(%with, %why, "TLS handshake with a node failed");
        }
    }

    /// Counts a connection or call with a wrong identity.
    pub fn count_identity(&self, from: &dyn Display, why: &dyn Display) {
        if self.identities.count_and_log() {
            tracing::warn!(%from, %why, "call from a peer refused");
        }
    }

    pub fn counts(&self) -> RefusalCounts {
        RefusalCounts {
            handshakes: self.handshakes.count.load(Relaxed),
            identities: self.identities.count.load(Relaxed),
        }
    }
}

impl Tally {
    /// Counts one refusal. Returns whether it should be logged.
    fn count_and_log(&self) -> bool {
        self.count.fetch_add(1, Relaxed);
        let mut logged_at = self.logged_at.lock();
        let is_due = logged_at.is_none_or(|last| last.elapsed() >= LOG_INTERVAL);
        if is_due {
            *logged_at = Some(Instant::now());
        }
        is_due
    }
}
