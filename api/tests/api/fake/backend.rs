//! The fake's events, catalog, holds, payments, orders and tickets.

use std::sync::Arc;

use boxoffice_api::backend::*;
use boxoffice_api::wire::{Named, Rfc3339, Text, money};
use boxoffice_cluster_config::payment::PaymentMethod;
use boxoffice_ledger::command::*;
use boxoffice_ledger::ids::*;
use boxoffice_ledger::model::orders::{Confirmation, Order, Receipt, TaxRate, Ticket, TicketPlace};
use boxoffice_ledger::model::plan::*;
use boxoffice_ledger::model::promos::Applied;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::{HoldInfo, Rejection};
use boxoffice_ledger::states::{AttemptState, HoldState, OrderState, RefundState, SeatState};
use boxoffice_macros::async_trait;
use bytes::Bytes;

use super::{
    EXPIRES, Fake, GROUP, ROUND, captured, euro, event_id, performer_id, plan_hash, venue_id,
};

impl Backend for Fake {}

const RECEIPT: Receipt = Receipt { prefix: 1, serial: 17 };

#[async_trait]
impl Catalog for Fake {
    async fn find_venue(
        &self,
        _: Context,
        name: &str,
        _: &str,
        zone: &str,
    ) -> BackendResult<Option<Arc<Venue>>> {
        Ok(Some(self.the_venue()).filter(|venue| venue.name == name && venue.time_zone == zone))
    }

    async fn store_plan(&self, _: Context, _: &Plan) -> BackendResult<PlanHash> {
        self.enter("store_plan")?;
        Ok(plan_hash())
    }

    async fn seat_map(&self, cx: Context, event: EventId) -> BackendResult<Read<SeatMap>> {
        self.enter("seat_map")?;
        self.known(event)?;
        self.read_map(cx, event)
    }

    async fn layout(&self, _: Context, hash: PlanHash) -> BackendResult<Arc<PlanIndex>> {
        self.enter("layout")?;
        if hash == plan_hash() {
            Ok(Arc::new(PlanIndex::new(Arc::clone(&self.plan))))
        } else {
            Err(Failure::NotFound("layout"))
        }
    }

    async fn venues(
        &self,
        cx: Context,
        _: usize,
        _: Option<&str>,
    ) -> BackendResult<Read<Page<Arc<Venue>>>> {
        self.enter("venues")?;
        self.read(cx, Page { items: vec![self.the_venue()], next: None })
    }

    async fn venue(&self, cx: Context, venue: VenueId) -> BackendResult<Read<Arc<Venue>>> {
        self.enter("venue")?;
        if venue == venue_id() {
            self.read(cx, self.the_venue())
        } else {
            Err(Failure::NotFound("venue"))
        }
    }

    async fn put_venue(
        &self,
        _: WriteContext,
        _: Option<(VenueId, u64)>,
        input: VenueInput,
    ) -> BackendResult<Written<Arc<Venue>>> {
        self.enter("put_venue")?;
        let mut venue = (*self.the_venue()).clone();
        venue.name = input.name.unwrap_or(venue.name);
        self.written(Arc::new(venue))
    }

    async fn put_plan(
        &self,
        _: WriteContext,
        _: VenueId,
        plan: Plan,
    ) -> BackendResult<Written<Arc<Venue>>> {
        self.enter(&format!("put_plan {}", plan.seat_count()))?;
        self.written(self.the_venue())
    }

    async fn performers(
        &self,
        cx: Context,
        _: usize,
        _: Option<&str>,
    ) -> BackendResult<Read<Page<Arc<Performer>>>> {
        self.enter("performers")?;
        self.read(cx, Page { items: vec![self.the_performer()], next: None })
    }

    async fn performer(
        &self,
        cx: Context,
        performer: PerformerId,
    ) -> BackendResult<Read<Arc<Performer>>> {
        self.enter("performer")?;
        if performer == performer_id() {
            self.read(cx, self.the_performer())
        } else {
            Err(Failure::NotFound("performer"))
        }
    }

