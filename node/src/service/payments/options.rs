//! What a caller can do with tickets now. The ledger's rules answer, and nothing is written.

use boxoffice_api::backend::{
    BackendResult, Caller, Context, ExchangeQuote, Failure, FreeInAllocation, FreeInArea,
    OrderOptions, Read, RefundInput,
};
use boxoffice_api::wire::{Named, Text, money};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{EventId, OrderId, TicketId};
use boxoffice_ledger::model::bundles::Places;
use boxoffice_ledger::model::tickets::TicketState;
use boxoffice_ledger::outcome::{Rejection, StateReason};
use boxoffice_ledger::seats::{EventSale, RefundRequest};

use super::refund_target::RefundTarget;
use super::seat_change::seat_change_actor;
use crate::service::Service;
use crate::service::base::reads::some;
use crate::service::views::records::FoundOrder;

impl Service {
    pub(super) async fn options_of(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
        input: RefundInput,
    ) -> BackendResult<Read<OrderOptions>> {
        let tickets = &input.tickets;
        let found = self.order_to_change(cx, caller, order, tickets).await?;
        let FoundOrder { event, currency, order: known } = found.clone();
        let target = match self.refund_target(cx, caller, found, &input).await {
            // A seller can change the seats of an online order, but not refund it.
            Err(Failure::Forbidden(_)) => None,
            other => Some(other?),
        };
        let bundle = target.as_ref().and_then(|target| self.bundle_terms(target.found.event));
        let step = self.payable_totals(currency).total_step;
        let buyer = self.acting_for(cx, caller, known.user).await?;
        let own = RefundRequest::of_buyer(buyer.user, tickets, self.refunds_until(event), step);

        let now = self.times(self.event_group(event));
        let level = self.cluster_level().max(FeatureLevel::OLDEST_SERVED);
        let exchanges_until = self.exchanges_until(event);
        let changes_until = self.seat_changes_until(event);
        let actor = seat_change_actor(caller, buyer, &known);
        let options = |sale: &EventSale| {
            let quote = target.as_ref().map(|RefundTarget { found, actor, tickets, dates }| {
                let wanted = RefundRequest {
                    order: found.order.id,
                    actor: *actor,
                    tickets,
                    dates: dates.as_deref(),
                    ..own
                };
                match bundle.as_deref().filter(|_| found.event != event) {
                    Some(terms) => wanted.quote_return(&found.order, terms, currency),
                    None => sale.quote_refund(&wanted, level, now),
                }
            });
            let accepted = quote.as_ref().and_then(|quote| quote.as_ref().ok());
            let refund = accepted.map(|quote| quote.amount);
            let returned =
                accepted.and_then(|quote| quote.returned.as_deref()).zip(bundle.as_deref());
            let is_too_old = refund > Some(0)
                && target
                    .as_ref()
                    .is_some_and(|to| to.found.order.is_past_refund_period(now.clock));
            let exchange = sale.quote_exchange(&own, exchanges_until, now);
            let change = sale.check_seats_can_change(tickets, actor, changes_until, now);
            let is_free = |id: &TicketId| {
                sale.ticket_state(*id, now.at) == Some(TicketState::Issued)
                    && sale.check_transferable(*id, now).is_ok()
            };
            OrderOptions {
                refund: refund.map(|amount| money(amount, currency)),
                returned_dates: returned
                    .map(|(parts, terms)| terms.dates_in(parts.dates()).map(Text).collect()),
                refund_refusal: quote.as_ref().and_then(reason),
                refund_warning: is_too_old.then_some(Named(StateReason::PaymentTooOld)),
                transferable: [caller, buyer]
                    .iter()
                    .any(|one| sale.is_holder(one.user, &known, tickets))
                    && tickets.iter().all(is_free),
                exchangeable: exchange.is_ok(),
                exchange: exchange.as_ref().ok().map(|old| ExchangeQuote {
                    worth: money(old.worth, currency),
                    fee: money(old.fee, currency),
                    refund: money(old.quoted_refund(), currency),
                }),
                exchange_refusal: reason(&exchange),
                seats_changeable: change.is_ok(),
                seat_change_refusal: reason(&change),
                allocation: None,
            }
        };

        let seats = self.seats(event)?;
        let read = self.read(cx, seats, |ledger| ledger.event(event).map(options)).await?;
        let Some(mut read) = some(read) else {
            let archived = self.frozen_sale(cx, event).await?;
            return Ok(
                archived.map(|sale| OrderOptions { seats_changeable: false, ..options(&sale) })
            );
        };
        if read.value.seats_changeable {
            let free =
                seats.read().event(event).and_then(|sale| sale.free_in_allocation_of(tickets));
            read.value.allocation = free.and_then(|free| self.with_seat_labels(event, &free));
        }
        Ok(read)
    }

    fn with_seat_labels(&self, event: EventId, free: &Places) -> Option<FreeInAllocation> {
        let catalog = self.replicas.catalog.read();
        let plan = catalog.plan(catalog.event(event)?.plan)?;
        let areas = free.areas.iter().filter(|(_, quantity)| *quantity > 0);
        Some(FreeInAllocation {
            seats: free.seats.iter().filter_map(|&seat| Some(plan.parts(seat)?.label())).collect(),
            areas: areas.map(|&(area, quantity)| FreeInArea { area: area.0, quantity }).collect(),
        })
    }
}

fn reason<T>(result: &Result<T, Rejection>) -> Option<Named<StateReason>> {
    match result {
        Err(Rejection::StateRefused { reason, .. }) => Some(Named(*reason)),
        Err(Rejection::SaleNotOpen { .. }) => Some(Named(StateReason::ExchangesClosed)),
        _ => None,
    }
}
