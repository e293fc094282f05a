//! The terms and records of exchanges. `seats/payments/exchange.rs` has their steps.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};
use strum::{IntoStaticStr, VariantNames};

use super::{Order, order_of};
use crate::ids::{EventId, OrderId, TicketId};
use crate::states::{AttemptState, OrderState};
use crate::time::{Millis, Timestamp};

/// How often in a row a ticket can be exchanged online. Each time costs the house the provider's
/// fee.
pub const EXCHANGES_MAX: u8 = 3;

/// How often a buyer can change the seats of an order.
pub const SEAT_CHANGES_MAX: u8 = 5;

/// On which terms buyers exchange an event's tickets. Once it has buyers, they can only improve.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ExchangeTerms {
    /// The deadline; zero = the latest possible one.
    #[n(0)]
    pub before_start: Millis,
    /// The fee for each ticket, in minor units.
    #[n(1)]
    pub keep_fixed: u64,
    /// A fixed deadline, in place of `before_start`.
    #[n(2)]
    pub until: Option<Timestamp>,
}

/// The tickets that a hold or an order replaces. Amounts are in minor units.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Exchange {
    #[n(0)]
    pub event: EventId,
    /// All of one order, ascending.
    #[n(1)]
    pub tickets: Vec<TicketId>,
    /// The name of each one's type; `None` = the full price.
    #[n(2)]
    pub types: Vec<Option<String>>,
    /// What they have left of their prices. The new tickets cost at least this much together, or a
    /// cheap seat would turn "no refunds" into cash.
    #[n(3)]
    pub worth: u64,
    /// The part of their worth that the house keeps.
    #[n(4)]
    pub fee: u64,
    /// The provider refunds only multiples of this; 0 = any amount.
    #[n(5)]
    pub step: u64,
    /// The fees for which the buyer could have refunded them; `None` = not at all. The new tickets
    /// get no better terms.
    #[n(6)]
    pub refund_fees: Option<RefundFees>,
    /// If the new event opens refunds after this time, `refund_fees` no longer apply.
    #[n(7)]
    pub quoted_at: Timestamp,
    /// The number of exchanges in a row that led to the old tickets.
    #[n(8)]
    pub earlier_exchanges: u8,
    #[n(9)]
    pub state: ExchangeState,
    /// What the old order refunded; 0 unless the state is `Done`.
    #[n(10)]
    pub refunded: u64,
}

/// What the house keeps of each ticket that a buyer returns, as in a refund policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct RefundFees {
    #[n(0)]
    pub keep_bps: u32,
    #[n(1)]
    pub keep_fixed: u64,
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

    /// What goes back to the old payment: the quote while it is pending, and then the result.
    pub fn refund(&self) -> u64 {
        if self.state == ExchangeState::Pending { self.quoted_refund() } else { self.refunded }
    }

    /// What the buyer was told that they get back.
    pub fn quoted_refund(&self) -> u64 {
        self.worth.saturating_sub(self.fee)
    }
}

impl Order {
    /// `None` unless it replaces tickets.
    pub fn exchange_state(&self) -> Option<ExchangeState> {
        Some(self.replaces.as_ref()?.state)
    }

    /// The exchange from which its tickets came. After any other end, it is an ordinary purchase.
    pub(crate) fn completed_exchange(&self) -> Option<&Exchange> {
        self.replaces.as_deref().filter(|old| old.state == ExchangeState::Done)
    }

    /// Ends its exchange with this refund, in minor units.
    pub(crate) fn end_exchange(&mut self, state: ExchangeState, refund: u64) {
        if let Some(old) = self.replaces.as_mut().map(Arc::make_mut) {
            old.state = state;
            old.refunded = refund;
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
