//! Commands of an event group about money: payment attempts, refunds and disputes. Messages about
//! an attempt or a refund carry no request id: the id of the attempt or refund identifies them, and
//! a repeat changes nothing.

use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{AttemptId, EventId, HoldId, OrderId, RefundId, Request, TicketId, UserId};
use crate::model::invalid_field::InvalidField;
use crate::model::orders::{Actor, DisputeState, ExchangeState, InPerson, RefundReport};
use crate::time::{Millis, Timestamp};
use minicbor::{CborLen, Decode, Encode};
use strum::{EnumString, IntoStaticStr, VariantNames};

/// Whether staff, or also buyers, may refund tickets. Orders of a cancelled event are always
/// refunded.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    Encode,
    Decode,
    CborLen,
    IntoStaticStr,
    VariantNames,
    EnumString,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum RefundWho {
    #[default]
    #[n(0)]
    Staff,
    /// The buyer too, under the terms of the policy.
    #[n(1)]
    Buyer,
    /// Buyers are told that there are no refunds. Staff can still correct a mistake.
    #[n(2)]
    Nobody,
}

/// The refund policy of an event. Once seats are held or sold, it can only improve.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct RefundPolicy {
    #[n(0)]
    pub who: RefundWho,
    /// The buyer's deadline, as a fixed time.
    #[n(1)]
    pub until: Option<Timestamp>,
    /// The share of each price that is kept when the buyer asks for the refund, in basis points
    /// (1/100 of a percent), at most 10,000.
    #[n(2)]
    pub keep_bps: u32,
    /// The amount that is kept of each ticket in addition, in minor units.
    #[n(3)]
    pub keep_fixed: u64,
    /// The buyer's deadline, as a time before the start. It moves with the start, and is ignored if
    /// there is a fixed one.
    #[n(4)]
    pub before_start: Option<Millis>,
}

impl RefundPolicy {
    /// What a buyer gets back for one ticket with this price, in minor units.
    pub fn refund(&self, price: u64) -> u64 {
        // Kept amounts round up, so that a refund never exceeds the promise.
        let kept = (u128::from(price) * u128::from(self.keep_bps)).div_ceil(10_000)
            + u128::from(self.keep_fixed);
        u128::from(price).saturating_sub(kept) as u64
    }

    /// The buyer's deadline for an event with this start. Without one in the policy, it is the
    /// start: gates may be offline, so the ledger does not know who is already inside.
    pub fn deadline(&self, start: Timestamp) -> Timestamp {
        super::Due::new(self.until, self.before_start).time(start)
    }

    /// Whether buyers get everything under this policy that `promised` gives them, for an event
    /// with this start.
    pub fn is_as_good_as(&self, promised: &Self, start: Timestamp) -> bool {
        match (promised.who, self.who) {
            (RefundWho::Nobody, _) | (RefundWho::Staff, RefundWho::Staff | RefundWho::Buyer) => {
                true
            }
            (RefundWho::Buyer, RefundWho::Buyer) => {
                self.deadline(start) >= promised.deadline(start)
                    && self.keep_bps <= promised.keep_bps
                    && self.keep_fixed <= promised.keep_fixed
            }
            _ => false,
        }
    }

    /// The first invalid field, and the allowed values.
    pub fn invalid_field(&self) -> Option<InvalidField> {
        if self.keep_bps > 10_000 {
            return Some(InvalidField::new("/keep_bps", "at most 10,000 basis points"));
        }
        let limit = crate::limits::PRICE_MAX;
        (self.keep_fixed > limit)
            .then(|| InvalidField::new("/keep_fixed", "at most 1,000,000,000,000 minor units"))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen, strum::VariantNames)]
