//! A date's share of the price of a bundle, which the buyer gets back if that date is cancelled.
//!
//! Each ticket's price is divided equally among the dates, in their order: 100.00 for three dates
//! is 33.33, 33.33 and 33.34. Goodwill does not change a share, but no ticket returns more than its
//! worth.

use alloc::vec;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::{Order, divide, signed};
use crate::ids::{EventId, RefundId};

/// What the refund for a cancelled date of a bundle consists of.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Share {
    #[n(0)]
    pub date: EventId,
    /// The amount for each ticket by its ordinal, in minor units.
    #[n(1)]
    pub parts: Vec<u64>,
}

/// The shares of one date in all orders of a bundle, in minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ShareTotals {
    #[n(0)]
    pub online: u64,
    /// Of sales at the box office.
    #[n(1)]
    pub in_person: u64,
}

impl Share {
    /// In minor units.
    pub fn amount(&self) -> u64 {
        self.parts.iter().copied().fold(0, u64::saturating_add)
    }

    /// Reduces the parts in proportion, so that they add up to at most this amount.
    pub(crate) fn at_most(self, amount: u64) -> Self {
        let weights: Vec<i64> = self.parts.iter().copied().map(signed).collect();
        let parts = divide(signed(amount.min(self.amount())), &weights);
        Self { parts: parts.into_iter().map(i64::unsigned_abs).collect(), ..self }
    }
}

impl Order {
    /// Whether it has a valid ticket that was paid for, and no refund yet for the date with this
    /// index.
    pub(crate) fn lacks_share(&self, index: usize) -> bool {
        self.tickets.iter().any(|ticket| !ticket.void && ticket.price > 0)
            && self.refund(RefundId::of_share(self.id, index)).is_none()
    }

    /// What its valid tickets get back for one of the bundle's dates. It includes what earlier
    /// shares have lost by rounding to the provider's step.
    pub(crate) fn share(&self, dates: &[EventId], date: EventId) -> Share {
        let earlier: Vec<&Share> =
            self.refunds.iter().filter_map(|refund| refund.share.as_deref()).collect();
        let is_cancelled =
            |one: &EventId| *one == date || earlier.iter().any(|share| share.date == *one);
        let cancelled: Vec<bool> = dates.iter().map(is_cancelled).collect();

        let mut parts = self.worths();
        for (ordinal, (ticket, part)) in self.tickets.iter().zip(&mut parts).enumerate() {
            let by_date = divide(signed(ticket.price), &vec![1; dates.len()]);
            let due = by_date.iter().zip(&cancelled).filter(|(_, is_cancelled)| **is_cancelled);
            let due: u64 = due.map(|(amount, _)| amount.unsigned_abs()).sum();
            let granted = earlier.iter().filter_map(|share| share.parts.get(ordinal));
            let rest = granted.copied().fold(due, u64::saturating_sub);
            *part = if ticket.void { 0 } else { rest.min(*part) };
        }
        Share { date, parts }
    }
}
