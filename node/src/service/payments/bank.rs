//! Payments that wait at the buyer's bank (3-D Secure). They are not polled. The provider is asked
//! when it reports a result, when the buyer returns, and by the payment worker before the attempt
//! is given up.

use std::time::{Duration, Instant};

use boxoffice_api::backend::Context;
use boxoffice_api::bugs;
use boxoffice_ledger::states::AttemptState;

use crate::payments::Origin;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::replies::StepOutcome;

/// The most attempts whose last check a node remembers.
pub const CHECKS_MAX: usize = 20_000;

/// A buyer who keeps reading their order causes one check in this time.
const RETURN_INTERVAL: Duration = Duration::from_secs(30);

impl Service {
    /// Asks the provider about an attempt, and records the result. `is_reported` says that the
    /// provider has announced one. The report and the buyer usually arrive together, so both go to
    /// the group's leader and share its request.
    pub(super) async fn check_bank(
        &self,
        cx: Context,
        Origin { event, order, attempt }: Origin,
        is_reported: bool,
    ) -> StepOutcome {
        let checked = self
            .ask_leader(linearizable(cx), self.event_group(event))
            .check_bank(event, order, attempt, is_reported)
            .await;
        checked.map_or(StepOutcome::NoResponse, |step| step.value)
    }

    /// The leader's part of [`Service::check_bank`]. It continues after the deadline, so that no
    /// request to the provider is wasted.
    pub async fn check_bank_here(
        &self,
        cx: Context,
        Origin { event, order, attempt }: Origin,
        is_reported: bool,
    ) -> StepOutcome {
        let Some(service) = self.this.upgrade() else { return StepOutcome::NoResponse };
        let last = self.payments.bank_checks.get(&attempt).unwrap_or_default();
        self.payments.bank_checks.put(attempt, last.clone());
        let checking = tokio::spawn(async move {
            let mut last = last.lock().await;
            let open = service
                .seats(event)
                .ok()
                .and_then(|seats| seats.read().open_attempt(event, order, attempt));
            let Some(open) = open.filter(|open| open.attempt.state == AttemptState::RequiresAction)
            else {
                return StepOutcome::Moved;
            };
            if !is_reported && last.is_some_and(|at| at.elapsed() < RETURN_INTERVAL) {
                return StepOutcome::Waits;
            }
            *last = Some(Instant::now());
            service.reconcile(&open).await
        });
        tokio::time::timeout_at(cx.deadline.into(), bugs::joined(checking))
            .await
            .ok()
            .and_then(Result::ok)
            .unwrap_or(StepOutcome::NoResponse)
    }
}
