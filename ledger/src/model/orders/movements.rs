//! The money of an order, as dated movements for each of its tickets. Reports add them up by day, price level, type or seller.
//!
//! Every amount is divided among the tickets in whole minor units, and tax is rounded once per order. So all sums agree with each other,
//! and with the orders, to the minor unit.

use alloc::vec::Vec;
use core::ops::AddAssign;

use super::{Actor, DisputeState, Order};
use crate::ids::UserId;
use crate::model::pricing::BPS;
use crate::states::RefundState;
use crate::time::Timestamp;

/// Sums of tickets and money. Amounts are in minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Takings {
    /// Tickets that were issued.
    pub tickets: u64,
    /// Tickets that were voided by a refund.
    pub refunded_tickets: u64,
    /// What buyers paid, after discounts.
    pub gross: u64,
    pub discounts: u64,
    /// What buyers got back or will, through the provider or from staff.
    pub refunded: u64,
    /// Lost disputes. A bank can also take back what was refunded already.
    pub charged_back: u64,
    /// Disputes that are not decided yet. They are still part of the net amount.
    pub disputed: u64,
    /// The tax that the net amount includes. It is negative if more was refunded than sold.
    pub tax: i64,
}

/// A sale, refund or dispute, as far as it concerns one ticket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Movement {
    /// The ticket's index in its order.
    pub ordinal: usize,
    pub at: Timestamp,
    /// The member of staff who sold or refunded.
    pub by: Option<UserId>,
    pub takings: Takings,
}

/// The tax that an amount includes at this rate in basis points. Half a minor unit is rounded up.
pub fn included_tax(amount: u64, bps: u32) -> u64 {
    let whole = u128::from(BPS) + u128::from(bps);
    ((u128::from(amount) * u128::from(bps) + whole / 2) / whole) as u64
}

impl Takings {
    /// Gross, less refunds and lost disputes. It includes tax.
    pub fn net(&self) -> i64 {
        signed(self.gross).saturating_sub(signed(self.refunded)).saturating_sub(signed(self.charged_back))
    }
}

impl AddAssign for Takings {
    fn add_assign(&mut self, other: Self) {
        let Self { tickets, refunded_tickets, gross, discounts, refunded, charged_back, disputed, tax } = other;
        *self = Self {
            tickets: self.tickets.saturating_add(tickets),
            refunded_tickets: self.refunded_tickets.saturating_add(refunded_tickets),
            gross: self.gross.saturating_add(gross),
            discounts: self.discounts.saturating_add(discounts),
            refunded: self.refunded.saturating_add(refunded),
            charged_back: self.charged_back.saturating_add(charged_back),
            disputed: self.disputed.saturating_add(disputed),
            tax: self.tax.saturating_add(tax),
        };
    }
}

impl Order {
    /// What the buyer paid and did not get back, in minor units.
    pub fn net(&self) -> u64 {
        if self.is_confirmed() { self.refundable() } else { 0 }
    }

    /// The sum of its movements.
    pub fn takings(&self, tax_bps: u32) -> Takings {
        let mut sum = Takings::default();
        self.movements(tax_bps).into_iter().for_each(|movement| sum += movement.takings);
        sum
    }

    /// Its sale, then its refunds, then its disputes. There are none unless it is confirmed.
    pub fn movements(&self, tax_bps: u32) -> Vec<Movement> {
        let mut list = Movements { tax_bps, net: 0, all: Vec::new() };
        if !self.is_confirmed() {
            return list.all;
        }
        let seller = self.in_person.as_ref().map(|sale| sale.seller);
        for (ordinal, discounts) in self.divide(self.discount(), &[]) {
            let sold = Takings { tickets: 1, gross: self.tickets[ordinal].price, discounts, ..Takings::default() };
            list.push(ordinal, self.confirmed_at, seller, sold);
        }
        for refund in &self.refunds {
            let paid = if refund.state == RefundState::Failed { 0 } else { refund.amount.saturating_add(refund.paid_elsewhere) };
            let by = if let Actor::Staff(user) = refund.by { Some(user) } else { None };
            let refunded_tickets = u64::from(!refund.tickets.is_empty());
            for (ordinal, refunded) in self.divide(paid.min(list.net), &refund.tickets) {
                list.push(ordinal, refund.requested_at, by, Takings { refunded_tickets, refunded, ..Takings::default() });
            }
        }
        for dispute in &self.disputes {
            for (ordinal, part) in self.divide(dispute.amount, &[]) {
                let takings = match dispute.state {
                    DisputeState::Lost => Takings { charged_back: part, ..Takings::default() },
                    DisputeState::Inquiry | DisputeState::Open => Takings { disputed: part, ..Takings::default() },
                    _ => continue,
                };
                list.push(ordinal, dispute.opened_at, None, takings);
            }
        }
        list.all
    }

    /// Divides an amount among some tickets, or among all, in proportion to their prices; equally if they were all free.
    fn divide(&self, amount: u64, ordinals: &[u16]) -> Vec<(usize, u64)> {
        let is_chosen = |ordinal: &usize| ordinals.is_empty() || ordinals.contains(&(*ordinal as u16));
        let chosen = (0..self.tickets.len()).filter(is_chosen);
        let is_free = chosen.clone().all(|ordinal| self.tickets[ordinal].price == 0);
        let weight = |ordinal: usize| if is_free { 1 } else { u128::from(self.tickets[ordinal].price) };
        let total: u128 = chosen.clone().map(weight).sum();
        let (mut weighed, mut given) = (0, 0);
        let part = |ordinal| {
            weighed += weight(ordinal);
            let upto = (u128::from(amount).saturating_mul(weighed) / total) as u64;
            (ordinal, upto - core::mem::replace(&mut given, upto))
        };
        chosen.map(part).collect()
    }
}

/// The movements of an order so far.
struct Movements {
    tax_bps: u32,
    /// Their net amount in minor units, but at least zero.
    net: u64,
    all: Vec<Movement>,
}

impl Movements {
    /// Adds a movement, with the change that it makes to the order's tax.
    fn push(&mut self, ordinal: usize, at: Timestamp, by: Option<UserId>, takings: Takings) {
        let before = included_tax(self.net, self.tax_bps);
        self.net = self.net.saturating_add_signed(takings.net());
        let tax = signed(included_tax(self.net, self.tax_bps)) - signed(before);
        self.all.push(Movement { ordinal, at, by, takings: Takings { tax, ..takings } });
    }
}

fn signed(amount: u64) -> i64 {
    i64::try_from(amount).unwrap_or(i64::MAX)
}
