//! Proposes price changes that are due. Runs on the leader of each event group. The new price, and
//! whether the change is really due, are decided when the entry is applied. So proposing a change
//! twice makes one change.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::seats::{DueStep, SeatLedger};
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Timestamp;

use crate::service::Service;
use crate::service::workers::{leads, write};

const EVERY: Duration = Duration::from_secs(1);

/// Price changes per round; the others wait for the next round.
const STEPS_MAX: usize = 500;

pub async fn run(service: Arc<Service>, group: GroupId) {
    let Some(replica) = service.replicas.events.get(&group).cloned() else { return };
    loop {
        tokio::time::sleep(EVERY).await;
        if !leads(&service, group) {
            continue;
        }
        let steps = due(&replica.read(), service.clock());
        for (event, step) in steps {
            let command = SeatCommand::Reprice {
                event,
                level: step.level,
                version: step.version,
                from: step.from,
            };
            if let Err(failure) = write::<SeatLedger>(&service, group, &command).await {
                tracing::debug!(?failure, %event, "failed to change a price, retrying");
                break;
            }
        }
    }
}

/// Price changes of open sales that are due by the cluster's clock. One that is proposed too early
/// is refused, which only costs its entry.
fn due(ledger: &SeatLedger, now: Timestamp) -> Vec<(EventId, DueStep)> {
    let open = ledger.events().filter(|sale| {
        sale.has_dynamic_pricing()
            && sale.state() == SaleState::OnSale
            && sale.terms().opens_at.is_none_or(|opens_at| opens_at <= now)
    });
    let steps =
        open.flat_map(|sale| sale.due_steps(now).map(|step| (sale.id(), step)).collect::<Vec<_>>());
    steps.filter(|(_, step)| step.at <= now).take(STEPS_MAX).collect()
}
