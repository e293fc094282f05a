//! A user's tickets and orders: from the user's group, and from the event groups as long as their outboxes have not delivered them.

use async_trait::async_trait;
use boxoffice_api::backend::{
    BackendResult, Caller, Catalog, Context, Drawing, EventView, Failure, Freshness, Page, Read, TicketFilter, TicketPage, TicketView,
    Tickets, When,
};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::command::{Delivery, OrderRecord};
use boxoffice_ledger::ids::{OrderId, TicketId, UserId};
use boxoffice_ledger::orders::order_of;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::tickets::{TicketRecord, TicketState};
use bytes::Bytes;

use super::Service;
use super::catalog::page_of;
use super::events::bad_cursor;
use crate::replica::Replica;
use crate::tickets::pass::Pass;
use crate::tickets::{Printed, pdf, svg};

#[async_trait]
impl Tickets for Service {
    async fn orders(&self, cx: Context, caller: Caller, limit: usize, cursor: Option<&str>) -> BackendResult<Read<Page<OrderRecord>>> {
        let after = cursor.map(|text| OrderId::parse(text).map_err(|_| bad_cursor())).transpose()?;
        let group = self.user_group(caller.user);
        let own = |ledger: &AccountLedger| ledger.orders_of(caller.user, after).take(limit + 1).collect::<Vec<_>>();
        let orders = self.read(cx, self.accounts(group)?, own).await?;
        Ok(orders.map(|orders| page_of(orders, limit, |order| order.id.to_string())))
    }

    /// Undelivered tickets are read from the event groups BEFORE the user's group is read. A ticket that is delivered in between is in the
    /// user's group by then, so none can be missed.
    async fn tickets(
        &self,
        cx: Context,
        caller: Caller,
        filter: TicketFilter,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<TicketPage>> {
        let after = cursor.map(|text| TicketId::parse(text).map_err(|_| bad_cursor())).transpose()?;
        let (mut waiting, complete) = if after.is_none() { self.undelivered(cx, caller.user).await } else { (Vec::new(), true) };
        let group = self.user_group(caller.user);
        let (revision, age_ms) = self.fresh(cx, group).await?;
        waiting.retain(|ticket| self.fits(ticket, filter));
        let (delivered, waiting) = {
            let accounts = self.accounts(group)?.read();
            let delivered = accounts.tickets_of(caller.user, after).filter(|ticket| self.fits(ticket, filter)).take(limit + 1).collect();
            let waiting: Vec<TicketRecord> = waiting
                .into_iter()
                .filter(|ticket| accounts.ticket(caller.user, ticket.id).is_none_or(|known| known.epoch < ticket.epoch))
                .collect();
            (delivered, waiting)
        };
        let Page { items, next } = page_of(delivered, limit, |ticket| ticket.id.to_string());
        let newer: std::collections::BTreeSet<TicketId> = waiting.iter().map(|ticket| ticket.id).collect();
        let items = items.into_iter().filter(|ticket| !newer.contains(&ticket.id)).map(|ticket| self.ticket_view(ticket, false));
        let items = waiting.into_iter().map(|ticket| self.ticket_view(ticket, true)).chain(items);
        let items = items.map(|view| self.with_code(view)).collect();
        Ok(Read { value: TicketPage { page: Page { items, next }, complete }, revision, age_ms })
    }

    async fn ticket(&self, cx: Context, caller: Caller, id: TicketId) -> BackendResult<Read<TicketView>> {
        let mut read = self.find_own_ticket(cx, caller, id).await?;
        let view = &mut read.value;
        if view.state == TicketState::Past {
            view.state = self.state_of_past(cx, &view.ticket).await?;
        }
        Ok(read.map(|view| self.with_code(view)))
    }

    async fn draw_ticket(&self, cx: Context, caller: Caller, id: TicketId, drawing: Drawing) -> BackendResult<Read<Bytes>> {
        let Read { value: view, revision, age_ms } = self.ticket(cx, caller, id).await?;
        let (Some(event), Some(code)) = (view.event, view.code) else {
            let detail = match view.state {
                TicketState::Offered => "the ticket is offered to someone else: withdraw the offer to get a new code",
                TicketState::Transferred => "the ticket now belongs to someone else",
                _ => "the ticket is void",
            };
            return Err(Failure::Rejected(Rejection::WrongState { detail: detail.into() }, revision));
        };
        if drawing == Drawing::Pdf && !view.has_pdf {
            let detail = "the ticket has letters that the fonts of the PDF lack: print it from the web page instead";
            return Err(Failure::Rejected(Rejection::WrongState { detail: detail.into() }, revision));
        }
        let plan = self.layout(cx, event.event.plan).await?;
        let drawn = tokio::task::spawn_blocking(move || {
            let printed = Printed { ticket: &view.ticket, event: &event.event, venue: &event.venue, plan: &plan, code: &code };
            match drawing {
                Drawing::Svg => svg::draw(&printed).map(String::into_bytes),
                Drawing::Pdf => pdf::draw(&printed),
            }
        });
        let drawn = drawn.await.ok().flatten().ok_or_else(|| {
            tracing::error!(ticket = %id, "failed to render a ticket");
            Failure::Overloaded(1000)
        })?;
        Ok(Read { value: drawn.into(), revision, age_ms })
    }
}

impl Service {
    fn fits(&self, ticket: &TicketRecord, filter: TicketFilter) -> bool {
        if filter.event.is_some_and(|event| event != ticket.event) {
            return false;
        }
        let Some(when) = filter.when else { return true };
        let catalog = self.catalog.read();
        let Some(event) = catalog.event(ticket.event) else { return when == When::Upcoming };
        let over = event.doors().1 <= self.clock();
        over == (when == When::Past)
    }

