//! Moves a cart from step to step. The request that pays or releases it does this first, then the payment worker of its group or a webhook
//! message from the provider. Several may do it at once: every step is identified by its attempt, and repeating one is harmless.

use std::time::Instant;

use boxoffice_api::backend::Written;
use boxoffice_ledger::carts::{Cart, CartState};
use boxoffice_ledger::command::{CartCommand, PaymentNews};
use boxoffice_ledger::states::AttemptState;
use boxoffice_ledger::time::Steady;

use super::super::reconcile::Step;
use super::super::{EDGE_OWNS_MS, Service};
use super::steps::StepResult;

/// More steps than any cart needs from its payment to its end.
const STEPS_MAX: usize = 32;

/// Whether the request that started the cart's attempt still handles it, by the steady time of its group.
pub fn is_owned(cart: &Cart, now: Steady) -> bool {
    let Some(last) = cart.last() else { return false };
    let drives = match cart.state {
        CartState::Pinning | CartState::Selling | CartState::Releasing => true,
        CartState::Paying => last.state == AttemptState::Created,
        _ => false,
    };
    drives && now.since(last.begun).0 <= EDGE_OWNS_MS
}

impl Service {
    /// Runs steps until `is_enough`, until the cart has to wait, or until the time is over. Returns the cart as it is then.
    pub(super) async fn drive(&self, begun: Written<Cart>, until: Instant, is_enough: impl Fn(&Cart) -> bool) -> Written<Cart> {
        let Written { value: mut cart, mut revision, replayed } = begun;
        for _ in 0..STEPS_MAX {
            if is_enough(&cart) {
                break;
            }
            match tokio::time::timeout_at(until.into(), self.step_cart(&cart)).await {
                Ok(StepResult::Moved(moved)) => (cart, revision) = *moved,
                Ok(StepResult::Waits | StepResult::NoAnswer) => break,
                Err(_) => {
                    self.leave_to_worker(&cart).await;
                    break;
                }
            }
        }
        Written { value: cart, revision, replayed }
    }

    /// Call this when a request runs out of time while it waits for the provider. It records that, so that the worker takes over at once.
    async fn leave_to_worker(&self, cart: &Cart) {
        let is_asked = |cart: &Cart| cart.state == CartState::Paying && cart.last().is_some_and(|last| last.state == AttemptState::Created);
        if let Some(last) = cart.last().filter(|_| is_asked(cart)) {
            let command = CartCommand::Payment { attempt: last.id, news: PaymentNews::Unknown };
            let told = self.tell_cart(cart, command);
            let _ = tokio::time::timeout(super::ANSWER_TIME, told).await;
        }
    }

    /// Runs as many steps as possible for a cart that no request handles.
    pub async fn carry_on_cart(&self, mut cart: Cart) -> Step {
        let mut step = Step::Waits;
        for _ in 0..STEPS_MAX {
            if !cart.is_busy() {
                break;
            }
            match self.step_cart(&cart).await {
                StepResult::Moved(moved) => (cart, step) = (moved.0, Step::Moved),
                StepResult::Waits => return if step == Step::Moved { step } else { Step::Waits },
                StepResult::NoAnswer => return Step::NoAnswer,
            }
        }
        step
    }
}
