//! Steps for attempts that no request handles: ask the provider, and record the response. They
//! never guess: without a response the state stays as it is. Any node may run a step at any time,
//! even twice.
//!
//! An attempt is cancelled at the provider only after the ledger has decided to (`must_cancel`).
//! From then on the ledger refuses to confirm it, so the two cannot end in different states.

use std::time::{Duration, Instant};

use boxoffice_api::backend::Context;
use boxoffice_cluster_config::request_tag::LOG_TARGET;
use boxoffice_ledger::command::{PaymentCommand, SeatCommand};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{EventId, OrderId, UserId};
use boxoffice_ledger::model::orders::{OpenAttempt, failure};
use boxoffice_ledger::money::Money;
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::AttemptState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::crash_point;

use crate::payments::{Charge, NoResponse, Origin, ProviderAttempt, ProviderStatus};
use crate::service::Service;
use crate::service::base::context::{context_of_system, linearizable};
use crate::service::base::replies::StepOutcome;

/// How long a payment waits for the address of its buyer.
const ACCOUNT_TIME: Duration = Duration::from_millis(500);

impl Service {
    /// Runs the next step of an open attempt, on another node if only others reach the provider.
    pub async fn reconcile(&self, open: &OpenAttempt) -> StepOutcome {
        if self.payments.reachability.is_isolated() {
            return Box::pin(self.reconcile_attempt(origin_of(open))).await;
        }
        self.reconcile_here(open).await
    }

    /// The same for an attempt that may have ended, or belong to another shard.
    pub(super) async fn reconcile_attempt(&self, origin: Origin) -> StepOutcome {
        let cx = linearizable(context_of_system());
        let group = self.event_group(origin.event);
        let replica = match self.provider_delegate(group) {
            Some(node) => self.ask_node(cx, group, node),
            None => self.ask(cx, group),
        };
        let step = replica.reconcile(origin.event, origin.order, origin.attempt).await;
        step.map_or(StepOutcome::NoResponse, |step| step.value)
    }

