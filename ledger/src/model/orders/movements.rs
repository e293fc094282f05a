//! The money of an order, as dated movements for each of its tickets. Reports add them up by day,
//! price level, type or seller.
//!
//! A movement never changes. Those of the sale follow from the receipt. After each later change of
//! the order, the difference between its state and its movements is appended. So a refund that
//! fails next week is reversed next week, whichever rule made it fail.
//!
//! Every amount is divided among the tickets in whole minor units, and tax is rounded once per
//! order. So all sums agree with each other, and with the orders, to the minor unit.

use alloc::vec;
use alloc::vec::Vec;
use core::ops::AddAssign;

use minicbor::{CborLen, Decode, Encode};

use super::{Actor, DisputeState, Order, TaxRate, Tender};
use crate::ids::UserId;
use crate::states::{OrderState, RefundState};
use crate::time::Timestamp;

/// Sums of tickets and money. Amounts are in minor units. A negative figure reverses an earlier
/// one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Takings {
    /// Tickets that were issued.
    #[n(0)]
    pub tickets: i64,
    /// Tickets that were voided by a refund or a lost dispute.
    #[n(1)]
    pub refunded_tickets: i64,
    /// What buyers paid, after discounts.
    #[n(2)]
    pub gross: i64,
    #[n(3)]
    pub discounts: i64,
    /// What buyers got back or will, through the provider or from staff.
    #[n(4)]
    pub refunded: i64,
    /// Lost disputes. A bank can also take back what was refunded already.
    #[n(5)]
    pub charged_back: i64,
    /// Disputes that are not decided yet. They are still part of the net amount.
    #[n(6)]
    pub disputed: i64,
    /// The tax that the net amount includes.
    #[n(7)]
    pub tax: i64,
}

/// A sale, refund or dispute, or its reversal, as far as it concerns one ticket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Movement {
    /// The ticket's index in its order.
    #[n(0)]
    pub ordinal: usize,
    #[n(1)]
    pub at: Timestamp,
    /// The member of staff who took or handed back the money at the box office.
    #[n(2)]
    pub by: Option<UserId>,
    #[n(3)]
    pub takings: Takings,
}

/// The takings of an event in one month, with one means of payment and one tax rate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct MonthSum {
    /// At the venue, such as 203105 for May 2031.
    #[n(0)]
    pub month: u32,
    #[n(1)]
    pub tender: Option<Tender>,
    #[n(2)]
    pub tax: TaxRate,
    #[n(3)]
    pub takings: Takings,
}

impl Takings {
    /// Gross, less refunds and lost disputes. It includes tax.
    pub fn net(&self) -> i64 {
        self.gross.saturating_sub(self.refunded).saturating_sub(self.charged_back)
    }

    pub(crate) fn combine(&mut self, other: Self, operation: fn(i64, i64) -> i64) {
        *self = Self {
            tickets: operation(self.tickets, other.tickets),
            refunded_tickets: operation(self.refunded_tickets, other.refunded_tickets),
            gross: operation(self.gross, other.gross),
            discounts: operation(self.discounts, other.discounts),
            refunded: operation(self.refunded, other.refunded),
            charged_back: operation(self.charged_back, other.charged_back),
            disputed: operation(self.disputed, other.disputed),
            tax: operation(self.tax, other.tax),
        };
    }
}

impl AddAssign for Takings {
    fn add_assign(&mut self, other: Self) {
        self.combine(other, i64::saturating_add);
    }
}

impl Order {
    /// What the buyer paid and did not get back, in minor units. It is negative if their bank took
    /// back what was refunded already.
    pub fn net(&self) -> i64 {
        let sold = self.receipt.issued().map_or(0, |_| signed(self.total));
        self.adjustments
            .iter()
            .fold(sold, |net, movement| net.saturating_add(movement.takings.net()))
    }

    /// The sum of its [booked movements](Self::booked_movements).
    pub fn takings(&self) -> Takings {
        let mut sum = Takings::default();
        self.booked_movements().for_each(|movement| sum += movement.takings);
        sum
    }

    /// Oldest first. There are none before it is confirmed.
    pub fn movements(&self) -> impl Iterator<Item = Movement> {
        let seller = self.in_person.as_ref().map(|sale| sale.seller);
        self.with_tax(self.sale(), 0, self.confirmed_at, seller)
            .chain(self.adjustments.iter().copied())
    }

    /// The start of the day in UTC of each movement of money. It computes no amounts.
    pub(crate) fn movement_days(&self) -> impl Iterator<Item = Timestamp> {
        const DAY_US: u64 = 86_400_000_000;
        let sold_at = self.receipt.issued().map(|_| self.confirmed_at);
        let times = sold_at.into_iter().chain(self.adjustments.iter().map(|movement| movement.at));
        times.filter(|_| self.import.is_none()).map(|at| Timestamp(at.0 - at.0 % DAY_US))
    }

    /// Appends the movements that a change of the order has caused.
    pub(crate) fn record_movements(&mut self, at: Timestamp) {
        if self.refunds.is_empty()
            && self.disputes.is_empty()
            && self.state != OrderState::CaptureFailed
        {
            return;
        }

        let mut changes = self.balances();
        for Movement { ordinal, takings, .. } in self.movements() {
            if let Some(change) = changes.get_mut(ordinal) {
                change.combine(Takings { tax: 0, ..takings }, i64::saturating_sub);
            }
        }

        // At the box office, only a new refund moves money.
        let by = match self.refunds.last().map(|refund| refund.by) {
            Some(Actor::Staff(user)) if self.in_person.is_some() => Some(user),
            _ => None,
        };
        self.adjustments.extend(self.with_tax(changes, self.net(), at, by));
        self.adjustments.shrink_to_fit();
    }

