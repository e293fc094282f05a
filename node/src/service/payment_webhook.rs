//! Webhook messages from the payment provider. A message only triggers a check: the current state comes from the provider itself. So late,
//! repeated or reordered messages change nothing. Disputes are recorded from the messages.

use async_trait::async_trait;
use boxoffice_api::backend::{BackendResult, Context, Failure, PaymentMessages, Problem};
use boxoffice_ledger::command::{MoneyCommand, SeatCommand};
use boxoffice_ledger::orders::{Attempt, DisputeState};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::AttemptState;

use super::{Service, reconcile::clip};
use crate::payment::Origin;
use crate::payment::webhook::{Received, Refused, Subject};

/// For how long the request that created an attempt is the only one to handle it, in milliseconds. After that, workers and messages may
/// continue it.
pub const EDGE_OWNS_MS: u64 = 10_000;

#[async_trait]
impl PaymentMessages for Service {
    async fn payment_event(&self, cx: Context, body: &[u8], signature: &str) -> BackendResult<()> {
        let received = self.provider.receive(body, signature, self.clock().as_millis() / 1000).map_err(|why| match why {
            Refused::Malformed => Failure::Invalid(vec![Problem { pointer: String::new(), code: "malformed", detail: why.to_string() }]),
            Refused::Forged => Failure::BadSignature("The signature does not match a configured webhook secret."),
            Refused::Stale => Failure::BadSignature("Its signature is older than five minutes."),
        })?;
        let Received::Fresh(message) = received else { return Ok(()) };
        let origin = match message.origin {
            Some(origin) => Some(origin),
            None => self.provider.origin(&message.reference).await.map_err(|_| Failure::Overloaded(5_000))?,
        };
        if let Some(origin) = origin {
            if let Subject::Dispute { id, amount, status, .. } = &message.about {
                self.record_dispute(cx, &origin, clip(id, 255), *amount, status).await?;
            }
            self.resume_for_message(&origin).await;
        }
        self.provider.remember(&message.id);
        Ok(())
    }
}

impl Service {
    async fn record_dispute(&self, cx: Context, origin: &Origin, dispute: String, amount: u64, status: &str) -> BackendResult<()> {
        let state = match status {
            "won" | "warning_closed" => DisputeState::Won,
            "lost" => DisputeState::Lost,
            _ => DisputeState::Open,
        };
        let Origin { event, order, .. } = *origin;
        tracing::warn!(%event, %order, dispute, status, amount, "a buyer disputes a payment");
        let command = SeatCommand::Money(MoneyCommand::Dispute { event, order, dispute, state, amount });
        self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
        Ok(())
    }

    /// Continues the payment or refunds that a message concerns, if this node knows of any. If it does not, the group's worker does it.
    async fn resume_for_message(&self, origin: &Origin) {
        let Origin { event, order, .. } = *origin;
        let Ok(seats) = self.seats(event) else { return };
        let (attempt, refunds) = {
            let ledger = seats.read();
            let refunds = ledger.open_refunds_of(event, order);
            (ledger.open_attempt(event, order, origin.attempt), refunds)
        };
        let now = self.steady(self.event_group(event));
        let is_owned = |attempt: &Attempt| attempt.state == AttemptState::Created && now.since(attempt.begun).0 <= EDGE_OWNS_MS;
        // The worker captures all payments. A message comes for each of them, and would only make this node repeat the worker's request.
        if let Some(open) = attempt.filter(|open| open.attempt.is_live() && !is_owned(&open.attempt)) {
            let _ = self.reconcile(&open).await;
        }
        for refund in refunds {
            let _ = self.send_refund(&refund).await;
        }
    }
}