    /// Reads a ticket from its event's group when the user's group does not have it yet.
    async fn find_own_ticket(&self, cx: Context, caller: Caller, id: TicketId) -> BackendResult<Read<TicketView>> {
        let group = self.user_group(caller.user);
        let accounts = self.accounts(group)?;
        let issuing = self.counts.of_event_slot(id.slot().number());
        let waiting = self.undelivered_in(cx, issuing, caller.user).await;
        let found = self.find(cx, accounts, |ledger| ledger.ticket(caller.user, id)).await?;
        match (found, newest_of(id, waiting)) {
            (Some(Read { value: known, revision, age_ms }), waiting) => {
                let newer = waiting.ok().flatten().filter(|ticket| ticket.epoch > known.epoch);
                let pending = newer.is_some();
                Ok(Read { value: self.ticket_view(newer.unwrap_or(known), pending), revision, age_ms })
            }
            (None, waiting) => {
                let ticket = waiting?.ok_or(Failure::NotFound("ticket"))?;
                let (revision, age_ms) = self.fresh(Context { freshness: Freshness::Local, ..cx }, issuing).await?;
                Ok(Read { value: self.ticket_view(ticket, true), revision, age_ms })
            }
        }
    }

    /// The user's tickets in the outboxes of all event groups, newest first, and whether every group could be read.
    pub(super) async fn undelivered(&self, cx: Context, user: UserId) -> (Vec<TicketRecord>, bool) {
        let asked = futures::future::join_all(self.counts.event_groups().map(|group| self.undelivered_in(cx, group, user))).await;
        let complete = asked.iter().all(Result::is_ok);
        let mut tickets: Vec<TicketRecord> = asked.into_iter().flatten().flatten().collect();
        tickets.sort_by(|left, right| right.id.cmp(&left.id).then(right.epoch.cmp(&left.epoch)));
        tickets.dedup_by_key(|ticket| ticket.id);
        (tickets, complete)
    }

    async fn undelivered_in(&self, cx: Context, group: GroupId, user: UserId) -> BackendResult<Vec<TicketRecord>> {
        self.fresh(cx, group).await?;
        let ledger = self.events.get(&group).ok_or(Failure::NotFound("event"))?.read();
        let tickets = ledger.undelivered(user).into_iter().filter_map(|delivery| match delivery {
            Delivery::Ticket(ticket) => Some(ticket),
            Delivery::Order(_) | Delivery::SeatsHeld { .. } | Delivery::Incident { .. } | Delivery::WaitlistEnded { .. } => None,
        });
        Ok(tickets.collect())
    }

    /// A ticket with its event, and with its current state in the event's group, as far as this node knows.
    pub fn ticket_view(&self, ticket: TicketRecord, pending: bool) -> TicketView {
        let state = self.current_state(&ticket);
        TicketView { event: self.event_view(ticket.event), ticket, pending, state, code: None, has_pdf: false }
    }

    fn current_state(&self, ticket: &TicketRecord) -> TicketState {
        let now = self.clock();
        let state = ticket.state(now);
        let Some(ledger) = self.seats(ticket.event).ok().filter(|_| admits(state)).map(Replica::read) else { return state };
        match ledger.event(ticket.event) {
            Some(sale) if sale.ticket(ticket.id).is_some_and(|known| known.epoch == ticket.epoch) => {
                sale.ticket_state(ticket.id, now).unwrap_or(state)
            }
            None if ledger.stubs().archived(ticket.event).is_some() => TicketState::Past,
            _ => state,
        }
    }

    /// The state that a ticket had when its event was archived.
    async fn state_of_past(&self, cx: Context, ticket: &TicketRecord) -> BackendResult<TicketState> {
        let stub = self.seats(ticket.event)?.read().stubs().archived(ticket.event).cloned();
        let (order, ordinal) = order_of(ticket.id);
        let found = self.past_order(cx, order, stub.as_slice()).await?;
        // Without a stub, the event has just come back.
        Ok(found.and_then(|(_, past)| past.tickets.get(usize::from(ordinal)).copied()).unwrap_or_else(|| self.current_state(ticket)))
    }

    /// Adds the code, if the ticket admits. Only its owner may see the result.
    pub(super) fn with_code(&self, mut view: TicketView) -> TicketView {
        if let Some(EventView { event, venue, .. }) = view.event.as_ref().filter(|_| admits(view.state)) {
            view.code = Some(self.keyring.sign(&Pass::of(&view.ticket, event.doors())));
            view.has_pdf = pdf::can_print(&view.ticket, event, venue);
        }
        view
    }
}

/// The newest version of a ticket in an outbox. An outbox that could not be read may have the ticket, so its error is returned instead of
/// `None`.
fn newest_of(id: TicketId, waiting: BackendResult<Vec<TicketRecord>>) -> BackendResult<Option<TicketRecord>> {
    Ok(waiting?.into_iter().filter(|ticket| ticket.id == id).max_by_key(|ticket| ticket.epoch))
}

fn admits(state: TicketState) -> bool {
    matches!(state, TicketState::Issued | TicketState::CheckedIn | TicketState::CheckedOut)
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::ids::Slot;

    use super::*;

    #[test]
    fn an_outbox_that_cannot_be_read_may_have_the_ticket() {
        let id = TicketId::of_order(OrderId::for_tickets(1, Slot::new(7), 0), 1);
        assert!(matches!(newest_of(id, Ok(Vec::new())), Ok(None)), "a quorum knows of none");
        assert!(matches!(newest_of(id, Err(Failure::NoQuorum(1_000))), Err(Failure::NoQuorum(_))), "nobody says that there is none");
    }
}
