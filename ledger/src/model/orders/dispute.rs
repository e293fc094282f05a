//! Disputes: the buyer asks their bank to reverse a payment.

use alloc::sync::Arc;

use minicbor::{CborLen, Decode, Encode};
use strum::{IntoStaticStr, VariantNames};

use super::Order;
use crate::time::Timestamp;

/// The most disputes that an order keeps. A new one replaces the oldest.
pub const DISPUTES_MAX: usize = 8;

/// A bank disputes in the buyer's currency. So a dispute that repays the buyer in full can fall
/// short of the house's amount by this share, if the exchange rate has moved.
const RATE_DIFFERENCE_PERCENT: u128 = 2;

/// Whether an exchange rate explains that a dispute about `amount` takes only `taken`.
pub(crate) fn is_rate_difference(amount: u64, taken: u64) -> bool {
    u128::from(amount.saturating_sub(taken)) * 100 <= u128::from(amount) * RATE_DIFFERENCE_PERCENT
}

/// The state of a dispute. It only moves to later variants, so reports may arrive in any order.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Encode,
    Decode,
    CborLen,
    IntoStaticStr,
    VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum DisputeState {
    /// The bank asks about the payment. No money has moved, and a refund is still possible.
    #[n(0)]
    Inquiry,
    /// The inquiry ended without a chargeback.
    #[n(1)]
    Closed,
    /// The bank has withdrawn the money until it decides.
    #[n(2)]
    Open,
    /// The bank reversed the payment. In rare cases, it changes this decision later.
    #[n(3)]
    Lost,
    /// The bank did not reverse the payment.
    #[n(4)]
    Won,
}

/// A dispute, as reported by the provider.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Dispute {
    /// The provider's own id of the dispute.
    #[cbor(n(0), with = "crate::codec::shared")]
    pub id: Arc<str>,
    #[n(1)]
    pub state: DisputeState,
    /// The disputed amount, in minor units.
    #[n(2)]
    pub amount: u64,
    #[n(3)]
    pub opened_at: Timestamp,
    /// Whether it also covers a rest that an exchange rate explains; `None` = it was last reported
    /// below feature level 4.
    #[n(4)]
    pub covers_rate_difference: Option<bool>,
}

impl Order {
    /// The amount of its disputes in this state, in minor units.
    pub fn disputed(&self, state: DisputeState) -> u64 {
        self.disputes
            .iter()
            .filter(|dispute| dispute.state == state)
            .fold(0, |sum, dispute| sum.saturating_add(dispute.amount))
    }

    /// Whether its disputes in this state take all of `amount`, but for an exchange rate.
    pub(super) fn is_covered_by(&self, state: DisputeState, amount: u64) -> bool {
        let covers = |one: &Dispute| one.state == state && one.covers_rate_difference == Some(true);
        self.disputes.iter().any(covers) && is_rate_difference(amount, self.disputed(state))
    }

    /// Whether a dispute waits for a response from staff, or for the bank's decision.
    pub fn has_undecided_dispute(&self) -> bool {
        self.disputes
            .iter()
            .any(|dispute| matches!(dispute.state, DisputeState::Inquiry | DisputeState::Open))
    }

    /// Whether the bank has withdrawn money. A refund would pay the buyer twice.
    pub fn is_disputed(&self) -> bool {
        self.disputes
            .iter()
            .any(|dispute| matches!(dispute.state, DisputeState::Open | DisputeState::Lost))
    }
}
