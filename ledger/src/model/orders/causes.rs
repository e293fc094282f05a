//! Why an order's money has moved. The causes are found by comparing its refunds and disputes
//! before and after a change, so no rule has to name its own.
//!
//! One entry can change several of them, such as a lost dispute that ends an unsent refund. Each
//! gets its own movements, so that the journal matches the provider's records one by one.

use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::{Dispute, DisputeState, JournalKind, Order, Refund};
use crate::states::RefundState;

/// The cause of a movement after the sale.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Cause {
    #[n(0)]
    pub kind: JournalKind,
    /// The position among the order's refunds. The provider's id of a refund arrives later.
    #[n(1)]
    pub refund: Option<u32>,
    /// The provider's id of the dispute. An order keeps only its latest disputes, so their
    /// positions change.
    #[cbor(n(2), with = "crate::codec::shared", has_nil)]
    pub dispute: Option<Arc<str>>,
}

/// The refunds and disputes of an order before a change.
pub(crate) struct Earlier {
    refunds: Vec<Refund>,
    disputes: Vec<Dispute>,
}

impl Earlier {
    pub(crate) fn of(order: &Order) -> Self {
        Self { refunds: order.refunds.clone(), disputes: order.disputes.clone() }
    }

    /// A copy of the changed order with the earlier refunds and disputes.
    pub(super) fn restore(self, changed: &Order) -> Order {
        Order { refunds: self.refunds, disputes: self.disputes, ..changed.clone() }
    }
}

impl Order {
    /// One cause for each refund and dispute whose money has changed: first the refunds, oldest
    /// first.
    pub(super) fn causes_since(&self, earlier: &Earlier) -> Vec<Cause> {
        if !self.is_confirmed() {
            return vec![Cause { kind: JournalKind::CaptureFailed, refund: None, dispute: None }];
        }

        let refunds = self.refunds.iter().enumerate().filter_map(|(position, refund)| {
            let before = earlier.refunds.get(position).map_or(0, paid_by);
            let kind = match paid_by(refund) {
                paid if paid == before => return None,
                _ if refund.state == RefundState::Failed => JournalKind::RefundFailed,
                paid if paid < before => JournalKind::RefundReduced,
                _ if refund.paid_elsewhere > 0 && self.in_person.is_none() => {
                    JournalKind::PayoutByHand
                }
                _ => JournalKind::Refund,
            };
            Some(Cause { kind, refund: Some(position as u32), dispute: None })
        });

        let dropped = earlier.disputes.iter().filter(|old| find(&self.disputes, &old.id).is_none());
        let disputes = dropped.chain(&self.disputes).filter_map(|Dispute { id, .. }| {
            let present = find(&self.disputes, id);
            let kind = match present.map(|dispute| dispute.state) {
                Some(DisputeState::Inquiry | DisputeState::Open) => JournalKind::DisputeOpened,
                Some(DisputeState::Closed) => JournalKind::DisputeClosed,
                Some(DisputeState::Lost) => JournalKind::DisputeLost,
                Some(DisputeState::Won) => JournalKind::DisputeWon,
                None => JournalKind::Change,
            };
            (undecided_and_lost(present) != undecided_and_lost(find(&earlier.disputes, id)))
                .then(|| Cause { kind, refund: None, dispute: Some(id.clone()) })
        });
        refunds.chain(disputes).collect()
    }

    /// Takes one cause's change from the `changed` order. Call it for the causes in their order.
    pub(super) fn catch_up(&mut self, changed: &Self, cause: &Cause) {
        let taken = cause.refund.map_or(changed.refunds.len(), |position| position as usize + 1);
        let later = self.refunds.iter().skip(taken);
        self.refunds = changed.refunds.iter().take(taken).chain(later).cloned().collect();
        if let Some(id) = &cause.dispute {
            self.disputes.retain(|dispute| dispute.id != *id);
            self.disputes.extend(find(&changed.disputes, id).cloned());
        }
    }
}

/// What a refund takes from the order's net amount, in minor units.
fn paid_by(refund: &Refund) -> u64 {
    match refund.state {
        RefundState::Failed => 0,
        _ => refund.amount.saturating_add(refund.paid_elsewhere),
    }
}

/// The amounts with which a dispute counts in the takings, in minor units.
fn undecided_and_lost(dispute: Option<&Dispute>) -> (u64, u64) {
    dispute.map_or((0, 0), |dispute| match dispute.state {
        DisputeState::Inquiry | DisputeState::Open => (dispute.amount, 0),
        DisputeState::Lost => (0, dispute.amount),
        DisputeState::Closed | DisputeState::Won => (0, 0),
    })
}

fn find<'a>(disputes: &'a [Dispute], id: &str) -> Option<&'a Dispute> {
    disputes.iter().find(|dispute| *dispute.id == *id)
}
