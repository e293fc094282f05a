//! Refunds. They belong to an order and its payment, never to a seat.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{DashboardMatch, DisputeState, Order, Return, signed};
use crate::digest::RecordHasher;
use crate::ids::{AttemptId, EventId, OrderId, RefundId, UserId};
use crate::model::bundles::DateSet;
use crate::money::Currency;
use crate::states::{OrderState, RefundState};
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};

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
    /// Someone at the payment provider, such as staff in its dashboard.
    #[n(3)]
    Provider,
}

/// The most partial refunds without tickets per order. After that, only the full remaining amount
/// can be refunded. Returns do not count.
pub const REFUNDS_MAX: usize = 100;

/// A refund.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Refund {
    #[n(0)]
    pub id: RefundId,
    /// In minor units. Until the provider has the refund, it shrinks if the money reaches the buyer
    /// in another way.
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
    /// If the refund failed, the provider's code, or `in_person` or `payment_too_old` if only staff
    /// can pay it. `insufficient_funds` while it waits for the house's balance; else empty.
    #[cbor(n(7), with = "crate::codec::shared")]
    pub code: Arc<str>,
    /// The provider's own id of the refund; empty until the provider reports it.
    #[cbor(n(8), with = "crate::codec::shared")]
    pub reference: Arc<str>,
    /// The part of a failed refund that no later refund has made up for, in minor units.
    #[n(9)]
    pub owed: u64,
    /// What staff paid the buyer without the provider, in minor units. Such a refund has the
    /// amount 0.
    #[n(10)]
    pub paid_elsewhere: u64,
    /// The debt that staff closed without paying it, in minor units. Such a refund has the
    /// amount 0.
    #[n(11)]
    pub written_off: u64,
    /// The order for which its tickets were exchanged.
    #[n(12)]
    pub replaced_by: Option<OrderId>,
    /// Set if it ends parts of a bundle's tickets. It then voids those that have no part left.
    #[n(13)]
    pub returned: Option<Box<Return>>,
    /// How many tries the house's balance did not cover; `None` = none.
    #[n(14)]
    pub try_number: Option<u32>,
    /// Set if staff have refunded in the provider's dashboard what was requested here already.
    #[n(15)]
    pub dashboard: Option<DashboardMatch>,
}

/// A refund as the provider reports it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct RefundReport {
    /// The provider's own id of the refund, 1 to 255 bytes.
    #[n(0)]
    pub reference: String,
    /// Our id of it; `None` if it was made at the provider.
    #[n(1)]
    pub refund: Option<RefundId>,
    /// Ordinals of the tickets that we refunded with it. They matter after a restore, when the
    /// ledger may not have the refund.
    #[n(2)]
    pub tickets: Vec<u16>,
    /// In minor units.
    #[n(3)]
    pub amount: u64,
    /// `Requested` while it is pending.
    #[n(4)]
    pub state: RefundState,
    /// The provider's code if it failed or is held, at most 64 bytes; else empty.
    #[n(5)]
    pub code: String,
    /// If it is a return, its dates for each ticket of the order. They matter after a restore too.
    #[n(6)]
    pub parts: Option<Vec<DateSet>>,
    /// Which try of our refund it is, from 0; `None` if it is not ours, and below feature level 3.
    #[n(7)]
    pub try_number: Option<u32>,
}

/// The reason of the refunds that staff repeat for many orders in one step.
pub(crate) const REPEATED: &str = "a failed refund is repeated";

impl Refund {
    /// Whether it was requested together with those of many other orders.
    pub fn is_bulk(&self) -> bool {
        (self.by == Actor::System && self.replaced_by.is_none()) || &*self.reason == REPEATED
    }

    /// A refund without tickets that the provider does not have yet. A refund of zero is done at
    /// once.
    pub fn new(id: RefundId, amount: u64, by: Actor, reason: &str, at: Timestamp) -> Self {
        let state = if amount == 0 { RefundState::Done } else { RefundState::Requested };
        let tickets = Vec::new();
        let code = Arc::default();
        let reference = Arc::default();
        Self {
            id,
            amount,
            tickets,
            reason: reason.into(),
            state,
            requested_at: at,
            by,
            code,
            reference,
            owed: 0,
            paid_elsewhere: 0,
            written_off: 0,
            replaced_by: None,
            returned: None,
            try_number: None,
            dashboard: None,
        }
    }

