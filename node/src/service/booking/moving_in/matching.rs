//! Finds the ticket of an earlier import for each row of a file, and the rows with a new address.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use boxoffice_api::backend::{BackendResult, Context, People};
use boxoffice_api::lists::sold::{Marks, SoldOrder, SoldTicket};
use boxoffice_ledger::ids::{OrderId, TicketId, UserId};
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::model::questions::{AnswersKey, QuestionId};
use boxoffice_ledger::seats::EventSale;

use super::comparison::known_ticket;
use crate::service::Service;

/// A file whose rows have the positions of their tickets.
pub(super) struct Matched {
    pub file: Vec<SoldOrder>,
    /// The tickets whose rows have another address than they were imported with.
    pub readdressed: BTreeSet<TicketId>,
}

/// The earlier orders that each order of a file has the number of, in the sequence of the file.
type Earlier = Vec<Vec<OrderId>>;

impl Service {
    /// `question` is the event's for the name on a ticket.
    pub(super) async fn match_rows(
        &self,
        cx: Context,
        sale: &Arc<EventSale>,
        file: Vec<SoldOrder>,
        question: Option<QuestionId>,
    ) -> BackendResult<Matched> {
        if !sale.has_imports() {
            return Ok(Matched { file, readdressed: BTreeSet::new() });
        }
        let own = Arc::clone(sale);
        let find = move || {
            let earlier = earlier_orders(&own, &file);
            let (buyers, named) = buyers_and_names(&own, &file, &earlier);
            (file, earlier, buyers, named)
        };
        let (mut file, earlier, buyers, named) = self.scan_sale(cx, find).await?;
        let people = self.current_people(cx.renewed(), buyers).await?;
        let names = self.imported_names(cx, named, question).await?;

        let own = Arc::clone(sale);
        let assign = move || {
            for (sold, ids) in file.iter_mut().zip(&earlier).filter(|(_, ids)| !ids.is_empty()) {
                sold.match_tickets(&marks(&own, ids, &people, &names));
            }
            (file, people)
        };
        let (file, people) = self.scan_sale(cx.renewed(), assign).await?;
        let mut readdressed = BTreeSet::new();
        for sold in &file {
            readdressed.extend(self.readdressed(sale, sold, &people));
            tokio::task::consume_budget().await;
        }
        Ok(Matched { file, readdressed })
    }

    /// A row without its own address only follows a row whose ticket had the same buyer.
    fn readdressed(&self, sale: &EventSale, sold: &SoldOrder, people: &People) -> Vec<TicketId> {
        let differing = |row: &'_ SoldTicket| {
            let (order, id) = known_ticket(sale, &sold.number, row.position)?;
            let email = &row.buyer.email;
            let is_same = email.is_empty()
                || people.get(&order.user).is_some_and(|known| known.email == *email)
                || self.was_imported_as(order.user, sale.id(), &sold.number, &row.buyer);
            (!is_same).then_some((id, order.user))
        };
        let (inheriting, stating): (Vec<_>, Vec<_>) =
            sold.paid.iter().partition(|row| row.is_address_inherited);
        let stated = Vec::from_iter(stating.into_iter().filter_map(differing));
        let former = BTreeSet::from_iter(stated.iter().map(|(_, user)| *user));
        let inherited = inheriting.into_iter().filter_map(differing);
        let inherited = inherited.filter(|(_, user)| former.contains(user));
        stated.iter().copied().chain(inherited).map(|(id, _)| id).collect()
    }
}

fn earlier_orders(sale: &EventSale, file: &[SoldOrder]) -> Earlier {
    let mut by_number = HashMap::<&str, Vec<OrderId>>::new();
    for order in sale.orders() {
        order
            .import
            .iter()
            .for_each(|old| by_number.entry(&old.number).or_default().push(order.id));
    }
    file.iter().map(|sold| by_number.remove(sold.number.as_str()).unwrap_or_default()).collect()
}

/// The buyers of the earlier orders, and the keys of the names that may tell their tickets apart.
fn buyers_and_names(
    sale: &EventSale,
    file: &[SoldOrder],
    earlier: &Earlier,
) -> (Vec<UserId>, Vec<AnswersKey>) {
    let (mut buyers, mut named) = (BTreeSet::new(), Vec::new());
    for (sold, ids) in file.iter().zip(earlier) {
        let has_known_code = |row: &SoldTicket| {
            row.codes
                .first()
                .or(row.shared_code.as_ref())
                .is_some_and(|code| sale.claim_of(*code).is_some())
        };
        let needs_names = !(sold.unpaid.is_empty() && sold.paid.iter().all(has_known_code));
        for order in orders(sale, ids) {
            buyers.insert(order.user);
            named.extend(needs_names.then(|| AnswersKey::of_order(sale.id(), order)));
        }
    }
    (Vec::from_iter(buyers), named)
}

/// The tickets of these orders. If the file lacks one of several equal ones, it should be the last:
/// one that was refunded here, or else one that nobody has used or changed.
fn marks(
    sale: &EventSale,
    ids: &[OrderId],
    people: &People,
    names: &BTreeMap<TicketId, String>,
) -> Vec<Marks> {
    let mut all = Vec::new();
    for order in orders(sale, ids) {
        let buyer = people.get(&order.user).cloned().unwrap_or_default();
        for (id, ticket, old) in order.old_tickets().filter(|(_, _, old)| !old.is_dropped) {
            let marks = Marks {
                position: old.position,
                code: old.all_codes().next().copied(),
                is_code_shared: old.shared_code.is_some(),
                place: Some(old.place),
                email: buyer.email.clone(),
                name: names.get(&id).cloned().unwrap_or_default(),
                buyer_name: buyer.name.clone(),
                price: Some(ticket.price),
            };
            all.push(((ticket.void, !sale.was_changed_here(id), old.position), marks));
        }
    }
    all.sort_by_key(|(rank, _)| *rank);
    all.into_iter().map(|(_, marks)| marks).collect()
}

fn orders<'a>(sale: &'a EventSale, ids: &'a [OrderId]) -> impl Iterator<Item = &'a Order> {
    ids.iter().filter_map(|id| sale.order_ref(*id))
}
