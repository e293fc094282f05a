//! Accepts requests for refunds, sends them to the provider, and records the refunds and disputes
//! that the provider has.
//!
//! Every request for a refund starts by listing the payment's refunds. So a refund that the
//! provider has already is never created again, even if the provider has forgotten its key, and
//! refunds that others made there are taken into account. The key only has to protect requests that
//! overlap.

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, OrderOptions, Problem, Read, RefundInput, RefundView,
    Refunds, WriteContext, Written,
};
use boxoffice_ledger::command::{PaymentCommand, Role, SeatCommand};
use boxoffice_ledger::ids::{EventId, OrderId, RefundId, Request, TicketId};
use boxoffice_ledger::limits::REPORTS_MAX;
use boxoffice_ledger::model::orders::{Actor, DisputeState, OpenRefund, Order, RefundReport};
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::states::RefundState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use boxoffice_raft::crash_point;

use super::refund_target::RefundTarget;
use crate::new_id;
use crate::payments::{DisputeReport, NewRefund, NoResponse, Origin, ProviderStatus, Refunding};
use crate::service::Service;
use crate::service::base::context::{context_of_system, linearizable};
use crate::service::base::replies::StepOutcome;
use crate::service::base::writes::audited;
use crate::service::views::records::FoundOrder;

#[async_trait]
impl Refunds for Service {
    async fn order_options(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
        tickets: Vec<TicketId>,
        dates: Option<Vec<EventId>>,
    ) -> BackendResult<Read<OrderOptions>> {
        self.options_of(cx, caller, order, RefundInput { tickets, dates, ..RefundInput::default() })
            .await
    }

    /// The ledger decides by the event's refund policy, and calculates the amount. The worker sends
    /// the refund to the provider.
    async fn refund(
        &self,
        write: WriteContext,
        order: OrderId,
        input: RefundInput,
    ) -> BackendResult<Written<RefundView>> {
        let WriteContext { cx, caller, request } = write;
        let found = self.order_to_change(cx, caller, order, &input.tickets).await?;
        let RefundTarget { found, actor, tickets, dates } =
            self.refund_target(cx, caller, found, &input).await?;
        let FoundOrder { event, currency, order: Order { id: order, .. } } = found;
        let until = if let Actor::User(_) = actor { self.refunds_until(event) } else { None };
        if let Some(problem) = Problem::of_currency("/amount", input.currency, currency) {
            return Err(Failure::Invalid(vec![problem]));
        }
        let refund = refund_of(request, event);
        let command = SeatCommand::Payment(if input.paid_elsewhere || input.write_off {
            PaymentCommand::CloseDebt {
                request,
                event,
                order,
                refund,
                staff: caller.user,
                is_paid: input.paid_elsewhere,
                reason: input.reason,
            }
        } else {
            PaymentCommand::Refund {
                request,
                event,
                order,
                refund,
                tickets,
                amount: input.amount,
                actor,
                reason: input.reason,
                block: input.block,
                until,
                step: self.payable_totals(currency).total_step,
                dates,
            }
        });
        let command = if let Actor::Staff(_) = actor {
            SeatCommand::Audited(audited(cx, caller, command))
        } else {
            command
        };
        let applied = self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
        crash_point!("payment.after_refund_begin");
        match &applied.outcome {
            SeatOutcome::Voided { .. } => (),
            _ => return Err(applied.failure()),
        }

        // This node may not have applied the write yet.
        let found = self.ask_event(linearizable(cx), event).order(event, order).await;
        let view = found.ok().and_then(|found| found.value).and_then(|found| {
            let bundle = self.bundle_terms(event);
            Some(RefundView::new(order, found.order.refund(refund)?, currency, bundle.as_deref()))
        });
        Ok(applied.written(view.ok_or(Failure::Unknown)?))
    }
}

/// The id of the refund that a request starts. It is derived from the request's id, so a retry
/// finds the same refund.
fn refund_of(request: Request, event: EventId) -> RefundId {
    RefundId(new_id::in_slot(request.id.0, event.slot()))
}

impl Service {
    /// An order, for its buyer and for staff. The holder of these transferred tickets may ask too:
    /// the ledger tells them why they are refused.
    pub(super) async fn order_to_change(
        &self,
        cx: Context,
        caller: Caller,
        id: OrderId,
        tickets: &[TicketId],
    ) -> BackendResult<FoundOrder> {
        let found = self.find_order(cx, id, Some(caller.user)).await?;
        found
            .map(|found| found.value)
            .filter(|found| {
                caller.role >= Role::Seller || self.is_buyer_or_holder(caller, found, tickets)
            })
            .ok_or(Failure::NotFound("order"))
    }

