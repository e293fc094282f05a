//! A ticket's worth: its price, less its part of earlier refunds that named no ticket, such as
//! goodwill or the return of one date. Refunds and exchanges start from it, so that no money
//! goes back twice.
//!
//! Refunds are divided as in the reports. But the reports follow the money, and the worth follows
//! what was granted: it does not change when a refund fails and is paid again.

use alloc::vec::Vec;

use super::Order;
use crate::states::RefundState;

impl Order {
    /// The worth of each ticket by its ordinal, in minor units. That of a void ticket is what the
    /// house has kept of it, which is nothing if an import has voided it.
    pub fn worths(&self) -> Vec<u64> {
        let mut left = self.prices();
        for (left, (_, _, old)) in left.iter_mut().zip(self.old_tickets()) {
            *left = if old.is_dropped { 0 } else { *left };
        }
        for (refund, amount) in self.refunds.iter().zip(self.granted()) {
            let parts = self.spread(amount, &[&refund.of_own_tickets(&left), &left]);
            left.iter_mut().zip(parts).for_each(|(left, part)| *left -= part);
        }
        left.into_iter().map(|left| u64::try_from(left).unwrap_or(0)).collect()
    }

    /// The amount that each refund granted. A failed one counts with what it still owes, and with
    /// the later payments that made up for it.
    fn granted(&self) -> Vec<u64> {
        let mut granted = alloc::vec![0; self.refunds.len()];
        for (index, refund) in self.refunds.iter().enumerate().rev() {
            if refund.state != RefundState::Failed {
                granted[index] = refund.amount.saturating_add(refund.paid_elsewhere);
                continue;
            }

            let mut amount = refund.owed;
            for (later, paid) in self.refunds.iter().zip(&mut granted).skip(index + 1).rev() {
                if later.is_free_amount() {
                    let made_up = refund.amount.saturating_sub(amount).min(*paid);
                    *paid -= made_up;
                    amount += made_up;
                }
            }
            granted[index] = amount;
        }
        granted
    }
}
