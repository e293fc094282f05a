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
//!  new        adds orders, and reserves the places of pending ones
//! ```

mod batches;
pub(super) mod index;
mod known;
mod new;

use alloc::vec::Vec;

use super::payments::pay::{Decision, wrong};
use super::payments::refund_quote::RefundRequest;
use super::transaction::Transaction;
use crate::command::ImportAction;
use crate::ids::{OrderId, UserId};
use crate::model::orders::{Actor, ImportResult, ListedOrder};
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
        }
    }

    fn import_orders(
        &mut self,
        staff: UserId,
        seed: OrderId,
        orders: &[ListedOrder],
    ) -> Result<ImportResult, Rejection> {
        self.sale.check_takes_import()?;
        let mut ids = (0..).map(|nth| OrderId::of_import(seed, nth));
        let most = orders.iter().map(|order| order.paid.len()).sum();
        let is_used = ids.clone().take(most).any(|id| self.sale.orders.contains(&id));
        let has_new = |order: &ListedOrder| self.sale.new_tickets(order).next().is_some();
        if is_used && orders.iter().any(has_new) {
            return Err(wrong("an order with this id exists"));
        }

        let mut result = ImportResult::default();
        for order in orders {
            result.voided += self.drop_tickets(order);
            result.released += self.release_pending(order);
        }
        self.change_tickets(orders, &mut result)?;
        let mut obstacles = Vec::new();
        for (index, order) in (0..).zip(orders) {
            match self.add_tickets(order, staff, &mut ids)? {
                Ok(0) => (),
                Ok(count) => {
                    result.orders += 1;
                    result.added += count;
                }
                Err((position, obstacle)) => obstacles.push((index, position, obstacle)),
            }
        }
        result.obstacles.append(&mut obstacles);
        (0..)
            .zip(orders)
            .for_each(|(index, order)| self.reserve_pending(index, order, &mut result));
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
