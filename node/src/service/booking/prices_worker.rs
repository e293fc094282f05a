//! Proposes price changes that are due. Runs on the leader of each event group. The new price, and
//! whether the change is really due, are decided when the entry is applied. So proposing a change
//! twice makes one change.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::seats::{DueStep, EventSale, SeatLedger};

use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{Worker, leads, write};
use crate::service::views::sale_dates::set_dates;

const EVERY: Duration = Duration::from_secs(1);

pub async fn run(service: Arc<Service>, group: GroupId) {
    let Some(replica) = service.replicas.events.get(&group).cloned() else { return };
    loop {
        tokio::time::sleep(EVERY).await;
        if !leads(&service, group) {
            continue;
        }
        let is_dynamic = |sale: &&EventSale| sale.has_dynamic_pricing();
        let events: Vec<EventId> =
            replica.read().watched_events().filter(is_dynamic).map(EventSale::id).collect();
        for event in events.into_iter().take_while(|_| leads(&service, group)) {
            let _ = service.run_item(Worker::Prices, event, reprice(&service, event)).await;
        }
    }
}

/// Proposes the changes that are due by the cluster's clock. One that is proposed too early is
/// refused, which only costs its entry.
async fn reprice(service: &Service, event: EventId) -> Result<(), Failed> {
    let group = service.event_group(event);
    if let Some(command) = dates_to_deliver(service, event) {
        write::<SeatLedger>(service, group, &command).await?;
    }

    let now = service.clock();
    let rules = service.feature_level_of(group);
    let due = |sale: &EventSale| sale.due_steps(now, rules).filter(|step| step.at <= now).collect();
    let steps: Vec<DueStep> =
        service.seats(event)?.read().event(event).map(due).unwrap_or_default();
    for DueStep { level, version, from, .. } in steps {
        let command = SeatCommand::Reprice { event, level, version, from };
        write::<SeatLedger>(service, group, &command).await?;
    }
    Ok(())
}

/// The command that tells a sale of dates that have changed in the catalog.
fn dates_to_deliver(service: &Service, event: EventId) -> Option<SeatCommand> {
    let sale = service.seats(event).ok()?.read().frozen(event).filter(|sale| sale.needs_dates())?;
    // A past event that got scarcity instead of demand keeps its last price.
    if sale.terms().dates.is_none() && service.is_over(event) {
        return None;
    }
    let listed = service.replicas.catalog.read().event(event).cloned()?;
    let dates = service.newer_dates(&listed, sale.terms())?;
    Some(set_dates(&listed, &sale.current_terms(), dates))
}