    async fn put_performer(
        &self,
        _: WriteContext,
        _: Option<(PerformerId, u64)>,
        _: PerformerInput,
    ) -> BackendResult<Written<Arc<Performer>>> {
        self.enter("put_performer")?;
        self.written(self.the_performer())
    }
}

#[async_trait]
impl Booking for Fake {
    async fn set_ticket_types(
        &self,
        _: WriteContext,
        _: EventId,
        _: HoldId,
        _: Vec<Option<String>>,
    ) -> BackendResult<Written<HoldInfo>> {
        self.stub()
    }

    fn check_hold_capacity(&self, _: EventId) -> BackendResult<()> {
        if self.inner.lock().is_overloaded { Err(Failure::Overloaded(1_000)) } else { Ok(()) }
    }

    async fn hold(
        &self,
        write: WriteContext,
        event: EventId,
        input: HoldInput,
    ) -> BackendResult<Written<HoldInfo>> {
        let WriteContext { caller, request, .. } = write;
        self.enter("hold")?;
        self.known(event)?;
        let HoldInput { choice, promo, sale_round, has_entered, .. } = input;
        self.inner.lock().has_entered = has_entered;
        if sale_round.is_some_and(|round| round != ROUND) {
            return Err(Failure::Rejected(
                Rejection::SaleRoundChanged { current: ROUND.number },
                self.revision(),
            ));
        }

        let discount = self.discount(promo.as_deref())?;
        let before = self.inner.lock().requests.get(&request.id).cloned();
        if let Some((fingerprint, hold, index)) = before {
            if fingerprint != request.fingerprint {
                return Err(Failure::Rejected(Rejection::RequestReused, self.revision()));
            }
            return Ok(Written {
                value: hold,
                revision: Revision { incarnation: 0, group: GROUP, index },
                replayed: true,
            });
        }

        let (seats, areas) = match choice {
            Choice::Chosen { seats, areas } => (seats, areas),
            Choice::Best { quantity, .. } => ((0..quantity).map(SeatIndex).collect(), Vec::new()),
        };
        let taken = |seat: &SeatIndex| (*seat, self.inner.lock().seats[seat.0 as usize]);
        let conflicts: Vec<_> =
            seats.iter().map(taken).filter(|(_, state)| *state != SeatState::Available).collect();
        if !conflicts.is_empty() {
            let alternatives = vec![vec![SeatIndex(6), SeatIndex(8)]];
            return Err(Failure::Rejected(
                Rejection::SeatsUnavailable { conflicts, areas: vec![], alternatives },
                self.revision(),
            ));
        }

        let numbers: Vec<u32> = seats.iter().map(|seat| seat.0).collect();
        let index = self.move_seats(&numbers, SeatState::Held);
        let hold = HoldInfo {
            tax: None,
            fee: None,
            hold: HoldId::new(1_790_000_000_000, event.slot(), u128::from(index)),
            user: caller.user,
            state: HoldState::Active,
            total: 12_500 * seats.len() as u64 - discount,
            discount,
            promo,
            seats,
            areas,
            currency: euro(),
            expires_at: EXPIRES,
            order: None,
            tickets: None,
            type_prices: None,
            replaces: None,
            end: None,
        };
        let mut inner = self.inner.lock();
        inner.holds.insert(hold.hold, hold.clone());
        inner.requests.insert(request.id, (request.fingerprint, hold.clone(), index));
        drop(inner);
        Ok(Written {
            value: hold,
            revision: Revision { incarnation: 0, group: GROUP, index },
            replayed: false,
        })
    }

    async fn get_hold(
        &self,
        cx: Context,
        caller: Caller,
        _: EventId,
        hold: HoldId,
    ) -> BackendResult<Read<HoldView>> {
        self.enter("get_hold")?;
        let hold = self.the_hold(caller, hold)?;
        self.read(cx, HoldView { hold, payment: None })
    }

