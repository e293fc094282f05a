//! The steps of an exchange that lead from the group of the new tickets to that of the old ones.

use boxoffice_api::backend::{BackendResult, Caller, Context, Failure, Read, WriteContext};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{Event, Role, SeatCommand};
use boxoffice_ledger::ids::{EventId, HoldId, TicketId, UserId};
use boxoffice_ledger::model::orders::{Actor, Exchange};
use boxoffice_ledger::seats::{OpenExchange, RefundRequest, SeatLedger};
use boxoffice_ledger::states::HoldState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::crash_point;

use crate::service::Service;
use crate::service::base::context::{linearizable, with_half_the_time};
use crate::service::base::input::invalid;
use crate::service::base::items::Failed;
use crate::service::base::replies::StepOutcome;
use crate::service::base::workers;

impl Service {
    /// Asks the event of the caller's tickets whether they can be exchanged for some of `event`.
    /// `None` = no, but the request repeats an earlier one, so the ledger has its reply.
    pub async fn quote_exchange(
        &self,
        write: WriteContext,
        event: EventId,
        tickets: Vec<TicketId>,
    ) -> BackendResult<Option<Exchange>> {
        let WriteContext { cx, caller, request } = write;
        let slot = tickets.first().ok_or(Failure::NotFound("ticket"))?.slot();
        let asked = self
            .ask(linearizable(with_half_the_time(cx)), self.counts.of_event_slot(slot.number()));
        let refusal = match asked.exchange_quote(caller.user, tickets).await {
            Ok(quote) if self.are_exchangeable(cx, quote.value.event, event).await? => {
                return Ok(Some(quote.value));
            }
            Ok(_) => invalid(
                "/replaces",
                "other_series",
                "must be tickets of this event or its series, in the same currency",
            ),
            Err(failure) => failure,
        };
        self.refuse_if_new(cx, self.event_group(event), request, refusal).await.map(|()| None)
    }

    async fn are_exchangeable(
        &self,
        cx: Context,
        old: EventId,
        new: EventId,
    ) -> BackendResult<bool> {
        let compare = |catalog: &CatalogLedger| {
            let key = |id| {
                catalog
                    .event(id)
                    .and_then(|event| Some((event.series.as_ref()?, event.terms.currency)))
            };
            (old == new || key(old)? == key(new)?).then_some(())
        };
        Ok(self.find(cx, &self.replicas.catalog, compare).await?.is_some())
    }

    /// Asks again before a hold is paid, if it replaces tickets.
    pub(super) async fn check_replaced(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<()> {
        // Other events need not wait until this replica has the hold.
        if !self.replicas.catalog.read().event(event).is_none_or(may_replace) {
            return Ok(());
        }
        let found =
            self.find(write.cx, self.seats(event)?, |seats| seats.hold(event, hold)).await?;
        if let Some(Read { value: held, revision, .. }) = found
            && held.user == write.caller.user
            && matches!(held.state, HoldState::Active | HoldState::Paying)
            && let Some(old) = held.replaces
            && let Some(fresh) =
                Box::pin(self.quote_exchange(write, event, old.tickets.clone())).await?
        {
            let Err(why) = old.check_against(&fresh) else {
                let buyer = Box::pin(self.buyer_of_replaced(write.cx, &old, held.user)).await?;
                return self.take_over(write.cx, write.caller, buyer).await;
            };
            let refusal = Failure::Rejected(why, revision);
            let group = self.event_group(event);
            Box::pin(self.refuse_if_new(write.cx, group, write.request, refusal)).await?;
        }
        Ok(())
    }

    /// Who bought the old tickets of an exchange: the `buyer` of the new ones, or a guest who has
    /// joined that account. The quote has checked that.
    async fn buyer_of_replaced(
        &self,
        cx: Context,
        old: &Exchange,
        buyer: UserId,
    ) -> BackendResult<UserId> {
        let Some(order) = old.order() else { return Ok(buyer) };
        let found = self.ask_event(linearizable(cx), old.event).order(old.event, order).await?;
        Ok(found.value.map_or(buyer, |found| found.order.user))
    }

    /// The quote for tickets of a group that this node holds.
    pub async fn quote_exchange_here(
        &self,
        cx: Context,
        buyer: UserId,
        tickets: &[TicketId],
    ) -> BackendResult<Read<Exchange>> {
        let mut wanted = RefundRequest::of_buyer(buyer, tickets, None, 0);
        let found = self
            .find_order(cx, wanted.order, Some(buyer))
            .await?
            .ok_or(Failure::NotFound("ticket"))?
            .value;
        let caller = Caller { user: buyer, role: Role::Customer };
        wanted.actor = Actor::User(self.acting_for(cx, caller, found.order.user).await?.user);
        let Read { value: sale, revision, age_ms } = self.frozen_sale(cx, found.event).await?;
        wanted.until = self.refunds_until(found.event);
        wanted.step = self.payable_totals(found.currency).total_step;
        let now = self.times(self.event_group(found.event));
        let quote = sale.quote_exchange(&wanted, self.exchanges_until(found.event), now);
        Ok(Read { value: quote.map_err(|why| Failure::Rejected(why, revision))?, revision, age_ms })
    }

    /// The deadline by the sale's own terms; zero if it has none.
    pub(super) fn exchanges_until(&self, event: EventId) -> Timestamp {
        let terms =
            self.seats(event).ok().and_then(|seats| seats.read().event(event)?.terms().exchange);
        let catalog = self.replicas.catalog.read();
        catalog
            .event(event)
            .zip(terms)
            .map_or(Timestamp(0), |(event, terms)| event.exchanges_until(terms))
    }

    /// Refunds the old tickets of a paid order, and records the result on that order.
    pub(super) async fn complete_exchange(
        &self,
        open: &OpenExchange,
    ) -> Result<StepOutcome, Failed> {
        let old = open.old.event;
        self.barrier(workers::context(), CATALOG).await?;
        let mut open = open.clone();
        open.buyer = self.buyer_of_replaced(workers::context(), &open.old, open.buyer).await?;
        let refund = SeatCommand::Payment(open.refund(self.view_of_sale(old)?.event.doors().open));
        let outcome =
            workers::write::<SeatLedger>(self, self.event_group(old), &refund).await?.outcome;
        crash_point!("payment.after_exchange_refund");
        let end = open.end(&outcome).ok_or_else(|| Failed::fault(format_args!("{outcome:?}")))?;
        workers::write::<SeatLedger>(
            self,
            self.event_group(open.event),
            &SeatCommand::Payment(end),
        )
        .await?;
        Ok(StepOutcome::Moved)
    }
}

/// Whether a hold of this event can be part of an exchange.
pub(super) fn may_replace(event: &Event) -> bool {
    event.series.is_some() || event.terms.exchange.is_some()
}
