//! Staff see that a refund waits for the balance, and refund its amount in the provider's
//! dashboard. That is the same money, so our refund takes over the provider's id of theirs, and is
//! not sent again. It keeps its tickets, so the other tickets keep their worth.
//!
//! A try that the provider holds cannot be stopped. Both refunds are then recorded, and become one
//! if that try ends unpaid, unless another refund has counted both meanwhile.

use alloc::sync::Arc;

use minicbor::{CborLen, Decode, Encode};

use super::{Actor, INSUFFICIENT_FUNDS, Order, Refund, RefundReport};
use crate::states::RefundState;

/// How a refund relates to an equal one. From feature level 4 on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum DashboardMatch {
    /// It is ours, and has the provider's id and the state of the dashboard's refund.
    #[n(0)]
    Settled,
    /// It is the dashboard's, and pays ours at this position unless the provider does.
    #[n(1)]
    Repeats(#[n(0)] u32),
}

impl Refund {
    /// Whether the balance has not covered one of its tries.
    fn has_waited(&self) -> bool {
        self.try_number.is_some() || self.waits_for_funds()
    }

    /// Unlike [`Self::is_turned_down`], it stays true when staff hurry the refund.
    pub(crate) fn needs_another_try(&self) -> bool {
        self.is_unsent() && self.has_waited()
    }

    pub(crate) fn is_settled_by_dashboard(&self) -> bool {
        self.dashboard == Some(DashboardMatch::Settled)
    }

    pub(crate) fn settle(&mut self, reference: Arc<str>, amount: u64, state: RefundState) {
        (self.reference, self.amount, self.state) = (reference, amount, state);
        self.code = Arc::default();
        self.dashboard = Some(DashboardMatch::Settled);
    }

    /// Undoes [`Self::settle`]. The try keeps its number, because it may be under way.
    pub(crate) fn wait_again(&mut self) {
        (self.reference, self.state, self.owed) = (Arc::default(), RefundState::Requested, 0);
        self.code = INSUFFICIENT_FUNDS.into();
        self.dashboard = None;
    }
}

impl Order {
    /// The position of our open refund that a new refund from the dashboard repeats. Debts go
    /// first, because only staff can pay them.
    pub(crate) fn repeated_by(&self, report: &RefundReport) -> Option<usize> {
        let debts = self.unpaid_refunds();
        let pays_debt =
            debts == report.amount || self.refunds.iter().any(|one| one.owed == report.amount);
        if report.refund.is_some() || report.state == RefundState::Failed || pays_debt {
            return None;
        }
        let find = |fits: fn(&Refund) -> bool| {
            self.refunds.iter().enumerate().position(|(position, ours)| {
                fits(ours) && ours.amount == report.amount && !self.is_repeated(position)
            })
        };
        let is_undecided = |ours: &Refund| ours.is_unsent() || ours.waits_for_funds();
        find(Refund::needs_another_try).or_else(|| find(is_undecided).filter(|_| debts == 0))
    }

    fn is_repeated(&self, position: usize) -> bool {
        let repeats = Some(DashboardMatch::Repeats(position as u32));
        self.refunds.iter().any(|theirs| theirs.dashboard == repeats)
    }

    /// Whether the provider has our refund at this position, and also one that repeats it.
    pub(crate) fn is_doubled(&self, position: usize) -> bool {
        self.refunds.get(position).is_some_and(Refund::is_at_provider) && self.is_repeated(position)
    }

    /// The number of refunds from the dashboard that repeat one of ours.
    pub(crate) fn repeats(&self) -> usize {
        let repeats = |one: &&Refund| matches!(one.dashboard, Some(DashboardMatch::Repeats(_)));
        self.refunds.iter().filter(repeats).count()
    }

    /// Whether another refund was quoted, or may have shrunk, while the two refunds at these
    /// positions both counted. The buyer would be short if only one of the two were paid.
    fn has_counted_both(&self, ours: usize, theirs: usize) -> bool {
        let has_fixed_amount = |other: &Refund| {
            let is_reported = other.amount == 0 || !other.reference.is_empty();
            other.by == Actor::Provider && other.is_free_amount() && is_reported
        };
        self.refunds.iter().enumerate().any(|(position, other)| {
            let may_have_shrunk = self.refundable() == 0
                && (position > ours || other.is_unsent() || other.has_waited());
            ![ours, theirs].contains(&position)
                && !has_fixed_amount(other)
                && (position > theirs || may_have_shrunk)
        })
    }

    /// Ends each pair of equal refunds of which one is no longer going to be paid.
    pub(crate) fn resolve_repeats(&mut self) {
        for index in 0..self.refunds.len() {
            let Some(DashboardMatch::Repeats(position)) = self.refunds[index].dashboard else {
                continue;
            };
            let has_counted_both = self.has_counted_both(position as usize, index);
            let Ok([ours, theirs]) = self.refunds.get_disjoint_mut([position as usize, index])
            else {
                continue;
            };
            let is_undecided =
                if ours.has_waited() { ours.is_at_provider() } else { ours.is_unsent() };
            match (ours.state, theirs.state) {
                _ if is_undecided && theirs.is_at_provider() => continue,
                // It has left nothing of the payment, and so has voided tickets of its own.
                _ if !theirs.is_free_amount() => (),
                _ if has_counted_both => (),
                (_, RefundState::Failed) if ours.has_waited() => theirs.owed = 0,
                (_, RefundState::Failed) => (),
                (RefundState::Failed, _) => ours.owed = 0,
                _ if ours.needs_another_try() => {
                    let reference = core::mem::take(&mut theirs.reference);
                    ours.settle(reference, theirs.amount, theirs.state);
                    // Movements name refunds by their positions, so the record stays.
                    (theirs.amount, theirs.state) = (0, RefundState::Done);
                }
                _ => (),
            }
            theirs.dashboard = None;
        }
    }
}