    async fn extend_hold(
        &self,
        write: WriteContext,
        _: EventId,
        hold: HoldId,
    ) -> BackendResult<Written<HoldInfo>> {
        let WriteContext { caller, .. } = write;
        self.enter("extend_hold")?;
        let hold = self.the_hold(caller, hold)?;
        self.written(hold)
    }

    async fn release_hold(
        &self,
        write: WriteContext,
        _: EventId,
        hold: HoldId,
    ) -> BackendResult<Written<HoldInfo>> {
        let WriteContext { caller, .. } = write;
        self.enter("release_hold")?;
        let hold = self.the_hold(caller, hold)?;
        let numbers: Vec<u32> = hold.seats.iter().map(|seat| seat.0).collect();
        self.move_seats(&numbers, SeatState::Available);
        self.written(hold)
    }
}

#[async_trait]
impl SeatChanges for Fake {
    async fn event_of_order(
        &self,
        _: Context,
        _: Caller,
        _: OrderId,
        _: Vec<TicketId>,
    ) -> BackendResult<EventId> {
        self.stub()
    }

    async fn change_seats(
        &self,
        _: WriteContext,
        _: OrderId,
        _: SeatChangeInput,
    ) -> BackendResult<Written<OrderView>> {
        self.stub()
    }
}

#[async_trait]
impl Refunds for Fake {
    async fn repeat_refunds(
        &self,
        _: WriteContext,
        _: EventId,
    ) -> BackendResult<Written<SaleStatus>> {
        self.stub()
    }

    async fn balance(&self, _: Context) -> Option<Vec<boxoffice_api::backend::Funds>> {
        None
    }

    async fn order_options(
        &self,
        _: Context,
        _: Caller,
        _: OrderId,
        _: Vec<TicketId>,
        _: Option<Vec<EventId>>,
    ) -> BackendResult<Read<OrderOptions>> {
        self.stub()
    }

    async fn refund(
        &self,
        write: WriteContext,
        order: OrderId,
        input: RefundInput,
    ) -> BackendResult<Written<RefundView>> {
        let WriteContext { request, .. } = write;
        self.enter("refund")?;
        if order != self.order_id() {
            return Err(Failure::NotFound("order"));
        }
        self.written(RefundView {
            id: Text(RefundId(request.id.0)),
            order: Text(order),
            amount: money(input.amount.unwrap_or(12_500), euro()),
            paid_elsewhere: None,
            written_off: None,
            tickets: input.tickets.into_iter().map(Text).collect(),
            reason: input.reason,
            state: Named(RefundState::Requested),
            requested_at: Rfc3339(EXPIRES),
            failure_code: None,
            waits_for_funds: None,
            provider_id: None,
            replaced_by: None,
            parts: Vec::new(),
        })
    }
}

#[async_trait]
impl Orders for Fake {
    async fn sale_status(
        &self,
        cx: Context,
        _: Caller,
        event: EventId,
    ) -> BackendResult<Read<SaleStatus>> {
        self.enter("sale_status")?;
        self.known(event)?;
        let state = Named(SaleStage::Cancelled);
        let refunds = Some(RefundCounts { orders: 3, done: 1, pending: 1, failed: 1 });
        self.read(
            cx,
            SaleStatus {
                event: Text(event),
                state,
                available: 118,
                held: 1,
                sold: 1,
                capacity: 120,
                waiting: 0,
                currency: Text(boxoffice_api::wire::CurrencyCode(euro())),
                takings: TakingsOut::default(),
                refunds,
                incidents: Default::default(),
                refunds_waiting: 0,
            },
        )
    }

    async fn order(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
    ) -> BackendResult<Read<OrderView>> {
        self.enter("order")?;
        if order != self.order_id() {
            return Err(Failure::NotFound("order"));
        }
        let order = paid_order(order, caller.user);
        self.read(cx, OrderView { event: event_id(), currency: euro(), order, bundle: None })
    }
}

