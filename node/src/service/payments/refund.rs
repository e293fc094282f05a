//! Accepts requests for refunds. `refund_steps.rs` sends them to the provider.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, Funds, OrderOptions, Orders, Problem, Read,
    RefundInput, RefundView, Refunds, SaleStatus, WriteContext, Written,
};
use boxoffice_ledger::command::{PaymentCommand, Role, SeatCommand};
use boxoffice_ledger::ids::{EventId, OrderId, RefundId, Request, TicketId};
use boxoffice_ledger::limits::REFUND_ORDERS_MAX;
use boxoffice_ledger::model::orders::{Actor, Order};
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use boxoffice_raft::crash_point;

use super::refund_target::RefundTarget;
use crate::new_id;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::writes::audited;
use crate::service::views::records::FoundOrder;

/// How long staff wait for the provider to name the balance.
const BALANCE_TIME: Duration = Duration::from_secs(3);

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
        if let Actor::User(user) = actor {
            self.take_over(cx, caller, user).await?;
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

    /// If it is interrupted, a retry finds the orders that are left.
    async fn repeat_refunds(
        &self,
        write: WriteContext,
        event: EventId,
    ) -> BackendResult<Written<SaleStatus>> {
        let caller = write.caller;
        let cx = linearizable(write.cx);
        self.event_to_manage(cx, caller, event).await?;
        let sale = self.frozen_sale(cx, event).await?.value;
        let clock = self.clock();
        let find = move || {
            let orders = sale.orders().filter(|order| order.has_refund_to_repeat(clock));
            Vec::from_iter(orders.map(|order| order.id))
        };
        self.repeat_orders(cx, caller, event, self.scan_sale(cx, find).await?).await?;
        for quote in self.shares_of_date(cx, event).await?.value {
            let debts = quote.refunds.into_iter().flat_map(|refunds| refunds.debts);
            let orders = debts.map(|debt| debt.order).collect();
            self.repeat_orders(cx, caller, quote.bundle.event.id, orders).await?;
        }
        let status = self.sale_status(cx, caller, event).await.ok().ok_or(Failure::Unknown)?;
        Ok(Written { value: status.value, revision: status.revision, replayed: false })
    }

    async fn balance(&self, cx: Context) -> Option<Vec<Funds>> {
        let deadline = cx.deadline.min(Instant::now() + BALANCE_TIME);
        tokio::time::timeout_at(deadline.into(), self.payments.provider.balance()).await.ok()?
    }
}

/// The id of the refund that a request starts. It is derived from the request's id, so a retry
/// finds the same refund.
fn refund_of(request: Request, event: EventId) -> RefundId {
    RefundId(new_id::in_slot(request.id.0, event.slot()))
}

impl Service {
    async fn repeat_orders(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        orders: Vec<OrderId>,
    ) -> BackendResult<()> {
        for orders in orders.chunks(REFUND_ORDERS_MAX).map(<[OrderId]>::to_vec) {
            let repeat = PaymentCommand::RepeatRefunds { event, orders, staff: caller.user };
            let command = SeatCommand::Audited(audited(cx, caller, SeatCommand::Payment(repeat)));
            let applied = self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
            if applied.outcome != SeatOutcome::Done {
                return Err(applied.failure());
            }
        }
        Ok(())
    }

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
        let found = found.ok_or(Failure::NotFound("order"))?.value;
        let buyer = found.order.user;
        let may_ask = caller.role >= Role::Seller
            || self.is_buyer_or_holder(caller, &found, tickets)
            || self.acting_for(cx, caller, buyer).await?.user == buyer;
        may_ask.then_some(found).ok_or(Failure::NotFound("order"))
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
}
