//! Orders as buyers and staff see them, and requests for refunds.

use async_trait::async_trait;
use boxoffice_api::backend::{
    AttemptView, BackendResult, Caller, Context, DisputeView, Failure, Freshness, Incidents, OrderView, Orders, Progress, Read,
    RefundCounts, RefundInput, RefundView, SaleStage, SaleStatus, WriteContext, Written,
};
use boxoffice_api::wire::{CurrencyCode, Named, Rfc3339, Text, money};
use boxoffice_ledger::command::{MoneyCommand, Role, SeatCommand};
use boxoffice_ledger::ids::{EventId, OrderId, RefundId, Request, TicketId};
use boxoffice_ledger::model::orders::Actor;
use boxoffice_ledger::model::orders::{Attempt, DisputeState, Order, Refund, Takings};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Timestamp;

use crate::new_id;
use crate::service::archive::reads::FoundOrder;
use crate::service::{Service, audited, refused};

#[async_trait]
impl Orders for Service {
    /// The ledger decides by the event's refund policy, and calculates the amount. The worker sends the refund to the provider.
    async fn refund(&self, write: WriteContext, order: OrderId, input: RefundInput) -> BackendResult<Written<RefundView>> {
        let WriteContext { cx, caller, request } = write;
        let FoundOrder { event, currency, order: known } = self.order_of(cx, caller, order).await?.value;
        let needs_staff = input.staff || input.block || input.amount.is_some() || input.paid_elsewhere;
        let actor = if known.user == caller.user && !needs_staff {
            Actor::User(caller.user)
        } else {
            self.check_staff(cx, caller, event).await?;
            Actor::Staff(caller.user)
        };
        let refund = refund_of(request, event);
        let command = SeatCommand::Money(if input.paid_elsewhere {
            MoneyCommand::PaidElsewhere { request, event, order, refund, staff: caller.user, reason: input.reason }
        } else {
            MoneyCommand::Refund {
                request,
                event,
                order,
                refund,
                tickets: input.tickets,
                amount: input.amount,
                actor,
                reason: input.reason,
                block: input.block,
                until: self.refunds_until(event),
                step: self.payable_totals(currency).total_step,
            }
        });
        let command = if let Actor::Staff(_) = actor { SeatCommand::Audited(audited(cx, caller, command)) } else { command };
        let applied = self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
        boxoffice_raft::crash_point!("saga.after_refund_begin");
        match &applied.outcome {
            SeatOutcome::Voided { .. } => (),
            SeatOutcome::Rejected(rejection) => return refused(rejection.clone(), applied.revision, applied.replayed),
            _ => return Err(Failure::Unknown),
        }
        // This node may not have applied the write yet.
        let found = self.find_order(Context { freshness: Freshness::Linearizable, ..cx }, order, Some(known.user)).await.ok().flatten();
        let view = found.and_then(|found| Some(refund_view(order, found.value.order.refund(refund)?, currency)));
        Ok(applied.written(view.ok_or(Failure::Unknown)?))
    }

