//! Brings the ledger up to date with an event at the payment provider. Events come by webhook,
//! which is quick, and from the provider's list, which is complete (`provider_reports_worker.rs`).
//! They may be late, repeated or out of order.
//!
//! Most events tell the ledger nothing new, and cause no request. A payment whose attempt the
//! ledger does not have is never touched: it may belong to another cluster with the same name.

use std::sync::atomic::Ordering::Relaxed;

use boxoffice_api::backend::{
    BackendResult, Context, Failure, Freshness, PaymentMessages, Problem,
};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::model::orders::{Attempt, INSUFFICIENT_FUNDS, Order, RefundReport};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::states::{AttemptState, RefundState};
use boxoffice_ledger::time::Steady;
use boxoffice_macros::async_trait;

use crate::payments::events::{ProviderEvent, Subject};
use crate::payments::signature::Refused;
use crate::payments::{NoResponse, Origin, ProviderStatus};
use crate::problems::Kind;
use crate::service::Service;
use crate::service::base::context::context_of_system;
use crate::service::base::replies::{FoundOrder, StepOutcome};

/// For how long the request that created an attempt is the only one to handle it, in milliseconds.
/// After that, workers and events may continue it.
pub const REQUEST_OWNS_ATTEMPT_MS: u64 = 10_000;

/// Why an event must be handled again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RetryReason {
    /// The request or worker that sends the attempt is still at work.
    InProgress,
    /// The provider or the event's group did not respond.
    NoResponse,
    /// The order is in an archive file that no node has.
    FileLost,
}

impl From<NoResponse> for RetryReason {
    fn from(NoResponse: NoResponse) -> Self {
        Self::NoResponse
    }
}

/// An attempt in the ledger.
pub struct Known {
    order: Order,
    pub attempt: Attempt,
    currency: Currency,
    /// The steady time of its group.
    now: Steady,
}

#[async_trait]
impl PaymentMessages for Service {
    async fn payment_event(&self, cx: Context, body: &[u8], signature: &str) -> BackendResult<()> {
        let stats = &self.payments.event_stats;
        let received = self.verify_payment_webhook(body, signature).map_err(|why| {
            stats.webhooks_bad_signature.fetch_add(1, Relaxed);
            match why {
                Refused::Malformed => Failure::Invalid(vec![Problem {
                    pointer: String::new(),
                    code: "malformed",
                    detail: why.to_string(),
                }]),
                Refused::Forged => Failure::BadSignature(
                    "The signature does not match a configured webhook secret.",
                ),
                Refused::Stale => {
                    Failure::BadSignature("Its signature is older than five minutes.")
                }
            }
        })?;
        let is_handled = match (received, self.provider_delegate(CATALOG)) {
            (None, _) => true,
            (Some(event), None) => self.handle_payment_webhook(cx, &event).await,
            (Some(_), Some(node)) => self
                .ask_node(cx, CATALOG, node)
                .payment_webhook(body.to_vec().into(), signature.to_owned())
                .await
                .is_ok_and(|handled| handled.value),
        };
        if !is_handled {
            stats.webhooks_failed.fetch_add(1, Relaxed);
            return Err(Failure::Overloaded(5_000));
        }
        stats.webhooks_ok.fetch_add(1, Relaxed);
        Ok(())
    }
}

impl Service {
    /// `None` if the message does not concern this cluster.
    pub fn verify_payment_webhook(
        &self,
        body: &[u8],
        signature: &str,
    ) -> Result<Option<ProviderEvent>, Refused> {
        self.payments.provider.receive(body, signature, self.clock().as_millis() / 1000)
    }

    /// Returns false if the provider must send it again.
    pub async fn handle_payment_webhook(&self, cx: Context, event: &ProviderEvent) -> bool {
        let handling = self.handle_payment_event(event);
        let result = tokio::time::timeout_at(cx.deadline.into(), handling).await;
        matches!(result, Ok(Ok(()) | Err(RetryReason::InProgress)))
    }