    pub(super) fn is_buyer_or_holder(
        &self,
        caller: Caller,
        found: &FoundOrder,
        tickets: &[TicketId],
    ) -> bool {
        let is_holder = |sale: &EventSale| sale.is_holder(caller.user, &found.order, tickets);
        found.order.user == caller.user
            || self
                .seats(found.event)
                .is_ok_and(|seats| seats.read().event(found.event).is_some_and(is_holder))
    }

    /// The deadline for buyers' refunds. The sale's own policy counts, because it can be better
    /// than that in the catalog.
    pub(super) fn refunds_until(&self, event: EventId) -> Option<Timestamp> {
        let policy = self.seats(event).ok()?.read().event(event).map(|sale| sale.terms().refunds);
        self.replicas
            .catalog
            .read()
            .event(event)
            .and_then(|event| event.refunds_until(&policy.unwrap_or(event.terms.refunds)))
    }

    /// Runs the next step of a refund that the provider is not known to have.
    pub(super) async fn send_refund(&self, open: &OpenRefund) -> StepOutcome {
        self.try_refund(open).await.unwrap_or(StepOutcome::NoResponse)
    }

    async fn try_refund(&self, open: &OpenRefund) -> Result<StepOutcome, NoResponse> {
        let event = open.event;
        let order = open.order;
        let id = open.refund.id;
        let reports = self.payments.provider.refunds(&open.reference).await?;
        let is_sent = reports.iter().any(|report| report.refund == Some(id));
        self.record_refunds(event, order, reports).await?;

        // The refund may have shrunk or ended meanwhile, also under another leader.
        self.barrier(context_of_system(), self.event_group(event))
            .await
            .map_err(ledger_unavailable)?;
        let current =
            self.seats(event).ok().and_then(|seats| seats.read().open_refund(event, order, id));
        let Some(open) = current.filter(|open| open.refund.is_unsent()) else {
            return Ok(StepOutcome::Moved);
        };
        let reference = &*open.reference;
        let amount = Money { amount: open.refund.amount, currency: open.currency };
        let new = NewRefund {
            id,
            origin: Origin { event, order, attempt: open.attempt },
            reference,
            amount,
            tickets: &open.refund.tickets,
            parts: open
                .refund
                .returned
                .as_ref()
                .map(|returned| returned.tickets.iter().map(|parts| parts.dates).collect()),
        };
        let sent = match (is_sent, open.is_disputed) {
            (true, _) => Refunding::Undecided,
            (false, true) => Refunding::Refused("charge_disputed".into()),
            (false, false) => self.payments.provider.refund(&new).await?,
        };
        crash_point!("payment.after_refund_sent");
        match sent {
            // A refund in the provider's dashboard may have been made, or have failed, since the
            // list above. Whether it voids tickets depends on the order of both.
            Refunding::Created(_) => {
                self.sync_refunds(event, order, reference).await.map(|()| StepOutcome::Moved)
            }
            Refunding::Undecided => Ok(StepOutcome::Waits),
            Refunding::Refused(code) => {
                // If a refund at the provider was faster, this one shrinks instead of failing.
                self.sync_refunds(event, order, reference).await?;
                tracing::warn!(
                    %event,
                    %order,
                    refund = %id,
                    code,
                    "the payment provider refused a refund"
                );
                let amount = amount.amount;
                let refused =
                    PaymentCommand::RefundRefused { event, order, refund: id, amount, code };
                Ok(self.write_step(event, &SeatCommand::Payment(refused)).await)
            }
        }
    }

    /// Refunds the next orders of a cancelled event, or of a bundle with a cancelled date.
    pub(super) async fn refund_next(&self, event: EventId, limit: u32) -> StepOutcome {
        let currency = self
            .seats(event)
            .ok()
            .and_then(|seats| Some(seats.read().event(event)?.terms().currency));
        let step = currency.map_or(0, |currency| self.payable_totals(currency).total_step);
        let outcome = self
            .write_step(
                event,
                &SeatCommand::Payment(PaymentCommand::RefundNext { event, limit, step }),
            )
            .await;
        crash_point!("payment.after_refund_next");
        outcome
    }

    /// Asks the provider for the refunds of an order's payment, and records them.
    pub(super) async fn sync_refunds(
        &self,
        event: EventId,
        order: OrderId,
        reference: &str,
    ) -> Result<(), NoResponse> {
        self.record_refunds(event, order, self.payments.provider.refunds(reference).await?).await
    }

