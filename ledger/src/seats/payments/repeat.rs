//! Staff repeat the refunds of many orders in one step.

use crate::ids::{OrderId, UserId};
use crate::model::orders::{Actor, Order, REPEATED, Refund};
use crate::outcome::{Reply, SeatOutcome};
use crate::seats::payments::refund_quote::RefundRequest;
use crate::seats::transaction::Transaction;
use crate::time::Timestamp;

impl Order {
    /// Whether the provider could pay, at `clock`, a refund that has failed or was turned down.
    pub fn has_refund_to_repeat(&self, clock: Timestamp) -> bool {
        self.in_person.is_none()
            && self.obstacle_to_refund(clock).is_none()
            && (self.owed() > 0 || self.refunds.iter().any(Refund::is_turned_down))
    }
}

impl Transaction<'_> {
    pub(crate) fn repeat_refunds(
        &mut self,
        orders: &[OrderId],
        staff: UserId,
    ) -> Reply<SeatOutcome> {
        let changed = orders.iter().filter(|order| self.repeat_order(**order, staff)).count();
        if changed > 0 { Reply::first(SeatOutcome::Done) } else { Reply::repeat(SeatOutcome::Done) }
    }

    /// Returns whether the order has changed.
    fn repeat_order(&mut self, id: OrderId, staff: UserId) -> bool {
        let order = self.sale.orders.get(&id);
        let Some(order) = order.filter(|order| order.has_refund_to_repeat(self.now.clock)) else {
            return false;
        };
        let owed = order.owed();
        let debt = RefundRequest {
            order: id,
            refund: order.next_refund_id(self.now.at),
            amount: Some(owed),
            actor: Actor::Staff(staff),
            reason: REPEATED,
            ..RefundRequest::of_buyer(staff, &[], None, 0)
        };

        let was_turned_down = order.refunds.iter().any(Refund::is_turned_down);
        if was_turned_down {
            self.change_order(id, |order| {
                let waiting = order.refunds.iter_mut().filter(|refund| refund.is_turned_down());
                waiting.for_each(|refund| refund.code = Default::default());
            });
            self.schedule_refunds(id);
        }
        (owed > 0 && self.refund(&debt).is_ok()) || was_turned_down
    }
}
