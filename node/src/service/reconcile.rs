//! Steps for attempts and refunds that no request handles: ask the provider, and record the response. They never guess: without a response
//! the state stays as it is. Any node may run a step at any time, even twice: the provider identifies each call by its idempotency key, the
//! ledger each command by its attempt.
//!
//! An attempt is cancelled at the provider only after the ledger has decided to (`must_cancel`). From then on the ledger refuses to confirm
//! it, so the two cannot end in different states.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{Context, Freshness};
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::command::{MoneyCommand, SeatCommand};
use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId};
use boxoffice_ledger::limits::PAYMENT_CODE_BYTES_MAX;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::orders::{OpenAttempt, OpenRefund};
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::AttemptState;
use boxoffice_raft::crash_point;

use super::Service;
use crate::payment::{Charge, NoResponse, ProviderRefundStatus, ProviderStatus};

/// Timeout for recording the result of a step.
const WRITE_TIME: Duration = Duration::from_secs(5);

/// Identifies an attempt.
#[derive(Clone, Copy)]
pub(super) struct Subject {
    pub(super) event: EventId,
    pub(super) order: OrderId,
    pub(super) attempt: AttemptId,
}

/// How an attempt for which nothing is sold ended at the provider.
pub(super) enum Ended {
    /// Declined, with this code.
    Declined(String),
    Cancelled,
    /// The money was taken, and was refunded.
    Refunded,
}

/// The result of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepOutcome {
    /// The ledger changed: read it again.
    Moved,
    /// The provider or the buyer needs more time.
    Waits,
    NoResponse,
}

impl Service {
    /// Runs the next step of an open attempt.
    pub async fn reconcile(&self, open: &OpenAttempt) -> StepOutcome {
        let charge = charge_of(open);
        let command = match (open.attempt.state, open.must_cancel) {
            (AttemptState::Authorized, false) => self.capture(open, &charge).await,
            (AttemptState::Authorized, true) => self.void(open, &charge).await,
            (_, true) => self.cancel(open, charge).await,
            (_, false) => self.poll_provider(open, &charge).await,
        };
        match command {
            Ok(Some(command)) => self.write_step(open.event, &command).await,
            Ok(None) => StepOutcome::Waits,
            Err(NoResponse) => StepOutcome::NoResponse,
        }
    }

    /// Runs the next step of an open refund.
    pub async fn send_refund(&self, open: &OpenRefund) -> StepOutcome {
        let charge = Charge {
            attempt: open.attempt,
            order: open.order,
            event: open.event,
            total: Money { amount: open.total, currency: open.currency },
            method: open.method.to_string(),
            reference: Some(open.reference.to_string()).filter(|reference| !reference.is_empty()),
        };
        let (event, order, refund) = (open.event, open.order, open.refund);
        let sent = self.provider.refund(&charge, refund, open.amount).await;
        crash_point!("saga.after_refund_sent");
        let command = match sent {
            Ok(ProviderRefundStatus::Done) => MoneyCommand::RefundDone { event, order, refund },
            Ok(ProviderRefundStatus::Failed { code }) => {
                tracing::error!(%event, %order, %refund, code, "the provider refused a refund permanently; refund by other means");
                MoneyCommand::RefundFailed { event, order, refund, code: clip(&code, PAYMENT_CODE_BYTES_MAX) }
            }
            Ok(ProviderRefundStatus::Pending) => return StepOutcome::Waits,
            Err(NoResponse) => return StepOutcome::NoResponse,
        };
        self.write_step(event, &SeatCommand::Money(command)).await
    }

    /// Refunds the next orders of a cancelled event.
    pub async fn refund_next(&self, event: EventId, limit: u32) -> StepOutcome {
        let step = self.write_step(event, &SeatCommand::Money(MoneyCommand::RefundNext { event, limit })).await;
        crash_point!("saga.after_refund_next");
        step
    }

