//! The orders, tickets and takings of an event, for its staff. There is no index, and event groups
//! have no names: each request scans a frozen copy of the sale on a blocking thread, and gets names
//! from the user groups.

mod house_export;
mod matcher;
mod order_search;
pub mod report;
mod shares;

use std::cmp::Reverse;
use std::sync::Arc;

use boxoffice_api::backend::{
    BackendResult, Caller, Context, EventView, Failure, Found, Freshness, MonthJournal,
    MonthTakings, OrderMatch, OrderSearch, Page, People, Read, RecordQuery, Records, Report,
    ShareQuote, TicketFormat, TicketView, WriteContext, Written,
};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{AccountCommand, CatalogCommand, ImportCommand, Role};
use boxoffice_ledger::ids::{EventId, OrderId, TicketId, UserId};
use boxoffice_ledger::model::orders::{Order, order_of};
use boxoffice_ledger::model::tickets::TicketState;
use boxoffice_ledger::outcome::StateReason;
use boxoffice_ledger::seats::{EventSale, WaitlistView};
use boxoffice_ledger::states::OrderState;
use boxoffice_macros::async_trait;
use bytes::Bytes;
use futures::future::join_all;

use crate::new_id;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::context::with_half_the_time;
use crate::service::base::input::part_of;
use crate::service::base::writes::{audited, unconfirmed};
use matcher::Matcher;

/// Longer than an election takes.
const CATALOG_AGE_MS_MAX: u64 = 3_000;

#[async_trait]
impl Records for Service {
    async fn find_orders(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        query: RecordQuery<OrderId, OrderState>,
    ) -> BackendResult<Read<Found<OrderId>>> {
        let RecordQuery { text, state, after, limit } = query;
        let event = self.event_of_records(cx, caller, event).await?;
        self.find_records(cx, event, text, limit, move |sale, matcher| {
            let fits = |order: &Order| {
                after.is_none_or(|after| order.id < after)
                    && state.map_or(order.was_confirmed(), |state| is_in_state(order, state))
                    && matcher.is_none_or(|matcher| matcher.is_order(sale, order))
            };
            sale.first_orders(limit.saturating_add(1), |order| Reverse(order.id), fits)
                .iter()
                .map(|order| order.id)
                .collect()
        })
        .await
    }

    async fn search_orders(
        &self,
        cx: Context,
        search: OrderSearch,
        after: Option<OrderId>,
        limit: usize,
    ) -> BackendResult<Read<Page<OrderMatch>>> {
        self.orders_in_house(cx, search, after, limit).await
    }

    async fn find_tickets(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        query: RecordQuery<TicketId, TicketState>,
    ) -> BackendResult<Read<Found<TicketId>>> {
        let event = self.event_of_records(cx, caller, event).await?;
        self.tickets_of_event(cx, event, query).await
    }

    async fn sellers(&self, cx: Context, mut users: Vec<UserId>) -> BackendResult<People> {
        users.sort_unstable();
        users.dedup();
        let mut people = self.find_people(cx, users.clone()).await?;
        let cx = Context { freshness: Freshness::Local, ..with_half_the_time(cx) };
        let kept =
            join_all(users.iter().map(|&user| self.ask_user(cx, user).till_name(user))).await;
        for (user, kept) in users.into_iter().zip(kept) {
            let Some(kept) = kept.ok().and_then(|read| read.value) else { continue };
            let name = &mut people.entry(user).or_default().name;
            *name =
                if name.is_empty() || *name == kept { kept } else { format!("{name} ({kept})") };
        }
        Ok(people)
    }

    async fn find_ticket(
        &self,
        cx: Context,
        caller: Caller,
        ticket: TicketId,
    ) -> BackendResult<Read<Found<TicketId>>> {
        let order = self.find_order(cx, order_of(ticket).0, None).await?;
        let id = order.ok_or(Failure::NotFound("ticket"))?.value.event;
        let event = self.event_of_records(cx, caller, id).await?;
        let sale = self.frozen_sale(cx, id).await?;
        Ok(sale.map(|sale| Found {
            event,
            bundles: self.bundles_of_sale(&sale),
            sale,
            at: self.clock(),
            ids: vec![ticket],
            has_more: false,
        }))
    }

    async fn people(&self, cx: Context, users: Vec<UserId>) -> BackendResult<People> {
        self.find_people(cx, users).await
    }

