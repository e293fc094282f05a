//! Refunds and disputes. Both belong to an order and its payment, never to a seat.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::Order;
use crate::ids::{AttemptId, EventId, OrderId, RefundId, UserId};
use crate::money::Currency;
use crate::states::{OrderState, RefundState};
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};
use strum::{IntoStaticStr, VariantNames};

/// On whose behalf a command acts on a hold, an order or a ticket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum Actor {
    /// An account. If it does not own the object, the object is reported as not found.
    #[n(0)]
    User(#[n(0)] UserId),
    /// An account with a staff role, which the node that received the request has checked.
    #[n(1)]
    Staff(#[n(0)] UserId),
    /// A worker of the system.
    #[n(2)]
    System,
}

/// The most partial refunds without tickets per order. After that, only the full remaining amount can be refunded.
pub const REFUNDS_MAX: usize = 100;

/// The most disputes that an order keeps. A new one replaces the oldest.
pub const DISPUTES_MAX: usize = 8;

/// A refund.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Refund {
    /// Also the idempotency key at the provider.
    #[n(0)]
    pub id: RefundId,
    /// In minor units.
    #[n(1)]
    pub amount: u64,
    /// Ordinals of the tickets that the refund voided, ascending.
    #[n(2)]
    pub tickets: Vec<u16>,
    #[cbor(n(3), with = "crate::codec::shared")]
    pub reason: Arc<str>,
    #[n(4)]
    pub state: RefundState,
    #[n(5)]
    pub requested_at: Timestamp,
    #[n(6)]
    pub by: Actor,
    /// The provider's code if the refund failed; else empty.
    #[cbor(n(7), with = "crate::codec::shared")]
    pub code: Arc<str>,
}

/// The state of a dispute.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen, IntoStaticStr, VariantNames)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum DisputeState {
    #[n(0)]
    Open,
    /// The buyer's bank did not reverse the payment.
    #[n(1)]
    Won,
    /// The buyer's bank reversed the payment.
    #[n(2)]
    Lost,
}

/// A dispute, as reported by the provider.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Dispute {
    /// The provider's own id of the dispute.
    #[cbor(n(0), with = "crate::codec::shared")]
    pub id: Arc<str>,
    #[n(1)]
    pub state: DisputeState,
    /// The disputed amount, in minor units.
    #[n(2)]
    pub amount: u64,
    #[n(3)]
    pub opened_at: Timestamp,
}

impl Order {
    pub fn refund(&self, id: RefundId) -> Option<&Refund> {
        self.refunds.iter().find(|refund| refund.id == id)
    }

    /// The amount that can still be refunded, in minor units.
    pub fn refundable(&self) -> u64 {
        self.total.saturating_sub(self.refunded)
    }

    /// The discount of the promo code, in minor units.
    pub fn discount(&self) -> u64 {
        self.promo.as_ref().map_or(0, |applied| applied.discount)
    }

    /// Whether any ticket is valid.
    pub fn has_valid_ticket(&self) -> bool {
        self.tickets.iter().any(|ticket| !ticket.void)
    }

    /// Whether the order was fully refunded: no ticket is valid, and the whole total is refunded. If its reservation was not captured yet,
    /// it is released instead.
    pub fn is_fully_refunded(&self) -> bool {
        self.is_confirmed() && !self.has_valid_ticket() && self.refunded == self.total
    }

    /// The state of a confirmed order that follows from its tickets and refunds.
    pub(crate) fn state_by_refunds(&self) -> OrderState {
        if !self.has_valid_ticket() {
            OrderState::Refunded
        } else if self.refunded > 0 || self.tickets.iter().any(|ticket| ticket.void) {
            OrderState::PartRefunded
        } else {
            OrderState::Confirmed
        }
    }
}

/// A refund that the provider must still be asked for. Its payment was captured.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenRefund {
    pub event: EventId,
    pub order: OrderId,
    /// The attempt whose payment is refunded.
    pub attempt: AttemptId,
    /// The provider's own id of the attempt; empty = unknown.
    pub reference: Arc<str>,
    /// The provider's token for the payment method of the attempt.
    pub method: Arc<str>,
    /// The captured amount, in minor units.
    pub total: u64,
    pub currency: Currency,
    pub refund: RefundId,
    /// The amount to refund, in minor units.
    pub amount: u64,
}
