//! While the provider refuses PayPal, checks whether it still does, and tells the other nodes, so
//! that none of them offers it.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_ledger::money::Money;
use futures::future::join_all;

use crate::service::Service;
use crate::service::base::workers::{PAUSE, context};

/// The pause between two checks doubles up to this.
const PAUSE_MAX: Duration = Duration::from_secs(300);

pub async fn run(service: Arc<Service>) {
    if !service.payments.has_paypal {
        return;
    }
    let provider = &service.payments.provider;
    let mut pause = PAUSE;
    loop {
        tokio::time::sleep(pause).await;
        for total in provider.paypal_refusals() {
            provider.check_paypal(total).await;
        }
        let refused = provider.paypal_refusals();
        for &total in &refused {
            tell_members(&service, total).await;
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
            provider.check_paypal(total).await;
        }
    }
}
