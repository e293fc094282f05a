//! Paying a hold, online or at the box office.

use std::net::IpAddr;

use boxoffice_cluster_config::payment::PaymentMethod;
use boxoffice_ledger::ids::{EventId, HoldId};
use boxoffice_ledger::model::orders::{Attempt, Tender, failure};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::HoldInfo;
use boxoffice_ledger::states::AttemptState;
use boxoffice_macros::async_trait;

use crate::backend::{BackendResult, Payment, Person, WriteContext, Written};

/// The codes of failed attempts that no bank has refused. Banks add codes of their own, so every
/// other code is a decline.
///
/// Source: <https://docs.stripe.com/error-codes>, <https://docs.stripe.com/declines/codes>.
const NOT_DECLINES: [&str; 15] = [
    failure::CANCELLED,
    failure::CARD_LIMIT,
    failure::EVENT_CANCELLED,
    failure::METHODS_CHANGED,
    failure::PROVIDER_ERROR,
    failure::TIMED_OUT,
    // The buyer did not confirm the payment at their bank or at PayPal.
    "authentication_required",
    "payment_intent_authentication_failure",
    "payment_intent_payment_attempt_expired",
    "payment_intent_payment_attempt_failed",
    "payment_method_customer_decline",
    // Outages, which Stripe reports as errors of the card.
    "issuer_not_available",
    "payment_method_not_available",
    "payment_method_provider_timeout",
    "processing_error",
];

/// How an attempt counts for the limit of declines, and for the detection of card testing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PaymentResult {
    Paid,
    /// A bank refused it.
    Declined,
    /// The provider does not know its payment method.
    UnknownMethod,
    /// It failed for any other reason.
    Failed,
}

impl PaymentResult {
    /// `None` while the attempt is live.
    pub fn of(attempt: &Attempt) -> Option<Self> {
        match attempt.state {
            _ if attempt.is_live() => None,
            AttemptState::Failed => Some(Self::of_failure(&attempt.code)),
            _ => Some(Self::Paid),
        }
    }

    /// `code` is the provider's, or one of [`failure`].
    pub fn of_failure(code: &str) -> Self {
        match code {
            failure::UNKNOWN_METHOD => Self::UnknownMethod,
            _ if NOT_DECLINES.contains(&code) => Self::Failed,
            _ => Self::Declined,
        }
    }

    /// Whether it counts against the buyer.
    pub fn is_decline(self) -> bool {
        matches!(self, Self::Declined | Self::UnknownMethod)
    }
}

/// What this node's replica has of a request to pay. It may be outdated.
#[derive(Clone, Debug)]
pub struct LocalPayment {
    pub hold: HoldInfo,
    /// The attempt that this request has begun, even if others have followed it.
    pub attempt: Option<Attempt>,
}

/// A sale at the box office.
#[derive(Clone, Debug)]
pub struct InPersonSale {
    pub tender: Tender,
    pub buyer: Person,
    /// The total that the seller saw, in minor units.
    pub expect_total: Option<u64>,
}

#[async_trait]
pub trait Payments: Send + Sync + 'static {
    /// How buyers can pay in a currency.
    fn payment_methods(&self, currency: Currency) -> Vec<PaymentMethod>;

    /// Needs no quorum. `None` if this node's replica has no such hold of the caller.
    fn local_payment(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
    ) -> Option<LocalPayment>;

    /// Reports the result of a payment that this node took from an address, so that it can name
    /// one that tests cards, and notice a wrong publishable key.
    fn count_payment_from(&self, from: IpAddr, result: PaymentResult);

    /// Pays a hold. `method` is a token of the payment provider. It is ignored if the total is
    /// zero, and empty if the caller sent none. A total above `expect_total` is refused.
    async fn pay(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
        method: String,
        expect_total: Option<u64>,
    ) -> BackendResult<Written<Payment>>;
}
