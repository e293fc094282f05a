//! Returns: refunds of a bundle's order that end some of its parts.
//!
//! Each ticket's price is divided into one part for each date, by the bundle's weights. A part ends
//! once, and its date then voids that ticket. The bundle's own ticket lasts until all of its parts
//! have ended.

use alloc::boxed::Box;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::{EarnedShare, Order, Receipt, round_to_step};
use crate::ids::OrderId;
use crate::model::bundles::{BundleTerms, DateSet};
use crate::states::RefundState;

/// The parts that a refund ends.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Return {
    /// One for each ticket of the order, by its ordinal.
    #[n(0)]
    pub tickets: Vec<Parts>,
    /// The refund's amount is a multiple of this, in minor units.
    #[n(1)]
    pub step: u64,
}

/// Some parts of one ticket.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Parts {
    #[n(0)]
    pub dates: DateSet,
    /// Their sum in minor units, but at most the worth that the ticket had left.
    #[n(1)]
    pub value: u64,
}

/// What all orders of a bundle would get back for one date, in minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ShareTotals {
    /// What the provider would refund.
    #[n(0)]
    pub online: u64,
    /// Of sales at the box office.
    #[n(1)]
    pub in_person: u64,
    /// Of online payments that are too old for a refund, or disputed. Staff would owe it.
    #[n(2)]
    pub by_hand: u64,
    /// What the date has earned of these orders so far; `None` if the event is no bundle.
    #[n(3)]
    pub earned: Option<EarnedShare>,
}

/// The orders of a bundle that have not got back their share of a cancelled date.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct DateRefunds {
    /// The number of orders whose refund is not made yet, or not decided.
    #[n(0)]
    pub pending: u64,
    /// The others, which staff must pay.
    #[n(1)]
    pub debts: Vec<Debt>,
}

/// What staff owe the buyer of an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Debt {
    #[n(0)]
    pub order: OrderId,
    #[n(1)]
    pub receipt: Receipt,
    /// In minor units.
    #[n(2)]
    pub amount: u64,
}

impl Return {
    /// The dates of which it ends a part of any ticket.
    pub fn dates(&self) -> DateSet {
        self.tickets.iter().fold(DateSet::NONE, |all, parts| all | parts.dates)
    }

    /// The dates whose parts it ends for the ticket with this ordinal.
    pub fn dates_of(&self, ordinal: usize) -> DateSet {
        self.tickets.get(ordinal).map_or(DateSet::NONE, |parts| parts.dates)
    }

    /// In minor units.
    pub fn value(&self) -> u64 {
        self.tickets.iter().fold(0, |sum, parts| sum.saturating_add(parts.value))
    }
}

impl Order {
    /// The dates for which the ticket with this ordinal is still valid.
    pub fn open_parts(&self, terms: &BundleTerms, ordinal: usize) -> DateSet {
        if self.tickets.get(ordinal).is_none_or(|ticket| ticket.void) {
            return DateSet::NONE;
        }
        self.returns().fold(terms.all_dates(), |open, one| open - one.dates_of(ordinal))
    }

    /// The dates for which any of its tickets is still valid.
    pub fn open_dates(&self, terms: &BundleTerms) -> DateSet {
        (0..self.tickets.len()).fold(DateSet::NONE, |all, at| all | self.open_parts(terms, at))
    }

    /// Oldest first.
    pub fn returns(&self) -> impl Iterator<Item = &Return> {
        self.refunds.iter().filter_map(|refund| refund.returned.as_deref())
    }

    /// A return of the `wanted` dates of each ticket, as far as they are open. `step` is the
    /// provider's.
    pub(crate) fn return_open_parts(
        &self,
        terms: &BundleTerms,
        step: u64,
        wanted: impl Fn(usize) -> DateSet,
    ) -> Return {
        self.return_of(terms, step, |ordinal| wanted(ordinal) & self.open_parts(terms, ordinal))
    }

    /// What a new return pays, in minor units. Earlier debts stay owed.
    pub(crate) fn amount_of(&self, new: &Return) -> u64 {
        round_to_step(new.value(), new.step, self.refundable() - self.owed())
    }

    /// The ordinals of the valid tickets that have no part left after a new return, ascending.
    pub(crate) fn tickets_ended_by(&self, terms: &BundleTerms, new: &Return) -> Vec<u16> {
        let mut ordinals = self.valid_ordinals();
        ordinals.retain(|&ordinal| {
            let ordinal = usize::from(ordinal);
            (self.open_parts(terms, ordinal) - new.dates_of(ordinal)).is_empty()
        });
        ordinals
    }

    /// The return of a refund that a restore has lost, with these dates for each ticket. Returns
    /// that the provider does not have give up those parts. Call [`Order::requote_returns`] with
    /// the second result once the found refund is stored.
    pub(crate) fn take_over_parts(
        &mut self,
        terms: &BundleTerms,
        found: &[DateSet],
    ) -> (Return, Vec<Shrunk>) {
        let found = |ordinal: usize| found.get(ordinal).copied().unwrap_or_default();
        let mut shrunk = Vec::new();
        for (index, refund) in self.refunds.iter_mut().enumerate() {
            let own = refund.returned.as_mut().filter(|_| refund.reference.is_empty());
            let Some(own) = own else { continue };
            let before = own.clone();
            for (ordinal, parts) in own.tickets.iter_mut().enumerate() {
                parts.dates = parts.dates - found(ordinal);
            }
            if *own != before {
                shrunk.push(Shrunk { index, amount: refund.amount, owed: refund.owed });
                (refund.amount, refund.owed) = (0, 0);
            }
        }

        let unlisted = |ordinal| {
            let dates = found(ordinal) & terms.all_dates();
            self.returns().fold(dates, |rest, one| rest - one.dates_of(ordinal))
        };
        (self.return_of(terms, 1, unlisted), shrunk)
    }

    /// Gives returns that have lost parts the amounts of those that they have left.
    pub(crate) fn requote_returns(&mut self, terms: &BundleTerms, shrunk: &[Shrunk]) {
        for &Shrunk { index, amount, owed } in shrunk {
            self.refunded = self.sum_of_refunds();
            let Some(old) = self.refunds[index].returned.as_deref() else { continue };
            let new = self.return_of(terms, old.step, |ordinal| old.dates_of(ordinal));
            let due = self.amount_of(&new).min(amount);

            let refund = &mut self.refunds[index];
            refund.returned = Some(Box::new(new));
            refund.amount = due;
            refund.owed = owed.saturating_sub(amount - due);
            if due == 0 {
                refund.state = RefundState::Done;
                refund.code = Default::default();
            }
        }
    }

    fn return_of(&self, terms: &BundleTerms, step: u64, of: impl Fn(usize) -> DateSet) -> Return {
        let tickets = self.tickets.iter().zip(self.worths()).enumerate();
        let parts = tickets.map(|(ordinal, (ticket, worth))| {
            let dates = of(ordinal);
            Parts { dates, value: terms.value_of_parts(ticket.price, dates).min(worth) }
        });
        Return { tickets: parts.collect(), step: self.refund_step(step) }
    }
}

/// A return that has lost parts: its position among the refunds, and its amounts before that.
pub(crate) struct Shrunk {
    index: usize,
    amount: u64,
    owed: u64,
}
