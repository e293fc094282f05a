//! The responses to the queries for event groups.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Failure, Read};
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_ledger::command::{Delivery, OrderRecord};
use boxoffice_ledger::ids::{
    AttemptId, EventId, HoldId, OrderId, PlanHash, RefundId, TicketId, UserId,
};
use boxoffice_ledger::model::bundles::Subscription;
use boxoffice_ledger::model::gates::{DateGate, Gate};
use boxoffice_ledger::model::merkle::{TILE, Tree};
use boxoffice_ledger::model::orders::{
    DateRefunds, Exchange, JournalLine, Order, Receipt, ShareTotals, order_of,
};
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::queue::pack;
use boxoffice_ledger::model::tickets::{TicketRecord, TicketState};
use boxoffice_ledger::outbox::target_of;
use boxoffice_ledger::outcome::HoldInfo;
use boxoffice_ledger::seats::{
    Counts, EventSale, ListedFile, QueueState, Reservation, SeatLedger, Stub,
};
use minicbor::bytes::ByteVec;

use super::Local;
use super::groups::messages;
use crate::archive::Unreadable;
use crate::cluster::inspect::check;
use crate::cluster::inspect::check::Compared;
use crate::payments::Origin;
use crate::process::blocking::compute;
use crate::service::base::reads::read_at;
use crate::service::base::replies::{
    Activity, ArchiveCounts, CurrentTerms, Figures, FoundOrder, Grants, GroupTakings, KeptList,
    LoanCounts, MapState, OldClaim, OrderBatch, PendingRefund, SaleFacts, StepOutcome, TicketEpoch,
    TypedTicket, WaitlistEntry,
};
use crate::service::base::wire::Streamed;
use crate::service::views::records::unreadable;
use crate::tickets::old_code::{OldCode, OldNumber};

/// How often the outbox is checked while a query waits for it.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How long a node may take to fetch and store an archive file.
const COPY_TIME: Duration = Duration::from_secs(30);