    /// Never passes the step on, so it cannot circle between nodes.
    #[tracing::instrument(
        target = LOG_TARGET,
        level = "debug",
        name = "payment step",
        skip_all,
        fields(order = %open.order)
    )]
    pub async fn reconcile_here(&self, open: &OpenAttempt) -> StepOutcome {
        let command = match (open.attempt.state, open.must_cancel) {
            (AttemptState::Authorized, false) => self.capture(open).await,
            (AttemptState::Authorized, true) => self.void(open).await,
            (_, true) => self.cancel(open).await,
            (AttemptState::Queued, false) => Ok(self.authorize_queued(open).await),
            (AttemptState::Created, false)
                if self.is_authorizing(open.event, open.attempt.id).await =>
            {
                Ok(None)
            }
            (_, false) => self.poll_provider(open).await,
        };
        match command {
            Ok(Some(command)) => {
                self.count_payment(open.attempt.state, &command);
                self.write_step(open.event, &command).await
            }
            Ok(None) => StepOutcome::Waits,
            Err(NoResponse) => StepOutcome::NoResponse,
        }
    }

    pub(super) async fn write_step(&self, event: EventId, command: &SeatCommand) -> StepOutcome {
        let written =
            self.write::<SeatLedger>(context_of_system(), self.event_group(event), command).await;
        crash_point!("payment.after_record");
        match written {
            // Another node was faster, or the sale was cancelled. The next step starts from the
            // current state.
            Ok(applied)
                if applied.replayed || matches!(applied.outcome, SeatOutcome::Rejected(_)) =>
            {
                StepOutcome::Waits
            }
            Ok(_) => StepOutcome::Moved,
            Err(_) => StepOutcome::NoResponse,
        }
    }

    /// Captures the money of a confirmed order.
    async fn capture(&self, open: &OpenAttempt) -> Result<Option<SeatCommand>, NoResponse> {
        let Origin { event, order, attempt } = origin_of(open);
        let status = self.payments.provider.capture(&open.attempt.reference).await?;
        crash_point!("payment.after_capture");
        self.count_capture(&status);
        Ok(match status {
            ProviderStatus::Captured { amount, .. } => {
                if amount != open.total {
                    tracing::error!(
                        %event,
                        %order,
                        %attempt,
                        amount,
                        total = open.total,
                        "the provider captured another amount"
                    );
                }
                Some(SeatCommand::Captured { event, order, attempt })
            }
            ProviderStatus::Declined { .. } | ProviderStatus::Cancelled => {
                let code = failure_of(status);
                tracing::warn!(
                    %event,
                    %order,
                    %attempt,
                    code,
                    "capture failed, the order is cancelled"
                );
                Some(SeatCommand::Payment(PaymentCommand::CaptureFailed {
                    event,
                    order,
                    attempt,
                    code,
                }))
            }
            _ => None,
        })
    }

    /// Voids the authorization of a cancelled order. If a capture was faster, it is recorded, and
    /// then refunded.
    async fn void(&self, open: &OpenAttempt) -> Result<Option<SeatCommand>, NoResponse> {
        let Origin { event, order, attempt } = origin_of(open);
        let status = self.payments.provider.cancel(&open.attempt.reference).await?;
        crash_point!("payment.after_void");
        Ok(match status {
            ProviderStatus::Cancelled | ProviderStatus::Declined { .. } => {
                Some(SeatCommand::Payment(PaymentCommand::Voided { event, order, attempt }))
            }
            ProviderStatus::Captured { .. } => {
                Some(SeatCommand::Captured { event, order, attempt })
            }
            _ => None,
        })
    }

    /// Cancels a failed attempt.
    async fn cancel(&self, open: &OpenAttempt) -> Result<Option<SeatCommand>, NoResponse> {
        let origin @ Origin { event, order, attempt } = origin_of(open);
        let has_ended =
            self.end_at_provider(origin, &open.attempt.reference, open.currency).await?;
        crash_point!("payment.after_cancel");
        Ok(has_ended.then_some(SeatCommand::Payment(PaymentCommand::Voided {
            event,
            order,
            attempt,
        })))
    }

    /// Sends a queued attempt. `None` if it must wait on. If an earlier leader has sent it, the
    /// idempotency key returns that result.
    async fn authorize_queued(&self, open: &OpenAttempt) -> Option<SeatCommand> {
        let origin @ Origin { event, order, attempt } = origin_of(open);
        match self.payments.provider.authorize(&self.charge_of(open).await).await {
            Ok((ProviderStatus::RateLimited, _)) => None,
            Ok(seen) => Some(self.command_for(origin, open.total, seen)),
            Err(NoResponse) => Some(SeatCommand::PayUnknown { event, order, attempt }),
        }
    }

    /// Asks the provider for the state of a live attempt. Creates the attempt there if the first
    /// request never arrived.
    async fn poll_provider(&self, open: &OpenAttempt) -> Result<Option<SeatCommand>, NoResponse> {
        let known = &open.attempt;
        let seen = match &*known.reference {
            "" => self.find_or_authorize(&self.charge_of(open).await).await?,
            reference => self
                .payments
                .provider
                .payment(reference)
                .await?
                .map(|payment| (payment.status, payment.reference))
                .ok_or(NoResponse)?,
        };
        crash_point!("payment.after_look");
        let command = self.command_for(origin_of(open), open.total, seen);
        let is_known = matches!(
            &command,
            SeatCommand::Payment(PaymentCommand::Note { reference, action, .. })
                if **reference == *known.reference
                    && action.as_deref().is_none_or(|url| Some(url) == known.action.as_deref())
        );
        Ok((!is_known).then_some(command))
    }

    /// Describes an attempt for the provider. A payment does not wait for the catalog, and only
    /// briefly for the buyer's account.
    pub(super) async fn charge(
        &self,
        origin: Origin,
        buyer: UserId,
        total: Money,
        method: String,
        started_at: Timestamp,
        replaces: Option<OrderId>,
    ) -> Charge {
        let event_name = self
            .replicas
            .catalog
            .read()
            .event(origin.event)
            .map(|event| event.name.clone())
            .unwrap_or_default();
        let email =
            if self.payments.provider.stores_email() { self.email_of(buyer).await } else { None };
        Charge {
            origin,
            total,
            method,
            begun_s: started_at.as_millis() / 1000,
            event_name,
            email,
            methods: self.payments.enabled_methods().collect(),
            replaces,
        }
    }

    pub(super) async fn charge_of(&self, open: &OpenAttempt) -> Charge {
        let total = Money { amount: open.total, currency: open.currency };
        self.charge(
            origin_of(open),
            open.user,
            total,
            open.attempt.method.to_string(),
            open.attempt.started_at,
            open.replaces,
        )
        .await
    }

    async fn email_of(&self, user: UserId) -> Option<String> {
        let local = Context { deadline: Instant::now() + ACCOUNT_TIME, ..context_of_system() };
        // This replica may not have a new guest yet.
        for cx in [local, linearizable(local)] {
            if let Some(contact) =
                self.ask_user(cx, user).people(vec![user]).await.ok()?.value.pop()
            {
                return Some(contact.email).filter(|email| !email.is_empty());
            }
        }
        None
    }

    /// Authorizes an attempt that the provider may have already.
    pub(super) async fn find_or_authorize(
        &self,
        charge: &Charge,
    ) -> Result<ProviderAttempt, NoResponse> {
        match self.payments.provider.find(charge).await? {
            Some(found) => Ok(found),
            None => self.payments.provider.authorize(charge).await,
        }
    }

    /// The command that records the provider's state of a live attempt, which must pay `total`.
    pub(super) fn command_for(
        &self,
        origin: Origin,
        total: u64,
        (status, reference): ProviderAttempt,
    ) -> SeatCommand {
        let Origin { event, order, attempt } = origin;
        match status {
            ProviderStatus::RateLimited => {
                SeatCommand::Payment(PaymentCommand::Queue { event, order, attempt })
            }
            ProviderStatus::Authorized { amount, card, tender } if amount == total => {
                let card =
                    card.map(|fingerprint| self.credentials.short_hash(fingerprint.as_bytes()));
                SeatCommand::Confirm {
                    event,
                    order,
                    attempt,
                    authorized: amount,
                    reference,
                    card,
                    tender,
                }
            }
            // Staff have captured it, or a restore has lost the sale. The card's limit no longer
            // decides.
            ProviderStatus::Captured { amount, refunded: 0, tender } if amount == total => {
                SeatCommand::Confirm {
                    event,
                    order,
                    attempt,
                    authorized: amount,
                    reference,
                    card: None,
                    tender,
                }
            }
            ProviderStatus::Authorized { amount, .. } | ProviderStatus::Captured { amount, .. } => {
                tracing::error!(
                    %event,
                    %order,
                    %attempt,
                    amount,
                    total,
                    "the provider reports another amount, cancelling"
                );
                SeatCommand::PayFail { event, order, attempt, code: failure::PROVIDER_ERROR.into() }
            }
            // Ledgers of 0.2.0 would count this code as a decline.
            ProviderStatus::Declined { code }
                if code == failure::METHODS_CHANGED
                    && self.cluster_level() < FeatureLevel::FOURTH =>
            {
                SeatCommand::PayFail { event, order, attempt, code: failure::PROVIDER_ERROR.into() }
            }
            ProviderStatus::Declined { .. } | ProviderStatus::Cancelled => {
                SeatCommand::PayFail { event, order, attempt, code: failure_of(status) }
            }
            ProviderStatus::RequiresAction { url } => self.note(origin, reference, Some(url)),
            ProviderStatus::Processing => self.note(origin, reference, None),
        }
    }

    pub(super) fn note(
        &self,
        Origin { event, order, attempt }: Origin,
        reference: String,
        action: Option<String>,
    ) -> SeatCommand {
        SeatCommand::Payment(PaymentCommand::Note {
            event,
            order,
            attempt,
            reference,
            action,
            bank_time_ms: self.payments.bank_time_ms,
        })
    }
}

fn origin_of(open: &OpenAttempt) -> Origin {
    Origin { event: open.event, order: open.order, attempt: open.attempt.id }
}

/// The code of a declined or cancelled payment.
fn failure_of(status: ProviderStatus) -> String {
    match status {
        ProviderStatus::Declined { code } => code,
        _ => failure::CANCELLED.into(),
    }
}
