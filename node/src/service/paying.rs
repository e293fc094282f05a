//! Paying a hold: pin, authorize, confirm. Each step is a log entry, so that the payment worker can continue after a crash at any point. A
//! retry with the same idempotency key joins the same attempt.

use std::time::{Duration, Instant};

use async_trait::async_trait;
use boxoffice_api::backend::{
    BackendResult, Booking, Caller, Checkout, Context, Failure, HoldView, Payment, Progress, Revision, WriteContext, Written,
};
use boxoffice_ledger::command::{MoneyCommand, SeatCommand};
use boxoffice_ledger::ids::{AttemptId, EventId, HoldId, OrderId, Request};
use boxoffice_ledger::money::Money;
use boxoffice_ledger::orders::{ATTEMPTS_MAX, Attempt};
use boxoffice_ledger::outcome::{HoldInfo, Rejection, SeatOutcome};
use boxoffice_ledger::requests;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::{AttemptState, HoldState};
use boxoffice_raft::crash_point;

use super::booking::check_same_slot;
use super::orders::progress;
use super::reconcile::{Subject, clip, confirms, decline_of};
use super::{Applied, Service, refused};
use crate::new_id;
use crate::payment::{Charge, ProviderAttempt, ProviderStatus};

/// Part of a request's time that is reserved for recording the provider's response.
const WRITE_TIME: Duration = Duration::from_secs(2);

/// A payment that this request handles.
struct ActivePayment {
    cx: Context,
    subject: Subject,
    info: HoldInfo,
    revision: Revision,
    replayed: bool,
}

impl ActivePayment {
    fn written(&self, value: Payment, revision: Revision) -> Written<Payment> {
        Written { value, revision, replayed: self.replayed }
    }

    fn pending(&self, state: AttemptState, next_action: Option<String>, revision: Revision) -> Written<Payment> {
        let payment = Some(Progress::new(state, next_action, None));
        self.written(Payment::Pending(HoldView { hold: self.info.clone(), payment }), revision)
    }
}

#[async_trait]
impl Checkout for Service {
    async fn pay(&self, write: WriteContext, event: EventId, hold: HoldId, method: String) -> BackendResult<Written<Payment>> {
        let WriteContext { cx, caller, request } = write;
        check_same_slot(event, hold)?;
        self.check_open()?;
        if !self.provider.takes_payments() {
            self.check_free(cx, caller, event, hold).await?;
        }
        let order = OrderId::for_tickets(new_id::now_ms(), event.slot(), new_id::entropy());
        let attempt = attempt_of(request, event);
        self.cancel_authentication(write, event, hold, Some(attempt)).await?;
        // The provider limits the number of requests, so only buyers who can pay may cause one.
        let found = self.get_hold(cx, caller, event, hold).await;
        let can_pay = found.is_ok_and(|found| matches!(found.value.hold.state, HoldState::Active | HoldState::Paying));
        let card = if can_pay { self.card_of(event, &method).await } else { None };
        let begin = SeatCommand::PayBegin { request, event, hold, user: caller.user, order, attempt, method: method.clone(), card };
        let applied = self.write::<SeatLedger>(cx, self.event_group(event), &begin).await?;
        crash_point!("saga.after_pay_begin");
        let (revision, replayed) = (applied.revision, applied.replayed);
        match applied.outcome {
            SeatOutcome::Confirmed(confirmation) => Ok(Written { value: Payment::Confirmed(confirmation), revision, replayed }),
            SeatOutcome::Paying(info) => {
                let order = info.order.unwrap_or(order);
                let begun = ActivePayment { cx, subject: Subject { event, order, attempt }, info, revision, replayed };
                // These futures are large, and free orders do not need them.
                if replayed { Box::pin(self.resume_payment(begun)).await } else { Box::pin(self.authorize(begun, method)).await }
            }
            SeatOutcome::Rejected(rejection) => refused(rejection, revision, replayed),
            _ => Err(Failure::Unknown),
        }
    }
}

