//! Releases reservations that have expired. Runs on the leader of each event group.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::time::Timestamp;

use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{Worker, leads, write};

const EVERY: Duration = Duration::from_secs(1);

pub async fn run(service: Arc<Service>, group: GroupId) {
    let Some(replica) = service.replicas.events.get(&group).cloned() else { return };
    loop {
        tokio::time::sleep(EVERY).await;
        if !leads(&service, group) {
            continue;
        }
        // A release cannot be undone, so clocks that jump ahead must not cause one.
        let until = service.retention_clock();
        let is_due =
            |sale: &&EventSale| sale.next_reservation_expiry().is_some_and(|at| at <= until);
        let events: Vec<EventId> =
            replica.read().expiring_events().filter(is_due).map(EventSale::id).collect();
        for event in events {
            let _ =
                service.run_item(Worker::Reservations, event, expire(&service, event, until)).await;
        }
    }
}

async fn expire(service: &Service, event: EventId, until: Timestamp) -> Result<(), Failed> {
    let command = SeatCommand::ExpireReservations { event, until };
    Ok(write::<SeatLedger>(service, service.event_group(event), &command).await?.check()?)
}
