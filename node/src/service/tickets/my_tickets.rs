//! A user's tickets and orders: from the user's group, and from the event groups as long as their
//! outboxes have not delivered them. An account also has those of the guests who have joined it.

use std::cmp::Reverse;

use boxoffice_api::backend::{
    BackendResult, Caller, Context, EventView, Failure, Freshness, Page, Read, TicketFilter,
    TicketFormat, TicketPage, TicketView, Tickets, When,
};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{Account, AccountLedger};
use boxoffice_ledger::command::{Delivery, OrderRecord};
use boxoffice_ledger::ids::{OrderId, TicketId, UserId};
use boxoffice_ledger::model::tickets::{TicketRecord, TicketState};
use boxoffice_ledger::outcome::StateReason;
use boxoffice_macros::async_trait;
use bytes::Bytes;
use futures::future::join_all;

use crate::service::Service;
use crate::service::base::context::with_half_the_time;
use crate::service::base::joined_guests::OfGuests;
use crate::service::base::pages::{bad_cursor, page_of};
use crate::service::base::reads::some;

#[async_trait]
impl Tickets for Service {
    async fn orders(
        &self,
        cx: Context,
        caller: Caller,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<OrderRecord>>> {
        let after =
            cursor.map(|text| OrderId::parse(text).map_err(|_invalid| bad_cursor())).transpose()?;
        let group = self.user_group(caller.user);
        let own = |ledger: &AccountLedger| {
            ledger.orders_of(caller.user, after).take(limit + 1).collect::<Vec<_>>()
        };
        let mut orders = self.read(cx, self.account_ledger(group)?, own).await?;
        if let Some(account) = self.account_with_guests(caller.user)? {
            orders.value.extend(self.orders_of_guests(cx, &account, after, limit + 1).await?);
            orders.value.sort_by_key(|order| Reverse(order.id));
        }
        Ok(orders.map(|orders| page_of(orders, limit, |order| order.id.to_string())))
    }

    /// Undelivered tickets are read from the event groups BEFORE the user's group is read. A ticket
    /// that is delivered in between is in the user's group by then, so none can be missed.
    async fn tickets(
        &self,
        cx: Context,
        caller: Caller,
        filter: TicketFilter,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<TicketPage>> {
        let after = cursor
            .map(|text| TicketId::parse(text).map_err(|_invalid| bad_cursor()))
            .transpose()?;
        let Undelivered { tickets: mut waiting, mut complete } = if after.is_none() {
            self.undelivered(cx, caller.user).await
        } else {
            Undelivered { tickets: Vec::new(), complete: true }
        };
        let group = self.user_group(caller.user);
        let (revision, age_ms) = self.fresh(cx, group).await?;
        waiting.retain(|ticket| self.fits(ticket, filter));
        let (mut delivered, mut waiting) = {
            let accounts = self.account_ledger(group)?.read();
            let delivered: Vec<TicketRecord> = accounts
                .tickets_of(caller.user, after)
                .filter(|ticket| self.fits(ticket, filter))
                .take(limit + 1)
                .collect();
            let waiting: Vec<TicketRecord> = waiting
                .into_iter()
                .filter(|ticket| {
                    accounts
                        .ticket(caller.user, ticket.id)
                        .is_none_or(|known| known.epoch < ticket.epoch)
                })
                .collect();
            (delivered, waiting)
        };
        if let Some(account) = self.account_with_guests(caller.user)? {
            let groups = self.counts.event_groups().filter(|_| after.is_none() && complete);
            let sent = Box::pin(self.undelivered_to_guests(cx, &account, groups.collect())).await;
            let arrived = self.tickets_of_guests(cx, &account, filter, after, limit + 1).await;
            complete &= sent.failure.is_none() && arrived.failure.is_none();
            delivered.extend(arrived.items);
            keep_newest(&mut delivered);
            let is_newer = |new: &TicketRecord| {
                delivered.iter().all(|known| known.id != new.id || known.epoch < new.epoch)
            };
            waiting.extend(
                sent.items.into_iter().filter(|new| self.fits(new, filter) && is_newer(new)),
            );
            keep_newest(&mut waiting);
        }
        let Page { items, next } = page_of(delivered, limit, |ticket| ticket.id.to_string());
        let newer: std::collections::BTreeSet<TicketId> =
            waiting.iter().map(|ticket| ticket.id).collect();
        let items = items.into_iter().filter(|ticket| !newer.contains(&ticket.id)).collect();
        // A group that did not respond just now is not waited for again.
        let cx = if complete { cx } else { Context { freshness: Freshness::Local, ..cx } };
        let ((waiting, first), (items, second)) = futures::future::join(
            self.try_ticket_views(cx, waiting, true),
            self.try_ticket_views(cx, items, false),
        )
        .await;
        let complete = complete && first.is_none() && second.is_none();
        let items =
            waiting.into_iter().chain(items).map(|view| self.for_holder(caller, view)).collect();
        let items = self.with_names(Context { freshness: Freshness::Local, ..cx }, items).await;
        Ok(Read { value: TicketPage { page: Page { items, next }, complete }, revision, age_ms })
    }

    async fn ticket(
        &self,
        cx: Context,
        caller: Caller,
        id: TicketId,
    ) -> BackendResult<Read<TicketView>> {
        let mut read = match self.find_own_ticket(cx, caller, id).await {
            Err(Failure::NotFound(_)) => Box::pin(self.find_guests_ticket(cx, caller, id)).await?,
            found => found?,
        };
        let view = &mut read.value;
        if view.state == TicketState::Past {
            let past = self
                .ask_event(cx, view.ticket.event)
                .past_ticket_state(view.ticket.event, id)
                .await?
                .value;
            view.state = match past {
                Some(state) => state,
                // The event has just come back.
                None => self.ticket_view(cx, view.ticket.clone(), false).await?.state,
            };
        }
        Ok(read.map(|view| self.for_holder(caller, view)))
    }

    async fn outdated_codes(&self, cx: Context, codes: &[String]) -> BackendResult<Vec<TicketId>> {
        let passes = Vec::from_iter(codes.iter().filter_map(|code| self.keyring.verify(code)));
        let mut outdated = Vec::new();
        for pass in passes {
            let found = self.ask_event(cx, pass.event).ticket(pass.event, pass.ticket).await?.value;
            let is_outdated =
                found.is_some_and(|it| it.ticket.void || it.ticket.epoch > pass.epoch);
            outdated.extend(is_outdated.then_some(pass.ticket));
        }
        Ok(outdated)
    }

    async fn draw_ticket(
        &self,
        cx: Context,
        caller: Caller,
        id: TicketId,
        drawing: TicketFormat,
    ) -> BackendResult<Read<Bytes>> {
        let Read { value: view, revision, age_ms } = self.ticket(cx, caller, id).await?;
        if view.code.is_none() {
            let is_bundle = |view: &EventView| view.event.bundle().is_some();
            let refusal = match view.state {
                TicketState::Offered => StateReason::Offered.refusal(
                    "the ticket is offered to someone else: withdraw the offer to get a new code",
                ),
                TicketState::Transferred => {
                    StateReason::Transferred.refusal("the ticket now belongs to someone else")
                }
                TicketState::Issued if view.event.as_ref().is_some_and(is_bundle) => {
                    StateReason::BundleTicket
                        .refusal("a bundle has no code: use the tickets of its dates")
                }
                _ => StateReason::Void.refusal("the ticket is void"),
            };
            return Err(Failure::Rejected(refusal, revision));
        }
        if drawing == TicketFormat::Wallet && !view.has_wallet_file {
            return Err(Failure::NotFound("wallet file"));
        }

        let accounts = self.account_ledger(self.user_group(caller.user))?;
        let language = accounts.read().user(caller.user).and_then(|account| account.language);
        let texts = self.languages.of(language);
        Ok(Read { value: self.draw(cx, texts, vec![view], drawing).await?, revision, age_ms })
    }

    async fn own_order_tickets(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
    ) -> BackendResult<Vec<TicketView>> {
        let found = self.find_order(cx, order, Some(caller.user)).await?;
        let own = found.ok_or(Failure::NotFound("order"))?.value;
        if self.acting_for(cx, caller, own.order.user).await?.user != own.order.user {
            return Err(Failure::NotFound("order"));
        }
        self.printable_tickets(cx, own.event, &own.order).await
    }

    async fn draw_own_pdf(
        &self,
        cx: Context,
        caller: Caller,
        tickets: Vec<TicketView>,
    ) -> BackendResult<Bytes> {
        let cx = Context { freshness: Freshness::Local, ..cx };
        let account = self.ask_user(cx, caller.user).account(caller.user).await?.value.account;
        let texts = self.languages.of(account.and_then(|account| account.language));
        self.draw(cx, texts, tickets, TicketFormat::Pdf).await
    }
}

/// Tickets that are on their way to an account.
pub struct Undelivered {
    pub tickets: Vec<TicketRecord>,
    /// Whether every event group could be read.
    pub complete: bool,
}

impl Service {
    /// Adds what only the holder may see. Runs in the caller's shard.
    fn for_holder(&self, caller: Caller, view: TicketView) -> TicketView {
        let accounts = self.account_ledger(self.user_group(caller.user));
        // Guests accept no transfers, so they have bought all their tickets.
        let is_bought = view.ticket.user != caller.user
            || accounts.is_ok_and(|accounts| accounts.read().has_bought(&view.ticket));
        let shows_bundle_order = is_bought && view.ticket.bundle.is_some();
        self.with_code(TicketView { shows_bundle_order, is_received: !is_bought, ..view })
    }

    /// An account of this shard, if guests may have joined it.
    fn account_with_guests(&self, user: UserId) -> BackendResult<Option<Account>> {
        let accounts = self.account_ledger(self.user_group(user))?.read();
        Ok(accounts.user(user).filter(|account| account.proof.is_some()).cloned())
    }

    /// The tickets for an account's guests in the outboxes of these event groups.
    async fn undelivered_to_guests(
        &self,
        cx: Context,
        account: &Account,
        groups: Vec<GroupId>,
    ) -> OfGuests<TicketRecord> {
        let cx = with_half_the_time(cx);
        let of_guests = self.guest_groups(account).into_iter().filter(|_| !groups.is_empty());
        let ask = |group| self.ask(with_half_the_time(cx), group).joined_ids(account.id);
        let guests = OfGuests::from_reads(join_all(of_guests.map(ask)).await);
        let groups = groups.into_iter().filter(|_| !guests.items.is_empty());
        let ask = |group| self.ask(cx, group).undelivered_tickets(guests.items.clone());
        let sent = OfGuests::from_reads(join_all(groups.map(ask)).await);
        OfGuests { failure: guests.failure.or(sent.failure), ..sent }
    }

    /// Like [`Service::find_own_ticket`], which has brought the caller's group up to date.
    async fn find_guests_ticket(
        &self,
        cx: Context,
        caller: Caller,
        id: TicketId,
    ) -> BackendResult<Read<TicketView>> {
        let account = self.account_with_guests(caller.user)?.ok_or(Failure::NotFound("ticket"))?;
        let issuing = self.counts.of_event_slot(id.slot().number());
        let sent = self.undelivered_to_guests(cx, &account, vec![issuing]).await;
        let next = id.0.checked_add(1).map(TicketId);
        let arrived = self.tickets_of_guests(cx, &account, TicketFilter::default(), next, 1).await;
        let known = newest_of(id, arrived.items);
        let is_newer = |new: &TicketRecord| known.as_ref().is_none_or(|old| old.epoch < new.epoch);
        let newer = newest_of(id, sent.items).filter(is_newer);
        let pending = newer.is_some();
        let Some(ticket) = newer.or(known) else {
            return Err(arrived.failure.or(sent.failure).unwrap_or(Failure::NotFound("ticket")));
        };
        let view = self.ticket_view(cx, ticket, pending).await?;
        let local = Context { freshness: Freshness::Local, ..cx };
        Ok(self.ask_user(local, caller.user).position().await?.map(|()| view))
    }

    pub fn fits(&self, ticket: &TicketRecord, filter: TicketFilter) -> bool {
        if filter.event.is_some_and(|event| event != ticket.event) {
            return false;
        }
        let Some(when) = filter.when else { return true };
        let catalog = self.replicas.catalog.read();
        let Some(event) = catalog.event(ticket.event) else { return when == When::Upcoming };
        event.is_past(self.clock()) == (when == When::Past)
    }

    /// Reads a ticket from its event's group when the user's group does not have it yet.
    async fn find_own_ticket(
        &self,
        cx: Context,
        caller: Caller,
        id: TicketId,
    ) -> BackendResult<Read<TicketView>> {
        let group = self.user_group(caller.user);
        let accounts = self.account_ledger(group)?;
        let issuing = self.counts.of_event_slot(id.slot().number());
        let waiting = self
            .undelivered_in(cx, issuing, caller.user)
            .await
            .map(|waiting| waiting.map(|tickets| newest_of(id, tickets)));
        let waiting = match waiting {
            Err(failure) if cx.freshness.is_linearizable() => return Err(failure),
            waiting => waiting,
        };
        let (Read { value: ticket, revision, age_ms }, pending) =
            match self.find(cx, accounts, |ledger| ledger.ticket(caller.user, id)).await? {
                Some(known) => match waiting
                    .ok()
                    .and_then(|waiting| waiting.value)
                    .filter(|ticket| ticket.epoch > known.value.epoch)
                {
                    Some(newer) => (known.map(|_| newer), true),
                    None => (known, false),
                },
                // An outbox that could not be read may have the ticket.
                None => (some(waiting?).ok_or(Failure::NotFound("ticket"))?, true),
            };
        Ok(Read { value: self.ticket_view(cx, ticket, pending).await?, revision, age_ms })
    }

    /// The user's tickets in the outboxes of all event groups, newest first.
    pub async fn undelivered(&self, cx: Context, user: UserId) -> Undelivered {
        let asked =
            join_all(self.counts.event_groups().map(|group| self.undelivered_in(cx, group, user)))
                .await;
        let complete = asked.iter().all(Result::is_ok);
        let mut tickets: Vec<TicketRecord> =
            asked.into_iter().flatten().flat_map(|read| read.value).collect();
        keep_newest(&mut tickets);
        Undelivered { tickets, complete }
    }

    async fn undelivered_in(
        &self,
        cx: Context,
        group: GroupId,
        user: UserId,
    ) -> BackendResult<Read<Vec<TicketRecord>>> {
        let ticket = |delivery| match delivery {
            Delivery::Ticket(ticket) => Some(ticket),
            Delivery::Order(_)
            | Delivery::SeatsHeld { .. }
            | Delivery::Incident { .. }
            | Delivery::WaitlistEnded { .. }
            | Delivery::Renewal { .. }
            | Delivery::RenewalChanged { .. }
            | Delivery::Shortage { .. }
            | Delivery::ExchangeRefused { .. } => None,
        };
        Ok(self
            .ask(with_half_the_time(cx), group)
            .undelivered(user)
            .await?
            .map(|records| records.into_iter().filter_map(ticket).collect()))
    }

    /// The owner's group knows no scans, and may lack a transfer. So a linearizable read fails if
    /// the event's group does not respond.
    pub(super) async fn ticket_view(
        &self,
        cx: Context,
        ticket: TicketRecord,
        pending: bool,
    ) -> BackendResult<TicketView> {
        match self.try_ticket_views(cx, vec![ticket], pending).await {
            (_, Some(failure)) if cx.freshness.is_linearizable() => Err(failure),
            (views, _) => self.with_names(cx, views).await.pop().ok_or(Failure::NotFound("ticket")),
        }
    }
}

/// Sorts tickets, newest first, and keeps the newest version of each. An account may have received
/// a ticket from its own guest.
fn keep_newest(tickets: &mut Vec<TicketRecord>) {
    tickets.sort_by_key(|ticket| Reverse((ticket.id, ticket.epoch, !ticket.moved)));
    tickets.dedup_by_key(|ticket| ticket.id);
}

/// The newest version of a ticket in a list.
fn newest_of(id: TicketId, waiting: Vec<TicketRecord>) -> Option<TicketRecord> {
    waiting.into_iter().filter(|ticket| ticket.id == id).max_by_key(|ticket| ticket.epoch)
}