    /// Whether it is neither for tickets nor for parts. Its amount pays earlier debts first, and
    /// the rest is goodwill.
    pub fn is_free_amount(&self) -> bool {
        self.tickets.is_empty() && self.returned.is_none()
    }

    /// Whether the ledger has made it for a lost dispute: to end a bundle's coming parts, or as the
    /// debt for what the bank did not take of them.
    pub(crate) fn is_from_dispute(&self) -> bool {
        self.by == Actor::Provider && self.reference.is_empty()
    }

    /// Whether the provider must still be asked for it.
    pub fn is_unsent(&self) -> bool {
        self.state == RefundState::Requested && self.reference.is_empty()
    }

    /// Whether the provider has it, and it has not failed.
    pub fn is_at_provider(&self) -> bool {
        self.state != RefundState::Failed && !self.reference.is_empty()
    }

    /// Whether the provider's report of this state would be news.
    pub fn is_before(&self, state: RefundState) -> bool {
        matches!(
            (self.state, state),
            (RefundState::Requested, RefundState::Done | RefundState::Failed)
                | (RefundState::Done, RefundState::Failed)
        )
    }

    /// Takes an amount for each ticket of the order, and limits it to what this refund is for.
    pub(super) fn of_own_tickets(&self, amounts: &[i64]) -> Vec<i64> {
        let own = |(ordinal, amount): (u16, &i64)| match &self.returned {
            Some(returned) => {
                let parts = returned.tickets.get(usize::from(ordinal));
                parts.map_or(0, |parts| signed(parts.value).min(*amount))
            }
            None if self.tickets.contains(&ordinal) => *amount,
            None => 0,
        };
        (0..).zip(amounts).map(own).collect()
    }

    pub(crate) fn fail(&mut self, code: &str) {
        self.state = RefundState::Failed;
        self.code = code.into();
        self.owed = self.amount;
    }
}

impl Order {
    pub fn refund(&self, id: RefundId) -> Option<&Refund> {
        self.refunds.iter().find(|refund| refund.id == id)
    }

    /// An id for a refund that the ledger opens by itself at this time.
    pub(crate) fn next_refund_id(&self, at: Timestamp) -> RefundId {
        let hash = RecordHasher::new(0).u128(self.id.0).u64(self.refunds.len() as u64);
        RefundId::new(at.as_millis(), self.id.slot(), hash.finish())
    }

    /// The amount that can still be refunded, in minor units.
    pub fn refundable(&self) -> u64 {
        self.refund_limit().saturating_sub(self.refunded)
    }

    /// The most that a new refund may grant: what is refundable, without the tickets that another
    /// system has settled.
    pub(crate) fn left_to_refund(&self) -> u64 {
        self.refundable().saturating_sub(self.dropped())
    }

    /// Its refunds are multiples of this amount, in minor units. A provider's step of 0 means 1.
    pub(crate) fn refund_step(&self, of_provider: u64) -> u64 {
        if self.in_person.is_some() { 1 } else { of_provider.max(1) }
    }

    /// What staff paid the buyer without the provider, in minor units.
    pub fn paid_elsewhere(&self) -> u64 {
        self.refunds.iter().fold(0, |sum, refund| sum.saturating_add(refund.paid_elsewhere))
    }

    /// The most that all refunds may add up to: the total, less what reached the buyer through
    /// their bank or from staff.
    fn refund_limit(&self) -> u64 {
        self.total
            .saturating_sub(self.disputed(DisputeState::Lost))
            .saturating_sub(self.paid_elsewhere())
    }

    /// The total of the refunds that the provider has paid or is paying, in minor units.
    pub fn refunded_at_provider(&self) -> u64 {
        total(self.refunds.iter().filter(|refund| refund.is_at_provider()))
    }

    /// What the buyer lacks because refunds failed, or wait at the box office, in minor units.
    pub fn owed(&self) -> u64 {
        let before_disputes = self.refundable().saturating_add(self.disputed(DisputeState::Lost));
        if self.is_covered_by(DisputeState::Lost, before_disputes) {
            return 0;
        }
        self.unpaid_refunds().min(self.refundable())
    }

    /// The part of [`Self::owed`] that the buyer may still get from their bank, in minor units.
    pub fn withheld(&self) -> u64 {
        if self.is_covered_by(DisputeState::Open, self.refundable()) {
            return self.owed();
        }
        self.owed().min(self.disputed(DisputeState::Open))
    }

