//! Refunds for the cancelled dates of a bundle: one for each order and date, also of later sales.
//! The amounts are in `model/orders/share.rs`.
//!
//! A refund's id follows from its order and date. So the orders themselves show which shares are
//! missing, and wait in the same backlog as those of a cancelled event.

use alloc::boxed::Box;

use crate::ids::{EventId, OrderId, RefundId};
use crate::model::orders::{Actor, Order, Refund, Share, ShareTotals, push_exact};
use crate::outcome::Rejection;
use crate::seats::booking::lifecycle::not_found;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;

impl EventSale {
    /// What this bundle would refund if the date were cancelled now. `step` is that of the
    /// provider. Reads all orders.
    pub fn quote_shares(&self, date: EventId, step: u64) -> ShareTotals {
        let index = self.dates_of_shares().iter().position(|known| *known == date);
        let mut totals = ShareTotals::default();
        for order in self.orders().filter(|order| index.is_some_and(|at| order.lacks_share(at))) {
            let sum =
                if order.in_person.is_some() { &mut totals.in_person } else { &mut totals.online };
            *sum = sum.saturating_add(self.payable_share(order, date, step).amount());
        }
        totals
    }

    /// The first cancelled date whose share the order lacks, with its index.
    pub(crate) fn next_share(&self, order: &Order) -> Option<(usize, EventId)> {
        self.cancelled_dates().find(|(index, _)| order.lacks_share(*index))
    }

    /// `None` if the id is not that of a share.
    pub(crate) fn date_of_share(&self, order: OrderId, refund: RefundId) -> Option<EventId> {
        let mut dates = self.dates_of_shares().iter().enumerate();
        dates.find(|(index, _)| RefundId::of_share(order, *index) == refund).map(|(_, date)| *date)
    }

    /// The share that a refund pays which a restore has lost; `None` if it is another refund. The
    /// date's cancellation may be lost too.
    pub(crate) fn lost_share(&self, order: &Order, refund: &Refund) -> Option<Box<Share>> {
        let date = self.date_of_share(order.id, refund.id)?;
        Some(Box::new(order.share(self.dates_of_shares(), date).at_most(refund.amount)))
    }

    fn payable_share(&self, order: &Order, date: EventId, step: u64) -> Share {
        let share = order.share(self.dates_of_shares(), date);
        let amount = share.amount().min(order.refundable() - order.owed());
        share.at_most(amount - amount % order.refund_step(step))
    }

    fn dates_of_shares(&self) -> &[EventId] {
        self.bundle().map_or(&[], |bundle| &bundle.dates)
    }
}

impl Transaction<'_> {
    /// Refunds an order's next share. Its earlier debts stay owed.
    pub(crate) fn refund_share(&mut self, id: OrderId, step: u64) -> Result<(), Rejection> {
        let order = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        let Some((index, date)) = self.sale.next_share(order) else { return Ok(()) };
        let share = self.sale.payable_share(order, date, step);
        let amount = share.amount();
        let reason = "a date is cancelled";
        let refund = Refund {
            share: Some(Box::new(share)),
            ..Refund::new(RefundId::of_share(id, index), amount, Actor::System, reason, self.now.at)
        };
        if amount > 0 {
            return self.add_refund(id, refund, 0, false).map(drop);
        }

        // The record only marks the date as done, and is no news for anybody.
        self.change_order(id, |order| push_exact(&mut order.refunds, refund));
        self.schedule_refunds(id);
        Ok(())
    }
}
