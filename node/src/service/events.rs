//! Events: listing, creating, changing, publishing, and control of their sales.

use std::sync::Arc;
use std::time::Instant;

use async_trait::async_trait;
use boxoffice_api::backend::{
    BackendResult, Caller, Context, CreatedEvent, EventFilter, EventPatch, EventView, Events, Failure, Freshness, NewEvent, Page, Problem,
    Read, SaleStage, SaleView, WriteContext, Written,
};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{BlockAction, CatalogCommand, Event, EventStatus, Role, SaleAction, SeatCommand};
use boxoffice_ledger::ids::{EventId, HoldId, Request, RequestId};
use boxoffice_ledger::limits::EVENT_DURATION_MAX;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::outcome::{CatalogOutcome, Rejection, SeatOutcome};
use boxoffice_ledger::plan::SeatIndex;
use boxoffice_ledger::requests::{Lookup, Requests};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_raft::crash_point;

use super::archive_reads::archived_sale;
use super::{Service, audited, refused};
use crate::event_lists::Rank;
use crate::new_id;
use crate::replica::Replica;

#[async_trait]
impl Events for Service {
    /// The cursor is the rank of the last event on the page. New events do not shift the next page. An event whose own rank changes in
    /// between may appear twice or not at all.
    async fn list_events(
        &self,
        cx: Context,
        filter: &EventFilter,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<EventView>>> {
        let (revision, age_ms) = self.fresh(cx, CATALOG).await?;
        let after = cursor.map(parse_rank).transpose()?;
        self.popular.update(&self.catalog, || self.feed.take_unranked());
        let passes = |id| (!filter.on_sale || self.can_be_held(id)) && (!filter.sale_soon || self.is_scheduled(id));
        let mut ranks = self.popular.page(filter, self.clock(), after, limit, passes);
        let more = ranks.len() > limit;
        ranks.truncate(limit);
        let next = if more { ranks.last().map(|(first, second, name, id)| format!("{first}.{second}.{id}.{name}")) } else { None };
        // Leave out events that were cancelled in the meantime.
        let views = ranks.iter().filter_map(|rank| self.event_view(rank.3));
        let items = views.filter(|view| view.event.status == EventStatus::Published).collect();
        Ok(Read { value: Page { items, next }, revision, age_ms })
    }

    async fn event(&self, cx: Context, caller: Option<Caller>, id: EventId) -> BackendResult<Read<EventView>> {
        let found = self.find(cx, &self.catalog, |catalog| self.listing(catalog, id)).await?;
        let may_see =
            |event: &Event| event.status != EventStatus::Draft || caller.is_some_and(|caller| self.manages(caller, Some(event.owner)));
        let visible = found.filter(|found| may_see(&found.value.event)).ok_or(Failure::NotFound("event"))?;
        Ok(visible.map(|view| self.with_sale(view)))
    }

    async fn create_event(&self, write: WriteContext, new: NewEvent) -> BackendResult<Written<CreatedEvent>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Coordinator)?;
        let venue = self.find(cx, &self.catalog, |catalog| catalog.venue(new.venue).map(|venue| venue.plan)).await?;
        let Some(venue) = venue else { return Err(invalid("/venue", "no_such_venue", "this venue does not exist")) };
        let Some(plan) = venue.value else {
            return Err(invalid("/venue", "no_plan", "the venue has no seating plan yet: POST /venue/{id}/plan first"));
        };
        self.check_payable(&new.terms)?;
        self.check_images(&new.images).await?;
        let duration = new.ends_at.map(|end| duration(new.starts_at, end)).transpose()?;
        let published = new.status == EventStatus::Published;
        let mut event = Event {
            id: EventId::new(new_id::now_ms(), new_id::random_slot(), new_id::entropy()),
            name: new.name,
            description: new.description,
            category: new.category,
            venue: new.venue,
            performers: new.performers,
            starts_at: new.starts_at,
            previous_start: None,
            sales_end: new.sales_end,
            first_start: None,
            news: 0,
            known_start: None,
            plan,
            terms: new.terms,
            owner: caller.user,
            status: new.status,
            provisioned: false,
            version: 0,
            images: new.images,
            duration,
            organiser: None,
            palette: None,
            min_age: None,
        };
        new.details.apply(&mut event);
        check_sale_times(&event, "/sales_end_at")?;
        let command = CatalogCommand::Audited(audited(cx, caller, CatalogCommand::PutEvent { request, event }));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        let id = match &applied.outcome {
            CatalogOutcome::Stored { id, .. } => EventId(*id),
            CatalogOutcome::Rejected(rejection) => return refused(rejection.clone(), applied.revision, applied.replayed),
            CatalogOutcome::Done => return Err(Failure::Unknown),
        };
        self.fresh(Context { freshness: Freshness::AtLeast(applied.revision), ..cx }, CATALOG).await.ok();
        let ready = !published || self.wait_until_on_sale(cx, id).await;
        let view = self.event_view(id).ok_or(Failure::Unknown)?;
        Ok(applied.written(CreatedEvent { view, ready }))
    }

    async fn update_event(&self, write: WriteContext, id: EventId, version: u64, patch: EventPatch) -> BackendResult<Written<EventView>> {
        let WriteContext { cx, caller, request } = write;
        let mut event = self.own_event(cx, caller, id).await?;
        event.version = version;
        event.name = patch.name.unwrap_or(event.name);
        event.description = patch.description.unwrap_or(event.description);
        event.category = patch.category.unwrap_or(event.category);
        patch.details.apply(&mut event);
        if let Some(starts_at) = patch.starts_at {
            move_start(&mut event, starts_at);
        }
        if let Some(end) = patch.ends_at {
            event.duration = Some(duration(event.starts_at, end)?);
        }
        event.sales_end = patch.sales_end.or(event.sales_end);
        event.performers = patch.performers.unwrap_or(event.performers);
        if let Some(pricing) = patch.pricing {
            self.check_policies_payable(event.terms.currency, &pricing, &event.terms.prices)?;
            event.terms.pricing = pricing;
        }
        if let Some(images) = patch.images {
            self.check_images(&images).await?;
            event.images = images;
        }
        let checked = match (patch.starts_at, patch.sales_end) {
            (Some(_), _) => self.check_sellable(&event),
            (None, Some(_)) => check_sale_times(&event, "/sales_end_at"),
            (None, None) => Ok(()),
        };
        if let Err(refusal) = checked {
            self.refuse_if_new(cx, &self.catalog, CatalogLedger::requests, request, refusal).await?;
        }
        self.put_event(write, event).await
    }

    async fn publish_event(&self, write: WriteContext, id: EventId, open: Option<bool>) -> BackendResult<Written<EventView>> {
        let WriteContext { cx, caller, request } = write;
        let mut event = self.own_event(cx, caller, id).await?;
        if event.starts_at <= self.clock() {
            let refusal = invalid("/starts_at", "in_the_past", "the event would already have started: change its start first");
            self.refuse_if_new(cx, &self.catalog, CatalogLedger::requests, request, refusal).await?;
        }
        if open == Some(false) && event.terms.opens_at.is_some() {
            return Err(invalid("/open_sale", "conflict", "the event has an on_sale_at: its sale opens automatically"));
        }
        if event.status == EventStatus::Draft {
            event.terms.opens_by_hand = open.map_or(event.terms.opens_by_hand, |open| !open);
        }
        event.status = EventStatus::Published;
        let mut written = self.put_event(write, event).await?;
        self.wait_until_on_sale(cx, id).await;
        written.value = self.event_view(id).unwrap_or(written.value);
        Ok(written)
    }

    async fn postpone_event(&self, write: WriteContext, id: EventId, starts_at: Timestamp) -> BackendResult<Written<EventView>> {
        let WriteContext { cx, caller, request } = write;
        let mut event = self.own_event(cx, caller, id).await?;
        let before = event.starts_at;
        move_start(&mut event, starts_at);
        event.previous_start = Some(before);
        if let Err(refusal) = self.check_sellable(&event) {
            self.refuse_if_new(cx, &self.catalog, CatalogLedger::requests, request, refusal).await?;
        }
        self.put_event(write, event).await
    }

    async fn move_sale(&self, write: WriteContext, id: EventId, action: SaleAction) -> BackendResult<Written<SaleState>> {
        let WriteContext { cx, caller, request } = write;
        let mut event = self.own_event(cx, caller, id).await?;
        if matches!(action, SaleAction::Open | SaleAction::Resume) && event.sales_end() <= self.clock() {
            let refusal = invalid("/sales_end_at", "in_the_past", "the sale has ended: PATCH /event/{id} with a later sales_end_at first");
            self.refuse_if_new(cx, self.seats(id)?, SeatLedger::requests, request, refusal).await?;
        }
        let command = SeatCommand::Audited(audited(cx, caller, SeatCommand::SetSale { request, event: id, action }));
        let applied = self.write::<SeatLedger>(cx, self.event_group(id), &command).await?;
        let cancels = action == SaleAction::Cancel && event.status != EventStatus::Cancelled;
        let state = match &applied.outcome {
            SeatOutcome::Sale(state) => *state,
            // An earlier request cancelled the sale, but failed before it changed the catalog.
            SeatOutcome::Rejected(Rejection::SaleMove { state: SaleState::Cancelled }) if cancels => SaleState::Cancelled,
            SeatOutcome::Rejected(rejection) => return refused(rejection.clone(), applied.revision, applied.replayed),
            _ => return Err(Failure::Unknown),
        };
        crash_point!("event.after_sale");
        if cancels {
            event.status = EventStatus::Cancelled;
            let request = Request { id: RequestId(request.id.0 ^ u128::MAX), fingerprint: request.fingerprint };
            self.put_event(WriteContext { cx, caller, request }, event).await?;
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
        self.own_event(cx, caller, event).await?;
        let command = SeatCommand::Block { request, event, seats, action, reason };
        #[cfg(feature = "next-level")]
        let command = boxoffice_ledger::next_level::upgrade_command(command);
        let command = SeatCommand::Audited(audited(cx, caller, command));
        let applied = self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
        match &applied.outcome {
            SeatOutcome::Blocked { revoked } => Ok(applied.written(revoked.clone())),
            SeatOutcome::Rejected(rejection) => refused(rejection.clone(), applied.revision, applied.replayed),
            _ => Err(Failure::Unknown),
        }
    }
}