#[cbor(flat)]
pub enum PaymentCommand {
    /// The provider knows the attempt, and may be waiting for the buyer. If the attempt has failed
    /// already, it must be cancelled there.
    #[n(0)]
    Note {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        attempt: AttemptId,
        /// The provider's own id of the attempt, at most 255 bytes.
        #[n(3)]
        reference: String,
        /// Where the buyer must confirm the payment (3-D Secure), at most 2,048 bytes; `None` =
        /// nowhere.
        #[n(4)]
        action: Option<String>,
        /// How long the buyer may take for that, in milliseconds from the start of the attempt.
        #[n(5)]
        bank_time_ms: u64,
    },
    /// The provider's rate limit has no room for the attempt. It keeps its seats, and waits for its
    /// turn.
    #[n(20)]
    Queue {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        attempt: AttemptId,
    },
    /// The provider cancelled a failed attempt, or the reservation of an order that was fully
    /// refunded before its capture.
    #[n(2)]
    Voided {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        attempt: AttemptId,
    },
    /// The reserved money can no longer be captured. The order is cancelled, its tickets are void,
    /// and its seats are for sale again.
    #[n(3)]
    CaptureFailed {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        attempt: AttemptId,
        /// The provider's code, at most 64 bytes.
        #[n(3)]
        code: String,
    },
    /// Refund an order: void these tickets, or all that are left, or refund a free amount without
    /// voiding any (staff only). When staff refund all that is left, this includes what failed
    /// refunds still owe. On a bundle, all but a free amount is a return of `dates`.
    #[n(4)]
    Refund {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        order: OrderId,
        #[n(3)]
        refund: RefundId,
        /// The tickets to void. If this is empty and no amount is given, all that are left.
        #[n(4)]
        tickets: Vec<TicketId>,
        /// The amount in minor units; `None` = the worth of the tickets, or what the refund policy
        /// allows when their owner asks.
        #[n(5)]
        amount: Option<u64>,
        /// Only staff may refund checked-in tickets or set an amount.
        #[n(6)]
        actor: Actor,
        /// The reason, at most 255 characters.
        #[n(7)]
        reason: String,
        /// Whether the seats become Blocked instead of Available.
        #[n(8)]
        block: bool,
        /// The buyer's deadline for the event's present start, which only the catalog knows. A
        /// fixed deadline in the terms applies, too.
        #[n(9)]
        until: Option<Timestamp>,
        /// The provider refunds only multiples of this amount; 0 = any amount.
        #[n(10)]
        step: u64,
        /// Only for a bundle: the dates whose parts end, as far as they are open.
        #[n(11)]
        dates: Option<Vec<EventId>>,
    },
    /// The provider reported refunds of an order's payment: ours, and those made in its dashboard.
    #[n(5)]
    RefundsReported {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        /// At most [`REPORTS_MAX`](crate::limits::REPORTS_MAX), failed ones first, then the oldest.
        #[n(2)]
        refunds: Vec<RefundReport>,
    },
    /// The provider refused to create a refund. The tickets stay void. It is sent again if the
    /// house lacked the funds. Otherwise it fails, and staff can repeat it.
    #[n(6)]
    RefundRefused {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        refund: RefundId,
        /// The amount that was refused, in minor units. If the refund has shrunk since, the command
        /// has no effect.
        #[n(3)]
        amount: u64,
        /// The provider's code, at most 64 bytes.
        #[n(4)]
        code: String,
        /// Which try was refused, from 0; `None` below feature level 3.
        #[n(5)]
        try_number: Option<u32>,
    },
    /// Staff send again what these orders owe, and their refunds that wait for the house's balance.
    /// An order that the provider cannot refund is left as it is.
    #[n(23)]
    RepeatRefunds {
        #[n(0)]
        event: EventId,
        /// At most [`REFUND_ORDERS_MAX`](crate::limits::REFUND_ORDERS_MAX).
        #[n(1)]
        orders: Vec<OrderId>,
        #[n(2)]
        staff: UserId,
    },
    /// Staff close what an order owes, without the provider. Recorded as a refund of zero.
    #[n(1)]
    CloseDebt {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        order: OrderId,
        #[n(3)]
        refund: RefundId,
        #[n(4)]
        staff: UserId,
        /// How it was paid, or why not; at most 255 characters.
        #[n(5)]
        reason: String,
        /// Whether they paid in another way, such as by bank transfer. If not, the debt is written
        /// off, and the house keeps the money.
        #[n(6)]
        is_paid: bool,
    },
    /// Sell a hold at the box office, without the provider.
    #[n(9)]
    SellInPerson {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        /// A hold of the seller, for which no payment has been started.
        #[n(2)]
        hold: HoldId,
        /// The id for the order.
        #[n(3)]
        order: OrderId,
        /// The account that gets the tickets.
        #[n(4)]
        buyer: UserId,
        #[n(5)]
        sale: InPerson,
        /// The total that the seller saw, in minor units. A higher one is refused. From feature
        /// level 3 on.
        #[n(6)]
        expect_total: Option<u64>,
    },
    /// Refund the next orders of a cancelled event, or return their parts of a cancelled date.
    #[n(7)]
    RefundNext {
        #[n(0)]
        event: EventId,
        /// The number of orders: 1 to 200.
        #[n(1)]
        limit: u32,
        /// The provider refunds only multiples of this amount; 0 = any amount.
        #[n(2)]
        step: u64,
    },
    /// The provider reported the state of a dispute. A lost one voids all tickets.
    #[n(8)]
    Dispute {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        /// The provider's own id of the dispute, at most 255 bytes.
        #[n(2)]
        dispute: String,
        #[n(3)]
        state: DisputeState,
        /// The disputed amount, in minor units.
        #[n(4)]
        amount: u64,
        /// Required for a bundle: its dates that are not played. Their parts are owed if the
        /// dispute is lost.
        #[n(5)]
        coming_dates: Option<Vec<EventId>>,
    },
    /// Refund the tickets that an order replaces, all or none. Only that order's first refund
    /// counts: a repeat gets its reply.
    #[n(21)]
    RefundReplaced {
        #[n(0)]
        request: Request,
        /// The event of the old tickets.
        #[n(1)]
        event: EventId,
        #[n(2)]
        tickets: Vec<TicketId>,
        #[n(3)]
        buyer: UserId,
        /// The new order.
        #[n(4)]
        by: OrderId,
        /// Whether all of its tickets are valid. If not, no refund may begin.
        #[n(5)]
        has_new_tickets: bool,
        /// When the doors for the old tickets open.
        #[n(6)]
        until: Timestamp,
        /// The provider refunds only multiples of this amount; 0 = any amount.
        #[n(7)]
        step: u64,
    },
    /// Record the result of that on the new order.
    #[n(22)]
    EndExchange {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        state: ExchangeState,
        /// In minor units.
        #[n(3)]
        refund: u64,
    },
}

