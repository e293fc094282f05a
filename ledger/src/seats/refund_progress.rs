//! Progress of the refunds of a cancelled event.

use super::event::EventSale;
use crate::orders::Order;
use crate::states::RefundState;

/// Numbers of orders by the state of their refunds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RefundProgress {
    /// All orders that were sold.
    pub orders: u64,
    /// Orders with nothing left to do.
    pub done: u64,
    /// Orders with valid tickets, or with a refund that the provider has not decided.
    pub pending: u64,
    /// Orders with a refund that the provider rejected for good. Staff must act.
    pub failed: u64,
}

impl EventSale {
    /// Counts the orders by the state of their refunds. Reads all orders.
    pub fn refund_progress(&self) -> RefundProgress {
        let mut progress = RefundProgress::default();
        for (_, order) in self.orders.sorted().into_iter().filter(|(_, order)| order.is_confirmed()) {
            progress.orders += 1;
            let has = |state| order.refunds.iter().any(|refund| refund.state == state);
            let pending = order.has_valid_ticket() || has(RefundState::Requested);
            let failed = has(RefundState::Failed) && owed(order) > 0;
            match (pending, failed) {
                (true, _) => progress.pending += 1,
                (false, true) => progress.failed += 1,
                (false, false) => progress.done += 1,
            }
        }
        progress
    }
}

/// The amount of failed refunds, less later refunds without tickets by which staff made up for them, in minor units.
fn owed(order: &Order) -> u64 {
    let mut owed = 0_u64;
    for refund in &order.refunds {
        match refund.state {
            RefundState::Failed => owed = owed.saturating_add(refund.amount),
            _ if refund.tickets.is_empty() => owed = owed.saturating_sub(refund.amount),
            _ => (),
        }
    }
    owed
}