impl Local<'_> {
    pub async fn seats<T>(self, select: impl FnOnce(&SeatLedger) -> T) -> BackendResult<Read<T>> {
        self.service.read(self.cx, self.service.seat_ledger(self.group)?, select).await
    }

    /// The same, but a halted group responds from its last good state.
    async fn seats_for_backup<T>(
        self,
        select: impl FnOnce(&SeatLedger) -> T,
    ) -> BackendResult<Read<T>> {
        let Read { revision, age_ms, .. } = self.history_end().await?;
        let replica = self.service.own(&self.service.replicas.events, self.group)?;
        read_at(replica, (revision, age_ms), select)
    }

    fn round(self, ledger: &SeatLedger, event: EventId) -> Option<u64> {
        ledger.sale_round(event, self.service.times(self.group))
    }

    pub async fn sale(self, event: EventId) -> BackendResult<Read<Option<SaleFacts>>> {
        self.seats(|ledger| {
            let summary = ledger.summary(event)?;
            let sale = ledger.event(event);
            let joining = sale
                .and_then(EventSale::queue)
                .filter(|queue| queue.state() == QueueState::Joining);
            Some(SaleFacts {
                summary,
                round: self.round(ledger, event),
                is_archived: sale.is_none(),
                joining: joining.map(|queue| queue.terms().clone()),
                has_buyers: sale.map_or_else(
                    || ledger.stubs().get(event).is_some_and(Stub::has_orders),
                    EventSale::has_buyers,
                ),
                has_opened: sale.is_none_or(|sale| sale.has_opened(self.service.clock())),
                admitted: sale.map(EventSale::admitted),
            })
        })
        .await
    }

    pub async fn current_terms(self, event: EventId) -> BackendResult<Read<CurrentTerms>> {
        let sale = self.service.frozen_sale(self.cx, event).await?;
        let now = self.service.clock();
        Ok(sale.map(|sale| CurrentTerms {
            codes_without_presale: sale
                .promos()
                .filter(|(promo, _)| promo.active && sale.has_no_presale_for(&promo.terms, now))
                .map(|(promo, _)| promo.code.to_string())
                .collect(),
            reserved_until: sale.reservations().filter_map(|one| one.expires_at).max(),
            terms: sale.current_terms(),
            area_capacities: sale.area_counts().iter().map(Counts::total).collect(),
        }))
    }

    pub async fn waiting_users(
        self,
        event: EventId,
        after: Option<UserId>,
        limit: usize,
    ) -> BackendResult<Read<Vec<UserId>>> {
        let sale = self.seats(|ledger| ledger.frozen(event)).await?;
        Ok(sale.map(|sale| {
            sale.iter()
                .flat_map(|sale| sale.waiting_users())
                .filter(|user| Some(*user) > after)
                .take(limit)
                .collect()
        }))
    }

    pub async fn figures(self, event: EventId) -> BackendResult<Read<Figures>> {
        self.seats(|ledger| {
            let revenue = ledger
                .event(event)
                .map(EventSale::revenue)
                .or_else(|| Some(ledger.stubs().archived(event)?.revenue));
            let failed_refunds = ledger.owing_count_of(event);
            let open_disputes = ledger.disputed_count_of(event);
            Figures {
                summary: ledger.summary(event),
                revenue: revenue.unwrap_or(0),
                failed_refunds,
                open_disputes,
            }
        })
        .await
    }

    pub async fn seat_states(
        self,
        event: EventId,
        after: Option<u64>,
    ) -> BackendResult<Read<Option<MapState>>> {
        if Some(self.service.group(self.group)?.applied()) <= after {
            return self.done(None);
        }
        let select = |ledger: &SeatLedger| {
            let sale = ledger.event(event)?;
            Some(Some(MapState {
                layout: sale.plan_hash(),
                states: sale.packed_states().into(),
                counts: sale.section_counts().iter().copied().chain(sale.area_counts()).collect(),
                prices: sale.prices(),
                price_versions: sale.price_versions(),
                tiers: sale.tier_outlooks(),
                currency: sale.terms().currency,
                state: sale.state(),
                opens_at: sale.terms().opens_at,
                round: self.round(ledger, event),
            }))
        };
        self.service.find_in_memory(self.cx, event, select).await?.ok_or(Failure::NotFound("event"))
    }

    pub async fn plan_exists(self, plan: PlanHash) -> BackendResult<Read<bool>> {
        self.seats(|ledger| ledger.has_plan(plan)).await
    }

    pub async fn hold(self, event: EventId, hold: HoldId) -> BackendResult<Read<Option<HoldInfo>>> {
        self.seats(|ledger| ledger.hold(event, hold)).await
    }

    pub async fn ticket(
        self,
        event: EventId,
        ticket: TicketId,
    ) -> BackendResult<Read<Option<TypedTicket>>> {
        let select = |ledger: &SeatLedger| {
            let sale = ledger.event(event)?;
            let ticket = ledger.ticket(event, ticket)?;
            let ticket_type =
                ticket.ticket_type.and_then(|number| sale.terms().ticket_type(number).cloned());
            Some(TypedTicket { ticket, ticket_type })
        };
        let found = self.service.find(self.cx, self.service.seats(event)?, select).await?;
        found.map_or_else(|| self.done(None), |found| Ok(found.map(Some)))
    }

    pub async fn order_tickets(
        self,
        event: EventId,
        order: OrderId,
    ) -> BackendResult<Read<Vec<TicketRecord>>> {
        let of_sale = |sale: &EventSale| -> Option<Vec<TicketRecord>> {
            sale.order_ref(order)?.tickets().map(|(id, _)| sale.ticket(id)).collect()
        };
        self.seats(|ledger| ledger.event(event).and_then(of_sale).unwrap_or_default()).await
    }

    pub async fn old_claims(
        self,
        text: String,
        event: Option<EventId>,
    ) -> BackendResult<Read<Vec<OldClaim>>> {
        let code = OldCode::read(&text);
        let of_sale = |sale: &EventSale| {
            let hash = code.hash_at(sale)?;
            let claim = sale.claims_of(hash).next()?;
            let is_used = sale.claims_of(hash).all(|claim| sale.entries(claim.ticket) > 0);
            let shared_code = (!sale.sharers_of(hash).is_empty()).then_some(hash);
            Some(OldClaim { claim, is_used, shared_code })
        };
        let Some(event) = event else {
            return self.seats(|ledger| ledger.events().filter_map(of_sale).collect()).await;
        };
        let select = |ledger: &SeatLedger| match ledger.event(event) {
            Some(sale) if sale.has_old_codes() => of_sale(sale).map(|old| vec![old]),
            _ => Some(Vec::new()),
        };
        let found = self.service.find(self.cx, self.service.seats(event)?, select).await?;
        found.map_or_else(|| self.done(Vec::new()), Ok)
    }

    pub async fn gates(self, event: EventId) -> BackendResult<Read<Vec<Gate>>> {
        let found = self
            .service
            .find_in_memory(self.cx, event, |ledger| Some(ledger.event(event)?.gates().to_vec()))
            .await?;
        found.ok_or(Failure::NotFound("event"))
    }

    pub async fn ticket_gates(
        self,
        sections: Vec<(EventId, String)>,
    ) -> BackendResult<Read<Vec<Vec<String>>>> {
        let of_series: Vec<_> = {
            let catalog = self.service.replicas.catalog.read();
            let series = |event| catalog.event(event)?.series.as_deref();
            sections.iter().map(|(event, _)| catalog.series_gates(series(*event))).collect()
        };
        self.seats(|ledger| {
            let named = sections.iter().zip(&of_series).map(|((event, section), series)| {
                let gates = ledger.event(*event).map(|sale| DateGate::all(sale.gates(), series));
                DateGate::named_on_ticket(&gates.unwrap_or_default(), section)
            });
            named.collect()
        })
        .await
    }

    pub async fn loan(
        self,
        date: EventId,
        bundle: EventId,
    ) -> BackendResult<Read<Option<LoanCounts>>> {
        self.seats(|ledger| ledger.event(date)?.loan(bundle).map(LoanCounts::from)).await
    }

    pub async fn grants(self, event: EventId) -> BackendResult<Read<Grants>> {
        let of_sale = |sale: &EventSale| {
            let codes = sale
                .promos()
                .filter(|(promo, _)| promo.active)
                .map(|(promo, _)| promo.code.to_string());
            Grants { promo_codes: codes.collect(), gates: sale.gates().to_vec() }
        };
        self.seats(|ledger| ledger.event(event).map(of_sale).unwrap_or_default()).await
    }

    pub async fn order(
        self,
        event: EventId,
        order: OrderId,
    ) -> BackendResult<Read<Option<FoundOrder>>> {
        let found = self.service.order_of_event(self.cx, event, order).await?;
        self.done(found.map(|found| FoundOrder {
            currency: found.currency,
            order: found.order,
            now: self.service.steady(self.group),
        }))
    }

    pub async fn order_record(self, order: OrderId) -> BackendResult<Read<Option<OrderRecord>>> {
        let found = self.service.find_order(self.cx, order, None).await?.map(|read| read.value);
        self.done(found.map(|found| OrderRecord::new(found.event, found.currency, &found.order)))
    }

    pub async fn order_with_receipt(
        self,
        event: EventId,
        receipt: Receipt,
    ) -> BackendResult<Read<Option<OrderRecord>>> {
        let sale = self.service.frozen_sale(self.cx, event).await?;
        let find = move |sale: Arc<EventSale>| {
            let order = sale.orders().find(|order| order.receipt == receipt)?;
            Some(OrderRecord::new(event, sale.terms().currency, order))
        };
        self.service.scan_sale(self.cx, move || sale.map(find)).await
    }

    /// At most `limit` of each event.
    pub async fn orders_with_old_number(
        self,
        text: String,
        after: Option<OrderId>,
        limit: usize,
    ) -> BackendResult<Read<Vec<OrderRecord>>> {
        let freeze = |ledger: &SeatLedger| {
            let imported = ledger.events().filter(|sale| sale.has_imports());
            Vec::from_iter(imported.filter_map(|sale| ledger.frozen(sale.id())))
        };
        let sales = self.seats(freeze).await?;
        let number = OldNumber::read(&text);
        let find = move |sales: Vec<Arc<EventSale>>| {
            let mut found = Vec::new();
            for sale in sales {
                let by_code = number.ticket_at(&sale).map(|ticket| order_of(ticket).0);
                let fits = |order: &Order| {
                    after.is_none_or(|after| order.id < after)
                        && (by_code == Some(order.id) || number.is_order(order))
                };
                let record = |order| OrderRecord::new(sale.id(), sale.terms().currency, order);
                let newest = sale.first_orders(limit, |order| Reverse(order.id), fits);
                found.extend(newest.into_iter().map(record));
            }
            found
        };
        self.service.scan_sale(self.cx, move || sales.map(find)).await
    }

    pub async fn exchange_quote(
        self,
        buyer: UserId,
        tickets: Vec<TicketId>,
    ) -> BackendResult<Read<Exchange>> {
        self.service.quote_exchange_here(self.cx, buyer, &tickets).await
    }

    pub async fn orders_in_memory(
        self,
        orders: Vec<(EventId, OrderId)>,
    ) -> BackendResult<Read<Vec<(EventId, Order)>>> {
        self.seats(|ledger| {
            orders
                .into_iter()
                .filter_map(|(event, order)| Some((event, ledger.order(event, order)?.order)))
                .collect()
        })
        .await
    }

    pub async fn events_with_orders(self, from: EventId) -> BackendResult<Read<Vec<EventId>>> {
        self.seats(|ledger| {
            let archived = ledger
                .stubs()
                .all()
                .filter(|stub| stub.is_archived && stub.has_orders())
                .map(|stub| stub.event);
            ledger
                .events()
                .map(EventSale::id)
                .chain(archived)
                .filter(|event| *event >= from)
                .collect()
        })
        .await
    }

    pub async fn month_journal(
        self,
        month: u32,
    ) -> BackendResult<Read<Vec<(EventId, Vec<JournalLine>)>>> {
        self.service.journal_in_group(self.cx, self.group, month).await
    }

    pub async fn takings(self, month: u32) -> BackendResult<Read<GroupTakings>> {
        self.service.takings_in_group(self.cx, self.group, month).await
    }

    pub async fn quote_shares(
        self,
        bundle: EventId,
        date: EventId,
    ) -> BackendResult<Read<ShareTotals>> {
        self.service.shares_of_bundle(self.cx, bundle, date).await
    }

    pub async fn date_refunds(
        self,
        bundle: EventId,
        date: EventId,
    ) -> BackendResult<Read<DateRefunds>> {
        let sale = self.service.frozen_sale(self.cx, bundle).await?;
        self.service.scan_sale(self.cx, move || sale.map(|sale| sale.date_refunds(date))).await
    }

    pub async fn orders_after(
        self,
        event: EventId,
        after: OrderId,
        attempts: usize,
    ) -> BackendResult<Read<OrderBatch>> {
        let mut left = attempts;
        let mut has_room = |order: &Order| {
            let had_room = left > 0;
            left = left.saturating_sub(order.attempts.len());
            had_room
        };
        Ok(self.service.frozen_sale(self.cx, event).await?.map(|sale| {
            let orders =
                sale.orders().filter(|order| order.id > after && !order.attempts.is_empty());
            OrderBatch {
                currency: sale.terms().currency,
                orders: orders.take_while(|order| has_room(order)).cloned().collect(),
            }
        }))
    }

    pub async fn subscriptions(
        self,
        event: EventId,
        from: Option<EventId>,
    ) -> BackendResult<Read<Vec<Subscription>>> {
        let Read { value: sale, revision, age_ms } =
            self.service.frozen_sale(self.cx, event).await?;
        let scan = move || match from.filter(|_| sale.bundle().is_none()) {
            Some(bundle) => sale.changed_subscriptions(bundle),
            None => sale.subscriptions(),
        };
        let value = self.service.scan_sale(self.cx, scan).await?;
        Ok(Read { value, revision, age_ms })
    }

    pub async fn regular_prices(self, event: EventId) -> BackendResult<Read<Vec<u64>>> {
        let sale = self.service.frozen_sale(self.cx, event).await?;
        Ok(sale.map(|sale| {
            let levels = (0..).map_while(|level| sale.price_view(LevelIndex(level)));
            levels.map(|level| level.policy.regular_price(level.entered_price)).collect()
        }))
    }

    pub async fn open_reservation(
        self,
        event: EventId,
        id: HoldId,
    ) -> BackendResult<Read<Option<Reservation>>> {
        self.seats(|ledger| ledger.event(event)?.reservation(id).cloned()).await
    }

    pub async fn undelivered(self, user: UserId) -> BackendResult<Read<Vec<Delivery>>> {
        self.seats(|ledger| ledger.undelivered(user)).await
    }

    pub async fn undelivered_tickets(
        self,
        users: Vec<UserId>,
    ) -> BackendResult<Read<Vec<TicketRecord>>> {
        self.seats(|ledger| ledger.outbox().undelivered_tickets(users)).await
    }

    pub async fn ticket_states(
        self,
        tickets: Vec<TicketEpoch>,
    ) -> BackendResult<Read<Vec<Option<TicketState>>>> {
        let now = self.service.clock();
        let state =
            |ledger: &SeatLedger, TicketEpoch { event, ticket, epoch }| match ledger.event(event) {
                Some(sale) => sale
                    .ticket(ticket)
                    .filter(|known| known.epoch == epoch)
                    .and_then(|_| sale.ticket_state(ticket, now)),
                None => ledger.stubs().archived(event).map(|_| TicketState::Past),
            };
        self.seats(|ledger| tickets.into_iter().map(|ticket| state(ledger, ticket)).collect()).await
    }

    pub async fn past_ticket_state(
        self,
        event: EventId,
        ticket: TicketId,
    ) -> BackendResult<Read<Option<TicketState>>> {
        let stub = self.service.seats(event)?.read().stubs().archived(event).cloned();
        let (order, ordinal) = order_of(ticket);
        let found = self.service.past_order(self.cx, order, stub.as_slice()).await?;
        self.done(found.and_then(|(_, past)| past.tickets.get(usize::from(ordinal)).copied()))
    }

    pub async fn offers(self, email: String) -> BackendResult<Read<Vec<TicketRecord>>> {
        self.seats(|ledger| ledger.offers_to(&email)).await
    }

    pub async fn addressed_to(
        self,
        email: String,
    ) -> BackendResult<Read<Vec<(EventId, TicketId)>>> {
        self.seats(|ledger| ledger.tickets_addressed_to(&email)).await
    }

    pub async fn waitlists(self, user: UserId) -> BackendResult<Read<Vec<WaitlistEntry>>> {
        let entries = |ledger: &SeatLedger| -> Vec<_> {
            ledger
                .watched_events()
                .filter_map(|sale| Some((sale.id(), sale.waitlist_entry(user, ledger.now())?)))
                .collect()
        };
        let found = self.seats(entries).await?;
        let entry = |(event, view)| WaitlistEntry {
            event,
            view,
            is_sale_over: self.service.is_over(event),
        };
        Ok(found.map(|entries| entries.into_iter().map(entry).collect()))
    }

    pub async fn activity(self, user: UserId) -> BackendResult<Read<Activity>> {
        self.seats(|ledger| {
            let has_undelivered = ledger
                .undelivered(user)
                .iter()
                .any(|record| matches!(record, Delivery::Ticket(_) | Delivery::Order(_)));
            Activity {
                holds_seats: ledger.events().any(|sale| sale.user_count(user).held > 0),
                has_undelivered,
            }
        })
        .await
    }

    pub async fn needed_accounts(
        self,
        accounts: Vec<(UserId, String)>,
    ) -> BackendResult<Read<Vec<UserId>>> {
        let Read { value: frozen, revision, age_ms } = self.seats(SeatLedger::clone).await?;
        let mut value = Vec::new();
        let with_queues: Vec<_> = frozen.events().filter(|sale| sale.queue().is_some()).collect();
        for sale in with_queues {
            value.extend(self.service.queued_among(sale, &accounts).await?);
        }
        let at = self.service.retention_clock();
        value.extend(compute(move || frozen.needed_among(&accounts, at)).await?);
        Ok(Read { value, revision, age_ms })
    }

    pub async fn recall(self, event: EventId) -> BackendResult<Read<()>> {
        Ok(Read { value: (), revision: self.service.recall(self.cx, event).await?, age_ms: 0 })
    }

    pub async fn await_deliveries(self) -> BackendResult<Read<()>> {
        self.await_targets(|_| true).await
    }

    pub async fn await_deliveries_to(self, users: Vec<UserId>) -> BackendResult<Read<()>> {
        let targets: BTreeSet<u32> = users.into_iter().map(target_of).collect();
        self.await_targets(|target| targets.contains(&target)).await
    }

    /// Waits until these targets have acknowledged what is in the outbox for them now.
    async fn await_targets(self, is_awaited: impl Fn(u32) -> bool) -> BackendResult<Read<()>> {
        let Read { value: mut sent, revision, age_ms } =
            self.seats(|ledger| ledger.outbox().cursors().collect::<Vec<_>>()).await?;
        sent.retain(|cursor| is_awaited(cursor.target));
        let are_there = |ledger: &SeatLedger| {
            sent.iter().all(|cursor| ledger.outbox().acknowledged(cursor.target) >= cursor.last)
        };
        loop {
            let Read { value: are_there, revision, age_ms } =
                read_at(self.service.seat_ledger(self.group)?, (revision, age_ms), are_there)?;
            if are_there {
                return Ok(Read { value: (), revision, age_ms });
            }
            if Instant::now() > self.cx.deadline {
                return Err(Failure::Overloaded(1_000));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    pub async fn reconcile(
        self,
        event: EventId,
        order: OrderId,
        attempt: AttemptId,
    ) -> BackendResult<Read<StepOutcome>> {
        match self.seats(|ledger| ledger.open_attempt(event, order, attempt)).await?.value {
            Some(open) => self.done(self.service.reconcile_here(&open).await),
            None => self.done(StepOutcome::Moved),
        }
    }

    pub async fn check_bank(
        self,
        event: EventId,
        order: OrderId,
        attempt: AttemptId,
        is_reported: bool,
    ) -> BackendResult<Read<StepOutcome>> {
        self.position().await?;
        self.done(
            self.service
                .check_bank_here(self.cx, Origin { event, order, attempt }, is_reported)
                .await,
        )
    }

    pub async fn payment_webhook(
        self,
        body: ByteVec,
        signature: String,
    ) -> BackendResult<Read<bool>> {
        let Ok(Some(event)) = self.service.verify_payment_webhook(&body, &signature) else {
            return self.done(false);
        };
        self.done(Box::pin(self.service.handle_payment_webhook(self.cx, &event)).await)
    }

    pub async fn live_attempt_exists(self) -> BackendResult<Read<bool>> {
        self.seats(|ledger| !ledger.open_attempts(1, 0).is_empty()).await
    }

    pub async fn reconcile_all(self) -> BackendResult<Read<u64>> {
        let attempts =
            self.seats(|ledger| ledger.open_attempts(usize::MAX, usize::MAX)).await?.value;
        let count = attempts.len() as u64;
        if self.service.payments.takes_payments() {
            self.service.reconcile_open(attempts).await;
        }
        self.done(count)
    }

    pub async fn pending_refund(
        self,
        from: RefundId,
    ) -> BackendResult<Read<Option<PendingRefund>>> {
        let first = self.seats(|ledger| ledger.pending_refunds(from, 1).pop()).await?;
        Ok(first.map(|open| {
            open.map(|open| PendingRefund {
                refund: open.refund.id,
                event: open.event,
                order: open.order,
                reference: open.reference.to_string(),
            })
        }))
    }

    /// If no node has the whole list, nobody can use it any more.
    pub async fn queues(self) -> BackendResult<Read<Vec<KeptList>>> {
        let service = self.service;
        let group = service.group(self.group)?;
        if group.is_halted() && !group.is_frozen() {
            // Its state is not loaded. A backup without its lists must not replace older ones.
            return Err(Failure::NoQuorum(1000));
        }
        let events = self
            .seats_for_backup(|ledger| {
                ledger
                    .events()
                    .filter(|sale| sale.queue().is_some())
                    .map(EventSale::id)
                    .collect::<Vec<_>>()
            })
            .await?;
        let list = |event| KeptList {
            event,
            is_needed: !service.is_over(event) && !service.lists().get(event).has_lost_tiles(),
        };
        Ok(events.map(|events| {
            events.into_iter().filter(|event| service.keeps_list(*event)).map(list).collect()
        }))
    }

    pub async fn join_list(self, event: EventId) -> BackendResult<Streamed<Option<Tree>>> {
        self.history_end().await?;
        let tree = self.service.tree_of(self.group, event).await;
        let list = self.service.lists().get(event);
        let count = tree.as_ref().map_or(0, Tree::count);
        let tiles =
            (0..count.div_ceil(TILE)).map(move |tile| list.tile(tile, count).map(|ids| pack(&ids)));
        Ok(Streamed { head: tree, more: Some(messages(tiles)) })
    }

    pub async fn archive_counts(self) -> BackendResult<Read<ArchiveCounts>> {
        let found = self.seats(|ledger| (ledger.events().count(), ledger.stubs().clone())).await?;
        let due = self.service.due_for_archive(self.group);
        Ok(found.map(|(in_memory, stubs)| {
            let archived = stubs.all().filter(|stub: &&Stub| stub.is_archived).count();
            ArchiveCounts {
                in_memory,
                archived,
                files: stubs.files().count(),
                due,
                recalling: stubs.recalls().collect(),
            }
        }))
    }

    pub async fn archive_files(self, known: usize) -> BackendResult<Read<Vec<ListedFile>>> {
        let stubs = self.seats_for_backup(|ledger| ledger.stubs().clone()).await?;
        Ok(stubs.map(|stubs| {
            if stubs.files().count() == known { Vec::new() } else { stubs.files().collect() }
        }))
    }

    pub async fn archive_file(self, file: ListedFile) -> BackendResult<Read<ByteVec>> {
        self.done(Vec::from(self.service.archive_file(file).await.map_err(unreadable)?).into())
    }

    pub async fn copy_file(self, file: ListedFile, to: u64) -> BackendResult<Read<bool>> {
        self.done(match self.service.archive_file(file).await {
            Ok(_) => self.service.past_events.copy_to(NodeId(to), file.id, COPY_TIME).await,
            // No node takes this file with it when it leaves.
            Err(Unreadable::Lost) => true,
            Err(Unreadable::NoResponse) => false,
        })
    }

    pub async fn check_issued(self, records: Vec<Delivery>) -> BackendResult<Read<Compared>> {
        self.seats(|ledger| {
            records.iter().filter_map(|record| check::compare_issued(record, ledger)).collect()
        })
        .await
    }

    pub async fn check_provisioned(self, events: Vec<EventId>) -> BackendResult<Read<Compared>> {
        self.seats(|ledger| {
            events.iter().map(|event| check::compare_provisioned(*event, ledger)).collect()
        })
        .await
    }
}
