//! Proposes price changes that are due. Runs on the leader of each event group. The new price, and
//! whether the change is really due, are decided when the entry is applied. So proposing a change
//! twice makes one change.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::seats::{DueStep, EventSale, SeatLedger};
use boxoffice_ledger::states::SaleState;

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
        let now = service.clock();
        let is_open = |sale: &&EventSale| {
            sale.has_dynamic_pricing()
                && sale.state() == SaleState::OnSale
                && sale.terms().opens_at.is_none_or(|opens_at| opens_at <= now)
        };
        let open: Vec<EventId> =
            replica.read().events().filter(is_open).map(EventSale::id).collect();
        // Only the catalog knows when a sale ends.
        let open = open.into_iter().filter(|event| !service.is_over(*event));
        for event in open.take_while(|_| leads(&service, group)) {
            let _ = service.run_item(Worker::Prices, event, reprice(&service, event)).await;
        }
    }
}

/// Proposes the changes that are due by the cluster's clock. One that is proposed too early is
/// refused, which only costs its entry.
async fn reprice(service: &Service, event: EventId) -> Result<(), Failed> {
    let now = service.clock();
    let due = |sale: &EventSale| sale.due_steps(now).filter(|step| step.at <= now).collect();
    let steps: Vec<DueStep> =
        service.seats(event)?.read().event(event).map(due).unwrap_or_default();
    for DueStep { level, version, from, .. } in steps {
        let command = SeatCommand::Reprice { event, level, version, from };
        write::<SeatLedger>(service, service.event_group(event), &command).await?;
    }
    Ok(())
}