    async fn write_step(&self, event: EventId, command: &SeatCommand) -> StepOutcome {
        let cx = Context {
            deadline: Instant::now() + WRITE_TIME,
            freshness: Freshness::Local,
            from: None,
            request: RequestTag::NONE,
            grant: None,
        };
        let written = self.write::<SeatLedger>(cx, self.event_group(event), command).await;
        crash_point!("saga.after_tell");
        match written {
            // Another node was faster, or the sale was cancelled. The next step starts from the current state.
            Ok(applied) if applied.replayed || matches!(applied.outcome, SeatOutcome::Rejected(_)) => StepOutcome::Waits,
            Ok(_) => StepOutcome::Moved,
            Err(_) => StepOutcome::NoResponse,
        }
    }

    /// Captures the money of a confirmed order.
    async fn capture(&self, open: &OpenAttempt, charge: &Charge) -> Result<Option<SeatCommand>, NoResponse> {
        let (event, order, attempt) = (open.event, open.order, open.attempt.id);
        let status = self.provider.capture(charge).await?;
        crash_point!("saga.after_capture");
        Ok(match status {
            ProviderStatus::Captured { amount, .. } => {
                if amount != open.total {
                    tracing::error!(%event, %order, %attempt, amount, total = open.total, "the provider captured another amount");
                }
                Some(SeatCommand::Captured { event, order, attempt })
            }
            ProviderStatus::Declined { .. } | ProviderStatus::Cancelled => {
                let code = decline_of(&status);
                tracing::warn!(%event, %order, %attempt, code, "capture failed, the order is cancelled");
                Some(SeatCommand::Money(MoneyCommand::CaptureFailed { event, order, attempt, code }))
            }
            ProviderStatus::Authorized { .. } | ProviderStatus::Processing | ProviderStatus::RequiresAction { .. } => None,
        })
    }

    /// Voids the authorization of a cancelled order. If a capture was faster, it is recorded, and then refunded.
    async fn void(&self, open: &OpenAttempt, charge: &Charge) -> Result<Option<SeatCommand>, NoResponse> {
        let (event, order, attempt) = (open.event, open.order, open.attempt.id);
        let status = self.provider.cancel(charge).await?;
        crash_point!("saga.after_void");
        Ok(match status {
            ProviderStatus::Cancelled | ProviderStatus::Declined { .. } => {
                Some(SeatCommand::Money(MoneyCommand::Voided { event, order, attempt }))
            }
            ProviderStatus::Captured { .. } => Some(SeatCommand::Captured { event, order, attempt }),
            ProviderStatus::Authorized { .. } | ProviderStatus::Processing | ProviderStatus::RequiresAction { .. } => None,
        })
    }

    /// Cancels an attempt that can never be confirmed.
    async fn cancel(&self, open: &OpenAttempt, charge: Charge) -> Result<Option<SeatCommand>, NoResponse> {
        let ended = self.end_at_provider(charge).await?;
        crash_point!("saga.after_cancel");
        let Some(code) = ended else { return Ok(None) };
        let code = match code {
            Ended::Declined(code) => code,
            Ended::Cancelled if open.attempt.state == AttemptState::Cancelling => "timed_out".into(),
            Ended::Cancelled => "event_cancelled".into(),
            Ended::Refunded => "refunded".into(),
        };
        Ok(Some(SeatCommand::PayFail { event: open.event, order: open.order, attempt: open.attempt.id, code }))
    }

    /// Ensures that the provider neither reserves nor keeps money of an attempt for which nothing is sold. Money that was captured is
    /// refunded. `None` = not complete yet.
    pub(super) async fn end_at_provider(&self, mut charge: Charge) -> Result<Option<Ended>, NoResponse> {
        let mut over = None;
        if charge.reference.is_none() {
            let (status, reference) = self.provider.fetch_state(&charge).await?;
            charge.reference = Some(reference).filter(|reference| !reference.is_empty());
            over = Some(status).filter(|status| matches!(status, ProviderStatus::Declined { .. } | ProviderStatus::Cancelled));
        }
        let status = match over {
            Some(over) => over,
            None => self.provider.cancel(&charge).await?,
        };
        Ok(match status {
            ProviderStatus::Declined { .. } => Some(Ended::Declined(decline_of(&status))),
            ProviderStatus::Cancelled => Some(Ended::Cancelled),
            ProviderStatus::Captured { amount, refunded } => {
                let is_back = refunded >= amount || self.refund_unsold(&charge, amount - refunded).await?;
                is_back.then_some(Ended::Refunded)
            }
            ProviderStatus::Authorized { .. } | ProviderStatus::Processing | ProviderStatus::RequiresAction { .. } => None,
        })
    }

