//! Tells the other nodes whether this one reaches the payment provider, and finds one that does.

use std::sync::Arc;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{GroupId, NodeId};

use crate::payments::reachability::Peers;
use crate::service::Service;

pub async fn run(service: Arc<Service>) {
    let payments = &service.payments;
    if !payments.takes_payments() {
        return;
    }

    let standby = service.replicas.standby();
    // All event groups of a node have the same replicas.
    let group = service.replicas.events.keys().next().copied().unwrap_or(CATALOG);
    let exchange = |own| {
        service.raft.set_reaches_provider(own);
        let mut others = service.raft.fitness();
        others.remove(&service.node);
        if others.is_empty() || standby.is_on() {
            return None;
        }
        let replicas = service.settled_replicas(group);
        let replicas = replicas.iter().filter_map(|node| others.get(node));
        Some(Peers {
            replicas: replicas.map(|peer| peer.reaches_provider).collect(),
            has_failure: others.values().any(|peer| peer.reaches_provider == Some(false)),
        })
    };
    payments.reachability.watch(&payments.pacer, || payments.provider.probe(), exchange).await;
}

impl Service {
    /// Another replica of a group that reaches the provider. `None` if there is none, or if this
    /// node has the group and can make the calls itself.
    pub(super) fn provider_delegate(&self, group: GroupId) -> Option<NodeId> {
        if self.has_group(group) && !self.payments.reachability.is_isolated() {
            return None;
        }
        let fitness = self.raft.fitness();
        self.settled_replicas(group).into_iter().find(|node| {
            *node != self.node
                && fitness.get(node).is_some_and(|peer| peer.reaches_provider == Some(true))
        })
    }
}
