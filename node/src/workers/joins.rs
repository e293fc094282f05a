//! Adds people who join queues to the log. Those who come at the same time share an entry. Runs on every node, for each event group.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::{Answer, Context, Failure, Freshness};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::QueueCommand;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::limits::QUEUE_JOINS_MAX;
use futures::future::join_all;

use super::context;
use crate::service::{Join, Service};

/// The pause before a failed entry is proposed again.
const RETRY: Duration = Duration::from_millis(100);

pub async fn run(service: Arc<Service>, group: GroupId) {
    let Some(joins) = service.joins.get(&group) else { return };
    loop {
        let mut by_event = BTreeMap::<EventId, Vec<Join>>::new();
        for join in joins.take().await {
            by_event.entry(join.event).or_default().push(join);
        }
        join_all(by_event.into_iter().map(|(event, joins)| add_all(&service, event, joins))).await;
    }
}

/// Adds people in the order in which they came, and tells them their places. A join counts even if its request has timed out since.
async fn add_all(service: &Service, event: EventId, joins: Vec<Join>) {
    let (mut known, mut failed) = (BTreeSet::new(), BTreeMap::new());
    let people: Vec<PersonId> = joins.iter().map(|join| join.person).filter(|person| known.insert(*person)).collect();
    for part in people.chunks(QUEUE_JOINS_MAX) {
        if let Err(failure) = add(service, event, part).await {
            failed.extend(part.iter().map(|person| (*person, failure.clone())));
        }
    }
    let people = joins.iter().map(|join| join.person).collect();
    let mut places = service.places(event, people).await.unwrap_or_default().into_iter();
    for Join { person, answer, .. } in joins {
        // Perhaps another node added them before. A node that is behind does not know that place yet, so they ask again.
        let place = places.next().flatten().ok_or(Failure::Unknown);
        // The request may have timed out.
        let _ = answer.send(failed.get(&person).cloned().map_or(place, Err));
    }
}

async fn add(service: &Service, event: EventId, people: &[PersonId]) -> Answer<()> {
    let propose = || service.queue_write(context(), None, QueueCommand::Join { event, people: people.to_vec() });
    // Around the close, a client's own retry could come too late for the draw.
    let applied = retry_while(|| service.is_closing(event), propose).await?;
    // Then this node's list has them, and those whom other nodes added before.
    let reached = Context { freshness: Freshness::AtLeast(applied.revision), ..context() };
    let _ = service.fresh(reached, service.event_group(event)).await;
    Ok(())
}

/// Repeats a write after temporary failures, as long as `is_urgent` holds. If the outcome of any attempt is unknown, so is a failure.
async fn retry_while<T, F: Future<Output = Answer<T>>>(is_urgent: impl Fn() -> bool, write: impl Fn() -> F) -> Answer<T> {
    let mut is_unknown = false;
    loop {
        let failure = match write().await {
            Ok(written) => return Ok(written),
            Err(failure) => failure,
        };
        is_unknown |= failure == Failure::Unknown;
        if !(matches!(failure, Failure::Unknown | Failure::NoQuorum(_) | Failure::Overloaded(_)) && is_urgent()) {
            return Err(if is_unknown { Failure::Unknown } else { failure });
        }
        tokio::time::sleep(RETRY).await;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// The result and the number of attempts, if attempts have these outcomes and the first `urgent` may be repeated.
    async fn attempts(outcomes: &[Answer<()>], urgent: usize) -> (Answer<()>, usize) {
        let count = Cell::new(0);
        let write = || std::future::ready(outcomes[count.replace(count.get() + 1)].clone());
        (retry_while(|| count.get() <= urgent, write).await, count.get())
    }

    #[tokio::test(start_paused = true)]
    async fn joins_around_the_close_survive_a_failover() {
        let failover = [Err(Failure::Unknown), Err(Failure::NoQuorum(1_000)), Ok(())];
        assert_eq!(attempts(&failover, 9).await, (Ok(()), 3));
        assert_eq!(attempts(&failover, 1).await, (Err(Failure::Unknown), 2), "the first attempt may have been committed");
        assert_eq!(attempts(&failover[1..], 0).await, (Err(Failure::NoQuorum(1_000)), 1), "at other times, the client retries");
        assert_eq!(attempts(&[Err(Failure::NotFound("queue"))], 9).await, (Err(Failure::NotFound("queue")), 1));
    }
}
