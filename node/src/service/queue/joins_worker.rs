//! Adds people who join queues to the log. Those who come at the same time share an entry. Runs on
//! every node, for each event group.

use std::collections::{BTreeMap, HashSet};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::{BackendResult, Context, Failure, Freshness, QueuePlace};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::QueueCommand;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::limits::QUEUE_JOINS_MAX;
use futures::FutureExt;
use futures::stream::{FuturesUnordered, StreamExt};

use super::joins::Join;
use crate::service::Service;
use crate::service::base::workers::{Worker, context};

/// The pause before a failed entry is proposed again.
const RETRY: Duration = Duration::from_millis(100);
/// After this many replies, other requests get a turn. Otherwise they would wait for thousands of
/// replies to be sent.
const REPLIES_PER_TURN: usize = 32;

/// Sends each batch when it is due, even if earlier ones are still in flight.
pub async fn run(service: Arc<Service>, group: GroupId) {
    let Some(joins) = service.queue.joins.get(&group) else { return };
    let mut in_flight = FuturesUnordered::new();
    loop {
        tokio::select! {
            biased;
            Some(count) = in_flight.next() => joins.done(count),
            batch = joins.take() => in_flight.extend(
                by_event(batch).into_iter().map(|(event, joins)| complete(&service, event, joins)),
            ),
        }
    }
}

fn by_event(batch: Vec<Join>) -> BTreeMap<EventId, Vec<Join>> {
    let mut by_event = BTreeMap::<EventId, Vec<Join>>::new();
    for join in batch {
        by_event.entry(join.event).or_default().push(join);
    }
    by_event
}

/// Adds people to the join list and tells them their places. Returns their number.
async fn complete(service: &Service, event: EventId, joins: Vec<Join>) -> usize {
    let people: Vec<PersonId> = joins.iter().map(|join| join.person).collect();
    // After a panic their outcome is unknown, and they ask again.
    let adding = service.run_item(Worker::Joins, event, add_all(service, event, &people).map(Ok));
    respond_in_time(joins, adding.map(Result::unwrap_or_default)).await;
    people.len()
}

/// Replies to joins with the results of `adding`, in the same order. One timer serves them all: at
/// the last deadline, their outcome is unknown, but `adding` continues. The first deadline would
/// let one slow client fail the others.
async fn respond_in_time(
    joins: Vec<Join>,
    adding: impl Future<Output = Vec<BackendResult<QueuePlace>>>,
) {
    let Some(deadline) = joins.iter().map(|join| join.deadline).max() else { return };
    let mut adding = pin!(adding);
    let in_time = tokio::time::timeout_at(deadline, &mut adding).await;
    let is_late = in_time.is_err();
    let mut places = in_time.unwrap_or_default().into_iter();
    for (count, join) in (1_usize..).zip(joins) {
        // The client may have disconnected.
        let _ = join.reply.send(places.next().unwrap_or(Err(Failure::Unknown)));
        if count.is_multiple_of(REPLIES_PER_TURN) {
            tokio::task::yield_now().await;
        }
    }
    if is_late {
        adding.await;
    }
}

/// Adds people in the order in which they came, and returns their places.
async fn add_all(
    service: &Service,
    event: EventId,
    people: &[PersonId],
) -> Vec<BackendResult<QueuePlace>> {
    if !service.has_group(service.event_group(event)) {
        return service.pass_on_joins(event, people).await;
    }
    let mut known = HashSet::with_capacity(people.len());
    let mut failed = BTreeMap::new();
    let distinct: Vec<PersonId> =
        people.iter().copied().filter(|person| known.insert(*person)).collect();
    for part in distinct.chunks(QUEUE_JOINS_MAX) {
        if let Err(failure) = add(service, event, part).await {
            failed.extend(part.iter().map(|person| (*person, failure.clone())));
        }
    }

    let mut places = service.places(event, people.to_vec()).await.unwrap_or_default().into_iter();
    let outcome = |person| {
        // Perhaps another node added them before. A node that is behind does not know that place
        // yet, so they ask again.
        let place = places.next().flatten().ok_or(Failure::Unknown);
        failed.get(person).cloned().map_or(place, Err)
    };
    people.iter().map(outcome).collect()
}

async fn add(service: &Service, event: EventId, people: &[PersonId]) -> BackendResult<()> {
    let propose = || {
        service.queue_write(context(), None, QueueCommand::Join { event, people: people.to_vec() })
    };
    // Around the close, a client's own retry could come too late for the draw.
    let applied = retry_while(|| service.is_closing(event), propose).await?;
    // Then this node's list has them, and those whom other nodes added before.
    let reached = Context { freshness: Freshness::AtLeast(applied.revision), ..context() };
    let _ = service.fresh(reached, service.event_group(event)).await;
    Ok(())
}

/// Repeats a write after temporary failures, as long as `is_urgent` holds. If the outcome of any
/// attempt is unknown, so is a failure.
async fn retry_while<T, F: Future<Output = BackendResult<T>>>(
    is_urgent: impl Fn() -> bool,
    write: impl Fn() -> F,
) -> BackendResult<T> {
    let mut is_unknown = false;
    loop {
        let failure = match write().await {
            Ok(written) => return Ok(written),
            Err(failure) => failure,
        };
        is_unknown |= failure == Failure::Unknown;
        if !(matches!(failure, Failure::Unknown | Failure::NoQuorum(_) | Failure::Overloaded(_))
            && is_urgent())
        {
            return Err(if is_unknown { Failure::Unknown } else { failure });
        }
        tokio::time::sleep(RETRY).await;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use tokio::sync::oneshot;
    use tokio::time::{Instant, sleep};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_slow_batch_gets_its_response_at_its_last_deadline_and_still_completes() {
        let since = Instant::now();
        let is_added = Cell::new(false);
        let (reply, receiver) = oneshot::channel();
        let join = Join { event: EventId(1), person: PersonId(1), deadline: since + RETRY, reply };
        let expired = Join {
            event: EventId(1),
            person: PersonId(2),
            deadline: since,
            reply: oneshot::channel().0,
        };
        let adding = async {
            sleep(RETRY * 9).await;
            is_added.set(true);
            Vec::new()
        };
        let ((), outcome) = tokio::join!(respond_in_time(vec![expired, join], adding), async {
            (receiver.await, since.elapsed())
        });
        assert_eq!((outcome, is_added.get()), ((Ok(Err(Failure::Unknown)), RETRY), true));
    }

    /// The result and the number of attempts, if attempts have these outcomes and the first
    /// `urgent` may be repeated.
    async fn attempts(outcomes: &[BackendResult<()>], urgent: usize) -> (BackendResult<()>, usize) {
        let count = Cell::new(0);
        let write = || std::future::ready(outcomes[count.replace(count.get() + 1)].clone());
        (retry_while(|| count.get() <= urgent, write).await, count.get())
    }

    #[tokio::test(start_paused = true)]
    async fn joins_around_the_close_survive_a_failover() {
        let failover = [Err(Failure::Unknown), Err(Failure::NoQuorum(1_000)), Ok(())];
        assert_eq!(attempts(&failover, 9).await, (Ok(()), 3));
        assert_eq!(
            attempts(&failover, 1).await,
            (Err(Failure::Unknown), 2),
            "the first attempt may have been committed"
        );
        assert_eq!(
            attempts(&failover[1..], 0).await,
            (Err(Failure::NoQuorum(1_000)), 1),
            "at other times, the client retries"
        );
        assert_eq!(
            attempts(&[Err(Failure::NotFound("queue"))], 9).await,
            (Err(Failure::NotFound("queue")), 1)
        );
    }
}
