//! What the sender of this node reports for its metrics.

use std::sync::atomic::{AtomicU64, Ordering};

use super::SendError;

#[derive(Default)]
pub struct MailStats {
    sent: AtomicU64,
    failed: AtomicU64,
    given_up: AtomicU64,
}

impl MailStats {
    /// Counts a try. `is_over` says that no other one follows.
    pub fn count(&self, sent: &Result<bool, SendError>, is_over: bool) {
        let counter = match sent {
            Ok(false) => return,
            Ok(true) => &self.sent,
            Err(_) if is_over => &self.given_up,
            Err(_) => &self.failed,
        };
        counter.fetch_add(1, Ordering::Relaxed);
    }

    /// The number of tries, by their result.
    pub fn tries(&self) -> [(&'static str, u64); 3] {
        let counters =
            [("sent", &self.sent), ("failed", &self.failed), ("given_up", &self.given_up)];
        counters.map(|(result, counter)| (result, counter.load(Ordering::Relaxed)))
    }
}
