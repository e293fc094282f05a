//! Payments, orders, refunds and takings.

mod check;
mod metrics;
pub mod orders;
mod pay;
mod payable;
pub mod provider_reports;
pub mod provider_reports_worker;
pub mod reconcile;
pub mod reconcile_worker;
mod records;
mod refund;

use std::sync::Arc;

use boxoffice_api::cache::Cache;
use tokio::sync::Semaphore;

use crate::payments::health::EventStats;
use crate::payments::pacer::Pacer;
use crate::payments::{NoResponse, PaymentProvider, Payments};

pub struct State {
    provider: Arc<dyn PaymentProvider>,
    pacer: Arc<Pacer>,
    event_stats: EventStats,
    /// Cards of payment methods, as hashes; see `payable.rs`.
    cards: Cache<u64, Option<u64>>,
    /// How long buyers may take at their bank.
    bank_time_ms: u64,
    /// Permits for scans of whole sales by staff; see `records.rs`.
    sale_scans: Arc<Semaphore>,
}

impl State {
    pub fn new(provider: Arc<dyn PaymentProvider>, pacer: Arc<Pacer>, bank_time_ms: u64) -> Self {
        let sale_scans = Arc::new(Semaphore::new(records::SCANS_MAX));
        Self { provider, pacer, event_stats: EventStats::default(), cards: Cache::new(payable::CARDS_MAX), bank_time_ms, sale_scans }
    }

    /// False without a payment provider.
    pub fn takes_payments(&self) -> bool {
        self.provider.takes_payments()
    }

    /// Paces the requests to the provider. Queues slow down with it, and the members of the cluster share its rate.
    pub fn pacer(&self) -> &Pacer {
        &self.pacer
    }

    /// See [`PaymentProvider::list`]. Without a provider, the list is empty.
    pub async fn list(&self, since_s: u64, after: Option<&str>) -> Result<Payments, NoResponse> {
        if self.takes_payments() { self.provider.list(since_s, after).await } else { Ok(Payments::default()) }
    }
}
