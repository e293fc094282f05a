//! Sends refunds to the provider, and records the refunds and disputes that it has.
//!
//! Every request for a refund starts by listing the payment's refunds. So a refund that the
//! provider has already is never created again, even if the provider has forgotten its key, and
//! refunds that others made there are taken into account. The key only has to protect requests that
//! overlap.

use boxoffice_api::backend::Failure;
use boxoffice_ledger::command::{PaymentCommand, SeatCommand};
use boxoffice_ledger::ids::{EventId, OrderId, RefundId};
use boxoffice_ledger::limits::REPORTS_MAX;
use boxoffice_ledger::model::orders::{
    DisputeState, INSUFFICIENT_FUNDS, OpenRefund, Order, RefundReport,
};
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::RefundState;
use boxoffice_raft::crash_point;

use super::UNDECIDED;
use super::funds_worker::PAUSE_MAX;
use crate::payments::{
    DisputeReport, NewRefund, NoResponse, Origin, ProviderStatus, Refunding, pacer,
};
use crate::service::Service;
use crate::service::base::context::context_of_system;
use crate::service::base::items::Failed;
use crate::service::base::replies::StepOutcome;

impl Service {
    /// Runs the next step of a refund that the provider is not known to have.
    pub(super) async fn send_refund(&self, open: &OpenRefund) -> Result<(), Failed> {
        let is_bulk = open.refund.is_bulk() || open.refund.waits_for_funds();
        match pacer::IS_BULK.scope(is_bulk, self.try_refund(open)).await? {
            StepOutcome::Moved => Ok(()),
            StepOutcome::Waits => Err(Failed::fault(UNDECIDED)),
            StepOutcome::NoResponse => Err(NoResponse.into()),
        }
    }

    async fn try_refund(&self, open: &OpenRefund) -> Result<StepOutcome, NoResponse> {
        let event = open.event;
        let order = open.order;
        let id = open.refund.id;
        let reports = self.payments.provider.refunds(&open.reference).await?;
        let newest_try = reports.iter().filter(|report| report.refund == Some(id));
        let newest_try = newest_try.filter_map(|report| report.try_number).max();
        self.record_refunds(event, order, &open.reference, reports).await?;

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
        let try_number = open.refund.present_try();
        let is_sent = newest_try >= Some(try_number);
        let new = NewRefund {
            id,
            try_number,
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
                if code != INSUFFICIENT_FUNDS {
                    self.sync_disputes(event, order, reference).await?;
                    tracing::warn!(
                        %event,
                        %order,
                        refund = %id,
                        code,
                        "the payment provider refused a refund"
                    );
                }
                let refused = PaymentCommand::RefundRefused {
                    event,
                    order,
                    refund: id,
                    amount: amount.amount,
                    code,
                    try_number: Some(try_number),
                };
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
        let reports = self.payments.provider.refunds(reference).await?;
        self.record_refunds(event, order, reference, reports).await
    }

    async fn recorded_order(&self, event: EventId, order: OrderId) -> Result<Order, NoResponse> {
        let found = self.ask_event(context_of_system(), event).order(event, order).await;
        Ok(found.ok().and_then(|found| found.value).ok_or(NoResponse)?.order)
    }

    async fn record_refunds(
        &self,
        event: EventId,
        order: OrderId,
        reference: &str,
        mut reports: Vec<RefundReport>,
    ) -> Result<(), NoResponse> {
        let known = self.recorded_order(event, order).await?;
        reports.retain(|report| known.is_news(report));

        // Failed refunds free the money that later ones have taken. The others stay oldest first.
        reports.sort_by_key(|report| report.state != RefundState::Failed);
        let has_failed =
            |one: &&RefundReport| one.state == RefundState::Failed && !one.lacks_funds();
        if reports.iter().any(|report| has_failed(&report)) {
            // A dispute may be the cause. Without it, staff would be told to pay the buyer.
            self.sync_disputes(event, order, reference).await?;
        }
        for report in reports.iter().filter(has_failed) {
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

    /// Asks the provider for the disputes about an order's payment, and records them.
    pub(super) async fn sync_disputes(
        &self,
        event: EventId,
        order: OrderId,
        reference: &str,
    ) -> Result<(), NoResponse> {
        let reports = self.payments.provider.disputes(reference).await?;
        let known = self.recorded_order(event, order).await?.disputes;
        for report in reports {
            if !known.iter().any(|known| *known.id == report.id && known.state >= report.state) {
                self.record_dispute(event, order, report).await?;
            }
        }
        Ok(())
    }

    async fn record_dispute(
        &self,
        event: EventId,
        order: OrderId,
        DisputeReport { id: dispute, state, amount }: DisputeReport,
    ) -> Result<(), NoResponse> {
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
        let is_unfunded =
            |one: &RefundReport| one.state == RefundState::Failed && one.lacks_funds();
        let sent = match reports.into_iter().find(|one| one.refund == Some(id) && !is_unfunded(one))
        {
            Some(earlier) => Refunding::Created(earlier),
            None if amount.amount == 0 => return Ok(true),
            None => {
                // No ledger numbers these tries, so the time does. Two that overlap cannot both be
                // paid, because each is for all that is left.
                let try_number = (self.clock().as_millis() / 1000 / PAUSE_MAX.as_secs()) as u32;
                let new = NewRefund {
                    id,
                    try_number,
                    origin,
                    reference,
                    amount,
                    tickets: &[],
                    parts: None,
                };
                self.payments.provider.refund(&new).await?
            }
        };
        match sent {
            Refunding::Undecided => return Ok(false),
            Refunding::Refused(code)
            | Refunding::Created(RefundReport { state: RefundState::Failed, code, .. }) => {
                if code == INSUFFICIENT_FUNDS {
                    return Ok(false);
                }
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
