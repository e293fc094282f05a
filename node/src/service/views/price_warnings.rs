//! Warnings about price policies, for a saved event and for a corrected price.

use boxoffice_api::backend::Problem;
use boxoffice_ledger::command::{RefundPolicy, RefundWho};
use boxoffice_ledger::model::pricing::Policy;

/// What may cost the house money under this policy. `pointer` is its place in the request.
pub fn policy_warning(policy: &Policy, refunds: &RefundPolicy, pointer: String) -> Option<Problem> {
    let can_fall = matches!(policy, Policy::Scarcity(_));
    (can_fall && refunds.who == RefundWho::Buyer).then(|| Problem {
        pointer,
        code: "refunds_under_scarcity",
        detail: "whenever the price falls, buyers can refund their tickets and buy them again for \
                 less: keep a part of each refund, or let only staff refund"
            .into(),
    })
}