impl Service {
    /// Whether seats of an event can be held now.
    fn can_be_held(&self, id: EventId) -> bool {
        self.sale_view(id).is_some_and(|sale| sale.stage == SaleStage::OnSale && sale.available > 0)
    }

    /// Whether the sale of an event opens at a published time that is still to come.
    fn is_scheduled(&self, id: EventId) -> bool {
        self.sale_view(id).is_some_and(|sale| sale.stage == SaleStage::Scheduled)
    }

    /// An event with its venue, performers and sale, as far as this node knows.
    pub fn event_view(&self, id: EventId) -> Option<EventView> {
        let view = self.listing(&self.catalog.read(), id)?;
        Some(self.with_sale(view))
    }

    /// An event with its venue and performers, without its sale.
    pub(super) fn listing(&self, catalog: &CatalogLedger, id: EventId) -> Option<EventView> {
        let event = catalog.event(id)?;
        let venue = Arc::new(catalog.venue(event.venue)?.clone());
        let performers = event.performers.iter().filter_map(|id| catalog.performer(*id).cloned()).map(Arc::new).collect();
        Some(EventView { sale: None, event: Arc::new(event.clone()), venue, performers, media_base: self.media.base() })
    }

    fn with_sale(&self, view: EventView) -> EventView {
        EventView { sale: self.sale_view(view.event.id), ..view }
    }

