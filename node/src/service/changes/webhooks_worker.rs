//! Delivers the changes of a group to customers' webhooks, from the group's leader, at least once.
//! Each webhook has its own cursor and [`Dispatcher`], so that one that is down delays no other.

use std::collections::BTreeMap;
use std::sync::Arc;

use boxoffice_api::backend::{BackendResult, Context};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::ids::WebhookId;
use boxoffice_ledger::model::webhooks::{WebhookCommand, WebhookReport};
use tokio::task::JoinHandle;

use super::dispatcher::Dispatcher;
use super::webhooks::scope_of;
use crate::service::Service;
use crate::service::base::context::with_half_the_time;
use crate::service::base::workers::{PAUSE, leads, write};

pub async fn run(service: Arc<Service>, group: GroupId) {
    let mut dispatchers: BTreeMap<WebhookId, JoinHandle<()>> = BTreeMap::new();
    loop {
        tokio::time::sleep(PAUSE).await;
        dispatchers.retain(|_, dispatcher| !dispatcher.is_finished());
        if !leads(&service, group) || service.changes.standby.is_on() {
            continue;
        }
        let hooks = service.replicas.catalog.read().webhooks().clone();
        for hook in hooks.all().filter(|hook| hook.active) {
            let Some(cursor) = hooks.cursor(hook.id, group.0) else { continue };
            dispatchers.entry(hook.id).or_insert_with(|| {
                let service = Arc::clone(&service);
                tokio::spawn(Dispatcher::new(service, Arc::clone(hook), Arc::clone(cursor)).run())
            });
        }
    }
}

/// The webhooks that wait for changes of a group from before this node's journal. A cursor that is
/// only behind changes of no interest is moved past them, because its webhook would get a gap
/// later.
pub async fn waiting_for_others(
    service: &Service,
    cx: Context,
    group: GroupId,
) -> BackendResult<Vec<WebhookId>> {
    let hooks = service.replicas.catalog.read().webhooks().clone();
    let mut waiting = Vec::new();
    let oldest = service.ask(cx, group).journal_range().await?.value.oldest;
    for hook in hooks.all().filter(|hook| hook.active) {
        let Some(from) = hooks
            .cursor(hook.id, group.0)
            .map(|cursor| cursor.after)
            .filter(|after| *after < oldest)
        else {
            continue;
        };
        match service.read_batch(with_half_the_time(cx), from, &scope_of(hook), 1).await {
            Ok(Ok(batch)) if batch.items.is_empty() && batch.next >= oldest => {
                let report = WebhookReport {
                    webhook: hook.id,
                    from,
                    to: batch.next,
                    deliveries: Vec::new(),
                    next_try: None,
                    waiting_since: None,
                };
                write::<CatalogLedger>(
                    service,
                    CATALOG,
                    &CatalogCommand::Webhook(WebhookCommand::Report(report)),
                )
                .await?;
            }
            _ => waiting.push(hook.id),
        }
    }
    Ok(waiting)
}
