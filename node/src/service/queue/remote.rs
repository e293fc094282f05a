//! The way into a queue on a node that does not hold its event, such as a front node. The event's
//! replicas get one call for hundreds of people.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Context, Failure, QueuePlace};
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::limits::QUEUE_JOINS_MAX;
use boxoffice_ledger::model::queue::QueueTerms;

use crate::service::Service;
use crate::service::base::workers::context;

/// The most queues whose terms a node keeps.
pub const TERMS_MAX: usize = 1024;
const TERMS_KEPT_FOR: Duration = Duration::from_secs(1);

impl Service {
    pub(super) async fn remote_terms(
        &self,
        cx: Context,
        event: EventId,
    ) -> BackendResult<QueueTerms> {
        let keep = |terms| self.queue.remote_terms.put(event, terms);
        let known = self.queue.remote_terms.get(&event).flatten();
        if let Some((terms, asked_at)) = &known {
            if asked_at.elapsed() < TERMS_KEPT_FOR {
                return Ok(terms.clone());
            }
            // Only this request asks again.
            keep(Some((terms.clone(), Instant::now())));
        }
        match (self.ask_event(cx, event).queue_terms(event).await, known) {
            (Ok(read), _) => {
                keep(Some((read.value.clone(), Instant::now())));
                Ok(read.value)
            }
            (Err(Failure::NoQuorum(_)), Some((terms, _))) => Ok(terms),
            (Err(failure), Some(_)) => {
                keep(None);
                Err(failure)
            }
            (Err(failure), None) => Err(failure),
        }
    }

    /// Lets a replica add people in this order. Returns their places once those are committed.
    pub(super) async fn pass_on_joins(
        &self,
        event: EventId,
        people: &[PersonId],
    ) -> Vec<BackendResult<QueuePlace>> {
        let mut places = Vec::with_capacity(people.len());
        for part in people.chunks(QUEUE_JOINS_MAX) {
            match self.ask_event(context(), event).join_all(event, part.to_vec()).await {
                Ok(joined) => places.extend(joined.value.into_iter().map(BackendResult::from)),
                Err(failure) => places.extend(part.iter().map(|_| Err(failure.clone()))),
            }
        }
        places
    }
}