    /// Records what an event says, and cancels its payment if the ledger does not want it.
    pub(super) async fn handle_payment_event(
        &self,
        event: &ProviderEvent,
    ) -> Result<(), RetryReason> {
        let origin = match event.origin {
            Some(origin) => Some(origin),
            None => self
                .payments
                .provider
                .payment(&event.reference)
                .await?
                .map(|payment| payment.origin),
        };
        let Some(origin) = origin else { return Ok(()) };
        if let Subject::Refund(RefundReport {
            state: RefundState::Failed,
            refund: Some(refund),
            code,
            ..
        }) = &event.about
            && refund.0 == origin.attempt.0
            && code != INSUFFICIENT_FUNDS
        {
            self.report_unsold_refund(origin, &event.reference, code);
        }

        let Some(mut known) = self.known_attempt(origin).await? else { return Ok(()) };
        if known.attempt.reference.is_empty() {
            let age = known.now.since(known.attempt.begun);
            let is_owned =
                known.attempt.state == AttemptState::Created && age.0 <= REQUEST_OWNS_ATTEMPT_MS;
            if is_owned || known.attempt.state == AttemptState::Queued {
                return Err(RetryReason::InProgress);
            }
            // If the attempt has failed, now or later, the payment worker cancels this reference.
            let step = self
                .write_step(origin.event, &self.note(origin, event.reference.clone(), None))
                .await;
            known = self.known_after(step, origin).await?;
        }
        if *known.attempt.reference != event.reference {
            // A duplicate that is still processing cannot be cancelled, but it will have another
            // event.
            if event.about != Subject::Attempt(ProviderStatus::Cancelled) {
                self.end_at_provider(origin, &event.reference, known.currency).await?;
            }
            return Ok(());
        }
        if let Subject::Attempt(status) = &event.about {
            // The event does not name the card, and may be outdated. So the provider is asked.
            let step = match (known.attempt.state, status) {
                (_, ProviderStatus::RequiresAction { .. } | ProviderStatus::Processing) => {
                    StepOutcome::Waits
                }
                (AttemptState::RequiresAction, _) => {
                    self.check_bank(context_of_system(), origin, true).await
                }
                (AttemptState::Unknown, _) => self.reconcile_attempt(origin).await,
                _ => StepOutcome::Waits,
            };
            return if step == StepOutcome::NoResponse {
                Err(RetryReason::NoResponse)
            } else {
                Ok(())
            };
        }

        // Refunds and disputes belong to a captured payment, and the ledger may not know yet that
        // it is: confirm, then capture.
        for _ in 0..2 {
            if known.attempt.is_open() && !known.attempt.must_cancel {
                known = self.known_after(self.reconcile_attempt(origin).await, origin).await?;
            }
        }
        match known.attempt.state {
            AttemptState::Captured => Ok(self.record_news(origin, &known.order, event).await?),
            AttemptState::Failed | AttemptState::Voided | AttemptState::CaptureFailed => Ok(()),
            _ => Err(RetryReason::NoResponse),
        }
    }

    /// No order records the refund of a payment without tickets, so its failure goes to the
    /// operators.
    pub(super) fn report_unsold_refund(&self, origin: Origin, reference: &str, code: &str) {
        self.note_failure(Kind::RefundFailed.because(format!(
            "{reference}, a payment without tickets, could not be refunded: {code}"
        )));
        tracing::error!(
            order = %origin.order,
            reference,
            code,
            "a payment without tickets could not be refunded"
        );
    }

    /// Records a refund or a dispute, unless the order has it already.
    async fn record_news(
        &self,
        origin: Origin,
        order: &Order,
        event: &ProviderEvent,
    ) -> Result<(), NoResponse> {
        let is_news = match &event.about {
            Subject::Attempt(_) => false,
            Subject::Refund(report) => is_new_refund(order, report),
            Subject::Refunded(amount) => *amount > order.refunded,
            Subject::Dispute => true,
        };
        match &event.about {
            _ if !is_news => Ok(()),
            Subject::Dispute => {
                self.sync_disputes(origin.event, origin.order, &event.reference).await
            }
            // Whether the tickets are void depends on all refunds together, so an old event about
            // one of them is not enough.
            _ => self.sync_refunds(origin.event, origin.order, &event.reference).await,
        }
    }

    /// The attempt of a payment; `None` if a quorum confirms that the ledger does not have it.
    pub async fn known_attempt(&self, origin: Origin) -> Result<Option<Known>, RetryReason> {
        match self.attempt_at(Freshness::Local, origin).await? {
            None => self.attempt_at(Freshness::Linearizable, origin).await,
            known => Ok(known),
        }
    }

    async fn attempt_at(
        &self,
        freshness: Freshness,
        Origin { event, order, attempt }: Origin,
    ) -> Result<Option<Known>, RetryReason> {
        match self
            .ask_event(Context { freshness, ..context_of_system() }, event)
            .order(event, order)
            .await
        {
            Ok(found) => Ok(found.value.and_then(|FoundOrder { currency, order, now }| {
                let attempt = order.attempts[order.attempt(attempt)?].clone();
                Some(Known { order, attempt, currency, now })
            })),
            Err(Failure::ArchiveUnreadable { is_lost: true }) => Err(RetryReason::FileLost),
            Err(_) => Err(RetryReason::NoResponse),
        }
    }

    /// The attempt, after a step.
    async fn known_after(&self, step: StepOutcome, origin: Origin) -> Result<Known, RetryReason> {
        if step == StepOutcome::NoResponse {
            return Err(RetryReason::NoResponse);
        }
        self.attempt_at(Freshness::Linearizable, origin).await?.ok_or(RetryReason::NoResponse)
    }
}

/// Whether the order needs this report. The payment worker records the refunds that it is sending,
/// but must not miss their failure.
fn is_new_refund(order: &Order, report: &RefundReport) -> bool {
    let is_being_sent =
        report.refund.and_then(|id| order.refund(id)).is_some_and(|ours| ours.is_unsent());
    order.is_news(report) && (report.state == RefundState::Failed || !is_being_sent)
}
