//! Limits a node's concurrent requests to webhooks. Those that have requests in flight get equal
//! shares, and each waits only for its own requests, so a slow receiver delays no other.

use std::collections::BTreeMap;

use boxoffice_ledger::ids::WebhookId;
use parking_lot::Mutex;
use tokio::sync::Notify;

/// Several times what one webhook gets from one group. The sum is higher while requests run that
/// began with a larger share.
const CONCURRENCY: usize = 512;

#[derive(Default)]
pub struct Shares {
    in_flight: Mutex<BTreeMap<WebhookId, usize>>,
    ended: Notify,
}

/// Counts as a request until it is dropped.
pub struct Permit<'a> {
    shares: &'a Shares,
    webhook: WebhookId,
}

impl Shares {
    pub async fn acquire(&self, webhook: WebhookId) -> Permit<'_> {
        loop {
            let ended = self.ended.notified();
            if let Some(permit) = self.try_acquire(webhook) {
                return permit;
            }
            ended.await;
        }
    }

    fn try_acquire(&self, webhook: WebhookId) -> Option<Permit<'_>> {
        let mut in_flight = self.in_flight.lock();
        if in_flight.get(&webhook).is_some_and(|own| *own >= CONCURRENCY / in_flight.len()) {
            return None;
        }
        *in_flight.entry(webhook).or_default() += 1;
        Some(Permit { shares: self, webhook })
    }
}

impl Drop for Permit<'_> {
    fn drop(&mut self) {
        let mut in_flight = self.shares.in_flight.lock();
        if let Some(own @ 2..) = in_flight.remove(&self.webhook) {
            in_flight.insert(self.webhook, own - 1);
        }
        self.shares.ended.notify_waiters();
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[test]
    fn a_webhook_waits_only_for_its_own_requests() {
        let shares = Shares::default();
        let take_all = |id| {
            Vec::from_iter(std::iter::from_fn(|| shares.acquire(WebhookId(id)).now_or_never()))
        };
        let mut slow = take_all(1);
        let fast = take_all(2);
        assert_eq!((slow.len(), fast.len()), (512, 256));

        let mut next = Box::pin(shares.acquire(WebhookId(1)));
        slow.truncate(256);
        assert!(next.as_mut().now_or_never().is_none(), "it still has its whole share");
        drop(fast);
        assert!(next.now_or_never().is_some());
    }
}
