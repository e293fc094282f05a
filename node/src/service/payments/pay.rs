//! Paying a hold: pin, authorize, confirm. Each step is a log entry, so that the payment worker can
//! continue after a crash at any point. A retry with the same idempotency key joins the same
//! attempt.

use std::net::IpAddr;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, Freshness, HoldView, LocalPayment, Payment,
    PaymentResult, Payments, Progress, Revision, WriteContext, Written,
};
use boxoffice_cluster_config::payment::PaymentMethod;
use boxoffice_cluster_config::request_tag::LOG_TARGET;
use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::ids::{AttemptId, EventId, HoldId, OrderId, Request};
use boxoffice_ledger::model::orders::failure;
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_ledger::outcome::{HoldInfo, Rejection, SeatOutcome};
use boxoffice_ledger::requests;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::{AttemptState, HoldState};
use boxoffice_macros::async_trait;
use boxoffice_raft::crash_point;
use tokio::time::{sleep, timeout, timeout_at};
use tracing::Instrument;

use super::calls::Call;
use crate::new_id;
use crate::payments::{Charge, NoResponse, Origin, ProviderAttempt, ProviderStatus};
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::input::{check_same_slot, invalid};
use crate::service::base::writes::{Applied, refused};

/// The time for recording the provider's response.
const WRITE_TIME: Duration = Duration::from_secs(5);
/// The pause between two tries to record it.
const WRITE_PAUSE: Duration = Duration::from_millis(100);
/// A request stops waiting for the provider this long before its deadline.
const RESPONSE_MARGIN: Duration = Duration::from_secs(1);
/// After this time, the payment worker takes over from a call, while the attempt is still live.
const CALL_TIME: Duration = Duration::from_secs(22);

/// A payment that this request handles.
struct ActivePayment {
    cx: Context,
    origin: Origin,
    info: HoldInfo,
    revision: Revision,
    replayed: bool,
}

impl ActivePayment {
    fn written(&self, value: Payment, revision: Revision) -> Written<Payment> {
        Written { value, revision, replayed: self.replayed }
    }

    fn pending(&self, progress: Option<Progress>, revision: Revision) -> Written<Payment> {
        self.written(
            Payment::Pending(HoldView { hold: self.info.clone(), payment: progress }),
            revision,
        )
    }

    fn unknown(&self, revision: Revision) -> Written<Payment> {
        self.pending(Some(Progress::new(AttemptState::Unknown, None, None)), revision)
    }

    /// The response to an attempt that failed with this code.
    fn failure(&self, code: String, hold: HoldInfo) -> Failure {
        match code.as_str() {
            failure::PROVIDER_ERROR => Failure::ProviderError,
            failure::UNKNOWN_METHOD => invalid(
                "/payment_method",
                "unknown",
                "is unknown to the payment provider, or none of the hold's payment_methods",
            )
            .replayed(self.replayed),
            failure::METHODS_CHANGED => invalid(
                "/payment_method",
                failure::METHODS_CHANGED,
                "is from a form with payment methods that are no longer offered: show a new form \
                 with only card, and pay again",
            )
            .replayed(self.replayed),
            _ => Failure::Declined { code, hold: Box::new(hold) }.replayed(self.replayed),
        }
    }
}

#[async_trait]
impl Payments for Service {
    fn payment_methods(&self, currency: Currency) -> Vec<PaymentMethod> {
        let enabled = self.payments.enabled_methods();
        enabled.filter(|method| self.payments.provider.offers(*method, currency)).collect()
    }

    fn count_payment_from(&self, from: IpAddr, result: PaymentResult) {
        let now = self.clock();
        self.feed.card_testing.lock().count_from(from, result, now);
        if result == PaymentResult::UnknownMethod {
            self.payments.unknown_methods.lock().record(from, now);
        }
    }

    fn local_payment(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
    ) -> Option<LocalPayment> {
        let seats = self.seats(event).ok()?.read();
        let hold = seats.hold(event, hold).filter(|held| held.user == write.caller.user)?;
        let id = attempt_of(write.request, event);
        let attempt = seats
            .order_of_hold(event, hold.hold)
            .and_then(|order| order.attempts.iter().find(|known| known.id == id).cloned());
        Some(LocalPayment { hold, attempt })
    }

