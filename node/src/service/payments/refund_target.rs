//! Decides in which order a refund is made, and by whom. A date's order from a bundle has no money,
//! so staff's refund of it is the return of that date in the order of the bundle.

use boxoffice_api::backend::{BackendResult, Caller, Context, Failure, RefundInput};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, TicketId};
use boxoffice_ledger::model::orders::{Actor, Order, order_of};

use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::context::linearizable;
use crate::service::base::input::invalid;
use crate::service::views::records::FoundOrder;

/// The fields of a refund's command that may differ from those of its request.
pub(super) struct RefundTarget {
    pub found: FoundOrder,
    pub actor: Actor,
    pub tickets: Vec<TicketId>,
    /// Set if the refund is a return.
    pub dates: Option<Vec<EventId>>,
}

impl Service {
    /// `named` is the order in the request.
    ///
    /// # Errors
    /// If the caller's role is too low, or the request does not fit a date's order.
    pub(super) async fn refund_target(
        &self,
        cx: Context,
        caller: Caller,
        named: FoundOrder,
        input: &RefundInput,
    ) -> BackendResult<RefundTarget> {
        let RefundInput { tickets, dates, .. } = input.clone();
        let buyer = self.acting_for(cx, caller, named.order.user).await?;
        if self.is_asking_as_buyer(buyer, &named, input) {
            return Ok(RefundTarget {
                found: named,
                actor: Actor::User(buyer.user),
                tickets,
                dates,
            });
        }
        let actor = Actor::Staff(caller.user);
        let closes_debt = input.paid_elsewhere || input.write_off;
        let is_goodwill = input.amount.is_some() && tickets.is_empty() && dates.is_none();
        let Some(origin) = named.order.bundle.as_deref().filter(|_| !closes_debt) else {
            check_staff(caller, &named.order, input)?;
            let is_default = dates.is_none() && !is_goodwill && !closes_debt;
            let dates = if is_default { self.coming_dates(cx, named.event).await? } else { dates };
            return Ok(RefundTarget { found: named, actor, tickets, dates });
        };

        check_role(caller, Role::Seller)?;
        if input.block {
            let detail =
                "is not possible for tickets from a bundle: block the seat once it is on sale";
            return Err(invalid("/block", "conflict", detail));
        }
        if dates.is_some() {
            return Err(invalid("/dates", "conflict", "name them in the order of the bundle"));
        }
        let found = self
            .ask_event(linearizable(cx), origin.event)
            .order(origin.event, origin.order)
            .await?;
        let found = found.value.ok_or(Failure::NotFound("order"))?;
        let found =
            FoundOrder { event: origin.event, currency: found.currency, order: found.order };
        check_staff(caller, &found.order, input)?;
        let in_bundle = |ticket| TicketId::of_order(origin.order, order_of(ticket).1);
        let tickets = tickets.into_iter().map(in_bundle).collect();
        Ok(RefundTarget { found, actor, tickets, dates: (!is_goodwill).then(|| vec![named.event]) })
    }

    /// Coordinators are staff even for their own orders.
    fn is_asking_as_buyer(&self, caller: Caller, found: &FoundOrder, input: &RefundInput) -> bool {
        let needs_staff = input.write_off
            || input.block
            || input.amount.is_some()
            || input.paid_elsewhere
            || input.dates.is_some();
        let is_coordinators_order =
            found.order.user == caller.user && caller.role >= Role::Coordinator;
        self.is_buyer_or_holder(caller, found, &input.tickets)
            && !needs_staff
            && !is_coordinators_order
    }
}

/// Sellers refund only sales of the counter.
fn check_staff(caller: Caller, order: &Order, input: &RefundInput) -> BackendResult<()> {
    let is_at_counter = order.is_sold_at_counter() && !input.block && !input.write_off;
    check_role(caller, if is_at_counter { Role::Seller } else { Role::Coordinator })
}
