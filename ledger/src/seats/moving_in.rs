//! A house moves in: it imports the orders that another system has sold, as often as it likes.
//!
//! A command compares rows with the tickets of earlier imports, and makes the difference. So a
//! repeat changes nothing. It voids first, then moves, and then adds, so that freed places go to
//! the file's own orders before anybody else can take them. It causes no e-mail.
//!
//! ```text
//!  index      finds a ticket by its old number and position, or by an old code
//!  batches    divides a file into commands, and tries them on a copy of the sale
//!  known      voids and changes the tickets of earlier imports
//!  new        adds orders
//!  news       records that a ticket was paid or has entered in the other system
//!  pending    reserves the places of orders that are not paid yet
//! ```

mod batches;
pub(super) mod index;
mod known;
mod new;
mod news;
mod pending;

use alloc::vec::Vec;

use self::pending::without;
use super::hashes;
use super::payments::pay::Decision;
use super::payments::refund_quote::RefundRequest;
use super::transaction::Transaction;
use crate::command::ImportAction;
use crate::ids::{OrderId, UserId};
use crate::model::orders::{Actor, ImportResult, ListedOrder, OldKey};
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
        }
    }

    fn add_old_keys(&mut self, keys: &[OldKey]) -> Decision {
        let new = self.sale.new_old_keys(keys)?;
        for key in &new {
            self.digest.add(hashes::old_key(self.sale.id, key));
            self.sale.old_keys.insert(*key);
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
        changed.extend(orders.iter().flat_map(|order| self.record_news(order)));
        result.changed = changed.len() as u32;

        let mut ids = (0..).map(|nth| OrderId::of_import(seed, nth));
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