    /// The rest of [`Self::owed`], in minor units. Staff must pay it.
    pub fn due(&self) -> u64 {
        self.owed() - self.withheld()
    }

    /// What is left of failed refunds, in minor units. Unlike [`Self::owed`], it includes the part
    /// that a lost dispute covers, which is owed again if the house wins after all.
    pub fn unpaid_refunds(&self) -> u64 {
        self.refunds.iter().fold(0, |sum, refund| sum.saturating_add(refund.owed))
    }

    /// The debts that staff closed, less the amounts that they paid afterwards, in minor units.
    pub fn written_off(&self) -> u64 {
        let after = |sum: u64, refund: &Refund| {
            let is_payout = refund.is_free_amount() && refund.state != RefundState::Failed;
            let paid = if is_payout { refund.amount + refund.paid_elsewhere } else { 0 };
            sum.saturating_add(refund.written_off).saturating_sub(paid)
        };
        self.refunds.iter().fold(0, after).min(self.refundable())
    }

    /// Counts an amount towards the failed refunds, oldest first.
    pub(crate) fn make_up(&mut self, mut amount: u64) {
        for refund in &mut self.refunds {
            let part = refund.owed.min(amount);
            refund.owed -= part;
            amount -= part;
        }
    }

    /// Reduces unsent refunds to what the provider has left of the payment, and recomputes
    /// `refunded`.
    pub(crate) fn recount_refunds(&mut self) {
        let mut left = self.refund_limit().saturating_sub(self.refunded_at_provider());
        for refund in self.refunds.iter_mut().filter(|refund| refund.is_unsent()) {
            refund.amount = refund.amount.min(left);
            left -= refund.amount;
            if refund.amount == 0 {
                refund.state = RefundState::Done;
                refund.code = Arc::default();
            }
        }
        self.refunded = self.sum_of_refunds();
    }

    /// What `refunded` must be.
    pub(super) fn sum_of_refunds(&self) -> u64 {
        total(self.refunds.iter().filter(|refund| refund.state != RefundState::Failed))
    }

    /// The discount of the promo code, in minor units.
    pub fn discount(&self) -> u64 {
        self.promo.as_ref().map_or(0, |applied| applied.discount)
    }

    /// Whether any ticket is valid.
    pub fn has_valid_ticket(&self) -> bool {
        self.tickets.iter().any(|ticket| !ticket.void)
    }

    /// Whether the order was fully refunded: no ticket is valid, and the whole total is refunded.
    /// If its reservation was not captured yet, it is released instead.
    pub fn is_fully_refunded(&self) -> bool {
        self.is_confirmed() && !self.has_valid_ticket() && self.refunded == self.total
    }

    /// The state of a confirmed order that follows from its tickets, refunds and disputes.
    pub(crate) fn state_by_refunds(&self) -> OrderState {
        if self.state == OrderState::ChargedBack
            || self.disputes.iter().any(|dispute| dispute.state == DisputeState::Lost)
        {
            OrderState::ChargedBack
        } else if self.owed() > 0 {
            OrderState::RefundOwed
        } else if self.written_off() > 0 {
            OrderState::RefundWrittenOff
        } else if !self.has_valid_ticket() {
            OrderState::Refunded
        } else if self.refundable() < self.total
            || self.tickets.iter().any(|ticket| ticket.void)
            || self.returns().next().is_some()
        {
            OrderState::PartiallyRefunded
        } else {
            OrderState::Confirmed
        }
    }
}

/// Rounds an amount up to a multiple of the provider's step, so that a buyer loses nothing. The
/// result is at most `left`, so the last refund of an order makes up for the earlier ones.
pub(crate) fn round_to_step(amount: u64, step: u64, left: u64) -> u64 {
    let step = step.max(1);
    amount.checked_next_multiple_of(step).unwrap_or(u64::MAX).min(left - left % step)
}

fn total<'a>(refunds: impl Iterator<Item = &'a Refund>) -> u64 {
    refunds.fold(0, |sum, refund| sum.saturating_add(refund.amount))
}

/// A refund that is not complete. Its payment was captured.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenRefund {
    pub event: EventId,
    pub order: OrderId,
    /// The attempt whose payment is refunded.
    pub attempt: AttemptId,
    /// The provider's own id of the attempt.
    pub reference: Arc<str>,
    pub currency: Currency,
    /// See [`Order::is_disputed`].
    pub is_disputed: bool,
    pub refund: Refund,
}
