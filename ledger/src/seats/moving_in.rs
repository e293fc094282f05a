//! A house moves in: it imports the orders that another system has sold, as often as it likes.
//!
//! A command compares rows with the tickets of earlier imports, and makes the difference. So a
//! repeat changes nothing. It voids first, then moves, and then adds, so that freed places go to
//! the file's own orders before anybody else can take them. It causes no e-mail.
//!
//! ```text
//!  index      finds a ticket by its old number and position, or by an old code
//!  batches    divides a file into commands, and tries them on a copy of the sale
//!  contested  divides orders that pass places on to each other, if one command cannot take them
//!  known      voids the tickets of earlier imports, and changes their places and codes
//!  buyers     gives such a ticket to the new buyer of its row
//!  new        adds orders
//!  news       records a ticket's new price, or that it has entered in the other system
//!  pending    reserves the places of orders that are not paid yet
//! ```

mod batches;
mod buyers;
mod contested;
pub(super) mod index;
mod known;
mod new;
mod news;
mod pending;

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use self::pending::without;
use super::payments::pay::Decision;
use super::payments::refund_quote::RefundRequest;
use super::transaction::Transaction;
use super::{hashes, third_level};
use crate::command::ImportAction;
use crate::ids::{OrderId, UserId};
use crate::model::orders::{
    Actor, ImportChoice, ImportObstacle, ImportResult, ListedOrder, ListedTicket, OldKey,
};
use crate::outcome::{Rejection, Reply, SeatOutcome};

const PAID_THERE: &str = "paid in the earlier ticket system";

impl Transaction<'_> {
    pub(crate) fn import_action(&mut self, action: &ImportAction) -> Decision {
        match action {
            ImportAction::Orders { staff, seed, orders } => {
                let result = self.import_orders(*staff, *seed, orders)?;
                Ok(Reply::first(SeatOutcome::Imported(result)))
            }
            ImportAction::RecordPaid { staff, orders } => Ok(self.record_paid(*staff, orders)),
            ImportAction::Keys(keys) => self.add_old_keys(keys),
            ImportAction::Choices(choices) => self.remember_choices(choices),
        }
    }

    fn remember_choices(&mut self, choices: &[ImportChoice]) -> Decision {
        self.sale.check_takes_import()?;
        let new = BTreeSet::from_iter(choices.iter().cloned());
        let old = core::mem::replace(&mut self.sale.old_system_mut().choices, new.clone());
        old.iter().for_each(|choice| self.digest.remove(choice.hash(self.sale.id)));
        new.iter().for_each(|choice| self.digest.add(choice.hash(self.sale.id)));
        Ok(Reply { outcome: SeatOutcome::Done, replayed: old == new })
    }

    fn add_old_keys(&mut self, keys: &[OldKey]) -> Decision {
        let new = self.sale.new_old_keys(keys)?;
        for key in &new {
            self.digest.add(hashes::old_key(self.sale.id, key));
            self.sale.old_system_mut().keys.insert(*key);
        }
        Ok(Reply { outcome: SeatOutcome::Done, replayed: new.is_empty() })
    }

    fn import_orders(
        &mut self,
        staff: UserId,
        seed: OrderId,
        orders: &[ListedOrder],
    ) -> Result<ImportResult, Rejection> {
        self.sale.check_takes_import()?;

        let mut result = ImportResult::default();
        let mut released = Vec::with_capacity(orders.len());
        for order in orders {
            result.voided += self.drop_tickets(order);
            released.push(self.release_pending(order));
        }
        let mut changed = self.change_tickets(orders, &mut result)?;
        let mut ids = (0..).map(|nth| OrderId::of_import(seed, nth));
        for (index, order) in (0..).zip(orders) {
            for (old, new) in self.change_buyers(order, staff, &mut ids)? {
                changed.remove(&old);
                changed.insert(new);
            }
            changed.extend(self.record_news(order));
            result.obstacles.extend(self.refused_changes(index, order));
        }
        result.changed = changed.len() as u32;

        for ((index, order), released) in (0..).zip(orders).zip(&mut released) {
            match self.add_tickets(order, staff, &mut ids)? {
                Ok(places) => {
                    result.orders += u32::from(!places.is_empty());
                    result.added += places.len() as u32;
                    *released = without(released, &places);
                    self.record_news(order);
                }
                Err((position, obstacle)) => result.obstacles.push((index, position, obstacle)),
            }
        }
        for ((index, order), released) in (0..).zip(orders).zip(&released) {
            self.reserve_pending(index, order, released, &mut result);
        }
        Ok(result)
    }

    /// The known rows whose buyer or price was not taken. A row whose place or codes were not
    /// taken for the same reason has its obstacle already.
    fn refused_changes(&self, index: u32, order: &ListedOrder) -> Vec<(u32, u32, ImportObstacle)> {
        if third_level::keeps_imported_buyers_and_prices(self.feature_level) {
            return Vec::new();
        }
        let sale = &*self.sale;
        let is_refused = |row: &&ListedTicket| {
            sale.imported_ticket(&order.number, row.position).is_some_and(|id| {
                let is_listed = sale.was_changed_here(id)
                    && sale.old_ticket(id).is_some_and(|old| old.differs_from(row));
                (sale.has_other_buyer(id, row) || sale.has_other_price(id, row)) && !is_listed
            })
        };
        let refused = order.paid.iter().filter(is_refused);
        refused.map(|row| (index, row.position, ImportObstacle::ChangedHere)).collect()
    }

    /// Records that staff have paid what these imported orders owe.
    fn record_paid(&mut self, staff: UserId, orders: &[OrderId]) -> Reply<SeatOutcome> {
        let mut is_repeat = true;
        for id in orders {
            let order = self.sale.orders.get(id).filter(|order| order.import.is_some());
            let Some(order) = order.filter(|order| order.owed() > 0) else { continue };
            let debt = RefundRequest {
                order: *id,
                refund: order.next_refund_id(self.now.at),
                amount: Some(order.owed()),
                actor: Actor::Staff(staff),
                reason: PAID_THERE,
                ..RefundRequest::of_buyer(staff, &[], None, 0)
            };
            is_repeat &= self.refund(&debt).is_err();
        }
        Reply { outcome: SeatOutcome::Done, replayed: is_repeat }
    }
}
