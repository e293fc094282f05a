//! The terms and records of exchanges. `seats/payments/exchange.rs` has their steps.

use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};
use strum::{IntoStaticStr, VariantNames};

use super::{Order, order_of};
use crate::ids::{EventId, OrderId, TicketId};
use crate::states::{AttemptState, OrderState};
use crate::time::Millis;

/// On which terms buyers exchange an event's tickets. Once it has buyers, they can only improve.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ExchangeTerms {
    /// The deadline; zero = the latest possible one.
    #[n(0)]
    pub before_start: Millis,
    /// The fee for each ticket, in minor units.
    #[n(1)]
    pub keep_fixed: u64,
}

/// The tickets that a hold or an order replaces. Amounts are in minor units.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Exchange {
    #[n(0)]
    pub event: EventId,
    /// All of one order.
    #[n(1)]
    pub tickets: Vec<TicketId>,
    /// The fee for all of them.
    #[n(2)]
    pub fee: u64,
    /// The refund if the new tickets cost at least as much. In the end, what was refunded.
    #[n(3)]
    pub refund_max: u64,
    /// The provider refunds only multiples of this; 0 = any amount.
    #[n(4)]
    pub step: u64,
    /// `keep_bps` and `keep_fixed` with which the buyer could have refunded them; `None` = not at
    /// all. The new tickets get no better terms.
    #[n(5)]
    pub refund_fees: Option<(u32, u64)>,
    #[n(6)]
    pub state: ExchangeState,
}

#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ExchangeState {
    #[n(0)]
    Pending,
    /// The old tickets are void, and their refund has begun.
    #[n(1)]
    Done,
    /// They could not be refunded, so the buyer has paid for both orders.
    #[n(2)]
    Refused,
    /// It is not needed: an event is cancelled, or the new order has no tickets.
    #[n(3)]
    Cancelled,
}

impl Exchange {
    /// The order of the old tickets.
    pub fn order(&self) -> Option<OrderId> {
        self.tickets.first().map(|ticket| order_of(*ticket).0)
    }

    /// What the buyer gets back if the new tickets cost `total`. The lower of both totals counts,
    /// or a cheap seat would turn "no refunds" into cash.
    pub fn refund(&self, total: u64) -> u64 {
        if self.state != ExchangeState::Pending {
            return self.refund_max;
        }
        let amount = total.saturating_sub(self.fee).min(self.refund_max);
        amount - amount % self.step.max(1)
    }
}

impl Order {
    /// `None` unless it replaces tickets.
    pub fn exchange_state(&self) -> Option<ExchangeState> {
        Some(self.replaces.as_ref()?.state)
    }

    /// Ends its exchange with this refund, in minor units.
    pub(crate) fn end_exchange(&mut self, state: ExchangeState, refund: u64) {
        if let Some(old) = self.replaces.as_mut().map(Arc::make_mut) {
            old.state = state;
            old.refund_max = refund;
        }
    }

    /// Cancels its exchange if it can no longer be paid.
    pub(crate) fn cancel_unpaid_exchange(&mut self) {
        if matches!(self.state, OrderState::Failed | OrderState::CaptureFailed)
            || self.attempts.last().is_some_and(|last| last.state == AttemptState::Voided)
        {
            self.end_exchange(ExchangeState::Cancelled, 0);
        }
    }

    /// Whether the house has its money, and must now refund the old tickets.
    pub(crate) fn is_exchange_due(&self) -> bool {
        self.exchange_state() == Some(ExchangeState::Pending)
            && (self.captured().is_some() || self.total == 0)
    }
}