impl PaymentCommand {
    pub fn event(&self) -> EventId {
        match self {
            Self::Note { event, .. }
            | Self::Queue { event, .. }
            | Self::Voided { event, .. }
            | Self::CaptureFailed { event, .. }
            | Self::Refund { event, .. }
            | Self::RefundsReported { event, .. }
            | Self::RefundRefused { event, .. }
            | Self::RepeatRefunds { event, .. }
            | Self::CloseDebt { event, .. }
            | Self::RefundNext { event, .. }
            | Self::SellInPerson { event, .. }
            | Self::RefundReplaced { event, .. }
            | Self::EndExchange { event, .. }
            | Self::Dispute { event, .. } => *event,
        }
    }

    /// The request id of the commands whose refusals must be remembered, too.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn request(&self) -> Option<Request> {
        match self {
            Self::Refund { request, .. }
            | Self::RefundReplaced { request, .. }
            | Self::CloseDebt { request, .. }
            | Self::SellInPerson { request, .. } => Some(*request),
            Self::Note { .. }
            | Self::Queue { .. }
            | Self::Voided { .. }
            | Self::CaptureFailed { .. }
            | Self::RefundsReported { .. }
            | Self::RefundRefused { .. }
            | Self::RepeatRefunds { .. }
            | Self::RefundNext { .. }
            | Self::EndExchange { .. }
            | Self::Dispute { .. } => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_and_a_fixed_amount_of_each_ticket_are_kept() {
        let policy =
            |keep_bps, keep_fixed| RefundPolicy { keep_bps, keep_fixed, ..RefundPolicy::default() };
        let cases = [
            (policy(0, 0), 5000, 5000),
            (policy(1000, 0), 5000, 4500),
            (policy(1000, 150), 5000, 4350),
            (policy(333, 0), 101, 97), // 3.3633 is kept as 4
            (policy(10_000, 0), 5000, 0),
            (policy(0, 6000), 5000, 0),
            (policy(10_000, u64::MAX), u64::MAX, 0),
        ];
        for (policy, value, expected) in cases {
            assert_eq!(policy.refund(value), expected, "{policy:?} of {value}");
        }
    }

    #[test]
    fn a_policy_cannot_keep_more_than_the_price() {
        assert_eq!(RefundPolicy::default().invalid_field(), None);
        let wild = RefundPolicy { keep_bps: 10_001, ..RefundPolicy::default() };
        assert_eq!(wild.invalid_field().map(|field| field.pointer).as_deref(), Some("/keep_bps"));
        let wild = RefundPolicy { keep_fixed: u64::MAX, ..RefundPolicy::default() };
        assert_eq!(wild.invalid_field().map(|field| field.pointer).as_deref(), Some("/keep_fixed"));
    }
}
