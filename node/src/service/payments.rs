//! Payments, orders, refunds and takings.

mod bank;
mod calls;
mod check;
mod exchange;
pub mod funds_worker;
mod metrics;
mod options;
pub mod orders;
mod outcomes;
mod pay;
pub mod paypal_worker;
pub mod provider_reports;
pub mod provider_reports_worker;
mod questions;
pub mod reachability_worker;
pub mod reconcile;
pub mod reconcile_worker;
pub mod records;
mod refund;
mod refund_steps;
mod refund_target;
mod seat_change;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::Context;
use boxoffice_api::cache::Cache;
use boxoffice_api::outcomes::Outcomes;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::payment::{Payment, PaymentMethod};
use boxoffice_ledger::ids::AttemptId;
use boxoffice_macros::async_trait;
use tokio::sync::Mutex;

use super::Service;
use super::base::context::context_of_system;
use crate::payments::health::EventStats;
use crate::payments::observed::ObservedProvider;
use crate::payments::pacer::{GlobalLimiter, Pacer};
use crate::payments::reachability::Reachability;
use crate::payments::unknown_methods::UnknownMethods;
use crate::payments::{NoResponse, PaymentProvider, Payments};

/// How long a node waits for a reservation from the catalog's leader. After that, it paces by
/// itself.
const RESERVATION_TIME: Duration = Duration::from_millis(300);

/// Why a refund is stuck after [`Refunding::Undecided`](crate::payments::Refunding::Undecided).
pub const UNDECIDED: &str = "the provider is still processing it, or repeats an earlier error";

pub struct State {
    provider: Arc<dyn PaymentProvider>,
    pacer: Arc<Pacer>,
    reachability: Arc<Reachability>,
    event_stats: EventStats,
    outcomes: Outcomes,
    unknown_methods: parking_lot::Mutex<UnknownMethods>,
    /// The attempts that this node is authorizing; see `calls.rs`.
    calls: parking_lot::Mutex<BTreeSet<AttemptId>>,
    /// When the provider was last asked about each attempt at a bank. Locked while it is asked; see
    /// `bank.rs`.
    bank_checks: Cache<AttemptId, Arc<Mutex<Option<Instant>>>>,
    /// How long buyers may take at their bank.
    bank_time_ms: u64,
    has_paypal: bool,
}

impl State {
    pub fn new(provider: Arc<dyn PaymentProvider>, pacer: Arc<Pacer>, config: &Payment) -> Self {
        let reachability = Arc::new(Reachability::default());
        let observed = ObservedProvider { inner: provider, reachability: reachability.clone() };
        Self {
            provider: Arc::new(observed),
            pacer,
            reachability,
            event_stats: EventStats::default(),
            outcomes: Outcomes::default(),
            unknown_methods: Default::default(),
            calls: Default::default(),
            bank_checks: Cache::new(bank::CHECKS_MAX),
            bank_time_ms: config.bank_time_ms(),
            has_paypal: config.has_paypal(),
        }
    }

    /// False without a payment provider.
    pub fn takes_payments(&self) -> bool {
        self.provider.takes_payments()
    }

    /// Those of the settings. The provider may not offer all of them.
    fn enabled_methods(&self) -> impl Iterator<Item = PaymentMethod> {
        [PaymentMethod::Card].into_iter().chain(self.has_paypal.then_some(PaymentMethod::Paypal))
    }

    /// Paces the requests to the provider. Queues slow down with it.
    pub fn pacer(&self) -> &Pacer {
        &self.pacer
    }

    /// See [`PaymentProvider::list`]. Without a provider, the list is empty.
    pub async fn list(&self, since_s: u64, after: Option<&str>) -> Result<Payments, NoResponse> {
        if self.takes_payments() {
            self.provider.list(since_s, after).await
        } else {
            Ok(Payments::default())
        }
    }
}

#[async_trait]
impl GlobalLimiter for Service {
    async fn reserve(&self, endpoint: &str, ahead: Duration) -> Option<Duration> {
        let cx = Context { deadline: Instant::now() + RESERVATION_TIME, ..context_of_system() };
        let reserved =
            self.ask_leader(cx, CATALOG).reserve_provider_call(endpoint.to_owned(), ahead).await;
        reserved.map_or_else(|_| self.payments.pacer.reserve(endpoint, ahead), |wait| wait.value)
    }
}
