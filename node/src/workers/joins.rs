//! Adds people who join queues to the log. Those who come at the same time share an entry. Runs on every node, for each event group.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_api::backend::{Answer, Context, Failure, Freshness};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::QueueCommand;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::limits::QUEUE_JOINS_MAX;
use futures::future::join_all;

use super::context;
use crate::service::{Join, Service};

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

/// Adds people in the order in which they came, and tells them their places.
async fn add_all(service: &Service, event: EventId, mut joins: Vec<Join>) {
    joins.retain(|join| !join.answer.is_closed());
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
    let applied = service.queue_write(context(), None, QueueCommand::Join { event, people: people.to_vec() }).await?;
    // Then this node's list has them, and those whom other nodes added before.
    let reached = Context { freshness: Freshness::AtLeast(applied.revision), ..context() };
    let _ = service.fresh(reached, service.event_group(event)).await;
    Ok(())
}