    /// The sale of an event, as far as this node knows.
    pub fn sale_view(&self, id: EventId) -> Option<SaleView> {
        let end = self.catalog.read().event(id)?.sales_end();
        let replica = self.seats(id).ok()?;
        let ledger = replica.read();
        self.sale_in(&ledger, replica.index(), id, end)
    }

    /// The sale of an event in a ledger that has applied the log up to `index`. `end` is when the sale closes.
    fn sale_in(&self, ledger: &SeatLedger, index: u64, id: EventId, end: Timestamp) -> Option<SaleView> {
        let Some(sale) = ledger.event(id) else { return ledger.stubs().archived(id).map(|stub| archived_sale(stub, index)) };
        let totals = sale.totals();
        let (stage, until) = SaleStage::at(sale.state(), sale.terms().opens_at, end, self.clock());
        Some(SaleView {
            index,
            stage,
            until,
            round: self.sale_round(ledger, id),
            has_queue: sale.queue().is_some(),
            available: totals.available,
            held: totals.held,
            sold: totals.sold,
            capacity: totals.total(),
            seats: sale.plan_index().seat_count(),
            from_price: sale.from_price(),
            prices: if sale.has_moving_prices() { sale.prices() } else { Vec::new() },
        })
    }

    /// Waits until the event's group has created the sale and this node has applied that. False when the deadline comes first.
    async fn wait_until_on_sale(&self, cx: Context, id: EventId) -> bool {
        let Some(group) = self.groups.get(&CATALOG) else { return false };
        loop {
            let applied = group.applied();
            if self.catalog.read().event(id).is_some_and(|event| event.provisioned) {
                return self.barrier(cx, self.event_group(id)).await.is_ok();
            }
            if Instant::now() >= cx.deadline || group.wait_applied(applied + 1, cx.deadline.into()).await.is_err() {
                return false;
            }
        }
    }

    /// Refuses a request unless it is a retry. A retry gets its first reply, even if the request would be invalid by now.
    pub(super) async fn refuse_if_new<M: Machine>(
        &self,
        cx: Context,
        replica: &Replica<M>,
        requests: fn(&M) -> &Requests,
        request: Request,
        refusal: Failure,
    ) -> BackendResult<()> {
        self.barrier(cx, replica.group()).await?;
        let is_new = requests(&replica.read()).check(request) == Lookup::New;
        if is_new { Err(refusal) } else { Ok(()) }
    }

