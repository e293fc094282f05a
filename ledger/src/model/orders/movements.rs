//! The money of an order, as dated movements for each of its tickets. Reports add them up by day,
//! price level, type or seller.
//!
//! A movement never changes. Those of the sale follow from the receipt. After each later change of
//! the order, the difference between its state and its movements is appended. So a refund that
//! fails next week is reversed next week, whichever rule made it fail.
//!
//! Every amount is divided among the tickets in whole minor units, and tax is rounded once per
//! order and rate. So all sums agree with each other, and with the orders, to the minor unit.

use alloc::vec;
use alloc::vec::Vec;
use core::ops::AddAssign;

use minicbor::{CborLen, Decode, Encode};

use super::{Actor, Cause, DisputeState, Earlier, EarnedFee, Order, TaxRate, Tender};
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
    /// The booking fee that the net amount includes; `None` = its amount and its tax are 0.
    #[n(8)]
    pub booking_fee: Option<EarnedFee>,
}

/// A sale, refund or dispute, or its reversal, as far as it concerns one ticket.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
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
    /// Set from feature level 3 on, if a refund, a dispute or a failed capture has moved money.
    #[n(4)]
    pub cause: Option<Cause>,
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

    /// The booking fee that is earned. It is a part of [`Self::net`].
    pub fn fee(&self) -> i64 {
        self.booking_fee.map_or(0, |fee| fee.amount)
    }

    /// The part of `tax` that is on the booking fee.
    pub fn fee_tax(&self) -> i64 {
        self.booking_fee.map_or(0, |fee| fee.tax)
    }

    fn set_fee(&mut self, amount: i64, tax: i64) {
        self.booking_fee = (amount != 0 || tax != 0).then_some(EarnedFee { amount, tax });
    }

    #[inline]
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
            booking_fee: self.booking_fee,
        };
        if let Some(fee) = other.booking_fee {
            self.set_fee(operation(self.fee(), fee.amount), operation(self.fee_tax(), fee.tax));
        }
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
        let mut sum = self.sum_of_sale();
        self.adjustments.iter().for_each(|movement| sum += movement.takings);
        self.booked(sum)
    }

    /// Oldest first. There are none before it is confirmed.
    pub fn movements(&self) -> impl Iterator<Item = Movement> {
        let seller = self.in_person.as_ref().map(|sale| sale.seller);
        let mut sale = self.sale();
        self.add_tax(&mut sale, 0, 0);
        movements_of(sale, self.confirmed_at, seller, None).chain(self.adjustments.iter().cloned())
    }

    /// The sum of each ticket's booked movements, by its ordinal.
    pub(crate) fn takings_by_ticket(&self) -> Vec<Takings> {
        let mut sums = vec![Takings::default(); self.tickets.len()];
        for movement in self.booked_movements() {
            if let Some(sum) = sums.get_mut(movement.ordinal) {
                *sum += movement.takings;
            }
        }
        sums
    }

    /// The start of the day in UTC of each movement of money. It computes no amounts.
    pub(crate) fn movement_days(&self) -> impl Iterator<Item = Timestamp> {
        const DAY_US: u64 = 86_400_000_000;
        let sold_at = self.receipt.issued().map(|_| self.confirmed_at);
        let times = sold_at.into_iter().chain(self.adjustments.iter().map(|movement| movement.at));
        times.filter(|_| self.import.is_none()).map(|at| Timestamp(at.0 - at.0 % DAY_US))
    }

    /// Appends the movements that a change of the order has caused. They get their causes only if
    /// its `earlier` refunds and disputes are given.
    pub(crate) fn record_movements(&mut self, at: Timestamp, earlier: Option<Earlier>) {
        if self.refunds.is_empty()
            && self.disputes.is_empty()
            && self.state != OrderState::CaptureFailed
        {
            return;
        }

        // At the box office, only a new refund moves money.
        let by = match self.refunds.last().map(|refund| refund.by) {
            Some(Actor::Staff(user)) if self.in_person.is_some() => Some(user),
            _ => None,
        };
        let mut causes = earlier.as_ref().map_or_else(Vec::new, |it| self.causes_since(it));
        let last = causes.pop();

        // The last cause gets the rest, so no ticket's tax depends on the number of causes.
        let mut rest = self.changes_to(self.balances());
        if let Some(earlier) = earlier.filter(|_| !causes.is_empty()) {
            let mut between = earlier.restore(self);
            for cause in causes {
                between.catch_up(self, &cause);
                let mut changes = self.changes_to(between.balances());
                for (rest, change) in rest.iter_mut().zip(&mut changes) {
                    change.refunded_tickets = 0;
                    rest.combine(*change, i64::saturating_sub);
                }
                self.adjustments.extend(movements_of(changes, at, by, Some(cause)));
            }
        }
        self.adjustments.extend(movements_of(rest, at, by, last));
        self.adjustments.shrink_to_fit();
    }

    /// What each ticket's movements lack of these balances, with the change of the tax.
    fn changes_to(&self, mut balances: Vec<Takings>) -> Vec<Takings> {
        for Movement { ordinal, takings, .. } in self.movements() {
            if let Some(change) = balances.get_mut(ordinal) {
                change.combine(takings, i64::saturating_sub);
            }
        }
        self.add_tax(&mut balances, self.net(), self.takings().fee());
        balances
    }

    /// The sum of the sale's movements. Every change of an order needs it, so it is not added up
    /// from them.
    pub(super) fn sum_of_sale(&self) -> Takings {
        if self.tickets.is_empty() {
            return Takings::default();
        }
        let prices = self.tickets.iter().map(|ticket| signed(ticket.price));
        let gross = prices.fold(0, i64::saturating_add);
        let fee = self.included_fee().map_or(0, |fee| signed(fee.amount));
        let (tax, fee_tax) = self.taxes_in(gross, fee);
        let tickets = self.tickets.len() as i64;
        let discounts = signed(self.discount());
        let mut sum = Takings { tickets, gross, discounts, tax, ..Takings::default() };
        sum.set_fee(fee, fee_tax);
        sum
    }

    /// What each ticket was sold for, without the tax.
    fn sale(&self) -> Vec<Takings> {
        let prices = self.prices();
        let discounts = divide(signed(self.discount()), &prices);
        let sold =
            |(gross, discounts)| Takings { tickets: 1, gross, discounts, ..Takings::default() };
        let mut sale: Vec<Takings> = prices.into_iter().zip(discounts).map(sold).collect();
        self.set_fees(&mut sale);
        sale
    }

    /// Gives each ticket's balance the booking fee that its net amount earns.
    fn set_fees(&self, balances: &mut [Takings]) {
        let Some(fee) = &self.fee else { return };
        for (balance, ticket) in balances.iter_mut().zip(self.tickets.iter()) {
            balance.set_fee(fee.earned(ticket.price, balance.net()), 0);
        }
    }

    pub(super) fn prices(&self) -> Vec<i64> {
        self.tickets.iter().map(|ticket| signed(ticket.price)).collect()
    }

    /// What the movements of each ticket must add up to by now, without the tax.
    fn balances(&self) -> Vec<Takings> {
        self.balances_and_debts().0
    }

    /// The sum of each ticket's movements, as it would be if this amount of its debts were paid.
    pub(super) fn takings_after_paying(&self, amount: u64) -> Vec<Takings> {
        let mut sums = self.takings_by_ticket();
        if amount == 0 {
            return sums;
        }
        let left = Vec::from_iter(sums.iter().map(Takings::net));
        let debts = self.balances_and_debts().1.into_iter().zip(&left);
        let debts = Vec::from_iter(debts.map(|(debt, left)| debt.min(*left)));
        for (sum, part) in sums.iter_mut().zip(self.spread(amount, &[&debts, &left])) {
            sum.refunded += part;
        }
        self.set_fees(&mut sums);
        self.add_tax(&mut sums, 0, 0);
        sums
    }

    /// The second result has what failed refunds should have returned for each ticket.
    fn balances_and_debts(&self) -> (Vec<Takings>, Vec<i64>) {
        let mut lacking = vec![0_i64; self.tickets.len()];
        if !self.is_confirmed() {
            return (vec![Takings::default(); self.tickets.len()], lacking);
        }
        let mut balances = self.sale();
        balances
            .iter_mut()
            .zip(self.tickets.iter())
            .for_each(|(balance, ticket)| balance.refunded_tickets = ticket.void.into());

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
        self.set_fees(&mut balances);
        (balances, lacking)
    }

    /// Gives the change of each ticket the change that it makes to the order's tax. `net` and `fee`
    /// are the order's amounts before them.
    fn add_tax(&self, changes: &mut [Takings], mut net: i64, mut fee: i64) {
        let mut before = self.taxes_in(net, fee);
        for change in changes {
            net = net.saturating_add(change.net());
            fee = fee.saturating_add(change.fee());
            let after = self.taxes_in(net, fee);
            change.tax = after.0 - before.0;
            change.set_fee(change.fee(), after.1 - before.1);
            before = after;
        }
    }

    /// The whole tax in a net amount that includes this fee, and the tax in the fee.
    fn taxes_in(&self, net: i64, fee: i64) -> (i64, i64) {
        let tax_in = |rate: TaxRate, amount: i64| signed(rate.included_in(amount.max(0) as u64));
        if fee == 0 {
            return (tax_in(self.tax, net), 0);
        }
        let fee_rate = self.fee_rate();
        let fee_tax = tax_in(fee_rate, fee);
        if fee_rate == self.tax {
            (tax_in(self.tax, net), fee_tax)
        } else {
            (tax_in(self.tax, net.saturating_sub(fee)) + fee_tax, fee_tax)
        }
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

/// A movement for each ticket that has a change.
fn movements_of(
    changes: Vec<Takings>,
    at: Timestamp,
    by: Option<UserId>,
    cause: Option<Cause>,
) -> impl Iterator<Item = Movement> {
    let changes = changes.into_iter().enumerate().filter(|(_, it)| *it != Takings::default());
    changes.map(move |(ordinal, takings)| Movement {
        ordinal,
        at,
        by,
        takings,
        cause: cause.clone(),
    })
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
