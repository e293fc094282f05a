//! Follows the payment provider's list of events, on the leader of the catalog. So every refund,
//! dispute and late authorization reaches the ledger, even if its webhook is lost. The cursor is in
//! the catalog, and moves only past events that are handled. The leader reads on behind one that
//! fails.
//!
//! Each round also asks for one of the refunds that are pending at the provider, in turn.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::ids::RefundId;
use futures::future::join_all;
use futures::{StreamExt, stream};

use super::provider_reports::RetryReason;
use crate::payments::events::ProviderEvent;
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::replies::PendingRefund;
use crate::service::base::workers::{PAUSE, Worker, context, leads_catalog, write};

/// The pause between rounds is this fraction of the time since the last event, within these bounds.
/// Stripe allows an idle shop 10,000 reads a month, and a round makes up to two.
const IDLE_DIVISOR: u32 = 20;
const ROUND_PAUSE: (Duration, Duration) = (Duration::from_secs(2), Duration::from_secs(600));
/// The longest pause while a payment is undecided. Without webhooks, only the list may report its
/// result.
const PAYING_PAUSE: Duration = Duration::from_secs(5);
/// The longest pause after a failure.
const RETRY_PAUSE: Duration = Duration::from_secs(60);

/// Number of events that are handled concurrently.
const CONCURRENCY: usize = 50;

/// How far the provider's clock may be behind ours, in seconds.
const CLOCKS_S: u64 = 86_400;

pub async fn run(service: Arc<Service>) {
    loop {
        tokio::time::sleep(PAUSE).await;
        if !service.payments.takes_payments() || !leads_catalog(&service) {
            continue;
        }
        let mut follower = Follower {
            active_at: Instant::now(),
            seen: BTreeSet::new(),
            open: Vec::new(),
            ahead: None,
            end: None,
            next_refund: RefundId(0),
        };
        *service.payments.event_stats.caught_up_at.lock() = Some(Instant::now());
        while leads_catalog(&service) {
            let work = follower.read_page(&service);
            let has_more = service.run_item(Worker::ProviderReports, "the list", work).await.ok();
            if has_more != Some(true) {
                follower.poll_refund(&service).await;
                let pause = pause_after(follower.active_at.elapsed());
                let is_done = has_more.is_some() && follower.open.is_empty();
                rest(&service, if is_done { pause } else { pause.min(RETRY_PAUSE) }).await;
            }
        }
        *service.payments.event_stats.caught_up_at.lock() = None;
    }
}

fn pause_after(idle: Duration) -> Duration {
    (idle / IDLE_DIVISOR).clamp(ROUND_PAUSE.0, ROUND_PAUSE.1)
}

/// Sleeps, but not for long if somebody is paying.
async fn rest(service: &Service, mut left: Duration) {
    let is_paying = |group| async move {
        service.ask(context(), group).live_attempt_exists().await.is_ok_and(|found| found.value)
    };
    loop {
        tokio::time::sleep(left.min(PAYING_PAUSE)).await;
        left = left.saturating_sub(PAYING_PAUSE);
        if left.is_zero()
            || !leads_catalog(service)
            || join_all(service.counts.event_groups().map(is_paying)).await.contains(&true)
        {
            return;
        }
    }
}

struct Follower {
    /// When the last new event was read.
    active_at: Instant,
    /// The ids of the events on the present page that are handled, or in `open`.
    seen: BTreeSet<String>,
    /// The events that must be handled again.
    open: Vec<ProviderEvent>,
    /// How far the list is read, if the catalog's cursor is behind that.
    ahead: Option<String>,
    /// The end of the list in the previous round.
    end: Option<String>,
    next_refund: RefundId,
}

