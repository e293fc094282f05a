//! Warnings about price policies, for a saved event and for a corrected price.

use boxoffice_api::backend::Problem;
use boxoffice_ledger::command::{RefundPolicy, RefundWho};
use boxoffice_ledger::model::pricing::Policy;

/// What may cost the house money under this policy. `pointer` is its place in the request.
pub fn policy_warning(policy: &Policy, refunds: &RefundPolicy, pointer: String) -> Option<Problem> {
    let (code, detail) = match policy {
        Policy::Demand(_) => (
            "deprecated_policy",
            "the policy \"demand\" is deprecated, and often earns less than a fixed price: use \
             \"scarcity\"",
        ),
        Policy::Scarcity(_) if refunds.who == RefundWho::Buyer => (
            "refunds_under_scarcity",
            "whenever the price falls, buyers can refund their tickets and buy them again for \
             less: keep a part of each refund, or let only staff refund",
        ),
        Policy::Fixed | Policy::Tiers(_) | Policy::Scarcity(_) => return None,
    };
    Some(Problem { pointer, code, detail: detail.into() })
}