    async fn pay(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
        method: String,
        expect_total: Option<u64>,
    ) -> BackendResult<Written<Payment>> {
        let WriteContext { cx, caller, request } = write;
        check_same_slot(event, hold)?;
        self.check_open()?;
        self.check_total(write, event, hold, expect_total).await?;
        if !self.payments.takes_payments() {
            self.check_free(cx, caller, event, hold, Failure::NoProvider).await?;
        } else if method.is_empty() {
            let refusal =
                invalid("/payment_method", "missing", "is required, because the total is not zero");
            self.check_free(cx, caller, event, hold, refusal).await?;
        }

        if self.may_need_answers(event) {
            Box::pin(self.complete_answers(write, event, hold)).await?;
        }
        self.check_replaced(write, event, hold).await?;
        let order = OrderId::for_tickets(new_id::now_ms(), event.slot(), new_id::entropy());
        let attempt = attempt_of(request, event);
        self.cancel_authentication(write, event, hold, Some(attempt)).await?;
        let begin = SeatCommand::PayBegin {
            request,
            event,
            hold,
            user: caller.user,
            order,
            attempt,
            method: method.clone(),
            expect_total,
        };
        let applied = self.write::<SeatLedger>(cx, self.event_group(event), &begin).await?;
        crash_point!("payment.after_pay_begin");
        let revision = applied.revision;
        let replayed = applied.replayed;
        match applied.outcome {
            SeatOutcome::Confirmed(confirmation) => {
                Ok(Written { value: Payment::Confirmed(confirmation), revision, replayed })
            }
            SeatOutcome::Paying(info) => {
                let order = info.order.unwrap_or(order);
                let begun = ActivePayment {
                    cx,
                    origin: Origin { event, order, attempt },
                    info,
                    revision,
                    replayed,
                };
                // These futures are large, and free orders do not need them.
                if replayed {
                    return Box::pin(self.resume_payment(begun)).await;
                }
                let must_wait = self.has_payment_queue(self.event_group(event));
                let Some(call) = self.begin_call(attempt).filter(|_| !must_wait) else {
                    let queued = Ok((ProviderStatus::RateLimited, String::new()));
                    return Box::pin(self.record_authorization(begun, queued)).await;
                };
                let total = Money { amount: begun.info.total, currency: begun.info.currency };
                let replaces = begun.info.replaces.as_ref().and_then(|old| old.order());
                let charge = Box::pin(self.charge(
                    begun.origin,
                    caller.user,
                    total,
                    method,
                    self.clock(),
                    replaces,
                ))
                .await;
                Box::pin(authorize(call, begun, charge)).await
            }
            _ => Err(applied.failure()),
        }
    }
}

impl Service {
    /// Cancels an attempt at the bank if the buyer pays in another way, and also a queued one if
    /// they release the hold. From then on the attempt can never be confirmed, and the payment
    /// worker cancels it at the provider. `new` is the attempt of a request to pay. A request that
    /// repeats an earlier one cancels nothing, and neither does one for which no attempt is left.
    ///
    /// # Errors
    /// `AttemptLive` while another payment is in progress. This refusal is not in the log, so the
    /// same request can succeed later.
    pub async fn cancel_authentication(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
        new: Option<AttemptId>,
    ) -> BackendResult<()> {
        let WriteContext { cx, caller, request } = write;
        let seats = self.seats(event)?;
        let group = self.event_group(event);
        let paid_by_another = || {
            let seats = seats.read();
            let order = seats.order_of_hold(event, hold)?;
            let held = seats.hold(event, hold)?;
            let is_paying = held.user == caller.user && held.state == HoldState::Paying;
            let is_repeated = seats.requests().check(request) != requests::Lookup::New
                || order.attempts.iter().any(|known| Some(known.id) == new);
            (is_paying && !is_repeated).then(|| order.clone())
        };
        if paid_by_another().is_none() {
            return Ok(());
        }

        // The other payment may have ended already, and this node has not applied that yet.
        let (revision, _) = self.barrier(cx, group).await?;
        let Some(order) = paid_by_another() else { return Ok(()) };
        let can_retry = new.is_none() || order.has_attempts_left();
        let can_cancel = |state| {
            (state == AttemptState::RequiresAction && can_retry)
                || (state == AttemptState::Queued && new.is_none())
        };
        if let Some(last) = order.attempts.last().filter(|last| can_cancel(last.state)) {
            let fail = SeatCommand::PayFail {
                event,
                order: order.id,
                attempt: last.id,
                code: failure::CANCELLED.into(),
            };
            Box::pin(self.write_payment(cx, &fail, event)).await?;
            self.barrier(cx, group).await?;
            if paid_by_another().is_none() {
                return Ok(());
            }
        }
        Err(Failure::Rejected(Rejection::AttemptLive, revision))
    }

