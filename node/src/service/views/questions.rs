//! Joins tickets and orders with the answers in their holders' user groups. Doors, tills and
//! tickets must work while a shard is down, so nothing here fails.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_api::backend::{Context, Freshness, SaleAnswers, TicketView};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::OrderId;
use boxoffice_ledger::model::orders::{Order, order_of};
use boxoffice_ledger::model::questions::{AnswerSet, AnswersKey, Field, Occasion};
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::seats::EventSale;
use futures::future::join_all;

use crate::service::Service;
use crate::service::base::context::{linearizable, with_half_the_time};
use crate::service::base::groups::by_group;

/// Sets per query. Their answers take at most about 2 MB.
const ANSWERS_BATCH: usize = 100;

impl Service {
    /// Adds the names on tickets. Only their holders and staff may see the result.
    pub async fn with_names(&self, cx: Context, mut views: Vec<TicketView>) -> Vec<TicketView> {
        let cx = with_half_the_time(cx);
        let mut lookups = Vec::new();
        for TicketView { event, ticket, name, bundle, .. } in &mut views {
            if let Some(view) = event.as_ref()
                && bundle.as_ref().unwrap_or(&view.event).name_question().is_some()
            {
                lookups.push(async move {
                    *name = self.name_on_ticket(cx, &view.event, ticket).await;
                });
            }
        }
        join_all(lookups).await;
        views
    }

    /// `None` if the event asks for no names, none was given, or a group does not respond. A ticket
    /// from a bundle has the questions of the bundle.
    pub async fn name_on_ticket(
        &self,
        cx: Context,
        event: &Event,
        ticket: &TicketRecord,
    ) -> Option<String> {
        let bundle = self.bundle_of_ticket(ticket);
        let (event, answered) = match &ticket.bundle {
            Some(origin) => (bundle.as_deref()?, origin.order),
            None => (event, ticket.order),
        };
        let question = event.name_question().filter(|_| !ticket.moved)?;
        let user = ticket.user;
        let transfer =
            AnswersKey { user, event: event.id, occasion: Occasion::Transfer(ticket.id) };
        // This read also brings the replica up to date for the next one.
        let known =
            self.ask_user(with_half_the_time(cx), user).answers_of_ticket(transfer, answered).await;
        let set = match known.ok().and_then(|read| read.value) {
            Some(set) => set,
            None => {
                let local = Context { freshness: Freshness::Local, ..cx };
                let order = self.order_of_ticket(local, ticket).await?;
                let keys = AnswersKey::of_ticket(ticket.event, &order, ticket.id, user).collect();
                let stored = self.ask_user(local, user).stored_answers(keys).await.ok()?;
                stored.value.into_iter().next()?
            }
        };
        let field = Field { ticket: Some(order_of(ticket.id).1), question };
        field.text_in(&set.answers).map(String::from)
    }

    /// Loads no archived event.
    async fn order_of_ticket(&self, cx: Context, ticket: &TicketRecord) -> Option<Order> {
        // The ticket may reach its account before this replica has the order.
        for cx in [cx, linearizable(cx)] {
            let wanted = vec![(ticket.event, ticket.order)];
            let mut found = self.ask_event(cx, ticket.event).orders_in_memory(wanted).await.ok()?;
            if let Some((_, order)) = found.value.pop() {
                return Some(order);
            }
        }
        None
    }

    /// The bundles to which a date has ever lent seats.
    pub fn bundles_of_sale(&self, sale: &EventSale) -> Vec<Arc<Event>> {
        let catalog = self.replicas.catalog.read();
        sale.loans().filter_map(|loan| catalog.shared_event(loan.bundle)).collect()
    }

    /// The answers for these orders and their tickets. Each user group gets one series of queries.
    pub async fn find_answers(
        &self,
        cx: Context,
        event: Arc<Event>,
        sale: Arc<EventSale>,
        mut orders: Vec<OrderId>,
    ) -> SaleAnswers {
        let mut found = SaleAnswers {
            bundles: self.bundles_of_sale(&sale),
            event,
            sale,
            known: BTreeMap::new(),
            unreachable: BTreeSet::new(),
        };
        orders.dedup();
        let mut keys = BTreeSet::new();
        for order in orders.into_iter().filter_map(|id| found.sale.order_ref(id)) {
            if found.asking_event(order).is_some_and(|event| !event.questions().is_empty()) {
                keys.insert(AnswersKey::of_order(found.event.id, order));
                keys.extend(order.tickets().flat_map(|(id, _)| found.keys_of(order, id)));
            }
        }
        let groups = by_group(keys, |key| self.user_group(key.user));
        let read =
            join_all(groups.iter().map(|(group, keys)| self.answers_in(cx, *group, keys))).await;
        for (keys, sets) in groups.values().zip(read) {
            match sets {
                Some(sets) => {
                    found.known.extend(sets.into_iter().map(|set| (set.key, set.answers)))
                }
                None => found.unreachable.extend(keys.iter().map(|key| key.user)),
            }
        }
        found
    }

    /// Without a quorum, this takes what any replica has. `None` if no replica responds.
    async fn answers_in(
        &self,
        cx: Context,
        group: GroupId,
        keys: &[AnswersKey],
    ) -> Option<Vec<AnswerSet>> {
        let cx = with_half_the_time(cx);
        let position = self.ask(with_half_the_time(cx), group).position().await;
        let freshness = position.map_or(Freshness::Local, |read| Freshness::AtLeast(read.revision));
        let mut sets = Vec::new();
        for batch in keys.chunks(ANSWERS_BATCH) {
            let asked = self.ask(Context { freshness, ..cx }, group);
            sets.extend(asked.stored_answers(batch.to_vec()).await.ok()?.value);
            tokio::task::yield_now().await;
        }
        Some(sets)
    }
}
