//! Checks whether the provider accepts PayPal in the currencies of coming events. While it refuses
//! one, checks whether it still does, and tells the other nodes, so that none of them offers it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_cluster_config::payment::PaymentMethod;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::money::Money;
use futures::future::{join, join_all};

use crate::service::Service;
use crate::service::base::workers::{PAUSE, context};

/// The pause between two checks doubles up to this.
const PAUSE_MAX: Duration = Duration::from_secs(300);

/// The amount of a first check, in minor units. It is above the minimum of each currency of PayPal.
const CHECKED_AMOUNT: u64 = 10_000;

pub async fn run(service: Arc<Service>) {
    if service.payments.has_paypal {
        join(check_currencies(&service), follow_refusals(&service)).await;
    }
}

/// Checks each currency once: at the node's start, or with the first event that has it. If an old
/// event changes to a new currency, its first payment is the check.
async fn check_currencies(service: &Service) {
    let provider = &service.payments.provider;
    let mut newest = EventId(0);
    let mut checked = BTreeSet::new();
    loop {
        let now = service.clock();
        let mut currencies = BTreeSet::new();
        for event in service.replicas.catalog.read().events_after(newest) {
            newest = event.id;
            currencies.extend((!event.is_past(now)).then_some(event.terms.currency));
        }
        for currency in currencies.into_iter().filter(|currency| checked.insert(*currency)) {
            let total = Money { amount: CHECKED_AMOUNT, currency };
            let mut pause = PAUSE;
            while provider.offers(PaymentMethod::Paypal, currency)
                && provider.check_paypal(total).await.is_err()
            {
                tokio::time::sleep(pause).await;
                pause = (2 * pause).min(PAUSE_MAX);
            }
        }
        tokio::time::sleep(PAUSE).await;
    }
}

async fn follow_refusals(service: &Service) {
    let provider = &service.payments.provider;
    let mut pause = PAUSE;
    loop {
        tokio::time::sleep(pause).await;
        for total in provider.paypal_refusals() {
            let _ = provider.check_paypal(total).await;
        }
        let refused = provider.paypal_refusals();
        for &total in &refused {
            tell_members(service, total).await;
        }
        pause = if refused.is_empty() { PAUSE } else { (2 * pause).min(PAUSE_MAX) };
    }
}

/// A node that misses this hears it in the next round, or from the provider.
async fn tell_members(service: &Service, Money { amount, currency }: Money) {
    let members = Vec::from_iter(
        service.replicas.catalog.read().members().active().map(|member| NodeId(member.node)),
    );
    let tell = |node| service.ask_node(context(), CATALOG, node).doubt_paypal(amount, currency);
    join_all(members.into_iter().map(tell)).await;
}

impl Service {
    /// The provider has refused PayPal for this total at another node.
    pub async fn doubt_paypal(&self, total: Money) {
        let provider = &self.payments.provider;
        if provider.paypal_refusals().iter().all(|known| known.currency != total.currency) {
            let _ = provider.check_paypal(total).await;
        }
    }
}
