//! The queries about the answers to events' questions.

use std::collections::BTreeMap;

use boxoffice_api::backend::{BackendResult, Read};
use boxoffice_ledger::ids::{EventId, OrderId, UserId};
use boxoffice_ledger::model::questions::{AnswerSet, AnswersKey, Occasion};
use boxoffice_ledger::states::HoldState;

use super::Local;
use crate::service::base::replies::EndedHolds;

impl Local<'_> {
    pub async fn stored_answers(
        self,
        keys: Vec<AnswersKey>,
    ) -> BackendResult<Read<Vec<AnswerSet>>> {
        self.accounts(|ledger| {
            keys.into_iter().filter_map(|key| ledger.answer_set(key).cloned()).collect()
        })
        .await
    }

    pub async fn answers_of_ticket(
        self,
        transfer: AnswersKey,
        order: OrderId,
    ) -> BackendResult<Read<Option<AnswerSet>>> {
        self.accounts(|ledger| {
            let is_checkout = |set: &&AnswerSet| {
                set.order == Some(order) && matches!(set.key.occasion, Occasion::Checkout(_))
            };
            let checkout = || ledger.answer_sets_of(transfer.user).find(is_checkout);
            ledger.answer_set(transfer).or_else(checkout).cloned()
        })
        .await
    }

    pub async fn account_is_erased(self, user: UserId) -> BackendResult<Read<bool>> {
        self.accounts(|ledger| ledger.is_erased(user)).await
    }

    pub async fn ended_holds(
        self,
        event: EventId,
        keys: Vec<AnswersKey>,
    ) -> BackendResult<Read<EndedHolds>> {
        let Read { value: sale, revision, age_ms } =
            self.service.frozen_sale(self.cx, event).await?;
        let now = self.service.times(self.group);
        let scan = move || {
            let confirmed = sale.orders().filter(|order| order.receipt.issued().is_some());
            let orders: BTreeMap<_, _> =
                confirmed.map(|order| ((order.user, order.hold), order.id)).collect();
            let mut ended = EndedHolds::default();
            for key in keys {
                let Occasion::Checkout(hold) = key.occasion else { continue };
                let state = sale.hold(hold, now).map(|hold| hold.state);
                if let Some(&order) = orders.get(&(key.user, hold)) {
                    ended.ordered.push((key, order));
                } else if !matches!(state, Some(HoldState::Active | HoldState::Paying)) {
                    ended.lapsed.push(key);
                }
            }
            ended
        };
        Ok(Read { value: self.service.scan_sale(self.cx, scan).await?, revision, age_ms })
    }
}