    async fn sale_status(&self, cx: Context, caller: Caller, event: EventId) -> BackendResult<Read<SaleStatus>> {
        let known = self.own_event(cx, caller, event).await?;
        let (end, tax_bps) = (known.sales_end(), known.tax_bps.unwrap_or(0));
        let Read { value: frozen, revision, age_ms } = self.frozen_sale(cx, event).await?;
        let (totals, (stage, _)) = (frozen.totals(), SaleStage::at(frozen.state(), frozen.terms().opens_at, end, self.clock()));
        let (waiting, currency) = (frozen.waitlist_len(), Text(CurrencyCode(frozen.terms().currency)));
        let count = move || {
            let mut takings = Takings::default();
            frozen.orders().for_each(|order| takings += order.takings(tax_bps));
            ((stage == SaleStage::Cancelled).then(|| frozen.refund_progress()), frozen.incidents(), takings.into())
        };
        let (refunds, found, takings) = self.scan_sale(cx, count).await?;
        let refunds = refunds.map(|all| RefundCounts { orders: all.orders, done: all.done, pending: all.pending, failed: all.failed });
        let incidents = Incidents {
            refund_failed: found.refund_failed.into(),
            disputed: found.disputed.into(),
            charged_back: found.charged_back.into(),
        };
        let (available, held, sold, capacity) = (totals.available, totals.held, totals.sold, totals.total());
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

    async fn order(&self, cx: Context, caller: Caller, order: OrderId) -> BackendResult<Read<OrderView>> {
        let Read { value: FoundOrder { event, currency, order: known }, revision, age_ms } = self.order_of(cx, caller, order).await?;
        let mine = known.user == caller.user;
        let tax = self.replicas.catalog.read().event(event).and_then(|event| Some((event.tax_bps?, event.tax_in(known.total))));
        let value = OrderView {
            order,
            event,
            hold: known.hold,
            state: known.state,
            payment: progress(&known),
            total: known.total,
            promo: known.promo.as_ref().map(|applied| (applied.code.to_string(), applied.discount)),
            currency,
            receipt: (known.receipt > 0).then_some(known.receipt),
            tickets: known.tickets().map(|(ticket, _)| ticket).collect(),
            refunded: known.refunded,
            charged_back: known.disputed(DisputeState::Lost),
            owed: known.owed(),
            refunds: known.refunds.iter().map(|refund| refund_view(order, refund, currency)).collect(),
            disputes: if mine { Vec::new() } else { disputes(&known, currency) },
            attempts: if mine { Vec::new() } else { known.attempts.iter().map(attempt_view).collect() },
            tax,
            in_person: known.in_person.as_ref().map(|sale| sale.tender),
        };
        Ok(Read { value, revision, age_ms })
    }
}

impl Service {
    /// The deadline for buyers' refunds. The sale's own policy counts, because it can be better than that in the catalog.
    fn refunds_until(&self, event: EventId) -> Option<Timestamp> {
        let policy = self.seats(event).ok()?.read().event(event).map(|sale| sale.terms().refunds);
        self.replicas.catalog.read().event(event).and_then(|event| event.refunds_until(&policy.unwrap_or(event.terms.refunds)))
    }

    /// An order of an event that the caller manages.
    pub(super) async fn managed_order(&self, cx: Context, caller: Caller, order: OrderId) -> BackendResult<FoundOrder> {
        let found = self.find_order(cx, order, None).await?.ok_or(Failure::NotFound("order"))?.value;
        self.check_staff(cx, caller, found.event).await?;
        Ok(found)
    }

    /// An order that the caller may see.
    async fn order_of(&self, cx: Context, caller: Caller, order: OrderId) -> BackendResult<Read<FoundOrder>> {
        let found = self.find_order(cx, order, Some(caller.user)).await?.ok_or(Failure::NotFound("order"))?;
        if found.value.order.user != caller.user {
            self.check_staff(cx, caller, found.value.event).await?;
        }
        Ok(found)
    }

    /// Fails with "not found" if the caller is not staff of the event, so that the response does not reveal the order.
    async fn check_staff(&self, cx: Context, caller: Caller, event: EventId) -> BackendResult<()> {
        if caller.role < Role::Coordinator {
            return Err(Failure::NotFound("order"));
        }
        self.own_event(cx, caller, event).await.map(drop).map_err(|failure| match failure {
            Failure::NotFound(_) | Failure::Forbidden(_) => Failure::NotFound("order"),
            other => other,
        })
    }
}

/// The state of an order's payment; `None` for free orders, and before the first attempt.
pub fn progress(order: &Order) -> Option<Progress> {
    let last = order.attempts.last()?;
    let (decline_code, error_code) = codes(last);
    Some(Progress { error_code, ..Progress::new(last.state, last.action.as_deref().map(ToOwned::to_owned), decline_code) })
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
        begun_at: Rfc3339(attempt.begun_at),
        decided_at: decided_at.map(Rfc3339),
        pinned_ms: decided_at.map(|at| at.as_millis().saturating_sub(attempt.begun_at.as_millis())),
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
        tickets: refund.tickets.iter().map(|&ordinal| Text(TicketId::of_order(order, ordinal))).collect(),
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

/// The id of the refund that a request starts. It is derived from the request's id, so a retry finds the same refund.
fn refund_of(request: Request, event: EventId) -> RefundId {
    RefundId(new_id::in_slot(request.id.0, event.slot()))
}
