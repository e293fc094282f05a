//! Creates the sales of published events in their event groups, and delivers corrected terms. Runs
//! on the leader of the catalog. Every step can be repeated. Many events are set up concurrently,
//! so that their commands share log entries.

use std::sync::Arc;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{
    CatalogCommand, Event, EventStatus, SaleAction, SaleSummary, SeatCommand,
};
use boxoffice_ledger::ids::{EventId, Request, RequestId};
use boxoffice_ledger::model::pricing::Policy;
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::SaleState;
use futures::{StreamExt, stream};

use super::import::is_imported;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context, leads_catalog, wait_for_work, write};
use crate::service::views::sale_dates::set_dates;

/// Events that are set up concurrently.
const CONCURRENCY: usize = 128;
/// Events that are read from the catalog at a time.
const ROUND: usize = 1_024;

pub async fn run(service: Arc<Service>) {
    loop {
        wait_for_work(service.feed.wakers(CATALOG).map(|wakers| &wakers.catalog)).await;
        // An event that cannot be set up must not block others, so each pass goes through all of
        // them.
        let mut last = None;
        while leads_catalog(&service) {
            let waiting = waiting(&service, last);
            let end = waiting.last().map(|event| event.id).filter(|id| is_imported(*id));
            if waiting.is_empty() && last.is_none() {
                break;
            }
            last = end;
            let service = &*service;
            let results = stream::iter(waiting)
                .map(|event| {
                    service.run_item(Worker::Provisioning, event.id, provision(service, event))
                })
                .buffer_unordered(CONCURRENCY);
            if results.fold(false, |some, result| async move { some || result.is_err() }).await {
                tokio::time::sleep(PAUSE).await;
            }
        }
    }
}

/// The next published events that their groups do not have yet, or not with their newest terms.
/// Imported ones come last, because no coordinator is waiting for them.
fn waiting(service: &Service, after: Option<EventId>) -> Vec<Arc<Event>> {
    let catalog = service.replicas.catalog.read();
    let (imported, made): (Vec<EventId>, Vec<EventId>) =
        catalog.unprovisioned().partition(|id| is_imported(*id));
    let imported = imported.into_iter().filter(|id| after.is_none_or(|after| *id > after));
    let events = made.into_iter().chain(imported).filter_map(|id| catalog.shared_event(id));
    events.filter(|event| event.status == EventStatus::Published).take(ROUND).collect()
}

async fn provision(service: &Service, event: Arc<Event>) -> Result<(), Failed> {
    let event = &*event;
    if !event.provisioned {
        create_sale(service, event).await?;
    }
    if event.terms.version > 0 {
        send(
            service,
            event,
            SeatCommand::SetTerms {
                event: event.id,
                terms: event.terms.clone(),
                start: event.expected_start(),
            },
        )
        .await?;
    }

    let done = CatalogCommand::Provisioned {
        event: event.id,
        terms: event.terms.version,
        summary: summary(service, event).await?,
    };
    write::<CatalogLedger>(service, CATALOG, &done).await?;
    Ok(())
}

async fn summary(service: &Service, event: &Event) -> Result<Option<SaleSummary>, Failed> {
    let sale = service.ask_event(linearizable(context()), event.id).sale(event.id).await?;
    Ok(sale.value.map(|sale| sale.summary))
}

async fn create_sale(service: &Service, event: &Event) -> Result<(), Failed> {
    if !service.ask_event(linearizable(context()), event.id).plan_exists(event.plan).await?.value {
        let bytes = service
            .replicas
            .catalog
            .read()
            .plan_bytes(event.plan)
            .ok_or_else(|| Failed::fault("the catalog does not have its plan"))?;
        for chunk in super::venues::chunks(event.plan, &bytes) {
            send(service, event, SeatCommand::PlanChunk(chunk)).await?;
        }
    }
    send(
        service,
        event,
        SeatCommand::CreateEvent { event: event.id, plan: event.plan, terms: event.terms.clone() },
    )
    .await?;
    if event.terms.pricing.iter().any(Policy::needs_dates)
        && let Some(dates) = service.newer_dates(event, &event.terms)
    {
        send(service, event, set_dates(event, &event.terms, dates)).await?;
    }
    if !event.terms.opens_by_hand
        && summary(service, event).await?.is_none_or(|sale| sale.state == SaleState::Published)
    {
        let request = Request { id: RequestId(event.id.0), fingerprint: 0 };
        send(
            service,
            event,
            SeatCommand::SetSale {
                request,
                event: event.id,
                action: SaleAction::Open,
                coming_dates: None,
            },
        )
        .await?;
    }
    Ok(())
}

async fn send(service: &Service, event: &Event, command: SeatCommand) -> Result<(), Failed> {
    let written = write::<SeatLedger>(service, service.event_group(event.id), &command).await;
    match written?.outcome {
        // The sale is open already, or its coordinator has changed its state since.
        SeatOutcome::Rejected(Rejection::InvalidSaleTransition { .. }) => Ok(()),
        SeatOutcome::Rejected(why) => Err(Failed::fault(format!("its group refused it: {why:?}"))),
        _ => Ok(()),
    }
}
