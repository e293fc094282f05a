//! Orders as buyers and staff see them.

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, Incidents, OrderView, Orders, Read, RefundCounts,
    SaleStage, SaleStatus,
};
use boxoffice_api::wire::{CurrencyCode, Named, Text};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_ledger::states::AttemptState;
use boxoffice_macros::async_trait;

use crate::payments::Origin;
use crate::service::Service;
use crate::service::base::replies::StepOutcome;
use crate::service::views::records::FoundOrder;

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
        let (found, takings) = (frozen.incidents(), frozen.takings().into());
        let mut refunds = None;
        if stage == SaleStage::Cancelled {
            refunds = Some(self.scan_sale(cx, move || frozen.refund_progress()).await?);
        }
        let refunds = refunds.map(|all| RefundCounts {
            orders: all.orders,
            done: all.done,
            pending: all.pending,
            failed: all.failed,
        });
        let incidents = Incidents {
            refund_failed: found.refund_failed.into(),
            refund_waiting: found.refund_waiting.into(),
            disputed: found.disputed.into(),
            charged_back: found.charged_back.into(),
            exchange_refused: found.exchange_refused.into(),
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
            refunds_waiting: found.waiting_sum,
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

        Ok(found.map(|FoundOrder { event, currency, order }| OrderView {
            event,
            currency,
            order,
            bundle: self.bundle_terms(event),
        }))
    }
}

impl Service {
    /// An order that the caller may see.
    pub(super) async fn order_of(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
    ) -> BackendResult<Read<FoundOrder>> {
        let found = self
            .find_order(cx, order, Some(caller.user))
            .await?
            .ok_or(Failure::NotFound("order"))?;
        let buyer = found.value.order.user;
        if caller.role >= Role::Seller || self.acting_for(cx, caller, buyer).await?.user == buyer {
            Ok(found)
        } else {
            Err(Failure::NotFound("order"))
        }
    }
}
