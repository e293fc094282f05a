//! Reports the visitors of events on this node to the catalog, so that all nodes list the most
//! popular events first. At most one entry every few seconds, and none without a new visitor.
//! Reports that fail are lost, because nothing depends on exact numbers.

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{CatalogCommand, EventViews};

use crate::service::Service;
use crate::service::base::workers::{Worker, write};

const EVERY: Duration = Duration::from_secs(5);

/// Events per entry; those with the most new visitors. Each takes at most 1.3 kB.
const EVENTS_MAX: usize = 500;

pub async fn run(service: Arc<Service>) {
    loop {
        tokio::time::sleep(EVERY).await;
        let work = async {
            let lines = new_visitors(&service);
            if !lines.is_empty() {
                write::<CatalogLedger>(&service, CATALOG, &CatalogCommand::Views(lines)).await?;
            }
            Ok(())
        };
        let _ = service.run_item(Worker::Views, "the new visitors", work).await;
    }
}

/// The visitors since the last call, without those that the catalog has counted today.
fn new_visitors(service: &Service) -> Vec<EventViews> {
    let mut lines = service.feed.take_views();
    let now = service.clock();
    for line in &mut lines {
        if let Some(counted) = service.replicas.catalog.read().visitors(line.event, now) {
            line.visitors.retain(|&mark| counted.is_new(mark));
        }
    }
    lines.retain(|line| !line.visitors.is_empty());
    lines.sort_unstable_by_key(|line| (Reverse(line.visitors.len()), line.event));
    lines.truncate(EVENTS_MAX);
    lines
}
