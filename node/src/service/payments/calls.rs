//! The authorizations that requests have started. Each runs until the provider responds, also after
//! its request has ended, and no node sends its attempt again meanwhile.

use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::Context;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::{AttemptId, EventId};
use boxoffice_ledger::model::orders::RESPONSE_TIME;
use boxoffice_ledger::states::AttemptState;
use boxoffice_ledger::time::Millis;
use futures::future::join_all;

use super::provider_reports::REQUEST_OWNS_ATTEMPT_MS;
use crate::service::Service;
use crate::service::base::context::context_of_system;

/// The most calls of a node. Further payments are queued in the ledger.
const CALLS_MAX: usize = 512;
/// A node that takes longer to answer counts as having no call.
const ANSWER_TIME: Duration = Duration::from_millis(500);
/// New payments line up behind a queued one that has waited this long, in milliseconds. A younger
/// one may be at the provider already.
const OVERTAKEN_MS_MAX: u64 = 3_000;
/// This many overdue attempts are a backlog. Fewer may be the fault of one bank.
const OVERDUE_MIN: usize = 8;

/// A running call. Dropping it frees its place.
pub(super) struct Call {
    pub service: Arc<Service>,
    attempt: AttemptId,
}

impl Drop for Call {
    fn drop(&mut self) {
        self.service.payments.calls.lock().remove(&self.attempt);
    }
}

impl Service {
    /// `None` if this node has too many calls, or one for this attempt.
    pub(super) fn begin_call(&self, attempt: AttemptId) -> Option<Call> {
        let service = self.this.upgrade()?;
        let mut calls = self.payments.calls.lock();
        (calls.len() < CALLS_MAX && calls.insert(attempt)).then(|| Call { service, attempt })
    }

    pub fn is_authorizing_here(&self, attempt: AttemptId) -> bool {
        self.payments.calls.lock().contains(&attempt)
    }

    /// Whether a node of the event's shard has a call for an attempt. A wrong "no" only wastes a
    /// call: the attempt's id is its idempotency key at the provider.
    pub(super) async fn is_authorizing(&self, event: EventId, attempt: AttemptId) -> bool {
        let cx = Context { deadline: Instant::now() + ANSWER_TIME, ..context_of_system() };
        let group = self.event_group(event);
        let replicas = self.settled_replicas(group).into_iter();
        let asked = replicas.map(|node| self.ask_node(cx, group, node).is_authorizing(attempt));
        self.is_authorizing_here(attempt)
            || join_all(asked).await.into_iter().flatten().any(|answer| answer.value)
    }

    /// Whether payments of a group are waiting for their turn at the provider.
    pub(super) fn has_payment_queue(&self, group: GroupId) -> bool {
        let Ok(ledger) = self.seat_ledger(group) else { return false };
        let first = ledger.read().queued_attempts(1).pop();
        first
            .is_some_and(|first| self.steady(group).since(first.attempt.begun).0 > OVERTAKEN_MS_MAX)
    }

    /// Whether more people pay than the provider serves, on any node of a group.
    pub fn has_payment_backlog(&self, group: GroupId) -> bool {
        let Ok(ledger) = self.seat_ledger(group) else { return false };
        let soon = self.steady(group).plus(Millis(RESPONSE_TIME.0 - REQUEST_OWNS_ATTEMPT_MS));
        let mut overdue = ledger.read().attempts_ending_by(soon, CALLS_MAX);
        overdue.retain(|open| open.attempt.state != AttemptState::RequiresAction);
        overdue.len() >= OVERDUE_MIN || self.has_payment_queue(group)
    }
}
