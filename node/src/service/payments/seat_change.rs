//! Changes of seats: one entry in the event's group, on the terms of exchange.

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, OrderView, Orders, SeatChangeInput, SeatChanges,
    WriteContext, Written,
};
use boxoffice_ledger::command::{Event, Role, SeatCommand};
use boxoffice_ledger::ids::{EventId, OrderId, TicketId};
use boxoffice_ledger::model::orders::{Actor, Order};
use boxoffice_ledger::model::tickets::{SeatChange, TicketAction};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::writes::{audited, unconfirmed};

#[async_trait]
impl SeatChanges for Service {
    async fn event_of_order(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
        tickets: Vec<TicketId>,
    ) -> BackendResult<EventId> {
        Ok(self.order_to_change(linearizable(cx), caller, order, &tickets).await?.event)
    }

    async fn change_seats(
        &self,
        write: WriteContext,
        order: OrderId,
        input: SeatChangeInput,
    ) -> BackendResult<Written<OrderView>> {
        let WriteContext { cx, caller, request } = write;
        let SeatChangeInput { tickets, seats, areas, block } = input;
        self.check_open()?;
        let found = self.order_to_change(cx, caller, order, &tickets).await?;
        let event = found.event;
        let group = self.event_group(event);
        if self.replicas.accepted.is_pausing(group, event) {
            return Err(Failure::Restoring);
        }

        let buyer = self.acting_for(cx, caller, found.order.user).await?;
        let actor = seat_change_actor(caller, buyer, &found.order);
        if block && !matches!(actor, Actor::Staff(_)) {
            return Err(Failure::Forbidden("Only staff can block seats."));
        }
        if let Actor::User(user) = actor {
            self.take_over(cx, caller, user).await?;
        }
        let block = block.then_some(true);
        let until = self.seat_changes_until(event);
        let action =
            TicketAction::ChangeSeats(SeatChange { tickets, seats, areas, actor, until, block });
        let mut command = SeatCommand::Ticket { request, event, action };
        if let Actor::Staff(_) = actor {
            command = SeatCommand::Audited(audited(cx, caller, command));
        }
        let applied = self.write::<SeatLedger>(cx, group, &command).await?;
        applied.check()?;

        // This node may not have applied the write yet.
        let changed = Orders::order(self, linearizable(cx), caller, order).await;
        Ok(applied.written(changed.map_err(unconfirmed)?.value))
    }
}

impl Service {
    /// The buyers' deadline: that of exchanges, or the end of the sale if it is earlier.
    pub(super) fn seat_changes_until(&self, event: EventId) -> Timestamp {
        let sales_end = self.replicas.catalog.read().event(event).map(Event::sales_end);
        self.exchanges_until(event).min(sales_end.unwrap_or_default())
    }
}

/// Sellers are staff, except for an order that they have bought themselves. `buyer` is the result
/// of [`Service::acting_for`].
pub(super) fn seat_change_actor(caller: Caller, buyer: Caller, order: &Order) -> Actor {
    let least = if order.user == buyer.user { Role::Coordinator } else { Role::Seller };
    if caller.role >= least { Actor::Staff(caller.user) } else { Actor::User(buyer.user) }
}