    /// Refunds money for which nothing was sold. Returns whether the refund is complete.
    async fn refund_unsold(&self, charge: &Charge, amount: u64) -> Result<bool, NoResponse> {
        match self.provider.refund(charge, RefundId(charge.attempt.0), amount).await? {
            ProviderRefundStatus::Done => Ok(true),
            ProviderRefundStatus::Pending => Ok(false),
            ProviderRefundStatus::Failed { code } => {
                tracing::error!(attempt = %charge.attempt, code, "the provider refused to refund a charge without tickets");
                Ok(false)
            }
        }
    }

    /// Asks the provider for the state of a live attempt.
    async fn poll_provider(&self, open: &OpenAttempt, charge: &Charge) -> Result<Option<SeatCommand>, NoResponse> {
        let (event, order, attempt) = (open.event, open.order, open.attempt.id);
        let (status, reference) = self.provider.fetch_state(charge).await?;
        crash_point!("saga.after_look");
        let named = open.attempt.reference.is_empty() && !reference.is_empty();
        Ok(Some(match status {
            ProviderStatus::Authorized { amount } | ProviderStatus::Captured { amount, .. } if confirms(&status, open.total) => {
                SeatCommand::Confirm { event, order, attempt, authorized: amount, reference }
            }
            ProviderStatus::Authorized { amount } | ProviderStatus::Captured { amount, .. } => {
                tracing::error!(%event, %order, %attempt, amount, total = open.total, "provider reports another amount, cancelling");
                SeatCommand::Money(MoneyCommand::GiveUp { event, order, attempt })
            }
            ProviderStatus::Declined { .. } | ProviderStatus::Cancelled => {
                SeatCommand::PayFail { event, order, attempt, code: decline_of(&status) }
            }
            ProviderStatus::RequiresAction { .. }
                if self.steady(self.event_group(event)).since(open.attempt.begun).0 >= self.bank_time_ms =>
            {
                SeatCommand::Money(MoneyCommand::GiveUp { event, order, attempt })
            }
            ProviderStatus::RequiresAction { url } => {
                let action = Some(clip(&url, 2048));
                if !named && open.attempt.action.as_deref() == action.as_deref() {
                    return Ok(None);
                }
                SeatCommand::Money(MoneyCommand::Note { event, order, attempt, reference, action })
            }
            ProviderStatus::Processing if named => {
                SeatCommand::Money(MoneyCommand::Note { event, order, attempt, reference, action: None })
            }
            ProviderStatus::Processing => return Ok(None),
        }))
    }
}

fn charge_of(open: &OpenAttempt) -> Charge {
    Charge {
        attempt: open.attempt.id,
        order: open.order,
        event: open.event,
        total: Money { amount: open.total, currency: open.currency },
        method: open.attempt.method.to_string(),
        reference: Some(open.attempt.reference.to_string()).filter(|reference| !reference.is_empty()),
    }
}

/// Whether exactly this amount is reserved or captured, and none of it refunded.
pub(super) fn confirms(status: &ProviderStatus, total: u64) -> bool {
    match status {
        ProviderStatus::Authorized { amount } => *amount == total,
        ProviderStatus::Captured { amount, refunded } => *amount == total && *refunded == 0,
        _ => false,
    }
}

/// The provider's code for a declined or cancelled payment.
pub(super) fn decline_of(status: &ProviderStatus) -> String {
    match status {
        ProviderStatus::Declined { code } => clip(code, PAYMENT_CODE_BYTES_MAX),
        _ => "canceled".into(),
    }
}

/// The longest prefix of a text that fits into `bytes_max`.
pub fn clip(text: &str, bytes_max: usize) -> String {
    let mut end = text.len().min(bytes_max);
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    text[..end].to_owned()
}