fn paid_order(id: OrderId, user: UserId) -> Order {
    let ticket = Ticket {
        place: TicketPlace::Seat(SeatIndex(1)),
        level: LevelIndex(0),
        price: 25_000,
        epoch: 1,
        void: false,
        ticket_type: None,
    };
    let promo = Applied {
        code: "SUMMER".into(),
        discount: 300,
        allocation: None,
        tickets: 1,
        person: None,
    };
    Order {
        id,
        hold: HoldId(5),
        user,
        total: ticket.price,
        promo: Some(promo.into()),
        tier_restarts: None,
        import: None,
        refunded: 0,
        state: OrderState::Confirmed,
        receipt: RECEIPT,
        revision: 1,
        confirmed_at: EXPIRES,
        attempts: vec![captured()],
        tickets: [ticket].into(),
        refunds: vec![],
        disputes: vec![],
        card: 0,
        in_person: None,
        tax: TaxRate(190_000),
        fee: None,
        adjustments: vec![],
        online_tender: None,
        seat_changes: None,
        replaces: None,
        bundle: None,
    }
}

#[async_trait]
impl Tickets for Fake {
    async fn orders(
        &self,
        cx: Context,
        caller: Caller,
        _: usize,
        _: Option<&str>,
    ) -> BackendResult<Read<Page<OrderRecord>>> {
        self.enter("orders")?;
        let record = OrderRecord {
            id: self.order_id(),
            revision: 1,
            user: caller.user,
            event: event_id(),
            total: 25_000,
            discount: 300,
            refunded: 0,
            currency: euro(),
            receipt: RECEIPT,
            tax: TaxRate(0),
            fee: None,
            tickets: 2,
            confirmed_at: EXPIRES,
            state: OrderState::Confirmed,
            bundle: None,
            new_refund: None,
            is_quiet: None,
        };
        self.read(cx, Page { items: vec![record], next: None })
    }

    async fn tickets(
        &self,
        cx: Context,
        caller: Caller,
        _: TicketFilter,
        _: usize,
        _: Option<&str>,
    ) -> BackendResult<Read<TicketPage>> {
        self.enter("tickets")?;
        self.read(
            cx,
            TicketPage {
                page: Page { items: self.tickets_of(caller.user), next: None },
                complete: false,
            },
        )
    }

    async fn ticket(
        &self,
        cx: Context,
        caller: Caller,
        ticket: TicketId,
    ) -> BackendResult<Read<TicketView>> {
        self.enter("ticket")?;
        let found = self.tickets_of(caller.user).into_iter().find(|view| view.ticket.id == ticket);
        let found = found.ok_or(Failure::NotFound("ticket"))?;
        self.read(cx, TicketView { code: Some("CODE".into()), ..found })
    }

    async fn own_order_tickets(
        &self,
        _: Context,
        _: Caller,
        _: OrderId,
    ) -> BackendResult<Vec<TicketView>> {
        self.stub()
    }

    async fn draw_own_pdf(
        &self,
        _: Context,
        _: Caller,
        _: Vec<TicketView>,
    ) -> BackendResult<bytes::Bytes> {
        self.stub()
    }

    async fn outdated_codes(&self, _: Context, _: &[String]) -> BackendResult<Vec<TicketId>> {
        self.stub()
    }

    async fn draw_ticket(
        &self,
        cx: Context,
        caller: Caller,
        ticket: TicketId,
        drawing: TicketFormat,
    ) -> BackendResult<Read<Bytes>> {
        self.enter(&format!("draw_ticket {drawing:?}"))?;
        let found = self.tickets_of(caller.user).into_iter().find(|view| view.ticket.id == ticket);
        found.ok_or(Failure::NotFound("ticket"))?;
        self.read(cx, Bytes::from_static(b"drawn"))
    }
}

#[async_trait]
impl Transfers for Fake {
    async fn offer_ticket(
        &self,
        write: WriteContext,
        TicketTarget { ticket, .. }: TicketTarget,
        to: String,
        notify: bool,
    ) -> BackendResult<Written<Changed<Transfer>>> {
        let WriteContext { caller, .. } = write;
        self.enter(&format!("offer_ticket {to} {notify}"))?;
        let found = self.tickets_of(caller.user).into_iter().find(|view| view.ticket.id == ticket);
        found.ok_or(Failure::NotFound("ticket"))?;
        self.written(Changed { first: Transfer { ticket, to, until: EXPIRES }, all_dates: None })
    }

