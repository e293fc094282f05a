//! Counts the payments that succeed at this node, and those that fail through no fault of the
//! buyer. Also counts the declines of the whole shard.

use std::sync::atomic::Ordering::Relaxed;

use boxoffice_api::backend::PaymentResult;
use boxoffice_api::outcomes::{Action, Outcome};
use boxoffice_ledger::command::{PaymentCommand, SeatCommand};
use boxoffice_ledger::model::orders::{Attempt, failure};
use boxoffice_ledger::states::AttemptState;
use boxoffice_ledger::time::Timestamp;

use crate::payments::{Origin, ProviderStatus};
use crate::problems::{Kind, Problem};
use crate::service::Service;

const AUTHORIZATION: Action = Action { verb: "authorize", object: "payment" };
const CAPTURE: Action = Action { verb: "capture", object: "payment" };

impl Service {
    /// `command` records the provider's response about an attempt in the state `before`.
    pub(super) fn count_payment(&self, before: AttemptState, command: &SeatCommand) {
        if let Some(outcome) = outcome_of(before, command) {
            self.payments.outcomes.count(AUTHORIZATION, outcome);
        }
    }

    /// `status` is that of a payment after a request to capture it. On standby, none is sent.
    pub(super) fn count_capture(&self, status: &ProviderStatus) {
        if is_refused_capture(status) && !self.replicas.standby().is_on() {
            self.payments.outcomes.count(CAPTURE, Outcome::Failure);
        }
    }

    /// Call it about every second.
    pub fn failing_payments(&self, now: Timestamp) -> Vec<Problem> {
        // Successes come from the ledger, because a former leader captures nothing itself.
        for _ in 0..self.feed.new_captures.swap(0, Relaxed) {
            self.payments.outcomes.count(CAPTURE, Outcome::Success);
        }
        let failing = self.payments.outcomes.tick(now).into_iter().map(|action| {
            Kind::PaymentsFailing.because(match action {
                CAPTURE => "the provider has refused to capture most recent payments",
                _ => "most recent payments got an error or no response from the provider",
            })
        });
        let mut problems: Vec<Problem> = failing.collect();
        self.count_decided_payments();
        problems.extend(self.feed.card_testing.lock().problem(now));
        problems.extend(self.payments.unknown_methods.lock().problem(now));
        problems
    }

    fn count_decided_payments(&self) {
        let cards = &self.feed.card_testing;
        let decided = cards.lock().take_decided();
        for attempt in decided.into_iter().filter_map(|origin| self.local_attempt(origin)) {
            let Some(result) = PaymentResult::of(&attempt) else { continue };
            cards.lock().count(result, attempt.decided_at);
            if result == PaymentResult::Paid {
                self.payments.unknown_methods.lock().record_authorization(attempt.decided_at);
            }
        }
    }

    fn local_attempt(&self, Origin { event, order, attempt }: Origin) -> Option<Attempt> {
        let order = self.seats(event).ok()?.read().order(event, order)?.order;
        order.attempts.into_iter().find(|known| known.id == attempt)
    }
}

fn is_refused_capture(status: &ProviderStatus) -> bool {
    use ProviderStatus::{
        Authorized, Cancelled, Captured, Declined, Processing, RateLimited, RequiresAction,
    };
    match status {
        Authorized { .. } | Declined { .. } | Cancelled => true,
        Captured { .. } | Processing | RequiresAction { .. } | RateLimited => false,
    }
}

fn outcome_of(before: AttemptState, command: &SeatCommand) -> Option<Outcome> {
    match command {
        SeatCommand::Confirm { .. } => Some(Outcome::Success),
        // The buyer goes to their bank, and may return to another node.
        SeatCommand::Payment(PaymentCommand::Note { action: Some(_), .. }) => {
            Some(Outcome::Success)
        }
        // It is counted already. At the bank, a stranger can also make it fail at will.
        _ if matches!(before, AttemptState::Unknown | AttemptState::RequiresAction) => None,
        SeatCommand::PayUnknown { .. } => Some(Outcome::Failure),
        SeatCommand::PayFail { code, .. } if code == failure::PROVIDER_ERROR => {
            Some(Outcome::Failure)
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::ids::{AttemptId, EventId, OrderId};

    use super::*;

    #[test]
    fn only_errors_of_the_provider_count_and_only_once() {
        let failed = |before, code: &str| {
            let command = SeatCommand::PayFail {
                event: EventId(1),
                order: OrderId(1),
                attempt: AttemptId(1),
                code: code.into(),
            };
            outcome_of(before, &command)
        };
        assert_eq!(failed(AttemptState::Created, failure::PROVIDER_ERROR), Some(Outcome::Failure));
        assert_eq!(failed(AttemptState::Unknown, failure::PROVIDER_ERROR), None);
        assert_eq!(failed(AttemptState::RequiresAction, failure::PROVIDER_ERROR), None);
        for code in ["card_declined", failure::UNKNOWN_METHOD, failure::CANCELLED] {
            assert_eq!(failed(AttemptState::Created, code), None);
        }
    }
}
