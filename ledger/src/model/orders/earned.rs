//! What an order has earned for the house and the artist, and for each date of a bundle. Money that
//! the house owes, or has kept by writing a debt off, is not earned.
//!
//! The shares of a bundle's dates add up to the artist's share. An open part has its value, and a
//! returned part what the house may keep of it. Goodwill, lost disputes and the fee reduce these
//! amounts in proportion, so a part that is due in full stays at zero.

use alloc::vec;
use alloc::vec::Vec;
use core::ops::AddAssign;

use minicbor::{CborLen, Decode, Encode};

use super::{Order, Takings, divide, signed};
use crate::model::bundles::BundleTerms;

/// The parts of a net amount, in minor units. All but the taxes add up to it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Settlement {
    pub fee: i64,
    pub fee_tax: i64,
    pub artist_share: i64,
    pub artist_share_tax: i64,
    pub owed: i64,
    pub written_off: i64,
}

impl Settlement {
    pub(crate) fn add(&mut self, order: &Order) {
        let (owed, written_off) = order.unearned();
        let mut earned = order.takings();
        if owed + written_off > 0 {
            earned = Takings::default();
            order
                .takings_after_paying(owed + written_off)
                .into_iter()
                .for_each(|one| earned += one);
        }
        for (sum, more) in [
            (&mut self.fee, earned.fee()),
            (&mut self.fee_tax, earned.fee_tax()),
            (&mut self.artist_share, earned.net() - earned.fee()),
            (&mut self.artist_share_tax, earned.tax - earned.fee_tax()),
            (&mut self.owed, signed(owed)),
            (&mut self.written_off, signed(written_off)),
        ] {
            *sum = sum.saturating_add(more);
        }
    }
}

/// A date's share of what subscribers paid, and neither got back nor should have.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct EarnedShare {
    /// The subscribers' tickets that are valid for the date.
    #[n(0)]
    pub tickets: u64,
    /// In minor units, without the booking fee. It is negative if banks took back more than was
    /// left.
    #[n(1)]
    pub amount: i64,
    /// The tax that the amount includes.
    #[n(2)]
    pub tax: i64,
}

impl AddAssign for EarnedShare {
    fn add_assign(&mut self, other: Self) {
        self.tickets = self.tickets.saturating_add(other.tickets);
        self.amount = self.amount.saturating_add(other.amount);
        self.tax = self.tax.saturating_add(other.tax);
    }
}

impl Order {
    /// The share of each date, by its position in the bundle's terms.
    pub(crate) fn earned_shares(&self, terms: &BundleTerms) -> Vec<EarnedShare> {
        let weights: Vec<i64> = terms.weights.iter().copied().map(signed).collect();
        let values: Vec<_> = self.prices().iter().map(|price| divide(*price, &weights)).collect();
        let kept = self.kept_of_parts(&values);

        let mut shares = vec![EarnedShare::default(); terms.dates.len()];
        let mut tax = 0_i64;
        let (owed, written_off) = self.unearned();
        for (ordinal, takings) in self.takings_after_paying(owed + written_off).iter().enumerate() {
            let open = self.open_parts(terms, ordinal);
            let rest = takings.net() - takings.fee();
            let amounts = divide(rest, if rest > 0 { &kept[ordinal] } else { &values[ordinal] });
            for (position, (share, amount)) in shares.iter_mut().zip(amounts).enumerate() {
                *share += EarnedShare { tickets: open.has(position).into(), amount, tax: 0 };
            }
            tax = tax.saturating_add(takings.tax - takings.fee_tax());
        }

        let amounts: Vec<i64> = shares.iter().map(|share| share.amount.max(0)).collect();
        shares.iter_mut().zip(divide(tax, &amounts)).for_each(|(share, tax)| share.tax = tax);
        shares
    }

    /// What its booked net amount includes of open debts, and of those that were written off.
    fn unearned(&self) -> (u64, u64) {
        let net = if self.refunds.is_empty() { 0 } else { self.takings().net().max(0) as u64 };
        let owed = self.owed().min(net);
        (owed, self.written_off().min(net - owed))
    }

    /// Takes the value of each part, by ticket and date, and subtracts what its return has granted.
    fn kept_of_parts(&self, values: &[Vec<i64>]) -> Vec<Vec<i64>> {
        let mut kept = values.to_vec();
        for refund in &self.refunds {
            let Some(returned) = &refund.returned else { continue };
            let granted = if refund.is_from_dispute() { returned.value() } else { refund.amount };
            let worths: Vec<i64> = returned.tickets.iter().map(|it| signed(it.value)).collect();
            let paid = divide(signed(granted), &worths);
            for ((kept, parts), paid) in kept.iter_mut().zip(&returned.tickets).zip(paid) {
                let own = |(position, value): (usize, &i64)| {
                    if parts.dates.has(position) { *value } else { 0 }
                };
                let ended: Vec<i64> = kept.iter().enumerate().map(own).collect();
                let paid = divide(paid.min(ended.iter().sum()), &ended);
                kept.iter_mut().zip(paid).for_each(|(kept, paid)| *kept -= paid);
            }
        }
        kept
    }
}