    async fn replace_codes(
        &self,
        _: WriteContext,
        _: Vec<TicketId>,
        _: bool,
    ) -> BackendResult<Written<AllDatesView>> {
        self.stub()
    }

    async fn replace_code(
        &self,
        _: WriteContext,
        _: TicketTarget,
    ) -> BackendResult<Written<Changed<()>>> {
        self.stub()
    }

    async fn reissue_ticket(
        &self,
        _: WriteContext,
        _: TicketTarget,
    ) -> BackendResult<Written<Changed<()>>> {
        self.stub()
    }

    async fn withdraw_offer(
        &self,
        _: WriteContext,
        _: TicketTarget,
    ) -> BackendResult<Written<Changed<()>>> {
        self.stub()
    }

    async fn offers(&self, _: Context, _: Caller) -> BackendResult<Read<TicketPage>> {
        self.stub()
    }

    async fn accept_offer(
        &self,
        _: WriteContext,
        _: TicketTarget,
    ) -> BackendResult<Written<Changed<TicketView>>> {
        self.stub()
    }
}

#[async_trait]
impl Payments for Fake {
    fn payment_methods(&self, _: Currency) -> Vec<PaymentMethod> {
        vec![PaymentMethod::Card]
    }

    fn local_payment(&self, write: WriteContext, _: EventId, hold: HoldId) -> Option<LocalPayment> {
        Some(LocalPayment { hold: self.the_hold(write.caller, hold).ok()?, attempt: None })
    }

    fn count_payment_from(&self, _: std::net::IpAddr, _: PaymentResult) {}

    async fn pay(
        &self,
        write: WriteContext,
        _: EventId,
        hold: HoldId,
        method: String,
        _: Option<u64>,
    ) -> BackendResult<Written<Payment>> {
        let WriteContext { caller, .. } = write;
        self.enter(&format!("pay {method}"))?;
        let mut hold = self.the_hold(caller, hold)?;
        match method.as_str() {
            "declined" => {
                Err(Failure::Declined { code: "card_declined".into(), hold: Box::new(hold) })
            }
            "slow" => {
                hold.state = HoldState::Paying;
                hold.order = Some(self.order_id());
                let next_action = Some("https://bank.example/1".into());
                let payment = Some(Progress::new(AttemptState::RequiresAction, next_action, None));
                self.written(Payment::Pending(HoldView { hold, payment }))
            }
            _ => self.written(Payment::Confirmed(Confirmation {
                fee: None,
                hold: hold.hold,
                tickets: 2,
                total: hold.total,
                ..paid_order(self.order_id(), hold.user).confirmation(euro())
            })),
        }
    }
}

#[async_trait]
impl PaymentMessages for Fake {
    async fn payment_event(&self, _: Context, body: &[u8], signature: &str) -> BackendResult<()> {
        self.enter(&format!("payment_event {signature} {}", body.len()))?;
        if signature == "forged" {
            Err(Failure::BadSignature("The signature does not match a configured webhook secret."))
        } else {
            Ok(())
        }
    }
}

impl Diagnostics for Fake {
    fn digest(&self, group: u32, index: Option<u64>) -> BackendResult<Digest> {
        self.enter("digest")?;
        if group == GROUP {
            Ok(Digest::new(group, index.unwrap_or(100), 0xfeed))
        } else {
            Err(Failure::NotFound("group"))
        }
    }

    fn status(&self) -> NodeView {
        super::node_view()
    }

    fn ready(&self) -> Result<(), String> {
        if self.inner.lock().failure.is_some() {
            Err("no leader for group 3".into())
        } else {
            Ok(())
        }
    }

    fn is_out_of_room(&self) -> bool {
        self.inner.lock().is_out_of_room
    }

    fn ready_for_reads(&self) -> Result<(), String> {
        Ok(())
    }
}
