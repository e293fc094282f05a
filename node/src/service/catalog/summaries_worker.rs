//! Copies sales figures from an event group to the catalog, for the lists of all nodes. At most one
//! entry per second and group, not per event.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::ids::EventId;

use crate::service::Service;
use crate::service::base::workers::{Worker, leads, write};

const EVERY: Duration = Duration::from_secs(1);

/// An entry takes no more events from this size on; the others wait for the next second.
const FULL_BYTES: usize = 48 * 1024;

pub async fn run(service: Arc<Service>, group: GroupId) {
    let mut owed: BTreeSet<EventId> = BTreeSet::new();
    let mut led = false;
    loop {
        tokio::time::sleep(EVERY).await;
        owed.extend(service.feed.take_sales(group));
        if !leads(&service, group) {
            owed.clear();
            led = false;
            continue;
        }
        let Some(replica) = service.replicas.events.get(&group) else { return };
        if !led {
            // It is unknown what the previous leader has not sent yet, so send everything once.
            owed.extend(replica.read().events().map(|sale| sale.id()));
            led = true;
        }
        let mut lines = Vec::new();
        let mut batch = Vec::new();
        let mut bytes = 0;
        for &event in &owed {
            let summary = || replica.read().summary(event);
            let Some(line) = service.compute_item(Worker::Summaries, event, summary) else {
                continue;
            };
            bytes += line.as_ref().map_or(0, minicbor::len);
            lines.extend(line);
            batch.push(event);
            if bytes >= FULL_BYTES {
                break;
            }
        }
        let is_empty = lines.is_empty();
        let command = CatalogCommand::Summaries(lines);
        let work = async { Ok(write::<CatalogLedger>(&service, CATALOG, &command).await?) };
        if is_empty || service.run_item(Worker::Summaries, group, work).await.is_ok() {
            for id in batch {
                owed.remove(&id);
            }
        }
    }
}
