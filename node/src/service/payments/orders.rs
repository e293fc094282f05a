//! Orders as buyers and staff see them.

use boxoffice_api::backend::{
    AttemptView, BackendResult, Caller, Context, DisputeView, Failure, Incidents, OrderView,
    Orders, Progress, Read, RefundCounts, RefundView, SaleStage, SaleStatus,
};
use boxoffice_api::wire::{CurrencyCode, Named, Rfc3339, Text, money};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, OrderId, TicketId};
use boxoffice_ledger::model::orders::{Attempt, DisputeState, Order, Refund, Takings};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::states::AttemptState;
use boxoffice_macros::async_trait;

use super::reconcile::StepOutcome;
use crate::payments::Origin;
use crate::service::Service;
use crate::service::archive::reads::FoundOrder;

#[async_trait]
impl Orders for Service {
    async fn sale_status(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<SaleStatus>> {
        let known = self.event_to_manage(cx, caller, event).await?;
        let end = known.sales_end();
        let Read { value: frozen, revision, age_ms } = self.frozen_sale(cx, event).await?;
        let totals = frozen.totals();
        let (stage, _) = SaleStage::at(frozen.state(), frozen.terms().opens_at, end, self.clock());
        let waiting = frozen.waitlist_len();
        let currency = Text(CurrencyCode(frozen.terms().currency));
        let count = move || {
            let mut takings = Takings::default();
            frozen.orders().for_each(|order| takings += order.takings());
            (
                (stage == SaleStage::Cancelled).then(|| frozen.refund_progress()),
                frozen.incidents(),
                takings.into(),
            )
        };
        let (refunds, found, takings) = self.scan_sale(cx, count).await?;
        let refunds = refunds.map(|all| RefundCounts {
            orders: all.orders,
            done: all.done,
            pending: all.pending,
            failed: all.failed,
        });
        let incidents = Incidents {
            refund_failed: found.refund_failed.into(),
            disputed: found.disputed.into(),
            charged_back: found.charged_back.into(),
        };
        let available = totals.available;
        let held = totals.held;
        let sold = totals.sold;
        let capacity = totals.total();
        let value = SaleStatus {
            event: Text(event),
            state: Named(stage),
            available,
            held,
            sold,
            capacity,
            refunds,
            incidents,
            waiting,
            currency,
            takings,
        };
        Ok(Read { value, revision, age_ms })
    }

    async fn order(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
    ) -> BackendResult<Read<OrderView>> {
        let mut found = self.order_of(cx, caller, order).await?;
        let mine = found.value.order.user == caller.user;
        // The bank sends its buyer back to the order.
        if let Some(last) = found
            .value
            .order
            .attempts
            .last()
            .filter(|last| mine && last.state == AttemptState::RequiresAction)
        {
            let origin = Origin { event: found.value.event, order, attempt: last.id };
            if Box::pin(self.check_bank(cx, origin, false)).await == StepOutcome::Moved {
                found = self.order_of(cx, caller, order).await.unwrap_or(found);
            }
        }

        let Read { value: FoundOrder { event, currency, order: known }, revision, age_ms } = found;
        let value = OrderView {
            order,
            event,
            hold: known.hold,
            state: known.state,
            payment: progress(&known),
            total: known.total,
            promo: known.promo.as_ref().map(|applied| applied.code.to_string()),
            discount: known.promo.as_ref().map_or(0, |applied| applied.discount),
            currency,
            receipt: known.receipt.issued(),
            tickets: known.tickets().map(|(ticket, _)| ticket).collect(),
            refunded: known.refunded,
            charged_back: known.disputed(DisputeState::Lost),
            owed: known.owed(),
            refunds: known
                .refunds
                .iter()
                .map(|refund| refund_view(order, refund, currency))
                .collect(),
            disputes: if mine { Vec::new() } else { disputes(&known, currency) },
            attempts: if mine {
                Vec::new()
            } else {
                known.attempts.iter().map(attempt_view).collect()
            },
            tax: known.tax,
            in_person: known.in_person.as_ref().map(|sale| sale.tender),
        };
        Ok(Read { value, revision, age_ms })
    }
}

impl Service {
    /// An order that the caller may see.
    async fn order_of(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
    ) -> BackendResult<Read<FoundOrder>> {
        let found = self
            .find_order(cx, order, Some(caller.user))
            .await?
            .ok_or(Failure::NotFound("order"))?;
        if found.value.order.user == caller.user || caller.role >= Role::Seller {
            Ok(found)
        } else {
            Err(Failure::NotFound("order"))
        }
    }
}

/// The state of an order's payment; `None` for free orders, and before the first attempt.
pub fn progress(order: &Order) -> Option<Progress> {
    let last = order.attempts.last()?;
    let (decline_code, error_code) = codes(last);
    Some(Progress {
        error_code,
        ..Progress::new(last.state, last.action.as_deref().map(ToOwned::to_owned), decline_code)
    })
}

/// The code of a failed attempt: first if it is a decline, second if the buyer is not the reason.
fn codes(attempt: &Attempt) -> (Option<String>, Option<String>) {
    let code = non_empty(&attempt.code);
    if attempt.is_our_failure() { (None, code) } else { (code, None) }
}

fn non_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

fn attempt_view(attempt: &Attempt) -> AttemptView {
    let decided_at = Some(attempt.decided_at).filter(|at| at.0 != 0);
    let (decline_code, error_code) = codes(attempt);
    AttemptView {
        id: Text(attempt.id),
        state: Named(attempt.state),
        started_at: Rfc3339(attempt.started_at),
        decided_at: decided_at.map(Rfc3339),
        pinned_ms: decided_at
            .map(|at| at.as_millis().saturating_sub(attempt.started_at.as_millis())),
        decline_code,
        error_code,
        provider_id: non_empty(&attempt.reference),
    }
}

pub fn refund_view(order: OrderId, refund: &Refund, currency: Currency) -> RefundView {
    RefundView {
        id: Text(refund.id),
        order: Text(order),
        amount: money(refund.amount, currency),
        paid_elsewhere: (refund.paid_elsewhere > 0).then(|| money(refund.paid_elsewhere, currency)),
        tickets: refund
            .tickets
            .iter()
            .map(|&ordinal| Text(TicketId::of_order(order, ordinal)))
            .collect(),
        reason: refund.reason.to_string(),
        state: Named(refund.state),
        requested_at: Rfc3339(refund.requested_at),
        failure_code: non_empty(&refund.code),
        provider_id: non_empty(&refund.reference),
    }
}

fn disputes(order: &Order, currency: Currency) -> Vec<DisputeView> {
    let view = |dispute: &boxoffice_ledger::model::orders::Dispute| DisputeView {
        id: dispute.id.to_string(),
        state: Named(dispute.state),
        amount: money(dispute.amount, currency),
        opened_at: Rfc3339(dispute.opened_at),
    };
    order.disputes.iter().map(view).collect()
}