    /// Refuses a total above the one that the caller saw, before the request has any effect, such
    /// as cancelling a payment at the bank. The command names the total too, so that the ledger
    /// refuses a later change.
    pub async fn check_total(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
        expect_total: Option<u64>,
    ) -> BackendResult<()> {
        let Some(expected) = expect_total else { return Ok(()) };
        let WriteContext { cx, caller, .. } = write;
        let is_higher = |held: &HoldInfo| {
            matches!(held.state, HoldState::Active | HoldState::Paying) && held.total > expected
        };
        if !is_higher(&self.own_hold(cx, caller, event, hold).await?.value.hold) {
            return Ok(());
        }

        // This node may not have applied the ticket types yet.
        let read = self.own_hold(linearizable(cx), caller, event, hold).await?;
        let held = &read.value.hold;
        if is_higher(held) {
            let refusal = Rejection::PriceChanged { total: held.total, currency: held.currency };
            return Err(Failure::Rejected(refusal, read.revision));
        }
        Ok(())
    }

    /// Refuses a hold that is not free, before its seats are pinned.
    async fn check_free(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        hold: HoldId,
        refusal: Failure,
    ) -> BackendResult<()> {
        let mut held = self.own_hold(cx, caller, event, hold).await?.value;
        if held.hold.total > 0 {
            // This node may not have applied the ticket types yet.
            held = self
                .own_hold(Context { freshness: Freshness::Linearizable, ..cx }, caller, event, hold)
                .await?
                .value;
        }
        if held.hold.total == 0 { Ok(()) } else { Err(refusal) }
    }

    async fn record_authorization(
        &self,
        begun: ActivePayment,
        seen: Result<ProviderAttempt, NoResponse>,
    ) -> BackendResult<Written<Payment>> {
        let Origin { event, order, attempt } = begun.origin;
        crash_point!("payment.after_authorize");
        let Ok(seen) = seen else {
            // The money may be reserved. The payment worker asks the provider until there is a
            // response, or the attempt's time is over.
            let noted = self
                .write_payment(begun.cx, &SeatCommand::PayUnknown { event, order, attempt }, event)
                .await;
            crash_point!("payment.after_unknown");
            return Ok(begun.unknown(noted.map_or(begun.revision, |applied| applied.revision)));
        };
        // Below feature level 4, the command has another code.
        let reported = match &seen.0 {
            ProviderStatus::Declined { code } => Some(code.clone()),
            _ => None,
        };
        let command = self.command_for(begun.origin, begun.info.total, seen);
        let Ok(applied) = self.write_payment(begun.cx, &command, event).await else {
            // The result is unknown to the buyer only. The ledger has the attempt, and the worker
            // asks the provider again.
            return Ok(begun.unknown(begun.revision));
        };
        crash_point!("payment.after_settle");
        match (applied.outcome, command) {
            (SeatOutcome::Confirmed(confirmation), _) => {
                Ok(begun.written(Payment::Confirmed(confirmation), applied.revision))
            }
            (SeatOutcome::Hold(hold), SeatCommand::PayFail { code, .. }) if !applied.replayed => {
                Err(begun.failure(reported.unwrap_or(code), hold))
            }
            // The buyer must act, or the attempt has ended in another way meanwhile.
            _ => match self.payment_result(&begun, applied.revision).await {
                Err(Failure::NoQuorum(_) | Failure::Overloaded(_)) => {
                    Ok(begun.unknown(applied.revision))
                }
                result => result,
            },
        }
    }

