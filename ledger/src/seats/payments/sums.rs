//! The sums over an event's orders that staff ask for all the time. Every change of an order keeps
//! them current, so reading them reads no order.

use crate::cow::CowSet;
use crate::ids::OrderId;
use crate::model::orders::{Order, Takings};

use super::refund_progress::{RefundProgress, has_incident};

/// The numbers wrap, so that a change can be taken back exactly.
#[derive(Clone, Debug, Default)]
pub(crate) struct Sums {
    pub(crate) takings: Takings,
    /// As if every valid ticket had to be refunded.
    pub(crate) refunds: RefundProgress,
    /// The orders that staff should look at.
    pub(crate) incidents: CowSet<OrderId>,
}

impl Sums {
    pub(crate) fn add(&mut self, order: &Order) {
        self.count(order, i64::wrapping_add, 1);
        if has_incident(order) {
            self.incidents.insert(order.id);
        }
    }

    pub(crate) fn remove(&mut self, order: &Order) {
        self.count(order, i64::wrapping_sub, -1);
        if self.incidents.contains(order.id) {
            self.incidents.remove(order.id);
        }
    }

    fn count(&mut self, order: &Order, operation: fn(i64, i64) -> i64, sign: i64) {
        self.takings.combine(order.takings(), operation);
        self.refunds.count(order, order.has_valid_ticket(), sign);
    }
}

impl PartialEq for Sums {
    fn eq(&self, other: &Self) -> bool {
        (self.takings, self.refunds) == (other.takings, other.refunds)
            && self.incidents.iter().eq(other.incidents.iter())
    }
}
