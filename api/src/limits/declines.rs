//! The payments that are decided after their requests, and the metrics of declines. The limit
//! itself is an [allowance](super::allowances).

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use boxoffice_ledger::ids::RequestId;
use parking_lot::Mutex;

use super::allowances::Deferred;
use crate::backend::Metric;

#[derive(Default)]
pub struct Declines {
    /// The allowances for payments bound their number.
    pending: Mutex<BTreeMap<RequestId, Deferred>>,
    declined: AtomicU64,
    blocked: AtomicU64,
}

impl Declines {
    /// Keeps the charge for a later decline. A retry replaces that of its first request.
    pub fn add_pending(&self, request: RequestId, decline: Deferred) {
        self.pending.lock().insert(request, decline);
    }

    /// `None` if the payment is counted already.
    pub fn take_pending(&self, request: RequestId) -> Option<Deferred> {
        self.pending.lock().remove(&request)
    }

    pub fn count_declined(&self) {
        self.declined.fetch_add(1, Relaxed);
    }

    pub fn count_blocked(&self) {
        self.blocked.fetch_add(1, Relaxed);
    }

    pub fn metrics(&self) -> [Metric; 2] {
        [
            Metric::counter(
                "payment_declines",
                "Declined payments, except those of trusted addresses",
                self.declined.load(Relaxed),
            ),
            Metric::counter(
                "payments_blocked",
                "Payments refused because their network had too many declines",
                self.blocked.load(Relaxed),
            ),
        ]
    }
}