    /// Writes a command about a payment. It has its own deadline, so that the provider's response
    /// is not lost when the buyer stops waiting. Such a command may be applied twice, so a failover
    /// only delays it. If it fails, the buyer waits for the payment worker.
    async fn write_payment(
        &self,
        cx: Context,
        command: &SeatCommand,
        event: EventId,
    ) -> BackendResult<Applied<SeatOutcome>> {
        self.count_payment(AttemptState::Created, command);
        let cx = Context { deadline: Instant::now() + WRITE_TIME, ..cx };
        loop {
            match self.write::<SeatLedger>(cx, self.event_group(event), command).await {
                Err(Failure::Unknown | Failure::NoQuorum(_) | Failure::Overloaded(_))
                    if Instant::now() + WRITE_PAUSE < cx.deadline =>
                {
                    sleep(WRITE_PAUSE).await;
                }
                result => return result,
            }
        }
    }

    /// Handles a retry of a payment: returns the result of the attempt, or continues it.
    async fn resume_payment(&self, begun: ActivePayment) -> BackendResult<Written<Payment>> {
        let Origin { event, order, attempt } = begun.origin;
        // Asked first: a call that ends in between has then recorded its result.
        let is_running = self.is_authorizing(event, attempt).await;
        let result = self.payment_result(&begun, begun.revision).await?;
        let open = self.seats(event)?.read().open_attempt(event, order, attempt);
        let Some(open) = open.filter(|open| open.attempt.state == AttemptState::Created) else {
            return Ok(result);
        };
        match self.begin_call(attempt).filter(|_| !is_running) {
            Some(call) => authorize(call, begun, self.charge_of(&open).await).await,
            None => Ok(result),
        }
    }

    /// The state of the attempt in the ledger, as the response to its request.
    async fn payment_result(
        &self,
        begun: &ActivePayment,
        revision: Revision,
    ) -> BackendResult<Written<Payment>> {
        let Origin { event, order, attempt } = begun.origin;
        self.barrier(begun.cx, self.event_group(event)).await?;
        let order =
            self.seats(event)?.read().order(event, order).ok_or(Failure::NotFound("order"))?.order;
        let found =
            order.attempts.iter().find(|known| known.id == attempt).ok_or(Failure::Unknown)?;
        match found.state {
            AttemptState::Authorized | AttemptState::Captured | AttemptState::Voided => Ok(begun
                .written(Payment::Confirmed(order.confirmation(begun.info.currency)), revision)),
            AttemptState::Failed if *found.code == *failure::CARD_LIMIT => {
                let limit =
                    self.seats(event)?.read().event(event).map_or(0, |sale| sale.card_limit());
                refused(Rejection::CardLimit { limit }, revision, begun.replayed)
            }
            AttemptState::Failed | AttemptState::CaptureFailed => {
                let hold = self
                    .seats(event)?
                    .read()
                    .hold(event, order.hold)
                    .unwrap_or_else(|| begun.info.clone());
                Err(begun.failure(found.code.to_string(), hold))
            }
            AttemptState::Created
            | AttemptState::Queued
            | AttemptState::Unknown
            | AttemptState::RequiresAction => Ok(begun.pending(Progress::of(&order), revision)),
        }
    }
}

/// Asks the provider and records its response, in a task that outlives the request. The payment is
/// pending if that takes too long.
#[tracing::instrument(
    target = LOG_TARGET,
    level = "debug",
    skip_all,
    fields(order = %begun.origin.order)
)]
async fn authorize(
    call: Call,
    begun: ActivePayment,
    charge: Charge,
) -> BackendResult<Written<Payment>> {
    let until = begun.cx.deadline.checked_sub(RESPONSE_MARGIN).unwrap_or(begun.cx.deadline);
    let pending = begun.unknown(begun.revision);
    let work = async move {
        let service = &call.service;
        let request = async {
            if begun.replayed {
                service.find_or_authorize(&charge).await
            } else {
                service.payments.provider.authorize(&charge).await
            }
        };
        let seen = timeout(CALL_TIME, request).await.unwrap_or(Err(NoResponse));
        service.record_authorization(begun, seen).await
    };
    match timeout_at(until.into(), tokio::spawn(work.in_current_span())).await {
        Ok(Ok(result)) => result,
        _ => Ok(pending),
    }
}

/// The id of the attempt that a request starts. It is derived from the request's id, so a retry
/// finds the same attempt.
fn attempt_of(request: Request, event: EventId) -> AttemptId {
    AttemptId(new_id::in_slot(request.id.0, event.slot()))
}
