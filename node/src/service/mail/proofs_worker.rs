//! Tells all other nodes about opened e-mails and paid orders, so that the node that charged an
//! address also credits it. Runs on every node.

use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::Context;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::NodeId;
use futures::future::join_all;
use tokio::time::{MissedTickBehavior, interval};

use crate::service::Service;
use crate::service::base::workers::context;

/// The time between two batches, and the longest wait for a node.
const INTERVAL: Duration = Duration::from_secs(1);

pub async fn run(service: Arc<Service>) {
    let Some(proofs) = service.links.proofs.get() else { return };
    let mut ticks = interval(INTERVAL);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        ticks.tick().await;
        let Some(batch) = proofs.take_batch() else { continue };
        let paid: Vec<String> = batch.paid.iter().map(ToString::to_string).collect();
        let cx = Context { deadline: Instant::now() + INTERVAL, ..context() };
        let calls = other_nodes(&service).into_iter().map(|node| {
            service.ask_node(cx, CATALOG, node).credit_proofs(batch.opened.clone(), paid.clone())
        });
        // A node that is down, or too old for this query, only misses the credit.
        let _ = join_all(calls).await;
    }
}

fn other_nodes(service: &Service) -> Vec<NodeId> {
    let catalog = service.replicas.catalog.read();
    let nodes = catalog.members().present().map(|member| NodeId(member.node));
    nodes.filter(|node| *node != service.node).collect()
}
