//! What each date of a bundle has earned of an order, for the date's settlement. The shares of all
//! dates add up to the order's net amount without its booking fee.
//!
//! An open part has its value, and a returned part what the house has kept of it. Goodwill, lost
//! disputes and the fee reduce these amounts in proportion, so a part that was paid back in full
//! stays at zero.

use alloc::vec;
use alloc::vec::Vec;
use core::ops::AddAssign;

use minicbor::{CborLen, Decode, Encode};

use super::{Order, Takings, divide, signed};
use crate::model::bundles::BundleTerms;
use crate::states::RefundState;

/// A date's share of what subscribers paid and did not get back.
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
        for (ordinal, takings) in self.takings_by_ticket().into_iter().enumerate() {
            let open = self.open_parts(terms, ordinal);
            let amounts = divide_rest(takings, &values[ordinal], &kept[ordinal]);
            for (position, (share, amount)) in shares.iter_mut().zip(amounts).enumerate() {
                *share += EarnedShare { tickets: open.has(position).into(), amount, tax: 0 };
            }
            tax = tax.saturating_add(takings.tax - takings.fee_tax());
        }

        let amounts: Vec<i64> = shares.iter().map(|share| share.amount.max(0)).collect();
        shares.iter_mut().zip(divide(tax, &amounts)).for_each(|(share, tax)| share.tax = tax);
        shares
    }

    /// Takes the value of each part, by ticket and date, and subtracts what its return has paid.
    fn kept_of_parts(&self, values: &[Vec<i64>]) -> Vec<Vec<i64>> {
        let mut kept = values.to_vec();
        for refund in &self.refunds {
            let Some(returned) = &refund.returned else { continue };
            let unpaid = if refund.state == RefundState::Failed { refund.owed } else { 0 };
            let worths: Vec<i64> = returned.tickets.iter().map(|it| signed(it.value)).collect();
            let paid = divide(signed(refund.amount.saturating_sub(unpaid)), &worths);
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

/// Divides a ticket's net amount without its fee among its parts.
fn divide_rest(takings: Takings, values: &[i64], kept: &[i64]) -> Vec<i64> {
    let rest = takings.net() - takings.fee();
    if rest <= 0 {
        return divide(rest, values);
    }

    // A debt that was written off stays with the parts for which it was owed.
    let unpaid = (takings.net() - kept.iter().sum::<i64>()).max(0);
    let returned: Vec<i64> = values.iter().zip(kept).map(|(value, kept)| value - kept).collect();
    let held = divide(unpaid, &returned).into_iter().zip(kept).map(|(unpaid, kept)| unpaid + kept);
    divide(rest, &held.collect::<Vec<_>>())
}