impl Service {
    /// Cancels an attempt that waits at the buyer's bank, because the buyer pays in another way or releases the hold. From then on the
    /// attempt can never be confirmed. If the provider does not cancel it at once, the payment worker continues. `new` is the attempt of a
    /// request to pay. A request that repeats an earlier one cancels nothing, and neither does one for which no attempt is left.
    ///
    /// # Errors
    /// `AttemptLive` while another payment is in progress. This refusal is not in the log, so the same request can succeed later.
    pub(super) async fn cancel_authentication(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
        new: Option<AttemptId>,
    ) -> BackendResult<()> {
        let WriteContext { cx, caller, request } = write;
        let (seats, group) = (self.seats(event)?, self.event_group(event));
        let paid_by_another = || {
            let seats = seats.read();
            let held = seats.hold(event, hold).filter(|held| held.user == caller.user && held.state == HoldState::Paying)?;
            let order = seats.order(event, held.order?)?.order;
            let is_repeated =
                seats.requests().check(request) != requests::Lookup::New || order.attempts.iter().any(|known| Some(known.id) == new);
            (!is_repeated).then_some(order)
        };
        if paid_by_another().is_none() {
            return Ok(());
        }
        // The other payment may have ended already, and this node has not applied that yet.
        let (revision, _) = self.barrier(cx, group).await?;
        let Some(order) = paid_by_another() else { return Ok(()) };
        let can_retry = new.is_none() || order.attempts.len() < ATTEMPTS_MAX;
        let waits = |last: &&Attempt| matches!(last.state, AttemptState::RequiresAction | AttemptState::Cancelling);
        if let Some(last) = order.attempts.last().filter(waits).filter(|_| can_retry) {
            let (order, attempt) = (order.id, last.id);
            Box::pin(self.write_payment(cx, SeatCommand::Money(MoneyCommand::GiveUp { event, order, attempt }), event)).await?;
            self.barrier(cx, group).await?;
            let open = seats.read().open_attempt(event, order, attempt);
            if let Some(open) = open {
                let until = cx.deadline.checked_sub(WRITE_TIME).unwrap_or(cx.deadline);
                let _ = tokio::time::timeout_at(until.into(), Box::pin(self.reconcile(&open))).await;
                self.barrier(cx, group).await?;
            }
            if paid_by_another().is_none() {
                return Ok(());
            }
        }
        Err(Failure::Rejected(Rejection::AttemptLive, revision))
    }

    /// Without a payment provider, refuses a hold that is not free, before its seats are pinned.
    async fn check_free(&self, cx: Context, caller: Caller, event: EventId, hold: HoldId) -> BackendResult<()> {
        let held = self.get_hold(cx, caller, event, hold).await?.value;
        if held.hold.total == 0 { Ok(()) } else { Err(Failure::NoProvider) }
    }

    /// Authorizes the payment at the provider, and records the response.
    async fn authorize(&self, begun: ActivePayment, method: String) -> BackendResult<Written<Payment>> {
        let charge = Charge {
            attempt: begun.subject.attempt,
            order: begun.subject.order,
            event: begun.subject.event,
            total: Money { amount: begun.info.total, currency: begun.info.currency },
            method,
            reference: None,
        };
        let until = begun.cx.deadline.checked_sub(WRITE_TIME).unwrap_or(begun.cx.deadline);
        let seen = tokio::time::timeout_at(until.into(), self.provider.authorize(&charge)).await;
        crash_point!("saga.after_authorize");
        match seen {
            Ok(Ok(seen)) => self.record_authorization(begun, seen).await,
            Ok(Err(_)) | Err(_) => {
                // The money may be reserved. The attempt stays open, and the payment worker asks the provider until there is a response.
                let Subject { event, order, attempt } = begun.subject;
                let noted = self.write_payment(begun.cx, SeatCommand::PayUnknown { event, order, attempt }, event).await;
                crash_point!("saga.after_unknown");
                let revision = noted.map_or(begun.revision, |applied| applied.revision);
                Ok(begun.pending(AttemptState::Unknown, None, revision))
            }
        }
    }

