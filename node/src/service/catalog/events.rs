//! Events: listing, creating, changing, publishing, and control of their sales.

use std::sync::Arc;
use std::time::Instant;

use boxoffice_api::backend::{
    BackendResult, Caller, Catalog, Context, Entries, EventFilter, EventInput, EventView, Events,
    Failure, ManagedEvent, Page, Read, Recipients, SavedEvent, UnreachableBuyer, When,
    WriteContext, Written,
};
use boxoffice_api::wire::Text;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{
    BlockAction, CatalogCommand, Event, EventStatus, Role, SaleAction, SaleTerms, SeatCommand,
};
use boxoffice_ledger::ids::{EventId, HoldId};
use boxoffice_ledger::model::plan::{AreaIndex, Plan, SeatIndex};
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use boxoffice_raft::crash_point;
use futures::future::try_join_all;

use super::transitions::retry_if_changed;
use crate::catalog::event_lists::Rank;
use crate::new_id;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::context::linearizable;
use crate::service::base::input::{invalid, part_of};
use crate::service::base::pages::{bad_cursor, page_of};
use crate::service::base::replies::CurrentTerms;
use crate::service::base::writes::{audited, refused};

#[async_trait]
impl Events for Service {
    /// The cursor is the rank of the last event on the page. New events do not shift the next page.
    /// An event whose own rank changes in between may appear twice or not at all.
    async fn list_events(
        &self,
        cx: Context,
        filter: &EventFilter,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<EventView>>> {
        let (revision, age_ms) = self.fresh(cx, CATALOG).await?;
        let after = cursor.map(parse_rank).transpose()?;
        self.catalog.popular.update(|| self.replicas.catalog.read(), || self.feed.take_unranked());
        let passes = |id| {
            (!filter.on_sale || self.can_be_held(id))
                && (!filter.sale_soon || self.is_scheduled(id))
        };
        let mut ranks = self.catalog.popular.page(filter, self.clock(), after, limit, passes);
        let more = ranks.len() > limit;
        ranks.truncate(limit);
        let next = if more { ranks.last().map(|(rank, _)| format_rank(rank)) } else { None };
        // Leave out events that were cancelled in the meantime.
        let views = ranks.iter().filter_map(|(_, id)| self.event_view(*id));
        let items = views.filter(|view| view.event.status == EventStatus::Published).collect();
        Ok(Read { value: Page { items, next }, revision, age_ms })
    }

    fn more_dates(&self, event: &Event) -> usize {
        let Some(series) = &event.series else { return 0 };
        self.catalog.popular.update(|| self.replicas.catalog.read(), || self.feed.take_unranked());
        self.catalog.popular.more_dates(series, event.id, self.clock())
    }

    fn is_over(&self, event: EventId) -> bool {
        let now = self.clock();
        let catalog = self.replicas.catalog.read();
        catalog
            .event(event)
            .is_none_or(|event| event.status == EventStatus::Cancelled || event.over_at() <= now)
    }

    async fn event(
        &self,
        cx: Context,
        caller: Option<Caller>,
        id: EventId,
    ) -> BackendResult<Read<EventView>> {
        self.visible_event(cx, caller, id).await
    }

    /// The cursor is the rank of the last event on the page: the start if it is upcoming, or its
    /// complement.
    async fn managed_events(
        &self,
        cx: Context,
        caller: Caller,
        when: Option<When>,
        series: Option<&str>,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<ManagedEvent>>> {
        let parse = |text: &str| {
            text.split_once('.')
                .and_then(|(rank, id)| Some((rank.parse::<u64>().ok()?, EventId::parse(id).ok()?)))
        };
        let after = cursor.map(|text| parse(text).ok_or_else(bad_cursor)).transpose()?;
        let now = self.clock();
        let rank = |event: &Event| {
            let is_past = event.status != EventStatus::Draft && event.is_past(now);
            let is_visible = event.status != EventStatus::Draft || caller.role >= Role::Coordinator;
            let is_in_series = series.is_none() || series == event.series.as_deref();
            let fits = is_in_series
                && when.is_none_or(|when| is_past == (when == When::Past))
                && is_visible;
            Some((if is_past { !event.starts_at.0 } else { event.starts_at.0 }, event.id))
                .filter(|rank| fits && Some(*rank) > after)
        };
        let Read { value: mut ranks, revision, age_ms } = self
            .read(cx, &self.replicas.catalog, |catalog| {
                catalog.events().filter_map(rank).collect::<Vec<_>>()
            })
            .await?;
        ranks.sort_unstable();
        let Page { items, next } = page_of(ranks, limit, |(rank, id)| format!("{rank}.{id}"));
        let items = try_join_all(items.into_iter().map(|(_, id)| self.with_figures(cx, id)))
            .await?
            .into_iter()
            .flatten()
            .collect();
        Ok(Read { value: Page { items, next }, revision, age_ms })
    }

    async fn save_event(
        &self,
        write: WriteContext,
        input: EventInput,
    ) -> BackendResult<Written<SavedEvent>> {
        check_role(write.caller, Role::Coordinator)?;
        let EventInput { allow_overlap, entries, .. } = input;
        // Reading and storing a large plan can each use up the request's time.
        let has_plan = input.plan.is_some();
        let step = move || if has_plan { write.renewed() } else { write };
        let mut event = self.prepare_event(step(), input).await?;
        self.settle_entries(step(), &mut event, entries).await?;
        self.put_event(step(), event, allow_overlap).await
    }

    async fn copy_of_event(
        &self,
        WriteContext { cx, caller, .. }: WriteContext,
        id: EventId,
    ) -> BackendResult<EventView> {
        let mut event = self.event_to_manage(linearizable(cx), caller, id).await?;
        if event.provisioned {
            let CurrentTerms { terms, area_capacities, .. } =
                self.ask_event(linearizable(cx), id).current_terms(id).await?.value;
            let terms = self.with_moved_tiers(&event, terms);
            event.terms.prices = terms.prices;
            event.terms.pricing = terms.pricing;
            // The seats and capacities of a bundle are only what its dates have lent.
            if event.bundle().is_none() {
                event.terms.blocked = terms.blocked;
                Box::pin(self.drop_single_blocks(linearizable(cx), &mut event)).await?;
                let mut plan = Plan::clone(self.find_layout(cx, event.plan).await?.plan());
                plan.areas
                    .iter_mut()
                    .zip(area_capacities)
                    .for_each(|(area, capacity)| area.capacity = capacity);
                plan.areas.retain(|area| area.capacity > 0);
                event.plan = self.store_plan(cx, &plan).await?;
            }
        }
        event.terms.replace_demand();
        event.terms.opens_at = event.terms.opens_at.filter(|opens_at| *opens_at > self.clock());
        (event.announcement, event.cancel_reason) = Default::default();
        let mut draft =
            Event { version: 0, owner: caller.user, status: EventStatus::Draft, ..event };
        draft.forget_moves();
        Ok(EventView {
            event: Arc::new(draft),
            ..self.event_view(id).ok_or(Failure::NotFound("event"))?
        })
    }

    async fn delete_draft(
        &self,
        write: WriteContext,
        event: EventId,
    ) -> BackendResult<Written<()>> {
        let WriteContext { cx, caller, request } = write;
        if let Err(refusal) = self.event_to_manage(cx, caller, event).await {
            self.refuse_if_new(cx, CATALOG, request, refusal).await?;
        }
        let command = CatalogCommand::Audited(audited(
            cx,
            caller,
            CatalogCommand::DeleteEvent { request, event },
        ));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        self.wait_for_stored(cx, &applied).await?;
        Ok(applied.written(()))
    }

    async fn set_capacity(
        &self,
        write: WriteContext,
        event: EventId,
        area: AreaIndex,
        capacity: u32,
    ) -> BackendResult<Written<()>> {
        self.event_to_manage(write.cx, write.caller, event).await?;
        self.staff_write(
            write,
            event,
            SeatCommand::SetCapacity { request: write.request, event, area, capacity },
        )
        .await
    }

    async fn publish_event(
        &self,
        write: WriteContext,
        id: EventId,
        open: Option<bool>,
        allow_overlap: bool,
    ) -> BackendResult<Written<SavedEvent>> {
        retry_if_changed(write, |write| self.publish(write, id, open, allow_overlap)).await
    }

    async fn postpone_event(
        &self,
        write: WriteContext,
        id: EventId,
        starts_at: Option<Timestamp>,
        reason: Option<String>,
        allow_overlap: bool,
        entries: Option<Entries>,
    ) -> BackendResult<Written<SavedEvent>> {
        let reason = reason.as_deref();
        retry_if_changed(write, |write| {
            self.postpone(write, id, starts_at, reason, allow_overlap, entries)
        })
        .await
    }

    /// The reason is stored first, because the e-mails start as soon as the sale is cancelled.
    async fn cancel_event(
        &self,
        write: WriteContext,
        id: EventId,
        reason: String,
    ) -> BackendResult<Written<SaleState>> {
        let store = |write| self.store_cancel_reason(write, id, &reason);
        retry_if_changed(part_of(write, "reason"), store).await?;
        self.move_sale(write, id, SaleAction::Cancel).await
    }

    async fn keep_names(&self, cx: Context, caller: Caller, id: EventId) -> BackendResult<()> {
        let request = new_id::request(b"names", new_id::entropy(), &[]);
        let add = |write| self.add_name_question(write, id);
        retry_if_changed(WriteContext { cx, caller, request }, add).await
    }

    async fn count_recipients(
        &self,
        cx: Context,
        caller: Caller,
        id: EventId,
    ) -> BackendResult<Read<Recipients>> {
        let cx = linearizable(cx);
        let mut value = Recipients::default();
        let (revision, age_ms) = self.fresh(cx, CATALOG).await?;
        if self.event_to_manage(cx, caller, id).await?.may_mail_announcement(self.clock()) {
            self.ask_event(cx, id).await_deliveries().await?;
            for group in self.counts.user_groups() {
                value.count += self.ask(cx, group).count_recipients(id).await?.value;
            }
            value.unreachable = self.unreachable_buyers(cx, id).await?;
        }
        Ok(Read { value, revision, age_ms })
    }

    async fn move_sale(
        &self,
        write: WriteContext,
        id: EventId,
        action: SaleAction,
    ) -> BackendResult<Written<SaleState>> {
        let WriteContext { cx, caller, request } = write;
        let mut event = self.event_to_manage(cx, caller, id).await?;
        if event.status == EventStatus::Draft {
            // Another node may have published it just now.
            event = self.event_to_manage(linearizable(cx), caller, id).await?;
        }
        if event.status == EventStatus::Draft {
            let detail = "a draft has no sale: publish it, or delete it".into();
            return refused(
                Rejection::WrongState { detail },
                self.fresh(cx, CATALOG).await?.0,
                false,
            );
        }
        if matches!(action, SaleAction::Open | SaleAction::Resume)
            && event.sales_end() <= self.clock()
        {
            let detail = if event.bundle().is_some_and(|terms| terms.until <= self.clock()) {
                "the bundle has stopped for good: create a new one"
            } else {
                "the sale has ended: PATCH /event/{id} with a later sales_end_at first"
            };
            let refusal = invalid("/sales_end_at", "in_the_past", detail);
            self.refuse_if_new(cx, self.event_group(id), request, refusal).await?;
        }

        let coming_dates =
            if action == SaleAction::Cancel { self.coming_dates(cx, id).await? } else { None };
        let command = SeatCommand::Audited(audited(
            cx,
            caller,
            SeatCommand::SetSale { request, event: id, action, coming_dates },
        ));
        let applied = self.write::<SeatLedger>(cx, self.event_group(id), &command).await?;
        let (state, is_refused) = match &applied.outcome {
            SeatOutcome::Sale(state) => (*state, false),
            // The request that cancelled the sale may have failed before it changed the catalog.
            SeatOutcome::Rejected(Rejection::InvalidSaleTransition {
                state: SaleState::Cancelled,
            }) if action == SaleAction::Cancel => (SaleState::Cancelled, true),
            _ => return Err(applied.failure()),
        };
        crash_point!("event.after_sale");
        if action == SaleAction::Cancel {
            let mark = |write| self.mark_cancelled(write, id);
            let has_marked = retry_if_changed(part_of(write, "cancelled"), mark).await?;
            if is_refused && !has_marked {
                return Err(applied.failure());
            }
        }
        Ok(applied.written(state))
    }

    async fn block_seats(
        &self,
        write: WriteContext,
        event: EventId,
        seats: Vec<SeatIndex>,
        action: BlockAction,
        reason: String,
    ) -> BackendResult<Written<Vec<HoldId>>> {
        let WriteContext { cx, caller, request } = write;
        self.event_to_manage(cx, caller, event).await?;
        let command = SeatCommand::Block { request, event, seats, action, reason };
        let command = SeatCommand::Audited(audited(cx, caller, command));
        let applied = self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
        match &applied.outcome {
            SeatOutcome::Blocked { revoked } => Ok(applied.written(revoked.clone())),
            _ => Err(applied.failure()),
        }
    }
}

impl Service {
    /// The buyers with a valid ticket and without an address. Only the box office sells to those,
    /// but a date does not know where a bundle was sold.
    async fn unreachable_buyers(
        &self,
        cx: Context,
        id: EventId,
    ) -> BackendResult<Vec<UnreachableBuyer>> {
        let sale = self.frozen_sale(cx, id).await?.value;
        let sold_in_person = move || -> Vec<_> {
            sale.orders()
                .filter(|order| order.in_person.is_some() || order.bundle.is_some())
                .filter(|order| order.has_valid_ticket())
                .map(|order| (order.user, order.id, order.buyers_receipt()))
                .collect()
        };
        let orders = self.scan_sale(cx, sold_in_person).await?;
        let people = self.find_people(cx, orders.iter().map(|(user, ..)| *user).collect()).await?;
        let buyers = orders.into_iter().filter_map(|(user, order, receipt)| {
            let person = people.get(&user).cloned().unwrap_or_default();
            let buyer =
                UnreachableBuyer { order: Text(order), receipt: Text(receipt), name: person.name };
            person.email.is_empty().then_some(buyer)
        });
        Ok(buyers.collect())
    }

    /// Waits until the event's group has the sale with its newest terms. False when the deadline
    /// comes first.
    async fn wait_for_terms(&self, cx: Context, id: EventId) -> bool {
        let Some(group) = self.groups.get(&CATALOG) else { return false };
        let is_delivered =
            |event: &Event| event.provisioned && event.delivered_terms == event.terms.version;
        loop {
            let applied = group.applied();
            if self.replicas.catalog.read().event(id).is_some_and(is_delivered) {
                return true;
            }
            if Instant::now() >= cx.deadline
                || group.wait_applied(applied + 1, cx.deadline.into()).await.is_err()
            {
                return false;
            }
        }
    }

    /// Stores an event. If that gives its group something to do, waits for it.
    pub(super) async fn put_event(
        &self,
        write: WriteContext,
        mut event: Event,
        allow_overlap: bool,
    ) -> BackendResult<Written<SavedEvent>> {
        let WriteContext { cx, caller, request } = write;
        if event.status != EventStatus::Draft
            && event.bundle().is_some_and(|terms| terms.weights.is_empty())
        {
            let weights = Box::pin(self.default_weights(cx, &event)).await?;
            event
                .terms
                .bundle
                .iter_mut()
                .for_each(|terms| Arc::make_mut(terms).weights.clone_from(&weights));
        }
        if let Err(refusal) = self.recall_if_running(cx, &event).await {
            self.refuse_if_new(cx, CATALOG, request, refusal).await?;
        }

        let has_same_terms = |old: &Event| {
            SaleTerms { version: old.terms.version, ..event.terms.clone() } == old.terms
        };
        let is_unchanged = |old: &Event| {
            old.provisioned && has_same_terms(old) && !event.is_postponed_from(old.expected_start())
        };
        let before = self.replicas.catalog.read().event(event.id).cloned().map(Box::new);
        let must_wait =
            event.status == EventStatus::Published && !before.as_deref().is_some_and(is_unchanged);
        let command = CatalogCommand::Audited(audited(
            cx,
            caller,
            CatalogCommand::PutEvent { request, event, allow_overlap },
        ));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        let id = EventId(self.wait_for_stored(cx, &applied).await?);
        let is_delivered = !must_wait || self.wait_for_terms(cx, id).await;

        // The retry of a request may come after its draft was deleted.
        let view = self.event_view(id).ok_or(Failure::NotFound("event"))?;
        let cx = if must_wait && is_delivered { linearizable(cx) } else { cx };
        let (view, ready) = match self.newest_sale(cx, id).await {
            Ok(sale) => (EventView { sale, ..view }, is_delivered),
            Err(_) => (view, !must_wait),
        };
        let warnings = Box::pin(self.event_warnings(cx, before.as_deref(), &view.event)).await;
        Ok(applied.written(SavedEvent { view, ready, warnings }))
    }
}

fn format_rank(Rank { primary, secondary, name, event }: &Rank) -> String {
    format!("{primary}.{secondary}.{event}.{name}")
}

fn parse_rank(text: &str) -> BackendResult<Rank> {
    let mut parts = text.splitn(4, '.');
    let mut number = || parts.next().and_then(|part| part.parse::<u64>().ok());
    let first = number();
    let second = number();
    let id = parts.next().and_then(|id| EventId::parse(id).ok());
    match (first, second, id) {
        (Some(primary), Some(secondary), Some(event)) => {
            Ok(Rank { primary, secondary, name: parts.next().unwrap_or_default().into(), event })
        }
        _ => Err(bad_cursor()),
    }
}
