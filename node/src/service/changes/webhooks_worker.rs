//! Delivers the changes of a group to customers' webhooks, from the group's leader. Delivery is at
//! least once, and in order for each event. Each webhook has its own cursor, so that one that is
//! down does not delay others. The cursor moves when the result of a delivery is recorded.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::{BackendResult, ChangeView, Context};
use boxoffice_api::changes::message::{GAP_KIND, gap_message, message};
use boxoffice_api::changes::{event as event_of, kind};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::ids::WebhookId;
use boxoffice_ledger::model::change::ChangeId;
use boxoffice_ledger::model::webhooks::{
    DELIVERIES_MAX, Webhook, WebhookCommand, WebhookCursor, WebhookDelivery, WebhookReport,
};
use boxoffice_ledger::time::{Millis, Timestamp};
use futures::StreamExt;
use parking_lot::Mutex;
use tokio::task::JoinHandle;

use super::webhooks::scope_of;
use crate::changes::journal::Gone;
use crate::changes::webhooks::Sent;
use crate::new_id;
use crate::service::Service;
use crate::service::base::context::with_half_the_time;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context, leads, write};

/// Pause between rounds, so that changes gather.
const ROUND_PAUSE: Duration = Duration::from_millis(20);
/// Events whose changes are sent to a webhook concurrently.
const CONCURRENCY: usize = 8;
/// After this many entries without a matching change a webhook's cursor is moved anyway, so that it
/// stays within the journal.
const AHEAD_MAX: u64 = 1000;
/// The pause after the first failure, and the longest one, in milliseconds. Each further failure
/// doubles the pause.
const PAUSE_MS: u64 = 1_000;
const PAUSE_MS_MAX: u64 = 3_600_000;

/// For each webhook its cursor, and the position up to which no later change matches.
type SkipRanges = Arc<Mutex<BTreeMap<WebhookId, (ChangeId, ChangeId)>>>;

pub async fn run(service: Arc<Service>, group: GroupId) {
    let mut news = service.feed.journal().subscribe();
    let mut pumps: BTreeMap<WebhookId, JoinHandle<()>> = BTreeMap::new();
    let ahead = SkipRanges::default();
    loop {
        // During a sale the journal always has news, which must not wake those without work.
        if leads(&service, group) && has_active_webhook(&service) {
            let _ = tokio::time::timeout(PAUSE, news.changed()).await;
            tokio::time::sleep(ROUND_PAUSE).await;
        } else {
            tokio::time::sleep(PAUSE).await;
        }
        news.borrow_and_update();
        pumps.retain(|_, pump| !pump.is_finished());
        // Calls that the standby refuses would count against the webhook.
        if !leads(&service, group) || service.changes.standby.is_on() {
            ahead.lock().clear();
            continue;
        }
        for (webhook, cursor) in due(&service, group) {
            let known = ahead
                .lock()
                .get(&webhook.id)
                .filter(|(after, _)| *after == cursor.after)
                .map(|(_, place)| *place);
            let start = known.unwrap_or(cursor.after);
            if pumps.contains_key(&webhook.id) || start >= service.newest_change(group) {
                continue;
            }
            let pump = Dispatcher {
                service: Arc::clone(&service),
                webhook: Arc::clone(&webhook),
                cursor,
                ahead: Arc::clone(&ahead),
            };
            let id = format!("{} in {group}", webhook.id);
            let work = async move {
                if pump.service.run_item(Worker::Webhooks, id, pump.run(start)).await.is_err() {
                    tokio::time::sleep(PAUSE).await;
                }
            };
            pumps.insert(webhook.id, tokio::spawn(work));
        }
    }
}

fn has_active_webhook(service: &Service) -> bool {
    service.replicas.catalog.read().webhooks().all().any(|hook| hook.active)
}