    /// Refuses a new start that leaves no time for sales. The end of the sale moves with the start.
    fn check_sellable(&self, event: &Event) -> BackendResult<()> {
        let end = event.sales_end();
        if event.status != EventStatus::Cancelled && end <= self.clock() {
            return Err(invalid("/sales_end_at", "in_the_past", "the sale would end in the past: change sales_end_at, too"));
        }
        check_sale_times(event, "/starts_at")
    }

    /// An event that the caller manages.
    pub(super) async fn own_event(&self, cx: Context, caller: Caller, id: EventId) -> BackendResult<Event> {
        check_role(caller, Role::Coordinator)?;
        let event = self.find(cx, &self.catalog, |catalog| catalog.event(id).cloned()).await?.ok_or(Failure::NotFound("event"))?.value;
        if self.manages(caller, Some(event.owner)) { Ok(event) } else { Err(Failure::NotFound("event")) }
    }

    async fn put_event(&self, write: WriteContext, event: Event) -> BackendResult<Written<EventView>> {
        let WriteContext { cx, caller, request } = write;
        let id = event.id;
        if let Err(refusal) = self.recall_if_running(cx, &event).await {
            self.refuse_if_new(cx, &self.catalog, CatalogLedger::requests, request, refusal).await?;
        }
        let command = CatalogCommand::Audited(audited(cx, caller, CatalogCommand::PutEvent { request, event }));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        if let CatalogOutcome::Rejected(rejection) = applied.outcome {
            return refused(rejection, applied.revision, applied.replayed);
        }
        self.fresh(Context { freshness: Freshness::AtLeast(applied.revision), ..cx }, CATALOG).await.ok();
        let view = self.event_view(id).ok_or(Failure::Unknown)?;
        Ok(applied.written(view))
    }
}

/// Refuses a sale that ends before it opens, or goes on when tickets no longer admit. `changed` points to the field that was set.
fn check_sale_times(event: &Event, changed: &str) -> BackendResult<()> {
    let end = event.sales_end();
    if event.terms.opens_at.is_some_and(|opens_at| opens_at >= end) {
        return Err(invalid(changed, "too_early", "the sale would end before it opens"));
    }
    if end > event.terms.entry.doors(event.starts_at).1 {
        return Err(invalid("/sales_end_at", "too_late", "must not be after the doors close: see entry.doors_after_s"));
    }
    Ok(())
}

/// Changes the start of an event. The end of its sale moves by the same time, and the public sees the previous start. The deadline for
/// refunds only moves while the event is a draft, because buyers rely on it later.
fn move_start(event: &mut Event, starts_at: Timestamp) {
    let moved = |end: Timestamp| match starts_at.0.checked_sub(event.starts_at.0) {
        Some(later) => Timestamp(end.0.saturating_add(later)),
        None => Timestamp(end.0.saturating_sub(event.starts_at.0 - starts_at.0)),
    };
    event.sales_end = event.sales_end.map(moved);
    if event.status == EventStatus::Draft {
        event.terms.refunds.until = event.terms.refunds.until.map(moved);
    }
    if event.status == EventStatus::Published && starts_at != event.starts_at {
        event.previous_start = Some(event.starts_at);
    }
    event.starts_at = starts_at;
}

/// How long an event with this start and end lasts.
fn duration(starts_at: Timestamp, ends_at: Timestamp) -> BackendResult<Millis> {
    let duration = ends_at.since(starts_at);
    if duration == Millis(0) || duration > EVENT_DURATION_MAX {
        return Err(invalid("/ends_at", "out_of_range", "must be after the start, by at most 366 days"));
    }
    Ok(duration)
}

/// Refuses a caller below `role`.
pub fn check_role(caller: Caller, role: Role) -> BackendResult<()> {
    if caller.role >= role {
        return Ok(());
    }
    Err(Failure::Forbidden(match role {
        Role::Admin => "this requires the role admin",
        Role::Operator => "this requires the role operator",
        _ => "this requires the role coordinator",
    }))
}

/// The error for one invalid field.
pub fn invalid(pointer: &str, code: &'static str, detail: &str) -> Failure {
    Failure::Invalid(vec![Problem { pointer: pointer.to_owned(), code, detail: detail.to_owned() }])
}

/// The error for an invalid cursor.
pub fn bad_cursor() -> Failure {
    invalid("/cursor", "bad_cursor", "use the next_cursor of the previous page, unchanged")
}

fn parse_rank(text: &str) -> BackendResult<Rank> {
    let mut parts = text.splitn(4, '.');
    let mut number = || parts.next().and_then(|part| part.parse::<u64>().ok());
    let (first, second) = (number(), number());
    let id = parts.next().and_then(|id| EventId::parse(id).ok());
    match (first, second, id) {
        (Some(first), Some(second), Some(id)) => Ok((first, second, parts.next().unwrap_or_default().to_owned(), id)),
        _ => Err(bad_cursor()),
    }
}