    /// Records the provider's response: the order is confirmed, its seats are held again, or the payment is still pending.
    async fn record_authorization(&self, begun: ActivePayment, (status, reference): ProviderAttempt) -> BackendResult<Written<Payment>> {
        let Subject { event, order, attempt } = begun.subject;
        let total = begun.info.total;
        let (state, action, command) = match &status {
            ProviderStatus::Authorized { amount } | ProviderStatus::Captured { amount, .. } if confirms(&status, total) => {
                (AttemptState::Authorized, None, SeatCommand::Confirm { event, order, attempt, authorized: *amount, reference })
            }
            ProviderStatus::Authorized { .. } | ProviderStatus::Captured { .. } => {
                (AttemptState::Cancelling, None, SeatCommand::Money(MoneyCommand::GiveUp { event, order, attempt }))
            }
            ProviderStatus::Declined { .. } | ProviderStatus::Cancelled => {
                let code = decline_of(&status);
                (AttemptState::Failed, None, SeatCommand::PayFail { event, order, attempt, code })
            }
            ProviderStatus::RequiresAction { url } => {
                let action = Some(clip(url, 2048));
                let note = MoneyCommand::Note { event, order, attempt, reference, action: action.clone() };
                (AttemptState::RequiresAction, action, SeatCommand::Money(note))
            }
            ProviderStatus::Processing => {
                let note = MoneyCommand::Note { event, order, attempt, reference, action: None };
                (AttemptState::Unknown, None, SeatCommand::Money(note))
            }
        };
        let Ok(applied) = self.write_payment(begun.cx, command, event).await else {
            // The result is unknown to the buyer only. The ledger has the attempt, and the worker asks the provider again.
            return Ok(begun.pending(AttemptState::Unknown, None, begun.revision));
        };
        crash_point!("saga.after_settle");
        let revision = applied.revision;
        match applied.outcome {
            SeatOutcome::Confirmed(confirmation) => Ok(begun.written(Payment::Confirmed(confirmation), revision)),
            SeatOutcome::Hold(hold) => Err(Failure::Declined { code: decline_of(&status), hold: Box::new(hold) }.replayed(begun.replayed)),
            SeatOutcome::Rejected(rejection) => refused(rejection, revision, begun.replayed),
            _ => Ok(begun.pending(state, action, revision)),
        }
    }

    /// Writes a command about a payment. It has its own deadline, so that the provider's response is not lost when the buyer stops waiting.
    async fn write_payment(&self, cx: Context, command: SeatCommand, event: EventId) -> BackendResult<Applied<SeatOutcome>> {
        let cx = Context { deadline: Instant::now() + WRITE_TIME, ..cx };
        self.write::<SeatLedger>(cx, self.event_group(event), &command).await
    }

    /// Handles a retry of a payment: returns the result of the attempt, or continues it.
    async fn resume_payment(&self, begun: ActivePayment) -> BackendResult<Written<Payment>> {
        let Subject { event, order, attempt } = begun.subject;
        self.barrier(begun.cx, self.event_group(event)).await?;
        let order = self.seats(event)?.read().order(event, order).ok_or(Failure::NotFound("order"))?.order;
        let found = order.attempts.iter().find(|known| known.id == attempt).ok_or(Failure::Unknown)?;
        let revision = begun.revision;
        match found.state {
            AttemptState::Authorized | AttemptState::Captured | AttemptState::Voided => {
                Ok(begun.written(Payment::Confirmed(order.confirmation(begun.info.currency)), revision))
            }
            AttemptState::Failed | AttemptState::CaptureFailed => {
                let hold = self.seats(event)?.read().hold(event, order.hold).unwrap_or(begun.info);
                Err(Failure::Declined { code: found.code.to_string(), hold: Box::new(hold) })
            }
            AttemptState::Created => {
                let method = found.method.to_string();
                self.authorize(begun, method).await
            }
            AttemptState::Unknown | AttemptState::RequiresAction | AttemptState::Cancelling => {
                let action = progress(&order).and_then(|progress| progress.next_action).map(|action| action.url);
                Ok(begun.pending(found.state, action, revision))
            }
        }
    }
}

/// The id of the attempt that a request starts. It is derived from the request's id, so a retry finds the same attempt.
fn attempt_of(request: Request, event: EventId) -> AttemptId {
    const SLOT_BITS: u128 = 0xfff << 68;
    AttemptId((request.id.0 & !SLOT_BITS) | (u128::from(event.slot().number()) << 68))
}