/// The active webhooks whose next try is due, with their cursors.
fn due(service: &Service, group: GroupId) -> Vec<(Arc<Webhook>, Arc<WebhookCursor>)> {
    let catalog = service.replicas.catalog.read();
    let now = service.clock();
    let hooks = catalog.webhooks();
    let cursor =
        |hook: &Arc<Webhook>| Some((Arc::clone(hook), Arc::clone(hooks.cursor(hook.id, group.0)?)));
    hooks
        .all()
        .filter(|hook| hook.active)
        .filter_map(cursor)
        .filter(|(_, cursor)| is_due(cursor.next_try, now))
        .collect()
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

/// Whether a retry is due. A time beyond the longest pause was recorded while clocks were ahead, so
/// it is due, too.
fn is_due(next_try: Timestamp, now: Timestamp) -> bool {
    next_try <= now || next_try > now.plus(Millis(PAUSE_MS_MAX))
}

/// Delivers some of a group's changes to one webhook.
struct Dispatcher {
    service: Arc<Service>,
    webhook: Arc<Webhook>,
    cursor: Arc<WebhookCursor>,
    ahead: SkipRanges,
}

/// The result of sending a change.
struct SendResult {
    id: ChangeId,
    delivery: WebhookDelivery,
}

impl Dispatcher {
    /// A delivery that the receiver refuses is no error: the catalog records it, and when to retry.
    async fn run(&self, start: ChangeId) -> Result<(), Failed> {
        if !self.service.may_call(context(), &self.webhook).await? {
            tokio::time::sleep(PAUSE).await;
            return Ok(());
        }
        let scope = scope_of(&self.webhook);
        match self.service.read_batch(context(), start, &scope, DELIVERIES_MAX).await? {
            Ok(stretch) if stretch.items.is_empty() => {
                if stretch.next.index.saturating_sub(self.cursor.after.index) >= AHEAD_MAX {
                    self.report(stretch.next, Vec::new(), None).await;
                } else {
                    self.ahead.lock().insert(self.webhook.id, (self.cursor.after, stretch.next));
                }
            }
            Ok(stretch) => {
                let results = self.deliver(&stretch.items).await;
                self.advance_cursor(&stretch.items, results, stretch.next).await;
            }
            Err(gone) => self.deliver_gap(gone).await,
        }
        Ok(())
    }

    /// Sends each event's changes in order, and several events concurrently. After a failure no
    /// further changes of that event are sent.
    async fn deliver(&self, items: &[ChangeView]) -> Vec<SendResult> {
        let mut by_event: BTreeMap<_, Vec<&ChangeView>> = BTreeMap::new();
        for item in items {
            by_event.entry(event_of(&item.change)).or_default().push(item);
        }

        let events = by_event.into_values().map(|items| async move {
            let mut results = Vec::new();
            for item in items {
                let name = item.id.to_string();
                let sent = self.service.call_webhook(&self.webhook, &name, message(item)).await;
                let taken = sent.is_delivered();
                results.push(SendResult {
                    id: item.id,
                    delivery: self.delivery(name, kind(&item.change).unwrap_or_default(), sent),
                });
                if !taken {
                    break;
                }
            }
            results
        });

        // Collect first: a lazy iterator of borrowing futures is not `Send`.
        let events: Vec<_> = events.collect();
        futures::stream::iter(events).buffer_unordered(CONCURRENCY).concat().await
    }

    /// Moves the cursor up to the first change that did not arrive.
    async fn advance_cursor(&self, items: &[ChangeView], results: Vec<SendResult>, next: ChangeId) {
        let arrived =
            |id: ChangeId| results.iter().any(|one| one.id == id && one.delivery.error.is_empty());
        let missing = items.iter().position(|item| !arrived(item.id));
        let to = match missing {
            None => next,
            Some(0) => self.cursor.after,
            Some(place) => items[place - 1].id,
        };
        let failures = if to == self.cursor.after { self.cursor.failures } else { 0 };
        let next_try = missing.map(|_| retry_at(self.service.clock(), failures));
        self.report(to, results.into_iter().map(|one| one.delivery).collect(), next_try).await;
    }

    /// Tells the webhook that some changes are lost, and continues with the oldest one that is
    /// available.
    async fn deliver_gap(&self, gone: Gone) {
        let after = self.cursor.after;
        let next = gone.oldest.unwrap_or_else(|| self.service.newest_change(GroupId(after.group)));
        let name = format!("gap_{}_{}_{}", after.group, after.index, after.number);
        let body = gap_message(&name, after, next, self.service.clock());
        let sent = self.service.call_webhook(&self.webhook, &name, body).await;
        let (to, next_try) = if sent.is_delivered() {
            (next, None)
        } else {
            (after, Some(retry_at(self.service.clock(), self.cursor.failures)))
        };
        self.report(to, vec![self.delivery(name, GAP_KIND, sent)], next_try).await;
    }

    fn delivery(&self, message: String, kind: &str, sent: Sent) -> WebhookDelivery {
        let before = self
            .cursor
            .recent
            .iter()
            .find(|known| known.message == message && !known.error.is_empty());
        let attempts = before.map_or(0, |known| known.attempts).saturating_add(1);
        WebhookDelivery {
            message,
            kind: kind.to_owned(),
            at: self.service.clock(),
            attempts,
            status: sent.status,
            error: sent.error,
        }
    }

    /// Records the deliveries, and waits until this node has applied that. Otherwise the changes
    /// would be sent again.
    async fn report(
        &self,
        to: ChangeId,
        mut deliveries: Vec<WebhookDelivery>,
        next_try: Option<Timestamp>,
    ) {
        // Failures go last, so that they are among the deliveries that are kept.
        deliveries.sort_by_key(|one| !one.error.is_empty());
        let report = WebhookReport {
            webhook: self.webhook.id,
            from: self.cursor.after,
            to,
            deliveries,
            next_try,
        };
        let command = CatalogCommand::Webhook(WebhookCommand::Report(report));
        let written = write::<CatalogLedger>(&self.service, CATALOG, &command).await;
        let Some((applied, catalog)) = written.ok().zip(self.service.groups.get(&CATALOG)) else {
            return tokio::time::sleep(PAUSE).await;
        };
        let _ = catalog.wait_applied(applied.revision.index, context().deadline.into()).await;
    }
}

/// When to retry, after `failures` failures before this one. The pause doubles with each; a random
/// part of up to half of it spreads the retries.
fn retry_at(now: Timestamp, failures: u32) -> Timestamp {
    let whole = PAUSE_MS.saturating_mul(1 << failures.min(16)).min(PAUSE_MS_MAX);
    let part = u64::try_from(new_id::entropy() % u128::from(whole / 2 + 1)).unwrap_or(0);
    Timestamp(now.0 + (whole / 2 + part) * 1000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_retry_time_recorded_by_a_clock_far_ahead_is_due() {
        let now = Timestamp(1_790_000_000_000_000);
        assert!(
            is_due(now, now)
                && is_due(now.plus(Millis::from_mins(8 * 60)), now)
                && !is_due(now.plus(Millis(1)), now)
        );
    }

    #[test]
    fn pauses_double_up_to_an_hour() {
        for (failures, most_ms) in
            [(0, 1_000), (1, 2_000), (5, 32_000), (12, 3_600_000), (u32::MAX, 3_600_000)]
        {
            let now = Timestamp(1_790_000_000_000_000);
            let pause_ms = (retry_at(now, failures).0 - now.0) / 1000;
            assert!(pause_ms >= most_ms / 2 && pause_ms <= most_ms, "{failures}: {pause_ms}");
            assert!(!is_due(retry_at(now, failures), now), "{failures}");
        }
    }
}