    /// What each ticket was sold for, without the tax.
    fn sale(&self) -> Vec<Takings> {
        let prices = self.prices();
        let discounts = divide(signed(self.discount()), &prices);
        let sold =
            |(gross, discounts)| Takings { tickets: 1, gross, discounts, ..Takings::default() };
        prices.into_iter().zip(discounts).map(sold).collect()
    }

    pub(super) fn prices(&self) -> Vec<i64> {
        self.tickets.iter().map(|ticket| signed(ticket.price)).collect()
    }

    /// What the movements of each ticket must add up to by now, without the tax.
    fn balances(&self) -> Vec<Takings> {
        if !self.is_confirmed() {
            return vec![Takings::default(); self.tickets.len()];
        }
        let mut balances = self.sale();
        balances
            .iter_mut()
            .zip(self.tickets.iter())
            .for_each(|(balance, ticket)| balance.refunded_tickets = ticket.void.into());

        // What failed refunds should have returned for each ticket.
        let mut lacking = vec![0_i64; balances.len()];
        for refund in &self.refunds {
            let left: Vec<i64> = balances.iter().map(Takings::net).collect();
            let named = refund.of_own_tickets(&left);
            let amount = refund.amount.saturating_add(refund.paid_elsewhere);
            let parts = self.spread(amount, &[&named, &lacking, &left]);
            for (ordinal, part) in parts.into_iter().enumerate() {
                if refund.state == RefundState::Failed {
                    let more = part.min(named[ordinal]).min(left[ordinal] - lacking[ordinal]);
                    lacking[ordinal] += more.max(0);
                    continue;
                }
                // A refund for the ticket itself leaves its failed returns open.
                let rest = if named[ordinal] > 0 { left[ordinal] } else { lacking[ordinal] };
                lacking[ordinal] = lacking[ordinal].min(rest - part).max(0);
                balances[ordinal].refunded += part;
            }
        }

        for dispute in &self.disputes {
            let left: Vec<i64> = balances.iter().map(Takings::net).collect();
            for (balance, part) in balances.iter_mut().zip(self.spread(dispute.amount, &[&left])) {
                *balance += match dispute.state {
                    DisputeState::Lost => Takings { charged_back: part, ..Takings::default() },
                    DisputeState::Inquiry | DisputeState::Open => {
                        Takings { disputed: part, ..Takings::default() }
                    }
                    DisputeState::Closed | DisputeState::Won => continue,
                };
            }
        }
        balances
    }

    /// The movements for a change of each ticket, with the change that they make to the order's
    /// tax. `net` is the amount before them.
    fn with_tax(
        &self,
        changes: Vec<Takings>,
        mut net: i64,
        at: Timestamp,
        by: Option<UserId>,
    ) -> impl Iterator<Item = Movement> + use<> {
        let rate = self.tax;
        let tax_in = move |net: i64| signed(rate.included_in(net.max(0) as u64));
        changes.into_iter().enumerate().filter(|(_, change)| *change != Takings::default()).map(
            move |(ordinal, change)| {
                let before = tax_in(net);
                net = net.saturating_add(change.net());
                Movement {
                    ordinal,
                    at,
                    by,
                    takings: Takings { tax: tax_in(net) - before, ..change },
                }
            },
        )
    }

    /// Each ticket's part of an amount that goes back. The parts grow up to the first list of
    /// limits, then up to the next, and last up to the prices. Only a bank can take more than that.
    pub(super) fn spread(&self, amount: u64, limits: &[&[i64]]) -> Vec<i64> {
        let prices = self.prices();
        let mut parts = vec![0_i64; prices.len()];
        let mut rest = signed(amount);
        for limits in limits.iter().copied().chain([prices.as_slice()]) {
            let room: Vec<i64> =
                limits.iter().zip(&parts).map(|(limit, part)| (*limit - *part).max(0)).collect();
            let fitting = rest.min(room.iter().copied().fold(0, i64::saturating_add));
            parts.iter_mut().zip(divide(fitting, &room)).for_each(|(part, more)| *part += more);
            rest -= fitting;
        }
        parts.into_iter().zip(divide(rest, &prices)).map(|(part, more)| part + more).collect()
    }
}

/// Divides an amount in proportion to weights, none of which is negative; equally if all are zero.
pub(crate) fn divide(amount: i64, weights: &[i64]) -> Vec<i64> {
    let are_zero = weights.iter().all(|weight| *weight == 0);
    let weights = weights.iter().map(|weight| if are_zero { 1 } else { i128::from(*weight) });
    let total: i128 = weights.clone().sum();
    let mut weighed = 0;
    let mut given = 0;
    let part = |weight: i128| {
        weighed += weight;
        let upto = (i128::from(amount).saturating_mul(weighed) / total) as i64;
        upto - core::mem::replace(&mut given, upto)
    };
    weights.map(part).collect()
}

pub(crate) fn signed(amount: u64) -> i64 {
    i64::try_from(amount).unwrap_or(i64::MAX)
}