    async fn record_refunds(
        &self,
        event: EventId,
        order: OrderId,
        mut reports: Vec<RefundReport>,
    ) -> Result<(), NoResponse> {
        let known = self.ask_event(context_of_system(), event).order(event, order).await;
        let known = known.ok().and_then(|found| found.value).ok_or(NoResponse)?.order.refunds;
        reports.retain(|report| {
            known
                .iter()
                .all(|known| *known.reference != report.reference || known.is_before(report.state))
        });

        // Failed refunds free the money that later ones have taken. The others stay oldest first.
        reports.sort_by_key(|report| report.state != RefundState::Failed);
        for report in reports.iter().filter(|report| report.state == RefundState::Failed) {
            tracing::error!(
                %event,
                %order,
                refund = report.reference,
                code = report.code,
                "a refund failed"
            );
        }

        for refunds in reports.chunks(REPORTS_MAX).map(<[RefundReport]>::to_vec) {
            self.record(PaymentCommand::RefundsReported { event, order, refunds }).await?;
        }
        Ok(())
    }

    pub(super) async fn record_dispute(
        &self,
        event: EventId,
        order: OrderId,
        report: &DisputeReport,
    ) -> Result<(), NoResponse> {
        let DisputeReport { id: dispute, state, amount } = report.clone();
        let outcome = if state == DisputeState::Lost { ", its tickets are void" } else { "" };
        tracing::warn!(
            %event,
            %order,
            dispute,
            state = state.into_str(),
            amount,
            "a payment is disputed{outcome}"
        );
        let coming_dates =
            self.coming_dates(context_of_system(), event).await.map_err(ledger_unavailable)?;
        self.record(PaymentCommand::Dispute { event, order, dispute, state, amount, coming_dates })
            .await
    }

    /// Writes a report of the provider. A refusal is only logged: it would be repeated for ever,
    /// and hold up all later reports.
    async fn record(&self, report: PaymentCommand) -> Result<(), NoResponse> {
        let event = report.event();
        let written = self
            .write::<SeatLedger>(
                context_of_system(),
                self.event_group(event),
                &SeatCommand::Payment(report),
            )
            .await;
        crash_point!("payment.after_record");
        if let SeatOutcome::Rejected(rejection) = written.map_err(ledger_unavailable)?.outcome {
            tracing::error!(
                %event,
                ?rejection,
                "the ledger refused a report of the payment provider; run `boxoffice \
                 check payments`"
            );
        }
        Ok(())
    }

    /// Ensures that the provider neither reserves nor keeps money of a payment for which nothing is
    /// sold. Returns false if it is too early for that.
    pub async fn end_at_provider(
        &self,
        origin: Origin,
        reference: &str,
        currency: Currency,
    ) -> Result<bool, NoResponse> {
        match self.payments.provider.cancel(reference).await? {
            ProviderStatus::Declined { .. } | ProviderStatus::Cancelled => Ok(true),
            ProviderStatus::Captured { amount, .. } => {
                self.refund_unsold(origin, reference, Money { amount, currency }).await
            }
            _ => Ok(false),
        }
    }

    /// Refunds what is left of a captured payment without tickets.
    async fn refund_unsold(
        &self,
        origin: Origin,
        reference: &str,
        captured: Money,
    ) -> Result<bool, NoResponse> {
        let id = RefundId(origin.attempt.0);
        let reports = self.payments.provider.refunds(reference).await?;
        let refunded: u64 = reports
            .iter()
            .filter(|report| report.state != RefundState::Failed)
            .map(|report| report.amount)
            .sum();
        let amount = Money { amount: captured.amount.saturating_sub(refunded), ..captured };
        let sent = match reports.into_iter().find(|report| report.refund == Some(id)) {
            Some(earlier) => Refunding::Created(earlier),
            None if amount.amount == 0 => return Ok(true),
            None => {
                self.payments
                    .provider
                    .refund(&NewRefund { id, origin, reference, amount, tickets: &[], parts: None })
                    .await?
            }
        };
        match sent {
            Refunding::Undecided => return Ok(false),
            Refunding::Refused(code)
            | Refunding::Created(RefundReport { state: RefundState::Failed, code, .. }) => {
                self.report_unsold_refund(origin, reference, &code);
            }
            Refunding::Created(_) => {}
        }
        Ok(true)
    }
}

/// The worker then repeats the step, as it does when the provider is silent.
fn ledger_unavailable(failure: Failure) -> NoResponse {
    tracing::debug!(?failure, "refund waits for its group");
    NoResponse
}
