//! What a node has seen of the payment provider since its start, for metrics.

use std::sync::atomic::AtomicU64;
use std::time::Instant;

use parking_lot::Mutex;

/// Numbers of requests to the provider, by their result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Requests {
    /// The provider responded about the request itself. This includes declined cards.
    pub responded: u64,
    pub no_response: u64,
    /// The provider refused our key, or refused a payment because of our account or our request.
    pub account_errors: u64,
    /// When the last account error was, unless a payment has reached a bank since.
    pub account_error_at: Option<Instant>,
}

/// How the provider's events reach this node.
#[derive(Debug, Default)]
pub struct EventStats {
    pub webhooks_ok: AtomicU64,
    pub webhooks_bad_signature: AtomicU64,
    /// Webhooks that could not be handled. The provider repeats them.
    pub webhooks_failed: AtomicU64,
    /// Events of this cluster that were read from the provider's list.
    pub listed: AtomicU64,
    /// When this node last reached the end of that list, or began to follow it; `None` while
    /// another node follows it.
    pub caught_up_at: Mutex<Option<Instant>>,
}