impl Follower {
    /// Handles the page after the cursor. Returns whether the next one should be read at once.
    async fn read_page(&mut self, service: &Service) -> Result<bool, Failed> {
        let (cursor, first_event_ms) = {
            let catalog = service.replicas.catalog.read();
            (
                catalog.payment_cursor().to_owned(),
                catalog.events().next().map(|event| event.id.made_at_ms()),
            )
        };
        let now_s = service.clock().as_millis() / 1000;
        let since_s =
            first_event_ms.map_or(now_s, |ms| now_s.min(ms / 1000)).saturating_sub(CLOCKS_S);
        let cursor = self.ahead.clone().unwrap_or(cursor);
        let page = service.payments.provider.events(&cursor, since_s, now_s).await?;
        self.handle(service, page.events).await;
        if !page.has_more {
            *service.payments.event_stats.caught_up_at.lock() = Some(Instant::now());
        }

        // The newest events may become visible out of order. So the cursor moves to the end only if
        // that is the same in two rounds.
        let is_complete = page.has_more
            || self.end.replace(page.next.clone()).is_some_and(|end| end == page.next);
        let has_moved = is_complete && page.next != cursor;
        if has_moved {
            self.ahead = Some(page.next);
            self.seen.clear();
        }
        if let Some(ahead) = self.ahead.clone().filter(|_| self.open.is_empty()) {
            write::<CatalogLedger>(service, CATALOG, &CatalogCommand::PaymentCursor(ahead)).await?;
            self.ahead = None;
        }
        Ok(has_moved && page.has_more)
    }

    /// Handles the new events of a page, and the open ones.
    async fn handle(&mut self, service: &Service, mut events: Vec<ProviderEvent>) {
        events.retain(|event| self.seen.insert(event.id.clone()));
        if !events.is_empty() {
            self.active_at = Instant::now();
        }
        events.splice(..0, self.open.clone());
        let keep_if_open = |event: ProviderEvent| async move {
            let id = format!("{} about {}", event.id, event.reference);
            let done = service.run_item(Worker::ProviderReports, id, handle(service, &event)).await;
            Vec::from_iter((!done.unwrap_or(false)).then_some(event))
        };
        self.open = stream::iter(events).map(keep_if_open).buffered(CONCURRENCY).concat().await;
    }

    async fn poll_refund(&mut self, service: &Service) {
        let mut first = first_pending(service, self.next_refund).await;
        if first.is_none() && std::mem::replace(&mut self.next_refund, RefundId(0)) != RefundId(0) {
            first = first_pending(service, RefundId(0)).await;
        }
        let Some(PendingRefund { refund, event, order, reference }) = first else { return };
        self.next_refund = RefundId(refund.0.wrapping_add(1));
        // After a failure, it has another turn.
        let work = async { Ok(service.sync_refunds(event, order, &reference).await?) };
        let _ = service.run_item(Worker::ProviderReports, refund, work).await;
    }
}

/// Returns false if it is too early for this event.
async fn handle(service: &Service, event: &ProviderEvent) -> Result<bool, Failed> {
    match service.handle_payment_event(event).await {
        Ok(()) => {
            service.payments.event_stats.listed.fetch_add(event.origin.is_some().into(), Relaxed);
            Ok(true)
        }
        Err(RetryReason::InProgress) => Ok(false),
        Err(RetryReason::NoResponse) => {
            Err(Failed::outage("the provider or a group did not respond"))
        }
        Err(RetryReason::FileLost) => {
            Err(Failed::fault("its archive file is lost: run `boxoffice archive repair`"))
        }
    }
}

/// The first refund from this one on that is pending at the provider, in the groups that respond.
async fn first_pending(service: &Service, from: RefundId) -> Option<PendingRefund> {
    let firsts = join_all(
        service
            .counts
            .event_groups()
            .map(|group| service.ask(context(), group).pending_refund(from)),
    )
    .await;
    firsts
        .into_iter()
        .filter_map(|first| first.ok()?.value)
        .min_by_key(|first| (first.refund, first.event, first.order))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_idle_shop_stays_below_stripes_reads_per_month() {
        let rounds =
            std::iter::successors(Some(Duration::ZERO), |idle| Some(*idle + pause_after(*idle)));
        assert!(2 * rounds.take_while(|idle| idle.as_secs() < 31 * 86_400).count() < 10_000);
    }
}
