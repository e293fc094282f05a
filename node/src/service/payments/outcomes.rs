//! Counts the payments that succeed at this node, and those that fail through no fault of the
//! buyer. Also counts the declines of the whole shard.

use boxoffice_api::backend::PaymentResult;
use boxoffice_api::outcomes::{Action, Outcome};
use boxoffice_ledger::command::{PaymentCommand, SeatCommand};
use boxoffice_ledger::model::orders::{Attempt, failure};
use boxoffice_ledger::states::AttemptState;
use boxoffice_ledger::time::Timestamp;

use crate::payments::Origin;
use crate::problems::{Kind, Problem};
use crate::service::Service;

const AUTHORIZATION: Action = Action { verb: "authorize", object: "payment" };

impl Service {
    /// `command` records the provider's response about an attempt in the state `before`.
    pub(super) fn count_payment(&self, before: AttemptState, command: &SeatCommand) {
        if let Some(outcome) = outcome_of(before, command) {
            self.payments.outcomes.count(AUTHORIZATION, outcome);
        }
    }

    /// Call it about every second.
    pub fn failing_payments(&self, now: Timestamp) -> Option<Problem> {
        let cause = "most recent payments got an error or no response from the provider";
        self.payments.outcomes.tick(now).pop().map(|_| Kind::PaymentsFailing.because(cause))
    }

    /// Call it about every second.
    pub fn detect_card_testing(&self, now: Timestamp) -> Option<Problem> {
        let cards = &self.feed.card_testing;
        let decided = cards.lock().take_decided();
        for attempt in decided.into_iter().filter_map(|origin| self.local_attempt(origin)) {
            if let Some(result) = PaymentResult::of(&attempt) {
                cards.lock().count(result, attempt.decided_at);
            }
        }
        cards.lock().problem(now)
    }

    fn local_attempt(&self, Origin { event, order, attempt }: Origin) -> Option<Attempt> {
        let order = self.seats(event).ok()?.read().order(event, order)?.order;
        order.attempts.into_iter().find(|known| known.id == attempt)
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