    async fn report(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<(EventView, Report)>> {
        let view = self.event_of_records(cx, caller, event).await?;
        let Read { value: sale, revision, age_ms } = self.frozen_sale(cx, event).await?;
        let value = self.scan_sale(cx, move || (view.clone(), report::of(&sale, &view))).await?;
        Ok(Read { value, revision, age_ms })
    }

    async fn takings(&self, cx: Context, month: u32) -> BackendResult<Read<MonthTakings>> {
        self.takings_of_month(cx, month).await
    }

    async fn journal(&self, cx: Context, month: u32) -> BackendResult<Read<MonthJournal>> {
        self.journal_of_month(cx, month).await
    }

    async fn shares(
        &self,
        cx: Context,
        caller: Caller,
        date: EventId,
    ) -> BackendResult<Read<Vec<ShareQuote>>> {
        self.event_of_records(cx, caller, date).await?;
        self.shares_of_date(cx, date).await
    }

    async fn waiting_buyers(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<Vec<(UserId, WaitlistView)>>> {
        self.event_to_manage(cx, caller, event).await?;
        let Read { value: sale, revision, age_ms } = self.frozen_sale(cx, event).await?;
        let now = self.times(self.event_group(event));
        Ok(Read { value: self.scan_sale(cx, move || sale.waitlist(now)).await?, revision, age_ms })
    }

    async fn record_export(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        what: &str,
    ) -> BackendResult<()> {
        check_role(caller, Role::Coordinator)?;
        let request = new_id::request(b"export", new_id::entropy(), &[]);
        self.audit_export(WriteContext { cx, caller, request }, Some(event), what).await.map(drop)
    }

    async fn print_order(
        &self,
        write: WriteContext,
        order: OrderId,
    ) -> BackendResult<Vec<TicketView>> {
        let cx = Context { freshness: Freshness::Linearizable, ..write.cx };
        let found =
            self.find_order(cx, order, None).await?.ok_or(Failure::NotFound("order"))?.value;
        self.audit_or_log(write, found.event, &format!("printed {order}")).await?;
        self.printable_tickets(cx, found.event, &found.order).await
    }

    async fn draw_pdf(&self, cx: Context, tickets: Vec<TicketView>) -> BackendResult<Bytes> {
        self.draw(cx, self.languages.house(), tickets, TicketFormat::Pdf).await
    }

    /// The e-mail is queued before the audit entry is written, so that a retry queues it if that
    /// failed.
    async fn resend_order(
        &self,
        write: WriteContext,
        order: OrderId,
    ) -> BackendResult<Written<()>> {
        let cx = Context { freshness: Freshness::Linearizable, ..write.cx };
        let found =
            self.find_order(cx, order, None).await?.ok_or(Failure::NotFound("order"))?.value;
        let user = found.order.user;
        let (revision, _) = self.barrier(cx, CATALOG).await?;
        let wrong =
            |reason: StateReason, detail| Failure::Rejected(reason.refusal(detail), revision);
        if self.account_now(cx, user).await?.is_none_or(|account| account.email.is_empty()) {
            return Err(wrong(
                StateReason::NoEmail,
                "the buyer has no e-mail address: print the tickets instead",
            ));
        }
        if !found.order.has_valid_ticket() {
            return Err(wrong(StateReason::Void, "the order has no valid ticket"));
        }
        if self.replicas.catalog.read().first_reply(write.request).is_none() {
            let command = if found.order.import.is_some() {
                let (request, event) = (part_of(write, "mail").request, found.event);
                AccountCommand::Import(ImportCommand::Mail {
                    request,
                    event,
                    orders: vec![(user, order)],
                })
            } else {
                AccountCommand::MailTickets { user, order: Some(order) }
            };
            self.write_account(cx, user, &command).await?;
        }
        self.audit_export(write, Some(found.event), &format!("mailed {order} again"))
            .await
            .map_err(unconfirmed)
    }
}

impl Service {
    /// Whether this node is out of touch with the catalog's quorum. A shard that is down can take
    /// that with it, while others go on selling.
    fn is_catalog_stale(&self) -> bool {
        self.groups.get(&CATALOG).is_none_or(|catalog| catalog.age_ms() > CATALOG_AGE_MS_MAX)
    }

    async fn event_of_records(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<EventView> {
        Ok(self.visible_event(self.for_catalog(cx), Some(caller), event).await?.value)
    }

    /// Reads this node's copy of the catalog if nothing fresher can be had.
    fn for_catalog(&self, cx: Context) -> Context {
        if self.is_catalog_stale() { Context { freshness: Freshness::Local, ..cx } } else { cx }
    }

    /// Finds tickets. The caller has checked who asks.
    pub async fn tickets_of_event(
        &self,
        cx: Context,
        event: EventView,
        query: RecordQuery<TicketId, TicketState>,
    ) -> BackendResult<Read<Found<TicketId>>> {
        let RecordQuery { text, state, after, limit } = query;
        let now = self.clock();
        self.find_records(cx, event, text, limit, move |sale, matcher| {
            let fits = |order: &Order, id: TicketId| {
                after.is_none_or(|after| id > after)
                    && (state.is_none() || sale.ticket_state(id, now) == state)
                    && matcher.is_none_or(|matcher| matcher.is_ticket(sale, order, id))
            };
            let most = limit.saturating_add(1);
            let first = after.map(|after| order_of(after).0);
            let has_any = |order: &Order| {
                Some(order.id) >= first && order.tickets().any(|(id, _)| fits(order, id))
            };
            let orders = sale.first_orders(most, |order| order.id, has_any).into_iter();
            orders
                .flat_map(|order| {
                    order
                        .tickets()
                        .map(|(id, _)| id)
                        .filter(|id| fits(order, *id))
                        .collect::<Vec<_>>()
                })
                .take(most)
                .collect()
        })
        .await
    }

    /// `select` returns up to `limit + 1` ids.
    async fn find_records<I: Send + 'static>(
        &self,
        cx: Context,
        event: EventView,
        text: Option<String>,
        limit: usize,
        select: impl FnOnce(&EventSale, Option<&Matcher>) -> Vec<I> + Send + 'static,
    ) -> BackendResult<Read<Found<I>>> {
        let Read { value: sale, revision, age_ms } = self.frozen_sale(cx, event.event.id).await?;
        let people = match &text {
            Some(_) => {
                let sale = Arc::clone(&sale);
                self.find_people(cx, self.scan_sale(cx, move || matcher::users_of(&sale)).await?)
                    .await?
            }
            None => People::new(),
        };
        let found = Found {
            event,
            sale: Arc::clone(&sale),
            bundles: self.bundles_of_sale(&sale),
            at: self.clock(),
            ids: Vec::new(),
            has_more: false,
        };
        let mut orders = Vec::new();
        if text.is_some() && found.asks_names() {
            let sale = Arc::clone(&sale);
            let ids = move || Vec::from_iter(sale.orders().map(|order| order.id));
            orders = self.scan_sale(cx, ids).await?;
        }
        let event = Arc::clone(&found.event.event);
        let answers = self.find_answers(cx, event, Arc::clone(&sale), orders).await;

        let find = move || {
            let mut ids = select(
                &sale,
                text.map(|text| Matcher::new(&text, &sale, people, &answers)).as_ref(),
            );
            let has_more = ids.len() > limit;
            ids.truncate(limit);
            Found { ids, has_more, ..found }
        };
        Ok(Read { value: self.scan_sale(cx, find).await?, revision, age_ms })
    }

    /// Records that the caller reads the door list. Gates read it again and again, so there is one
    /// entry per reader and hour.
    pub async fn audit_door_list(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<()> {
        let hour = self.clock().as_millis() / 3_600_000;
        let request = new_id::request(
            b"door list",
            event.0,
            &[caller.user.0.to_le_bytes(), u128::from(hour).to_le_bytes()].concat(),
        );
        if self.replicas.catalog.read().first_reply(request).is_some() {
            return Ok(());
        }
        self.audit_or_log(WriteContext { cx, caller, request }, event, "door list").await
    }

    /// Doors and tills cannot wait for the catalog's quorum. Without it, the node's log stands in
    /// for the audit trail.
    async fn audit_or_log(
        &self,
        write: WriteContext,
        event: EventId,
        what: &str,
    ) -> BackendResult<()> {
        match self.audit_export(write, Some(event), what).await {
            Err(Failure::NoQuorum(_)) if self.is_catalog_stale() => {
                tracing::warn!(
                    user = %write.caller.user,
                    %event,
                    what,
                    "export without an audit entry"
                );
                Ok(())
            }
            audited => audited.map(drop),
        }
    }

    /// Without an event, the export is of the whole house.
    async fn audit_export(
        &self,
        write: WriteContext,
        event: Option<EventId>,
        what: &str,
    ) -> BackendResult<Written<()>> {
        let WriteContext { cx, caller, request } = write;
        let command = CatalogCommand::Audited(audited(
            cx,
            caller,
            CatalogCommand::Exported { request, event, what: what.into() },
        ));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        applied.check()?;
        Ok(applied.written(()))
    }
}

/// An order stays `ChargedBack` after its dispute, even if that leaves a debt.
fn is_in_state(order: &Order, state: OrderState) -> bool {
    order.state == state || (state == OrderState::RefundOwed && order.owed() > 0)
}
