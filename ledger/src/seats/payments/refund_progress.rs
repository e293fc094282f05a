//! What staff must know about an event's money: the progress of its refunds, and the orders that
//! need their attention.

use alloc::vec::Vec;

use crate::ids::OrderId;
use crate::model::orders::{ExchangeState, Order, Takings};
use crate::seats::event::EventSale;
use crate::states::{OrderState, RefundState, SaleState};

/// Numbers of orders by the state of their refunds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RefundProgress {
    /// All orders that were sold.
    pub orders: u64,
    /// Orders with nothing left to do.
    pub done: u64,
    /// Orders with valid tickets, or with a refund that the provider or a bank has not decided.
    pub pending: u64,
    /// Orders with a failed refund that is still owed. Staff must act.
    pub failed: u64,
}

/// Orders that staff should look at, ascending.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Incidents {
    /// A refund failed, and is still owed.
    pub refund_failed: Vec<OrderId>,
    /// A refund waits for the house's balance at the provider.
    pub refund_waiting: Vec<OrderId>,
    /// The sum of those refunds, in minor units.
    pub waiting_sum: u64,
    /// A dispute is not decided.
    pub disputed: Vec<OrderId>,
    pub charged_back: Vec<OrderId>,
    /// It has valid tickets, and could not refund those that it replaces.
    pub exchange_refused: Vec<OrderId>,
}

impl EventSale {
    /// All orders, ascending by id.
    pub fn orders(&self) -> impl Iterator<Item = &Order> {
        self.orders.sorted().into_iter().map(|(_, order)| order)
    }

    /// The first `max` orders for which `fits` returns `true`, ascending by `key`, which must
    /// differ between orders. It reads all orders, but sorts only those that it returns.
    pub fn first_orders<K: Ord>(
        &self,
        max: usize,
        key: impl Fn(&Order) -> K,
        fits: impl Fn(&Order) -> bool,
    ) -> Vec<&Order> {
        self.orders.first_where(max, key, fits)
    }

    /// Counts the orders by the state of their refunds. Only a cancelled bundle reads them all,
    /// because it keeps its tickets for played dates.
    pub fn refund_progress(&self) -> RefundProgress {
        if self.bundle().is_none() || self.state() != SaleState::Cancelled {
            return self.sums.refunds;
        }
        let mut progress = RefundProgress::default();
        self.orders().for_each(|order| progress.count(order, self.is_refund_due(order), 1));
        progress
    }

    /// The sum of the movements of all orders.
    pub fn takings(&self) -> Takings {
        self.sums.takings
    }

    /// The orders that staff should look at.
    pub fn incidents(&self) -> Incidents {
        let mut found = Incidents::default();
        let orders = self.sums.incidents.iter().filter_map(|id| self.orders.get(&id));
        orders.for_each(|order| found.add(order));
        found
    }
}

impl RefundProgress {
    /// Adds an order, or with a `sign` of -1 removes it. `is_due`: it has tickets to refund.
    pub(super) fn count(&mut self, order: &Order, is_due: bool, sign: i64) {
        if !order.is_confirmed() {
            return;
        }
        let is_asked = order.refunds.iter().any(|refund| refund.state == RefundState::Requested);
        let state = match () {
            () if is_due || is_asked => &mut self.pending,
            () if order.due() > 0 => &mut self.failed,
            () if order.withheld() > 0 => &mut self.pending,
            () => &mut self.done,
        };
        *state = state.wrapping_add_signed(sign);
        self.orders = self.orders.wrapping_add_signed(sign);
    }
}

impl Incidents {
    fn add(&mut self, order: &Order) {
        self.refund_failed.extend((order.due() > 0).then_some(order.id));
        let waiting = order.refunds.iter().filter(|refund| refund.waits_for_funds());
        let sum = waiting.fold(0, |sum: u64, refund| sum.saturating_add(refund.amount));
        self.refund_waiting.extend((sum > 0).then_some(order.id));
        self.waiting_sum = self.waiting_sum.saturating_add(sum);
        self.disputed.extend(order.has_undecided_dispute().then_some(order.id));
        let is_refused = order.exchange_state() == Some(ExchangeState::Refused);
        self.exchange_refused.extend((is_refused && order.has_valid_ticket()).then_some(order.id));
        self.charged_back.extend((order.state == OrderState::ChargedBack).then_some(order.id));
    }
}

pub(super) fn has_incident(order: &Order) -> bool {
    let mut found = Incidents::default();
    found.add(order);
    found != Incidents::default()
}
