//! Finds the numbers and places of people in this node's join lists.

use std::time::Duration;

use boxoffice_api::auth::pass::Subject;
use boxoffice_api::backend::{BackendResult, Context, Failure, QueuePlace};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::{EventId, PersonId, UserId};
use boxoffice_ledger::model::merkle::Tree;
use boxoffice_ledger::seats::EventSale;

use super::requests::{place_in, queue_in, read_list};
use crate::queue::join_list::FoundNumbers;
use crate::service::Service;
use crate::service::views::sales::check_sale_not_over;

/// Pause while a list gets the people of the last entries.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

impl Service {
    /// The tree over a join list. Once this returns, this node's list has the same people: it gets
    /// them a moment after the ledger.
    pub async fn tree_of(&self, group: GroupId, event: EventId) -> Option<Tree> {
        let replica = self.own(&self.replicas.events, group).ok()?;
        let (tree, index) = {
            let ledger = replica.read();
            (ledger.event(event)?.queue()?.list().clone(), replica.index())
        };
        while !replica.has_published(index) {
            if replica.index() < index {
                // The group has halted or was reopened.
                return None;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Some(tree)
    }

    /// The numbers of a person in the join list, ascending. `None` if this node cannot tell yet.
    pub(super) async fn numbers_of(
        &self,
        event: EventId,
        person: PersonId,
    ) -> BackendResult<Option<Vec<u64>>> {
        let list = self.lists().get(event);
        if list.lacks(person) || queue_in(&self.seats(event)?.read(), event)?.1.list().count() == 0
        {
            return Ok(Some(Vec::new()));
        }
        read_list(move || Ok(list.numbers(person))).await
    }

    /// The places of people who were added to the join list, in the same order. `None` for those
    /// whom this node does not find there.
    pub(super) async fn places(
        &self,
        event: EventId,
        people: Vec<PersonId>,
    ) -> BackendResult<Vec<Option<QueuePlace>>> {
        let list = self.lists().get(event);
        let incarnation = self.group(self.event_group(event))?.incarnation();
        let (found, people) =
            read_list(move || Ok((list.find_all(&people).unwrap_or_default(), people))).await?;
        let ledger = self.seats(event)?.read();
        let (_, queue) = queue_in(&ledger, event)?;
        Ok(people
            .into_iter()
            .enumerate()
            .map(|(at, person)| place_in(queue, person, found.of(at), incarnation))
            .collect())
    }

    /// Those of these accounts that have a session in a sale's queue, or whose mailbox has a place
    /// there. Places with other proofs belong to no account. All of them if this node cannot tell.
    pub async fn queued_among(
        &self,
        sale: &EventSale,
        accounts: &[(UserId, String)],
    ) -> BackendResult<Vec<UserId>> {
        let event = sale.id();
        let is_on = check_sale_not_over(sale, self.sale_end(event), self.retention_clock()).is_ok();
        let Some(queue) = sale.queue().filter(|_| is_on) else { return Ok(Vec::new()) };
        let group = self.event_group(event);
        let tree = self.tree_of(group, event).await.ok_or(Failure::Overloaded(1_000))?;
        let people: Vec<PersonId> = accounts
            .iter()
            .map(|(_, email)| self.queue.passes.person(event, Subject::Email(email)))
            .collect();
        let found = if tree.count() == 0 {
            Some(FoundNumbers::default())
        } else {
            let list = self.lists().get(event);
            let people = people.clone();
            read_list(move || Ok(list.find_all(&people))).await?
        };

        let incarnation = self.group(group)?.incarnation();
        let now = self.times(group);
        let may_wait = |at: usize| {
            found.as_ref().is_none_or(|found| {
                place_in(queue, people[at], found.of(at), incarnation).is_some()
            })
        };
        let users = accounts.iter().map(|(user, _)| *user).enumerate();
        let queued = users.filter(|&(at, user)| may_wait(at) || queue.session(user, now).is_some());
        Ok(queued.map(|(_, user)| user).collect())
    }

    /// The position with which a person joins the event's waiting list; `None` = they have none.
    /// The ledger trusts it, so a quorum first confirms that this node has missed neither their
    /// join nor their purchase.
    pub async fn waitlist_position(
        &self,
        cx: Context,
        event: EventId,
        person: PersonId,
    ) -> BackendResult<Option<u64>> {
        self.barrier(cx, self.event_group(event)).await?;
        // A pass outlives a deleted queue.
        if queue_in(&self.seats(event)?.read(), event).is_err() {
            return Ok(None);
        }
        let numbers = self.numbers_of(event, person).await?.ok_or(Failure::Overloaded(1_000))?;
        Ok(queue_in(&self.seats(event)?.read(), event)?.1.waitlist_position(person, &numbers))
    }
}
