//! Refunds that the house's balance at the provider does not cover. That is no fault of the refund,
//! so it stays `Requested`: the provider holds it, or turns it down, and it is then sent again.
//!
//! The provider repeats its first response to an idempotency key, so each try has a number for its
//! key. The number rises only when a try has definitely moved no money.

use super::{Order, Refund, RefundReport};
use crate::states::RefundState;

/// The code of a refund that waits for the balance, and of a try that has failed for that reason.
pub const INSUFFICIENT_FUNDS: &str = "insufficient_funds";

/// After this many tries, a refund fails. Each can leave a record at the provider, and every try
/// reads them all.
pub const REFUND_TRIES_MAX: u32 = 5_000;

impl Refund {
    /// Whether it waits for the balance, here or at the provider.
    pub fn waits_for_funds(&self) -> bool {
        self.state == RefundState::Requested && *self.code == *INSUFFICIENT_FUNDS
    }

    /// Whether it waits for the balance here, and not at the provider.
    pub(crate) fn is_turned_down(&self) -> bool {
        self.is_unsent() && self.waits_for_funds()
    }

    /// The number of its present try, from 0.
    pub fn present_try(&self) -> u32 {
        self.try_number.unwrap_or(0)
    }

    /// Ends the present try, which the balance did not cover. During a dispute, the refund fails:
    /// no later try could succeed.
    pub(crate) fn end_unfunded_try(&mut self, is_disputed: bool) {
        let next = self.present_try().saturating_add(1);
        if is_disputed || next >= REFUND_TRIES_MAX {
            return self.fail(INSUFFICIENT_FUNDS);
        }
        self.try_number = Some(next);
        self.reference = Default::default();
        self.code = INSUFFICIENT_FUNDS.into();
    }
}

impl RefundReport {
    /// Whether it is one of our tries, and is held or has failed for lack of funds.
    pub fn lacks_funds(&self) -> bool {
        self.try_number.is_some() && self.code == INSUFFICIENT_FUNDS
    }
}

impl Order {
    /// Whether a report is about a try that has ended without moving money.
    pub fn is_ended_try(&self, report: &RefundReport) -> bool {
        let ours = report.refund.and_then(|id| self.refund(id));
        ours.is_some_and(|ours| report.try_number.unwrap_or(0) < ours.present_try())
    }

    /// Whether a report would change the order.
    pub fn is_news(&self, report: &RefundReport) -> bool {
        let known = self.refunds.iter().find(|known| *known.reference == report.reference);
        let is_held_or_released = |known: &Refund| {
            (known.state, report.state) == (RefundState::Requested, RefundState::Requested)
                && known.waits_for_funds() != report.lacks_funds()
        };
        !self.is_ended_try(report)
            && known.is_none_or(|known| known.is_before(report.state) || is_held_or_released(known))
    }
}
